//! Tests of the preflight checks against an in-memory AWS.

use serde_json::{Value as Json, json};

use super::fake_aws::{FakeAws, now};
use crate::cluster::api::{Context, Plan, PreviewUse, Previewed, Prior, Requester, Settings};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::{plan, preview};
use crate::failure::{Client, Failure, FailureKind};
use crate::path::{Casing, Path};
use crate::ports::*;
use crate::value::Value;

pub(super) const ARN: &str = "arn:aws:cloudformation:eu-central-1:123456789012:stack/joint/1";

fn kind(name: &str, memory_gib: u64, architecture: &str, disks: u64) -> InstanceType {
    InstanceType {
        name: name.into(),
        vcpus: 16,
        memory_mib: memory_gib * 1024,
        architecture: architecture.into(),
        instance_store_gb: disks,
    }
}

fn image(id: &str, architecture: &str) -> Image {
    Image { id: id.into(), architecture: architecture.into(), created: id.into(), ..Image::default() }
}

pub(super) fn world() -> FakeAws {
    FakeAws {
        template: "Resources: {}".into(),
        subnets: vec![Subnet {
            id: "subnet-00000001".into(),
            vpc_id: "vpc-00000001".into(),
            cidr: "10.0.0.0/24".into(),
            zone: "eu-central-1a".into(),
            assigns_public_ip: false,
            free_addresses: 200,
            ..Subnet::default()
        }],
        vpcs: vec![Vpc {
            id: "vpc-00000001".into(),
            cidr: "10.0.0.0/16".into(),
            dns_hostnames: true,
            ..Vpc::default()
        }],
        groups: vec![SecurityGroup { id: "sg-00000001".into(), vpc_id: "vpc-00000001".into(), ingress: Vec::new() }],
        keys: ["analytics".to_owned()].into(),
        tables: vec![RouteTable {
            id: "rtb-00000001".into(),
            main: true,
            subnet_ids: vec![],
            default_route: Some("tgw".into()),
            has_gateway_endpoint: false,
        }],
        types: vec![
            kind("r4.4xlarge", 122, "x86_64", 0),
            kind("r6gd.4xlarge", 128, "arm64", 950),
            kind("t3.medium", 4, "x86_64", 0),
            kind("g6.xlarge", 16, "x86_64", 0),
        ],
        offered: ["r4.4xlarge", "r6gd.4xlarge", "t3.medium", "g6.xlarge", "r5.4xlarge"].map(str::to_owned).to_vec(),
        images: vec![image("ami-00000001", "x86_64"), image("ami-00000002", "x86_64"), image("ami-00000003", "arm64")],
        buckets: [("my-bucket".to_owned(), "eu-central-1".to_owned())].into(),
        account: "123456789012".into(),
        ..FakeAws::default()
    }
}

pub(super) fn inputs(pairs: &[(&str, Json)]) -> Inputs {
    let mut inputs = Inputs::from(&json!({
        "network": { "vpcId": "vpc-00000001", "subnetId": "subnet-00000001", "securityGroupIds": ["sg-00000001"] },
        "ec2": { "workerCount": 3 },
        "alluxio": { "s3RootMount": "s3://my-bucket/alluxio" },
        "stack": { "name": "joint" },
    }));
    for (path, json) in pairs {
        inputs.put(&Path::field(path), Value::from(json));
    }
    inputs
}

pub(super) fn requester() -> Requester {
    Requester::new(Client::Pulumi, "urn")
}

pub(super) fn run(world: &FakeAws, prior: Option<&Prior>, inputs: &Inputs) -> Result<Previewed, Failure> {
    now(preview(Context::new(world.ports(), &requester(), &Settings::default()), prior, inputs, PreviewUse::Shown))
}

pub(super) fn violations(result: Result<Previewed, Failure>) -> Vec<(u16, String)> {
    let place = |found: &crate::failure::Violation| (found.code.number, found.path.render(Casing::Camel));
    match result {
        Ok(previewed) => previewed.plan.violations.iter().map(place).collect(),
        Err(failure) => failure.violations.iter().map(place).collect(),
    }
}

pub(super) fn prior() -> Prior {
    Prior::new(
        ARN,
        inputs(&[]),
        Value::from(&json!({ "stackId": ARN, "coordinatorUrl": "http://10.0.0.5:8080", "stackOutputs": {} })),
    )
    .expect("a known form")
}

