//! Runs many stack engines against one account's rate limits, as a discrete-event simulation. Over HTTP, there is no
//! way to know which connections respond before time advances, so the ports call the simulator in process and the SDK's
//! backoff runs on the virtual clock.

use std::collections::BTreeMap;
use std::future::Future;
use std::pin::Pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll, Waker};

use anyhow::{Result, ensure};
use fake_aws::durations::Durations;
use fake_aws::{ApiError, SimClock, World, WorldConfig};
use serde_json::{Value as Json, json};
use starburst_core::ports::{CallError, CallErrorKind, CallResult, Clock as _, Ports, StackRequest, TemplateSource};
use starburst_core::stack::{self, Goal, Operation, Outcome, OwnerTag};
use starburst_core::time::{Millis, Timestamp};
use starburst_provider::aws::{self, Aws, AwsConfig};
use starburst_provider::files::ProgramFiles;

/// Attempts of a call without `maxRetries`.
pub const ATTEMPTS: u32 = 5;
/// Maximum first backoff, in milliseconds. It doubles with each attempt.
const PAUSE: u64 = 500;
/// Upper limit of the backoff, in milliseconds.
const LONGEST_PAUSE: u64 = 8_000;
/// Milliseconds between the starts of two clients.
const APART: u64 = 200;

/// Results of the concurrent creates.
#[derive(Debug)]
pub struct Met {
    /// Outcomes of the operations that failed.
    pub failed: Vec<String>,
    /// Calls that were answered with Throttling.
    pub throttled: usize,
    /// All calls.
    pub calls: usize,
    /// Longest delay in detecting completion, in virtual milliseconds.
    pub latest: i64,
}

/// Concurrently creates stacks that take ten minutes each. `rate` is both the calls per second and the burst allowed
/// for each action, and `attempts` is the maximum per call.
pub async fn create(stacks: usize, rate: f64, attempts: u32) -> Result<Met> {
    let clock = SimClock::new();
    let durations = Durations { instance_profile: 120_000, ..Durations::default() };
    let world = World::new(WorldConfig { durations, ..WorldConfig::simulated(&clock) });
    world.settings(|settings| {
        let actions = ["CreateStack", "DescribeStacks", "DescribeStackEvents"];
        settings.rates = actions.into_iter().map(|action| (format!("cloudformation:{action}"), (rate, rate))).collect();
    });
    let config = AwsConfig { region: Some("us-east-1".to_owned()), ..AwsConfig::default() };
    let rest = aws::clients(&config).await.map_err(|why| anyhow::anyhow!("{why}"))?;
    let crowd = Crowd { world, clock, rest, attempts, wakes: Mutex::default(), files: ProgramFiles::here() };
    crowd.run(stacks)
}

pub(super) struct Crowd {
    world: Arc<World>,
    clock: SimClock,
    attempts: u32,
    /// The remaining ports, which a successful create never calls.
    rest: Aws,
    /// Next wake-up time of each engine, in virtual milliseconds.
    wakes: Mutex<BTreeMap<usize, u64>>,
    files: ProgramFiles,
}

impl Crowd {
    /// Returns the current time in virtual milliseconds.
    pub fn now(&self) -> u64 {
        u64::try_from(self.clock.now().0).unwrap_or_default()
    }

    /// Polls each engine that is due, then advances to the earliest wake-up, until all have finished.
    fn run(&self, stacks: usize) -> Result<Met> {
        let engines: Vec<_> = (0..stacks).map(|number| One { crowd: self, number }).collect();
        let mut runs: Vec<Option<Pin<Box<dyn Future<Output = Outcome> + '_>>>> =
            engines.iter().map(|one| Some(Box::pin(one.create()) as Pin<Box<_>>)).collect();
        let (mut failed, mut latest, mut context) = (Vec::new(), 0, Context::from_waker(Waker::noop()));
        let limit = self.now() + 3_600_000;
        while runs.iter().any(Option::is_some) {
            ensure!(self.now() < limit, "{} have not ended in an hour", runs.iter().flatten().count());
            for (number, run) in runs.iter_mut().enumerate() {
                let due = self.wakes().get(&number).is_none_or(|time| *time <= self.now());
                let Some(running) = run.as_mut().filter(|_| due) else { continue };
                self.wakes().remove(&number);
                let Poll::Ready(outcome) = running.as_mut().poll(&mut context) else { continue };
                latest = latest.max(self.late(number));
                if !matches!(outcome, Outcome::Succeeded { .. }) {
                    failed.push(format!("{number}: {outcome:?}"));
                }
                *run = None;
                self.wakes().remove(&number);
            }
            let next = self.wakes().values().min().copied();
            if let Some(next) = next {
                self.clock.advance_to(fake_aws::Timestamp(i64::try_from(next)?));
            }
        }
        let calls = self.world.calls();
        let throttled = calls.iter().filter(|call| call.outcome.contains("Throttling")).count();
        Ok(Met { failed, throttled, calls: calls.len(), latest })
    }

