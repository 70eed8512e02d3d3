//! Runs the commands of the nightly jobs on the quick starts.

use std::fs;

use anyhow::{Context, Result, ensure};
use fake_aws::seed;
use real_clients::missing::or_skip;
use real_clients::terraform::ProjectOptions;
use real_clients::{Client, Run, TerraformProject};
use serde_json::json;
use starburst_tests::demo::Aws;
use starburst_tests::demo::backend::Backend;
use starburst_tests::support::deployment::outcome::Inventory;
use starburst_tests::support::pulumi::REGION;

use super::{ROOT_MOUNT, folder, project};

const SPEED: f64 = 600.0;

fn check(
    backend: &Backend,
    client: &str,
    run: impl Fn(&[&str]) -> Result<Run>,
    apply: &[&str],
    state: impl Fn() -> Result<String>,
) -> Result<()> {
    let (world, workflow) =
        (backend.world().context("the simulator")?, fs::read_to_string(folder(&format!("drift/{client}.yml")))?);
    let commands = workflow.lines().filter_map(|line| line.trim().strip_prefix(&format!("- run: {client} ")));
    let job = || commands.clone().try_for_each(|line| run(&Vec::from_iter(line.split(' ')))?.success().map(drop));
    run(apply)?.success()?;
    job()?;
    ensure!(world.set_group_size(REGION, "Coordinators", 1, 1, 7));
    let before = (Inventory::of(world), state()?);
    let failure = job().err().context("the job passed")?.to_string();
    ensure!(failure.contains("Coordinators/MaxSize is 7"), "{failure}");
    ensure!((Inventory::of(world), state()?) == before, "the job changed something");
    run(apply)?.success()?;
    job()
}

#[test]
fn with_pulumi() -> Result<()> {
    let backend = Backend::start(Aws::Model, SPEED)?;
    or_skip(project(&backend, "yaml", "prod", &[]).and_then(|project| {
        project.config_set_all(&[ROOT_MOUNT[0], ("subnetId", seed::PUBLIC_SUBNET)])?;
        let state = || Ok(project.stack_export()?.to_string());
        check(&backend, "pulumi", |arguments| project.run(arguments), &["up", "--refresh", "--yes"], state)
    }))
}

#[test]
fn with_terraform() -> Result<()> {
    let backend = Backend::start(Aws::Model, SPEED)?;
    let options = ProjectOptions::of_folder(Client::Tofu, &folder("terraform/quickstart"))?;
    or_skip(TerraformProject::new(ProjectOptions { env: backend.env(), ..options }).and_then(|project| {
        project.set_variables(&json!({ "subnet_id": seed::PUBLIC_SUBNET, "s3_root_mount": ROOT_MOUNT[0].1 }))?;
        check(
            &backend,
            "terraform",
            |arguments| project.run(arguments),
            &["apply", "-auto-approve"],
            || Ok(project.state_file()),
        )
    }))
}
