//! Boot and shutdown times of nodes.

use std::ops::{Add, Mul};

use crate::template::{DRAIN_NOTICE_SECONDS, WARM_UP_SECONDS};
use crate::time::Millis;

/// Typical boot time. Source: measured group creations, 60 to 180 s to the first signal.
pub const TYPICAL_BOOT: Millis = Millis::from_seconds(180);
/// Maximum warm-up of a worker that joins others.
pub const LONGEST_WARM_UP: Millis = Millis::from_seconds(WARM_UP_SECONDS);
/// Typical drain of a worker with short queries.
pub const WORKER_DRAIN: Millis = Millis::from_seconds(DRAIN_NOTICE_SECONDS);
/// The same for a coordinator, which prepares a standby and waits for its last clients.
pub const COORDINATOR_DRAIN: Millis = Millis::from_seconds(60);
/// Drain of a worker without tasks while older or hidden queries run: Trino waits for its 2-minute grace period twice.
/// Source: Trino, graceful shutdown, `shutdown.grace-period`.
pub const GRACE_PERIODS: Millis = Millis::from_seconds(240);
/// Typical time for EC2 to terminate an instance. Source: measured, 53 to 77 s without a hook.
pub const TYPICAL_TERMINATION: Millis = Millis::from_seconds(60);
/// Time for a slow termination.
pub const SLOW_TERMINATION: Millis = Millis::from_seconds(120);
/// Time that the node program gives Alluxio to decommission a worker after the drain.
pub const DECOMMISSION: Millis = Millis::from_seconds(300);
/// Maximum time that CloudFormation waits for a node. Source: update policy, PauseTime.
pub const LONGEST_PAUSE: Millis = Millis::from_seconds(60 * 60);
/// Typical time from the end of a blue/green stack update until the old groups are gone, with short queries.
pub const TYPICAL_HANDOVER: Millis = Millis::from_seconds(180);
/// The same for a slow handover, without the drain timeout.
pub const SLOW_HANDOVER: Millis = Millis::from_seconds(15 * 60);

/// How long a part of an update takes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Estimate {
    /// With short queries, and usual times to boot and stop.
    pub likely: Millis,
    /// The same if each drain lasts for Trino's grace periods.
    pub cautious: Millis,
    /// If every boot and drain takes as long as the settings allow.
    pub at_most: Millis,
}

impl Estimate {
    /// Returns the estimate of a step that does not depend on the grace periods.
    #[must_use]
    pub const fn between(likely: Millis, at_most: Millis) -> Self {
        Self { likely, cautious: likely, at_most }
    }

    /// Returns the likely duration in whole minutes, for messages.
    #[must_use]
    pub const fn about(self) -> Millis {
        Millis::from_seconds(self.likely.seconds().next_multiple_of(60))
    }
}

impl Add for Estimate {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        let sum = |part: fn(Self) -> Millis| Millis(part(self).0 + part(other).0);
        Self { likely: sum(|one| one.likely), cautious: sum(|one| one.cautious), at_most: sum(|one| one.at_most) }
    }
}

impl Mul<u32> for Estimate {
    type Output = Self;

    fn mul(self, count: u32) -> Self {
        let times = |part: Millis| Millis(part.0 * u64::from(count));
        Self { likely: times(self.likely), cautious: times(self.cautious), at_most: times(self.at_most) }
    }
}
