//! Versions of the bundled template. Upgrading the plugin changes no stack. An explicit template upgrade is previewed,
//! and can be reverted.

use anyhow::{Context, Result, ensure};
use fake_aws as fake;
use real_clients::missing::or_skip;
use real_clients::{Client, Options, PulumiProject, plugin};
use serde_json::{Value as Json, json};
use starburst_core::template::{self, VERSION};
use starburst_provider::pulumi::wire::diff_response::DiffChanges;
use starburst_tests::demo::Aws;
use starburst_tests::demo::backend::Backend;

use super::launched::launch_text;
use crate::released::programs;
use starburst_tests::support::pulumi::{Bench, STACK, Stored, created, three_workers, updated};

/// Simulated seconds per real second.
const SPEED: f64 = 120.0;
const TOPIC: &str = "arn:aws:sns:us-east-1:123456789012:alarms";

/// Returns three workers with alarms, at a version of the template.
fn at(version: Option<&str>) -> Json {
    let mut inputs = three_workers();
    inputs["monitoring"] = json!({ "alarmTopicArn": TOPIC });
    if let Some(version) = version {
        inputs["stack"] = json!({ "templateVersion": version });
    }
    inputs
}

/// Returns the stack's template without the plugin's metadata line.
fn definitions(world: &fake::World, stack: &str) -> Result<String> {
    let shown = world.call("cloudformation", "GetTemplate", json!({ "StackName": stack, "TemplateStage": "Original" }));
    let shown = shown.map_err(|error| anyhow::anyhow!("{error}"))?;
    Ok(without_record(shown["TemplateBody"].as_str().context("a body")?))
}

fn without_record(body: &str) -> String {
    body.trim_end().lines().filter(|line| !line.contains("\"TemplateVersion\":")).collect::<Vec<_>>().join("\n")
}

fn version(number: u32) -> Result<String> {
    Ok(without_record(template::version(number).context("a version")?.body))
}

/// The newest version is shortened to fit a request, so it is recognized by its node script resource.
fn has_newest(world: &fake::World, stack: &str) -> Result<()> {
    let text = definitions(world, stack)?;
    ensure!(text.contains(&format!("PackedNodeScript{VERSION}A: ")), "the stack has another text: {text:.300}");
    Ok(())
}

fn updates(world: &fake::World) -> usize {
    world.calls().iter().filter(|call| call.action == "UpdateStack").count()
}

async fn is_settled(bench: &Bench, stored: &Stored, wanted: &Json) -> Result<()> {
    let refreshed = bench.refresh(stored).await?.context("it is there")?;
    let inputs = bench.checked(Some(&refreshed.inputs), wanted).await?;
    let diff = bench.diff(&refreshed, &inputs).await?;
    ensure!(diff.changes() == DiffChanges::DiffNone, "{:?}: {}", diff.diffs, refreshed.inputs);
    Ok(())
}

#[test]
async fn a_stack_keeps_its_version_byte_for_byte_until_another_is_written() -> Result<()> {
    let bench = Bench::new().await?;
    let stored = created(&bench, &at(Some("1"))).await?;
    assert_eq!(stored.outputs["templateVersion"], 1);
    assert_eq!(definitions(&bench.simulator, STACK)?, version(1)?);

    // Most programs set no version. The stack must keep its own, although the plugin has a newer one.
    let stored = updated(&bench, &stored, &at(None)).await?;
    assert_eq!(updates(&bench.simulator), 0, "another word for the same version reached the stack");
    is_settled(&bench, &stored, &at(None)).await?;
    let mut wanted = at(None);
    wanted["ec2"]["workerCount"] = json!(4);
    let stored = updated(&bench, &stored, &wanted).await?;
    assert_eq!((&stored.outputs["templateVersion"], definitions(&bench.simulator, STACK)?), (&json!(1), version(1)?));

    wanted["stack"] = json!({ "templateVersion": "latest" });
    let stored = updated(&bench, &stored, &wanted).await?;
    assert_eq!(stored.outputs["templateVersion"], VERSION);
    has_newest(&bench.simulator, STACK)?;
    is_settled(&bench, &stored, &wanted).await?;

    wanted["stack"] = json!({ "templateVersion": "1" });
    let stored = updated(&bench, &stored, &wanted).await?;
    assert_eq!((&stored.outputs["templateVersion"], definitions(&bench.simulator, STACK)?), (&json!(1), version(1)?));
    is_settled(&bench, &stored, &wanted).await
}

