//! Checks that need to read from AWS. They run in previews and again before the first mutating call, use only
//! read-only calls, and report all violations together.

mod access;
mod alluxio_reads;
mod aws_catalogs;
mod bucket_policy;
mod catalog_names;
mod catalog_permissions;
mod configuration;
mod contents;
mod custom_template;
#[cfg(test)]
mod custom_template_tests;
mod deleted_groups;
mod duration;
#[cfg(test)]
mod duration_tests;
mod encryption;
mod files;
pub(super) mod folders;
mod groups_file;
mod handover;
mod heap;
mod identity_providers;
mod ignored_lines;
mod incomplete_catalogs;
mod inline_properties;
mod jvm_options;
mod known_bugs;
mod nat;
mod network;
mod node_paths;
mod nodes;
mod objects;
mod other_clusters;
mod other_files;
mod outbound;
pub mod planned_resources;
mod policy_size;
mod preload;
mod presto_settings;
mod prestodb_catalogs;
mod property_values;
mod proxy;
mod quotas;
mod reads;
mod references;
mod regions;
mod related_properties;
mod removed;
mod replaced;
mod s3_settings;
mod scope;
mod server_config;
mod shared_properties;
mod single_machine;
mod snapshots;
mod storage;
mod tags;
mod text_values;
mod user_data;
mod variables;
mod worker_capacity;

#[cfg(test)]
mod fake_aws;
mod launch_template_versions;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use starburst_schema::Field;
use starburst_schema::codes::input::TYPE_NOT_OFFERED;
use starburst_schema::codes::refused::NAME_TAKEN;
use starburst_schema::fields::{alluxio, presto, settings, stack};

use self::folders::Folders;
use self::reads::Readings;
use self::scope::Scope;
use super::api::{Context, Plan, Prior, Replaces, Requester, Settings};
use super::inputs::access::{CERTIFICATES, CONTROLS, LOGINS};
use super::inputs::marks;
use super::plan::{endpoints, engine};
use super::request::{assets, derive, pending};
use super::validate::{Violations, local_fields};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::ownership::{OWNER_TAG, owner_tag};
use crate::cluster::inputs::uploads;
use crate::cluster::observe::facts::Facts;
use crate::cluster::observe::live_stack::LiveStack;
use crate::cluster::observe::{public_address, shared_endpoints};
use crate::cluster::request::inline_policies::predicted_stack;
use crate::cluster::workers::capacity;
use crate::failure::{Advice, Client, Failure, Message, Severity, Violation};
use crate::path::Path;
use crate::ports::{Ports, Stack};
use crate::stack::Goal;
use crate::stack::status::StackStatus;
use crate::stack::table::{self, Decision};
use crate::template::{Engine, Feature};

/// The change being checked and the data read for it.
struct Case<'a> {
    prior: Option<&'a Prior>,
    inputs: &'a Inputs,
    plan: &'a Plan,
    /// The plan's engine, or the release that a new cluster finds in its mirror.
    engine: Option<Engine>,
    region: String,
    partition: String,
    read: &'a Readings,
    folders: Folders,
}

