//! Stacks that have an earlier version of the bundled template. The plugin writes only the current one. It reads the
//! others, changes their number of workers, and upgrades them with any other change.

pub(crate) mod bugs;
pub(crate) mod features;
pub(crate) mod inline;
pub(crate) mod notes;
pub(crate) mod resize;
pub(crate) mod upgrade;
pub mod versions;
