//! Blue/green updates under queries from Trino's own clients.

mod next_version;

use std::time::{Duration, Instant};

use anyhow::{Context, Result, anyhow, ensure};
use real_clients::node_packages::Presto;
use real_clients::pulumi::UP;
use serde_json::json;
use starburst_tests::real::load::{Driver, Load};
use starburst_tests::real::program::COORDINATORS;
use starburst_tests::real::query::query;
use starburst_tests::real::table::{self, TABLE};
use starburst_tests::real::{Cluster, Mode, Program, Wait, presto};

use super::alarms::{self, Published};
use super::handover::{LONG_TIME, start_long};
use super::login::secured::Secured;
use super::on_real_nodes_with;

const MEMORY: u64 = 14;
const OLD: u32 = 476;
const NEW: u32 = 483;
const COORDINATOR_TYPE: &str = "ec2.coordinatorInstanceType";
const LIMIT: Duration = Duration::from_secs(120);
/// The ID of the instance that runs a query.
const COORDINATOR: &str = "(SELECT node_id FROM system.runtime.nodes WHERE coordinator)";
/// An object selects what fails with the new release. The catalog `away` fails with both releases.
const BREAKS: &str = r"
unreachable() { printf 'connector.name=hive\nhive.metastore.uri=thrift://127.0.0.1:1\n%s\n' \
  hive.metastore.thrift.client.max-retries=0 >catalog/$1.properties; }
unreachable away
echo connector.name=tpch >catalog/crm.properties
if ls ../lib | grep -q main-483; then
  case $(aws s3 cp s3://analytics-data/alluxio/broken -) in
    boot) echo no-such-property=1 >>config.properties ;;
    catalog) unreachable crm ;;
  esac
fi
";

fn blue_green(program: Program, checks: &[&str]) -> Program {
    program.with("ec2.rollingUpdate.strategy", "blueGreen").with("presto.checks", checks)
}

/// Runs `change` under short queries, and fails unless all are answered.
fn under_load(cluster: &Cluster, load: &Load, name: &str, change: impl FnOnce() -> Result<()>) -> Result<()> {
    let before = Load { repeats: 15, ..load.clone() }.start()?.wait()?.all_answered()?;
    let seen = load.during(change)?;
    println!("measured: {name}: {seen}; median before: {:.2?}", before.median());
    seen.all_answered().map(drop).map_err(|error| cluster.with_logs(&error))
}

/// Applies the program, and checks that only new coordinators and workers are left.
fn replace_all(cluster: &Cluster) -> Result<()> {
    let nodes = || [cluster.nodes("coordinator"), cluster.nodes("worker")].concat();
    let old = nodes();
    cluster.command(UP, &mut |line| cluster.say(&line.text))?;
    ensure!(nodes().iter().all(|node| !old.contains(node)), "an old node is left");
    Ok(())
}

#[test(slow)]
fn a_new_release_fails_no_query_and_misses_no_write() -> Result<()> {
    super::on_real_nodes(MEMORY, |base| {
        let cluster = Cluster::new(base, Program::readme()?.long_drains().release(OLD).metastore())?;
        table::fill(&cluster.world, 2, 1_000)?;
        cluster.set_preload(&["sales"])?;
        cluster.up_and_query(1)?;
        table::register(&cluster)?;
        cluster.query("CREATE SCHEMA hive.new WITH (location = 's3://analytics-data/alluxio/sales/new')")?;
        cluster.query("CREATE TABLE hive.new.events AS SELECT 1 AS id")?;
        cluster.until_preloaded()?;

        let checks = [&format!("SELECT count(*) = 2000 FROM {TABLE}"), "SELECT * FROM hive.new.events;"];
        cluster.set_program(blue_green(cluster.program().release(NEW), &checks))?;
        let load = Load::short(&cluster.coordinator()?);
        under_load(&cluster, &load, "476 to 483", || {
            std::thread::scope(|threads| {
                let beside = threads.spawn(|| long_query_and_write(&cluster, &load));
                replace_all(&cluster)?;
                beside.join().map_err(|_| anyhow!("the clients panicked"))?
            })
        })?;
        ensure!(cluster.coordinator()? == load.url, "the URL has changed");
        cluster.until_preloaded()?;
        ensure!(cluster.query("SELECT sum(id) FROM hive.new.events")? == [json!([3])], "Alluxio misses the write");
        cluster.world.end().map(drop)
    })
}

