//! Tests of rerunning a killed operation with a different secret: the rerun joins it, then compares secrets.

use super::scripts::*;
use super::world::*;
use crate::ports::{CallErrorKind, ParameterValue};
use crate::stack::{Goal, Operation, Outcome};

/// The revision parameter of the password.
const COUNTER: &str = "PasswordRevision";

fn with_password(goal: Goal, password: &str) -> Operation {
    let mut operation = operation(goal);
    let parameters = &mut operation.request.as_mut().unwrap().parameters;
    parameters.insert("Password".into(), ParameterValue::Secret(password.into()));
    parameters.insert(COUNTER.into(), ParameterValue::Text("1".into()));
    operation.counters.insert(COUNTER.into());
    operation
}

/// Returns a simulator in which a create was killed right after AWS accepted it.
fn killed(then: Vec<Script>) -> World {
    let mut scripts = vec![created()];
    scripts.extend(then);
    let world = World::new(scripts);
    world.state().faulty.insert("CreateStack", (Fault::KillAfter, 1));
    assert_eq!(world.run(with_password(Goal::Create, "first")), None);
    world
}

/// Returns values of the counter in the updates so far.
fn counts(world: &World) -> Vec<ParameterValue> {
    world.state().updates.iter().map(|request| request.parameters[COUNTER].clone()).collect()
}

#[test]
fn the_same_secret_is_compared_and_nothing_is_changed() {
    let world = killed(vec![]);
    let outcome = world.run(with_password(Goal::Create, "first")).unwrap();
    assert!(matches!(outcome, Outcome::Succeeded { .. }), "{outcome:?}");
    assert_eq!(world.state().accepted, ["create"]);
    assert_eq!(counts(&world), [ParameterValue::Previous]);
}

#[test]
fn changed_secret_updates_stack_then_nodes() {
    let world = killed(vec![updated(), updated()]);
    let outcome = world.run(with_password(Goal::Create, "second")).unwrap();
    assert!(matches!(outcome, Outcome::Succeeded { .. }), "{outcome:?}");
    assert_eq!(world.state().accepted, ["create", "update", "update"]);
    assert_eq!(counts(&world), [ParameterValue::Previous, ParameterValue::Text("2".into())]);
    let sent = world.state().updates[0].parameters["Password"].clone();
    assert_eq!(sent, ParameterValue::Secret("second".into()));
}

#[test]
fn a_comparison_that_is_killed_while_it_runs_is_taken_up_again() {
    let like = killed(vec![updated(), updated()]);
    let before = like.actions().len();
    like.run(with_password(Goal::Create, "second")).unwrap();
    let mut taken_up = 0;
    for call in 1..=like.actions().len() - before {
        for fault in [Fault::KillBefore, Fault::KillAfter] {
            let world = killed(vec![updated(), updated()]);
            let made = world.actions().len();
            world.state().faults.insert(made + call, fault.clone());
            assert_eq!(world.run(with_password(Goal::Create, "second")), None);
            let outcome = world.run(with_password(Goal::Create, "second")).unwrap();
            if super::kill::is_name_taken(&outcome) {
                // A finished stack may be in a client's state.
                continue;
            }
            taken_up += 1;
            assert!(matches!(outcome, Outcome::Succeeded { .. }), "{call} {fault:?}: {outcome:?}");
            assert_eq!(world.state().accepted, ["create", "update", "update"], "{call} {fault:?}");
            assert_eq!(world.state().parameters, like.state().parameters, "{call} {fault:?}");
        }
    }
    assert!(taken_up > 100, "{taken_up}");
}

#[test]
fn secret_comparison_survives_a_lost_reply() {
    let world = killed(vec![updated(), updated()]);
    world.state().faulty.insert("UpdateStack", (Fault::LostReply, 2));
    let outcome = world.run(with_password(Goal::Create, "second")).unwrap();
    assert!(matches!(outcome, Outcome::Succeeded { .. }), "{outcome:?}");
    assert_eq!(world.state().accepted, ["create", "update", "update"]);
}

#[test]
fn secrets_sent_by_this_run_are_not_compared() {
    let world = World::new(vec![created()]);
    world.state().faulty.insert("CreateStack", (Fault::LostReply, 1));
    let outcome = world.run(with_password(Goal::Create, "first")).unwrap();
    assert!(matches!(outcome, Outcome::Succeeded { .. }), "{outcome:?}");
    assert_eq!(counts(&world), []);
}

#[test]
fn an_update_that_was_killed_is_compared_too() {
    let world = World::new(vec![updated(), updated(), updated()]);
    let id = world.with_stack(true, &[("@", "CREATE_IN_PROGRESS"), ("@", "CREATE_COMPLETE")]);
    let update = |password| Operation { id: Some(id.clone()), ..with_password(Goal::Update, password) };
    world.state().faulty.insert("UpdateStack", (Fault::KillAfter, 1));
    assert_eq!(world.run(update("second")), None);
    let outcome = world.run(update("third")).unwrap();
    assert!(matches!(outcome, Outcome::Succeeded { .. }), "{outcome:?}");
    assert_eq!(world.state().accepted, ["update", "update", "update"]);
    assert_eq!(world.state().updates[1].parameters["Password"], ParameterValue::Secret("third".into()));
}

#[test]
fn failed_comparison_is_retried_by_the_next_run() {
    let world = killed(vec![update_rolled_back()]);
    let outcome = world.run(with_password(Goal::Create, "second")).unwrap();
    assert!(outcome.remaining_id().is_some(), "{outcome:?}");
    let Outcome::Failed { failure, pending_operation: Some(pending_operation), .. } = outcome else {
        panic!("no failure with a stub")
    };
    assert_eq!((failure.kind, pending_operation.secrets_open), (crate::failure::FailureKind::Stuck, true));
    // The next run is an update that starts by comparing secrets.
    let id = pending_operation.stack_id.clone();
    let next = Operation { id, pending_operation: Some(pending_operation), ..with_password(Goal::Update, "second") };
    let outcome = world.run(next).unwrap();
    assert!(matches!(outcome, Outcome::Unchanged { .. }), "{outcome:?}");
    assert_eq!(world.state().updates.last().unwrap().parameters[COUNTER], ParameterValue::Previous);
}

#[test]
fn a_refusal_while_comparing_keeps_the_stack_in_the_state() {
    let world = killed(vec![]);
    world.state().faulty.insert("UpdateStack", (Fault::Answer(CallErrorKind::Denied, "not authorized"), 9));
    let outcome = world.run(with_password(Goal::Create, "second")).unwrap();
    assert!(outcome.failure().is_some() && outcome.remaining_id().is_some(), "{outcome:?}");
}
