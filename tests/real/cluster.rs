//! A cluster of real nodes, driven as a user would: with a Pulumi program and SQL. Errors include the node logs.

use std::path::Path;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};

use super::{Options, Program, RealWorld, Wait, query};
use crate::support::released;
use real_clients::pulumi::{DESTROY, UP};
use real_clients::{Line, PulumiProject, Run, plugin};

/// Timeout for one client command. On slow cores, four workers with default JVM settings take 22 minutes to replace.
const LIMIT: Duration = Duration::from_secs(45 * 60);
/// A query that every worker takes part in.
const COUNT: &str = "SELECT count(*) FROM tpch.tiny.orders";
/// Timeout for one query.
const QUERY: Duration = Duration::from_secs(300);

/// A test environment and the Pulumi project that deploys to it. Constructors do not deploy.
pub struct Cluster {
    pub world: RealWorld,
    pub project: PulumiProject,
    program: Mutex<Program>,
    /// The output `coordinatorUrl`, if it was read since the last command.
    url: Mutex<Option<String>>,
    started: Instant,
}

impl Cluster {
    pub fn new(base: &Path, program: Program) -> Result<Self> {
        Self::with(base, Options::default(), program)
    }

    pub fn with(base: &Path, options: Options, program: Program) -> Result<Self> {
        let world = RealWorld::start(base, &Options { glue: options.glue || program.uses_glue(), ..options })?;
        let project = project(&world, plugin::folder()?, &program)?;
        Ok(Self { world, project, program: Mutex::new(program), url: Mutex::default(), started: Instant::now() })
    }

    pub fn say(&self, text: &str) {
        println!("{:>4} s  {text}", self.started.elapsed().as_secs());
    }

    /// Runs a client command. On failure the error includes the node logs.
    pub fn act(&self, arguments: &[&str]) -> Result<()> {
        self.command(arguments, &mut |_| {})?;
        self.say(arguments.first().unwrap_or(&"pulumi"));
        Ok(())
    }

    /// Like [`Self::act`], but passes each output line to `each`.
    pub fn command(&self, arguments: &[&str], each: &mut dyn FnMut(&Line)) -> Result<Run> {
        let run = self.stream(arguments, each)?;
        let output = run.text();
        // The cause comes first, because the output is long, and the log of a CI run may be cut.
        let cause = output.rfind("Diagnostics:").map_or("", |at| &output[at..]);
        let summary =
            cause.lines().find(|line| line.to_lowercase().contains("error")).unwrap_or("pulumi failed").trim();
        ensure!(run.status.success(), "{summary}\n{cause}\n{output}\n{}", self.world.logs());
        Ok(run)
    }

    /// Runs `pulumi up`, which may fail.
    pub fn try_up(&self) -> Result<Run> {
        self.stream(UP, &mut |_| {})
    }

    fn stream(&self, arguments: &[&str], each: &mut dyn FnMut(&Line)) -> Result<Run> {
        let run = self.project.stream(arguments, each);
        *lock(&self.url) = None;
        run
    }

    pub fn with_logs(&self, error: &anyhow::Error) -> anyhow::Error {
        anyhow::anyhow!("{error:#}\n{}", self.world.logs())
    }

    /// Returns the IDs of the running instances with this role.
    pub fn nodes(&self, role: &str) -> Vec<String> {
        let name = |instance: &Value| {
            let tags = instance["tagSet"].as_array().cloned().unwrap_or_default();
            tags.iter()
                .any(|tag| tag["key"] == "Name" && tag["value"].as_str().is_some_and(|name| name.ends_with(role)))
        };
        let all = self.world.instances().into_iter().filter(name);
        all.filter_map(|instance| instance["instanceId"].as_str().map(str::to_owned)).collect()
    }

    /// Runs a program on each worker, and returns what it printed on each.
    pub fn on_workers(&self, program: &str, arguments: &[&str]) -> Result<Vec<String>> {
        self.nodes("worker").iter().map(|id| self.world.on(id, program, arguments)).collect()
    }

    /// Has a node's group replace it, as one batch of a rolling update does.
    pub fn replace(&self, node: &str) -> Result<()> {
        let request = serde_json::json!({ "InstanceId": node, "ShouldDecrementDesiredCapacity": false });
        let response = self.world.simulator.call("autoscaling", "TerminateInstanceInAutoScalingGroup", request);
        response.map(drop).map_err(|error| anyhow::anyhow!("{error}"))
    }

