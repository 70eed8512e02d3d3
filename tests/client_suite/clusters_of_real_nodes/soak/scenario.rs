//! A cluster and its steps, from a seed or from their names.

use std::fmt;

use anyhow::{Context, Result, ensure};
use clap::ValueEnum;
use proptest::prelude::Rng;
use proptest::test_runner::{RngAlgorithm, TestRng};

use super::changes::Change;
use super::faults::{self, Fault};
use super::setup::Setup;

/// The steps of a seed. A slow machine takes only the first ones.
const STEPS: usize = 20;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Step {
    Change(Change),
    Fault(Fault),
}

#[derive(Debug, PartialEq, Eq)]
pub struct Scenario {
    pub setup: Setup,
    pub steps: Vec<Step>,
}

impl Scenario {
    /// Reads a seed, or the name of a setup followed by those of steps.
    pub fn parse(text: &str) -> Result<Self> {
        if let Ok(seed) = text.parse() {
            return Ok(Self::of_seed(seed));
        }
        let mut words = text.split_whitespace();
        let setup = Setup::from_str(words.next().unwrap_or_default(), false).ok().with_context(|| {
            format!("a scenario is a number, or starts with one of {}", list(Setup::value_variants().iter().map(name)))
        })?;
        let known = possible_steps(setup).concat();
        let (mut steps, mut unknown) = (Vec::new(), Vec::new());
        for word in words {
            match known.iter().find(|step| step.to_string() == word) {
                Some(step) => steps.push(*step),
                None => unknown.push(word),
            }
        }
        ensure!(unknown.is_empty(), "`{}` has no step {}; its steps: {}", name(&setup), list(unknown), list(known));
        Ok(Self { setup, steps })
    }

    /// Consecutive seeds go through the setups. Half of the steps are changes.
    fn of_seed(seed: usize) -> Self {
        let mut bytes = [7; 32];
        bytes[..8].copy_from_slice(&(seed as u64).to_le_bytes());
        let mut random = TestRng::from_seed(RngAlgorithm::ChaCha, &bytes);
        let mut below = |bound: usize| random.next_u32() as usize % bound;
        let setup = Setup::value_variants()[seed % Setup::value_variants().len()];
        let kinds = possible_steps(setup);
        let draw = |_| {
            let kind = &kinds[below(kinds.len())];
            kind[below(kind.len())]
        };
        Self { setup, steps: (0..STEPS).map(draw).collect() }
    }
}

/// Returns the changes and the faults.
fn possible_steps(setup: Setup) -> [Vec<Step>; 2] {
    let changes = Change::value_variants().iter().filter(|change| change.applies_to(setup));
    let faults = faults::all().filter(|fault| fault.applies_to(setup));
    [changes.copied().map(Step::Change).collect(), faults.map(Step::Fault).collect()]
}

pub fn name(value: &impl ValueEnum) -> String {
    value.to_possible_value().map(|value| value.get_name().to_owned()).unwrap_or_default()
}

fn list(items: impl IntoIterator<Item: ToString>) -> String {
    Vec::from_iter(items.into_iter().map(|item| item.to_string())).join(", ")
}

impl fmt::Display for Step {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Change(change) => formatter.write_str(&name(change)),
            Self::Fault(fault) => fault.fmt(formatter),
        }
    }
}

impl fmt::Display for Scenario {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&name(&self.setup))?;
        self.steps.iter().try_for_each(|step| write!(formatter, " {step}"))
    }
}

#[test]
fn scenarios_round_trip_through_step_names() -> Result<()> {
    let mut drawn = Vec::new();
    for seed in 0..100 {
        let scenario = Scenario::parse(&seed.to_string())?;
        assert_eq!(Scenario::parse(&scenario.to_string())?, scenario);
        drawn.extend(scenario.steps);
    }
    let all = Setup::value_variants().iter().flat_map(|setup| possible_steps(*setup).concat());
    assert_eq!(list(all.filter(|step| !drawn.contains(step))), "");
    Scenario::parse(super::FIXED).map(drop)
}

#[test]
fn unknown_names_are_refused() {
    let error = |text| Scenario::parse(text).expect_err("a mistake").to_string();
    assert!(error("worker-count").ends_with("one of default, login, prestodb, embedded"));
    assert!(error("embedded preload release kill").starts_with("`embedded` has no step preload, kill; its steps: "));
}
