//! Normalizes and validates inputs, without any IO.

use starburst_schema::fields::network::SECURITY_GROUP_IDS;

use crate::cluster::api::{CheckRequest, Checked};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::equality::keep_spelling;
use crate::cluster::inputs::marks;
use crate::cluster::validate::{self, View, Violations};
use crate::failure::Client;
use crate::value::Value;

/// Checks the user's inputs and returns all violations at once. Rules that depend on an unknown value are skipped.
#[must_use]
pub fn check(request: &CheckRequest<'_>) -> Checked {
    let mut found = Violations::default();
    let mut inputs = Inputs::from(validate::normalize(request.requester.client, request.inputs, &mut found));
    if let Some(prior) = request.prior {
        // Terraform's state keeps the user's spelling, even if AWS only accepts a different one.
        keep_spelling(&normal_form(request.requester.client, prior), &mut inputs);
    }
    // Pulumi would forget omitted groups, and a later empty list could not remove them. Terraform's plan keeps them.
    if let Some(prior) = request.prior.filter(|prior| !prior.texts(&SECURITY_GROUP_IDS).is_empty())
        && request.requester.client == Client::Pulumi
        && inputs.is_absent(&SECURITY_GROUP_IDS)
        && !inputs.uses_custom_template()
    {
        inputs.set(&SECURITY_GROUP_IDS, prior.written(&SECURITY_GROUP_IDS).clone());
    }
    if inputs.uses_custom_template() && inputs.is_empty_list(&SECURITY_GROUP_IDS) {
        inputs.set(&SECURITY_GROUP_IDS, Value::Null);
    }
    validate::settle_name(&mut inputs, request.prior, request.naming, &mut found);
    super::required::size_without_scaling(request.prior, &inputs, &mut found);
    let view = View::new(&inputs, request.prior, found.paths());
    validate::run(&view, &mut found);
    // A message can quote a value as it was written, or in its normal form.
    let violations = marks::hidden(request.inputs, marks::hidden(&inputs, found.into_sorted()));
    Checked { inputs, violations }
}

/// Returns inputs as a check would normalize them, whether or not they are valid.
#[must_use]
pub fn normal_form(client: Client, inputs: &Value) -> Inputs {
    Inputs::from(validate::normalize(client, inputs, &mut Violations::default()))
}
