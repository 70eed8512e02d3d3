//! What the preview of an upgrade says: the changes of access and behavior, each with the input that restores it.

use std::collections::BTreeSet;

use starburst_schema::Field;
use starburst_schema::codes::input::UPGRADE_NEEDS_INPUT;
use starburst_schema::fields::catalogs::CATALOGS;
use starburst_schema::fields::{access, alluxio, ec2, hive_metastore, network, presto, s3, stack, superset};

use super::bugs::may_have;
use super::features::Feature;
use crate::cluster::api::{Harm, NoteTopic, Notes, Plan, Prior};
use crate::cluster::inputs::access::{ANY_USER, CERTIFICATES, CONTROLS, Grant, grants, has_https};
use crate::cluster::inputs::cache::CacheMode;
use crate::cluster::inputs::data_volumes::DATA_VOLUMES;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::engine::disables;
use crate::cluster::inputs::glue::may_write;
use crate::cluster::inputs::{catalogs, metastores, web_ports};
use crate::cluster::plan::tls;
use crate::failure::{Message, Violation};
use crate::path::Path;
use crate::template::{Engine, releases};

const MANUAL: &str = concat!(env!("CARGO_PKG_REPOSITORY"), "/blob/main/docs/upgrade.md");

/// Returns the notes of an upgrade.
#[must_use]
pub fn of_upgrade(prior: &Prior, inputs: &Inputs, plan: &Plan) -> Notes {
    let mut notes = Notes::default();
    let Some((from, to)) = plan.template.other_version() else { return notes };
    let upgrade = plan.upgrade_cause.clone().unwrap_or_else(|| Message::new("this update")).text(format!(
        " upgrades the bundled template from version {from} to version {to}, which replaces all nodes; see {MANUAL}"
    ));
    notes.add(NoteTopic::Upgrade, [upgrade]);
    let [before, after] = [from, to].map(|version| catalogs::with_secret_references(inputs, version));
    if before.written(&CATALOGS) != after.written(&CATALOGS) {
        let outage =
            ": catalogs with a password in a property, or with a secret user, fail until all nodes are replaced";
        notes.add(Harm::Outage, [Message::of(&CATALOGS).text(outage)]);
    }
    notes.add(Harm::LostAccess, lost_access(prior, inputs, plan));
    notes.append(access_meanwhile(inputs, plan, from));
    notes.add(NoteTopic::Upgrade, hive_defaults(plan).chain(refused_statements(inputs, plan)));
    notes.add(NoteTopic::Upgrade, daily_snapshots(inputs, plan));
    notes
}

