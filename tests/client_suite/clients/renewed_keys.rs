//! The command that the expired-credentials error suggests works once the keys are renewed.

use anyhow::{Result, ensure};
use real_clients::Program;
use real_clients::missing::or_skip;
use starburst_tests::demo::Aws;
use starburst_tests::demo::backend::Backend;

use super::{SPEED, project};

const PROGRAM: &str = "name: renewed
runtime: yaml
config:
  accessKey: { type: string }
  vpcId: { type: string }
  subnetId: { type: string }
  securityGroupIds: { type: array, items: { type: string } }
  s3RootMount: { type: string }
resources:
  provider:
    type: pulumi:providers:starburst
    properties: { accessKey: '${accessKey}', secretKey: any-text }
  joint:
    type: starburst:PrestoAlluxioCluster
    properties:
      network: { vpcId: '${vpcId}', subnetId: '${subnetId}', securityGroupIds: '${securityGroupIds}' }
      ec2: { workerCount: 1 }
      alluxio: { s3RootMount: '${s3RootMount}' }
      stack: { name: renewed }
    options: { provider: '${provider}' }
";

/// The simulator treats an access key ID that contains `EXPIRED` as expired.
const KEYS: [&str; 3] = ["AKIAFIRST00000000001", "ASIAEXPIRED000000001", "AKIASECOND0000000002"];

#[test]
fn renewed_keys_work_with_run_program() -> Result<()> {
    or_skip(renewed())
}

fn renewed() -> Result<()> {
    let backend = Backend::start(Aws::Model, SPEED)?;
    let project = project(&backend, Program::Yaml(PROGRAM.to_owned()))?;
    project.config_set("accessKey", KEYS[0])?;
    project.up()?.success()?;
    let mut state = project.stack_export_with_secrets()?.to_string().replace(KEYS[0], KEYS[1]);
    project.stack_import(&serde_json::from_str(&state)?)?.success()?;
    project.config_set("accessKey", KEYS[2])?;

    for command in ["refresh", "destroy"] {
        let failed = project.run(&[command, "--yes", "--skip-preview"])?.failure()?.text();
        let hint = format!("pulumi {command} --run-program");
        ensure!(failed.contains(&hint), "{failed}");
        project.run(&[command, "--yes", "--skip-preview", "--run-program"])?.success()?;
        if command == "refresh" {
            // The refresh stored the renewed keys.
            state = project.stack_export_with_secrets()?.to_string();
            ensure!(!state.contains(KEYS[1]), "the state has the expired keys still");
            project.stack_import(&serde_json::from_str(&state.replace(KEYS[2], KEYS[1]))?)?.success()?;
        }
    }
    Ok(())
}
