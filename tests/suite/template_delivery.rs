//! Template delivery to CloudFormation: inline if it fits, otherwise through a bucket. An uploaded template is verified
//! before it is executed, so write access to the bucket is not enough to change the stack.

use std::collections::BTreeMap;

use anyhow::{Context, Result, anyhow, ensure};
use fake_aws::{self as fake, seed};
use serde_json::{Value as Json, json};
use starburst_core::cluster::request::ALLOW_ALL;
use starburst_core::stack::token::sha256;
use starburst_core::template::{MAX_BODY_BYTES, version};
use starburst_tests::support::pulumi::{Bench, REGION, STACK, created, failed, updated};
use starburst_tests::support::terraform::core::Action;
use starburst_tests::support::with;

use crate::parity::both::{Both, Outcome, named_cluster};

/// Returns the stack's template.
fn template(bench: &Bench) -> Result<String> {
    let asked = json!({ "StackName": STACK, "TemplateStage": "Original" });
    let answer = bench.simulator.call("cloudformation", "GetTemplate", asked).map_err(|error| anyhow!("{error}"))?;
    Ok(answer["TemplateBody"].as_str().context("a body")?.to_owned())
}

/// Returns the type of each resource by logical ID, and the latest version of each launch template. The IDs of the
/// packed and the plain node script are treated as the same.
fn made(bench: &Bench) -> BTreeMap<String, (String, String)> {
    bench.simulator.with(|state| {
        let places = state.places.values();
        let stacks = places.flat_map(|place| place.stacks.values().map(move |stack| (place, stack)));
        let (place, stack) = stacks.into_iter().find(|(_, stack)| stack.name == STACK).expect("the stack");
        let version = |physical: &str| {
            let found = place.ec2.get("launch-template").and_then(|all| all.get(physical));
            found.map(|template| template["latestVersionNumber"].to_string()).unwrap_or_default()
        };
        let all = stack.resources.iter();
        let id = |id: &str| id.trim_start_matches("Packed").to_owned();
        all.map(|(logical, found)| (id(logical), (found.kind.clone(), version(&found.physical)))).collect()
    })
}

fn keys(bench: &Bench) -> Vec<String> {
    bench.simulator.with(|state| {
        let buckets = state.places.iter().filter(|(place, _)| place.region == REGION);
        let mut objects = buckets.filter_map(|(_, region)| region.buckets.get(seed::BUCKET));
        objects.next().map(|bucket| bucket.objects.keys().cloned().collect()).unwrap_or_default()
    })
}

fn forbid_writing(bench: &Bench, forbidden: bool) {
    bench.simulator.settings(|settings| {
        settings.denied = if forbidden { vec!["s3:PutObject".to_owned()] } else { Vec::new() };
    });
}

/// Returns a tampered copy of a template.
fn planted(text: &str) -> String {
    text.replacen("Resources:\n", "Resources:\n  Planted: {Type: 'AWS::SQS::Queue'}\n", 1)
}

/// Changes every template that the plugin uploaded.
fn plant(simulator: &fake::World) {
    simulator.with(|state| {
        let buckets = state.places.values_mut().flat_map(|region| region.buckets.values_mut());
        for (_, object) in buckets.flat_map(|bucket| &mut bucket.objects).filter(|(key, _)| key.contains("template-")) {
            object.0 = planted(&String::from_utf8_lossy(&object.0)).into_bytes();
        }
    });
}

fn has_planted(simulator: &fake::World) -> bool {
    simulator.events(REGION, STACK).iter().any(|event| format!("{event:?}").contains("Planted"))
}

/// Returns a custom template that is too large to send inline, with characters that CloudFormation does not preserve.
fn large_body() -> String {
    let parameters = ["VPC", "Subnet", "SecurityGroups", "WorkersCount", "AlluxioS3RootMount"]
        .map(|name| format!("  {name}: {{Type: String}}\n"));
    let topic = "  Topic: {Type: 'AWS::SNS::Topic', Properties: {DisplayName: !Ref WorkersCount}}\n";
    format!("# Größe {}\nParameters:\n{}Resources:\n{topic}", "x".repeat(MAX_BODY_BYTES), parameters.concat())
}

