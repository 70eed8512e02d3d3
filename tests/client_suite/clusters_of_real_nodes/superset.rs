//! Superset beside the README's cluster, in a real browser. The screenshots are in `target/tmp`.

mod analyst;
pub mod api;

use std::process::Command;

use anyhow::{Context, Result, ensure};
use real_clients::pulumi::UP;
use real_clients::{Missing, browser, node_packages, place};
use serde_json::json;
use starburst_tests::real::{Cluster, Program};

use super::ports::{self, Setup};
use super::steps::{required_step, step};

/// A coordinator, a worker, Superset and the browser.
const MEMORY: u64 = 8;
const QUERY: &str = "SELECT count(*) AS orders FROM tpch.tiny.orders";

#[test(slow)]
fn an_analyst_builds_a_dashboard() -> Result<()> {
    let needs = || {
        browser::find()?;
        node_packages::superset()?;
        python_of_nodes()
    };
    super::on_real_nodes_with(MEMORY, needs, |base| {
        let superset = json!({ "enabled": true, "instanceType": "t3.large" });
        let program = Program::readme()?.with("superset", superset).with("catalogs.files.hive.metastore", "glue");
        let cluster = Cluster::new(base, program)?;
        cluster.world.add_superset()?;
        cluster.act(UP)?;
        let (url, password) = (cluster.output("supersetUrl")?, cluster.output("supersetAdminPassword")?);
        ensure!(password.len() == 32, "the password has {} characters", password.len());
        let shown = cluster.project.run(&["stack", "output"])?.success()?;
        ensure!(!shown.stdout.contains(&password), "the password is shown without being asked for");
        let picture = place::target().join("tmp/superset.png");
        let asked = browser::find()?.superset_query(&url, &password, QUERY, "15000", &picture);
        asked.map_err(|error| cluster.with_logs(&error))?;
        cluster.say(&format!("a query is answered in the browser: {}", picture.display()));
        let node = cluster.nodes("superset").pop().context("a node of Superset runs")?;
        let seen = "ps -eo args; cat /opt/starburst/*.log /var/log/starburst/*";
        let seen = cluster.world.on(&node, "bash", &["-c", seen])?;
        ensure!(seen.contains("gunicorn") && !seen.contains(&password), "the password is in an argument or a log");
        let key = cluster.world.on(&node, "stat", &["-c", "%a %U", "/var/lib/starburst/key"])?;
        ensure!(key.trim() == "600 superset", "others may read the key of Superset: {key}");
        ports::match_the_manual(&cluster, Setup::default())?;
        required_step("dashboard", || analyst::builds_a_dashboard(&cluster));
        step("typed-sql", || analyst::sql_keeps_its_meaning(&cluster));
        step("no-workers", || analyst::charts_wait_for_workers(&cluster, &node));
        step("busy", || analyst::busy_is_not_hung(&cluster, &node));
        step("older-connections", || analyst::older_connections(&cluster, &node));
        step("new-node", || analyst::work_outlives_the_node(&cluster, &node));
        cluster.down_without_drains()
    })
}

/// Checks for the host's Python 3.11, which test nodes use instead of installing their own.
pub fn python_of_nodes() -> Result<()> {
    let tried = Command::new("/usr/bin/python3.11").args(["-c", "import ensurepip, venv"]).output();
    let why = "nodes of Superset run on it; install python3.11-venv";
    match tried {
        Ok(done) if done.status.success() => Ok(()),
        _ => Err(Missing::new("/usr/bin/python3.11 with venv", why).into()),
    }
}
