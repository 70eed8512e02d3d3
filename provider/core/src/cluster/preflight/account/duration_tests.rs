//! Tests of the duration checks and of the group size that they read, against an in-memory AWS.

use serde_json::{Value as Json, json};

use crate::cluster::api::{Context, PreviewUse, Prior, Settings};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::preflight::fake_aws::now;
use crate::cluster::preflight::tests::{ARN, inputs, prior, requester, run, violations, world};
use crate::cluster::{plan, preview};
use crate::failure::Client;
use crate::path::Path;
use crate::ports::*;
use crate::stack::{Goal, PendingOperation};
use crate::time::{Millis, Timestamp};
use crate::value::Value;

/// Returns a change that rolls three workers: 24 min by the cautious estimate, 2 h 36 min at most.
fn rolling(extra: &[(&str, Json)]) -> Inputs {
    let mut after = inputs(extra);
    after.put(&Path::field("ec2.workerInstanceType"), Value::text("r6gd.4xlarge"));
    after
}

#[test]
fn a_roll_that_outlives_the_credentials_is_refused_or_warned_of() {
    let role = json!("arn:aws:iam::123456789012:role/cloudformation");
    type Row<'a> = (&'static str, u64, &'a [(&'static str, Json)], Option<bool>);
    let rows: [Row<'_>; 5] = [
        ("likely to outlive them", 23, &[], Some(false)),
        ("may outlive them", 25, &[], Some(true)),
        ("never outlives them", 157, &[], None),
        ("with a role of the stack", 5, &[("stack.roleArn", role)], None),
        ("expired ones are renewed", 0, &[], None),
    ];
    for (name, minutes, extra, passes) in rows {
        let mut world = world();
        world.expiry = Some(Timestamp(minutes * 60_000));
        let result = run(&world, Some(&prior()), &rolling(extra));
        assert_eq!(passes != Some(false), result.is_ok(), "{name}");
        let expected = passes.map(|_| (1149, "stack.roleArn".to_owned()));
        assert_eq!(violations(result).into_iter().find(|(code, _)| *code == 1149), expected, "{name}");
    }
    let began = PendingOperation {
        goal: Goal::Update,
        stack_name: "analytics".into(),
        stack_id: Some(ARN.into()),
        token: "t".into(),
        began: Timestamp(0),
        status: "UPDATE_IN_PROGRESS".into(),
        secrets_open: false,
    };
    let mut interrupted = prior();
    interrupted.private_state.operation = Some(began);
    let mut world = world();
    world.expiry = Some(Timestamp(60_000));
    let resumed = run(&world, Some(&interrupted), &rolling(&[]));
    assert!(
        resumed.is_ok() && violations(resumed).contains(&(1149, "stack.roleArn".to_owned())),
        "an interrupted update continues"
    );
    assert_eq!(
        violations(run(&world, Some(&prior()), &inputs(&[("stack.tags", json!({ "a": "b" }))]))),
        [],
        "nothing moves"
    );
}

#[test]
fn a_roll_that_may_outlast_the_timeout_is_warned_of() {
    let preview = |minutes: u64, after: &Inputs| {
        let limit = Some(Millis::from_seconds(minutes * 60));
        let (world, requester, settings) = (world(), requester(), Settings::default());
        let context = Context::new(world.ports(), &requester, &settings).within(limit);
        violations(now(preview(context, Some(&prior()), after, PreviewUse::Shown)))
    };
    assert_eq!(preview(155, &rolling(&[])), [(1127, "ec2.rollingUpdate.drainTimeout".to_owned())]);
    assert_eq!(preview(156, &rolling(&[])), []);
    assert_eq!(preview(30, &inputs(&[("ec2.workerCount", json!(2))]))[0].0, 1127, "leaving workers drain");
}

#[test]
fn external_scaling_preview_reads_the_live_size() {
    let external = [("ec2.workerScaling", json!("external"))];
    let mut world = world();
    let outputs = [("WorkerAutoScalingGroupName".to_owned(), "workers".to_owned())].into();
    world.stack = Some(Stack {
        id: ARN.into(),
        name: "joint".into(),
        status: "CREATE_COMPLETE".into(),
        outputs,
        ..Stack::default()
    });
    world.workers = Some(Group { name: "workers".into(), desired: 20, ..Group::default() });
    let prior = Prior { inputs: inputs(&external), ..prior() };
    let previewed = run(&world, Some(&prior), &rolling(&external)).expect("no failure");
    let roll = previewed.plan.rolls.first().expect("a roll");
    assert_eq!((roll.nodes, roll.batch_size, roll.batches, roll.floor, roll.largest), (20, 5, 4, 20, 25));
    let notes: Vec<String> = previewed.plan.notes.effects().map(|note| note.render(Client::Pulumi)).collect();
    assert!(notes.iter().any(|note| note.starts_with("workers: 20 now, set by operators")), "{notes:?}");
    let pure = plan(Some(&prior), &rolling(&external));
    assert_eq!(pure.rolls.first().map(|roll| roll.nodes), Some(3), "a plan reads nothing");
}
