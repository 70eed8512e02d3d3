//! Runs each step with both clients, each against its own simulator, and compares the results.

use std::collections::BTreeSet;
use std::sync::Arc;

use anyhow::{Result, anyhow, ensure};
use fake_aws as fake;
use serde_json::{Value as Json, json};
use starburst_provider::pulumi::wire::diff_response::DiffChanges;
use starburst_schema::terraform::{Attribute, resource};

use super::compare::{
    Calls, camel, effective_inputs, place, plain, pulumi_outputs, snake, stacks, stored_inputs, terraform_outputs,
};
use starburst_tests::support::model_world;
use starburst_tests::support::pulumi::{ApplyFailure, Bench, STACK, Stored, URN, three_workers};
use starburst_tests::support::terraform::bench::{Phase, TerraformBench};
use starburst_tests::support::terraform::client::{Diagnostic, errors};
use starburst_tests::support::terraform::core::Action;

/// The result of a step.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Outcome {
    Done(Action),
    /// Invalid inputs, with the code and path of each violation.
    Refused(BTreeSet<(u16, String)>),
    /// Failed, with the error codes in the message.
    Failed(BTreeSet<String>),
}

impl Outcome {
    /// Returns the failure with this one code.
    pub fn failed(code: &str) -> Self {
        Self::Failed(BTreeSet::from([code.to_owned()]))
    }
}

/// Returns the usual cluster with the name that Terraform requires.
pub fn named_cluster() -> Json {
    let mut program = three_workers();
    program["stack"] = json!({ "name": STACK });
    program
}

/// Returns the cluster in a subnet without internet access.
pub fn isolated(program: Json) -> Json {
    let network = json!({ "subnetId": fake::seed::ISOLATED_SUBNET });
    let ec2 = json!({ "workerInstanceType": "r5.4xlarge", "coordinatorInstanceType": "r5.4xlarge" });
    let packages = json!({ "mirrorUri": "s3://analytics-data/mirror" });
    super::over(
        &program,
        &json!({ "network": network, "ec2": ec2, "packages": packages, "presto": { "version": 483 } }),
    )
}

/// Both clients, each with its own simulator.
pub struct Both {
    /// The Pulumi side.
    pub pulumi: Bench,
    /// The Terraform side.
    pub terraform: TerraformBench,
    /// The resource's Terraform attributes.
    pub attributes: Vec<Attribute>,
    /// Terraform's outcome of the last apply. Pulumi's can differ if only the state changed.
    pub last: Option<Outcome>,
    stored: Option<Stored>,
    /// The inputs of an update that failed with a partial result. Terraform stores them, and Pulumi keeps the old ones.
    failed_inputs: Option<Json>,
    pulumi_calls: Vec<(Phase, fake::CallRecord)>,
}

impl Both {
    /// Starts two fresh simulators in virtual time.
    pub async fn new() -> Result<Self> {
        Ok(Self::with(Bench::new().await?, TerraformBench::new().await?))
    }

    /// Like `new`, but operations finish instantly.
    pub async fn instant() -> Result<Self> {
        Ok(Self::with(Bench::instant().await?, TerraformBench::instant().await?))
    }

    fn with(pulumi: Bench, terraform: TerraformBench) -> Self {
        let attributes = resource::cluster();
        Self { pulumi, terraform, attributes, last: None, stored: None, failed_inputs: None, pulumi_calls: Vec::new() }
    }

    pub fn simulators(&self) -> [Arc<fake::World>; 2] {
        [Arc::clone(&self.pulumi.simulator), Arc::clone(&self.terraform.simulator)]
    }

    /// Returns the properties of the stack that `parity::compare` compares.
    pub fn stack(&self) -> Json {
        stacks(&self.pulumi.simulator)[0].take()
    }

    /// Returns the value of one of the stack's parameters.
    pub fn parameter(&self, name: &str) -> Json {
        model_world::parameter(&self.pulumi.simulator, name)
    }

    /// Returns the properties of the objects of a type that have no store of their own, such as roles.
    pub fn objects(&self, kind: &str) -> Vec<Json> {
        self.pulumi.simulator.with(|state| {
            let all = state.places.values().flat_map(|region| &region.objects);
            let own = all.filter(|((other, _), object)| other == kind && !object.stack.is_empty());
            own.map(|(_, object)| object.properties.clone()).collect()
        })
    }

