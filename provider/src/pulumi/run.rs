//! Tracks the engine's calls during one run, from Configure to the last Delete. The protocol does not indicate whether
//! a create is part of a replacement, or whether another state entry still uses the stack that is being deleted.

use std::collections::{BTreeMap, BTreeSet};

use starburst_core::cluster::{Inputs, Prior, Replaces};

/// The clusters seen so far in this run.
#[derive(Debug, Default)]
pub struct Run {
    /// Whether the program marks a default tag of the provider as secret.
    pub has_secret_tags: bool,
    /// IDs of completed stacks that a create adopted.
    pub claimed: BTreeSet<String>,
    /// The checked inputs of the resources that are in both the program and the state, by URN.
    known: BTreeMap<String, Inputs>,
    /// IDs of the clusters that the program keeps.
    kept: BTreeSet<String>,
    /// IDs of the clusters that an input change replaces, by URN.
    replaced: BTreeMap<String, String>,
    /// The clusters that Diff did not replace, by URN. A resource option can still replace them.
    compared: BTreeMap<String, Prior>,
    /// The inputs of the clusters that the engine has checked as new ones and not yet created, by URN.
    to_create: BTreeMap<String, Inputs>,
    /// IDs returned by the creates of this run.
    created: BTreeSet<String>,
}

impl Run {
    /// Records a Check. The engine sends old inputs only for a resource that it may keep, not for a forced replacement.
    pub fn checked(&mut self, urn: &str, has_old_inputs: bool, inputs: Inputs) {
        if has_old_inputs {
            self.to_create.remove(urn);
            self.known.insert(urn.to_owned(), inputs);
        } else {
            self.to_create.insert(urn.to_owned(), inputs);
            self.known.remove(urn);
            // `replacementTrigger` replaces a cluster in which Diff found no change.
            if let Some(prior) = self.compared.get(urn) {
                self.kept.remove(&prior.id);
            }
        }
    }

    /// Records a Diff. A refresh also calls Diff, but before the program registers the resource.
    pub fn compared(&mut self, urn: &str, prior: &Prior, changes: bool, replaces: bool) {
        if replaces {
            self.compared.remove(urn);
            self.replaced.insert(urn.to_owned(), prior.id.clone());
        } else if self.known.contains_key(urn) {
            self.compared.insert(urn.to_owned(), prior.clone());
            self.kept.extend((!changes).then(|| prior.id.clone()));
        }
    }

    /// Records the start of a Create. Returns the cluster that it replaces because of a resource option.
    pub fn start_create(&mut self, urn: &str) -> Option<Prior> {
        self.to_create.remove(urn);
        let prior = self.compared.remove(urn)?;
        self.replaced.insert(urn.to_owned(), prior.id.clone());
        Some(prior)
    }

    /// Records the start of a Delete. Returns the inputs of the new cluster, if it is the first half of a replacement.
    pub fn start_delete(&mut self, urn: &str) -> Option<Inputs> {
        self.compared.remove(urn);
        self.to_create.get(urn).cloned()
    }

    /// Returns whether the program has registered this existing resource. A refresh runs before that.
    pub fn is_checked(&self, urn: &str) -> bool {
        self.known.contains_key(urn)
    }

    /// Returns the inputs that Check returned for this existing resource.
    pub fn checked_inputs(&self, urn: &str) -> Option<&Inputs> {
        self.known.get(urn)
    }

    /// Records a successful update.
    pub fn updated(&mut self, id: &str) {
        self.kept.insert(id.to_owned());
    }

    /// Records a successful create.
    pub fn created(&mut self, id: &str) {
        self.created.insert(id.to_owned());
    }

    /// Returns whether this run resumed the create of an unfinished state entry, so that a new entry owns the cluster.
    pub fn took_over(&self, id: &str, unfinished: bool) -> bool {
        unfinished && self.created.contains(id)
    }

    /// Returns the stacks that a previewed create of this URN may replace.
    pub fn replaces(&self, urn: &str) -> Replaces {
        self.replaced.get(urn).map_or(Replaces::Unknown, |id| Replaces::Only(BTreeSet::from([id.clone()])))
    }

    /// Returns whether the program keeps this cluster, in which case a state entry being deleted is a duplicate.
    /// States written by version 0.1.0 can contain duplicates after an interrupted replacement.
    pub fn keeps(&self, id: &str) -> bool {
        self.kept.contains(id)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn stack() -> Prior {
        Prior::new("stack", Inputs::default(), Default::default()).expect("no private state")
    }

    #[test]
    fn a_cluster_is_kept_when_the_program_has_it_unchanged() {
        let mut run = Run::default();
        run.compared("urn", &stack(), false, false);
        assert!(!run.keeps("stack"), "a refresh compares too");
        run.checked("urn", true, Inputs::default());
        run.compared("urn", &stack(), true, false);
        assert!(!run.keeps("stack"), "the option replaceOnChanges can turn a change into a replacement");
        run.compared("urn", &stack(), false, false);
        assert!(run.keeps("stack"));
    }

    #[test]
    fn resumed_create_takes_over_the_stack() {
        let mut run = Run::default();
        assert!(!run.took_over("stack", true));
        run.created("stack");
        assert!(run.took_over("stack", true));
        assert!(!run.took_over("stack", false), "one plugin process can create a stack and later delete it");
    }

    #[test]
    fn a_forced_replacement_keeps_nothing() {
        let mut run = Run::default();
        run.checked("urn", true, Inputs::default());
        run.checked("urn", false, Inputs::default());
        run.compared("urn", &stack(), false, false);
        assert!(!run.keeps("stack"));
        assert_eq!(run.replaces("urn"), Replaces::Unknown);
    }

    #[test]
    fn replacement_diff_is_remembered_for_create() {
        let mut run = Run::default();
        run.compared("urn", &stack(), true, true);
        assert_eq!(run.replaces("urn"), Replaces::Only(BTreeSet::from(["stack".to_owned()])));
        assert_eq!(run.replaces("other"), Replaces::Unknown);
    }
}
