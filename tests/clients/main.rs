//! `cargo demo`: gets what the demo takes, all of it at once, and starts the program that tells it. It is small, so that a
//! first demo shows within seconds what it is waiting for.

use std::os::unix::process::CommandExt as _;
use std::process::{Command, ExitCode};

use anyhow::{Context, Result, anyhow};
use real_clients::{memory, plugin, skipped, tools};

fn main() -> ExitCode {
    match run() {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("\nerror: {error:#}");
            ExitCode::FAILURE
        }
    }
}

/// Returns only when something is wrong: the story takes the place of this program.
fn run() -> Result<()> {
    let arguments: Vec<_> = std::env::args_os().skip(1).collect();
    let is_help = arguments.iter().any(|argument| argument == "--help" || argument == "-h");
    let with_tofu = arguments.iter().any(|argument| argument == "--terraform");
    memory::check()?;
    // The compiler spends minutes in one package, on one core: the client is built beside it.
    let client = std::thread::spawn(move || match (is_help, with_tofu) {
        (true, _) => Ok(()),
        (false, true) => tools::tofu().map(drop),
        (false, false) => tools::pulumi().map(drop),
    });
    let story = plugin::story()?;
    let client = client.join().map_err(|_| anyhow!("getting the client panicked"))?;
    // What is missing is told by the story, where it is needed.
    if let Err(error) = client
        && skipped("demo", &error).is_none()
    {
        return Err(error);
    }
    Err(Command::new(&story).args(arguments).exec()).with_context(|| format!("starting {}", story.display()))
}
