//! An upgrade to a template version that changes only the node program. The current one runs the handover.

use std::cell::RefCell;
use std::path::Path;

use anyhow::{Result, ensure};
use fake_aws::cluster::blue_green::generation;
use real_clients::next_template::{self, CHANGE};
use real_clients::terraform::ProjectOptions;
use real_clients::{Client, TerraformProject, place, plugin};
use starburst_core::template::VERSION;
use starburst_tests::demo::Aws;
use starburst_tests::demo::backend::Backend;
use starburst_tests::demo::driver::{Act, Driver, quickstart_variables};
use starburst_tests::real::load::Load;
use starburst_tests::real::{Cluster, Program};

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

/// Upgrades and goes back.
fn opentofu_on_the_simulator(next_plugin: &Path) -> Result<()> {
    let backend = Backend::start(Aws::Model, 60.0)?;
    let options = ProjectOptions::of_folder(Client::Tofu, &place::workspace().join("examples/terraform/quickstart"))?;
    let plugin = Some(next_plugin.join(plugin::PULUMI_PLUGIN));
    let project = TerraformProject::new(ProjectOptions { env: backend.env(), plugin, ..options })?;
    let driver = Driver::Tofu(project, RefCell::new(quickstart_variables(&backend)));
    let run = |act| driver.act(act, &|| false, &mut |_| {});
    let line = |version: u32| format!("template_version = \"{version}\"\n");
    driver.set("workerCount", &1.into())?;
    driver.pin_release(483)?;
    driver.edit("stack = {\n", &format!("stack = {{\n{}", line(VERSION)))?;
    run(Act::Up)?;
    for (number, from, to) in [(1, VERSION, VERSION + 1), (2, VERSION + 1, VERSION)] {
        driver.edit(&line(from), &line(to))?;
        ensure_blue_green(&run(Act::Preview)?.text())?;
        run(Act::Up)?;
        assert_eq!(generation(&driver.output("workerGroup")?), number);
        run(Act::Nothing)?;
    }
    Ok(())
}
