//! The stack engine: a state machine for CloudFormation operations, and the loop that drives it. It is independent of
//! the cluster resource: callers pass in the template, the parameters and the map from logical IDs to inputs.
//!
//! The entry point is [`run`]. [`machine`] is the state machine, [`table`] picks the action for each stack status,
//! [`diagnosis`] explains failures, and [`change_set`] interprets change sets. [`Follower`] watches operations that
//! were started elsewhere.

pub mod arn;
pub mod change_set;
pub mod change_set_wait;
pub mod diagnosis;
mod driver;
pub mod events;
mod follow;
pub mod machine;
mod operation;
pub mod status;
pub mod table;
#[cfg(test)]
mod tests;
pub mod token;

pub use change_set::{ChangeSet, ChangeSetUse, PlannedChanges, Prepared};
pub use diagnosis::failures::cannot_be_updated;
pub use diagnosis::hints::{Fields, Topic};
pub use driver::run;
pub use follow::{Followed, Follower};
pub use operation::{
    EarlyScaleIn, Goal, OnConflict, OnInterrupt, Operation, Outcome, OwnerTag, PendingOperation, Recovery,
    StopWhenReady,
};
