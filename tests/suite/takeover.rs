//! If the plugin is killed and its create then finishes in AWS, only a rerun of the same program and state adopts the
//! stack.

use anyhow::{Context, Result, anyhow, ensure};
use fake_aws::{self as fake, seed};
use serde_json::{Value as Json, json};
use starburst_tests::support::pulumi::{Bench, REGION, STACK, created, failed};
use starburst_tests::support::terraform::core::Action;
use starburst_tests::support::{model_world, with};

use crate::parity::both::{Both, Outcome, named_cluster};

const POLICY: &str = r#"{"Statement":[{"Effect":"Allow","Action":"Update:Modify","Principal":"*","Resource":"*"}]}"#;

/// Drops a run once a call has had its effect, and lets AWS finish.
async fn kill<T: std::fmt::Debug>(simulator: &fake::World, call: &str, run: impl Future<Output = T>) -> Result<()> {
    simulator.fault("cloudformation", call, 0, 1, fake::Effect::HoldAfter);
    tokio::select! {
        biased;
        () = simulator.until_held(1) => {}
        ended = run => anyhow::bail!("it ended: {ended:?}"),
    }
    simulator.settle(100_000);
    Ok(())
}

/// Kills a create under Pulumi, and starts a new plugin.
pub async fn killed_after(bench: &mut Bench, call: &str, program: &Json) -> Result<()> {
    kill(&bench.simulator, call, created(bench, program)).await?;
    bench.restart().await
}

async fn is_refused(bench: &Bench, program: &Json) -> Result<()> {
    let apply_failure = failed(bench.create(program).await?)?;
    ensure!(apply_failure.text.contains("SB3002") && apply_failure.partial.is_none(), "{}", apply_failure.text);
    Ok(())
}

#[tokio::test]
async fn killed_create_is_adopted_only_once() -> Result<()> {
    let keys = json!({ "accessKey": "AKIAAAAAAAAAAAAAAAAA", "secretKey": "made-up" });
    for program in
        [named_cluster(), with(named_cluster(), "/stack/policyBody", json!(POLICY)), with(named_cluster(), "/s3", keys)]
    {
        let mut both = Both::new().await?;
        killed_after(&mut both.pulumi, "ExecuteChangeSet", &program).await?;
        let ([_, simulator], config) = (both.simulators(), both.config(&program));
        kill(&simulator, "ExecuteChangeSet", async { both.terraform.apply(&config).await.map(drop) }).await?;
        both.terraform.restart().await?;
        assert_eq!(simulator.stack_status(REGION, STACK).as_deref(), Some("CREATE_COMPLETE"));
        ensure!(both.previewed(&program).await?.contains("takes the stack over"), "the plan says so");
        assert_eq!(both.apply(&program).await?, Outcome::Done(Action::Create));
        ensure!(!both.changes().contains(&"ExecuteChangeSet".to_owned()), "{:?}", both.changes());
        if let Some(written) = program["stack"].get("policyBody") {
            let live = simulator.call("cloudformation", "GetStackPolicy", json!({ "StackName": STACK }));
            assert_eq!(live.map_err(|error| anyhow!("{error}"))?["StackPolicyBody"], *written);
        }
        assert_eq!(both.apply(&program).await?, Outcome::Done(Action::NoOp));
        // The create comes from another state.
        both.pulumi.restart().await?;
        is_refused(&both.pulumi, &program).await?;
    }
    Ok(())
}

#[tokio::test]
async fn takeover_needs_the_same_inputs_but_not_image() -> Result<()> {
    let mut bench = Bench::new().await?;
    killed_after(&mut bench, "ExecuteChangeSet", &named_cluster()).await?;
    is_refused(&bench, &with(named_cluster(), "/ec2/workerCount", json!(4))).await?;
    ensure!(bench.simulator.remove_ec2(REGION, "image", seed::IMAGE_X86), "another image is the newest now");
    assert_eq!(created(&bench, &named_cluster()).await?.outputs["imageIds"]["worker"], seed::IMAGE_X86);
    Ok(())
}

#[tokio::test]
async fn a_caller_who_cannot_confirm_takes_nothing_over() -> Result<()> {
    let bench = Bench::new().await?;
    bench.simulator.settings(|settings| settings.denied = vec!["cloudformation:SetStackPolicy".to_owned()]);
    created(&bench, &named_cluster()).await?;
    is_refused(&bench, &named_cluster()).await
}

#[tokio::test]
async fn a_forced_replacement_does_not_delete_the_stack_that_it_took_over() -> Result<()> {
    let mut bench = Bench::new().await?;
    killed_after(&mut bench, "ExecuteChangeSet", &named_cluster()).await?;
    let imported = bench.import(STACK).await?.context("the cluster")?;
    let claimed = created(&bench, &named_cluster()).await?;
    bench.delete_in_run(&imported).await?;
    assert_eq!(bench.simulator.stack_status(REGION, STACK).as_deref(), Some("CREATE_COMPLETE"));
    bench.delete_in_run(&claimed).await?;
    assert_eq!(bench.simulator.stack_status(REGION, STACK), None);
    Ok(())
}

#[tokio::test]
async fn another_state_cannot_take_over() -> Result<()> {
    let mut bench = Bench::new().await?;
    killed_after(&mut bench, "ExecuteChangeSet", &named_cluster()).await?;
    // Only a simulator without pending timers can be copied.
    bench.simulator.advance_to(bench.simulator.now().plus_ms(24 * 3600 * 1000));
    let mut started = model_world::start_from(&bench.simulator).await?;
    started.world = started.world_of_state("another backend");
    is_refused(&Bench::on(json!({}), started).await?, &named_cluster()).await?;
    created(&Bench::from(&bench.simulator).await?, &named_cluster()).await.map(drop)
}
