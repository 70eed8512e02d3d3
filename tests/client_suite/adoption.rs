//! An import or a move changes nothing, and neither does a switch of template lose anything unannounced.

use anyhow::{Context, Result, ensure};
use fake_aws::seed;
use real_clients::or_skip;
use serde_json::{Value as Json, json};
use starburst_core::template::BODY;
use starburst_tests::support::deployment::{Program, Tool};
use starburst_tests::support::model_world::publish_image;
use starburst_tests::support::outside::Outside;
use starburst_tests::support::pulumi::{REGION, STACK};

use crate::guards::{Cluster, with_cluster};

const DATABASE: (&str, &str) = ("MetastoreType", "External PostgreSQL RDBMS");
const PASSWORD: &str = "made-up-4711";
const PASSWORD_PARAMETER: &str = "ExternalRdbmsMetastorePassword";

/// A template with the vendor's parameter names.
pub const OWN_TEMPLATE: &str = "
Parameters:
  Subnet: { Type: String }
  AlluxioS3RootMount: { Type: String }
  WorkersCount: { Type: Number }
  WorkersInstanceType: { Type: String, Default: r5.8xlarge }
  MetastoreType: { Type: String, Default: None }
  ExternalRdbmsMetastorePassword: { Type: String, NoEcho: true, Default: '' }
Resources:
  Launch:
    Type: AWS::EC2::LaunchTemplate
    Properties:
      LaunchTemplateData: { ImageId: ami-0a0a0a0a0a0a0a0a0, InstanceType: !Ref WorkersInstanceType }
  Workers:
    Type: AWS::AutoScaling::AutoScalingGroup
    UpdatePolicy: { AutoScalingRollingUpdate: { MinInstancesInService: 1 } }
    Properties:
      VPCZoneIdentifier: [!Ref Subnet]
      LaunchTemplate: { LaunchTemplateId: !Ref Launch, Version: !GetAtt Launch.LatestVersionNumber }
      DesiredCapacity: !Ref WorkersCount
      MinSize: 0
      MaxSize: 8
";

/// Adds a log group to a template.
pub fn with_audit_log(template: &str) -> String {
    let mut tree = starburst_core::template::document::tree(template).expect("a template");
    tree["Resources"]["AuditLog"] = json!({ "Type": "AWS::Logs::LogGroup" });
    tree.to_string()
}

fn with_database() -> Program {
    let database =
        json!({ "type": "postgresql", "host": "db.example.com", "userName": "hive", "databaseName": "hive" });
    Program::default().with("hiveMetastore", database)
}

fn has_password(cluster: &Cluster) -> bool {
    cluster.client.simulator().with(|state| {
        let secrets = state.places.values().flat_map(|region| region.secrets.values());
        let mut values = secrets.filter(|secret| secret.deleted.is_none()).filter_map(|secret| secret.versions.last());
        values.any(|(_, value, _)| value.contains(PASSWORD))
    })
}

/// Continues with an empty state of this tool, into which the cluster is imported.
fn import(cluster: &mut Cluster, tool: Tool, program: &Program) -> Result<()> {
    (cluster.tool, cluster.client) = (tool, tool.start_on(cluster.client.simulator())?);
    cluster.client.import(program, STACK)?.success().map(drop)
}

/// Creates a stack as the console does, imports it with each tool, and tests it.
fn with_launched(template: &str, more: &[(&str, &str)], test: impl Fn(&mut Cluster) -> Result<()>) -> Result<()> {
    let usual =
        [("Subnet", seed::PUBLIC_SUBNET), ("AlluxioS3RootMount", "s3://analytics-data/alluxio"), ("WorkersCount", "2")];
    let parameters = Json::from_iter(
        usual.iter().chain(more).map(|(key, value)| json!({ "ParameterKey": key, "ParameterValue": value })),
    );
    let run = |tool: Tool| {
        let mut cluster = Cluster { tool, client: tool.start()?, program: Program::default() };
        let simulator = cluster.client.simulator();
        let request = json!({
            "StackName": STACK, "TemplateURL": simulator.host_template(REGION, template), "Parameters": parameters,
            "Capabilities": ["CAPABILITY_IAM"],
        });
        Outside { simulator: &simulator }.call("cloudformation", "CreateStack", request)?;
        simulator.settle(10_000);
        cluster.client.import(&cluster.program, STACK)?.success()?;
        test(&mut cluster)
    };
    or_skip(Tool::ALL.into_iter().try_for_each(|tool| run(tool).with_context(|| format!("{tool:?}"))))
}

