//! A table and a Superset dashboard outlive their cluster, and a cluster outlives its Auto Scaling groups.

use std::process::Command;
use std::time::Duration;

use anyhow::{Result, anyhow};
use fake_aws::seed;
use real_clients::pulumi::{DESTROY, UP};
use real_clients::{command, node_packages, plugin};
use serde_json::json;
use starburst_tests::real::{Cluster, Program, Wait};
use starburst_tests::support::deployment::advised_snapshots;

use super::superset::api::Superset;

/// A coordinator, a worker, the metastore and Superset.
const MEMORY: u64 = 10;
const LIMIT: Duration = Duration::from_secs(300);
const COUNT: &str = "SELECT count(*) AS n FROM hive.sales.orders";

/// Runs `status --check` until it has this result and shows this text.
fn until_status(cluster: &Cluster, passes: bool, text: &str) -> Result<()> {
    let mut status = Command::new(plugin::pulumi()?);
    status.args(["status", &cluster.output("stackName")?, "--check"]).envs(cluster.world.env());
    let mut wait = Wait::new(&cluster.world);
    loop {
        let run = command::run(&mut status, LIMIT)?;
        if run.status.success() == passes && run.stdout.contains(text) {
            return Ok(());
        }
        wait.pause(&run.to_string())?;
    }
}

#[test(slow)]
fn a_table_and_a_dashboard_move_to_another_subnet() -> Result<()> {
    let needs = || node_packages::superset().and_then(|_| super::superset::python_of_nodes());
    super::on_real_nodes_with(MEMORY, needs, |base| {
        let superset = json!({ "enabled": true, "instanceType": "t3.large" });
        let program = Program::readme()?.metastore().with("superset", superset).with("ec2.workerCount", 1);
        let cluster = Cluster::new(base, program)?;
        cluster.world.add_superset()?;
        cluster.act(UP)?;
        cluster.query("CREATE SCHEMA hive.sales")?;
        cluster.query("CREATE TABLE hive.sales.orders AS SELECT orderkey FROM tpch.tiny.orders")?;
        Superset::log_in(&cluster)?.call("dashboard/", Some(json!({ "dashboard_title": "Sales", "slug": "sales" })))?;

        cluster.delete_hooks();
        let printed = cluster.command(DESTROY, &mut |_| {})?.success()?.text();
        for (input, id) in advised_snapshots(&printed)? {
            cluster.set(&input, id)?;
        }
        cluster.set("network.subnetId", seed::PRIVATE_SUBNET)?;
        cluster.act(UP)?;
        assert_eq!(cluster.query(COUNT)?, [json!([15000])]);
        let superset = Superset::log_in(&cluster)?;
        assert_eq!(superset.call("dashboard/sales", None)?["result"]["dashboard_title"], "Sales");
        let answer = superset.call("sqllab/execute/", Some(json!({ "database_id": 1, "sql": COUNT })))?;
        assert_eq!(answer["data"], json!([{ "n": 15000 }]));
        until_status(&cluster, true, "coordinator 1/1, metastore 1/1, worker 1/1, superset 1/1")?;
        cluster.down_without_drains()
    })
}

#[test(slow)]
fn deleted_groups_come_back() -> Result<()> {
    super::on_real_nodes(MEMORY, |base| {
        let cluster = Cluster::new(base, Program::readme()?.metastore().with("ec2.workerCount", 1))?;
        cluster.act(UP)?;
        cluster.query("CREATE SCHEMA hive.sales")?;
        cluster.query("CREATE TABLE hive.sales.orders AS SELECT orderkey FROM tpch.tiny.orders")?;
        for (deleted, shown) in
            [(&["Workers"][..], "worker 0/1"), (&["Coordinators", "Metastore"], "coordinator 0/1, metastore 0/1")]
        {
            let names = || {
                cluster.world.simulator.with(|state| {
                    let groups = state.places.values().flat_map(|region| region.groups.values());
                    Vec::from_iter(
                        groups.filter(|one| deleted.contains(&one.logical.as_str())).map(|one| one.name.clone()),
                    )
                })
            };
            for name in names() {
                let request = json!({ "AutoScalingGroupName": name, "ForceDelete": true });
                cluster
                    .world
                    .simulator
                    .call("autoscaling", "DeleteAutoScalingGroup", request)
                    .map_err(|error| anyhow!("{error}"))?;
            }
            until_status(&cluster, false, shown)?;
            let mut wait = Wait::new(&cluster.world);
            while !names().is_empty() {
                wait.pause("the groups still exist")?;
            }
            cluster.act(&[UP, &["--refresh"]].concat())?;
            until_status(&cluster, true, "coordinator 1/1, metastore 1/1, worker 1/1")?;
            assert_eq!(cluster.query(COUNT)?, [json!([15000])]);
            cluster.project.preview(&["--refresh", "--expect-no-changes"])?.success()?;
        }
        cluster.down_without_drains()
    })
}
