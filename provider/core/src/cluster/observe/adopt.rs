//! Takes over what another program or a person has deployed: in an import, and in a refresh after an outside update.

use starburst_schema::fields::{ec2, hive_metastore, presto, stack as stack_fields};
use starburst_schema::{FIELDS, Field, codes, node_groups};

use crate::cluster::api::state::{ClusterState, STATE_VERSION};
use crate::cluster::custom_template;
use crate::cluster::inputs::cache::CacheMode;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::ownership::CLUSTER_TAG;
use crate::cluster::inputs::parameters;
use crate::cluster::inputs::recorded::{PINNABLE, PINNED};
use crate::failure::{Failure, FailureKind, Message};
use crate::old_stacks::versions;
use crate::ports::{Image, Ports, Stack, SummaryOf};
use crate::stack::diagnosis::call_failure::from_call;
use crate::stack::status::StackStatus;
use crate::template::{self, Bundled};
use crate::value::Value;

/// Builds the initial inputs and private state of an imported stack. Inputs that have their default stay unset.
pub async fn imported(ports: Ports<'_>, stack: &mut Stack, state: &mut ClusterState) -> Result<Inputs, Failure> {
    let mut inputs = Inputs::default();
    let body = ports.cloud_formation.template(&stack.id).await.map_err(|error| from_call(&error))?;
    state.version = STATE_VERSION;
    (state.last_update, state.changed_outside) = (stack.updated, true);
    // The policy is not imported as an input, because a program without that input would then remove it.
    let policy = ports.cloud_formation.stack_policy(&stack.id).await.ok().flatten();
    state.imported_policy = policy.as_deref().map(custom_template::policy_digest);
    let Some(bundled) = template::recognize(&body).filter(|found| !versions::is_edited(&body, found.version)) else {
        let summary = ports.cloud_formation.template_summary(SummaryOf::Stack(&stack.id)).await;
        let summary = summary.map_err(|error| from_call(&error))?;
        if !stack.tags.contains_key(CLUSTER_TAG) && !custom_template::is_a_cluster(&summary) {
            return Err(Failure::new(
                FailureKind::Refused,
                &codes::refused::FOREIGN_TEMPLATE,
                Message::new(format!("stack {} is not a Presto and Alluxio cluster", stack.name)),
            ));
        }
        custom_template::adopted(stack, &summary, &mut inputs, state);
        if template::recognize(&body).is_some() {
            adopt_computed(stack, state, &mut inputs);
        }
        state.imported_template = Some(custom_template::digest(&body));
        state.shown_outputs = Some(custom_template::shown_outputs_of(&body, &state.secret_parameters));
        inputs.set(&stack_fields::NAME, Value::text(stack.name.as_str()));
        return Ok(inputs);
    };
    state.template_version = bundled.version;
    versions::add_omitted(state.template_version, &mut stack.parameters);
    adopt_derived(stack, state, |_| true);
    adopt_computed(stack, state, &mut inputs);
    for field in FIELDS {
        if let Some(json) = bundled.settings.get(field.path) {
            inputs.set(field, Value::from(json));
        }
    }
    for field in PINNABLE {
        let live = field.parameter.and_then(|parameter| stack.parameters.get(parameter.name));
        if let Some(live) = live
            && is_pinned(ports, &bundled, stack, field, live).await
        {
            inputs.set(field, parameters::decode(field, live));
        }
    }
    inputs.set(&stack_fields::NAME, Value::text(stack.name.as_str()));
    Ok(inputs)
}

/// Stores the values that the plugin chooses in the private state, so that a program without these inputs keeps them.
fn adopt_computed(stack: &Stack, state: &mut ClusterState, inputs: &mut Inputs) {
    for field in FIELDS.iter().filter(|field| field.computed) {
        let live = field.parameter.and_then(|parameter| stack.parameters.get_key_value(parameter.name));
        // Only a program chooses the embedded cache, so that value is imported as an input.
        if let Some((name, text)) = live.filter(|(_, text)| *text != CacheMode::Embedded.name()) {
            state.derived.insert(name.clone(), text.clone());
            inputs.set(field, Value::Null);
        }
    }
    adopt_kept(stack, state, &presto::RELEASE);
}

/// Stores the stack's value of a field that a program without the input keeps.
fn adopt_kept(stack: &Stack, state: &mut ClusterState, field: &Field) {
    let live = field.parameter.and_then(|parameter| stack.parameters.get_key_value(parameter.name));
    state.derived.extend(live.filter(|(_, text)| !text.is_empty()).map(|(name, text)| (name.clone(), text.clone())));
}

/// Returns whether a program chose the value. Where no request has recorded that, an image shows it by its name.
async fn is_pinned(ports: Ports<'_>, bundled: &Bundled, stack: &Stack, field: &Field, live: &str) -> bool {
    let recorded = bundled.settings.get(PINNED).and_then(|paths| paths.as_array());
    let is_shared = field.path == ec2::WORKER_IMAGE_ID.path
        && stack.parameters.get(node_groups::COORDINATORS.image_parameter).is_some_and(|image| image == live);
    let is_own =
        |image: Image| !(image.name.starts_with("al2023-ami-2023.") && image.name.ends_with(&image.architecture));
    recorded.is_some_and(|paths| paths.contains(&field.path.into()))
        || live.starts_with("ami-") && !is_shared && ports.compute.image(live).await.ok().flatten().is_some_and(is_own)
}

/// Records an update that this state has not seen, and adopts its template version and the values that are kept. Makes a
/// call only in that case.
pub async fn outside_update(
    ports: Ports<'_>,
    stack: &mut Stack,
    state: &mut ClusterState,
    inputs: &mut Inputs,
) -> Result<(), Failure> {
    if state.last_update == stack.updated || StackStatus::from(stack.status.as_str()).is_busy() {
        return Ok(());
    }
    (state.last_update, state.changed_outside) = (stack.updated, true);
    if inputs.uses_custom_template() {
        return Ok(());
    }
    let body = match ports.cloud_formation.template(&stack.id).await {
        Err(error) if error.kind.is_transient() => return Err(from_call(&error)),
        body => body.unwrap_or_default(),
    };
    if let Some(Bundled { version, .. }) =
        template::recognize(&body).filter(|live| live.version != state.template_version)
    {
        state.template_version = version;
        if inputs.is_written(&stack_fields::TEMPLATE_VERSION) {
            inputs.set(&stack_fields::TEMPLATE_VERSION, Value::text(version.to_string()));
        }
        versions::add_omitted(state.template_version, &mut stack.parameters);
        adopt_derived(stack, state, |_| true);
    }
    // A program without these inputs keeps their values, and Pulumi then forgets a refreshed input.
    for field in [&presto::VERSION, &presto::RELEASE, &hive_metastore::INSTANCE_TYPE] {
        adopt_kept(stack, state, field);
    }
    Ok(())
}

/// Copies the selected derived parameters from the stack into the private state.
pub fn adopt_derived(stack: &Stack, state: &mut ClusterState, wanted: impl Fn(&str) -> bool) {
    for derived in starburst_schema::DERIVED.iter().filter(|derived| !derived.secret && wanted(derived.name)) {
        if let Some(text) = derived.value_in(&stack.parameters) {
            state.derived.insert(derived.name.to_owned(), text.to_owned());
        }
    }
}
