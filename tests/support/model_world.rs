//! A provider `Environment` for both front ends: the real AWS SDK against the simulator on loopback, the simulator's
//! clock, and local files.

use std::collections::BTreeSet;
use std::sync::Arc;

use anyhow::{Context, Result, bail};
use fake_aws as fake;
use starburst_core::cluster::Settings;
use starburst_core::failure::{Client, Failure};
use starburst_core::ports::{Cancellation, Clock, LocalFiles, Ports, ProgressSink};
use starburst_core::time::Timestamp;
use starburst_core::value::Value;
use starburst_provider::aws::{self, Aws, AwsConfig, StaticKeys};
use starburst_provider::environment::{Connection, Environment};
use starburst_provider::files::ProgramFiles;

/// Publishes a newer image of Amazon Linux.
pub fn publish_image(simulator: &fake::World, id: &str) {
    simulator.with(|state| {
        for region in state.places.values_mut() {
            let images = region.kind("image");
            if let Some(mut image) = images.get(fake::seed::IMAGE_X86).cloned() {
                image["imageId"] = id.into();
                image["creationDate"] = "2026-11-16T22:01:33.000Z".into();
                images.insert(id.to_owned(), image);
            }
        }
    });
}

/// Sets the number of free addresses in every subnet.
pub fn set_free_addresses(simulator: &fake::World, free: u32) {
    simulator.with(|state| {
        let subnets = state.places.values_mut().flat_map(|region| region.kind("subnet").values_mut());
        subnets.for_each(|subnet| subnet["availableIpAddressCount"] = free.into());
    });
}

/// Returns the IDs of all group instances that are not terminating.
pub fn nodes(simulator: &fake::World) -> BTreeSet<String> {
    simulator.with(|state| {
        let groups = state.places.values().flat_map(|region| region.groups.values());
        let instances = groups.flat_map(|group| group.instances.iter());
        instances.filter(|one| !one.state.starts_with("Terminat")).map(|one| one.id.clone()).collect()
    })
}

/// Returns a parameter of the first stack that is not deleted, or null. Unlike DescribeStacks, it shows secrets too.
pub fn parameter(simulator: &fake::World, name: &str) -> serde_json::Value {
    simulator.with(|state| {
        let mut all = state.places.values().flat_map(|region| region.stacks.values());
        let stack = all.find(|stack| stack.deleted.is_none());
        stack.and_then(|stack| Some(stack.config.parameters.get(name)?.value.clone())).unwrap_or_default()
    })
}

/// Drives an operation until `has_begun` holds, so that a test can interrupt it there. Clears the faults of all calls.
pub async fn run_until<T: std::fmt::Debug>(
    simulator: &fake::World,
    operation: &mut (impl Future<Output = T> + Unpin),
    has_begun: impl Fn() -> bool,
) -> Result<()> {
    // The delay lets this task look at the simulator during each call.
    simulator.fault("", "", 0, u32::MAX, fake::Effect::Delay(1));
    while !has_begun() {
        tokio::select! {
            result = &mut *operation => bail!("the operation ended first: {result:?}"),
            () = tokio::task::yield_now() => {}
        }
    }
    simulator.with(|state| state.faults.calls.clear());
    Ok(())
}

/// A running simulator and its provider environment. The server stops on drop.
pub struct Started {
    /// The AWS simulator.
    pub simulator: Arc<fake::World>,
    /// Its server.
    pub server: fake::Server,
    /// The environment to create a provider with.
    pub world: Arc<dyn Environment>,
    clock: fake::SimClock,
}

impl Started {
    /// Returns an environment on the same simulator for a client with a different state location.
    pub fn world_of_state(&self, state_location: &str) -> Arc<dyn Environment> {
        Arc::new(ModelWorld {
            clock: self.clock.clone(),
            endpoint: self.server.endpoint.clone(),
            files: ProgramFiles::here(),
            state_location: state_location.to_owned(),
        })
    }
}

/// Starts a seeded simulator in virtual time.
pub async fn start(durations: fake::durations::Durations) -> Result<Started> {
    let clock = fake::SimClock::new();
    let simulator = fake::World::new(fake::WorldConfig { durations, ..fake::WorldConfig::simulated(&clock) });
    serve(simulator).await
}

/// Starts an independent copy of an idle simulator.
pub async fn start_from(quiet: &fake::World) -> Result<Started> {
    let (simulator, _) = quiet.copied().context("the simulator still has pending events")?;
    serve(simulator).await
}

