//! Faults between the plugin and AWS: credentials, permissions, throttling and broken connections. An operation
//! continues if it can, fails with a clear message otherwise, and never creates anything twice. The submodules cover
//! interrupted runs, secret redaction and invalid programs.

mod failed_update;
mod interrupted;
mod programs;
mod secrets;

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use fake_aws::{ApiError, Effect, RepeatedTokens, seed};
use real_clients::port::ReservedPort;
use serde_json::{Value as Json, json};
use starburst_provider::pulumi::wire;
use starburst_provider::pulumi::wire::resource_provider_server::ResourceProvider as _;
use tonic::{Code, Request};

use starburst_tests::support::pulumi::{Bench, STACK, TYPE, created, failed, three_workers, to_struct, updated};

/// Wall-clock timeout, long enough for a heavily loaded machine.
const FAR_TOO_LONG: Duration = Duration::from_secs(180);

fn five_workers() -> Json {
    let mut inputs = three_workers();
    inputs["ec2"]["workerCount"] = json!(5);
    inputs
}

/// Counts the started operations of a kind (`CREATE`, `UPDATE`, `DELETE`) on all stacks, including deleted ones.
/// A stack whose first change set was never executed does not count.
fn started(bench: &Bench, kind: &str) -> usize {
    let status = format!("{kind}_IN_PROGRESS");
    bench.simulator.with(|state| {
        let stacks = state.places.values().flat_map(|region| region.stacks.values());
        stacks
            .filter(|stack| stack.events.iter().any(|event| event.status == "CREATE_IN_PROGRESS"))
            .flat_map(|stack| stack.events.iter().filter(|event| event.logical == stack.name))
            .filter(|event| event.status == status)
            .count()
    })
}

/// Counts the calls of an action, including failed ones.
fn calls(bench: &Bench, action: &str) -> usize {
    bench.simulator.calls().iter().filter(|call| call.action == action).count()
}

/// Returns the mutating calls, including failed ones.
fn mutating(bench: &Bench) -> Vec<String> {
    let reads = ["Describe", "Get", "List", "Head"];
    let calls = bench.simulator.calls().into_iter();
    calls.filter(|call| !reads.iter().any(|verb| call.action.starts_with(verb))).map(|call| call.action).collect()
}

/// Builds a create request, for calls that the bench has no helper for.
fn create_request(name: &str, inputs: &Json, seconds: f64) -> wire::CreateRequest {
    wire::CreateRequest {
        urn: format!("urn:pulumi:dev::suite::{TYPE}::{name}"),
        properties: Some(to_struct(inputs)),
        timeout: seconds,
        r#type: TYPE.to_owned(),
        ..Default::default()
    }
}

/// Delays DescribeStackEvents responses until long after the test.
fn hold_events(bench: &Bench) {
    let day = Duration::from_secs(86_400).as_millis();
    let hold = Effect::Delay(u64::try_from(day).unwrap_or(u64::MAX));
    bench.simulator.fault("cloudformation", "DescribeStackEvents", 0, 100, hold);
}

fn clear_faults(bench: &Bench) {
    bench.simulator.with(|state| state.faults.calls.clear());
}

fn held(bench: &Bench) -> bool {
    bench.simulator.with(|state| state.faults.calls.iter().any(|fault| fault.times < 100))
}

async fn until(what: &str, mut there: impl FnMut() -> bool) -> Result<()> {
    let seen = async {
        while !there() {
            tokio::time::sleep(Duration::from_millis(2)).await;
        }
    };
    tokio::time::timeout(FAR_TOO_LONG, seen).await.with_context(|| format!("never: {what}"))
}

#[tokio::test]
async fn credentials_that_aws_does_not_take_are_named_and_nothing_is_made() -> Result<()> {
    for key in ["AKIAINVALID000000001", "AKIABADSIGNATURE0001", "AKIAEXPIRED000000001"] {
        let bench = Bench::with_config(json!({ "accessKey": key, "secretKey": "a-key-for-the-model" })).await?;
        let apply_failure = failed(bench.create(&three_workers()).await?)?;
        assert_eq!(apply_failure.code, Code::PermissionDenied, "{key}: {}", apply_failure.text);
        ensure!(apply_failure.text.contains("SB2002"), "{key}: {}", apply_failure.text);
        ensure!(apply_failure.text.contains("hint:"), "{key}: {}", apply_failure.text);
        ensure!(apply_failure.partial.is_none(), "{key}: nothing was made");
        assert_eq!(mutating(&bench), Vec::<String>::new(), "{key}");
    }
    Ok(())
}

