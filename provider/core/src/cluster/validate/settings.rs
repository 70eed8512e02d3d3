//! Normalizes and validates the provider settings for both clients, with the same per-value checks as inputs.

use starburst_schema::codes::input::SETTINGS_DO_NOT_FIT;
use starburst_schema::naming::snake_case;
use starburst_schema::{Field, Kind, PROVIDER_CONFIG};

use super::shape;
use super::violations::Violations;
use crate::cluster::inputs::{marks, passwords};
use crate::failure::{Message, Violation};
use crate::path::Path;
use crate::value::Value;

/// Keys that the Pulumi engine adds to the settings. They are returned unchanged.
pub const PULUMI_ENGINE_KEYS: [&str; 2] = ["version", "pluginDownloadURL"];

/// Returns the normalized settings and all violations. Unknown values are not violations.
#[must_use]
pub fn normal_form(given: &Value) -> (Value, Vec<Violation>) {
    let mut found = Violations::default();
    let mut written = decode_json("", given);
    let engines = PULUMI_ENGINE_KEYS.map(Path::field);
    engines.iter().for_each(|path| written.put(path, Value::Null));
    let rows: Vec<&Field> = PROVIDER_CONFIG.iter().collect();
    let mut settings = shape::normalize_fields(&rows, "setting", &written, &mut found);
    check_combinations(&settings, &mut found);
    let mut secrets = Vec::new();
    marks::walk(&settings, &Path::root(), &mut |path, text| {
        if marks::is_marked(&written, path) || passwords::has_password(&text) {
            secrets.push(text);
        }
    });
    engines.iter().for_each(|path| settings.put(path, given.at(path).clone()));
    (settings, marks::without_own_values(&written, marks::without(&secrets, found.into_found())))
}

/// Decodes JSON strings in a setting or section. Generated SDKs and Pulumi stack configuration send all non-string
/// values that way.
fn decode_json(name: &str, value: &Value) -> Value {
    let row = PROVIDER_CONFIG.iter().find(|row| row.path == name);
    match value {
        Value::Secret(inner) => decode_json(name, inner).secret(),
        // In most languages, an unset variable arrives as an empty string.
        Value::Text(text) if text.trim().is_empty() => Value::Null,
        Value::Text(text) if !row.is_some_and(|row| matches!(row.kind, Kind::Text)) => {
            match serde_json::from_str::<serde_json::Value>(text) {
                Ok(json) if !json.is_string() && !json.is_null() => decode_json(name, &Value::from(&json)),
                _ => value.clone(),
            }
        }
        Value::Map(map) if row.is_none() => {
            let below = |key: &str| if name.is_empty() { key.to_owned() } else { format!("{name}.{key}") };
            // The Python SDK sends a dict of settings with its own spelling of the keys.
            let own = PROVIDER_CONFIG.iter().filter_map(|row| row.path.strip_prefix(name)?.strip_prefix('.'));
            let entries = map.iter().map(|(key, value)| {
                let respelled = own.clone().find(|own| snake_case(own) == *key && !map.contains_key(*own));
                let key = respelled.unwrap_or(key);
                (key.to_owned(), decode_json(&below(key), value))
            });
            Value::Map(entries.filter(|(_, value)| !value.is_null()).collect())
        }
        _ => value.clone(),
    }
}

