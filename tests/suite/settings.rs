//! Inline properties, limits of queries, copied configuration files, and catalogs that call AWS.

use anyhow::{Result, ensure};
use serde_json::{Value as Json, json};
use starburst_tests::support::deployment::{Program, on_both};
use starburst_tests::support::terraform::core::Action;
use starburst_tests::support::with;

use crate::parity::both::{Both, Outcome, named_cluster};
use crate::preview_warnings::{says, with_folder};
use crate::saved_files::with_files;

#[tokio::test]
async fn inline_properties_are_checked_like_those_of_a_folder() -> Result<()> {
    let mut both = Both::instant().await?;
    for (name, value, words) in [
        ("query.max-lenght", "5", "use query.max-length"),
        ("task.statistics-cpu-timer-enabled", "true", "removed in release 483"),
        ("query.max-memory-per-node", "5G", "use 5GB"),
        ("http-server.http.port", "9", "presto.http_port"),
        ("coordinator", "true", "nodes ignore"),
        ("sql.default-catalog", "“lake”", "quotation marks"),
        ("spiller-spill-path", "/data/trino/spill", "the nodes do not have"),
        ("resource-groups.configuration-manager", "file", "etc/resource-groups.properties"),
        ("web-ui.enabled", "false", "presto.coordinator_properties"),
        ("http-server.authentication.type", "PASSWORD", "cannot be set inline"),
        ("protocol.spooling.shared-secret-key", "canary", "contains a secret"),
        ("otel.exporter.tls.client-key-pem", "BEGIN PRIVATE KEY canary", "contains a secret"),
        ("sql.path", "{{resolve:ssm:a}}", "dynamic reference"),
        ("exchange.http-client.request-timeout", "1m", ""),
    ] {
        let preview = both.previewed(&with(named_cluster(), "/presto/properties", json!({ name: value }))).await?;
        says(&preview, &[words])?;
        ensure!(preview.contains("SB1") != words.is_empty() && !preview.contains("canary"), "{preview}");
    }
    let (_folder, program) = with_folder(&[("config.properties", "query.max-run-time=1h")])?;
    for (input, value) in
        [("/presto/limits/maxRunTime", json!("1m")), ("/presto/properties", json!({ "query.max-run-time": "1m" }))]
    {
        assert_eq!(both.apply(&with(program.clone(), input, value)).await?, Outcome::failed("SB1183"));
    }
    let long = json!({ "sql.path": "a".repeat(4000) });
    let queues = Vec::from_iter((0..120).map(|user| json!({ "user": format!("u{user}"), "maxRunning": 1 })));
    let presto = json!({ "properties": long, "coordinatorProperties": long, "limits": { "queues": queues } });
    let program =
        with(with(named_cluster(), "/presto", presto), "/alluxio/properties", json!({ "alluxio.a": "a".repeat(2000) }));
    says(&both.previewed(&program).await?, &["the settings of a node total"])
}

#[tokio::test]
async fn the_preview_lists_who_gets_which_limit() -> Result<()> {
    let (dbt, others) = (json!({ "user": "dbt", "maxRunning": 8 }), json!({ "maxRunning": 2, "maxQueued": 5 }));
    let mut both = Both::instant().await?;
    for (queues, words) in [
        (
            json!([dbt, others]),
            &["at most 30 min", "user dbt: 8 running, 100 queued", "each other user: 2 running, 5 queued"][..],
        ),
        (json!([others, dbt]), &["never applies"]),
        (json!([{ "group": "bi", "maxRunning": 1 }]), &["there is no group `bi`"]),
    ] {
        says(
            &both
                .previewed(&with(named_cluster(), "/presto/limits", json!({ "maxRunTime": "30m", "queues": queues })))
                .await?,
            words,
        )?;
    }
    Ok(())
}