    /// Schedules an engine to wake no later than `time`.
    pub fn wake(&self, number: usize, time: u64) {
        self.wakes().entry(number).and_modify(|other| *other = time.min(*other)).or_insert(time);
    }

    fn wakes(&self) -> std::sync::MutexGuard<'_, BTreeMap<usize, u64>> {
        self.wakes.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the milliseconds since the stack's last event.
    fn late(&self, number: usize) -> i64 {
        let ended = self.world.with(|state| {
            let stacks = state.places.values().flat_map(|place| place.stacks.values());
            let mut ours = stacks.filter(|stack| stack.name == name(number));
            ours.next().and_then(|stack| stack.events.last().map(|event| event.at))
        });
        ended.map_or(0, |ended| self.clock.now().0 - ended.0)
    }
}

fn name(number: usize) -> String {
    format!("crowd-{number}")
}

/// The ports of one engine.
pub(super) struct One<'a> {
    pub crowd: &'a Crowd,
    /// Index of the engine.
    pub number: usize,
}

impl One<'_> {
    async fn create(&self) -> Outcome {
        self.sleep_until(Timestamp(self.crowd.now() + self.number as u64 * APART)).await;
        let crowd = self.crowd;
        let rest = crowd.rest.ports(&crowd.files, self, self, self);
        let mut operation = Operation::new(Goal::Create, name(self.number));
        operation.owner = OwnerTag { key: "owner".to_owned(), value: name(self.number) };
        operation.request = Some(request(&operation.owner));
        operation.timeout = Millis::from_seconds(3600);
        stack::run(Ports { cloud_formation: self, ..rest }, operation).await
    }

    /// Calls the simulator, retrying throttled calls as the SDK does.
    pub async fn call(&self, action: &str, params: Json) -> CallResult<Json> {
        let mut attempt = 0;
        loop {
            attempt += 1;
            let answer = self.crowd.world.call("cloudformation", action, params.clone());
            let error = match answer {
                Ok(answer) => return Ok(answer),
                Err(error) => error,
            };
            self.crowd.world.note_error("cloudformation", action, &params, &error);
            if error.code != "Throttling" || attempt == self.crowd.attempts {
                return Err(call_error(action, &error));
            }
            // A deterministic substitute for the SDK's random jitter.
            let drawn = (self.number as u64 * 7919 + self.crowd.now() * 31 + u64::from(attempt) * 104_729) % 1000;
            let pause = (PAUSE << (attempt - 1).min(10)).min(LONGEST_PAUSE) * drawn / 1000;
            self.sleep_until(Timestamp(self.crowd.now() + pause)).await;
        }
    }
}

/// Returns a request that takes ten minutes: five instance profiles in sequence, and a topic.
fn request(owner: &OwnerTag) -> StackRequest {
    let profile = |after: Option<&str>| {
        let mut resource = json!({ "Type": "AWS::IAM::InstanceProfile", "Properties": { "Roles": ["nodes"] } });
        if let Some(after) = after {
            resource["DependsOn"] = json!(after);
        }
        resource
    };
    let resources = json!({
        "Topic": { "Type": "AWS::SNS::Topic" },
        "One": profile(None), "Two": profile(Some("One")), "Three": profile(Some("Two")),
        "Four": profile(Some("Three")), "Five": profile(Some("Four")),
    });
    StackRequest {
        tags: BTreeMap::from([(owner.key.clone(), owner.value.clone())]),
        capabilities: vec!["CAPABILITY_IAM".to_owned()],
        ..StackRequest::new(TemplateSource::Body(json!({ "Resources": resources }).to_string()))
    }
}

fn call_error(action: &str, error: &ApiError) -> CallError {
    let kind = match error.code.as_str() {
        "Throttling" => CallErrorKind::Throttled,
        "AlreadyExistsException" => CallErrorKind::AlreadyExists,
        _ if error.message.contains("does not exist") => CallErrorKind::NotFound,
        _ => CallErrorKind::Refused,
    };
    let (action, code, message) = (format!("cloudformation:{action}"), error.code.clone(), error.message.clone());
    CallError { kind, action, code, message }
}
