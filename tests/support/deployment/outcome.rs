//! Compares the text of a preview with what its apply does in the simulator.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, Result, bail, ensure};
use fake_aws::World;
use fake_aws::state::AccountRegion;

use super::{Deployment, Output, Program};

const RESTART: &str = "the whole cluster restarts";
const BLUE_GREEN: &str = "blue/green update because of";
pub const REPLACEMENT: &str = "a new stack replaces the old one";
/// A switch of template announces the loss of everything.
const SWITCHES: [&str; 2] = ["your template replaces the bundled one", "the bundled template replaces yours"];
/// The words that announce the replacement of each group's nodes.
const GROUPS: [(&str, &[&str]); 4] = [
    ("Coordinators", &["the coordinator is replaced:", "coordinators are replaced:", RESTART, BLUE_GREEN]),
    ("Workers", &["workers are replaced:", RESTART, BLUE_GREEN]),
    ("Metastore", &["the metastore is replaced:"]),
    ("Superset", &["Superset is replaced:"]),
];

/// What exists in all accounts and regions.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Inventory {
    /// The number of events of each stack, by ARN.
    pub stacks: BTreeMap<String, usize>,
    /// Instance IDs, by the logical ID of their group.
    pub nodes: BTreeMap<String, BTreeSet<String>>,
    /// Volumes and VPC endpoints, as logical and physical ID.
    resources: BTreeSet<(String, String)>,
    objects: BTreeSet<String>,
    has_scaling_policy: bool,
}

impl Inventory {
    pub fn of(simulator: &World) -> Self {
        let mut all = Self::default();
        simulator.with(|state| {
            for region in state.places.values() {
                for stack in region.stacks.values().filter(|stack| stack.deleted.is_none()) {
                    all.stacks.insert(stack.arn.clone(), stack.events.len());
                    all.has_scaling_policy |= stack.resources.values().any(|one| one.kind.ends_with("::ScalingPolicy"));
                    let lasting = stack
                        .resources
                        .values()
                        .filter(|one| ["AWS::EC2::Volume", "AWS::EC2::VPCEndpoint"].contains(&one.kind.as_str()))
                        .filter(|one| region.ec2.values().any(|store| store.contains_key(&one.physical)));
                    all.resources.extend(lasting.map(|one| (one.logical.clone(), one.physical.clone())));
                }
                for group in region.groups.values() {
                    all.nodes
                        .entry(group.logical.clone())
                        .or_default()
                        .extend(group.live().map(|node| node.id.clone()));
                }
                all.objects.extend(region.buckets.values().flat_map(|bucket| bucket.objects.keys().cloned()));
            }
        });
        all
    }

    /// Auto scaling can add and remove workers at any time.
    pub fn without_scaled_workers(&self) -> Self {
        let mut rest = self.clone();
        rest.nodes.retain(|group, _| !(self.has_scaling_policy && group.contains("Workers")));
        rest
    }
}

/// Like [`apply_and_compare`], and also fails if the next preview is not empty.
pub fn apply_as_previewed(deployment: &mut dyn Deployment, program: &Program) -> Result<Output> {
    let preview = apply_and_compare(deployment, program)?;
    if preview.passed {
        let known = Program { unknown: None, ..program.clone() };
        deployment.refresh(&known)?.success().context("refresh")?;
        deployment.preview(&known)?.empty().context("the next preview")?;
    }
    Ok(preview)
}

/// Previews a program, and applies it unless the preview fails. Fails if the two disagree. Returns the preview, or the
/// apply if a stack policy refused it as announced.
pub fn apply_and_compare(deployment: &mut dyn Deployment, program: &Program) -> Result<Output> {
    let simulator = deployment.simulator();
    // A change set needs its template in the bucket.
    let is_for_change_set =
        |key: &String| program.at("stack.preview") == "changeSet" && key.contains("joint-template-");
    let mut first = Inventory::of(&simulator);
    let preview = deployment.preview(program)?;
    let before = Inventory::of(&simulator);
    first.objects.extend(before.objects.iter().filter(|key| is_for_change_set(key)).cloned());
    ensure!(before.without_scaled_workers() == first.without_scaled_workers(), "the preview changed something");
    if !preview.passed {
        return Ok(preview);
    }
    before.stacks.keys().for_each(|arn| simulator.observe(&AccountRegion::of_arn(arn).region, arn));
    let applied = deployment.apply(program)?;
    if preview.text.contains("is checked only in the apply") && applied.text.contains("by stack policy") {
        return applied.refused("is back in its former state");
    }
    applied.success().context("the preview passed, and the apply did not")?;
    if let Err(difference) = compare(&simulator, &before, &preview.text, program) {
        bail!("{difference}\npreview: {}", preview.text);
    }
    Ok(preview)
}

fn compare(simulator: &World, before: &Inventory, preview: &str, program: &Program) -> Result<()> {
    let (Some(arn), after) = (before.stacks.keys().next(), Inventory::of(simulator)) else { return Ok(()) };
    let shows = |phrases: &[&str]| phrases.iter().any(|phrase| preview.contains(phrase));
    let is_uncertain = program.unknown.is_some() && shows(&["unknown until the apply"]);
    let is_kept = after.stacks.contains_key(arn);
    ensure!(after.stacks.len() == 1, "there are {} stacks", after.stacks.len());
    if shows(&[REPLACEMENT]) {
        ensure!(!is_kept || is_uncertain, "the stack was not replaced");
        return Ok(());
    }
    ensure!(is_kept, "the stack was replaced unannounced");
    if shows(&SWITCHES) {
        return Ok(());
    }
    let is_custom = shows(&["may fail while your template replaces"]);
    for (group, phrases) in GROUPS {
        let [old, new] = [before, &after].map(|all| all.nodes.get(group).filter(|nodes| !nodes.is_empty()));
        let Some((old, new)) = old.zip(new) else { continue };
        let kept = old.intersection(new).count();
        if shows(phrases) {
            ensure!(kept == 0 || is_uncertain, "{group}: announced, but not replaced");
        } else {
            let may_be_replaced =
                is_custom || phrases.contains(&BLUE_GREEN) && shows(&["may turn out to be blue/green"]);
            ensure!(kept == old.len().min(new.len()) || may_be_replaced, "{group}: replaced unannounced");
        }
    }
    for (logical, _) in before.resources.difference(&after.resources) {
        let phrase = match logical.as_str() {
            "SupersetVolume" => "dashboards and users are lost",
            "MetastoreVolume" => "table definitions are lost",
            name if name.contains("Endpoint") => "the stack's VPC endpoints for",
            _ => "journal volumes",
        };
        let may_be_lost = program.unknown.is_some() && shows(&["your template may also delete"]);
        ensure!(may_be_lost || shows(&[phrase, &format!("{logical} (AWS::")]), "{logical}: deleted unannounced");
    }
    let fewest = simulator.observed(&AccountRegion::of_arn(arn).region, arn);
    let had = |group: &str| before.nodes.get(group).is_some_and(|nodes| !nodes.is_empty());
    let is_down = is_custom || shows(&["the cluster is down"]);
    ensure!(fewest.coordinators > 0 || !had("Coordinators") || is_down, "no coordinator served, unannounced");
    let has_no_workers =
        is_down || shows(&["no query can run", "at least 0 workers", "may be no worker", "Workers is left without"]);
    // An idle cluster that scales to zero starts a worker for the next query.
    let may_be_idle = !program.at("ec2.autoScaling.idleStop").is_null();
    ensure!(fewest.workers > 0 || may_be_idle || !had("Workers") || has_no_workers, "no worker served, unannounced");
    Ok(())
}
