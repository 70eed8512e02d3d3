//! One cluster on the simulator, deployed by a real client or by an in-process bench. All take the same programs, so a
//! test that runs on each also compares the benches with the clients.

pub mod outcome;
mod pulumi_bench;
mod pulumi_cli;
mod terraform_bench;
mod terraform_cli;

use std::path::Path;
use std::sync::Arc;

use anyhow::{Context, Result, ensure};
use fake_aws::{self as fake, company, seed};
use serde_json::{Value as Json, json};
use tokio::runtime::{Builder, Runtime};

use super::pulumi::{REGION, STACK};
use super::{model_world, selection, with};

/// What deploys the cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Tool {
    Pulumi,
    Terraform,
    PulumiBench,
    TerraformBench,
}

impl Tool {
    pub const BENCHES: [Self; 2] = [Self::PulumiBench, Self::TerraformBench];
    pub const ALL: [Self; 4] = [Self::PulumiBench, Self::TerraformBench, Self::Pulumi, Self::Terraform];

    /// Returns the benches, and with `STARBURST_CHECKS=all` also the real clients.
    pub fn selected() -> &'static [Self] {
        if selection::wants_all() { &Self::ALL } else { &Self::BENCHES }
    }

    pub fn is_pulumi(self) -> bool {
        matches!(self, Self::Pulumi | Self::PulumiBench)
    }

    /// Returns the same kind of tool for the other front end.
    pub fn other(self) -> Self {
        match self {
            Self::Pulumi => Self::Terraform,
            Self::Terraform => Self::Pulumi,
            Self::PulumiBench => Self::TerraformBench,
            Self::TerraformBench => Self::PulumiBench,
        }
    }

    /// Starts a simulator whose operations finish instantly, with an empty state.
    pub fn start(self) -> Result<Box<dyn Deployment>> {
        self.start_on(self.instant_simulator())
    }

    /// Like [`Self::start`], for a real client with another executable of the plugin.
    pub fn start_released(self, plugin: &Path) -> Result<Box<dyn Deployment>> {
        self.start_with(plugin, self.instant_simulator())
    }

    /// Like [`Self::start_released`], on a simulator that other clients may use too.
    pub fn start_with(self, plugin: &Path, world: Arc<fake::World>) -> Result<Box<dyn Deployment>> {
        let simulator = Simulator::serve(world)?;
        Ok(if self.is_pulumi() {
            Box::new(pulumi_cli::PulumiCli::start(simulator, Some(plugin))?)
        } else {
            Box::new(terraform_cli::TerraformCli::start(simulator, Some(plugin))?)
        })
    }

    fn instant_simulator(self) -> Arc<fake::World> {
        let config = match self {
            Self::Pulumi | Self::Terraform => fake::WorldConfig::real(600.0),
            Self::PulumiBench | Self::TerraformBench => fake::WorldConfig::simulated(&fake::SimClock::new()),
        };
        fake::World::new(fake::WorldConfig { durations: model_world::instantly(), ..config })
    }

    /// Starts with an empty state, on a simulator that other clients may use too.
    pub fn start_on(self, world: Arc<fake::World>) -> Result<Box<dyn Deployment>> {
        Ok(match self {
            Self::Pulumi => Box::new(pulumi_cli::PulumiCli::start(Simulator::serve(world)?, None)?),
            Self::Terraform => Box::new(terraform_cli::TerraformCli::start(Simulator::serve(world)?, None)?),
            Self::PulumiBench => Box::new(pulumi_bench::InProcess::start(world)?),
            Self::TerraformBench => Box::new(terraform_bench::InProcess::start(world)?),
        })
    }
}

/// The commands of a client. An `Err` is a failure of the test, and not of the command.
pub trait Deployment {
    fn simulator(&self) -> Arc<fake::World>;
    /// Terraform saves the plan.
    fn preview(&mut self, program: &Program) -> Result<Output>;
    /// Applies the saved plan if there is one. Pulumi skips its preview.
    fn apply(&mut self, program: &Program) -> Result<Output>;
    fn refresh(&mut self, program: &Program) -> Result<Output>;
    fn destroy(&mut self, program: &Program) -> Result<Output>;
    fn import(&mut self, program: &Program, id: &str) -> Result<Output>;
    fn set_tainted(&mut self, is_tainted: bool) -> Result<()>;
    fn tool(&self) -> Tool;
    /// Replaces the state by one from [`Self::state`].
    fn load(&mut self, state: &Json) -> Result<()>;
    /// Returns a real client's state file, with its secrets in plaintext.
    fn state(&self) -> Result<Json> {
        anyhow::bail!("only a real client has a state file")
    }
}

/// Runs a test on the bench of each front end.
pub fn on_both(test: impl Fn(&mut dyn Deployment) -> Result<()>) -> Result<()> {
    Tool::BENCHES.into_iter().try_for_each(|tool| test(tool.start()?.as_mut()).with_context(|| format!("{tool:?}")))
}

/// A program, with the flags and credentials of one command.
#[derive(Debug, Clone)]
pub struct Program {
    /// In Pulumi's spelling.
    pub inputs: Json,
    /// An input that is unknown in the preview.
    pub unknown: Option<&'static str>,
    /// An input that comes from another resource. When it changes, that resource is replaced, and deleted first.
    pub dependency: Option<&'static str>,
    pub creates_first: bool,
    /// More resource options, for the real `pulumi`.
    pub options: Json,
    pub force: Option<Force>,
    pub account: &'static str,
    pub region: &'static str,
    /// Whether the provider's settings forbid the account.
    pub forbids_account: bool,
}

