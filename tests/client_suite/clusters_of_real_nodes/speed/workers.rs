//! Benchmark of the workers of the README's cluster: a create, a fourth worker, and the replacement of all four, under
//! Iceberg queries.

use std::path::Path;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use anyhow::{Context, Result, anyhow, ensure};
use fake_aws::durations::Durations;
use fake_aws::resources::network::addresses;
use fake_aws::seed::BUCKET;
use fake_aws::{SimClock, World, WorldConfig};
use real_clients::pulumi::UP;
use starburst_core::template::DRAIN_NOTICE_SECONDS;
use starburst_tests::real::load::{Driver, Load, Observation};
use starburst_tests::real::program::{CACHE_PERCENT, WORKERS};
use starburst_tests::real::query::query;
use starburst_tests::real::{Cluster, Options, Program, Wait};
use starburst_tests::support::deployment::{self, Tool};

use super::super::steps::step;
use super::super::{is_measuring, timed_boots, warm_up};
use super::boots;

const FIRST_WORKERS: usize = 3;
/// Longer than a create.
const FIRST_QUERY: Duration = Duration::from_secs(15 * 60);
/// The queries that warm up the first workers.
const WARM_UP: usize = 40;

/// What was measured.
#[derive(Default)]
struct Figures {
    up_to_answer: Duration,
    /// From a worker's launch to its first finished task.
    first_worker: Duration,
    joined: Joined,
    replacing: Observation,
}

/// A worker that has joined others.
#[derive(Default)]
pub struct Joined {
    worker: String,
    /// From its launch to its first finished task, and to its signal.
    pub first_task: Duration,
    pub boot: Duration,
    pub seen: Observation,
}

impl Joined {
    /// Returns the time of the slowest query meanwhile, over the median.
    pub fn slowest(&self) -> f64 {
        self.seen.longest_gap.div_duration_f64(self.seen.median())
    }
}

pub fn benchmark(base: &Path) -> Result<()> {
    let options = Options { usual_java: is_measuring(), ..timed_boots() };
    let cluster =
        &Cluster::with(base, options, Program::readme()?.default_grace_period().with(WORKERS, FIRST_WORKERS))?;
    let mut figures = Figures::default();
    create(cluster, base, &mut figures)?;
    let load = orders(cluster)?;
    // A second client would keep the two cores busy, and raise the median.
    figures.joined = join(cluster, base, &Load { drivers: vec![Driver::Python], ..load.clone() })?;
    let check = |seen: &Observation| seen.clone().all_answered().map(drop);
    step("join", || check(&figures.joined.seen).and_then(|()| warmed_up(cluster, &figures.joined.worker)));
    step("replace", || replace(cluster, &load, &mut figures).and_then(|()| check(&figures.replacing)));
    print(&figures)?;
    cluster.world.end().map(drop)
}

fn create(cluster: &Cluster, base: &Path, figures: &mut Figures) -> Result<()> {
    let begun = SystemTime::now();
    let ([first_task, ended], boots) =
        boots::during(base, || answer_during(cluster, || cluster.up_and_query(FIRST_WORKERS)))?;
    figures.up_to_answer = ended.duration_since(begun)?;
    let of_role = |role| cluster.nodes(role).iter().map(|id| &boots[id]).min_by_key(|boot| boot.launched());
    let worker = of_role("worker").context("a worker")?;
    figures.first_worker = first_task.duration_since(worker.launched())?;
    of_role("coordinator").context("a coordinator")?.print("the coordinator");
    worker.print("one of the first three workers");
    println!(
        "measured: {:.0?} to the first answer, {:.0?} to the first task",
        figures.up_to_answer, figures.first_worker
    );
    Ok(())
}

/// Returns when the first query was answered, and when the create ended.
pub fn answer_during(cluster: &Cluster, create: impl FnOnce() -> Result<()> + Send) -> Result<[SystemTime; 2]> {
    std::thread::scope(|scope| {
        let up = scope.spawn(|| create().map(|()| SystemTime::now()));
        let answered = first_answer(cluster, || up.is_finished());
        let ended = up.join().map_err(|_| anyhow!("the create panicked"))??;
        Ok([answered?, ended])
    })
}

/// Returns when a query that needs a worker was first answered. The coordinator holds it until one has registered.
fn first_answer(cluster: &Cluster, is_created: impl Fn() -> bool) -> Result<SystemTime> {
    let mut wait = Wait::new(&cluster.world);
    loop {
        let is_last_try = is_created();
        let address = client_address(cluster).filter(|_| !cluster.nodes("worker").is_empty());
        let url = address.map(|address| format!("http://{address}:8080")).context("no worker was launched");
        match url.and_then(|url| query(&url, "SELECT count(*) FROM tpch.tiny.nation", FIRST_QUERY)) {
            Ok(_) => return Ok(SystemTime::now()),
            Err(error) if is_last_try => return Err(error),
            Err(_) => wait.pause("no query is answered")?,
        }
    }
}

/// With one coordinator, version 5 has no tag for the address. It is the last one of the slot.
fn client_address(cluster: &Cluster) -> Option<String> {
    let of_slot =
        || cluster.world.in_region(|region| addresses(region.kind("network-interface").values().next()?).pop());
    cluster.client_address().or_else(of_slot)
}

