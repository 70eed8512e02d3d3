//! The number of coordinators changes in a running cluster.

use anyhow::{Context, Result, ensure};
use fake_aws::seed::BUCKET;
use serde_json::json;
use starburst_tests::real::load::Load;
use starburst_tests::real::program::COORDINATORS;
use starburst_tests::real::{Cluster, Mode, Options, Program, Wait};

use super::failover::{set_launches, silence};
use super::steps::{required_step, step};

/// Three coordinators and two workers.
const MEMORY: u64 = 14;
const TIMERS: &[&str] = &["watch.leaving.LAST_SLOW_REQUEST=10"];
const TABLE: &str = "files.web.visits";

#[test(slow)]
fn changes_in_tiered_mode() -> Result<()> {
    changes(Mode::Tiered)
}

#[test(slow)]
fn changes_in_cluster_mode() -> Result<()> {
    changes(Mode::Cluster)
}

#[test(slow)]
fn changes_in_embedded_mode() -> Result<()> {
    changes(Mode::Embedded)
}

fn changes(mode: Mode) -> Result<()> {
    super::on_real_nodes(MEMORY, |base| {
        let options = Options { timers: TIMERS, ..Options::default() };
        let program = Program::readme()?
            .without("catalogs.lake")
            .with("catalogs.files.hive.metastore", "glue")
            .with("hiveMetastore.glueDatabases", ["web"]);
        let cluster = &Cluster::with(base, options, program.mode(mode))?;
        cluster.up_and_query(1)?;
        cluster.query(&format!("CREATE SCHEMA files.web WITH (location = 's3://{BUCKET}/alluxio/web')"))?;
        cluster.query(&format!("CREATE TABLE {TABLE} AS SELECT 1 AS n"))?;
        if mode != Mode::Cluster {
            step("blue-green", || move_to_green_slots(cluster));
        }
        required_step("two", || set_count(cluster, mode, 2));
        if mode != Mode::Embedded {
            step("lost-majority", || a_demoted_master_restarts(cluster, mode));
        }
        if mode != Mode::Cluster {
            step("failover-of-two", || a_standby_takes_over(cluster, mode, 2));
        }
        required_step("three", || set_count(cluster, mode, 3));
        step("failover-of-three", || a_standby_takes_over(cluster, mode, 3));
        step("one", || set_count(cluster, mode, 1));
        cluster.world.end().map(drop)
    })
}

fn move_to_green_slots(cluster: &Cluster) -> Result<()> {
    cluster.set("ec2.rollingUpdate.strategy", "blueGreen")?;
    cluster.set("ec2.coordinatorInstanceType", "r5.large")?;
    cluster.up_and_query(1)
}

fn set_count(cluster: &Cluster, mode: Mode, count: usize) -> Result<()> {
    cluster.set(COORDINATORS, count)?;
    if count > 1 && mode != Mode::Cluster {
        let load = Load::of(&cluster.coordinator()?, &format!("SELECT min(n) FROM {TABLE}"), 1);
        let seen = load.during(|| cluster.up_and_query(1))?;
        cluster.say(&format!("{count} coordinators: {}", seen.all_answered()?));
    } else {
        cluster.up_and_query(1)?;
    }
    until_all_work(cluster, mode, count)?;
    the_table_grows(cluster)
}

/// Waits until all coordinators run. With Alluxio, each journal must have exactly `count` members, and the worker must have
/// registered with the leader.
fn until_all_work(cluster: &Cluster, mode: Mode, count: usize) -> Result<()> {
    let members = "grep -aoh '[0-9.]*_19200' /var/lib/starburst/journal/raft/*/current/raft-meta.conf | sort -u";
    let print = |node: &String, line: &str| cluster.world.on(node, "bash", &["-c", line]).unwrap_or_default();
    let has_members = |node: &String| mode == Mode::Embedded || print(node, members).lines().count() == count;
    let words = if mode == Mode::Embedded { "all services answer" } else { "Alluxio works" };
    let works = |node: &String| print(node, "starburst-node status").contains(words);
    let mut wait = Wait::new(&cluster.world);
    loop {
        let coordinators = cluster.nodes("coordinator");
        if coordinators.len() == count && coordinators.iter().all(has_members) && cluster.nodes("").iter().all(works) {
            return Ok(());
        }
        wait.pause(&format!("the cluster does not work with {count} coordinators"))?;
    }
}

/// Workers report their blocks only to a master that does not know them yet.
fn a_demoted_master_restarts(cluster: &Cluster, mode: Mode) -> Result<()> {
    let info = ["-fsS", "http://127.0.0.1:19999/api/v1/master/info"];
    let (leaders, followers): (Vec<_>, Vec<_>) =
        cluster.nodes("coordinator").into_iter().partition(|node| cluster.world.on(node, "curl", &info).is_ok());
    let (leader, follower) = leaders.first().zip(followers.first()).context("a leader and a follower")?;
    let signal = |name| cluster.world.signal(follower, "alluxio", name);
    let restarts = || {
        let shown = cluster.world.on(leader, "systemctl", &["show", "--property=NRestarts", "alluxio"])?;
        shown.lines().find(|line| line.starts_with("NRestarts=")).map(String::from).context("the number of restarts")
    };
    let (before, mut wait) = (restarts()?, Wait::new(&cluster.world));
    let mut until_restarted = || {
        while restarts()? == before {
            wait.pause("the master keeps running without a majority")?;
        }
        anyhow::Ok(())
    };
    signal("STOP")?;
    let restarted = until_restarted();
    signal("CONT")?;
    restarted?;
    until_all_work(cluster, mode, 2)?;
    the_table_grows(cluster)
}

/// Of two masters, the remaining one has no majority until the replacement boots.
fn a_standby_takes_over(cluster: &Cluster, mode: Mode, count: usize) -> Result<()> {
    set_launches(cluster, "SuspendProcesses")?;
    cluster.world.terminate(&cluster.active()?)?;
    let seconds = silence(cluster, &cluster.coordinator()?)?;
    cluster.say(&format!("a standby answered after {seconds} s"));
    cluster.complete_hooks();
    set_launches(cluster, "ResumeProcesses")?;
    until_all_work(cluster, mode, count)?;
    the_table_grows(cluster)
}

/// Adds a row, and reads all rows. Each one has its own file.
fn the_table_grows(cluster: &Cluster) -> Result<()> {
    let sizes = cluster.world.s3.store().sizes(BUCKET, "alluxio/web/visits/");
    let next = sizes.iter().filter(|size| **size > 0).count() + 1;
    cluster.query(&format!("INSERT INTO {TABLE} VALUES {next}"))?;
    let rows = cluster.query(&format!("SELECT n FROM {TABLE} ORDER BY n"))?;
    ensure!(next > 1 && rows == Vec::from_iter((1..=next).map(|n| json!([n]))), "{next} files have the rows {rows:?}");
    Ok(())
}