#[tokio::test]
async fn files_from_a_helm_chart_are_checked() -> Result<()> {
    let mut both = Both::instant().await?;
    for (name, text, words) in [
        (
            "resource-groups.properties",
            "resource-groups.config-file=/etc/trino/groups/groups.json",
            "use etc/groups.json",
        ),
        ("resource-groups.properties", "resource-groups.config-file=etc/other.json", "names etc/other.json"),
        ("resource-groups.properties", "resource-groups.config-file=etc/groups.json", ""),
        ("node.properties", "plugin.dir=/usr/lib/trino/plugin", "names /usr/lib/trino/plugin"),
        ("catalog/a.properties", "", "has no connector.name"),
        ("catalog/a.properties", "connector.name=„tpch“", "quotation marks"),
        ("catalog/a.properties", "connector.name=hive\nhive.metastore=glue\ns3.aws-access-key=a", "uses AWS Glue"),
        ("rules.json", "{“catalogs”: []}", "typographic"),
    ] {
        let first =
            if name == "resource-groups.properties" { "resource-groups.configuration-manager=file\n" } else { "" };
        let groups = r#"{ "rootGroups": [], "selectors": [] }"#;
        let (_folder, program) = with_folder(&[(name, &format!("{first}{text}")), ("groups.json", groups)])?;
        let preview = both.previewed(&program).await?;
        says(&preview, &[words])?;
        assert_eq!(preview.contains("SB1"), !words.is_empty(), "{preview}");
    }
    Ok(())
}

#[tokio::test]
async fn the_preview_names_what_a_catalog_lacks() -> Result<()> {
    let of = |name: &str, properties: Json| json!({ "connector": { "name": name, "properties": properties } });
    let mut both = Both::instant().await?;
    for (catalog, words) in [
        (json!({ "iceberg": { "metastore": "https://glue.us-east-1.amazonaws.com/iceberg" } }), "use table_bucket_arn"),
        (
            json!({ "hive": { "metastore": "glue", "properties": { "fs.cache.enabled": "true" } } }),
            "fs.cache.directories",
        ),
        (json!({ "hive": { "properties": { "hive.metastore": "thrift" } } }), "do not add hive.metastore.uri"),
        (of("opensearch", json!({ "opensearch.security": "AWS" })), "es:ESHttp*"),
        (of("redshift", json!({ "redshift.unload-location": "s3://unload/a" })), "s3.data_buckets"),
        (of("kafka", json!({ "kafka.config.resources": "/etc/trino/kafka.properties" })), "the nodes do not have"),
    ] {
        says(&both.previewed(&with(named_cluster(), "/catalogs/a", catalog)).await?, &[words])?;
    }
    Ok(())
}

#[tokio::test]
async fn a_table_bucket_gets_a_role_for_its_tables_only() -> Result<()> {
    let arn = "arn:aws:s3tables:eu-west-1:123456789012:bucket/sales";
    let program = with(named_cluster(), "/catalogs/sales/iceberg/tableBucketArn", json!(arn));
    let mut both = Both::instant().await?;
    assert_eq!(both.apply(&program).await?, Outcome::Done(Action::Create));
    let policy = both
        .objects("AWS::IAM::Role")
        .into_iter()
        .map(|mut role| role["Policies"][0].take())
        .find(|policy| policy["PolicyName"] == "tables");
    assert_eq!(
        policy.unwrap_or_default()["PolicyDocument"]["Statement"][0]["Resource"],
        json!([arn, format!("{arn}/table/*")])
    );
    says(&both.parameter("CatalogFiles").to_string(), &["https://s3tables.eu-west-1.amazonaws.com/iceberg"])?;
    says(&both.previewed(&with(program, "/ec2/instanceProfile", json!("own"))).await?, &["s3.iam-role"])
}

#[test]
fn all_nodes_must_agree_on_checksums() -> Result<()> {
    let (program, off) = (Program::default(), json!({ "exchange.data-integrity-verification": "NONE" }));
    on_both(|client| {
        client.preview(&program.with("presto.workerProperties", off.clone()))?.refused("so every query fails")?;
        client.apply(&program)?.success()?;
        client
            .preview(&program.with("presto.properties", off.clone()))?
            .success()?
            .shows("old and new nodes differ")?;
        let retry = json!({ "exchange.data-integrity-verification": "RETRY" });
        client.preview(&program.with("presto.workerProperties", retry))?.success()?.lacks("differ").map(drop)
    })
}

