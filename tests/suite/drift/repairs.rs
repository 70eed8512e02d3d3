//! Repairs that are stopped, fail or meet other changes, in both front ends.

use anyhow::{Context, Result, ensure};
use fake_aws::{NodeFate, seed};
use serde_json::json;
use starburst_tests::support::deployment::outcome::{Inventory, apply_as_previewed};
use starburst_tests::support::deployment::{Deployment, Output, Program, Tool};
use starburst_tests::support::outside::Outside;
use starburst_tests::support::pulumi::{REGION, STACK};

pub fn with_cluster(program: &Program, test: impl Fn(&mut dyn Deployment, &Outside<'_>) -> Result<()>) -> Result<()> {
    [Tool::PulumiBench, Tool::TerraformBench].into_iter().try_for_each(|tool| {
        let mut client = tool.start()?;
        client.apply(program)?.success()?;
        let simulator = &client.simulator();
        test(client.as_mut(), &Outside { simulator }).with_context(|| format!("{tool:?}"))
    })
}

pub fn repair(client: &mut dyn Deployment, program: &Program) -> Result<Output> {
    client.refresh(program)?.success()?;
    let preview = apply_as_previewed(client, program)?.success()?;
    ensure!(preview.has_changes, "no change: {}", preview.text);
    Ok(preview)
}

/// Expects an empty plan. Returns the messages of the refresh and the preview.
pub fn warnings(client: &mut dyn Deployment, program: &Program) -> Result<Output> {
    let refresh = client.refresh(program)?.success()?;
    let preview = client.preview(program)?.success()?;
    ensure!(!preview.has_changes, "a change: {}", preview.text);
    Ok(Output { text: refresh.text + &preview.text, ..preview })
}

/// Expects a lost resource to show in the preview and to fail the apply. Returns the messages up to the preview.
fn loss(client: &mut dyn Deployment, program: &Program) -> Result<Output> {
    let refresh = client.refresh(program)?.success()?;
    let preview = client.preview(program)?.shows("SB4011")?;
    client.apply(program)?.refused("SB4011")?;
    Ok(Output { text: refresh.text + &preview.text, ..preview })
}

fn workers(outside: &Outside<'_>) -> usize {
    Inventory::of(outside.simulator).nodes.get("Workers").map_or(0, |nodes| nodes.len())
}

#[test]
fn all_groups_come_back() -> Result<()> {
    let program = Program::default();
    with_cluster(&program, |client, outside| {
        ensure!(!warnings(client, &program)?.text.contains("drift:"));
        outside.delete("Workers")?;
        outside.delete("Coordinators")?;
        repair(client, &program)?.shows("repairs drift: Coordinators was removed")?;
        ensure!(workers(outside) == 2);
        Ok(())
    })
}

#[test]
fn a_deleted_group_never_runs_the_old_script() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let with_script = |program: &Program, name: &str| -> Result<Program> {
        let file = folder.path().join(name);
        std::fs::write(&file, format!("echo {name}\n"))?;
        Ok(program.with("stack.assetBucket", seed::BUCKET).with("presto.bootstrapScript", json!(file)))
    };
    for (group, strategy) in [("Workers", "rolling"), ("Coordinators", "rolling"), ("Workers", "blueGreen")] {
        let usual = Program::default().with("ec2.rollingUpdate.strategy", strategy);
        let (old, new) = (with_script(&usual, "old.sh")?, with_script(&usual, "new.sh")?);
        with_cluster(&old, |client, outside| {
            outside.delete(group)?;
            repair(client, &new.with("ec2.workerCount", 3))?.shows("comes back with the new script")?;
            // Nodes with the old script would have been replaced.
            let of_group = json!({ "AutoScalingGroupName": outside.physical(group)? });
            let activities = outside.call("autoscaling", "DescribeScalingActivities", of_group)?.to_string();
            ensure!(activities.contains("Launching") && !activities.contains("Terminating"), "{activities}");
            ensure!(workers(outside) == 3);
            Ok(())
        })?;
    }
    Ok(())
}

