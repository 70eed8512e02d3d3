//! Drift, through the real SDK against the simulator. A refresh must show each edit in `EDITS` on its input or in a
//! note, and one apply must revert it. Also checks the call budget of a refresh in both front ends.

mod edits;
pub mod repairs;
mod resources;
mod unrevertable;

use std::sync::{Arc, Mutex, PoisonError};

use anyhow::{Context, Result, anyhow, ensure};
use fake_aws::{self as fake, seed};
use serde_json::{Value as Json, json};
use starburst_core::cluster::{self, CheckRequest, Inputs, Prior, Requester, StackNaming};
use starburst_core::failure::Client;
use starburst_core::path::Casing;
use starburst_core::ports::{Progress, ProgressSink};
use starburst_core::time::Millis;
use starburst_core::value::Value;
use starburst_provider::environment::Connection;
use starburst_tests::support::call_budget::ensure_cheap_refresh;
use starburst_tests::support::terraform;

use self::edits::{EDITS, Edit, Nodes, Shown};
use starburst_tests::support::model_world::{self, Never, Started};
use starburst_tests::support::outside::Outside;
use starburst_tests::support::pulumi::{Bench, REGION, STACK, three_workers};
use starburst_tests::support::terraform::bench::TerraformBench;

/// Collects progress messages.
#[derive(Default)]
struct RecordedProgress(Mutex<Vec<String>>);

impl ProgressSink for RecordedProgress {
    fn report(&self, progress: Progress) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).push(progress.text().render(Client::Pulumi));
    }
}

/// A deployed cluster with its simulator and stored state.
struct Drifting {
    started: Started,
    connection: Arc<dyn Connection>,
    requester: Requester,
    progress: RecordedProgress,
    prior: Prior,
    /// Notes from the last refresh.
    notes: Vec<String>,
}

fn program() -> Json {
    let mut program = three_workers();
    program["ec2"]["haCoordinatorCount"] = json!(3);
    program["ec2"]["keyName"] = json!("analytics");
    program["hiveMetastore"] = json!({ "type": "standalone" });
    program["superset"] = json!({ "enabled": true });
    program["presto"] = json!({ "allowExternalAccessOnHttp": true, "externalAccessCidrs": ["203.0.113.0/24"] });
    let topic = format!("arn:aws:sns:us-east-1:{}:alarms", fake::ACCOUNT);
    program["monitoring"] = json!({ "cloudWatchMetrics": true, "alarmTopicArn": topic });
    let role = format!("arn:aws:iam::{}:role/deploy", fake::ACCOUNT);
    program["stack"] = json!({ "name": STACK, "tags": { "team": "analytics" }, "roleArn": role });
    program
}

impl Drifting {
    async fn start() -> Result<Self> {
        Self::with(model_world::instantly()).await
    }

    async fn with(durations: fake::durations::Durations) -> Result<Self> {
        let started = model_world::start(durations).await?;
        let config = Value::from(&json!({ "region": REGION }));
        let connection = started.world.connect(&config).await.map_err(|failure| anyhow!("{failure:?}"))?;
        let requester = Requester::new(Client::Pulumi, starburst_tests::support::pulumi::URN);
        let prior = Prior::new(String::new(), Value::Null, Value::Null).expect("a known form");
        let mut made =
            Self { started, connection, requester, progress: RecordedProgress::default(), prior, notes: Vec::new() };
        let inputs = made.checked(&program())?;
        let ports = made.connection.ports(&Never, &made.progress);
        let applied =
            cluster::create(cluster::Context::new(ports, &made.requester, made.connection.settings()), &inputs).await;
        let applied = applied.map_err(|failed| anyhow!("create: {:?}", failed.failure))?;
        made.prior = Prior::new(applied.id, inputs, applied.outputs).expect("a known form");
        Ok(made)
    }