/// Serves an existing simulator on another port.
pub async fn serve(simulator: Arc<fake::World>) -> Result<Started> {
    let clock = simulator.virtual_clock().context("the simulator runs in real time")?;
    let server = fake::serve(simulator.clone()).await?;
    let world = ModelWorld {
        clock: clock.clone(),
        endpoint: server.endpoint.clone(),
        files: ProgramFiles::here(),
        state_location: "one".to_owned(),
    };
    Ok(Started { simulator, server, world: Arc::new(world), clock })
}

/// Returns durations that make every simulated operation finish almost instantly.
pub fn instantly() -> fake::durations::Durations {
    fake::durations::Durations {
        stack_start: 1,
        event: 1,
        resource: 1,
        instance_profile: 1,
        vpc_endpoint: 1,
        cleanup: 1,
        instance_running: 1,
        instance_boot: 2,
        launch_hook: 1,
        drain: 1,
        drain_poll: 1,
        decommission: 1,
        instance_termination: 1,
        ..fake::durations::Durations::default()
    }
}

struct ModelWorld {
    clock: fake::SimClock,
    endpoint: String,
    files: ProgramFiles,
    state_location: String,
}

struct ModelConnection {
    aws: Aws,
    settings: Settings,
    clock: ModelClock,
    files: ProgramFiles,
}

#[async_trait::async_trait]
impl Environment for ModelWorld {
    fn files(&self) -> &dyn LocalFiles {
        &self.files
    }

    fn state_location(&self, _: Client) -> String {
        self.state_location.clone()
    }

    async fn connect(&self, config: &Value) -> Result<Arc<dyn Connection>, Failure> {
        let text = |name: &str| config.at(&starburst_core::path::Path::field(name)).as_text().map(str::to_owned);
        let keys = StaticKeys {
            access_key: text("accessKey").unwrap_or_else(|| "AKIAMODELOFAWS000001".to_owned()),
            secret_key: "a-key-for-the-model".to_owned(),
            token: None,
        };
        let aws = aws::clients(&AwsConfig {
            region: text("region"),
            endpoint_url: text("endpointUrl").or_else(|| Some(self.endpoint.clone())),
            static_keys: Some(keys),
            max_retries: Some(2),
            // No scenario may depend on how busy the machine is.
            price_timeout: Some(std::time::Duration::from_secs(60)),
            ..AwsConfig::default()
        })
        .await
        .map_err(|why| {
            let code = &starburst_schema::codes::refused::CREDENTIALS;
            Failure::new(starburst_core::failure::FailureKind::Denied, code, starburst_core::failure::Message::new(why))
        })?;
        let settings = starburst_provider::system_environment::settings(config);
        let clock = ModelClock { clock: self.clock.clone() };
        Ok(Arc::new(ModelConnection { aws, settings, clock, files: self.files.clone() }))
    }
}

impl Connection for ModelConnection {
    fn settings(&self) -> &Settings {
        &self.settings
    }

    fn region(&self) -> String {
        starburst_core::ports::Identity::region(&self.aws.identity)
    }

    fn hide(&self, secret: &str) {
        self.aws.redactor.register(secret);
    }

    fn ports<'a>(&'a self, cancellation: &'a dyn Cancellation, progress: &'a dyn ProgressSink) -> Ports<'a> {
        self.aws.ports(&self.files, &self.clock, cancellation, progress)
    }
}

/// Virtual time: sleeping moves the model's clock to the wake-up.
struct ModelClock {
    clock: fake::SimClock,
}

#[async_trait::async_trait]
impl Clock for ModelClock {
    fn now(&self) -> Timestamp {
        Timestamp(u64::try_from(self.clock.now().0).unwrap_or_default())
    }

    async fn sleep_until(&self, time: Timestamp) {
        // A short sleep is a polling interval and advances the clock. A long one is a deadline racing a call, which
        // takes an unknown amount of real time, so it waits for other tasks to advance the clock.
        let ahead = time.0.saturating_sub(self.now().0);
        if ahead <= LONGEST_PAUSE {
            // Yield first, so that a pending cancellation is seen before time advances.
            tokio::task::yield_now().await;
            self.clock.advance_to(fake::Timestamp(i64::try_from(time.0).unwrap_or(i64::MAX)));
            return;
        }
        while self.now() < time {
            tokio::time::sleep(std::time::Duration::from_millis(1)).await;
        }
    }
}

/// The longest polling interval, in milliseconds.
const LONGEST_PAUSE: u64 = 20_000;

/// A cancellation that never fires.
pub struct Never;

#[async_trait::async_trait]
impl Cancellation for Never {
    fn is_cancelled(&self) -> bool {
        false
    }

    async fn cancelled(&self) {
        std::future::pending::<()>().await;
    }
}
