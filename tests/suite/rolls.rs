//! Rolling updates through the core and the real adapter, on the simulator: CloudFormation's actions match the preview,
//! progress is reported per node, and sizes set by operators are preserved.

use std::sync::{Arc, Mutex};

use anyhow::{Context, Result, anyhow, ensure};
use fake_aws::{self as fake, seed};
use serde_json::{Value as Json, json};
use starburst_core::cluster::{self, Inputs, PreviewUse, Prior, Requester};
use starburst_core::failure::Client;
use starburst_core::path::Path;
use starburst_core::ports::{Cancellation, Progress, ProgressSink};
use starburst_core::time::Millis;
use starburst_core::value::Value;
use starburst_provider::environment::Connection;
use starburst_schema::Role;

use starburst_tests::support::model_world::{self, Started};
use starburst_tests::support::pulumi::REGION;

/// Collects progress lines, and never cancels.
#[derive(Default)]
struct Lines(Mutex<Vec<String>>);

#[async_trait::async_trait]
impl Cancellation for Lines {
    fn is_cancelled(&self) -> bool {
        false
    }
    async fn cancelled(&self) {
        std::future::pending().await
    }
}

impl ProgressSink for Lines {
    fn report(&self, progress: Progress) {
        if let Ok(mut lines) = self.0.lock() {
            lines.push(progress.text().render(Client::Pulumi));
        }
    }
}

/// A cluster of three workers.
struct Roll {
    started: Started,
    connection: Arc<dyn Connection>,
    prior: Prior,
}

fn inputs(ec2: Json) -> Inputs {
    let mut ec2 = ec2;
    ec2["workerCount"] = json!(3);
    Inputs::from(&json!({
        "network": {
            "vpcId": seed::VPC, "subnetId": seed::PUBLIC_SUBNET, "securityGroupIds": [seed::SECURITY_GROUP],
        },
        "ec2": ec2,
        "alluxio": { "s3RootMount": "s3://analytics-data/alluxio" },
        "stack": { "name": "rolls" },
    }))
}

fn requester() -> Requester {
    Requester::new(Client::Pulumi, "urn:rolls")
}

impl Roll {
    async fn of(ec2: Json) -> Result<Self> {
        let started = model_world::start(fake::durations::Durations::default()).await?;
        let config = Value::from(&json!({ "region": "us-east-1" }));
        let connection = started.world.connect(&config).await.map_err(|failure| anyhow!("{failure:?}"))?;
        let (lines, inputs) = (Lines::default(), inputs(ec2));
        let ports = connection.ports(&lines, &lines);
        let made = cluster::create(cluster::Context::new(ports, &requester(), connection.settings()), &inputs).await;
        let made = made.map_err(|failed| anyhow!("{}", failed.failure.render(Client::Pulumi)))?;
        let prior = Prior::new(made.id, inputs, made.outputs).expect("a known form");
        Ok(Self { started, connection, prior })
    }

    /// Refreshes, expecting no drift. Returns the notes and the number of calls.
    async fn refresh(&self) -> Result<(Vec<String>, usize)> {
        let lines = Lines::default();
        let ports = self.connection.ports(&lines, &lines);
        self.started.simulator.clear_calls();
        let read = cluster::read(ports, self.connection.settings(), &self.prior.id, Some(&self.prior)).await;
        let read = read.map_err(|failure| anyhow!("{}", failure.render(Client::Pulumi)))?.context("it is gone")?;
        ensure!(read.inputs == self.prior.inputs, "a refresh shows a difference: {:?}", read.inputs);
        let notes = read.notes.iter().map(|note| note.render(Client::Pulumi)).collect();
        Ok((notes, self.started.simulator.calls().len()))
    }

    /// Returns the images of the workers.
    fn images(&self) -> Result<Vec<String>> {
        let ids = self.ids()?;
        Ok(self.started.simulator.with(|state| {
            let regions = state.places.values();
            let instances = regions.flat_map(|region| ids.iter().filter_map(|id| region.ec2("instance", id)));
            instances.filter_map(|instance| instance["imageId"].as_str().map(str::to_owned)).collect()
        }))
    }

    /// Previews and updates. Returns the plan and the progress lines of both steps.
    async fn update(&mut self, after: &Inputs) -> Result<(cluster::Plan, Vec<String>)> {
        self.update_within(after, None).await
    }

