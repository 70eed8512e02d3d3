//! The commands and environment of the sandbox's shell. Clients see neither the user's credentials nor real state.

use std::ffi::OsString;
use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result};
use real_clients::{place, plugin, pulumi, tools};

use crate::real;

/// Returns the programs that the shell gets.
pub fn prepare() -> Result<[PathBuf; 5]> {
    let node_shell = place::workspace().join("tests/sandbox/node-shell");
    Ok([plugin::pulumi()?, tools::pulumi()?.to_path_buf(), tools::tofu()?, real::image::find()?.aws, node_shell])
}

/// Installs the programs in the sandbox's folder, and the plugin for both clients. `web_ui` is the URL for the host.
pub fn install(folder: &Path, web_ui: &str) -> Result<()> {
    let for_pulumi = folder.join(format!("home/plugins/resource-starburst-v{}", plugin::VERSION));
    for new in [&folder.join("bin"), &folder.join("state"), &for_pulumi] {
        fs::create_dir_all(new)?;
    }
    for program in prepare()? {
        symlink(&program, folder.join("bin").join(program.file_name().context("a program has a name")?))?;
    }
    symlink(plugin::pulumi()?, folder.join("bin").join(plugin::TERRAFORM_PLUGIN))?;
    // `connect --ui` starts the browser without a terminal. Process 1 is the sandbox.
    let browser = format!("#!/bin/sh\necho 'Outside the sandbox, open {web_ui}' >>/proc/1/fd/2\n");
    fs::write(folder.join("browser"), browser)?;
    place::make_executable(&folder.join("browser"))?;
    symlink(plugin::pulumi()?, for_pulumi.join(plugin::PULUMI_PLUGIN))?;
    tools::install_yaml_host(&folder.join("home"))?;
    let mirror = folder.join("providers");
    plugin::mirror(&plugin::pulumi()?, &mirror)?;
    let path = serde_json::json!(mirror);
    let settings = format!("provider_installation {{\n  filesystem_mirror {{\n    path = {path}\n  }}\n}}\n");
    Ok(fs::write(folder.join("settings.tfrc"), settings)?)
}

/// Returns the command with these words, or an interactive shell if there are none. `aws` selects the simulator.
pub fn command(folder: &Path, aws: Vec<(String, String)>, words: &[OsString]) -> Result<Command> {
    // Startup files could select the user's own account, or other programs.
    let shell = ["bash", "--norc"].map(OsString::from);
    let words = if words.is_empty() { &shell } else { words };
    let mut command = Command::new(&words[0]);
    pulumi::isolate(command.args(&words[1..]), folder);
    for (name, _) in std::env::vars_os() {
        let upper = name.to_string_lossy().to_uppercase();
        if upper.ends_with("_PROXY") || upper.starts_with("TF_") && !upper.starts_with("TF_VAR_") {
            command.env_remove(name);
        }
    }
    let path = std::env::var_os("PATH").unwrap_or_default();
    command
        .envs(aws)
        .env("PATH", std::env::join_paths([folder.join("bin")].into_iter().chain(std::env::split_paths(&path)))?)
        .env("PULUMI_IGNORE_AMBIENT_PLUGINS", "true")
        .env("TF_CLI_CONFIG_FILE", folder.join("settings.tfrc"))
        .env("TF_DATA_DIR", folder.join("terraform"))
        // In the default workspace, a refresh would remove a real cluster from a local state.
        .env("TF_WORKSPACE", "sandbox")
        .env("CHECKPOINT_DISABLE", "1")
        .env("AWS_PAGER", "")
        .env("BROWSER", folder.join("browser"))
        .env("STARBURST_SANDBOX", folder)
        .env("HISTFILE", folder.join("history"))
        .env("PS1", r"(sandbox) \w \$ ")
        .env_remove(place::INNER_FOLDER);
    if std::env::var_os("NO_COLOR").is_none() {
        command.env_remove("NO_COLOR");
    }
    Ok(command)
}
