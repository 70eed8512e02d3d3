//! Deletes and edits each resource of the template by hand. The table in the manual has the expected results.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, Result, bail, ensure};
use fake_aws::{self as fake, seed};
use serde_json::{Value as Json, json};
use starburst_core::template;
use starburst_schema::NODE_GROUPS;
use starburst_tests::support::deployment::outcome::apply_as_previewed;
use starburst_tests::support::deployment::{Deployment, Program, Tool};
use starburst_tests::support::outside::Outside;
use starburst_tests::support::pulumi::{REGION, STACK};
use starburst_tests::support::selection::selected;

use super::repairs::warnings;

const MANUAL: &str = include_str!("../../../docs/reference/drift-detection.md");
const NOT_FOUND: &str = "not found";

/// Together, these clusters have every resource that a new cluster can have.
fn programs() -> [Program; 2] {
    let arn = |service: &str, name: &str| format!("arn:aws:{service}:{REGION}:{}:{name}", fake::ACCOUNT);
    let schedule = json!([{ "recurrence": "0 7 1 7 *", "minWorkers": 3 }]);
    let public = Program { inputs: crate::access::secured(), ..Program::default() }
        .with("catalogs.tables.iceberg", json!({ "tableBucketArn": arn("s3tables", "bucket/tables") }))
        .with("ec2", json!({ "autoScaling": { "minWorkers": 2, "maxWorkers": 5, "schedule": schedule } }))
        .with("ec2.rollingUpdate.strategy", "blueGreen")
        .with("hiveMetastore.type", "standalone")
        .with("superset.enabled", true)
        .with("presto.allowExternalAccessOnHttp", true)
        .with("presto.externalAccessCidrs", json!(["203.0.113.0/24"]))
        .with("monitoring.cloudWatchMetrics", true)
        .with("monitoring.alarmTopicArn", arn("sns", "alarms"));
    let database = json!({ "type": "postgresql", "host": "db.corp.example", "userName": "hive", "password": "of-hive", "databaseName": "hive" });
    let private = Program::default()
        .with("network", json!({ "subnetId": seed::PRIVATE_SUBNET, "vpcEndpoints": "all" }))
        .with("catalogs.lake.iceberg.metastore", "glue")
        .with("hiveMetastore", database)
        .with("alluxio.secretProperties", json!({ "alluxio.a": "of-alluxio" }))
        .with("alluxio.properties", json!({ "alluxio.b.token": "of-a-property" }))
        .with("ec2.sessionManager", true)
        .with("monitoring.cloudWatchMetrics", true);
    [public, private]
}

/// Returns the types by logical ID, with only the first of each numbered series. Wait condition handles exist only in
/// CloudFormation, and `NodeToNode` only during an upgrade.
fn resources() -> BTreeMap<&'static str, &'static str> {
    let all = template::tree()["Resources"].as_object().into_iter().flatten();
    all.filter_map(|(id, resource)| Some((id.as_str(), resource["Type"].as_str()?.rsplit("::").next()?)))
        .filter(|(id, kind)| *kind != "WaitConditionHandle" && *id != template::NODE_TO_NODE)
        .filter(|(id, _)| !id.ends_with(|last| ('2'..='9').contains(&last)))
        .collect()
}

/// Returns a cell of the manual's row for a logical ID, or else for a type.
fn documented(id: &str, kind: &str, column: usize) -> Result<String> {
    let row = |name: &str| {
        let mut rows = MANUAL.lines().filter(|line| line.starts_with('|')).map(|line| Vec::from_iter(line.split('|')));
        rows.find(|cells| cells[1].contains(&format!("`{name}`")))
    };
    Ok(row(id).or_else(|| row(kind)).context("the manual has no row")?[column].trim().replace('`', ""))
}

fn delete(outside: &Outside<'_>, id: &str, kind: &str) -> Result<()> {
    if kind == "RecordSet" {
        outside.simulator.with(|state| state.zones.values_mut().for_each(|zone| zone.records.clear()));
    }
    outside.delete(id)
}

