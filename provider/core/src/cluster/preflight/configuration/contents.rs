//! Checks local files for content that fails on nodes: invalid bash, and sizes or names that Trino does not accept.
//! Source: Trino documentation, properties reference, data size and catalog properties.

use starburst_schema::codes::input::CONTENT_NOT_READ;

use super::server_config::{CONFIG, effective_settings};
use crate::cluster::inputs::properties::{Entry, entries};
use crate::cluster::validate::Violations;
use crate::failure::{Message, Violation};
use crate::nearest::is_one_typo;
use crate::path::Path;
use crate::ports::{LocalEntry, Ports};
use crate::text::decode;

/// Size units that Trino accepts only with a trailing `B`. A bare `m` means minutes.
const UNITS: &str = "KMGTPkgtp";
/// The files in `etc` that the engines read by their name.
const READ_BY_NAME: [&str; 11] = [
    "access-control.properties",
    "config.properties",
    "event-listener.properties",
    "exchange-manager.properties",
    "group-provider.properties",
    "jvm.config",
    "log.properties",
    "node.properties",
    "password-authenticator.properties",
    "resource-groups.properties",
    "session-property-config.properties",
];

/// Checks the encoding and syntax of a script that nodes run.
pub async fn script(ports: Ports<'_>, path: &Path, content: &[u8], found: &mut Violations) {
    let text = decode(content);
    if let Some(line) = first_line(&text, |line| line.contains(char::REPLACEMENT_CHARACTER)) {
        let message = Message::new(format!("line {line} of the script is not UTF-8, which nodes expect"));
        found.warn_at(&CONTENT_NOT_READ, path.clone(), message, Message::new("save the script as UTF-8"));
    }
    // After a quote or `#`, a non-breaking space may be intentional.
    let is_code = |line: &str| line.split(['"', '\'', '#']).next().is_some_and(|code| code.contains('\u{a0}'));
    if let Some(line) = first_line(&text, is_code) {
        let message = Message::new(format!("line {line} has a non-breaking space, which bash reads as a letter"));
        found.error_at(&CONTENT_NOT_READ, path.clone(), message, Message::new("use a normal space"));
    }
    if let Some(syntax_error) = ports.files.script_syntax_error(content).await {
        let message = Message::new(format!("bash cannot read the script: {}", without_words(&syntax_error)));
        found.error_at(&CONTENT_NOT_READ, path.clone(), message, Message::default());
    }
}

/// Scripts can contain passwords, so only a keyword or a symbol stays in what bash quotes.
fn without_words(error: &str) -> String {
    const KEYWORDS: [&str; 9] = ["do", "done", "elif", "else", "esac", "fi", "in", "newline", "then"];
    let Some((start, rest)) = error.split_once('`') else { return error.to_owned() };
    let quoted = rest.rsplit_once('\'').map_or(rest, |(quoted, _)| quoted);
    if quoted.len() <= 2 || KEYWORDS.contains(&quoted) { error.to_owned() } else { format!("{start}`…'") }
}

/// Returns the 1-based number of the first matching line.
fn first_line(text: &str, is_one: impl Fn(&str) -> bool) -> Option<usize> {
    text.lines().position(is_one).map(|at| at + 1)
}

/// Applies the rules of a configuration folder.
pub fn folder(path: &Path, entries: &[LocalEntry], found: &mut Violations) {
    for entry in entries {
        if entry.name.starts_with("etc/catalog/") && !entry.name.ends_with(".properties") {
            let message = Message::new(format!("Trino does not read `{}`: catalogs end in `.properties`", entry.name));
            found.warn_at(&CONTENT_NOT_READ, path.clone(), message, Message::new("rename or remove the file"));
        }
        if let Some(meant) = meant_name(&entry.name).filter(|meant| !is_intended(entry, meant, entries)) {
            let message = Message::new(format!("the engine does not read `{}`", entry.name));
            found.warn_at(&CONTENT_NOT_READ, path.clone(), message, Message::new(format!("rename it to `{meant}`")));
        }
        if entry.name.ends_with(".properties") {
            lines(path, entry, found);
        }
        if entry.name == CONFIG {
            sizes(path, entry, found);
        }
    }
}

/// Returns the name that the engine reads, if a file's name differs from it by its case, a typo or an added `.txt`.
fn meant_name(name: &str) -> Option<String> {
    let below = name.strip_prefix("etc/")?;
    let meant = match below.split_once('/') {
        Some((folder, file)) => is_one_typo(folder, "catalog").then(|| format!("catalog/{file}"))?,
        None => {
            let plain = below.to_lowercase();
            (*READ_BY_NAME.iter().find(|known| is_one_typo(plain.trim_end_matches(".txt"), known))?).to_owned()
        }
    };
    (meant != below).then(|| format!("etc/{meant}"))
}

/// Returns whether a property names the file, or its folder. Such files often resemble those that the engine reads.
fn is_intended(file: &LocalEntry, meant: &str, all: &[LocalEntry]) -> bool {
    let name = file.name.split('/').nth(1).unwrap_or_default();
    effective_settings(all).pairs().any(|(_, value)| value.contains(&format!("etc/{name}")))
        || meant.starts_with("etc/catalog/") && !meant.ends_with(".properties")
}

