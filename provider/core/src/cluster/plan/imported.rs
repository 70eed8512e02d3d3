//! Recognizes inputs that only restate what an imported stack already has. An import cannot recover the template's
//! body, the stack policy, aliases, or inputs without a parameter, so the first plan would show them as changes.

use starburst_schema::fields::stack;
use starburst_schema::{Field, Kind};

use crate::cluster::api::{Change, Prior};
use crate::cluster::custom_template::{alias, is_as_imported, policy_digest, repeats_import};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::{parameters, uploads};
use crate::path::Path;
use crate::template::UPLOAD_DIGEST_LENGTH;
use crate::value::{FileSource, Value};

/// A program, compared with the stack that an import found.
pub struct Imported<'a> {
    prior: &'a Prior,
    inputs: &'a Inputs,
    /// Whether the program has the stack's template, and gives all parameters their current values.
    has_same_parameters: bool,
}

impl<'a> Imported<'a> {
    pub fn new(prior: &'a Prior, inputs: &'a Inputs) -> Self {
        Self { prior, inputs, has_same_parameters: repeats_import(&prior.private_state, &prior.inputs, inputs) }
    }

    /// Returns the current value of the parameter that a new alias maps this input to. The import stored it among the
    /// custom template's parameters.
    pub fn aliased_value(&self, field: &Field) -> Option<Value> {
        let name = alias(self.inputs, field.parameter.filter(|_| !field.is_secret())?.name)?;
        let value = self.prior.inputs.at(&Path::from(&stack::TEMPLATE_PARAMETERS).key(&name));
        Some(parameters::decode(field, value.as_text()?))
    }

    /// Returns whether the stack already has the new value, so that only the client's state changes.
    pub fn is_deployed(&self, field: &Field, change: &Change) -> bool {
        let state = &self.prior.private_state;
        if field.path == stack::POLICY_BODY.path {
            let is_imported = |policy| state.imported_policy == Some(policy_digest(policy));
            change.before.is_null() && change.after.as_text().is_some_and(is_imported)
        } else if [stack::TEMPLATE_BODY.path, stack::TEMPLATE_CURRENT.path].contains(&field.path) {
            is_as_imported(state, &self.prior.inputs, self.inputs)
        } else {
            same_upload(&self.prior.inputs, self.inputs, field).is_some()
                || self.has_same_parameters && only_fills_parameters(field)
        }
    }
}

/// Returns the URI in the state, if the program names a local file that would be uploaded to that URI.
pub fn same_upload(prior: &Inputs, inputs: &Inputs, field: &Field) -> Option<String> {
    let Value::File(file) = inputs.written(field).peeled() else { return None };
    let digest = match &file.source {
        Some(FileSource::Text(content)) => uploads::content_digest(content.as_bytes()),
        _ => file.hash.get(..UPLOAD_DIGEST_LENGTH)?.to_owned(),
    };
    let uri = format!(
        "s3://{}/{}",
        inputs.text(&stack::ASSET_BUCKET)?,
        uploads::key(&uploads::prefix(inputs), field, &digest)
    );
    prior.is(field, &uri).then_some(uri)
}

/// Returns whether an input affects a custom template only through parameters whose values AWS returns.
fn only_fills_parameters(field: &Field) -> bool {
    let by_name = [&stack::TEMPLATE_PARAMETERS, &stack::TEMPLATE_PARAMETER_ALIASES];
    let is_local = matches!(field.kind, Kind::File | Kind::Folder);
    by_name.iter().any(|other| other.path == field.path) || field.parameter.is_some() && !field.is_secret() && !is_local
}
