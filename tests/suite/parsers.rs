//! Feeds corrupted input to the plugin's parsers: none may panic, and accepted input must survive a round trip. The
//! corruption is deterministic. `PROPTEST_CASES` raises the number of cases.

#[path = "../fuzz/checks.rs"]
mod checks;

use std::path::Path;

use proptest::prelude::*;
use proptest::sample::{Index, select};
use proptest::test_runner::{Config, RngAlgorithm, TestCaseResult, TestRng, TestRunner};
use serde_json::{Value as Json, json};
use starburst_core::cluster::inputs::parameters;
use starburst_provider::terraform;
use starburst_provider::terraform::values::decode::decode;
use starburst_provider::terraform::values::encode::encode;
use starburst_provider::terraform::values::shapes::CLUSTER;
use starburst_provider::terraform::wire::DynamicValue;
use starburst_schema::FIELDS;

use crate::parity::both::{Both, named_cluster};
use crate::spelling::{checked, program};

/// Special characters and boundary values.
const PIECES: [&str; 32] = [
    "\"",
    "'",
    "\\",
    "\\u",
    "\\ud800",
    ":",
    "::",
    "=",
    ",",
    ".",
    "/",
    "*",
    "&a ",
    "*a",
    "!",
    "#",
    "{",
    "}",
    "[",
    "]",
    "-",
    "\n",
    "\r",
    "\t",
    " ",
    "\0",
    "é",
    "İ",
    "\u{1f600}",
    "0",
    "99999999999999999999",
    "1e999",
];

/// Returns the sample with up to four parts replaced.
fn damaged(sample: Vec<u8>) -> impl Strategy<Value = Vec<u8>> {
    let piece = prop_oneof![
        3 => select(&PIECES[..]).prop_map(|piece| piece.as_bytes().to_vec()),
        1 => proptest::collection::vec(any::<u8>(), 0..3),
    ];
    proptest::collection::vec((any::<Index>(), 0..4_usize, piece), 1..5).prop_map(move |edits| {
        let mut bytes = sample.clone();
        for (place, length, piece) in edits {
            let from = place.index(bytes.len() + 1);
            bytes.splice(from..bytes.len().min(from + length), piece);
        }
        bytes
    })
}

fn text(sample: &str) -> impl Strategy<Value = String> + use<> {
    damaged(sample.into()).prop_map(|bytes| String::from_utf8_lossy(&bytes).into_owned())
}

/// Runs `times` the configured number of cases.
fn holds<S: Strategy>(times: u32, strategy: &S, property: impl Fn(S::Value) -> TestCaseResult) {
    let usual = Config::default();
    let config = Config { cases: usual.cases.saturating_mul(times), failure_persistence: None, ..usual };
    let result =
        TestRunner::new_with_rng(config, TestRng::deterministic_rng(RngAlgorithm::ChaCha)).run(strategy, property);
    result.unwrap_or_else(|error| panic!("{error}"));
}

/// Runs a check with damaged copies of its seeds.
fn holds_for_seeds(parser: &str, check: fn(&[u8])) -> anyhow::Result<()> {
    for seed in std::fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("fuzz/seeds").join(parser))? {
        let seed = std::fs::read(seed?.path())?;
        check(&seed);
        holds_for(4, seed, check);
    }
    Ok(())
}

fn holds_for(times: u32, sample: Vec<u8>, check: fn(&[u8])) {
    holds(times, &damaged(sample), |bytes| {
        check(&bytes);
        Ok(())
    });
}

#[test]
fn templates() -> anyhow::Result<()> {
    holds_for_seeds("templates", checks::template)
}

#[test]
fn property_files() -> anyhow::Result<()> {
    holds_for_seeds("properties", checks::property_file)
}

#[tokio::test]
async fn values_of_terraform() -> anyhow::Result<()> {
    let mut both = Both::instant().await?;
    both.apply(&named_cluster()).await?;
    let stored = DynamicValue { json: both.state()?.to_string().into(), ..DynamicValue::default() };
    let state =
        decode(Some(&stored), &CLUSTER).ok().flatten().ok_or_else(|| anyhow::anyhow!("the state is unreadable"))?;
    for sample in [encode(Some(&state), &CLUSTER).msgpack, stored.json] {
        holds_for(2, sample, checks::terraform_value);
    }
    holds_for_seeds("terraform", checks::terraform_value)
}

#[test]
fn private_state_record() -> anyhow::Result<()> {
    holds_for_seeds("record", checks::record)
}

#[test]
fn arns_and_durations() -> anyhow::Result<()> {
    holds_for_seeds("arns", checks::arn)?;
    holds_for_seeds("durations", checks::duration)
}

/// Covers ARNs, durations, networks, schedules and all other formats, both as inputs and as stack parameters.
#[test]
fn the_example_of_each_input() {
    let examples = FIELDS.iter().enumerate().map(|(at, field)| {
        let sample = serde_json::from_str::<String>(field.example).unwrap_or_else(|_| field.example.to_owned());
        text(&sample).prop_map(move |text| (at, text))
    });
    holds(8, &proptest::strategy::Union::new(examples), |(at, text)| {
        let field = FIELDS[at];
        let written = serde_json::from_str::<Json>(&text).unwrap_or_else(|_| json!(text));
        let first = checked(&program(field, &written), None);
        prop_assert_eq!(&checked(&program(field, &written), Some(&first)), &first, "{}", field.path);
        checked(&program(field, &Json::Null), Some(&first));
        drop(parameters::decode(field, &text));
        Ok(())
    });
}
