//! Runs the Pulumi front end and the core against the simulator, in virtual time and through the real AWS SDK.
//!
//! A `Bench` has a simulator on loopback, a clock shared by the simulator and the plugin, and a provider that it calls
//! with wire messages, as the Pulumi engine does.

use std::collections::BTreeMap;
use std::sync::Arc;

use anyhow::{Context, Result, anyhow};
use fake_aws::{self as fake, seed};
use prost::Message as _;
use prost_types::Struct;
use serde_json::{Value as Json, json};
use starburst_provider::environment::Environment;
use starburst_provider::pulumi::server::Provider;
use starburst_provider::pulumi::wire;
use starburst_provider::pulumi::wire::resource_provider_server::ResourceProvider;
use tonic::{Code, Request, Status};

use super::deployment::Tool;
use super::released::{self, Scenario};
use crate::support::model_world::{self, Started};

/// URN of the cluster in these tests.
pub const URN: &str = "urn:pulumi:dev::suite::starburst:index:PrestoAlluxioCluster::joint";
/// Its type.
pub const TYPE: &str = "starburst:index:PrestoAlluxioCluster";
/// Name that the plugin gives its stack.
pub const STACK: &str = "suite-dev-joint";
/// Region of the cluster.
pub const REGION: &str = "us-east-1";

/// A simulator and a provider that share a clock.
pub struct Bench {
    /// The AWS simulator.
    pub simulator: Arc<fake::World>,
    provider: Provider,
    world: Arc<dyn Environment>,
    args: Json,
    /// The address of the engine that gets the log, from the next restart.
    pub engine: Option<String>,
    _server: fake::Server,
}

/// A cluster as stored in Pulumi's state.
#[derive(Debug, Clone)]
pub struct Stored {
    pub id: String,
    /// Checked inputs.
    pub inputs: Json,
    pub outputs: Json,
}

impl Stored {
    /// Reads the cluster from what `pulumi stack export --show-secrets` prints.
    pub fn from_export(state: &Json) -> Result<Self> {
        let mut resources = state["deployment"]["resources"].as_array().into_iter().flatten();
        let cluster = resources.find(|one| one["type"] == TYPE).context("no cluster")?;
        let id = cluster["id"].as_str().context("no ID")?.to_owned();
        Ok(Self { id, inputs: as_sent(&cluster["inputs"]), outputs: as_sent(&cluster["outputs"]) })
    }
}

/// An exported secret has its value as JSON text, and the engine sends the value itself.
fn as_sent(exported: &Json) -> Json {
    let member = |(name, value): (&String, &Json)| match value.as_str().filter(|_| name == "plaintext") {
        Some(text) => ("value".to_owned(), serde_json::from_str(text).unwrap_or_default()),
        None => (name.clone(), as_sent(value)),
    };
    match exported {
        Json::Object(members) => members.iter().map(member).collect(),
        Json::Array(items) => items.iter().map(as_sent).collect(),
        other => other.clone(),
    }
}

/// A failed create or update.
#[derive(Debug)]
pub struct ApplyFailure {
    /// gRPC code.
    pub code: Code,
    /// The error message.
    pub text: String,
    /// The partial state that the engine would store despite the failure.
    pub partial: Option<Stored>,
}

impl Bench {
    /// Starts a seeded simulator in virtual time and configures a provider.
    pub async fn new() -> Result<Self> {
        Self::with_config(json!({})).await
    }

    /// Like [`Self::new`], with extra provider settings.
    pub async fn with_config(extra: Json) -> Result<Self> {
        Self::with(extra, fake::durations::Durations::default()).await
    }

    /// Uses a simulator whose operations finish instantly, for tests that run many programs.
    pub async fn instant() -> Result<Self> {
        Self::with(json!({}), model_world::instantly()).await
    }

    async fn with(extra: Json, durations: fake::durations::Durations) -> Result<Self> {
        Self::on(extra, model_world::start(durations).await?).await
    }

    /// Uses an independent copy of an idle simulator.
    pub async fn from(quiet: &fake::World) -> Result<Self> {
        Self::on(json!({}), model_world::start_from(quiet).await?).await
    }

