//! Checks the JSON files of a configuration folder, and the file of `presto.accessControl.rules`.

use std::collections::BTreeMap;

use serde_json::Value;
use starburst_schema::Code;
use starburst_schema::codes::input::{CONTENT_NOT_READ, RULES_UNREADABLE};
use starburst_schema::fields::{access, presto};

use super::server_config::{effective_settings, has_own_image, settings_in};
use crate::cluster::inputs::local_files::named_file;
use crate::cluster::preflight::case::Case;
use crate::cluster::preflight::folders::is_catalog;
use crate::cluster::validate::Violations;
use crate::failure::{Message, Violation};
use crate::path::Path;
use crate::ports::LocalEntry;
use crate::template::json_files::{JsonFile, RELEASE};

/// Maximum size of the rules file, about five thousand rules. Trino parses the file every two seconds.
const MAX_RULES_BYTES: usize = 1 << 20;

/// How Trino reads a file.
struct Use {
    kind: JsonFile,
    /// The JSON pointer to the part that it reads.
    pointer: String,
    /// Whether nothing can correct the file before Trino reads it.
    is_certain: bool,
}

pub fn of_folder(case: &Case<'_>, path: &Path, entries: &[LocalEntry], found: &mut Violations) {
    let mut uses = uses(case, path, entries, found);
    for entry in entries {
        let used = uses.remove(entry.name.as_str());
        if used.is_some() || entry.name.ends_with(".json") {
            let file = File { case, path, code: &CONTENT_NOT_READ, subject: format!("`{}`", entry.name) };
            file.check(entry, used, found);
        }
    }
}

/// Coordinators check the rules again with Trino's own parser.
pub fn of_rules(case: &Case<'_>, entry: &LocalEntry, found: &mut Violations) {
    if entry.content.len() > MAX_RULES_BYTES {
        let message = format!("the file has {} bytes, but the limit is {MAX_RULES_BYTES}", entry.content.len());
        found.error(&RULES_UNREADABLE, &access::RULES, Message::new(message), Message::new("use groups and patterns"));
        return;
    }
    let file = File { case, path: &Path::from(&access::RULES), code: &RULES_UNREADABLE, subject: "the file".into() };
    file.check(entry, Some(Use { kind: JsonFile::SystemRules, pointer: String::new(), is_certain: true }), found);
}

/// Returns the files that a folder's properties make Trino read at its start, by name. Reports a plugin that needs such
/// a file and names none.
fn uses<'a>(case: &Case<'_>, path: &Path, entries: &'a [LocalEntry], found: &mut Violations) -> BTreeMap<&'a str, Use> {
    let is_certain = case.inputs.is_absent(&presto::PACKAGE_URI) && !case.has_script() && !has_own_image(case);
    let listed = effective_settings(entries).get("access-control.config-files").map(str::to_owned);
    let of_system = listed.as_deref().unwrap_or("etc/access-control.properties").split(',');
    let of_system = Vec::from_iter(of_system.filter_map(|name| named_file(entries, name.trim())));
    let is_coordinator = *path == Path::from(&presto::COORDINATOR_CONFIGURATION);
    let mut uses = BTreeMap::new();
    for entry in entries.iter().filter(|_| case.release().is_some()) {
        let (kind, switch, property) = match entry.name.as_str() {
            name if is_catalog(name) => (JsonFile::CatalogRules, ".security", "security.config-file"),
            _ if !is_coordinator => continue,
            "etc/resource-groups.properties" => {
                (JsonFile::ResourceGroups, ".configuration-manager", "resource-groups.config-file")
            }
            "etc/session-property-config.properties" => {
                (JsonFile::SessionProperties, ".configuration-manager", "session-property-manager.config-file")
            }
            name if of_system.iter().any(|one| one.name == name) => {
                (JsonFile::SystemRules, "access-control.name", "security.config-file")
            }
            _ => continue,
        };
        let properties = settings_in(std::slice::from_ref(entry), &entry.name);
        if let Some(name) = properties.get(property) {
            let pointer = properties.get("security.json-pointer").unwrap_or_default().trim().to_owned();
            uses.extend(
                named_file(entries, name.trim()).map(|file| (file.name.as_str(), Use { kind, pointer, is_certain })),
            );
        } else if properties
            .pairs()
            .any(|(name, value)| name.ends_with(switch) && value.trim().eq_ignore_ascii_case("file"))
        {
            let make = if is_certain { Violation::error } else { Violation::warning };
            let message =
                Message::new(format!("`{}` lacks {property}, without which Trino does not start", entry.name));
            found.push(make(&CONTENT_NOT_READ, path.clone(), message, Message::new("set it to the JSON file")));
        }
    }
    uses
}

struct File<'a> {
    case: &'a Case<'a>,
    path: &'a Path,
    code: &'static Code,
    /// The file's name in messages.
    subject: String,
}

impl File<'_> {
    fn check(&self, entry: &LocalEntry, used: Option<Use>, found: &mut Violations) {
        let mut report = |is_refused: bool, problem: String, instead: &str| {
            let make = if is_refused { Violation::error } else { Violation::warning };
            found.push(make(self.code, self.path.clone(), Message::new(problem), Message::new(instead)));
        };
        let content: Value = match serde_json::from_slice(&entry.content) {
            Ok(content) => content,
            Err(error) => {
                let problem = format!("{} is not valid JSON: {error}", self.subject);
                return report(used.is_some_and(|used| used.is_certain), problem, syntax_hint(entry, &error));
            }
        };
        let Some(Use { kind, pointer, is_certain }) = used else { return };
        let Some(content) = content.pointer(&pointer) else {
            return report(is_certain, format!("{} has nothing at its security.json-pointer", self.subject), "");
        };
        let release = self.case.release().unwrap_or(RELEASE);
        for mistake in kind.mistakes(content) {
            let is_refused = is_certain && (release == RELEASE || release > RELEASE && !mistake.may_be_newer);
            let verb = if is_refused { "refuses" } else { "may refuse" };
            report(is_refused, format!("Trino {verb} {}: {}", self.subject, mistake.problem), &mistake.instead);
        }
    }
}

/// Names what editors, web pages and other languages leave in a file.
fn syntax_hint(entry: &LocalEntry, error: &serde_json::Error) -> &'static str {
    let text = entry.text();
    let line = text.lines().nth(error.line().saturating_sub(1)).unwrap_or_default();
    match line.get(error.column().saturating_sub(1)..).and_then(|rest| rest.chars().next()) {
        Some('/' | '#') => "remove the comment",
        Some('\'') => "use double quotation marks",
        Some('\u{a0}') => "replace the non-breaking space with a normal one",
        _ if line.contains(['“', '”', '„']) => "replace its typographic quotation marks with straight ones",
        _ if line.contains(char::REPLACEMENT_CHARACTER) => "save it as UTF-8",
        _ => "correct it",
    }
}