    fn checked(&self, program: &Json) -> Result<Inputs> {
        let naming = StackNaming::Propose(STACK.to_owned());
        let inputs = Value::from(program);
        let request = CheckRequest { requester: &self.requester, inputs: &inputs, prior: None, naming: &naming };
        let checked = cluster::check(&request);
        let errors: Vec<String> = checked.violations.iter().map(|found| format!("{found:?}")).collect();
        ensure!(errors.iter().all(|found| found.contains("Warning")), "{errors:?}");
        Ok(checked.inputs)
    }

    /// Refreshes, and returns the paths that a plan would then change and the drift notes.
    async fn refresh(&mut self, program: &Inputs) -> Result<(Vec<String>, Vec<String>)> {
        let ports = self.connection.ports(&Never, &self.progress);
        let read = cluster::read(ports, self.connection.settings(), &self.prior.id, Some(&self.prior)).await;
        let read = read.map_err(|failure| anyhow!("read: {failure:?}"))?.context("it is gone")?;
        self.notes = read.notes.iter().map(|note| note.render(Client::Pulumi)).collect();
        self.prior = Prior::new(read.id, read.inputs, read.outputs).expect("a known form");
        let plan = cluster::plan(Some(&self.prior), program);
        let paths = plan.changes.iter().map(|change| change.path.render(Casing::Camel)).collect();
        let drift = |note: &&String| note.starts_with("drift: ") && !note.contains("resources compared");
        Ok((paths, self.notes.iter().filter(drift).cloned().collect()))
    }

    /// Refreshes with `stack.driftDetection` set to `depth`, and returns all notes.
    async fn diagnostics(&mut self, depth: &str) -> Result<Vec<String>> {
        let mut program = program();
        program["stack"]["driftDetection"] = json!(depth);
        let inputs = self.checked(&program)?;
        self.prior.inputs = inputs.clone();
        let (paths, _) = self.refresh(&inputs).await?;
        ensure!(paths.is_empty(), "{paths:?}");
        Ok(self.notes.clone())
    }

    fn set_status(&self, status: &str) -> Result<()> {
        let found = self
            .started
            .simulator
            .with(|state| state.stack(&self.prior.id).map(|stack| stack.status = status.to_owned()).is_some());
        ensure!(found, "there is a stack");
        Ok(())
    }

    async fn apply(&mut self, program: &Inputs) -> Result<()> {
        self.apply_within(program, None).await
    }

    async fn apply_within(&mut self, program: &Inputs, limit: Option<Millis>) -> Result<()> {
        let ports = self.connection.ports(&Never, &self.progress);
        let context = cluster::Context::new(ports, &self.requester, self.connection.settings()).within(limit);
        let done = cluster::update(context, &self.prior, program).await;
        let done = done.map_err(|failed| {
            if let Some(partial) = failed.partial {
                self.prior = Prior::new(partial.id, program.clone(), partial.outputs).expect("a known form");
            }
            anyhow!("update: {:?}", failed.failure)
        })?;
        self.prior = Prior::new(done.id, program.clone(), done.outputs).expect("a known form");
        Ok(())
    }
}

/// The result of one edit.
struct Score {
    right: bool,
    reverted: bool,
    /// Whether nodes were replaced only if the preview announced it.
    foreseen: bool,
    story: String,
}

async fn one(bench: &mut Drifting, edit: &Edit) -> Result<Score> {
    let mut program = program();
    program["stack"]["driftDetection"] = json!(if edit.full { "full" } else { "quick" });
    let inputs = bench.checked(&program)?;
    bench.apply(&inputs).await?;
    (edit.make)(&Outside { simulator: &bench.started.simulator })?;
    let (paths, notes) = bench.refresh(&inputs).await?;
    let right = match edit.shown {
        Shown::On(wanted) => paths == wanted,
        Shown::Note(words) => paths.is_empty() && notes.iter().any(|note| words.iter().all(|word| note.contains(word))),
    };
    let plan = cluster::plan(Some(&bench.prior), &inputs);
    let right = right && plan.is_empty() != edit.reverted;
    let moves =
        !plan.rolls.is_empty() || !plan.repair_rolls.is_empty() || !plan.restart.is_empty() || !plan.replace.is_empty();
    let before = model_world::nodes(&bench.started.simulator);
    bench.apply(&inputs).await?;
    let after = model_world::nodes(&bench.started.simulator);
    let foreseen = if moves { edit.nodes == Nodes::May } else { after.is_subset(&before) || before.is_subset(&after) };
    let (left, left_notes) = bench.refresh(&inputs).await?;
    let reverted = left.is_empty() && left_notes.is_empty();
    let (rolls, restart) = (plan.rolls.len(), plan.restart.len());
    let story = format!(
        "{}: {paths:?} {notes:?}, left {left:?} {left_notes:?}; {rolls} rolls and {restart} restarts told, nodes before \
         {before:?} and after {after:?}",
        edit.name
    );
    Outside { simulator: &bench.started.simulator }.delete_versions()?;
    Ok(Score { right, reverted, foreseen, story })
}