    /// Uses a running simulator, with extra provider settings.
    pub async fn on(extra: Json, Started { simulator, server, world, .. }: Started) -> Result<Self> {
        let mut args = json!({ "region": REGION });
        for (key, value) in extra.as_object().into_iter().flatten() {
            args[key] = value.clone();
        }
        let provider = Provider::new(world.clone(), None);
        let mut bench = Self { simulator, provider, world, args, engine: None, _server: server };
        bench.restart().await?;
        Ok(bench)
    }

    /// Creates and configures a new provider, as if its process had restarted.
    pub async fn restart(&mut self) -> Result<()> {
        self.provider = Provider::new(self.world.clone(), self.engine.as_deref());
        self.configure().await.map_err(|status| anyhow!("{status}"))
    }

    /// Replaces the provider settings, effective from the next restart.
    pub fn reconfigure(&mut self, settings: Json) {
        self.args = settings;
    }

    /// The first call of each run of the engine.
    pub async fn configure(&self) -> std::result::Result<(), Status> {
        let configure = wire::ConfigureRequest { args: Some(to_struct(&self.args)), ..Default::default() };
        self.provider.configure(Request::new(configure)).await.map(drop)
    }

    /// Creates a recorded cluster of a released plugin, and returns it with its program.
    pub fn replay(&self, version: u32, scenario: Scenario) -> Result<(Stored, Json)> {
        let (state, program) = released::replay_on(&self.simulator, Tool::PulumiBench, version, scenario)?;
        Ok((Stored::from_export(&state)?, program.inputs))
    }

    /// The provider itself, for calls that have no helper here.
    pub fn provider(&self) -> &Provider {
        &self.provider
    }

