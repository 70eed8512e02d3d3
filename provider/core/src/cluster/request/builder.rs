//! Builds the request of a create or an update from its plan. The preview and the apply build the same request, so that
//! the apply recognizes the preview's change set.

use std::collections::{BTreeMap, BTreeSet};

use starburst_schema::fields::{presto, stack as stack_fields};
use starburst_schema::outputs::COORDINATOR_ADDRESS;

use super::derive::DeriveContext;
use super::inline_policies::predicted_stack;
use super::{list_objects, managed_policies, pending, secrets};
use crate::cluster::api::state::{ClusterState, STATE_VERSION};
use crate::cluster::api::{Context, Plan, Prior, Settings};
use crate::cluster::custom_template::CustomTemplate;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::long_lists;
use crate::cluster::inputs::parameters::{self, Uploaded};
use crate::cluster::inputs::uploads;
use crate::cluster::observe::facts::Facts;
use crate::cluster::observe::named_secrets;
use crate::cluster::plan::{tags, template_version};
use crate::cluster::request::assets::{self, Upload};
use crate::cluster::request::{self, RequestData, derive, next_generation};
use crate::cluster::workers::live::Scaled;
use crate::cluster::workers::owner::at_size;
use crate::failure::Failure;
use crate::path::Path;
use crate::ports::{OnFailure, Ports, StackRequest};
use crate::stack::diagnosis::call_failure::from_call;
use crate::template;
use crate::template::Feature;
use crate::template::additions::{Additions, client_rules};

/// The data needed to build a request.
#[derive(Clone, Copy)]
pub struct RequestBuilder<'a> {
    /// Ports, requester and provider settings.
    pub context: Context<'a>,
    /// The cluster as stored in the client's state; `None` for a create.
    pub prior: Option<&'a Prior>,
    /// Checked inputs.
    pub inputs: &'a Inputs,
    /// The planned changes.
    pub plan: &'a Plan,
    /// Results of the preflight reads.
    pub facts: &'a Facts,
    /// The worker group, if scaling or operators control its size.
    pub scaled: Option<&'a Scaled>,
}

impl RequestBuilder<'_> {
    /// Returns the request and the matching private state. `upload` selects whether local files are uploaded or only
    /// their URIs are computed.
    ///
    /// # Errors
    /// A file cannot be read, or an AWS call failed.
    pub async fn build(self, upload: Upload) -> Result<(StackRequest, ClusterState), Failure> {
        let Self { context: Context { ports, requester, settings, .. }, prior, inputs, plan, facts, scaled } = self;
        let (uploaded, mut state) = prepare(ports, inputs, prior, upload).await?;
        state.default_tags = Some(settings.default_tags.clone());
        note_template(&mut state, facts.custom_template.as_ref(), template_version::target_version(prior, inputs));
        let before = std::mem::replace(&mut state.derived, self.derived(&uploaded));
        let custom_template = assets::custom_template(ports, inputs, facts, upload).await?;
        let newer = newer(ports, prior, &state).await?;
        // For the bundled template, `write_into` sets the live worker count below.
        let sized = self.live_workers().filter(|_| facts.custom_template.is_some()).map(|live| at_size(inputs, live));
        let (mut request, derived) = request::build(&RequestData {
            requester,
            settings,
            inputs: sized.as_ref().unwrap_or(inputs),
            prior: self.deployed_inputs().as_ref(),
            uploaded: &uploaded,
            state: &state,
            newer,
            before: &before,
            custom_template,
        });
        state.derived = derived;
        if let Some(scaled) = scaled.filter(|_| facts.custom_template.is_none()) {
            scaled.write_into(&mut request, plan);
        }
        let mut whole = false;
        if let Some(prior) = prior {
            facts.stack.iter().try_for_each(|stack| next_generation::refuse_unknown(prior, plan, stack, &request))?;
            // CloudFormation replaces no resource in an update without a rollback.
            if plan.is_blue_green() {
                request.on_failure = OnFailure::Rollback;
            }
            request.tags.extend(ignored_tags(ports, settings, &prior.id).await?);
            secrets::count(&mut request, &mut state);
            whole = keeps_whole_text(ports, prior, plan).await?;
        } else {
            request.policy_body = pending::policy(inputs);
            state.claimed = facts.unconfirmed.as_ref().is_some_and(pending::has_ended);
        }
        let (version, mut additions) = (state.template_version, Additions::default());
        if Feature::LongLists.is_in(version) {
            let (partition, region) = (ports.identity.partition(), ports.identity.region());
            additions.rules =
                client_rules(version, &predicted_stack(inputs, state.derived.clone(), &partition, &region).parameters);
            additions.policies = managed_policies::documents(inputs, &state.derived, version, &region);
            if upload == Upload::Yes {
                list_objects::upload(ports, long_lists::of(inputs, version), &state.derived).await?;
            }
        }
        assets::host_bundled(ports, inputs, &mut request, version, additions, whole, upload).await?;
        Ok((request, state))
    }

    fn live_workers(self) -> Option<u32> {
        self.scaled?.wanted
    }

    /// Returns the prior inputs, as far as the stack is known to have their values.
    fn deployed_inputs(self) -> Option<Inputs> {
        // The bundled template cannot reuse the previous parameter values of a custom template.
        let prior = self.prior.filter(|_| !self.plan.template.leaves_custom())?;
        // If an earlier run may have sent different secrets, send all of them again.
        let is_uncertain = prior.private_state.operation.as_ref().is_some_and(|operation| operation.secrets_open);
        Some(if is_uncertain { secrets::without_secrets(&prior.inputs) } else { prior.inputs.clone() })
    }

    fn derived(self, uploaded: &Uploaded) -> BTreeMap<String, String> {
        let Self { context: Context { ports, settings, .. }, prior, inputs, plan, facts, scaled } = self;
        let mut stored = prior.map(|prior| prior.private_state.derived.clone()).unwrap_or_default();
        // Removing `presto.version` from the program keeps the current Trino release.
        let release =
            prior.and_then(|prior| parameters::encode(&presto::VERSION, prior.inputs.written(&presto::VERSION)));
        stored.extend(presto::VERSION.parameter.map(|parameter| parameter.name.to_owned()).zip(release));
        let mut derived = derive::derive(&DeriveContext {
            stored: &stored,
            workers: self.live_workers(),
            uploaded,
            tags: &request::users_tags(settings, inputs),
            basic_resources: settings.basic_resources,
            client_address: prior.and_then(client_address),
            ..DeriveContext::new(prior, inputs, plan, facts, &ports.identity.region(), &ports.identity.partition())
        });
        if let Some(scaled) = scaled {
            scaled.raise_maximum(inputs, &mut derived);
        }
        pending::keep_images(facts.unconfirmed.as_ref(), &mut derived);
        derived
    }
}

