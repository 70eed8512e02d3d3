//! Finds settings in the coordinators' folder that weaken a handover to new coordinators.

use starburst_schema::Role;
use starburst_schema::codes::input::CHECKS_NOT_USABLE;
use starburst_schema::fields::presto;

use super::proxy;
use super::server_config::effective_settings;
use crate::cluster::inputs::access::has_login;
use crate::cluster::preflight::case::Case;
use crate::cluster::validate::Violations;
use crate::failure::Message;
use crate::path::Path;
use crate::ports::{LocalEntry, Ports};
use crate::template::NODE_USER;

/// Files that can refuse the queries of the node's user.
const RESTRICTIONS: [&str; 2] = ["etc/access-control.properties", "etc/resource-groups.properties"];

/// Checks the folder if coordinators are created or replaced.
pub async fn rules(ports: Ports<'_>, case: &Case<'_>, found: &mut Violations) {
    let launches = case.prior.is_none() || case.plan.replaces(Role::Coordinator);
    if !launches {
        return;
    }
    let path = Path::from(&presto::COORDINATOR_CONFIGURATION);
    let entries = case.read_folder(ports, &path).await.unwrap_or_default();
    proxy::of_folder(case, &entries, found);
    if let Some((message, instead)) = unchecked_switch(case, &entries).filter(|_| case.plan.is_blue_green()) {
        found.warn_at(&CHECKS_NOT_USABLE, path, message, instead);
    }
}

/// Returns why the new nodes may be unable to query, and the remedy. Must match `blue_green/comparison.py`.
fn unchecked_switch(case: &Case<'_>, entries: &[LocalEntry]) -> Option<(Message, Message)> {
    let settings = effective_settings(entries);
    let sets = |property: &str| settings.get(property).is_some();
    if sets("http-server.authentication.type") && !has_login(case.inputs) {
        let why = "the nodes cannot pass this folder's login, so ";
        return Some(if case.inputs.texts(&presto::CHECKS).is_empty() {
            (
                Message::new(format!("{why}the switch is unchecked")),
                Message::new("try the change on another cluster first"),
            )
        } else {
            (Message::new(format!("{why}the checks will fail")), Message::new("remove ").field(&presto::CHECKS))
        });
    }
    let restricts = sets("access-control.config-files") || entries.iter().any(|one| RESTRICTIONS.contains(&&*one.name));
    restricts.then(|| {
        let message = format!(
            "if this folder's rules or resource groups refuse the user `{NODE_USER}`, the switch is unchecked or is \
             rolled back"
        );
        (Message::new(message), Message::new("let that user read `system.runtime` and list each catalog's schemas"))
    })
}
