//! Which outputs of a user's template may be shown. What cannot be read counts as secret.

use std::collections::BTreeSet;

use super::summary::{plain, summary_of};
use crate::cluster::state::ClusterState;
use crate::ports::{Ports, Stack, TemplateSummary, until_cancelled};
use crate::template::document::{Tree, mentioned, tree};

/// Types whose attributes can be what the template gave them, by a text that is not read here.
const PASS_ON: &[&str] = &["AWS::CloudFormation::CustomResource", "AWS::CloudFormation::Stack", "AWS::SSM::Parameter"];

/// Returns keys of outputs that are known to show nothing hidden: they refer to no hidden parameter, to no value in
/// Secrets Manager, and to nothing that could pass one on. `secret`: names of parameters that the program calls secret.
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
        // A reference of which the service does not stand there can be to any.
        let resolved = text.matches("{{resolve:").count() != text.matches("{{resolve:ssm:").count();
        resolved || mentioned(value).iter().any(|name| hidden(name) || passes_on(name))
    };
    let outputs = tree["Outputs"].as_object().into_iter().flatten();
    outputs.filter(|(_, output)| !shows(&output["Value"])).map(|(key, _)| key.clone()).collect()
}

/// Returns the same from a text; none where it is not understood.
#[must_use]
pub fn shown_outputs_of(body: &str, secret: &BTreeSet<String>) -> BTreeSet<String> {
    tree(body).map(|tree| shown_outputs(&tree, &summary_of(&tree), secret)).unwrap_or_default()
}

/// Reads the template that a stack has, where the record does not say which of its outputs may be shown: older versions
/// wrote no such record, and a template behind a URL may be readable only there. One that cannot be read now is looked at
/// the next time.
pub async fn look_at_outputs(ports: Ports<'_>, stack: &Stack, state: &mut ClusterState) {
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
    fn only_what_is_known_to_hide_nothing_is_shown() {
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
