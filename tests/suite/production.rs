//! Spilling, Prometheus, load balancers and the coordinators' capacity, under both clients.

use std::collections::BTreeSet;

use anyhow::Result;
use serde_json::{Value as Json, json};
use starburst_tests::support::deployment::outcome::apply_as_previewed;
use starburst_tests::support::deployment::{Deployment, Program, on_both};
use starburst_tests::support::model_world::nodes;
use starburst_tests::support::released::Scenario;

use crate::old_stacks::on_old;

const BALANCERS: &str = "presto.loadBalancerCidrs";
const PROMETHEUS: &str = "monitoring.prometheus.cidrs";
const SPOOLING: &str = "presto.spoolingUri";
const FALLBACK: &str = "ec2.coordinatorFallbackTypes";
const RESERVATIONS: &str = "ec2.capacityReservationGroupArn";
const GROUP: &str = "arn:aws:resource-groups:us-east-1:123456789012:group/coordinators";

fn describe(client: &dyn Deployment, action: &str, request: Json) -> Result<String> {
    let answer = client.simulator().call("ec2", action, request);
    Ok(answer.map_err(|error| anyhow::anyhow!("{error}"))?.to_string())
}

fn is_open(client: &dyn Deployment, network: &str) -> Result<bool> {
    Ok(describe(client, "DescribeSecurityGroups", json!({}))?.contains(network))
}

/// Applies a program as previewed, and returns how many nodes that has replaced.
fn replaced(client: &mut dyn Deployment, program: &Program) -> Result<usize> {
    let before = nodes(&client.simulator());
    apply_as_previewed(client, program)?.success()?;
    client.refresh(program)?.success()?.lacks("drift")?;
    client.preview(program)?.empty()?;
    Ok(before.difference(&nodes(&client.simulator())).count())
}

#[test]
fn networks_open_and_close_in_a_running_cluster() -> Result<()> {
    let plain = Program::default().with("ec2.workerCount", 2);
    // The nodes that are replaced when the input is added, changed and removed.
    for (input, expected) in [(PROMETHEUS, [3, 0, 3]), (BALANCERS, [1, 1, 1])] {
        on_both(|client| {
            client.apply(&plain)?.success()?;
            let lists = [json!(["10.7.0.0/24"]), json!(["10.8.0.0/24"]), Json::Null];
            for (networks, count) in lists.into_iter().zip(expected) {
                assert_eq!(replaced(client, &plain.with(input, networks.clone()))?, count, "{input}: {networks}");
                for network in ["10.7.0.0/24", "10.8.0.0/24"] {
                    assert_eq!(is_open(client, network)?, networks[0] == network, "{input}: {networks}");
                }
            }
            Ok(())
        })?;
    }
    Ok(())
}

#[test]
fn a_coordinator_falls_back_in_order() -> Result<()> {
    let plain = Program::default().with("ec2.coordinatorInstanceType", "r5.large");
    let program = plain.with(FALLBACK, ["r5.xlarge", "r5.2xlarge", "r7i.large"]).with(RESERVATIONS, GROUP);
    on_both(|client| {
        client.apply(&plain)?.success()?;
        let (simulator, before) = (client.simulator(), nodes(&client.simulator()));
        simulator.no_capacity("r5.large");
        simulator.no_capacity("r5.xlarge");
        assert_eq!(replaced(client, &program)?, 1);
        let new = BTreeSet::from_iter(nodes(&simulator).difference(&before).cloned());
        let shown = describe(client, "DescribeInstances", json!({ "InstanceId": new }))?;
        assert!(shown.contains("r5.2xlarge"), "{shown}");
        let has_group = || simulator.with(|state| format!("{:?}", state.places).contains(GROUP));
        assert!(has_group());
        simulator.with(|state| state.faults.no_capacity.clear());
        assert_eq!(replaced(client, &program.with(RESERVATIONS, Json::Null))?, 1);
        assert_eq!(replaced(client, &plain)?, 1);
        Ok(())
    })
}

