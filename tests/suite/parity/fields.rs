//! Sets, changes and removes the selected fields, and removes whole sections. Both clients must behave the same at each
//! step, and plan no change afterwards.

use std::collections::BTreeSet;

use anyhow::{Context, Result, ensure};
use fake_aws as fake;
use serde_json::{Value as Json, json};
use starburst_schema::fields::REGION;
use starburst_schema::fields::stack::{TEMPLATE_CURRENT, TEMPLATE_PREFIX};
use starburst_schema::{Clients, FIELDS, Field, SECTIONS};

use super::both::{Both, Outcome};
use super::rows::{BODY, OTHER_BODY, ROWS, Row};
use super::{over, set, three_workers};
use crate::spelling::otherwise;
use starburst_tests::support::selection::selected;
use starburst_tests::support::terraform::core::Action;

fn parsed(text: &str) -> Result<Json> {
    serde_json::from_str(text).with_context(|| text.to_owned())
}

/// Creates the resources that the rows refer to and that the seed data lacks.
pub fn furnish(simulator: &fake::World) {
    let place = fake::state::AccountRegion {
        account: fake::ACCOUNT.to_owned(),
        region: starburst_tests::support::pulumi::REGION.to_owned(),
    };
    simulator.with(|state| {
        let region = state.region(&place);
        let pair = region.kind("key-pair").get(fake::seed::KEY_PAIR).cloned().unwrap_or_default();
        region.kind("key-pair").insert(
            "operators".to_owned(),
            json!({ "keyName": "operators", "keyPairId": "key-0b0b0b0b0b0b0b0b0", "keyType": pair["keyType"] }),
        );
        region.buckets.insert("more-data".to_owned(), fake::state::Bucket::default());
    });
    for name in ["slow", "slower"] {
        let arn =
            format!("arn:aws:cloudwatch:{}:{}:alarm:{name}", starburst_tests::support::pulumi::REGION, fake::ACCOUNT);
        simulator.set_alarm(starburst_tests::support::pulumi::REGION, &arn, false);
    }
    simulator.settings(|settings| settings.instance_profiles.push("presto-nodes".to_owned()));
    for (key, text) in [("joint.json", BODY), ("other.json", OTHER_BODY)] {
        let text = serde_json::from_str::<String>(text).unwrap_or_default();
        assert!(
            simulator.put_object(starburst_tests::support::pulumi::REGION, fake::seed::BUCKET, key, &text),
            "there is no bucket"
        );
    }
}

/// Applies the program, and checks that another apply after a refresh changes nothing.
async fn step(both: &mut Both, program: &Json) -> Result<Outcome> {
    let outcome = both.apply(program).await?;
    if matches!(outcome, Outcome::Done(_)) {
        both.refresh().await.context("refresh")?;
        let again = both.apply(program).await.context("apply again")?;
        let nothing = Outcome::Done(Action::NoOp);
        let settled = again == nothing && both.last == Some(nothing);
        ensure!(settled, "the next apply is {again:?} under Pulumi and {:?} under Terraform", both.last);
    }
    Ok(outcome)
}

async fn furnished() -> Result<Both> {
    let both = Both::instant().await?;
    for simulator in both.simulators() {
        furnish(&simulator);
    }
    Ok(both)
}

/// Sets, changes and removes one field. Returns the outcome of each step.
async fn life(field: &Field, row: &Row) -> Result<Vec<Outcome>> {
    let mut both = furnished().await?;
    let base = over(&three_workers(), &parsed(row.with)?);
    let first = set(&base, field.path, &parsed(row.first)?);
    let second = over(&set(&base, field.path, &parsed(row.second)?), &parsed(row.along)?);
    let mut steps = vec![("create", first.clone()), ("change", second)];
    if !is_needed(field) {
        steps.push(("take away", set(&first, field.path, &Json::Null)));
    }
    let mut ends = Vec::new();
    for (name, program) in steps {
        ends.push(step(&mut both, &program).await.with_context(|| name)?);
        if ends == [Outcome::Done(Action::Create)] {
            // Vary the spelling from field to field.
            for choice in [row.path.len(), row.path.len() + 1] {
                let again = both.apply(&otherwise(&program, choice)).await.context("spelled otherwise")?;
                let nothing = Outcome::Done(Action::NoOp);
                ensure!(
                    again == nothing && both.last == Some(nothing),
                    "spelled otherwise: {again:?}, {:?}",
                    both.last
                );
            }
        }
    }
    Ok(ends)
}

/// The stack name counts as required, because Terraform does not generate one.
fn is_needed(field: &Field) -> bool {
    field.kept || field.path == starburst_schema::fields::stack::NAME.path
}