    /// Waits until a node's log has one of these texts, and returns the log.
    pub fn until_logged(&self, node: &str, words: &[&str]) -> Result<String> {
        let mut wait = Wait::new(&self.world);
        loop {
            let log = self.world.log(node);
            if words.iter().any(|word| log.contains(word)) {
                return Ok(log);
            }
            wait.pause(&format!("{node} does not say {words:?}"))?;
        }
    }

    /// Waits until no node is draining. An update finishes before its old nodes have terminated.
    pub fn until_drained(&self) -> Result<()> {
        let is_draining = || {
            self.world.simulator.with(|state| {
                let groups = state.places.values().flat_map(|region| region.groups.values());
                groups.flat_map(|group| &group.instances).any(|instance| instance.state.starts_with("Terminating"))
            })
        };
        let mut wait = Wait::new(&self.world);
        while is_draining() {
            wait.pause("old nodes are still draining")?;
        }
        Ok(())
    }

    /// Returns the stack's `coordinatorUrl` output.
    pub fn coordinator(&self) -> Result<String> {
        let mut url = lock(&self.url);
        let current = url.take().map_or_else(|| self.output("coordinatorUrl"), Ok)?;
        Ok(url.insert(current).clone())
    }

    /// Returns the address that clients use, also while the stack is being created.
    pub fn client_address(&self) -> Option<String> {
        self.world.in_region(|region| {
            let mut tags = region.groups.values().flat_map(|group| &group.tags);
            Some(tags.find(|tag| tag["Key"] == "starburst:address")?["Value"].as_str()?.to_owned())
        })
    }

    /// Returns the instance that has the client address.
    pub fn active(&self) -> Result<String> {
        let holder = self.world.holder(&self.client_address().context("no group names the client address")?);
        ensure!(!holder.is_empty(), "no coordinator has the client address");
        Ok(holder)
    }

    /// Returns an output, even a secret one.
    pub fn output(&self, name: &str) -> Result<String> {
        Ok(self.project.run(&["stack", "output", name, "--show-secrets"])?.success()?.stdout.trim().to_owned())
    }

    pub fn query(&self, sql: &str) -> Result<Vec<Value>> {
        query::query(&self.coordinator()?, sql, QUERY).map_err(|error| self.with_logs(&error))
    }

    pub fn program(&self) -> Program {
        lock(&self.program).clone()
    }

    /// Replaces the program, without deploying it.
    pub fn set_program(&self, program: Program) -> Result<()> {
        let file = self.project.folder().join("Pulumi.yaml");
        let before = std::fs::read_to_string(&file)?;
        let plugins = &before[before.find("\nplugins:").context("the project names its plugin")?..];
        std::fs::write(file, program.yaml()? + plugins)?;
        *lock(&self.program) = program;
        Ok(())
    }

    /// Makes later commands use the plugin in this folder.
    pub fn set_plugin(&self, folder: &Path) -> Result<()> {
        let file = self.project.folder().join("Pulumi.yaml");
        let text = std::fs::read_to_string(&file)?;
        let (program, _) = text.split_once("\nplugins:").context("the project names its plugin")?;
        let plugins = json!({ "providers": [{ "name": "starburst", "path": folder }] });
        Ok(std::fs::write(&file, format!("{program}\nplugins: {plugins}\n"))?)
    }

    /// Runs commands with the released plugin that creates this template version.
    pub fn with_released<T>(&self, version: u32, commands: impl FnOnce() -> Result<T>) -> Result<T> {
        let folder = plugin::installed(&released::plugin(version)?)?;
        self.set_plugin(folder.path())?;
        let result = commands();
        self.set_plugin(plugin::folder()?).and(result)
    }

    /// Creates a second cluster in the same account with a released plugin, and returns its `coordinatorUrl`.
    pub fn released_neighbour(&self, version: u32, program: &Program) -> Result<String> {
        let folder = plugin::installed(&released::plugin(version)?)?;
        let project = project(&self.world, folder.path(), program)?;
        project.run(UP)?.success().map_err(|error| self.with_logs(&error))?;
        Ok(project.run(&["stack", "output", "coordinatorUrl"])?.success()?.stdout.trim().to_owned())
    }

    /// Sets an input of the program, without deploying it.
    pub fn set(&self, path: &str, value: impl Into<Value>) -> Result<()> {
        self.set_program(self.program().with(path, value))
    }

