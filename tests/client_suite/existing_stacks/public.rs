//! Tests the only public template derived from the vendor's: `presto.yaml` in `atlanhq/presto-on-aws` (PrestoSQL 330,
//! archived in January 2025). We may not redistribute it, so set `STARBURST_PUBLIC_TEMPLATE` to an unmodified copy.

use anyhow::{Context, Result, ensure};
use fake_aws::state::AccountRegion;
use fake_aws::{ACCOUNT, seed};
use real_clients::missing::{Missing, or_skip};
use real_clients::{command, plugin};
use serde_json::{Value as Json, json};
use starburst_provider::pulumi::wire::diff_response::DiffChanges;

use super::{launched, parameter};
use starburst_tests::support::pulumi::{Bench, REGION, STACK, created, failed, updated};

const VARIABLE: &str = "STARBURST_PUBLIC_TEMPLATE";

fn file() -> Result<String> {
    let why = format!("it is no part of this repository; download it unmodified and name the file in {VARIABLE}");
    let missing = || Missing::new("presto.yaml of github.com/atlanhq/presto-on-aws", why.clone());
    Ok(std::env::var(VARIABLE).map_err(|_| missing())?)
}

fn text() -> Result<String> {
    let file = file()?;
    std::fs::read_to_string(&file).with_context(|| file.clone())
}

/// Returns the inputs for this template. It takes one configuration for all nodes, as a URL that they download.
fn wanted(text: &str) -> Json {
    json!({
        "network": {
            "vpcId": seed::VPC, "subnetId": seed::PUBLIC_SUBNET, "securityGroupIds": [seed::SECURITY_GROUP],
        },
        "hiveMetastore": { "type": "external", "host": "hive.example.com" },
        "ec2": {
            "workerCount": 2, "keyName": seed::KEY_PAIR, "haCoordinatorCount": 2, "rootVolume": { "sizeGiB": 200 },
        },
        "stack": { "template": {
            "body": text, "capabilities": ["CAPABILITY_IAM", "CAPABILITY_NAMED_IAM"],
            "parameters": {
                "Environment": "PROD", "AdditionalConfigsUri": "https://analytics-data.s3.amazonaws.com/config.zip",
            },
        } },
    })
}

/// Returns a bench whose account has the private image that the template refers to.
async fn bench(text: &str) -> Result<Bench> {
    let bench = Bench::new().await?;
    let image =
        text.lines().skip_while(|line| !line.contains(REGION)).find_map(|line| line.split("PRESTOIMAGE: ").nth(1));
    let image = image.context("an image of the region")?.trim().to_owned();
    bench.simulator.with(|world| {
        let images = world.region(&AccountRegion { account: ACCOUNT.into(), region: REGION.into() }).kind("image");
        let mut own = images.get(seed::IMAGE_X86).cloned().unwrap_or_default();
        own["imageId"] = json!(image);
        images.insert(image, own);
    });
    Ok(bench)
}

async fn lives() -> Result<()> {
    let text = text()?;
    let bench = bench(&text).await?;
    let mut named = wanted(&text);
    named["stack"]["template"]["capabilities"] = json!(["CAPABILITY_IAM"]);
    let apply_failure = failed(bench.create(&named).await?)?;
    ensure!(
        apply_failure.text.contains("SB1157") && apply_failure.text.contains("CAPABILITY_NAMED_IAM"),
        "{}",
        apply_failure.text
    );

    let stored = created(&bench, &wanted(&text)).await?;
    for (name, value) in [
        ("Environment", "prod"),
        ("CoordinatorInstanceCount", "2"),
        ("Ec2RootVolumeSize", "200"),
        ("HiveIPAddress", "thrift://hive.example.com:9083"),
        ("WorkersInstanceType", "m5.large"),
    ] {
        assert_eq!(parameter(&bench, STACK, name)?, value, "{name}");
    }
    let url = stored.outputs["coordinatorUrl"].as_str().context("a URL")?;
    ensure!(url.starts_with("http://10.") && url.ends_with(":8080/ui"), "{url}");
    ensure!(stored.outputs["workerAutoScalingGroupName"].is_string(), "{}", stored.outputs);
    ensure!(stored.outputs["stackOutputs"]["PrestoCoordinatorIp"].is_string(), "{}", stored.outputs);

    let mut larger = wanted(&text);
    larger["ec2"]["workerInstanceType"] = json!("m5.2xlarge");
    let stored = updated(&bench, &stored, &larger).await?;
    assert_eq!(parameter(&bench, STACK, "WorkersInstanceType")?, "m5.2xlarge");
    bench.delete(&stored).await.map_err(|status| anyhow::anyhow!("{status}"))
}

async fn is_taken_over() -> Result<()> {
    let text = text()?;
    let bench = bench(&text).await?;
    let given = [
        ("VPC", seed::VPC),
        ("Subnet", seed::PUBLIC_SUBNET),
        ("SecurityGroups", seed::SECURITY_GROUP),
        ("KeyName", seed::KEY_PAIR),
        ("WorkersCount", "3"),
        ("AdditionalConfigsUri", "https://analytics-data.s3.amazonaws.com/config.zip"),
    ];
    launched::launch_text(&bench.simulator, "atlan-presto", &text, &given)?;
    let imported = bench.import("atlan-presto").await?.context("it is there")?;
    assert_eq!(imported.inputs["ec2"]["workerCount"], 3);
    let inputs = bench.checked(Some(&imported.inputs), &imported.inputs).await?;
    let diff = bench.diff(&imported, &inputs).await?;
    ensure!(diff.changes() == DiffChanges::DiffNone, "{:?}: {}", diff.diffs, imported.inputs);
    let mut wanted = imported.inputs.clone();
    wanted["ec2"]["workerCount"] = json!(4);
    updated(&bench, &imported, &wanted).await?;
    assert_eq!(parameter(&bench, "atlan-presto", "WorkersCount")?, "4");
    Ok(())
}

fn is_looked_at() -> Result<()> {
    let mut command = std::process::Command::new(plugin::pulumi()?);
    command.args(["template", "check"]).arg(file()?).env_clear();
    let told = command::run(&mut command, std::time::Duration::from_secs(60))?.success()?;
    for line in [
        "  WorkersInstanceType       ec2.workerInstanceType  (default m5.large)",
        "  CAPABILITY_NAMED_IAM",
        "  coordinatorUrl = CoordinatorDashboard",
    ] {
        ensure!(told.stdout.contains(line), "no {line:?} in:\n{}", told.stdout);
    }
    ensure!(
        told.stdout.contains("group Workers: if its nodes change, this template replaces the whole group"),
        "{}",
        told.stdout
    );
    Ok(())
}

#[test]
async fn public_template_lifecycle() -> Result<()> {
    or_skip(lives().await)
}

#[test]
async fn a_stack_of_the_public_template_is_taken_over() -> Result<()> {
    or_skip(is_taken_over().await)
}

#[test]
fn template_check_reads_the_public_template() -> Result<()> {
    or_skip(is_looked_at())
}
