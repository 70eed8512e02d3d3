//! The values that a cluster loses when the bundled template replaces a custom one, although no input changes.

use starburst_schema::codes::input::METASTORE_NEEDS;
use starburst_schema::fields::{hive_metastore, network};
use starburst_schema::{FIELDS, Field};

use super::names::target;
use super::summary::summary_of;
use super::switch::Before;
use super::values::ours;
use crate::cluster::api::Prior;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::equality::same;
use crate::cluster::inputs::parameters::{self, NO_ECHO, secret_arn_of};
use crate::cluster::inputs::passwords;
use crate::failure::{Message, Violation};
use crate::path::Path;
use crate::ports::Stack;
use crate::text::shortened;

/// Returns a note for each unset input that has another value in the stack than in the bundled template.
#[must_use]
pub fn changed_defaults(before: &Before, prior: &Prior, inputs: &Inputs) -> Vec<Message> {
    let summary = before.tree.as_ref().map(summary_of).unwrap_or_default();
    let unset = FIELDS.iter().filter(|field| {
        !prior.inputs.is_written(field)
            && !is_set(inputs, field)
            && !field.computed
            && field.path != network::VPC_ID.path
    });
    let note = |field: &&Field| {
        let (name, after) = (field.parameter?.name, inputs.value(field));
        let own = &target(&summary, &prior.inputs, name)?.name;
        let live = before.stack.parameters.get(own).filter(|live| !live.is_empty())?;
        let change = if field.is_secret() && own == name {
            return None;
        } else if field.is_secret() || live == NO_ECHO || passwords::has_password(live) {
            format!(" loses any value that parameter {own} has")
        } else if same(field, &parameters::decode(field, &ours(field, live)), &after) {
            return None;
        } else {
            let after = parameters::scalar(&after).map_or("unset".to_owned(), |text| format!("`{text}`"));
            format!(" changes from `{}` to {after}", shortened(&ours(field, live)))
        };
        Some(Message::of(field).text(change).text("; to keep the value, set this input"))
    };
    unset.filter_map(note).collect()
}

/// Refuses a database without a password. CloudFormation keeps a hidden value only under the same name.
#[must_use]
pub fn missing_password(stack: &Stack, inputs: &Inputs) -> Option<Violation> {
    let field = &hive_metastore::PASSWORD;
    (inputs.has_metastore_database() && !is_set(inputs, field) && !stack.parameters.contains_key(field.parameter?.name))
        .then(|| {
            let message = Message::new("the bundled template cannot take the database's password from your template");
            let instead = Message::new("set it here, or set ").field(&hive_metastore::PASSWORD_SECRET_ARN);
            Violation::error(&METASTORE_NEEDS, Path::from(field), message, instead)
        })
}

fn is_set(inputs: &Inputs, field: &Field) -> bool {
    inputs.is_written(field) || secret_arn_of(field).is_some_and(|arn| inputs.is_written(arn))
}
