//! A port scan of a cluster's own nodes, compared with the table in `docs/reference/ports.md`.

use std::collections::{BTreeMap, BTreeSet};
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use real_clients::{command, place};
use starburst_tests::real::cluster::Cluster;

/// Nothing listens on these, so only a security group can keep a node from answering.
const UNUSED: [u16; 2] = [22, 65_000];
/// Prints `ADDRESS:PORT open` or `… closed` for each argument that gets an answer.
const SCAN: &str = "
import socket, sys
from concurrent.futures import ThreadPoolExecutor
def scan(target):
    host, port = target.split(':')
    try:
        socket.create_connection((host, int(port)), 3).close()
        return target + ' open\\n'
    except ConnectionResetError:
        return target + ' open\\n'
    except ConnectionRefusedError:
        return target + ' closed\\n'
    except OSError:
        return ''
print(end=''.join(ThreadPoolExecutor(200).map(scan, sys.argv[1:])))";

/// Cluster settings that the table's cells depend on.
#[derive(Debug, Clone, Copy, Default)]
pub struct Setup {
    pub has_certificate: bool,
    pub has_login: bool,
}

/// A row of the table.
struct Row {
    port: u16,
    /// The kind of node that listens.
    role: String,
    /// Whether each source reaches it.
    reached_by: BTreeMap<String, bool>,
}

fn table(setup: Setup) -> Result<Vec<Row>> {
    let page = std::fs::read_to_string(place::workspace().join("docs/reference/ports.md"))?;
    let lines = page.lines().skip_while(|line| !line.starts_with("| port |")).take_while(|line| line.starts_with('|'));
    let rows: Vec<Vec<&str>> = lines.map(|line| line.trim_matches('|').split('|').map(str::trim).collect()).collect();
    let [head, _, body @ ..] = &rows[..] else { bail!("docs/reference/ports.md has no table of ports") };
    let holds = |cell: &str| match cell {
        "yes" | "no" => Ok(cell == "yes"),
        "without a certificate" => Ok(!setup.has_certificate),
        "without a login" => Ok(!setup.has_login),
        _ => bail!("the table of ports has the cell {cell:?}"),
    };
    let row = |cells: &Vec<&str>| {
        let sources = head.iter().zip(cells).skip(3).map(|(source, cell)| Ok((source.to_lowercase(), holds(cell)?)));
        Ok(Row { port: cells[0].parse()?, role: cells[1].to_lowercase(), reached_by: sources.collect::<Result<_>>()? })
    };
    body.iter().map(row).collect()
}

/// Returns the ports on which a node listens, other than on its loopback address.
fn listening(cluster: &Cluster, node: &str) -> Result<BTreeSet<u16>> {
    let sockets = cluster.world.on(node, "ss", &["-Hltn"])?;
    let local = sockets.lines().filter_map(|line| line.split_whitespace().nth(3)?.rsplit_once(':'));
    Ok(local
        .filter(|(host, _)| !host.contains("127.0.0.1") && *host != "[::1]")
        .filter_map(|(_, port)| port.parse().ok())
        .collect())
}

/// Returns the address at which a node serves: that of its slot, if it has one.
pub fn address(cluster: &Cluster, node: &str) -> Result<String> {
    let shown = cluster.world.on(node, "ip", &["-4", "-o", "address", "show", "scope", "global"])?;
    let mut own = shown.lines().filter_map(|line| line.split_whitespace().nth(3)?.strip_suffix("/16"));
    Ok(own.next_back().context("an address")?.to_owned())
}

/// Scans one node of each kind from a client in the subnet, and from another node of each kind.
pub fn match_the_manual(cluster: &Cluster, setup: Setup) -> Result<()> {
    let (rows, mut wrong, mut scanned) = (table(setup)?, Vec::new(), 0);
    let roles = ["coordinator", "worker", "metastore", "superset"];
    for (role, node) in roles.into_iter().filter_map(|role| Some((role, cluster.nodes(role).pop()?))) {
        let (ports, address) = (listening(cluster, &node)?, address(cluster, &node)?);
        ensure!(!ports.is_empty(), "nothing listens on the {role}");
        let targets: Vec<String> = ports.iter().chain(&UNUSED).map(|port| format!("{address}:{port}")).collect();
        let arguments: Vec<&str> = ["-c", SCAN].into_iter().chain(targets.iter().map(String::as_str)).collect();
        for source in ["subnet"].into_iter().chain(roles) {
            let answers = match cluster.nodes(source).into_iter().find(|other| *other != node) {
                Some(other) => cluster.world.on(&other, "python3", &arguments)?,
                None if source != "subnet" => continue,
                None => {
                    command::run(Command::new("python3").args(&arguments), Duration::from_secs(120))?.success()?.stdout
                }
            };
            let open =
                rows.iter().filter(|row| row.role == role && row.reached_by[source] && ports.contains(&row.port));
            let documented: BTreeSet<String> = open.map(|row| format!("{address}:{} open", row.port)).collect();
            let found: BTreeSet<String> = answers.lines().map(str::to_owned).collect();
            if found != documented {
                wrong.push(format!("from {source} to {role}: {found:?}, and the manual has {documented:?}"));
            }
            scanned += targets.len();
        }
    }
    cluster.say(&format!("{scanned} connections are tried"));
    ensure!(wrong.is_empty(), "{}", wrong.join("\n"));
    Ok(())
}
