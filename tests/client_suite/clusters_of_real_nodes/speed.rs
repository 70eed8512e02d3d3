//! Node benchmarks on the default Trino release. They print each phase, and assert no timing. Older template versions
//! run only in a measurement.

mod boots;
mod workers;

use std::path::Path;

use anyhow::{Context, Result, ensure};
use real_clients::HaProxy;
use real_clients::pulumi::{DESTROY, UP};
use starburst_core::template::VERSION;
use starburst_tests::real::load::Load;
use starburst_tests::real::program::COORDINATORS;
use starburst_tests::real::{Cluster, Program, Wait};

/// A command that succeeds only on nodes of version 5 and later.
const SORTS_JARS: &str = "test -d /opt/starburst/starburst_node/relay";
/// Old workers drain while new ones already run.
const MEMORY_OF_WORKERS: u64 = 16;
const MEMORY_OF_COORDINATORS: u64 = 12;

/// Returns a program that works with every template version from 3 on. `script` ends its bootstrap script.
pub fn program(base: &Path, script: &str) -> Result<Program> {
    // Nodes before version 5 boot with only one order of Alluxio's jars.
    let script = format!("if ! {SORTS_JARS}; then\n{}fi\n{script}", super::alluxio_jars::putting_first("server"));
    let program = Program::readme()?.with("network.securityGroupIds", [fake_aws::seed::SECURITY_GROUP]);
    program.default_grace_period().script(base, &script)
}

pub fn print_phases(cluster: &Cluster, node: &str) {
    println!("{node}");
    let log = cluster.world.log(node);
    let own = log.split("--- ").find(|part| part.starts_with("node.log")).unwrap_or_default();
    own.lines().skip(1).for_each(|line| println!("  {line:.150}"));
}

#[test(slow)]
fn of_workers() -> Result<()> {
    super::on_real_nodes_with(MEMORY_OF_WORKERS, || HaProxy::Old.folder().map(drop), workers::benchmark)
}

/// Lets the group replace the active coordinator, as one batch of a rolling update does.
fn replace_active(cluster: &Cluster) -> Result<()> {
    let url = cluster.coordinator()?;
    let address = url.trim_start_matches("http://").split(':').next().context("the URL has a host")?;
    let active = cluster.world.holder(address);
    cluster.replace(&active)?;
    cluster.until_drained()?;
    let mut wait = Wait::new(&cluster.world);
    while !cluster.nodes("coordinator").iter().all(|id| cluster.world.log(id).contains("status: ready")) {
        wait.pause("the next coordinator does not come")?;
    }
    while cluster.query("SELECT count(*) FROM tpch.tiny.nation").is_err() {
        wait.pause("no coordinator answers")?;
    }
    [active, cluster.world.holder(address)].iter().for_each(|node| print_phases(cluster, node));
    Ok(())
}

/// A measurement compares with template version 3.
#[test(slow)]
fn of_coordinators() -> Result<()> {
    super::on_real_nodes(MEMORY_OF_COORDINATORS, |base| {
        let program = program(base, "")?.with(COORDINATORS, 3);
        let cluster = Cluster::with(base, super::timed_boots(), program.clone())?;
        let longest_gap = |version: u32| {
            cluster.set_program(program.clone().with("stack.templateVersion", version.to_string()))?;
            cluster.act(UP)?;
            cluster.query("SELECT count(*) FROM tpch.tiny.nation")?;
            let seen = Load::short(&cluster.coordinator()?).during(|| replace_active(&cluster))?;
            ensure!(version == 3 || seen.errors() == 0, "{seen:?}\n{}", cluster.world.logs());
            println!("measured: no answer for {:.1?} with template version {version}", seen.longest_gap);
            cluster.act(DESTROY).map(|()| seen.longest_gap)
        };
        let new = longest_gap(VERSION)?;
        if super::is_measuring() {
            println!("measured: a ratio of {:.2}", new.div_duration_f64(longest_gap(3)?));
        }
        cluster.world.end().map(drop)
    })
}
