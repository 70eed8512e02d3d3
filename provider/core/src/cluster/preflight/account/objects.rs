//! Checks that the S3 objects that nodes need to boot exist. The same apply may still create them, so a missing one
//! is only a warning. The caller does not need permission to read them.

use futures_util::future::join_all;
use starburst_schema::Field;
use starburst_schema::codes::input::{CHOICE_NEEDED, OBJECT_MISSING};
use starburst_schema::fields::{access, alluxio, hive_metastore, packages, presto, superset};
use starburst_schema::format::s3_parts;

use crate::cluster::api::Plan;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::mirror::{Mirror, SUMS};
use crate::cluster::inputs::parameters::scalar;
use crate::cluster::plan::engine::{installed_prestodb, takes_default};
use crate::cluster::preflight::case::Case;
use crate::cluster::validate::Violations;
use crate::failure::{Message, Violation};
use crate::path::Path;
use crate::ports::Ports;
use crate::template::packages::presto_driver;
use crate::template::{prestodb, releases};

/// Inputs that can name one object.
static OBJECTS: [&Field; 9] = [
    &presto::COORDINATOR_CONFIGURATION,
    &presto::WORKER_CONFIGURATION,
    &presto::BOOTSTRAP_SCRIPT,
    &presto::LICENSE_URI,
    &presto::PACKAGE_URI,
    &access::RULES,
    &access::GROUPS_FILE,
    &alluxio::PACKAGE_URI,
    &hive_metastore::MYSQL_DRIVER_URI,
];

/// Reads the mirror's checksum list if the mirror or the engine changes.
pub async fn read_mirror(ports: Ports<'_>, inputs: &Inputs, plan: &Plan, found: &mut Violations) -> Option<Mirror> {
    let sources =
        [&packages::MIRROR_URI, &presto::DISTRIBUTION, &presto::RELEASE, &presto::VERSION, &presto::PACKAGE_URI];
    let adds_driver = plan.touches(&superset::ENABLED) && needs_presto_driver(inputs);
    let is_new = adds_driver || sources.iter().any(|field| plan.touches(field));
    let mirror = inputs.text(&packages::MIRROR_URI).filter(|_| is_new || plan.template.leaves_custom())?;
    let list = format!("{}/{SUMS}", mirror.trim_end_matches('/'));
    let (bucket, key) = s3_parts(&list)?;
    let text = ports.objects.text(bucket, key).await.ok()?;
    if text.is_none() {
        let message = Message::new(format!("{list} does not exist, so the mirror is missing or incomplete"));
        let instead = Message::new(format!("run `pulumi-resource-starburst packages mirror {mirror}`"));
        found.warn(&OBJECT_MISSING, &packages::MIRROR_URI, message, instead);
    }
    text.map(Mirror)
}

/// Warns of each new URI without an object, and of a release that the mirror lacks.
pub async fn rules(ports: Ports<'_>, case: &Case<'_>, found: &mut Violations) {
    let changed = OBJECTS.into_iter().filter(|field| case.plan.touches(field));
    let missing = changed.map(|field| async move {
        let uri = scalar(case.inputs.written(field))?;
        let (bucket, key) = s3_parts(&uri)?;
        (!ports.objects.exists(bucket, key).await.ok()?).then_some((field, uri))
    });
    for (field, uri) in join_all(missing).await.into_iter().flatten() {
        let message = Message::new(format!("{uri} does not exist, and nodes need it when they boot"));
        found.warn(&OBJECT_MISSING, field, message, Message::new("correct the URI, or upload the file first"));
    }
    if let Some(violation) = unnamed_release(case) {
        found.push(violation);
    } else if let Some(mirror) = &case.read.facts.mirror {
        mirror_rules(mirror, case, found);
    }
}

/// Refuses the default release unless the mirror is known to have it. A warning would end in nodes that do not boot.
fn unnamed_release(case: &Case<'_>) -> Option<Violation> {
    let template = &case.plan.template;
    let is_due = takes_default(case.prior, case.inputs, template);
    let engine = case.engine.filter(|_| is_due && case.inputs.is_written(&packages::MIRROR_URI))?;
    let (mirror, release) = (case.read.facts.mirror.as_ref(), engine.release_name()?);
    let (field, has_it) = if engine.is_prestodb() {
        (&presto::RELEASE, mirror.map(|mirror| mirror.has(&prestodb::file(&release))))
    } else {
        (&presto::VERSION, mirror.map(|mirror| mirror.best_release() == Some(engine.release())))
    };
    let Some(uri) = case.inputs.text(&packages::MIRROR_URI) else {
        let message = format!("the mirror is unknown, and the apply fails unless it already has {engine}");
        let instead = Message::new("name the release, if this apply also fills the mirror");
        return Some(Violation::warning(&CHOICE_NEEDED, Path::from(field), Message::new(message), instead));
    };
    let message = match has_it {
        Some(true) => return None,
        Some(false) => format!("the mirror lacks the published archive of {engine}, the default release"),
        None => format!("the mirror's {SUMS} is missing or unreadable, so it may lack {engine}, the default release"),
    };
    let instead = format!(
        "name a release that the mirror has when nodes boot, or first run \
         `pulumi-resource-starburst packages mirror {uri} --release {release}`"
    );
    Some(Violation::error(&CHOICE_NEEDED, Path::from(field), Message::new(message), Message::new(instead)))
}

fn mirror_rules(mirror: &Mirror, case: &Case<'_>, found: &mut Violations) {
    let trino = case.release().filter(|_| !case.inputs.is_written(&presto::PACKAGE_URI));
    let trino = trino.map(|release| ("Trino", releases::file(release), release.to_string()));
    let presto = installed_prestodb(case.prior, case.inputs, &case.plan.template)
        .map(|release| ("PrestoDB", prestodb::file(&release), release));
    if let Some((engine, _, release)) = trino.or(presto).filter(|(_, file, _)| !mirror.has(file)) {
        let message = Message::new(format!("the mirror lacks {engine} {release}, which the nodes install"));
        let instead = Message::new(format!("run `packages mirror` again, with `--release {release}`"));
        found.warn(&OBJECT_MISSING, &packages::MIRROR_URI, message, instead);
    } else if needs_presto_driver(case.inputs) && !presto_driver().iter().all(|package| mirror.has(package.file())) {
        let message = Message::new("the mirror lacks PyHive, with which Superset connects to this engine");
        found.warn(&OBJECT_MISSING, &packages::MIRROR_URI, message, Message::new("run `packages mirror` again"));
    }
}

fn needs_presto_driver(inputs: &Inputs) -> bool {
    inputs.is_on(&superset::ENABLED) && inputs.text(&presto::DISTRIBUTION).is_some_and(|name| name != "trino")
}
