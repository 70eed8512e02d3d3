//! Each kind of node reaches only the ports and the AWS resources that it needs, also after an upgrade.

use anyhow::{Context, Result, ensure};
use fake_aws::authorization::{AuthorizationRequest, check};
use fake_aws::cluster::Load;
use fake_aws::state::AccountRegion;
use fake_aws::{ACCOUNT, World, ingress, seed};
use serde_json::{Value as Json, json};
use starburst_tests::support::pulumi::{Bench, REGION, STACK, created, updated};
use starburst_tests::support::with;

use crate::parity::both::{Both, Outcome, named_cluster};
use crate::preview_warnings::says;
use crate::rolling::world::{instances, pass};

/// An address in the cluster's subnet that no node has.
const NEIGHBOUR: &str = "10.0.3.250";

fn place() -> AccountRegion {
    AccountRegion { account: ACCOUNT.into(), region: REGION.into() }
}

fn all_roles() -> Json {
    let program = with(named_cluster(), "/superset/enabled", json!(true));
    with(program, "/hiveMetastore/type", json!("standalone"))
}

fn with_groups(count: usize) -> Json {
    let groups = [[seed::SECURITY_GROUP, seed::SECOND_SECURITY_GROUP], seed::MORE_SECURITY_GROUPS].concat();
    with(all_roles(), "/network/securityGroupIds", json!(groups[..count]))
}

fn node(simulator: &World, group: &str) -> Result<String> {
    let serving = instances(simulator, group).into_iter().find(|node| node.state == "InService");
    Ok(serving.with_context(|| format!("a node of {group}"))?.id)
}

/// Returns the id of a resource of the stack.
fn physical(simulator: &World, logical_id: &str) -> Result<String> {
    let found = simulator.with(|w| {
        let stack = w.region(&place()).stacks.values().find(|stack| stack.deleted.is_none())?;
        Some(stack.resources.get(logical_id)?.physical.clone())
    });
    found.with_context(|| format!("the stack has no {logical_id}"))
}

/// Returns whether an instance or `NEIGHBOUR` may connect to a port of an instance or of an interface.
fn reaches(simulator: &World, from: &str, to: &str, port: u16) -> bool {
    simulator.with(|w| {
        let region = w.region(&place());
        let address = |id: &str| {
            let found = region.ec2.values().find_map(|all| all.get(id)?["privateIpAddress"].as_str());
            found.unwrap_or(id).to_owned()
        };
        ingress::admits(region, &address(from), &address(to), port)
    })
}

/// Returns whether Superset's node reaches the metastore, after checking what must always work.
fn is_open(simulator: &World) -> Result<bool> {
    let [coordinator, worker, superset] = ["Coordinators", "Workers", "Superset"].map(|group| node(simulator, group));
    let (coordinator, worker, superset) = (coordinator?, worker?, superset?);
    let (slot, metastore) = (physical(simulator, "Slot1")?, physical(simulator, "MetastoreSlot")?);
    for (from, to, port) in [
        (NEIGHBOUR, &slot, 8080),
        (&superset, &slot, 8080),
        (&worker, &slot, 19_998),
        (&coordinator, &worker, 8080),
        (&worker, &metastore, 9083),
    ] {
        ensure!(reaches(simulator, from, to, port), "{from} does not reach port {port} of {to}");
    }
    let closed = [(&*superset, &metastore, 9083), (&superset, &slot, 19_998), (NEIGHBOUR, &worker, 8080)];
    let open = closed.map(|(from, to, port)| reaches(simulator, from, to, port));
    ensure!(open == [open[0]; 3], "{open:?}");
    Ok(open[0])
}

fn are_open(both: &Both) -> Result<[bool; 2]> {
    let [one, other] = both.simulators();
    Ok([is_open(&one)?, is_open(&other)?])
}