#[test]
fn an_inline_policy_comes_back_to_the_role_that_lost_it() -> Result<()> {
    let program = Program::default();
    with_cluster(&program, |client, outside| {
        let role = outside.physical("WorkerRole")?;
        let policies = || outside.call("iam", "ListRolePolicies", json!({ "RoleName": role }));
        let (before, nodes) = (policies()?, Inventory::of(outside.simulator).nodes);
        for name in ["table-users", "every-node", "trino-nodes", "worker"] {
            outside.call("iam", "DeleteRolePolicy", json!({ "RoleName": role, "PolicyName": name }))?;
            repair(client, &program)?.shows(&format!("the inline policy {name} was removed from WorkerRole"))?;
            assert_eq!(policies()?, before);
            warnings(client, &program)?.lacks("was removed")?;
        }
        assert_eq!(Inventory::of(outside.simulator).nodes, nodes);
        Ok(())
    })
}

#[test]
fn a_security_group_that_a_rollback_left_behind_is_not_compared() -> Result<()> {
    let program = Program::default();
    with_cluster(&program, |client, outside| {
        let live = outside.physical("WorkerPorts")?;
        outside.simulator.with(|state| {
            let stores = state.places.values_mut().flat_map(|region| region.ec2.values_mut());
            for store in stores.filter(|store| store.contains_key(&live)) {
                for left in ["sg-00000000000000000", "sg-fffffffffffffffff"] {
                    let copy = store[&live].to_string().replace(&live, left);
                    store.insert(left.to_owned(), serde_json::from_str(&copy).expect("JSON"));
                }
            }
        });
        warnings(client, &program)?.lacks("drift:").map(drop)
    })
}

#[test]
fn no_apply_succeeds_without_a_generated_secret() -> Result<()> {
    let program = Program::default().with("stack.terminationProtection", true);
    with_cluster(&program, |client, outside| {
        outside.delete("SharedSecret")?;
        client.apply(&program.with("monitoring.logRetentionDays", 14))?.refused("SB4011")?;
        client.refresh(&program)?.success()?;
        client.apply(&program)?.refused("SB4011")?.shows("aws secretsmanager restore-secret")?;
        let unprotected = program.with("stack.terminationProtection", false);
        client.apply(&unprotected)?.success()?;
        client.destroy(&unprotected)?.success().map(drop)
    })
}

#[test]
fn new_nodes_revert_no_instance_type_unannounced() -> Result<()> {
    for strategy in ["rolling", "blueGreen"] {
        let program = Program::default().with("ec2.rollingUpdate.strategy", strategy);
        let changed = program.with("presto.properties", json!({ "query.max-length": "2000000" }));
        let changed = changed.with("ec2.coordinatorInstanceType", "m5.xlarge");
        with_cluster(&program, |client, outside| {
            // Terraform saves this plan, and so does not refresh again.
            client.preview(&changed)?.success()?;
            outside.stack(&[("WorkerInstanceType", "m5.xlarge")], json!({}))?;
            client.apply(&changed)?.refused("SB3019")?.shows("revert an outside change of")?;
            let input = if client.tool().is_pulumi() { "ec2.workerInstanceType" } else { "ec2.worker_instance_type" };
            repair(client, &changed)?.shows(input).map(drop)
        })?;
    }
    Ok(())
}

#[test]
fn the_preview_includes_drift_that_quick_does_not_find() -> Result<()> {
    let program = Program::default();
    with_cluster(&program, |client, outside| {
        outside.delete("LogGroup")?;
        warnings(client, &program)?;
        outside.open_all_ports("SecurityGroup")?;
        repair(client, &program)?.shows("LogGroup was removed")?.shows("(to repair drift)").map(drop)
    })
}

