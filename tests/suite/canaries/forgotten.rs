//! Custom templates that fail to hide secret parameters, and templates that cannot be parsed.

use anyhow::{Context, Result, ensure};
use fake_aws::{World, seed};
use serde_json::{Value as Json, json};
use starburst_provider::pulumi::wire::diff_response::DiffChanges;

use super::{canary, sings};
use starburst_tests::support::pulumi::{Bench, STACK, Stored, created, updated};
use starburst_tests::support::terraform::bench::TerraformBench;
use starburst_tests::support::terraform::core::Action;

/// `Word` lacks `NoEcho`, and two outputs expose secrets.
const TEMPLATE: &str = r#"
Parameters:
  Subnet: { Type: "AWS::EC2::Subnet::Id" }
  Word: { Type: String }
  Token: { Type: String, NoEcho: true }
Resources:
  Template:
    Type: AWS::EC2::LaunchTemplate
    Properties: { LaunchTemplateData: { ImageId: ami-0a0a0a0a0a0a0a0a0, InstanceType: m5.large } }
  Settings:
    Type: AWS::SecretsManager::Secret
    Properties: { SecretString: !Sub "${Word} ${Token}" }
  WorkerNodes:
    Type: AWS::AutoScaling::AutoScalingGroup
    Properties:
      LaunchTemplate: { LaunchTemplateId: !Ref Template, Version: !GetAtt Template.LatestVersionNumber }
      MinSize: "1"
      MaxSize: "1"
      VPCZoneIdentifier: [!Ref Subnet]
Outputs:
  OfWord: { Value: !Sub "https://agent:${Word}@example.com" }
  OfToken: { Value: !Sub "https://agent:${Token}@example.com" }
  Nodes: { Value: !Ref WorkerNodes }
"#;

fn pulumi(word: &str) -> Json {
    json!({
        "network": { "subnetId": seed::PUBLIC_SUBNET },
        "stack": { "template": {
            "body": TEMPLATE, "secretParameters": { "Word": canary(word, 1), "Token": canary(word, 2) },
        } },
    })
}

fn terraform(word: &str, write_only: Option<u32>) -> Json {
    let secrets = json!({ "Word": canary(word, 1), "Token": canary(word, 2) });
    let mut template = json!({ "body": TEMPLATE });
    match write_only {
        Some(version) => {
            template["secret_parameters_wo"] = secrets;
            template["secret_parameters_wo_version"] = json!(version);
        }
        None => template["secret_parameters"] = secrets,
    }
    json!({ "network": { "subnet_id": seed::PUBLIC_SUBNET }, "stack": { "name": STACK, "template": template } })
}

/// Changes the parameter `Word` outside the provider, as in the console.
fn change_the_word(simulator: &World, word: &str) -> Result<()> {
    let kept = |name: &str| json!({ "ParameterKey": name, "UsePreviousValue": "true" });
    let request = json!({
        "StackName": STACK, "UsePreviousTemplate": "true",
        "Parameters": [kept("Subnet"), kept("Token"), { "ParameterKey": "Word", "ParameterValue": word }],
    });
    simulator.call("cloudformation", "UpdateStack", request).map_err(|error| anyhow::anyhow!("{error}"))?;
    simulator.settle(10_000);
    Ok(())
}

/// Returns the stack's value of `Word`, which is readable because it lacks `NoEcho`.
fn word_of(simulator: &World) -> Result<String> {
    let shown = super::ask(simulator, "DescribeStacks")?;
    let all = shown["Stacks"][0]["Parameters"].as_array().cloned().unwrap_or_default();
    let word = all.iter().find(|one| one["ParameterKey"] == "Word").context("a word")?;
    Ok(word["ParameterValue"].as_str().unwrap_or_default().to_owned())
}

/// Returns whether a canary appears outside a Pulumi secret.
fn loose(value: &Json) -> bool {
    const SIGNATURE: &str = "4dabf18193072939515e22adb298388d";
    match value {
        Json::Object(map) if map.get(SIGNATURE).is_some_and(|mark| mark == "1b47061264138c4ac30d75fd1eb44270") => false,
        Json::Object(map) => map.values().any(loose),
        Json::Array(items) => items.iter().any(loose),
        other => sings(&other.to_string()),
    }
}

fn hides(stored: &Stored) -> Result<()> {
    ensure!(!loose(&stored.inputs), "inputs: {}", stored.inputs);
    ensure!(!loose(&stored.outputs), "outputs: {}", stored.outputs);
    ensure!(stored.outputs["stackOutputs"]["Nodes"].is_string(), "what hides nothing is shown: {}", stored.outputs);
    Ok(())
}

