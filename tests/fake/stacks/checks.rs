//! Synchronous checks that several stack calls share: names, bodies, capabilities, roles, tokens, stack policies.

use super::{Config, Resource, Stack};
use crate::error::ApiError;
use crate::intrinsics::text;
use crate::services::s3::REDIRECTED;
use crate::state::{AccountRegion, Region, State};
use crate::template::{MAX_BODY, MAX_BODY_S3, Template};
use crate::{parameters, resources};
use serde_json::Value;
use std::collections::BTreeMap;

/// Returns a parameter as a string, empty when absent.
#[must_use]
pub fn get(params: &Value, name: &str) -> String {
    params.get(name).map(text).unwrap_or_default()
}

/// Returns a parameter as a list of strings.
#[must_use]
pub fn list(params: &Value, name: &str) -> Vec<String> {
    params.get(name).and_then(Value::as_array).map(|l| l.iter().map(text).collect()).unwrap_or_default()
}

/// Returns a Boolean parameter.
#[must_use]
pub fn flag(params: &Value, name: &str) -> bool {
    get(params, name) == "true"
}

/// Rejects an invalid stack name.
pub fn name(value: &str) -> Result<(), ApiError> {
    let good = value.len() <= 128
        && value.starts_with(|c: char| c.is_ascii_alphabetic())
        && value.chars().all(|c| c.is_ascii_alphanumeric() || c == '-');
    if good {
        return Ok(());
    }
    let rule = if value.len() > 128 {
        "Member must have length less than or equal to 128"
    } else {
        "Member must satisfy regular expression pattern: [a-zA-Z][-a-zA-Z0-9]*|arn:[-a-zA-Z0-9:/._+]*"
    };
    Err(ApiError::validation(format!(
        "1 validation error detected: Value '{value}' at 'stackName' failed to satisfy constraint: {rule}"
    )))
}

/// Returns the ARN of a stack given by name or ARN; by name only if it is not deleted.
#[must_use]
pub fn find(region: &Region, id: &str) -> Option<String> {
    if id.starts_with("arn:") {
        return region.stacks.contains_key(id).then(|| id.to_owned());
    }
    region.stacks.values().find(|s| s.name == id && s.status != "DELETE_COMPLETE").map(|s| s.arn.clone())
}

/// Returns the template of a call: body, URL, or that of the stack.
pub fn template(
    w: &mut State,
    place: &AccountRegion,
    params: &Value,
    previous: Option<&Template>,
) -> Result<Template, ApiError> {
    let (body, url) = (get(params, "TemplateBody"), get(params, "TemplateURL"));
    if flag(params, "UsePreviousTemplate") {
        return previous.cloned().ok_or_else(|| ApiError::validation("No previous template was found."));
    }
    match (body.is_empty(), url.is_empty()) {
        (false, true) if body.len() > MAX_BODY => Err(ApiError::validation(format!(
            "1 validation error detected: Value '{}' at 'templateBody' failed to satisfy constraint: Member must have length less than or equal to {MAX_BODY}",
            body.chars().take(256).collect::<String>()
        ))),
        (false, true) => Template::parse(&body),
        (true, false) => {
            let body = from_s3(w, place, &url)?;
            if body.len() > MAX_BODY_S3 {
                return Err(ApiError::validation(format!("Template may not exceed {MAX_BODY_S3} bytes in size.")));
            }
            Template::parse(&body)
        }
        (true, true) => Err(ApiError::validation("Either Template URL or Template Body must be specified.")),
        (false, false) => Err(ApiError::validation("You cannot specify both Template URL and Template Body.")),
    }
}