#[test]
fn a_repair_does_no_more_than_its_preview() -> Result<()> {
    let program = Program::default();
    for (first, second) in [("Workers", "Journal1"), ("", "WorkerRole"), ("", "LogGroup")] {
        with_cluster(&program, |client, outside| {
            if first.is_empty() { outside.open_all_ports("SecurityGroup") } else { outside.delete(first) }?;
            client.refresh(&program)?.success()?;
            client.preview(&program)?.success()?;
            outside.delete(second)?;
            let before = (Inventory::of(outside.simulator).nodes, outside.physical(second)?);
            client.apply(&program)?.refused("SB4010")?.shows(&format!("recreate {second}"))?;
            ensure!((Inventory::of(outside.simulator).nodes, outside.physical(second)?) == before);
            Ok(())
        })?;
    }
    Ok(())
}

#[test]
fn a_lost_volume_stops_the_repair_until_it_is_removed() -> Result<()> {
    let program = Program::default().with("superset.enabled", true);
    with_cluster(&program, |client, outside| {
        outside.delete("SupersetVolume")?;
        outside.open_all_ports("SecurityGroup")?;
        loss(client, &program)?.shows("set superset.enabled to `false`")?.shows("revoke-security-group-ingress")?;
        client.apply(&program.with("ec2.workerCount", 3))?.refused("SB4011")?;
        client.apply(&program.with("superset.enabled", false))?.success()?;
        ensure!(!repair(client, &program)?.text.contains("SB4011") && !outside.has_open_ports("SecurityGroup")?);
        Ok(())
    })
}

#[test]
fn drift_that_remains_becomes_a_warning() -> Result<()> {
    let program = Program::default();
    with_cluster(&program, |client, outside| {
        outside.simulator.settings(|settings| settings.drift_types.clear());
        outside.open_all_ports("SecurityGroup")?;
        repair(client, &program)?;
        warnings(client, &program)?.shows("does not revert it; to repair it now, run `aws ec2 revoke")?;
        // Another rule is a change again.
        outside.open_all_ports("WorkerPorts")?;
        repair(client, &program)?;
        outside.delete("Workers")?;
        repair(client, &program)?;
        client.apply(&program.with("ec2.workerCount", 3))?.refused("SB4010")?;
        ensure!(outside.simulator.stack_status(REGION, STACK).as_deref() == Some("CREATE_COMPLETE"));
        Ok(())
    })
}

#[test]
fn a_failed_repair_stays_pending() -> Result<()> {
    let program = Program::default();
    with_cluster(&program, |client, outside| {
        outside.delete("Workers")?;
        outside.simulator.node_fate("Workers", NodeFate::Fails, 1);
        client.refresh(&program)?.success()?;
        client.apply(&program)?.refused("the drift was not repaired")?.shows("Presto does not answer")?;
        repair(client, &program)?;
        outside.open_all_ports("SecurityGroup")?;
        outside.simulator.settings(|settings| settings.denied.push("cloudformation:CreateChangeSet".to_owned()));
        client.refresh(&program)?.success()?;
        client.apply(&program)?.refused("CreateChangeSet")?;
        outside.simulator.settings(|settings| settings.denied.clear());
        repair(client, &program)?;
        ensure!(workers(outside) == 2 && !outside.has_open_ports("SecurityGroup")?);
        Ok(())
    })
}

#[test]
fn a_stack_that_failed_on_a_deleted_group_recovers() -> Result<()> {
    let program = Program::default();
    with_cluster(&program, |client, outside| {
        outside.delete("Workers")?;
        outside.stack(&[("WorkersCount", "1")], json!({}))?;
        ensure!(outside.simulator.stack_status(REGION, STACK).as_deref() == Some("UPDATE_ROLLBACK_FAILED"));
        client.refresh(&program)?;
        client.apply(&program.with("stack.recovery.skipResources", json!(["Workers"])))?.success()?;
        ensure!(workers(outside) == 2);
        Ok(())
    })
}