#[tokio::test]
async fn edits_outside_are_shown_on_their_inputs_and_brought_back() -> Result<()> {
    let mut bench = Drifting::start().await?;
    let (mut fields, mut right, mut notes, mut named, mut reverted, mut foreseen) = (0, 0, 0, 0, 0, 0);
    let mut wrong = Vec::new();
    for edit in EDITS {
        let score = one(&mut bench, edit).await.with_context(|| edit.name)?;
        match edit.shown {
            Shown::On(_) => (fields, right) = (fields + 1, right + usize::from(score.right)),
            Shown::Note(_) => (notes, named) = (notes + 1, named + usize::from(score.right)),
        }
        reverted += usize::from(score.reverted);
        foreseen += usize::from(score.foreseen);
        if !score.right || score.reverted != edit.reverted || !score.foreseen {
            wrong.push(score.story);
        }
    }
    bench.started.simulator.clear_calls();
    let quick = bench.checked(&program())?;
    bench.prior.inputs = quick.clone();
    bench.refresh(&quick).await?;
    let calls = bench.started.simulator.calls().len();
    println!(
        "drift: {right} of {fields} on the right field, {named} of {notes} named in a note, {reverted} reverted, \
         {foreseen} with no node replaced that the preview did not name, refresh without change {calls} calls"
    );
    ensure!(fields >= 25 && right == fields, "{}", wrong.join("\n"));
    ensure!(wrong.is_empty(), "{}", wrong.join("\n"));
    ensure_cheap_refresh(&bench.started.simulator, 0)
}

#[tokio::test]
async fn tag_change_refuses_an_external_launch_template_version() -> Result<()> {
    let mut bench = Drifting::start().await?;
    let by_name = EDITS.iter().find(|edit| edit.name == "type of workers in a launch template version");
    let (edit, mut tagged) = (by_name.context("no such edit")?, program());
    tagged["stack"]["tags"]["team"] = json!("finance");
    let (inputs, tagged) = (bench.checked(&program())?, bench.checked(&tagged)?);
    (edit.make)(&Outside { simulator: &bench.started.simulator })?;
    bench.refresh(&inputs).await?;
    let nodes = model_world::nodes(&bench.started.simulator);
    bench.started.simulator.clear_calls();
    let refused = bench.apply(&tagged).await.err().context("it rolled under the foreign version")?.to_string();
    ensure!(refused.contains("1150") && refused.contains("apply once without the tag change"), "{refused}");
    let changed = bench.started.simulator.calls().into_iter().any(|call| call.action.contains("Update"));
    ensure!(!changed && model_world::nodes(&bench.started.simulator) == nodes, "something was called");

    bench.apply(&inputs).await?;
    let nodes = model_world::nodes(&bench.started.simulator);
    let refused = bench.apply(&tagged).await.err().context("it rolled over")?.to_string();
    ensure!(refused.contains("aws ec2 delete-launch-template-versions --launch-template-id lt-"), "{refused}");
    Outside { simulator: &bench.started.simulator }.delete_versions()?;
    bench.apply(&tagged).await?;
    assert_eq!(model_world::nodes(&bench.started.simulator), nodes, "tags replace no node");
    Ok(())
}

