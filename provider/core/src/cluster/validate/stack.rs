//! Validates the inputs in the `stack` section.

use starburst_schema::codes::input::{
    BAD_LOGICAL_ID, BAD_POLICY, DELETE_ON_CREATE_ONLY, MONITORING_UNUSED, TEMPLATE_SOURCES, TEMPLATE_VERSION,
    TEMPLATE_WITHOUT_SOURCE, UNKNOWN_CAPABILITY,
};
use starburst_schema::fields::{of_parameter, stack};
use starburst_schema::{FIELDS, Field};

use super::{Rule, View, Violations};
use crate::failure::Message;
use crate::path::Path;
use crate::template;

pub static RULES: &[Rule] = &[
    template_sources,
    template_without_source,
    digest_without_url,
    template_version,
    capabilities,
    monitoring,
    policy,
    on_failure,
    logical_ids,
];

const CAPABILITIES: &[&str] = &["CAPABILITY_IAM", "CAPABILITY_NAMED_IAM", "CAPABILITY_AUTO_EXPAND"];

/// Returns the custom template sources that are set.
fn sources(view: &View<'_>) -> Vec<&'static Field> {
    let mut given: Vec<&'static Field> =
        [&stack::TEMPLATE_URL, &stack::TEMPLATE_BODY].into_iter().filter(|field| view.known(field)).collect();
    if view.flag(&stack::TEMPLATE_CURRENT) == Some(true) {
        given.push(&stack::TEMPLATE_CURRENT);
    }
    given
}

/// Returns whether the cluster has a custom template, or may have one once unknown values are resolved.
pub fn may_have_custom_template(view: &View<'_>) -> bool {
    let given = [&stack::TEMPLATE_URL, &stack::TEMPLATE_BODY].iter().any(|field| !view.is_absent(field));
    given || !view.is_absent(&stack::TEMPLATE_CURRENT) && view.flag(&stack::TEMPLATE_CURRENT) != Some(false)
}

fn template_sources(view: &View<'_>, found: &mut Violations) {
    let given = sources(view);
    if let [first, others @ ..] = given.as_slice() {
        for field in others {
            let message = Message::new("the template is already set in ").field(first);
            found.error(&TEMPLATE_SOURCES, field, message, Message::new("keep one of the two"));
        }
    }
}

fn template_without_source(view: &View<'_>, found: &mut Violations) {
    let none = view.is_absent(&stack::TEMPLATE_URL)
        && view.is_absent(&stack::TEMPLATE_BODY)
        && (view.is_absent(&stack::TEMPLATE_CURRENT) || view.flag(&stack::TEMPLATE_CURRENT) == Some(false));
    let settings: [&Field; 4] = [
        &stack::TEMPLATE_PARAMETERS,
        &stack::TEMPLATE_SECRET_PARAMETERS,
        &stack::TEMPLATE_PARAMETER_ALIASES,
        &stack::TEMPLATE_CAPABILITIES,
    ];
    for field in settings.into_iter().filter(|field| none && view.known(field)) {
        let message = Message::new("this input applies only to a custom template, but none is set");
        let instead = Message::new("set ").field(&stack::TEMPLATE_URL).text(" or ").field(&stack::TEMPLATE_BODY);
        let is_parameters = field.path != stack::TEMPLATE_PARAMETER_ALIASES.path;
        let names = view.written(field).as_map().into_iter().flatten().map(|(name, _)| name).filter(|_| is_parameters);
        let mut inputs = names.filter_map(|name| Some((name, input_of_parameter(name)?))).peekable();
        let instead =
            if inputs.peek().is_some() { instead.text(", or use the bundled template's inputs:") } else { instead };
        let instead = inputs.fold(instead, |list, (name, input)| list.text(format!("\n  - {name}: ")).field(input));
        found.error(&TEMPLATE_WITHOUT_SOURCE, field, message, instead);
    }
}

/// Returns the input for a parameter of the bundled template or of the vendor's.
fn input_of_parameter(name: &str) -> Option<&'static Field> {
    let has_alias = |field: &&Field| field.parameter.is_some_and(|parameter| parameter.aliases.contains(&name));
    of_parameter(name).or_else(|| FIELDS.iter().copied().find(has_alias))
}

