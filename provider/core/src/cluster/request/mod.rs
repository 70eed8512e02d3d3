//! Builds a CloudFormation request from inputs: template, parameters, tags, capabilities and options.

pub(super) mod assets;
pub(super) mod builder;
pub(super) mod deployed;
pub(super) mod derive;
pub(crate) mod derive_context;
#[cfg(test)]
mod derive_tests;
pub(super) mod inline_policies;
mod list_objects;
pub(super) mod managed_policies;
pub(super) mod metastore_type;
pub(super) mod next_generation;
pub(super) mod pending;
mod previous_values;
pub(super) mod rollback;
pub(super) mod secrets;
pub(super) mod vpc_endpoints;

use std::collections::{BTreeMap, BTreeSet};

use starburst_schema::fields::{self, stack as stack_fields};

use crate::cluster::api::state::ClusterState;
use crate::cluster::api::{Requester, Settings};
use crate::cluster::custom_template::Mapped;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::ownership::{CLUSTER_TAG, OWNER_TAG, owner_tag};
use crate::cluster::inputs::parameters::{self, Uploaded};
use crate::cluster::inputs::{long_lists, passwords};
use crate::path::Path;
use crate::ports::{OnFailure, ParameterValue, RollbackTrigger, StackRequest, TemplateSource};
use crate::template;
use crate::value::Value;

/// The data needed to build a request.
pub struct RequestData<'a> {
    /// The calling client and the stack's owner.
    pub requester: &'a Requester,
    /// The provider's configuration.
    pub settings: &'a Settings,
    /// Checked inputs.
    pub inputs: &'a Inputs,
    /// Checked inputs of the last run.
    pub prior: Option<&'a Inputs>,
    /// URIs of uploaded files.
    pub uploaded: &'a Uploaded,
    /// The private state, with the derived parameters and the template version.
    pub state: &'a ClusterState,
    /// The names of the parameters that the stack has.
    pub on_stack: BTreeSet<String>,
    /// The derived parameters of the last run.
    pub before: &'a BTreeMap<String, String>,
    /// The custom template's parameters, and its source for the request.
    pub custom_template: Option<(&'a Mapped<'a>, TemplateSource)>,
}

/// Returns the request. The builder adds the text of the bundled template, which depends on the parameters.
#[must_use]
pub fn build(data: &RequestData<'_>) -> StackRequest {
    let inputs = data.inputs;
    let (template, parameters, capabilities) = match &data.custom_template {
        Some((mapped, source)) => {
            (source.clone(), mapped.parameters(), inputs.texts(&stack_fields::TEMPLATE_CAPABILITIES))
        }
        None => (TemplateSource::Previous, bundled(data), template::capabilities()),
    };
    StackRequest {
        template,
        parameters,
        tags: tags(data.requester, data.settings, inputs),
        capabilities,
        role_arn: inputs.text(&stack_fields::ROLE_ARN),
        notification_arns: inputs.texts(&stack_fields::NOTIFICATION_ARNS),
        policy_body: policy(inputs, data.prior),
        rollback_triggers: triggers(inputs),
        monitoring_minutes: inputs
            .integer(&stack_fields::ROLLBACK_MONITORING_TIME_MINUTES)
            .and_then(|minutes| u16::try_from(minutes).ok()),
        on_failure: match inputs.text(&stack_fields::ON_FAILURE).as_deref() {
            Some("keep") => OnFailure::Keep,
            Some("delete") => OnFailure::Delete,
            _ => OnFailure::Rollback,
        },
        express: inputs.is(&stack_fields::DEPLOYMENT_MODE, "express"),
        secrets_revision: data.state.secrets_revision,
        token: String::new(),
    }
}

/// A policy that allows every update. CloudFormation keeps a policy until another one takes its place.
pub const ALLOW_ALL: &str = r#"{"Statement":[{"Effect":"Allow","Action":"Update:*","Principal":"*","Resource":"*"}]}"#;