/// Reads the template at a URL with the caller's permissions. A region in the host name must match the bucket's.
fn from_s3(w: &mut State, place: &AccountRegion, url: &str) -> Result<String, ApiError> {
    let wrong = || ApiError::validation("TemplateURL must be a supported URL.");
    let refused = |text: &str| {
        let more = "For more information check http://docs.aws.amazon.com/AmazonS3/latest/API/ErrorResponses.html";
        ApiError::validation(format!("S3 error: {text}\n{more}"))
    };
    if let Some(bucket) = url.strip_prefix("s3://").and_then(|rest| rest.split('/').next()) {
        let text = format!("S3 error: Domain name specified in {bucket} is not a valid S3 domain");
        return Err(ApiError::validation(text));
    }
    let rest = url.strip_prefix("https://").or_else(|| url.strip_prefix("http://")).ok_or_else(wrong)?;
    let (host, path) = rest.split_once('/').ok_or_else(wrong)?;
    let path = path.split('?').next().unwrap_or_default();
    let (host, bucket, key) = match host.split_once(".s3") {
        Some((bucket, tail)) if tail.starts_with('.') || tail.starts_with('-') => (tail, bucket, path),
        _ => {
            let (bucket, key) = path.split_once('/').ok_or_else(wrong)?;
            (host.trim_start_matches("s3"), bucket, key)
        }
    };
    if w.settings.refuses("s3", "GetObject") {
        return Err(refused("Access Denied"));
    }
    let named = host.trim_start_matches(['.', '-']).split(".amazonaws.").next().unwrap_or_default().to_owned();
    w.region(place);
    let has = |(home, region): &(&AccountRegion, &Region)| {
        home.account == place.account && region.buckets.contains_key(bucket)
    };
    // Every simulated region has its own bucket with the seeded name. Prefer the caller's.
    let home = w.places.iter().filter(has).max_by_key(|(home, _)| *home == place);
    let (home, region) = home.ok_or_else(|| refused("The specified bucket does not exist"))?;
    if home.region != named && home.region.contains('-') && named.contains('-') {
        return Err(refused(REDIRECTED));
    }
    let object = region.buckets.get(bucket).and_then(|bucket| bucket.objects.get(key)).map(|(bytes, ..)| bytes.clone());
    let object = object.or_else(|| w.machines.0.as_ref()?.object(bucket, key));
    String::from_utf8(object.ok_or_else(|| refused("The specified key does not exist."))?).map_err(|_| wrong())
}

/// Returns the new configuration of a create or update, all synchronous checks done.
pub fn config(w: &mut State, place: &AccountRegion, params: &Value, stack: Option<&Stack>) -> Result<Config, ApiError> {
    let template = template(w, place, params, stack.map(|s| &s.config.template))?;
    let previous = stack.map(|s| &s.config.parameters);
    let given = params.get("Parameters").cloned().unwrap_or_default();
    let parameters = parameters::resolve(&template, &given, previous, w.region(place))?;
    crate::rules::check(&template, &parameters)?;
    let capabilities = list(params, "Capabilities");
    known_capabilities(&capabilities)?;
    if let Some((needed, _)) = template.capabilities()
        && !capabilities.iter().any(|c| c == needed || c == "CAPABILITY_NAMED_IAM")
    {
        return Err(ApiError::new(
            400,
            "InsufficientCapabilitiesException",
            format!("Requires capabilities : [{needed}]"),
        ));
    }
    // A change set shows the macro's output, so it does not need the capability.
    let shows = params.get("ChangeSetName").is_some();
    if !template.transforms().is_empty() && !shows && !capabilities.iter().any(|c| c == "CAPABILITY_AUTO_EXPAND") {
        let text = "Requires capabilities : [CAPABILITY_AUTO_EXPAND]";
        return Err(ApiError::new(400, "InsufficientCapabilitiesException", text));
    }
    attributes(&template)?;
    let tags = match params.get("Tags") {
        None => stack.map(|s| s.config.tags.clone()).unwrap_or_default(),
        Some(tags) => tag_map(tags)?,
    };
    Ok(Config { template, parameters, tags, capabilities })
}

/// Returns CloudFormation's error for a template that changes the type of an existing resource.
#[must_use]
pub fn retyped(stack: &Stack, config: &Config) -> Option<String> {
    let kind = |id: &str| config.template.resource_type(id);
    let there = stack.resources.values().filter(|one| !one.physical.is_empty());
    let other = there.filter(|one| !kind(&one.logical).is_empty() && kind(&one.logical) != one.kind);
    let ids: Vec<&str> = other.map(|one| one.logical.as_str()).collect();
    (!ids.is_empty()).then(|| {
        format!(
            "Update of resource type is not permitted. The new template modifies resource type of the following resources: [{}]",
            ids.join(", ")
        )
    })
}

