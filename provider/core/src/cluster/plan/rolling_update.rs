//! Predicts the batches and group sizes of a CloudFormation rolling update of an Auto Scaling group.
//!
//! Source: AWS documents the attributes (template reference, UpdatePolicy attribute). The resulting batch size,
//! temporary size and last round were measured on real rolling updates. The test below lists those measurements.

/// A group at the start of a rolling update.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Group {
    /// Nodes that are replaced.
    pub obsolete: u32,
    /// Desired capacity at the start; greater than [`Group::obsolete`] if the group was scaled out first.
    pub desired: u32,
    /// MaxSize.
    pub max: u32,
    /// MinInstancesInService.
    pub in_service: u32,
    /// MaxBatchSize.
    pub batch: u32,
}

/// The schedule that CloudFormation follows in a rolling update.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct RollSchedule {
    /// Nodes that are terminated at once; the last round may have fewer.
    pub batch: u32,
    /// Rounds of termination.
    pub rounds: u32,
    /// Peak number of nodes: the temporary size, or the desired capacity if the group does not grow.
    pub largest: u32,
    /// Minimum number of nodes in service.
    pub lowest: u32,
    /// Number of times that CloudFormation waits for new nodes to boot.
    pub boots: u32,
}

impl RollSchedule {
    /// Computes the schedule. AWS rejects a MinInstancesInService that is not below MaxSize; here it is clamped to
    /// MaxSize - 1.
    #[must_use]
    pub fn of(group: Group) -> Self {
        let Group { obsolete, desired, max, .. } = group;
        if obsolete == 0 {
            return Self { largest: desired, lowest: desired, ..Self::default() };
        }
        let in_service = group.in_service.min(max.saturating_sub(1));
        let batch = group.batch.min(obsolete).min(max.saturating_sub(in_service)).max(1);
        let largest = if desired < max { max.min(desired.max(in_service.saturating_add(batch))) } else { desired };
        let rounds = obsolete.div_ceil(batch);
        let last = obsolete - (rounds - 1) * batch;
        // The last round launches only enough nodes to restore the original size.
        let last_launched = last.min(desired.saturating_sub(largest.saturating_sub(last)));
        let boots = u32::from(largest > desired) + (rounds - 1) + u32::from(last_launched > 0);
        Self { batch, rounds, largest, lowest: largest.saturating_sub(batch), boots }
    }
}

#[cfg(test)]
mod tests {
    use crate::cluster::plan::rolling_update::{Group, RollSchedule};

    #[test]
    fn schedule_matches_measured_rolls() {
        // Obsolete, desired, max, in service, batch; then batch, rounds, temporary size, low-water mark.
        type Row = ((u32, u32, u32, u32, u32), (u32, u32, u32, u32));
        let rows: [Row; 8] = [
            ((5, 5, 10, 5, 10), (5, 1, 10, 5)),
            ((3, 3, 5, 3, 1), (1, 3, 4, 3)),
            ((2, 2, 4, 1, 1), (1, 2, 2, 1)),
            ((6, 6, 9, 3, 9), (6, 1, 9, 3)),
            ((6, 6, 9, 6, 9), (3, 2, 9, 6)),
            ((9, 9, 9, 3, 9), (6, 2, 9, 3)),
            ((9, 9, 9, 8, 9), (1, 9, 9, 8)),
            ((3, 9, 9, 3, 9), (3, 1, 9, 6)),
        ];
        for ((obsolete, desired, max, in_service, batch), expected) in rows {
            let schedule = RollSchedule::of(Group { obsolete, desired, max, in_service, batch });
            let shown = (schedule.batch, schedule.rounds, schedule.largest, schedule.lowest);
            assert_eq!(shown, expected, "{obsolete} / {max} / {in_service} / {batch}");
        }
    }

    #[test]
    fn counts_waits_for_booting_nodes() {
        let boots = |desired, max, in_service, batch| {
            RollSchedule::of(Group { obsolete: 3, desired, max, in_service, batch }).boots
        };
        assert_eq!(boots(3, 4, 3, 1), 3, "one first, one after each of two rounds, none after the last");
        assert_eq!(boots(3, 4, 2, 1), 3, "none first, one after each round");
        assert_eq!(boots(3, 6, 3, 3), 1, "all first");
    }

    #[test]
    fn a_group_without_nodes_has_nothing_to_roll() {
        let empty = RollSchedule::of(Group { obsolete: 0, desired: 0, max: 1, in_service: 0, batch: 1 });
        assert_eq!((empty.rounds, empty.boots, empty.lowest), (0, 0, 0));
    }
}
