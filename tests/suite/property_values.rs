//! Both front ends find a wrong property of the engine before a node is replaced.

use anyhow::Result;
use serde_json::{Value as Json, json};
use starburst_tests::support::deployment::{Deployment, Program, on_both};

use crate::saved_files::with_files;

#[derive(Clone, Copy)]
enum Expected {
    Refused(&'static str),
    Warning(&'static str),
    Accepted,
}
use Expected::{Accepted, Refused, Warning};

fn expect(client: &mut dyn Deployment, program: &Program, expected: Expected) -> Result<()> {
    let preview = client.preview(program)?;
    let checked = match expected {
        Refused(text) => preview.refused(text),
        Warning(text) => preview.success()?.shows(text),
        Accepted => preview.success()?.lacks("SB1"),
    };
    checked.map(drop).map_err(|error| error.context(program.inputs["presto"].to_string()))
}

/// The coordinator has a heap of 23,936 MiB at most, and a worker has four times the memory.
fn cluster() -> Program {
    Program::default().with("ec2.coordinatorInstanceType", "r5.xlarge").with("ec2.workerInstanceType", "r5.4xlarge")
}

fn expect_all(program: &Program, rows: &[(&str, Json, Expected)]) -> Result<()> {
    on_both(|client| {
        rows.iter().try_for_each(|(input, properties, expected)| {
            expect(client, &program.with(&format!("presto.{input}"), properties.clone()), *expected)
        })
    })
}

#[test]
fn trino_values_have_their_types() -> Result<()> {
    let rows = [
        ("query.max-stage-count", "1,000", Refused("must be a whole number, from 1")),
        ("query.max-stage-count", "0", Refused("SB1223")),
        ("query.max-memory", "4gb", Refused("use 4GB")),
        ("query.max-run-time", "30", Refused("must be a duration")),
        ("spill-enabled", "yes", Refused("must be true or false")),
        ("task.concurrency", "12", Refused("a power of two")),
        ("join-distribution-type", "AUTOMATIC.", Refused("use AUTOMATIC")),
        ("query.max-lenght", "5", Refused("use query.max-length")),
        ("optimizer.join-reordering-strategy", "eliminate-cross-joins", Accepted),
        ("task.max-worker-threads", "2C", Accepted),
        ("query.max-length", "${ENV:LENGTH}", Accepted),
    ];
    expect_all(&cluster(), &rows.map(|(name, value, expected)| ("properties", json!({ name: value }), expected)))
}

#[test]
fn prestodb_has_its_own_rules() -> Result<()> {
    let rows = [
        (json!({ "task.max-worker-threads": "2C" }), Refused("must be a whole number")),
        (
            json!({ "optimizer.join-reordering-strategy": "eliminate-cross-joins" }),
            Refused("use ELIMINATE_CROSS_JOINS"),
        ),
        (json!({ "optimizer.optimize-hash-generation": "yes" }), Warning("must be true or false")),
        (json!({ "spill-enabled": "true" }), Refused("PrestoDB 0.287 has no such property")),
        (json!({ "experimental.spill-enabled": "true" }), Refused("without experimental.spiller-spill-path")),
        (json!({ "query.max-memory-per-node": "10GB" }), Refused("query.max-total-memory-per-node (20480 MiB)")),
        (json!({ "query.max-memory-per-node": "10GB", "query.max-total-memory-per-node": "12GB" }), Accepted),
    ];
    let program = cluster().with("presto.distribution", "prestodb");
    expect_all(&program, &rows.map(|(properties, expected)| ("properties", properties, expected)))
}

#[test]
fn properties_fit_the_role_its_memory_and_each_other() -> Result<()> {
    let per_node = |size: &str| json!({ "query.max-memory-per-node": size });
    let spill = json!({ "spill-enabled": "true", "spiller-spill-path": "/data/spill" });
    expect_all(
        &cluster().with("ec2.workerVolume.sizeGiB", 100),
        &[
            ("properties", per_node("20GB"), Refused("coordinators do not start")),
            ("properties", per_node("16GB"), Warning("coordinators may not start")),
            ("workerProperties", per_node("20GB"), Accepted),
            ("workerProperties", per_node("70%"), Accepted),
            ("workerProperties", per_node("75%"), Refused("workers do not start")),
            ("properties", spill.clone(), Refused("which only workers have")),
            ("workerProperties", spill, Accepted),
            ("properties", json!({ "spill-enabled": "true" }), Warning("fail each query that spills")),
            ("properties", json!({ "scheduler.http-client.idle-timeout": "1m" }), Refused("workers do not start with")),
            ("properties", json!({ "query.max-memory": "9GB", "query.max-total-memory": "8GB" }), Refused("SB1224")),
            ("properties", json!({ "memory-revoking-threshold": "0.4" }), Refused("SB1224")),
            ("properties", json!({ "sql.default-function-schema": "a" }), Refused("set both, or neither")),
            ("properties", json!({ "retry-policy": "TASK" }), Warning("need an exchange manager")),
            ("coordinatorProperties", json!({ "query-manager.required-workers": "3" }), Warning("wait for 3 workers")),
            ("coordinatorProperties", json!({ "query-manager.required-workers": "2" }), Accepted),
        ],
    )
}

#[test]
fn a_smaller_instance_type_must_fit_the_unchanged_settings() -> Result<()> {
    let (_folder, program) = with_files(&cluster(), &[("config.properties", "query.max-memory-per-node=12GB")])?;
    on_both(|client| {
        client.apply(&program)?.success()?;
        let smaller = program.with("ec2.coordinatorInstanceType", "r5.large");
        client.preview(&smaller)?.refused("line 1 of `etc/config.properties`: coordinators do not start")?;
        client.apply(&smaller)?.refused("SB1052")?;
        client.preview(&program)?.empty().map(drop)
    })
}

#[test]
fn an_uncertain_mistake_is_a_warning() -> Result<()> {
    let wrong = cluster().with("presto.properties", json!({ "query.max-length": "many" }));
    on_both(|client| {
        for (input, value) in [
            ("presto.packageUri", json!("s3://analytics-data/trino-server-476-e.tar.gz")),
            ("presto.bootstrapScript", json!("s3://analytics-data/fix.sh")),
            ("presto.version", json!(484)),
        ] {
            expect(client, &wrong.with(input, value), Warning("SB1223"))?;
        }
        Ok(())
    })
}

#[test]
fn backslashes_are_read_as_the_engine_reads_them() -> Result<()> {
    let (name, pattern) = ("sql.default-schema", r"corp\users");
    let inline = cluster().with("presto.properties", json!({ name: pattern, "sql.default-catalog": "hive" }));
    let (_folder, malformed) = with_files(&cluster(), &[("config.properties", &format!("{name}={pattern}"))])?;
    let (_folder, continued) = with_files(&cluster(), &[("config.properties", "http-server.http.port \\\n  9090")])?;
    on_both(|client| {
        expect(client, &inline, Accepted)?;
        expect(client, &malformed, Refused("a \\u that Java cannot read"))?;
        expect(client, &continued, Refused("the port has its own input"))
    })
}

#[test]
fn prestodb_refuses_trinos_rest_properties() -> Result<()> {
    let properties = json!({ "iceberg.rest-catalog.security": "OAUTH2" });
    let catalog = json!({ "metastore": "glue", "properties": properties });
    let program = cluster().with("presto.distribution", "prestodb").with("catalogs.lake.iceberg", catalog);
    on_both(|client| expect(client, &program, Refused("starts with iceberg.rest.")))
}

#[test]
fn catalog_values_have_their_types() -> Result<()> {
    let properties = json!({ "iceberg.file-format": "parqet" });
    let of_inputs = cluster().with("catalogs.lake.iceberg", json!({ "metastore": "glue", "properties": properties }));
    let other = json!({ "name": "kafka", "properties": properties });
    let file = "connector.name=hive\nhive.metastore=glue\nhive.max-split-size=64\n";
    let (_folder, of_folder) = with_files(&cluster(), &[("catalog/lake.properties", file)])?;
    on_both(|client| {
        expect(client, &of_inputs, Refused("use PARQUET"))?;
        expect(client, &cluster().with("catalogs.other.connector", other.clone()), Accepted)?;
        expect(
            client,
            &of_folder,
            Refused("line 3 of `etc/catalog/lake.properties`: hive.max-split-size must be a size"),
        )
    })
}
