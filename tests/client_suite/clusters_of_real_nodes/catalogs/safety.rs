//! Safety checks for catalog changes: no secret leaks, no commit is lost, and root keeps ownership of its files.

use std::process::Command;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use anyhow::{Context, Result, anyhow, ensure};
use fake_aws::seed;
use serde_json::json;
use starburst_tests::real::cluster::Cluster;
use starburst_tests::real::query::query;

/// Part of each made-up password in a property.
pub const CANARY: &str = "canary-in-a-property";
const LIMIT: Duration = Duration::from_secs(300);

/// Returns the query information that the REST API shows to another user.
fn shown(url: &str) -> Result<String> {
    let pages = ["query", "queryState", "resourceGroupState/global"].map(|page| format!("{url}/v1/{page}"));
    let read = Command::new("curl").args(["-s", "-m", "30", "-H", "X-Trino-User: other"]).args(pages).output()?;
    Ok(String::from_utf8_lossy(&read.stdout).into_owned())
}

/// Runs a change, and checks that another user never sees its `CREATE CATALOG` or `DROP CATALOG` statements.
pub fn watched<T>(cluster: &Cluster, change: impl FnOnce() -> Result<T>) -> Result<T> {
    let (url, over) = (cluster.coordinator()?, AtomicBool::new(false));
    std::thread::scope(|scope| {
        let watcher = scope.spawn(|| {
            while !over.load(Ordering::Relaxed) {
                let text = shown(&url)?;
                ensure!(!text.contains("CREATE CATALOG") && !text.contains("DROP CATALOG"), "another user sees {text}");
                std::thread::sleep(Duration::from_millis(200));
            }
            Ok(())
        });
        let changed = change();
        over.store(true, Ordering::Relaxed);
        watcher.join().map_err(|_| anyhow!("the watcher panicked"))?.and(changed)
    })
}

/// Neither the list of queries, nor a log, nor Alluxio's web ports, nor the stack shows a password.
pub fn nothing_is_shown(cluster: &Cluster) -> Result<()> {
    let queries = json!(cluster.query("SELECT query, \"user\" FROM system.runtime.queries")?).to_string();
    ensure!(queries.contains("customers") && !queries.contains("catalogs-"), "the list of queries: {queries}");
    let stacks = cluster
        .world
        .simulator
        .call("cloudformation", "DescribeStacks", json!({}))
        .map_err(|error| anyhow!("{error}"))?;
    let mut texts = vec![queries, stacks.to_string(), cluster.project.stack_export()?.to_string()];
    for (role, page) in [("coordinator", "19999/api/v1/master"), ("worker", "30000/api/v1/worker")] {
        let node = cluster.nodes(role).pop().context("a node")?;
        let settings = cluster.world.on(&node, "curl", &["-sf", &format!("http://127.0.0.1:{page}/info")])?;
        ensure!(settings.contains("fs.azure.account.key.lake"), "Alluxio lacks its secret property");
        let logs = cluster.world.on(&node, "bash", &["-c", "cat /var/log/starburst/*.log /opt/starburst/node.conf"])?;
        texts.extend([settings, logs]);
        let own =
            ["/opt/starburst/presto", "/opt/starburst/alluxio", "-user", "presto", "-not", "-path", "*/etc/catalog*"];
        let own = cluster.world.on(&node, "find", &own)?;
        ensure!(own.trim().is_empty(), "the service's user owns what root reads or writes: {own}");
    }
    let line = texts.iter().flat_map(|text| text.lines()).find(|line| line.contains(CANARY) || line.contains("it's a"));
    ensure!(line.is_none(), "a password is shown: {line:?}");
    Ok(())
}

/// Two writers insert into one Delta table below the root mount. Each insert that succeeds keeps its row, and so does
/// the commit of another program.
pub fn delta_commits_stay(cluster: &Cluster) -> Result<()> {
    let folder = "alluxio/lake/events";
    cluster.query(&format!(
        "CREATE TABLE events.web.events (id BIGINT) WITH (location = 's3://{}/{folder}')",
        seed::BUCKET
    ))?;
    cluster.query("SELECT count(*) FROM events.web.events")?;
    // Through Alluxio, Trino would not see this file yet, and overwrite it.
    let theirs =
        json!({ "commitInfo": { "version": 1, "timestamp": 1, "operation": "THEIRS", "isBlindAppend": true } });
    cluster.world.s3.store().put(
        seed::BUCKET,
        &format!("{folder}/_delta_log/{:020}.json", 1),
        theirs.to_string().as_bytes(),
    )?;
    let url = cluster.coordinator()?;
    let inserts = || (0..3).filter(|_| query(&url, "INSERT INTO events.web.events VALUES 1", LIMIT).is_ok()).count();
    let committed = std::thread::scope(|scope| {
        let other = scope.spawn(inserts);
        inserts() + other.join().unwrap_or_default()
    });
    let rows = cluster.query("SELECT count(*) FROM events.web.events")?;
    ensure!(
        committed >= 3 && rows == [json!([committed])],
        "{committed} inserts succeeded, and the table has {rows:?}"
    );
    let first = cluster.query("SELECT operation FROM events.web.\"events$history\" WHERE version = 1")?;
    ensure!(first == [json!(["THEIRS"])], "the other program's commit became {first:?}");
    cluster.say(&format!("{committed} commits of two writers are in the Delta table"));
    Ok(())
}

/// A catalog with its own encryption writes below the root mount. S3 gets that header with each file.
pub fn encryption_stays(cluster: &Cluster) -> Result<()> {
    let (store, folder) = (cluster.world.s3.store(), "alluxio/lake/salaries");
    let location = format!("s3://{}/{folder}", seed::BUCKET);
    cluster.query(&format!("CREATE TABLE vault.web.salaries WITH (location = '{location}') AS SELECT 1 AS id"))?;
    let files = store.sizes(seed::BUCKET, folder).iter().filter(|size| **size > 0).count() as u64;
    let encrypted = store.counted(seed::BUCKET).encrypted;
    ensure!(files > 0 && encrypted >= files, "{encrypted} of {files} files are encrypted");
    Ok(())
}
