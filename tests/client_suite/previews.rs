//! Changes whose preview must match their apply, with the real clients and with the benches.

use anyhow::{Context, Result, ensure};
use fake_aws::seed;
use serde_json::json;
use starburst_tests::support::deployment::outcome::apply_as_previewed;
use starburst_tests::support::deployment::{Program, Tool};
use starburst_tests::support::model_world::publish_image;

use crate::guards::files::with_script;
use crate::guards::with_cluster;

/// Applies one change. Its preview must have these texts, in this order.
fn announces(before: &Program, after: &Program, texts: &[&str]) -> Result<()> {
    with_cluster(Tool::selected(), before, |cluster| {
        let preview = cluster.apply(after)?.text;
        let places: Option<Vec<usize>> = texts.iter().map(|text| preview.find(text)).collect();
        ensure!(places.is_some_and(|places| places.is_sorted()), "{texts:?} in: {preview}");
        Ok(())
    })
}

fn unknown(path: &'static str, program: Program) -> Program {
    Program { unknown: Some(path), ..program }
}

#[test]
fn lost_dashboards_come_before_the_cost() -> Result<()> {
    let before = Program::default().with("superset.enabled", true);
    announces(&before, &Program::default(), &["dashboards and users are lost", "a month"])
}

#[test]
fn tables_in_memory_are_lost_with_their_catalog_or_nodes() -> Result<()> {
    let before = Program::default().with("catalogs", json!({ "scratch": { "memory": {} } }));
    with_cluster(Tool::selected(), &before, |cluster| {
        for (after, is_lost) in [
            (Program::default(), true),
            (before.with("ec2.workerInstanceType", "r5.4xlarge"), true),
            (before.with("catalogs", json!({ "scratch": { "memory": {} }, "bench": { "tpch": {} } })), false),
        ] {
            let preview = cluster.client.preview(&after)?.success()?.text;
            ensure!(preview.contains("the in-memory tables of catalogs") == is_lost, "{preview}");
        }
        Ok(())
    })
}

#[test]
fn an_unknown_subnet_is_named_as_the_cause() -> Result<()> {
    let after = unknown("network.subnetId", Program::default());
    announces(&Program::default(), &after, &["the only cause is an unknown value in network.subnet", "-target"])
}

#[test]
fn an_unknown_template_may_lose_every_volume() -> Result<()> {
    let program = Program::default().with("superset.enabled", true);
    let after = unknown("stack.template.body", program.with("stack.template.body", "Resources: {}"));
    with_cluster(&Tool::ALL, &program, |cluster| {
        cluster.client.preview(&after)?.refused("would be lost")?;
        let allowed = after.with("stack.preventReplacement", false);
        let preview =
            cluster.client.preview(&allowed)?.shows("stateful resources that may be lost")?.shows("SupersetVolume")?;
        ensure!(!preview.text.contains("resources kept"), "{}", preview.text);
        Ok(())
    })
}

#[test]
fn an_unknown_value_turns_out_unchanged() -> Result<()> {
    let (program, _file) = with_script()?;
    with_cluster(Tool::selected(), &program, |cluster| {
        for path in ["superset.instanceType", "stack.template.current", "stack.assetBucket"] {
            cluster.apply(&unknown(path, program.clone())).context(path)?;
        }
        Ok(())
    })
}

#[test]
fn a_stack_policy_may_refuse_the_update() -> Result<()> {
    let policy =
        json!({ "Statement": [{ "Effect": "Allow", "Action": "Update:Modify", "Principal": "*", "Resource": "*" }] });
    let program =
        Program::default().with("stack.policyBody", policy.to_string()).with("ec2.rollingUpdate.strategy", "blueGreen");
    with_cluster(Tool::selected(), &program, |cluster| {
        let nodes = cluster.inventory().nodes;
        apply_as_previewed(cluster.client.as_mut(), &program.with("ec2.keyName", seed::KEY_PAIR))?.refused("SB4001")?;
        assert_eq!(cluster.inventory().nodes, nodes);
        Ok(())
    })
}

