//! Finds the outputs of a custom template that are safe to show. If the template is unreadable, all count as secret.

use std::collections::BTreeSet;

use super::summary::{plain, summary_of};
use crate::cluster::api::state::ClusterState;
use crate::ports::{Ports, Stack, TemplateSummary, until_cancelled};
use crate::template::document::{Tree, mentioned, tree};

/// Resource types whose attributes may echo their properties in ways that the template does not show.
const PASS_ON: &[&str] = &["AWS::CloudFormation::CustomResource", "AWS::CloudFormation::Stack", "AWS::SSM::Parameter"];

/// Returns the keys of outputs known to contain no secret: they refer to no secret parameter, no Secrets Manager
/// value, and no resource that could pass one on. `secret` names the parameters that the program marks as secret.
#[must_use]
pub fn shown_outputs(tree: &Tree, summary: &TemplateSummary, secret: &BTreeSet<String>) -> BTreeSet<String> {
    let hidden =
        |name: &String| secret.contains(name) || summary.parameter(name).is_some_and(|parameter| parameter.no_echo);
    let passes_on = |name: &String| {
        let resource = &tree["Resources"][name.as_str()];
        let kind = plain(&resource["Type"]);
        let can = PASS_ON.contains(&kind.as_str()) || kind.starts_with("Custom::");
        can && mentioned(&resource["Properties"]).iter().any(hidden)
    };
    let shows = |value: &serde_json::Value| {
        let text = value.to_string();
        // A dynamic reference without a literal service name could point to any service.
        let resolved = text.matches("{{resolve:").count() != text.matches("{{resolve:ssm:").count();
        resolved || mentioned(value).iter().any(|name| hidden(name) || passes_on(name))
    };
    let outputs = tree["Outputs"].as_object().into_iter().flatten();
    outputs.filter(|(_, output)| !shows(&output["Value"])).map(|(key, _)| key.clone()).collect()
}

/// Returns the keys of the non-secret outputs of a template body; none if it cannot be parsed.
#[must_use]
pub fn shown_outputs_of(body: &str, secret: &BTreeSet<String>) -> BTreeSet<String> {
    tree(body).map(|tree| shown_outputs(&tree, &summary_of(&tree), secret)).unwrap_or_default()
}

/// Reads the stack's template if the private state does not list the outputs that are safe to show. Older versions did
/// not store the list, and a template at a URL may be readable only through the stack. A failed read is retried on the
/// next run.
pub async fn load_shown_outputs(ports: Ports<'_>, stack: &Stack, state: &mut ClusterState) {
    if state.template_version != 0 || state.shown_outputs.is_some() || stack.outputs.is_empty() {
        return;
    }
    if let Some(Ok(body)) = until_cancelled(ports, ports.cloud_formation.template(&stack.id)).await {
        state.shown_outputs = Some(shown_outputs_of(&body, &state.secret_parameters));
    }
}

#[cfg(test)]
mod tests {
    use crate::cluster::custom_template::outputs::shown_outputs_of;

    const TEMPLATE: &str = r#"
Parameters:
  Word: { Type: String }
  Token: { Type: String, NoEcho: true }
  Size: { Type: Number }
Resources:
  Inner: { Type: AWS::CloudFormation::Stack, Properties: { Parameters: { Given: !Ref Token } } }
  Plain: { Type: AWS::CloudFormation::Stack, Properties: { Parameters: { Given: !Ref Size } } }
  Stored: { Type: AWS::SecretsManager::Secret, Properties: { SecretString: !Ref Token } }
Outputs:
  OfToken: { Value: !Sub "https://agent:${Token}@example.com" }
  OfWord: { Value: !Ref Word }
  OfSize: { Value: !Ref Size }
  OfInner: { Value: !GetAtt Inner.Outputs.Given }
  OfPlain: { Value: !GetAtt Plain.Outputs.Given }
  Arn: { Value: !Ref Stored }
  Resolved: { Value: "{{resolve:secretsmanager:a:SecretString}}" }
  Joined: { Value: !Join ["", ["{{resolve:", "secretsmanager:a}}"]] }
  Parameter: { Value: "{{resolve:ssm:/a/b}}" }
"#;

    fn shown(body: &str, secret: &[&str]) -> Vec<String> {
        shown_outputs_of(body, &secret.iter().map(|name| (*name).to_owned()).collect()).into_iter().collect()
    }

    #[test]
    fn shows_only_outputs_without_secrets() {
        assert_eq!(shown(TEMPLATE, &[]), ["Arn", "OfPlain", "OfSize", "OfWord", "Parameter"]);
        assert_eq!(
            shown(TEMPLATE, &["Word"]),
            ["Arn", "OfPlain", "OfSize", "Parameter"],
            "the program calls it secret"
        );
    }

    #[test]
    fn nothing_of_a_template_that_cannot_be_read_is_shown() {
        assert_eq!(shown(&TEMPLATE.replace("Outputs:", "Outputs: ["), &[]), [""; 0]);
        assert_eq!(shown(&format!("\u{feff}{TEMPLATE}"), &["Word"]).len(), 4, "a byte order mark is no obstacle");
    }
}