#[test]
fn template_switch_keeps_secrets_and_shows_new_defaults() -> Result<()> {
    with_launched(OWN_TEMPLATE, &[DATABASE, (PASSWORD_PARAMETER, PASSWORD)], |cluster| {
        cluster.stops(&with_database().with("ec2", json!({})), "the bundled template needs this input")?;
        cluster.apply(&with_database())?.shows("changes from `r5.8xlarge`")?;
        ensure!(has_password(cluster));
        let before = cluster.inventory().nodes;
        cluster.apply(&with_database().with("catalogs.bench.tpch", json!({})))?;
        assert_eq!(cluster.inventory().nodes, before);
        Ok(())
    })
}

#[test]
fn template_switch_requires_a_renamed_secret() -> Result<()> {
    with_launched(
        &OWN_TEMPLATE.replace(PASSWORD_PARAMETER, "DbPassword"),
        &[DATABASE, ("DbPassword", PASSWORD)],
        |cluster| cluster.stops(&with_database(), "cannot take the database's password").map(drop),
    )
}

#[test]
fn an_edited_template_counts_as_custom() -> Result<()> {
    with_cluster(&Tool::ALL, &Program::default(), |cluster| {
        Outside { simulator: &cluster.client.simulator() }.edit_template(with_audit_log)?;
        import(cluster, cluster.tool, &Program::default())?;
        let preview = cluster.client.preview(&Program::default().with("ec2.workerCount", 3))?;
        preview.shows("the bundled template replaces yours")?.shows("AuditLog")?;
        let (before, current) = (cluster.inventory(), json!({ "current": true, "capabilities": ["CAPABILITY_IAM"] }));
        cluster.apply(&Program::default().with("stack.template", current).with("monitoring.logRetentionDays", 90))?;
        assert_eq!(cluster.inventory().nodes, before.nodes);
        Ok(())
    })
}

#[test]
fn a_kept_template_has_the_bundled_defaults() -> Result<()> {
    let kept =
        Program::default().with("stack.template", json!({ "current": true, "capabilities": ["CAPABILITY_IAM"] }));
    with_cluster(&Tool::BENCHES, &Program::default(), |cluster| {
        Outside { simulator: &cluster.client.simulator() }.edit_template(with_audit_log)?;
        cluster.apply(&kept.with("ec2.workerInstanceType", "r5.8xlarge"))?;
        cluster.apply(&kept)?;
        Outside { simulator: &cluster.client.simulator() }.physical("AuditLog").map(drop)
    })
}

#[test]
fn a_launch_in_the_console() -> Result<()> {
    let more = [("VPC", seed::VPC), ("SecurityGroups", seed::SECURITY_GROUP)];
    with_launched(BODY, &more, |cluster| {
        // The first update packs the node program.
        let deny = json!({
            "Effect": "Deny", "Action": "Update:Delete", "Principal": "*", "NotResource": "LogicalResourceId/NodeScript*",
        });
        let allow = json!({ "Effect": "Allow", "Action": "Update:*", "Principal": "*", "Resource": "*" });
        let policy = json!({ "Statement": [allow, deny] });
        let request = json!({ "StackName": STACK, "StackPolicyBody": policy.to_string() });
        Outside { simulator: &cluster.client.simulator() }.call("cloudformation", "SetStackPolicy", request)?;
        let program = cluster.program.with("network.securityGroupIds", json!([seed::SECURITY_GROUP]));
        cluster.client.preview(&program)?.empty()?;
        let before = cluster.inventory().nodes;
        cluster.apply(&program.with("ec2.workerCount", 3))?;
        ensure!(cluster.inventory().nodes.iter().all(|(group, nodes)| nodes.is_superset(&before[group])));
        Ok(())
    })
}

#[test]
fn a_move_to_pulumi_and_back() -> Result<()> {
    let script = tempfile::NamedTempFile::new()?;
    std::fs::write(&script, "#!/bin/bash\ntrue\n")?;
    let program = with_database()
        .with("ec2.imageId", seed::IMAGE_X86)
        .with("presto", json!({ "version": 476, "bootstrapScript": script.path() }))
        .with("stack.assetBucket", seed::BUCKET);
    let first = program.with("hiveMetastore.password", PASSWORD).with("stack.owner", "analytics");
    with_cluster(&[Tool::TerraformBench, Tool::Terraform], &first, |cluster| {
        publish_image(&cluster.client.simulator(), "ami-0c0c0c0c0c0c0c0c0");
        let (nodes, mut program) = (cluster.inventory().nodes, program.clone());
        for days in [90, 180] {
            let before = cluster.inventory();
            import(cluster, cluster.tool.other(), &program)?;
            cluster.apply(&program)?.lacks("replaced")?.lacks("a bug")?;
            assert_eq!(cluster.inventory(), before);
            program = program.with("monitoring.logRetentionDays", days);
            cluster.apply(&program)?;
            ensure!(cluster.inventory().nodes == nodes && has_password(cluster));
        }
        Ok(())
    })
}
