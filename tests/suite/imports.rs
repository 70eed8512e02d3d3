//! Any stack that the resource created can be imported, and the original program then plans no change.

use anyhow::Result;
use serde_json::{Value as Json, json};
use starburst_core::template::BODY;
use starburst_tests::support::model_world::nodes;
use starburst_tests::support::pulumi::{REGION, STACK};
use starburst_tests::support::terraform::core::Action;
use starburst_tests::support::with;

use crate::parity::both::{Both, Outcome, named_cluster};

/// A template that is not recognizable as a cluster: it has no node group and no known parameter name.
const WITHOUT_SIGNS: &str = "
Parameters:
  Network: {Type: String}
  Place: {Type: String}
  Firewalls: {Type: CommaDelimitedList}
  Folder: {Type: String}
  Size: {Type: Number}
  Word: {Type: String, NoEcho: true, Default: none}
  Flavour: {Type: String, Default: plain}
Resources:
  Topic: {Type: AWS::SNS::Topic, Properties: {DisplayName: !Sub '${Flavour} ${Size} ${Word}'}}
";
const POLICY: &str =
    r#"{ "Statement": [{ "Effect": "Allow", "Action": "Update:*", "Principal": "*", "Resource": "*" }] }"#;

fn own() -> Json {
    let aliases = json!({
        "VPC": "Network", "Subnet": "Place", "SecurityGroups": "Firewalls", "AlluxioS3RootMount": "Folder", "WorkersCount": "Size",
    });
    let template = json!({ "body": WITHOUT_SIGNS, "parameters": { "Flavour": "spicy" }, "parameterAliases": aliases });
    with(named_cluster(), "/stack/template", template)
}

#[tokio::test]
async fn the_program_that_made_a_stack_changes_nothing_after_its_import() -> Result<()> {
    let tagged = with(own(), "/stack/tags", json!({ "team": "data" }));
    for program in [own(), tagged, with(own(), "/stack/policyBody", json!(POLICY))] {
        let mut both = Both::instant().await?;
        assert_eq!(both.apply(&program).await?, Outcome::Done(Action::Create));
        let made = both.stack();
        both.import(STACK).await?;
        both.apply(&program).await?;
        assert_eq!((both.changes(), both.stack()), (Vec::new(), made));
        assert_eq!(both.apply(&program).await?, Outcome::Done(Action::NoOp));
    }
    Ok(())
}

#[tokio::test]
async fn an_update_after_an_import_creates_no_endpoints() -> Result<()> {
    let larger = with(named_cluster(), "/ec2/workerCount", json!(5));
    let mut stacks = Vec::new();
    for is_imported in [false, true] {
        let mut both = Both::instant().await?;
        both.apply(&named_cluster()).await?;
        if is_imported {
            both.import(STACK).await?;
        }
        assert_eq!(both.apply(&larger).await?, Outcome::Done(Action::Update));
        stacks.push((both.parameter("VpcEndpoints"), both.objects("AWS::EC2::VPCEndpoint")));
    }
    assert_eq!(stacks, vec![(json!(vec!["no"; 10]), Vec::new()); 2]);
    Ok(())
}

#[tokio::test]
async fn a_program_that_differs_from_the_import_is_an_update() -> Result<()> {
    let mut both = Both::instant().await?;
    both.apply(&own()).await?;
    both.import(STACK).await?;
    assert_eq!(both.apply(&with(own(), "/ec2/workerCount", json!(5))).await?, Outcome::Done(Action::Update));
    assert_eq!([both.parameter("Size"), both.parameter("Flavour")], ["5", "spicy"]);
    Ok(())
}

#[tokio::test]
async fn a_value_for_a_hidden_parameter_is_sent_after_an_import() -> Result<()> {
    let mut both = Both::instant().await?;
    both.apply(&own()).await?;
    both.import(STACK).await?;
    let program = with(own(), "/stack/template/parameters/Word", json!("another"));
    assert_eq!(both.apply(&program).await?, Outcome::Done(Action::Update), "{}", both.previewed(&program).await?);
    assert_eq!(both.parameter("Word"), "another");
    Ok(())
}

#[tokio::test]
async fn aliases_after_an_import_replace_nothing_with_a_template_at_a_url() -> Result<()> {
    let mut both = Both::instant().await?;
    let [url, _] = both.simulators().map(|simulator| simulator.host_template(REGION, WITHOUT_SIGNS));
    let program = with(with(own(), "/stack/template/body", Json::Null), "/stack/template/url", json!(url));
    both.apply(&program).await?;
    let made = both.stack()["parameters"].take();
    both.import(STACK).await?;
    assert_eq!(both.apply(&program).await?, Outcome::Done(Action::Update));
    assert_eq!(both.stack()["parameters"], made);
    Ok(())
}

#[tokio::test]
async fn an_edited_copy_of_the_bundled_template_is_imported_as_a_custom_one() -> Result<()> {
    let mut both = Both::instant().await?;
    let edited = BODY.replace("HeartbeatTimeout: 600", "HeartbeatTimeout: 900");
    let [url, _] = both.simulators().map(|simulator| simulator.host_template(REGION, &edited));
    let program = with(named_cluster(), "/stack/template", json!({ "url": url, "capabilities": ["CAPABILITY_IAM"] }));
    assert_eq!(both.apply(&program).await?, Outcome::Done(Action::Create));
    both.import(STACK).await?;
    assert_eq!(both.state()?["stack"]["template"]["current"], true);
    let before = nodes(&both.pulumi.simulator);
    both.apply(&program).await?;
    assert_eq!((both.stack()["status"].take(), nodes(&both.pulumi.simulator)), (json!("CREATE_COMPLETE"), before));
    Ok(())
}

#[tokio::test]
async fn only_a_pinned_image_and_release_become_inputs() -> Result<()> {
    for pinned in [[json!(fake_aws::seed::IMAGE_X86), json!(476)], [Json::Null, Json::Null]] {
        let program =
            with(with(named_cluster(), "/ec2/imageId", pinned[0].clone()), "/presto/version", pinned[1].clone());
        let mut both = Both::instant().await?;
        both.apply(&program).await?;
        let inputs = both.pulumi.import(STACK).await?.expect("the stack exists").inputs;
        assert_eq!([&inputs["ec2"]["imageId"], &inputs["presto"]["version"]], pinned.each_ref());
    }
    Ok(())
}
