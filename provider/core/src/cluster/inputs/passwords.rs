//! Handles passwords in free-form catalog and Alluxio properties. They are passed in NoEcho parameters to a secret in
//! the stack, and the visible parameters get placeholders. Detection uses only property names and values, so both
//! clients behave the same.

use std::borrow::Cow;
use std::collections::BTreeMap;

use starburst_schema::fields::alluxio::PROPERTIES;
use starburst_schema::fields::catalogs::CATALOGS;
use starburst_schema::{DerivedParameter, Field};

use super::connectors::connectors;
use super::effective::Inputs;
use super::parameters::pair;
use crate::old_stacks::features::Feature;
use crate::path::{Casing, Path};
use crate::ports::ParameterValue;
use crate::stack::token::sha256;
use crate::value::Value;

/// The parameter that counts changes of the passwords. It is empty for a stack without any.
pub const REVISION: &str = DerivedParameter::PasswordsRevision.name();
/// The inputs with free-form properties, each with the NoEcho parameter for its passwords.
pub static PASSWORD_PARAMETERS: [(&Field, &str); 2] =
    [(&CATALOGS, DerivedParameter::CatalogPasswords.name()), (&PROPERTIES, DerivedParameter::AlluxioPasswords.name())];
/// Name suffixes of secret properties, in addition to those that validation rejects. Source: Trino's file system and
/// connector documentation.
const SECRET_SUFFIXES: [&str; 8] =
    ["access-key", "json-key", "credentials-key", "customer-key", "api-key", "secret-key", "passphrase", "token"];

/// A property whose value is secret.
#[derive(Clone, PartialEq, Eq)]
pub struct Password {
    /// Input path of the property.
    pub path: Path,
    /// Property name.
    pub name: String,
    /// The entire property value.
    pub value: String,
}

impl Password {
    fn variable(&self) -> String {
        format!("SECRET_{}", &sha256(self.path.render(Casing::Camel).as_bytes())[..8])
    }

    fn placeholder(&self) -> String {
        format!("${{ENV:{}}}", self.variable())
    }

    /// Returns whether the value is the placeholder that import generates, in which case the stack keeps the real one.
    #[must_use]
    pub fn is_kept(&self) -> bool {
        self.value.starts_with("${ENV:") && self.value == self.placeholder()
    }
}

/// Returns whether a string contains a password, as in `://user:password@` or `password=`. Variables do not count.
#[must_use]
pub fn has_password(text: &str) -> bool {
    // Most texts are names, of which there can be tens of thousands.
    if !text.contains([':', '=']) {
        return false;
    }
    let text = text.to_lowercase();
    let is_literal = |rest: &str| !rest.is_empty() && !rest.starts_with("${") && !rest.starts_with([';', '&']);
    let in_authority = text.split("://").skip(1).any(|rest| {
        let login = rest.split(['/', '?', ';']).next().and_then(|authority| authority.rsplit_once('@'));
        let password = login.and_then(|(login, _)| login.rsplit('}').next()?.split_once(':'));
        password.is_some_and(|(_, password)| is_literal(password))
    });
    let of_oracle = text.strip_prefix("jdbc:oracle:").and_then(|rest| rest.split_once('@')?.0.split_once('/'));
    in_authority
        || of_oracle.is_some_and(|(_, password)| is_literal(password))
        || ["password=", "pwd=", "secret=", "token="].iter().any(|key| text.split(key).skip(1).any(is_literal))
}

/// Returns the secret properties in the value of one of the [`PASSWORD_PARAMETERS`]; none for any other field.
#[must_use]
pub fn among(field: &Field, value: &Value) -> Vec<Password> {
    let path = Path::from(field);
    let mut maps = Vec::new();
    if field.path == PROPERTIES.path {
        maps.push((path, value));
    } else if field.path == CATALOGS.path {
        maps.extend(
            connectors(value)
                .into_iter()
                .map(|one| (one.path().key("properties"), one.fields.at(&Path::field("properties")))),
        );
    }
    let properties = maps.iter().flat_map(|(path, map)| {
        map.as_map().into_iter().flatten().filter_map(move |(name, value)| {
            Some(Password { path: path.key(name), name: name.clone(), value: value.as_text()?.to_owned() })
        })
    });
    properties.filter(|property| property.is_kept() || is_secret(&property.name, &property.value)).collect()
}

fn is_secret(name: &str, value: &str) -> bool {
    let name = name.to_lowercase();
    let by_name = SECRET_SUFFIXES.iter().any(|ending| name.ends_with(ending)) || name.contains(".account.key.");
    // Trino would not replace a variable inside the value of another one.
    let has_variable = value.split_once("${").is_some_and(|(_, rest)| rest.contains('}'));
    !matches!(value, "" | "true" | "false") && !has_variable && (by_name || has_password(value))
}

