//! Properties of catalogs that name a role or a region which the nodes cannot use. Trino starts with them, and only a
//! query fails.

use starburst_schema::codes::input::CATALOG_NEEDS_PERMISSIONS;
use starburst_schema::fields::ec2;

use crate::cluster::inputs::catalog_permissions::{Permission, needs};
use crate::cluster::preflight::case::Case;
use crate::cluster::validate::Violations;
use crate::failure::{Message, Violation};

/// Warns of each such property.
pub fn rules(case: &Case<'_>, found: &mut Violations) {
    for (path, need) in needs(case.inputs, &case.region) {
        if let Some((message, instead)) = denied(case, &need).or_else(|| unreachable(case, &need)) {
            found.push(Violation::warning(&CATALOG_NEEDS_PERMISSIONS, path, message, instead));
        }
    }
}

/// Returns the problem and its fix if the bundled template's roles lack the permission.
fn denied(case: &Case<'_>, need: &Permission) -> Option<(Message, Message)> {
    if !case.inputs.is_absent(&ec2::INSTANCE_PROFILE) {
        return None;
    }
    let instead = if need.can_be_listed() {
        return None;
    } else if matches!(need, Permission::Role(_)) {
        Message::new("use the ARN of one role, without commas")
    } else {
        Message::new("use a region such as `us-east-1`")
    };
    let limit = match need {
        Permission::Role(_) => "may not assume this role".to_owned(),
        Permission::GlueRegion(_) => format!("may use AWS Glue only in the region {}", case.region),
    };
    let message = Message::new(format!("the roles of the nodes {limit}, so AWS will deny this catalog's queries"));
    Some((
        message,
        instead.text(", or give the nodes a role with that permission through ").field(&ec2::INSTANCE_PROFILE),
    ))
}

/// Returns the problem and its fix if the service is unreachable from a subnet without internet access.
fn unreachable(case: &Case<'_>, need: &Permission) -> Option<(Message, Message)> {
    let facts = &case.read.facts;
    let has_sts = facts.endpoints.iter().flatten().any(|endpoint| endpoint.service.ends_with(".sts"));
    let (service, instead) = match need {
        _ if facts.has_internet_access(case.inputs) != Some(false) => return None,
        Permission::Role(_) if has_sts => return None,
        Permission::Role(_) => ("AWS STS".to_owned(), "add a VPC endpoint for `sts`"),
        Permission::GlueRegion(region) => (format!("AWS Glue in {region}"), "give the subnet a route to that region"),
    };
    let message = format!("the subnet has no internet access, so this catalog's queries may not reach {service}");
    Some((Message::new(message), Message::new(instead)))
}