fn large() -> Json {
    let stack = json!({ "name": STACK, "assetBucket": seed::BUCKET, "template": { "body": large_body() } });
    with(named_cluster(), "/stack", stack)
}

/// Returns the inputs of the README's cluster, `examples/yaml`, in a subnet of the simulator.
fn readme_cluster(subnet: &str) -> Result<Json> {
    let example = include_str!("../../examples/yaml/Pulumi.yaml").replace("${pulumi.stack}", "dev");
    let mut example: Json = serde_yaml_ng::from_str(&example)?;
    let mut program = example["resources"]["analytics"]["properties"].take();
    for name in ["workerCount", "workerInstanceType"] {
        program["ec2"][name] = example["config"][name]["default"].take();
    }
    program["network"] = json!({ "vpcId": seed::VPC, "subnetId": subnet, "securityGroupIds": [seed::SECURITY_GROUP] });
    program["alluxio"]["s3RootMount"] = json!(format!("s3://{}/warehouse", seed::BUCKET));
    Ok(with(program, "/stack/name", json!(STACK)))
}

#[tokio::test]
async fn the_readmes_cluster_needs_no_bucket() -> Result<()> {
    for subnet in [seed::PUBLIC_SUBNET, seed::PRIVATE_SUBNET] {
        let bench = Bench::new().await?;
        forbid_writing(&bench, true);
        created(&bench, &readme_cluster(subnet)?).await?;
        let text = template(&bench)?;
        println!("{subnet}: {} of {MAX_BODY_BYTES} bytes", text.len());
        // Once this fails, stop generating the general form, and document that the console cannot change inputs.
        ensure!(text.contains("\n Superset: "), "the cluster has outgrown the general form");
    }
    Ok(())
}

/// Returns the logical and physical IDs of the resources with the node script.
fn script_resources(simulator: &fake::World) -> Vec<(String, String)> {
    simulator.with(|state| {
        let resources =
            state.places.values().flat_map(|place| place.stacks.values()).flat_map(|stack| &stack.resources);
        let scripts = resources.filter(|(id, _)| id.contains("NodeScript"));
        scripts.map(|(id, resource)| (id.clone(), resource.physical.clone())).collect()
    })
}

#[tokio::test]
async fn the_node_script_is_packed_in_a_bucket_too() -> Result<()> {
    let mut both = Both::instant().await?;
    let inline = with(named_cluster(), "/stack/policyBody", json!(ALLOW_ALL));
    let networks = Vec::from_iter((0..15).map(|number| format!("192.0.2.{number}/32")));
    let presto = json!({ "allowExternalAccessOnHttp": true, "externalAccessCidrs": networks });
    let uploaded = with(inline.clone(), "/presto", presto);
    both.apply(&inline).await?;
    let first = both.simulators().map(|simulator| script_resources(&simulator));
    ensure!(first[0].iter().all(|(id, _)| id.starts_with("Packed")), "{first:?}");
    for (program, is_uploaded) in
        [(&uploaded, true), (&with(uploaded.clone(), "/ec2/workerCount", json!(4)), true), (&inline, false)]
    {
        assert_eq!(both.apply(program).await?, Outcome::Done(Action::Update));
        assert_eq!(template(&both.pulumi)?.len() > MAX_BODY_BYTES, is_uploaded);
        assert_eq!(both.simulators().map(|simulator| script_resources(&simulator)), first);
    }
    Ok(())
}

#[tokio::test]
async fn the_bundled_template_goes_with_the_request_and_needs_no_bucket() -> Result<()> {
    for (version, forbidden) in [("3", false), ("3", true), ("4", false), ("4", true)] {
        let bench = Bench::new().await?;
        forbid_writing(&bench, forbidden);
        let (before, program) = (keys(&bench), with(named_cluster(), "/stack/templateVersion", json!(version)));
        let stored = created(&bench, &program).await?;
        let first = made(&bench);
        updated(&bench, &stored, &with(program, "/ec2/workerCount", json!(4))).await?;
        ensure!(template(&bench)?.len() <= MAX_BODY_BYTES, "it goes with the request");
        assert_eq!((keys(&bench), made(&bench)), (before, first));
    }
    Ok(())
}

