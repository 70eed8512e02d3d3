//! Stacks with custom templates: create, import, update, and switch to the bundled template. The templates in
//! `existing_stacks/templates` were written for these tests, and imitate those that users have.

mod catalog;
mod clients;
mod drift;
mod faults;
mod launched;
mod moves;
mod nested;
mod public;
mod terraform;
mod versions;

use anyhow::{Context, Result, ensure};
use fake_aws::seed;
use real_clients::{Run, command, plugin};
use serde_json::{Value as Json, json};
use starburst_provider::pulumi::wire::diff_response::DiffChanges;

use self::launched::{NAME, SHAPES, VENDOR_BEFORE, launch, template};
use starburst_tests::support::pulumi::{Bench, STACK, Stored, created, failed, updated};

/// Returns the inputs for the older vendor-style template.
pub fn vendor() -> Json {
    json!({
        "network": {
            "vpcId": seed::VPC, "subnetId": seed::PUBLIC_SUBNET, "securityGroupIds": [seed::SECURITY_GROUP],
        },
        "ec2": { "workerCount": 2, "keyName": seed::KEY_PAIR, "workerInstanceType": "r5.4xlarge" },
        "alluxio": { "s3RootMount": "s3://analytics-data/alluxio" },
        "hiveMetastore": {
            "type": "mysql", "host": "db.example.com", "userName": "hive", "password": "a-database-password",
            "databaseName": "hive",
        },
        "stack": { "template": { "body": template(VENDOR_BEFORE), "capabilities": ["CAPABILITY_IAM"] } },
    })
}

fn parameter(bench: &Bench, stack: &str, name: &str) -> Result<String> {
    let shown = bench.simulator.call("cloudformation", "DescribeStacks", json!({ "StackName": stack }));
    let shown = shown.map_err(|error| anyhow::anyhow!("{error}"))?;
    let all = shown["Stacks"][0]["Parameters"].as_array().cloned().unwrap_or_default();
    let found = all.iter().find(|one| one["ParameterKey"] == name).with_context(|| format!("no {name}"))?;
    Ok(found["ParameterValue"].as_str().unwrap_or_default().to_owned())
}

#[test]
async fn custom_template_lifecycle() -> Result<()> {
    let bench = Bench::new().await?;
    let stored = created(&bench, &vendor()).await?;
    for (name, value) in [
        ("WorkersInstanceType", "r5.4xlarge"),
        ("MetastoreType", "External MySQL RDBS"),
        ("ExternalRdbmsMetastorePassword", "****"),
        ("CoordinatorInstanceType", "r4.4xlarge"),
        ("SelectedSubnetAutoAssignsPublicIp", "yes"),
    ] {
        assert_eq!(parameter(&bench, STACK, name)?, value, "{name}");
    }
    assert_eq!(stored.outputs["coordinatorUrl"], format!("http://coordinator.{STACK}:8080"));
    assert_eq!(stored.outputs["templateVersion"], 0);
    ensure!(stored.outputs["stackOutputs"]["MetastoreLogin"].is_null(), "a secret is shown: {}", stored.outputs);
    ensure!(stored.outputs["workerAutoScalingGroupName"].is_string(), "{}", stored.outputs);

    let refreshed = bench.refresh(&stored).await?.context("it is there")?;
    assert_eq!(refreshed.inputs, stored.inputs, "a refresh of what was just made finds nothing");

    let mut wanted = vendor();
    wanted["ec2"]["workerCount"] = json!(4);
    wanted["ec2"].as_object_mut().context("a section")?.remove("workerInstanceType");
    let changed = updated(&bench, &stored, &wanted).await?;
    assert_eq!(parameter(&bench, STACK, "WorkersCount")?, "4");
    assert_eq!(parameter(&bench, STACK, "WorkersInstanceType")?, "r4.4xlarge", "the template's default again");
    let update = bench.simulator.calls().into_iter().rfind(|call| call.action == "UpdateStack").context("an update")?;
    let sent = update.params.to_string();
    ensure!(!sent.contains("a-database-password"), "an unchanged secret was sent again: {sent}");
    bench.delete(&changed).await.map_err(|status| anyhow::anyhow!("{status}"))?;
    ensure!(bench.refresh(&changed).await?.is_none(), "it is gone");
    Ok(())
}

