//! Nodes and clients that fall silent, in a cluster whose grants hide each user's queries from the others.

use std::net::TcpStream;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};
use starburst_tests::real::Program;
use starburst_tests::real::query::Statement;

use super::secured::{NAME, Secured, URL, password};
use crate::clusters_of_real_nodes::on_real_nodes;
use crate::clusters_of_real_nodes::steps::step;

/// A coordinator and a worker, and the replacement of one.
const MEMORY: u64 = 9;
const LIMIT: Duration = Duration::from_secs(300);
/// Longer than Trino lets a stream be idle by default.
const PAUSE_SECONDS: u32 = 17;
/// Longer than a client without a connection may be silent.
const SILENCE: Duration = Duration::from_secs(50);
const DRAIN_ENDS: [&str; 2] = ["status: drained", "status: not drained"];

fn node(secured: &Secured, role: &str) -> Result<String> {
    secured.cluster.nodes(role).pop().with_context(|| format!("there is no {role}"))
}

/// Nodes call each other over HTTP/2. A busy one can be this slow to send or read a body, and status 500 is not retried.
fn a_slow_request_is_answered(secured: &Secured) -> Result<()> {
    let curl = "curl -sk --http2 -o /dev/null -w '%{http_code} %{http_version}' -u \"dbt:$0\" -X POST -T -";
    let script = format!("(sleep {PAUSE_SECONDS}; echo SELECT 1) | {curl} https://127.0.0.1:8443/v1/statement");
    let answer =
        secured.cluster.world.on(&node(secured, "coordinator")?, "bash", &["-c", &script, &password("dbt")])?;
    assert_eq!(answer.trim(), "200 2");
    Ok(())
}

fn an_unread_result_holds_no_worker(secured: &Secured, who: &[&str]) -> Result<()> {
    let worker = node(secured, "worker")?;
    let mut statement = Statement::start(who, URL, "SELECT count(*) FROM bench.sf1.orders WHERE comment > ''", LIMIT)?;
    statement.advance_until(|response| response["stats"]["state"] == "RUNNING")?;
    secured.cluster.replace(&worker)?;
    secured.cluster.until_logged(&worker, &DRAIN_ENDS)?;
    statement.cancel();
    secured.cluster.ensure_drained(&worker)
}

fn only_a_connected_client_holds_a_coordinator(secured: &Secured, who: &[&str]) -> Result<()> {
    let coordinator = node(secured, "coordinator")?;
    let mut statement = Statement::start(who, URL, "SELECT * FROM bench.sf10.lineitem", LIMIT)?;
    statement.advance_until(|response| response["data"].is_array())?;
    let mut connection = TcpStream::connect((NAME, 8443))?;
    secured.cluster.replace(&coordinator)?;
    secured.cluster.until_logged(&coordinator, &["draining, 1 query left"])?;
    // The proxy closes a connection that sends no request for a minute.
    for _ in 0..2 {
        connection = TcpStream::connect(connection.peer_addr()?)?;
        std::thread::sleep(SILENCE / 2);
    }
    let log = secured.cluster.world.log(&coordinator);
    ensure!(!log.contains("status: drained"), "the drain has not waited for a client that pauses:\n{log}");
    drop(connection);
    secured.cluster.until_logged(&coordinator, &DRAIN_ENDS)?;
    secured.cluster.ensure_drained(&coordinator)
}

#[test(slow)]
fn fail_no_query_and_hold_no_drain() -> Result<()> {
    on_real_nodes(MEMORY, |base| {
        // Trino itself would end neither a query nor a worker before the drains time out.
        let program = Program::readme()?
            .with("ec2.rollingUpdate.drainTimeout", "150s")
            .with("presto.coordinatorProperties", json!({ "query.client.timeout": "1h" }))
            .default_grace_period();
        let mut secured = Secured::new(base, program)?;
        secured.sections["monitoring"] = Value::Null;
        secured.presto["authentication"]["oidc"] = Value::Null;
        secured.up()?.success().map_err(|error| secured.cluster.with_logs(&error))?;
        secured.resolve_name()?;
        let login = secured.curl("dbt", &password("dbt"));
        let who = &login.each_ref().map(String::as_str);
        step("slow-request", || a_slow_request_is_answered(&secured));
        step("unread-result", || an_unread_result_holds_no_worker(&secured, who));
        step("lost-client", || only_a_connected_client_holds_a_coordinator(&secured, who));
        secured.cluster.world.end().map(drop)
    })
}