/// Returns the stack policy from the inputs, or [`ALLOW_ALL`] if the prior policy was removed.
#[must_use]
pub fn policy(inputs: &Inputs, prior: Option<&Inputs>) -> Option<String> {
    let of = |inputs: &Inputs| inputs.text(&stack_fields::POLICY_BODY);
    of(inputs).or_else(|| prior.and_then(of).map(|_| ALLOW_ALL.to_owned()))
}

/// Returns the parameters of the bundled template.
fn bundled(data: &RequestData<'_>) -> BTreeMap<String, ParameterValue> {
    let mut open = passwords::with_placeholders(data.inputs, data.state.template_version);
    // An empty list removes only groups that the plan knew of.
    let groups = &fields::network::SECURITY_GROUP_IDS;
    let had_groups = data.prior.is_some_and(|prior| !prior.texts(groups).is_empty());
    if open.is_empty_list(groups) && !had_groups {
        open.to_mut().set(groups, Value::Null);
    }
    let mut all = parameters::from_inputs(&open, data.prior, data.uploaded);
    if let Some(prior) = data.prior {
        previous_values::limit(&mut all, prior, &open, &data.on_stack);
    }
    let has_passwords = data.before.get(passwords::REVISION).is_some_and(|revision| !revision.is_empty());
    let deployed = data.prior.filter(|prior| has_passwords && !prior.uses_custom_template());
    all.extend(passwords::parameters(data.inputs, deployed));
    for list in long_lists::needed(data.inputs, data.state.template_version) {
        all.insert(list.parameter.to_owned(), ParameterValue::Text(list.uri));
    }
    for (name, text) in &data.state.derived {
        all.insert(name.clone(), ParameterValue::Text(text.clone()));
    }
    if data.state.template_version == template::VERSION {
        all.retain(|name, _| template::tree()["Parameters"].get(name).is_some());
        // A cluster without a release would get that of manual launches.
        if let Some(release) = fields::presto::VERSION.parameter {
            all.entry(release.name.to_owned()).or_insert_with(|| ParameterValue::Text(String::new()));
        }
        return all;
    }
    // A template from a newer plugin stays, and so do the parameters that this one does not know.
    all.retain(|name, _| data.on_stack.contains(name));
    for name in &data.on_stack {
        all.entry(name.clone()).or_insert(ParameterValue::Previous);
    }
    all
}

/// Returns the stack's tags: the provider's defaults, the cluster's own, and the plugin's two identifying tags.
#[must_use]
pub fn tags(requester: &Requester, settings: &Settings, inputs: &Inputs) -> BTreeMap<String, String> {
    let mut tags = users_tags(settings, inputs);
    tags.insert(OWNER_TAG.to_owned(), owner_tag(&requester.owner));
    tags.insert(CLUSTER_TAG.to_owned(), inputs.text(&stack_fields::NAME).unwrap_or_default());
    tags
}

/// Returns the provider's default tags, overridden by the cluster's own.
#[must_use]
pub fn users_tags(settings: &Settings, inputs: &Inputs) -> BTreeMap<String, String> {
    let own = inputs.value(&stack_fields::TAGS);
    let own = own.as_map().into_iter().flatten();
    let mut tags = settings.default_tags.clone();
    tags.extend(own.filter_map(|(key, value)| Some((key.clone(), value.as_text()?.to_owned()))));
    tags
}

fn triggers(inputs: &Inputs) -> Vec<RollbackTrigger> {
    let listed = inputs.value(&stack_fields::ROLLBACK_TRIGGERS);
    let of = |trigger: &Value, key: &str| trigger.at(&Path::root().key(key)).as_text().map(str::to_owned);
    listed
        .as_list()
        .unwrap_or_default()
        .iter()
        .filter_map(|trigger| Some(RollbackTrigger { arn: of(trigger, "arn")?, kind: of(trigger, "type")? }))
        .collect()
}