#[test]
fn every_field_has_its_row() {
    let rows: BTreeSet<&str> = ROWS.iter().map(|row| row.path).collect();
    let fields: BTreeSet<&str> = FIELDS
        .iter()
        .filter(|field| field.clients == Clients::Both && field.path != REGION.path)
        .map(|field| field.path)
        .collect();
    assert_eq!(rows, fields);
    assert_eq!(rows.len(), ROWS.len(), "a row twice");
}

/// Checks that the create and the change succeeded: steps that both clients reject would prove little.
fn assert_moved(row: &Row, ends: &[Outcome]) -> Result<()> {
    // Before there is a stack, there is no template to keep.
    if row.path == TEMPLATE_CURRENT.path {
        ensure!(matches!(ends.first(), Some(Outcome::Failed(_))), "{}: {:?}", row.path, ends.first());
        return Ok(());
    }
    ensure!(
        ends.first() == Some(&Outcome::Done(Action::Create)),
        "{}: the create ends as {:?}",
        row.path,
        ends.first()
    );
    let moved = [Outcome::Done(Action::Update), Outcome::Done(Action::Replace)];
    ensure!(ends.get(1).is_some_and(|end| moved.contains(end)), "{}: the change ends as {:?}", row.path, ends.get(1));
    Ok(())
}

/// Tests the selected fields of these sections, each with its own cluster.
async fn lives(sections: &[&str]) -> Result<()> {
    let mut wrong = Vec::new();
    let rows = ROWS.iter().filter(|row| sections.iter().any(|section| row.path.split('.').next() == Some(section)));
    for row in selected(rows) {
        let field = FIELDS.iter().find(|field| field.path == row.path).context("no such field")?;
        let ended = match life(field, row).await {
            Ok(ends) => assert_moved(row, &ends),
            Err(why) => Err(why),
        };
        if let Err(why) = ended {
            wrong.push(format!("{}: {why:#}", row.path));
        }
    }
    ensure!(wrong.is_empty(), "{} differ:\n{}", wrong.len(), wrong.join("\n"));
    Ok(())
}

#[tokio::test]
async fn removing_a_section_matches() -> Result<()> {
    let mut wrong = Vec::new();
    for section in SECTIONS {
        let mut below = FIELDS.iter().filter(|field| field.path.starts_with(&format!("{}.", section.path)));
        if below.clone().any(|field| is_needed(field)) || section.path == TEMPLATE_PREFIX {
            continue;
        }
        let field = below.next().context("a section without fields")?;
        let row = ROWS.iter().find(|row| row.path == field.path).context("a field without row")?;
        let mut both = furnished().await?;
        let written = set(&over(&three_workers(), &parsed(row.with)?), field.path, &parsed(row.first)?);
        for (name, program) in [("set", &written), ("take away", &set(&written, section.path, &Json::Null))] {
            if let Err(why) = step(&mut both, program).await {
                wrong.push(format!("{}: {name}: {why:#}", section.path));
            }
        }
    }
    ensure!(wrong.is_empty(), "{} differ:\n{}", wrong.len(), wrong.join("\n"));
    Ok(())
}

/// A parameter used only under a false condition affects no resource, so AWS reports no update unless something else
/// changes too.
#[tokio::test]
async fn unused_fields_leave_an_empty_plan() -> Result<()> {
    let mut wrong = Vec::new();
    let mut changed = 0;
    for row in ROWS.iter().filter(|row| row.with != "{}") {
        let mut both = furnished().await?;
        for value in [row.first, row.second, "null"] {
            match step(&mut both, &set(&three_workers(), row.path, &parsed(value)?)).await {
                Ok(Outcome::Done(_)) => changed += 1,
                Ok(_) => break,
                Err(why) => wrong.push(format!("{} to {value}: {why:#}", row.path)),
            }
        }
    }
    ensure!(wrong.is_empty(), "{} are left:\n{}", wrong.len(), wrong.join("\n"));
    ensure!(changed >= 6, "nearly every step is refused: {changed}");
    Ok(())
}

#[tokio::test]
async fn network_fields_match() -> Result<()> {
    lives(&["network"]).await
}

#[tokio::test]
async fn ec2_fields_match() -> Result<()> {
    lives(&["ec2"]).await
}

#[tokio::test]
async fn software_fields_match() -> Result<()> {
    lives(&["presto", "alluxio", "packages"]).await
}

#[tokio::test]
async fn service_fields_match() -> Result<()> {
    lives(&["hiveMetastore", "s3", "catalogs", "monitoring", "superset"]).await
}

#[tokio::test]
async fn stack_fields_match() -> Result<()> {
    lives(&["stack"]).await
}
