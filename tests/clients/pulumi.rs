//! A temporary Pulumi project with one stack, driven by the real CLI using only loopback.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result};
use serde_json::Value;
use tempfile::TempDir;

use super::command::{Line, Run, Running};
use super::program::Program;
use super::tools;

/// Arguments that run an operation non-interactively and without a preview.
pub const UP: &[&str] = &["up", "--yes", "--skip-preview", "--non-interactive"];
/// See [`UP`].
pub const PREVIEW: &[&str] = &["preview", "--non-interactive"];
/// See [`UP`].
pub const REFRESH: &[&str] = &["refresh", "--yes", "--skip-preview", "--non-interactive"];
/// See [`UP`].
pub const DESTROY: &[&str] = &["destroy", "--yes", "--skip-preview", "--non-interactive"];

const PASSPHRASE: &str = "a passphrase for tests";
/// Project environment variable that selects the secrets provider. The default derives a key from a passphrase, which
/// costs a second of CPU time per command.
pub const SECRETS_PROVIDER: &str = "STARBURST_TESTS_SECRETS_PROVIDER";

/// Options for creating a [`PulumiProject`].
#[derive(Debug, Clone)]
pub struct Options {
    pub program: Program,
    /// The plugin's folder, or `None` if the program does not use it.
    pub plugin: Option<PathBuf>,
    /// The Pulumi stack's name. Default: `dev`.
    pub stack: Option<String>,
    /// Extra environment variables. The client inherits all others, except for Pulumi and AWS variables.
    pub env: Vec<(String, String)>,
    /// Timeout for one command.
    pub limit: Duration,
}

impl Options {
    /// Returns the defaults: no plugin, stack `dev`, and a ten-minute timeout.
    pub fn new(program: Program) -> Self {
        Self { program, plugin: None, stack: None, env: Vec::new(), limit: Duration::from_secs(600) }
    }
}

/// A project whose files, state and client settings are in a temporary folder that is deleted on drop.
#[derive(Debug)]
pub struct PulumiProject {
    folder: TempDir,
    env: Vec<(String, String)>,
    path: std::ffi::OsString,
    client: PathBuf,
    stack: String,
    limit: Duration,
}

impl PulumiProject {
    /// Creates the project and its stack `dev`; `plugin_dir` contains the plugin under test.
    pub fn new(program: Program, plugin_dir: &Path, env: &[(String, String)]) -> Result<Self> {
        Self::with(Options { plugin: Some(plugin_dir.to_path_buf()), env: env.to_vec(), ..Options::new(program) })
    }

    /// Creates the project and its stack.
    pub fn with(options: Options) -> Result<Self> {
        let client = tools::pulumi()?.to_path_buf();
        let folder = TempDir::with_prefix("starburst-").context("creating a temporary folder")?;
        for name in ["project", "state", "home"] {
            fs::create_dir(folder.path().join(name)).with_context(|| format!("creating the folder {name}"))?;
        }
        tools::install_yaml_host(&folder.path().join("home"))?;
        let prepared = options.program.prepare(&folder.path().join("project"), options.plugin.as_deref())?;
        let ambient = std::env::var_os("PATH").unwrap_or_default();
        let path = std::env::join_paths(prepared.path.into_iter().chain(std::env::split_paths(&ambient)))?;
        let mut env = prepared.env;
        env.extend(options.env);
        let stack = options.stack.unwrap_or_else(|| "dev".to_owned());
        let project = Self { folder, env, path, client, stack, limit: options.limit };
        let key = project.env.iter().find(|(name, _)| name == SECRETS_PROVIDER).map(|(_, key)| key.clone());
        let key = key.unwrap_or_else(|| "passphrase".to_owned());
        let init = ["stack", "init", &project.stack, "--non-interactive", "--secrets-provider", &key];
        project.run(&init)?.success()?;
        Ok(project)
    }

    /// Returns the folder with `Pulumi.yaml`; files may be changed between two commands.
    pub fn folder(&self) -> PathBuf {
        self.folder.path().join("project")
    }

    /// Returns the folder of the file backend: every byte that the client stores.
    pub fn state_folder(&self) -> PathBuf {
        self.folder.path().join("state")
    }

    /// Returns the Pulumi stack's name.
    pub fn stack(&self) -> &str {
        &self.stack
    }

    /// Sets or replaces a variable for all further commands.
    pub fn set_env(&mut self, name: &str, value: &str) {
        self.env.push((name.to_owned(), value.to_owned()));
    }

    /// Runs `pulumi up` without checking the exit status.
    pub fn up(&self) -> Result<Run> {
        self.run(UP)
    }

    /// `pulumi preview` with further arguments, for example `--expect-no-changes`.
    pub fn preview(&self, args: &[&str]) -> Result<Run> {
        self.run(&[PREVIEW, args].concat())
    }

    /// `pulumi refresh`.
    pub fn refresh(&self) -> Result<Run> {
        self.run(REFRESH)
    }

    /// `pulumi destroy`.
    pub fn destroy(&self) -> Result<Run> {
        self.run(DESTROY)
    }