#[test]
async fn a_running_stack_of_every_shape_is_adopted_with_an_empty_plan() -> Result<()> {
    for (shape, parameters) in SHAPES {
        let bench = Bench::new().await?;
        let id = launch(&bench.simulator, shape, parameters)?;
        bench.simulator.clear_calls();
        for by in [NAME, id.as_str()] {
            let imported = bench.import(by).await?.with_context(|| format!("{shape}: not found by {by}"))?;
            ensure!(bench.simulator.calls().len() <= 12, "{shape}: {} calls", bench.simulator.calls().len());
            bench.simulator.clear_calls();
            let inputs = bench.checked(Some(&imported.inputs), &imported.inputs).await?;
            let diff = bench.diff(&imported, &inputs).await?;
            assert_eq!(diff.changes(), DiffChanges::DiffNone, "{shape} by {by}: {:?}", diff.diffs);
            let again = bench.refresh(&imported).await?.context("it is there")?;
            assert_eq!(again.inputs, imported.inputs, "{shape}");
            bench.simulator.clear_calls();
        }
        let imported = bench.import(NAME).await?.context("it is there")?;
        changes_and_drift(&bench, shape, imported).await?;
    }
    Ok(())
}

/// The stack was changed in the console before the import.
#[test]
async fn a_stack_that_was_last_changed_in_the_console_is_adopted_with_an_empty_plan() -> Result<()> {
    for shape in SHAPES.iter().map(|(shape, _)| Some(*shape)).chain([None]) {
        let bench = Bench::new().await?;
        let told = shape.unwrap_or("bundled");
        match shape {
            Some(shape) => {
                let parameters = SHAPES.iter().find(|(one, _)| *one == shape).context("a shape")?.1;
                launch(&bench.simulator, shape, parameters)?;
                launched::change_in_the_console(&bench.simulator, shape)?;
            }
            None => {
                launched::launch_bundled(&bench.simulator, NAME)?;
                launched::update_in_the_console(
                    &bench.simulator,
                    &[("WorkersCount", "5"), ("PrestoHttpPort", "8088")],
                )?;
            }
        }
        bench.simulator.clear_calls();
        let imported = bench.import(NAME).await?.with_context(|| told.to_owned())?;
        let inputs = bench.checked(Some(&imported.inputs), &imported.inputs).await?;
        let diff = bench.diff(&imported, &inputs).await?;
        assert_eq!(diff.changes(), DiffChanges::DiffNone, "{told}: {:?}: {}", diff.diffs, imported.inputs);
        let again = bench.refresh(&imported).await?.context("it is there")?;
        assert_eq!(again.inputs, imported.inputs, "{told}");
        let count = if shape == Some(launched::PLAIN) {
            imported.inputs["stack"]["template"]["parameters"]["NodeCount"].clone()
        } else {
            imported.inputs["ec2"]["workerCount"].clone()
        };
        ensure!(count == json!(5) || count == json!("5"), "{told}: {count}");
    }
    Ok(())
}

/// The number of calls does not depend on the number of resources.
#[test]
async fn a_stack_with_two_hundred_resources_is_imported_with_few_calls() -> Result<()> {
    let bench = Bench::new().await?;
    let topics: String = (0..190).map(|at| format!("  Topic{at}: {{ Type: 'AWS::SNS::Topic' }}\n")).collect();
    let text = template(VENDOR_BEFORE).replace("Outputs:", &format!("{topics}Outputs:"));
    let parameters = SHAPES.iter().find(|(shape, _)| *shape == VENDOR_BEFORE).context("the shape")?.1;
    launched::launch_text(&bench.simulator, NAME, &text, parameters)?;
    bench.simulator.clear_calls();
    bench.import(NAME).await?.context("it is there")?;
    let calls: Vec<String> = bench.simulator.calls().into_iter().map(|call| call.action).collect();
    ensure!(calls.len() <= 12, "{} calls: {calls:?}", calls.len());
    println!("import of 200 resources: {} calls: {}", calls.len(), calls.join(", "));
    Ok(())
}

