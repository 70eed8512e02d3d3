//! The lists of a large organisation, under both clients and within the quotas of IAM and EC2.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Instant;

use anyhow::{Result, ensure};
use fake_aws::{self as fake, seed};
use serde_json::{Value as Json, json};
use starburst_tests::support::deployment::{Program, on_both};
use starburst_tests::support::model_world::nodes;
use starburst_tests::support::pulumi::{REGION, STACK};
use starburst_tests::support::terraform::core::Action;
use starburst_tests::support::with;

use super::{UPDATED, secret, secured};
use crate::parity::both::{Both, Outcome};
use crate::preview_warnings::says;

const UNCHANGED: Outcome = Outcome::Done(Action::NoOp);
const UPLOADS: &str = seed::OTHER_BUCKET;
const POLICY: &str = "AWS::IAM::ManagedPolicy";

fn list(count: usize, item: impl Fn(usize) -> String) -> Json {
    (0..count).map(item).collect()
}

fn networks(count: usize) -> Json {
    list(count, |n| format!("172.{}.{}.0/24", 16 + n / 256, n % 256))
}

/// Returns this percentage of 300 catalogs, 300 passwords, 5,000 members, 2,000 grants, 100 buckets, 200 Glue databases
/// and 40 networks.
fn organisation(percent: usize) -> Json {
    let mut program = secured();
    for n in 0..3 * percent {
        let password = secret(&format!("trino/db{n}"));
        program["catalogs"][format!("db{n}")]["postgresql"] =
            json!({ "host": "db.corp.example", "database": "a", "userName": "trino", "passwordSecretArn": password });
        program["presto"]["authentication"]["passwords"][format!("job{n}")] =
            json!({ "passwordSecretArn": secret(&format!("trino/job{n}")) });
    }
    let team = |team| (format!("team{team}"), list(50, |n| format!("user{team}.{n}@corp.example")));
    let grant = |n: usize| {
        let allow = if n == 1 { "write" } else { "read" };
        json!({ "group": format!("team{}", n / 20), "tables": format!("lake.s{n}.*"), "allow": allow })
    };
    program["presto"]["accessControl"]["groups"] = (0..percent).map(team).collect();
    program["presto"]["accessControl"]["grants"] = (0..20 * percent).map(grant).collect();
    program["presto"]["allowExternalAccessOnHttp"] = json!(true);
    program["presto"]["externalAccessCidrs"] = networks((2 * percent).div_ceil(5));
    program["stack"]["assetBucket"] = json!(UPLOADS);
    program["s3"]["dataBuckets"] = list(percent, |n| format!("corp-team-{n}"));
    program["hiveMetastore"] =
        json!({ "type": "glue", "glueDatabases": list(2 * percent, |n| format!("department_of_sales_{n}")) });
    program
}

fn in_region<T>(simulator: &fake::World, work: impl FnOnce(&mut fake::state::Region) -> T) -> T {
    simulator.with(|state| {
        work(state.region(&fake::state::AccountRegion { account: fake::ACCOUNT.into(), region: REGION.into() }))
    })
}

async fn with_buckets() -> Result<Both> {
    let both = Both::instant().await?;
    for simulator in both.simulators() {
        in_region(&simulator, |region| {
            region.buckets.extend((0..300).map(|n| (format!("corp-team-{n}"), Default::default())))
        });
    }
    Ok(both)
}

/// Returns the managed policies that name each resource.
fn policies(both: &Both) -> BTreeMap<String, BTreeSet<String>> {
    let mut all: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
    let objects = in_region(&both.pulumi.simulator, |region| region.objects.clone());
    for ((_, id), policy) in objects.iter().filter(|((kind, _), _)| kind == POLICY) {
        let statements = policy.properties["PolicyDocument"]["Statement"].as_array().into_iter().flatten();
        for resource in statements.filter_map(|statement| statement["Resource"].as_array()).flatten() {
            all.entry(resource.to_string()).or_default().insert(id.clone());
        }
    }
    all
}

fn admits(both: &Both, client: &str) -> Result<bool> {
    let address = both.state()?["coordinator_address"].take();
    Ok(in_region(&both.pulumi.simulator, |region| {
        fake::ingress::admits(region, client, address.as_str().unwrap_or_default(), 8443)
    }))
}

