//! Template delivery through a bucket. An uploaded template is verified before it is executed, so
//! write access to the bucket is not enough to change the stack.

use anyhow::{Context, Result, anyhow, ensure};
use fake_aws::{self as fake, seed};
use serde_json::{Value as Json, json};
use starburst_core::stack::token::sha256;
use starburst_core::template::MAX_BODY_BYTES;
use starburst_tests::support::deployment::{Program, on_both};
use starburst_tests::support::pulumi::{Bench, REGION, STACK, created, failed, updated};
use starburst_tests::support::terraform::core::Action;
use starburst_tests::support::with;

use crate::parity::both::{Both, Outcome, named_cluster};

fn keys(bench: &Bench) -> Vec<String> {
    bench.simulator.with(|state| {
        let buckets = state.places.iter().filter(|(place, _)| place.region == REGION);
        let mut objects = buckets.filter_map(|(_, region)| region.buckets.get(seed::BUCKET));
        objects.next().map(|bucket| bucket.objects.keys().cloned().collect()).unwrap_or_default()
    })
}

/// Returns a tampered copy of a template.
fn planted(text: &str) -> String {
    let in_yaml = text.replacen("Resources:\n", "Resources:\n  Planted: {Type: 'AWS::SQS::Queue'}\n", 1);
    in_yaml.replacen(r#""Resources":{"#, r#""Resources":{"Planted":{"Type":"AWS::SQS::Queue"},"#, 1)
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

/// Runs an operation, and changes the uploaded templates as soon as it has made this call.
async fn planted_after<T>(simulator: &fake::World, call: &str, operation: impl Future<Output = T>) -> T {
    disturbed_after(simulator, call, plant, operation).await
}

async fn disturbed_after<T>(
    simulator: &fake::World,
    call: &str,
    disturb: fn(&fake::World),
    operation: impl Future<Output = T>,
) -> T {
    let (mut operation, mut is_disturbed) = (std::pin::pin!(operation), false);
    simulator.clear_calls();
    let polled = std::future::poll_fn(|context| {
        if !is_disturbed && simulator.calls().iter().any(|made| made.action == call) {
            disturb(simulator);
            is_disturbed = true;
        }
        operation.as_mut().poll(context)
    });
    polled.await
}

#[tokio::test]
async fn only_the_template_in_use_stays_in_the_bucket() -> Result<()> {
    let bench = Bench::new().await?;
    ensure!(bench.simulator.put_object(REGION, seed::BUCKET, &format!("starburst/{STACK}/orders.csv"), "1,2"));
    let before = keys(&bench);
    bench.simulator.node_fate("Workers", fake::NodeFate::Fails, 1);
    failed(bench.create(&with(named_cluster(), "/stack/onFailure", json!("delete"))).await?)?;
    assert_eq!(keys(&bench), before);
    let stored = created(&bench, &named_cluster()).await?;
    let first = keys(&bench);
    let tagged = with(with(named_cluster(), "/ec2/workerCount", json!(4)), "/stack/onConflict", json!("wait"));
    let stored = updated(&bench, &stored, &tagged).await?;
    ensure!(keys(&bench) != first && keys(&bench).len() == before.len() + 1, "{:?}", keys(&bench));
    bench.delete(&stored).await?;
    assert_eq!(keys(&bench), before);
    Ok(())
}

#[test]
fn without_a_usable_bucket_nothing_is_created() -> Result<()> {
    on_both(|client| {
        let elsewhere = Program::default().with("s3.endpoint", "https://s3.corp.example");
        client.preview(&elsewhere)?.refused("SB1100")?.shows("is not on AWS")?;
        client.preview(&elsewhere.with("stack.assetBucket", seed::BUCKET))?.success()?;
        client.simulator().settings(|settings| settings.denied = vec!["s3:PutObject".to_owned()]);
        client.preview(&Program::default())?;
        client.apply(&Program::default())?.refused("s3:PutObject")?;
        assert_eq!(client.simulator().stack_status(REGION, STACK), None);
        Ok(())
    })
}

#[tokio::test]
async fn an_object_that_was_changed_earlier_is_written_again() -> Result<()> {
    for program in [named_cluster(), large()] {
        let mut both = Both::instant().await?;
        assert_eq!(both.apply(&program).await?, Outcome::Done(Action::Create));
        both.simulators().iter().for_each(|simulator| plant(simulator));
        assert_eq!(both.apply(&with(program, "/ec2/workerCount", json!(4))).await?, Outcome::Done(Action::Update));
        ensure!(!both.simulators().iter().any(|simulator| has_planted(simulator)), "it ran");
    }
    Ok(())
}

#[tokio::test]
async fn an_object_that_changes_after_its_upload_is_refused() -> Result<()> {
    for program in [named_cluster(), large()] {
        let (bench, resized) = (Bench::new().await?, with(program.clone(), "/ec2/workerCount", json!(4)));
        let create = failed(planted_after(&bench.simulator, "PutObject", bench.create(&program)).await?)?;
        ensure!(create.text.contains("SB3016") && create.partial.is_none(), "{}", create.text);
        bench.simulator.settle(1_000);
        let stored = created(&bench, &program).await?;
        let update = failed(planted_after(&bench.simulator, "PutObject", bench.update(&stored, &resized)).await?)?;
        ensure!(update.text.contains("SB3016") && !has_planted(&bench.simulator), "{}", update.text);
    }
    Ok(())
}

#[tokio::test]
async fn a_killed_create_goes_on_and_never_executes_a_change_set_of_another_template() -> Result<()> {
    for (call, is_planted) in [("CreateChangeSet", true), ("CreateChangeSet", false), ("ExecuteChangeSet", false)] {
        let mut bench = Bench::new().await?;
        let (program, simulator) =
            (with(named_cluster(), "/stack/terminationProtection", json!(true)), bench.simulator.clone());
        let killed = crate::takeover::killed_after(&mut bench, call, &program);
        planted_after(&simulator, if is_planted { "PutObject" } else { "" }, killed).await?;
        let stored = created(&bench, &program).await?;
        ensure!(!has_planted(&simulator), "it ran");
        ensure!(bench.delete(&stored).await.is_err(), "it is protected");
    }
    Ok(())
}

/// Executes the new stack's change set, as a second run at the same time would.
fn execute_change_set(simulator: &fake::World) {
    simulator.advance_to(simulator.now().plus_ms(30_000));
    let listed = simulator.call("cloudformation", "ListChangeSets", json!({ "StackName": STACK })).expect("listed");
    let request = json!({ "StackName": STACK, "ChangeSetName": listed["Summaries"][0]["ChangeSetName"] });
    simulator.call("cloudformation", "ExecuteChangeSet", request).expect("executed");
}

#[tokio::test]
async fn a_failed_create_never_deletes_the_stack_that_another_run_is_creating() -> Result<()> {
    for (call, plants_after) in [("CreateChangeSet", ""), ("GetTemplate", ""), ("GetTemplate", "PutObject")] {
        let (bench, program) = (Bench::new().await?, named_cluster());
        let create = planted_after(&bench.simulator, plants_after, bench.create(&program));
        let create = failed(disturbed_after(&bench.simulator, call, execute_change_set, create).await?)?;
        let is_deleted = bench.simulator.calls().iter().any(|made| made.action == "DeleteStack");
        ensure!(!is_deleted && create.partial.is_none(), "after {call}: {}", create.text);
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
    let made = planted_after(&bench.simulator, "GetTemplateSummary", bench.create(&program));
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
