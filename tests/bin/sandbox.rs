//! `cargo sandbox`: a shell in which a user's own program creates a cluster of real nodes.

use clap::Parser;
use starburst_tests::sandbox::{Arguments, run};

fn main() -> std::process::ExitCode {
    run(&Arguments::parse()).unwrap_or_else(|error| {
        eprintln!("error: {error:#}");
        std::process::ExitCode::FAILURE
    })
}