#[tokio::test]
async fn expired_credentials_lose_no_cluster() -> Result<()> {
    let bench = Bench::new().await?;
    let stored = created(&bench, &three_workers()).await?;
    bench.simulator.fault("", "", 0, 1_000, Effect::ExpiredToken);
    ensure!(bench.refresh(&stored).await.is_err(), "a refresh without credentials knows nothing");
    let status = bench.delete(&stored).await.err().context("a delete without credentials")?;
    ensure!(status.message().contains("SB2002"), "{}", status.message());
    clear_faults(&bench);
    ensure!(bench.refresh(&stored).await?.is_some(), "the cluster is there");
    Ok(())
}

#[tokio::test]
async fn a_forbidden_create_names_the_action() -> Result<()> {
    let bench = Bench::new().await?;
    bench.simulator.settings(|settings| settings.denied.push("cloudformation:CreateChangeSet".to_owned()));
    let apply_failure = failed(bench.create(&three_workers()).await?)?;
    assert_eq!(apply_failure.code, Code::PermissionDenied, "{}", apply_failure.text);
    ensure!(apply_failure.text.contains("SB2001"), "{}", apply_failure.text);
    ensure!(apply_failure.text.contains("cloudformation:CreateChangeSet"), "{}", apply_failure.text);
    ensure!(apply_failure.partial.is_none(), "nothing was made");
    assert_eq!(calls(&bench, "CreateChangeSet"), 1, "a refusal is not asked for again");
    Ok(())
}

#[tokio::test]
async fn forbidden_updates_and_deletes_keep_the_state() -> Result<()> {
    let bench = Bench::new().await?;
    let stored = created(&bench, &three_workers()).await?;
    bench.simulator.settings(|settings| {
        settings.denied = vec!["cloudformation:ExecuteChangeSet".to_owned(), "cloudformation:DeleteStack".to_owned()];
    });
    let apply_failure = failed(bench.update(&stored, &five_workers()).await?)?;
    ensure!(
        apply_failure.text.contains("SB2001") && apply_failure.text.contains("ExecuteChangeSet"),
        "{}",
        apply_failure.text
    );
    ensure!(apply_failure.partial.is_none(), "the old state stays as it is");
    let status = bench.delete(&stored).await.err().context("a forbidden delete")?;
    ensure!(status.message().contains("cloudformation:DeleteStack"), "{}", status.message());
    assert_eq!((started(&bench, "UPDATE"), started(&bench, "DELETE")), (0, 0));
    Ok(())
}

#[tokio::test]
async fn reads_that_are_forbidden_stop_no_create() -> Result<()> {
    let reads = [
        "ec2:DescribeSubnets",
        "ec2:DescribeVpcs",
        "ec2:DescribeRouteTables",
        "ec2:DescribeVpcEndpoints",
        "ec2:DescribeSecurityGroups",
        "ec2:DescribeInstanceTypes",
        "ec2:DescribeInstanceTypeOfferings",
        "s3:HeadBucket",
        "cloudformation:DescribeStackEvents",
        "autoscaling:DescribeAutoScalingGroups",
    ];
    for read in reads {
        let bench = Bench::new().await?;
        bench.simulator.settings(|settings| settings.denied.push(read.to_owned()));
        created(&bench, &three_workers()).await.with_context(|| read.to_owned())?;
        assert_eq!(started(&bench, "CREATE"), 1, "{read}");
    }
    Ok(())
}

#[tokio::test]
async fn throttling_fails_no_operation() -> Result<()> {
    for action in ["CreateChangeSet", "ExecuteChangeSet", "DeleteStack", "DescribeStacks", "DescribeStackEvents"] {
        let bench = Bench::new().await?;
        // More consecutive failures than the SDK retries.
        bench.simulator.fault("cloudformation", action, 1, 5, Effect::Throttle);
        bench.simulator.fault("cloudformation", action, 0, 4, Effect::Throttle);
        let stored = created(&bench, &three_workers()).await.with_context(|| action.to_owned())?;
        let stored = updated(&bench, &stored, &five_workers()).await.with_context(|| action.to_owned())?;
        bench.delete(&stored).await.with_context(|| action.to_owned())?;
        let operations = (started(&bench, "CREATE"), started(&bench, "UPDATE"), started(&bench, "DELETE"));
        assert_eq!(operations, (1, 1, 1), "{action}");
    }
    Ok(())
}

/// Runs a create, update and delete in which `times` consecutive calls of `action` fail with `effect`.
async fn one_life_with(effect: &Effect, action: &str, times: u32, tokens: RepeatedTokens) -> Result<()> {
    let bench = Bench::new().await?;
    bench.simulator.settings(|settings| settings.repeated_tokens = tokens);
    bench.simulator.fault("cloudformation", action, 0, times, effect.clone());
    let stored = created(&bench, &three_workers()).await?;
    let stored = updated(&bench, &stored, &five_workers()).await?;
    bench.delete(&stored).await?;
    let operations = (started(&bench, "CREATE"), started(&bench, "UPDATE"), started(&bench, "DELETE"));
    ensure!(operations == (1, 1, 1), "creates, updates, deletes: {operations:?}");
    // The provider can detect that a call took effect before all the injected faults are used up.
    ensure!(
        bench.simulator.with(|state| state.faults.calls.iter().all(|fault| fault.times < times)),
        "the fault was met"
    );
    Ok(())
}

