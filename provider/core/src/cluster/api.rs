//! The types that cross the border between the resource and the front ends.

use std::collections::{BTreeMap, BTreeSet};

use starburst_schema::{Effect, Field, Role};

use super::inputs::effective::Inputs;
use super::state::{ClusterState, STATE_KEY};
use crate::failure::{Client, Failure, Message, Violation};
use crate::path::Path;
use crate::ports::Ports;
use crate::template;
use crate::time::Millis;
use crate::value::Value;

/// What the provider's configuration means for a cluster.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Settings {
    /// The only accounts that may be touched; empty for any.
    pub allowed_accounts: Vec<String>,
    /// Accounts that must not be touched.
    pub forbidden_accounts: Vec<String>,
    /// Tags for every cluster; a cluster's own tag of the same key wins.
    pub default_tags: BTreeMap<String, String>,
    /// Keys of tags that are left alone.
    pub ignore_tags: BTreeSet<String>,
    /// Beginnings of keys of tags that are left alone.
    pub ignore_tag_prefixes: Vec<String>,
    /// Whether the endpoint is a stand-in of AWS that lacks network interfaces, volumes and prefix lists: then the
    /// template leaves them out, and outputs that name them are absent.
    pub basic_resources: bool,
}

/// Who asks.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Requester {
    /// Which client.
    pub client: Client,
    /// Who owns the stack: the URN under Pulumi, the `stack.owner` input under Terraform. Becomes a tag by which a
    /// create that was killed is recognised.
    pub owner: String,
    /// The client's state, as far as this machine tells one from another. A create joins the one of an interrupted run
    /// only where this is the same. Empty where nothing is known.
    pub state_location: String,
    /// The clusters that a previewed create may replace.
    pub replaces: Replaces,
}

impl Requester {
    /// Returns an asker of whose state nothing is known, and who replaces nothing.
    #[must_use]
    pub fn new(client: Client, owner: impl Into<String>) -> Self {
        Self { client, owner: owner.into(), state_location: String::new(), replaces: Replaces::default() }
    }
}

/// The clusters that a create replaces and that are still there while it is previewed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Replaces {
    /// At most the clusters with these ARNs.
    Only(BTreeSet<String>),
    /// The client does not say: Pulumi previews a forced replacement like a new cluster.
    Unknown,
}

impl Replaces {
    /// Returns whether the client says that the cluster with this ARN is replaced.
    #[must_use]
    pub fn names(&self, id: &str) -> bool {
        matches!(self, Self::Only(ids) if ids.contains(id))
    }
}

impl Default for Replaces {
    fn default() -> Self {
        Self::Only(BTreeSet::new())
    }
}

/// Where an absent stack name comes from.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum StackNaming {
    /// Proposed; may be shortened to what CloudFormation allows.
    Propose(String),
    /// Must be used exactly.
    Enforce(String),
    /// The user must write one.
    Required,
}

/// What [`super::check`] takes.
#[derive(Debug, Clone, Copy)]
pub struct CheckRequest<'a> {
    /// Who asks.
    pub requester: &'a Requester,
    /// What the user wrote.
    pub inputs: &'a Value,
    /// The checked inputs of the last run; `None` for a new cluster and for a replacement.
    pub prior: Option<&'a Inputs>,
    /// Where an absent stack name comes from.
    pub naming: &'a StackNaming,
}

/// What [`super::check`] answers.
#[derive(Debug, Clone, PartialEq)]
pub struct Checked {
    /// Normal form: only what the user wrote (plus the stack's name), sets sorted, secrets wrapped, numbers as
    /// numbers. Defaults are not written in: they are part of the table.
    pub inputs: Inputs,
    /// Everything to correct, in the order of the table; warnings last.
    pub violations: Vec<Violation>,
}

/// The cluster as the client's state knows it.
#[derive(Debug, Clone, PartialEq)]
pub struct Prior {
    /// ARN of the stack.
    pub id: String,
    /// Checked inputs.
    pub inputs: Inputs,
    /// Outputs, [`STATE_KEY`] included.
    pub outputs: Value,
    /// The record among the outputs.
    pub record: ClusterState,
}

impl Prior {
    /// Reads what a client has stored. This is the only place that parses the record.
    ///
    /// # Errors
    /// A newer plugin wrote the record in a form that this one does not know.
    pub fn new(id: impl Into<String>, inputs: impl Into<Inputs>, outputs: Value) -> Result<Self, Failure> {
        Ok(Self { id: id.into(), inputs: inputs.into(), record: ClusterState::read(&outputs)?, outputs })
    }

    /// Returns whether an earlier run left an operation under way.
    #[must_use]
    pub const fn is_under_way(&self) -> bool {
        self.record.operation.is_some()
    }
}

/// One field that changes.
#[derive(Debug, Clone, PartialEq)]
pub struct Change {
    /// Which.
    pub path: Path,
    /// Effective value before; `Null` for none.
    pub before: Value,
    /// Effective value after; `Null` for none.
    pub after: Value,
    /// What it does.
    pub effect: Effect,
}

