//! Changes that coordinators apply while Trino runs: no node is replaced, and no query fails.

use anyhow::{Context, Result, ensure};
use serde_json::json;

use super::clients::{PERSON, as_user};
use super::grants::allows;
use super::login_server::LoginServer;
use super::secured::{Secured, password};

pub const ROTATED: &str = "canary, rotated";

fn under_queries(secured: &mut Secured, change: impl FnOnce(&mut Secured) -> Result<()>) -> Result<()> {
    let nodes = secured.cluster.nodes("");
    let seen = secured.load("bench").during(|| change(secured))?.all_answered()?;
    secured.cluster.say(&seen.to_string());
    ensure!(secured.cluster.nodes("") == nodes, "a node was replaced");
    Ok(())
}

/// Every change must be in effect as soon as `pulumi up` returns.
pub fn of_program(secured: &mut Secured) -> Result<()> {
    under_queries(secured, |secured| {
        secured.new_certificate()?;
        let secret = secured.secret("joiner", &password("joiner"))?;
        let users = secured.presto["authentication"]["passwords"].as_object_mut().context("users")?;
        users.remove("leaver");
        users.insert("joiner".to_owned(), json!({ "passwordSecretArn": secret }));
        let control = &mut secured.presto["accessControl"];
        control["groups"]["analysts"] = json!([PERSON, "joiner"]);
        let grant = json!({ "group": "analysts", "tables": "more.tiny.region", "allow": "read" });
        control["grants"].as_array_mut().context("grants")?.push(grant);
        secured.sections["catalogs"]["more"] = json!({ "tpch": {} });
        let began = std::time::Instant::now();
        let output = secured.up()?.success()?.text();
        secured.cluster.say(&format!("pulumi up took {} s", began.elapsed().as_secs()));
        ensure!(output.contains("all catalogs are available"), "{output}");
        ensure!(secured.serves_certificate()?, "clients get the old certificate");
        ensure!(secured.ask("leaver", "SELECT 1").is_err(), "a removed user logs in");
        ensure!(allows(secured, "joiner", "SELECT * FROM more.tiny.region")?, "the new grant does not hold");
        ensure!(!allows(secured, "ben", "SELECT * FROM lake.sales.orders")?, "a former member keeps the group's grant");
        Ok(())
    })
}

pub fn of_secrets(secured: &mut Secured) -> Result<()> {
    under_queries(secured, |secured| {
        secured.rotate("client", ROTATED)?;
        secured.rotate("joiner", ROTATED)?;
        secured.renew()?;
        secured.login_server = None;
        ensure!(secured.ask("dbt", "SELECT 1").is_ok(), "passwords need the login server");
        secured.login_server = Some(LoginServer::start(secured, ROTATED)?);
        secured.until("the renewed certificate is served", || secured.serves_certificate())?;
        secured.until("the new password works", || Ok(secured.ask_with("joiner", ROTATED, "SELECT 1").is_ok()))?;
        ensure!(secured.ask("joiner", "SELECT 1").is_err(), "the old password still works");
        ensure!(as_user(secured, PERSON, &["oidc"])? == json!([PERSON]));
        Ok(())
    })
}