    /// Returns attributes in Terraform's state file.
    pub fn state(&self) -> Result<Json> {
        self.terraform.attributes()
    }

    /// Converts a program to a Terraform configuration, with the owner that Pulumi uses by default.
    pub fn config(&self, program: &Json) -> Json {
        let mut config = snake(program, &self.attributes);
        if config["stack"].is_object() {
            config["stack"]["owner"] = json!(URN);
        }
        config
    }

    /// Returns the warnings and errors that Terraform shows for a program before its apply.
    pub async fn previewed(&mut self, program: &Json) -> Result<String> {
        let config = self.config(program);
        // Of the warnings with one summary, the clients print only the first.
        let printed = |all: &[Diagnostic]| -> Vec<String> {
            let mut seen = std::collections::BTreeSet::new();
            all.iter().filter(|told| told.is_error || seen.insert(&told.summary)).map(Diagnostic::text).collect()
        };
        let mut told = printed(&self.terraform.try_validate(&config).await?);
        let planned = printed(&self.terraform.try_plan(&config).await?.diagnostics);
        told.retain(|text| !planned.contains(text));
        Ok([told, planned].concat().join("\n"))
    }

    fn store(&mut self, stored: Option<Stored>) {
        (self.stored, self.failed_inputs) = (stored, None);
    }

    fn clear(&mut self) {
        self.pulumi.simulator.clear_calls();
        self.pulumi_calls.clear();
        self.terraform.clear_calls();
    }

    /// Records the Pulumi side's latest calls under `phase`.
    fn book(&mut self, phase: Phase) {
        let calls = self.pulumi.simulator.calls();
        self.pulumi.simulator.clear_calls();
        self.pulumi_calls.extend(calls.into_iter().map(|call| (phase, call)));
    }

    /// Applies the program with each client, and checks that calls and results match.
    pub async fn apply(&mut self, program: &Json) -> Result<Outcome> {
        self.clear();
        let pulumi = self.pulumi_apply(program).await?;
        let config = self.config(program);
        let applied = self.terraform.try_apply(&config).await.map_err(|why| anyhow!("Terraform: {why:#}"))?;
        let terraform = self.outcome(applied.action, &applied.diagnostics);
        self.compare(&pulumi, &terraform)?;
        self.last = Some(terraform);
        Ok(pulumi)
    }

    fn outcome(&self, action: Action, told: &[Diagnostic]) -> Outcome {
        let errors = errors(told);
        if errors.is_empty() {
            return Outcome::Done(action);
        }
        let place = |told: &Diagnostic| Some((told.code()?, place(&camel(&told.path, &self.attributes))));
        let violations: Option<BTreeSet<_>> = errors.iter().map(|told| place(told)).collect();
        match violations {
            Some(violations) if violations.iter().all(|(code, _)| *code < 2000) => Outcome::Refused(violations),
            _ => Outcome::Failed(errors.iter().flat_map(|told| codes(&told.text())).collect()),
        }
    }

    async fn pulumi_apply(&mut self, program: &Json) -> Result<Outcome> {
        let olds = self.stored.clone();
        let (inputs, failures) = self.pulumi.check(olds.as_ref().map(|stored| &stored.inputs), program).await?;
        if !failures.is_empty() {
            return Ok(Outcome::Refused(failures.iter().map(violation).collect()));
        }
        let Some(stored) = olds else { return self.pulumi_create(&inputs, Action::Create).await };
        let diff = match self.pulumi.diff(&stored, &inputs).await {
            Ok(diff) => diff,
            Err(refusal) => {
                self.book(Phase::Plan);
                return Ok(Outcome::Failed(codes(&refusal.to_string())));
            }
        };
        // After a partial failure, the engine updates even without a diff.
        if diff.changes == DiffChanges::DiffNone as i32 && self.failed_inputs.is_none() {
            // The engine stores the new inputs even if there is no diff.
            self.stored = Some(Stored { inputs, ..stored });
            return Ok(Outcome::Done(Action::NoOp));
        }
        if !diff.replaces.is_empty() {
            // The SDKs ask for `deleteBeforeReplace`, and Terraform's default is to destroy first, too.
            if let Err(apply_failure) = self.pulumi.create_with(&inputs, true).await? {
                self.book(Phase::Plan);
                return Ok(refused(&apply_failure));
            }
            self.book(Phase::Plan);
            let deleted = self.pulumi.delete(&stored).await;
            self.book(Phase::Delete);
            if let Err(status) = deleted {
                return Ok(Outcome::Failed(codes(status.message())));
            }
            self.store(None);
            return self.pulumi_create(&inputs, Action::Replace).await;
        }
        if let Err(apply_failure) = self.pulumi.update_with(&stored, &inputs, true).await? {
            self.book(Phase::Plan);
            return Ok(refused(&apply_failure));
        }
        self.book(Phase::Plan);
        let updated = self.pulumi.update_with(&stored, &inputs, false).await?;
        self.book(Phase::Apply);
        Ok(match updated {
            Ok(stored) => {
                self.store(Some(stored));
                Outcome::Done(Action::Update)
            }
            Err(apply_failure) => {
                if apply_failure.partial.is_some() {
                    (self.stored, self.failed_inputs) = (apply_failure.partial, Some(inputs));
                }
                Outcome::Failed(codes(&apply_failure.text))
            }
        })
    }