    async fn update_within(&mut self, after: &Inputs, limit: Option<Millis>) -> Result<(cluster::Plan, Vec<String>)> {
        let (lines, settings) = (Lines::default(), self.connection.settings());
        let ports = self.connection.ports(&lines, &lines);
        let requester = requester();
        let context = cluster::Context::new(ports, &requester, settings).within(limit);
        let previewed = cluster::preview(context, Some(&self.prior), after, PreviewUse::Shown).await;
        let previewed = previewed.map_err(|failure| anyhow!("{}", failure.render(Client::Pulumi)))?;
        self.started.simulator.clear_calls();
        let updated = cluster::update(context, &self.prior, after).await;
        let updated = updated.map_err(|failed| {
            if let Some(partial) = failed.partial {
                self.prior = Prior::new(partial.id, after.clone(), partial.outputs).expect("a known form");
            }
            anyhow!("update: {}", failed.failure.render(Client::Pulumi))
        })?;
        self.prior = Prior::new(updated.id, after.clone(), updated.outputs).expect("a known form");
        let lines = lines.0.into_inner().map_err(|_| anyhow!("poisoned"))?;
        Ok((previewed.plan, lines))
    }

    /// Resizes the worker group as an operator would.
    fn scaled_to(&self, min: usize, desired: usize, max: usize) -> Result<()> {
        let sizes = json!({
            "AutoScalingGroupName": self.workers()?, "MinSize": min, "DesiredCapacity": desired, "MaxSize": max,
        });
        let scaled = self.started.simulator.call("autoscaling", "UpdateAutoScalingGroup", sizes);
        scaled.map(drop).map_err(|error| anyhow!("{error:?}"))
    }

    fn workers(&self) -> Result<String> {
        let name = self.prior.outputs.at(&Path::field("workerAutoScalingGroupName"));
        name.as_text().map(str::to_owned).context("no worker group")
    }

    /// Returns the minimum, desired and maximum size.
    fn sizes(&self) -> Result<(usize, usize, usize)> {
        let name = self.workers()?;
        self.started.simulator.with(|state| {
            let mut groups = state.places.values().flat_map(|region| region.groups.values());
            let found = groups.find(|group| group.name == name).context("the group is gone")?;
            Ok((found.min, found.desired, found.max))
        })
    }

    /// Returns the workers that count towards the size of their group.
    fn ids(&self) -> Result<Vec<String>> {
        let name = self.workers()?;
        self.started.simulator.with(|state| {
            let mut groups = state.places.values().flat_map(|region| region.groups.values());
            let found = groups.find(|group| group.name == name).context("the group is gone")?;
            Ok(found
                .instances
                .iter()
                .filter(|instance| instance.counts())
                .map(|instance| instance.id.clone())
                .collect())
        })
    }
}

/// Checks that CloudFormation's events match the preview.
fn announced(simulator: &fake::World, plan: &cluster::Plan, lines: &[String]) -> Result<()> {
    let roll = plan.rolls.first().context("no roll in the preview")?;
    let reasons = Vec::from_iter(simulator.events(REGION, "rolls").into_iter().map(|(.., reason)| reason));
    let start = format!("Terminating {} obsolete instance(s) in batches of {}", roll.nodes, roll.batch_size);
    ensure!(reasons.iter().any(|line| line.contains(&start)), "`{start}` is not among {reasons:#?}");
    let size = format!("setting autoscaling group MinSize and DesiredCapacity to {}.", roll.largest);
    ensure!(reasons.iter().any(|line| line.contains(&size)), "`{size}` is not among {reasons:#?}");
    let rounds = reasons.iter().filter(|reason| reason.starts_with("Terminating instance(s) [")).count();
    assert_eq!(rounds, usize::try_from(roll.batches)?, "batches: {lines:#?}");
    Ok(())
}

#[tokio::test]
async fn roll_matches_the_preview() -> Result<()> {
    for batch in ["1", "2"] {
        let settings = json!({ "rollingUpdate": { "maxBatchSize": batch } });
        let mut roll = Roll::of(settings.clone()).await?;
        let mut after = inputs(settings);
        after.put(&Path::field("ec2.workerInstanceType"), Value::text("r5.4xlarge"));
        let (plan, lines) = roll.update(&after).await?;
        announced(&roll.started.simulator, &plan, &lines)?;
    }
    Ok(())
}