/// Case name, change to the fake AWS, input overrides, and the expected code and path.
type Row = (&'static str, fn(&mut FakeAws), &'static [(&'static str, &'static str)], u16, &'static str);

#[test]
fn every_rule_reports_code_and_path() {
    let rows: &[Row] = &[
        ("no VPC", |world| world.vpcs.clear(), &[], 1130, "network.vpcId"),
        ("no subnet", |world| world.subnets.clear(), &[], 1131, "network.subnetId"),
        ("subnet elsewhere", |world| world.subnets[0].vpc_id = "vpc-2".into(), &[], 1132, "network.subnetId"),
        ("full subnet", |world| world.subnets[0].free_addresses = 4, &[], 1133, "network.subnetId"),
        ("no group", |world| world.groups.clear(), &[], 1134, "network.securityGroupIds"),
        ("group elsewhere", |world| world.groups[0].vpc_id = "vpc-2".into(), &[], 1135, "network.securityGroupIds"),
        ("no key", |_| {}, &[("ec2.keyName", "\"mine\"")], 1136, "ec2.keyName"),
        ("unknown type", |_| {}, &[("ec2.workerInstanceType", "\"r9.4xlarge\"")], 1137, "ec2.workerInstanceType"),
        (
            "not in the zone",
            |world| {
                world.offered.remove(0);
            },
            &[],
            1137,
            "ec2.workerInstanceType",
        ),
        ("no image", |_| {}, &[("ec2.imageId", "\"ami-00000009\"")], 1138, "ec2.imageId"),
        ("ARM image", |_| {}, &[("ec2.imageId", "\"ami-00000003\"")], 1139, "ec2.imageId"),
        ("no bucket", |world| world.buckets.clear(), &[], 1140, "alluxio.s3RootMount"),
        (
            "foreign bucket",
            |world| {
                let region = world.buckets.insert("my-bucket".into(), "us-east-1".into());
                world.buckets.extend(region.map(|region| ("assets".into(), region)));
            },
            &[("stack.assetBucket", "\"assets\"")],
            1141,
            "alluxio.s3RootMount",
        ),
        ("no route table", |_| {}, &[("network.routeTableIds", "[\"rtb-00000009\"]")], 1143, "network.routeTableIds"),
        (
            "no DNS names",
            |world| {
                world.tables[0].default_route = None;
                world.vpcs[0].dns_hostnames = false;
            },
            &[],
            1144,
            "network.vpcId",
        ),
        (
            "endpoints of another stack",
            |world| {
                world.tables[0].default_route = None;
                world.endpoints = vec![crate::ports::VpcEndpoint {
                    service: "com.amazonaws.eu-central-1.ec2".into(),
                    tags: [("aws:cloudformation:stack-name".to_owned(), "other".to_owned())].into(),
                    ..Default::default()
                }];
            },
            &[("packages.mirrorUri", "\"s3://my-bucket/mirror\""), ("presto.version", "483")],
            1164,
            "network.vpcEndpoints",
        ),
        ("small workers", |_| {}, &[("ec2.workerInstanceType", "\"t3.medium\"")], 1052, "ec2.workerInstanceType"),
        (
            "small coordinator",
            |_| {},
            &[("ec2.coordinatorInstanceType", "\"t3.medium\"")],
            1052,
            "ec2.coordinatorInstanceType",
        ),
        (
            "half of a small type",
            |world| world.types.push(kind("m5.large", 8, "x86_64", 0)),
            &[("ec2.workerInstanceType", "\"m5.large\""), ("alluxio.workerStorage.percent", "50")],
            1052,
            "ec2.workerInstanceType",
        ),
        (
            "large cache",
            |_| {},
            &[("ec2.workerInstanceType", "\"g6.xlarge\""), ("alluxio.workerStorage.percent", "95")],
            1052,
            "ec2.workerInstanceType",
        ),
        (
            "no disks",
            |_| {},
            &[("ec2.workerInstanceType", "\"g6.xlarge\""), ("alluxio.workerStorage.medium", "\"instanceStore\"")],
            1050,
            "alluxio.workerStorage.medium",
        ),
        ("no internet access", |world| world.tables[0].default_route = None, &[], 1090, "packages.mirrorUri"),
        (
            "no public address",
            |world| world.tables[0].default_route = Some("igw".into()),
            &[],
            1090,
            "packages.mirrorUri",
        ),
        (
            "no endpoints",
            |world| world.tables[0].default_route = None,
            &[
                ("network.vpcEndpoints", "\"none\""),
                ("packages.mirrorUri", "\"s3://my-bucket/m\""),
                ("presto.version", "483"),
            ],
            1091,
            "network.vpcEndpoints",
        ),
        (
            "name taken",
            |world| world.stack = Some(Stack { name: "joint".into(), ..Stack::default() }),
            &[],
            3002,
            "stack.name",
        ),
        (
            "folder without etc",
            |world| {
                world.files.insert("conf".into(), vec![("config.properties".into(), "a".into())]);
            },
            &[("presto.workerConfiguration", "\"conf\""), ("stack.assetBucket", "\"my-bucket\"")],
            1101,
            "presto.workerConfiguration",
        ),
        (
            "HTTP switched off",
            |world| {
                let text = "# ours\nhttp-server.http.enabled = false\n";
                world.files.insert("conf".into(), vec![("etc/config.properties".into(), text.into())]);
            },
            &[("presto.coordinatorConfiguration", "\"conf\""), ("stack.assetBucket", "\"my-bucket\"")],
            1151,
            "presto.coordinatorConfiguration",
        ),
        (
            "another port",
            |world| {
                let text = "http-server.http.port=9090";
                world.files.insert("conf".into(), vec![("etc/config.properties".into(), text.into())]);
            },
            &[("presto.workerConfiguration", "\"conf\""), ("stack.assetBucket", "\"my-bucket\"")],
            1151,
            "presto.workerConfiguration",
        ),
        (
            "access control on workers",
            |world| {
                let text = "access-control.name=read-only";
                world.files.insert("conf".into(), vec![("etc/access-control.properties".into(), text.into())]);
            },
            &[("presto.workerConfiguration", "\"conf\""), ("stack.assetBucket", "\"my-bucket\"")],
            1151,
            "presto.workerConfiguration",
        ),
        (
            "a catalog that bypasses the cache",
            |world| {
                let text = "connector.name=iceberg\niceberg.catalog.type=glue\n";
                world.files.insert("conf".into(), vec![("etc/catalog/lake.properties".into(), text.into())]);
            },
            &[("presto.coordinatorConfiguration", "\"conf\""), ("stack.assetBucket", "\"my-bucket\"")],
            1152,
            "presto.coordinatorConfiguration",
        ),
        (
            "a property that the release does not know",
            |world| {
                let text = "connector.name=hive\nhive.max-initial-splits=100\n";
                world.files.insert("conf".into(), vec![("etc/catalog/hive.properties".into(), text.into())]);
            },
            &[
                ("presto.coordinatorConfiguration", "\"conf\""),
                ("presto.version", "483"),
                ("stack.assetBucket", "\"my-bucket\""),
            ],
            1167,
            "presto.coordinatorConfiguration",
        ),
        (
            "empty script",
            |world| {
                world.files.insert("boot.sh".into(), vec![("boot.sh".into(), " \n".into())]);
            },
            &[("presto.bootstrapScript", "\"boot.sh\""), ("stack.assetBucket", "\"my-bucket\"")],
            1102,
            "presto.bootstrapScript",
        ),
        (
            "a script with a non-breaking space",
            |world| {
                world.files.insert("boot.sh".into(), vec![("boot.sh".into(), "set\u{a0}-e\n".into())]);
            },
            &[("presto.bootstrapScript", "\"boot.sh\""), ("stack.assetBucket", "\"my-bucket\"")],
            1103,
            "presto.bootstrapScript",
        ),
        (
            "a size without its unit",
            |world| {
                let text = "query.max-memory=3G\n";
                world.files.insert("conf".into(), vec![("etc/config.properties".into(), text.into())]);
            },
            &[("presto.coordinatorConfiguration", "\"conf\""), ("stack.assetBucket", "\"my-bucket\"")],
            1103,
            "presto.coordinatorConfiguration",
        ),
        (
            "absent script",
            |_| {},
            &[("presto.bootstrapScript", "\"boot.sh\""), ("stack.assetBucket", "\"my-bucket\"")],
            1002,
            "presto.bootstrapScript",
        ),
    ];
    for (name, change, pairs, code, path) in rows {
        let mut world = world();
        change(&mut world);
        let pairs: Vec<(&str, Json)> =
            pairs.iter().map(|(path, json)| (*path, serde_json::from_str(json).expect(name))).collect();
        let violations = violations(run(&world, None, &inputs(&pairs)));
        assert!(violations.contains(&(*code, (*path).to_owned())), "{name}: {violations:?}");
    }
}

#[test]
fn reports_used_gateway_endpoint_of_another_stack() {
    let mut world = world();
    world.tables[0].default_route = None;
    let inputs = inputs(&[("packages.mirrorUri", json!("s3://my-bucket/mirror")), ("presto.version", json!(483))]);
    for (table, is_reported) in [("rtb-00000001", true), ("rtb-00000002", false)] {
        world.endpoints = vec![crate::ports::VpcEndpoint {
            service: "com.amazonaws.eu-central-1.s3".into(),
            route_tables: Some(vec![table.to_owned()]),
            tags: [("aws:cloudformation:stack-name".to_owned(), "other".to_owned())].into(),
            ..Default::default()
        }];
        let violations = violations(run(&world, None, &inputs));
        assert_eq!(violations.iter().any(|(code, _)| *code == 1164), is_reported, "{table}: {violations:?}");
    }
}

#[test]
fn configuration_without_conflicts_passes() {
    let mut world = world();
    let files = [
        ("etc/config.properties", "http-server.http.port=8080\nquery.max-memory=1GB\naccess-control.config-files=a"),
        ("etc/access-control.properties", "access-control.name=read-only"),
        ("etc/catalog/lake.properties", "connector.name=iceberg\ns3.security-mapping.config-file=etc/s3.json"),
        ("etc/catalog/tpch.properties", "connector.name=tpch"),
    ];
    world.files.insert("conf".into(), files.map(|(name, text)| (name.into(), text.into())).to_vec());
    // A catalog that only has the node's security mapping misses the first tier.
    for (mode, expected) in [("cluster", &[][..]), ("tiered", &[1152])] {
        let inputs = inputs(&[
            ("presto.coordinatorConfiguration", json!("conf")),
            ("stack.assetBucket", json!("my-bucket")),
            ("alluxio.mode", json!(mode)),
        ]);
        let codes: Vec<_> = violations(run(&world, None, &inputs)).into_iter().map(|(code, _)| code).collect();
        assert_eq!(codes, expected, "{mode}");
    }
}

#[test]
fn valid_program_passes_and_collects_facts() {
    let world = world();
    let inputs = inputs(&[("ec2.keyName", json!("analytics"))]);
    assert_eq!(violations(run(&world, None, &inputs)), []);
    let plan = plan(None, &inputs);
    let facts =
        now(super::preflight(Context::new(world.ports(), &requester(), &Settings::default()), None, &inputs, &plan))
            .expect("facts");
    assert_eq!(facts.has_internet_access(&inputs), Some(true));
    assert_eq!(facts.newest_images.get("x86_64").map(|image| image.id.as_str()), Some("ami-00000002"));
    assert_eq!(facts.subnet_route_table().map(|table| table.id.as_str()), Some("rtb-00000001"));
    assert_eq!(facts.instance_types.get("r4.4xlarge").map(|known| known.memory_mib), Some(122 * 1024));
}

#[test]
fn reports_several_errors_at_once() {
    let mut world = world();
    world.groups.clear();
    world.buckets.clear();
    let inputs = inputs(&[("ec2.keyName", json!("mine")), ("ec2.imageId", json!("ami-00000009"))]);
    let violations: Vec<u16> = violations(run(&world, None, &inputs)).into_iter().map(|(code, _)| code).collect();
    assert_eq!(violations, [1134, 1136, 1138, 1140]);
}

#[test]
fn unavailable_instance_type_suggests_the_nearest() {
    let mut world = world();
    world.offered.retain(|name| name != "r4.4xlarge");
    let failure = run(&world, None, &inputs(&[])).expect_err("not offered");
    let text = failure.render(Client::Pulumi);
    assert!(text.contains("not offered in eu-central-1a") && text.contains("`r5.4xlarge`"), "{text}");
}

#[test]
fn a_read_that_is_denied_becomes_a_warning() {
    let actions = [
        "ec2:DescribeSubnets",
        "ec2:DescribeVpcs",
        "ec2:DescribeSecurityGroups",
        "ec2:DescribeKeyPairs",
        "ec2:DescribeRouteTables",
        "ec2:DescribeVpcEndpoints",
        "ec2:DescribeInstanceTypes",
        "ec2:DescribeInstanceTypeOfferings",
        "ec2:DescribeImages",
        "s3:ListBucket",
        "cloudformation:DescribeStacks",
    ];
    for action in actions {
        let mut world = world();
        world.faults.insert(action, CallErrorKind::Denied);
        let previewed = run(&world, None, &inputs(&[("ec2.keyName", json!("analytics"))])).expect(action);
        let (of_endpoints, warnings): (Vec<_>, Vec<_>) =
            previewed.plan.violations.iter().partition(|warning| warning.code.number == 1091);
        assert_eq!(of_endpoints.len(), usize::from(action == "ec2:DescribeRouteTables"), "{action}");
        assert!(!warnings.is_empty(), "{action}");
        for warning in warnings {
            assert_eq!(warning.code.number, 1142, "{action}");
            assert!(warning.render(Client::Pulumi).contains(action), "{action}");
        }
    }
}

#[test]
fn bad_credentials_and_an_unreachable_endpoint_are_failures() {
    for (kind, expected) in [
        (CallErrorKind::Credentials, FailureKind::Denied),
        (CallErrorKind::Transport, FailureKind::Unreachable),
        (CallErrorKind::Throttled, FailureKind::Unreachable),
    ] {
        let mut world = world();
        world.faults.insert("ec2:DescribeSubnets", kind);
        let failure = run(&world, None, &inputs(&[])).expect_err("a failure");
        assert_eq!(failure.kind, expected);
    }
}

#[test]
fn a_replacement_can_be_prevented() {
    let prior = Prior::new(ARN, inputs(&[]), Value::Null).expect("a known form");
    let after = inputs(&[("stack.name", json!("next")), ("stack.preventReplacement", json!(true))]);
    let world = world();
    let (requester, settings) = (requester(), Settings::default());
    let refused =
        now(preview(Context::new(world.ports(), &requester, &settings), Some(&prior), &after, PreviewUse::Shown));
    assert_eq!(Vec::from_iter(refused.expect_err("refused").violations.iter().map(|found| found.code.number)), [1117]);
}

#[test]
fn guards_of_the_account_come_first() {
    let world = world();
    let settings = Settings { forbidden_accounts: vec!["123456789012".into()], ..Settings::default() };
    let none = &inputs(&[]);
    let previewed = now(preview(Context::new(world.ports(), &requester(), &settings), None, none, PreviewUse::Shown));
    let failure = previewed.expect_err("forbidden");
    assert_eq!((failure.kind, failure.code.number), (FailureKind::Denied, 2003));
    assert_eq!(*world.calls.lock().expect("calls"), ["sts:GetCallerIdentity"]);
}

#[test]
fn own_existing_stack_is_accepted() {
    let mut world = world();
    let tags = [("starburst:owner".to_owned(), "urn".to_owned())].into();
    world.stack = Some(Stack { name: "joint".into(), tags, ..Stack::default() });
    assert_eq!(violations(run(&world, None, &inputs(&[]))), []);
}

#[test]
fn unknown_inputs_are_not_asked_for() {
    let world = world();
    let mut inputs = inputs(&[]);
    for path in ["network.vpcId", "network.subnetId", "network.securityGroupIds", "alluxio.s3RootMount"] {
        inputs.put(&Path::field(path), Value::Unknown);
    }
    assert_eq!(violations(run(&world, None, &inputs)), []);
    let calls = world.calls.lock().expect("calls").clone();
    assert!(!calls.contains(&"ec2:DescribeSubnets") && !calls.contains(&"s3:ListBucket"), "{calls:?}");
}

#[test]
fn empty_or_operational_changes_make_no_calls() {
    for after in [inputs(&[]), inputs(&[("stack.onConflict", json!("wait"))])] {
        let world = world();
        let previewed = run(&world, Some(&prior()), &after).expect("no failure");
        assert!(world.calls.lock().expect("calls").is_empty());
        assert_eq!(previewed.outputs.at(&Path::field("coordinatorUrl")), &Value::text("http://10.0.0.5:8080"));
    }
}

#[test]
fn update_reads_only_for_changed_inputs() {
    let calls = |pairs: &[(&str, Json)]| {
        let world = world();
        run(&world, Some(&prior()), &inputs(pairs)).expect("no failure");
        world.calls.into_inner().expect("calls")
    };
    let (account, of_key) = (["sts:GetCallerIdentity"], ["ec2:DescribeSubnets", "ec2:DescribeKeyPairs"]);
    let stack = [
        "cloudformation:DescribeStacks",
        "cloudformation:GetTemplate",
        "autoscaling:DescribeAutoScalingGroups",
        "cloudformation:ListStackResources",
    ];
    assert_eq!(calls(&[("stack.tags", json!({ "a": "b" }))]), [&account[..], &stack].concat());
    let vcpus = ["ec2:DescribeInstanceTypes"];
    assert_eq!(calls(&[("ec2.keyName", json!("analytics"))]), [&account[..], &of_key, &stack, &vcpus].concat());
    let types = calls(&[("ec2.workerInstanceType", json!("r6gd.4xlarge"))]);
    assert!(types.contains(&"ec2:DescribeInstanceTypes") && types.contains(&"ec2:DescribeImages"), "{types:?}");
    let described = types.iter().filter(|call| **call == "cloudformation:DescribeStacks").count();
    assert_eq!(described, 1, "its own stack, and no other");
}

#[test]
fn a_roll_needs_room_for_one_batch_beside_the_cluster() {
    let after = inputs(&[("ec2.workerInstanceType", json!("r6gd.4xlarge"))]);
    let mut world = world();
    world.subnets[0].free_addresses = 0;
    assert_eq!(violations(run(&world, Some(&prior()), &after)), [(1133, "network.subnetId".to_owned())]);
    world.subnets[0].free_addresses = 1;
    assert_eq!(violations(run(&world, Some(&prior()), &after)), []);
}

#[test]
fn preview_keeps_stable_outputs_known() {
    let world = world();
    let scaled = run(&world, Some(&prior()), &inputs(&[("ec2.workerCount", json!(5))])).expect("no failure");
    assert_eq!(scaled.outputs.at(&Path::field("coordinatorUrl")), &Value::text("http://10.0.0.5:8080"));
    assert!(!scaled.outputs.at(&Path::field("stackOutputs")).is_unknown());
    assert_eq!(scaled.outputs.at(&Path::field("ec2.workerCount")), &Value::integer(5));
    let created = run(&world, None, &inputs(&[])).expect("no failure");
    assert_eq!(created.outputs.at(&Path::field("stackName")), &Value::text("joint"));
    assert_eq!(created.outputs.at(&Path::field("region")), &Value::text("eu-central-1"));
    for output in starburst_schema::OUTPUTS.iter().filter(|output| !["stackName", "region"].contains(&output.name)) {
        assert!(created.outputs.at(&Path::field(output.name)).is_unknown(), "{}", output.name);
    }
}

#[test]
fn an_error_of_the_plan_comes_with_those_of_preflight() {
    let world = world();
    let after = inputs(&[("stack.preventReplacement", json!(true)), ("stack.template.body", json!("Resources: {}"))]);
    let codes = Vec::from_iter(violations(run(&world, Some(&prior()), &after)).into_iter().map(|(code, _)| code));
    assert_eq!(codes, [1117, 1159, 1159, 1159, 1159, 1159]);
}

#[test]
fn a_replacement_reports_all_errors_at_once() {
    let after = inputs(&[("stack.preventReplacement", json!(true)), ("network.subnetId", json!("subnet-00000002"))]);
    let expected = [1117, 1131].map(|code| (code, "network.subnetId".to_owned()));
    assert_eq!(violations(run(&world(), Some(&prior()), &after)), expected);
}

#[test]
fn every_preflight_code_has_a_test() {
    let plan = Plan::default();
    assert!(plan.is_empty());
    let here = [
        1130, 1131, 1132, 1133, 1134, 1135, 1136, 1137, 1138, 1139, 1140, 1141, 1142, 1143, 1144, 1149, 1150, 1151,
        1152,
    ];
    let of_custom_templates = super::custom_template_tests::CODES;
    // 1161 needs no read: the plan reports it.
    let codes = starburst_schema::codes::input::CODES.iter().map(|code| code.number);
    let codes = codes.filter(|number| *number >= 1130 && *number != 1161);
    // Scenarios of `tests/suite`: `canaries/properties.rs`, `preview_warnings.rs`, `cache_modes.rs`, `endpoints.rs`,
    // `access.rs`, `isolation.rs`, `roles.rs`, `preload.rs`, `proxy.rs`, `first_cluster.rs`, `settings.rs`,
    // `access/large.rs`, `access/mistakes.rs`, `mirror.rs`, `terraform/faults.rs`, `other_clusters.rs`,
    // `coordinator_count.rs`, `snapshots.rs`, `company.rs`, `property_values.rs`, `scaling/capacity.rs`, `answers.rs`
    // and `old_stacks.rs`; and `client_suite/guards.rs`.
    let on_the_simulator = (1168..=1230).filter(|number| ![1214, 1225].contains(number)).collect::<Vec<_>>();
    assert_eq!(
        codes.collect::<Vec<_>>(),
        [&here[..], of_custom_templates, &[1164, 1165, 1166, 1167], &on_the_simulator].concat()
    );
}
