//! Draws changes of a program from the field table.

use anyhow::Result;
use fake_aws::seed;
use proptest::prelude::Rng;
use proptest::test_runner::{RngAlgorithm, TestRng};
use serde_json::{Value as Json, json};
use starburst_schema::fields::{access, stack};
use starburst_schema::{Clients, FIELDS, Field, Kind};
use starburst_tests::support::deployment::{Program, Tool};
use tempfile::TempDir;

use crate::parity::rows::ROWS;
use crate::parity::{over, set};

pub struct Generator {
    random: TestRng,
    fields: Vec<&'static Field>,
    /// The row of the first change. Consecutive seeds go through the whole table.
    subject: Option<&'static Field>,
    files: TempDir,
}

impl Generator {
    pub fn new(seed: usize, tool: Tool) -> Result<Self> {
        let mut bytes = [7; 32];
        bytes[..8].copy_from_slice(&seed.to_le_bytes());
        let fields =
            Vec::from_iter(FIELDS.iter().copied().filter(|field| field.clients == Clients::Both || !tool.is_pulumi()));
        let random = TestRng::from_seed(RngAlgorithm::ChaCha, &bytes);
        Ok(Self { random, subject: Some(fields[seed % fields.len()]), fields, files: tempfile::tempdir()? })
    }

    /// Returns the next program, after `applied` earlier ones. Half of the changes are to inputs that are already set.
    pub fn change(&mut self, program: &Program, applied: usize) -> Result<Program> {
        let mut next = program.clone();
        if applied == 0 {
            for (path, value) in [
                ("superset.enabled", json!(true)),
                ("hiveMetastore.type", json!("standalone")),
                ("ec2.haCoordinatorCount", json!(3)),
                ("ec2.rollingUpdate.strategy", json!("blueGreen")),
                ("network.vpcEndpoints", json!("all")),
            ] {
                if self.below(4) == 0 {
                    next = next.with(path, value);
                }
            }
            let files = Vec::from_iter(self.fields.iter().copied().filter(|field| is_file(field)));
            let file = files[self.below(files.len())];
            self.set(&mut next, file)?;
        }
        let written = Vec::from_iter(
            self.fields.iter().copied().filter(|field| !program.at(field.path).is_null() && !field.required),
        );
        for _ in 0..if applied == 0 { 3 } else { 1 + self.below(4) / 3 } {
            let pool = if applied > 0 && self.below(2) == 0 { written.clone() } else { self.fields.clone() };
            let field = self.subject.take_if(|_| applied > 0).unwrap_or(pool[self.below(pool.len())]);
            let is_unknown = applied > 0 && self.below(6) == 0;
            next.unknown = next.unknown.or(is_unknown.then_some(field.path));
            // An unknown value can turn out to be unchanged.
            if !is_unknown || self.below(4) > 0 {
                self.set(&mut next, field)?;
            }
        }
        Ok(next)
    }

    pub fn below(&mut self, bound: usize) -> usize {
        self.random.next_u32() as usize % bound
    }

    /// Changes or removes an input, and adds the inputs that it needs.
    fn set(&mut self, program: &mut Program, field: &Field) -> Result<()> {
        let row = ROWS.iter().find(|row| row.path == field.path);
        let texts = row.map_or(vec![field.example], |row| vec![row.first, row.second]);
        let mut values = texts.into_iter().map(serde_json::from_str).collect::<Result<Vec<Json>, _>>()?;
        let second = values.get(1).cloned();
        values.extend(more_values(field));
        values.extend((field.path != stack::NAME.path && !field.required).then_some(Json::Null));
        values.retain(|value| value != program.at(field.path));
        let mut value = values.swap_remove(self.below(values.len()));
        if is_file(field) && self.below(2) == 0 {
            value = self.local_file(field)?;
            program.inputs = over(&json!({ "stack": { "assetBucket": seed::BUCKET } }), &program.inputs);
        }
        if let Some(row) = row.filter(|_| !value.is_null()) {
            program.inputs = over(&serde_json::from_str(row.with)?, &program.inputs);
            if Some(&value) == second.as_ref() {
                program.inputs = over(&program.inputs, &serde_json::from_str(row.along)?);
            }
        }
        program.inputs = set(&set(&program.inputs, field.path, &Json::Null), field.path, &value);
        Ok(())
    }

    fn local_file(&mut self, field: &Field) -> Result<Json> {
        let number = 100 + self.below(3);
        let path = self.files.path().join(format!("{}-{number}", field.path));
        match field.kind {
            Kind::Folder => {
                std::fs::create_dir_all(path.join("etc"))?;
                std::fs::write(path.join("etc/config.properties"), format!("query.max-stage-count={number}\n"))?;
            }
            _ if field.path == access::RULES.path => {
                std::fs::write(
                    &path,
                    json!({ "catalogs": [{ "user": format!("u{number}"), "allow": "all" }] }).to_string(),
                )?;
            }
            _ if field.path == access::GROUPS_FILE.path => std::fs::write(&path, format!("analysts:u{number}\n"))?,
            _ => std::fs::write(&path, format!("#!/bin/bash\necho {number}\n"))?,
        }
        Ok(json!(path))
    }
}

fn is_file(field: &Field) -> bool {
    matches!(field.kind, Kind::File | Kind::Folder)
}

/// Returns the values at which an input behaves differently than with those of its row.
fn more_values(field: &Field) -> Vec<Json> {
    match (field.path, field.kind) {
        (_, Kind::Choice(choices)) => choices.iter().map(|choice| json!(choice)).collect(),
        ("ec2.workerCount" | "ec2.rollingUpdate.minInService", _) => vec![json!(0)],
        ("ec2.workerInstanceType" | "ec2.coordinatorInstanceType", _) => vec![json!("r6g.4xlarge")],
        _ => Vec::new(),
    }
}

/// Lists the inputs that differ.
pub fn describe(before: &Program, after: &Program) -> String {
    let changed = FIELDS.iter().map(|field| field.path).filter(|path| before.at(path) != after.at(path));
    let values = changed.map(|path| format!("{path} = {:.60}", after.at(path).to_string()));
    Vec::from_iter(values.chain(after.unknown.map(|path| format!("{path} is unknown")))).join(", ")
}