fn known_capabilities(given: &[String]) -> Result<(), ApiError> {
    const KNOWN: [&str; 3] = ["CAPABILITY_AUTO_EXPAND", "CAPABILITY_NAMED_IAM", "CAPABILITY_IAM"];
    if given.iter().all(|capability| KNOWN.contains(&capability.as_str())) {
        return Ok(());
    }
    Err(ApiError::validation(format!(
        "1 validation error detected: Value '[{}]' at 'capabilities' failed to satisfy constraint: Member must satisfy constraint: [Member must satisfy enum value set: [{}]]",
        given.join(", "),
        KNOWN.join(", ")
    )))
}

/// Returns stack tags of a call; more than 50 or one that begins with `aws:` is refused.
fn tag_map(tags: &Value) -> Result<BTreeMap<String, String>, ApiError> {
    let map: BTreeMap<String, String> =
        tags.as_array().map(|l| l.iter().map(|t| (get(t, "Key"), get(t, "Value"))).collect()).unwrap_or_default();
    if map.len() > 50 {
        return Err(ApiError::validation("Tags must have length less than or equal to 50"));
    }
    if map.values().any(String::is_empty) {
        return Err(ApiError::validation(
            "1 validation error detected: Value '' at 'tags.1.member.value' failed to satisfy constraint: Member must have length greater than or equal to 1",
        ));
    }
    if map.keys().any(|k| k.starts_with("aws:")) {
        return Err(ApiError::validation("aws: prefixed tag key names are not allowed for external use."));
    }
    Ok(map)
}

/// Refuses `GetAtt` of attributes that the type does not have.
fn attributes(template: &Template) -> Result<(), ApiError> {
    fn visit(tree: &Value, template: &Template) -> Result<(), ApiError> {
        match tree {
            Value::Array(items) => items.iter().try_for_each(|i| visit(i, template)),
            Value::Object(map) => {
                if let Some(Value::Array(parts)) = map.get("Fn::GetAtt").filter(|_| map.len() == 1)
                    && let (Some(id), Some(name)) =
                        (parts.first().and_then(Value::as_str), parts.get(1).and_then(Value::as_str))
                    && let Some(kind) = resources::known(template.resource_type(id))
                    && !kind.attributes.is_empty()
                    && !kind.attributes.contains(&name)
                {
                    return Err(ApiError::validation(format!(
                        "Template error: resource {id} does not support attribute type {name} in Fn::GetAtt"
                    )));
                }
                map.values().try_for_each(|v| visit(v, template))
            }
            _ => Ok(()),
        }
    }
    template.section("Resources").values().try_for_each(|resource| visit(resource, template))
}

/// Returns the error for an output that refers to an attribute that the resource type lacks. CloudFormation reports it
/// after the operation starts.
pub fn output_attribute(config: &Config) -> Option<String> {
    config.template.section("Outputs").iter().find_map(|(output, definition)| {
        let parts = definition.pointer("/Value/Fn::GetAtt")?.as_array()?;
        let (id, name) = (parts.first()?.as_str()?, parts.get(1)?.as_str()?);
        let kind = resources::known(config.template.resource_type(id))?;
        let lacks = !kind.attributes.is_empty() && !kind.attributes.contains(&name);
        lacks.then(|| {
            let kind = kind.name;
            format!(
                "[Error] /Outputs/{output}/Value/Fn::GetAtt: Resource type {kind} does not support attribute {{{name}}}"
            )
        })
    })
}

/// Rejects a rollback trigger whose type or ARN is not that of an alarm.
pub fn triggers(params: &Value) -> Result<(), ApiError> {
    let all = params.pointer("/RollbackConfiguration/RollbackTriggers").and_then(Value::as_array).into_iter().flatten();
    let is_supported = |trigger: &Value| {
        matches!(get(trigger, "Type").as_str(), "AWS::CloudWatch::Alarm" | "AWS::CloudWatch::CompositeAlarm")
    };
    if !all.clone().all(is_supported) {
        return Err(ApiError::validation("Rollback Trigger Type not supported"));
    }
    let is_alarm =
        |trigger: &Value| get(trigger, "Arn").splitn(6, ':').nth(5).is_some_and(|id| id.starts_with("alarm:"));
    if all.into_iter().all(is_alarm) {
        return Ok(());
    }
    Err(ApiError::validation("RelativeId of a Rollback Trigger's ARN is incorrect"))
}

