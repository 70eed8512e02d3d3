//! The basics of working with a stack that exists: its account, its groups and outputs, and reads that can be cancelled.

pub mod account;
pub(crate) mod interruption;
pub(crate) mod outputs;
pub(crate) mod stack_groups;