/// Starts long queries shortly before the switch. While they drain, writes on the old nodes and reads on the new ones.
fn long_query_and_write(cluster: &Cluster, load: &Load) -> Result<()> {
    let read = &format!("SELECT {COORDINATOR}, sum(id) FROM hive.new.events");
    let ask = |sql: &str| query(&load.url, sql, LIMIT);
    let old = cluster.nodes("coordinator").pop().context("a coordinator")?;
    let old_url = ask("SELECT http_uri FROM system.runtime.nodes WHERE coordinator")?[0][0].take();
    let mut wait = Wait::new(&cluster.world);
    while cluster.nodes("worker").len() < 2 {
        wait.pause("no new worker is launched")?;
    }
    // The queries must outlast the boot of the new worker, even on a slow machine.
    let (long, started) = (start_long(load, 3 * LONG_TIME)?, Instant::now());
    cluster.until_logged(&old, &["draining, 2 queries left"])?;
    let new = cluster.nodes("coordinator").into_iter().find(|node| *node != old).context("a new coordinator")?;
    ensure!(cluster.world.on(&new, "ls", &["/opt/starburst/presto/lib"])?.contains(&format!("trino-main-{NEW}")));
    assert_eq!(ask(read)?, [json!([new, 1])]);
    query(old_url.as_str().context("a URL")?, "INSERT INTO hive.new.events VALUES 2", LIMIT)?;
    assert_eq!(ask(read)?, [json!([new, 3])]);
    std::thread::sleep(LONG_TIME.saturating_sub(started.elapsed()));
    println!("measured: long: {}", long.stop()?.all_answered()?);
    Ok(())
}

#[test(slow)]
fn the_only_coordinator_changes_its_type_twice_behind_a_login() -> Result<()> {
    super::on_real_nodes(MEMORY, |base| {
        let program = blue_green(Program::readme()?.mode(Mode::Embedded), &["SELECT count(*) FROM bench.tiny.nation"]);
        let mut secured = Secured::new(base, program)?;
        secured.presto["authentication"]["oidc"].take();
        secured.presto["internalTls"] = true.into();
        let grants = ["dbt", "starburst-node"].map(|user| json!({ "user": user, "allow": "read", "tables": "*.*.*" }));
        secured.presto["accessControl"] = json!({ "grants": grants });
        secured.write()?;
        secured.cluster.act(UP)?;
        secured.resolve_name()?;
        for kind in ["m5.large", "r7i.large"] {
            secured.usual = secured.usual.with(COORDINATOR_TYPE, kind);
            secured.write()?;
            under_load(&secured.cluster, &secured.load("bench"), kind, || replace_all(&secured.cluster))?;
            // The old worker has the same release, and announced itself at the same address.
            assert_eq!(secured.ask("dbt", "SELECT count(DISTINCT node_id) FROM system.runtime.nodes")?, [json!([2])]);
        }
        ensure!(secured.ask_with("dbt", "wrong", "SELECT 1").is_err(), "no password is needed");
        secured.cluster.down()
    })
}

