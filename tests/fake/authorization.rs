//! Evaluates the IAM policies that a stack gives to an instance's role. Real nodes use their instance's credentials,
//! so a permission missing from a template fails here as it would on AWS. Supports only the features that the templates
//! use: Allow, wildcards, and the conditions below. Anything else does not match. Source: IAM user guide, policy
//! evaluation logic, global condition keys.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::groups::Group;
use crate::handlers::covers;
use crate::intrinsics::text;
use crate::state::{AccountRegion, Region, State};

/// An IAM authorization request for one resource of a call.
pub struct AuthorizationRequest {
    /// IAM's action.
    action: String,
    resource: Resource,
    /// Values of condition keys.
    keys: BTreeMap<String, Vec<String>>,
}

/// A resource of a call.
struct Resource {
    /// `*` for calls without a resource.
    arn: String,
    tags: BTreeMap<String, String>,
}

impl Resource {
    /// `tags` is a list in the form of EC2, or of the other services.
    fn new(arn: String, tags: &Value) -> Self {
        let pair = |tag: &Value| match tag.get("key") {
            Some(key) => (text(key), text(&tag["value"])),
            None => (text(&tag["Key"]), text(&tag["Value"])),
        };
        Self { arn, tags: tags.as_array().into_iter().flatten().map(pair).collect() }
    }

    fn untagged(arn: impl Into<String>) -> Self {
        Self::new(arn.into(), &Value::Null)
    }
}

impl AuthorizationRequest {
    /// Returns the request for an S3 bucket or object. `action` is an IAM action or an API operation.
    #[must_use]
    pub fn of_s3(action: &str, place: &AccountRegion, bucket: &str, key: &str) -> Self {
        let action = match action.trim_start_matches("s3:") {
            "HeadBucket" | "ListObjectsV2" => "ListBucket",
            "HeadObject" => "GetObject",
            same => same,
        };
        let object = if key.is_empty() { String::new() } else { format!("/{key}") };
        let resource = Resource::untagged(format!("arn:{}:s3:::{bucket}{object}", place.partition()));
        Self { action: format!("s3:{action}"), resource, keys: region(place) }
    }

    /// Returns all authorization requests for a call to a service other than S3.
    #[must_use]
    pub fn of(found: &Region, place: &AccountRegion, service: &str, action: &str, params: &Value) -> Vec<Self> {
        let prefix = if service == "monitoring" { "cloudwatch" } else { service };
        let mut keys = region(place);
        if let Some(namespace) = params.get("Namespace") {
            keys.insert("cloudwatch:namespace".to_owned(), vec![text(namespace)]);
        }
        if let Some(tags) = params.get("Tag").or_else(|| params.get("Tags")).and_then(Value::as_array) {
            keys.insert("aws:TagKeys".to_owned(), tags.iter().map(|tag| text(&tag["Key"])).collect());
        }
        let ask = |resource| Self { action: format!("{prefix}:{action}"), resource, keys: keys.clone() };
        let mut all: Vec<Self> = resources(found, place, service, action, params).into_iter().map(ask).collect();
        // AWS returns the allowed secrets of a batch. The simulator denies the whole batch, so that a test notices.
        for id in params["SecretIdList"].as_array().into_iter().flatten() {
            all.extend(Self::of(found, place, service, "GetSecretValue", &json!({ "SecretId": id })));
        }
        all
    }
}

fn region(place: &AccountRegion) -> BTreeMap<String, Vec<String>> {
    BTreeMap::from([("aws:RequestedRegion".to_owned(), vec![place.region.clone()])])
}

