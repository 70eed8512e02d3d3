//! Progress reporting: each change of a status appears once and in order, regardless of pagination, in the engine's log under
//! Pulumi and in the progress file under Terraform.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, PoisonError};

use anyhow::{Context, Result, anyhow, ensure};
use fake_aws::durations::Durations;
use fake_aws::{self as fake, Effect, Phase};
use regex::Regex;
use serde_json::{Value as Json, json};
use starburst_core::cluster::{self, CheckRequest, Prior, Requester, StackNaming};
use starburst_core::failure::Client;
use starburst_core::value::Value;
use starburst_provider::progress_file::ProgressFile;
use starburst_provider::pulumi::wire;
use starburst_provider::pulumi::wire::engine_server::{Engine, EngineServer};
use starburst_provider::pulumi::wire::resource_provider_server::ResourceProvider as _;
use tokio::net::TcpListener;
use tonic::transport::server::TcpIncoming;
use tonic::{Request, Response, Status};

use starburst_tests::support::model_world::{self, Never};
use starburst_tests::support::pulumi::{Bench, REGION, STACK, URN, three_workers};

use crate::parity::both::{Both, named_cluster};

/// A fake Pulumi engine that collects log messages.
#[derive(Clone, Default)]
pub struct Diagnostic(Arc<Mutex<Vec<String>>>);

#[tonic::async_trait]
impl Engine for Diagnostic {
    async fn log(&self, request: Request<wire::LogRequest>) -> Result<Response<()>, Status> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).push(request.into_inner().message);
        Ok(Response::new(()))
    }
}

impl Diagnostic {
    pub async fn listen(&self) -> Result<String> {
        let listener = TcpListener::bind(("127.0.0.1", 0)).await?;
        let address = listener.local_addr()?.to_string();
        let server = tonic::transport::Server::builder().add_service(EngineServer::new(self.clone()));
        tokio::spawn(server.serve_with_incoming(TcpIncoming::from(listener)));
        Ok(address)
    }

    pub fn take(&self) -> Vec<String> {
        std::mem::take(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner))
    }
}

/// Resource and status of an event.
type Event = (String, String);

/// Returns the events that changed the status of a resource, oldest first.
fn events(simulator: &fake::World, stack: &str) -> Result<Vec<Event>> {
    let (mut all, mut next) = (Vec::new(), Json::Null);
    loop {
        let params = json!({ "StackName": stack, "NextToken": next });
        let page = simulator.call("cloudformation", "DescribeStackEvents", params).map_err(|why| anyhow!("{why}"))?;
        for event in page["StackEvents"].as_array().context("no events")? {
            let text = |name: &str| event[name].as_str().unwrap_or_default().to_owned();
            all.push((text("LogicalResourceId"), text("ResourceStatus")));
        }
        next = page["NextToken"].clone();
        if next.is_null() {
            break;
        }
    }
    all.reverse();
    all.retain(|(_, status)| status != "REVIEW_IN_PROGRESS");
    let mut last = std::collections::BTreeMap::new();
    all.retain(|(id, status)| last.insert(id.clone(), status.clone()).as_ref() != Some(status));
    Ok(all)
}

/// Parses the resource and status text from the lines that report events.
fn told(lines: &[String]) -> Result<Vec<Event>> {
    let form = Regex::new(
        r"(?:^|Z \S+ |; )([A-Z][A-Za-z0-9]+|suite-dev-joint): ([a-z, ]+?)(?:: .* \(AWS::[A-Za-z0-9:]+\))?$",
    )?;
    let found = lines.iter().filter_map(|line| form.captures(line));
    Ok(found.map(|found| (found[1].to_owned(), found[2].to_owned())).collect())
}

/// Returns whether the words fit the status.
fn fits(words: &str, status: &str) -> bool {
    match status {
        _ if status.ends_with("_FAILED") => words.starts_with("failed to"),
        _ if status.contains("ROLLBACK") => words.contains("roll"),
        _ if status.contains("CLEANUP") => words.contains("cleaning up"),
        _ if status.ends_with("_IN_PROGRESS") => words.ends_with("ing"),
        _ => words.ends_with("ed"),
    }
}