    /// Calls a function of the package: its return value, or the failures as `(property, reason)`.
    pub async fn invoke(&self, token: &str, arguments: &Json) -> Result<(Json, Vec<(String, String)>)> {
        let request =
            wire::InvokeRequest { tok: token.to_owned(), args: Some(to_struct(arguments)), ..Default::default() };
        let response = self.provider.invoke(Request::new(request)).await.map_err(|status| anyhow!("{status}"))?;
        let response = response.into_inner();
        let failures = response.failures.into_iter().map(path_and_reason).collect();
        Ok((response.r#return.as_ref().map(to_json).unwrap_or_default(), failures))
    }

    /// Calls Check. Returns the normalized inputs, and the failures as `(property, reason)`.
    pub async fn check(&self, olds: Option<&Json>, news: &Json) -> Result<(Json, Vec<(String, String)>)> {
        let request = wire::CheckRequest {
            urn: URN.to_owned(),
            olds: Some(olds.map(to_struct).unwrap_or_default()),
            news: Some(to_struct(news)),
            name: "joint".to_owned(),
            r#type: TYPE.to_owned(),
            ..Default::default()
        };
        let response =
            self.provider.check(Request::new(request)).await.map_err(|status| anyhow!("{status}"))?.into_inner();
        let failures = response.failures.into_iter().map(path_and_reason).collect();
        Ok((to_json(&response.inputs.context("no inputs")?), failures))
    }

    /// Calls Check and expects no failures.
    pub async fn checked(&self, olds: Option<&Json>, news: &Json) -> Result<Json> {
        let (inputs, failures) = self.check(olds, news).await?;
        anyhow::ensure!(failures.is_empty(), "check fails: {failures:?}");
        Ok(inputs)
    }

    /// Diff of a stored cluster against checked inputs.
    pub async fn diff(&self, stored: &Stored, news: &Json) -> Result<wire::DiffResponse> {
        let request = wire::DiffRequest {
            id: stored.id.clone(),
            urn: URN.to_owned(),
            olds: Some(to_struct(&stored.outputs)),
            old_inputs: Some(to_struct(&stored.inputs)),
            news: Some(to_struct(news)),
            r#type: TYPE.to_owned(),
            ..Default::default()
        };
        Ok(self.provider.diff(Request::new(request)).await.map_err(|status| anyhow!("{status}"))?.into_inner())
    }

    /// Check and create, as `pulumi up` does.
    pub async fn create(&self, news: &Json) -> Result<std::result::Result<Stored, ApplyFailure>> {
        let inputs = self.checked(None, news).await?;
        self.create_with(&inputs, false).await
    }

    /// Create, or its preview, from checked inputs.
    pub async fn create_with(&self, inputs: &Json, preview: bool) -> Result<std::result::Result<Stored, ApplyFailure>> {
        let request = wire::CreateRequest {
            urn: URN.to_owned(),
            properties: Some(to_struct(inputs)),
            preview,
            r#type: TYPE.to_owned(),
            ..Default::default()
        };
        Ok(match self.provider.create(Request::new(request)).await {
            Ok(response) => {
                let response = response.into_inner();
                let outputs = to_json(&response.properties.context("no properties")?);
                Ok(Stored { id: response.id, inputs: inputs.clone(), outputs })
            }
            Err(status) => Err(apply_failure(&status, inputs)),
        })
    }

    /// Check and update, as `pulumi up` does.
    pub async fn update(&self, stored: &Stored, news: &Json) -> Result<std::result::Result<Stored, ApplyFailure>> {
        let inputs = self.checked(Some(&stored.inputs), news).await?;
        self.update_with(stored, &inputs, false).await
    }

    /// Update, or its preview, from checked inputs.
    pub async fn update_with(
        &self,
        stored: &Stored,
        inputs: &Json,
        preview: bool,
    ) -> Result<std::result::Result<Stored, ApplyFailure>> {
        let request = wire::UpdateRequest {
            id: stored.id.clone(),
            urn: URN.to_owned(),
            olds: Some(to_struct(&stored.outputs)),
            old_inputs: Some(to_struct(&stored.inputs)),
            news: Some(to_struct(inputs)),
            preview,
            r#type: TYPE.to_owned(),
            ..Default::default()
        };
        Ok(match self.provider.update(Request::new(request)).await {
            Ok(response) => {
                let outputs = to_json(&response.into_inner().properties.context("no properties")?);
                Ok(Stored { id: stored.id.clone(), inputs: inputs.clone(), outputs })
            }
            Err(status) => Err(apply_failure(&status, &stored.inputs)),
        })
    }

    /// Refresh of a stored cluster; `None` when it is gone.
    pub async fn refresh(&self, stored: &Stored) -> Result<Option<Stored>> {
        self.read(&stored.id, Some(stored)).await
    }

    /// Import by name or ARN; `None` when there is none.
    pub async fn import(&self, id: &str) -> Result<Option<Stored>> {
        self.read(id, None).await
    }

    async fn read(&self, id: &str, stored: Option<&Stored>) -> Result<Option<Stored>> {
        let request = wire::ReadRequest {
            id: id.to_owned(),
            urn: URN.to_owned(),
            properties: stored.map(|stored| to_struct(&stored.outputs)),
            inputs: stored.map(|stored| to_struct(&stored.inputs)),
            r#type: TYPE.to_owned(),
            ..Default::default()
        };
        let response = match self.provider.read(Request::new(request)).await {
            Ok(response) => response.into_inner(),
            Err(status) => return unfinished(&status).map(Some),
        };
        if response.id.is_empty() {
            anyhow::ensure!(
                response.properties.is_none() && response.inputs.is_none(),
                "a gone resource has no values"
            );
            return Ok(None);
        }
        let inputs = to_json(&response.inputs.context("no inputs")?);
        let outputs = to_json(&response.properties.context("no properties")?);
        Ok(Some(Stored { id: response.id, inputs, outputs }))
    }

    /// Configure and delete, as `pulumi destroy` does.
    pub async fn delete(&self, stored: &Stored) -> std::result::Result<(), Status> {
        self.configure().await?;
        self.delete_in_run(stored).await
    }

    /// Deletes within the current run, without configuring the provider again.
    pub async fn delete_in_run(&self, stored: &Stored) -> std::result::Result<(), Status> {
        let request = wire::DeleteRequest {
            id: stored.id.clone(),
            urn: URN.to_owned(),
            properties: Some(to_struct(&stored.outputs)),
            old_inputs: Some(to_struct(&stored.inputs)),
            r#type: TYPE.to_owned(),
            ..Default::default()
        };
        self.provider.delete(Request::new(request)).await.map(drop)
    }
}

/// Extracts the message and partial state from a failed create or update. `inputs` are those that the engine stores:
/// the new ones after a create, and the old ones after an update. Source: pulumi/pulumi#2035.
pub fn apply_failure(status: &Status, inputs: &Json) -> ApplyFailure {
    let envelope = wire::status::Status::decode(status.details()).unwrap_or_default();
    let failed =
        envelope.details.first().and_then(|any| wire::ErrorResourceInitFailed::decode(any.value.as_slice()).ok());
    let partial = failed.map(|failed| Stored {
        id: failed.id,
        inputs: inputs.clone(),
        outputs: failed.properties.as_ref().map(to_json).unwrap_or_default(),
    });
    ApplyFailure { code: status.code(), text: status.message().to_owned(), partial }
}

/// Extracts the cluster from a Read that returned an initialization error. The engine shows a warning, stores the
/// result and updates the cluster in its next run.
pub fn unfinished(status: &Status) -> Result<Stored> {
    let envelope = wire::status::Status::decode(status.details()).unwrap_or_default();
    let failed = envelope.details.first().context(status.message().to_owned())?;
    let failed = wire::ErrorResourceInitFailed::decode(failed.value.as_slice())?;
    let inputs = to_json(&failed.inputs.context("no inputs")?);
    Ok(Stored { id: failed.id, inputs, outputs: to_json(&failed.properties.context("no properties")?) })
}

/// Converts JSON to a protobuf struct.
pub fn to_struct(json: &Json) -> Struct {
    let fields: BTreeMap<String, prost_types::Value> =
        json.as_object().into_iter().flatten().map(|(key, value)| (key.clone(), to_wire(value))).collect();
    Struct { fields }
}

fn to_wire(json: &Json) -> prost_types::Value {
    use prost_types::value::Kind;
    let kind = match json {
        Json::Null => Kind::NullValue(0),
        Json::Bool(flag) => Kind::BoolValue(*flag),
        Json::Number(number) => Kind::NumberValue(number.as_f64().unwrap_or_default()),
        Json::String(text) => Kind::StringValue(text.clone()),
        Json::Array(items) => Kind::ListValue(prost_types::ListValue { values: items.iter().map(to_wire).collect() }),
        Json::Object(_) => Kind::StructValue(to_struct(json)),
    };
    prost_types::Value { kind: Some(kind) }
}

/// Converts a protobuf struct to JSON.
pub fn to_json(wire: &Struct) -> Json {
    Json::Object(wire.fields.iter().map(|(key, value)| (key.clone(), from_wire(value))).collect())
}

fn from_wire(value: &prost_types::Value) -> Json {
    use prost_types::value::Kind;
    match &value.kind {
        None | Some(Kind::NullValue(_)) => Json::Null,
        Some(Kind::BoolValue(flag)) => Json::Bool(*flag),
        Some(Kind::NumberValue(number)) if number.fract() == 0.0 && number.abs() < 1e15 => json!(*number as i64),
        Some(Kind::NumberValue(number)) => json!(number),
        Some(Kind::StringValue(text)) => Json::String(text.clone()),
        Some(Kind::ListValue(list)) => Json::Array(list.values.iter().map(from_wire).collect()),
        Some(Kind::StructValue(inner)) => to_json(inner),
    }
}

/// Returns minimal inputs for a cluster with three workers.
pub fn three_workers() -> Json {
    json!({
        "network": {
            "vpcId": seed::VPC, "subnetId": seed::PUBLIC_SUBNET, "securityGroupIds": [seed::SECURITY_GROUP],
        },
        "ec2": { "workerCount": 3 },
        "alluxio": { "s3RootMount": "s3://analytics-data/alluxio" },
    })
}

/// Check and create, which must succeed.
pub async fn created(bench: &Bench, inputs: &Json) -> Result<Stored> {
    bench.create(inputs).await?.map_err(|apply_failure| anyhow::anyhow!("create: {}", apply_failure.text))
}

/// Check and update, which must succeed.
pub async fn updated(bench: &Bench, stored: &Stored, inputs: &Json) -> Result<Stored> {
    bench.update(stored, inputs).await?.map_err(|apply_failure| anyhow::anyhow!("update: {}", apply_failure.text))
}

/// Expects a failure and returns it.
pub fn failed(result: std::result::Result<Stored, ApplyFailure>) -> Result<ApplyFailure> {
    match result {
        Ok(stored) => anyhow::bail!("expected a failure, but it succeeded: {}", stored.id),
        Err(apply_failure) => Ok(apply_failure),
    }
}

/// Returns the path and the reason of a failure. The path of a nested input is a prefix of the reason.
fn path_and_reason(failure: wire::CheckFailure) -> (String, String) {
    match failure.reason.split_once(": SB").filter(|_| failure.property.is_empty()) {
        Some((path, reason)) if !path.starts_with("SB") => (path.to_owned(), format!("SB{reason}")),
        _ => (failure.property, failure.reason),
    }
}
