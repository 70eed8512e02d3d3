//! Decides whether an operation may start. Previews and applies of both front ends ask here before anything changes.
//!
//! | guard | create | update | replacement | delete | import |
//! | --- | --- | --- | --- | --- | --- |
//! | the provider's lists of accounts | yes | yes | yes | yes | yes |
//! | the stack's account and region | | yes | yes | yes | yes |
//! | ownership: a taken name, Service Catalog | yes | yes | yes | yes | |
//! | `stack.preventReplacement` | | another template | yes | | |
//! | termination protection | | | yes | yes | |
//! | access settings that the coordinators reject | | | yes | | |
//! | secrets and uploads that only the old cluster has | | | yes | | |
//! | rules of other security groups, policies that others attached | | | a warning | yes | |
//! | the plan's errors, and preflight | yes | yes | of the new cluster | | |
//! | [files changed since a saved plan](PlannedFiles) | yes | yes | yes | | |
//! | the [request](request), compared with the live stack | | yes | | | |

mod attached_policies;
mod blockers;
pub(super) mod comparison;
mod deleted_secrets;
mod files;
mod launches;
mod old_cluster;
mod protection;
mod referenced_groups;
mod rejected_access;
pub(super) mod request;
mod shortened;
mod successor;
mod unplanned;

use starburst_schema::codes::input::{OBJECT_MISSING, REFERENCE_UNUSABLE};
use starburst_schema::codes::refused::NAME_TAKEN;
use starburst_schema::fields::REGION;
use starburst_schema::fields::stack::NAME;

pub(super) use self::blockers::blockers;
pub use self::files::PlannedFiles;
pub use self::protection::unchecked_replacement;
pub use self::successor::Successor;
use super::api::{CheckRequest, Context, Plan, Prior, Replaces, Requester, Settings, StackNaming};
use super::inputs::effective::Inputs;
use super::inputs::parameters::inputs_of;
use super::live::account;
use super::live::interruption::unless_cancelled;
use super::observe::facts::Facts;
use super::observe::provisioned_product::{self, Action};
use super::observe::read::existing_stack;
use super::plan::plan;
use super::preflight::preflight;
use super::request::assets::Upload;
use super::request::builder::RequestBuilder;
use super::validate::check::check;
use crate::failure::{Advice, Failure, Severity, Violation};
use crate::path::Path;
use crate::ports::{Ports, Stack};
use crate::value::Value;

/// Applies the guards that need no AWS call.
///
/// # Errors
/// All errors of the plan, and a forbidden switch of template.
pub fn offline(inputs: &Inputs, plan: &Plan) -> Result<(), Failure> {
    refuse(plan.violations.iter().cloned().chain(protection::of_template_switch(inputs, plan)))
}

/// Admits a create, and returns what it read from AWS.
pub(super) async fn create(context: Context<'_>, inputs: &Inputs, plan: &Plan) -> Result<Facts, Failure> {
    let read = async {
        allowed_account(context.ports, context.settings).await?;
        preflight(context, None, inputs, plan).await
    };
    let facts = with_plan(inputs, plan, read.await)?;
    // If a stack has the name, the create can only succeed as part of a replacement.
    let Some(stack) = &facts.maybe_replaced else { return Ok(facts) };
    let mut before = inputs_of(stack);
    before.set(&NAME, Value::text(stack.name.as_str()));
    let mut errors = old_stack(context.ports, stack, &before, inputs, &[]).await?;
    errors.extend(missing_resources(&facts));
    if !errors.is_empty() {
        let taken = facts.warnings.iter().filter(|warning| *warning.code == NAME_TAKEN);
        refuse(taken.map(|taken| Violation { severity: Severity::Error, ..taken.clone() }).chain(errors))?;
    }
    Ok(facts)
}

/// Checks that these credentials may update the cluster. This comes before the reads that complete the plan.
pub(super) async fn may_update(context: Context<'_>, prior: &Prior) -> Result<(), Failure> {
    may_change(context, prior, Action::Update).await
}

/// Admits an update with its final plan, after [`may_update`], and returns what it read from AWS.
pub(super) async fn update(
    context: Context<'_>,
    prior: &Prior,
    inputs: &Inputs,
    plan: &Plan,
) -> Result<Facts, Failure> {
    with_plan(inputs, plan, preflight(context, Some(prior), inputs, plan).await)
}

/// Reports the violations of the plan together with those of the checks in AWS, so that neither hides the other.
pub(super) fn with_plan(inputs: &Inputs, plan: &Plan, read: Result<Facts, Failure>) -> Result<Facts, Failure> {
    match (offline(inputs, plan), read) {
        (Ok(()), read) => read.map_err(|failure| failure.with_findings(plan.violations.iter().cloned())),
        (Err(refused), Ok(facts)) => Err(refused.with_findings(facts.warnings)),
        (Err(refused), Err(failure)) => Err(refused.with_findings(failure.violations)),
    }
}

