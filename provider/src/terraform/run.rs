//! Tracks the client's calls during one run; a plugin process lives for one walk of the resource graph. The protocol
//! does not indicate whether another object in the state uses the stack that is being destroyed.

use std::collections::{BTreeMap, BTreeSet};

use starburst_core::cluster::{Inputs, Prior};
use starburst_schema::fields::REGION;

use super::program::DroppedArguments;
use crate::state_location::Machine;

/// The clusters seen since the client configured the provider.
#[derive(Debug, Default)]
pub struct Run {
    /// IDs of the applies that created a stack's state objects, by stack ARN.
    applies: BTreeMap<String, BTreeSet<String>>,
    /// ARNs of the clusters that have been read since they were last planned.
    fresh: BTreeSet<String>,
    /// Regions and names of the stacks that this process creates or created.
    created: BTreeSet<String>,
    /// The clusters whose plan needs no replacement, by ARN. The client can still force one.
    pub kept: BTreeMap<String, Prior>,
    /// ARNs of the clusters whose destroy is planned.
    pub destroyed: BTreeSet<String>,
    /// The plans that create a stack, by its region and name.
    new_stacks: BTreeMap<(Option<String>, String), NewStack>,
    /// `None` until the program's files have been read.
    dropped: Option<DroppedArguments>,
}

/// The plans for one stack name. A replacement is planned twice, the second time as a create.
#[derive(Debug, Default)]
pub struct NewStack {
    /// ARN of the stack that it replaces.
    pub replaces: Option<String>,
    /// The number of planned creates.
    pub creates: usize,
}

impl Run {
    /// Returns the plans for the stack of these inputs, if its region and name are known.
    pub fn new_stack(&mut self, inputs: &Inputs) -> Option<&mut NewStack> {
        let name = inputs.stack_name().filter(|_| !inputs.written(&REGION).is_unknown())?;
        Some(self.new_stacks.entry((inputs.text(&REGION), name)).or_default())
    }

    /// Returns whether one object destroys the stack that another one keeps, after an import. Two objects that were
    /// both created are [superseded](Self::is_superseded) instead.
    #[must_use]
    pub fn destroys_kept(&self, id: &str) -> bool {
        self.kept.contains_key(id)
            && self.destroyed.contains(id)
            && self.applies.get(id).is_none_or(|all| all.len() < 2)
    }

    /// Returns the warnings about arguments that the client drops. Reads the program's files at the first call.
    pub fn dropped(&mut self) -> &mut DroppedArguments {
        self.dropped.get_or_insert_with(|| DroppedArguments::find(&Machine::here()))
    }

    /// Records the apply that created an object, according to its private state.
    pub fn record_apply(&mut self, id: &str, apply: &str) {
        if !apply.is_empty() {
            self.applies.entry(id.to_owned()).or_default().insert(apply.to_owned());
        }
    }

    /// Returns whether a later apply created another object that now owns the same stack. States written by version
    /// 0.1.0 can contain such duplicates after an interrupted replacement.
    #[must_use]
    pub fn is_superseded(&self, id: &str, apply: &str) -> bool {
        let later = |other: &String| timestamp(other) > timestamp(apply);
        !apply.is_empty() && self.applies.get(id).is_some_and(|applies| applies.iter().any(later))
    }

    /// Records that a cluster was read.
    pub fn read(&mut self, id: &str) {
        self.fresh.insert(id.to_owned());
    }

    /// Returns whether a cluster has been read since the last call to this method.
    pub fn take_fresh(&mut self, id: &str) -> bool {
        self.fresh.remove(id)
    }

    /// Claims a stack name for a create. Returns `false` if another resource has already claimed it.
    pub fn claim(&mut self, name: &str) -> bool {
        self.created.insert(name.to_owned())
    }

    /// Releases a name whose stack was not created or has been deleted.
    pub fn release(&mut self, name: &str) {
        self.created.remove(name);
    }
}

/// Returns the timestamp in milliseconds that an apply ID starts with.
fn timestamp(apply: &str) -> u128 {
    apply.split('-').next().and_then(|millis| millis.parse().ok()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn later_apply_supersedes_earlier() {
        let mut run = Run::default();
        run.record_apply("stack", "1700000000000-7-0");
        run.record_apply("stack", "1700000001000-9-0");
        run.record_apply("stack", "");
        assert!(run.is_superseded("stack", "1700000000000-7-0"));
        assert!(!run.is_superseded("stack", "1700000001000-9-0"));
        assert!(!run.is_superseded("stack", ""), "an import has no apply");
        assert!(!run.is_superseded("other", "1700000000000-7-0"));
    }

    #[test]
    fn a_name_is_claimed_once() {
        let mut run = Run::default();
        assert!(run.claim("analytics") && !run.claim("analytics"));
        run.release("analytics");
        assert!(run.claim("analytics"));
    }
}
