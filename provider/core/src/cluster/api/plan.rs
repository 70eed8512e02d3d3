//! The plan of a change.

use std::collections::BTreeSet;

use starburst_schema::{DERIVED, Effect, FIELDS, Field, Role};

use super::notes::Notes;
use crate::cluster::api::node_times::Estimate;
use crate::cluster::inputs::cache::CacheMode;
use crate::failure::{Message, Violation};
use crate::old_stacks::features::Feature;
use crate::old_stacks::versions;
use crate::path::Path;
use crate::template::{self, Engine};
use crate::value::Value;

/// One field that changes.
#[derive(Debug, Clone, PartialEq)]
pub struct Change {
    /// Path of the field.
    pub path: Path,
    /// Effective value before; `Null` for none.
    pub before: Value,
    /// Effective value after; `Null` for none.
    pub after: Value,
    /// The effect of the change on the cluster.
    pub effect: Effect,
}

/// A rolling update: the nodes of one role are replaced in batches.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Roll {
    /// Role of the replaced nodes.
    pub role: Role,
    /// Number of nodes replaced, not counting nodes that the same change adds.
    pub nodes: u32,
    /// Number of nodes replaced at once.
    pub batch_size: u32,
    /// Number of batches.
    pub batches: u32,
    /// Minimum number of nodes in service.
    pub floor: u32,
    /// Maximum group size during the update.
    pub largest: u32,
    /// How long it takes.
    pub duration: Estimate,
    /// The changed inputs that cause the rolling update; empty if the repair of drift does.
    pub because: Vec<Path>,
}

/// The effects of a change, computed once and used by previews, diffs and the apply.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Plan {
    /// Fields whose effective value changes, in field table order.
    pub changes: Vec<Change>,
    /// Work that the update must do even if no field changes.
    pub pending: BTreeSet<Pending>,
    /// What makes the update upgrade the bundled template, unless the program asks for that.
    pub upgrade_cause: Option<Message>,
    /// Paths that force a new stack.
    pub replace: Vec<Path>,
    /// The reason why a replacement must delete the old stack first; `None` if both can exist together.
    pub replacement_conflict: Option<&'static str>,
    /// Rolling updates, in start order.
    pub rolls: Vec<Roll>,
    /// Rolling updates of the separate stack update that repairs drift.
    pub repair_rolls: Vec<Roll>,
    /// Paths that force a restart of the whole cluster.
    pub restart: Vec<Path>,
    /// Paths that cause a blue/green update. It takes the place of a restart and of the rolling updates of coordinators
    /// and workers.
    pub blue_green: Vec<Path>,
    /// The number of workers after the operation: the live one if it was read, else the program's.
    pub workers: u32,
    /// Names of outputs that the change can alter.
    pub unknown_outputs: BTreeSet<String>,
    /// Names of outputs that it cannot alter.
    pub stable_outputs: BTreeSet<String>,
    /// Notes for the preview.
    pub notes: Notes,
    /// Errors and warnings caused by the change itself. A preview adds the warnings of preflight.
    pub violations: Vec<Violation>,
    /// The template of the stack.
    pub template: TemplateChange,
    /// The query engine after the change; `None` if an input is unknown or the archive was renamed. The release of a new
    /// cluster can still depend on its package mirror, which preflight reads.
    pub engine: Option<Engine>,
    /// Whether an update installs another engine or release.
    pub changes_engine: bool,
    /// The cache mode after the change; `None` if it depends on an unknown input, or a custom template decides it.
    pub cache_mode: Option<CacheMode>,
}

/// A difference between the program and the cluster that no input shows.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Pending {
    /// The access list was edited, or the coordinators rejected part of it. The update rewrites it.
    AccessList,
    /// The list of catalogs was edited. The update writes it again.
    CatalogList,
    /// The coordinators rejected a catalog. The update checks their reports again.
    RefusedCatalog,
    /// All ports are still open between the nodes. The update closes them once the old nodes are gone.
    Isolation,
    /// The groups of another generation still exist. The update waits until they are deleted.
    OtherGeneration,
    /// Resources or uploads were changed or deleted. The update repairs them.
    Drift,
    /// A shared IAM policy or the DNS record was deleted. The update writes them again.
    Rewrite,
    /// A resource that cannot be recreated was deleted. The update fails, which an empty plan could not.
    Loss,
}

impl Pending {
    /// Returns the top-level input that it belongs to.
    #[must_use]
    pub const fn section(self) -> &'static str {
        match self {
            Self::AccessList => "presto",
            Self::CatalogList | Self::RefusedCatalog => "catalogs",
            Self::Isolation => "network",
            Self::OtherGeneration => "ec2",
            Self::Drift | Self::Rewrite | Self::Loss => "stack",
        }
    }
}

/// The template that a stack is deployed from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StackTemplate {
    /// A version of the bundled template; 0 if the private state does not record it.
    Bundled(u32),
    /// A template supplied by the user.
    Custom,
}

/// The templates of a stack before and after an operation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TemplateChange {
    /// The current template; `None` for a new stack.
    pub before: Option<StackTemplate>,
    /// The template after the operation.
    pub after: StackTemplate,
    /// Whether the custom template is the one that the stack already has.
    pub is_current: bool,
}

impl Default for TemplateChange {
    fn default() -> Self {
        Self { before: None, after: StackTemplate::Bundled(template::VERSION), is_current: false }
    }
}

impl TemplateChange {
    /// Returns the version of the bundled template that the stack gets; 0 for a custom template.
    #[must_use]
    pub const fn next_version(&self) -> u32 {
        match self.after {
            StackTemplate::Bundled(version) => version,
            StackTemplate::Custom => 0,
        }
    }

