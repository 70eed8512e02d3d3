//! Tests the view steps that are sent to the engine.

use starburst_core::ports::StackEvent;

use super::views::{OwnerOutcome, Target, Views};
use super::wire::view_step::{Op, Status};
use super::wire::{View, ViewStep, ViewStepState};

const URN: &str = "urn:pulumi:dev::p::starburst:index:PrestoAlluxioCluster::analytics";

fn target(old: Vec<View>) -> Target {
    Target { supported: true, address: "127.0.0.1:1".to_owned(), token: "t".to_owned(), old }
}

fn event(logical_id: &str, physical_id: &str, status: &str) -> StackEvent {
    StackEvent {
        stack_id: "arn:aws:cloudformation:us-east-1:1:stack/analytics/1f2e-5".to_owned(),
        logical_id: logical_id.to_owned(),
        physical_id: physical_id.to_owned(),
        resource_type: "AWS::EC2::Volume".to_owned(),
        status: status.to_owned(),
        reason: "why".to_owned(),
        ..StackEvent::default()
    }
}

fn after(old: &[View], events: &[(&str, &str, &str)], owner: OwnerOutcome) -> Vec<ViewStep> {
    let views = Views::new(true, URN, target(old.to_vec())).expect("views are enabled");
    events.iter().for_each(|(id, physical, status)| views.take(&event(id, physical, status)));
    views.steps(owner)
}

fn summarize(steps: &[ViewStep]) -> Vec<(Op, &str, bool, bool)> {
    steps.iter().map(|step| (step.op(), step.name.as_str(), step.old.is_some(), step.new.is_some())).collect()
}

/// Returns the views in the engine's state after these steps.
fn stored(steps: &[ViewStep]) -> Vec<View> {
    let new = steps.iter().filter_map(|step| step.new.clone());
    let view = |state: ViewStepState| View {
        r#type: state.r#type,
        name: state.name,
        inputs: state.inputs,
        outputs: state.outputs,
        ..View::default()
    };
    new.map(view).collect()
}