/// Deploys the full text of version 3, as older plugins did through a bucket.
fn make_whole(simulator: &fake::World) -> Result<()> {
    let third = version(3).context("version 3")?;
    let kept: Vec<Json> =
        third.parameters().iter().map(|name| json!({ "ParameterKey": name, "UsePreviousValue": true })).collect();
    let url = simulator.host_template(REGION, third.body);
    let request =
        json!({ "StackName": STACK, "TemplateURL": url, "Parameters": kept, "Capabilities": ["CAPABILITY_IAM"] });
    simulator.call("cloudformation", "UpdateStack", request).map_err(|error| anyhow!("{error}"))?;
    simulator.settle(100_000);
    Ok(())
}

#[tokio::test]
async fn full_template_shrinks_without_replacing_nodes() -> Result<()> {
    let bench = Bench::new().await?;
    let program = with(named_cluster(), "/stack", json!({ "templateVersion": "3", "preview": "changeSet" }));
    let stored = created(&bench, &program).await?;
    let first = made(&bench);
    make_whole(&bench.simulator)?;
    ensure!(template(&bench)?.contains("${sha256:0:12}?"), "AWS does not give the ellipsis of version 3 back");
    updated(&bench, &stored, &with(program, "/ec2/workerCount", json!(4))).await?;
    ensure!(template(&bench)?.len() <= MAX_BODY_BYTES, "it goes with the request");
    assert_eq!(made(&bench), first);
    Ok(())
}

#[tokio::test]
async fn stack_policy_keeps_full_template_and_detects_tampering() -> Result<()> {
    let bench = Bench::new().await?;
    let theirs = format!("starburst/{STACK}/orders.csv");
    ensure!(bench.simulator.put_object(REGION, seed::BUCKET, &theirs, "1,2"), "there is a bucket");
    let program = with(named_cluster(), "/stack", json!({ "templateVersion": "3", "policyBody": ALLOW_ALL }));
    let stored = created(&bench, &program).await?;
    make_whole(&bench.simulator)?;
    let before = keys(&bench);
    let stored = updated(&bench, &stored, &with(program.clone(), "/ec2/workerCount", json!(4))).await?;
    ensure!(template(&bench)?.len() > MAX_BODY_BYTES, "it comes from the bucket");
    plant(&bench.simulator);
    let output = failed(bench.update(&stored, &with(program, "/ec2/workerCount", json!(5))).await?)?.text;
    ensure!(
        output.contains("SB3016") && output.contains("joint-template-3-") && !has_planted(&bench.simulator),
        "{output}"
    );
    bench.delete(&stored).await?;
    assert_eq!(keys(&bench), before, "what others put beside it stays");
    Ok(())
}

#[tokio::test]
async fn a_bucket_that_refuses_the_template_is_named_with_its_reason() -> Result<()> {
    let mut both = Both::instant().await?;
    let stack = json!({ "name": STACK, "templateVersion": "3", "policyBody": ALLOW_ALL });
    let program = with(named_cluster(), "/stack", stack);
    both.apply(&program).await?;
    make_whole(&both.terraform.simulator)?;
    both.terraform.simulator.settings(|settings| settings.denied = vec!["s3:PutObject".to_owned()]);
    let config = both.config(&with(program, "/ec2/workerCount", json!(4)));
    let output = format!("{:?}", both.terraform.apply(&config).await?.diagnostics);
    ensure!(output.contains("could not upload the template") && output.contains("s3:PutObject"), "{output}");
    Ok(())
}

#[tokio::test]
async fn a_changed_object_is_refused_by_updates_and_previews_of_both_clients() -> Result<()> {
    let mut both = Both::new().await?;
    assert_eq!(both.apply(&with(large(), "/stack/onFailure", json!("delete"))).await?, Outcome::Done(Action::Create));
    assert_eq!(both.apply(&with(large(), "/ec2/workerCount", json!(4))).await?, Outcome::Done(Action::Update));
    both.simulators().iter().for_each(|simulator| plant(simulator));
    for preview in ["local", "changeSet"] {
        assert_eq!(both.apply(&with(large(), "/stack/preview", json!(preview))).await?, Outcome::failed("SB3016"));
    }
    ensure!(!both.simulators().iter().any(|simulator| has_planted(simulator)), "it ran");
    Ok(())
}