fn same(what: &str, lines: &[String], expected: &[Event]) -> Result<()> {
    let told = told(lines)?;
    let of = |events: &[Event]| events.iter().map(|(id, _)| id.clone()).collect::<Vec<_>>();
    ensure!(!expected.is_empty() && of(&told) == of(expected), "{what}: {lines:#?}\nAWS has {expected:?}");
    for ((id, words), (_, status)) in told.iter().zip(expected) {
        ensure!(fits(words, status), "{what}: {id} is in {status}, and the line says {words:?}");
    }
    Ok(())
}

fn program(extra: &[(&str, &str, Json)]) -> Json {
    let mut program = three_workers();
    for (section, field, value) in extra {
        program[*section][*field] = value.clone();
    }
    program
}

/// Paginates events in threes, and throttles some of the reads.
fn make_it_hard(simulator: &fake::World) {
    simulator.settings(|settings| settings.event_page_size = 3);
    for skip in [2, 9, 17, 30] {
        simulator.fault("cloudformation", "DescribeStackEvents", skip, 1, Effect::Throttle);
    }
}

fn changes() -> [Json; 2] {
    let roll = program(&[("ec2", "workerInstanceType", json!("r5.4xlarge"))]);
    let mut fails = roll.clone();
    fails["monitoring"] = json!({ "logRetentionDays": 7 });
    [roll, fails]
}

#[tokio::test]
async fn every_event_reaches_the_engine_once_and_in_order() -> Result<()> {
    let (bench, engine) = (Bench::new().await?, Diagnostic::default());
    make_it_hard(&bench.simulator);
    let greeting = wire::ProviderHandshakeRequest { engine_address: engine.listen().await?, ..Default::default() };
    bench.provider().handshake(Request::new(greeting)).await.map_err(|status| anyhow!("{status}"))?;
    let [roll, fails] = changes();

    let stored = bench.create(&three_workers()).await?.map_err(|apply_failure| anyhow!("{}", apply_failure.text))?;
    let made = events(&bench.simulator, &stored.id)?;
    let lines = engine.take();
    same("create", &lines, &made)?;
    let resources: BTreeSet<&str> = made.iter().map(|(id, ..)| id.as_str()).filter(|id| *id != STACK).collect();
    let all = format!("{0} of {0} resources done; {STACK}: created", resources.len());
    ensure!(lines.iter().any(|line| line.starts_with(&all)), "no line says {all}: {lines:#?}");
    let next = format!("run `pulumi-resource-starburst connect {STACK} --region us-east-1`");
    ensure!(lines.iter().any(|line| line.ends_with(&next)), "no line says {next}: {lines:#?}");

    let stored = bench.update(&stored, &roll).await?.map_err(|apply_failure| anyhow!("{}", apply_failure.text))?;
    let rolled = events(&bench.simulator, &stored.id)?;
    same("roll", &engine.take(), &rolled[made.len()..])?;

    bench.simulator.fail_resource("AWS::Logs::LogGroup", Phase::Update, "quota", 1);
    bench.update(&stored, &fails).await?.err().context("the update went well")?;
    let failed = events(&bench.simulator, &stored.id)?;
    same("failed update", &engine.take(), &failed[rolled.len()..])?;

    bench.delete(&stored).await.map_err(|status| anyhow!("{status}"))?;
    same("delete", &engine.take(), &events(&bench.simulator, &stored.id)?[failed.len()..])
}

#[tokio::test]
async fn resumed_run_reports_each_event_once() -> Result<()> {
    let (bench, engine) = (Bench::new().await?, Diagnostic::default());
    let greeting = wire::ProviderHandshakeRequest { engine_address: engine.listen().await?, ..Default::default() };
    bench.provider().handshake(Request::new(greeting)).await.map_err(|status| anyhow!("{status}"))?;
    bench.simulator.fault("cloudformation", "DescribeStackEvents", 12, 1, Effect::HoldBefore);
    let program = three_workers();
    tokio::select! {
        biased;
        () = bench.simulator.until_held(1) => {}
        made = bench.create(&program) => anyhow::bail!("the first run went to its end: {made:?}"),
    }
    let before = told(&engine.take())?;
    // Lines of the killed run may still be on their way, so the next run has an engine of its own.
    let (mut bench, engine) = (bench, Diagnostic::default());
    bench.restart().await?;
    let greeting = wire::ProviderHandshakeRequest { engine_address: engine.listen().await?, ..Default::default() };
    bench.provider().handshake(Request::new(greeting)).await.map_err(|status| anyhow!("{status}"))?;
    let stored = bench.create(&program).await?.map_err(|apply_failure| anyhow!("{}", apply_failure.text))?;
    let all = events(&bench.simulator, &stored.id)?;
    ensure!(!before.is_empty() && before.len() < all.len(), "{before:?}");
    for (at, (id, ..)) in before.iter().enumerate() {
        ensure!(*id == all[at].0, "the first run told {id} where AWS has {:?}", all[at]);
    }
    let lines = engine.take();
    let joined = lines.iter().position(|line| line.contains("joining the create")).context("it does not say so")?;
    same("joined create", &lines[joined..], &all)
}