    /// Returns whether the stack keeps an earlier version of the bundled template.
    #[must_use]
    pub const fn stays_old(&self) -> bool {
        versions::is_old(self.next_version())
    }

    /// Returns whether the stack has the bundled template after the operation.
    #[must_use]
    pub fn is_bundled(&self) -> bool {
        !self.is_custom()
    }

    /// Returns whether the operation upgrades from a version without a feature to one that has it.
    #[must_use]
    pub fn adds(&self, feature: Feature) -> bool {
        self.versions().is_some_and(|(before, after)| !feature.is_in(before) && feature.is_in(after))
    }

    /// Returns whether the stack uses a custom template after the operation.
    #[must_use]
    pub fn is_custom(&self) -> bool {
        self.after == StackTemplate::Custom
    }
    /// Returns whether the stack switches from a custom template to the bundled one.
    #[must_use]
    pub fn leaves_custom(&self) -> bool {
        self.before == Some(StackTemplate::Custom) && !self.is_custom()
    }
    /// Returns whether either template is custom. The effect on nodes then depends on its update policies, which a
    /// preview reads.
    #[must_use]
    pub fn involves_custom(&self) -> bool {
        self.is_custom() || self.leaves_custom()
    }
    /// Returns whether the stack switches between the bundled and a custom template, in either direction. All resources
    /// of the new template are created and all of the old one are deleted.
    #[must_use]
    pub fn switches_kind(&self) -> bool {
        let arrives = self.is_custom() && !self.is_current && matches!(self.before, Some(StackTemplate::Bundled(_)));
        arrives || self.leaves_custom()
    }
    /// Returns the versions before and after, if both templates are bundled and their versions are known.
    #[must_use]
    pub fn versions(&self) -> Option<(u32, u32)> {
        match (self.before, self.after) {
            (Some(StackTemplate::Bundled(before)), StackTemplate::Bundled(after)) if before > 0 => {
                Some((before, after))
            }
            _ => None,
        }
    }
    /// Returns [`Self::versions`] if the two differ.
    #[must_use]
    pub fn other_version(&self) -> Option<(u32, u32)> {
        self.versions().filter(|(before, after)| before != after)
    }
}

impl Plan {
    /// Returns whether nothing but a repair upgrades the bundled template.
    #[must_use]
    pub fn upgrades_for_repair(&self) -> bool {
        let is_version =
            |change: &Change| change.path == Path::from(&starburst_schema::fields::stack::TEMPLATE_VERSION);
        self.upgrade_cause.is_some()
            && self.changes.iter().all(|one| is_version(one) || one.effect == Effect::Operational)
    }

    /// Returns whether anything changes.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.changes.is_empty() && self.pending.is_empty()
    }
    /// Returns whether the stack itself has to be updated or replaced.
    #[must_use]
    pub fn touches_stack(&self) -> bool {
        self.changes_parameters() || self.pending.contains(&Pending::Drift)
    }
    /// Like [`Self::touches_stack`], without the repair of drift.
    #[must_use]
    pub fn changes_parameters(&self) -> bool {
        let sends = |pending: &Pending| {
            matches!(pending, Pending::AccessList | Pending::CatalogList | Pending::Isolation | Pending::Rewrite)
        };
        self.changes_stack_inputs() || self.pending.iter().any(sends)
    }
    /// Returns whether a change of any input reaches the stack.
    #[must_use]
    pub fn changes_stack_inputs(&self) -> bool {
        self.changes.iter().any(|change| change.effect != Effect::Operational)
    }
    /// Returns whether a change of this field reaches the stack.
    #[must_use]
    pub fn touches(&self, field: &Field) -> bool {
        let path = Path::from(field);
        self.changes.iter().any(|change| change.path == path && change.effect != Effect::Operational)
    }

    /// Returns whether one of these fields changes, or an entry in it.
    #[must_use]
    pub fn changes_any(&self, fields: &[&Field]) -> bool {
        self.changes.iter().any(|change| fields.iter().any(|field| change.path.is_within(field.path)))
    }

    /// Returns the parameters of the bundled template that carry a changed input, or are derived from one.
    #[must_use]
    pub fn changed_parameters(&self) -> Vec<&'static str> {
        let changed = Vec::from_iter(FIELDS.iter().filter(|field| self.touches(field)));
        let derived = DERIVED.iter().filter(|row| changed.iter().any(|field| row.is_from(field.path)));
        changed.iter().filter_map(|field| Some(field.parameter?.name)).chain(derived.map(|row| row.name)).collect()
    }

    /// Returns whether CloudFormation replaces the workers.
    #[must_use]
    pub fn replaces_workers(&self) -> bool {
        self.replaces(Role::Worker)
    }

    /// Returns whether CloudFormation replaces the nodes of a role.
    #[must_use]
    pub fn replaces(&self, role: Role) -> bool {
        let replaces_both = !self.restart.is_empty() || self.is_blue_green();
        replaces_both && matches!(role, Role::Coordinator | Role::Worker)
            || self.rolls.iter().any(|roll| roll.role == role)
    }

    /// Returns whether the update replaces any node.
    #[must_use]
    pub fn replaces_nodes(&self) -> bool {
        !self.rolls.is_empty() || self.replaces_workers()
    }

    /// Returns whether a new generation of coordinators and workers takes over.
    #[must_use]
    pub const fn is_blue_green(&self) -> bool {
        !self.blue_green.is_empty()
    }
}
