//! One-line notes that users should read before they approve a plan.

use std::collections::BTreeMap;

use starburst_schema::fields::{ec2, network, presto, stack, superset};
use starburst_schema::{Field, Role};

use super::{
    alarms, cache, coordinator_count, engine, isolation, losses, maintenance, old_permissions, replacement, rolls,
};
use crate::cluster::api::{Harm, NoteTopic, Notes, Plan, Prior, Roll, TemplateChange};
use crate::cluster::inputs::access::has_https;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::plan::blue_green;
use crate::cluster::workers;
use crate::cluster::workers::owner::Owner;
use crate::failure::Message;
use crate::old_stacks::features::Feature;
use crate::old_stacks::upgrade::template_change;
use crate::path::Path;
use crate::text::counted;

/// Returns the notes for a new cluster.
#[must_use]
pub fn of_creation(template: &TemplateChange) -> Vec<Message> {
    if template.is_custom() {
        return Vec::new();
    }
    let mut notes = Vec::new();
    let capabilities = crate::template::capabilities();
    if !capabilities.is_empty() {
        notes.push(Message::new(format!(
            "the template creates IAM roles for the nodes: {} is acknowledged",
            capabilities.join(", ")
        )));
    }
    notes
}

/// Returns a note for each older instance type for which the zone offers a newer one of the same size.
pub fn of_older_types(inputs: &Inputs, newer: &BTreeMap<String, String>) -> impl Iterator<Item = Message> {
    newer.iter().map(|(old, new)| {
        let fields = [
            &ec2::WORKER_INSTANCE_TYPE,
            &ec2::COORDINATOR_INSTANCE_TYPE,
            &superset::INSTANCE_TYPE,
            &ec2::SPOT_INSTANCE_TYPES,
            &ec2::COORDINATOR_FALLBACK_TYPES,
        ];
        let names_it = |field: &&Field| inputs.is(field, old) || inputs.texts(field).contains(old);
        let paths: Vec<Path> = fields.into_iter().filter(names_it).map(Path::from).collect();
        Message::new(format!("{new} has the size of {old} and is newer: see ")).paths(&paths)
    })
}

/// Returns the harms and the other effects of an update or a replacement.
#[must_use]
pub fn of_change(prior: &Prior, inputs: &Inputs, plan: &Plan) -> Notes {
    if !plan.replace.is_empty() {
        let mut notes = replacement::notes(prior, inputs, plan);
        notes.add(NoteTopic::Alarms, alarms::note(None, inputs, &template_change(None, inputs)));
        return notes;
    }
    if plan.template.involves_custom() {
        return of_template_switch(&plan.template);
    }
    let mut notes = Notes::default();
    let mut advice = blue_green::advice(prior, inputs, plan);
    if !plan.restart.is_empty() {
        let second_cluster =
            "to avoid the outage, create a second cluster with the new values before deleting this one";
        notes.add(Harm::Outage, [restart(inputs, plan), advice.take().unwrap_or_else(|| Message::new(second_cluster))]);
    }
    notes.add(NoteTopic::Effects, blue_green::notes(prior, inputs, plan));
    notes.append(engine::notes(prior, inputs, plan));
    let loses_all_workers = Owner::of(inputs) == Owner::Program && rolls::nodes(Role::Worker, inputs) == 0;
    notes.add(outage_if(loses_all_workers), workers::notes::of_change(prior, inputs, plan));
    notes.add(NoteTopic::Effects, workers::notes::untested(inputs, plan));
    notes.append(of_rolls(prior, inputs, plan, &plan.rolls));
    notes.add(NoteTopic::Effects, order(plan));
    notes.append(coordinator_count::notes(prior, inputs, plan));
    notes.add(Harm::Outage, old_permissions::outages(&prior.inputs, inputs, plan));
    notes.add(Harm::Outage, super::tls::outages(&prior.inputs, inputs, plan));
    notes.add(Harm::Outage, advice);
    notes.add(NoteTopic::Effects, isolation::note(inputs, plan, &prior.private_state));
    notes.add(NoteTopic::Effects, side_effects(inputs, plan));
    notes.add(NoteTopic::Alarms, alarms::note(Some(prior), inputs, &plan.template));
    notes.append(cache::notes(prior, inputs, plan));
    notes.add(Harm::LostData, losses::of_data(prior, inputs, plan));
    notes.add(Harm::LostData, maintenance::deletions(prior, inputs));
    notes.add(Harm::LostAccess, losses::of_access(prior, inputs, plan));
    notes
}

/// Returns a note for each of these rolling updates.
#[must_use]
pub fn of_rolls(prior: &Prior, inputs: &Inputs, plan: &Plan, rolls: &[Roll]) -> Notes {
    let mut notes = Notes::default();
    for roll in rolls {
        let fails_queries = roll.floor == 0 || roll.role == Role::Coordinator && !forwards_queries(prior, inputs, plan);
        notes.add(outage_if(fails_queries), [of_roll(prior, inputs, plan, roll)]);
    }
    notes
}

fn outage_if(is_outage: bool) -> NoteTopic {
    if is_outage { Harm::Outage.into() } else { NoteTopic::Effects }
}