#[tokio::test]
async fn four_groups_of_the_user_are_accepted_with_a_warning() -> Result<()> {
    let mut both = Both::instant().await?;
    says(&both.previewed(&with_groups(4)).await?, &["SB1192", "at most three groups"])?;
    let on_its_port = with(with_groups(4), "/presto/httpPort", json!(9083));
    says(&both.previewed(&on_its_port).await?, &["SB1187", "also the port of the metastore"])?;
    for (count, is_open) in [(4, true), (3, false), (4, true)] {
        ensure!(matches!(both.apply(&with_groups(count)).await?, Outcome::Done(_)), "{count} groups");
        assert_eq!(are_open(&both)?, [is_open; 2], "{count} groups");
    }
    Ok(())
}

#[tokio::test]
async fn the_ports_stay_open_while_old_nodes_drain_and_an_interrupted_upgrade_stays_pending() -> Result<()> {
    let bench = Bench::new().await?;
    let simulator = &bench.simulator;
    simulator.settings(|settings| settings.roll_waits_for_hook = false);
    let (stored, program) = bench.replay(4, starburst_tests::support::released::Scenario::Plain)?;
    let program = with(with(program, "/superset/enabled", json!(true)), "/hiveMetastore/type", json!("standalone"));
    simulator.load(REGION, STACK, Some(Load::default()));
    pass(simulator, 300_000);

    // The second update is refused, as if the credentials had expired.
    simulator.fault("cloudformation", "CreateChangeSet", 1, 1, fake_aws::Effect::denied());
    let upgraded = with(program, "/stack/templateVersion", json!("latest"));
    let apply_failure = bench.update(&stored, &upgraded).await?.err().context("the second update fails")?;
    let halfway = apply_failure.partial.context("the first update is in the state")?;
    let workers = instances(simulator, "Workers");
    ensure!(workers.iter().all(|worker| worker.template == workers[0].template), "an old worker is left: {workers:?}");
    ensure!(is_open(simulator)?, "the ports are closed already");

    let finished = updated(&bench, &halfway, &upgraded).await?;
    ensure!(!is_open(simulator)?, "the ports are still open");
    assert_eq!(instances(simulator, "Workers").len(), workers.len());
    ensure!(crate::rolling::world::planned(&finished, &finished.inputs).is_empty(), "something is still pending");
    Ok(())
}

#[tokio::test]
async fn a_node_changes_only_its_own_group_and_takes_only_its_own_slots() -> Result<()> {
    let bench = Bench::instant().await?;
    created(&bench, &all_roles()).await?;
    let simulator = &bench.simulator;
    let roles = [
        ("Coordinators", Some("Slot1"), Some("Journal1")),
        ("Workers", None, None),
        ("Metastore", Some("MetastoreSlot"), Some("MetastoreVolume")),
        ("Superset", Some("SupersetSlot"), Some("SupersetVolume")),
    ];
    let may = |caller: &str, service: &str, action: &str, params: Json| {
        simulator.with(|w| {
            let asked = AuthorizationRequest::of(w.region(&place()), &place(), service, action, &params);
            check(w, &place(), Some(caller), &asked)
        })
    };
    for (group, ..) in roles {
        let caller = node(simulator, group)?;
        for (other, interface, volume) in roles {
            let target = node(simulator, other)?;
            let tag = json!({ "ResourceId": [target], "Tag": [{ "Key": "starburst:status", "Value": "ready" }] });
            let mut calls =
                vec![("autoscaling", "SetInstanceHealth", json!({ "InstanceId": target })), ("ec2", "CreateTags", tag)];
            for (action, resource) in [("AttachNetworkInterface", interface), ("AttachVolume", volume)] {
                if let Some(resource) = resource {
                    calls.push(("ec2", action, json!({ "InstanceId": caller, "Id": physical(simulator, resource)? })));
                }
            }
            for (service, action, params) in calls {
                assert_eq!(may(&caller, service, action, params), group == other, "{action} of {group} on {other}");
            }
        }
        let secret = json!({ "SecretId": physical(simulator, "SharedSecret")? });
        let runs_trino = ["Coordinators", "Workers"].contains(&group);
        assert_eq!(may(&caller, "secretsmanager", "GetSecretValue", secret), runs_trino, "{group}");
    }
    Ok(())
}