#[tokio::test]
async fn a_create_from_a_bucket_goes_on_after_a_kill_and_refuses_a_changed_object() -> Result<()> {
    for (call, is_planted) in [("CreateChangeSet", true), ("CreateChangeSet", false), ("ExecuteChangeSet", false)] {
        let mut bench = Bench::new().await?;
        let program = with(large(), "/stack/terminationProtection", json!(true));
        crate::takeover::killed_after(&mut bench, call, &program).await?;
        if is_planted {
            plant(&bench.simulator);
            let apply_failure = failed(bench.create(&program).await?)?;
            ensure!(apply_failure.text.contains("SB3016") && apply_failure.partial.is_none(), "{}", apply_failure.text);
            bench.simulator.settle(1_000);
            let left = bench.simulator.stack_status(REGION, STACK);
            ensure!(left.as_deref().is_none_or(|status| status == "DELETE_COMPLETE"), "{left:?}");
        } else {
            let stored = created(&bench, &program).await?;
            ensure!(bench.delete(&stored).await.is_err(), "it is protected");
        }
    }
    Ok(())
}

#[tokio::test]
async fn an_object_that_changes_after_its_checksum_was_compared_is_refused() -> Result<()> {
    let bench = Bench::new().await?;
    ensure!(bench.simulator.put_object(REGION, seed::BUCKET, "template-own", large_body()), "there is a bucket");
    let url = format!("https://{}.s3.{REGION}.amazonaws.com/template-own", seed::BUCKET);
    let program =
        with(named_cluster(), "/stack/template", json!({ "url": url, "sha256": sha256(large_body().as_bytes()) }));
    let mut creating = std::pin::pin!(bench.create(&program));
    let mut is_planted = false;
    let made = std::future::poll_fn(|context| {
        if !is_planted && bench.simulator.calls().iter().any(|call| call.action == "GetTemplateSummary") {
            plant(&bench.simulator);
            is_planted = true;
        }
        creating.as_mut().poll(context)
    });
    let output = failed(made.await?)?.text;
    ensure!(output.contains("SB3016") && output.contains(&url), "{output}");
    Ok(())
}

/// The client address moves between the coordinator slots. An update that touches the first slot rereads its
/// attributes.
#[tokio::test]
async fn coordinator_url_survives_a_slot_change() -> Result<()> {
    let bench = Bench::new().await?;
    let three = with(named_cluster(), "/ec2/haCoordinatorCount", json!(3));
    let stored = created(&bench, &three).await?;
    let url = stored.outputs["coordinatorUrl"].as_str().context("a URL")?.to_owned();
    let address = url.trim_start_matches("http://").split(':').next().unwrap_or_default().to_owned();
    let standby = bench.simulator.with(|state| {
        let stack = state.places.values().flat_map(|place| place.stacks.values()).find(|stack| stack.name == STACK);
        stack.and_then(|stack| stack.resources.get("Slot2")).map(|slot| slot.physical.clone())
    });
    let moved = json!({ "NetworkInterfaceId": standby.context("a second slot")?, "PrivateIpAddress": [address], "AllowReassignment": true });
    bench.simulator.call("ec2", "AssignPrivateIpAddresses", moved).map_err(|error| anyhow!("{error}"))?;
    let groups = json!([seed::SECURITY_GROUP, seed::SECOND_SECURITY_GROUP]);
    let stored = updated(&bench, &stored, &with(three, "/network/securityGroupIds", groups)).await?;
    assert_eq!(stored.outputs["coordinatorUrl"], Json::String(url));
    // Later nodes read it here, because the first slot can get a new secondary address.
    let tags = bench.simulator.with(|state| {
        let groups = state.places.values().flat_map(|place| place.groups.values());
        Vec::from_iter(groups.flat_map(|group| &group.tags).filter(|tag| tag["Key"] == "starburst:address").cloned())
    });
    ensure!(matches!(&tags[..], [tag] if tag["Value"] == address), "{tags:?}");
    Ok(())
}
