//! An in-process Terraform client with a state file, which refreshes, plans and applies against the simulator. The
//! `commands` module builds on these steps.

use std::sync::{Arc, Mutex, PoisonError};

use anyhow::{Context, Result, ensure};
use fake_aws as fake;
use serde_json::{Value as Json, json};
use starburst_provider::environment::Environment;
use starburst_provider::terraform::server::Provider;
use starburst_provider::terraform::wire::ClientCapabilities;

use super::client::{Client, Diagnostic, Object, PlanAnswer, errors};
use super::core::{self, Action};
use super::schema::{Attribute, Shape};
use super::value::{complete, join};
use crate::support::model_world::{self, Started};
use crate::support::pulumi::REGION;

/// A resource as stored in the state file.
#[derive(Debug, Clone, PartialEq)]
pub struct Stored {
    /// Attributes, in JSON.
    pub attributes: String,
    /// Version of the schema that they follow.
    pub version: i64,
    /// Bytes that only the provider reads.
    pub private: Vec<u8>,
    /// Identity, in JSON; null where there is none.
    pub identity: String,
    /// Whether the next apply destroys it first.
    pub tainted: bool,
}

/// The result of a plan.
pub struct Planned {
    /// The planned action.
    pub action: Action,
    /// The planned state.
    pub state: Json,
    /// Paths of the attributes that force replacement.
    pub replace: Vec<String>,
    /// All diagnostics.
    pub diagnostics: Vec<Diagnostic>,
    /// Differences between the prior and the planned state.
    pub changes: Vec<String>,
    prior: Option<Object>,
    private: Vec<u8>,
}

/// The result of a command.
#[derive(Debug)]
pub struct Applied {
    /// The action taken.
    pub action: Action,
    /// The new state; null if the resource does not exist.
    pub state: Json,
    /// All diagnostics.
    pub diagnostics: Vec<Diagnostic>,
}

/// The provider operation during which an AWS call was made.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Phase {
    /// Refresh.
    Read,
    /// Plan or preview.
    Plan,
    /// Create or update.
    Apply,
    /// Delete.
    Delete,
}

/// A client with a state file, and the simulator.
pub struct TerraformBench {
    /// The AWS simulator.
    pub simulator: Arc<fake::World>,
    /// Whether a replacement is created before its predecessor is destroyed.
    pub create_before_destroy: bool,
    /// Whether plans have the flag `-replace`.
    pub forces_replacement: bool,
    pub capabilities: ClientCapabilities,
    settings: Json,
    client: Client,
    world: Arc<dyn Environment>,
    state: Mutex<Option<Stored>>,
    marks: Mutex<Vec<(Phase, usize)>>,
    present: Arc<Mutex<Provider>>,
    _server: fake::Server,
}