/// Warns of lines that Trino reads in a surprising way: Java decodes non-UTF-8 bytes as ISO-8859-1, whatever their
/// code page, and treats quotation marks as part of the value.
fn lines(path: &Path, entry: &LocalEntry, found: &mut Violations) {
    let text = entry.text();
    let is_read = |line: &str| !line.trim_start().starts_with(['#', '!']);
    let mut warn = |line: Option<usize>, why: &str, instead: &str| {
        if let Some(line) = line {
            let message = Message::new(format!("line {line} of `{}` {why}", entry.name));
            found.warn_at(&CONTENT_NOT_READ, path.clone(), message, Message::new(instead));
        }
    };
    let is_other = |line: &str| is_read(line) && line.contains(char::REPLACEMENT_CHARACTER);
    warn(first_line(&text, is_other), "is not UTF-8, and Trino reads it as ISO-8859-1", "save the file as UTF-8");
    let is_quoted = |line: &str| {
        let value = line.split_once('=').map(|(_, value)| value.trim()).unwrap_or_default();
        is_read(line) && is_in_quotes(value)
    };
    let why = "has a value in quotation marks, which Trino treats as part of the value";
    warn(first_line(&text, is_quoted), why, "remove the quotation marks");
    let commented = entries(&text).flatten().find(|property| property.value.contains(" # "));
    let why = "has a comment after the value, which Trino treats as part of the value";
    warn(commented.map(|property| property.line), why, "move the comment to a line of its own");
    // The reason can quote a part of a secret.
    if let Some((line, _)) = entries(&text).find_map(Result::err) {
        let message = format!("line {line} of `{}` has no name, or a \\u that Java cannot read", entry.name);
        let instead = Message::new("write NAME=VALUE, and each backslash twice");
        // The engine always reads this file, and does not start then.
        let make = if entry.name == CONFIG { Violation::error } else { Violation::warning };
        found.push(make(&CONTENT_NOT_READ, path.clone(), Message::new(message), instead));
    }
}

/// Returns whether a value is in quotation marks, straight or typographic.
pub fn is_in_quotes(value: &str) -> bool {
    const MARKS: [char; 10] = ['"', '\'', '“', '”', '„', '‘', '’', '‚', '«', '»'];
    // The properties of a local folder arrive with Java's escapes.
    let value = MARKS
        .iter()
        .fold(value.to_lowercase(), |text, mark| text.replace(&format!("\\u{:04x}", u32::from(*mark)), "'"));
    value.strip_prefix(MARKS).is_some_and(|rest| rest.ends_with(MARKS))
}

/// Returns whether a value is a size without its `B`, such as `4G`.
pub fn lacks_size_unit(value: &str) -> bool {
    value.trim().strip_suffix(|unit| UNITS.contains(unit)).is_some_and(|number| number.parse::<f64>().is_ok())
}

/// Unlike the check of a property's type, this holds for every release and package.
fn sizes(path: &Path, entry: &LocalEntry, found: &mut Violations) {
    for Entry { line, name, value } in entries(&entry.text()).flatten() {
        let value = value.trim();
        if lacks_size_unit(value) {
            let message = format!("line {line} of `{CONFIG}` gives `{name}` the size {value}, but Trino needs a unit");
            let instead = format!("use {value}B");
            found.error_at(&CONTENT_NOT_READ, path.clone(), Message::new(message), Message::new(instead));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn messages(name: &str, content: impl Into<Vec<u8>>) -> Vec<String> {
        let entry = LocalEntry { name: name.to_owned(), content: content.into() };
        let mut found = Violations::default();
        folder(&Path::field("presto.coordinatorConfiguration"), &[entry], &mut found);
        found.into_sorted().iter().map(|found| found.render(crate::failure::Client::Pulumi)).collect()
    }

    #[test]
    fn reports_bad_size_unit_and_catalog_extension() {
        let sizes = "# query.max-memory=1G\nquery.max-memory=3G\nquery.max-run-time=5m\nshutdown.grace-period=2h\n";
        let reported = messages("etc/config.properties", sizes);
        assert!(matches!(&reported[..], [one] if one.contains("line 2") && one.contains("3GB")), "{reported:?}");
        assert_eq!(messages("etc/catalog/sales.propertes", "").len(), 1);
        assert_eq!(messages("etc/catalog/sales.properties", "size=3G"), Vec::<String>::new());
    }

    #[test]
    fn reports_non_utf8_properties_with_line() {
        let messages = |content: &[u8]| messages("etc/catalog/sales.properties", content);
        let reported = messages(b"# f\xfcr alle\nconnection-user=m\xfcller\n");
        assert!(matches!(&reported[..], [one] if one.contains("line 2") && one.contains("ISO-8859-1")), "{reported:?}");
        assert_eq!(messages(b"connector.name=\"hive\"\n").len(), 1);
        assert_eq!(messages(b"# f\xfcr alle\nconnection-user=m\\u00fcller\n"), Vec::<String>::new());
    }
}