#[tokio::test]
async fn secret_parameters_stay_hidden_in_pulumi() -> Result<()> {
    let bench = Bench::new().await?;
    let stored = created(&bench, &pulumi("summer")).await?;
    hides(&stored).context("create")?;
    let fresh = bench.refresh(&stored).await?.context("it is there")?;
    hides(&fresh).context("refresh")?;
    assert_eq!(fresh.inputs, stored.inputs);
    let inputs = bench.checked(Some(&fresh.inputs), &pulumi("summer")).await?;
    assert_eq!(bench.diff(&fresh, &inputs).await?.changes(), DiffChanges::DiffNone, "the plan after it is empty");
    // Changing only the secret's value triggers an update every time.
    let mut last = fresh;
    for word in ["autumn", "winter"] {
        last = updated(&bench, &last, &pulumi(word)).await?;
        assert_eq!(word_of(&bench.simulator)?, canary(word, 1));
    }
    // An external change is reported without its value, and reverted.
    change_the_word(&bench.simulator, &canary("others", 9))?;
    let drifted = bench.refresh(&last).await?.context("it is there")?;
    hides(&drifted).context("drift")?;
    let inputs = bench.checked(Some(&drifted.inputs), &pulumi("winter")).await?;
    let diff = bench.diff(&drifted, &inputs).await?;
    assert_eq!(diff.changes(), DiffChanges::DiffSome);
    updated(&bench, &drifted, &pulumi("winter")).await?;
    assert_eq!(word_of(&bench.simulator)?, canary("winter", 1));
    Ok(())
}

/// Returns whether a canary appears in the Terraform state outside the sensitive attributes.
fn outside_the_secrets(state: &Json) -> bool {
    let mut rest = state.clone();
    if let Some(template) = rest["stack"]["template"].as_object_mut() {
        template.remove("secret_parameters");
    }
    if let Some(state) = rest.as_object_mut() {
        state.remove("sensitive_stack_outputs");
    }
    sings(&rest.to_string())
}

#[tokio::test]
async fn secret_parameters_stay_hidden_in_terraform() -> Result<()> {
    let mut bench = TerraformBench::new().await?;
    bench.apply(&terraform("summer", None)).await?;
    let read = bench.refresh().await?;
    ensure!(!outside_the_secrets(&read.state), "{}", read.state);
    let planned = bench.plan(&terraform("summer", None)).await?;
    assert_eq!(planned.action, Action::NoOp, "{:?}", planned.changes);
    change_the_word(&bench.simulator, &canary("others", 9))?;
    let read = bench.refresh().await?;
    ensure!(!outside_the_secrets(&read.state), "{}", read.state);
    ensure!(
        !sings(&format!("{:?}", read.diagnostics)) && format!("{:?}", read.diagnostics).contains("Word"),
        "{:?}",
        read.diagnostics
    );
    assert_eq!(bench.apply(&terraform("summer", None)).await?.action, Action::Update);
    assert_eq!(word_of(&bench.simulator)?, canary("summer", 1));
    Ok(())
}

#[tokio::test]
async fn a_write_only_parameter_comes_into_no_state_by_way_of_the_stack() -> Result<()> {
    let mut bench = TerraformBench::new().await?;
    bench.apply(&terraform("summer", Some(1))).await?;
    let read = bench.refresh().await?;
    ensure!(!outside_the_secrets(&read.state), "{}", read.state);
    ensure!(read.state["stack"]["template"]["secret_parameters"].is_null(), "{}", read.state["stack"]);
    assert_eq!(bench.plan(&terraform("summer", Some(1))).await?.action, Action::NoOp);
    assert_eq!(bench.apply(&terraform("winter", Some(2))).await?.action, Action::Update);
    assert_eq!(word_of(&bench.simulator)?, canary("winter", 1));
    Ok(())
}

/// Makes the stack's template unparsable, as one that uses a custom macro can be.
fn garble(simulator: &World) {
    simulator.with(|state| {
        for stack in state.places.values_mut().flat_map(|region| region.stacks.values_mut()) {
            stack.config.template.body = stack.config.template.body.replace("Outputs:", "Outputs: [");
        }
    });
}

#[tokio::test]
async fn import_hides_outputs_of_an_unreadable_template() -> Result<()> {
    let bench = Bench::new().await?;
    created(&bench, &pulumi("summer")).await?;
    garble(&bench.simulator);
    let imported = bench.import(STACK).await?.context("it is there")?;
    let shown = &imported.outputs["stackOutputs"];
    ensure!(!loose(shown) && shown["Nodes"].is_null(), "{shown}");
    ensure!(!loose(&imported.outputs["sensitiveStackOutputs"]), "{}", imported.outputs);
    let fresh = bench.refresh(&imported).await?.context("it is there")?;
    ensure!(!loose(&fresh.outputs["stackOutputs"]), "{}", fresh.outputs);

    let mut bench = TerraformBench::new().await?;
    bench.apply(&terraform("summer", None)).await?;
    garble(&bench.simulator);
    bench.store(None);
    let imported = bench.import(STACK).await?;
    ensure!(!sings(&imported.state["stack_outputs"].to_string()), "{}", imported.state["stack_outputs"]);
    Ok(())
}
