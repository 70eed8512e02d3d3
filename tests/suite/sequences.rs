//! Property test: in a random sequence of changes, each apply does what its preview said.

mod events;
mod generator;

use std::ops::Range;

use anyhow::{Context, Result, bail, ensure};
use starburst_tests::support::deployment::{Program, Tool};
use starburst_tests::support::released::{self, Scenario, VERSIONS};
use starburst_tests::support::selection::selected;

use self::events::Event;
use self::generator::Generator;
use crate::parity::furnish;

/// The changes that each sequence applies after its create.
const CHANGES: usize = 5;
/// Previews refuse many random programs.
const ATTEMPTS: usize = 100;

#[test]
fn pulumi_applies_what_it_previews() -> Result<()> {
    run_all(Tool::PulumiBench, Tool::Pulumi, 100..120)
}

#[test]
fn terraform_applies_what_it_previews() -> Result<()> {
    run_all(Tool::TerraformBench, Tool::Terraform, 20..40)
}

fn run_all(bench: Tool, client: Tool, seeds: Range<usize>) -> Result<()> {
    let mut seeds = Vec::from_iter(selected(seeds));
    if let Ok(range) = std::env::var("STARBURST_SEQUENCES") {
        let (start, end) = range.split_once("..").context("STARBURST_SEQUENCES is a range, such as 0..1000")?;
        seeds = Vec::from_iter(start.parse()?..end.parse()?);
    }
    let tool = if std::env::var_os("STARBURST_REAL_CLIENTS").is_some() { client } else { bench };
    let mut failed = Vec::new();
    for seed in seeds {
        let mut history = Vec::new();
        if let Err(error) = run(tool, seed, &mut history) {
            println!("{tool:?}, seed {seed}: {error:#}\n  {}", history.join("\n  "));
            failed.push(seed);
        }
    }
    ensure!(failed.is_empty(), "these seeds failed: {failed:?}");
    Ok(())
}

fn run(tool: Tool, seed: usize, history: &mut Vec<String>) -> Result<()> {
    let mut deployment = tool.start()?;
    furnish(&deployment.simulator());
    events::host_copy(&deployment.simulator());
    let mut generator = Generator::new(seed, tool)?;
    // Every other sequence starts with a cluster of a released plugin.
    let mut program = Program::default();
    if seed % 2 == 1 {
        let (version, _) = VERSIONS[seed / 2 % VERSIONS.len()];
        program = released::replay(deployment.as_mut(), version, Scenario::Plain)?.with("stack.templateVersion", ());
        history.push(format!("a recorded cluster of version {version}"));
    }
    for _ in 0..ATTEMPTS {
        let mut next = generator.change(&program, history.len())?;
        let event = if history.is_empty() { None } else { Event::draw(&mut generator, &program, &mut next) };
        // Only a preview with all values can refuse a wrong one. An event needs a program that is valid without it.
        if (next.unknown.is_some() || event.is_some())
            && !deployment.preview(&Program { unknown: None, ..next.clone() })?.lacks(events::UNPLANNED)?.passed
        {
            continue;
        }
        let cause = event.map(|event| format!("{event:?}: ")).unwrap_or_default();
        history.push(cause + &generator::describe(&program, &next));
        let preview = match event {
            Some(event) => event.apply(tool, &mut deployment, &program, &next)?,
            None => events::apply_undisturbed(deployment.as_mut(), &next)?,
        };
        if event.is_none() && !(preview.passed && preview.has_changes) {
            history.pop();
        }
        if preview.passed {
            next.unknown = None;
            program = next;
        }
        if history.len() > CHANGES {
            return Ok(());
        }
    }
    bail!("only {} programs were applied", history.len())
}