#[test]
fn a_repair_after_a_restart_keeps_the_scaled_workers_serving() -> Result<()> {
    let program = Program::default().with("ec2.workerScaling", "external");
    with_cluster(&program, |client, outside| {
        let program = program.with("presto.httpPort", 8090);
        client.apply(&program)?.success()?;
        outside.group("Workers", json!({ "DesiredCapacity": 8, "MaxSize": 9 }))?;
        outside.simulator.settle(10_000);
        outside.delete("WorkerNode")?;
        repair(client, &program)?.shows("workers are replaced: 8 nodes")?;
        ensure!(workers(outside) == 8 && outside.simulator.observed(REGION, STACK).workers >= 6);
        Ok(())
    })
}

/// Points the workers at a launch template version with other user data, and lets them be replaced.
fn edit_workers(outside: &Outside<'_>) -> Result<()> {
    outside.version("WorkerNode", "Workers", json!({ "UserData": "IyEvYmluL3No" }))?;
    outside.lose_nodes("Workers")?;
    outside.simulator.settle(10_000);
    Ok(())
}

#[test]
fn a_reverted_edit_does_not_use_the_batches_of_a_restart() -> Result<()> {
    let program = Program::default().with("ec2.workerCount", 4).with("catalogs.scratch.memory", json!({}));
    with_cluster(&program, |client, outside| {
        let program = program.with("presto.httpPort", 8090);
        client.apply(&program)?.success()?;
        edit_workers(outside)?;
        repair(client, &program)?.shows("at least 4 workers keep serving")?.shows("in-memory tables")?;
        assert_eq!(outside.simulator.observed(REGION, STACK).workers, 4);
        Ok(())
    })
}

#[test]
fn a_reverted_edit_keeps_the_scaled_workers() -> Result<()> {
    let program = Program::default().with("ec2.autoScaling", json!({ "minWorkers": 1, "maxWorkers": 12 }));
    with_cluster(&program, |client, outside| {
        outside.processes("SuspendProcesses", "Workers", "AlarmNotification")?;
        outside.group("Workers", json!({ "DesiredCapacity": 8 }))?;
        edit_workers(outside)?;
        repair(client, &program)?.shows("at least 8 workers keep serving")?;
        assert_eq!(outside.simulator.observed(REGION, STACK).workers, 8);
        Ok(())
    })
}

#[test]
fn groups_come_back_after_a_blue_green_update() -> Result<()> {
    let program = Program::default().with("ec2.rollingUpdate.strategy", "blueGreen");
    with_cluster(&program, |client, outside| {
        for (number, group) in ["Workers", "Coordinators"].into_iter().enumerate() {
            let program = program.with("ec2.coordinatorInstanceType", ["r5.4xlarge", "m5.xlarge"][number]);
            repair(client, &program)?.shows("blue/green")?;
            outside.delete(group)?;
            repair(client, &program)?;
            ensure!(Inventory::of(outside.simulator).nodes.values().flatten().count() == 3);
        }
        Ok(())
    })
}

#[test]
fn off_skips_the_repair() -> Result<()> {
    let program = Program::default();
    with_cluster(&program, |client, outside| {
        outside.open_all_ports("SecurityGroup")?;
        repair(client, &program.with("stack.driftDetection", "off").with("ec2.workerCount", 3))?;
        ensure!(outside.has_open_ports("SecurityGroup")?);
        client.apply(&program)?.success()?;
        repair(client, &program)?;
        ensure!(!outside.has_open_ports("SecurityGroup")?);
        Ok(())
    })
}

#[test]
fn an_added_group_tag_is_not_drift() -> Result<()> {
    let program = Program::default();
    with_cluster(&program, |client, outside| {
        outside.tag("ticket", "4711")?;
        warnings(client, &program)?.lacks("drift:").map(drop)
    })
}

