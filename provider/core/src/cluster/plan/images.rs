//! A change of the image inputs replaces only the nodes that get another image or other tags.

use std::collections::BTreeMap;
use std::sync::OnceLock;

use starburst_schema::Role::{Coordinator, Metastore};
use starburst_schema::field::ALL_NODES;
use starburst_schema::fields::ec2::{
    COORDINATOR_INSTANCE_TYPE, IMAGE_ID, IMAGE_REFRESH, WORKER_IMAGE_ID, WORKER_INSTANCE_TYPE,
};
use starburst_schema::fields::superset;
use starburst_schema::node_groups::{NodeGroup, with_own_image};
use starburst_schema::outputs::IMAGE_IDS;
use starburst_schema::{DerivedParameter, Effect, Field, NODE_GROUPS, Role};

use super::tags::has_launch_template;
use crate::cluster::api::{Change, Plan, Prior};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::instance_types::architecture_of;
use crate::cluster::inputs::marks;
use crate::failure::Message;
use crate::path::Path;

static INPUTS: [&Field; 3] = [&IMAGE_ID, &WORKER_IMAGE_ID, &IMAGE_REFRESH];

/// Returns whether the update chooses images, from inputs that are all known.
#[must_use]
pub fn are_looked_up(inputs: &Inputs, plan: &Plan) -> bool {
    let types = [&COORDINATOR_INSTANCE_TYPE, &WORKER_INSTANCE_TYPE, &superset::INSTANCE_TYPE, &superset::ENABLED];
    INPUTS.iter().any(|field| plan.touches(field))
        && !plan.template.involves_custom()
        && INPUTS.iter().chain(&types).all(|field| !inputs.written(field).is_unknown())
}

/// The metastore shares the coordinators' image, so it follows them to another architecture.
pub fn set_effect_of_architecture(changes: &mut [Change]) {
    for change in changes.iter_mut().filter(|change| change.path == Path::from(&COORDINATOR_INSTANCE_TYPE)) {
        if change.before.as_text().map(architecture_of) != change.after.as_text().map(architecture_of) {
            change.effect = Effect::Roll(&[Coordinator, Metastore]);
        }
    }
}

/// The images that an update changes.
pub struct ImageChanges {
    /// Each group with its old and its new image.
    changed: Vec<(&'static NodeGroup, String, String)>,
    /// The groups whose launch template has old tags. A refresh of the image is the way to update them.
    retagged: Vec<&'static NodeGroup>,
    /// All launch templates have the name of the root device.
    changes_root_device: bool,
}

impl ImageChanges {
    /// Compares the cluster with the inputs and the derived parameters of an update.
    #[must_use]
    pub fn new(prior: &Prior, inputs: &Inputs, derived: &BTreeMap<String, String>) -> Self {
        let stays =
            |group: &&NodeGroup| [&prior.inputs, inputs].iter().all(|inputs| has_launch_template(group.role, inputs));
        let changed = with_own_image().filter(stays).filter_map(|group| {
            let input =
                INPUTS.iter().find(|field| field.parameter.is_some_and(|one| one.name == group.image_parameter));
            let after =
                input.and_then(|field| inputs.text(field)).or_else(|| derived.get(group.image_parameter).cloned());
            let before = prior.outputs.at(&Path::field(IMAGE_IDS).key(group.name)).as_text().map(str::to_owned);
            let name = |image: Option<String>| image.unwrap_or_else(|| "an unknown image".to_owned());
            (after.is_none() || before != after).then(|| (group, name(before), name(after)))
        });
        let differs = |parameter: DerivedParameter| {
            derived.get(parameter.name()) != prior.private_state.derived.get(parameter.name())
        };
        Self {
            changed: changed.collect(),
            retagged: NODE_GROUPS.iter().filter(|group| differs(group.launch_tags)).collect(),
            changes_root_device: differs(DerivedParameter::RootDeviceName),
        }
    }

    /// Limits the effect of the image inputs to the roles whose launch template changes.
    pub fn set_effects(&self, changes: &mut [Change]) {
        for change in changes.iter_mut().filter(|change| INPUTS.iter().any(|field| change.path == Path::from(*field))) {
            let Effect::Roll(roles) = change.effect else { continue };
            let group_of = |role| if role == Metastore { Coordinator } else { role };
            let is_new = |role| {
                self.changes_root_device
                    || self.changed.iter().any(|(group, ..)| group.role == group_of(role))
                    || self.retagged.iter().any(|group| group.role == role)
            };
            change.effect = roll_of(|role| roles.contains(&role) && is_new(role));
        }
    }

    /// Names the old and the new images, or says why a refresh finds none.
    #[must_use]
    pub fn notes(&self, prior: &Prior, inputs: &Inputs, plan: &Plan) -> Vec<Message> {
        if self.changed.is_empty() && self.retagged.is_empty() && plan.touches(&IMAGE_REFRESH) {
            let note = Message::of(&IMAGE_REFRESH).text(" replaces no node: ");
            return vec![if inputs.is_written(&IMAGE_ID) {
                note.field(&IMAGE_ID).text(" sets the image")
            } else {
                note.text("the image is already the newest, unless AWS publishes another before the apply")
            }];
        }
        let secrets = [marks::secret_texts(&prior.inputs), marks::secret_texts(inputs)].concat();
        let line = |(group, before, after): &(&NodeGroup, String, String)| {
            let mut line = Message::new(format!("{} image: {before} → {after}", group.name));
            line.hide(&secrets);
            line
        };
        let tags = self
            .retagged
            .iter()
            .map(|group| Message::new(format!("the {} launch template gets the current tags", group.name)));
        self.changed.iter().map(line).chain(tags).collect()
    }
}

/// Returns the effect that replaces the nodes of these roles. An effect holds a static list, so there is one for each set.
fn roll_of(is_replaced: impl Fn(Role) -> bool) -> Effect {
    static SETS: [OnceLock<Vec<Role>>; 1 << ALL_NODES.len()] = [const { OnceLock::new() }; _];
    match ALL_NODES.iter().fold(0, |set, role| 2 * set + usize::from(is_replaced(*role))) {
        0 => Effect::InPlace,
        set => Effect::Roll(
            SETS[set].get_or_init(|| ALL_NODES.iter().copied().filter(|role| is_replaced(*role)).collect()),
        ),
    }
}