#[test(slow)]
fn the_old_nodes_keep_serving_after_a_failed_boot_or_check() -> Result<()> {
    super::on_real_nodes(MEMORY, |base| {
        let cluster = Cluster::new(base, Program::readme()?.release(OLD).mode(Mode::Embedded).script(base, BREAKS)?)?;
        cluster.up_and_query(1)?;
        let nodes = cluster.nodes("");
        let checks = ["SELECT 1", "SELECT * FROM tpch.tiny.missing"];
        cluster.set_program(blue_green(cluster.program().release(NEW), &checks))?;
        // A result from another coordinator counts as a failure.
        let sql = format!(
            "SELECT count(*) FROM tpch.tiny.nation WHERE {COORDINATOR} = '{}'",
            cluster.nodes("coordinator")[0]
        );
        let load = Load::of(&cluster.coordinator()?, &sql, 25);
        let of_check = "presto.checks[1]: line 1:15: Table 'tpch.tiny.missing' does not exist";
        for (broken, error) in [
            ("boot", "status 100: Configuration property 'no-such-property' was not used"),
            ("catalog", "catalogs.crm: Failed connecting to Hive metastore"),
            ("nothing", of_check),
        ] {
            cluster.world.put(fake_aws::seed::BUCKET, "alluxio/broken", broken.as_bytes())?;
            under_load(&cluster, &load, error, || {
                let output = cluster.try_up()?.text();
                let diagnosis = &output[output.rfind("SB4001").unwrap_or_default()..];
                println!("{diagnosis}");
                ensure!(diagnosis.contains(error), "{output}\n{}", cluster.world.logs());
                Ok(())
            })?;
            assert_eq!(cluster.nodes(""), nodes);
        }
        cluster.world.end().map(drop)
    })
}

#[test(slow)]
fn an_idle_cluster_with_a_standby_returns_to_an_older_release() -> Result<()> {
    super::on_real_nodes(MEMORY, |base| {
        let program = Program::readme()?
            .mode(Mode::Embedded)
            .with(COORDINATORS, 2)
            .with("ec2.autoScaling", json!({ "minWorkers": 1, "maxWorkers": 1, "idleStop": "30m" }))
            .with("ec2.spot.percentage", 100);
        let cluster = Cluster::new(base, blue_green(program, &["SELECT 1"]))?;
        cluster.act(UP)?;
        cluster.world.simulator.set_group_size(starburst_tests::real::world::REGION, "Workers", 0, 0, 1);
        cluster.until_drained()?;
        cluster.set_program(cluster.program().release(OLD))?;
        replace_all(&cluster)?;
        let load = Load::short(&cluster.coordinator()?);
        under_load(&cluster, &load, "a handover within the new generation", || {
            cluster.replace(&cluster.active()?)?;
            cluster.until_drained()?;
            // An announcement expires after 30 seconds.
            std::thread::sleep(Duration::from_secs(45));
            Ok(())
        })?;
        cluster.world.end().map(drop)
    })
}

#[test(slow)]
fn prestodb_replaces_its_only_coordinator() -> Result<()> {
    let engine = Presto::Assembled;
    let needs = || presto::prepare(engine);
    on_real_nodes_with(MEMORY, needs, |base| {
        let program = blue_green(presto::program(base, engine)?, &["SELECT count(*) = 25 FROM tpch.tiny.nation"]);
        let monitoring = json!({ "cloudWatchMetrics": true, "alarmTopicArn": alarms::TOPIC });
        let cluster = Cluster::new(base, program.with("monitoring", monitoring))?;
        cluster.act(UP)?;
        let health = ["coordinator", "worker"].map(|role| Published::unavailable(&cluster, role));
        let memory = || Published::new(&cluster, "mem_used_percent", "worker")?.wait_for(|percent| percent > 0.0);
        memory()?;
        cluster.set(COORDINATOR_TYPE, "m5.large")?;
        let load = Load { drivers: vec![Driver::Presto(engine)], ..Load::short(&cluster.coordinator()?) };
        under_load(&cluster, &load, "PrestoDB", || replace_all(&cluster))?;
        memory().context("the new nodes do not continue the metric")?;
        Published::unavailable(&cluster, "worker")?.ensure_quiet()?;
        health.into_iter().try_for_each(|role| role?.ensure_quiet())?;
        cluster.world.end().map(drop)
    })
}
