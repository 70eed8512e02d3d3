//! Real nodes: the bundled template's own user data boots Trino, Alluxio and the other servers of the stack on network
//! namespaces of this machine, and a client of the plugin makes, scales, rolls and destroys the stack. Skipped by name
//! without root, `ip` or Java. The longer forms run when what they test has changed since they passed (`passed`), the
//! long ones with `STARBURST_REAL_NODES=full`.

mod alluxio_jars;
mod cache_compared;
mod cache_faults;
mod cache_mode;
mod cached;
mod catalogs;
mod elastic;
mod failing;
mod failover;
mod hidden_queries;
mod https;
mod load;
mod login;
mod measured;
mod metastore;
mod monitoring;
mod one;
mod passed;
mod ports;
mod private;
mod regions;
mod releases;
mod short;
mod speed;
mod superset;
mod systemd;
mod under_queries;
mod upgrade;
mod user_data;

use std::path::Path;
use std::process::Command;
use std::sync::{Mutex, OnceLock, PoisonError};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use real_clients::missing::or_skip;
use real_clients::{Missing, judges, node, node_packages, place, plugin, tools};
use starburst_tests::real;

/// For one world from its first to its last second.
const LIMIT: Duration = Duration::from_secs(40 * 60);

/// After so long no further cluster is begun but in the full form: a run of all tests ends on a slow machine, too.
const BUDGET: Duration = Duration::from_secs(20 * 60);

/// Whether another cluster may begin.
fn in_time() -> Result<()> {
    static FIRST: OnceLock<Instant> = OnceLock::new();
    let spent = FIRST.get_or_init(Instant::now).elapsed();
    if spent < BUDGET || is_full() {
        return Ok(());
    }
    let why =
        format!("clusters of real nodes took {} minutes already; {FULL}=full runs all of them", spent.as_secs() / 60);
    Err(Missing::because(why).into())
}

/// This module, as names of tests begin.
const HERE: &str = "clusters_of_real_nodes";

/// Asks for the long forms, and for all of the others however long they take.
const FULL: &str = "STARBURST_REAL_NODES";

fn is_full() -> bool {
    std::env::var_os(FULL).is_some_and(|wanted| wanted == "full")
}

/// A test inside namespaces of its own; what can only be built with a network is built before.
/// `memory` is what the nodes of the test take, in GiB; 1 stands for nodes that install nothing.
fn in_a_world(name: &str, memory: u64, body: impl FnOnce(&Path) -> Result<()>) -> Result<()> {
    let needs = || {
        if memory > 1 {
            node_packages::mirror()?;
        }
        plugin::folder()?;
        tools::pulumi()?;
        Ok(())
    };
    in_a_world_with(name, memory, needs, body)
}

/// The same; `needs` gets what is needed while there is a network.
fn in_a_world_with(
    name: &str,
    memory: u64,
    needs: impl FnOnce() -> Result<()>,
    body: impl FnOnce(&Path) -> Result<()>,
) -> Result<()> {
    let run = || {
        let is_inside = real::inside::folder().is_some();
        if !is_inside && !is_full() && passed::is_longer(name) && !passed::RECORD.is_due(name)? {
            let why = format!("nothing that it tests has changed since it passed; {FULL}=full runs it anyway");
            return Err(Missing::because(why).into());
        }
        // Two cores boot no two clusters; nodes that install nothing disturb nobody.
        static ALONE: Mutex<()> = Mutex::new(());
        let _alone = (memory > 1).then(|| ALONE.lock().unwrap_or_else(PoisonError::into_inner));
        if memory > 1 {
            in_time()?;
        }
        let free = free_memory();
        if free < memory {
            let why = format!("the nodes of this test take as much, and {free} GiB are free");
            return Err(Missing::new(format!("{memory} GiB of memory"), why).into());
        }
        // Inside there is no network: what can only be had with one is there before.
        real::image::find()?;
        node::modules()?;
        plugin::folder()?;
        needs()?;
        let body = |folder: &Path| {
            if memory > 1 {
                go_first()?;
            }
            body(folder)?;
            let refused = real::iam::refused_of_nodes(folder)?;
            ensure!(refused.is_empty(), "IAM would refuse these calls of nodes: {refused:#?}");
            Ok(())
        };
        real::inside(&format!("{HERE}::{name}"), LIMIT, body)?;
        if !is_inside && passed::is_longer(name) { passed::RECORD.note(name) } else { Ok(()) }
    };
    or_skip(run())
}

/// The same for a long form, which takes many minutes.
fn in_a_long_world(name: &str, memory: u64, body: impl FnOnce(&Path) -> Result<()>) -> Result<()> {
    if is_full() { in_a_world(name, memory, body) } else { of_the_full_form() }
}

/// The same; `needs` gets what is needed while there is a network.
fn in_a_long_world_with(
    name: &str,
    memory: u64,
    needs: impl FnOnce() -> Result<()>,
    body: impl FnOnce(&Path) -> Result<()>,
) -> Result<()> {
    if is_full() { in_a_world_with(name, memory, needs, body) } else { of_the_full_form() }
}

fn of_the_full_form() -> Result<()> {
    or_skip(Err(Missing::because(format!("it takes many minutes; {FULL}=full runs it")).into()))
}

/// Lets this thread, and all that it starts, run before the other tests: nothing takes as long as a cluster.
fn go_first() -> Result<()> {
    let thread = std::fs::read_link("/proc/thread-self").context("finding this thread")?;
    let thread = thread.file_name().context("a thread has a number")?;
    // Where the machine forbids it, the test only takes longer.
    Command::new("renice").args(["-n", "-10", "-p"]).arg(thread).output().context("starting renice")?;
    Ok(())
}

/// GiB that a test may take.
fn free_memory() -> u64 {
    let text = std::fs::read_to_string("/proc/meminfo").unwrap_or_default();
    let line = text.lines().find_map(|line| line.strip_prefix("MemAvailable:")).unwrap_or_default();
    line.trim().trim_end_matches("kB").trim().parse::<u64>().unwrap_or_default() / 1024 / 1024
}

#[test]
fn shellcheck_finds_nothing_in_the_stand_ins_of_the_image() -> Result<()> {
    let check = || {
        let folder = place::workspace().join("tests/real/image");
        for entry in std::fs::read_dir(&folder)? {
            let said = judges::shellcheck(&entry?.path())?;
            ensure!(said.is_empty(), "{said}");
        }
        Ok(())
    };
    or_skip(check())
}