/// An adopted stack is changed by the program, then in the console.
async fn changes_and_drift(bench: &Bench, shape: &str, imported: Stored) -> Result<()> {
    let mut wanted = imported.inputs.clone();
    wanted["stack"]["tags"] = json!({ "team": "analytics" });
    let before = launched::parameters(&bench.simulator)?;
    let stored = updated(bench, &imported, &wanted).await.with_context(|| shape.to_owned())?;
    assert_eq!(launched::parameters(&bench.simulator)?, before, "{shape}: other parameters than the program's");
    launched::change_in_the_console(&bench.simulator, shape)?;
    let drifted = bench.refresh(&stored).await?.context("it is there")?;
    let inputs = bench.checked(Some(&drifted.inputs), &wanted).await?;
    let diff = bench.diff(&drifted, &inputs).await?;
    assert_eq!(diff.changes(), DiffChanges::DiffSome, "{shape}: drift is shown");
    let back = bench.update_with(&drifted, &inputs, false).await?;
    back.map_err(|apply_failure| anyhow::anyhow!("{shape}: {}", apply_failure.text))?;
    assert_eq!(launched::parameters(&bench.simulator)?, before, "{shape}: what the console changed is back");
    Ok(())
}

#[test]
async fn a_template_in_a_bucket_is_used_and_a_large_body_goes_through_one() -> Result<()> {
    let bench = Bench::new().await?;
    let text = template(VENDOR_BEFORE);
    launched::store(&bench.simulator, "joint.yaml", &text);
    let mut wanted = vendor();
    wanted["stack"]["template"] = json!({
        "url": "https://analytics-data.s3.amazonaws.com/joint.yaml", "capabilities": ["CAPABILITY_IAM"],
    });
    let stored = created(&bench, &wanted).await?;
    // Pad the template beyond the inline size limit.
    let large = format!("{text}\n# {}\n", "x".repeat(60_000));
    wanted["stack"]["template"] = json!({ "body": large, "capabilities": ["CAPABILITY_IAM"] });
    let apply_failure = failed(bench.update(&stored, &wanted).await?)?;
    ensure!(apply_failure.text.contains("SB1160"), "{}", apply_failure.text);
    wanted["stack"]["assetBucket"] = json!("analytics-data");
    wanted["ec2"]["workerCount"] = json!(3);
    updated(&bench, &stored, &wanted).await?;
    assert_eq!(parameter(&bench, STACK, "WorkersCount")?, "3");
    Ok(())
}

/// The switch is in place: groups with the same logical ID in both templates are kept, and get new nodes.
#[test]
async fn a_cluster_can_leave_its_own_template_for_the_bundled_one() -> Result<()> {
    let bench = Bench::new().await?;
    let mut wanted = vendor();
    let stored = created(&bench, &wanted).await?;
    let group = stored.outputs["workerAutoScalingGroupName"].clone();
    wanted["stack"] = json!({});
    wanted["hiveMetastore"] = json!(null);
    let stored = updated(&bench, &stored, &wanted).await?;
    assert_eq!(stored.outputs["workerAutoScalingGroupName"], group);
    assert_eq!(stored.outputs["templateVersion"], starburst_core::template::VERSION);
    let refreshed = bench.refresh(&stored).await?.context("it is there")?;
    let inputs = bench.checked(Some(&refreshed.inputs), &wanted).await?;
    let diff = bench.diff(&refreshed, &inputs).await?;
    assert_eq!(diff.changes(), DiffChanges::DiffNone, "{:?}: {}", diff.diffs, refreshed.inputs);
    Ok(())
}

/// The object at a URL can change at any time. The apply must deploy the version that was previewed.
#[test]
async fn a_change_set_holds_the_template_that_was_previewed() -> Result<()> {
    let bench = Bench::new().await?;
    launched::store(&bench.simulator, "joint.yaml", &template(VENDOR_BEFORE));
    let mut wanted = vendor();
    wanted["stack"]["preview"] = json!("changeSet");
    wanted["stack"]["template"] = json!({
        "url": "https://analytics-data.s3.amazonaws.com/joint.yaml", "capabilities": ["CAPABILITY_IAM"],
    });
    let stored = created(&bench, &wanted).await?;
    wanted["ec2"]["workerCount"] = json!(3);
    let inputs = bench.checked(Some(&stored.inputs), &wanted).await?;
    let previewed = bench.update_with(&stored, &inputs, true).await?;
    previewed.map_err(|apply_failure| anyhow::anyhow!("preview: {}", apply_failure.text))?;
    let other = template(VENDOR_BEFORE).replace("Outputs:", "  Topic: { Type: 'AWS::SNS::Topic' }\nOutputs:");
    launched::store(&bench.simulator, "joint.yaml", &other);
    let applied = bench.update_with(&stored, &inputs, false).await?;
    applied.map_err(|apply_failure| anyhow::anyhow!("apply: {}", apply_failure.text))?;
    assert_eq!(parameter(&bench, STACK, "WorkersCount")?, "3");
    let resources = bench.simulator.call("cloudformation", "ListStackResources", json!({ "StackName": STACK }));
    let resources = resources.map_err(|error| anyhow::anyhow!("{error}"))?.to_string();
    ensure!(resources.contains("WorkerTemplate") && !resources.contains("Topic"), "{resources}");
    Ok(())
}

