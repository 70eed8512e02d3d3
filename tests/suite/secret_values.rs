//! No message prints a part of a secret, whichever input it lands in, and at whatever level it is marked.

use anyhow::{Result, ensure};
use serde_json::{Value as Json, json};
use starburst_provider::pulumi::decode::{SECRET, SIGNATURE};
use starburst_schema::{Clients, FIELDS, Field, Kind};
use starburst_tests::support::deployment::{Program, Tool};

use crate::parity::both::named_cluster;
use crate::parity::rows::ROWS;
use crate::parity::{furnish, over};

/// Every word of a wrong value contains this.
const CANARY: &str = "7317317";

fn wrong_values() -> [Json; 6] {
    [
        json!("Pass7317317"),
        json!("https://u7317317:P7317317@h7317317.example:x7317317/a7317317, b7317317"),
        json!("s3://b7317317/K7317317"),
        json!("arn:aws:secretsmanager:eu-west-1:731731700000:secret:N7317317-AbCdEf"),
        json!(7_317_317),
        json!({ "password": ["Pass7317317"] }),
    ]
}

/// Returns values of the field with `wrong` in each possible place, each with the JSON pointer of that place.
fn places(field: &Field, wrong: &Json) -> Vec<(String, Json)> {
    let in_object = |rows: &[Field], pointer: &str, wrap: &dyn Fn(Json) -> Json| {
        let example = |row: &Field| (row.path, serde_json::from_str::<Json>(row.example).unwrap_or_default());
        let valid = Json::from_iter(rows.iter().filter(|row| row.required).map(example));
        let inner = rows.iter().flat_map(|row| places(row, wrong).into_iter().map(|place| (row.path, place)));
        Vec::from_iter(inner.map(|(name, (rest, value))| {
            (format!("{pointer}/{name}{rest}"), wrap(over(&valid, &json!({ name: value }))))
        }))
    };
    let mut all = match field.kind {
        Kind::List | Kind::Set => vec![("/0".to_owned(), json!([wrong]))],
        Kind::Map => vec![("/one".to_owned(), json!({ "one": wrong }))],
        Kind::Sets => vec![("/one/0".to_owned(), json!({ "one": [wrong] }))],
        Kind::Objects(rows) => in_object(rows, "/0", &|object| json!([object])),
        Kind::Keyed(rows) => in_object(rows, "/one", &|object| json!({ "one": object })),
        Kind::Named(forms) => Vec::from_iter(forms.iter().flat_map(|form| {
            in_object(form.fields, &format!("/one/{}", form.name), &|object| json!({ "one": { form.name: object } }))
        })),
        _ => Vec::new(),
    };
    all.push((String::new(), wrong.clone()));
    all
}

/// Returns a program with the inputs that the field needs.
pub fn program_for(field: &Field) -> Result<Program> {
    let needed = ROWS.iter().find(|row| row.path == field.path).map_or("{}", |row| row.with);
    Ok(Program { inputs: over(&named_cluster(), &serde_json::from_str(needed)?), ..Program::default() })
}

#[test]
fn a_marked_value_is_never_printed() -> Result<()> {
    let (mut client, mut printed) = (Tool::PulumiBench.start()?, Vec::new());
    furnish(&client.simulator());
    for field in FIELDS.iter().filter(|field| field.clients == Clients::Both) {
        let mut is_named = false;
        for (inner, value) in wrong_values().iter().flat_map(|wrong| places(field, wrong)) {
            let pointer = format!("/{}{inner}", field.path.replace('.', "/"));
            for end in pointer.match_indices('/').skip(1).map(|(at, _)| at).chain([pointer.len()]) {
                let mut program = program_for(field)?.with(field.path, value.clone());
                let marked = program.inputs.pointer_mut(&pointer[..end]).expect("the value was just set");
                *marked = json!({ SIGNATURE: SECRET, "value": marked });
                let preview = client.preview(&program)?;
                is_named |= !preview.passed && preview.text.contains(field.path);
                if let Some((before, _)) = preview.text.split_once(CANARY) {
                    let context = &before[before.floor_char_boundary(before.len().saturating_sub(90))..];
                    printed.push(format!("{pointer}, marked at {}: {context}", &pointer[..end]));
                }
            }
        }
        ensure!(is_named, "no error names {}", field.path);
    }
    ensure!(printed.is_empty(), "{}", printed.join("\n"));
    Ok(())
}

/// Terraform does not tell a provider which values are sensitive.
#[test]
fn a_secret_input_needs_no_mark() -> Result<()> {
    for tool in Tool::BENCHES {
        let mut client = tool.start()?;
        for field in FIELDS.iter().filter(|field| field.is_secret()) {
            for wrong in [format!("P{CANARY}\nQ{CANARY}"), format!("P{CANARY}, ").repeat(1000)] {
                let (_, value) = places(field, &json!(wrong)).swap_remove(0);
                client.preview(&program_for(field)?.with(field.path, value))?.lacks(CANARY)?;
            }
        }
    }
    Ok(())
}

#[test]
fn an_error_does_not_quote_a_secret_script() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let script = folder.path().join("boot.sh");
    std::fs::write(&script, format!("#!/bin/bash\n(cd /opt) Token{CANARY}\n"))?;
    let secret = json!({ SIGNATURE: SECRET, "value": script });
    let program = Program::default().with("stack.assetBucket", "analytics-data").with("presto.bootstrapScript", secret);
    Tool::PulumiBench
        .start()?
        .preview(&program)?
        .refused("bash cannot read the script: line 2")?
        .lacks(CANARY)
        .map(drop)
}