#[test]
fn all_nodes_must_agree_on_compression_and_the_regex_library() -> Result<()> {
    let (trino, prestodb) = (Program::default(), Program::default().with("presto.distribution", "prestodb"));
    let oldest = prestodb.with("presto.release", "0.287").with("alluxio.mode", "cluster");
    for (program, name, value) in [
        (&oldest, "exchange.compression-enabled", "true"),
        (&prestodb, "exchange.compression-codec", "ZSTD"),
        (&trino, "exchange.compression-codec", "ZSTD"),
        (&trino, "retry-policy", "TASK"),
        (&trino, "regex-library", "RE2J"),
    ] {
        on_both(|client| {
            client.apply(program)?.success()?;
            for (input, nodes) in [("coordinatorProperties", "coordinators and workers"), ("properties", "new nodes")] {
                let changed = program.with(&format!("presto.{input}"), json!({ name: value }));
                client.preview(&changed)?.success()?.shows(&format!("{nodes} differ in {name}"))?;
            }
            Ok(())
        })?;
    }
    let same = trino
        .with("presto.exchangeUri", "s3://analytics-data/exchange")
        .with("presto.workerProperties", json!({ "exchange.compression-codec": "LZ4" }));
    let (_folder, no_jwt) =
        with_files(&prestodb, &[("config.properties", "internal-communication.jwt.enabled=false")])?;
    on_both(|client| {
        client.preview(&same)?.success()?.lacks("differ")?;
        client.preview(&no_jwt)?.refused("no worker can join").map(drop)
    })
}

#[test]
fn system_properties_are_checked_like_other_properties() -> Result<()> {
    let base = Program::default().with("presto.properties", json!({ "query.max-history": "5" }));
    on_both(|client| {
        for (property, is_refused, words) in [
            ("exchange.data-integrity-verification=NONE", true, "so every query fails"),
            ("internal-communication.shared-secret=canary", true, "no worker can join"),
            ("http-server.http.port=8889", true, "the port has its own input"),
            ("http-server.http.enabled=FALSE", true, "without HTTP"),
            ("query.max-history=7", true, "sets `query.max-history` too"),
            ("query.max-stage-count=many", false, "query.max-stage-count must be"),
            ("http-server.https.enabled=true", false, "HTTPS bypasses the proxy"),
        ] {
            for file in [("jvm.config", format!("-D{property}").as_str()), ("node.properties", property)] {
                let (_folder, program) = with_files(&base, &[file])?;
                let preview = client.preview(&program)?.shows(words)?.lacks("canary")?;
                ensure!(preview.passed != is_refused, "{file:?}: {}", preview.text);
            }
        }
        let (folder, program) = with_files(&base, &[("jvm.config", "-Daccess-control.config-files=etc/jvm.config")])?;
        client.preview(&program.with("presto.workerConfiguration", json!(folder.path())))?.refused("draining")?;
        // The engine ignores an unknown system property, and the node's own `node.properties` overrides this one.
        let (_folder, program) = with_files(&base, &[("jvm.config", "-Dmy.flag=1\n-Dnode.environment=test")])?;
        client.preview(&program)?.success().map(drop)
    })
}

#[test]
fn a_new_environment_is_announced_as_an_outage() -> Result<()> {
    let of = |name: &str| {
        let (folder, program) =
            with_files(&Program::default(), &[("node.properties", &format!("node.environment={name}"))])?;
        let program = program.with("presto.workerConfiguration", json!(folder.path()));
        anyhow::Ok((folder, program))
    };
    let ((_old, before), (_new, after)) = (of("test")?, of("production")?);
    on_both(|client| {
        client.apply(&before)?.success()?;
        client.preview(&after)?.success()?.shows("old and new nodes differ in node.environment").map(drop)
    })
}

#[test]
fn the_first_preload_must_leave_enough_heap() -> Result<()> {
    let program = Program::default()
        .with("ec2.workerInstanceType", "r5.4xlarge")
        .with("ec2.workerCount", 0)
        .with("presto.workerProperties", json!({ "query.max-memory-per-node": "44GB" }));
    on_both(|client| {
        client.apply(&program)?.success()?;
        client.preview(&program.with("alluxio.preload", json!(["sales"])))?.refused("workers do not start")?;
        client.preview(&program.with("ec2.workerInstanceType", "r5.8xlarge"))?.shows("none runs").map(drop)
    })
}
