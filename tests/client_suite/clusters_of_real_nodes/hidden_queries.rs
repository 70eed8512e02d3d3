//! Scaling and draining still see queries that the user's access rules hide. The rules also allow impersonation, the
//! configuration folder comes from a single-node Trino, and the account has hundreds of groups.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result, anyhow, ensure};
use fake_aws::seed;
use real_clients::pulumi::UP;
use serde_json::json;
use starburst_tests::real::query::{long_query, query, query_as};
use starburst_tests::real::{self, Cluster, Program, RealWorld, Wait};

/// A coordinator and a worker.
const MEMORY: u64 = 6;
const LIMIT: Duration = Duration::from_secs(600);
const RULES: &str =
    r#"{"queries": [{"allow": ["execute"]}], "impersonation": [{"original_user": "superset", "new_user": "ada"}]}"#;

fn program(base: &Path) -> Result<Program> {
    let files = [
        ("config.properties", "coordinator=false\ndiscovery.uri=http://localhost:1\n"),
        ("node.properties", "node.id=one\nnode.data-dir=/var/trino\n"),
        ("jvm.config", "-agentpath:/usr/lib/trino/bin/libjvmkill.so\n"),
        ("catalog/tpch.properties", "connector.name=tpch\n"),
        ("access-control.properties", "access-control.name=file\nsecurity.config-file=etc/own.json\n"),
        ("own.json", RULES),
    ];
    let program = Program::readme()?.with("catalogs", json!({})).folder(base, "coordinator", &files)?;
    Ok(program.with("ec2.autoScaling", json!({ "minWorkers": 0, "maxWorkers": 1 })))
}

/// Creates unrelated groups that fill the first pages of every listing.
fn crowd(world: &RealWorld) -> Result<()> {
    let data = json!({ "LaunchTemplateData": { "ImageId": seed::IMAGE_X86, "InstanceType": "t3.large" } });
    let mut resources = json!({ "L": { "Type": "AWS::EC2::LaunchTemplate", "Properties": data } });
    for number in 0..200 {
        resources[format!("G{number}")] = json!({ "Type": "AWS::AutoScaling::AutoScalingGroup", "Properties": {
            "MinSize": 0, "MaxSize": 0, "VPCZoneIdentifier": [seed::PUBLIC_SUBNET],
            "LaunchTemplate": { "LaunchTemplateId": { "Ref": "L" }, "Version": "1" },
        } });
    }
    let request = json!({ "StackName": "a", "TemplateBody": json!({ "Resources": resources }).to_string() });
    world.simulator.call("cloudformation", "CreateStack", request).map(drop).map_err(|error| anyhow!("{error}"))
}

/// Waits until the coordinator's missing-workers metric satisfies `is_right`.
fn until_missing(cluster: &Cluster, is_right: impl Fn(f64) -> bool) -> Result<()> {
    cluster.world.simulator.clear_calls();
    let mut wait = Wait::new(&cluster.world);
    loop {
        let calls = cluster.world.simulator.calls().into_iter().filter(|call| call.action == "PutMetricData");
        let value = |call: fake_aws::CallRecord| {
            call.params["MetricData"][0]["Value"].to_string().trim_matches('"').parse().ok()
        };
        let values: Vec<f64> = calls.filter_map(value).collect();
        if values.iter().copied().any(&is_right) {
            return Ok(());
        }
        ensure!(values.len() < 12, "the coordinator keeps saying {values:?}\n{}", cluster.world.logs());
        wait.pause("the coordinator does not measure")?;
    }
}

/// While the long query runs: scaling sees its work, and the coordinator's drain waits for it.
fn under_the_query(cluster: &Cluster, coordinator: &str) -> Result<()> {
    until_missing(cluster, |missing| missing >= 0.0)?;
    cluster.say("scaling sees the hidden query");
    cluster.replace(coordinator)?;
    let log = cluster.until_logged(coordinator, &["status: draining, ", "status: drained"])?;
    ensure!(log.contains("draining, 1 query left"), "the drain does not wait for the one query:\n{log}");
    Ok(())
}

#[test(slow)]
fn scaling_and_draining_see_queries_that_rules_hide() -> Result<()> {
    super::on_real_nodes(MEMORY, |base| {
        let cluster = Cluster::new(base, program(base)?)?;
        crowd(&cluster.world)?;
        cluster.act(UP)?;
        ensure!(
            cluster.world.simulator.stack_status(real::world::REGION, "a").as_deref() == Some("CREATE_COMPLETE"),
            "the other groups"
        );
        let url = cluster.coordinator()?;
        let as_ada =
            |login: &str| query_as(&["-u", login, "-H", "X-Trino-User: ada"], &url, "SELECT current_user", LIMIT);
        ensure!(as_ada("superset:")? == [json!(["ada"])], "the user's rule lets Superset act for Ada");
        ensure!(as_ada("ben:").is_err(), "and nobody else");
        ensure!(query(&url, "NO SQL", LIMIT).is_err(), "a query that never starts must not count as running");
        // Without a minimum the idle worker is one too many. The alarm that would remove it takes five minutes.
        until_missing(&cluster, |missing| missing < 0.0)?;

        let coordinator = cluster.nodes("coordinator").pop().context("a coordinator")?;
        // The query runs until the nodes are shut down.
        std::thread::spawn(move || query(&url, &long_query("tpch"), LIMIT));
        under_the_query(&cluster, &coordinator)?;
        cluster.world.end().map(drop)
    })
}
