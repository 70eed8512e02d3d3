//! Finds certificates that would fail their check: those of databases, and the cluster's own.

use std::collections::BTreeSet;

use starburst_schema::codes::input::{ACCESS_NEEDS, UNSUPPORTED_BY_ENGINE};
use starburst_schema::fields::catalogs::CATALOGS;
use starburst_schema::fields::network::TRUSTED_CERTIFICATES_SECRET_ARN;
use starburst_schema::fields::{hive_metastore, presto};
use starburst_schema::format::host_and_port;

use crate::cluster::api::Plan;
use crate::cluster::inputs::access::{CERTIFICATES, has_https};
use crate::cluster::inputs::connectors::connectors;
use crate::cluster::inputs::effective::Inputs;
use crate::failure::{Message, Violation};
use crate::old_stacks::features::Feature;
use crate::path::Path;
use crate::template::Capability;

/// A database of a catalog or of the metastore.
pub struct Database {
    /// The path of its input `tls`.
    pub tls: Path,
    host: Path,
    is_mysql_catalog: bool,
}

/// Returns the databases whose connection has the input `tls`.
pub fn databases(inputs: &Inputs) -> Vec<Database> {
    let all = connectors(inputs.written(&CATALOGS)).into_iter();
    let of_catalogs = all.filter(|one| one.is_database()).map(|one| Database {
        tls: one.path().key("tls"),
        host: one.path().key("host"),
        is_mysql_catalog: one.form == "mysql",
    });
    let of_metastore = inputs.has_metastore_database().then(|| Database {
        tls: Path::from(&hive_metastore::TLS),
        host: Path::from(&hive_metastore::HOST),
        is_mysql_catalog: false,
    });
    of_catalogs.chain(of_metastore).collect()
}

/// Checks a create, or an update that gives the stack the current template.
pub fn violations(before: Option<&Inputs>, inputs: &Inputs, plan: &Plan) -> Vec<Violation> {
    if !plan.template.is_bundled() {
        return Vec::new();
    }
    let is_new = |path: &Path| before.is_none_or(|before| before.at(path).exposed() != inputs.at(path).exposed());
    let mut found = Vec::from_iter(without_name(inputs, plan));
    for Database { tls, host, is_mysql_catalog } in databases(inputs) {
        let is_default = inputs.at(&tls).is_null();
        // The upgrade asks for the input.
        if is_default && plan.template.adds(Feature::ClosedDefaults) {
            continue;
        }
        let lacking = plan.engine.filter(|engine| is_mysql_catalog && engine.lacks(Capability::MysqlVerify));
        if let Some(engine) = lacking.filter(|_| is_default) {
            let message = Message::new(format!("the default is `verify`, but {engine} cannot verify a MySQL server"));
            let instead = Message::new("set it to `require`, or use Trino");
            found.push(Violation::error(&UNSUPPORTED_BY_ENGINE, tls, message, instead));
        } else if (is_default || inputs.at(&tls).as_text() == Some("verify"))
            && inputs.at(&host).as_text().is_some_and(has_ca_of_rds)
            && inputs.is_absent(&TRUSTED_CERTIFICATES_SECRET_ARN)
            && (is_new(&tls) || is_new(&host) || plan.touches(&TRUSTED_CERTIFICATES_SECRET_ARN))
        {
            let message = Message::new("the connection will fail, because nodes do not trust the CAs of Amazon RDS");
            let instead = Message::new("add your region's bundle to ").field(&TRUSTED_CERTIFICATES_SECRET_ARN);
            found.push(Violation::warning(&ACCESS_NEEDS, tls, message, instead.text(", or set this to `require`")));
        }
    }
    found
}

/// Catalogs change while the old nodes run, but only new nodes get a CA.
pub fn outages(before: &Inputs, inputs: &Inputs, plan: &Plan) -> Vec<Message> {
    let verifies = |inputs: &Inputs, tls: &Path| inputs.at(tls).as_text().is_none_or(|value| value == "verify");
    let existing = databases(before).into_iter().map(|one| one.tls).filter(|tls| tls.is_within(CATALOGS.path));
    let did_not =
        |tls: &Path| !verifies(before, tls) || before.at(tls).is_null() && plan.template.adds(Feature::ClosedDefaults);
    let kept = BTreeSet::from_iter(databases(inputs).into_iter().map(|one| one.tls));
    let starting = existing.filter(|tls| did_not(tls) && kept.contains(tls) && verifies(inputs, tls));
    let note = |tls: Path| {
        let text = ": if the server needs the new CA, this catalog fails until all nodes are replaced; to avoid that, first apply only ";
        Message::default().path(&tls).text(text).field(&TRUSTED_CERTIFICATES_SECRET_ARN)
    };
    starting.filter(|_| plan.touches(&TRUSTED_CERTIFICATES_SECRET_ARN)).map(note).collect()
}

/// An RDS Proxy has a public certificate. Source: Amazon RDS user guide, "RDS Proxy security".
fn has_ca_of_rds(endpoint: &str) -> bool {
    let (host, _) = host_and_port(endpoint);
    host.contains(".rds.") && host.contains(".amazonaws.com") && !host.contains(".proxy-")
}

fn without_name(inputs: &Inputs, plan: &Plan) -> Option<Violation> {
    let is_new = CERTIFICATES.into_iter().chain([&presto::DNS_NAME]).any(|field| plan.touches(field));
    // Behind a load balancer, clients use its name.
    let has_no_name = inputs.is_absent(&presto::DNS_NAME) && inputs.is_absent(&presto::LOAD_BALANCER_CIDRS);
    (is_new && has_https(inputs) && has_no_name).then(|| {
        let message = Message::new(
            "without this input, the coordinators' URL has an IP address, and clients refuse a certificate for a name",
        );
        let instead = Message::new("set it to a name of the certificate");
        Violation::warning(&ACCESS_NEEDS, Path::from(&presto::DNS_NAME), message, instead)
    })
}