#[tokio::test]
async fn lost_calls_are_retried_without_duplicates() -> Result<()> {
    use RepeatedTokens::{AlreadyExists, SameAnswer, TokenAlreadyExists};
    let server = Effect::Error(ApiError::new(500, "InternalFailure", "An internal error occurred."));
    let busy = Effect::Error(ApiError::new(503, "ServiceUnavailable", "Try again."));
    // Fail once, which the SDK retries by itself, and more often than it retries. AWS's response to a repeated token
    // matters only if an earlier call took effect.
    let mut cases = vec![(busy, 1, SameAnswer), (server, 4, SameAnswer)];
    for times in [1, 4] {
        cases.push((Effect::ResetBefore, times, SameAnswer));
        cases.extend([SameAnswer, AlreadyExists, TokenAlreadyExists].map(|answer| (Effect::LostReply, times, answer)));
    }
    // The SDK backs off in real time, so run all cases concurrently.
    let mut lives = tokio::task::JoinSet::new();
    for action in ["CreateChangeSet", "ExecuteChangeSet", "DeleteStack"] {
        for (effect, times, tokens) in cases.clone() {
            lives.spawn(async move {
                let life = one_life_with(&effect, action, times, tokens).await;
                life.with_context(|| format!("{action} {effect:?} {times} {tokens:?}"))
            });
        }
    }
    while let Some(life) = lives.join_next().await {
        life??;
    }
    Ok(())
}

#[tokio::test]
async fn unreachable_endpoint_fails_before_create() -> Result<()> {
    let closed = ReservedPort::new()?;
    let bench = Bench::with_config(json!({ "endpointUrl": format!("http://{}", closed.address) })).await?;
    let inputs = bench.checked(None, &three_workers()).await?;
    let create = tokio::time::timeout(FAR_TOO_LONG, bench.create_with(&inputs, false));
    let apply_failure = failed(create.await.context("the attempts have no end")??)?;
    assert_eq!(apply_failure.code, Code::Unavailable, "{}", apply_failure.text);
    ensure!(apply_failure.text.contains("SB5001"), "{}", apply_failure.text);
    ensure!(apply_failure.partial.is_none(), "nothing was made");
    assert_eq!(bench.simulator.calls().len(), 0);
    Ok(())
}

#[tokio::test]
async fn five_clusters_at_once_share_the_rates_of_an_account() -> Result<()> {
    let bench = Bench::new().await?;
    bench.simulator.settings(|settings| {
        settings.pause_after_throttling = 500;
        let rates = [("CreateChangeSet", 0.5, 1.0), ("DescribeStacks", 1.0, 10.0), ("DescribeStackEvents", 2.0, 4.0)];
        settings.rates = rates
            .into_iter()
            .map(|(action, rate, burst)| (format!("cloudformation:{action}"), (rate, burst)))
            .collect();
    });
    let mut creates = tokio::task::JoinSet::new();
    for number in 0..5 {
        let name = format!("joint-{number}");
        let mut inputs = bench.checked(None, &three_workers()).await?;
        inputs["stack"]["name"] = json!(format!("{STACK}-{number}"));
        let (provider, request) = (bench.provider().clone(), create_request(&name, &inputs, 0.0));
        creates.spawn(async move { provider.create(Request::new(request)).await });
    }
    while let Some(made) = creates.join_next().await {
        made?.map_err(|status| anyhow::anyhow!("{}", status.message()))?;
    }
    assert_eq!(started(&bench, "CREATE"), 5);
    ensure!(bench.simulator.calls().iter().any(|call| call.outcome.contains("Throttling")), "the rates were felt");
    Ok(())
}

/// Returns a cluster in an isolated subnet. Its stack creates VPC endpoints, which a joining run must recognize as its
/// own.
fn isolated() -> Json {
    let mut inputs = three_workers();
    inputs["network"]["subnetId"] = json!(seed::ISOLATED_SUBNET);
    // The subnet's zone does not offer the default instance type.
    inputs["ec2"]["workerInstanceType"] = json!("r5.4xlarge");
    inputs["ec2"]["coordinatorInstanceType"] = json!("r5.4xlarge");
    inputs["packages"] = json!({ "mirrorUri": "s3://analytics-data/packages" });
    inputs["presto"]["version"] = json!(483);
    inputs
}
