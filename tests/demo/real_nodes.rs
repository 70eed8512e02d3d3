//! The demo on real servers: a cluster boots, reads an existing table, scales up, gets a rolling update under load,
//! preloads the table and is destroyed. The `real` module runs the nodes.

use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use serde_json::json;

use super::Engine;
use super::excerpt::Excerpt;
use super::screen::Screen;
use crate::real::load::{Driver, Load};
use crate::real::program::{CACHE_PERCENT, WORKERS};
use crate::real::{self, Cluster, Options, Program, inside, presto, table};
use fake_aws::seed;
use real_clients::node_packages::Presto;
use real_clients::pulumi::{DESTROY, PREVIEW, UP};
use real_clients::{Line, node_packages, place, plugin, tools};

/// Timeout for the whole demo.
const LIMIT: Duration = Duration::from_secs(40 * 60);
/// Files of the table, 18.5 MB each.
const FILES: u64 = 8;
/// Lines per file.
const LINES: u64 = 200_000;
/// A table whose splits each sleep for 20 seconds, so that queries are running throughout the rolling update.
const SLOW: &str = "CREATE TABLE blackhole.default.slow (a BIGINT) WITH (split_count = 6, pages_per_split = 20, \
                    rows_per_page = 10, page_processing_delay = '1s')";
const ROWS: u64 = 6 * 20 * 10;

/// Runs the demo, re-executing this program in private namespaces.
pub fn run_demo(engine: Engine, verbose: bool) -> Result<()> {
    if let Some(folder) = inside::folder() {
        return Story { screen: Screen::new(), cluster: prepared(&folder, engine)?, engine, verbose }.run_demo();
    }
    println!("Preparing the plugin, the pulumi CLI and the node packages (once: about 1.5 GB)");
    real::image::find()?;
    real::load::prepare()?;
    node_packages::mirror()?;
    plugin::folder()?;
    tools::pulumi()?;
    let mut arguments = vec!["--real-nodes"];
    if engine == Engine::Prestodb {
        presto::prepare(Presto::Pinned)?;
        arguments.push("--engine=prestodb");
    }
    real::disk::ensure_free(&place::target(), real::disk::CLUSTER_GIB)?;
    println!("Everything is in {}. The rest of the demo runs offline.", place::target().display());
    arguments.extend(verbose.then_some("--verbose"));
    let run = inside::again(&arguments, LIMIT)?;
    ensure!(run.status.success(), "the demo ended with {}", run.status);
    Ok(())
}

/// Starts the environment and writes the table's files. The cluster is not created yet.
fn prepared(folder: &std::path::Path, engine: Engine) -> Result<Cluster> {
    let program = match engine {
        Engine::Trino => Program::custom(folder)?,
        Engine::Prestodb => presto::program(folder, Presto::Pinned)?,
    };
    let program = program.metastore().s3_endpoint().with_config(WORKERS, "workerCount", 2);
    let cluster = Cluster::with(folder, Options::without_shortcuts(), program)?;
    table::fill(&cluster.world, FILES, LINES)?;
    Ok(cluster)
}

struct Story {
    screen: Screen,
    cluster: Cluster,
    engine: Engine,
    /// Whether every line of the client is shown, or an excerpt.
    verbose: bool,
}

impl Story {
    fn run_demo(mut self) -> Result<()> {
        self.create()?;
        self.read()?;
        self.grow()?;
        self.roll()?;
        self.read_preloaded()?;
        self.destroy()?;
        self.screen.summary("Summary (real servers)");
        Ok(())
    }

    fn create(&mut self) -> Result<()> {
        self.screen.step("Create and boot a coordinator, two workers and a Hive metastore", &typed(UP));
        self.act(PREVIEW)?;
        let started = Instant::now();
        self.act(UP)?;
        let rows = self.cluster.query("SELECT count(*) FROM tpch.tiny.orders")?;
        ensure!(rows == [json!([15_000])], "{rows:?}");
        let url = self.cluster.coordinator()?;
        self.screen.found("create", &format!("the first query succeeded at {url}"), started.elapsed());
        Ok(())
    }

