//! Guards against wrong answers under both clients: what the preview refuses, and what it says about older templates.

use anyhow::Result;
use serde_json::{Value as Json, json};
use starburst_tests::support::deployment::{Program, on_both};
use starburst_tests::support::released::Scenario;

use crate::old_stacks::{on_old, raised};

use crate::saved_files::with_files;

const GUARDS: &str = "presto.disabledGuards";
const INTERFACE: &str = "http://127.0.0.1:39999/api/v1/s3";

fn with_catalog(connector: &str) -> Program {
    Program::default().with(&format!("catalogs.lake.{connector}.metastore"), "glue")
}

fn on_prestodb(program: &Program) -> Program {
    program.with("presto.distribution", "prestodb")
}

#[test]
fn a_newly_disabled_guard_gets_one_warning() -> Result<()> {
    let one = Program::default().with(GUARDS, json!(["cache-keys"]));
    on_both(|client| {
        client.preview(&one.with(GUARDS, json!(["cache-key"])))?.refused("use `cache-keys`")?;
        client.preview(&one)?.success()?.shows("SB1228")?.shows("without `cache-keys`, caches confuse")?;
        client.apply(&one)?.success()?;
        client.preview(&one.with("ec2.workerCount", 3))?.success()?.lacks("SB1228")?;
        let two = one.with(GUARDS, json!(["cache-keys", "hive-columns"]));
        client.preview(&two)?.shows("without `hive-columns`, a Hive table can show")?.lacks("caches confuse").map(drop)
    })
}

#[test]
fn only_a_new_cluster_points_to_the_bugs_of_its_release() -> Result<()> {
    let (program, link) = (Program::default(), "docs/answers.md#bugs-that-only-trino-484-fixes");
    on_both(|client| {
        client.preview(&program.with("presto.version", 484))?.success()?.lacks(link)?;
        client.preview(&on_prestodb(&program))?.success()?.lacks(link)?;
        assert_eq!(client.preview(&program)?.success()?.text.matches(link).count(), 1);
        client.apply(&program)?.success()?;
        client.preview(&program.with("ec2.workerCount", 3))?.success()?.lacks(link).map(drop)
    })
}

#[test]
fn an_unknown_mirror_may_need_a_named_release() -> Result<()> {
    let mirrored = Program::default().with("packages.mirrorUri", "s3://analytics-data/packages");
    let program = Program { unknown: Some("packages.mirrorUri"), ..mirrored };
    on_both(|client| {
        client.preview(&program)?.success()?.shows("the apply fails unless it already has Trino 483")?;
        client.preview(&program.with("presto.version", 483))?.success()?.lacks("SB1226").map(drop)
    })
}

#[test]
fn retries_that_double_rows_are_refused() -> Result<()> {
    let program = with_catalog("iceberg").with("presto.exchangeUri", "s3://analytics-data/exchange");
    let unguarded = program.with(GUARDS, json!(["repeated-commits"]));
    on_both(|client| {
        client.preview(&program)?.success()?.lacks("#31246")?;
        client.preview(&unguarded)?.refused("SB1227")?.shows("#31246")?.shows("take `repeated-commits` out of")?;
        client.preview(&unguarded.with("presto.version", 484))?.success()?;
        client.preview(&program.with("presto.version", 477))?.refused("MERGE can write rows twice").map(drop)
    })
}

#[test]
fn deletion_vectors_get_a_warning_only_without_their_guard() -> Result<()> {
    let program = with_catalog("delta").with("presto.version", 476);
    on_both(|client| {
        client.preview(&program)?.shows("#28885")?.lacks("deletion vectors")?;
        client.apply(&program)?.success()?;
        let unguarded = client.preview(&program.with(GUARDS, json!(["deletion-vectors"])))?;
        unguarded.success()?.shows("#29361")?.shows("#31252").map(drop)
    })
}

#[test]
fn prestodb_takes_no_delta_catalog_that_returns_deleted_rows() -> Result<()> {
    let program = on_prestodb(&with_catalog("delta"));
    let (_folder, in_folder) =
        with_files(&on_prestodb(&Program::default()), &[("catalog/old.properties", "connector.name=delta")])?;
    on_both(|client| {
        client.preview(&program)?.refused("SB1227")?.shows("PrestoDB 0.296, the Delta Lake catalog `lake`")?;
        client.preview(&in_folder)?.refused("the Delta Lake catalog `old` would return deleted rows")?;
        client.preview(&program.with("presto.release", "0.288"))?.success().map(drop)
    })
}

#[test]
fn catalogs_of_one_prestodb_connector_have_the_same_access_to_s3() -> Result<()> {
    let role = |name: &str| json!({ "hive.s3.iam-role": format!("arn:aws:iam::210987654321:role/{name}") });
    let catalog = |properties: Json| json!({ "metastore": "glue", "properties": properties });
    let one = on_prestodb(&Program::default()).with("catalogs.sales.hive", catalog(role("sales")));
    let two = |properties| one.with("catalogs.staff.hive", catalog(properties));
    let (_folder, in_folder) = with_files(&two(role("sales")), &[("catalog/staff.properties", "hive.s3.iam-role=a")])?;
    on_both(|client| {
        client.preview(&one.with("catalogs.lake.iceberg.metastore", "glue"))?.success()?;
        client.preview(&two(role("sales")))?.success()?;
        let mut tuned = role("sales");
        tuned["hive.s3.max-connections"] = json!("9");
        client.preview(&two(tuned))?.success()?;
        let differing =
            client.preview(&two(role("staff")))?.refused("`staff` and `sales` differ in hive.s3.iam-role")?;
        assert_eq!(differing.text.matches("differ in").count(), 1, "{}", differing.text);
        client.preview(&one.with("hiveMetastore.type", "glue"))?.refused("`sales` and `hive` differ")?;
        client.preview(&in_folder)?.refused("differ in hive.s3.iam-role").map(drop)
    })
}

