//! An alarm fires while the cluster does not serve, and not during planned changes.

use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use fake_aws::seed::BUCKET;
use fake_aws::services::metrics::Metric;
use real_clients::pulumi::UP;
use serde_json::{Value, json};
use starburst_tests::real::{Cluster, Program, Wait};

use super::steps::{required_step, step};

pub const INPUT: &str = "monitoring.alarmTopicArn";
pub const TOPIC: &str = "arn:aws:sns:us-east-1:123456789012:pages";
const UNAVAILABLE: &str = "UnavailableNodes";
const MEMORY: u64 = 6;
/// The alarm needs five minutes.
const FIRES_WITHIN: Duration = Duration::from_secs(8 * 60);
const BOOTSTRAP: &str = r#"[ "$(aws s3 cp s3://analytics-data/alluxio/boots -)" = yes ] || exit 1"#;

pub fn of_role(name: &str, stack: &str, role: &str) -> Metric {
    let dimensions = [("StackName", stack), ("Role", role)].map(|(name, value)| (name.to_owned(), value.to_owned()));
    Metric::new("Starburst", name, dimensions.into())
}

/// The values that nodes publish for a role from now on.
pub struct Published<'a> {
    cluster: &'a Cluster,
    metric: Metric,
    earlier: usize,
}

impl<'a> Published<'a> {
    pub fn new(cluster: &'a Cluster, name: &str, role: &str) -> Result<Self> {
        let all = Self { cluster, metric: of_role(name, &cluster.output("stackName")?, role), earlier: 0 };
        Ok(Self { earlier: all.values().len(), ..all })
    }

    pub fn unavailable(cluster: &'a Cluster, role: &str) -> Result<Self> {
        Self::new(cluster, UNAVAILABLE, role)
    }

    pub fn values(&self) -> Vec<f64> {
        self.cluster.world.in_region(|region| {
            let data = region.metrics.data.get(&self.metric).into_iter().flatten();
            data.skip(self.earlier).map(|datum| datum.value).collect()
        })
    }

    pub fn wait_for(&self, is_expected: impl Fn(f64) -> bool) -> Result<()> {
        let mut wait = Wait::new(&self.cluster.world);
        while !self.values().into_iter().any(&is_expected) {
            wait.pause(&format!("{:?} has only {:?}", self.metric, self.values()))?;
        }
        Ok(())
    }

    /// Checks each value, because a change in a test is too short to raise an alarm.
    pub fn ensure_quiet(&self) -> Result<()> {
        self.wait_for(|_| true)?;
        ensure!(self.values().iter().all(|value| *value == 0.0), "{:?} has {:?}", self.metric, self.values());
        let all = notifications(self.cluster, "");
        ensure!(!all.contains(&json!("ALARM")), "an alarm has fired");
        Ok(())
    }
}

/// Returns the states that alarms with this text in their name have sent to the topic.
fn notifications(cluster: &Cluster, alarm: &str) -> Vec<Value> {
    let all = cluster.world.in_region(|region| region.metrics.notifications.clone()).into_iter();
    let own = all.filter(|one| one["TopicArn"] == TOPIC && one["AlarmName"].to_string().contains(alarm));
    own.map(|mut one| one["NewStateValue"].take()).collect()
}

fn let_nodes_boot(cluster: &Cluster, answer: &str) -> Result<()> {
    cluster.world.put(BUCKET, "alluxio/boots", answer.as_bytes())
}

fn break_role(cluster: &Cluster, role: &str) -> Result<()> {
    let_nodes_boot(cluster, "no")?;
    cluster.delete_hooks();
    cluster.nodes(role).iter().try_for_each(|node| cluster.replace(node))
}

fn coordinators_fail_to_boot(cluster: &Cluster) -> Result<()> {
    let states = || notifications(cluster, "CoordinatorsMissing");
    let mut wait = Wait::new(&cluster.world);
    while states().is_empty() {
        wait.pause("the alarm is still warming up")?;
    }
    break_role(cluster, "coordinator")?;
    let (began, mut failed) = (Instant::now(), std::collections::BTreeSet::new());
    while states() == ["OK"] {
        let nodes = cluster.nodes("coordinator").into_iter();
        failed.extend(nodes.filter(|node| cluster.world.log(node).contains("status: boot failed")));
        ensure!(began.elapsed() < FIRES_WITHIN, "no alarm, although {} coordinators failed to boot", failed.len());
        wait.pause("the alarm does not fire")?;
    }
    println!("measured: alarm after {:.0?} and {} failed boots", began.elapsed(), failed.len());
    ensure!(failed.len() > 1, "only {failed:?} failed to boot");
    let_nodes_boot(cluster, "yes")?;
    // A failed node would wait two minutes for its replacement.
    [cluster.nodes("coordinator"), cluster.nodes("worker")]
        .concat()
        .iter()
        .try_for_each(|node| cluster.replace(node))?;
    while states() == ["OK", "ALARM"] {
        wait.pause("the alarm does not clear")?;
    }
    assert_eq!(states(), ["OK", "ALARM", "OK"]);
    cluster.query("SELECT count(*) FROM tpch.tiny.nation").map(drop)
}

#[test(slow)]
fn alarms_follow_healthy_nodes() -> Result<()> {
    super::on_real_nodes(MEMORY, |base| {
        let cluster = &Cluster::new(base, Program::readme()?.with(INPUT, TOPIC).script(base, BOOTSTRAP)?)?;
        let_nodes_boot(cluster, "yes")?;
        cluster.up_and_query(1)?;
        step("roll", || {
            let workers = Published::unavailable(cluster, "worker")?;
            cluster.set("presto.workerProperties", json!({ "task.max-worker-threads": "8" }))?;
            cluster.act(UP)?;
            workers.ensure_quiet()
        });
        step("failing-workers", || {
            break_role(cluster, "worker")?;
            let mut wait = Wait::new(&cluster.world);
            while !cluster.nodes("worker").iter().any(|node| cluster.world.log(node).contains("status: boot failed")) {
                wait.pause("no worker fails to boot")?;
            }
            let workers = Published::unavailable(cluster, "worker")?;
            workers.wait_for(|_| true)?;
            assert_eq!(workers.values(), [1.0]);
            Ok(())
        });
        required_step("failing-coordinators", || coordinators_fail_to_boot(cluster));
        step("off", || {
            let node = cluster.nodes("coordinator").pop().context("a coordinator")?;
            cluster.set(INPUT, Value::Null)?;
            cluster.act(UP)?;
            cluster.until_logged(&node, &["availability: the stack has no health alarms"]).map(drop)
        });
        cluster.world.end().map(drop)
    })
}
