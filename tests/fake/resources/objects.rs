//! Objects that need no special behavior: roles, profiles, log groups, alarms, topics, parameters, buckets.

use super::table::{Identity, known};
use super::{Applied, Outcome, Request, attributes, handler_error, quotas};
use crate::groups::signals;
use crate::services::iam;
use crate::stacks::Resource;
use crate::state::{Bucket, Object, State};
use serde_json::{Value, json};

/// Maximum tags per resource, including CloudFormation's system tags. Source: fact `system-tags-count`.
const MAX_TAGS: usize = 50;

/// Creates the object with its custom name or a generated one.
pub fn create(w: &mut State, r: &Request) -> Result<Applied, String> {
    let physical = identity(w, r);
    let key = (r.kind.clone(), physical.clone());
    let taken = w.region(&r.place).objects.contains_key(&key)
        || (r.kind == "AWS::S3::Bucket" && w.region(&r.place).buckets.contains_key(&physical));
    if taken {
        let message = format!("Resource of type '{}' with identifier '{physical}' already exists.", r.kind);
        return Err(handler_error(w, &message, "AlreadyExists"));
    }
    let tags = r.tag_set().as_array().map_or(0, Vec::len);
    if r.kind == "AWS::SNS::Topic" && tags > MAX_TAGS {
        let request = w.ids.uuid();
        let message = format!(
            "Could not complete request: tag quota of per resource exceeded (Service: Sns, Status Code: 400, Request ID: {request}) (SDK Attempt Count: 1)"
        );
        return Err(handler_error(w, &message, "GeneralServiceException"));
    }
    quotas::check_policies(w, r, &physical)?;
    store(w, r, &physical);
    iam::attach_automatic(w, r, &physical);
    let attributes = attributes::all(w, r, &physical);
    let outcome = match r.kind.as_str() {
        "AWS::IAM::InstanceProfile" => Outcome::After(w.durations.instance_profile),
        "AWS::CloudFormation::WaitCondition" => signals::wait_condition(w, r),
        _ => Outcome::After(w.durations.resource),
    };
    Ok(Applied { physical, attributes, outcome })
}

fn identity(w: &mut State, r: &Request) -> String {
    let Some(kind) = known(&r.kind) else { return r.generated_name(w) };
    let named = r.text(kind.name_property);
    let named = (!kind.name_property.is_empty() && !named.is_empty()).then_some(named);
    match kind.identity {
        Identity::Id(prefix) => format!("{prefix}{}", w.ids.hex(17)),
        Identity::Name => named.unwrap_or_else(|| r.generated_name(w)),
        Identity::LowerName => named.unwrap_or_else(|| r.generated_name(w).to_lowercase()),
        Identity::Arn(service, prefix) => {
            let name = named.unwrap_or_else(|| r.generated_name(w));
            r.place.arn(service, &format!("{prefix}{name}"))
        }
        Identity::Url => {
            let name = named.unwrap_or_else(|| r.generated_name(w));
            format!("https://sqs.{}.amazonaws.com/{}/{name}", r.place.region, r.place.account)
        }
        Identity::Own => {
            let id = w.ids.uuid();
            if r.kind.ends_with("Handle") {
                format!("https://cloudformation-waitcondition-{}.s3.amazonaws.com/{id}", r.place.region)
            } else {
                format!("{}/{}", r.stack, r.logical)
            }
        }
    }
}

fn store(w: &mut State, r: &Request, physical: &str) {
    let now = w.now;
    let mut properties = r.properties.clone();
    if let Some(map) = properties.as_object_mut()
        && known(&r.kind).is_some_and(|k| k.taggable)
    {
        map.insert("Tags".into(), r.tag_set());
    }
    let object = Object { properties, stack: r.stack.clone() };
    for region in w.regions_with(&r.place, &r.kind) {
        region.objects.insert((r.kind.clone(), physical.to_owned()), object.clone());
    }
    let region = w.region(&r.place);
    match r.kind.as_str() {
        "AWS::SSM::Parameter" => drop(region.ssm.insert(physical.to_owned(), r.text("Value"))),
        "AWS::S3::Bucket" => {
            region.buckets.entry(physical.to_owned()).or_insert_with(|| Bucket { created: now, ..Bucket::default() });
        }
        _ => {}
    }
}

/// Stores the new properties.
pub fn update(w: &mut State, r: &Request, old: &Resource) -> Result<Applied, String> {
    let key = (r.kind.clone(), old.physical.clone());
    if r.kind == "AWS::IAM::Policy" && !w.region(&r.place).objects.contains_key(&key) {
        store(w, r, &old.physical);
    }
    if !w.region(&r.place).objects.contains_key(&key) {
        let message = format!("Resource of type '{}' with identifier '{}' was not found.", r.kind, old.physical);
        return Err(handler_error(w, &message, "NotFound"));
    }
    quotas::check_policies(w, r, &old.physical)?;
    let mut kept = r.clone();
    let live = w.region(&r.place).objects[&key].properties.clone();
    for name in w.settings.not_reverted.iter().filter_map(|path| path.strip_prefix("/Properties/")) {
        kept.properties[name] = live[name].clone();
    }
    store(w, &kept, &old.physical);
    let mut fresh = attributes::all(w, r, &old.physical);
    for (name, value) in &old.attributes {
        // An attribute that in-place updates cannot change keeps its original value.
        if !known(&r.kind).is_some_and(|k| k.volatile.contains(&name.as_str())) {
            fresh.insert(name.clone(), value.clone());
        }
    }
    Ok(Applied { physical: old.physical.clone(), attributes: fresh, outcome: Outcome::After(w.durations.resource) })
}

/// Removes the object; one that is gone already counts as removed.
pub fn delete(w: &mut State, r: &Request, old: &Resource) -> Result<Outcome, String> {
    if let Some(conflict) = iam::delete_conflict(w, &r.place, old) {
        return Err(handler_error(w, conflict, "GeneralServiceException"));
    }
    let cleanup = w.durations.cleanup;
    let full = w.region(&r.place).buckets.get(&old.physical).is_some_and(|b| !b.objects.is_empty());
    if r.kind == "AWS::S3::Bucket" && full {
        let request = w.ids.suffix();
        let message = format!(
            "The bucket you tried to delete is not empty (Service: S3, Status Code: 409, Request ID: {request}, Extended Request ID: {request}) (SDK Attempt Count: 1)"
        );
        return Err(handler_error(w, &message, "GeneralServiceException"));
    }
    for region in w.regions_with(&r.place, &r.kind) {
        region.objects.remove(&(r.kind.clone(), old.physical.clone()));
    }
    let region = w.region(&r.place);
    match r.kind.as_str() {
        "AWS::SSM::Parameter" => drop(region.ssm.remove(&old.physical)),
        "AWS::S3::Bucket" => drop(region.buckets.remove(&old.physical)),
        _ => {}
    }
    Ok(Outcome::After(cleanup))
}

/// Returns the properties of an object, for assertions of tests.
pub fn properties(w: &mut State, place: &crate::state::AccountRegion, kind: &str, physical: &str) -> Option<Value> {
    w.region(place).objects.get(&(kind.to_owned(), physical.to_owned())).map(|o| json!(o.properties))
}