#[test]
fn spilling_and_spooling_go_on_and_off() -> Result<()> {
    let plain = Program::default().with("ec2.workerCount", 2).with("ec2.workerVolume.sizeGiB", 100);
    on_both(|client| {
        client.apply(&plain)?.success()?;
        assert_eq!(replaced(client, &plain.with("presto.spill", true))?, 3);
        let spooled = plain.with(SPOOLING, "s3://other-data/spooling");
        assert_eq!(replaced(client, &spooled)?, 3);
        assert_eq!(replaced(client, &spooled.with("presto.spoolingMode", "storage"))?, 3);
        assert_eq!(replaced(client, &plain)?, 3);
        Ok(())
    })
}

fn maintaining(entries: Json) -> Program {
    Program::default().with("catalogs.lake.iceberg.metastore", "glue").with("presto.maintenance", entries)
}

#[test]
fn maintenance_replaces_no_node_and_announces_deletions() -> Result<()> {
    let expiring = |days: u32| maintaining(json!([{ "tables": "lake.*.*", "expireSnapshotsAfterDays": days }]));
    let sparing =
        |tables| maintaining(json!([{ "tables": tables }, { "tables": "lake.*.*", "expireSnapshotsAfterDays": 7 }]));
    on_both(|client| {
        client.apply(&maintaining(Json::Null))?.success()?;
        for (program, deletes) in [
            (maintaining(json!([{ "tables": "lake.*.*" }])), false),
            (expiring(14), true),
            (expiring(30), false),
            (expiring(7), true),
            (sparing("lake.audit.*"), false),
            (sparing("lake.audit.log"), true),
            (expiring(7), true),
            (maintaining(Json::Null), false),
        ] {
            let preview = client.preview(&program)?.success()?;
            if deletes {
                preview.shows("ends time travel")?
            } else {
                preview.lacks("ends time travel")?
            };
            assert_eq!(replaced(client, &program)?, 0);
        }
        Ok(())
    })
}

#[test]
fn mistakes_in_maintenance_are_refused() -> Result<()> {
    let all = maintaining(json!([{ "tables": "lake.*.*", "removeOrphansAfterDays": 7 }]));
    let table_bucket = json!({ "tableBucketArn": "arn:aws:s3tables:us-east-1:123456789012:bucket/sales" });
    let rows = [
        (maintaining(json!([{ "tables": "lakes.*.*" }])), "use `lake`"),
        (maintaining(json!([{ "tables": "lake.*.*" }, { "tables": "lake.audit.*" }])), "never applies"),
        (maintaining(json!([{ "tables": "lake.*.*", "schedule": "0 3 * * *" }])), "22:00-05:00"),
        (maintaining(json!([{ "tables": "lake.*.*", "removeOrphansAfterDays": 1 }])), "3650"),
        (maintaining(json!([{ "tables": "", "expireSnapshotsAfterDays": 7 }])), "this value is required"),
        (all.with("presto.disabledGuards", ["table-folders"]), "the files of other tables"),
        (all.with("presto.version", 476), "use Trino 483 or later"),
        (all.with("catalogs.lake.iceberg", table_bucket), "AWS maintains"),
    ];
    on_both(|client| rows.iter().try_for_each(|(program, words)| client.preview(program)?.refused(words).map(drop)))
}

#[test]
fn maintenance_of_a_read_only_glue_database_gets_a_warning() -> Result<()> {
    let program =
        |tables: &str| maintaining(json!([{ "tables": tables }])).with("hiveMetastore.glueDatabases", ["sales_*"]);
    on_both(|client| {
        client.preview(&program("lake.audit.*"))?.success()?.shows("may not change `audit`")?;
        for tables in ["lake.sales_eu.orders", "lake.*.*"] {
            client.preview(&program(tables))?.success()?.lacks("may not change")?;
        }
        Ok(())
    })
}

#[test]
fn a_load_balancer_beside_the_nodes_gets_a_warning() -> Result<()> {
    on_both(|client| {
        let mut preview = |network: &str| client.preview(&Program::default().with(BALANCERS, [network]))?.success();
        preview("10.0.0.0/16")?.shows("overlaps with the nodes' subnet")?;
        preview("10.8.0.0/24")?.lacks("overlaps").map(drop)
    })
}