#[tokio::test]
async fn failed_update_leaves_no_launch_template_version() -> Result<()> {
    let bench = Bench::instant().await?;
    let stored = bench.create(&three_workers()).await?.map_err(|apply_failure| anyhow!("{}", apply_failure.text))?;
    let mut other = three_workers();
    other["ec2"]["workerInstanceType"] = json!("r5.4xlarge");
    bench.simulator.fail_resource("Workers", fake::Phase::Update, "Action denied by stack policy", 1);
    let failed = bench.update(&stored, &other).await?.err().context("it was to fail")?;
    ensure!(failed.partial.is_none(), "{}", failed.text);
    let before = model_world::nodes(&bench.simulator);
    let mut tagged = three_workers();
    tagged["stack"]["tags"] = json!({ "team": "finance" });
    bench.update(&stored, &tagged).await?.map_err(|apply_failure| anyhow!("{}", apply_failure.text))?;
    assert_eq!(model_world::nodes(&bench.simulator), before, "tags replace no node");
    Ok(())
}

#[tokio::test]
async fn a_launch_template_version_that_ec2_did_not_delete_is_named_with_the_reason() -> Result<()> {
    let mut bench = TerraformBench::instant().await?;
    let mut config = terraform::three_workers();
    bench.apply(&config).await?;
    config["ec2"]["worker_instance_type"] = json!("r5.4xlarge");
    bench.simulator.fail_resource("Workers", fake::Phase::Update, "Action denied by stack policy", 1);
    bench.simulator.settings(|settings| settings.keeps_launch_versions = true);
    let output = format!("{:?}", bench.failing_apply(&config).await?.diagnostics);
    ensure!(output.contains("version 2 of launch template") && output.contains("unexpectedError"), "{output}");
    Ok(())
}

#[tokio::test]
async fn drift_repair_times_out_and_resumes() -> Result<()> {
    let mut bench = Drifting::with(fake::durations::Durations::default()).await?;
    let by_name = EDITS.iter().find(|edit| edit.name == "type of workers in a launch template version");
    (by_name.context("no such edit")?.make)(&Outside { simulator: &bench.started.simulator })?;
    // The new workers launch with the edited type, so reverting has to replace them.
    Outside { simulator: &bench.started.simulator }.lose_nodes("Workers")?;
    let mut program = program();
    program["monitoring"]["logRetentionDays"] = json!(90);
    let inputs = bench.checked(&program)?;
    bench.refresh(&inputs).await?;
    let begun = bench.started.simulator.now().0;
    let failed = bench.apply_within(&inputs, Some(Millis::from_seconds(300))).await.err().context("it waited")?;
    let took = (bench.started.simulator.now().0 - begun) / 1000;
    ensure!(failed.to_string().contains("the operation on stack") && took < 360, "{took} s: {failed}");
    bench.apply(&inputs).await?;
    let (paths, notes) = bench.refresh(&inputs).await?;
    ensure!(paths.is_empty() && notes.is_empty(), "{paths:?} {notes:?}");
    Ok(())
}

#[tokio::test]
async fn deleted_launch_template_version_is_repaired() -> Result<()> {
    let mut bench = Drifting::start().await?;
    let by_name = EDITS.iter().find(|edit| edit.name == "type of workers in a launch template version");
    (by_name.context("no such edit")?.make)(&Outside { simulator: &bench.started.simulator })?;
    Outside { simulator: &bench.started.simulator }.delete_used_version()?;
    let inputs = bench.checked(&program())?;
    let (_, notes) = bench.refresh(&inputs).await?;
    ensure!(notes.iter().any(|note| note.contains("was deleted, and no node can start")), "{notes:?}");
    let mut program = program();
    program["monitoring"]["logRetentionDays"] = json!(90);
    let inputs = bench.checked(&program)?;
    bench.apply(&inputs).await?;
    let (paths, notes) = bench.refresh(&inputs).await?;
    ensure!(paths.is_empty() && notes.is_empty(), "{paths:?} {notes:?}");
    Ok(())
}

