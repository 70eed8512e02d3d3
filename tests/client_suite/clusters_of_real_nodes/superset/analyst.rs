//! An analyst's work in Superset, from a table to a dashboard.

use std::io::Write;
use std::net::TcpStream;
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use real_clients::pulumi::UP;
use real_clients::{browser, place};
use serde_json::{Value, json};
use starburst_tests::real::program::WORKERS;
use starburst_tests::real::{Cluster, Wait};

use super::super::alarms::{self, Published};
use super::api::Superset;

const WAITING_QUERIES: usize = 40;
/// By default, a chart gives up after this time.
const DEFAULT_TIMEOUT: Duration = Duration::from_secs(60);
/// More than the server has threads.
const CONNECTIONS: usize = 400;
const NO_ANSWER: &str = "no answer from superset";

fn browse(cluster: &Cluster, task: &str) -> Result<()> {
    let (url, password) = (cluster.output("supersetUrl")?, cluster.output("supersetAdminPassword")?);
    browser::find()?.superset(&url, &password, &[task], &place::target().join(format!("tmp/superset-{task}.png")))
}

fn ensure_healthy(cluster: &Cluster, node: &str) -> Result<()> {
    let log = cluster.world.log(node);
    ensure!(!log.contains(NO_ANSWER) && cluster.nodes("superset") == [node], "the health check has failed:\n{log}");
    Ok(())
}

pub fn builds_a_dashboard(cluster: &Cluster) -> Result<()> {
    let orders = "ARRAY['orderpriority']) AS SELECT orderkey, totalprice, orderpriority FROM tpch.tiny.orders";
    cluster.query("CREATE SCHEMA lake.sales")?;
    cluster.query("CREATE TABLE lake.sales.regions AS SELECT name FROM tpch.tiny.region")?;
    cluster.query(&format!("CREATE TABLE lake.sales.orders WITH (partitioning = {orders}"))?;
    browse(cluster, "build")?;

    // The preview of a Hive table still reads only its last partition.
    cluster.query("CREATE SCHEMA files.old WITH (location = 's3://analytics-data/alluxio/old')")?;
    cluster.query(&format!("CREATE TABLE files.old.archive WITH (partitioned_by = {orders}"))?;
    let table = "database/1/table_metadata/?catalog=files&schema=old&name=archive";
    let preview = Superset::log_in(cluster)?.call(table, None)?["selectStar"].to_string();
    ensure!(preview.contains("orderpriority = '5-LOW'"), "{preview}");
    Ok(())
}

/// SQLGlot would write each of these with another result.
pub fn sql_keeps_its_meaning(cluster: &Cluster) -> Result<()> {
    let superset = Superset::log_in(cluster)?;
    let columns =
        "CAST(100 * DECIMAL '0.19' AS integer) AS a, 10 * mod(7, 4) AS b, CHAR 'abc' AS c, floor(log10(1000)) AS d";
    let sql = format!("SELECT {columns} FROM tpch.tiny.nation FETCH FIRST 1 ROWS ONLY");
    let answer = superset.call("sqllab/execute/", Some(json!({ "database_id": 1, "sql": sql, "queryLimit": 1000 })))?;
    assert_eq!(answer["data"], json!([{ "a": 19, "b": 30, "c": "abc", "d": 3.0 }]));
    let unlimited = json!({ "database_id": 1, "sql": "SELECT name FROM tpch.tiny.nation", "queryLimit": 10 });
    assert_eq!(superset.call("sqllab/execute/", Some(unlimited))?["data"].as_array().map(Vec::len), Some(10));
    Ok(())
}

/// Asks Trino's API, because SQL would wait too.
fn waiting_queries(cluster: &Cluster) -> Result<usize> {
    let url = format!("{}/v1/query?state=WAITING_FOR_RESOURCES", cluster.coordinator()?);
    let queries = Command::new("curl").args(["-sSf", "-m", "60", "-HX-Trino-User: test", &url]).output()?.stdout;
    Ok(serde_json::from_slice::<Vec<Value>>(&queries)?.len())
}