/// Checks dependencies and conflicts between settings. An unknown value counts as set, since it may turn out to be.
fn check_combinations(settings: &Value, found: &mut Violations) {
    let given = |name: &str| !settings.at(&Path::field(name)).is_null();
    let mut refuse = |name: &str, why: Message, instead: &str| {
        found.error_at(&SETTINGS_DO_NOT_FIT, Path::field(name), why, Message::new(instead));
    };
    for (one, needed) in [
        ("accessKey", "secretKey"),
        ("secretKey", "accessKey"),
        ("token", "accessKey"),
        ("assumeRole.sessionName", "assumeRole.roleArn"),
        ("assumeRole.externalId", "assumeRole.roleArn"),
        ("assumeRole.durationSeconds", "assumeRole.roleArn"),
        ("webIdentity.tokenFile", "webIdentity.roleArn"),
        ("webIdentity.sessionName", "webIdentity.roleArn"),
    ] {
        if given(one) && !given(needed) {
            let why = Message::new("this does nothing without ").path(&Path::field(needed));
            refuse(one, why, "set both, or remove this setting");
        }
    }
    if given("allowedAccountIds") && given("forbiddenAccountIds") {
        let why = Message::new("this conflicts with ").path(&Path::field("allowedAccountIds"));
        refuse("forbiddenAccountIds", why, "keep one of the two");
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use crate::failure::Client;
    use crate::path::Casing;

    use super::*;

    fn first(wanted: fn(&Kind) -> bool) -> Option<&'static Field> {
        PROVIDER_CONFIG.iter().find(|setting| wanted(&setting.kind) && !setting.path.contains('.'))
    }

    fn inputs(key: &str, value: Value) -> Value {
        Value::Map(BTreeMap::from([(key.to_owned(), value)]))
    }

    #[test]
    fn a_list_may_come_as_json_in_a_text() {
        let setting = first(|kind| matches!(kind, Kind::List | Kind::Set)).expect("a setting that is a list");
        let (text, wrong) = normal_form(&inputs(setting.path, Value::text(r#"["b", "a"]"#)));
        assert_eq!(wrong, []);
        let (typed, _) = normal_form(&inputs(setting.path, Value::List(vec![Value::text("b"), Value::text("a")])));
        assert_eq!(text, typed);
    }

    #[test]
    fn number_accepts_only_numeric_strings() {
        let setting = first(|kind| matches!(kind, Kind::Integer)).expect("a setting that is a number");
        let (settings, wrong) = normal_form(&inputs(setting.path, Value::text("7")));
        assert_eq!(
            (settings.as_map().and_then(|map| map.get(setting.path)), wrong),
            (Some(&Value::Number(7.0)), vec![])
        );
        let (_, wrong) = normal_form(&inputs(setting.path, Value::text("seven")));
        assert_eq!(wrong.len(), 1);
    }

    #[test]
    fn reports_all_violations_and_keeps_engine_keys() {
        let given =
            Value::from(&serde_json::json!({"nonsense": "1", "folly": "2", "version": "1.0.0", "__internal": {}}));
        let (settings, wrong) = normal_form(&given);
        assert_eq!(wrong.len(), 2);
        let settings = settings.as_map().cloned().unwrap_or_default();
        assert_eq!(settings.get("version"), Some(&Value::text("1.0.0")));
        assert!(!settings.contains_key("__internal"));
    }

    #[test]
    fn unknown_setting_lists_its_siblings() {
        let nested = PROVIDER_CONFIG.iter().find_map(|setting| setting.path.split_once('.'));
        let (object, known) = nested.expect("an object of settings");
        let first_message = |given| normal_form(&Value::from(&given)).1[0].render(Client::Pulumi);
        let text = first_message(serde_json::json!({ object: { "nonsense": 1 } }));
        assert!(text.contains(known) && !text.contains("region"), "{text}");
        assert!(first_message(serde_json::json!({ "nonsense": 1 })).contains("region"));
    }

    fn reported(given: serde_json::Value) -> Vec<(String, String)> {
        let (_, wrong) = normal_form(&Value::from(&given));
        let of = |wrong: Violation| (wrong.path.render(Casing::Camel), wrong.message.render(Client::Pulumi));
        wrong.into_iter().map(of).collect()
    }

    #[test]
    fn invalid_values_are_reported_by_path() {
        let reported = reported(serde_json::json!({
            "region": "Frankfurt",
            "maxRetries": 26,
            "allowedAccountIds": "[\"123456789012\", \"12\"]",
            "assumeRole": { "roleArn": "arn:aws:iam::123456789012:role/deploy", "durationSeconds": "60" },
            "endpoints": { "lambda": "http://127.0.0.1:1", "ec2": "127.0.0.1" },
            "defaultTags": { "aws:x": "1", "team": "a\nb" },
            "profile": "a\u{1b}[2J",
        }));
        let paths: Vec<&str> = reported.iter().map(|(path, _)| path.as_str()).collect();
        assert_eq!(
            paths,
            [
                "allowedAccountIds[1]",
                "assumeRole.durationSeconds",
                "defaultTags[\"aws:x\"]",
                "defaultTags.team",
                "endpoints.ec2",
                "endpoints.lambda",
                "maxRetries",
                "profile",
                "region",
            ]
        );
        assert!(reported.iter().all(|(_, why)| why.contains(" must ")), "{reported:?}");
    }

    #[test]
    fn invalid_settings_get_codes_and_hints() {
        let (_, wrong) = normal_form(&Value::from(&serde_json::json!({ "maxRetries": 26, "regoin": "eu-west-1" })));
        let hints: Vec<_> = wrong.iter().map(|one| (one.code.number, one.instead.render(Client::Pulumi))).collect();
        assert_eq!(hints, [(1005, "the nearest allowed number is 25".to_owned()), (1003, "use region".to_owned())]);
    }

    #[test]
    fn no_message_repeats_a_secret() {
        for (name, value) in [
            ("httpProxy", Value::text("canary-value")),
            ("endpointUrl", Value::text("canary-value".repeat(9)).secret()),
            ("endpointUrl", Value::text("ftp://user:canary-value@host")),
            ("assumeRole", Value::text(r#"{"roleArn":"canary-value"}"#).secret()),
        ] {
            let (_, wrong) = normal_form(&inputs(name, value));
            assert!(wrong.len() == 1 && !wrong[0].render(Client::Pulumi).contains("canary"), "{name}: {wrong:?}");
        }
    }

    #[test]
    fn empty_values_do_not_disable_guards() {
        for given in [
            serde_json::json!({ "allowedAccountIds": [""] }),
            serde_json::json!({ "allowedAccountIds": ["\u{feff}"] }),
            serde_json::json!({ "allowedAccountIds": "null" }),
            serde_json::json!({ "forbiddenAccountIds": [null] }),
            serde_json::json!({ "assumeRole": "null" }),
            serde_json::json!({ "endpoints": { "cloudformation": null } }),
        ] {
            assert_eq!(reported(given.clone()).len(), 1, "{given}");
        }
        let kept =
            Value::from(&serde_json::json!({ "sharedCredentialsFiles": [""], "ignoreTags": { "keyPrefixes": [""] } }));
        assert_eq!(normal_form(&kept), (kept, Vec::new()));
    }

    #[test]
    fn drops_empty_values_and_stringifies_numbers() {
        let given = serde_json::json!({
            "assumeRole": { "roleArn": "" }, "profile": "", "token": " ", "region": "EU-Central-1",
            "allowedAccountIds": [12_345_678_901_u64, "123456789012"], "defaultTags": { "cost": 4200, "live": true },
        });
        let (settings, wrong) = normal_form(&Value::from(&given));
        assert_eq!(wrong, []);
        let normal = serde_json::json!({
            "region": "eu-central-1", "allowedAccountIds": ["012345678901", "123456789012"],
            "defaultTags": { "cost": "4200", "live": "true" },
        });
        assert_eq!(settings, Value::from(&normal));
    }

    #[test]
    fn reports_dependent_and_conflicting_settings_together() {
        let paths: Vec<String> = reported(serde_json::json!({
            "secretKey": "s",
            "token": "t",
            "allowedAccountIds": ["123456789012"],
            "forbiddenAccountIds": ["210987654321"],
            "assumeRole": { "externalId": "four" },
            "webIdentity": { "tokenFile": "token" },
        }))
        .into_iter()
        .map(|(path, _)| path)
        .collect();
        let expected = ["secretKey", "token", "assumeRole.externalId", "webIdentity.tokenFile", "forbiddenAccountIds"];
        assert_eq!(paths, expected);
        let right = serde_json::json!({
            "accessKey": "a", "secretKey": "s", "token": "t", "forbiddenAccountIds": ["210987654321"],
            "assumeRole": { "roleArn": "arn:aws:iam::123456789012:role/deploy", "externalId": "four" },
        });
        assert_eq!(reported(right), []);
    }

    #[test]
    fn a_setting_that_is_unknown_counts_as_given() {
        let settings = Value::Map(BTreeMap::from([
            ("accessKey".to_owned(), Value::Unknown),
            ("secretKey".to_owned(), Value::text("s").secret()),
        ]));
        assert_eq!(normal_form(&settings).1, []);
    }

    #[test]
    fn python_dicts_may_use_snake_case() {
        let of = |key: &str| normal_form(&inputs("ignoreTags", Value::text(format!(r#"{{"{key}": ["x:"]}}"#))));
        assert_eq!(of("key_prefixes"), (of("keyPrefixes").0, Vec::new()));
    }

    #[test]
    fn an_unknown_value_is_no_violation() {
        for setting in PROVIDER_CONFIG.iter().filter(|setting| !setting.path.contains('.')) {
            let (settings, wrong) = normal_form(&inputs(setting.path, Value::Unknown));
            let of_its_value =
                wrong.iter().filter(|wrong| !wrong.message.render(Client::Pulumi).contains("does nothing without"));
            assert_eq!(of_its_value.count(), 0, "{}", setting.path);
            assert!(settings.has_unknown(), "{}", setting.path);
        }
    }
}
