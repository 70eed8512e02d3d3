//! Names the users who leave and join groups when `groupsFile` or a folder's own group file changes.

use std::collections::BTreeSet;

use starburst_schema::fields::access::GROUPS_FILE;
use starburst_schema::fields::presto::COORDINATOR_CONFIGURATION;
use starburst_schema::format::s3_parts;

use crate::cluster::api::{Plan, Prior};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::local_files::local_entries;
use crate::cluster::inputs::parameters::scalar;
use crate::cluster::inputs::{groups_file, marks, uploads};
use crate::cluster::plan::access_lines;
use crate::cluster::preflight::folders::Folders;
use crate::failure::Message;
use crate::path::Path;
use crate::ports::{LocalEntry, Ports};
use crate::template::MAX_LIST_BYTES;
use crate::text::decode;

type Members = BTreeSet<(String, String)>;

/// Returns the preview's lines. The old content of a local file is in its upload.
pub async fn notes(ports: Ports<'_>, prior: &Prior, inputs: &Inputs, plan: &Plan) -> Vec<Message> {
    if !plan.touches(&GROUPS_FILE) {
        return of_folder(ports, prior, inputs, plan).await.unwrap_or_default();
    }
    let path = Path::from(&GROUPS_FILE);
    let is_secret = marks::is_marked(inputs, &path) || marks::is_marked(&prior.inputs, &path);
    let before = match prior.private_state.uploaded.get(GROUPS_FILE.path) {
        Some(uri) => content(ports, uri).await.filter(|content| uri.contains(&uploads::content_digest(content))),
        None => of_input(ports, &prior.inputs).await,
    };
    let members = |content: Vec<u8>| -> Members { groups_file::members(&decode(&content)) };
    match before.map(members).zip(of_input(ports, inputs).await.map(members)).filter(|_| !is_secret) {
        Some((before, after)) => access_lines::of_groups_file((&prior.inputs, before), (inputs, after)),
        None => vec![Message::new("the old and the new file could not be compared; review the members there")],
    }
}

/// Returns `None` unless the old and the new folder can be read, and their group files have different members.
async fn of_folder(ports: Ports<'_>, prior: &Prior, inputs: &Inputs, plan: &Plan) -> Option<Vec<Message>> {
    let path = Path::from(&COORDINATOR_CONFIGURATION);
    let is_secret = marks::is_marked(inputs, &path) || marks::is_marked(&prior.inputs, &path);
    if is_secret || !plan.touches(&COORDINATOR_CONFIGURATION) {
        return None;
    }
    let after = match local_entries(ports, &path, inputs.at(&path)).await.ok()? {
        Some(entries) => members_in_folder(&entries)?,
        None => members_in_archive(ports, &scalar(inputs.at(&path))?).await?,
    };
    let uploaded = prior.private_state.uploaded.get(COORDINATOR_CONFIGURATION.path).cloned();
    let old_uri = uploaded.or_else(|| scalar(prior.inputs.at(&path)))?;
    let before = members_in_archive(ports, &old_uri).await.filter(|before| *before != after)?;
    Some(access_lines::of_groups_file((&prior.inputs, before), (inputs, after)))
}

async fn members_in_archive(ports: Ports<'_>, uri: &str) -> Option<Members> {
    members_in_folder(&Folders::default().archive(ports, uri, None).await?.ok()?)
}

fn members_in_folder(entries: &[LocalEntry]) -> Option<Members> {
    groups_file::in_folder(entries).map(|file| groups_file::members(&file.text()))
}

async fn of_input(ports: Ports<'_>, inputs: &Inputs) -> Option<Vec<u8>> {
    if inputs.is_absent(&GROUPS_FILE) {
        return Some(Vec::new());
    }
    match local_entries(ports, &Path::from(&GROUPS_FILE), inputs.written(&GROUPS_FILE)).await.ok()? {
        Some(entries) => entries.into_iter().next().map(|entry| entry.content),
        None => content(ports, &inputs.text(&GROUPS_FILE)?).await,
    }
}

async fn content(ports: Ports<'_>, uri: &str) -> Option<Vec<u8>> {
    let (bucket, key) = s3_parts(uri)?;
    ports.objects.content(bucket, key, MAX_LIST_BYTES as u64).await.ok().flatten()
}
