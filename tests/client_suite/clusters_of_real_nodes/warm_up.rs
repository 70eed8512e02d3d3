//! The warm-up of a worker that joins others. Its failure fails no boot, so only the worker's log shows it.

use std::path::Path;

use anyhow::{Context, Result, ensure};
use fake_aws::seed::BUCKET;
use serde_json::{Value, json};
use starburst_tests::real::program::WORKERS;
use starburst_tests::real::world::PACKAGES;
use starburst_tests::real::{self, Cluster, Mode, Options, Program};

use super::login::secured::Secured;
use super::steps::step;

/// A coordinator, a metastore and three workers.
const MEMORY: u64 = 12;
pub const STARTED: &str = "step: warming up";
const FAILED: &str = "the warm-up failed";

/// Checks that a worker has warmed up, and has left nothing behind.
pub fn check(cluster: &Cluster, worker: &str) -> Result<()> {
    let log = cluster.world.log(worker);
    ensure!(log.contains(STARTED) && !log.contains(FAILED), "{log}");
    check_nothing_is_left(cluster)
}

fn check_nothing_is_left(cluster: &Cluster) -> Result<()> {
    let objects = cluster.world.s3.store().below(BUCKET, "alluxio/.starburst-i-");
    ensure!(objects.is_empty(), "{} objects are left", objects.len());
    let is_clean = "! test -e /opt/starburst/warm-up && ! systemctl is-active -q warm-up";
    cluster.on_workers("bash", &["-c", is_clean]).map(drop)
}

/// Runs `change`, and returns a worker that it has launched.
pub fn new_worker(cluster: &Cluster, change: impl FnOnce() -> Result<()>) -> Result<String> {
    let old = cluster.nodes("worker");
    change()?;
    cluster.nodes("worker").into_iter().find(|id| !old.contains(id)).context("no worker was launched")
}

/// Creates a cluster with a login, TLS between its nodes, and catalogs for Hive and Iceberg.
fn start(base: &Path, options: Options, program: Program) -> Result<Secured> {
    let mut secured = Secured::with(base, options, program.metastore())?;
    // The plugin must still upload the template when the root mount's bucket denies writes.
    secured.usual = secured.usual.clone().with("stack.assetBucket", PACKAGES);
    secured.presto["authentication"]["oidc"] = Value::Null;
    secured.presto["internalTls"] = true.into();
    secured.sections["monitoring"] = Value::Null;
    secured.sections["catalogs"]["lake"] = json!({ "iceberg": {} });
    secured.up()?.success()?;
    secured.resolve_name().map(|()| secured)
}

fn add_worker(secured: &mut Secured) -> Result<String> {
    secured.usual = secured.usual.clone().with(WORKERS, secured.cluster.nodes("worker").len() + 1);
    let worker = new_worker(&secured.cluster, || secured.up()?.success().map(drop))?;
    assert_eq!(secured.ask("dbt", "SELECT count(*) FROM bench.tiny.orders")?, [json!([15_000])]);
    Ok(worker)
}

#[test(slow)]
fn with_tls_under_systemd() -> Result<()> {
    let needs = || real::systemd::packages().map(drop);
    super::on_real_nodes_with(MEMORY, needs, |base| {
        let options = Options { systemd: true, ..Options::default() };
        let mut secured = start(base, options, Program::readme()?.mode(Mode::Embedded))?;
        let worker = add_worker(&mut secured)?;
        check(&secured.cluster, &worker)?;
        secured.cluster.world.end().map(drop)
    })
}

#[test(slow)]
fn with_tls_on_476() -> Result<()> {
    super::on_real_nodes(MEMORY, |base| {
        let mut secured = start(base, Options::default(), Program::readme()?.release(476).mode(Mode::Embedded))?;
        step("join", || add_worker(&mut secured).and_then(|worker| check(&secured.cluster, &worker)));
        step("denied-writes", || {
            let demanded = [(BUCKET.into(), "AES256".into())];
            secured.cluster.world.simulator.settings(|settings| settings.bucket_encryption = demanded.into());
            let worker = add_worker(&mut secured)?;
            let log = secured.cluster.world.log(&worker);
            ensure!(log.contains(FAILED), "{log}");
            check_nothing_is_left(&secured.cluster)
        });
        secured.cluster.world.end().map(drop)
    })
}
