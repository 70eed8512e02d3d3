//! What the role of an instance lets it do, by the policies that its stack gave it. Real nodes call with the keys of their
//! instance, so that a right which a template forgot is missed here as it would be on AWS. Evaluates what policies of
//! templates use: Allow, wildcards, and the conditions below; everything else does not match. Source: IAM user guide, policy
//! evaluation logic, global condition keys.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::handlers::covers;
use crate::intrinsics::text;
use crate::state::{Place, Region};

/// What is asked for.
pub struct Asked {
    /// IAM's action.
    action: String,
    /// Everything that the call names; each has to be allowed by itself.
    resources: Vec<Resource>,
    /// Values of condition keys.
    keys: BTreeMap<String, Vec<String>>,
}

/// A resource of a call.
struct Resource {
    /// `*` for calls that know none.
    arn: String,
    tags: Option<BTreeMap<String, String>>,
}

impl Asked {
    /// Returns a request to S3 for a bucket or an object.
    #[must_use]
    pub fn of_s3(action: &str, place: &Place, bucket: &str, key: &str) -> Self {
        let object = if key.is_empty() { String::new() } else { format!("/{key}") };
        let resource = format!("arn:{}:s3:::{bucket}{object}", place.partition());
        let resources = vec![Resource { arn: resource, tags: None }];
        Self { action: action.to_owned(), resources, keys: region(place) }
    }

    /// Returns a call of another service.
    fn of(found: &Region, place: &Place, service: &str, action: &str, params: &Value) -> Self {
        let prefix = if service == "monitoring" { "cloudwatch" } else { service };
        let named = |key: &str| params.get(key).map(text).unwrap_or_default();
        let resource = match service {
            "cloudformation" => {
                let stack =
                    found.stacks.values().find(|stack| [&stack.arn, &stack.name].contains(&&named("StackName")));
                stack.map(|stack| stack.arn.clone()).unwrap_or_default()
            }
            "secretsmanager" if action == "BatchGetSecretValue" => "*".to_owned(),
            "secretsmanager" => named("SecretId"),
            "acm" => named("CertificateArn"),
            "logs" => place.arn("logs", &format!("log-group:{}:log-stream:", named("logGroupName"))),
            _ => "*".to_owned(),
        };
        let mut keys = region(place);
        keys.insert("cloudwatch:namespace".to_owned(), vec![named("Namespace")]);
        let tags = params.get("Tag").or_else(|| params.get("Tags")).and_then(Value::as_array);
        keys.insert("aws:TagKeys".to_owned(), tags.into_iter().flatten().map(|tag| text(&tag["Key"])).collect());
        let mut resources = Vec::new();
        objects(found, place, params, &mut resources);
        if resources.is_empty() || resource != "*" {
            resources = vec![Resource { arn: resource, tags: None }];
        }
        Self { action: format!("{prefix}:{action}"), resources, keys }
    }
}

fn region(place: &Place) -> BTreeMap<String, Vec<String>> {
    BTreeMap::from([("aws:RequestedRegion".to_owned(), vec![place.region.clone()])])
}

/// The EC2 objects and groups whose ids and names stand among parameters.
fn objects(found: &Region, place: &Place, params: &Value, all: &mut Vec<Resource>) {
    match params {
        Value::String(name) => {
            let object = found.ec2.iter().find_map(|(kind, objects)| Some((kind, objects.get(name)?)));
            let object =
                object.map(|(kind, object)| (place.arn("ec2", &format!("{kind}/{name}")), object["tagSet"].clone()));
            let group = found.groups.get(name);
            let group = group.map(|group| (place.arn("autoscaling", &format!("group/{name}")), json!(group.tags)));
            all.extend(object.or(group).map(|(arn, tags)| {
                let list = tags.as_array().into_iter().flatten();
                let tags = list.map(|tag| match tag.get("key") {
                    Some(key) => (text(key), text(&tag["value"])),
                    None => (text(&tag["Key"]), text(&tag["Value"])),
                });
                Resource { arn, tags: Some(tags.collect()) }
            }));
        }
        Value::Array(items) => items.iter().for_each(|item| objects(found, place, item, all)),
        Value::Object(members) => members.values().for_each(|member| objects(found, place, member, all)),
        _ => {}
    }
}

/// Returns whether a call of an instance is let in. An instance without a profile of a stack may do everything: the
/// profile is the user's own.
#[must_use]
pub fn allows(found: &Region, place: &Place, instance: &str, service: &str, action: &str, params: &Value) -> bool {
    // AWS answers with the allowed secrets of a batch. The model refuses all of it, so that a test notices.
    let mut of_batch = params["SecretIdList"].as_array().into_iter().flatten();
    permits(found, instance, &Asked::of(found, place, service, action, params))
        && of_batch.all(|id| allows(found, place, instance, service, "GetSecretValue", &json!({ "SecretId": id })))
}

/// Returns the same for a request that is described already.
#[must_use]
pub fn permits(found: &Region, instance: &str, asked: &Asked) -> bool {
    let Some(role) = role(found, instance) else { return true };
    let statements = statements(found, &role);
    asked.resources.iter().all(|resource| {
        statements.iter().any(|statement| {
            statement["Effect"] == "Allow"
                && list(&statement["Action"]).iter().any(|pattern| covers(pattern, &asked.action))
                && list(&statement["Resource"]).iter().any(|pattern| covers(pattern, &resource.arn))
                && holds(&statement["Condition"], asked, resource)
        })
    })
}

fn role(found: &Region, instance: &str) -> Option<String> {
    let profile = text(found.ec2("instance", instance)?.pointer("/iamInstanceProfile/arn")?);
    let name = profile.rsplit('/').next().unwrap_or_default().to_owned();
    let profile = found.objects.get(&("AWS::IAM::InstanceProfile".to_owned(), name))?;
    list(&profile.properties["Roles"]).pop()
}

