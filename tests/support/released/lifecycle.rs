//! What today's plugin must do with every cluster of a released one.

use std::collections::BTreeMap;

use anyhow::{Context, Result, ensure};
use fake_aws::{NodeFate, World};
use starburst_core::old_stacks::versions::is_edited;
use starburst_core::template::{VERSION, recognize};

use super::Scenario;
use crate::support::deployment::outcome::{Inventory, apply_as_previewed};
use crate::support::deployment::{Deployment, Program};
use crate::support::outside::Outside;
use crate::support::pulumi::STACK;

/// An upgrade must keep the resources of these types.
const LASTING: [&str; 6] = ["Volume", "Secret", "LogGroup", "NetworkInterface", "EIP", "SecurityGroup"];

/// Returns the stack's template version. Fails if the template counts as edited.
pub fn live_version(simulator: &World) -> Result<u32> {
    let body = Outside { simulator }.template()?;
    let version = recognize(&body).context("the template is not the bundled one")?.version;
    ensure!(!is_edited(&body, version), "the template of version {version} counts as edited");
    Ok(version)
}

fn lasting(simulator: &World) -> BTreeMap<String, String> {
    simulator.with(|state| {
        let all = state.places.values().flat_map(|region| region.stacks.values()).flat_map(|stack| &stack.resources);
        let kept = all.filter(|(_, one)| one.kind.rsplit(':').next().is_some_and(|kind| LASTING.contains(&kind)));
        kept.map(|(id, one)| (id.clone(), one.physical.clone())).collect()
    })
}

fn deny_uploads(simulator: &World, is_denied: bool) {
    simulator.settings(|settings| settings.denied = Vec::from_iter(is_denied.then(|| "s3:PutObject".to_owned())));
}

/// Refreshes and resizes the cluster without a bucket. Returns the new program.
pub fn stays(client: &mut dyn Deployment, program: &Program, version: u32) -> Result<Program> {
    let simulator = client.simulator();
    deny_uploads(&simulator, true);
    client.preview(program)?.empty()?.shows("SB1173")?.shows(&format!("use `{VERSION}` to upgrade"))?;
    client.refresh(program)?.success()?.lacks("drift")?;
    client.preview(program)?.empty().context("after a refresh")?;
    let (mut program, before) = (program.clone(), Inventory::of(&simulator));
    for workers in [12, 3] {
        program = match program.at("ec2.autoScaling").is_null() {
            true => program.with("ec2.workerCount", workers),
            false => {
                program.with("ec2.autoScaling.maxWorkers", workers + 1).with("ec2.autoScaling.minWorkers", workers)
            }
        };
        apply_as_previewed(client, &program)?.success()?.lacks("upgrades the bundled")?.lacks("replaced")?;
        let now = Inventory::of(&simulator);
        ensure!(now.nodes["Coordinators"] == before.nodes["Coordinators"], "a resize replaced a coordinator");
        ensure!(now.nodes["Workers"].len() >= workers, "there are {} workers", now.nodes["Workers"].len());
        assert_eq!(live_version(&simulator)?, version);
    }
    deny_uploads(&simulator, false);
    Ok(program)
}

/// Changes an input, which upgrades the cluster. The first attempt fails. Returns the new program.
pub fn upgrades(client: &mut dyn Deployment, program: &Program, version: u32, scenario: Scenario) -> Result<Program> {
    let (simulator, changed) = (client.simulator(), program.with("monitoring.logRetentionDays", 7));
    client
        .preview(&changed.with("stack.templateVersion", version.to_string()))?
        .refused("SB1161")?
        .shows("remove this")?;
    let mut changed = changed.with("stack.templateVersion", serde_json::Value::Null);
    for (path, value) in scenario.inputs_for_upgrade(version) {
        client.preview(&changed)?.refused("SB1229")?.shows("which replaces all nodes; after the upgrade")?;
        changed = changed.with(path, value);
    }
    let (kept, old_nodes) = (lasting(&simulator), Inventory::of(&simulator).nodes);
    simulator.node_fate("Workers", NodeFate::Fails, 1);
    client.preview(&changed)?.success()?;
    client.apply(&changed)?.refused("is back in its former state")?;
    assert_eq!(live_version(&simulator)?, version);
    client.preview(program)?.empty().context("after the rollback")?;
    let announced = format!("upgrades the bundled template from version {version} to version {VERSION}");
    apply_as_previewed(client, &changed)?
        .success()?
        .shows(&announced)?
        .shows("workers are replaced")?
        .lacks("SB1173")?;
    assert_eq!(live_version(&simulator)?, VERSION);
    let (now, nodes) = (lasting(&simulator), Inventory::of(&simulator).nodes);
    ensure!(kept.iter().all(|(id, physical)| now.get(id) == Some(physical)), "{kept:?} became {now:?}");
    ensure!(old_nodes.iter().all(|(group, old)| old.is_disjoint(&nodes[group])), "an old node is left");
    Ok(changed)
}

/// Imports the cluster into an empty state of the other client, and resizes it there.
pub fn is_imported(client: &dyn Deployment, version: u32) -> Result<()> {
    let (simulator, program) = (client.simulator(), Scenario::Plain.programs(version).pop().context("a program")?);
    let program = program.with("stack.templateVersion", serde_json::Value::Null);
    let mut other = client.tool().other().start_on(simulator.clone())?;
    other.import(&program, STACK)?.success()?;
    stays(other.as_mut(), &program, version).map(drop)
}

/// Destroys the cluster without a bucket.
pub fn is_destroyed(client: &mut dyn Deployment, program: &Program) -> Result<()> {
    deny_uploads(&client.simulator(), true);
    client.destroy(program)?.success()?;
    ensure!(Inventory::of(&client.simulator()).stacks.is_empty(), "the stack is left");
    Ok(())
}