fn edit(outside: &Outside<'_>, id: &str, kind: &str) -> Result<()> {
    let physical = outside.physical(id)?;
    let (property, value) = match kind {
        "AutoScalingGroup" => return outside.group(id, json!({ "MaxSize": 40 })),
        "SecurityGroup" => return outside.open_all_ports(id),
        "PrefixList" => return outside.networks_of(id, &["192.0.2.0/24"], &[]),
        "LaunchTemplate" => {
            let group = NODE_GROUPS.iter().find(|group| group.launch_template == id).context("its group")?.logical_id;
            outside.version(id, group, json!({ "UserData": "Y3VybAo=" }))?;
            return outside.lose_nodes(group);
        }
        "Secret" => {
            outside.call(
                "secretsmanager",
                "PutSecretValue",
                json!({ "SecretId": physical, "SecretString": "edited" }),
            )?;
            outside.simulator.let_coordinators_report(REGION, STACK);
            return Ok(());
        }
        "RecordSet" => {
            outside.simulator.with(|state| {
                state
                    .zones
                    .values_mut()
                    .flat_map(|zone| zone.records.values_mut())
                    .for_each(|one| one.push("192.0.2.1".into()));
            });
            return Ok(());
        }
        "Volume" => ("volumeType", json!("gp2")),
        "VPCEndpoint" if id.contains("Gateway") => ("routeTableIdSet", json!([])),
        "NetworkInterface" | "VPCEndpoint" => ("groupSet", json!([{ "groupId": seed::SECOND_SECURITY_GROUP }])),
        "EIP" => ("tagSet", json!([])),
        "EIPAssociation" => ("properties", json!({})),
        "Alarm" => ("EvaluationPeriods", json!(99)),
        "Dashboard" => ("DashboardBody", json!("{}")),
        "LogGroup" => ("RetentionInDays", json!(1)),
        "Role" => ("AssumeRolePolicyDocument", json!({ "Statement": [] })),
        "Policy" => ("PolicyDocument", json!({ "Statement": [] })),
        "InstanceProfile" => ("Roles", json!([])),
        "LifecyclePolicy" => ("State", json!("DISABLED")),
        "ScalingPolicy" => ("StepAdjustments", json!([])),
        "ScheduledAction" => ("Recurrence", json!("0 0 2 7 *")),
        _ => bail!("add an edit for {kind}"),
    };
    let edited = outside.simulator.with(|state| {
        let all = state.places.values_mut().flat_map(|region| -> Vec<&mut Json> {
            let objects =
                region.objects.iter_mut().filter(|(key, _)| key.1 == physical).map(|(_, one)| &mut one.properties);
            objects.chain(region.ec2.values_mut().filter_map(|store| store.get_mut(&physical))).collect()
        });
        all.map(|object| std::mem::replace(&mut object[property], value.clone())).filter(|old| *old != value).count()
    });
    ensure!(edited > 0, "nothing was edited");
    Ok(())
}

/// Repairs the drift if a refresh finds it, and returns the result in the manual's words.
fn outcome(client: &mut dyn Deployment, quick: &Program) -> Result<String> {
    let full = quick.with("stack.driftDetection", "full");
    for (depth, program) in [("quick", quick), ("full", &full)] {
        client.refresh(program)?.success()?;
        let preview = client.preview(program)?;
        if preview.text.contains("SB4011") {
            client.apply(program)?.refused("SB4011")?;
            return Ok(format!("{depth}, stops the repair"));
        }
        let preview = preview.success()?;
        if preview.has_changes {
            apply_as_previewed(client, program)?.success()?;
            let left = warnings(client, program)?.text;
            ensure!(left.matches("drift: ").count() == left.matches("resources compared").count(), "left: {left}");
            return Ok(depth.to_owned());
        }
        client.apply(&full)?.success()?;
    }
    Ok(NOT_FOUND.to_owned())
}

fn check_all(tool: Tool, column: usize, change: fn(&Outside<'_>, &str, &str) -> Result<()>) -> Result<()> {
    let (mut left, mut wrong) = (resources(), Vec::new());
    for program in programs() {
        let mut client = tool.start()?;
        client.apply(&program)?.success()?;
        let simulator = &client.simulator();
        let own = BTreeSet::from_iter(left.extract_if(.., |id, _| Outside { simulator }.physical(id).is_ok()));
        for (id, kind) in selected(own) {
            change(&Outside { simulator: &client.simulator() }, id, kind).context(id)?;
            let found = outcome(client.as_mut(), &program).unwrap_or_else(|error| format!("{error:#}"));
            if found != documented(id, kind, column).context(id)? {
                wrong.push(format!("{id}: {found}"));
            }
            if !["quick", "full"].contains(&found.as_str()) {
                client = tool.start()?;
            }
            client.apply(&program)?.success()?;
        }
    }
    ensure!(wrong.is_empty() && left.is_empty(), "{}\nno cluster has {left:?}", wrong.join("\n"));
    Ok(())
}

/// Terraform also checks that the plan did not promise an output that the repair changes.
#[test]
fn each_resource_is_deleted() -> Result<()> {
    check_all(Tool::TerraformBench, 2, delete)
}

#[test]
fn each_resource_is_edited() -> Result<()> {
    check_all(Tool::PulumiBench, 3, edit)
}