/// Rejects a service role that is invalid or cannot be assumed.
pub fn role(w: &mut State, arn: &str) -> Result<(), ApiError> {
    if arn.is_empty() {
        return Ok(());
    }
    if !arn.starts_with("arn:") {
        return Err(ApiError::validation(format!("{arn} is not a valid RoleARN")));
    }
    let good = arn.contains(":role/") && !w.settings.unusable_roles.iter().any(|r| r == arn);
    if good { Ok(()) } else { Err(ApiError::validation(format!("Role {arn} is invalid or cannot be assumed"))) }
}

/// Returns whether the call is a retry with an accepted token. Fails if the token cannot be reused.
pub fn token(w: &mut State, arn: &str, params: &Value, call: &str) -> Result<bool, ApiError> {
    let token = get(params, "ClientRequestToken");
    if token.is_empty() {
        return Ok(false);
    }
    let mode = w.settings.repeated_tokens;
    let Some(stack) = w.stack(arn) else { return Ok(false) };
    let Some(before) = stack.tokens.iter().find(|before| before.token == token) else { return Ok(false) };
    let taken = || {
        let text = format!(
            "The client request token {token} has already been used for this stack. Retry the request with a different client request token"
        );
        Err(ApiError::new(400, "TokenAlreadyExistsException", text))
    };
    if before.call != call {
        return taken();
    }
    match mode {
        // Source: fact `token-execute-again`.
        _ if call == "ExecuteChangeSet" && before.request_content == request_content(params) => Ok(true),
        crate::settings::RepeatedTokens::SameAnswer if before.request_content != request_content(params) => taken(),
        crate::settings::RepeatedTokens::SameAnswer => Ok(true),
        crate::settings::RepeatedTokens::AlreadyExists => Ok(false),
        crate::settings::RepeatedTokens::TokenAlreadyExists => taken(),
    }
}

/// Serializes a call's parameters without the token, for comparison with a retry.
pub fn request_content(params: &Value) -> String {
    let mut all = params.clone();
    if let Some(map) = all.as_object_mut() {
        map.remove("ClientRequestToken");
    }
    all.to_string()
}

/// Remembers an accepted token.
pub fn accept_token(stack: &mut Stack, params: &Value, call: &str) {
    let token = get(params, "ClientRequestToken");
    if !token.is_empty() {
        stack.tokens.push(super::Token { token, call: call.to_owned(), request_content: request_content(params) });
    }
}

/// Returns the reason with which a stack policy forbids an action on a resource.
#[must_use]
pub fn denied(policy: &str, action: &str, resource: &Resource) -> Option<String> {
    let policy: Value = serde_json::from_str(policy).ok()?;
    let statements = policy.get("Statement")?.as_array()?;
    let texts = |v: Option<&Value>| match v {
        Some(Value::Array(l)) => l.iter().map(text).collect(),
        Some(other) => vec![text(other)],
        None => Vec::new(),
    };
    let fits = |statement: &Value| {
        let actions = texts(statement.get("Action"));
        let targets = texts(statement.get("Resource"));
        let excluded = texts(statement.get("NotResource"));
        let id = format!("LogicalResourceId/{}", resource.logical);
        let types = texts(statement.pointer("/Condition/StringEquals/ResourceType"));
        actions.iter().any(|a| a == "Update:*" || a == "*" || a == action)
            && (targets.iter().any(|t| matches(t, &id))
                || (!excluded.is_empty() && !excluded.iter().any(|t| matches(t, &id))))
            && (types.is_empty() || types.contains(&resource.kind))
    };
    let effect = |wanted: &str| {
        statements.iter().position(|s| s.get("Effect").and_then(Value::as_str) == Some(wanted) && fits(s))
    };
    match (effect("Deny"), effect("Allow")) {
        (Some(number), _) => Some(format!(
            "Action denied by stack policy: Statement [#{number}] does not allow [{action}] for resource [LogicalResourceId/{}];",
            resource.logical
        )),
        (None, Some(_)) => None,
        (None, None) => Some("Action not allowed by stack policy".into()),
    }
}

fn matches(pattern: &str, id: &str) -> bool {
    match pattern.split_once('*') {
        Some((prefix, _)) => id.starts_with(prefix),
        None => pattern == id,
    }
}