fn statements(found: &Region, role: &str) -> Vec<Value> {
    let of = |policy: &Value| match &policy["PolicyDocument"]["Statement"] {
        Value::Array(all) => all.clone(),
        one => vec![one.clone()],
    };
    let own = found.objects.get(&("AWS::IAM::Role".to_owned(), role.to_owned()));
    let own = own.and_then(|role| role.properties["Policies"].as_array()).into_iter().flatten().flat_map(of);
    let shared = found.objects.iter().filter(|((kind, _), policy)| {
        kind == "AWS::IAM::Policy" && list(&policy.properties["Roles"]).iter().any(|name| name == role)
    });
    own.chain(shared.flat_map(|(_, policy)| of(&policy.properties))).collect()
}

fn list(value: &Value) -> Vec<String> {
    match value {
        Value::Null => Vec::new(),
        Value::Array(items) => items.iter().map(text).collect(),
        one => vec![text(one)],
    }
}

fn holds(condition: &Value, asked: &Asked, resource: &Resource) -> bool {
    let tests = condition.as_object().into_iter().flatten();
    tests
        .flat_map(|(operator, keys)| {
            keys.as_object().into_iter().flatten().map(move |(key, wanted)| (operator, key, wanted))
        })
        .all(|(operator, key, wanted)| {
            let wanted = list(wanted);
            match (operator.as_str(), key.strip_prefix("aws:ResourceTag/")) {
                ("StringEquals", Some(tag)) => {
                    let value = resource.tags.as_ref().and_then(|tags| tags.get(tag));
                    value.is_some_and(|value| wanted.contains(value))
                }
                ("StringEquals", None) => {
                    asked.keys.get(key).is_some_and(|values| values.iter().any(|value| wanted.contains(value)))
                }
                ("ForAllValues:StringEquals", None) => {
                    asked.keys.get(key).is_none_or(|values| values.iter().all(|value| wanted.contains(value)))
                }
                _ => false,
            }
        })
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::{Asked, allows, permits};
    use crate::seed;
    use crate::state::{Object, Place, Region};
    use crate::time::Timestamp;

    const INSTANCE: &str = "i-1";

    fn region(place: &Place, statements: &Value) -> Region {
        let mut region = seed::region(place, Timestamp(0));
        let tags = |stack: &str| json!([{ "key": "stack", "value": stack }]);
        let instance = json!({ "iamInstanceProfile": { "arn": "profile" }, "tagSet": tags("mine") });
        region.kind("instance").insert(INSTANCE.to_owned(), instance);
        region.kind("volume").insert("vol-1".to_owned(), json!({ "tagSet": tags("mine") }));
        region.kind("volume").insert("vol-2".to_owned(), json!({ "tagSet": tags("other") }));
        let mut object = |kind: &str, name: &str, properties: Value| {
            region.objects.insert((kind.to_owned(), name.to_owned()), Object { properties, stack: String::new() });
        };
        object("AWS::IAM::InstanceProfile", "profile", json!({ "Roles": ["role"] }));
        object("AWS::IAM::Role", "role", json!({ "Policies": [{ "PolicyDocument": { "Statement": statements[0] } }] }));
        object(
            "AWS::IAM::Policy",
            "p",
            json!({ "Roles": ["role"], "PolicyDocument": { "Statement": [statements[1]] } }),
        );
        region
    }

    #[test]
    fn an_instance_does_what_the_policies_of_its_role_allow() {
        let place = Place { account: "123456789012".to_owned(), region: "us-east-1".to_owned() };
        let of_stack = json!({ "StringEquals": { "aws:ResourceTag/stack": "mine" } });
        let region = region(
            &place,
            &json!([
                { "Effect": "Allow", "Action": "ec2:AttachVolume", "Resource": "*", "Condition": of_stack },
                { "Effect": "Allow", "Action": ["s3:GetObject"], "Resource": ["arn:aws:s3:::b/alluxio/*"] },
            ]),
        );
        let attach = |volume: &str| {
            let params = json!({ "InstanceId": INSTANCE, "VolumeId": volume });
            allows(&region, &place, INSTANCE, "ec2", "AttachVolume", &params)
        };
        assert_eq!((attach("vol-1"), attach("vol-2")), (true, false));
        // Each resource may be allowed by a statement of its own.
        let apart = json!([
            { "Effect": "Allow", "Action": "ec2:AttachVolume", "Resource": "*", "Condition": of_stack },
            { "Effect": "Allow", "Action": "ec2:AttachVolume", "Resource": "arn:*:ec2:*:*:volume/*",
              "Condition": { "StringEquals": { "aws:ResourceTag/stack": "other" } } },
        ]);
        let shared = self::region(&place, &apart);
        let params = json!({ "InstanceId": INSTANCE, "VolumeId": "vol-2" });
        assert!(allows(&shared, &place, INSTANCE, "ec2", "AttachVolume", &params));
        assert!(!allows(&region, &place, INSTANCE, "ec2", "DetachVolume", &json!({ "VolumeId": "vol-1" })));
        for (action, key, allowed) in [
            ("s3:GetObject", "alluxio/a", true),
            ("s3:GetObject", "alluxio-finance/a", false),
            ("s3:PutObject", "alluxio/a", false),
        ] {
            let asked = Asked::of_s3(action, &place, "b", key);
            assert_eq!(permits(&region, INSTANCE, &asked), allowed, "{action} {key}");
        }
        assert!(allows(&region, &place, "i-without-a-profile", "ec2", "DetachVolume", &json!({})));
    }
}