/// Refuses an upgrade that would lock out clients, until the program says which ones may stay.
pub fn missing_inputs(prior: &Prior, inputs: &Inputs, plan: &Plan) -> impl Iterator<Item = Violation> {
    let both = |is_set: &dyn Fn(&Inputs) -> bool| is_set(&prior.inputs) && is_set(inputs);
    let shared_networks = plan.template.adds(Feature::OwnClientNetworks)
        && both(&|one| {
            one.is_on(&presto::ALLOW_EXTERNAL_ACCESS_ON_HTTP) && one.is_written(&presto::EXTERNAL_ACCESS_CIDRS)
        });
    let networks = |field: &'static Field, service: &str| {
        let message = Message::new("after the upgrade, the networks in ").field(&presto::EXTERNAL_ACCESS_CIDRS);
        let instead = Message::new("list those that need it, or only the cluster's subnet");
        (field, message.text(format!(" no longer reach {service}")), instead)
    };
    let audiences = (
        &access::OIDC_ADDITIONAL_AUDIENCES,
        Message::new("after the upgrade, tokens that were issued for other clients no longer log in"),
        Message::new("list the clients that need it, or only the value of ").field(&access::OIDC_CLIENT_ID),
    );
    let closes = plan.template.adds(Feature::ClosedDefaults);
    let glue = (
        &hive_metastore::GLUE_DATABASES,
        Message::new("after the upgrade, AWS Glue is read-only unless this input lists databases"),
        Message::new(
            "list those that the cluster reads or writes; `[\"*\"]` keeps today's access, and `[]` only reads",
        ),
    );
    let has_alluxio = plan.cache_mode != Some(CacheMode::Embedded);
    let all = [
        (shared_networks && has_alluxio, networks(&alluxio::EXTERNAL_ACCESS_CIDRS, "Alluxio's web ports")),
        (
            shared_networks && both(&|one| one.is_on(&superset::ENABLED)),
            networks(&superset::EXTERNAL_ACCESS_CIDRS, "Superset"),
        ),
        (plan.template.adds(Feature::FailsClosed) && both(&|one| one.is_written(&access::OIDC_ISSUER)), audiences),
        (closes && both(&metastores::has_any_in_glue), glue),
    ];
    let missing = all.into_iter().filter(|(applies, (field, ..))| *applies && !inputs.is_written(field));
    let without_tls = |inputs: &Inputs| {
        BTreeSet::from_iter(
            tls::databases(inputs).into_iter().map(|one| one.tls).filter(|path| inputs.at(path).is_null()),
        )
    };
    let unverified = if closes { &without_tls(&prior.inputs) & &without_tls(inputs) } else { BTreeSet::new() };
    let of_databases = unverified.into_iter().map(|path| {
        let message =
            Message::new("after the upgrade, the default is `verify`, which fails unless nodes trust the server's CA");
        let instead = Message::new(
            "set it to `require` to keep today's connection, or to `off` if the server has no TLS; for `verify` in a \
             second apply, add the CA to ",
        );
        (path, message, instead.field(&network::TRUSTED_CERTIFICATES_SECRET_ARN))
    });
    let missing = missing.map(|(_, (field, message, instead))| (Path::from(field), message, instead));
    missing.chain(of_databases).map(|(path, message, instead)| {
        with_cause(plan, Violation::error(&UPGRADE_NEEDS_INPUT, path, message, instead))
    })
}

/// Adds to a refusal why the update is an upgrade, if the program does not ask for one.
#[must_use]
pub fn with_cause(plan: &Plan, mut violation: Violation) -> Violation {
    if let Some(cause) = plan.upgrade_cause.clone() {
        violation.message =
            cause.text(" upgrades the bundled template, which replaces all nodes; ").then(violation.message);
    }
    violation
}

/// The list of access settings changes before the coordinators do. Those of version 4 read it, and later ones refuse it.
fn access_meanwhile(inputs: &Inputs, plan: &Plan, from: u32) -> Notes {
    let mut notes = Notes::default();
    if Feature::FailsClosed.is_in(from) && plan.changes_any(&CONTROLS) {
        let note = "the old coordinators keep their users, grants and rules until they are replaced";
        notes.add(NoteTopic::Upgrade, [Message::new(note)]);
    } else if Feature::LiveAccess.is_in(from) && !Feature::FailsClosed.is_in(from) {
        let is_new = |grant: Grant<'_>| grant.text("user") == Some(ANY_USER) || grant.text("allow") == Some("share");
        let note = ": until the coordinators are replaced, grants for `*` or with `share` allow nothing";
        notes.add(Harm::Outage, grants(inputs).any(is_new).then(|| Message::of(&access::GRANTS).text(note)));
    }
    notes
}

