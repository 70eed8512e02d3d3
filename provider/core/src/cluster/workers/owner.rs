//! Who decides the number of workers, and what the program says about it. Calls nothing.

use starburst_schema::fields::ec2;

use crate::cluster::inputs::effective::Inputs;
use crate::value::Value;

/// Who decides the number of workers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Owner {
    /// The program. Any other number is drift.
    Program,
    /// The queries, between bounds that the program sets.
    Queries(Range),
    /// Operators, who also set the bounds.
    Operators,
}

/// Bounds between which the number of workers follows the queries, both allowed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Range {
    /// At least.
    pub least: u32,
    /// At most.
    pub most: u32,
}

impl Owner {
    /// Returns the owner that the inputs name; the program, while they are not known.
    #[must_use]
    pub fn of(inputs: &Inputs) -> Self {
        if inputs.is(&ec2::WORKER_SCALING, "external") {
            return Self::Operators;
        }
        match (usual_floor(inputs), inputs.count(&ec2::AUTO_SCALING_MAX_WORKERS)) {
            (Some(usual), Some(most)) => {
                Self::Queries(Range { least: if stops_idle(inputs) { 0 } else { usual }, most })
            }
            _ => Self::Program,
        }
    }

    /// Returns the bounds of a cluster whose workers follow the queries.
    #[must_use]
    pub const fn range(self) -> Option<Range> {
        match self {
            Self::Queries(range) => Some(range),
            Self::Program | Self::Operators => None,
        }
    }

    /// Returns this number of workers as far as the bounds allow it.
    #[must_use]
    pub fn within(self, workers: u32) -> u32 {
        self.range().map_or(workers, |range| workers.max(range.least).min(range.most))
    }
}

/// Returns the number that the program writes, once it is known.
#[must_use]
pub fn written(inputs: &Inputs) -> Option<u32> {
    inputs.count(&ec2::WORKER_COUNT)
}

/// Returns the inputs with the size that the worker group has, where scaling or operators set it.
#[must_use]
pub fn at_size(inputs: &Inputs, workers: u32) -> Inputs {
    let mut sized = inputs.clone();
    sized.set(&ec2::WORKER_COUNT, Value::integer(i64::from(workers)));
    sized
}

/// Returns the least number of workers at times that the schedule does not name, while somebody asks.
#[must_use]
pub fn usual_floor(inputs: &Inputs) -> Option<u32> {
    inputs.count(&ec2::AUTO_SCALING_MIN_WORKERS)
}

/// Returns whether all workers leave when nobody asks.
#[must_use]
pub fn stops_idle(inputs: &Inputs) -> bool {
    !inputs.is_absent(&ec2::AUTO_SCALING_IDLE_STOP)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::{Inputs, Owner, Range};

    #[test]
    fn a_number_stays_between_the_bounds() {
        let owner = |ec2| Owner::of(&Inputs::from(&json!({ "ec2": ec2 })));
        let queries = owner(json!({ "autoScaling": { "minWorkers": 2, "maxWorkers": 6 } }));
        assert_eq!(queries, Owner::Queries(Range { least: 2, most: 6 }));
        assert_eq!([1, 2, 5, 9].map(|workers| queries.within(workers)), [2, 2, 5, 6]);
        let fixed = owner(json!({ "workerCount": 3 }));
        assert_eq!((fixed, fixed.within(9)), (Owner::Program, 9));
    }
}
