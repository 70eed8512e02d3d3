//! What one run of the engine has said of its state, from the first Configure to the last Delete. The protocol tells a
//! create not whether it replaces something, and a delete not whether another entry of the state keeps the same stack.

use std::collections::{BTreeMap, BTreeSet};

use starburst_core::cluster::Replaces;

/// Clusters of the state, as far as the engine has named them in this run.
#[derive(Debug, Default)]
pub struct Run {
    /// Whether the program marks a default tag of the provider as secret.
    pub has_secret_tags: bool,
    /// Ids of finished stacks that a create took over.
    pub claimed: BTreeSet<String>,
    /// URNs of resources that the program has and the state knows.
    known: BTreeSet<String>,
    /// Ids of the clusters that the program keeps.
    kept: BTreeSet<String>,
    /// Ids of the clusters that inputs replace, by URN.
    replaced: BTreeMap<String, String>,
    /// Ids that creates of this run answered.
    created: BTreeSet<String>,
}

impl Run {
    /// Notes a Check. The engine sends old inputs only for a resource that it may keep; a forced replacement has none.
    pub fn checked(&mut self, urn: &str, has_old_inputs: bool) {
        if has_old_inputs {
            self.known.insert(urn.to_owned());
        } else {
            self.known.remove(urn);
        }
    }

    /// Notes a Diff. A refresh asks for one too, but before the program names the resource.
    pub fn compared(&mut self, urn: &str, id: &str, changes: bool, replaces: bool) {
        if replaces {
            self.replaced.insert(urn.to_owned(), id.to_owned());
        } else if !changes && self.known.contains(urn) {
            self.kept.insert(id.to_owned());
        }
    }

    /// Returns whether the program has named this resource; a refresh comes before that.
    pub fn is_checked(&self, urn: &str) -> bool {
        self.known.contains(urn)
    }

    /// Notes an update that was carried out.
    pub fn updated(&mut self, id: &str) {
        self.kept.insert(id.to_owned());
    }

    /// Notes a create that was carried out.
    pub fn created(&mut self, id: &str) {
        self.created.insert(id.to_owned());
    }

    /// Returns whether a create of this run joined the one that left an unfinished entry: the cluster is the new entry's.
    pub fn took_over(&self, id: &str, unfinished: bool) -> bool {
        unfinished && self.created.contains(id)
    }

    /// Returns what a previewed create of this URN may replace.
    pub fn replaces(&self, urn: &str) -> Replaces {
        self.replaced.get(urn).map_or(Replaces::Unknown, |id| Replaces::Only(BTreeSet::from([id.clone()])))
    }

    /// Returns whether the program keeps this cluster, so that an entry to be deleted is a second one of the same stack.
    /// States that version 0.1.0 wrote can hold such a pair after an interrupted replacement.
    pub fn keeps(&self, id: &str) -> bool {
        self.kept.contains(id)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cluster_is_kept_when_the_program_has_it_unchanged() {
        let mut run = Run::default();
        run.compared("urn", "stack", false, false);
        assert!(!run.keeps("stack"), "a refresh compares too");
        run.checked("urn", true);
        run.compared("urn", "stack", true, false);
        assert!(!run.keeps("stack"), "the option replaceOnChanges can turn a change into a replacement");
        run.compared("urn", "stack", false, false);
        assert!(run.keeps("stack"));
    }

    #[test]
    fn a_create_that_was_joined_belongs_to_the_new_entry() {
        let mut run = Run::default();
        assert!(!run.took_over("stack", true));
        run.created("stack");
        assert!(run.took_over("stack", true));
        assert!(!run.took_over("stack", false), "a finished one was made and is removed by the same plugin");
    }

    #[test]
    fn a_forced_replacement_keeps_nothing() {
        let mut run = Run::default();
        run.checked("urn", true);
        run.checked("urn", false);
        run.compared("urn", "stack", false, false);
        assert!(!run.keeps("stack"));
        assert_eq!(run.replaces("urn"), Replaces::Unknown);
    }

    #[test]
    fn a_replacement_by_inputs_is_known_to_the_previewed_create() {
        let mut run = Run::default();
        run.compared("urn", "stack", true, true);
        assert_eq!(run.replaces("urn"), Replaces::Only(BTreeSet::from(["stack".to_owned()])));
        assert_eq!(run.replaces("other"), Replaces::Unknown);
    }
}
