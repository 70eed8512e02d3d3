//! Boot and shutdown times of nodes.

use crate::time::Millis;

/// Typical boot time. Source: measured group creations, 60 to 180 s to the first signal.
pub const TYPICAL_BOOT: Millis = Millis::from_seconds(180);
/// Minimum time to drain a worker: Trino waits for its 2-minute grace period twice. Source: Trino, graceful
/// shutdown, `shutdown.grace-period`.
pub const SHORTEST_DRAIN: Millis = Millis::from_seconds(240);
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