    async fn pulumi_create(&mut self, inputs: &Json, action: Action) -> Result<Outcome> {
        if action == Action::Create {
            let preview = self.pulumi.create_with(inputs, true).await?;
            self.book(Phase::Plan);
            if let Err(apply_failure) = preview {
                return Ok(refused(&apply_failure));
            }
        }
        let made = self.pulumi.create_with(inputs, false).await?;
        self.book(Phase::Apply);
        Ok(match made {
            Ok(stored) => {
                self.store(Some(stored));
                Outcome::Done(action)
            }
            Err(apply_failure) => {
                self.stored = apply_failure.partial;
                Outcome::Failed(codes(&apply_failure.text))
            }
        })
    }

    /// Returns the names of the last step's mutating calls, in order.
    pub fn changes(&self) -> Vec<String> {
        let changes = Calls::of(self.pulumi_calls.clone()).changes;
        let name = |call: String| call.split([' ', ':']).nth(1).unwrap_or_default().to_owned();
        changes.into_iter().map(name).collect()
    }

    /// Refreshes with each client, and returns whether the cluster exists.
    pub async fn refresh(&mut self) -> Result<bool> {
        self.clear();
        let stored = self.stored.clone().ok_or_else(|| anyhow!("nothing to refresh"))?;
        self.store(self.pulumi.refresh(&stored).await?);
        self.book(Phase::Read);
        self.terraform.refresh().await?;
        self.compare_calls()?;
        self.compare_state()?;
        Ok(self.stored.is_some())
    }

    /// Imports into an empty state with each client.
    pub async fn import(&mut self, id: &str) -> Result<()> {
        self.clear();
        self.store(self.pulumi.import(id).await?);
        self.book(Phase::Read);
        self.terraform.store(None);
        self.terraform.import(id).await?;
        ensure!(self.stored.is_some(), "there is no {id}");
        self.compare_calls()?;
        self.compare_state()
    }

    /// Destroys with each client, and expects success.
    pub async fn destroy(&mut self) -> Result<()> {
        let outcome = self.try_destroy().await?;
        ensure!(outcome == Outcome::Done(Action::Delete), "{outcome:?}");
        Ok(())
    }

    /// Destroys with each client, and returns the outcome.
    pub async fn try_destroy(&mut self) -> Result<Outcome> {
        self.clear();
        let stored = self.stored.clone().ok_or_else(|| anyhow!("nothing to destroy"))?;
        let deleted = self.pulumi.delete(&stored).await;
        self.book(Phase::Delete);
        let pulumi = match deleted {
            Ok(()) => {
                self.store(None);
                Outcome::Done(Action::Delete)
            }
            Err(status) => Outcome::Failed(codes(status.message())),
        };
        let applied = self.terraform.try_destroy().await?;
        let terraform = self.outcome(applied.action, &applied.diagnostics);
        self.compare(&pulumi, &terraform)?;
        Ok(pulumi)
    }

    fn compare(&self, pulumi: &Outcome, terraform: &Outcome) -> Result<()> {
        let alike = match (pulumi, terraform) {
            // A Pulumi preview reports all violations in one message.
            (Outcome::Failed(codes), Outcome::Refused(violations)) => {
                *codes == violations.iter().map(|(code, _)| format!("SB{code}")).collect()
            }
            // The clients differ in whether a change that affects only the state counts as an update.
            (Outcome::Done(Action::NoOp | Action::Update), Outcome::Done(Action::NoOp | Action::Update)) => {
                pulumi == terraform || self.changes().is_empty()
            }
            (pulumi, terraform) => pulumi == terraform,
        };
        ensure!(alike, "the ends differ: Pulumi {pulumi:?}\nTerraform {terraform:?}");
        self.compare_calls()?;
        self.compare_state()
    }