#[test]
fn a_suggested_fallback_type_is_not_tried_already() -> Result<()> {
    let program = Program::default().with("ec2.coordinatorInstanceType", "r7i.large").with(FALLBACK, ["r9z.large"]);
    on_both(|client| client.preview(&program)?.refused("the closest type")?.lacks("use `r7i.large`").map(drop))
}

#[test]
fn an_old_cluster_is_upgraded_for_them() -> Result<()> {
    on_old(6, Scenario::Plain, |client, program| {
        let program = crate::old_stacks::raised(program).with(PROMETHEUS, ["10.7.0.0/24"]);
        client.apply(&program.with(BALANCERS, ["10.8.0.0/24"]).with(FALLBACK, ["r5.4xlarge"]))?.success()?;
        assert!(is_open(client, "10.7.0.0/24")? && is_open(client, "10.8.0.0/24")?);
        Ok(())
    })
}

#[test]
fn mistakes_are_refused() -> Result<()> {
    let plain = Program::default();
    let spilling = plain.with("presto.spill", true).with("ec2.workerVolume.sizeGiB", 100);
    let (balanced, scraped) = (plain.with(BALANCERS, ["10.8.0.0/24"]), plain.with(PROMETHEUS, ["10.7.0.0/24"]));
    let on_volume = spilling.with("alluxio.workerStorage.medium", "volume");
    let forwarded = json!({ "http-server.process-forwarded": "true" });
    let spooled = plain.with(SPOOLING, "s3://other-data/spooling");
    let with_uploads = plain.with("stack.assetBucket", "other-data");
    let rows = [
        (plain.with("presto.spoolingMode", "storage"), "the mode has no effect"),
        (plain.with(SPOOLING, "s3://no-such-bucket/a"), "does not exist"),
        (spooled.with("s3.dataBuckets", ["other-*"]), "has all users' results"),
        (plain.with(SPOOLING, "s3://other-data/*"), "access to other folders"),
        (plain.with(SPOOLING, "s3://other-data/a/../b"), "access to other folders"),
        (plain.with("presto.exchangeUri", "s3://other-data//a"), "access to other folders"),
        (with_uploads.with(SPOOLING, "s3://other-data"), "the clusters' templates"),
        (with_uploads.with("presto.exchangeUri", "s3://other-data/starburst/a"), "the clusters' templates"),
        (plain.with("presto.properties", json!({ "protocol.spooling.enabled": "true" })), "instead, or add that file"),
        (spooled.with("presto.version", 476), "use Trino 477 or later"),
        (plain.with("presto.spill", true), "no disk to spill to"),
        (on_volume.with("alluxio.workerStorage.percent", 85), "use at most 80"),
        (spilling.with("presto.coordinatorProperties", json!({ "spill-enabled": "false" })), "sets it for all nodes"),
        (spilling.with("presto.distribution", "prestodb"), "not supported with PrestoDB"),
        (scraped.with("presto.distribution", "prestodb"), "not supported with PrestoDB"),
        (scraped.with("presto.httpPort", 39_992), "port 39992 is used"),
        (plain.with(PROMETHEUS, ["0.0.0.0/0"]), "the metrics have no login"),
        (plain.with(PROMETHEUS, ["2001:db8::/64"]), "IPv6"),
        (plain.with(BALANCERS, ["0.0.0.0/0"]), "claim another's address"),
        (balanced.with("presto.coordinatorProperties", forwarded), "any client can claim an address"),
        (plain.with(FALLBACK, ["r7g.large"]), "r7g.large is arm64"),
        (plain.with(FALLBACK, ["r5.large", "r5.large"]), "already tries r5.large"),
        (plain.with(FALLBACK, ["t3.micro"]), "a coordinator with an Alluxio master needs"),
        (plain.with(FALLBACK, ["r5.huge"]), "no instance type `r5.huge`"),
        (plain.with(RESERVATIONS, GROUP.replace("us-east-1", "eu-central-1")), "this is in eu-central-1"),
        (plain.with(RESERVATIONS, GROUP.replace("group/", "other/")), "must start with `group/`"),
    ];
    on_both(|client| rows.iter().try_for_each(|(program, words)| client.preview(program)?.refused(words).map(drop)))
}