#[test]
fn an_iceberg_catalog_that_could_lose_commits_is_read_only() -> Result<()> {
    let safe = on_prestodb(&with_catalog("iceberg"));
    let newer = safe.with("presto.release", "0.297");
    let unguarded = |program: &Program| program.with(GUARDS, json!(["iceberg-commits"]));
    on_both(|client| {
        client.preview(&safe)?.success()?.lacks("SB1171")?;
        client.preview(&newer)?.success()?.shows("SB1171")?.shows("this catalog is read-only")?;
        for program in [unguarded(&safe), unguarded(&newer)] {
            client.preview(&program)?.success()?.shows("give each table one writer")?.lacks("catalog is read-only")?;
        }
        client.preview(&newer)?;
        client.apply(&newer)?.success()?;
        client.preview(&newer.with("ec2.workerCount", 3))?.success()?.lacks("SB1171").map(drop)
    })
}

#[test]
fn only_nodes_send_requests_to_alluxio() -> Result<()> {
    let (catalog, mapping) = (
        format!("connector.name=iceberg\ns3.endpoint={INTERFACE}\n"),
        json!({ "mappings": [{ "endpoint": INTERFACE }] }).to_string(),
    );
    let (_one, in_catalog) = with_files(&Program::default(), &[("catalog/lake.properties", &catalog)])?;
    let (_other, in_mapping) = with_files(&Program::default(), &[("s3.json", &mapping)])?;
    let in_input =
        with_catalog("iceberg").with("catalogs.lake.iceberg.properties", json!({ "s3.endpoint": INTERFACE }));
    let comment = format!("connector.name=tpch\n# s3.endpoint={INTERFACE}\n");
    let (_third, in_comment) = with_files(&Program::default(), &[("catalog/bench.properties", &comment)])?;
    on_both(|client| {
        for program in [&in_catalog, &in_mapping, &in_input] {
            client.preview(program)?.refused("SB1227")?.shows("add `alluxio-reads` to")?;
            client.preview(&program.with(GUARDS, json!(["alluxio-reads"])))?.success()?;
        }
        client.preview(&in_comment)?.success()?;
        let unguarded = in_catalog.with(GUARDS, json!(["alluxio-reads"]));
        client.preview(&unguarded)?;
        client.apply(&unguarded)?.success()?;
        client.preview(&in_catalog)?.refused("SB1227").map(drop)
    })
}

#[test]
fn a_folder_in_the_mode_cluster_gets_advice_that_works() -> Result<()> {
    let cluster = Program::default().with("alluxio.mode", "cluster");
    let (_one, direct) = with_files(&cluster, &[("catalog/lake.properties", "connector.name=iceberg")])?;
    let mapped = "connector.name=delta_lake\ns3.security-mapping.enabled=true\n\
                  s3.security-mapping.config-file=/opt/starburst/presto/etc/s3.json\n";
    let (_other, delta) = with_files(&cluster, &[("catalog/events.properties", mapped)])?;
    on_both(|client| {
        client.preview(&direct)?.shows("copy the S3 properties of hive.properties")?.lacks("39999")?;
        client.preview(&delta)?.success()?.lacks("SB1171").map(drop)
    })
}

#[test]
fn the_upgrade_names_the_statements_that_guards_refuse() -> Result<()> {
    on_old(6, Scenario::Full, |client, program| {
        let program = &Scenario::Full.ready_for_upgrade(6, program);
        let unguarded = program.with(GUARDS, json!(["hive-columns", "table-folders"]));
        client.preview(&unguarded)?.success()?.lacks("guards now refuse")?;
        client.preview(&raised(program))?.shows("guards now refuse DROP COLUMN")?.lacks("deletion vectors").map(drop)
    })
}

#[test]
fn workers_spill_only_together_with_the_coordinators() -> Result<()> {
    let (enabled, path) = (json!({ "spill-enabled": "true" }), json!({ "spiller-spill-path": "/data/spill" }));
    let cluster = Program::default().with("ec2.workerVolume.sizeGiB", 100);
    let only_workers = cluster
        .with("presto.workerProperties", json!({ "spill-enabled": "true", "spiller-spill-path": "/data/spill" }));
    let without_path = cluster.with("presto.properties", enabled);
    let by_hand = without_path.with("presto.workerProperties", path);
    on_both(|client| {
        client.preview(&only_workers)?.refused("SB1224")?.shows("every join fails")?;
        let hint = "set presto.spill instead, or keep spill-enabled for all nodes, and set spiller-spill-path in";
        client.preview(&without_path)?.shows(hint)?;
        client.preview(&cluster.with("presto.spill", true))?.success()?.lacks("SB1")?;
        client.preview(&by_hand)?.success()?.lacks("SB1")?;
        client.apply(&by_hand)?.success()?;
        client.preview(&cluster)?.success()?.shows("old and new nodes differ in spill-enabled").map(drop)
    })
}
