//! Follows the preview's advice about properties, and then runs a cluster that has all the corrected settings.

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::{Context, Result, ensure};
use fake_aws::seed::BUCKET;
use real_clients::node_packages::Presto;
use real_clients::pulumi::PREVIEW;
use serde::Deserialize;
use serde_json::{Value, json};
use starburst_tests::real::query::query_as;
use starburst_tests::real::{Cluster, Options, Program, presto};

use super::steps::{required_step, step};

const MEMORY: u64 = 9;
const LIMIT: std::time::Duration = std::time::Duration::from_secs(300);
const JOIN: &str = "SELECT count(*) FROM tpch.tiny.orders o JOIN tpch.tiny.lineitem l ON o.orderkey = l.orderkey \
                    WHERE regexp_like(o.orderstatus, '[A-Z]')";

/// `advice/hints.yaml` explains the fields.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Hint {
    wrong: Settings,
    says: String,
    right: Settings,
}

type Settings = BTreeMap<String, Value>;

#[test(slow)]
fn for_trino() -> Result<()> {
    super::on_real_nodes(MEMORY, |base| {
        let program = Program::readme()?.small_nodes().with("catalogs.files.hive.metastore", "glue");
        let cluster = &Cluster::new(base, program)?;
        follow(cluster, base, "trino");
        step("catalog", || cluster.query("SHOW SCHEMAS FROM files").map(drop));
        cluster.world.end().map(drop)
    })
}

#[test(slow)]
fn for_spooling() -> Result<()> {
    super::on_real_nodes(MEMORY, |base| {
        let cluster = &Cluster::new(base, Program::readme()?.small_nodes().release(476))?;
        follow(cluster, base, "trino-476");
        step("spooled", || {
            let headers = ["-HX-Trino-User:test", "-HX-Trino-Query-Data-Encoding:json"];
            query_as(&headers, &cluster.coordinator()?, "SELECT * FROM tpch.tiny.lineitem", LIMIT)?;
            ensure!(!cluster.world.s3.store().sizes(BUCKET, "alluxio/spooled/").is_empty(), "no segment is in S3");
            Ok(())
        });
        cluster.world.end().map(drop)
    })
}

#[test(slow)]
fn for_prestodb() -> Result<()> {
    let needs = || presto::prepare(Presto::Assembled);
    super::on_real_nodes_with(MEMORY, needs, |base| {
        let program = presto::program(base, Presto::Assembled)?.with("catalogs.files.hive.metastore", "glue");
        let cluster = &Cluster::with(base, Options { downloads: true, ..Options::default() }, program)?;
        follow(cluster, base, "prestodb");
        step("catalog", || cluster.query("SHOW SCHEMAS FROM files").map(drop));
        cluster.world.end().map(drop)
    })
}

fn follow(cluster: &Cluster, base: &Path, engine: &str) {
    required_step("hints", || {
        let mut all: BTreeMap<String, Vec<Hint>> = serde_yaml_ng::from_str(include_str!("advice/hints.yaml"))?;
        let mut program = cluster.program();
        for hint in all.remove(engine).context("the engine's hints")? {
            cluster.set_program(with(program.clone(), base, &hint.wrong)?)?;
            let preview = cluster.project.stream(PREVIEW, &mut |_| {})?.text();
            ensure!(preview.contains(&hint.says), "`{}` is not in {preview}", hint.says);
            program = with(program, base, &hint.right)?;
        }
        cluster.set_program(program)?;
        let preview = cluster.command(PREVIEW, &mut |_| {})?.text();
        ensure!(!preview.contains("SB122"), "{preview}");
        cluster.up_and_query(1)
    });
    step("join", || {
        let rows = cluster.query(JOIN)?;
        ensure!(rows == [json!([60175])], "{rows:?}");
        Ok(())
    });
}

/// Adds to the maps of properties, replaces other inputs, and writes files.
fn with(mut program: Program, base: &Path, settings: &Settings) -> Result<Program> {
    for (place, value) in settings {
        if let Some((role, file)) = place.split_once("/etc/") {
            let path = base.join(role).join("etc").join(file);
            let before = std::fs::read_to_string(path).unwrap_or_default();
            program = program.folder(base, role, &[(file, &(before + value.as_str().context("a file's text")?))])?;
            continue;
        }
        let mut merged = place.split('.').fold(program.inputs(), |parent, name| &parent[name]).clone();
        match value.as_object() {
            Some(properties) => properties.iter().for_each(|(name, value)| merged[name] = value.clone()),
            None => merged = value.clone(),
        }
        program = program.with(place, merged);
    }
    Ok(program)
}