/// Nodes of one role that are replaced in batches.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Roll {
    /// Which nodes.
    pub role: Role,
    /// How many are replaced; nodes that the same change adds are new already.
    pub nodes: u32,
    /// How many at once.
    pub batch_size: u32,
    /// How many batches.
    pub batches: u32,
    /// How many are in service at any time (the floor).
    pub floor: u32,
    /// How many there are at most while it goes on.
    pub largest: u32,
    /// An estimate: nodes boot and leave as usual, and queries are short.
    pub likely: Millis,
    /// An estimate from the settings: every boot and every drain at its longest.
    pub at_most: Millis,
    /// The paths whose change brings it about.
    pub because: Vec<Path>,
}

/// What a change does, computed once and read by previews, diffs and the apply.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Plan {
    /// Fields whose effective value changes, in the order of the table.
    pub changes: Vec<Change>,
    /// What the update has to do although no field changes for it.
    pub pending: BTreeSet<Pending>,
    /// Paths that force a new stack.
    pub replace: Vec<Path>,
    /// Whether the old stack has to go first because names or endpoints would collide.
    pub delete_before_replace: bool,
    /// Rolls, in the order in which they begin.
    pub rolls: Vec<Roll>,
    /// Whether the whole cluster stops and starts, and why.
    pub restart: Vec<Path>,
    /// Names of outputs that the change can alter.
    pub unknown_outputs: BTreeSet<String>,
    /// Names of outputs that it cannot alter.
    pub stable_outputs: BTreeSet<String>,
    /// What users should read before they agree, one line each: rolls, outages, losses.
    pub notes: Vec<Message>,
    /// Who gains and loses access, and which connections are not encrypted.
    pub access: Vec<Message>,
    /// What other default tags of the provider change: no input shows it.
    pub default_tags: Option<Message>,
    /// The note on tags that reach the launch templates only later.
    pub launch_tags: Option<Message>,
    /// Warnings that come from the change itself.
    pub warnings: Vec<Violation>,
    /// The template of the stack.
    pub template: TemplateChange,
}

/// A difference between the program and the cluster that no input shows.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Pending {
    /// The access list was edited, or the coordinators refused a part of it. The update writes it again.
    AccessList,
    /// The list of catalogs was edited. The update writes it again.
    CatalogList,
    /// The coordinators refused a catalog. The update asks them again.
    RefusedCatalog,
    /// All ports are still open between the nodes. The update closes them once the old nodes are gone.
    Isolation,
}

impl Pending {
    /// Returns the top-level input that it belongs to.
    #[must_use]
    pub const fn section(self) -> &'static str {
        match self {
            Self::AccessList => "presto",
            Self::CatalogList | Self::RefusedCatalog => "catalogs",
            Self::Isolation => "network",
        }
    }
}

/// A template that a stack is made from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StackTemplate {
    /// A version of the bundled one; 0 where the record does not tell.
    Bundled(u32),
    /// One of the user's.
    Custom,
}

/// The templates of a stack before and after an operation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TemplateChange {
    /// The one that the stack has; `None` for a new stack.
    pub before: Option<StackTemplate>,
    /// The one that it gets.
    pub after: StackTemplate,
    /// Whether the user's template is the one that the stack has already.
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

    /// Returns whether the stack gets or keeps one of the user's.
    #[must_use]
    pub fn is_custom(&self) -> bool {
        self.after == StackTemplate::Custom
    }
    /// Returns whether one of the user's makes way for the bundled one.
    #[must_use]
    pub fn leaves_custom(&self) -> bool {
        self.before == Some(StackTemplate::Custom) && !self.is_custom()
    }
    /// Returns whether one of them is the user's: what it does to nodes is in its update policies, which a preview
    /// reads.
    #[must_use]
    pub fn involves_custom(&self) -> bool {
        self.is_custom() || self.leaves_custom()
    }
    /// Returns whether the bundled one and one of the user's change places: every resource of the one is made, and
    /// every resource of the other is removed.
    #[must_use]
    pub fn changes_places(&self) -> bool {
        let arrives = self.is_custom() && !self.is_current && matches!(self.before, Some(StackTemplate::Bundled(_)));
        arrives || self.leaves_custom()
    }
    /// Returns the versions before and after, where both are the bundled one and known.
    #[must_use]
    pub fn versions(&self) -> Option<(u32, u32)> {
        match (self.before, self.after) {
            (Some(StackTemplate::Bundled(before)), StackTemplate::Bundled(after)) if before > 0 => {
                Some((before, after))
            }
            _ => None,
        }
    }
    /// Returns the same where they differ.
    #[must_use]
    pub fn other_version(&self) -> Option<(u32, u32)> {
        self.versions().filter(|(before, after)| before != after)
    }
}

