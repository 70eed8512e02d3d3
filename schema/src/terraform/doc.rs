//! Adapts descriptions to Terraform's naming.

use crate::fields::{FIELDS, SECTIONS};
use crate::naming::snake_case;
use crate::outputs::OUTPUTS;
use crate::provider_config::PROVIDER_CONFIG;

/// Converts input, output and setting names in backticks to snake_case. Values in backticks are unchanged.
#[must_use]
pub fn spelled(doc: &str) -> String {
    let parts = doc.split('`').enumerate().map(|(at, part)| match at % 2 {
        1 if is_name(part) => snake_case(part),
        _ => part.to_owned(),
    });
    parts.collect::<Vec<_>>().join("`")
}

fn is_name(text: &str) -> bool {
    FIELDS.iter().any(|field| field.path == text)
        || SECTIONS.iter().any(|section| section.path == text)
        || OUTPUTS.iter().any(|output| output.name == text)
        || PROVIDER_CONFIG.iter().any(|setting| setting.path == text)
}

#[cfg(test)]
mod tests {
    use super::spelled;

    #[test]
    fn converts_names_but_not_values_to_snake_case() {
        let doc = "Set this or `hiveMetastore.passwordSecretArn`; see `stackOutputs`. `cancelUpdate` rolls back.";
        let expected =
            "Set this or `hive_metastore.password_secret_arn`; see `stack_outputs`. `cancelUpdate` rolls back.";
        assert_eq!(spelled(doc), expected);
    }
}