/// The plugin cannot tell whether anybody relies on these.
fn lost_access(prior: &Prior, inputs: &Inputs, plan: &Plan) -> Vec<Message> {
    let fails_closed = plan.template.adds(Feature::FailsClosed);
    let closes = plan.template.adds(Feature::ClosedDefaults);
    let has_own_files =
        [&presto::COORDINATOR_CONFIGURATION, &presto::BOOTSTRAP_SCRIPT].iter().any(|one| inputs.is_written(one));
    let has_other_glue = has_own_files && !metastores::has_any_in_glue(inputs);
    let were_ports_open = prior.private_state.derived.get(web_ports::PARAMETER).is_none_or(|ports| ports != "closed");
    let all = [
        (
            plan.template.adds(Feature::OwnRoles) && inputs.is_absent(&ec2::INSTANCE_PROFILE),
            "only coordinators keep the nodes' IAM role, so add the new roles of workers and the metastore to the bucket \
             policies, key policies and Lake Formation grants that name it; to keep one role, set ",
            &ec2::INSTANCE_PROFILE,
        ),
        (
            plan.template.adds(Feature::OwnRoles) && inputs.is_absent(&ec2::INSTANCE_PROFILE),
            "nodes can no longer use folders beside the root mount whose names start like its own; add their bucket to ",
            &s3::DATA_BUCKETS,
        ),
        (
            fails_closed && prior.inputs.is_written(&access::GRANTS) && inputs.is_written(&access::GRANTS),
            "a grant on a table `orders` still covers `orders$snapshots`, but no other table such as `orders$archive`; \
             add such tables to ",
            &access::GRANTS,
        ),
        (
            fails_closed && were_ports_open && web_ports::are_behind_login(inputs),
            "Alluxio's web ports close, because they have no login; to keep them open, set ",
            &alluxio::EXTERNAL_ACCESS_CIDRS,
        ),
        (
            plan.template.adds(Feature::ExclusiveRules),
            "rules that others added to the cluster's security group become drift, which the next apply after a \
             refresh removes; move them to a group in ",
            &network::SECURITY_GROUP_IDS,
        ),
        (
            closes && !may_write(inputs) && (has_other_glue || inputs.is_empty_list(&hive_metastore::GLUE_DATABASES)),
            "any catalog in AWS Glue becomes read-only; to write, list databases in ",
            &hive_metastore::GLUE_DATABASES,
        ),
        (
            closes && grants(inputs).any(|grant| grant.text("allow") == Some("write") && !grant.has("locations")),
            "writers can no longer set the location of a table or schema; `locations: [\"*\"]` keeps that in ",
            &access::GRANTS,
        ),
        (
            closes && inputs.is_written(&access::RULES),
            "ALTER TABLE EXECUTE, and procedures such as `migrate`, now need the privilege DELETE in ",
            &access::RULES,
        ),
        (
            closes && inputs.is_written(&access::RULES) && inputs.is_written(&access::LDAP_URL),
            "a user without any group no longer gets the rules after the first that names a group; move the rules for \
             such users up in ",
            &access::RULES,
        ),
        (
            closes && inputs.is_on(&superset::ENABLED) && has_https(inputs),
            "Superset's URL changes to HTTPS, with the certificate of ",
            if inputs.is_written(CERTIFICATES[0]) { CERTIFICATES[0] } else { CERTIFICATES[1] },
        ),
        (
            closes && inputs.is(&hive_metastore::TYPE, "mysql"),
            "the upgrade rolls back unless the schema is in UTF-8; the manual's page on tables converts ",
            &hive_metastore::DATABASE_NAME,
        ),
    ];
    all.into_iter().filter(|(applies, ..)| *applies).map(|(_, text, field)| Message::new(text).field(field)).collect()
}

fn daily_snapshots(inputs: &Inputs, plan: &Plan) -> Option<Message> {
    let has_volume = DATA_VOLUMES.iter().any(|volume| volume.exists(inputs));
    let text =
        "the volumes with data get daily snapshots, which AWS charges for, and an IAM role that takes them; see ";
    (plan.template.adds(Feature::ClosedDefaults) && has_volume && inputs.integer(&stack::BACKUP_DAYS) != Some(0))
        .then(|| Message::new(text).field(&stack::BACKUP_DAYS))
}

