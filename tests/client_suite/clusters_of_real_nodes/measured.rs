//! Prints the figures for `docs/contributing/measurements.md`: boot times, and the log volume of a thousand queries.
//! No timing is asserted.

use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use starburst_tests::real::program::WORKERS;
use starburst_tests::real::query::query;
use starburst_tests::real::table::{self, TABLE};
use starburst_tests::real::{Cluster, Mode, Options, Program};

use super::rounds;
use super::steps::step;

const QUERIES: usize = 1_000;
const LIMIT: Duration = Duration::from_secs(300);

/// Prints the seconds from status `booting` to `ready`.
const BOOT: &str = r#"at() { date -d "$(sed -n "/status: $1/{s/ .*//p;q}" /opt/starburst/node.log)" +%s; }
echo $(($(at ready) - $(at booting)))"#;
/// Prints the size of the logs that are sent to the log group.
const LOGGED: &str = "cat /var/log/starburst/*.log | wc -c";

#[test(slow)]
fn boots_and_logs() -> Result<()> {
    super::on_real_nodes(super::short::MEMORY, |base| {
        let program = Program::readme()?.small_nodes().metastore().s3_endpoint().mode(Mode::Cluster).with(WORKERS, 2);
        let options = Options { usual_java: true, ..super::timed_boots() };
        let cluster = &Cluster::with(base, options, program)?;
        table::fill(&cluster.world, 4, 1_000)?;
        cluster.up_and_query(2)?;
        for role in ["coordinator", "worker", "metastore"] {
            println!("measured: a {role} boots in {:?} s", on_each(cluster, role, BOOT)?);
        }
        step("logs", || table::register(cluster).and_then(|()| logs(cluster)));
        cluster.down_without_drains()
    })
}

/// Runs a command on each node of a role, and parses each output as a number.
fn on_each(cluster: &Cluster, role: &str, command: &str) -> Result<Vec<u64>> {
    let output = cluster.nodes(role).into_iter().map(|id| cluster.world.on(&id, "bash", &["-c", command]));
    output.map(|output| output?.trim().parse().context("a number")).collect()
}

fn logs(cluster: &Cluster) -> Result<()> {
    let logged = || -> Result<u64> { Ok(on_each(cluster, "", LOGGED)?.iter().sum()) };
    let (coordinator, sql) = (cluster.coordinator()?, format!("SELECT sum(amount) FROM {TABLE}"));
    let (before, begun) = (logged()?, Instant::now());
    let queries = rounds(QUERIES);
    for _ in 0..queries {
        query(&coordinator, &sql, LIMIT).map_err(|error| cluster.with_logs(&error))?;
    }
    let seconds = begun.elapsed().as_secs();
    // Trino logs a query after its last response.
    std::thread::sleep(Duration::from_secs(2));
    let bytes = logged()? - before;
    ensure!(bytes > 0, "nothing was logged");
    println!("measured: {queries} queries log {} kB in {seconds} s", bytes / 1_000);
    Ok(())
}