#[test]
async fn drift_of_an_older_version_is_seen_against_that_version() -> Result<()> {
    let bench = Bench::new().await?;
    let stored = created(&bench, &at(Some("1"))).await?;
    let group = stored.outputs["workerAutoScalingGroupName"].as_str().context("a group")?;
    let set = json!({ "AutoScalingGroupName": group, "MinSize": 1, "MaxSize": 9, "DesiredCapacity": 5 });
    bench.simulator.call("autoscaling", "UpdateAutoScalingGroup", set).map_err(|error| anyhow::anyhow!("{error}"))?;
    let refreshed = bench.refresh(&stored).await?.context("it is there")?;
    assert_eq!(refreshed.inputs["ec2"]["workerCount"], 5);
    Ok(())
}

#[test]
async fn a_stack_of_an_older_version_is_imported_and_stays() -> Result<()> {
    let bench = Bench::new().await?;
    created(&bench, &at(Some("1"))).await?;
    let imported = bench.import(STACK).await?.context("it is there")?;
    assert_eq!(imported.outputs["templateVersion"], 1);
    let mut wanted = imported.inputs.clone();
    wanted["ec2"]["workerCount"] = json!(5);
    wanted["stack"]["templateVersion"] = Json::Null;
    updated(&bench, &imported, &wanted).await?;
    assert_eq!(definitions(&bench.simulator, STACK)?, version(1)?);
    Ok(())
}

/// An older plugin manages a stack that a newer one created.
#[test]
async fn a_version_that_this_plugin_does_not_know_is_kept_with_its_parameters() -> Result<()> {
    let bench = Bench::new().await?;
    let newer = template::BODY.replace(&format!("\"TemplateVersion\":{VERSION}"), "\"TemplateVersion\":99").replacen(
        "\nParameters:\n",
        "\nParameters:\n  Invented: {Type: String, Default: usual}\n",
        1,
    );
    let given = [
        ("VPC", fake::seed::VPC),
        ("Subnet", fake::seed::PUBLIC_SUBNET),
        ("SecurityGroups", fake::seed::SECURITY_GROUP),
        ("WorkersCount", "3"),
        ("AlluxioS3RootMount", "s3://analytics-data/alluxio"),
        ("Invented", "by a newer plugin"),
    ];
    launch_text(&bench.simulator, STACK, &newer, &given)?;
    let imported = bench.import(STACK).await?.context("it is there")?;
    assert_eq!(imported.outputs["templateVersion"], 99);
    let mut wanted = imported.inputs.clone();
    wanted["ec2"]["workerCount"] = json!(4);
    let stored = updated(&bench, &imported, &wanted).await?;
    assert_eq!(definitions(&bench.simulator, STACK)?, without_record(&newer));
    assert_eq!(super::parameter(&bench, STACK, "Invented")?, "by a newer plugin");
    assert_eq!(super::parameter(&bench, STACK, "WorkersCount")?, "4");

    // The user can still switch to a version that this plugin knows.
    wanted["stack"]["templateVersion"] = json!(VERSION.to_string());
    let stored = updated(&bench, &stored, &wanted).await?;
    assert_eq!(stored.outputs["templateVersion"], VERSION);
    has_newest(&bench.simulator, STACK)?;
    Ok(())
}

/// Expected preview lines for the upgrade from version 1 to the newest.
const FORESEEN: &[&str] = &[
    "the bundled template goes from version 1 to version 7; for this cluster that changes:",
    "CoordinatorsMissing (AWS::CloudWatch::Alarm): ComparisonOperator, Dimensions, MetricName, Namespace, OKActions",
    "WorkersMissing (AWS::CloudWatch::Alarm): ComparisonOperator, Dimensions, MetricName, Metrics, Namespace, OKActions",
];

