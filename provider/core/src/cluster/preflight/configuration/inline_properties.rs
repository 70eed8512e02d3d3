//! Checks `presto.properties` and the properties of each role with the rules for a folder's `config.properties`.

use starburst_schema::Field;
use starburst_schema::codes::input::SET_TWICE;
use starburst_schema::fields::presto::{COORDINATOR_CONFIGURATION, WORKER_CONFIGURATION};
use starburst_schema::fields::settings::{COORDINATOR_PROPERTIES, PROPERTIES, WORKER_PROPERTIES};

use super::server_config::{CONFIG, effective_settings};
use super::{access, contents, forbidden, ignored_lines, node_paths, presto_settings, removed};
use crate::cluster::preflight::case::Case;
use crate::cluster::validate::{SET_BY_LIMITS, Violations};
use crate::failure::{Message, Violation};
use crate::path::Path;
use crate::ports::LocalEntry;

/// Each input, and the folder whose rules apply to it.
static INPUTS: [(&Field, &Field); 3] = [
    (&PROPERTIES, &COORDINATOR_CONFIGURATION),
    (&COORDINATOR_PROPERTIES, &COORDINATOR_CONFIGURATION),
    (&WORKER_PROPERTIES, &WORKER_CONFIGURATION),
];

/// Reports the most severe problem of each property at its own path.
pub fn rules(case: &Case<'_>, found: &mut Violations) {
    for (field, folder) in INPUTS {
        let folder = Path::from(folder);
        for (name, value) in case.inputs.written(field).as_map().into_iter().flatten() {
            // As nodes write it.
            let line = format!("{name}={}", value.as_text().unwrap_or_default().replace('\\', "\\\\"));
            let (entries, mut own) =
                ([LocalEntry { name: CONFIG.to_owned(), content: line.into_bytes() }], Violations::default());
            forbidden::rules(&folder, case, &entries, &mut own);
            access::folder(&folder, case.inputs, &entries, &mut own);
            ignored_lines::rules(case, &folder, &entries, &[], &mut own);
            removed::of_folder(case, &Path::from(field), &entries, &mut own);
            presto_settings::of_folder(case, &folder, &entries, &mut own);
            contents::folder(&folder, &entries, &mut own);
            conflicts(case, &folder, name, &mut own);
            node_paths::of_input(case, &folder, (name, value.as_text().unwrap_or_default()), &mut own);
            let problems =
                own.into_found().into_iter().filter(|one| one.path == folder || one.path == Path::from(field));
            if let Some(problem) = problems.min_by_key(|one| one.severity) {
                found.push(Violation { path: Path::from(field).key(name), ..problem });
            }
        }
    }
}

/// Finds lines and files of a folder that an input sets too.
pub fn of_folder(case: &Case<'_>, path: &Path, entries: &[LocalEntry], found: &mut Violations) {
    let inputs = INPUTS.iter().filter(|(field, folder)| Path::from(*folder) == *path || field.path == PROPERTIES.path);
    for entry in entries {
        conflicts(case, path, &entry.name, found);
    }
    for (name, _) in effective_settings(entries).pairs() {
        conflicts(case, path, name, found);
        if let Some((field, _)) =
            inputs.clone().find(|(field, _)| !case.inputs.at(&Path::from(*field).key(name)).is_null())
        {
            set_twice(path, field, name, found);
        }
    }
}

fn conflicts(case: &Case<'_>, path: &Path, name: &str, found: &mut Violations) {
    let limit = SET_BY_LIMITS.iter().find(|(field, own)| *own == name && case.inputs.is_written(field));
    if let Some((field, _)) = limit.filter(|_| *path == Path::from(&COORDINATOR_CONFIGURATION)) {
        set_twice(path, field, name, found);
    }
}

fn set_twice(path: &Path, field: &Field, name: &str, found: &mut Violations) {
    let message = Message::of(field).text(format!(" sets `{name}` too"));
    found.error_at(&SET_TWICE, path.clone(), message, Message::new("remove one of the two"));
}