/// Admits a replacement in either order: the old cluster may be deleted, and the new one passes every check whose
/// inputs are known. Returns what it read about the new cluster.
pub(super) async fn replacement(
    context: Context<'_>,
    prior: &Prior,
    inputs: &Inputs,
    change: &Plan,
) -> Result<Facts, Failure> {
    // Only the input moves a cluster, never the region of a shell or a profile.
    if !inputs.is_written(&REGION) {
        account::same_region(context.ports, &prior.id)?;
    }
    may_change(context, prior, Action::Delete).await?;
    let mut errors = old_cluster::lost_uploads(&prior.inputs, inputs);
    if let Some(stack) = existing_stack(context.prior_ports, &prior.id).await? {
        errors.extend(old_stack(context.prior_ports, &stack, &prior.inputs, inputs, &change.replace).await?);
    }
    let requester = Requester { replaces: Replaces::Only([prior.id.clone()].into()), ..context.requester.clone() };
    match new_cluster(Context { requester: &requester, ..context }, inputs).await {
        Ok(facts) => refuse(errors.into_iter().chain(facts.warnings.clone())).map(|()| facts),
        Err(failure) if errors.is_empty() => Err(failure),
        Err(failure) => Err(Failure::invalid(errors).with_findings(failure.violations)),
    }
}

/// Returns the reasons not to replace a stack that has the inputs `before`.
async fn old_stack(
    ports: Ports<'_>,
    stack: &Stack,
    before: &Inputs,
    inputs: &Inputs,
    causes: &[Path],
) -> Result<Vec<Violation>, Failure> {
    let mut errors = protection::of_replacement(stack, before, inputs, causes);
    errors.extend(rejected_access::of_replacement(ports, stack, before, inputs).await?);
    errors.extend(old_cluster::lost_secrets(ports, stack, before, inputs).await?);
    Ok(errors)
}

/// Checks the inputs as those of a new cluster, which keeps no value of the old one.
async fn new_cluster(context: Context<'_>, inputs: &Inputs) -> Result<Facts, Failure> {
    let request = CheckRequest { requester: context.requester, inputs, prior: None, naming: &StackNaming::Required };
    refuse(check(&request).violations)?;
    let plan = plan(None, inputs);
    let facts = create(context, inputs, &plan).await?;
    refuse(missing_resources(&facts))?;
    if !inputs.has_unknown() {
        RequestBuilder { context, prior: None, inputs, plan: &plan, facts: &facts, scaled: None }
            .build(Upload::No)
            .await?;
    }
    Ok(facts)
}

/// Returns the missing secrets, keys and files as errors. A create only warns of them, because the same apply may still
/// create them, but a replacement cannot be rolled back.
fn missing_resources(facts: &Facts) -> Vec<Violation> {
    let missing =
        facts.warnings.iter().filter(|warning| [&REFERENCE_UNUSABLE, &OBJECT_MISSING].contains(&warning.code));
    let error = |warning: Violation| Violation {
        severity: Severity::Error,
        instead: warning.instead.text("; if this program creates it, ").command(Advice::ApplyDependencies),
        ..warning
    };
    missing.cloned().map(error).collect()
}

/// Admits a delete. CloudFormation enforces termination protection too, but uploads and retained groups go first.
pub(super) async fn delete(context: Context<'_>, prior: &Prior) -> Result<(), Failure> {
    may_change(context, prior, Action::Delete).await?;
    let Some(stack) = existing_stack(context.prior_ports, &prior.id).await? else { return Ok(()) };
    protection::of_delete(&stack)?;
    blockers::refuse(context.prior_ports, prior).await
}

/// Admits an import. The read then compares the stack's account and region, as it does in a refresh.
///
/// # Errors
/// The provider's settings do not allow the account.
pub async fn import(ports: Ports<'_>, settings: &Settings) -> Result<(), Failure> {
    unless_cancelled(ports, allowed_account(ports, settings)).await
}

async fn allowed_account(ports: Ports<'_>, settings: &Settings) -> Result<(), Failure> {
    let allows_any = settings.allowed_accounts.is_empty() && settings.forbidden_accounts.is_empty();
    if allows_any { Ok(()) } else { account::same_account(ports, settings, None).await }
}

async fn may_change(context: Context<'_>, prior: &Prior, action: Action) -> Result<(), Failure> {
    account::same_region(context.prior_ports, &prior.id)?;
    account::same_account(context.prior_ports, context.settings, Some(&prior.id)).await?;
    provisioned_product::refuse(&prior.id, action)
}

/// Fails if any of these violations is an error.
fn refuse(violations: impl IntoIterator<Item = Violation>) -> Result<(), Failure> {
    let (errors, warnings): (Vec<_>, Vec<_>) = violations.into_iter().partition(|one| one.severity == Severity::Error);
    if errors.is_empty() { Ok(()) } else { Err(Failure::invalid(errors).with_findings(warnings)) }
}