/// Checks that a plan after a refresh is empty and calls nothing.
async fn is_settled(both: &mut Both, program: &Json) -> Result<()> {
    both.refresh().await?;
    let refresh = both.terraform.calls().len();
    assert_eq!((both.apply(program).await?, both.last.clone()), (UNCHANGED, Some(UNCHANGED)));
    ensure!(
        both.pulumi.simulator.calls().is_empty() && both.terraform.calls().len() <= refresh && refresh < 30,
        "{refresh} calls"
    );
    Ok(())
}

#[tokio::test]
async fn long_lists_change_without_replacing_nodes() -> Result<()> {
    let (mut both, mut program) =
        (with_buckets().await?, with(organisation(100), "/ec2/secretPrefixes", json!(["trino/job"])));
    let preview = both.previewed(&program).await?;
    says(&preview, &["+ 4950 members in 99 groups", "+ 1999 grants to read", "more secrets"])?;
    ensure!(!preview.contains("SB1205") && preview.lines().count() < 60, "{preview}");
    assert_eq!(both.apply(&program).await?, Outcome::Done(Action::Create));
    let (first_nodes, first_policies) = (nodes(&both.pulumi.simulator), policies(&both));
    for n in 0..=40 {
        assert_eq!(admits(&both, &format!("172.16.{n}.1"))?, n < 40);
    }
    assert_eq!(
        ["db299-AbCdEf", "job*"]
            .map(|name| first_policies[&secret("trino/").to_string().replace("-AbCdEf", name)].len()),
        [2, 1],
        "workers read no user's password"
    );
    is_settled(&mut both, &program).await?;

    for (place, value) in [
        ("/catalogs/db7/postgresql/passwordSecretArn", secret("a")),
        ("/presto/authentication/passwords/job7/passwordSecretArn", secret("b")),
        ("/presto/accessControl/groups/team7/0", json!("new")),
        ("/presto/accessControl/grants/7/allow", json!("write")),
        ("/presto/externalAccessCidrs/39", json!("172.17.0.0/24")),
        ("/s3/dataBuckets/7", json!("corp-lab-*")),
        ("/hiveMetastore/glueDatabases/7", json!("a")),
    ] {
        *program.pointer_mut(place).expect(place) = value;
    }
    let preview = both.previewed(&program).await?;
    says(&preview, &["team7: - member user7.0@", "team0: + write lake.s7.*"])?;
    ensure!(preview.len() < 3000, "{preview}");
    assert_eq!(both.apply(&program).await?, UPDATED);
    assert_eq!([admits(&both, "172.16.39.1")?, admits(&both, "172.17.0.1")?], [false, true]);
    ensure!(admits(&both, "10.0.0.99")? || admits(&both, "10.0.4.99")?, "the subnet lost its access");
    let now = policies(&both);
    let differing = Vec::from_iter(first_policies.iter().filter(|(resource, ids)| now.get(*resource) != Some(ids)));
    assert_eq!((differing.len(), now.len()), (4, first_policies.len() + 1), "{differing:?}");

    let lists = |mut state: Json| {
        // The order of members has no meaning.
        let groups = state.pointer_mut("/presto/access_control/groups").and_then(Json::as_object_mut);
        let members = groups.into_iter().flatten().filter_map(|(_, members)| members.as_array_mut());
        members.for_each(|members| members.sort_by_key(ToString::to_string));
        [
            "/catalogs/db299",
            "/presto/access_control",
            "/presto/authentication/passwords",
            "/presto/external_access_cidrs",
            "/s3/data_buckets",
            "/hive_metastore/glue_databases",
        ]
        .map(|place| state.pointer(place).cloned())
    };
    let before = lists(both.state()?);
    both.import(STACK).await?;
    ensure!(lists(both.state()?) == before, "the import finds other lists");

    assert_eq!(both.apply(&organisation(1)).await?, UPDATED);
    is_settled(&mut both, &organisation(1)).await?;
    ensure!(!both.stack().to_string().contains(".txt") && !admits(&both, "172.16.30.1")?);
    // Seven secrets, a bucket and its objects, two databases, and Glue's catalog, tables and functions.
    assert_eq!((nodes(&both.pulumi.simulator), policies(&both).len()), (first_nodes, 14));
    both.destroy().await?;
    ensure!(in_region(&both.pulumi.simulator, |region| region.buckets[seed::BUCKET]
        .objects
        .keys()
        .all(|key| !key.starts_with("starburst/"))));
    Ok(())
}

