//! The sizes that the worker group gets once CloudFormation is done with it. Calls nothing.

use super::live::stored;
use super::owner::{self, Owner, Range};
use super::schedule;
use crate::cluster::inputs::effective::Inputs;
use crate::ports::{Sizes, Stack};
use crate::template;
use crate::time::Timestamp;

/// What operators or scaling had set, and what CloudFormation did to it.
#[derive(Debug, Clone, Copy)]
pub enum Lost {
    /// The bounds: the template sets the smallest size to the number that an update sends.
    Bounds(Sizes),
    /// The number too: a rollback sets that of the update before, as do a revert of drift and an update that sends none.
    All(Sizes),
}

impl Lost {
    /// Returns the sizes that a group gets back. After a rollback it also keeps the workers that scaling added meanwhile.
    #[must_use]
    pub fn given_back(self, stack: &Stack, now: Sizes) -> Sizes {
        // Only the bundled template is known to set the size in a rollback.
        let set = stored(stack).filter(|_| stack.parameters.contains_key(template::WORKER_MAXIMUM));
        match self {
            Self::Bounds(before) => before.around(now.desired),
            // Somebody changed it after the rollback, or the rollback did not touch it.
            Self::All(before) if set.is_some_and(|set| set != now.desired) => {
                before.around(before.desired.max(now.desired))
            }
            Self::All(before) => before.around(before.desired),
        }
    }
}

impl std::fmt::Display for Lost {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let (Self::Bounds(Sizes { min, desired, max }) | Self::All(Sizes { min, desired, max })) = self;
        write!(f, "{desired} workers, between {min} and {max}")
    }
}

/// Returns the sizes of a group of the bundled template, as far as the program decides them. A time of the schedule that
/// came during the update may have been left out by EC2 Auto Scaling, or overwritten by CloudFormation.
#[must_use]
pub fn of_program(inputs: &Inputs, stack: &Stack, sizes: Sizes, now: Timestamp) -> Sizes {
    match (Owner::of(inputs), owner::written(inputs)) {
        (Owner::Queries(Range { least, most }), _) => {
            let min = schedule::in_force(inputs, stack.created, now).unwrap_or(least);
            Sizes { min, desired: sizes.desired.min(most).max(min), max: most }
        }
        (Owner::Program, Some(wanted)) => {
            let max = stack.parameters.get(template::WORKER_MAXIMUM).and_then(|text| text.parse().ok());
            Sizes { min: wanted, desired: wanted, max: max.unwrap_or(sizes.max).max(wanted) }
        }
        (Owner::Program, None) | (Owner::Operators, _) => sizes,
    }
}