/// How a user forces a replacement.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Force {
    Flag,
    /// `replaceOnChanges` or `replace_triggered_by`. An input must change too.
    Option,
}

impl Default for Program {
    fn default() -> Self {
        let inputs = json!({
            "network": { "subnetId": seed::PUBLIC_SUBNET },
            "ec2": { "workerCount": 2 },
            "alluxio": { "s3RootMount": "s3://analytics-data/alluxio" },
            "stack": { "name": STACK },
        });
        let (account, region) = (fake::ACCOUNT, REGION);
        Self {
            inputs,
            unknown: None,
            dependency: None,
            creates_first: false,
            options: json!({}),
            force: None,
            account,
            region,
            forbids_account: false,
        }
    }
}

impl Program {
    /// Returns a program for the isolated subnet.
    pub fn isolated() -> Self {
        Self::default()
            .with("network.subnetId", seed::ISOLATED_SUBNET)
            .with("ec2.workerInstanceType", "r5.xlarge")
            .with("ec2.coordinatorInstanceType", "r5.xlarge")
            .with("packages.mirrorUri", "s3://analytics-data/packages")
            .with("presto.version", 483)
    }

    /// Returns a program that meets all rules of the strict account.
    pub fn strict() -> Self {
        strict_inputs().into_iter().fold(Self::isolated(), |program, (path, value)| program.with(path, value))
    }

    /// Returns the program with another value at a dotted path.
    pub fn with(&self, path: &str, value: impl Into<Json>) -> Self {
        Self { inputs: self.inputs_with(Some(path), value), ..self.clone() }
    }

    /// Returns the value at a dotted path.
    pub fn at(&self, path: &str) -> &Json {
        path.split('.').fold(&self.inputs, |value, name| &value[name])
    }

    fn inputs_with(&self, path: Option<&str>, value: impl Into<Json>) -> Json {
        path.map_or_else(
            || self.inputs.clone(),
            |path| with(self.inputs.clone(), &path.replace('.', "/"), value.into()),
        )
    }

    fn forbidden_accounts(&self) -> Json {
        json!([if self.forbids_account { self.account } else { "999999999999" }])
    }

    /// The simulator takes an access key of twelve digits for the account.
    fn environment(&self) -> [(&str, &str); 3] {
        [("AWS_REGION", self.region), ("AWS_ACCESS_KEY_ID", self.account), ("AWS_SECRET_ACCESS_KEY", "simulated")]
    }
}

/// Returns the inputs that the strict account needs.
pub fn strict_inputs() -> [(&'static str, Json); 5] {
    [
        ("stack.tags", json!({ company::REQUIRED_TAG: "analytics" })),
        ("ec2.imageId", json!(company::IMAGE)),
        ("ec2.kmsKeyId", json!(company::KEY)),
        ("ec2.managedPolicyArns", json!([company::SSM_POLICY])),
        ("s3.serverSideEncryption", json!(company::KEY)),
    ]
}

/// The result of a command.
#[derive(Debug)]
pub struct Output {
    pub passed: bool,
    /// Only for a preview.
    pub has_changes: bool,
    /// The messages, with single spaces between their words.
    pub text: String,
}

impl Output {
    fn new(passed: bool, has_changes: bool, text: &str) -> Self {
        Self { passed, has_changes, text: text.split_whitespace().collect::<Vec<_>>().join(" ") }
    }

    pub fn success(self) -> Result<Self> {
        ensure!(self.passed, "it failed: {}", self.text);
        Ok(self)
    }

    /// Expects a failure with this text.
    pub fn refused(self, text: &str) -> Result<Self> {
        ensure!(!self.passed, "it passed: {}", self.text);
        self.shows(text)
    }

    pub fn lacks(self, text: &str) -> Result<Self> {
        ensure!(!self.text.contains(text), "`{text}` is in: {}", self.text);
        Ok(self)
    }

    /// Expects a preview without changes.
    pub fn empty(self) -> Result<Self> {
        ensure!(!self.has_changes, "it has changes: {}", self.text);
        self.success()
    }

    pub fn shows(self, text: &str) -> Result<Self> {
        ensure!(self.text.contains(text), "`{text}` is missing from: {}", self.text);
        Ok(self)
    }
}

/// Returns the inputs, in Pulumi's spelling, and the values that a client's output advises for a restore.
pub fn advised_snapshots(output: &str) -> Result<Vec<(String, String)>> {
    let line = regex::Regex::new(r#"set (hive|superset)\w*\.snapshot(?:Id|_id) = "(snap-\w+)""#)?;
    let found = line
        .captures_iter(output)
        .map(|one| (one[1].replace("hive", "hiveMetastore") + ".snapshotId", one[2].to_owned()));
    Ok(std::collections::BTreeMap::from_iter(found).into_iter().collect())
}

/// A simulator on the real clock, for a real client.
struct Simulator {
    world: Arc<fake::World>,
    server: fake::Server,
    _runtime: Runtime,
}

impl Simulator {
    fn serve(world: Arc<fake::World>) -> Result<Self> {
        let runtime = Builder::new_multi_thread().worker_threads(1).enable_all().build()?;
        Ok(Self { server: runtime.block_on(fake::serve(world.clone()))?, world, _runtime: runtime })
    }

    fn environment(&self) -> Vec<(String, String)> {
        let program = Program::default();
        let all = program.environment().into_iter().chain([("AWS_ENDPOINT_URL", self.server.endpoint.as_str())]);
        all.map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
    }
}