impl Plan {
    /// Returns whether anything changes.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.changes.is_empty() && self.pending.is_empty()
    }
    /// Returns whether the stack itself has to be updated or replaced.
    #[must_use]
    pub fn touches_stack(&self) -> bool {
        self.changes.iter().any(|change| change.effect != Effect::Operational)
            || self.pending.iter().any(|pending| *pending != Pending::RefusedCatalog)
    }
    /// Returns whether a change of this field reaches the stack.
    #[must_use]
    pub fn touches(&self, field: &Field) -> bool {
        let path = Path::from(field);
        self.changes.iter().any(|change| change.path == path && change.effect != Effect::Operational)
    }

    /// Returns whether CloudFormation replaces the workers.
    #[must_use]
    pub fn replaces_workers(&self) -> bool {
        !self.restart.is_empty() || self.rolls.iter().any(|roll| roll.role == Role::Worker)
    }
}

/// What goes with every operation on a cluster.
#[derive(Clone, Copy)]
pub struct Context<'a> {
    /// AWS, the program's files, progress and cancellation.
    pub ports: Ports<'a>,
    /// Who asks.
    pub requester: &'a Requester,
    /// The provider's configuration.
    pub settings: &'a Settings,
    /// How long the operation may take, where the user says so.
    pub timeout: Option<Millis>,
}

impl<'a> Context<'a> {
    /// Returns an operation that may take its default time.
    #[must_use]
    pub const fn new(ports: Ports<'a>, requester: &'a Requester, settings: &'a Settings) -> Self {
        Self { ports, requester, settings, timeout: None }
    }
    /// Returns the same with the user's own limit, if there is one.
    #[must_use]
    pub const fn within(self, timeout: Option<Millis>) -> Self {
        Self { timeout, ..self }
    }
}

/// What [`super::preview`] answers.
#[derive(Debug, Clone, PartialEq)]
pub struct Previewed {
    /// Outputs as far as they are known; [`Value::Unknown`] where the change can alter them.
    pub outputs: Value,
    /// The plan.
    pub plan: Plan,
    /// Warnings of rules that need AWS.
    pub warnings: Vec<Violation>,
    /// What the apply will do first, where the stack's status is not ready.
    pub status_notice: Option<Message>,
    /// What CloudFormation itself says, where a change set was asked for.
    pub change_set: ChangeSetPreview,
    /// What a new cluster costs, or how the change alters that.
    pub cost: Vec<Message>,
    /// Set if a new cluster would have no catalog.
    pub no_catalog: Option<Message>,
}

/// A preview by change set, in words.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ChangeSetPreview {
    /// Name of the change set that the apply executes; `None` when there is none.
    pub name: Option<String>,
    /// What it does, one line a resource; empty when no change set was asked for.
    pub lines: Vec<Message>,
    /// What early validation warns of, and what will keep the apply from executing it.
    pub warnings: Vec<Message>,
}

/// Whether a preview may make change sets.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PreviewUse {
    /// People look at it: change sets of earlier previews give way to a fresh one.
    Shown,
    /// It is computed again on the way to an apply: what was shown must stay as it is.
    Again,
}

/// A cluster after an operation.
#[derive(Debug, Clone, PartialEq)]
pub struct Applied {
    /// ARN of the stack.
    pub id: String,
    /// Outputs, [`STATE_KEY`] included.
    pub outputs: Value,
    /// The record among the outputs. [`Applied::change_record`] keeps both the same.
    pub record: ClusterState,
}

impl Applied {
    /// Changes the record, also among the outputs.
    pub fn change_record(&mut self, change: impl FnOnce(&mut ClusterState)) {
        change(&mut self.record);
        self.outputs.put(&Path::root().key(STATE_KEY), self.record.to_value());
    }
}

/// An operation that did not end well.
#[derive(Debug, Clone, PartialEq)]
pub struct FailedApply {
    /// Why.
    pub failure: Failure,
    /// What exists now and must be kept in the client's state; `None` when nothing does, or nothing changed.
    pub partial: Option<Applied>,
}

impl From<Failure> for FailedApply {
    fn from(failure: Failure) -> Self {
        Self { failure, partial: None }
    }
}

/// A cluster as it is.
#[derive(Debug, Clone, PartialEq)]
pub struct ReadCluster {
    /// ARN of the stack.
    pub id: String,
    /// Inputs in the normal form of `check`: the given ones, overwritten with live values where these differ; for an
    /// import, those that differ from the defaults.
    pub inputs: Inputs,
    /// Outputs, [`STATE_KEY`] included.
    pub outputs: Value,
    /// The record among the outputs.
    pub record: ClusterState,
    /// What the user should know: what was not checked, a newer image, a stuck status.
    pub notes: Vec<Message>,
    /// What the next apply does about a stack that is at work or failed; `None` for one that is ready, and for an
    /// import.
    pub unfinished: Option<Message>,
}

/// A cluster that can be imported.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Listed {
    /// ARN of the stack.
    pub id: String,
    /// Name of the stack.
    pub name: String,
}
