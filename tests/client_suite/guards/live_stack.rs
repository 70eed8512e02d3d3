//! The comparison of a request with a stack that someone else has changed.

use anyhow::{Result, ensure};
use serde_json::json;
use starburst_tests::support::deployment::outcome::apply_and_compare;
use starburst_tests::support::deployment::{Program, Tool};
use starburst_tests::support::outside::Outside;
use starburst_tests::support::pulumi::REGION;

use super::{Cluster, with_cluster};
use crate::adoption::{OWN_TEMPLATE, with_audit_log};

const RETENTION: &str = "monitoring.logRetentionDays";
const LARGER: [(&str, &str); 1] = [("WorkerInstanceType", "r5.8xlarge")];

/// Makes an outside change between the preview of `next` and its apply, which must stop and name `effect`. After a
/// refresh, the preview has the announcement.
fn stops_until_refresh(
    cluster: &mut Cluster,
    next: &Program,
    change: impl FnOnce(&Outside) -> Result<()>,
    [effect, announcement]: [&str; 2],
) -> Result<()> {
    cluster.client.preview(next)?.success()?;
    change(&Outside { simulator: &cluster.client.simulator() })?;
    let before = cluster.inventory();
    cluster.client.apply(next)?.refused("SB3019")?.shows(effect)?.shows("refresh")?;
    // Terraform's plan refreshes.
    if cluster.tool.is_pulumi() {
        cluster.client.preview(next)?.refused(effect)?;
    }
    assert_eq!(cluster.inventory(), before);
    cluster.client.refresh(&cluster.program)?.success()?;
    cluster.apply(next)?.shows(announcement).map(drop)
}

#[test]
fn changed_instance_type_requires_a_refresh() -> Result<()> {
    let program = Program::default().with("ec2.workerInstanceType", "r5.4xlarge");
    with_cluster(&Tool::ALL, &program, |cluster| {
        let texts = ["Workers (InstanceType r5.8xlarge → r5.4xlarge)", "workers are replaced"];
        stops_until_refresh(cluster, &program.with(RETENTION, 90), |outside| outside.stack(&LARGER, json!({})), texts)
    })
}

#[test]
fn tag_change_after_drift_requires_a_refresh() -> Result<()> {
    with_cluster(&[Tool::PulumiBench], &Program::default(), |cluster| {
        Outside { simulator: &cluster.client.simulator() }.stack(&LARGER, json!({}))?;
        let tagged = cluster.program.with("stack.tags.team", "bi");
        cluster.stops(&tagged, "pulumi refresh")?.lacks("delete-launch-template-versions")?;
        cluster.client.refresh(&cluster.program)?.success()?;
        cluster.apply(&tagged)?.shows("workers are replaced").map(drop)
    })
}

#[test]
fn changed_worker_count_requires_a_refresh() -> Result<()> {
    with_cluster(&Tool::BENCHES, &Program::default(), |cluster| {
        let grow = |outside: &Outside| outside.stack(&[("WorkersCount", "3")], json!({}));
        stops_until_refresh(
            cluster,
            &cluster.program.with(RETENTION, 90),
            grow,
            ["shrink Workers from 3 to 2", "workers: from 3 to 2"],
        )
    })
}

#[test]
fn changed_release_or_port_requires_a_refresh() -> Result<()> {
    with_cluster(&Tool::BENCHES, &Program::default(), |cluster| {
        let change = |outside: &Outside| outside.stack(&[("PrestoVersion", "476")], json!({}));
        let texts = ["the running ones in presto.version", "workers are replaced"];
        stops_until_refresh(cluster, &cluster.program.with("ec2.rootVolume.sizeGiB", 60), change, texts)?;
        let change = |outside: &Outside| outside.stack(&[("PrestoHttpPort", "8081")], json!({}));
        let texts = ["the running ones in presto.http", "the whole cluster restarts"];
        stops_until_refresh(cluster, &Program::default(), change, texts)
    })
}

#[test]
fn preview_counts_manually_added_workers() -> Result<()> {
    with_cluster(&Tool::BENCHES, &Program::default(), |cluster| {
        let simulator = cluster.client.simulator();
        ensure!(simulator.set_group_size(REGION, "Workers", 2, 6, 8));
        cluster.apply(&cluster.program.with(RETENTION, 90))?.shows("workers: from 6 to 2").map(drop)
    })
}

#[test]
fn added_resource_requires_a_refresh() -> Result<()> {
    with_cluster(Tool::selected(), &Program::default(), |cluster| {
        let add = |outside: &Outside| outside.edit_template(with_audit_log);
        stops_until_refresh(cluster, &cluster.program.with(RETENTION, 90), add, ["delete or replace AuditLog"; 2])
    })
}

