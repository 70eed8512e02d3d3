//! Finds the objects of one run that refer to the same stack. The client plans them in any order, so whichever comes last
//! gets the error.

use starburst_core::cluster::{Inputs, Plan, Prior};
use starburst_core::path::Path;
use starburst_schema::codes::refused::NAME_TAKEN;
use starburst_schema::fields::stack;

use super::run::Run;
use super::siblings::{self, Fact};
use super::values::diagnostics;
use super::values::shapes::CLUSTER;
use super::wire::Diagnostic;

/// Records the plan of a create, an update or a replacement. Returns the ARN of the stack that a create replaces because
/// of an input, which OpenTofu does not pass on from its first plan.
pub fn record(
    run: &mut Run,
    prior: Option<&Prior>,
    origin: &str,
    inputs: &Inputs,
    plan: &Plan,
) -> Result<Option<String>, Vec<Diagnostic>> {
    if let Some(prior) = prior.filter(|_| plan.replace.is_empty()) {
        run.kept.insert(prior.id.clone(), prior.clone());
        siblings::record(Fact::Kept, &prior.id, origin);
        let error = destroys_kept(run, &prior.id, Fact::Destroyed, origin);
        return error.map_or(Ok(None), |error| Err(vec![error]));
    }
    let Some(stack) = run.new_stack(inputs) else { return Ok(None) };
    if let Some(prior) = prior {
        stack.replaces = Some(prior.id.clone());
        return Ok(None);
    }
    stack.creates += 1;
    // Without a replacement, this may be a plan within the apply, and the create refuses before anything is lost.
    if stack.replaces.is_some() && stack.creates > 1 {
        Err(vec![same_name(inputs)])
    } else {
        Ok(stack.replaces.clone())
    }
}

/// Records the plan of a destroy. Returns an error if another object keeps the stack.
pub fn record_destroy(run: &mut Run, id: &str, origin: &str) -> Option<Diagnostic> {
    run.destroyed.insert(id.to_owned());
    siblings::record(Fact::Destroyed, id, origin);
    destroys_kept(run, id, Fact::Kept, origin)
}

/// Returns an error if a create has adopted the stack that a resource of another provider instance creates.
pub fn record_create(id: &str, inputs: &Inputs) -> Result<(), Vec<Diagnostic>> {
    if siblings::record(Fact::Created, id, "") { Ok(()) } else { Err(vec![same_name(inputs)]) }
}

/// One client can keep an object and later destroy it, as in `terraform test`. So only an object of another origin
/// counts as the `opposite` in other processes.
fn destroys_kept(run: &Run, id: &str, opposite: Fact, origin: &str) -> Option<Diagnostic> {
    let detail = format!(
        "Two resources in the state refer to stack {id}. The plan destroys one, which would delete the cluster of the \
         other. Run `terraform state rm ADDRESS` for the one that is no longer in the configuration."
    );
    (run.destroys_kept(id) || siblings::is_recorded_for_other(opposite, id, origin))
        .then(|| diagnostics::error("The cluster is in the state twice", detail))
}

/// Returns the error for two resources with the same stack name. They would share one stack, and destroying either
/// would delete it.
pub fn same_name(inputs: &Inputs) -> Diagnostic {
    let name = inputs.stack_name().unwrap_or_default();
    let path = Path::from(&stack::NAME);
    let detail = format!(
        "Another resource of this configuration creates the stack {name}. With count or for_each, make the name of \
         each instance different, for example with count.index or each.key in stack.name."
    );
    let summary = format!("{NAME_TAKEN}: {}", NAME_TAKEN.title);
    diagnostics::at(diagnostics::error(summary, detail), &path, &CLUSTER)
}

/// Returns the error for a replacement that adopted the stack it was meant to replace. Deleting the old object would
/// delete the new one too.
pub fn same_stack(id: &str) -> Diagnostic {
    let detail = format!(
        "The replacement was created first and has the same name, so both objects refer to stack {id}; nothing was \
         changed. Remove create_before_destroy from the resource's lifecycle, or use a different stack name, and run \
         `terraform apply` again: it removes the old object from the state and keeps the stack."
    );
    diagnostics::error("create_before_destroy cannot work with the same stack name", detail)
}
