//! Which version a stack gets, and when that is refused.

use serde_json::{Value as Json, json};
use starburst_schema::Effect;

use crate::cluster::plan::plan_tests::{base, prior, with};
use crate::cluster::{Inputs, Plan, Prior, plan};
use crate::failure::Severity;
use crate::template::VERSION;

const PIN: &str = "stack.templateVersion";

fn at(version: u32, inputs: Inputs) -> Option<Prior> {
    let mut prior = prior(inputs);
    prior.private_state.template_version = version;
    Some(prior)
}

fn written(version: &str) -> Inputs {
    with(&[(PIN, json!(version))])
}

/// Returns the next version, or the code of the refusal.
fn outcome(plan: &Plan) -> u32 {
    let error = plan.violations.iter().find(|one| one.severity == Severity::Error);
    error.map_or(plan.template.next_version(), |error| error.code.number.into())
}

#[test]
fn the_program_asks_for_no_version_but_its_own_and_the_current_one() {
    const REFUSED: u32 = 1161;
    let (newer, other_type) = (VERSION + 1, ("ec2.workerInstanceType", json!("r5.large")));
    for (name, before, inputs, expected) in [
        ("new, unset", None, base(), VERSION),
        ("new, the newest", None, written("latest"), VERSION),
        ("new, an older one", None, written("1"), REFUSED),
        ("kept", at(1, base()), base(), 1),
        ("kept when the input is removed", at(1, written("1")), base(), 1),
        ("`latest`, set earlier", at(1, written("latest")), written("latest"), 1),
        ("`latest`, set now", at(1, base()), written("latest"), VERSION),
        ("another old one", at(1, written("1")), written("2"), REFUSED),
        ("a downgrade", at(VERSION, base()), written("6"), REFUSED),
        ("a change", at(6, base()), with(std::slice::from_ref(&other_type)), VERSION),
        ("a change with a pin", at(6, written("6")), with(&[other_type, (PIN, json!("6"))]), REFUSED),
        ("a newer plugin's", at(newer, base()), written("latest"), newer),
        ("a downgrade from that", at(newer, base()), written(&VERSION.to_string()), REFUSED),
    ] {
        assert_eq!(outcome(&plan(before.as_ref(), &inputs)), expected, "{name}");
    }
}

#[test]
fn only_sizes_and_the_protection_keep_an_old_version() {
    let scaling = |min: u32, max: u32| json!({ "minWorkers": min, "maxWorkers": max });
    let idle = |min: u32| json!({ "minWorkers": min, "maxWorkers": 9, "idleStop": "30m" });
    for (version, path, before, after, is_kept) in [
        (3, "ec2.workerCount", json!(2), json!(9), true),
        (3, "ec2.workerCount", json!(2), json!(0), false),
        (4, "ec2.workerCount", json!(2), json!(0), true),
        (6, "ec2.autoScaling", scaling(1, 4), scaling(2, 9), true),
        (6, "ec2.autoScaling", Json::Null, scaling(2, 9), false),
        (6, "ec2.autoScaling", idle(1), idle(2), false),
        (6, "stack.terminationProtection", json!(true), json!(false), true),
        (6, "stack.tags", Json::Null, json!({ "team": "data" }), false),
    ] {
        let found = plan(at(version, with(&[(path, before)])).as_ref(), &with(&[(path, after.clone())]));
        assert_eq!(outcome(&found), if is_kept { version } else { VERSION }, "{path} = {after}");
        assert_eq!(found.rolls.is_empty(), is_kept, "{path} = {after}");
    }
}

#[test]
fn a_stack_of_service_catalog_is_not_upgraded() {
    let id = "arn:aws:cloudformation:us-east-1:123456789012:stack/SC-123456789012-pp-abc/1".to_owned();
    let before = at(6, base()).map(|prior| Prior { id, ..prior });
    assert_eq!(outcome(&plan(before.as_ref(), &with(&[("stack.tags", json!({ "team": "data" }))]))), 6);
}

#[test]
fn equivalent_version_leaves_the_stack_unchanged() {
    for (before, inputs) in [
        (at(VERSION, base()), written("latest")),
        (at(VERSION, written("latest")), written(&VERSION.to_string())),
        (at(1, written("1")), base()),
    ] {
        let found = plan(before.as_ref(), &inputs);
        let effects: Vec<Effect> = found.changes.iter().map(|change| change.effect).collect();
        assert_eq!(effects, [Effect::Operational]);
        assert!(!found.touches_stack());
    }
}
