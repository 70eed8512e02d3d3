//! Node benchmark: compares template version 3 with the newest, on the default Trino release. Prints each phase, and
//! asserts no timing. Version 3 runs only in a measurement.

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use real_clients::pulumi::UP;
use starburst_core::template::VERSION;
use starburst_tests::real::load::Load;
use starburst_tests::real::program::{CACHE_PERCENT, COORDINATORS, WORKERS};
use starburst_tests::real::{Cluster, Program, Wait};

/// A command that succeeds only on nodes of version 5 and later.
const SORTS_JARS: &str = "test -d /opt/starburst/starburst_node/relay";
/// Old workers drain while new ones already run.
const MEMORY: u64 = 12;

type Times = Vec<(&'static str, Duration)>;

/// Returns a program that works with every template version from 3 on. `script` ends its bootstrap script.
pub fn program(base: &Path, script: &str) -> Result<Program> {
    // Nodes before version 5 boot with only one order of Alluxio's jars.
    let script = format!("if ! {SORTS_JARS}; then\n{}fi\n{script}", super::alluxio_jars::putting_first("server"));
    let program = Program::readme()?.with("network.securityGroupIds", [fake_aws::seed::SECURITY_GROUP]);
    program.default_grace_period().script(base, &script)
}

fn compare(coordinators: u32, workers: u32, measure: impl Fn(&Cluster, u32) -> Result<Times>) -> Result<()> {
    super::on_real_nodes(MEMORY, |base| {
        let program = program(base, "")?.with(COORDINATORS, coordinators).with(WORKERS, workers);
        let cluster = Cluster::with(base, super::timed_boots(), program.clone())?;
        let of_version = |version: u32| {
            cluster.say(&format!("template version {version}"));
            cluster.set_program(program.clone().with("stack.templateVersion", version.to_string()))?;
            measure(&cluster, version)
        };
        let new = of_version(VERSION)?;
        cluster.act(real_clients::pulumi::DESTROY)?;
        let old = if super::is_measuring() { of_version(3)? } else { Times::new() };
        for ((what, old), (_, new)) in old.into_iter().zip(new) {
            println!(
                "measured: {what}: {old:.1?} with version 3, {new:.1?} with {VERSION}: {:.2}",
                new.div_duration_f64(old)
            );
        }
        cluster.world.end().map(drop)
    })
}

fn timed(step: impl FnOnce() -> Result<()>) -> Result<Duration> {
    let begun = Instant::now();
    step().map(|()| begun.elapsed())
}

pub fn print_phases(cluster: &Cluster, node: &str) {
    println!("{node}");
    let log = cluster.world.log(node);
    let own = log.split("--- ").find(|part| part.starts_with("node.log")).unwrap_or_default();
    own.lines().skip(1).for_each(|line| println!("  {line:.150}"));
}

#[test(slow)]
fn of_workers() -> Result<()> {
    compare(1, 2, |cluster, _| {
        let up = timed(|| cluster.up_and_query(2))?;
        cluster.set(WORKERS, 3)?;
        let grown = timed(|| cluster.up_and_query(3))?;
        let first = cluster.nodes("");
        cluster.set(CACHE_PERCENT, 11)?;
        let load = Load::of_new_table(cluster)?;
        let replaced = timed(|| {
            let seen = load.during(|| cluster.up_and_query(3))?;
            seen.all_answered().map(drop).map_err(|error| cluster.with_logs(&error))
        })?;
        ensure!(cluster.nodes("worker").iter().all(|id| !first.contains(id)), "an old worker is left");
        first.iter().for_each(|node| print_phases(cluster, node));
        Ok(vec![("up to the first answer", up), ("one more worker", grown), ("three workers replaced", replaced)])
    })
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

#[test(slow)]
fn of_coordinators() -> Result<()> {
    compare(3, 1, |cluster, version| {
        cluster.act(UP)?;
        cluster.query("SELECT count(*) FROM tpch.tiny.nation")?;
        let seen = Load::short(&cluster.coordinator()?).during(|| replace_active(cluster))?;
        ensure!(
            version == 3 || seen.failed.is_empty() && seen.refused.is_empty(),
            "{seen:?}\n{}",
            cluster.world.logs()
        );
        Ok(vec![("no answer while the active coordinator is replaced", seen.longest_gap)])
    })
}