#[tokio::test]
async fn both_clients_show_and_revert_the_same_edit_with_few_calls() -> Result<()> {
    let edit = |simulator: &fake::World| {
        let outside = Outside { simulator };
        let by_name = EDITS.iter().find(|edit| edit.name == "type of workers in a launch template version");
        (by_name.context("no such edit")?.make)(&outside)
    };
    let bench = Bench::instant().await?;
    let stored = bench.create(&three_workers()).await?.map_err(|apply_failure| anyhow!("{}", apply_failure.text))?;
    bench.simulator.clear_calls();
    bench.refresh(&stored).await?.context("it is gone")?;
    ensure_cheap_refresh(&bench.simulator, 0)?;
    edit(&bench.simulator)?;
    let fresh = bench.refresh(&stored).await?.context("it is gone")?;
    let checked = bench.checked(Some(&fresh.inputs), &three_workers()).await?;
    let diff = bench.diff(&fresh, &checked).await?;
    assert_eq!(diff.detailed_diff.keys().map(String::as_str).collect::<Vec<_>>(), ["ec2.workerInstanceType"]);
    let back =
        bench.update(&fresh, &three_workers()).await?.map_err(|apply_failure| anyhow!("{}", apply_failure.text))?;
    assert_eq!(bench.refresh(&back).await?.context("it is gone")?.inputs, stored.inputs);

    let mut terraform = TerraformBench::instant().await?;
    let mut config = json!({ "ec2": { "worker_count": 3 }, "alluxio": { "s3_root_mount": "s3://analytics-data/alluxio" },
        "stack": { "name": STACK, "owner": "suite/dev/joint" } });
    config["network"] = json!({ "vpc_id": seed::VPC, "subnet_id": seed::PUBLIC_SUBNET,
        "security_group_ids": [seed::SECURITY_GROUP] });
    terraform.apply(&config).await?;
    terraform.clear_calls();
    terraform.refresh().await?;
    ensure_cheap_refresh(&terraform.simulator, 0)?;
    edit(&terraform.simulator)?;
    let planned = terraform.plan(&config).await?;
    ensure!(
        planned.changes.iter().any(|change| change.starts_with("ec2.worker_instance_type")),
        "{:?}",
        planned.changes
    );
    terraform.apply(&config).await?;
    assert_eq!(terraform.plan(&config).await?.action, starburst_tests::support::terraform::core::Action::NoOp);
    Ok(())
}

#[tokio::test]
async fn a_full_detection_counts_what_it_did_not_compare() -> Result<()> {
    let mut bench = Drifting::start().await?;
    let told = bench.diagnostics("full").await?;
    let count = told.iter().find(|note| note.contains("resources compared")).context("no count")?;
    let stack = json!({ "StackName": STACK });
    let all = bench.started.simulator.call("cloudformation", "DescribeStackResources", stack);
    let all = all.map_err(|error| anyhow!("{error}"))?;
    let all = all.pointer("/StackResources").and_then(Json::as_array).context("no resources")?.clone();
    let types = bench.started.simulator.with(|state| state.settings.drift_types.clone());
    let compared = all.iter().filter(|one| types.iter().any(|kind| one["ResourceType"] == kind.as_str())).count();
    let wanted = format!("drift: {compared} of {} resources compared, {} not (AWS::", all.len(), all.len() - compared);
    ensure!(count.starts_with(&wanted), "{count} instead of {wanted}");
    Ok(())
}

#[tokio::test]
async fn failed_detection_warns_and_uses_partial_results() -> Result<()> {
    let mut bench = Drifting::start().await?;
    bench
        .started
        .simulator
        .with(|state| state.settings.drift_failure = Some("Access to one resource was denied".to_owned()));
    let mut program = program();
    program["stack"]["driftDetection"] = json!("full");
    let inputs = bench.checked(&program)?;
    bench.apply(&inputs).await?;
    let edit = EDITS.iter().find(|edit| edit.name == "retention of the logs").context("no such edit")?;
    (edit.make)(&Outside { simulator: &bench.started.simulator })?;
    let (paths, notes) = bench.refresh(&inputs).await?;
    assert_eq!(paths, ["monitoring.logRetentionDays"]);
    ensure!(notes.iter().any(|note| note.contains("partial") && note.contains("was denied")), "{notes:?}");
    Ok(())
}

