//! An upgrade to a template version that changes only the node program. The current one runs the handover.

use std::path::Path;

use anyhow::{Result, ensure};
use real_clients::next_template::{self, CHANGE};
use real_clients::{Client, plugin};
use starburst_tests::real::load::Load;
use starburst_tests::real::{Cluster, Program};
use starburst_tests::support::deployment::outcome::apply_as_previewed;
use starburst_tests::support::deployment::{self, Tool};

use super::super::on_real_nodes_with;
use super::super::steps::step;
use super::{MEMORY, blue_green, replace_all, under_load};

#[test(slow)]
fn a_new_node_program_fails_no_query() -> Result<()> {
    let needs = || Client::Tofu.command().and_then(|_| next_template::plugin_folder()).map(drop);
    on_real_nodes_with(MEMORY, needs, |base| {
        let folder = next_template::plugin_folder()?;
        let cluster = Cluster::new(base, Program::readme()?)?;
        step("opentofu", || opentofu_on_the_simulator(&folder));
        step("pulumi", || pulumi_on_real_nodes(&cluster, &folder));
        cluster.world.end().map(drop)
    })
}

fn ensure_blue_green(preview: &str) -> Result<()> {
    let text = Vec::from_iter(preview.split_whitespace()).join(" ");
    ensure!(text.contains("blue/green update because of") && !text.contains("the cluster is down"), "{preview}");
    Ok(())
}

fn pulumi_on_real_nodes(cluster: &Cluster, next_plugin: &Path) -> Result<()> {
    cluster.up_and_query(1)?;
    cluster.set_plugin(next_plugin)?;
    cluster.project.preview(&["--expect-no-changes"])?.success()?;
    cluster.set_program(blue_green(cluster.program(), &["SELECT 1"]).with("stack.templateVersion", "latest"))?;
    ensure_blue_green(&cluster.project.preview(&[])?.success()?.text())?;
    under_load(cluster, &Load::short(&cluster.coordinator()?), "a new node program", || replace_all(cluster))?;
    for node in cluster.nodes("") {
        cluster.world.on(&node, "grep", &[CHANGE.1, &format!("/opt/starburst/{}", CHANGE.0)])?;
    }
    cluster.project.preview(&["--refresh", "--expect-no-changes"])?.success().map(drop)
}

fn opentofu_on_the_simulator(next_plugin: &Path) -> Result<()> {
    let mut current = Tool::Terraform.start()?;
    let program = deployment::Program::default().with("ec2.rollingUpdate.strategy", "blueGreen");
    current.apply(&program)?.success()?;
    let mut next = Tool::Terraform.start_with(&next_plugin.join(plugin::PULUMI_PLUGIN), current.simulator())?;
    next.load(&current.state()?)?;
    next.preview(&program)?.empty()?;
    let upgraded = program.with("stack.templateVersion", "latest");
    ensure_blue_green(&apply_as_previewed(next.as_mut(), &upgraded)?.success()?.text)
}
