//! The active coordinator leaves: it drains, a standby takes over, and a browser stays logged in.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::json;
use starburst_tests::real::network::HOST_ADDRESS;
use starburst_tests::real::query::{long_query, query_as};

use super::clients::{PERSON, as_user};
use super::secured::{Secured, URL, password};

/// Finds the query of `long_query`.
const RUNNING: &str =
    "SELECT query_id FROM system.runtime.queries WHERE state = 'RUNNING' AND query LIKE 'SELECT count%sf100000%'";

fn forwarded_queries_keep_their_address(secured: &Secured, active: &str) -> Result<()> {
    let mut options = secured.curl("dbt", &password("dbt"));
    options[5] = "Forwarded: for=10.9.9.9".to_owned();
    query_as(&options.each_ref().map(String::as_str), URL, "SELECT 'forwarded'", Duration::from_secs(60))?;
    let nodes = secured.cluster.nodes("coordinator");
    let standby =
        nodes.iter().find(|node| *node != active && secured.cluster.world.log(node).contains("status: ready"));
    let (standby, file) = (standby.context("a standby")?, "/var/log/starburst/queries/queries.jsonl");
    let record = || secured.cluster.world.on(standby, "grep", &["forwarded", file]);
    secured.until("the standby records the query", || Ok(record().is_ok()))?;
    ensure!(record()?.contains(&format!(r#""address":"{HOST_ADDRESS}""#)), "{}", record()?);
    Ok(())
}

pub fn drain_and_fail_over(secured: &mut Secured) -> Result<()> {
    let (world, address) = (&secured.cluster.world, secured.address()?);
    let active = world.holder(&address);
    ensure!(as_user(secured, PERSON, &["web"])? == json!([200, true]));
    let login = secured.curl("dbt", &password("dbt"));
    let options = login.clone();
    let long = std::thread::spawn(move || {
        query_as(&options.each_ref().map(String::as_str), URL, &long_query("bench"), Duration::from_secs(600))
    });
    secured.until("the long query runs", || Ok(!secured.ask("dbt", RUNNING)?.is_empty()))?;
    let query = secured.ask("dbt", RUNNING)?[0][0].as_str().unwrap_or_default().to_owned();

    let status = || world.on(&active, "starburst-node", &["status"]);
    secured.until("scaling sees the query's work", || {
        Ok(status()?.contains("1 workers are needed for the running work"))
    })?;

    let clients = secured.load("bench").start()?;
    secured.cluster.replace(&active)?;
    secured.cluster.until_logged(&active, &["forward new queries"])?;
    forwarded_queries_keep_their_address(secured, &active)?;
    ensure!(as_user(secured, PERSON, &["oidc"])? == json!([PERSON]), "no login while queries are forwarded");
    ensure!(!long.is_finished() && world.holder(&address) == active, "the drain did not wait for the running query");
    let mut cancel = std::process::Command::new("curl");
    cancel.args(["-sf", "-X", "DELETE"]).args(&login).arg(format!("{URL}/v1/query/{query}"));
    ensure!(cancel.status()?.success(), "the query cannot be cancelled");

    let answers =
        || Ok(world.holder(&address) != active && secured.ask("dbt", "SELECT count(*) FROM bench.tiny.nation").is_ok());
    secured.until("the standby answers a query", answers)?;
    secured.cluster.say(&clients.stop()?.all_answered()?.to_string());
    ensure!(secured.serves_certificate()?, "the standby has another certificate");
    ensure!(as_user(secured, PERSON, &["web-again"])? == json!([200, true]), "the browser was logged out");
    ensure!(as_user(secured, PERSON, &["oidc"])? == json!([PERSON]));

    // The next coordinator inherits the slot, which stores the identity provider's endpoints.
    secured.login_server = None;
    let world = &secured.cluster.world;
    let new = || {
        secured
            .cluster
            .nodes("coordinator")
            .into_iter()
            .find(|node| ![&active, &world.holder(&address)].contains(&node))
    };
    secured.until("a new coordinator boots without the login server", || {
        Ok(new().is_some_and(|node| world.log(&node).contains("status: ready")))
    })?;
    let config = world.on(
        &new().unwrap_or_default(),
        "grep",
        &["authentication.type", "/opt/starburst/presto/etc/config.properties"],
    )?;
    ensure!(config.contains("PASSWORD,oauth2"), "{config}");
    Ok(())
}
