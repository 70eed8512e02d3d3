//! Code shared by the tests, the demo and the benchmarks: the plugin on the AWS simulator (`support`), the demo
//! (`demo`), the environment that boots real nodes (`real`) and a shell in it (`sandbox`). The plugin must not
//! depend on this crate.

pub mod demo;
pub mod output;
pub mod peer;
pub mod real;
pub mod sandbox;
pub mod support;