#[tokio::test]
async fn roll_reports_each_node_with_few_calls() -> Result<()> {
    let mut roll = Roll::of(json!({})).await?;
    let tag = json!([{ "Key": "starburst:status", "Value": "draining, 2 queries left" }]);
    let tagged = json!({ "ResourceId": roll.ids()?, "Tag": tag });
    roll.started.simulator.call("ec2", "CreateTags", tagged).map_err(|error| anyhow!("{error:?}"))?;
    let mut after = inputs(json!({}));
    after.put(&Path::field("ec2.workerInstanceType"), Value::text("r5.4xlarge"));
    let began = roll.started.simulator.now().0;
    let (_, lines) = roll.update(&after).await?;
    for number in 1..=3 {
        for (begin, expected) in [
            (format!("{} of 3 old workers done; i-", number - 1), "draining"),
            (format!("{number} of 3 new workers ready; i-"), "ready"),
        ] {
            let told = lines.iter().any(|line| line.starts_with(&begin) && line.contains(expected));
            ensure!(told, "`{begin}…{expected}` is not among {lines:#?}");
        }
    }
    let took = (roll.started.simulator.now().0 - began) / 1000;
    let calls = roll.started.simulator.calls().len();
    println!("a roll of 3 workers: {took} s, {calls} calls");
    ensure!(took > 300, "it took {took} s");
    ensure!(calls as f64 <= 0.4 * took as f64, "{calls} calls in {took} s");
    Ok(())
}

#[tokio::test]
async fn progress_counts_the_workers_that_will_exist() -> Result<()> {
    for (waits, count, batch) in [(true, 1, "1"), (false, 1, "1"), (true, 3, "2")] {
        let mut roll = Roll::of(json!({})).await?;
        roll.started.simulator.settings(|settings| settings.roll_waits_for_hook = waits);
        let mut after = inputs(json!({ "workerInstanceType": "r5.4xlarge" }));
        after.put(&Path::field("ec2.workerCount"), Value::integer(count));
        after.put(&Path::field("ec2.rollingUpdate.maxBatchSize"), Value::text(batch));
        let (_, mut lines) = roll.update(&after).await?;
        lines.retain(|line| line.contains("new workers ready"));
        let counts_them = |line: &String| (0..=count).any(|ready| line.contains(&format!("{ready} of {count} new")));
        ensure!(!lines.is_empty() && lines.iter().all(counts_them), "{lines:#?}");
    }
    Ok(())
}

/// Returns a cluster with externally set worker sizes, and its program with a new instance type in the input `changed`.
async fn of_operators((min, desired, max): (usize, usize, usize), changed: &str) -> Result<(Roll, Inputs)> {
    let external = json!({ "workerScaling": "external" });
    let roll = Roll::of(external.clone()).await?;
    roll.scaled_to(min, desired, max)?;
    let mut after = inputs(external);
    after.put(&Path::field(changed), Value::text("r5.4xlarge"));
    Ok((roll, after))
}

#[tokio::test]
async fn roll_keeps_an_external_size() -> Result<()> {
    let (mut roll, after) = of_operators((2, 5, 20), "ec2.workerInstanceType").await?;
    let (plan, lines) = roll.update(&after).await?;
    assert_eq!(plan.rolls.first().map(|roll| (roll.nodes, roll.floor, roll.largest)), Some((5, 5, 7)));
    announced(&roll.started.simulator, &plan, &lines)?;
    assert_eq!(roll.sizes()?, (2, 5, 20), "smallest, desired and largest size as operators set them");
    Ok(())
}

#[tokio::test]
async fn a_roll_that_is_rolled_back_gives_operators_their_size_back() -> Result<()> {
    for (min, desired, max) in [(2, 5, 20), (1, 2, 20)] {
        let (mut roll, after) = of_operators((min, desired, max), "ec2.workerInstanceType").await?;
        roll.started.simulator.no_capacity("r5.4xlarge");
        let told = roll.update(&after).await.err().context("it went well")?.to_string();
        ensure!(told.contains("back in its former state"), "{told}");
        assert_eq!(roll.sizes()?, (min, desired, max), "smallest, desired and largest size as operators set them");
    }
    Ok(())
}

