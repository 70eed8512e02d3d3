//! Checks that need to read from AWS. They run in previews and again before the first mutating call, use only
//! read-only calls, and report all violations together.

mod account;
mod case;
mod configuration;
mod custom_template;
pub(super) mod folders;
pub mod planned_resources;
mod reads;
mod scope;

#[cfg(test)]
mod custom_template_tests;
#[cfg(test)]
mod fake_aws;
#[cfg(test)]
mod tests;

use starburst_schema::codes::input::TYPE_NOT_OFFERED;
use starburst_schema::codes::refused::NAME_TAKEN;
use starburst_schema::fields::stack;

use self::account::{
    duration, encryption, launch_template_versions, network, nodes, objects, preload, regions, replaced, snapshots,
    storage, tags,
};
use self::case::Case;
use self::configuration::{files, property_values, shared_metastores, worker_capacity};
use self::folders::Folders;
use self::scope::Scope;
use super::api::{Context, Plan, Prior, Replaces, Requester, Settings};
use super::inputs::marks;
use super::plan::{endpoints, engine};
use super::request::pending;
use super::validate::Violations;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::ownership::{OWNER_TAG, owner_tag};
use crate::cluster::observe::facts::Facts;
use crate::cluster::observe::live_stack::LiveStack;
use crate::cluster::observe::{public_address, shared_endpoints};
use crate::cluster::workers::capacity;
use crate::failure::{Advice, Client, Failure, Message, Severity, Violation};
use crate::old_stacks::features::Feature;
use crate::old_stacks::versions;
use crate::path::Path;
use crate::ports::{Ports, Stack};
use crate::stack::Goal;
use crate::stack::status::StackStatus;
use crate::stack::table::{self, Decision};

/// Runs the checks that need AWS and returns the data read. A create reads everything; an update reads only what the
/// changed inputs need.
///
/// # Errors
/// All violations together ([`crate::failure::FailureKind::Invalid`]), or a failed AWS call. A denied read is not an
/// error: [`Facts::warnings`] lists the checks that were skipped.
pub async fn preflight(
    context: Context<'_>,
    prior: Option<&Prior>,
    inputs: &Inputs,
    plan: &Plan,
) -> Result<Facts, Failure> {
    let Context { ports, requester, settings, timeout, .. } = context;
    let is_custom = plan.template.is_custom();
    // Switching from a custom template to the bundled one needs the same reads as a new cluster.
    let scope = Scope { name: prior.is_none(), ..Scope::of(plan, prior.is_none() || plan.template.leaves_custom()) };
    let is_upgrade = plan.template.other_version().is_some();
    let has_other_endpoints = is_upgrade && endpoints::differ_by_version(inputs);
    let scope = Scope {
        network: scope.network || has_other_endpoints,
        groups: scope.groups || is_upgrade || plan.changes_engine,
        mount: scope.mount || is_upgrade,
        assets: scope.assets || is_upgrade,
        types: scope.types
            || preload::is_due(inputs, plan)
            || capacity::may_change(inputs, plan)
            || property_values::needs_types(inputs, plan),
        ..scope
    };
    let scope = if is_custom { scope.for_custom_template() } else { scope };
    let mut read = reads::read(ports, inputs, scope).await?;
    match prior {
        None => replaced::release(ports, requester, inputs, &mut read).await?,
        Some(prior) => read.facts.live = LiveStack::read(ports, &prior.id).await?,
    }
    if let Some((version, _)) = plan.template.versions().filter(|(own, _)| Feature::BlueGreen.is_in(*own)) {
        read.facts.stack = read.facts.live.as_ref().map(|live| live.stack.clone());
        read.facts.stack.iter_mut().for_each(|stack| versions::add_omitted(version, &mut stack.parameters));
    }
    if let Some(live) = read.facts.live.as_ref().filter(|live| public_address::may_be_added(&live.stack, inputs, plan))
    {
        read.facts.public_interface =
            public_address::interface(ports, &live.stack, plan.template.next_version()).await?;
    }
    let mut found = Violations::default();
    if !is_custom {
        read.facts.mirror = objects::read_mirror(ports, inputs, plan, &mut found).await;
    }
    if let Some(existing_stack) = &read.existing_stack
        && !requester.replaces.names(&existing_stack.id)
        && pending::is_unconfirmed(ports, inputs, requester, existing_stack).await
    {
        read.facts.unconfirmed = Some(existing_stack.clone());
    }
    let case = Case {
        prior,
        inputs,
        plan,
        engine: read
            .facts
            .mirror
            .as_ref()
            .map_or(plan.engine, |mirror| engine::resolve(prior, inputs, &plan.template, Some(mirror))),
        region: ports.identity.region(),
        partition: ports.identity.partition(),
        read: &read,
        folders: Folders::default(),
    };
    network::rules(&case, scope, &mut found);
    if !is_custom {
        nodes::rules(&case, &mut found);
    }
    // The resize of an old stack leaves the rest as it is.
    if !is_custom && !plan.template.stays_old() {
        account::of_bundled_template(context, &case, &mut found).await;
        configuration::of_inputs(ports, &case, &mut found).await;
        shared_metastores::rules(ports, &case, &mut found).await?;
    }
    let folder_threads = worker_capacity::rules(ports, &case, &mut found).await;
    let (restores, snapshot_sizes) = snapshots::rules(ports, &case, &mut found).await?;
    regions::rules(&case, &mut found);
    storage::rules(&case, &mut found);
    encryption::of_buckets(ports, &case, scope, &mut found).await;
    duration::rules(&case, ports, timeout, &mut found);
    tags::count(settings, inputs, &mut found);
    name(&case, requester, &mut found);
    let template = custom_template::rules(ports, &case, &mut found).await?;
    let before = custom_template::exchange(ports, &case, template.as_ref(), &mut found).await?;
    if !is_custom {
        launch_template_versions::rules(ports, &case, &mut found).await?;
    }
    if scope.assets || case.nodes_differ() {
        files::rules(ports, &case, &mut found).await?;
    }
    let mut deleted_endpoints = Vec::new();
    if let Some(prior) = prior.filter(|_| scope.network && !is_custom) {
        let kept = endpoints::created_services(case.derived(inputs).get(endpoints::PARAMETER));
        deleted_endpoints = endpoints::created_services(prior.private_state.derived.get(endpoints::PARAMETER));
        if endpoints::are_known(inputs) {
            deleted_endpoints.retain(|service| !kept.contains(service));
            shared_endpoints::of_change(ports, prior, &kept)
                .await?
                .into_iter()
                .for_each(|violation| found.push(violation));
        }
    }
    let former = prior.map(|prior| marks::secret_texts(&prior.inputs)).unwrap_or_default();
    let hidden = |violations| marks::without(&former, marks::hidden(inputs, violations));
    let (errors, warnings): (Vec<_>, Vec<_>) = hidden(files::once_per_folder(inputs, found.into_sorted()))
        .into_iter()
        .map(|violation| lenient(settings, violation))
        .partition(is_error);
    let mut facts = read.facts;
    facts.warnings = hidden(facts.warnings);
    if !errors.is_empty() {
        return Err(Failure::invalid(errors).with_findings(facts.warnings.into_iter().chain(warnings)));
    }
    // A stack with another owner was rejected above.
    facts.maybe_replaced = read.existing_stack.clone().filter(|_| warnings.iter().any(|one| *one.code == NAME_TAKEN));
    facts.leftover_status = read.existing_stack.as_ref().map(|existing_stack| existing_stack.status.clone());
    facts.leftover_stack_id = read.existing_stack.map(|existing_stack| existing_stack.id);
    facts.deleted_endpoints = deleted_endpoints;
    facts.custom_template = template;
    facts.restores = restores;
    facts.snapshot_sizes = snapshot_sizes;
    facts.folder_threads = folder_threads;
    facts.before = before;
    facts.warnings.extend(warnings);
    Ok(facts)
}

