//! Reads the files and folders that inputs name and runs the checks on them.

use starburst_schema::codes::input::{EMPTY_SCRIPT, FOLDER_WITHOUT_ETC, UNREADABLE_FILE, WRONG_KIND};
use starburst_schema::fields::access::{GROUPS_FILE, RULES};
use starburst_schema::{FIELDS, Kind};

use super::{
    Case, access, aws_catalogs, configuration, contents, groups_file, ignored_lines, incomplete_catalogs,
    inline_properties, node_paths, presto_settings, removed, s3_settings, single_machine,
};
use crate::cluster::validate::Violations;
use crate::failure::{Failure, Message, Severity, Violation};
use crate::path::Path;
use crate::ports::{LocalEntry, Ports};

/// Top-level folder of Trino's configuration.
const TOP: &str = "etc/";

/// Checks the files and folders that changed, or all of them if [`Case::nodes_differ`].
///
/// # Errors
/// An internal error. An unreadable file is reported as a violation instead.
pub async fn rules(ports: Ports<'_>, case: &Case<'_>, found: &mut Violations) -> Result<(), Failure> {
    let Case { prior, inputs, plan, .. } = *case;
    let nodes_differ = case.nodes_differ();
    let computed: Vec<String> = single_machine::computed().map(str::to_owned).collect();
    for field in FIELDS.iter().filter(|field| matches!(field.kind, Kind::File | Kind::Folder)) {
        let path = Path::from(*field);
        let value = inputs.at(&path);
        if !nodes_differ && prior.is_some_and(|prior| prior.inputs.at(&path) == value) {
            continue;
        }
        match case.folders.local(ports, &path, value).await {
            Ok(None) if matches!(field.kind, Kind::Folder) => {
                // Earlier plugin releases did not read folders in S3, so only what prevents a boot is an error.
                if let Some(entries) = ignored_lines::read_from_s3(ports, case, &path, found).await {
                    of_any_folder(case, &path, &entries, found);
                    single_machine::rules(plan.template.next_version(), &path, &entries, found);
                    access::ports_of_folder(case, &path, &entries, found);
                    ignored_lines::rules(case, &path, &entries, &computed, found);
                    let mut of_contents = Violations::default();
                    removed::of_folder(case, &path, &entries, &mut of_contents);
                    contents::folder(&path, &entries, &mut of_contents);
                    for violation in of_contents.into_found() {
                        found.push(Violation { severity: Severity::Warning, ..violation });
                    }
                }
            }
            Ok(None) if field.path == GROUPS_FILE.path => groups_file::of_object(ports, value, found).await,
            Ok(None) => {}
            Ok(Some(entries)) if matches!(field.kind, Kind::Folder) => {
                folder(&path, &entries, found);
                configuration::rules(&path, case, &entries, found);
                let refused = access::folder(&path, inputs, &entries, found);
                access::ports_of_folder(case, &path, &entries, found);
                ignored_lines::rules(case, &path, &entries, &[refused, computed.clone()].concat(), found);
                removed::of_folder(case, &path, &entries, found);
                of_any_folder(case, &path, &entries, found);
                single_machine::rules(plan.template.next_version(), &path, &entries, found);
                contents::folder(&path, &entries, found);
            }
            Ok(Some(entries)) if field.path == RULES.path => {
                access::rules_file(entries.first().map_or(&[], |entry| &entry.content), found);
            }
            Ok(Some(entries)) if field.path == GROUPS_FILE.path => {
                groups_file::rules(entries.first().map_or(&[], |entry| &entry.content), found);
            }
            Ok(Some(entries)) => {
                script(&path, &entries, found);
                if let Some(entry) = entries.first() {
                    contents::script(ports, &path, &entry.content, found).await;
                }
            }
            Err(failure) if failure.code == &UNREADABLE_FILE => {
                found.error_at(&UNREADABLE_FILE, path, failure.summary, Message::default());
            }
            // An unchanged input keeps its upload.
            Err(failure) if failure.code == &WRONG_KIND && prior.is_some() && !plan.touches(field) => {
                found.warn_at(&WRONG_KIND, path, failure.summary, Message::default());
            }
            Err(failure) if failure.code == &WRONG_KIND => {
                found.error_at(&WRONG_KIND, path, failure.summary, Message::default());
            }
            Err(failure) => return Err(failure),
        }
    }
    super::shared_properties::rules(ports, case, found).await;
    Ok(())
}

/// Returns the files of a local folder or of an archive in S3, without reporting a failure.
pub async fn read_folder(ports: Ports<'_>, case: &Case<'_>, path: &Path) -> Option<Vec<LocalEntry>> {
    match case.folders.local(ports, path, case.inputs.at(path)).await {
        Ok(None) => ignored_lines::read_from_s3(ports, case, path, &mut Violations::default()).await,
        local => local.ok().flatten(),
    }
}

/// Applies the rules that local folders and archives in S3 share.
fn of_any_folder(case: &Case<'_>, path: &Path, entries: &[LocalEntry], found: &mut Violations) {
    presto_settings::of_folder(case, path, entries, found);
    s3_settings::of_folder(case, path, entries, found);
    if !case.plan.template.is_custom() {
        inline_properties::of_folder(case, path, entries, found);
        node_paths::of_folder(case, path, entries, found);
        incomplete_catalogs::of_folder(case, path, entries, found);
        aws_catalogs::of_folder(case, path, entries, found);
    }
}

fn folder(path: &Path, entries: &[LocalEntry], found: &mut Violations) {
    if entries.iter().any(|entry| entry.name.starts_with(TOP)) {
        return;
    }
    let first = entries.first().map_or("it is empty".to_owned(), |entry| format!("it begins with `{}`", entry.name));
    let message = Message::new(format!("the configuration needs a folder `{TOP}` at its top, and {first}"));
    // An archive of a folder often contains the folder itself.
    let around = entries.iter().find_map(|entry| entry.name.split_once("/etc/")).map(|(around, _)| around);
    let instead = around.map_or("move the files below `etc/`".to_owned(), |around| {
        format!("archive the contents of `{around}`, not the folder itself")
    });
    found.error_at(&FOLDER_WITHOUT_ETC, path.clone(), message, Message::new(instead));
}

fn script(path: &Path, entries: &[LocalEntry], found: &mut Violations) {
    let blank = |entry: &LocalEntry| entry.content.iter().all(u8::is_ascii_whitespace);
    if entries.iter().all(blank) {
        let message = Message::new("the script is empty");
        found.error_at(&EMPTY_SCRIPT, path.clone(), message, Message::new("write the script, or remove the input"));
    }
}
