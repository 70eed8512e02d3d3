//! Measures the inline policies of the coordinators' role, which has the largest.

use std::collections::BTreeMap;

use crate::cluster::Inputs;
use crate::cluster::inputs::parameters::{self, Uploaded};
use crate::ports::{ParameterValue, Stack};
use crate::template::expected::Expected;

/// Maximum total characters in a role's inline policies, excluding whitespace. Source: IAM quotas.
pub const LIMIT: usize = 10_240;
/// Logical id of the role.
const ROLE: &str = "Role";

/// Returns the stack that these inputs would create. Zeros stand for the account and the random part of its ID.
pub fn predicted_stack(inputs: &Inputs, derived: BTreeMap<String, String>, partition: &str, region: &str) -> Stack {
    let mut parameters = BTreeMap::new();
    for (name, value) in parameters::from_inputs(inputs, None, &Uploaded::new()) {
        if let ParameterValue::Text(text) | ParameterValue::Secret(text) = value {
            parameters.insert(name, text);
        }
    }
    parameters.extend(derived);
    let name = inputs.stack_name().unwrap_or_default();
    let id = format!("arn:{partition}:cloudformation:{region}:{:012}:stack/{name}/{:036}", 0, 0);
    Stack { id, name, parameters, ..Stack::default() }
}

/// Returns the number of characters that count toward [`LIMIT`].
pub fn size(stack: &Stack, partition: &str, region: &str) -> usize {
    // Zeros stand for the account and for the random parts of names, which have fixed lengths.
    let arn = |service: &str, rest: String| format!("arn:{partition}:{service}:{region}:{:012}:{rest}", 0);
    let (name, expected) = (&stack.name, Expected::new(stack, region));
    let resources = expected.resources();
    let mut policies = Vec::new();
    for (id, kind) in &resources {
        if id == ROLE {
            policies.extend(expected.properties(id)["Policies"].as_array().cloned().unwrap_or_default());
        } else if kind == "AWS::IAM::Policy" {
            policies.push(expected.properties(id));
        }
    }
    let mut text: String = policies.iter().map(|policy| policy["PolicyDocument"].to_string()).collect();
    for (id, _) in resources.iter().filter(|(_, kind)| *kind == "AWS::SecretsManager::Secret") {
        text = text.replace(&format!("${{{id}}}"), &arn("secretsmanager", format!("secret:{id}-{:012}-{:06}", 0, 0)));
    }
    for (id, _) in resources.iter().filter(|(_, kind)| *kind == "AWS::Logs::LogGroup") {
        text = text.replace(&format!("${{{id}.Arn}}"), &arn("logs", format!("log-group:{name}-{id}-{:012}:*", 0)));
    }
    let role_path = stack.parameters.get("RolePath").map_or("/", String::as_str);
    text.replace("${TablesRole.Arn}", &arn("iam", format!("role{role_path}{:064}", 0))).len()
}
