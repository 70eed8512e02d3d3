//! Catalogs recover by themselves from a failed login, a failed statement and an expired list.

use anyhow::{Context, Result, ensure};
use fake_aws::seed;
use real_clients::pulumi::UP;
use serde_json::json;
use starburst_tests::real::databases::{self, Database, Kind};
use starburst_tests::real::network::HOST_ADDRESS;
use starburst_tests::real::{Cluster, Mode, Options, Program, Wait};

use super::super::on_real_nodes_with;
use super::super::steps::{required_step, step};

const MEMORY: u64 = 8;
const TIMERS: &[&str] =
    &["watch.catalogs.RETRY_SECONDS=10", "system.downloads.ROLE_SECONDS=1", "decide.drain.HUNG_AFTER=10"];
const FILES: &str = "/opt/starburst/presto/etc/catalog";

#[test(slow)]
fn nodes_keep_trying() -> Result<()> {
    let needs = || databases::find(Kind::PostgreSql).map(drop);
    on_real_nodes_with(MEMORY, needs, |base| {
        let options = Options { timers: TIMERS, ..Options::default() };
        let program = Program::readme()?.release(476).mode(Mode::Embedded).asset_bucket();
        let cluster = Cluster::with(base, options, program)?;
        let database = Database::start(Kind::PostgreSql, &databases::find(Kind::PostgreSql)?)?;
        database.sql("", "create view one as select 1 as id; grant select on one to public")?;
        // The long property moves the list to S3.
        let crm = json!({
            "host": HOST_ADDRESS, "database": "postgres", "userName": "trino", "tls": "off",
            "passwordSecretArn": super::secret(&cluster, "crm", "secret")?,
            "properties": { "jdbc-types-mapped-to-varchar": "x".repeat(4000) },
        });
        cluster.set("catalogs.crm.postgresql", crm)?;
        cluster.act(UP)?;
        let coordinator = cluster.nodes("coordinator").pop().context("a coordinator")?;
        required_step("solved-problem", || {
            until_tagged(&cluster, "password authentication failed", true)?;
            database.sql("", "create role trino login password 'secret'")?;
            until_tagged(&cluster, "catalogs.crm", false)
        });
        step("failed-statement", || a_failed_statement_is_retried(&cluster, &coordinator));
        step("expired-list", || new_nodes_use_a_copy(&cluster, &coordinator));
        cluster.world.end().map(drop)
    })
}

/// Waits until the instances' tags, which `status` shows, have or lack a text.
fn until_tagged(cluster: &Cluster, text: &str, is_wanted: bool) -> Result<()> {
    let mut wait = Wait::new(&cluster.world);
    while cluster.world.instances().iter().any(|one| one["tagSet"].to_string().contains(text)) != is_wanted {
        wait.pause(&format!("the tags are wrong about `{text}`"))?;
    }
    Ok(())
}

/// For a while, Trino cannot store a new catalog.
fn a_failed_statement_is_retried(cluster: &Cluster, coordinator: &str) -> Result<()> {
    cluster.world.on(coordinator, "chmod", &["u-w", FILES])?;
    cluster.set("catalogs.bench.connector.name", "tpch")?;
    std::thread::scope(|threads| {
        let update = threads.spawn(|| cluster.act(UP));
        let log = cluster.until_logged(coordinator, &["catalogs.bench is "])?;
        cluster.world.on(coordinator, "chmod", &["u+w", FILES])?;
        ensure!(log.contains("catalogs.bench is pending"), "{log}");
        update.join().expect("no panic")
    })?;
    assert_eq!(cluster.query("SELECT count(*) FROM bench.tiny.nation")?, [json!([25])]);
    Ok(())
}

/// Both engines hang, which must not delay their replacement.
fn new_nodes_use_a_copy(cluster: &Cluster, coordinator: &str) -> Result<()> {
    let store = cluster.world.s3.store();
    for (key, _) in store.below(seed::BUCKET, "starburst/").iter().filter(|(key, _)| key.contains("/catalogs-")) {
        store.delete(seed::BUCKET, key);
    }
    let worker = cluster.nodes("worker").pop().context("a worker")?;
    for (role, old) in [("coordinator", coordinator), ("worker", &worker)] {
        cluster.world.signal(old, "presto", "STOP")?;
        cluster.replace(old)?;
        cluster.until_drained()?;
        let log = cluster.world.log(old);
        ensure!(log.contains("the engine has not answered"), "{log}");
        let mut wait = Wait::new(&cluster.world);
        let new = loop {
            if let Some(new) = cluster.nodes(role).into_iter().find(|node| node != old) {
                break new;
            }
            wait.pause("no replacement is launched")?;
        };
        let log = cluster.until_logged(&new, &["status: ready", "boot failed"])?;
        ensure!(log.contains("using a copy of the list") && log.contains("status: ready"), "{log}");
    }
    // Trino uses a lost worker for about 35 seconds, which is longer than this test's drain.
    let listed = format!("SELECT 1 FROM system.runtime.nodes WHERE node_id = '{worker}' AND state = 'active'");
    let mut wait = Wait::new(&cluster.world);
    while !cluster.query(&listed)?.is_empty() {
        wait.pause("the coordinator still uses the old worker")?;
    }
    assert_eq!(cluster.query("SELECT id FROM crm.public.one")?, [json!([1])]);
    Ok(())
}
