//! Changes to `catalogs` through both front ends, on the simulator. The tests on real nodes cover the node side.

use anyhow::{Context, Result, ensure};
use fake_aws::seed;
use serde_json::{Value as Json, json};
use starburst_core::cluster::Inputs;
use starburst_tests::support::model_world::nodes;
use starburst_tests::support::pulumi::{Bench, created, three_workers, updated};
use starburst_tests::support::terraform::bench::TerraformBench;

const ARN: &str = "arn:aws:secretsmanager:us-east-1:123456789012:secret:crm-AbCdEf";

fn with_catalogs(catalogs: Json) -> Json {
    let mut program = three_workers();
    program["catalogs"] = catalogs;
    program
}

#[tokio::test]
async fn a_change_of_catalogs_replaces_no_node() -> Result<()> {
    let bench = Bench::new().await?;
    let stored = created(&bench, &three_workers()).await?;
    let before = nodes(&bench.simulator);
    let endpoints = |state: &mut fake_aws::state::State| {
        state.places.values_mut().map(|region| region.kind("vpc-endpoint").len()).sum::<usize>()
    };
    let had = bench.simulator.with(endpoints);
    let orders =
        json!({ "postgresql": { "host": "db", "database": "crm", "userName": "trino", "passwordSecretArn": ARN } });
    let mut stored = stored;
    for catalogs in
        [json!({ "bench": { "tpch": {} } }), json!({ "bench": { "tpch": {} }, "orders": orders }), json!({})]
    {
        let began = bench.simulator.now();
        stored = updated(&bench, &stored, &with_catalogs(catalogs.clone())).await?;
        let took = bench.simulator.now().0 - began.0;
        assert_eq!(nodes(&bench.simulator), before, "{catalogs}");
        ensure!(took < 60_000, "{catalogs} takes {took} ms");
        assert_eq!(bench.simulator.with(endpoints), had, "the nodes have a way out: {catalogs}");
    }
    Ok(())
}

#[tokio::test]
async fn unreachable_catalog_is_reported() -> Result<()> {
    let mut bench = TerraformBench::new().await?;
    let mut program = json!({
        "network": {
            "vpc_id": seed::VPC, "subnet_id": seed::PUBLIC_SUBNET, "security_group_ids": [seed::SECURITY_GROUP],
        },
        "ec2": { "worker_count": 3 },
        "alluxio": { "s3_root_mount": "s3://analytics-data/alluxio" },
        "stack": { "name": "catalogs" },
    });
    bench.apply(&program).await?;
    let before = nodes(&bench.simulator);
    let problem = "catalogs.orders: FATAL: password authentication failed for user trino";
    bench.simulator.settings(|settings| problem.clone_into(&mut settings.catalog_problem));
    program["catalogs"] = json!({ "orders": { "mysql": { "host": "db", "user_name": "trino" } } });
    let told = bench.try_apply(&program).await?;
    let words: String = told.diagnostics.iter().map(|told| told.text()).collect();
    ensure!(words.contains(problem), "{words}");
    assert_eq!(nodes(&bench.simulator), before);
    Ok(())
}

#[tokio::test]
async fn catalog_changes_needing_a_restart_replace_nodes() -> Result<()> {
    let bench = Bench::new().await?;
    let secret =
        json!({ "cache": { "connector": { "name": "redis", "secretProperties": { "redis.password": ARN } } } });
    let stored = created(&bench, &three_workers()).await?;
    let inputs = bench.checked(Some(&stored.inputs), &with_catalogs(secret)).await?;
    let plan = |inputs: &Json| {
        let value = Inputs::from(inputs);
        let prior = starburst_core::cluster::Prior::new(
            stored.id.clone(),
            starburst_core::value::Value::from(&stored.inputs),
            starburst_core::value::Value::from(&stored.outputs),
        )
        .expect("a known form");
        starburst_core::cluster::plan(Some(&prior), &value).rolls.iter().map(|roll| roll.role).collect::<Vec<_>>()
    };
    assert_eq!(plan(&inputs).len(), 2, "coordinators and workers get a new variable");
    let inputs = bench.checked(Some(&stored.inputs), &with_catalogs(json!({ "bench": { "tpch": {} } }))).await?;
    assert!(plan(&inputs).is_empty());
    let mut own = with_catalogs(json!({ "bench": { "tpch": {} } }));
    own["presto"] = json!({ "coordinatorConfiguration": "s3://analytics-data/etc.zip" });
    let inputs = bench.checked(Some(&stored.inputs), &own).await?;
    assert_eq!(plan(&inputs), [starburst_schema::Role::Coordinator], "the user's own rules may forbid it");
    bench.simulator.stack_status("us-east-1", "suite-dev-joint").context("a stack")?;
    Ok(())
}