fn side_effects(inputs: &Inputs, plan: &Plan) -> Vec<Message> {
    let mut notes = Vec::new();
    if plan.touches(&stack::ROLE_ARN) && inputs.is_absent(&stack::ROLE_ARN) {
        let why = " is removed, but the stack keeps using the role: CloudFormation can change a role but not remove it";
        notes.push(Message::of(&stack::ROLE_ARN).text(why));
    }
    if plan.touches(&network::VPC_ENDPOINTS) && !inputs.is(&network::VPC_ENDPOINTS, "none") {
        notes.push(Message::new("other hosts in the VPC also use any VPC endpoints that the stack creates"));
    }
    notes
}

/// Notes for switching between the bundled and a custom template, which keeps the stack but replaces most resources.
fn of_template_switch(template: &TemplateChange) -> Notes {
    let mut notes = Notes::default();
    if !template.switches_kind() {
        return notes;
    }
    let (new, old) =
        if template.is_custom() { ("your template", "the bundled one") } else { ("the bundled template", "yours") };
    let switch = format!(
        "{new} replaces {old}: resources with the same logical ID are updated, new ones are created, and then \
         those that only the old template has are deleted"
    );
    notes.add(Harm::Outage, [&switch, "queries on the old nodes are then terminated"].map(Message::new));
    notes.add(Harm::LostData, [Message::new("Alluxio's cache and journal are lost; data in S3 stays")]);
    notes.add(Harm::LostAccess, [Message::new("addresses and URLs of the cluster change")]);
    notes
}

fn restart(inputs: &Inputs, plan: &Plan) -> Message {
    let why = Message::new("the whole cluster restarts because of ").paths(&plan.restart);
    why.text(": running queries have up to ")
        .span(rolls::drain_timeout(inputs))
        .text(" to finish; coordinators restart first, then workers, and the cluster is down for at most ")
        .span(rolls::outage_of_restart(inputs))
}

/// Describes a rolling update in one line: batches, minimum in service, duration, and impact on the cluster's users.
fn of_roll(prior: &Prior, inputs: &Inputs, plan: &Plan, roll: &Roll) -> Message {
    let likely = format!("about {} with short queries, at most ", roll.duration.about());
    let message = match roll.role {
        Role::Worker => Message::new(format!(
            "workers are replaced: {} in {} of {}, at least {} serving, {likely}",
            counted(roll.nodes, "node", "nodes"),
            counted(roll.batches, "batch", "batches"),
            roll.batch_size,
            counted(roll.floor, "worker keeps", "workers keep")
        ))
        .span(roll.duration.at_most),
        Role::Coordinator if roll.nodes == 1 && roll.largest == 1 => {
            Message::new("the coordinator is replaced: new queries are refused, running ones have up to ")
                .span(rolls::drain_timeout(inputs))
                .text(" to finish, and the cluster is down until the new coordinator starts, at most ")
                .span(rolls::boot_timeout(inputs))
                .text(format!("; {likely}"))
                .span(roll.duration.at_most)
        }
        Role::Coordinator => Message::new(format!(
            "coordinators are replaced: {} one by one, at least {} of {} stay in service, {}, {likely}",
            counted(roll.nodes, "node", "nodes"),
            roll.floor,
            roll.largest,
            queries_in_handover(prior, inputs, plan)
        ))
        .span(roll.duration.at_most),
        Role::Metastore => {
            Message::new("the metastore is replaced: tables cannot be resolved until the new node starts, at most ")
                .span(rolls::boot_timeout(inputs))
        }
        Role::Superset => Message::new("Superset is replaced: it is down until the new node starts, at most ")
            .span(rolls::boot_timeout(inputs)),
    };
    if roll.because.is_empty() {
        return message.text(" (to repair drift)");
    }
    message.text(" (because of ").paths(&roll.because).text(")")
}

/// The template version of the old coordinators decides what happens to new queries.
fn forwards_queries(prior: &Prior, inputs: &Inputs, plan: &Plan) -> bool {
    let has_proxy = !plan.template.adds(Feature::Proxy);
    has_proxy && !coordinator_count::lacks_successor(prior, plan) && !changes_client_port(prior, inputs, plan)
}

/// The security group admits clients only on the new port, and the old coordinators listen only on the old one.
fn changes_client_port(prior: &Prior, inputs: &Inputs, plan: &Plan) -> bool {
    let port = if has_https(inputs) { &presto::HTTPS_PORT } else { &presto::HTTP_PORT };
    inputs.may_switch(&prior.inputs, has_https) || plan.touches(port)
}

fn queries_in_handover(prior: &Prior, inputs: &Inputs, plan: &Plan) -> String {
    if changes_client_port(prior, inputs, plan) {
        return "but the clients' port changes, so they cannot connect until a new coordinator is active".to_owned();
    }
    let new = if forwards_queries(prior, inputs, plan) { "go to a standby" } else { "fail" };
    format!("running queries have up to {} to finish while new ones {new}", rolls::drain_timeout(inputs))
}

/// Returns the note on the order of rolling updates: the template makes workers wait for the coordinators.
fn order(plan: &Plan) -> Option<Message> {
    let rolls = |role| plan.rolls.iter().any(|roll| roll.role == role);
    let waits = rolls(Role::Coordinator) && rolls(Role::Worker);
    waits.then(|| Message::new("coordinators are replaced first, and workers when all coordinators are ready"))
}