#[test]
fn an_added_service_role_stays() -> Result<()> {
    let program = Program::default();
    let role = json!(format!("arn:aws:iam::{}:role/another", fake_aws::ACCOUNT));
    with_cluster(&program, |client, outside| {
        outside.stack(&[("LogRetentionDays", "14")], json!({ "RoleARN": role }))?;
        repair(client, &program)?;
        let found = outside.call("cloudformation", "DescribeStacks", json!({ "StackName": STACK }))?;
        assert_eq!(found["Stacks"][0]["RoleARN"], role);
        Ok(())
    })
}

#[test]
fn values_that_the_program_adopts_stay() -> Result<()> {
    let program = Program::default().with("superset.enabled", true).with("stack.driftDetection", "full");
    for is_deleted in [true, false] {
        with_cluster(&program, |client, outside| {
            outside.group("Workers", json!({ "MinSize": 7, "DesiredCapacity": 7, "MaxSize": 8 }))?;
            outside.simulator.settle(10_000);
            let logs = json!({ "logGroupName": outside.physical("LogGroup")?, "retentionInDays": 365 });
            outside.call("logs", "PutRetentionPolicy", logs)?;
            if is_deleted { outside.delete("Superset") } else { outside.open_all_ports("SecurityGroup") }?;
            let before = Inventory::of(outside.simulator).nodes.remove("Workers");
            repair(client, &program.with("ec2.workerCount", 7).with("monitoring.logRetentionDays", 365))?;
            assert_eq!(Inventory::of(outside.simulator).nodes.remove("Workers"), before);
            let events = outside.simulator.events(REGION, STACK).into_iter();
            let updates = events.filter(|(id, status, _)| id == "LogGroup" && status == "UPDATE_COMPLETE").count();
            ensure!(updates <= 1, "the retention was reverted in between");
            Ok(())
        })?;
    }
    Ok(())
}

#[test]
fn a_deleted_group_gets_the_new_type_and_stack_policy() -> Result<()> {
    let policy =
        json!({ "Statement": [{ "Effect": "Deny", "Action": "Update:*", "Principal": "*", "Resource": "*" }] });
    let program =
        Program::default().with("ec2.workerInstanceType", "r5.4xlarge").with("monitoring.cloudWatchMetrics", true);
    with_cluster(&program.with("stack.policyBody", policy.to_string()), |client, outside| {
        outside.delete("Workers")?;
        outside.simulator.no_capacity("r5.4xlarge");
        repair(client, &program.with("ec2.workerInstanceType", "m5.xlarge"))?;
        ensure!(workers(outside) == 2);
        Ok(())
    })
}

#[test]
fn a_recovery_replaces_no_node_while_another_secret_is_gone() -> Result<()> {
    let without_superset = Program::default().with("alluxio.secretProperties", json!({ "alluxio.a.key": "made-up" }));
    let program = without_superset.with("superset.enabled", true);
    for other in ["SharedSecret", "NodeSecrets"] {
        with_cluster(&program, |client, outside| {
            outside.delete("SupersetPassword")?;
            outside.delete(other)?;
            client.refresh(&program)?.success()?;
            let rolling = without_superset.with("ec2.workerInstanceType", "m5.xlarge");
            client.apply(&rolling)?.refused("SB4011")?.shows(&format!("{other} (arn:")).map(drop)
        })?;
    }
    Ok(())
}

#[test]
fn a_recovery_does_not_touch_a_deleted_group() -> Result<()> {
    let program = Program::default().with("superset.enabled", true);
    with_cluster(&program, |client, outside| {
        outside.delete("SupersetPassword")?;
        outside.delete("Workers")?;
        loss(client, &program)?.shows("aws secretsmanager restore-secret")?;
        client.apply(&Program::default().with("ec2.workerCount", 3))?.refused("SB4010")?;
        client.apply(&Program::default())?.success()?;
        repair(client, &program)?;
        ensure!(workers(outside) == 2);
        Ok(())
    })
}