#[tokio::test]
async fn another_host_of_the_database_replaces_the_nodes_that_the_preview_names() -> Result<()> {
    let mut roll = Roll::of(json!({})).await?;
    let on = |host: &str| {
        let database = json!({ "type": "mysql", "host": host, "userName": "hive", "password": "a-password",
            "databaseName": "hive" });
        let mut program = inputs(json!({}));
        program.put(&Path::field("hiveMetastore"), Value::from(&database));
        program
    };
    roll.update(&on("one.example.com")).await?;
    let before = roll.ids()?;
    let (plan, _) = roll.update(&on("two.example.com")).await?;
    let roles: Vec<Role> = plan.rolls.iter().map(|roll| roll.role).collect();
    assert_eq!(roles, [Role::Coordinator, Role::Metastore, Role::Worker]);
    ensure!(roll.ids()?.iter().all(|id| !before.contains(id)), "a worker stays");
    Ok(())
}

#[tokio::test]
async fn resumed_roll_restores_an_external_size() -> Result<()> {
    let (mut roll, after) = of_operators((2, 5, 20), "ec2.workerInstanceType").await?;
    let told = roll.update_within(&after, Some(Millis::from_seconds(300))).await.err().context("it waited")?;
    ensure!(told.to_string().contains("SB5004"), "{told}");
    ensure!(roll.sizes()?.0 > 5, "CloudFormation has not raised the size yet");
    roll.update(&after).await?;
    let calls = roll.started.simulator.calls();
    ensure!(calls.iter().all(|call| call.action != "ExecuteChangeSet"), "another update was asked for");
    assert_eq!(roll.sizes()?, (2, 5, 20), "smallest, desired and largest size as operators set them");
    Ok(())
}

#[tokio::test]
async fn external_resize_after_a_timeout_is_kept() -> Result<()> {
    let (mut roll, mut after) = of_operators((2, 5, 20), "ec2.coordinatorInstanceType").await?;
    roll.update_within(&after, Some(Millis::from_seconds(60))).await.err().context("it waited")?;
    // The coordinator is still being replaced, and another program replaces the workers too.
    roll.scaled_to(3, 8, 40)?;
    after.put(&Path::field("ec2.workerInstanceType"), Value::text("r5.4xlarge"));
    after.put(&Path::field("stack.onConflict"), Value::text("wait"));
    roll.update(&after).await?;
    assert_eq!(roll.sizes()?, (3, 8, 40), "smallest, desired and largest size as operators set them last");
    Ok(())
}

#[tokio::test]
async fn failed_switch_to_fixed_keeps_the_external_size() -> Result<()> {
    let mut roll = Roll::of(json!({ "workerScaling": "external" })).await?;
    roll.scaled_to(2, 5, 20)?;
    let mut after = inputs(json!({}));
    after.put(&Path::field("ec2.workerCount"), Value::integer(12));
    roll.started.simulator.fail_launches("Workers", "There is no room for r4.4xlarge.", 1_000);
    let told = roll.update(&after).await.err().context("it went well")?.to_string();
    ensure!(told.contains("back in its former state"), "{told}");
    assert_eq!(roll.sizes()?, (2, 5, 20), "smallest, desired and largest size as operators set them");
    Ok(())
}

#[tokio::test]
async fn newer_image_is_reported_but_not_applied() -> Result<()> {
    const NEWER: &str = "ami-0fffffffffffffff1";
    let mut roll = Roll::of(json!({})).await?;
    let (notes, calls) = roll.refresh().await?;
    ensure!(notes.is_empty() && calls <= 12, "{calls} calls, {notes:?}");
    model_world::publish_image(&roll.started.simulator, NEWER);
    let (notes, calls) = roll.refresh().await?;
    ensure!(notes.len() == 1 && notes[0].contains(NEWER) && notes[0].contains("ec2.imageRefresh"), "{notes:?}");
    ensure!(calls <= 12, "{calls} calls");

    let before = roll.ids()?;
    let mut more = inputs(json!({}));
    more.put(&Path::field("ec2.workerCount"), Value::integer(5));
    let (plan, _) = roll.update(&more).await?;
    let after = roll.ids()?;
    ensure!(plan.rolls.is_empty() && before.iter().all(|id| after.contains(id)), "{before:?} and {after:?}");
    assert_eq!(roll.images()?, vec![seed::IMAGE_X86; 5]);

    let mut refreshed = more.clone();
    refreshed.put(&Path::field("ec2.imageRefresh"), Value::text("2026-11"));
    let (plan, _) = roll.update(&refreshed).await?;
    assert_eq!(plan.rolls.len(), 2, "coordinators and workers");
    assert_eq!(roll.images()?, vec![NEWER; 5]);
    Ok(())
}