    /// Sets `alluxio.preload` in the program, without deploying it.
    pub fn set_preload(&self, folders: &[&str]) -> Result<()> {
        self.set("alluxio.preload", folders)
    }

    /// Waits until the coordinator has preloaded all folders on exactly the running workers, without a problem.
    pub fn until_preloaded(&self) -> Result<()> {
        self.until_drained()?;
        let coordinator = self.nodes("coordinator").pop().context("a coordinator")?;
        let workers = format!("folders to {} workers", self.nodes("worker").len());
        let mut wait = Wait::new(&self.world);
        loop {
            let status = self.world.on(&coordinator, "/usr/local/bin/starburst-node", &["status"])?;
            if status.contains(&workers)
                && !status.contains("offer 0 folders")
                && status.contains("all folders are loaded")
            {
                return Ok(());
            }
            wait.pause(&format!("the folders are not loaded:\n{status}"))?;
        }
    }

    /// Runs `pulumi up`, then checks that a query succeeds and that `workers` workers are running.
    pub fn up_and_query(&self, workers: usize) -> Result<()> {
        self.act(UP)?;
        // A scan of `tpch` can fail as a worker starts to drain: see `Load::short`. This query needs a worker too.
        if self.nodes("worker").len() > workers {
            let rows = self.query("SELECT count(DISTINCT n) FROM UNNEST(sequence(1, 25)) AS t(n)")?;
            ensure!(rows == [json!([25])], "expected 25, got {rows:?}");
            self.until_drained()?;
        }
        let rows = self.query(COUNT)?;
        self.say("query succeeded");
        ensure!(rows == [json!([15_000])], "expected 15,000 rows in tpch.tiny.orders, got {rows:?}");
        self.until_drained()?;
        let running = self.nodes("worker").len();
        ensure!(running == workers, "expected {workers} workers, found {running}");
        Ok(())
    }

    /// Runs `pulumi destroy`, and checks that the workers drained and that the nodes left nothing behind.
    pub fn down(&self) -> Result<()> {
        let workers = self.nodes("worker");
        self.destroy()?;
        workers.iter().try_for_each(|worker| self.ensure_drained(worker))
    }

    /// Fails unless this worker finished its drain.
    pub fn ensure_drained(&self, worker: &str) -> Result<()> {
        let log = self.world.log(worker);
        ensure!(log.contains("status: drained"), "{worker} did not drain:\n{log}");
        Ok(())
    }

    /// Like [`Self::down`], but a minute faster.
    pub fn down_without_drains(&self) -> Result<()> {
        self.delete_hooks();
        self.destroy()
    }

    /// Deletes the lifecycle hooks and completes their open actions, so that nodes terminate at once.
    pub fn delete_hooks(&self) {
        self.world.simulator.with(|state| {
            let groups = state.places.values_mut().flat_map(|region| region.groups.values_mut());
            groups.for_each(|group| group.hooks.clear());
        });
        self.complete_hooks();
    }

    /// Completes the open lifecycle actions. That of a lost node would otherwise take ten minutes.
    pub fn complete_hooks(&self) {
        self.world.simulator.with(|state| {
            let mut actions = Vec::new();
            for (place, region) in &state.places {
                for (name, group) in &region.groups {
                    actions.extend(group.instances.iter().filter_map(|node| {
                        Some((place.clone(), name.clone(), node.id.clone(), node.held.as_ref()?.hook.clone()))
                    }));
                }
            }
            for (place, group, node, hook) in actions {
                fake_aws::groups::nodes::complete(state, &place, &group, &node, &hook, "CONTINUE");
            }
        });
    }

    fn destroy(&self) -> Result<()> {
        self.act(DESTROY)?;
        ensure!(self.world.instances().is_empty(), "an instance is left");
        let left = self.world.end()?;
        ensure!(left.is_empty(), "nodes left behind: {left:#?}");
        Ok(())
    }
}

fn project(world: &RealWorld, plugin: &Path, program: &Program) -> Result<PulumiProject> {
    PulumiProject::with(real_clients::Options {
        plugin: Some(plugin.to_path_buf()),
        env: world.env(),
        limit: LIMIT,
        ..real_clients::Options::new(real_clients::Program::Yaml(program.yaml()?))
    })
}

fn lock<T>(value: &Mutex<T>) -> MutexGuard<'_, T> {
    value.lock().unwrap_or_else(PoisonError::into_inner)
}
