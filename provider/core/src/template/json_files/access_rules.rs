//! Source: Trino 476, `FileBasedSystemAccessControlRules`, `AccessControlRules` and the classes of their sections.

use serde_json::Value;

use super::Mistake;
use super::shape::Shape::{self, Choice, ChoiceOrFlag, Flag, List, Object, Regex, Text};
use super::shape::{Key, items, optional, required};

pub static OF_SYSTEM: Shape = Object(&[&[
    optional(&["authorization"], &AUTHORIZATION),
    optional(&["catalog_session_properties"], &List(&Object(&[WHO, CATALOG, PROPERTY]))),
    optional(&["catalogs"], &List(&Object(&[WHO, CATALOG, CATALOG_ACCESS]))),
    optional(&["functions"], &List(&Object(&[WHO, CATALOG, SCHEMA, FUNCTION]))),
    optional(&["impersonation"], &List(&Object(&[IMPERSONATION]))),
    optional(&["principals"], &List(&Object(&[PRINCIPAL]))),
    optional(&["procedures"], &List(&Object(&[WHO, CATALOG, SCHEMA, PROCEDURE]))),
    optional(&["queries"], &List(&Object(&[WHO, QUERY]))),
    optional(&["schemas"], &List(&Object(&[WHO, CATALOG, SCHEMA, OWNER]))),
    optional(&["system_information"], &List(&Object(&[SYSTEM_INFORMATION]))),
    optional(&["system_session_properties"], &List(&Object(&[WHO, PROPERTY]))),
    optional(&["tables"], &List(&Object(&[WHO, CATALOG, SCHEMA, TABLE]))),
]]);

pub static OF_CATALOG: Shape = Object(&[&[
    optional(&["authorization"], &AUTHORIZATION),
    optional(&["functions"], &List(&Object(&[WHO, SCHEMA, FUNCTION]))),
    optional(&["procedures"], &List(&Object(&[WHO, SCHEMA, PROCEDURE]))),
    optional(&["schemas"], &List(&Object(&[WHO, SCHEMA, OWNER]))),
    optional(&["session_properties", "sessionProperties"], &List(&Object(&[WHO, PROPERTY]))),
    optional(&["tables"], &List(&Object(&[WHO, SCHEMA, TABLE]))),
]]);

const WHO: &[Key] = &[optional(&["user"], &Regex), optional(&["role"], &Regex), optional(&["group"], &Regex)];
const CATALOG: &[Key] = &[optional(&["catalog"], &Regex)];
const SCHEMA: &[Key] = &[optional(&["schema"], &Regex)];
const OWNER: &[Key] = &[optional(&["owner"], &Flag)];
const PROPERTY: &[Key] = &[optional(&["allow"], &Flag), optional(&["property"], &Regex)];
const CATALOG_ACCESS: &[Key] = &[required(&["allow"], &ChoiceOrFlag(&["all", "read-only", "none", "owner"]))];
const ENVIRONMENT: Shape = Object(&[&[optional(&["user"], &Text)]]);

const TABLE: &[Key] = &[
    required(&["privileges"], &List(&Choice(&["SELECT", "INSERT", "DELETE", "UPDATE", "OWNERSHIP", "GRANT_SELECT"]))),
    optional(&["table"], &Regex),
    optional(&["filter"], &Text),
    optional(&["filter_environment"], &ENVIRONMENT),
    optional(&["columns"], &List(&Object(&[COLUMN]))),
];
const COLUMN: &[Key] = &[
    required(&["name"], &Text),
    optional(&["allow"], &Flag),
    optional(&["mask"], &Text),
    optional(&["mask_environment"], &ENVIRONMENT),
];
const FUNCTION: &[Key] = &[
    required(&["privileges"], &List(&Choice(&["EXECUTE", "GRANT_EXECUTE", "OWNERSHIP"]))),
    optional(&["function"], &Regex),
];
const PROCEDURE: &[Key] =
    &[required(&["privileges"], &List(&Choice(&["EXECUTE", "GRANT_EXECUTE"]))), optional(&["procedure"], &Regex)];
const QUERY: &[Key] =
    &[required(&["allow"], &List(&Choice(&["execute", "view", "kill"]))), optional(&["queryOwner"], &Regex)];
const SYSTEM_INFORMATION: &[Key] = &[
    required(&["allow"], &List(&Choice(&["read", "write"]))),
    optional(&["user"], &Regex),
    optional(&["role"], &Regex),
];
const IMPERSONATION: &[Key] = &[
    optional(&["original_user", "originalUser"], &Regex),
    optional(&["original_role"], &Regex),
    required(&["new_user", "newUser"], &Regex),
    optional(&["allow"], &Flag),
];
const PRINCIPAL: &[Key] = &[
    required(&["principal"], &Regex),
    optional(&["user"], &Regex),
    optional(&["principal_to_user"], &Text),
    optional(&["allow"], &Flag),
];
const AUTHORIZATION: Shape = List(&Object(&[&[
    optional(&["original_user", "originalUser"], &Regex),
    optional(&["original_group", "originalGroup"], &Regex),
    optional(&["original_role", "originalRole"], &Regex),
    optional(&["new_user", "newUser"], &Regex),
    optional(&["new_role", "newRole"], &Regex),
    optional(&["allow"], &Flag),
]]));

/// Checks the keys that depend on each other, in a file with the right types.
pub fn check_relations(file: &Value, found: &mut Vec<Mistake>) {
    for (place, rule) in items(file, "authorization", "") {
        if ["new_user", "newUser", "new_role", "newRole"].iter().all(|key| rule[key].is_null() || rule[key] == "") {
            found.push(Mistake::new(&place, "lacks `new_user` or `new_role`", ""));
        }
    }
    for (place, rule) in items(file, "queries", "") {
        let mut modes = rule["allow"].as_array().into_iter().flatten().filter_map(Value::as_str);
        if !rule["queryOwner"].is_null() && modes.any(|mode| mode.eq_ignore_ascii_case("execute")) {
            found.push(Mistake::new(
                &place,
                "allows `execute` with a `queryOwner`",
                "give `execute` a rule of its own",
            ));
        }
    }
}