/// Returns the resources of a call. Source: Service Authorization Reference.
fn resources(found: &Region, place: &AccountRegion, service: &str, action: &str, params: &Value) -> Vec<Resource> {
    let named = |key: &str| params.get(key).map(text).unwrap_or_default();
    let mut names = Vec::new();
    texts(params, &mut names);
    let all = match service {
        "ec2" | "autoscaling" if action.starts_with("Describe") => Vec::new(),
        "ec2" => {
            let objects = found.ec2.iter().flat_map(|(kind, all)| names.iter().map(move |id| (kind, id, all.get(*id))));
            let resource = |(kind, id, object): (&&str, &&str, Option<&Value>)| {
                Some(Resource::new(place.arn("ec2", &format!("{kind}/{id}")), &object?["tagSet"]))
            };
            objects.filter_map(resource).collect()
        }
        "autoscaling" => {
            let is_named = |group: &&Group| {
                names.contains(&group.name.as_str()) || group.instances.iter().any(|one| one.id == named("InstanceId"))
            };
            let arn = |name: &str| place.arn("autoscaling", &format!("autoScalingGroup:0:autoScalingGroupName/{name}"));
            found
                .groups
                .values()
                .filter(is_named)
                .map(|group| Resource::new(arn(&group.name), &json!(group.tags)))
                .collect()
        }
        "cloudformation" if !named("StackName").is_empty() && action != "GetTemplateSummary" => {
            let stack = found.stacks.values().find(|stack| [&stack.arn, &stack.name].contains(&&named("StackName")));
            let new = || place.arn("cloudformation", &format!("stack/{}/0", named("StackName")));
            vec![Resource::untagged(stack.map_or_else(new, |stack| stack.arn.clone()))]
        }
        "cloudformation" if action.ends_with("ChangeSet") => {
            vec![Resource::untagged(place.arn("cloudformation", "stack/of-change-set/0"))]
        }
        "secretsmanager" if !matches!(action, "BatchGetSecretValue" | "ListSecrets") => {
            let tags = found.secrets.get(&named("SecretId")).map_or(&Value::Null, |secret| &secret.tags);
            vec![Resource::new(named("SecretId"), tags)]
        }
        "glue" => {
            glue_resources(action, params).iter().map(|name| Resource::untagged(place.arn("glue", name))).collect()
        }
        "acm" => vec![Resource::untagged(named("CertificateArn"))],
        "logs" => {
            let stream = format!("log-group:{}:log-stream:{}", named("logGroupName"), named("logStreamName"));
            vec![Resource::untagged(place.arn("logs", &stream))]
        }
        _ => Vec::new(),
    };
    if all.is_empty() { vec![Resource::untagged("*")] } else { all }
}

/// An action needs the permission on its resource and on all that contain it. Deleting a database also needs it on
/// the contents. Source: AWS Glue developer guide, "Specifying AWS Glue resource ARNs".
fn glue_resources(action: &str, params: &Value) -> Vec<String> {
    let name = |pointers: &[&str]| pointers.iter().find_map(|pointer| params.pointer(pointer)?.as_str()).unwrap_or("*");
    let (database, contents) = if action.contains("Database") {
        let kinds: &[&str] = if action == "DeleteDatabase" { &["table", "userDefinedFunction"] } else { &[] };
        (name(&["/Name", "/DatabaseInput/Name"]), Vec::from_iter(kinds.iter().map(|kind| (*kind, "*"))))
    } else if action.contains("Function") {
        (
            name(&["/DatabaseName"]),
            vec![("userDefinedFunction", name(&["/FunctionName", "/FunctionInput/FunctionName"]))],
        )
    } else {
        (name(&["/DatabaseName"]), vec![("table", name(&["/TableName", "/Name", "/TableInput/Name"]))])
    };
    // A list of databases has only those that the caller may read.
    let own = (action != "GetDatabases").then(|| format!("database/{database}"));
    let contents = contents.into_iter().map(|(kind, name)| format!("{kind}/{database}/{name}"));
    ["catalog".to_owned()].into_iter().chain(own).chain(contents).collect()
}

/// Collects all strings in the parameters.
fn texts<'a>(params: &'a Value, all: &mut Vec<&'a str>) {
    match params {
        Value::String(text) => all.push(text),
        Value::Array(items) => items.iter().for_each(|item| texts(item, all)),
        Value::Object(members) => members.values().for_each(|member| texts(member, all)),
        _ => {}
    }
}

/// Returns whether a call is allowed, and records it if [`State::iam_requests`] is set. Callers other than instances
/// may do everything. So may an instance whose profile comes from the user rather than from a stack.
pub fn check(w: &mut State, place: &AccountRegion, instance: Option<&str>, call: &[AuthorizationRequest]) -> bool {
    let found = w.region(place);
    let role = instance.and_then(|instance| role(found, instance));
    if instance.is_some() && role.is_none() {
        return true;
    }
    let statements = role.as_ref().map(|role| statements(found, role));
    let mut verdicts = call.iter().map(|request| {
        let is_allowed = statements.as_ref().is_none_or(|statements| permits(statements, request));
        if let Some(recorded) = &mut w.iam_requests {
            // Record only one object per folder.
            let folder: Vec<&str> = request.resource.arn.splitn(3, '/').take(2).collect();
            let kind = format!("{role:?} {} {folder:?} {:?} {is_allowed}", request.action, request.keys);
            recorded.entry(kind).or_insert_with(|| {
                let AuthorizationRequest { action, resource, keys } = request;
                json!({ "role": role, "statements": statements, "action": action, "resource": resource.arn,
                    "tags": resource.tags, "keys": keys, "isAllowed": is_allowed })
            });
        }
        is_allowed
    });
    verdicts.all(|is_allowed| is_allowed)
}