#[test]
fn a_create_makes_a_view_of_each_resource_under_a_name_of_the_cluster() {
    let steps =
        after(&[], &[("A", "", "CREATE_IN_PROGRESS"), ("A", "vol-1", "CREATE_COMPLETE")], OwnerOutcome::Succeeded);
    assert_eq!(summarize(&steps), [(Op::Create, "analytics-A-1f2e", false, true)]);
    assert_eq!((steps[0].r#type.as_str(), steps[0].status()), ("starburst:aws/ec2:Volume", Status::Ok));
}

#[test]
fn update_takes_old_views_from_the_state() {
    let created =
        stored(&after(&[], &[("A", "1", "CREATE_COMPLETE"), ("B", "2", "CREATE_COMPLETE")], OwnerOutcome::Succeeded));
    let events = [
        ("A", "1b", "UPDATE_COMPLETE"),
        // The replaced resource is deleted during cleanup, under the same logical ID.
        ("A", "1", "DELETE_COMPLETE"),
        ("C", "3", "CREATE_COMPLETE"),
        ("D", "4", "CREATE_COMPLETE"),
        ("D", "4", "DELETE_COMPLETE"),
    ];
    let steps = after(&created, &events, OwnerOutcome::Succeeded);
    let expected = [
        (Op::Same, "analytics-B-1f2e", true, true),
        (Op::Update, "analytics-A-1f2e", true, true),
        (Op::Create, "analytics-C-1f2e", false, true),
    ];
    assert_eq!(summarize(&steps), expected);
    let steps = after(&stored(&steps), &[("C", "3", "DELETE_COMPLETE")], OwnerOutcome::Succeeded);
    assert!(summarize(&steps).contains(&(Op::Delete, "analytics-C-1f2e", true, false)));
}

#[test]
fn step_fails_only_if_resource_and_operation_fail() {
    let failed = [("A", "1", "CREATE_FAILED")];
    let summarize = |steps: &[ViewStep]| (steps[0].op(), steps[0].status(), steps[0].error.clone());
    let steps = after(&[], &failed, OwnerOutcome::Failed);
    assert_eq!(summarize(&steps), (Op::Create, Status::PartialFailure, "why".to_owned()));
    assert_eq!(summarize(&after(&[], &failed, OwnerOutcome::Succeeded)), (Op::Create, Status::Ok, String::new()));
    // An error on any step fails the command, even if the AWS operation succeeded.
    let stored = stored(&steps);
    for (events, owner, op) in [
        (&[][..], OwnerOutcome::Succeeded, Op::Same),
        (&[], OwnerOutcome::Failed, Op::Same),
        (&failed, OwnerOutcome::Deleted, Op::Delete),
    ] {
        assert_eq!(summarize(&after(&stored, events, owner)), (op, Status::Ok, String::new()));
    }
}

#[test]
fn retained_and_orphaned_resources_lose_their_views() {
    let created =
        stored(&after(&[], &[("A", "1", "CREATE_COMPLETE"), ("B", "2", "CREATE_COMPLETE")], OwnerOutcome::Succeeded));
    let after_stack = |events: &[(&str, &str, &str)], stack: &str| {
        let views = Views::new(true, URN, target(created.clone())).expect("views are enabled");
        events.iter().for_each(|(id, physical, status)| views.take(&event(id, physical, status)));
        let of_stack = event("analytics", "arn:aws:cloudformation:us-east-1:1:stack/analytics/1f2e-5", stack);
        views.take(&StackEvent { resource_type: "AWS::CloudFormation::Stack".to_owned(), ..of_stack });
        views.steps(OwnerOutcome::Succeeded)
    };
    let steps = after_stack(&[("A", "1", "DELETE_FAILED"), ("B", "2", "DELETE_SKIPPED")], "UPDATE_COMPLETE");
    let gone = [(Op::Delete, "analytics-A-1f2e", true, false), (Op::Delete, "analytics-B-1f2e", true, false)];
    assert_eq!(summarize(&steps), gone);
    let replaced = [("A", "1b", "UPDATE_COMPLETE"), ("A", "1", "DELETE_FAILED"), ("B", "2", "UPDATE_COMPLETE")];
    let steps = after_stack(&replaced, "UPDATE_COMPLETE");
    assert!(summarize(&steps).contains(&(Op::Update, "analytics-A-1f2e", true, true)), "{:?}", summarize(&steps));
    let steps = after_stack(&[("A", "1", "DELETE_FAILED")], "ROLLBACK_FAILED");
    assert!(summarize(&steps).contains(&(Op::Update, "analytics-A-1f2e", true, true)), "it is still the stack's");
}

#[tokio::test]
async fn renamed_cluster_warns_about_old_views() {
    let created = stored(&after(&[], &[("A", "1", "CREATE_COMPLETE")], OwnerOutcome::Succeeded));
    let urns = [
        (URN, false),
        ("urn:pulumi:prod::q::starburst:index:PrestoAlluxioCluster::analytics", false),
        ("urn:pulumi:dev::p::starburst:index:PrestoAlluxioCluster::renamed", true),
        ("urn:pulumi:dev::p::my:index:Platform$starburst:index:PrestoAlluxioCluster::analytics", true),
    ];
    for (urn, renamed) in urns {
        let views = Views::new(true, urn, target(created.clone())).expect("views are enabled");
        assert_eq!(views.is_renamed(), renamed, "{urn}");
        if renamed {
            let warning = views.publish(OwnerOutcome::Succeeded).await.expect("a warning");
            assert!(warning.contains("pulumi state delete"), "{warning}");
        }
    }
}

#[test]
fn delete_removes_views_even_when_disabled() {
    let created = stored(&after(&[], &[("A", "1", "CREATE_COMPLETE")], OwnerOutcome::Succeeded));
    let views = Views::new(false, URN, target(created)).expect("the state has some");
    assert_eq!(summarize(&views.steps(OwnerOutcome::Deleted)), [(Op::Delete, "analytics-A-1f2e", true, false)]);
}

#[test]
fn views_require_opt_in_and_engine_support() {
    assert!(Views::new(false, URN, target(vec![])).is_none());
    for impossible in [
        Target { supported: false, ..target(vec![]) },
        Target { address: String::new(), ..target(vec![]) },
        Target { token: String::new(), ..target(vec![]) },
    ] {
        assert!(Views::new(true, URN, impossible).is_none());
    }
}

#[tokio::test]
async fn failed_publish_returns_a_warning() {
    let views = Views::new(true, URN, target(vec![])).expect("views are enabled");
    views.take(&event("A", "1", "CREATE_COMPLETE"));
    let refused = views.publish(OwnerOutcome::Succeeded).await.expect("nobody listens");
    assert!(refused.contains("STARBURST_PULUMI_VIEWS"), "{refused}");
}
