//! What the tests, the demo and the benches share: the plugin on the model of AWS (`support`), the demo (`demo`) and the
//! world in which real nodes boot (`real`).
//! Nothing of the plugin may depend on this crate.

pub mod demo;
pub mod output;
pub mod peer;
pub mod real;
pub mod support;
