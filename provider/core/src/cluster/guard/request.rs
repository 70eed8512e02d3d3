//! Compares the request of an update with the live stack. The plan comes from the state, which can be outdated.

use std::borrow::Cow;
use std::collections::BTreeMap;

use serde_json::Value as Json;

use super::comparison::{Comparison, Findings};
use super::{deleted_secrets, launches, refuse, shortened, unplanned};
use crate::cluster::api::{Plan, Prior};
use crate::cluster::custom_template::{CustomTemplate, Source};
use crate::cluster::inputs::marks;
use crate::cluster::observe::live_stack::LiveStack;
use crate::cluster::observe::status_notice::is_dead_end;
use crate::cluster::request::builder::RequestBuilder;
use crate::failure::Failure;
use crate::ports::{ParameterValue, Stack, StackRequest, TemplateSource};
use crate::stack::Goal;
use crate::template::impact::{self, NO_ECHO};
use crate::template::resource_types::NESTED_STACK;
use crate::template::{self, document};

/// Admits a request that does no more than its plan announces, and whose nodes can be launched and terminated. A busy
/// stack passes: the apply either joins its operation, or waits and asks again.
///
/// # Errors
/// The request is refused, or an AWS call failed.
pub async fn admit(update: RequestBuilder<'_>, live: &LiveStack, request: &StackRequest) -> Result<Findings, Failure> {
    let RequestBuilder { context, inputs, plan, facts, .. } = update;
    let mut findings = Findings::default();
    let Some(prior) = update.prior.filter(|prior| is_compared(prior, plan, live)) else { return Ok(findings) };
    let custom = facts.custom_template.as_ref();
    let Some([old, new]) = templates(live, custom, request, &mut findings) else { return Ok(findings) };
    let (sent, region) = (sent_stack(&live.stack, request, custom.is_some()), context.ports.identity.region());
    let mut impact = impact::between((&old, &live.stack), (&new, &sent), &region);
    let is_emptied = |id: &String| impact.resized.get(id).is_some_and(|(_, size)| *size == 0);
    impact.replaced.retain(|id, _| live.has_nodes(id) && !is_emptied(id));
    findings.replaced_groups.extend(impact.replaced.keys().filter_map(|id| Some(live.group(id)?.name.clone())));
    let comparison = Comparison { prior, inputs, plan, custom, live, template: &new, sent, region, impact };
    let secrets = [marks::secret_texts(&prior.inputs), marks::secret_texts(inputs)].concat();
    unplanned::check(&comparison, &secrets, &mut findings)?;
    shortened::check(&comparison, &mut findings);
    deleted_secrets::check(context.ports, &comparison, &mut findings).await?;
    launches::check(context, facts, &comparison, &mut findings).await?;
    findings.violations = marks::without(&secrets, findings.violations);
    refuse(findings.violations.clone())?;
    Ok(findings)
}

fn is_compared(prior: &Prior, plan: &Plan, live: &LiveStack) -> bool {
    // The preview of the earlier run has announced the effects.
    let own = prior.private_state.operation.as_ref().filter(|own| own.goal == Goal::Update && !own.token.is_empty());
    let resumes = own.is_some() && !plan.changes_stack_inputs();
    // The update itself reports a stack that cannot be updated.
    !resumes && !is_dead_end(&live.status()) && !live.status().is_busy()
}

/// Returns the live template and that of the request. If one cannot be read, the other stands in.
fn templates<'a>(
    live: &'a LiveStack,
    custom: Option<&'a CustomTemplate>,
    request: &StackRequest,
    findings: &mut Findings,
) -> Option<[Cow<'a, Json>; 2]> {
    const ONLY_PARAMETERS: &str = "the update may do more than the plan shows if the two templates differ";
    let parse = |body: &str| document::tree(body).ok().map(Cow::Owned);
    let new = match (custom, &request.template) {
        (Some(CustomTemplate { tree: None, source: Source::Url(_), .. }), _) => {
            findings.not_checked(
                "the template at the URL could not be read and compared with the stack's",
                ONLY_PARAMETERS,
            );
            None
        }
        (_, TemplateSource::Previous) => None,
        (Some(custom), _) => custom.tree.as_ref().map(Cow::Borrowed),
        (None, TemplateSource::Body(text) | TemplateSource::Hosted { text, .. }) => parse(text),
        (None, TemplateSource::Url(_)) => None,
    };
    let old = match &live.template {
        Ok(tree) => Cow::Borrowed(tree),
        Err(why) => {
            findings.not_checked(
                format!("the stack's template was not compared with the request's: {why}"),
                ONLY_PARAMETERS,
            );
            new.clone()?
        }
    };
    let new = new.unwrap_or_else(|| old.clone());
    let unknown = if custom.is_some() { only_aws_evaluates(&new) } else { Vec::new() };
    if !unknown.is_empty() {
        let what = format!("the effects of these parts of your template were not checked: {}", unknown.join(", "));
        findings.not_checked(what, "they may replace nodes or resources that the plan does not show");
    }
    Some([old, new])
}

/// Names the parts of a template whose values the plugin cannot compute.
fn only_aws_evaluates(template: &Json) -> Vec<&'static str> {
    let text = template.to_string();
    let parts = [
        ("macros", template.get("Transform").is_some() || text.contains("\"Fn::Transform\"")),
        ("nested stacks", text.contains(&format!("\"{NESTED_STACK}\""))),
        ("imported values", text.contains("\"Fn::ImportValue\"")),
        ("values from Parameter Store", text.contains("AWS::SSM::Parameter::Value") || text.contains("{{resolve:ssm")),
    ];
    parts.into_iter().filter_map(|(name, is_used)| is_used.then_some(name)).collect()
}

/// Returns the stack as the request leaves it. A value that AWS hides counts as unchanged, unless it is emptied.
fn sent_stack(live: &Stack, request: &StackRequest, is_custom: bool) -> Stack {
    let value = |(name, value): (&String, &ParameterValue)| {
        let current = live.parameters.get(name);
        let text = match value {
            ParameterValue::Previous => current?,
            ParameterValue::Text(text) | ParameterValue::Secret(text) => {
                current.filter(|current| *current == NO_ECHO && !text.is_empty()).unwrap_or(text)
            }
        };
        Some((name.clone(), text.clone()))
    };
    let is_bundled = matches!(request.template, TemplateSource::Hosted { .. }) && !is_custom;
    let declared = template::tree()["Parameters"].as_object().filter(|_| is_bundled).into_iter().flatten();
    let emptied = declared.filter(|(_, one)| one["Default"] == "").map(|(name, _)| (name.clone(), String::new()));
    let parameters = BTreeMap::from_iter(emptied.chain(request.parameters.iter().filter_map(value)));
    Stack { id: live.id.clone(), name: live.name.clone(), parameters, ..Stack::default() }
}
