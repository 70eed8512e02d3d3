//! PrestoDB with HTTPS, passwords, Superset, autoscaling and standby coordinators.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use real_clients::node_packages::{self, Presto};
use real_clients::{browser, command, place};
use serde_json::json;
use starburst_tests::real::load::{Driver, Load};
use starburst_tests::real::presto;
use starburst_tests::real::program::COORDINATORS;
use starburst_tests::real::query::query_as;

use crate::clusters_of_real_nodes::login::secured::{Secured, URL, password};
use crate::clusters_of_real_nodes::ports::{self, Setup};
use crate::clusters_of_real_nodes::steps::{required_step, step};
use crate::clusters_of_real_nodes::{on_real_nodes_with, superset};

const MEMORY: u64 = 16;
const LIMIT: Duration = Duration::from_secs(120);
const QUERY: &str = "SELECT count(*) AS orders FROM tpch.tiny.orders";
/// Follows a query over HTTP, and prints its last response.
const OVER_HTTP: &str = "import json, sys, urllib.request as web
page = {'nextUri': web.Request(sys.argv[1], b'SELECT 1', {'X-Presto-User': 'dbt', 'X-Forwarded-Proto': 'https'})}
for _ in range(100):
    if uri := page.get('nextUri'):
        page = json.load(web.urlopen(uri.replace('https:', 'http:') if isinstance(uri, str) else uri))
print(page)";

#[test(slow)]
fn login_cannot_be_bypassed() -> Result<()> {
    let needs = || {
        browser::find()?;
        node_packages::superset()?;
        superset::python_of_nodes()?;
        presto::prepare(Presto::Pinned)
    };
    on_real_nodes_with(MEMORY, needs, |base| {
        let program = presto::program(base, Presto::Pinned)?.with(COORDINATORS, 3);
        let mut secured = Secured::new(base, program.with("ec2.rollingUpdate.bootTimeout", "20m"))?;
        secured.cluster.world.add_superset()?;
        secured.presto["accessControl"].take();
        secured.presto["authentication"] = json!({ "passwords": secured.presto["authentication"]["passwords"] });
        secured.sections["monitoring"] = json!({ "cloudWatchMetrics": true });
        secured.sections["superset"] = json!({ "enabled": true, "instanceType": "t3.large" });
        secured.sections["catalogs"] = json!({ "broken": { "memory": { "properties": { "unknown": "1" } } } });
        secured.measure_load();
        let output = secured.up()?.success().map_err(|error| secured.cluster.with_logs(&error))?.text();
        ensure!(output.contains("catalogs.broken is left out"), "{output}");
        secured.resolve_name()?;
        secured.renew()?;
        let (secured, cluster) = (&secured, &secured.cluster);
        let works = || Ok(secured.ask("dbt", QUERY).is_ok_and(|rows| rows == [json!([15_000])]));
        let fails_over = || {
            let active = cluster.world.holder(&secured.address()?);
            cluster.world.signal(&active, "presto", "STOP")?;
            secured.until("a standby has the address", || Ok(cluster.world.holder(&secured.address()?) != active))?;
            // Otherwise its drain would wait for the whole timeout.
            cluster.world.signal(&active, "presto", "CONT")?;
            secured.until("it answers", works)
        };
        required_step("renewal", || {
            secured.until("the renewed certificate is served", || Ok(secured.serves_certificate()? && works()?))
        });
        step("no-bypass", || others_are_refused(secured));
        step("ports", || ports::match_the_manual(cluster, Setup { has_certificate: true, has_login: true }));
        step("clients", || clients_log_in(secured));
        step("scaling", || super::until_published(cluster, "MissingWorkers"));
        step("handover", || hands_over(secured));
        step("failover", fails_over);
        cluster.down()
    })
}

fn hands_over(secured: &Secured) -> Result<()> {
    let active = secured.cluster.world.holder(&secured.address()?);
    let seen = Load { drivers: vec![Driver::Presto(Presto::Pinned)], ..secured.load("tpch") }.during(|| {
        secured.cluster.replace(&active)?;
        secured.cluster.until_drained()
    })?;
    secured.cluster.say(&seen.all_answered()?.to_string());
    Ok(())
}

fn others_are_refused(secured: &Secured) -> Result<()> {
    let error = secured.ask_with("dbt", "another", QUERY).err().context("a wrong password logs in")?;
    ensure!(error.to_string().contains("401"), "{error}");
    let mut as_dbt = secured.curl("ben", &password("ben"));
    as_dbt[5] = "X-Presto-User: dbt".to_owned();
    let error = query_as(&as_dbt.each_ref().map(String::as_str), URL, QUERY, LIMIT).err().context("ben acts as dbt")?;
    ensure!(error.to_string().contains("cannot become user"), "{error}");
    let worker = secured.cluster.nodes("worker").pop().context("a worker")?;
    let url = format!("http://{}:8080/v1/statement", secured.address()?);
    let response = secured.cluster.world.on(&worker, "python3", &["-c", OVER_HTTP, &url])?;
    ensure!(response.contains("cannot become user"), "a query over HTTP: {response}");
    Ok(())
}

fn clients_log_in(secured: &Secured) -> Result<()> {
    let mut connect = super::connect(&secured.cluster, "SELECT current_user")?;
    connect.args(["--user", "a.b", "--ca-file"]).arg(secured.folder.join("authority.pem"));
    ensure!(command::run(connect.env("TRINO_PASSWORD", password("a.b")), LIMIT)?.success()?.stdout.contains("a.b"));
    let (url, password) = (secured.cluster.output("supersetUrl")?, secured.cluster.output("supersetAdminPassword")?);
    let picture = place::target().join("tmp/superset-prestodb.png");
    browser::find()?.superset_query(&url, &password, QUERY, "15000", &picture).map(drop)
}
