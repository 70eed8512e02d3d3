//! Checks a file of groups. With one wrong line, Trino would fail every query or leave users out.

use starburst_schema::codes::input::CONTENT_NOT_READ;
use starburst_schema::fields::access::GROUPS_FILE;
use starburst_schema::fields::presto;
use starburst_schema::format::s3_parts;

use crate::cluster::inputs::groups_file::{doubt, in_folder, lines, members, mistake};
use crate::cluster::preflight::case::Case;
use crate::cluster::validate::Violations;
use crate::failure::{Message, Severity, Violation};
use crate::path::Path;
use crate::ports::{LocalEntry, Ports};
use crate::template::MAX_LIST_BYTES;
use crate::text::decode;
use crate::value::Value;

/// A file that a program wrote can have the same mistake in thousands of lines.
const MAX_NAMED_LINES: usize = 5;

/// Checks the content of the input.
pub fn rules(content: &[u8], found: &mut Violations) {
    if content.len() > MAX_LIST_BYTES {
        let message = Message::new(format!("the file has {} bytes, but the limit is {MAX_LIST_BYTES}", content.len()));
        return found.error(&CONTENT_NOT_READ, &GROUPS_FILE, message, form());
    }
    of_lines(content, found);
}

/// Checks the coordinators' own group file. Trino reads it directly, so it has no size limit.
pub fn of_folder(case: &Case<'_>, path: &Path, entries: &[LocalEntry], found: &mut Violations) {
    let is_of_coordinators = *path == Path::from(&presto::COORDINATOR_CONFIGURATION);
    let Some(file) = in_folder(entries).filter(|_| is_of_coordinators) else { return };
    let is_refused = case.changes(path) && !case.has_script();
    let mut own = Violations::default();
    of_lines(&file.content, &mut own);
    for one in own.into_found() {
        let severity = if is_refused { one.severity } else { Severity::Warning };
        let message = Message::new(format!("`{}`: ", file.name)).then(one.message);
        found.push(Violation { code: one.code, severity, path: path.clone(), message, instead: one.instead });
    }
}

fn form() -> Message {
    Message::new("use one GROUP:USER,USER per line")
}

/// Reports each kind of mistake once, with its lines.
fn of_lines(content: &[u8], found: &mut Violations) {
    if let Err(error) = std::str::from_utf8(content) {
        let line = 1 + content.iter().take(error.valid_up_to()).filter(|byte| **byte == b'\n').count();
        let message = Message::new(format!("line {line} is not UTF-8"));
        return found.error(&CONTENT_NOT_READ, &GROUPS_FILE, message, Message::new("save the file as UTF-8"));
    }
    let text = &*decode(content);
    let mistakes = by_kind(text, mistake);
    if mistakes.is_empty() && members(text).is_empty() {
        found.warn(&CONTENT_NOT_READ, &GROUPS_FILE, Message::new("the file puts no user into a group"), form());
    }
    mistakes.into_iter().for_each(|message| found.error(&CONTENT_NOT_READ, &GROUPS_FILE, message, form()));
    by_kind(text, doubt).into_iter().for_each(|message| found.warn(&CONTENT_NOT_READ, &GROUPS_FILE, message, form()));
}

/// Only warns about a file in S3, because it can change before the nodes read it.
pub async fn of_object(ports: Ports<'_>, uri: &Value, found: &mut Violations) {
    let Some((bucket, key)) = uri.as_text().and_then(s3_parts) else { return };
    if let Ok(Some(content)) = ports.objects.content(bucket, key, MAX_LIST_BYTES as u64).await {
        let mut own = Violations::default();
        rules(&content, &mut own);
        own.into_found().into_iter().for_each(|one| found.push(Violation { severity: Severity::Warning, ..one }));
    }
}

fn by_kind(text: &str, problem: fn(&str) -> Option<&'static str>) -> Vec<Message> {
    let mut kinds: Vec<(&str, Vec<usize>)> = Vec::new();
    for (number, why) in lines(text).filter_map(|(number, line)| Some((number, problem(line)?))) {
        match kinds.iter_mut().find(|(known, _)| *known == why) {
            Some((_, numbers)) => numbers.push(number),
            None => kinds.push((why, vec![number])),
        }
    }
    let message = |(why, numbers): (&str, Vec<usize>)| {
        let others = Vec::from_iter(numbers.iter().take(MAX_NAMED_LINES).skip(1).map(usize::to_string)).join(", ");
        let first = format!("line {} {why}", numbers.first().copied().unwrap_or_default());
        Message::new(match numbers.len() {
            1 => first,
            2..=MAX_NAMED_LINES => format!("{first}; also line {others}"),
            count => format!("{first}; also line {others}, and {} more", count - MAX_NAMED_LINES),
        })
    };
    kinds.into_iter().map(message).collect()
}
