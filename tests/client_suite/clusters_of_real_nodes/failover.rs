//! Coordinator failover when the active one is killed, paused and resumed, or terminated. Measures the outage at the
//! cluster's URL, and checks that two nodes never serve its address at once.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use starburst_tests::real::program::COORDINATORS;
use starburst_tests::real::{self, Cluster, Program, Wait};

/// Three coordinators with a heap of 1.4 GB and an Alluxio master each, and a worker.
const MEMORY: u64 = 12;
/// Query timeout. It is short, because no coordinator may be listening.
const ANSWER: Duration = Duration::from_secs(10);

#[test(slow)]
fn a_standby_takes_over_from_a_coordinator_that_dies_hangs_or_is_removed() -> Result<()> {
    super::on_real_nodes(MEMORY, |base| {
        let cluster = Cluster::new(base, Program::readme()?.with(COORDINATORS, 3))?;
        cluster.up_and_query(1)?;
        let url = cluster.coordinator()?;
        let address = url.trim_start_matches("http://").split(':').next().context("the URL has a host")?.to_owned();
        let two = AtomicBool::new(false);
        let over = AtomicBool::new(false);
        std::thread::scope(|scope| {
            scope.spawn(|| {
                while !over.load(Ordering::Relaxed) {
                    let several = cluster.world.answering(&address).is_ok_and(|all| all.len() > 1);
                    two.fetch_or(several, Ordering::Relaxed);
                    std::thread::sleep(Duration::from_millis(200));
                }
            });
            let all = takeovers(&cluster, &url, &address);
            over.store(true, Ordering::Relaxed);
            all
        })?;
        ensure!(!two.load(Ordering::Relaxed), "two nodes answered for {address} at a time");
        cluster.down_without_drains()
    })
}

fn takeovers(cluster: &Cluster, url: &str, address: &str) -> Result<()> {
    let mut told = Vec::new();
    for (name, how) in [("removed", ""), ("killed", "KILL"), ("stopped", "STOP")] {
        let active = cluster.world.holder(address);
        ensure!(!active.is_empty(), "nobody holds {address}");
        // On a fast machine, a replacement would take the slot and its address before a standby has waited long enough.
        set_launches(cluster, "SuspendProcesses")?;
        if how.is_empty() {
            cluster.world.terminate(&active)?;
        } else {
            cluster.world.signal(&active, "presto", how)?;
        }
        let took = silence(cluster, url)?;
        let holder = cluster.world.holder(address);
        let by = if holder == active { "the same node" } else { "a standby" };
        cluster.say(&format!("the active coordinator {name}: {took} s until a query succeeded, on {by}"));
        // systemd starts a killed Trino again. It can answer before the standbys have waited long enough.
        ensure!(holder != active || how == "KILL", "the address stayed on {active}");
        if holder != active {
            let log = cluster.world.on(&holder, "cat", &["/opt/starburst/node.log"])?;
            let (_, since) =
                log.rsplit_once("taking its address").with_context(|| format!("it took no address:\n{log}"))?;
            ensure!(!since.contains("is a standby"), "it gave the address up while its metadata lagged:{since}");
        }
        if how == "STOP" {
            // The node may just be restarting its engine.
            let mut wait = Wait::new(&cluster.world);
            while let Err(error) = cluster.world.signal(&active, "presto", "CONT") {
                wait.pause(&format!("the engine was not resumed: {error}"))?;
            }
            std::thread::sleep(Duration::from_secs(20));
            ask(url)?;
            ensure!(cluster.world.holder(address) != active, "the one that woke up took the address back");
        }
        told.push(format!("{name} {took} s"));
        set_launches(cluster, "ResumeProcesses")?;
        standbys(cluster, address)?;
    }
    println!("failover: {}; never two answering", told.join(", "));
    Ok(())
}

/// Suspends or resumes the launches of all groups.
pub fn set_launches(cluster: &Cluster, action: &str) -> Result<()> {
    let simulator = &cluster.world.simulator;
    let groups: Vec<String> =
        simulator.with(|state| state.places.values().flat_map(|region| region.groups.keys().cloned()).collect());
    for group in groups {
        let request = serde_json::json!({ "AutoScalingGroupName": group, "ScalingProcesses": ["Launch"] });
        simulator.call("autoscaling", action, request).map_err(|error| anyhow::anyhow!("{action}: {error}"))?;
    }
    Ok(())
}

/// Returns the seconds until queries have failed and then succeed again.
pub fn silence(cluster: &Cluster, url: &str) -> Result<u64> {
    let begun = Instant::now();
    let mut wait = Wait::new(&cluster.world);
    let mut failed = false;
    loop {
        match ask(url) {
            Ok(()) if failed => return Ok(begun.elapsed().as_secs()),
            Ok(()) => {}
            Err(_) => failed = true,
        }
        wait.pause("no query succeeds")?;
    }
}

/// A query that a worker has to take part in.
fn ask(url: &str) -> Result<()> {
    let rows = real::query::query(url, "SELECT count(*) FROM tpch.tiny.nation", ANSWER)?;
    ensure!(rows == [serde_json::json!([25])], "{rows:?}");
    Ok(())
}

/// Waits until three coordinators are up again.
fn standbys(cluster: &Cluster, address: &str) -> Result<()> {
    let mut wait = Wait::new(&cluster.world);
    loop {
        let nodes = cluster.nodes("coordinator");
        let up = nodes.iter().filter(|id| {
            let shell = "curl -sf -m 3 http://127.0.0.1:8080/v1/info | grep -q '\"starting\":false'";
            cluster.world.on(id, "bash", &["-c", shell]).is_ok()
        });
        if up.count() == 3 && !cluster.world.holder(address).is_empty() {
            return Ok(());
        }
        wait.pause("the coordinators do not come back")?;
    }
}
