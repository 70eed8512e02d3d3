//! Node benchmark: compares template version 3 with the newest, on the default Trino release. Prints each phase, and
//! asserts no timing.

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use real_clients::HaProxy;
use real_clients::pulumi::UP;
use starburst_core::template::VERSION;
use starburst_tests::real::cluster::{Cluster, Wanted};
use starburst_tests::real::load::Load;
use starburst_tests::real::{self, RealWorld, Wait};

const RELEASE: u32 = 483;
/// A command that succeeds only on nodes of version 5 and later.
const SORTS_JARS: &str = "test -d /opt/starburst/starburst_node/relay";
/// Old workers drain while new ones already run.
const MEMORY: u64 = 12;

type Times = Vec<(&'static str, Duration)>;

/// Downloads the dependencies of [`cluster`] while the network is available.
pub fn needs() -> Result<()> {
    super::catalogs::needs_of(RELEASE)
}

/// Returns a cluster whose template version is the configuration value `version`. `script` ends its bootstrap script.
pub fn cluster(base: &Path, wanted: Wanted, script: &str, haproxy: HaProxy) -> Result<Cluster> {
    // Nodes before version 5 boot with only one order of Alluxio's jars.
    let script = format!("if ! {SORTS_JARS}; then\n{}fi\n{script}", super::alluxio_jars::putting_first("server"));
    let program = super::catalogs::with_script(base, wanted, RELEASE, &script)?
        .replace("config:\n", "config:\n  version: { type: integer }\n")
        .replace("stack: { ", "stack: { templateVersion: '${version}', ")
        .replace("catalogs: {}", "catalogs: { tpch: { connector: { name: tpch } } }")
        .replace("minInService: 1, ", "");
    Cluster::of(RealWorld::start(base, &real::Options { haproxy, ..real::Options::default() })?, wanted, program)
}

fn compare(name: &str, wanted: Wanted, measure: impl Fn(&Cluster, u32) -> Result<Times>) -> Result<()> {
    super::on_real_nodes_with(name, MEMORY, needs, |base| {
        // Workers keep Trino's own grace period.
        let cluster = cluster(base, wanted, "", HaProxy::Current)?;
        let of_version = |version: u32| {
            cluster.say(&format!("template version {version}"));
            let (number, workers) = (version.to_string(), wanted.workers.to_string());
            cluster.project.config_set_all(&[("version", &number), ("workerCount", &workers), ("percent", "10")])?;
            measure(&cluster, version)
        };
        let new = of_version(VERSION)?;
        cluster.act(real_clients::pulumi::DESTROY)?;
        for ((what, old), (_, new)) in of_version(3)?.into_iter().zip(new) {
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
    compare("speed::of_workers", Wanted { coordinators: 1, workers: 2, metastore: "none" }, |cluster, _| {
        let up = timed(|| cluster.up_and_query(2))?;
        cluster.project.config_set("workerCount", "3")?;
        let grown = timed(|| cluster.up_and_query(3))?;
        let first = cluster.nodes("");
        cluster.project.config_set("percent", "11")?;
        let replaced = timed(|| {
            let seen = Load::short(&cluster.coordinator()?).during(|| cluster.up_and_query(3))?;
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
    compare("speed::of_coordinators", Wanted { coordinators: 3, workers: 1, metastore: "none" }, |cluster, version| {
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