fn hive_defaults(plan: &Plan) -> impl Iterator<Item = Message> {
    let engine = plan.engine.filter(|_| plan.template.adds(Feature::PrestoHiveDefaults));
    let all = [
        (
            engine.is_some_and(|engine| engine.trino_release().is_none()),
            "Hive catalogs now find the columns of Parquet files by name, so a column that was renamed is NULL in \
             older files; to read by position as before, set hive.parquet.use-column-names to false",
        ),
        (
            engine.is_some_and(Engine::is_prestodb),
            "Hive catalogs now ignore buckets when they read, because PrestoDB misreads those of Hive 3; \
             queries of the column $bucket fail unless you set hive.ignore-table-bucketing to false",
        ),
    ];
    all.into_iter().filter(|(applies, _)| *applies).map(|(_, text)| Message::new(text))
}

fn refused_statements(inputs: &Inputs, plan: &Plan) -> Option<Message> {
    plan.template.adds(Feature::Guards).then_some(())?;
    let engine = plan.engine.unwrap_or(Engine::trino(releases::DEFAULT));
    let [hive, iceberg, delta] = ["hive", "iceberg", "delta"].map(|connector| may_have(inputs, connector));
    let is_trino = engine.trino_release().is_some();
    let all = [
        ("hive-columns", hive, "DROP COLUMN and RENAME COLUMN where a Hive table's files would be misread"),
        ("hive-columns", hive, "writes of values that a Hive table would change, such as NULL in CSV"),
        ("hive-buckets", hive, "inserts into Hive tables with bucketing_version=2"),
        ("table-folders", is_trino && (hive || iceberg || delta), "a new table or schema in another table's folder"),
        ("table-folders", is_trino && hive, "DELETE of whole partitions of an external Hive table"),
        ("table-folders", is_trino && iceberg, "`add_files_from_table`"),
        ("deletion-vectors", delta, "writes to Delta Lake tables with deletion vectors, and reads that would be wrong"),
        ("table-folders", !is_trino && iceberg, "`remove_orphan_files`"),
        ("partition-projection", hive, "queries of tables with partition projection"),
        ("parquet-types", hive || iceberg, "Parquet files with nanoseconds, UUIDs or another scale of decimals"),
        ("iceberg-evolution", iceberg, "queries of Iceberg tables with renamed fields of a row or reused column names"),
        ("iceberg-updates", iceberg, "UPDATE of Iceberg rows with a timestamp that it does not set"),
        ("transactional-tables", hive, "queries of transactional Hive tables"),
    ];
    let refused =
        all.iter().filter(|(guard, applies, _)| *applies && engine.gets_guard(guard) && !disables(inputs, guard));
    let refused = Vec::from_iter(refused.map(|(guard, _, statements)| format!("{statements} (`{guard}`)")));
    (!refused.is_empty()).then(|| {
        Message::new(format!("guards now refuse {}; see ", refused.join(", and "))).field(&presto::DISABLED_GUARDS)
    })
}

/// Settings that only template version 4 overrides, each with the coordinator feature that triggers the override.
pub const OVERRIDDEN_BY_VERSION_4: [(&str, &str); 14] = [
    ("rules", "etc/rules.json"),
    ("rules", "etc/groups"),
    ("login", "etc/passwords"),
    ("login", "web-ui.shared-secret"),
    ("oidc", "http-server.authentication.oauth2.access-token-issuer"),
    ("oidc", "http-server.authentication.oauth2.auth-url"),
    ("oidc", "http-server.authentication.oauth2.end-session-url"),
    ("oidc", "http-server.authentication.oauth2.jwks-url"),
    ("oidc", "http-server.authentication.oauth2.refresh-tokens"),
    ("oidc", "http-server.authentication.oauth2.refresh-tokens.secret-key"),
    ("oidc", "http-server.authentication.oauth2.state-key"),
    ("oidc", "http-server.authentication.oauth2.token-url"),
    ("oidc", "http-server.authentication.oauth2.user-mapping.pattern"),
    ("oidc", "http-server.authentication.oauth2.userinfo-url"),
];
