//! Drift is a change that one apply repairs, with the real clients.

use std::fs;

use anyhow::{Result, ensure};
use fake_aws::seed;
use regex::Regex;
use serde_json::json;
use starburst_tests::support::call_budget::ensure_cheap_refresh;
use starburst_tests::support::deployment::outcome::apply_as_previewed;
use starburst_tests::support::deployment::{Output, Program, Tool};
use starburst_tests::support::outside::Outside;
use tempfile::TempDir;

use crate::guards::{Cluster, with_cluster};

const CLIENTS: [Tool; 2] = [Tool::Pulumi, Tool::Terraform];

fn repair(cluster: &mut Cluster, program: &Program) -> Result<Output> {
    cluster.client.refresh(&cluster.program)?.success()?;
    let preview = apply_as_previewed(cluster.client.as_mut(), program)?.success()?;
    ensure!(preview.has_changes, "no change: {}", preview.text);
    Ok(preview)
}

#[test]
fn opened_ports_are_closed() -> Result<()> {
    with_cluster(&CLIENTS, &Program::default(), |cluster| {
        let outside = Outside { simulator: &cluster.client.simulator() };
        outside.open_all_ports("SecurityGroup")?;
        let preview = repair(cluster, &Program::default())?.shows("an added rule opens all ports to 0.0.0.0/0")?;
        preview.shows(if cluster.tool.is_pulumi() {
            "network.securityGroupIds"
        } else {
            "network.security_group_ids"
        })?;
        ensure!(!outside.has_open_ports("SecurityGroup")?);
        Ok(())
    })
}

#[test]
fn a_deleted_group_comes_back_before_the_update() -> Result<()> {
    with_cluster(&CLIENTS, &Program::default(), |cluster| {
        let outside = Outside { simulator: &cluster.client.simulator() };
        let larger = Program::default().with("ec2.workerCount", 3);
        outside.delete("Workers")?;
        if cluster.tool.is_pulumi() {
            cluster.client.apply(&larger)?.refused("SB4010")?.shows("pulumi refresh")?;
        }
        repair(cluster, &larger)?.shows("Workers was removed")?;
        assert_eq!(cluster.inventory().nodes["Workers"].len(), 3);
        cluster.client.destroy(&larger)?.success().map(drop)
    })
}

#[test]
fn a_deleted_upload_comes_back() -> Result<()> {
    let folder = TempDir::new()?;
    fs::create_dir(folder.path().join("etc"))?;
    fs::write(folder.path().join("etc/config.properties"), "task.concurrency=8\n")?;
    let program = Program::default()
        .with("presto.workerConfiguration", folder.path().to_str())
        .with("stack.assetBucket", seed::OTHER_BUCKET);
    with_cluster(&CLIENTS, &program, |cluster| {
        let simulator = cluster.client.simulator();
        let take_uploads = || {
            simulator.with(|state| {
                let buckets = state.places.values_mut().filter_map(|region| region.buckets.get_mut(seed::OTHER_BUCKET));
                Vec::from_iter(buckets.flat_map(|bucket| std::mem::take(&mut bucket.objects).into_keys()))
            })
        };
        simulator.clear_calls();
        cluster.client.refresh(&program)?.success()?;
        ensure_cheap_refresh(&simulator, 1)?;
        let deleted = take_uploads();
        repair(cluster, &program)?.shows(".zip was deleted")?;
        assert_eq!(take_uploads(), deleted);
        Ok(())
    })
}

#[test]
fn the_commands_in_warnings_work() -> Result<()> {
    with_cluster(&[Tool::TerraformBench], &Program::default(), |cluster| {
        let world = cluster.client.simulator();
        let outside = Outside { simulator: &world };
        world.settings(|settings| settings.drift_types.clear());
        outside.open_all_ports("SecurityGroup")?;
        let workers = json!({ "ToPort": 19999, "Groups": [{ "GroupId": outside.physical("WorkerPorts")? }] });
        outside.rule("RevokeSecurityGroupIngress", 19998, workers)?;
        outside.version("WorkerNode", "Workers", json!({ "UserData": "Y3VybAo=" }))?;
        let warned = cluster.client.apply(&cluster.program)?.success()?.text;
        for found in Regex::new("to repair it now, run `([^`]*)")?.captures_iter(&warned) {
            crate::backup::aws(&world, &found[1])?;
        }
        let preview = cluster.client.preview(&cluster.program)?.success()?;
        ensure!(warned.contains("does not revert") && !preview.text.contains("drift"), "{warned}\n{}", preview.text);
        Ok(())
    })
}
