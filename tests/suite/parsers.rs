//! The plugin's parsers with damaged input: none panics, and what one accepts is read the same way once it is written
//! again. The damage is seeded. `PROPTEST_CASES` raises the number of cases.

use proptest::prelude::*;
use proptest::sample::{Index, select};
use proptest::test_runner::{Config, RngAlgorithm, TestCaseResult, TestRng, TestRunner};
use serde_json::{Value as Json, json};
use starburst_core::cluster::inputs::parameters;
use starburst_core::cluster::{Inputs, Prior, STATE_KEY, escape_property, parse_alluxio_properties};
use starburst_core::template::document;
use starburst_core::value::Value;
use starburst_provider::terraform::values::decode::decode;
use starburst_provider::terraform::values::encode::encode;
use starburst_provider::terraform::values::shapes::CLUSTER;
use starburst_provider::terraform::wire::DynamicValue;
use starburst_schema::FIELDS;

use crate::parity::both::{Both, named_cluster};
use crate::spelling::{checked, program};

/// What parsers treat specially, and what lies at the edges of their types.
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

/// Runs `times` as many cases as the configuration says.
fn holds<S: Strategy>(times: u32, strategy: &S, property: impl Fn(S::Value) -> TestCaseResult) {
    let usual = Config::default();
    let config = Config { cases: usual.cases.saturating_mul(times), failure_persistence: None, ..usual };
    let result =
        TestRunner::new_with_rng(config, TestRng::deterministic_rng(RngAlgorithm::ChaCha)).run(strategy, property);
    result.unwrap_or_else(|error| panic!("{error}"));
}

#[test]
fn templates() {
    let yaml = "Parameters: {Count: {Type: Number, Default: 010}}\nResources:\n  Topic: &a\n    Type: AWS::SNS::Topic\n    \
                Properties:\n      Name: !Sub |\n        ${Count}\n      Tags: [!GetAtt A.B, !If [C, yes, 1.5], 'x']\n";
    let json = r#"{"Resources": {"Topic": {"Type": "AWS::SNS::Topic", "Properties": {"Tags": [1, true, "\u00e9"]}}}}"#;
    holds(8, &prop_oneof![text(yaml), text(json)], |text| {
        if let Ok(tree) = document::tree(&text) {
            // A replacement character is the sign of another encoding, unless it is written as an escape.
            let written = tree.to_string().replace('\u{fffd}', "\\ufffd");
            prop_assert_eq!(document::tree(&written).map(|again| again.to_string().len()), Ok(tree.to_string().len()));
        }
        Ok(())
    });
}

#[test]
fn property_files() {
    holds(8, &text("# a\r\na.b = c\\\n  d\n! e\nf\\ g:\\u00e9\\t\nh \\ud83d\\ude00\ni\n"), |text| {
        if let Ok(read) = parse_alluxio_properties(&text) {
            let escaped = |text: &str| text.chars().map(escape_property).collect::<String>();
            let lines: Vec<String> =
                read.iter().map(|(key, value)| format!("{}={}", escaped(key), escaped(value))).collect();
            prop_assert_eq!(parse_alluxio_properties(&lines.join("\n")), Ok(read));
        }
        Ok(())
    });
}

#[tokio::test]
async fn values_of_terraform() -> anyhow::Result<()> {
    let mut both = Both::instant().await?;
    both.apply(&named_cluster()).await?;
    let stored = DynamicValue { json: both.state()?.to_string().into(), ..DynamicValue::default() };
    let state =
        decode(Some(&stored), &CLUSTER).ok().flatten().ok_or_else(|| anyhow::anyhow!("the state is unreadable"))?;
    let packed = damaged(encode(Some(&state), &CLUSTER).msgpack).prop_map(|msgpack| (msgpack, Vec::new()));
    holds(4, &prop_oneof![packed, damaged(stored.json).prop_map(|json| (Vec::new(), json))], |(msgpack, json)| {
        if let Ok(value) = decode(Some(&DynamicValue { msgpack, json }), &CLUSTER) {
            let again = decode(Some(&encode(value.as_ref(), &CLUSTER)), &CLUSTER);
            prop_assert_eq!(again.ok(), Some(value));
        }
        Ok(())
    });
    Ok(())
}

#[test]
fn the_record() {
    let read = |text: Value| {
        let outputs = Value::Map([(STATE_KEY.to_owned(), text)].into());
        Prior::new("arn", Inputs::default(), outputs).ok().map(|prior| prior.record)
    };
    holds(
        8,
        &text(r#"{"version":1,"templateVersion":4,"derived":{"AccessRevision":"12","ImageId":"ami-1"}}"#),
        |text| {
            if let Some(record) = read(Value::text(text)) {
                prop_assert_eq!(read(record.to_value()), Some(record));
            }
            Ok(())
        },
    );
}

/// These are ARNs, durations, networks, schedules and all other forms, from a program and from a stack's parameters.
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
