//! Runs interrupted by cancellation, a timeout, expired credentials or a killed process. The next run joins the
//! operation in progress.

use anyhow::{Context, Result, ensure};
use fake_aws::{Effect, RepeatedTokens};
use serde_json::Value as Json;
use starburst_provider::pulumi::wire;
use starburst_provider::pulumi::wire::resource_provider_server::ResourceProvider as _;
use tokio::task::JoinHandle;
use tonic::{Code, Request, Response, Status};

use super::{
    clear_faults, create_request, created, five_workers, held, hold_events, isolated, started, until, updated,
};
use starburst_tests::support::pulumi::{ApplyFailure, Bench, TYPE, URN, apply_failure, three_workers, to_struct};

type Creating = JoinHandle<std::result::Result<Response<wire::CreateResponse>, Status>>;

/// Starts a create that AWS accepts and that then blocks while reading events. Also returns the checked inputs.
async fn held_create(bench: &Bench, program: &Json) -> Result<(Creating, Json)> {
    let inputs = bench.checked(None, program).await?;
    hold_events(bench);
    let (provider, request) = (bench.provider().clone(), create_request("joint", &inputs, 0.0));
    let creating = tokio::spawn(async move { provider.create(Request::new(request)).await });
    until("the create watches its stack", || held(bench) || creating.is_finished()).await?;
    if creating.is_finished() {
        anyhow::bail!("the create has ended: {:?}", creating.await?.map(|_| ()));
    }
    Ok((creating, inputs))
}

/// Returns the failure of a create with a timeout of `seconds`.
async fn create_within(bench: &Bench, program: &Json, seconds: f64) -> Result<ApplyFailure> {
    let inputs = bench.checked(None, program).await?;
    let request = create_request("joint", &inputs, seconds);
    let status = bench.provider().create(Request::new(request)).await.err().context("it went well")?;
    Ok(apply_failure(&status, &inputs))
}

#[tokio::test]
async fn a_cancelled_create_keeps_what_the_next_run_needs() -> Result<()> {
    let bench = Bench::new().await?;
    let (creating, inputs) = held_create(&bench, &three_workers()).await?;
    bench.provider().cancel();
    let status = creating.await?.err().context("a cancelled create went well")?;
    clear_faults(&bench);
    let apply_failure = apply_failure(&status, &inputs);
    assert_eq!(apply_failure.code, Code::Cancelled, "{}", apply_failure.text);
    ensure!(apply_failure.text.contains("SB5003"), "{}", apply_failure.text);
    let partial = apply_failure.partial.context("the state must hold the stack")?;
    ensure!(partial.id.starts_with("arn:"), "{}", partial.id);
    updated(&bench, &partial, &three_workers()).await?;
    assert_eq!((started(&bench, "CREATE"), started(&bench, "UPDATE")), (1, 0));
    Ok(())
}

#[tokio::test]
async fn a_read_ends_after_the_time_that_the_program_gives_it() -> Result<()> {
    let bench = Bench::new().await?;
    let stored = created(&bench, &three_workers()).await?;
    bench.simulator.fault("cloudformation", "DescribeStacks", 0, 100, Effect::Delay(86_400_000));
    let request = wire::ReadRequest {
        id: stored.id.clone(),
        urn: URN.to_owned(),
        r#type: TYPE.to_owned(),
        properties: Some(to_struct(&stored.outputs)),
        inputs: Some(to_struct(&stored.inputs)),
        timeout: 0.1,
        ..Default::default()
    };
    let status = bench.provider().read(Request::new(request)).await.err().context("it was read")?;
    ensure!(status.message().contains("customTimeouts.read"), "{}", status.message());
    Ok(())
}

