//! Property test: for any valid inputs, a create followed by a refresh leaves an empty plan.

use anyhow::{Context, Result};
use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};
use starburst_core::path::{Casing, Path};
use starburst_core::value::Value;
use starburst_provider::pulumi::encode::{Unknowns, encode};
use starburst_provider::pulumi::wire::diff_response::DiffChanges;

use crate::generate;
use starburst_tests::support::pulumi::{Bench, to_json};
use starburst_tests::support::selection::selected_count;

/// Number of generated programs in a run of all cases, unless `STARBURST_PROGRAMS` has another. Each is created in an
/// empty account, refreshed and diffed.
const PROGRAMS: usize = 400;

/// Number of parallel tests that share the programs.
const TESTS: usize = 4;

#[tokio::test]
async fn create_then_refresh_leaves_an_empty_plan_1() -> Result<()> {
    share(0).await
}

#[tokio::test]
async fn create_then_refresh_leaves_an_empty_plan_2() -> Result<()> {
    share(1).await
}

#[tokio::test]
async fn create_then_refresh_leaves_an_empty_plan_3() -> Result<()> {
    share(2).await
}

#[tokio::test]
async fn create_then_refresh_leaves_an_empty_plan_4() -> Result<()> {
    share(3).await
}

/// Tests every fourth program, starting at `first`.
async fn share(first: usize) -> Result<()> {
    let programs = generate::inputs();
    let bench = Bench::instant().await?;
    let count = std::env::var("STARBURST_PROGRAMS").map_or(Ok(selected_count(PROGRAMS)), |count| count.parse())?;
    for number in (first..count).step_by(TESTS) {
        // Seeding by number makes the programs reproducible, and lets each test generate only its own.
        let mut seed = [7; 32];
        seed[..8].copy_from_slice(&number.to_le_bytes());
        let rng = TestRng::from_seed(RngAlgorithm::ChaCha, &seed);
        let mut runner = TestRunner::new_with_rng(Config::default(), rng);
        let tree = programs.new_tree(&mut runner).map_err(|why| anyhow::anyhow!("{why}"))?;
        // Reset all accounts and regions to their seed data.
        bench.simulator.with(|state| state.places.clear());
        bench.simulator.with(|state| state.zones = fake_aws::seed::zones());
        bench.simulator.clear_calls();
        // Within one run, the next create would count as a replacement of the previous cluster.
        bench.configure().await?;
        one(&bench, &tree.current()).await.with_context(|| format!("program {number}: {:?}", tree.current()))?;
    }
    Ok(())
}

async fn one(bench: &Bench, program: &Value) -> Result<()> {
    let mut program = program.clone();
    let (written, stored) = loop {
        let written = to_json(&encode(&program, Unknowns::Kept));
        match bench.create(&written).await? {
            Ok(stored) => break (written, stored),
            Err(apply_failure) => {
                let named = without_what_is_named(&mut program, &apply_failure.text);
                anyhow::ensure!(named, "create: {}", apply_failure.text);
            }
        }
    };
    let fresh = bench.refresh(&stored).await?.context("it is gone after a refresh")?;
    let checked = bench.checked(Some(&fresh.inputs), &written).await?;
    let diff = bench.diff(&fresh, &checked).await?;
    anyhow::ensure!(
        diff.changes == DiffChanges::DiffNone as i32,
        "a refresh shows {:?}; refreshed {}, checked {checked}",
        diff.detailed_diff.keys().collect::<Vec<_>>(),
        fresh.inputs
    );
    Ok(())
}

/// Removes the inputs that violations name, because they refer to resources missing from the seed data. Returns false
/// if there was nothing to remove, which means that the failure has another cause.
fn without_what_is_named(program: &mut Value, text: &str) -> bool {
    let mut removed = false;
    for line in text.lines().filter(|line| line.starts_with("  ") && line.contains(": SB1")) {
        let path = Path::field(line.trim().split(": SB1").next().unwrap_or_default());
        let path = if program.at(&path).is_null() { parent(&path) } else { path };
        if !program.at(&path).is_null() {
            program.put(&path, Value::Null);
            removed = true;
        }
    }
    removed
}

fn parent(path: &Path) -> Path {
    let text = path.render(Casing::Camel);
    Path::field(text.rsplit_once(['.', '[']).map_or("", |(above, _)| above))
}