#[tokio::test]
async fn unrevertable_drift_is_reported_and_not_retried() -> Result<()> {
    let mut bench = Drifting::start().await?;
    let mut program = program();
    program["stack"]["driftDetection"] = json!("full");
    let inputs = bench.checked(&program)?;
    bench.apply(&inputs).await?;
    let edit = EDITS.iter().find(|edit| edit.name == "retention of the logs").context("no such edit")?;
    (edit.make)(&Outside { simulator: &bench.started.simulator })?;
    bench.started.simulator.with(|state| state.settings.not_reverted.push("/Properties/RetentionInDays".to_owned()));
    bench.refresh(&inputs).await?;
    bench.apply(&inputs).await?;
    let output = bench.progress.0.lock().unwrap_or_else(PoisonError::into_inner).join("\n");
    ensure!(output.contains("does not revert LogGroup/RetentionInDays (MANAGED_BY_AWS)"), "{output}");
    for _ in 0..2 {
        let (paths, notes) = bench.refresh(&inputs).await?;
        assert_eq!(paths, Vec::<String>::new());
        ensure!(notes.iter().any(|note| note.contains("change it by hand")), "{notes:?}");
    }
    Ok(())
}

#[tokio::test]
async fn disabled_detection_reports_nothing() -> Result<()> {
    let mut bench = Drifting::start().await?;
    let outside = Outside { simulator: &bench.started.simulator };
    (EDITS.first().context("no edits")?.make)(&outside)?;
    bench.started.simulator.clear_calls();
    assert_eq!(bench.diagnostics("off").await?, Vec::<String>::new());
    let calls: Vec<String> = bench.started.simulator.calls().into_iter().map(|call| call.action).collect();
    assert_eq!(calls, ["DescribeStacks", "GetSecretValue"]);
    Ok(())
}

#[tokio::test]
async fn warns_when_the_status_prevents_full_detection() -> Result<()> {
    let mut bench = Drifting::start().await?;
    bench.set_status("UPDATE_FAILED")?;
    let told = bench.diagnostics("full").await?;
    ensure!(told.iter().any(|note| note.contains("cannot detect drift in UPDATE_FAILED")), "{told:?}");
    Ok(())
}

#[tokio::test]
async fn half_deleted_stack_reports_missing_resources() -> Result<()> {
    let mut bench = Drifting::start().await?;
    let group = Outside { simulator: &bench.started.simulator }.physical("Metastore")?;
    bench.started.simulator.with(|state| {
        state.places.values_mut().for_each(|region| drop(region.groups.remove(&group)));
    });
    bench.set_status("DELETE_FAILED")?;
    let told = bench.diagnostics("quick").await?;
    ensure!(told.iter().any(|note| note.contains("is in DELETE_FAILED")), "{told:?}");
    ensure!(told.iter().any(|note| note.contains("drift: Metastore was removed")), "{told:?}");
    Ok(())
}

#[tokio::test]
async fn a_refresh_names_a_secret_that_was_rotated_until_nodes_read_it_again() -> Result<()> {
    let mut bench = Drifting::start().await?;
    let call = |bench: &Drifting, action: &str, params: Json| {
        bench.started.simulator.call("secretsmanager", action, params).map_err(|error| anyhow!("{action}: {error}"))
    };
    let secret = json!({ "Name": "alluxio", "SecretString": "{\"alluxio.a\": \"one\"}" });
    let arn = call(&bench, "CreateSecret", secret)?["ARN"].clone();
    let mut program = program();
    program["alluxio"]["secretPropertiesSecretArn"] = arn.clone();
    let inputs = bench.checked(&program)?;
    bench.apply(&inputs).await?;
    let rotated = |bench: &Drifting| bench.notes.iter().any(|note| note.contains("rotated since the nodes read it"));
    bench.refresh(&inputs).await?;
    ensure!(!rotated(&bench), "{:?}", bench.notes);

    let other = json!({ "SecretId": arn, "SecretString": "{\"alluxio.a\": \"two\"}" });
    call(&bench, "PutSecretValue", other)?;
    for _ in 0..2 {
        bench.refresh(&inputs).await?;
        ensure!(rotated(&bench), "{:?}", bench.notes);
    }
    program["stack"]["secretsRefresh"] = json!("2026-12");
    let inputs = bench.checked(&program)?;
    bench.apply(&inputs).await?;
    bench.refresh(&inputs).await?;
    ensure!(!rotated(&bench), "{:?}", bench.notes);
    Ok(())
}