impl Case<'_> {
    /// Returns whether the nodes get another release of Trino, another cache, other guards, other security inputs or
    /// another version of the template.
    fn nodes_differ(&self) -> bool {
        self.plan.changes_engine
            || self.plan.touches(&alluxio::MODE)
            || self.plan.touches(&presto::DISABLED_GUARDS)
            || LOGINS.iter().chain(&CONTROLS).chain(&CERTIFICATES).any(|field| self.switches(field))
            || self.plan.touches(&presto::INTERNAL_TLS)
            || settings::FIELDS.iter().any(|field| self.plan.touches(field))
            || self.plan.template.other_version().is_some()
    }

    /// Returns the release that nodes install, if the engine is known to be Trino.
    fn release(&self) -> Option<u32> {
        self.engine?.trino_release()
    }

    /// Returns whether a bootstrap script runs. It may still correct or add files, so their mistakes are only warnings.
    fn has_script(&self) -> bool {
        self.inputs.is_written(&presto::BOOTSTRAP_SCRIPT)
    }

    /// Returns whether the engine has not yet run with this value.
    fn is_new(&self, path: &Path) -> bool {
        self.plan.changes_engine || self.changes(path)
    }

    /// Returns whether a value differs from that of the running cluster. An archive also changes with its checksum.
    fn changes(&self, path: &Path) -> bool {
        let differs = |path: &Path| {
            self.prior.is_none_or(|prior| prior.inputs.at(path).exposed() != self.inputs.at(path).exposed())
        };
        differs(path) || folders::checksum_field(path).is_some_and(|field| differs(&Path::from(field)))
    }

    /// Returns whether an input is added or removed.
    fn switches(&self, field: &Field) -> bool {
        self.prior.is_some_and(|prior| prior.inputs.is_written(field) != self.inputs.is_written(field))
    }

    /// Returns the stack that these inputs would create.
    fn stack(&self, inputs: &Inputs) -> Stack {
        predicted_stack(inputs, self.derived(inputs), &self.partition, &self.region)
    }

    /// Returns the derived parameters. Local files get placeholder names of the right length, which suffices here.
    fn derived(&self, inputs: &Inputs) -> BTreeMap<String, String> {
        let (bucket, prefix) = (uploads::bucket(inputs).unwrap_or_default(), uploads::prefix(inputs));
        let uploaded = local_fields(inputs)
            .map(|field| (Path::from(field), format!("s3://{bucket}/{}", assets::key_of(&prefix, field, &[]))));
        derive::derive(&derive::DeriveContext {
            uploaded: &uploaded.collect(),
            ..derive::DeriveContext::new(self.prior, inputs, self.plan, &self.read.facts, &self.region, &self.partition)
        })
    }
}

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
    let has_other_endpoints = plan.template.other_version().is_some() && endpoints::differ_by_version(inputs);
    let scope = Scope {
        network: scope.network || has_other_endpoints,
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
    let current = plan.template.versions().and_then(|(number, _)| crate::template::version(number));
    if let Some(version) = current.filter(|version| Feature::BlueGreen.is_in(version.number)) {
        read.facts.stack = read.facts.live.as_ref().map(|live| live.stack.clone());
        read.facts.stack.iter_mut().for_each(|stack| version.add_left_out(&mut stack.parameters));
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
        // Emulators have no catalog of images, and no default key.
        if !settings.basic_resources {
            nodes::newest_images(&case, &mut found);
            encryption::of_volumes(ports, &case, &mut found).await;
        }
        encryption::of_exchange(&case, &mut found);
        access::rules(&case, &mut found);
        policy_size::rules(&case, &mut found);
        removed::of_catalogs(&case, &mut found);
        presto_settings::of_catalogs(&case, &mut found);
        s3_settings::of_catalogs(&case, &mut found);
        catalog_permissions::rules(&case, &mut found);
        aws_catalogs::of_inputs(&case, &mut found);
        incomplete_catalogs::of_inputs(&case, &mut found);
        node_paths::of_catalogs(&case, &mut found);
        identity_providers::rules(&case, &mut found);
        inline_properties::rules(&case, &mut found);
        property_values::rules(ports, &case, &mut found).await;
        quotas::rules(&case, &mut found);
        user_data::rules(&case, &mut found);
        references::rules(context, &case, &mut found).await;
        other_clusters::rules(ports, &case, requester, &mut found).await;
        nat::rules(ports, &case, &mut found).await;
        known_bugs::rules(&case, &mut found);
        prestodb_catalogs::rules(ports, &case, &mut found).await;
        alluxio_reads::of_catalogs(&case, &mut found);
        duration::of_boot(&case, &mut found);
        proxy::ports(&case, &mut found);
        deleted_groups::rules(&case, &mut found);
        handover::rules(ports, &case, &mut found).await;
        objects::rules(ports, &case, &mut found).await;
        preload::rules(ports, &case, &mut found).await;
        tags::of_services(settings, inputs, &mut found);
    }
    let folder_threads = worker_capacity::rules(ports, &case, &mut found).await;
    let restores = snapshots::rules(ports, &case, &mut found).await?;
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
    let (errors, warnings): (Vec<_>, Vec<_>) = marks::hidden(inputs, found.into_sorted())
        .into_iter()
        .map(|violation| lenient(settings, violation))
        .partition(is_error);
    if !errors.is_empty() {
        return Err(Failure::invalid(errors));
    }
    let mut facts = read.facts;
    // A stack with another owner was rejected above.
    facts.maybe_replaced = read.existing_stack.clone().filter(|_| warnings.iter().any(|one| *one.code == NAME_TAKEN));
    facts.leftover_status = read.existing_stack.as_ref().map(|existing_stack| existing_stack.status.clone());
    facts.leftover_stack_id = read.existing_stack.map(|existing_stack| existing_stack.id);
    facts.deleted_endpoints = deleted_endpoints;
    facts.custom_template = template;
    facts.restores = restores;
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
