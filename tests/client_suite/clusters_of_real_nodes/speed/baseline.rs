//! Boots with archives of the published sizes, against those of the released plugin. One cluster runs at a time. It has
//! one coordinator and one worker, and then gains a second worker under queries.

use std::path::Path;
use std::time::{Duration, SystemTime};

use anyhow::{Result, ensure};
use real_clients::node_packages;
use real_clients::pulumi::{DESTROY, UP};
use starburst_tests::real::load::{Driver, Load};
use starburst_tests::real::origin::Origin;
use starburst_tests::real::{Cluster, Options, Program};

use super::super::cache_compared::tables::S3;
use super::super::steps::step;
use super::super::{is_measuring, timed_boots};
use super::{boots, padding, workers};

/// The template version of the released plugin.
pub const RELEASED: u32 = 6;
/// An assumption: the time from a launch until the user data runs.
const LAUNCH: Duration = Duration::from_secs(30);
const ROWS: [&str; 5] = [
    "`pulumi up` to the first answer",
    "`pulumi up` to its end",
    "a worker's launch to its first task",
    "a worker's launch to its signal",
    "slowest query while it joins, over the median",
];

/// The values of [`ROWS`], in seconds where they are times.
type Figures = [f64; ROWS.len()];

pub fn benchmark(base: &Path) -> Result<()> {
    let options = Options { downloads: true, usual_java: is_measuring(), slow_dnf: is_measuring(), ..timed_boots() };
    let cluster = &Cluster::with(base, options, Program::readme()?)?;
    let archives = if is_measuring() { padding::archives(base)? } else { node_packages::mirror()? };
    let origin = &Origin::start(base, &cluster.world, &archives)?;
    let program = origin.used_by(cluster.program())?;
    cluster.world.s3.store().set_link(S3);
    let launch = i64::try_from(LAUNCH.as_millis())?;
    cluster.world.simulator.with(|state| state.durations.instance_running = launch);
    let compare = |megabytes: u32| {
        origin.set_speed(megabytes * 1_000_000);
        // Each has its own name, and so an empty cache.
        let run = |name| measure(cluster, base, program.clone().with("stack.name", format!("{name}-{megabytes}")));
        let current = run("current")?;
        let downloads = origin.take_downloads()?;
        ensure!(downloads == [1.0, 1.0], "Trino and Alluxio were downloaded {downloads:?} times");
        let released = cluster.with_released(RELEASED, || run("released"))?;
        origin.take_downloads()?;
        println!("{:46} current  released  ratio", format!("origin at {megabytes} MB/s"));
        for ((row, current), released) in ROWS.into_iter().zip(current).zip(released) {
            println!("{row:46} {current:7.1} {released:9.1} {:6.2}", current / released);
        }
        Ok(())
    };
    step("fast-origin", || compare(100));
    if is_measuring() {
        step("slow-origin", || compare(20));
    }
    cluster.world.end().map(drop)
}

fn measure(cluster: &Cluster, base: &Path, program: Program) -> Result<Figures> {
    cluster.set_program(program)?;
    let begun = SystemTime::now();
    let ([answered, created], boots) = boots::during(base, || workers::answer_during(cluster, || cluster.act(UP)))?;
    for role in ["coordinator", "worker"] {
        cluster.nodes(role).iter().for_each(|id| boots[id].print(&format!("the first {role}")));
    }
    let load = Load { drivers: vec![Driver::Python], ..workers::orders(cluster)? };
    let joined = workers::join(cluster, base, &load)?;
    let slowest = joined.slowest();
    joined.seen.all_answered()?;
    cluster.delete_hooks();
    cluster.act(DESTROY)?;
    let [answered, created] = [answered.duration_since(begun)?, created.duration_since(begun)?];
    let times = [answered, created, LAUNCH + joined.first_task, LAUNCH + joined.boot].map(|time| time.as_secs_f64());
    Ok([times[0], times[1], times[2], times[3], slowest])
}