/// Returns whether the stack has the readable node script and a stack policy. The packed script is in other resources,
/// and the policy may forbid deleting the current ones.
async fn keeps_whole_text(ports: Ports<'_>, prior: &Prior, plan: &Plan) -> Result<bool, Failure> {
    let kept =
        plan.template.versions().filter(|(had, next)| had == next && request::policy(&prior.inputs, None).is_some());
    let version = kept.and_then(|(number, _)| template::version(number)).filter(|version| version.tree().is_some());
    let Some(script) = version.map(|version| version.node_script()) else { return Ok(false) };
    let resources = ports.cloud_formation.stack_resources(&prior.id).await.map_err(|error| from_call(&error))?;
    Ok(resources.iter().any(|resource| resource.logical_id.starts_with(&script)))
}

/// Returns the stack's ignored tags. They must be resent, because an update removes tags that its request omits.
async fn ignored_tags(
    ports: Ports<'_>,
    settings: &Settings,
    stack_id: &str,
) -> Result<BTreeMap<String, String>, Failure> {
    if settings.ignore_tags.is_empty() && settings.ignore_tag_prefixes.is_empty() {
        return Ok(BTreeMap::new());
    }
    let stack = ports.cloud_formation.describe_stack(stack_id).await.map_err(|error| from_call(&error))?;
    let tags = stack.map(|stack| stack.tags).unwrap_or_default();
    Ok(tags.into_iter().filter(|(key, _)| !key.starts_with("aws:") && tags::is_ignored(settings, key)).collect())
}

/// Returns the address in the URL of the coordinators.
pub fn client_address(prior: &Prior) -> Option<String> {
    if let Some(address) = prior.outputs.at(&Path::field(COORDINATOR_ADDRESS)).as_text() {
        return Some(address.to_owned());
    }
    let url = prior.outputs.at(&Path::field("coordinatorUrl"));
    let (_, place) = url.as_text()?.split_once("://")?;
    place.split(':').next().filter(|host| host.parse::<std::net::Ipv4Addr>().is_ok()).map(str::to_owned)
}

/// Returns the stack's parameter names if its bundled template comes from a newer plugin, otherwise `None`.
async fn newer(
    ports: Ports<'_>,
    prior: Option<&Prior>,
    state: &ClusterState,
) -> Result<Option<BTreeSet<String>>, Failure> {
    let Some(prior) = prior.filter(|_| state.template_version > template::VERSION) else { return Ok(None) };
    let stack = ports.cloud_formation.describe_stack(&prior.id).await.map_err(|error| from_call(&error))?;
    Ok(stack.map(|stack| stack.parameters.into_keys().collect()))
}

/// Uploads local files, or only computes their URIs, and prepares the private state for a new operation.
///
/// # Errors
/// A file cannot be read or uploaded.
async fn prepare(
    ports: Ports<'_>,
    inputs: &Inputs,
    prior: Option<&Prior>,
    upload: Upload,
) -> Result<(Uploaded, ClusterState), Failure> {
    let mut state = prior.map(|prior| prior.private_state.clone()).unwrap_or_default();
    let prior = prior.map(|prior| &prior.inputs);
    let bucket = inputs.text(&stack_fields::ASSET_BUCKET);
    let before = prior.map(|inputs| assets::Before { inputs, uploaded: &state.uploaded });
    let places = (bucket.as_deref(), uploads::prefix(inputs));
    let uploaded = assets::places(ports, inputs, before, (places.0, &places.1), upload).await?;
    if upload == Upload::Yes {
        state.secret_versions = named_secrets::versions(ports, inputs, prior, &state.secret_versions).await;
    }
    state.version = STATE_VERSION;
    state.operation = None;
    state.workers_before = None;
    state.edited.clear();
    state.uploaded =
        uploaded.iter().map(|(path, uri)| (path.render(crate::path::Casing::Camel), uri.clone())).collect();
    Ok((uploaded, state))
}

/// Records the stack's template after the next operation: `custom`, or else this version of the bundled template.
fn note_template(state: &mut ClusterState, custom: Option<&CustomTemplate>, version: u32) {
    state.template_version = if custom.is_some() { 0 } else { version };
    state.shown_outputs = custom.and_then(|custom| custom.shown.clone());
    state.secret_parameters = custom.map(|custom| custom.secret.clone()).unwrap_or_default();
    state.imported_template = None;
    state.imported_policy = None;
}