#[tokio::test]
async fn every_event_is_in_the_progress_file_once_and_in_order() -> Result<()> {
    let started = model_world::start(Durations::default()).await?;
    make_it_hard(&started.simulator);
    let folder = tempfile::tempdir()?;
    let path = folder.path().join("progress.log");
    let config = Value::from(&json!({ "region": REGION }));
    let connection = started.world.connect(&config).await.map_err(|failure| anyhow!("{failure:?}"))?;
    let requester = Requester::new(Client::Terraform, URN);
    let checked = |program: &Json| {
        let (inputs, naming) = (Value::from(program), StackNaming::Propose(STACK.to_owned()));
        cluster::check(&CheckRequest { requester: &requester, inputs: &inputs, prior: None, naming: &naming }).inputs
    };
    let file = || ProgressFile::at(Some(path.clone()), STACK, Client::Terraform);
    let new_lines = || -> Result<Vec<String>> {
        let lines = std::fs::read_to_string(&path)?.lines().map(str::to_owned).collect();
        std::fs::remove_file(&path)?;
        Ok(lines)
    };
    let settings = connection.settings();
    let [roll, fails] = changes();

    let (inputs, sink) = (checked(&three_workers()), file());
    let made =
        cluster::create(cluster::Context::new(connection.ports(&Never, &sink), &requester, settings), &inputs).await;
    let made = made.map_err(|failed| anyhow!("{:?}", failed.failure))?;
    let created = events(&started.simulator, &made.id)?;
    same("create", &new_lines()?, &created)?;

    let prior = Prior::new(made.id, inputs, made.outputs).expect("a known form");
    let (inputs, sink) = (checked(&roll), file());
    let changed =
        cluster::update(cluster::Context::new(connection.ports(&Never, &sink), &requester, settings), &prior, &inputs)
            .await;
    let changed = changed.map_err(|failed| anyhow!("{:?}", failed.failure))?;
    let rolled = events(&started.simulator, &prior.id)?;
    same("roll", &new_lines()?, &rolled[created.len()..])?;

    started.simulator.fail_resource("AWS::Logs::LogGroup", Phase::Update, "quota", 1);
    let prior = Prior::new(changed.id, inputs, changed.outputs).expect("a known form");
    let (inputs, sink) = (checked(&fails), file());
    let failed =
        cluster::update(cluster::Context::new(connection.ports(&Never, &sink), &requester, settings), &prior, &inputs)
            .await;
    ensure!(failed.is_err(), "the update went well");
    same("failed update", &new_lines()?, &events(&started.simulator, &prior.id)?[rolled.len()..])
}

/// The figures themselves are tested in `prices`, through Terraform.
#[tokio::test]
async fn both_clients_preview_cost_and_catalog_notes() -> Result<()> {
    let mut both = Both::instant().await?;
    let engine = Diagnostic::default();
    let greeting = wire::ProviderHandshakeRequest { engine_address: engine.listen().await?, ..Default::default() };
    both.pulumi.provider().handshake(Request::new(greeting)).await.map_err(|status| anyhow!("{status}"))?;
    let inputs = both.pulumi.checked(None, &named_cluster()).await?;
    both.pulumi.create_with(&inputs, true).await?.map_err(|apply_failure| anyhow!("{}", apply_failure.text))?;
    let (lines, of_terraform) = (engine.take(), both.previewed(&named_cluster()).await?);
    for words in [" an hour, ", "no catalog"] {
        let line = lines.iter().find(|line| line.contains(words));
        ensure!(line.is_some_and(|line| of_terraform.contains(line.as_str())), "{lines:#?}\n{of_terraform}");
    }
    Ok(())
}