/// Returns the secret properties of one input.
#[must_use]
pub fn in_input(inputs: &Inputs, field: &Field) -> Vec<Password> {
    among(field, inputs.written(field))
}

/// Returns all secret properties.
#[must_use]
pub fn all(inputs: &Inputs) -> Vec<Password> {
    PASSWORD_PARAMETERS.iter().flat_map(|(field, _)| in_input(inputs, field)).collect()
}

/// Returns whether two values of an input differ in their passwords.
#[must_use]
pub fn differ(field: &Field, before: &Value, after: &Value) -> bool {
    among(field, before) != among(field, after)
}

/// Returns the inputs for the visible parameters. Passwords become placeholders if the template version supports it.
#[must_use]
pub fn with_placeholders(inputs: &Inputs, version: u32) -> Cow<'_, Inputs> {
    let mut open = Cow::Borrowed(inputs);
    if Feature::HiddenPasswords.is_in(version) {
        for password in all(inputs) {
            open.to_mut().put(&password.path, Value::text(password.placeholder()));
        }
    }
    open
}

/// Replaces placeholders with the passwords from `known`, in inputs that were read from a stack.
pub fn restore(known: &Inputs, inputs: &mut Inputs) {
    for password in all(known) {
        if inputs.at(&password.path).as_text() == Some(&password.placeholder()) {
            inputs.put(&password.path, known.at(&password.path).clone());
        }
    }
}

/// Returns the NoEcho parameters. `prior` contains the passwords that the stack currently has.
pub fn parameters(inputs: &Inputs, prior: Option<&Inputs>) -> impl Iterator<Item = (String, ParameterValue)> {
    PASSWORD_PARAMETERS.iter().map(move |(field, parameter)| {
        let passwords = in_input(inputs, field);
        let value = if passwords.is_empty() {
            ParameterValue::Text(String::new())
        } else if passwords.iter().any(Password::is_kept)
            || prior.is_some_and(|prior| in_input(prior, field) == passwords)
        {
            ParameterValue::Previous
        } else if field.path == CATALOGS.path {
            let variables: BTreeMap<_, _> = passwords.iter().map(|one| (one.variable(), &one.value)).collect();
            ParameterValue::Secret(serde_json::json!(variables).to_string())
        } else {
            let pairs: Vec<_> = passwords.iter().map(|one| pair(&one.name, &one.value)).collect();
            ParameterValue::Secret(pairs.join(","))
        };
        ((*parameter).to_owned(), value)
    })
}

/// Returns whether a string is a Secrets Manager ARN.
#[must_use]
pub fn is_reference(text: &str) -> bool {
    text.starts_with("arn:") && text.contains(":secretsmanager:")
}

/// Returns the ARN in a secret reference, without the optional ECS-style suffix `:KEY:STAGE:VERSION`.
#[must_use]
pub fn secret_arn(reference: &str) -> &str {
    reference.match_indices(':').nth(6).map_or(reference, |(end, _)| &reference[..end])
}

#[cfg(test)]
mod tests {
    use super::{has_password, is_secret, secret_arn};

    #[test]
    fn passwords_are_found_by_name_and_by_form() {
        for (name, value, secret) in [
            ("mongodb.connection-url", "mongodb://ada:p%40ss@a:27017,b:27017/", true),
            ("connection-url", "jdbc:sqlserver://db;user=trino;Password=x", true),
            ("connection-url", "jdbc:postgresql://db:5432/crm?password=x", true),
            ("connection-url", "jdbc:oracle:thin:scott/a${b@db:1521/crm", true),
            ("connection-url", "jdbc:oracle:thin:@//db:1521/crm", false),
            ("azure.access-key", "x", true),
            ("gcs.json-key", "{}", true),
            ("bigquery.credentials-key", "x", true),
            ("fs.azure.account.key.lake.dfs.core.windows.net", "x", true),
            ("gcs.json-key-file-path", "/etc/key", false),
            ("connection-url", "jdbc:sqlserver://db:1433;user=ada@corp", false),
            ("connection-url", "jdbc:mysql://db:3306?user=ada@corp&password=", false),
            ("azure.access-key", "${ENV:KEY}", false),
        ] {
            assert_eq!(is_secret(name, value), secret, "{name}={value}");
        }
        assert!(!has_password("mongodb://${ENV:USER}:${ENV:WORD}@db") && has_password("mongodb://${ENV:USER}:x@db"));
    }

    #[test]
    fn the_key_of_a_json_secret_is_no_part_of_its_arn() {
        let arn = "arn:aws:secretsmanager:eu-central-1:123456789012:secret:rds!db-1-AbCdEf";
        assert_eq!((secret_arn(arn), secret_arn(&format!("{arn}:password::"))), (arn, arn));
    }
}