    fn read(&mut self) -> Result<()> {
        let title = format!("Read an existing table in s3://{} twice", seed::BUCKET);
        self.screen.step(&title, "");
        table::register(&self.cluster)?;
        for which in ["cold read", "warm read"] {
            let read = table::read(&self.cluster, FILES, LINES)?;
            let fact = format!("{:.1} MB came from S3, the rest from the cache", read.bytes as f64 / 1e6);
            self.screen.found(which, &fact, read.took);
        }
        table::unaltered(&self.cluster)
    }

    fn grow(&mut self) -> Result<()> {
        self.screen.step("Scale from 2 workers to 3", &format!("pulumi config set workerCount 3 && {}", typed(UP)));
        self.cluster.project.config_set("workerCount", "3")?;
        let started = Instant::now();
        self.act(UP)?;
        let workers = self.cluster.nodes("worker").len();
        ensure!(workers == 3, "expected 3 workers, found {workers}");
        self.screen.found(
            "scale 2 → 3",
            "the new worker is registered in the engine and in Alluxio",
            started.elapsed(),
        );
        Ok(())
    }

    fn roll(&mut self) -> Result<()> {
        let title = "Enlarge the cache and add the table to alluxio.preload: workers are replaced while queries run";
        self.screen.step(title, &typed(UP));
        // PrestoDB merges equal splits of this connector on a worker.
        let one_split = SLOW.replace("split_count = 6", "split_count = 1").replace("page = 10", "page = 60");
        self.cluster.query(if self.engine == Engine::Prestodb { &one_split } else { SLOW })?;
        let before = self.cluster.nodes("worker");
        self.cluster.set(CACHE_PERCENT, 11)?;
        self.cluster.set_preload(&["sales/orders"])?;
        self.act(PREVIEW)?;
        let started = Instant::now();
        let mut load = Load::of(&self.cluster.coordinator()?, "SELECT count(*) FROM blackhole.default.slow", ROWS);
        if self.engine == Engine::Prestodb {
            load.drivers = vec![Driver::Presto(Presto::Pinned)];
        }
        let seen = load.during(|| self.act(UP).and_then(|()| self.cluster.until_drained()))?;
        let queries = seen.all_answered()?.answered.len();
        let kept = self.cluster.nodes("worker").iter().filter(|id| before.contains(id)).count();
        ensure!(kept == 0, "{kept} workers were not replaced");
        let fact = format!("3 workers drained and replaced during {queries} queries of 20 s or more, none failed");
        self.screen.found("rolling update", &fact, started.elapsed());
        Ok(())
    }

    fn read_preloaded(&mut self) -> Result<()> {
        self.screen.step("Read the table for the first time on the new workers", "");
        self.cluster.until_preloaded()?;
        let read = table::read(&self.cluster, FILES, LINES)?;
        ensure!(read.bytes == 0, "{} bytes of a preloaded table came from S3", read.bytes);
        self.screen.found("preloaded read", "nothing came from S3", read.took);
        Ok(())
    }

    fn destroy(&mut self) -> Result<()> {
        self.screen.step("Destroy", &typed(DESTROY));
        let started = Instant::now();
        self.act(DESTROY)?;
        ensure!(self.cluster.world.instances().is_empty(), "an instance is left");
        let left = self.cluster.world.end()?;
        ensure!(left.is_empty(), "nodes left behind: {left:#?}");
        self.screen.found("destroy", "all nodes and their resources are gone", started.elapsed());
        Ok(())
    }

    /// Runs the client and shows what it prints.
    fn act(&self, arguments: &[&str]) -> Result<()> {
        let mut excerpt = Excerpt::default();
        let mut show = |line: &Line| {
            let shown = if self.verbose { Some(line.text.clone()) } else { excerpt.of(&line.text) };
            shown.iter().for_each(|text| self.screen.line(text));
        };
        self.cluster.command(arguments, &mut show).map(drop)
    }
}

fn typed(arguments: &[&str]) -> String {
    format!("pulumi {}", arguments.join(" "))
}
