//! A plan with an unknown input announces at least what the plan with its value does.

use std::collections::BTreeSet;

use anyhow::{Result, anyhow};
use serde_json::{Value as Json, json};
use starburst_core::cluster::{Inputs, NoteTopic, Plan, Prior, plan};
use starburst_core::path::Path;
use starburst_core::value::Value;
use starburst_schema::field::ALL_NODES;
use starburst_schema::{FIELDS, Kind};
use starburst_tests::support::deployment::Program;
use starburst_tests::support::pulumi::{Bench, created};
use starburst_tests::support::selection::selected;

use crate::parity::rows::{ROWS, Row};
use crate::parity::{over, set};

/// What the notes on unknown values announce.
const POSSIBLE: [(&str, &str); 3] = [
    ("may be no worker", "Harm(Outage)"),
    ("may turn out to be blue/green", "Worker Harm(LostData)"),
    (
        "the bundled template replaces yours",
        "Coordinator Worker Metastore Superset Harm(Outage) Harm(LostData) Harm(LostAccess)",
    ),
];

async fn cluster(program: &Program) -> Result<Prior> {
    let stored = created(&Bench::instant().await?, &program.inputs).await?;
    Prior::new(&stored.id, Inputs::from(&stored.inputs), Value::from(&stored.outputs))
        .map_err(|error| anyhow!("{error:?}"))
}

/// Returns the harms, the replaced nodes and the outputs that may change.
fn announced(plan: &Plan) -> BTreeSet<String> {
    let harms = plan.notes.by_topic().filter(|(topic, _)| matches!(topic, NoteTopic::Harm(_)));
    let replaces_all = !plan.replace.is_empty() || plan.template.switches_kind();
    let roles = ALL_NODES.iter().filter(|role| replaces_all || plan.replaces(**role));
    let names = harms.map(|(topic, _)| format!("{topic:?}")).chain(roles.map(|role| format!("{role:?}")));
    let notes = format!("{:?}", plan.notes);
    let possible =
        POSSIBLE.iter().filter(|(words, _)| notes.contains(words)).flat_map(|(_, effects)| effects.split(' '));
    names.chain(possible.map(str::to_owned)).chain(plan.unknown_outputs.iter().cloned()).collect()
}

/// Returns what the plan no longer announces if the value at `path` is unknown.
fn hidden(cluster: &Prior, before: &Json, after: &Json, path: &str) -> Option<String> {
    let (prior, mut inputs) = (Prior { inputs: Inputs::from(before), ..cluster.clone() }, Inputs::from(after));
    let known = announced(&plan(Some(&prior), &inputs));
    inputs.put(&Path::field(path), Value::Unknown);
    let hidden = &known - &announced(&plan(Some(&prior), &inputs));
    (!hidden.is_empty()).then(|| format!("{path}: {hidden:?}"))
}

/// Returns a program for each value of the row's input.
fn programs(base: &Program, row: &Row) -> Result<Vec<Json>> {
    let mut values = vec![Json::Null, serde_json::from_str(row.first)?, serde_json::from_str(row.second)?];
    match FIELDS.iter().find(|field| field.path == row.path).map(|field| field.kind) {
        Some(Kind::Choice(choices)) => values.extend(choices.iter().map(|choice| json!(choice))),
        _ if ["ec2.workerCount", "ec2.rollingUpdate.minInService"].contains(&row.path) => values.push(json!(0)),
        _ => {}
    }
    let unset = set(&over(&base.inputs, &serde_json::from_str(row.with)?), row.path, &Json::Null);
    Ok(values.iter().map(|value| set(&unset, row.path, value)).collect())
}

#[tokio::test]
async fn an_unknown_input_hides_no_effect() -> Result<()> {
    let full = Program::default().with("superset.enabled", true).with("hiveMetastore.type", "standalone");
    let mut found = BTreeSet::new();
    for base in [
        Program::default(),
        Program::default().with("ec2.rollingUpdate.strategy", "blueGreen"),
        full.with("ec2.haCoordinatorCount", 3),
    ] {
        let cluster = cluster(&base).await?;
        for row in selected(ROWS) {
            let programs = programs(&base, row)?;
            for (before, after) in programs.iter().flat_map(|before| programs.iter().map(move |after| (before, after)))
            {
                found.extend(hidden(&cluster, before, after, row.path));
                // An unknown value must not hide the effect of another input either.
                found.extend(hidden(&cluster, before, &set(after, "ec2.keyName", &json!("new")), row.path));
            }
        }
    }
    assert!(found.is_empty(), "{found:#?}");
    Ok(())
}

#[tokio::test]
async fn an_unknown_catalog_may_replace_nodes() -> Result<()> {
    let before = Program::default().with("catalogs.lake.iceberg.metastore", "glue");
    let cluster = cluster(&before).await?;
    let secret = ["catalogs", "lake", "iceberg", "secretProperties", "token"];
    let after = before.with(&secret.join("."), "arn:aws:secretsmanager:us-east-1:123456789012:secret:one-AbCdEf");
    assert!(plan(Some(&cluster), &Inputs::from(&after.inputs)).replaces_workers());
    for depth in 1..=secret.len() {
        assert_eq!(hidden(&cluster, &before.inputs, &after.inputs, &secret[..depth].join(".")), None);
    }
    Ok(())
}