#[tokio::test]
async fn a_create_that_is_cancelled_while_aws_is_read_makes_nothing() -> Result<()> {
    let bench = Bench::new().await?;
    let inputs = bench.checked(None, &three_workers()).await?;
    bench.simulator.fault("ec2", "DescribeSubnets", 0, 100, Effect::Delay(86_400_000));
    let (provider, request) = (bench.provider().clone(), create_request("joint", &inputs, 0.0));
    let creating = tokio::spawn(async move { provider.create(Request::new(request)).await });
    until("the create reads", || !bench.simulator.calls().is_empty() || creating.is_finished()).await?;
    bench.provider().cancel();
    let status = creating.await?.err().context("a cancelled create went well")?;
    clear_faults(&bench);
    let apply_failure = apply_failure(&status, &inputs);
    assert_eq!(apply_failure.code, Code::Cancelled, "{}", apply_failure.text);
    ensure!(apply_failure.partial.is_none() && started(&bench, "CREATE") == 0, "{}", apply_failure.text);
    Ok(())
}

#[tokio::test]
async fn changed_program_updates_after_a_cancelled_create() -> Result<()> {
    let bench = Bench::new().await?;
    let (creating, inputs) = held_create(&bench, &three_workers()).await?;
    bench.provider().cancel();
    let status = creating.await?.err().context("a cancelled create went well")?;
    clear_faults(&bench);
    let partial = apply_failure(&status, &inputs).partial.context("the state must hold the stack")?;
    updated(&bench, &partial, &five_workers()).await?;
    assert_eq!((started(&bench, "CREATE"), started(&bench, "UPDATE")), (1, 1));
    Ok(())
}

#[tokio::test]
async fn a_cancelled_create_can_be_destroyed() -> Result<()> {
    let bench = Bench::new().await?;
    let (creating, inputs) = held_create(&bench, &three_workers()).await?;
    bench.provider().cancel();
    let status = creating.await?.err().context("a cancelled create went well")?;
    clear_faults(&bench);
    let partial = apply_failure(&status, &inputs).partial.context("the state must hold the stack")?;
    bench.delete(&partial).await?;
    ensure!(bench.refresh(&partial).await?.is_none(), "it is gone");
    Ok(())
}

#[tokio::test]
async fn cancelled_update_can_be_resumed() -> Result<()> {
    let bench = Bench::new().await?;
    let stored = created(&bench, &three_workers()).await?;
    let inputs = bench.checked(Some(&stored.inputs), &five_workers()).await?;
    // The first page is read before the update begins.
    let hold = Effect::Delay(86_400_000);
    bench.simulator.fault("cloudformation", "DescribeStackEvents", 1, 100, hold);
    let request = wire::UpdateRequest {
        id: stored.id.clone(),
        urn: starburst_tests::support::pulumi::URN.to_owned(),
        olds: Some(starburst_tests::support::pulumi::to_struct(&stored.outputs)),
        old_inputs: Some(starburst_tests::support::pulumi::to_struct(&stored.inputs)),
        news: Some(starburst_tests::support::pulumi::to_struct(&inputs)),
        ..Default::default()
    };
    let provider = bench.provider().clone();
    let updating = tokio::spawn(async move { provider.update(Request::new(request)).await });
    until("the update watches its stack", || held(&bench)).await?;
    bench.provider().cancel();
    let status = updating.await?.err().context("a cancelled update went well")?;
    clear_faults(&bench);
    let partial = apply_failure(&status, &stored.inputs).partial.context("the state must hold what is under way")?;
    updated(&bench, &partial, &five_workers()).await?;
    assert_eq!(started(&bench, "UPDATE"), 1);
    Ok(())
}

#[tokio::test]
async fn killed_create_is_resumed_without_state() -> Result<()> {
    for program in [three_workers(), isolated()] {
        for tokens in [RepeatedTokens::SameAnswer, RepeatedTokens::AlreadyExists] {
            let bench = Bench::new().await?;
            bench.simulator.settings(|settings| settings.repeated_tokens = tokens);
            let (creating, _) = held_create(&bench, &program).await?;
            creating.abort();
            ensure!(creating.await.is_err_and(|gone| gone.is_cancelled()), "the run was killed");
            clear_faults(&bench);
            created(&bench, &program).await?;
            assert_eq!((started(&bench, "CREATE"), started(&bench, "UPDATE")), (1, 0));
        }
    }
    Ok(())
}

