//! Inputs that a new cluster needs.

use starburst_schema::codes::input::REQUIRED;
use starburst_schema::fields::ec2;
use starburst_schema::{FIELDS, Field};

use super::stack::may_have_custom_template;
use super::{Rule, View, Violations};
use crate::cluster::Inputs;
use crate::failure::Message;

pub static RULES: &[Rule] = &[required];

/// Applies to new clusters and to those that leave a custom template. Elsewhere, an omitted required input keeps
/// its previous value.
fn required(view: &View<'_>, found: &mut Violations) {
    // A custom template declares its own required parameters.
    if view.prior().is_some_and(|prior| !prior.uses_custom_template()) || may_have_custom_template(view) {
        return;
    }
    let scales = view.is_written(&ec2::AUTO_SCALING_MAX_WORKERS);
    let is_needed = |field: &Field| field.required || field.path == ec2::WORKER_COUNT.path && !scales;
    for field in FIELDS.iter().filter(|field| is_needed(field) && view.is_absent(field)) {
        let instead = Message::new(format!("set a value such as {}", field.example));
        let subject = if view.prior().is_some() { "the bundled template" } else { "a new cluster" };
        found.error(&REQUIRED, field, Message::new(format!("{subject} needs this input")), instead);
    }
}

/// Takes the inputs as written, because a view shows an omitted size as unknown.
pub fn size_without_scaling(prior: Option<&Inputs>, inputs: &Inputs, found: &mut Violations) {
    let (count, scaling) = (&ec2::WORKER_COUNT, &ec2::AUTO_SCALING_MAX_WORKERS);
    if prior.is_some_and(|prior| prior.is_written(scaling) && !prior.is_written(count))
        && inputs.is_absent(scaling)
        && inputs.is_absent(count)
        && !inputs.uses_custom_template()
    {
        found.error(
            &REQUIRED,
            count,
            Message::new("a cluster that no longer scales needs a size"),
            Message::new("set the number of workers"),
        );
    }
}
