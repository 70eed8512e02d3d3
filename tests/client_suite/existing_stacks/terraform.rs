//! Custom templates through the Terraform front end: create, import and move.

use anyhow::{Context, Result, ensure};
use fake_aws::seed;
use serde_json::{Value as Json, json};

use super::launched::{NAME, SHAPES, VENDOR_BEFORE, launch, template};
use starburst_tests::support::pulumi::STACK;
use starburst_tests::support::terraform::bench::{Stored, TerraformBench};
use starburst_tests::support::terraform::client::errors;
use starburst_tests::support::terraform::core::Action;
use starburst_tests::support::terraform::value::decode;
use starburst_tests::support::terraform::{AWS, generated, moved};

fn vendor() -> Json {
    json!({
        "network": {
            "vpc_id": seed::VPC, "subnet_id": seed::PUBLIC_SUBNET, "security_group_ids": [seed::SECURITY_GROUP],
        },
        "ec2": { "worker_count": 2, "key_name": seed::KEY_PAIR, "worker_instance_type": "r5.4xlarge" },
        "alluxio": { "s3_root_mount": "s3://analytics-data/alluxio" },
        "stack": {
            "name": STACK, "template": { "body": template(VENDOR_BEFORE), "capabilities": ["CAPABILITY_IAM"] },
        },
    })
}

#[test]
async fn custom_template_lifecycle() -> Result<()> {
    let mut bench = TerraformBench::new().await?;
    let made = bench.apply(&vendor()).await?;
    assert_eq!(made.state["coordinator_url"], format!("http://coordinator.{STACK}:8080"));
    let planned = bench.plan(&vendor()).await?;
    assert_eq!(planned.action, Action::NoOp, "{:?}", planned.changes);
    let mut wanted = vendor();
    wanted["ec2"]["worker_count"] = json!(4);
    let changed = bench.apply(&wanted).await?;
    assert_eq!(changed.state["ec2"]["worker_count"], 4);
    assert_eq!(bench.plan(&wanted).await?.action, Action::NoOp);
    Ok(())
}

#[test]
async fn unsupported_inputs_are_reported_with_hcl_paths() -> Result<()> {
    let mut bench = TerraformBench::new().await?;
    let mut wanted = vendor();
    wanted["monitoring"] = json!({ "log_retention_days": 7 });
    wanted["ec2"]["rolling_update"] = json!({ "max_batch_size": "2" });
    wanted["stack"]["template"]["parameters"] = json!({ "KeepCoordinatorNodes": "yes" });
    let told = format!("{:?}", bench.try_plan(&wanted).await?.diagnostics);
    for part in [
        "SB1159",
        "monitoring.log_retention_days",
        "ec2.rolling_update.max_batch_size",
        "SB1155",
        "did you mean `KeepCoordinatorNode`?",
    ] {
        ensure!(told.contains(part), "no {part} in {told}");
    }
    Ok(())
}

#[test]
async fn every_template_can_be_imported() -> Result<()> {
    for (shape, parameters) in SHAPES {
        let mut bench = TerraformBench::new().await?;
        let id = launch(&bench.simulator, shape, parameters)?;
        for by in [NAME, id.as_str()] {
            bench.store(None);
            let imported = bench.try_import(by, &Json::Null).await?;
            ensure!(errors(&imported.diagnostics).is_empty(), "{shape}: {:?}", imported.diagnostics);
            assert_eq!(imported.state["id"], id.as_str(), "{shape}");
            let stack = imported.state["stack"].as_object().with_context(|| format!("{shape}: no section"))?;
            assert_eq!(stack["template"]["current"], true, "{shape}");
        }
    }
    Ok(())
}

#[test]
async fn move_from_aws_provider_gives_an_empty_plan() -> Result<()> {
    for (shape, parameters) in SHAPES {
        let mut bench = TerraformBench::new().await?;
        let id = launch(&bench.simulator, shape, parameters)?;
        let imported = bench.import(NAME).await?.state;
        let config = generated(&bench, &imported).await?;
        let old = json!({ "id": id, "name": NAME, "parameters": {}, "outputs": {} });
        let answer = moved(bench.provider(), AWS, "aws_cloudformation_stack", &old).await?;
        ensure!(answer.diagnostics.is_empty(), "{shape}: {:?}", answer.diagnostics);
        let attributes = decode(answer.target_state.as_ref(), &bench.client().cluster)?.to_string();
        let identity = "null".to_owned();
        bench.store(Some(Stored { attributes, version: 0, private: answer.target_private, identity, tainted: false }));
        bench.simulator.clear_calls();
        let planned = bench.plan(&config).await?;
        assert_eq!(planned.action, Action::NoOp, "{shape}: {:?}", planned.changes);
        let touching = |action: &str| ["UpdateStack", "DeleteStack", "ExecuteChangeSet"].contains(&action);
        ensure!(!bench.simulator.calls().iter().any(|call| touching(&call.action)), "{shape} was touched");
    }
    Ok(())
}