fn digest_without_url(view: &View<'_>, found: &mut Violations) {
    let field = &stack::TEMPLATE_SHA256;
    if view.known(field) && view.is_absent(&stack::TEMPLATE_URL) {
        let message =
            Message::new("the digest verifies the template at ").field(&stack::TEMPLATE_URL).text(", which is not set");
        found.error(&TEMPLATE_WITHOUT_SOURCE, field, message, Message::new("remove the digest, or set the URL"));
    }
}

fn template_version(view: &View<'_>, found: &mut Violations) {
    let field = &stack::TEMPLATE_VERSION;
    let Some(text) = view.text(field) else { return };
    if text != "latest" && !text.parse::<u32>().is_ok_and(|version| (1..=template::VERSION).contains(&version)) {
        let message = Message::new(format!("there is no version `{text}` of the bundled template"));
        let instead = Message::new(format!("use `latest` or a number from 1 to {}", template::VERSION));
        found.error(&TEMPLATE_VERSION, field, message, instead);
    }
}

fn capabilities(view: &View<'_>, found: &mut Violations) {
    for given in view.all_texts(&stack::TEMPLATE_CAPABILITIES).unwrap_or_default() {
        if !CAPABILITIES.contains(&given.as_str()) {
            let message = Message::new(format!("`{given}` is not a CloudFormation capability"));
            let instead = Message::new(format!("use one of {}", CAPABILITIES.join(", ")));
            found.error(&UNKNOWN_CAPABILITY, &stack::TEMPLATE_CAPABILITIES, message, instead);
        }
    }
}

fn monitoring(view: &View<'_>, found: &mut Violations) {
    let field = &stack::ROLLBACK_MONITORING_TIME_MINUTES;
    if view.integer(field).is_some_and(|minutes| minutes > 0) && view.is_absent(&stack::ROLLBACK_TRIGGERS) {
        let message = Message::new("the monitoring time has no effect without ").field(&stack::ROLLBACK_TRIGGERS);
        found.warn(&MONITORING_UNUSED, field, message, Message::new("add triggers, or remove the monitoring time"));
    }
}

fn policy(view: &View<'_>, found: &mut Violations) {
    let field = &stack::POLICY_BODY;
    let Some(text) = view.text(field) else { return };
    let statements = serde_json::from_str::<serde_json::Value>(&text)
        .is_ok_and(|policy| policy.get("Statement").is_some_and(|given| given.is_array() || given.is_object()));
    if !statements {
        let message = Message::new("a stack policy must be a JSON object with a `Statement` list");
        found.error(&BAD_POLICY, field, message, Message::default());
    }
}

fn on_failure(view: &View<'_>, found: &mut Violations) {
    if view.prior().is_some() && view.text(&stack::ON_FAILURE).as_deref() == Some("delete") {
        let message = Message::new("the cluster exists, and a failed update is rolled back rather than deleted");
        found.warn(&DELETE_ON_CREATE_ONLY, &stack::ON_FAILURE, message, Message::new("use `rollback` or `keep`"));
    }
}

fn logical_ids(view: &View<'_>, found: &mut Violations) {
    for field in [&stack::RECOVERY_SKIP_RESOURCES, &stack::RECOVERY_RETAIN_RESOURCES] {
        for (at, id) in view.all_texts(field).unwrap_or_default().iter().enumerate() {
            let word = |part: &str| !part.is_empty() && part.chars().all(|c| c.is_ascii_alphanumeric());
            if !id.split('.').all(|part| part.split('-').all(word)) {
                let message = Message::new(format!("`{id}` is not a valid logical ID: use only letters and digits"));
                found.error_at(&BAD_LOGICAL_ID, Path::from(field).index(at), message, Message::default());
            }
        }
    }
}