#[tokio::test]
async fn lists_grow_past_their_parameters_and_roll_back_in_both_directions() -> Result<()> {
    let (mut both, small, large) = (with_buckets().await?, organisation(1), organisation(30));
    both.apply(&small).await?;
    assert_eq!(both.changes(), ["PutObject", "CreateChangeSet", "ExecuteChangeSet", "SetStackPolicy"]);
    let before = nodes(&both.pulumi.simulator);
    for (from, to) in [(&small, &large), (&large, &small)] {
        both.simulators()
            .iter()
            .for_each(|simulator| simulator.fail_resource("CatalogList", fake::Phase::Update, "Internal failure", 1));
        ensure!(matches!(both.apply(to).await?, Outcome::Failed(_)));
        both.refresh().await?;
        both.apply(from).await?;
        assert_eq!(both.changes(), [""; 0]);
        assert_eq!(both.apply(to).await?, UPDATED);
        is_settled(&mut both, to).await?;
    }
    assert_eq!(nodes(&both.pulumi.simulator), before);
    Ok(())
}

#[test]
fn only_terraform_is_warned_of_a_group_that_slows_its_plans() -> Result<()> {
    on_both(|client| {
        for count in [5_000, 5_001] {
            let program = Program { inputs: secured(), ..Program::default() }
                .with("stack.assetBucket", UPLOADS)
                .with("presto.accessControl.groups.analysts", list(count, |n| format!("user{n}")));
            let preview = client.preview(&program)?.success()?;
            let is_warned = preview.text.contains("about 225 MB for each plan");
            assert_eq!(is_warned, count > 5_000 && !client.tool().is_pulumi(), "{}", preview.text);
        }
        Ok(())
    })
}

#[tokio::test]
async fn lists_move_with_the_asset_bucket() -> Result<()> {
    let (mut both, program) = (with_buckets().await?, organisation(15));
    both.apply(&program).await?;
    let (before, moved) = (nodes(&both.pulumi.simulator), with(program, "/stack/assetBucket", json!("corp-team-200")));
    assert_eq!(both.apply(&moved).await?, UPDATED);
    for name in ["CatalogFiles", "Grants", "WorkerReads"] {
        says(&both.parameter(name).to_string(), &["corp-team-200/"])?;
    }
    is_settled(&mut both, &moved).await?;
    both.apply(&with(moved, "/presto/externalAccessCidrs", networks(2))).await?;
    assert_eq!(nodes(&both.pulumi.simulator), before);
    says(&both.parameter("AccessCidrs").to_string(), &["10.0."])
}

#[tokio::test]
async fn a_changed_object_is_drift_and_the_next_update_restores_it() -> Result<()> {
    let (mut both, program) = (with_buckets().await?, organisation(15));
    both.apply(&program).await?;
    for name in ["/access-", "/catalogs-", "/input-"] {
        for simulator in both.simulators() {
            in_region(&simulator, |region| {
                let objects = region.buckets.values_mut().flat_map(|bucket| &mut bucket.objects);
                objects.filter(|(key, _)| key.contains(name)).for_each(|(_, object)| object.0.push(b' '));
            });
        }
        says(&format!("{:?}", both.pulumi.import(STACK).await.err()), &["was changed or deleted"])?;
        both.refresh().await?;
        says(&both.previewed(&program).await?, &["SB1193", "a list in the bucket"])?;
        assert_eq!(both.apply(&program).await?, UPDATED);
        is_settled(&mut both, &program).await?;
    }
    Ok(())
}

