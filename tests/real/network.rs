//! The nodes' network: one bridge for all subnets of the VPC, and one network namespace per node.

use std::net::Ipv4Addr;
use std::process::Command;

use anyhow::{Context, Result, ensure};
use sha2::{Digest as _, Sha256};

/// The host address: the router address in the first subnet of the seeded VPC.
pub const HOST_ADDRESS: Ipv4Addr = Ipv4Addr::new(10, 0, 0, 1);
/// The host's addresses in the other subnets.
const IN_OTHER_SUBNETS: [&str; 2] = ["10.0.4.1/22", "10.0.8.1/22"];
/// Prefix length of the VPC.
const BITS: u8 = 16;
/// Address of the instance metadata service.
pub const METADATA: Ipv4Addr = Ipv4Addr::new(169, 254, 169, 254);
const BRIDGE: &str = "vpc";
/// Fixed MAC address of the bridge. By default a bridge uses the lowest address of its ports, and is unreachable for up
/// to a minute whenever that changes.
const ROUTER: &str = "02:00:00:00:00:01";

/// Runs a program to completion. On failure the error contains its stderr.
pub fn run(program: &str, arguments: &[&str]) -> Result<()> {
    let done = Command::new(program).args(arguments).output().with_context(|| format!("starting {program}"))?;
    let errors = String::from_utf8_lossy(&done.stderr);
    ensure!(done.status.success(), "{program} {}: {errors}", arguments.join(" "));
    Ok(())
}

fn ip(line: &str) -> Result<()> {
    run("ip", &line.split_whitespace().collect::<Vec<_>>())
}

/// Creates the bridge, the host's addresses, and a private `/run` for named namespaces.
pub fn prepare() -> Result<()> {
    run("mount", &["-t", "tmpfs", "tmpfs", "/run"])?;
    ip("link set lo up")?;
    ip(&format!("link add {BRIDGE} address {ROUTER} type bridge"))?;
    ip(&format!("addr add {HOST_ADDRESS}/{BITS} dev {BRIDGE}"))?;
    // So that the test is a client in the cluster's subnet, whichever that is.
    for address in IN_OTHER_SUBNETS {
        ip(&format!("addr add {address} dev {BRIDGE}"))?;
    }
    ip(&format!("link set {BRIDGE} up"))?;
    ip(&format!("addr add {METADATA}/32 dev lo"))
}

/// The path under which a process can enter a namespace.
#[must_use]
pub fn path(namespace: &str) -> String {
    format!("/run/netns/{namespace}")
}

/// Creates a namespace with one interface, `eth0`, on the bridge.
pub fn join(namespace: &str, address: &str) -> Result<()> {
    ip(&format!("netns add {namespace}"))?;
    ip(&format!("-n {namespace} link set lo up"))?;
    plug(namespace, "eth0", namespace, address)?;
    ip(&format!("-n {namespace} route add {METADATA} dev eth0 src {address}"))
}

/// Returns an interface's MAC address, which stays the same when it moves between nodes.
#[must_use]
pub fn hardware(id: &str) -> String {
    let digest = Sha256::digest(id.as_bytes());
    let hex: Vec<String> = digest.iter().take(5).map(|byte| format!("{byte:02x}")).collect();
    format!("02:{}", hex.join(":"))
}

/// Removes an address from its previous node and flushes it from all ARP caches. A VPC routes by interface assignment
/// regardless of the OS, but a bridge relies on ARP. So the test's own clients get a fixed entry for the interface `to`.
pub fn move_address(address: &str, from: Option<&str>, to: &str, namespaces: &[&str]) -> Result<()> {
    if let Some(from) = from
        && let Some(device) = device(from, address)?
    {
        ip(&format!("-n {from} address del {address}/32 dev {device}"))?;
    }
    for namespace in namespaces {
        ip(&format!("-n {namespace} neighbour flush to {address}"))?;
        remove_foreign_rules(namespace)?;
    }
    ip(&format!("neighbour replace {address} lladdr {} dev {BRIDGE}", hardware(to)))
}

/// Removes routing rules as systemd-networkd does, which Amazon Linux reloads after a move.
fn remove_foreign_rules(namespace: &str) -> Result<()> {
    let shown = Command::new("ip").args(["-n", namespace, "-details", "rule"]).output().context("starting ip")?;
    let shown = String::from_utf8_lossy(&shown.stdout);
    let mut foreign =
        shown.lines().filter(|rule| !rule.contains("proto kernel")).filter_map(|rule| rule.split_once(':'));
    foreign.try_for_each(|(priority, _)| ip(&format!("-n {namespace} rule del priority {priority}")))
}

/// Whether a namespace has an address.
pub fn answers(namespace: &str, address: &str) -> Result<bool> {
    Ok(device(namespace, address)?.is_some())
}

fn device(namespace: &str, address: &str) -> Result<Option<String>> {
    let shown = Command::new("ip").args(["-n", namespace, "-o", "-4", "address"]).output().context("starting ip")?;
    let shown = String::from_utf8_lossy(&shown.stdout).into_owned();
    let line = shown.lines().find(|line| line.contains(&format!(" {address}/")) && !line.contains("scope host"));
    Ok(line.and_then(|line| line.split_whitespace().nth(1)).map(str::to_owned))
}

/// Adds an interface to a namespace. Its MAC address is derived from `id`.
pub fn plug(namespace: &str, interface: &str, id: &str, address: &str) -> Result<()> {
    let (hardware, outer) = (hardware(id), outer(id));
    ip(&format!("link add {outer} type veth peer name {interface} address {hardware} netns {namespace}"))?;
    ip(&format!("link set {outer} master {BRIDGE} up"))?;
    ip(&format!("-n {namespace} addr add {address}/{BITS} dev {interface}"))?;
    ip(&format!("-n {namespace} link set {interface} up"))
}

/// Removes an interface and its veth peer.
pub fn unplug(id: &str) -> Result<()> {
    ip(&format!("link del {}", outer(id)))
}

/// Removes a namespace with its interfaces.
pub fn leave(namespace: &str) -> Result<()> {
    // Remove the interface now. The namespace would keep it until its last process is reaped.
    let _ = unplug(namespace);
    ip(&format!("netns del {namespace}"))
}

/// Returns the name of the bridge-side veth, hashed because interface names are limited to 15 characters.
fn outer(id: &str) -> String {
    let digest = Sha256::digest(id.as_bytes());
    let hex = hex::encode(&digest[..6]);
    format!("v-{hex}")
}
