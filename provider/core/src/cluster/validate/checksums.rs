//! Warns about downloads that have no known checksum, and rejects checksums that have no download.

use starburst_schema::Field;
use starburst_schema::codes::input::{DIGEST_WITHOUT_PACKAGE, PACKAGE_WITHOUT_DIGEST};
use starburst_schema::fields::{access, alluxio, hive_metastore, packages, presto, stack, superset};

use super::{Rule, View, Violations};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::engine::{installs_trino, prestodb_release};
use crate::failure::Message;
use crate::template::{prestodb, releases};

pub static RULES: &[Rule] = &[downloads, release, stale_digest, superset_from_mirror, template];

/// Inputs for files that nodes download, each paired with the input for its SHA-256.
static DOWNLOADS: [(&Field, &Field); 8] = [
    (&access::RULES, &access::RULES_SHA256),
    (&presto::PACKAGE_URI, &presto::PACKAGE_SHA256),
    (&alluxio::PACKAGE_URI, &alluxio::PACKAGE_SHA256),
    (&presto::COORDINATOR_CONFIGURATION, &presto::COORDINATOR_CONFIGURATION_SHA256),
    (&presto::WORKER_CONFIGURATION, &presto::WORKER_CONFIGURATION_SHA256),
    (&presto::BOOTSTRAP_SCRIPT, &presto::BOOTSTRAP_SCRIPT_SHA256),
    (&presto::LICENSE_URI, &presto::LICENSE_SHA256),
    (&hive_metastore::MYSQL_DRIVER_URI, &hive_metastore::MYSQL_DRIVER_SHA256),
];

fn warn_without(view: &View<'_>, (source, digest): (&Field, &Field), why: &str, found: &mut Violations) {
    if view.is_absent(digest) {
        found.warn(
            &PACKAGE_WITHOUT_DIGEST,
            source,
            Message::new(why),
            Message::new("set the digest in ").field(digest),
        );
    }
}

fn refuse_unused((source, digest): (&Field, &Field), why: &str, found: &mut Violations) {
    let instead = Message::new("set a URI in ").field(source).text(", or remove the digest");
    found.error(&DIGEST_WITHOUT_PACKAGE, digest, Message::new(why), instead);
}

fn downloads(view: &View<'_>, found: &mut Violations) {
    for (uri, digest) in DOWNLOADS {
        // With a custom template, verification is up to that template.
        if view.known(uri) && !view.is_local(uri) && view.has_bundled_template() {
            warn_without(view, (uri, digest), "nodes use the file at this URI without verifying it", found);
        }
        let has_release = !view.is_absent(&presto::VERSION) || !view.is_absent(&presto::RELEASE);
        let of_version = uri.path == presto::PACKAGE_URI.path && has_release;
        if view.known(digest) && (view.is_absent(uri) || view.is_local(uri)) && !of_version {
            refuse_unused((uri, digest), "default packages and local files have their own digest", found);
        }
    }
}

fn release(view: &View<'_>, found: &mut Violations) {
    let why = "the provider has no SHA-256 of this release, so nodes install whatever they download";
    let release = view.integer(&presto::VERSION).and_then(|release| u32::try_from(release).ok());
    if release.is_some_and(|release| releases::checksum(release).is_none()) && installs_trino(view) {
        warn_without(view, (&presto::VERSION, &presto::PACKAGE_SHA256), why, found);
    }
    if view.known(&presto::RELEASE) && prestodb_release(view).is_some_and(|name| prestodb::checksum(&name).is_none()) {
        warn_without(view, (&presto::RELEASE, &presto::PACKAGE_SHA256), why, found);
    }
}

/// New nodes would refuse the download, after the old ones are gone.
fn stale_digest(view: &View<'_>, found: &mut Violations) {
    let Some(prior) = view.prior().filter(|prior| prior.is_absent(&presto::PACKAGE_URI)) else { return };
    let digest = view.text(&presto::PACKAGE_SHA256).filter(|_| view.is_absent(&presto::PACKAGE_URI));
    let release = |inputs: &Inputs| {
        inputs
            .written(&presto::VERSION)
            .as_integer()
            .map(|number| number.to_string())
            .or_else(|| prestodb_release(inputs))
    };
    let changes = release(prior).zip(release(view)).is_some_and(|(before, after)| before != after);
    if changes && digest.is_some() && digest == prior.text(&presto::PACKAGE_SHA256) {
        let message = Message::new("the release changes, but this is still the SHA-256 of the old one");
        let instead = Message::new("set the digest of the new release's archive");
        found.error(&DIGEST_WITHOUT_PACKAGE, &presto::PACKAGE_SHA256, message, instead);
    }
}

/// Users build this archive themselves, so the plugin cannot know its checksum.
fn superset_from_mirror(view: &View<'_>, found: &mut Violations) {
    let pair = (&packages::MIRROR_URI, &superset::PACKAGE_SHA256);
    if view.known(pair.0) && view.flag(&superset::ENABLED) == Some(true) {
        warn_without(view, pair, "Superset's node installs whatever archive the mirror has", found);
    }
    if view.is_absent(pair.0) && view.known(pair.1) {
        refuse_unused(pair, "without a mirror, Superset's packages have their own digests", found);
    }
}

fn template(view: &View<'_>, found: &mut Violations) {
    if view.known(&stack::TEMPLATE_URL) {
        let why = "CloudFormation runs whatever is at this URL";
        warn_without(view, (&stack::TEMPLATE_URL, &stack::TEMPLATE_SHA256), why, found);
    }
}
