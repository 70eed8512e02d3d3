//! The messages of a plan or a preview, other than violations of a rule.

use std::collections::BTreeMap;

use crate::failure::Message;

/// What a change takes from the cluster's users.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Harm {
    /// Queries fail, or a service is down.
    Outage,
    /// Something is deleted that no new node brings back.
    LostData,
    /// A user, a client or a host no longer reaches what it did.
    LostAccess,
}

impl From<Harm> for NoteTopic {
    fn from(harm: Harm) -> Self {
        Self::Harm(harm)
    }
}

/// The subject of a note. Notes are shown in this order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum NoteTopic {
    /// Always shown, as a warning.
    Harm(Harm),
    /// The update upgrades the bundled template.
    Upgrade,
    /// The update removes the last grants or rules, so every user gets full access.
    OpenAccess,
    /// Inputs that are unknown, and what may follow.
    Unknown,
    /// The stack is not ready, and the apply has to deal with that first.
    StackStatus,
    /// A rollback would fail, or keep fewer nodes in service than the update.
    Rollback,
    /// Values that change with the template, although no input does.
    Defaults,
    /// The drift that the update repairs, where no input shows it.
    Drift,
    /// The snapshots that fill new volumes.
    Restore,
    /// The other effects of the change, such as rolling updates.
    Effects,
    /// The stack policy may refuse the update.
    StackPolicy,
    /// Preloaded folders, and the share of the cache that they take.
    Cache,
    /// Access that is granted, and unencrypted connections.
    Access,
    /// The limits of queries.
    Limits,
    /// The alarms only count instances.
    Alarms,
    /// The cost of a new cluster, or the cost difference of an update.
    Cost,
    /// A new cluster would have no catalog.
    NoCatalog,
    /// A new cluster's release of Trino has wrong results that nodes cannot avoid.
    EngineBugs,
    /// Changes to the provider's default tags, which do not appear in the input diff.
    DefaultTags,
    /// Tags that reach the launch templates only later.
    LaunchTags,
    /// The actions in CloudFormation's change set.
    ChangeSet,
    /// Early validation warnings, and problems that will stop the apply from executing the change set.
    ChangeSetProblem,
}

impl NoteTopic {
    /// Returns whether its notes are warnings, rather than information.
    #[must_use]
    pub const fn is_warning(self) -> bool {
        matches!(
            self,
            Self::Harm(_)
                | Self::Upgrade
                | Self::OpenAccess
                | Self::Unknown
                | Self::StackStatus
                | Self::Rollback
                | Self::Defaults
                | Self::ChangeSetProblem
        )
    }
}

/// Notes to read before approving a change, grouped by topic.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Notes(BTreeMap<NoteTopic, Vec<Message>>);

impl Notes {
    /// Appends notes to a topic.
    pub fn add(&mut self, topic: impl Into<NoteTopic>, messages: impl IntoIterator<Item = Message>) {
        let topic = topic.into();
        for message in messages {
            self.0.entry(topic).or_default().push(message);
        }
    }

    /// Appends other notes, each to its topic.
    pub fn append(&mut self, other: Self) {
        other.0.into_iter().for_each(|(topic, messages)| self.add(topic, messages));
    }

    /// Removes what a plan that is repeated before the apply need not show again. Nothing removes a harm.
    pub fn remove_repeated(&mut self) {
        self.0.retain(|topic, _| !matches!(topic, NoteTopic::ChangeSet | NoteTopic::StackStatus));
    }

    /// Hides these secrets in all notes.
    pub fn hide(&mut self, secrets: &[String]) {
        self.0.values_mut().flatten().for_each(|note| note.hide(secrets));
    }

    /// Returns whether there is an outage, lost data or lost access.
    #[must_use]
    pub fn has_harm(&self) -> bool {
        self.0.keys().any(|topic| matches!(topic, NoteTopic::Harm(_)))
    }

    /// Returns the harms, followed by the other effects.
    pub fn effects(&self) -> impl Iterator<Item = &Message> {
        let topics = self.0.iter().filter(|(topic, _)| matches!(topic, NoteTopic::Harm(_) | NoteTopic::Effects));
        topics.flat_map(|(_, messages)| messages)
    }

    /// Returns each topic that has notes.
    pub fn by_topic(&self) -> impl Iterator<Item = (NoteTopic, &[Message])> {
        self.0.iter().map(|(topic, messages)| (*topic, messages.as_slice()))
    }
}