fn permits(statements: &[Value], request: &AuthorizationRequest) -> bool {
    statements.iter().any(|statement| {
        statement["Effect"] == "Allow"
            && list(&statement["Action"]).iter().any(|pattern| covers(pattern, &request.action))
            && list(statement.get("NotResource").unwrap_or(&statement["Resource"]))
                .iter()
                .any(|pattern| covers(pattern, &request.resource.arn))
                != statement.get("NotResource").is_some()
            && holds(&statement["Condition"], request)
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
    let attached = own.map(|role| list(&role.properties["ManagedPolicyArns"])).unwrap_or_default();
    let own = own.and_then(|role| role.properties["Policies"].as_array()).into_iter().flatten().flat_map(of);
    let shared = found.objects.iter().filter(|((kind, id), policy)| {
        attached.contains(id)
            || kind == "AWS::IAM::Policy" && list(&policy.properties["Roles"]).iter().any(|name| name == role)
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

fn holds(condition: &Value, request: &AuthorizationRequest) -> bool {
    let tests = condition.as_object().into_iter().flatten();
    tests
        .flat_map(|(operator, keys)| {
            keys.as_object().into_iter().flatten().map(move |(key, wanted)| (operator, key, wanted))
        })
        .all(|(operator, key, wanted)| {
            let wanted = list(wanted);
            match (operator.as_str(), key.strip_prefix("aws:ResourceTag/")) {
                ("StringEquals", Some(tag)) => {
                    request.resource.tags.get(tag).is_some_and(|value| wanted.contains(value))
                }
                ("Null", Some(tag)) => wanted.contains(&(!request.resource.tags.contains_key(tag)).to_string()),
                ("StringEquals", None) => {
                    request.keys.get(key).is_some_and(|values| values.iter().any(|value| wanted.contains(value)))
                }
                ("ForAllValues:StringEquals", None) => {
                    request.keys.get(key).is_none_or(|values| values.iter().all(|value| wanted.contains(value)))
                }
                ("ForAllValues:StringLike", None) => {
                    let is_like = |value: &String| wanted.iter().any(|pattern| covers(pattern, value));
                    request.keys.get(key).is_none_or(|values| values.iter().all(is_like))
                }
                _ => false,
            }
        })
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::{AuthorizationRequest, permits, role, statements};
    use crate::seed;
    use crate::state::{AccountRegion, Object, Region};
    use crate::time::Timestamp;

    const INSTANCE: &str = "i-1";

    fn may(region: &Region, request: &AuthorizationRequest) -> bool {
        permits(&statements(region, &role(region, INSTANCE).unwrap()), request)
    }

    fn allows(region: &Region, place: &AccountRegion, action: &str, params: &Value) -> bool {
        AuthorizationRequest::of(region, place, "ec2", action, params).iter().all(|request| may(region, request))
    }

    fn region(place: &AccountRegion, statements: &Value) -> Region {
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
        let place = AccountRegion { account: "123456789012".to_owned(), region: "us-east-1".to_owned() };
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
            allows(&region, &place, "AttachVolume", &params)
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
        assert!(allows(&shared, &place, "AttachVolume", &params));
        assert!(!allows(&region, &place, "DetachVolume", &json!({ "VolumeId": "vol-1" })));
        for (action, key, allowed) in [
            ("s3:GetObject", "alluxio/a", true),
            ("s3:GetObject", "alluxio-finance/a", false),
            ("s3:PutObject", "alluxio/a", false),
        ] {
            let request = AuthorizationRequest::of_s3(action, &place, "b", key);
            assert_eq!(may(&region, &request), allowed, "{action} {key}");
        }
        assert_eq!(role(&region, "i-without-a-profile"), None);
    }
}
