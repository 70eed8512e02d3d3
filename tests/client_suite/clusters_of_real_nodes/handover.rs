//! Coordinators are replaced and restarted under queries from Trino's own clients, over HTTP and HTTPS.

mod benchmark;

use std::path::Path;
use std::time::Duration;

use anyhow::{Result, ensure};
use fake_aws::seed;
use real_clients::pulumi::{PREVIEW, UP};
use serde_json::json;
use starburst_tests::real::load::{Load, Running};
use starburst_tests::real::program::COORDINATORS;
use starburst_tests::real::query::query_as;
use starburst_tests::real::{Mode, Options, Program};

use super::login::secured::{Secured, URL};
use super::steps::step;

const MEMORY: u64 = 14;
/// 300 MB, much more than Trino and the clients buffer.
const LONG: &str = "SELECT 1, rpad(comment, 1000, 'x') FROM tpch.sf1.orders LIMIT 300000";
pub const LONG_TIME: Duration = Duration::from_secs(5 * 60);
const LIMIT: Duration = Duration::from_secs(60);

/// Prepares a cluster that has a certificate and no login. The user's security group opens its HTTP port too.
fn prepared(base: &Path, options: Options, coordinators: u32, mode: Mode) -> Result<Secured> {
    let program = Program::readme()?.long_drains().mode(mode).with(COORDINATORS, coordinators);
    let mut secured = Secured::with(base, options, program.with("network.securityGroupIds", [seed::SECURITY_GROUP]))?;
    secured.presto["authentication"].take();
    secured.presto["accessControl"].take();
    secured.sections = json!({ "catalogs": { "tpch": { "connector": { "name": "tpch" } } } });
    secured.cluster.world.open_port(8080, "10.0.0.1/32")?;
    Ok(secured)
}

/// Applies the program, and returns short queries over HTTP and over HTTPS.
fn up(secured: &Secured) -> Result<[Load; 2]> {
    secured.write()?;
    secured.cluster.act(UP)?;
    secured.resolve_name()?;
    Ok([Load::short(&format!("http://{}:8080", secured.address()?)), secured.load("tpch")])
}

/// Starts one query for each client, whose result it reads for this time, or until it is stopped.
pub fn start_long(load: &Load, time: Duration) -> Result<Running> {
    Load { query: (LONG.to_owned(), 300_000), repeats: 1, row_pause: time / 300, ..load.clone() }.start()
}

#[test(slow)]
fn no_query_fails_while_three_coordinators_are_replaced() -> Result<()> {
    super::on_real_nodes(MEMORY, |base| {
        let mut secured = prepared(base, Options::default(), 3, Mode::Tiered)?;
        let [http, https] = up(&secured)?;
        forwarded_headers_have_no_effect(&secured)?;
        let (old, active) = (secured.cluster.nodes("coordinator"), secured.cluster.world.holder(&secured.address()?));
        // The clients start and Trino warms up before the waits are measured.
        let long = [start_long(&http, LONG_TIME)?, start_long(&https, LONG_TIME)?];
        Load { repeats: 5, ..https.clone() }.start()?.wait()?.all_answered()?;
        let short = [http.start()?, https.start()?];
        secured.configure("query.max-history=101\n")?;
        up(&secured)?;
        let cluster = &secured.cluster;
        cluster.until_drained()?;
        old.iter().for_each(|node| super::speed::print_phases(cluster, node));
        let all = short.into_iter().chain(long).map(Running::stop).collect::<Result<Vec<_>>>()?;
        for (name, seen) in ["HTTP", "HTTPS", "long, HTTP", "long, HTTPS"].iter().zip(&all) {
            println!("measured: {name}: {seen}");
        }
        all.into_iter()
            .try_for_each(|seen| seen.all_answered().map(drop))
            .map_err(|error| cluster.with_logs(&error))?;
        ensure!(cluster.nodes("coordinator").iter().all(|node| !old.contains(node)), "an old coordinator is left");
        ensure!(cluster.world.log(&active).contains("forward new queries"), "{active} forwarded nothing");
        cluster.world.end().map(drop)
    })
}

fn forwarded_headers_have_no_effect(secured: &Secured) -> Result<()> {
    for url in [URL, &format!("http://{}:8080", secured.address()?)] {
        for header in ["X-Forwarded-For: 10.9.9.9", "X-Forwarded-Proto: https"] {
            let result = query_as(&["-k", "-H", "X-Trino-User: test", "-H", header], url, "SELECT 1", LIMIT);
            ensure!(result.as_ref().is_err_and(|error| error.to_string().contains("406")), "{header}: {result:?}");
        }
        // Trino ignores this one. Otherwise the next request would go to a closed port.
        let header = "Forwarded: proto=https;host=\"127.0.0.1:1\"";
        query_as(&["-k", "-H", "X-Trino-User: test", "-H", header], url, "SELECT 1", LIMIT)?;
    }
    Ok(())
}

#[test(slow)]
fn one_coordinator_restarts_and_gets_client_certificates() -> Result<()> {
    super::on_real_nodes(MEMORY, |base| {
        let mut secured = prepared(base, Options::default(), 1, Mode::Embedded)?;
        let loads = up(&secured)?;
        let (world, node) = (&secured.cluster.world, secured.cluster.world.holder(&secured.address()?));
        step("short-queries", || benchmark::short_queries(&secured, &node));
        world.signal(&node, "client-proxy", "KILL")?;
        secured.cluster.until_logged(&node, &["no answer from client-proxy"])?;
        secured.until("the proxy is back", || secured.serves_certificate())?;
        world.signal(&node, "presto", "KILL")?;
        for clients in loads.map(|load| Load { repeats: 1, ..load }.start()) {
            println!("measured: while Trino restarts: {}", clients?.wait()?.all_answered()?);
        }
        step("client-certificates", || client_certificates_work(&mut secured));
        secured.cluster.world.end().map(drop)
    })
}

fn client_certificates_work(secured: &mut Secured) -> Result<()> {
    secured.configure("http-server.authentication.type=CERTIFICATE\nhttp-server.https.truststore.path=etc/ca.pem\n")?;
    std::fs::write(secured.folder.join("coordinator/etc/ca.pem"), &secured.authority.pem)?;
    secured.presto["accessControl"] = json!({ "grants": [{ "user": "*", "tables": "*.*.*", "allow": "read" }] });
    secured.write()?;
    let output = secured.cluster.command(PREVIEW, &mut |_| {})?.text();
    ensure!(output.contains("SB1198"), "{output}");
    secured.cluster.act(UP)?;
    let file = secured.folder.join("client.pem").display().to_string();
    std::fs::write(&file, format!("{}{}", secured.certificate.certificate, secured.certificate.key))?;
    let rows = query_as(&["-k", "--cert", &file], URL, "SELECT current_user", LIMIT)?;
    ensure!(rows[0][0].as_str().is_some_and(|user| user.starts_with("CN=")), "{rows:?}");
    ensure!(query_as(&["-k", "-H", "X-Trino-User: test"], URL, "SELECT 1", LIMIT).is_err(), "no certificate is needed");
    Ok(())
}