/// Reads only the instance types and images of the inputs.
///
/// # Errors
/// An AWS call failed.
pub async fn read_images(ports: Ports<'_>, inputs: &Inputs) -> Result<Facts, Failure> {
    Ok(reads::read(ports, inputs, Scope { types: true, images: true, ..Scope::default() }).await?.facts)
}

fn is_error(violation: &Violation) -> bool {
    violation.severity == Severity::Error
}

/// Downgrades "instance type not offered" to a warning on emulators: those that lack resource types also lack a
/// catalog of instance types.
fn lenient(settings: &Settings, mut violation: Violation) -> Violation {
    if settings.basic_resources && *violation.code == TYPE_NOT_OFFERED {
        violation.severity = Severity::Warning;
    }
    violation
}

/// Rejects a stack name that is taken. Some stacks with the same owner are exempt: one that is being created or is
/// unconfirmed may come from a killed run, and an empty one is replaced.
fn name(case: &Case<'_>, requester: &Requester, found: &mut Violations) {
    let (Some(existing_stack), None) = (&case.read.existing_stack, &case.read.facts.unconfirmed) else { return };
    // The replaced stack is deleted first, whoever owns it: an imported cluster keeps its former owner's tag until its
    // first update.
    if requester.replaces.names(&existing_stack.id) {
        return;
    }
    if existing_stack.tags.get(OWNER_TAG).is_some_and(|owner| *owner == owner_tag(&requester.owner)) {
        let status = StackStatus::from(existing_stack.status.as_str());
        if table::decide(&status, Goal::Create) == Decision::NameTaken {
            name_with_same_owner(existing_stack, requester, found);
        }
        return;
    }
    let message = Message::new(format!(
        "a stack {} exists and is not managed by this resource ({})",
        existing_stack.name, existing_stack.id
    ));
    let instead = Message::new("use another name, or import the stack with ")
        .command(Advice::Import(existing_stack.name.clone()))
        .text("; for a renamed or moved resource, ")
        .command(Advice::Rename);
    found.error_at(&NAME_TAKEN, Path::from(&stack::NAME), message, instead);
}

/// Rejects the name of a completed stack with the same owner, unless this create replaces it. If the client does not
/// indicate that, the preview warns and the create itself fails.
fn name_with_same_owner(existing_stack: &Stack, requester: &Requester, found: &mut Violations) {
    let path = Path::from(&stack::NAME);
    let exists = format!(
        "a stack {} exists already ({}, {}) and has the same owner as this resource",
        existing_stack.name, existing_stack.id, existing_stack.status
    );
    let retained = if requester.client == Client::Pulumi {
        "\n  - if `retainOnDelete` has kept the old cluster, use another name, or undo the change to manage it again"
    } else {
        ""
    };
    let instead = Message::new("do one of these:\n  - for a second cluster, use another name\n  - for a replacement, ")
        .command(Advice::DeleteFirst)
        .text(retained)
        .text("\n  - for a renamed or moved resource, ")
        .command(Advice::Rename)
        .text("\n  - if an earlier run was interrupted or the state was lost, import the cluster: ")
        .command(Advice::Import(existing_stack.id.clone()));
    match &requester.replaces {
        Replaces::Only(_) => found.error_at(&NAME_TAKEN, path, Message::new(exists), instead),
        Replaces::Unknown => {
            let message = Message::new(format!("{exists}: the create fails unless this run deletes that stack first"));
            found.warn_at(&NAME_TAKEN, path, message, instead);
        }
    }
}