/// Returns a short query of an Iceberg table whose files are spread over all workers.
pub fn orders(cluster: &Cluster) -> Result<Load> {
    cluster.query(&format!("CREATE SCHEMA IF NOT EXISTS lake.shop WITH (location = 's3://{BUCKET}/alluxio/shop')"))?;
    cluster.query(
        "CREATE TABLE IF NOT EXISTS lake.shop.orders WITH (partitioning = ARRAY['bucket(orderkey, 16)']) AS \
         SELECT * FROM tpch.tiny.orders",
    )?;
    let sql = "SELECT count(*) FROM lake.shop.orders WHERE comment <> ''";
    for _ in 0..super::super::rounds(WARM_UP) {
        cluster.query(sql)?;
    }
    Ok(Load::of(&cluster.coordinator()?, sql, 15_000))
}

/// Adds a worker under a load.
pub fn join(cluster: &Cluster, base: &Path, load: &Load) -> Result<Joined> {
    let mut joined = Joined::default();
    cluster.set(WORKERS, cluster.nodes("worker").len() + 1)?;
    joined.seen = load.during(|| {
        let begun = Instant::now();
        let ((), mut boots) = boots::during(base, || cluster.act(UP))?;
        println!("measured: {:.0?} to add a worker", begun.elapsed());
        let (worker, boot) = boots.pop_first().context("no worker was launched")?;
        boot.print("a worker that joins");
        joined.boot = boot.duration()?;
        joined.first_task = first_task(cluster, &worker)?.duration_since(boot.launched())?;
        joined.worker = worker;
        Ok(())
    })?;
    println!("measured: {:.0?} to the first task; {}", joined.first_task, joined.seen);
    Ok(joined)
}

/// Checks that only the joining worker has warmed up.
fn warmed_up(cluster: &Cluster, worker: &str) -> Result<()> {
    let count = cluster.nodes("worker").iter().filter(|id| cluster.world.log(id).contains(warm_up::STARTED)).count();
    ensure!(count == 1, "{count} workers have warmed up");
    warm_up::check(cluster, worker)
}

/// Waits until a worker has read files for five queries. Returns when it finished its first task for any query.
fn first_task(cluster: &Cluster, worker: &str) -> Result<SystemTime> {
    let sql = format!(
        r#"SELECT count_if(physical_input_bytes > 0), to_unixtime(min(t."end"))
           FROM system.runtime.tasks t JOIN system.runtime.queries USING (query_id)
           WHERE node_id = '{worker}' AND t.state = 'FINISHED'"#
    );
    let mut wait = Wait::new(&cluster.world);
    loop {
        // This query has a task on each worker too, so it must not come often.
        std::thread::sleep(Duration::from_secs(10));
        let rows = cluster.query(&sql)?;
        if rows[0][0].as_u64() >= Some(5) {
            return Ok(UNIX_EPOCH + Duration::from_secs_f64(rows[0][1].as_f64().context("a time")?));
        }
        wait.pause("the new worker reads no file")?;
    }
}

fn replace(cluster: &Cluster, load: &Load, figures: &mut Figures) -> Result<()> {
    let (old, begun) = (cluster.nodes("worker"), Instant::now());
    cluster.set(CACHE_PERCENT, 11)?;
    figures.replacing = load.during(|| cluster.act(UP).and_then(|()| cluster.until_drained()))?;
    let new = cluster.nodes("worker");
    ensure!(new.len() == old.len() && new.iter().all(|id| !old.contains(id)), "{old:?} became {new:?}");
    println!("measured: {:.0?} to replace four workers; {}", begun.elapsed(), figures.replacing);
    Ok(())
}

/// Returns the simulator's time to replace 40 workers that boot in this time once their instance runs.
fn forty_workers(boot: Duration) -> Result<Duration> {
    let usual = Durations::default();
    let durations = Durations {
        instance_boot: usual.instance_running + i64::try_from(boot.as_millis())?,
        drain: i64::try_from(DRAIN_NOTICE_SECONDS * 1000)?,
        ..usual
    };
    let world = World::new(WorldConfig { durations, ..WorldConfig::simulated(&SimClock::new()) });
    let mut client = Tool::PulumiBench.start_on(world.clone())?;
    let program = deployment::Program::default().with(WORKERS, 40);
    client.apply(&program)?.success()?;
    let begun = world.with(|state| state.now.0);
    client.apply(&program.with(CACHE_PERCENT, 11))?.success()?;
    Ok(Duration::from_millis(u64::try_from(world.with(|state| state.now.0) - begun)?))
}

fn print(figures: &Figures) -> Result<()> {
    let slowest = figures.joined.slowest();
    println!("measured: the slowest query while a worker joins takes {slowest:.1} times the median");
    for (name, time) in [
        ("to replace 40 workers, in the simulator's time", forty_workers(figures.joined.boot)?),
        ("from a first worker's launch to its first task", figures.first_worker),
        ("for the same on a worker that joins others", figures.joined.first_task),
        ("from `pulumi up` to the first answer", figures.up_to_answer),
    ] {
        println!("measured: {} s {name}", time.as_secs());
    }
    Ok(())
}