    fn compare_calls(&self) -> Result<()> {
        let pulumi = Calls::of(self.pulumi_calls.clone());
        let terraform = Calls::of(self.terraform.calls());
        let changes = |calls: &Calls| calls.changes.join("\n  ");
        ensure!(
            pulumi.changes == terraform.changes,
            "the changes differ: Pulumi\n  {}\nTerraform\n  {}",
            changes(&pulumi),
            changes(&terraform)
        );
        for (phase, reads) in &pulumi.reads {
            let others = terraform.reads.get(phase).cloned().unwrap_or_default();
            ensure!(
                *reads == others,
                "the reads of {phase:?} differ: Pulumi alone {:#?}\nTerraform alone {:#?}",
                reads.difference(&others).collect::<Vec<_>>(),
                others.difference(reads).collect::<Vec<_>>()
            );
        }
        let [one, other] = self.simulators().map(|simulator| stacks(&simulator));
        ensure!(one == other, "the stacks differ: {}", difference(&one, &other, ""));
        Ok(())
    }

    fn compare_state(&self) -> Result<()> {
        let state = self.state()?;
        ensure!(self.stored.is_none() == state.is_null(), "Pulumi has {:?}\nTerraform {state}", self.stored);
        let Some(stored) = &self.stored else { return Ok(()) };
        let applied = self.failed_inputs.as_ref().unwrap_or(&stored.inputs);
        let (inputs, filled) = effective_inputs(applied);
        let (defaults, _) = effective_inputs(&json!({ "stack": { "template": applied["stack"]["template"] } }));
        let others = stored_inputs(&state, &self.attributes, &defaults);
        for (path, value) in &inputs {
            // Only Terraform stores the value of an omitted input that the stack keeps.
            let is_kept =
                value.is_null() && starburst_schema::FIELDS.iter().any(|field| field.path == *path && field.kept);
            if *path == "stack.owner" || is_kept || filled.contains(path) {
                continue;
            }
            let other = others.get(path).cloned().unwrap_or_default();
            ensure!(*value == other, "{path} is {value} under Pulumi and {other} under Terraform");
        }
        let outputs = pulumi_outputs(&stored.outputs, &self.attributes);
        let others = terraform_outputs(&state, &self.attributes);
        for (name, value) in &outputs {
            let other = &others[name];
            ensure!(value == other, "output {name} is {value} under Pulumi and {other} under Terraform");
        }
        Ok(())
    }
}

/// Returns all error codes in a message.
pub fn codes(text: &str) -> BTreeSet<String> {
    let at = text.match_indices("SB").filter_map(|(at, _)| text.get(at..at + 6));
    at.filter(|code| code.bytes().skip(2).all(|digit| digit.is_ascii_digit())).map(str::to_owned).collect()
}

/// Returns code and path of a failure of Pulumi's check.
pub fn violation((path, reason): &(String, String)) -> (u16, String) {
    let code = reason.find("SB").and_then(|at| reason.get(at + 2..at + 6)).and_then(|code| code.parse().ok());
    (code.unwrap_or_default(), place(path))
}

/// Converts a failed preview to an outcome.
fn refused(apply_failure: &ApplyFailure) -> Outcome {
    Outcome::Failed(codes(&plain(&apply_failure.text)))
}

/// Returns the first difference between two values.
fn difference(one: &Json, other: &Json, path: &str) -> String {
    match (one, other) {
        (Json::Object(map), Json::Object(others)) => {
            let keys: BTreeSet<&String> = map.keys().chain(others.keys()).collect();
            let at = keys.into_iter().find(|key| one[key.as_str()] != other[key.as_str()]);
            at.map_or_else(String::new, |key| {
                difference(&one[key.as_str()], &other[key.as_str()], &format!("{path}.{key}"))
            })
        }
        (Json::Array(items), Json::Array(others)) if items.len() == others.len() => {
            let at = (0..items.len()).find(|at| items[*at] != others[*at]);
            at.map_or_else(String::new, |at| difference(&items[at], &others[at], &format!("{path}[{at}]")))
        }
        _ => format!("{path}: {one} under Pulumi, {other} under Terraform"),
    }
}