/// Snapshots the output of `template check`.
#[test]
fn template_check_works_offline() -> Result<()> {
    let folder = tempfile::TempDir::with_prefix("templates-")?;
    let check = |name: &str, text: &str| -> Result<Run> {
        let file = folder.path().join(name);
        std::fs::write(&file, text)?;
        let mut command = std::process::Command::new(plugin::pulumi()?);
        command.args(["template", "check"]).arg(name).current_dir(folder.path()).env_clear();
        command::run(&mut command, std::time::Duration::from_secs(60))
    };
    for (shape, _) in SHAPES {
        let told = check("joint.yaml", &template(shape))?.success()?;
        insta::assert_snapshot!(format!("template_check_{}", shape.replace('-', "_")), told.stdout);
    }
    for (name, text) in [("malformed", "Resources: ["), ("empty", "Parameters: {}"), ("large", &"#".repeat(1_048_577))]
    {
        let told = check("joint.yaml", text)?.failure()?;
        insta::assert_snapshot!(format!("template_check_{name}"), told.stderr);
    }
    Ok(())
}

/// A cluster that Service Catalog launched can be read and imported, but not updated or deleted.
#[test]
async fn a_provisioned_product_is_imported_and_left_to_service_catalog() -> Result<()> {
    const PRODUCT: &str = "SC-123456789012-pp-4u2wj6rtdb3hm";
    let bench = Bench::new().await?;
    launched::launch_bundled(&bench.simulator, PRODUCT)?;
    let imported = bench.import(PRODUCT).await?.context("it is there")?;
    let inputs = bench.checked(Some(&imported.inputs), &imported.inputs).await?;
    assert_eq!(bench.diff(&imported, &inputs).await?.changes(), DiffChanges::DiffNone);
    bench.simulator.clear_calls();
    let mut wanted = imported.inputs.clone();
    wanted["ec2"]["workerCount"] = json!(9);
    let apply_failure = failed(bench.update(&imported, &wanted).await?)?;
    for part in ["SB3015", "pp-4u2wj6rtdb3hm", "update-provisioned-product", "UsePreviousValue=true"] {
        ensure!(apply_failure.text.contains(part), "no {part} in {}", apply_failure.text);
    }
    let refused = bench.delete(&imported).await.err().context("it was deleted")?;
    ensure!(refused.message().contains("terminate-provisioned-product"), "{refused}");
    let touching = |action: &str| ["UpdateStack", "DeleteStack", "CreateChangeSet"].contains(&action);
    ensure!(!bench.simulator.calls().iter().any(|call| touching(&call.action)), "the stack was touched");
    Ok(())
}

#[test]
async fn a_stack_without_a_cluster_is_not_imported() -> Result<()> {
    let bench = Bench::new().await?;
    launched::launch_text(&bench.simulator, "buckets", "Resources: { Topic: { Type: 'AWS::SNS::Topic' } }", &[])?;
    let refused = bench.import("buckets").await.err().context("it was imported")?;
    ensure!(refused.to_string().contains("SB3008"), "{refused}");
    Ok(())
}

/// An import recognizes the bundled template, and does not treat it as a custom one.
#[test]
async fn import_recognizes_the_bundled_template() -> Result<()> {
    let bench = Bench::new().await?;
    let stored = created(&bench, &starburst_tests::support::pulumi::three_workers()).await?;
    let imported = bench.import(&stored.id).await?.context("it is there")?;
    ensure!(imported.inputs["stack"]["template"].is_null(), "{}", imported.inputs);
    Ok(())
}
