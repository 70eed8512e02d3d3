//! Runs `features.yaml`, which describes its own format.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use fake_aws::seed::BUCKET;
use real_clients::place;
use serde::Deserialize;
use serde_json::Value;
use starburst_tests::real::{Cluster, query};

/// Features run side by side, because their statements mostly wait.
const THREADS: usize = 5;
const LIMIT: Duration = Duration::from_secs(300);

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Topic {
    Schema,
    Data,
}

/// A metastore, and a folder of the root mount with the same name as the store.
pub struct Store {
    pub name: &'static str,
    pub metastore: &'static str,
    pub only: Option<Topic>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Feature {
    name: String,
    connectors: Vec<String>,
    session: Option<String>,
    steps: Vec<Step>,
    #[serde(default)]
    limits: BTreeMap<String, String>,
    #[serde(default)]
    untested: BTreeMap<String, String>,
}

#[derive(Deserialize)]
#[serde(untagged)]
enum Step {
    Run(String),
    Rows { sql: String, rows: Value },
    Shows { sql: String, shows: String },
    Fails { sql: String, fails: String },
    Keep { keep: String },
    File { file: String, text: String },
    Deleted { deleted: String },
}

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Outcome {
    Works,
    Limit,
    Untested,
    Fails,
}

fn read() -> Result<BTreeMap<Topic, Vec<Feature>>> {
    let file = place::workspace().join("tests/client_suite/clusters_of_real_nodes/tables/features.yaml");
    Ok(serde_yaml_ng::from_str(&std::fs::read_to_string(file)?)?)
}

/// One feature with one connector and store.
struct Case<'a> {
    feature: &'a Feature,
    connector: &'a str,
    store: &'a Store,
}

impl Case<'_> {
    fn run(&self, cluster: &Cluster) -> Result<()> {
        let Self { feature, connector, store } = self;
        let (url, catalog) = (cluster.coordinator()?, format!("{connector}_{}", store.metastore));
        let name = feature.name.to_lowercase().replace(|letter: char| !letter.is_ascii_alphanumeric(), "_");
        let schema = format!("{connector}_{}_{name}", store.name);
        let folder = format!("alluxio/{}/{schema}", store.name);
        let session = feature.session.as_ref().map(|property| format!("{catalog}.{property}")).unwrap_or_default();
        let headers = [("User", "test"), ("Catalog", &catalog), ("Schema", &schema), ("Session", &session)]
            .map(|(name, value)| format!("-HX-Trino-{name}:{value}"));
        let run = |sql: &str, kept: &str| {
            let sql = sql
                .replace("@catalog", &catalog)
                .replace("@schema", &schema)
                .replace("@folder", &format!("s3://{BUCKET}/{folder}"))
                .replace("@partitioning", if *connector == "iceberg" { "partitioning" } else { "partitioned_by" })
                .replace("@kept", kept);
            query::query_as(&headers.each_ref().map(String::as_str), &url, &sql, LIMIT).map(Value::from)
        };
        let mut kept = String::new();
        run("CREATE SCHEMA @schema WITH (location = '@folder')", &kept)?;
        for step in &feature.steps {
            match step {
                Step::Run(sql) => drop(run(sql, &kept)?),
                Step::Rows { sql, rows } => {
                    let found = run(sql, &kept)?;
                    ensure!(found == *rows, "{sql}: expected {rows}, got {found}");
                }
                Step::Shows { sql, shows } => {
                    let found = run(sql, &kept)?.to_string();
                    ensure!(found.contains(shows), "{sql}: {shows} is not in {found}");
                }
                Step::Fails { sql, fails } => {
                    let error = run(sql, &kept).err().with_context(|| format!("{sql} succeeds"))?.to_string();
                    ensure!(error.replace(sql, "").contains(fails), "{fails} is not in {error}");
                }
                Step::Keep { keep } => kept = run(keep, &kept)?[0][0].as_str().context("a text")?.to_owned(),
                Step::File { file, text } => cluster.world.put(BUCKET, &format!("{folder}/{file}"), text.as_bytes())?,
                Step::Deleted { deleted } => {
                    ensure!(
                        cluster.world.s3.store().get(BUCKET, &format!("{folder}/{deleted}")).is_none(),
                        "{deleted} exists"
                    );
                }
            }
        }
        Ok(())
    }

    fn outcome(&self, cluster: &Cluster) -> Result<Outcome> {
        if self.feature.untested.contains_key(self.store.metastore) {
            return Ok(Outcome::Untested);
        }
        match (self.run(cluster), self.feature.limits.get(self.store.metastore)) {
            (Ok(()), None) => Ok(Outcome::Works),
            (Ok(()), Some(_)) => bail!("it works, but is listed as a limit"),
            (Err(error), Some(cause)) if error.to_string().contains(cause) => Ok(Outcome::Limit),
            (Err(error), _) => Err(error),
        }
    }
}

/// Runs all features of these connectors. Prints each failure, and the counts of each store.
pub fn check(cluster: &Cluster, connectors: &[&str], stores: &[Store]) -> Result<()> {
    let (features, mut cases) = (read()?, Vec::new());
    for (topic, feature) in features.iter().flat_map(|(topic, all)| all.iter().map(|one| (*topic, one))) {
        for connector in feature.connectors.iter().filter(|one| connectors.contains(&one.as_str())) {
            let stores = stores.iter().filter(|store| store.only.is_none_or(|only| only == topic));
            cases.extend(stores.map(|store| Case { feature, connector, store }));
        }
    }
    let (next, (sender, outcomes)) = (AtomicUsize::new(0), std::sync::mpsc::channel());
    let work = || {
        while let Some(case) = cases.get(next.fetch_add(1, Ordering::Relaxed)) {
            let outcome = case.outcome(cluster).unwrap_or_else(|error| {
                println!("{}, {}, {}: {error:#}", case.store.name, case.connector, case.feature.name);
                Outcome::Fails
            });
            sender.send((case.store.name, outcome)).expect("the receiver exists");
        }
    };
    std::thread::scope(|scope| (0..THREADS).for_each(|_| drop(scope.spawn(work))));
    let mut counts = BTreeMap::<&str, BTreeMap<Outcome, u32>>::new();
    for (store, outcome) in outcomes.try_iter() {
        *counts.entry(store).or_default().entry(outcome).or_default() += 1;
    }
    cluster.say(&format!("{connectors:?}: {counts:?}"));
    let pass = |of_store: &BTreeMap<_, _>| !of_store.contains_key(&Outcome::Fails);
    ensure!(counts.len() == stores.len() && counts.values().all(pass), "{counts:?}");
    Ok(())
}

#[test]
fn the_manual_lists_each_limit() -> Result<()> {
    let manual = std::fs::read_to_string(place::workspace().join("docs/reference/metastores.md"))?;
    for (metastore, cause) in read()?.values().flatten().flat_map(|feature| &feature.limits) {
        let is_listed = manual.lines().any(|row| row.contains(&format!("`{metastore}`")) && row.contains(cause));
        ensure!(is_listed, "{metastore}: {cause}");
    }
    Ok(())
}
