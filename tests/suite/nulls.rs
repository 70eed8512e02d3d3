//! `null` in a map or a list means absent, unless that could widen access or select other credentials.

use anyhow::{Context, Result, ensure};
use serde_json::{Value as Json, json};
use starburst_schema::naming::snake_case;
use starburst_schema::{FIELDS, Field, Kind, PROVIDER_CONFIG};
use starburst_tests::support::deployment::Tool;
use starburst_tests::support::deployment::outcome::{Inventory, apply_as_previewed};
use starburst_tests::support::pulumi::Bench;
use starburst_tests::support::selection::selected;
use starburst_tests::support::terraform::bench::TerraformBench;

use crate::parity::furnish;
use crate::parity::rows::ROWS;
use crate::secret_values::program_for;

const REFUSED: [&str; 6] = [
    "endpoints",
    "presto.accessControl.grants",
    "allowedAccountIds",
    "forbiddenAccountIds",
    "sharedConfigFiles",
    "sharedCredentialsFiles",
];
/// Without these inputs, more is allowed.
const REFUSED_ALONE: [&str; 1] = ["hiveMetastore.glueDatabases"];

/// Adds a null to the collection, and to each one inside it.
fn add_nulls(kind: Kind, value: &mut Json) {
    let of_rows = |rows: &[Field], object: &mut Json| {
        for row in rows {
            if matches!(row.kind, Kind::Map) || object.get(row.path).is_some() {
                add_nulls(row.kind, &mut object[row.path]);
            }
        }
    };
    let members: Vec<&mut Json> = match &mut *value {
        Json::Array(items) => items.iter_mut().collect(),
        Json::Object(map) => map.values_mut().collect(),
        _ => Vec::new(),
    };
    for member in members {
        match kind {
            Kind::Sets => add_nulls(Kind::Set, member),
            Kind::Objects(rows) | Kind::Keyed(rows) => of_rows(rows, member),
            Kind::Named(forms) => {
                forms
                    .iter()
                    .for_each(|form| member.get_mut(form.name).into_iter().for_each(|one| of_rows(form.fields, one)));
            }
            _ => {}
        }
    }
    match kind {
        Kind::List | Kind::Set | Kind::Objects(_) => {
            *value = [Json::Null].iter().chain(value.as_array().into_iter().flatten()).cloned().collect();
        }
        Kind::Map | Kind::Sets | Kind::Named(_) | Kind::Keyed(_) => value["absent"] = Json::Null,
        _ => {}
    }
}

/// Returns a collection with nothing but a null; `None` for a scalar field.
fn only_null(field: &Field) -> Option<Json> {
    let mut value = Json::Null;
    add_nulls(field.kind, &mut value);
    (!value.is_null()).then_some(value)
}

fn check(tool: Tool, field: &Field, only_null: Json) -> Result<()> {
    let mut client = tool.start()?;
    furnish(&client.simulator());
    let row = ROWS.iter().find(|row| row.path == field.path).context("no row")?;
    let mut value: Json = serde_json::from_str(row.first)?;
    let plain = program_for(field)?.with(field.path, value.clone());
    add_nulls(field.kind, &mut value);
    let (with_nulls, emptied) = (plain.with(field.path, value), plain.with(field.path, only_null.clone()));
    if REFUSED.contains(&field.path) {
        client.preview(&emptied)?.refused("null")?;
        return client.preview(&with_nulls)?.refused("null").map(drop);
    }
    apply_as_previewed(client.as_mut(), &with_nulls)?.success()?;
    let before = Inventory::of(&client.simulator()).stacks;
    apply_as_previewed(client.as_mut(), &plain)?.success()?;
    ensure!(Inventory::of(&client.simulator()).stacks == before, "removing the nulls has updated the stack");
    if REFUSED_ALONE.contains(&field.path) {
        return client.preview(&emptied)?.refused("null").map(drop);
    }
    let empty = client.preview(&plain.with(field.path, if only_null.is_array() { json!([]) } else { json!({}) }))?;
    let preview = apply_as_previewed(client.as_mut(), &emptied)?;
    ensure!(preview.passed == empty.passed, "with only a null: {}\nempty: {}", preview.text, empty.text);
    Ok(())
}

#[test]
fn in_every_input() -> Result<()> {
    let mut failed = Vec::new();
    for (field, value) in selected(FIELDS.iter().filter_map(|field| Some((field, only_null(field)?)))) {
        for tool in Tool::BENCHES {
            failed.extend(
                check(tool, field, value.clone()).err().map(|why| format!("{tool:?}, {}: {why:#}", field.path)),
            );
        }
    }
    ensure!(failed.is_empty(), "{}", failed.join("\n"));
    Ok(())
}

#[tokio::test]
async fn in_every_provider_setting() {
    for (path, value) in PROVIDER_CONFIG.iter().filter_map(|field| Some((field.path, only_null(field)?))) {
        // Any other key would be refused as an unknown service.
        let value = if path == "endpoints" { json!({ "cloudformation": null }) } else { value };
        let nested = |spell: fn(&str) -> String| {
            path.rsplit('.').fold(value.clone(), |inner, name| json!({ spell(name): inner }))
        };
        let pulumi = Bench::with_config(nested(str::to_owned)).await.err();
        let terraform = TerraformBench::with_config(nested(snake_case)).await.err();
        for error in [pulumi, terraform] {
            assert_eq!(error.is_some(), REFUSED.contains(&path), "{path}: {error:?}");
        }
    }
}