#[test]
fn changed_custom_parameter_requires_a_refresh() -> Result<()> {
    let program =
        Program::default().with("stack.template.body", OWN_TEMPLATE).with("ec2.workerInstanceType", "r5.xlarge");
    with_cluster(&Tool::BENCHES, &program, |cluster| {
        let change = |outside: &Outside| outside.stack(&[("WorkersInstanceType", "r5.4xlarge")], json!({}));
        stops_until_refresh(cluster, &program.with("ec2.workerCount", 3), change, ["the nodes of Workers"; 2])
    })
}

#[test]
fn changed_template_at_a_url_requires_its_digest() -> Result<()> {
    with_cluster(&Tool::BENCHES, &Program::default(), |cluster| {
        let simulator = cluster.client.simulator();
        let url = simulator.host_template(REGION, &with_audit_log(OWN_TEMPLATE));
        let program = cluster.program.with("stack.template.url", url);
        cluster.apply(&program)?;
        simulator.host_template(REGION, OWN_TEMPLATE);
        let larger = program.with("ec2.workerCount", 3);
        cluster.stops(&larger, "AuditLog")?.shows("sha256")?;
        let digest = starburst_core::stack::token::sha256(OWN_TEMPLATE.as_bytes());
        cluster.apply(&larger.with("stack.template.sha256", digest))?.shows("AuditLog").map(drop)
    })
}

#[test]
fn a_kept_value_is_not_drift() -> Result<()> {
    let program = Program::default().with("stack.template.body", OWN_TEMPLATE);
    with_cluster(&Tool::BENCHES, &program, |cluster| {
        let nodes = cluster.inventory().nodes;
        let next = program.with("stack.template.body", OWN_TEMPLATE.replace("r5.8xlarge", "r5.xlarge"));
        cluster.apply(&next)?;
        cluster.apply(&next.with("stack.tags.team", "bi"))?;
        assert_eq!(cluster.inventory().nodes, nodes);
        cluster.apply(&next.with("ec2.workerInstanceType", "r5.xlarge"))?.shows("the nodes of Workers")?;
        cluster.apply(&next).map(drop)
    })
}

#[test]
fn guard_runs_again_after_a_concurrent_update() -> Result<()> {
    let program = Program::default().with("stack.onConflict", "wait");
    with_cluster(&Tool::BENCHES, &program, |cluster| {
        let (next, simulator) = (program.with(RETENTION, 90), cluster.client.simulator());
        cluster.client.preview(&next)?.success()?;
        Outside { simulator: &simulator }.start_update(&LARGER, json!({}))?;
        simulator.clear_calls();
        cluster.client.apply(&next)?.refused("SB3019")?;
        ensure!(simulator.calls().iter().all(|call| call.action != "ExecuteChangeSet" || call.outcome != "ok"));
        Ok(())
    })
}

#[test]
fn unaffected_drift_does_not_block_an_update() -> Result<()> {
    with_cluster(&Tool::BENCHES, &Program::default(), |cluster| {
        let outside = Outside { simulator: &cluster.client.simulator() };
        outside.tag("ticket", "4711")?;
        outside.processes("SuspendProcesses", "Workers", "Launch")?;
        apply_and_compare(cluster.client.as_mut(), &cluster.program.with(RETENTION, 90))?.success().map(drop)
    })
}

#[test]
fn a_template_that_cannot_be_compared_is_not_executed() -> Result<()> {
    with_cluster(&Tool::BENCHES, &Program::default(), |cluster| {
        cluster.client.simulator().settings(|settings| settings.denied.push("cloudformation:GetTemplate".into()));
        let (next, before) = (cluster.program.with(RETENTION, 90), cluster.inventory().stacks);
        cluster.client.preview(&next)?.success()?.shows("template was not compared")?;
        cluster.client.apply(&next)?.refused("cloudformation:GetTemplate")?;
        assert_eq!(cluster.inventory().stacks, before);
        Ok(())
    })
}

#[test]
fn only_a_change_reads_the_template() -> Result<()> {
    with_cluster(&Tool::BENCHES, &Program::default(), |cluster| {
        let simulator = cluster.client.simulator();
        for (program, reads) in [(Program::default(), 0), (cluster.program.with(RETENTION, 90), 1)] {
            simulator.clear_calls();
            cluster.client.preview(&program)?.success()?;
            assert_eq!(simulator.calls().iter().filter(|call| call.action == "GetTemplate").count(), reads);
        }
        Ok(())
    })
}
