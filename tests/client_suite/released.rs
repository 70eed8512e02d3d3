//! Real clients go on with the states and stacks of released plugins. The released executables are not in the
//! repository, so the tests that run them need `STARBURST_RELEASED_PLUGINS`.

pub mod programs;

use anyhow::{Context, Result, ensure};
use real_clients::missing::or_skip;
use real_clients::{PulumiProject, place, plugin, sdk};
use serde_json::json;
use starburst_tests::demo::Aws;
use starburst_tests::demo::backend::Backend;
use starburst_tests::support::deployment::outcome::Inventory;
use starburst_tests::support::deployment::{Deployment, Program, Tool};
use starburst_tests::support::outside::Outside;
use starburst_tests::support::pulumi::TYPE;
use starburst_tests::support::released::{self, Recordings, Scenario, VERSIONS, lifecycle};

use crate::programs::states::RECORD;

/// Simulated seconds per real second.
const SPEED: f64 = 60.0;
const CLIENTS: [Tool; 2] = [Tool::Pulumi, Tool::Terraform];

fn goes_on(client: &mut dyn Deployment, program: &Program, version: u32, scenario: Scenario) -> Result<()> {
    let program = lifecycle::stays(client, program, version)?;
    let program = lifecycle::upgrades(client, &program, version, scenario)?;
    lifecycle::is_destroyed(client, &program)
}

/// The benches run every recording.
fn recorded_clusters_go_on(tool: Tool) -> Result<()> {
    [(1, Scenario::Plain), (6, Scenario::Full)].into_iter().try_for_each(|(version, scenario)| {
        let mut client = tool.start()?;
        let program = released::replay(client.as_mut(), version, scenario)?;
        goes_on(client.as_mut(), &program, version, scenario).with_context(|| format!("version {version}"))
    })
}

#[test]
fn recorded_clusters_go_on_in_pulumi() -> Result<()> {
    or_skip(recorded_clusters_go_on(Tool::Pulumi))
}

#[test]
fn recorded_clusters_go_on_in_terraform() -> Result<()> {
    or_skip(recorded_clusters_go_on(Tool::Terraform))
}

#[test]
fn live_clusters_of_released_plugins_go_on() -> Result<()> {
    let continued = |version: u32, tool: Tool| {
        let mut old = tool.start_released(&released::plugin(version)?)?;
        let program = Scenario::Full.programs(version).remove(0);
        old.apply(&program)?.success()?;
        let mut client = tool.start_on(old.simulator())?;
        client.load(&old.state()?)?;
        goes_on(client.as_mut(), &program, version, Scenario::Full)
    };
    let mut all = VERSIONS.into_iter().flat_map(|(version, _)| CLIENTS.map(|tool| (version, tool)));
    or_skip(
        all.try_for_each(|(version, tool)| continued(version, tool).with_context(|| format!("{version}, {tool:?}"))),
    )
}

/// A failure during a forced replacement could leave the same stack in the state twice.
#[test]
fn a_stack_that_the_state_has_twice_is_not_deleted() -> Result<()> {
    or_skip(Tool::Pulumi.start().and_then(|mut client| {
        let program = released::replay(client.as_mut(), 5, Scenario::Plain)?;
        let (before, mut state) = (Inventory::of(&client.simulator()), client.state()?);
        let all = state["deployment"]["resources"].as_array_mut().context("no resources")?;
        let mut old = all.iter().find(|one| one["type"] == TYPE).context("no cluster")?.clone();
        old["delete"] = json!(true);
        all.push(old);
        client.load(&state)?;
        client.apply(&program)?.success()?.shows("is not deleted")?;
        ensure!(Inventory::of(&client.simulator()) == before, "the cluster was changed");
        Ok(())
    }))
}

/// Writes the recordings again, if that is asked for.
#[test]
fn released_plugins_are_recorded() -> Result<()> {
    let versions = VERSIONS.into_iter().filter(|_| std::env::var_os(RECORD).is_some());
    std::thread::scope(|scope| {
        let all = Vec::from_iter(versions.map(|(version, _)| scope.spawn(move || record(version))));
        all.into_iter().try_for_each(|one| one.join().expect("a result"))
    })
}

fn record(version: u32) -> Result<()> {
    let mut recordings = Recordings::new();
    for (tool, scenario) in
        CLIENTS.into_iter().flat_map(|tool| Scenario::of_version(version).map(move |one| (tool, one)))
    {
        let (key, mut client) = (released::key(scenario, tool), tool.start_released(&released::plugin(version)?)?);
        let applies = scenario.programs(version).into_iter().map(|one| released::record(client.as_mut(), &one));
        recordings.insert(key.clone(), applies.collect::<Result<_>>().with_context(|| format!("{version}, {key}"))?);
    }
    released::save(version, &recordings)
}

/// Today's SDKs name where the plugin is downloaded, and Pulumi makes that part of the default provider's name.
#[test]
fn a_newer_sdk_replaces_no_cluster() -> Result<()> {
    or_skip(with_a_newer_sdk())
}

fn with_a_newer_sdk() -> Result<()> {
    let of = |folder: &str| sdk::python(&place::workspace().join("schema").join(folder).join("pulumi-schema.json"));
    let backend = Backend::start(Aws::Model, SPEED)?;
    let mut project = PulumiProject::new(programs::python(of("released/0.1.0")?), plugin::folder()?, &backend.env())?;
    backend.configure(&project)?;
    project.up()?.success()?;
    let made = project.outputs()?;

    project.set_env("PYTHONPATH", &of("generated")?.display().to_string());
    project.preview(&["--expect-no-changes"])?.success()?;
    project.up()?.success()?;
    ensure!(project.stack_export()?.to_string().contains("github://"), "the newer SDK was not used");
    assert_eq!(project.outputs()?, made);
    Ok(())
}

#[test]
fn drift_does_not_block_the_destroy_of_a_pinned_cluster() -> Result<()> {
    let destroy = |tool: Tool| {
        let mut client = tool.start()?;
        let program = released::replay(client.as_mut(), 6, Scenario::Plain)?.with("stack.templateVersion", "6");
        Outside { simulator: &client.simulator() }.delete("Workers")?;
        client.refresh(&program)?.success()?;
        client.apply(&program)?.refused("a repair needs the upgrade")?;
        lifecycle::is_destroyed(client.as_mut(), &program).with_context(|| format!("{tool:?}"))
    };
    or_skip(Tool::ALL.into_iter().try_for_each(destroy))
}