/// Checks that `text` contains each part, ignoring the client's line wrapping.
fn says(text: &str, parts: &[&str]) -> Result<()> {
    let words = text.split_whitespace().collect::<Vec<_>>().join(" ");
    for part in parts {
        ensure!(words.contains(part), "no {part:?} in:\n{text}");
    }
    Ok(())
}

fn world(backend: &Backend) -> Result<&fake::World> {
    backend.world().map(|world| &**world).context("the model")
}

fn by_pulumi() -> Result<()> {
    let backend = Backend::start(Aws::Model, SPEED)?;
    let plugin = Some(plugin::folder()?.to_path_buf());
    let options = Options { plugin, env: backend.env(), ..Options::new(programs::yaml()) };
    let project = PulumiProject::with(options)?;
    let file = project.folder().join("Pulumi.yaml");
    let example = std::fs::read_to_string(&file)?;
    let alarms = format!("      monitoring:\n        alarmTopicArn: {TOPIC}\n      stack:\n");
    let write = |version: &str| -> Result<()> {
        ensure!(example.contains("      stack:\n"), "the example has no section `stack`");
        Ok(std::fs::write(&file, example.replacen("      stack:\n", &format!("{alarms}{version}"), 1))?)
    };
    backend.configure(&project)?;
    write("        templateVersion: \"1\"\n")?;
    project.up()?.success()?;
    let name = project.outputs()?["stackName"].as_str().context("no output stackName")?.to_owned();
    write("")?;
    project.up()?.success()?;
    assert_eq!(updates(world(&backend)?), 0);
    assert_eq!(definitions(world(&backend)?, &name)?, version(1)?);
    write("        templateVersion: latest\n")?;
    says(&project.preview(&["--diff"])?.success()?.text(), FORESEEN)?;
    project.up()?.success()?;
    has_newest(world(&backend)?, &name)?;
    project.preview(&["--expect-no-changes"])?.success()?;
    write("        templateVersion: \"1\"\n")?;
    says(&project.preview(&["--diff"])?.success()?.text(), &["goes from version 7 to version 1"])?;
    project.up()?.success()?;
    assert_eq!(definitions(world(&backend)?, &name)?, version(1)?);
    project.destroy()?.success()?;
    Ok(())
}

fn by_terraform(client: Client) -> Result<()> {
    let backend = Backend::start(Aws::Model, SPEED)?;
    let project = programs::terraform(client, &backend, |_| {})?;
    let example = std::fs::read_to_string(project.folder().join("main.tf"))?;
    let alarms = format!("  monitoring = {{\n    alarm_topic_arn = \"{TOPIC}\"\n  }}\n  stack = {{\n");
    let write = |version: &str| -> Result<()> {
        ensure!(example.contains("  stack = {\n"), "the example has no section `stack`");
        project.write("main.tf", &example.replacen("  stack = {\n", &format!("{alarms}{version}"), 1))
    };
    write("    template_version = \"1\"\n")?;
    project.apply(&[])?.success()?;
    let made = world(&backend)?.calls().into_iter().find(|call| call.action == "CreateStack").context("a create")?;
    let name = made.params["StackName"].as_str().context("a name")?.to_owned();
    write("")?;
    project.apply(&[])?.success()?;
    assert_eq!(updates(world(&backend)?), 0);
    write("    template_version = \"latest\"\n")?;
    says(&project.plan(&["-out", "saved"])?.success()?.text(), FORESEEN)?;
    project.apply(&["saved"])?.success()?;
    has_newest(world(&backend)?, &name)?;
    write("    template_version = \"1\"\n")?;
    says(&project.plan(&[])?.success()?.text(), &["goes from version 7 to version 1"])?;
    project.apply(&[])?.success()?;
    assert_eq!(definitions(world(&backend)?, &name)?, version(1)?);
    project.destroy()?.success()?;
    Ok(())
}

#[test]
fn pulumi_upgrades_and_goes_back() -> Result<()> {
    or_skip(by_pulumi())
}

#[test]
fn opentofu_upgrades_and_goes_back() -> Result<()> {
    or_skip(by_terraform(Client::Tofu))
}