#[tokio::test]
async fn the_preview_counts_new_readers_and_names_new_writers_and_each_loss() -> Result<()> {
    let (mut both, program) = (with_buckets().await?, organisation(2));
    both.apply(&program).await?;
    let with_members = |team: &str| {
        with(program.clone(), &format!("/presto/accessControl/groups/{team}"), list(1000, |n| format!("new{n}")))
    };
    let preview = both.previewed(&with_members("team1")).await?;
    says(&preview, &["team1: + 1000 members", "user1.49@corp.example"])?;
    ensure!(!preview.contains("new999"), "{preview}");
    says(&both.previewed(&with_members("team0")).await?, &["new999"])
}

#[tokio::test]
async fn the_preview_warns_of_a_quota_exactly_when_aws_would_refuse() -> Result<()> {
    let with_networks = |count| with(organisation(1), "/presto/externalAccessCidrs", networks(count));
    let preview = with_buckets().await?.previewed(&with_networks(70)).await?;
    let excess: usize = preview
        .split(" fewer networks")
        .next()
        .and_then(|start| start.rsplit(' ').next())
        .unwrap_or_default()
        .parse()?;
    let mut many_secrets = organisation(1);
    for n in 0..800 {
        many_secrets["presto"]["authentication"]["passwords"][format!("job{n}")] =
            json!({ "passwordSecretArn": secret(&format!("trino/{n:0100}")) });
    }
    let with_prefix = with(many_secrets.clone(), "/ec2/secretPrefixes", json!(["trino/"]));
    for (program, fits) in [
        (with_networks(70 - excess), true),
        (with_networks(71 - excess), false),
        (many_secrets, false),
        (with_prefix, true),
    ] {
        let mut both = with_buckets().await?;
        assert_eq!(both.previewed(&program).await?.contains("SB1205"), !fits);
        assert_eq!(both.apply(&program).await? == Outcome::Done(Action::Create), fits, "{:?}", both.last);
    }
    Ok(())
}

#[tokio::test]
async fn lists_past_their_limits_are_refused() -> Result<()> {
    let (both, program, began) = (with_buckets().await?, organisation(1001), Instant::now());
    let (_, failures) = both.pulumi.check(None, &program).await?;
    println!("ten times the size is refused after {:.1?}", began.elapsed());
    assert_eq!(failures.len(), 7, "{:?}", &failures[..failures.len().min(12)]);
    Ok(())
}

#[tokio::test]
async fn external_access_replaces_no_node() -> Result<()> {
    let mut both = Both::instant().await?;
    both.apply(&secured()).await?;
    let before = nodes(&both.pulumi.simulator);
    let open = with(secured(), "/presto/allowExternalAccessOnHttp", json!(true));
    for (program, is_open) in [(with(open, "/presto/externalAccessCidrs", networks(1)), true), (secured(), false)] {
        assert_eq!(both.apply(&program).await?, UPDATED);
        assert_eq!(admits(&both, "172.16.0.1")?, is_open);
        assert_eq!(nodes(&both.pulumi.simulator), before);
    }
    Ok(())
}

#[tokio::test]
async fn too_many_table_buckets_are_refused() -> Result<()> {
    let mut program = secured();
    for n in 0..40 {
        let arn = format!("arn:aws:s3tables:{REGION}:123456789012:bucket/sales-{n:02}");
        program["catalogs"][format!("sales{n}")] = json!({ "iceberg": { "tableBucketArn": arn } });
    }
    says(&Both::instant().await?.previewed(&program).await?, &["use fewer table buckets"])
}

/// Also prints how the time grows.
#[tokio::test]
async fn lists_near_their_limits_pass_the_preview_with_patterns() -> Result<()> {
    let (bench, mut times) = (with_buckets().await?.pulumi, Vec::new());
    for percent in [3, 30, 300] {
        let (program, began) = (with(organisation(percent), "/ec2/secretPrefixes", json!(["trino/"])), Instant::now());
        let inputs = bench.checked(None, &program).await?;
        let checked = began.elapsed();
        assert_eq!(bench.create_with(&inputs, true).await?.err().map(|failure| failure.text), None);
        times.push((percent, checked, began.elapsed()));
    }
    println!("percent of a large organisation, check, check and preview: {times:.2?}");
    Ok(())
}