#[tokio::test]
async fn a_killed_create_that_has_ended_since_is_taken_over_by_an_import() -> Result<()> {
    let bench = Bench::new().await?;
    let (creating, _) = held_create(&bench, &isolated()).await?;
    creating.abort();
    ensure!(creating.await.is_err_and(|gone| gone.is_cancelled()), "the run was killed");
    clear_faults(&bench);
    // Let the create finish, including the stack's VPC endpoints.
    bench.simulator.settle(10_000);
    // Without this permission, the provider cannot determine that no run confirmed the stack.
    bench.simulator.settings(|settings| settings.denied = vec!["cloudformation:GetStackPolicy".to_owned()]);
    let apply_failure = bench.create(&isolated()).await?.err().context("the stack may be in somebody's state")?;
    let id = apply_failure.text.split("pulumi import starburst:index:PrestoAlluxioCluster NAME ").nth(1);
    let id = id.and_then(|rest| rest.split('`').next()).with_context(|| apply_failure.text.clone())?;
    let imported = bench.import(id).await?.context("it is there")?;
    let inputs = bench.checked(Some(&imported.inputs), &isolated()).await?;
    let diff = bench.diff(&imported, &inputs).await?;
    ensure!(diff.diffs.is_empty(), "{:?}", diff.diffs);
    assert_eq!((started(&bench, "CREATE"), started(&bench, "UPDATE")), (1, 0));
    Ok(())
}

#[tokio::test]
async fn timed_out_create_can_be_resumed() -> Result<()> {
    let bench = Bench::new().await?;
    let apply_failure = create_within(&bench, &three_workers(), 45.0).await?;
    assert_eq!(apply_failure.code, Code::DeadlineExceeded, "{}", apply_failure.text);
    ensure!(apply_failure.text.contains("SB5004") && apply_failure.text.contains("45 s"), "{}", apply_failure.text);
    let partial = apply_failure.partial.context("the state must hold the stack")?;
    updated(&bench, &partial, &three_workers()).await?;
    assert_eq!((started(&bench, "CREATE"), started(&bench, "UPDATE")), (1, 0));
    Ok(())
}

#[tokio::test]
async fn credentials_that_run_out_while_waiting_leave_a_state_to_go_on_from() -> Result<()> {
    let bench = Bench::new().await?;
    bench.simulator.fault("cloudformation", "DescribeStackEvents", 2, 1_000_000, Effect::ExpiredToken);
    let apply_failure = create_within(&bench, &three_workers(), 300.0).await?;
    let partial =
        apply_failure.partial.with_context(|| format!("the state must hold the stack: {}", apply_failure.text))?;
    clear_faults(&bench);
    updated(&bench, &partial, &three_workers()).await?;
    assert_eq!((started(&bench, "CREATE"), started(&bench, "UPDATE")), (1, 0));
    Ok(())
}

#[tokio::test]
async fn credentials_that_are_renewed_while_waiting_are_no_matter() -> Result<()> {
    let bench = Bench::new().await?;
    bench.simulator.fault("cloudformation", "DescribeStackEvents", 2, 3, Effect::ExpiredToken);
    created(&bench, &three_workers()).await?;
    Ok(())
}

#[tokio::test]
async fn a_forced_replacement_of_a_create_under_way_keeps_the_cluster() -> Result<()> {
    let bench = Bench::new().await?;
    let (creating, inputs) = held_create(&bench, &three_workers()).await?;
    bench.provider().cancel();
    let status = creating.await?.err().context("a cancelled create went well")?;
    clear_faults(&bench);
    let old = apply_failure(&status, &inputs).partial.context("the state must hold the stack")?;
    // Without deleteBeforeReplace the engine creates first, and deletes the old entry then.
    let new = created(&bench, &three_workers()).await?;
    assert_eq!(new.id, old.id, "the create is joined");
    bench.delete_in_run(&old).await?;
    ensure!(bench.refresh(&new).await?.is_some(), "the cluster of the new entry lives");
    Ok(())
}