    /// `pulumi import`, without code generation, which the pinned hosts cannot do.
    pub fn import_(&self, type_token: &str, name: &str, id: &str) -> Result<Run> {
        let args = ["import", type_token, name, id, "--yes", "--skip-preview", "--non-interactive"];
        self.run(&[&args[..], &["--generate-code=false", "--protect=false"]].concat())
    }

    /// Returns the state as it is stored: secrets stay encrypted.
    pub fn stack_export(&self) -> Result<Value> {
        self.json(&["stack", "export"])
    }

    /// Returns the state with its secrets in plaintext.
    pub fn stack_export_with_secrets(&self) -> Result<Value> {
        self.json(&["stack", "export", "--show-secrets"])
    }

    /// Replaces the state.
    pub fn stack_import(&self, state: &Value) -> Result<Run> {
        let file = self.folder.path().join("import.json");
        fs::write(&file, state.to_string()).context("writing a state to import")?;
        self.run(&["stack", "import", "--file", &file.display().to_string()])
    }

    /// Returns the stack's outputs, secrets in plaintext.
    pub fn outputs(&self) -> Result<Value> {
        self.json(&["stack", "output", "--json", "--show-secrets"])
    }

    /// Sets one value of the configuration; a key without a namespace is the project's own.
    pub fn config_set(&self, key: &str, value: &str) -> Result<()> {
        self.config_set_all(&[(key, value)])
    }

    /// Sets values of the configuration by one command. A key may be a path (`network.securityGroupIds[0]`).
    pub fn config_set_all(&self, values: &[(&str, &str)]) -> Result<()> {
        let values: Vec<String> = values.iter().map(|(key, value)| format!("{key}={value}")).collect();
        let mut args = vec!["config", "set-all", "--path"];
        for value in &values {
            args.extend(["--plaintext", value]);
        }
        self.run(&args)?.success().map(drop)
    }

    /// Sets one secret value of the configuration.
    pub fn config_set_secret(&self, key: &str, value: &str) -> Result<()> {
        self.run(&["config", "set-all", "--path", "--secret", &format!("{key}={value}")])?.success().map(drop)
    }

    /// Runs a client command to completion without checking the exit status.
    pub fn run(&self, args: &[&str]) -> Result<Run> {
        self.stream(args, &mut |_| ())
    }

    /// Like [`Self::run`], but passes each output line to `each`.
    pub fn stream(&self, args: &[&str], each: &mut dyn FnMut(&Line)) -> Result<Run> {
        self.spawn(args)?.wait(each)
    }

    /// Starts a command that can be interrupted: [`Running::until`], [`Running::interrupt`], [`Running::wait`].
    pub fn spawn(&self, args: &[&str]) -> Result<Running> {
        Running::spawn(&mut self.command(args), self.limit)
    }

    /// Runs a program that invokes the client itself, for example through the Automation API. It gets the project's
    /// folder and environment, with the client and the plugin on `PATH`.
    pub fn drive(&self, program: &Path, args: &[&str], plugin: &Path) -> Result<Run> {
        let mut command = Command::new(program);
        command.args(args).current_dir(self.folder());
        isolate(&mut command, self.folder.path());
        let own = [self.client.parent().unwrap_or(Path::new("/")).to_path_buf(), plugin.to_path_buf()];
        let path = std::env::join_paths(own.into_iter().chain(std::env::split_paths(&self.path)))?;
        command.env("PATH", path).envs(self.env.iter().map(|(name, value)| (name, value)));
        super::command::run(&mut command, self.limit)
    }

    fn json(&self, args: &[&str]) -> Result<Value> {
        let run = self.run(args)?.success()?;
        serde_json::from_str(&run.stdout).with_context(|| format!("`{}` did not print valid JSON", run.command))
    }

    fn command(&self, args: &[&str]) -> Command {
        let mut command = Command::new(&self.client);
        command.args(args).current_dir(self.folder());
        isolate(&mut command, self.folder.path());
        command.env("PATH", &self.path).envs(self.env.iter().map(|(name, value)| (name, value)));
        command
    }
}

/// Isolates the client from the network and from the user's settings and credentials. All its files are in `folder`.
pub fn isolate(command: &mut Command, folder: &Path) {
    for (name, _) in std::env::vars_os() {
        if ["PULUMI_", "AWS_"].iter().any(|prefix| name.to_string_lossy().starts_with(prefix)) {
            command.env_remove(name);
        }
    }
    command
        .env("PULUMI_BACKEND_URL", format!("file://{}", folder.join("state").display()))
        .env("PULUMI_HOME", folder.join("home"))
        .env("PULUMI_CONFIG_PASSPHRASE", PASSPHRASE)
        .env("PULUMI_SKIP_UPDATE_CHECK", "true")
        // Type checking takes seconds per command, and other tests cover it.
        .env("PULUMI_NODEJS_TRANSPILE_ONLY", "true")
        .env("PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION", "true")
        .env("PULUMI_DISABLE_REGISTRY_RESOLVE", "true")
        .env("NO_COLOR", "1")
        .env("AWS_CONFIG_FILE", folder.join("no-config"))
        .env("AWS_SHARED_CREDENTIALS_FILE", folder.join("no-credentials"))
        .env("AWS_EC2_METADATA_DISABLED", "true");
}