pub fn charts_wait_for_workers(cluster: &Cluster, node: &str) -> Result<()> {
    let superset = Superset::log_in(cluster)?;
    let chart = json!({ "datasource": { "id": 1, "type": "table" }, "queries": [{ "metrics": ["count"] }] });
    let health = ["coordinator", "worker", "superset"].map(|role| Published::unavailable(cluster, role));
    cluster.set(WORKERS, 0)?;
    cluster.set(alarms::INPUT, alarms::TOPIC)?;
    cluster.act(UP)?;
    cluster.until_drained()?;
    std::thread::scope(|scope| {
        let dashboard = scope.spawn(|| browse(cluster, "view"));
        let ask = |_| scope.spawn(|| superset.call("chart/data", Some(chart.clone())));
        let queries = Vec::from_iter((0..WAITING_QUERIES).map(ask));
        let mut wait = Wait::new(&cluster.world);
        while waiting_queries(cluster)? <= WAITING_QUERIES {
            if dashboard.is_finished() || queries.iter().any(|query| query.is_finished()) {
                break;
            }
            wait.pause("not all queries have reached Trino")?;
        }
        std::thread::sleep(DEFAULT_TIMEOUT);
        assert_eq!(superset.call("dashboard/", None)?["count"], 1, "other pages load");
        let waiting = waiting_queries(cluster)?;
        let quiet = health.into_iter().try_for_each(|role| role?.ensure_quiet());
        cluster.set(WORKERS, 1)?;
        cluster.act(UP)?;
        for query in queries {
            assert_eq!(query.join().expect("no panic")?["result"][0]["data"], json!([{ "count": 15000 }]));
        }
        dashboard.join().expect("no panic")?;
        ensure!(waiting > WAITING_QUERIES, "only {waiting} queries have waited");
        quiet
    })?;
    ensure_healthy(cluster, node)
}

pub fn busy_is_not_hung(cluster: &Cluster, node: &str) -> Result<()> {
    let url = cluster.output("supersetUrl")?;
    let take_thread = |_| {
        let mut stream = TcpStream::connect(url.trim_start_matches("http://").trim_end_matches('/'))?;
        std::thread::sleep(Duration::from_millis(5));
        stream.write_all(b"GET /health HTTP/1.1\r\n").map(|()| stream)
    };
    let unfinished = (0..CONNECTIONS).map(take_thread).collect::<Result<Vec<_>, _>>()?;
    let page = cluster.world.on(node, "curl", &["-sSf", "-m", "15", "http://127.0.0.1:8088/health"]);
    ensure!(page.is_err(), "the server has a free thread");
    drop(unfinished);
    ensure_healthy(cluster, node)?;

    cluster.world.signal(node, "superset", "STOP")?;
    cluster.until_logged(node, &[NO_ANSWER])?;
    cluster.world.signal(node, "superset", "CONT")
}

fn extra(superset: &Superset) -> Result<Value> {
    let connection = superset.call("database/1/connection", None)?;
    Ok(serde_json::from_str(connection["result"]["extra"].as_str().context("the connection's settings")?)?)
}

/// Repeats the boot step that updates the connection, which is faster than a new node.
fn update_connection(cluster: &Cluster, node: &str) -> Result<()> {
    let script = r#"cd /var/lib/starburst && runuser -u superset -- env HOME=$PWD SUPERSET_CONFIG_PATH=/opt/starburst/superset/config.py \
        /opt/starburst/superset/bin/python -P /opt/starburst/starburst_node/boot/superset_admin.py $(cat connection connection) <<<"$0""#;
    let passwords = json!([cluster.output("supersetAdminPassword")?, ""]).to_string();
    cluster.world.on(node, "bash", &["-c", script, &passwords]).map(drop)
}

/// The connection of an older template gets the catalog picker, unless a user has changed its URI.
pub fn older_connections(cluster: &Cluster, node: &str) -> Result<()> {
    let superset = Superset::log_in(cluster)?;
    let uri = || anyhow::Ok(superset.call("database/1/connection", None)?["result"]["sqlalchemy_uri"].take());
    let (own, mut older) = (uri()?, extra(&superset)?);
    older.as_object_mut().and_then(|all| all.remove("allow_multi_catalog")).context("the picker's setting")?;
    let edited = json!(own.as_str().context("a URI")?.replacen("superset", "analyst", 1));
    for (given, picker) in [(edited, Value::Null), (own, json!(true))] {
        superset.request("PUT", "database/1", Some(json!({ "sqlalchemy_uri": given, "extra": older.to_string() })))?;
        update_connection(cluster, node)?;
        assert_eq!((uri()?, extra(&superset)?["allow_multi_catalog"].take()), (given, picker));
    }
    Ok(())
}

pub fn work_outlives_the_node(cluster: &Cluster, node: &str) -> Result<()> {
    let superset = Superset::log_in(cluster)?;
    let mut edited = extra(&superset)?;
    edited["allows_virtual_table_explore"] = json!(false);
    edited["allow_multi_catalog"] = json!(false);
    superset.request("PUT", "database/1", Some(json!({ "extra": edited.to_string() })))?;
    cluster.replace(node)?;
    let mut wait = Wait::new(&cluster.world);
    while !cluster.nodes("superset").iter().any(|new| new != node && cluster.world.log(new).contains("status: ready")) {
        wait.pause("Superset has no new node")?;
    }
    let superset = Superset::log_in(cluster)?;
    assert_eq!(extra(&superset)?, edited);
    assert_eq!(superset.call("dashboard/1/charts", None)?["result"][0]["slice_name"], "Orders by priority");
    Ok(())
}