#[tokio::test]
async fn a_rule_that_comes_back_during_its_repair_stays_a_change() -> Result<()> {
    /// Opens the ports again as soon as they are closed.
    struct Reopens<'a>(Outside<'a>);
    impl ProgressSink for Reopens<'_> {
        fn report(&self, _: Progress) {
            self.0.open_all_ports("SecurityGroup").ok();
        }
    }
    let mut bench = Drifting::start().await?;
    let (inputs, simulator) = (bench.checked(&program())?, &bench.started.simulator.clone());
    Outside { simulator }.open_all_ports("SecurityGroup")?;
    bench.refresh(&inputs).await?;
    let reopens = Reopens(Outside { simulator });
    let context =
        cluster::Context::new(bench.connection.ports(&Never, &reopens), &bench.requester, bench.connection.settings());
    let done =
        cluster::update(context, &bench.prior, &inputs).await.map_err(|failed| anyhow!("{:?}", failed.failure))?;
    bench.prior = Prior::new(done.id, inputs.clone(), done.outputs).expect("a known form");
    bench.refresh(&inputs).await?;
    ensure!(!cluster::plan(Some(&bench.prior), &inputs).is_empty(), "{:?}", bench.notes);
    Ok(())
}

#[tokio::test]
async fn drift_does_not_show_a_value_marked_as_secret() -> Result<()> {
    let mut bench = Drifting::start().await?;
    let mut inputs = bench.checked(&program())?;
    inputs.set(&starburst_schema::fields::stack::ASSET_BUCKET, Value::text(seed::OTHER_BUCKET).secret());
    bench.prior.inputs = inputs.clone();
    bench
        .prior
        .private_state
        .uploaded
        .insert("presto.bootstrapScript".into(), format!("s3://{}/a/b.sh", seed::OTHER_BUCKET));
    bench.refresh(&inputs).await?;
    for shown in [format!("{:?}", bench.notes), format!("{:?}", cluster::plan(Some(&bench.prior), &inputs).notes)] {
        ensure!(shown.contains("b.sh was deleted") && !shown.contains(seed::OTHER_BUCKET), "{shown}");
    }
    Ok(())
}

#[tokio::test]
async fn an_apply_after_a_killed_repair_returns_the_new_group() -> Result<()> {
    let (mut bench, config) = (TerraformBench::new().await?, terraform::three_workers());
    bench.apply(&config).await?;
    let outside = Outside { simulator: &bench.simulator.clone() };
    outside.delete("Workers")?;
    let stored = bench.stored();
    outside.simulator.fault("cloudformation", "ExecuteChangeSet", 0, 1, fake::Effect::HoldAfter);
    tokio::select! {
        () = outside.simulator.until_held(1) => {}
        _ = bench.try_apply(&config) => anyhow::bail!("the apply ended"),
    }
    bench.store(stored);
    bench.restart().await?;
    bench.apply(&config).await?;
    assert_eq!(bench.attributes()?["worker_auto_scaling_group_name"], outside.physical("Workers")?);
    Ok(())
}

#[tokio::test]
async fn another_template_version_is_not_drift() -> Result<()> {
    let mut bench = Drifting::start().await?;
    bench.prior.private_state.template_version = 3;
    bench.refresh(&bench.checked(&program())?).await?;
    ensure!(bench.notes.iter().any(|note| note.contains("and the state 3")), "{:?}", bench.notes);
    ensure!(bench.prior.private_state.repair.is_empty());
    Ok(())
}