impl TerraformBench {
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
        let client = Client::start(world.clone()).await?;
        let (settings, create_before_destroy) = (provider_settings(&extra, &client)?, false);
        let mut bench = Self {
            simulator,
            create_before_destroy,
            forces_replacement: false,
            capabilities: client.capabilities,
            settings,
            present: Arc::new(Mutex::new(client.provider.clone())),
            client,
            world,
            state: Mutex::new(None),
            marks: Mutex::default(),
            _server: server,
        };
        bench.restart().await?;
        Ok(bench)
    }

    /// Returns a handle that always refers to the most recently started provider.
    pub fn present(&self) -> Arc<Mutex<Provider>> {
        Arc::clone(&self.present)
    }

    /// Creates and configures a new provider, as if its process had restarted.
    pub async fn restart(&mut self) -> Result<()> {
        let client = Client::start(self.world.clone()).await?;
        self.client = Client { capabilities: self.capabilities, ..client };
        *self.present.lock().unwrap_or_else(PoisonError::into_inner) = self.client.provider.clone();
        let mut diagnostics = self.client.validate_provider(&self.settings).await?;
        diagnostics.extend(self.client.configure(&self.settings).await?);
        ensure!(diagnostics.is_empty(), "the settings of the provider: {diagnostics:?}");
        Ok(())
    }

    /// Changes the provider settings, effective from the next restart.
    pub fn reconfigure(&mut self, extra: &Json) -> Result<()> {
        self.settings = provider_settings(extra, &self.client)?;
        Ok(())
    }

    /// The provider in use, for calls that have no helper here.
    pub fn provider(&self) -> &Provider {
        &self.client.provider
    }

    /// Returns the client in use.
    pub fn client(&self) -> &Client {
        &self.client
    }

    /// Returns the state file.
    pub fn stored(&self) -> Option<Stored> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Replaces the contents of the state file.
    pub fn store(&self, stored: Option<Stored>) {
        *self.state.lock().unwrap_or_else(PoisonError::into_inner) = stored;
    }

    /// Returns attributes in the state file; null where there is no object.
    pub fn attributes(&self) -> Result<Json> {
        self.stored().map_or(Ok(Json::Null), |stored| Ok(serde_json::from_str(&stored.attributes)?))
    }

    /// Attributes all later AWS calls to this phase.
    pub(super) fn mark(&self, phase: Phase) {
        let calls = self.simulator.calls().len();
        self.marks.lock().unwrap_or_else(PoisonError::into_inner).push((phase, calls));
    }

    /// The calls so far with their phases.
    pub fn calls(&self) -> Vec<(Phase, fake::CallRecord)> {
        let marks = self.marks.lock().unwrap_or_else(PoisonError::into_inner).clone();
        let of = |at: usize| marks.iter().rfind(|(_, from)| *from <= at).map_or(Phase::Read, |(phase, _)| *phase);
        self.simulator.calls().into_iter().enumerate().map(|(at, call)| (of(at), call)).collect()
    }

    /// Forgets the calls so far.
    pub fn clear_calls(&self) {
        self.marks.lock().unwrap_or_else(PoisonError::into_inner).clear();
        self.simulator.clear_calls();
    }

    pub(super) fn keep(&self, object: Option<&Object>, tainted: bool) {
        self.store(object.map(|object| Stored {
            attributes: object.value.to_string(),
            version: 0,
            private: object.private.clone(),
            identity: object.identity.to_string(),
            tainted,
        }));
    }

    /// Returns the configuration as the provider gets it: every attribute.
    pub fn completed(&self, config: &Json) -> Result<Json> {
        complete(config, &self.client.cluster)
    }

    /// Returns errors for missing required arguments, which Terraform checks itself.
    fn missing(attributes: &[Attribute], config: &Json, path: &str) -> Vec<Diagnostic> {
        let mut found = Vec::new();
        for attribute in attributes {
            let (value, path) = (&config[&attribute.name], join(path, &attribute.name));
            if attribute.required && value.is_null() {
                let (is_error, summary) = (true, "Missing required argument".to_owned());
                found.push(Diagnostic { is_error, summary, detail: format!("{path} is required."), path });
            } else if matches!(attribute.shape, Shape::NestedMap(_)) {
                let named = value.as_object().into_iter().flatten().map(|(_, one)| one).filter(|one| one.is_object());
                found.extend(named.flat_map(|one| Self::missing(attribute.children(), one, &path)));
            } else if value.is_object() {
                found.extend(Self::missing(attribute.children(), value, &path));
            }
        }
        found
    }

    /// Runs `validate` and returns all diagnostics, including errors.
    pub async fn try_validate(&self, config: &Json) -> Result<Vec<Diagnostic>> {
        let config = self.completed(config)?;
        let missing = Self::missing(&self.client.cluster, &config, "");
        if missing.is_empty() { self.client.validate(&config).await } else { Ok(missing) }
    }

    /// Upgrades the stored resource to the current schema and refreshes it.
    pub(super) async fn refreshed(&self, diagnostics: &mut Vec<Diagnostic>) -> Result<Option<Object>> {
        let Some(stored) = self.stored() else { return Ok(None) };
        self.mark(Phase::Read);
        let (value, found) = self.client.upgrade(stored.version, &stored.attributes).await?;
        diagnostics.extend(found);
        let Some(value) = value else { return Ok(None) };
        let mut identity = Json::Null;
        if stored.identity != "null" {
            let (upgraded, found) = self.client.upgrade_identity(0, &stored.identity).await?;
            diagnostics.extend(found);
            identity = upgraded.unwrap_or_default();
        }
        let object = Object { value, private: stored.private, identity };
        let (read, _, found) = self.client.read(&object).await?;
        diagnostics.extend(found);
        Ok(read)
    }

    /// Runs `plan`. Errors are returned as diagnostics.
    pub async fn try_plan(&mut self, config: &Json) -> Result<Planned> {
        self.restart().await?;
        let config = self.completed(config)?;
        let mut diagnostics = Self::missing(&self.client.cluster, &config, "");
        if diagnostics.is_empty() {
            diagnostics.extend(self.client.validate(&config).await?);
        }
        let mut prior = None;
        if errors(&diagnostics).is_empty() {
            prior = self.refreshed(&mut diagnostics).await?;
        }
        if !errors(&diagnostics).is_empty() {
            let (action, state, replace) = (Action::NoOp, Json::Null, Vec::new());
            let (changes, private) = (Vec::new(), Vec::new());
            return Ok(Planned { action, state, replace, diagnostics, changes, prior: None, private });
        }
        let tainted = self.stored().is_some_and(|stored| stored.tainted);
        self.planned(prior, tainted, &config, diagnostics).await
    }

    async fn planned(
        &self,
        prior: Option<Object>,
        tainted: bool,
        config: &Json,
        mut diagnostics: Vec<Diagnostic>,
    ) -> Result<Planned> {
        // A tainted object is planned as if there were none, then replaced.
        let basis = prior.as_ref().filter(|_| !tainted);
        let (mut response, mut action) = self.one_plan(basis, config).await?;
        let replace: Vec<String> = response.replace.iter().map(core::rendered).collect();
        diagnostics.append(&mut response.diagnostics);
        if self.forces_replacement && basis.is_some() {
            action = Action::Replace;
        }
        if errors(&diagnostics).is_empty() && action == Action::Replace && response.deferred.is_none() {
            let first = Object { value: Json::Null, private: response.private.clone(), identity: Json::Null };
            let (mut second, of) = self.one_plan(Some(&first), config).await?;
            // Clients drop the second call's warnings, unless it also has an error.
            if errors(&second.diagnostics).is_empty() {
                ensure!(of == Action::Create, "the second half of a replacement is {of:?}");
            } else {
                diagnostics.append(&mut second.diagnostics);
            }
            (response.state, response.private) = (second.state, second.private);
        }
        if tainted && prior.is_some() {
            action = Action::Replace;
        }
        let (state, private) = (response.state, response.private);
        let before = prior.as_ref().map_or(&Json::Null, |prior| &prior.value);
        let changes = core::differences(&self.client.cluster, before, &state);
        Ok(Planned { action, state, replace, diagnostics, changes, prior, private })
    }

    /// Makes one plan call and validates the response as Terraform does. A prior with a null value carries only private
    /// state.
    async fn one_plan(&self, prior: Option<&Object>, config: &Json) -> Result<(PlanAnswer, Action)> {
        self.mark(Phase::Plan);
        let before = prior.map_or(Json::Null, |prior| prior.value.clone());
        let proposed = core::proposed(&self.client.cluster, &before, config);
        let response = self.client.plan(prior, &proposed, config).await?;
        let deferrable = self.capabilities.deferral_allowed;
        ensure!(deferrable || response.deferred.is_none(), "deferred, which this client does not allow");
        if !errors(&response.diagnostics).is_empty() {
            return Ok((response, Action::NoOp));
        }
        core::assert_planned(&self.client.cluster, &before, config, &response.state)?;
        let mut replaces = false;
        for path in &response.replace {
            let was = core::at(&self.client.cluster, &before, path)?;
            let will = core::at(&self.client.cluster, &response.state, path)?;
            ensure!(
                !was.is_null() || !will.is_null(),
                "{} forces replacement but is always null",
                core::rendered(path)
            );
            replaces |= was != will;
        }
        let action = match (before.is_null(), before == response.state) {
            (true, _) => Action::Create,
            (false, true) => Action::NoOp,
            (false, false) if replaces => Action::Replace,
            (false, false) => Action::Update,
        };
        Ok((response, action))
    }

    /// Applies a plan with the configuration known at apply time, without restarting the provider.
    pub async fn apply_planned(&self, planned: Planned, config: &Json) -> Result<Applied> {
        let config = self.completed(config)?;
        let Planned { action, state, diagnostics, prior, private, .. } = planned;
        let mut done = Applied { action, state: Json::Null, diagnostics };
        self.keep(prior.as_ref(), self.stored().is_some_and(|stored| stored.tainted));
        match action {
            Action::NoOp => {}
            Action::Create => self.change(None, &state, &config, &mut done).await?,
            Action::Update => self.change(prior.as_ref(), &state, &config, &mut done).await?,
            Action::Delete => self.remove(prior.as_ref(), private, &mut done).await?,
            Action::Replace if self.create_before_destroy => {
                self.keep(None, false);
                self.change(None, &state, &config, &mut done).await?;
                let made = self.stored();
                if errors(&done.diagnostics).is_empty() {
                    let old = prior.as_ref().map(|prior| prior.private.clone()).unwrap_or_default();
                    self.remove(prior.as_ref(), old, &mut done).await?;
                }
                self.store(made);
            }
            Action::Replace => {
                self.remove(prior.as_ref(), private, &mut done).await?;
                if errors(&done.diagnostics).is_empty() {
                    self.change(None, &state, &config, &mut done).await?;
                }
            }
        }
        done.state = self.attributes()?;
        Ok(done)
    }

    async fn change(&self, prior: Option<&Object>, first: &Json, config: &Json, done: &mut Applied) -> Result<()> {
        let (planned, action) = self.one_plan(prior, config).await.context("the plan of the apply")?;
        if !errors(&planned.diagnostics).is_empty() {
            done.diagnostics.extend(planned.diagnostics);
            return Ok(());
        }
        core::assert_kept(&self.client.cluster, first, &planned.state).context("inconsistent final plan")?;
        let expected = if prior.is_some() { Action::Update } else { Action::Create };
        if action == Action::NoOp && prior.is_some() {
            return Ok(());
        }
        ensure!(action == expected, "the apply plans {action:?}, the plan said {expected:?}");
        self.mark(Phase::Apply);
        let (object, diagnostics) = self.client.apply(prior, &planned, config).await?;
        let failed = !errors(&diagnostics).is_empty();
        done.diagnostics.extend(diagnostics);
        match &object {
            Some(object) if !failed => {
                core::assert_applied(&self.client.cluster, &planned.state, &object.value)
                    .context("inconsistent result after apply")?;
            }
            None => ensure!(failed, "apply returned neither a state nor an error"),
            Some(_) => {}
        }
        // After a failed update without a state the client keeps the one it had.
        let kept = object.as_ref().or(prior);
        self.keep(kept, failed && prior.is_none());
        Ok(())
    }

    pub(super) async fn remove(&self, prior: Option<&Object>, private: Vec<u8>, done: &mut Applied) -> Result<()> {
        let prior = prior.context("nothing to destroy")?;
        let (state, replace, identity, deferred, diagnostics) = (Json::Null, Vec::new(), None, None, Vec::new());
        let planned = PlanAnswer { state, replace, private, identity, deferred, diagnostics };
        self.mark(Phase::Delete);
        let (object, diagnostics) = self.client.apply(Some(prior), &planned, &Json::Null).await?;
        let failed = !errors(&diagnostics).is_empty();
        ensure!(failed || object.is_none(), "destroyed without an error, but a state was returned");
        done.diagnostics.extend(diagnostics);
        let tainted = self.stored().is_some_and(|stored| stored.tainted);
        self.keep(object.as_ref().or(failed.then_some(prior)), tainted);
        Ok(())
    }
}

/// Returns the complete provider settings: `extra` plus the default region.
fn provider_settings(extra: &Json, client: &Client) -> Result<Json> {
    let mut settings = extra.clone();
    if settings["region"].is_null() {
        settings["region"] = json!(REGION);
    }
    complete(&settings, &client.settings)
}
