//! Checks the executable format of each platform's plugin, and runs the Linux arm64 one under qemu. The macOS and
//! Windows plugins are not run.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, ensure};
use real_clients::missing::or_skip;
use real_clients::plugin::{PULUMI_PLUGIN, TERRAFORM_PLUGIN, VERSION};
use real_clients::terraform::ProjectOptions;
use real_clients::{Client, Missing, Program, PulumiProject, TerraformProject, command, place};
use starburst_tests::demo::Aws;
use starburst_tests::demo::backend::Backend;
use tempfile::TempDir;

use super::{FINISHED, LIMIT, files, plans_a_cluster, platforms, previews_a_cluster};

/// Each platform, its executable suffix, and the expected output of `file`.
const PROGRAMS: [(&str, &str, &[&str]); 5] = [
    ("darwin_amd64", "", &["Mach-O 64-bit", "x86_64"]),
    ("darwin_arm64", "", &["Mach-O 64-bit", "arm64"]),
    ("linux_amd64", "", &["ELF 64-bit", "x86-64", "static"]),
    ("linux_arm64", "", &["ELF 64-bit", "aarch64", "static"]),
    ("windows_amd64", ".exe", &["PE32+", "console", "x86-64"]),
];

/// Unpacks both archives of a platform, and returns the plugin for Pulumi. That for Terraform must be the same.
fn unpacked(platform: &str, ending: &str, folder: &Path) -> Result<PathBuf> {
    if std::env::var_os(FINISHED).is_none() {
        let why = format!("build it with `sdk-gen release --platform all`, and name its folder in {FINISHED}");
        return Err(Missing::new("a release for all platforms", why).into());
    }
    let tarball = files()?.join(format!("{PULUMI_PLUGIN}-v{VERSION}-{}.tar.gz", platform.replace('_', "-")));
    command::run(Command::new("tar").arg("-xzf").arg(tarball).current_dir(folder), LIMIT)?.success()?;
    let zip = files()?.join(format!("{TERRAFORM_PLUGIN}_{VERSION}_{platform}.zip"));
    command::run(Command::new("python3").args(["-m", "zipfile", "-e"]).arg(zip).arg(folder), LIMIT)?.success()?;
    let plugin = folder.join(format!("{PULUMI_PLUGIN}{ending}"));
    let for_terraform = fs::read(folder.join(format!("{TERRAFORM_PLUGIN}_v{VERSION}{ending}")))?;
    ensure!(fs::read(&plugin)? == for_terraform, "the clients get different programs on {platform}");
    Ok(plugin)
}

fn each_is_of_its_platform() -> Result<()> {
    for (platform, ending, words) in PROGRAMS {
        let folder = TempDir::with_prefix("release-")?;
        let plugin = unpacked(platform, ending, folder.path())?;
        let file = place::on_path("file").ok_or_else(|| Missing::new("file", "it tells the kind of a program"))?;
        let output = command::run(Command::new(file).arg("--brief").arg(plugin), LIMIT)?.success()?.stdout;
        ensure!(words.iter().all(|word| output.contains(word)), "{platform}: {output}");
    }
    assert_eq!(platforms()?, PROGRAMS.map(|(platform, ..)| platform));
    Ok(())
}

#[test]
fn each_archive_holds_a_program_of_its_platform() -> Result<()> {
    or_skip(each_is_of_its_platform())
}

fn under_qemu() -> Result<()> {
    let (folder, scripts) = (TempDir::with_prefix("release-")?, TempDir::with_prefix("release-")?);
    let plugin = unpacked("linux_arm64", "", folder.path())?;
    let qemu = place::on_path("qemu-aarch64").ok_or_else(|| Missing::new("qemu-aarch64", "install qemu-user"))?;
    // The plugin chooses its protocol by the name under which it was started.
    let script = scripts.path().join(PULUMI_PLUGIN);
    fs::write(&script, format!("#!/bin/sh\nexec '{}' -0 \"$0\" '{}' \"$@\"\n", qemu.display(), plugin.display()))?;
    place::make_executable(&script)?;

    let backend = Backend::start(Aws::Model, 1.0)?;
    previews_a_cluster(&PulumiProject::new(Program::yaml_example(), scripts.path(), &backend.env())?, &backend)?;
    for client in Client::ALL {
        let options = ProjectOptions::of_folder(client, &place::workspace().join("examples/terraform/quickstart"))?;
        let options = ProjectOptions { env: backend.env(), plugin: Some(script.clone()), ..options };
        plans_a_cluster(&TerraformProject::new(options)?, &backend).context(client.name())?;
    }
    Ok(())
}

#[test]
fn the_plugin_for_linux_on_arm64_previews_a_cluster_for_all_clients() -> Result<()> {
    or_skip(under_qemu())
}
