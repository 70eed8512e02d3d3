//! Route 53's reads of hosted zones.

use serde_json::{Value, json};

use crate::company::{CENTRAL_ZONES, PLATFORM_ACCOUNT};
use crate::error::{Answer, ApiError};
use crate::resources::records::Zone;
use crate::stacks::checks::get;
use crate::state::{AccountRegion, State};

/// Handles a call.
pub fn call(w: &mut State, place: &AccountRegion, action: &str, p: &Value) -> Answer {
    if action == "GetHostedZone" {
        let id = get(p, "Id");
        let name = &zone(w, &id)?.name;
        return Ok(json!({ "HostedZone": { "Id": format!("/hostedzone/{id}"), "Name": name, "CallerReference": id } }));
    }
    if action == "ListResourceRecordSets" {
        return records(w, p);
    }
    let region = w.region(&AccountRegion { region: get(p, "vpcregion"), ..place.clone() });
    let vpc = get(p, "vpcid");
    if region.ec2("vpc", &vpc).is_none_or(|found| found["ownerId"] != *place.account) {
        return Err(ApiError::new(403, "AccessDenied", format!("The VPC {vpc} is not owned by you.")));
    }
    let zones = region.kind(CENTRAL_ZONES).iter().filter(|(_, zone)| zone["vpcId"] == *vpc);
    let summaries = zones.map(|(id, zone)| json!({ "HostedZoneId": id, "Name": zone["name"], "Owner": { "OwningAccount": PLATFORM_ACCOUNT } }));
    Ok(json!({ "HostedZoneSummaries": Vec::from_iter(summaries), "MaxItems": 100 }))
}

fn zone<'a>(w: &'a State, id: &str) -> Result<&'a Zone, ApiError> {
    w.zones.get(id).ok_or_else(|| ApiError::new(404, "NoSuchHostedZone", format!("No hosted zone found with ID: {id}")))
}

/// Returns the text by which Route 53 sorts a name, such as `example.corp.trino.`.
fn reversed(name: &str) -> String {
    let labels: Vec<&str> = name.trim_end_matches('.').rsplit('.').collect();
    format!("{}.", labels.join(".").to_lowercase())
}

fn records(w: &State, p: &Value) -> Answer {
    let (start, most) = (reversed(&get(p, "name")), get(p, "maxitems").parse::<usize>().unwrap_or(300));
    let mut keys = Vec::from_iter(zone(w, &get(p, "Id"))?.records.keys().filter(|(name, _)| reversed(name) >= start));
    keys.sort_by_key(|(name, _)| reversed(name));
    let sets = Vec::from_iter(keys.iter().take(most).map(|(name, kind)| json!({ "Name": name, "Type": kind })));
    Ok(json!({ "ResourceRecordSets": sets, "IsTruncated": keys.len() > most, "MaxItems": most }))
}