#[test]
fn an_unknown_value_has_no_change_set() -> Result<()> {
    let before = Program::default().with("stack.preview", "changeSet");
    let after =
        unknown("presto.packageUri", before.with("presto.packageUri", "s3://analytics-data/trino-server-483.tar.gz"));
    announces(&before, &after, &["no change set was created, because a value is unknown"])
}

#[test]
fn uploads_move_with_the_bucket() -> Result<()> {
    let (program, _file) = with_script()?;
    with_cluster(Tool::selected(), &program, |cluster| {
        let moved = program.with("stack.assetBucket", seed::OTHER_BUCKET);
        cluster.apply(&moved)?.shows("the coordinator is replaced")?;
        let nodes = cluster.inventory().nodes;
        cluster.apply(&moved.with("stack.tags", json!({ "team": "bi" })))?;
        assert_eq!(cluster.inventory().nodes, nodes);
        Ok(())
    })
}

#[test]
fn an_image_refresh_replaces_nodes_only_for_a_newer_image() -> Result<()> {
    let program = Program::default().with("ec2.rollingUpdate.strategy", "blueGreen");
    with_cluster(Tool::selected(), &program, |cluster| {
        let nodes = cluster.inventory().nodes;
        cluster.apply(&program.with("ec2.imageRefresh", "1"))?.shows("already the newest")?;
        assert_eq!(cluster.inventory().nodes, nodes);
        publish_image(&cluster.client.simulator(), "ami-0123456789abcdef1");
        let change = format!("worker image: {} → ami-0123456789abcdef1", seed::IMAGE_X86);
        cluster
            .apply(&program.with("ec2.imageRefresh", "2"))?
            .shows(&change)?
            .shows("blue/green update because")
            .map(drop)
    })
}

#[test]
fn new_scaling_bounds_resize_the_workers() -> Result<()> {
    let bounded = |least: usize, most: usize| {
        Program::default().with("ec2.autoScaling", json!({ "minWorkers": least, "maxWorkers": most }))
    };
    with_cluster(Tool::selected(), &bounded(1, 4), |cluster| {
        for (least, most) in [(3, 6), (1, 1)] {
            cluster.apply(&bounded(least, most))?;
            assert_eq!(cluster.inventory().nodes["Workers"].len(), least);
        }
        Ok(())
    })
}

#[test]
fn lost_permissions_are_announced() -> Result<()> {
    let before = Program::default().with("presto.exchangeUri", "s3://analytics-data/a");
    with_cluster(&Tool::BENCHES, &before, |cluster| {
        let moved = before.with("presto.exchangeUri", "s3://analytics-data/b");
        cluster.apply(&moved)?.shows("the whole cluster restarts")?.shows("lose the old folder")?;
        let mounted = moved.with("alluxio.s3RootMount", "s3://analytics-data/next");
        cluster.client.preview(&mounted)?.shows("lose the old folder")?;
        let allowed = mounted.with("s3.dataBuckets", json!([seed::BUCKET]));
        cluster.client.preview(&allowed)?.success()?.lacks("lose the old folder")?;
        cluster
            .client
            .preview(&moved.with("ec2.instanceProfile", "analytics-nodes"))?
            .shows("roles are deleted")
            .map(drop)
    })
}

#[test]
fn an_omitted_worker_count_stays_through_a_roll() -> Result<()> {
    let after = Program::default().with("ec2", json!({ "workerInstanceType": "r5.8xlarge" }));
    with_cluster(&Tool::BENCHES, &Program::default().with("ec2.workerCount", 4), |cluster| {
        cluster.apply(&after)?.shows("at least 4 workers")?;
        assert_eq!(cluster.inventory().nodes["Workers"].len(), 4);
        Ok(())
    })
}

#[test]
fn the_metastore_follows_the_coordinators_to_arm() -> Result<()> {
    let before = Program::default().with("hiveMetastore.type", "standalone");
    announces(&before, &before.with("ec2.coordinatorInstanceType", "r6g.4xlarge"), &["the metastore is replaced"])
}
