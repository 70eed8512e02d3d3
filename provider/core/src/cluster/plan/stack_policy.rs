//! The note on a stack policy. No call to CloudFormation evaluates one before the update, not even a change set.

use serde_json::{Value as Json, json};
use starburst_schema::fields::stack::POLICY_BODY;

use crate::cluster::api::Plan;
use crate::cluster::inputs::effective::Inputs;
use crate::failure::Message;

/// Returns a note if the policy may refuse this update.
#[must_use]
pub fn note(inputs: &Inputs, plan: &Plan) -> Option<Message> {
    let restricts = inputs.is_written(&POLICY_BODY) && !inputs.text(&POLICY_BODY).is_some_and(|text| allows_all(&text));
    (restricts && plan.touches_stack() && plan.replace.is_empty()).then(|| {
        Message::of(&POLICY_BODY).text(" is checked only in the apply: if it forbids a step, the update is rolled back")
    })
}

/// Returns whether a policy has the effect of none.
#[must_use]
pub fn allows_all(policy: &str) -> bool {
    let all = json!({ "Effect": "Allow", "Action": "Update:*", "Principal": "*", "Resource": "*" });
    serde_json::from_str::<Json>(policy).is_ok_and(|policy| [json!([all]), all].contains(&policy["Statement"]))
}
