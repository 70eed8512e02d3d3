//! Decides where a request with the bundled template cannot keep a parameter's previous value.

use std::collections::{BTreeMap, BTreeSet};

use starburst_schema::{FIELDS, Field};

use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::parameters::{encode, secret_arn_of};
use crate::ports::ParameterValue;

/// Replaces those previous values by the program's, or by the template's default.
pub fn limit(
    parameters: &mut BTreeMap<String, ParameterValue>,
    prior: &Inputs,
    inputs: &Inputs,
    on_stack: &BTreeSet<String>,
) {
    for (field, name) in FIELDS.iter().filter_map(|field| Some((*field, field.parameter?.name))) {
        if parameters.get(name) != Some(&ParameterValue::Previous)
            || is_kept(field, prior, inputs, on_stack.contains(name))
        {
            continue;
        }
        parameters.remove(name);
        let wrap = if field.is_secret() { ParameterValue::Secret } else { ParameterValue::Text };
        parameters.extend(encode(field, prior.written(field)).map(|text| (name.to_owned(), wrap(text))));
    }
}

fn is_kept(field: &Field, prior: &Inputs, inputs: &Inputs, is_on_stack: bool) -> bool {
    // The stack's own secret would take precedence over the one that the ARN names.
    let arn = secret_arn_of(field).filter(|arn| inputs.is_written(arn));
    if prior.uses_custom_template() {
        // A custom template can spell other values in its own way.
        field.is_secret() && !inputs.is_written(field) && is_on_stack && arn.is_none()
    } else {
        arn.is_none_or(|arn| prior.is_written(arn))
    }
}
