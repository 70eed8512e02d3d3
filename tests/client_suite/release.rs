//! Installs a release from its files into an empty home folder, with `pulumi plugin install` and from a filesystem
//! mirror for Terraform and OpenTofu. Also checks that the release is reproducible.
//!
//! `from_registries` installs it as users do, from the registries that `published` and `hosts` simulate.
//! `other_platforms` checks the cross-compiled plugins.

mod from_registries;
mod hosts;
mod other_platforms;
mod published;

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::{Mutex, OnceLock, PoisonError};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use real_clients::missing::or_skip;
use real_clients::plugin::{self, PLATFORM, VERSION};
use real_clients::{Client, PulumiProject, Run, TerraformProject, command, node, place, tools};
use serde_json::{Value as Json, json};
use starburst_tests::demo::backend::Backend;
use starburst_tests::demo::driver::quickstart_variables;
use tempfile::TempDir;

/// Timeout for one command. The slowest compiles the TypeScript SDK.
const LIMIT: Duration = Duration::from_secs(600);
/// A fixed commit time, so that the files do not depend on the checkout.
const EPOCH: &str = "1790000000";

/// Names the folder of a finished release, absolute or from the repository's root. The tests then install that one.
const FINISHED: &str = "STARBURST_RELEASE_FILES";
const NPM_TARBALL: &str = concat!("presto-alluxio-starburst-", env!("CARGO_PKG_VERSION"), ".tgz");
const WHEEL: &str = concat!("pulumi_starburst-", env!("CARGO_PKG_VERSION"), "-py3-none-any.whl");

/// Returns the folder of the release that is installed.
fn files() -> Result<&'static Path> {
    static NAMED: OnceLock<Option<PathBuf>> = OnceLock::new();
    let named = NAMED.get_or_init(|| std::env::var_os(FINISHED).map(|folder| place::workspace().join(folder)));
    named.as_deref().map_or_else(made_here, Ok)
}

/// Returns the platforms of that release, sorted, as Terraform names them.
fn platforms() -> Result<Vec<String>> {
    let stem = format!("{}_{VERSION}_", plugin::TERRAFORM_PLUGIN);
    let platform = |name: String| Some(name.strip_prefix(&stem)?.strip_suffix(".zip")?.to_owned());
    Ok(sums(files()?)?.into_keys().filter_map(platform).collect())
}

/// Previews a quick start on the simulator.
fn previews_a_cluster(project: &PulumiProject, backend: &Backend) -> Result<()> {
    backend.configure(project)?;
    let output = project.preview(&[])?.success()?.text();
    ensure!(output.contains("PrestoAlluxioCluster analytics create"), "{output}");
    Ok(())
}

/// Plans Terraform's quick start on the simulator.
fn plans_a_cluster(project: &TerraformProject, backend: &Backend) -> Result<()> {
    project.set_variables(&json!(quickstart_variables(backend)))?;
    let planned = project.plan(&[])?.success()?.text();
    ensure!(planned.contains("1 to add"), "{planned}");
    Ok(())
}

/// Returns the folder of a release of the plugin under test, made once for all tests.
fn made_here() -> Result<&'static Path> {
    static MADE: OnceLock<TempDir> = OnceLock::new();
    static MAKING: Mutex<()> = Mutex::new(());
    let _guard = MAKING.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(made) = MADE.get() {
        return Ok(made.path());
    }
    let folder = TempDir::with_prefix("release-")?;
    release(folder.path())?.success()?;
    Ok(MADE.get_or_init(|| folder).path())
}

/// Returns the plugin without its symbols: a quarter of the size.
fn stripped() -> Result<&'static Path> {
    static STRIPPED: OnceLock<(TempDir, PathBuf)> = OnceLock::new();
    if let Some((_, path)) = STRIPPED.get() {
        return Ok(path);
    }
    let folder = TempDir::with_prefix("release-")?;
    let path = folder.path().join("plugin");
    command::run(Command::new("strip").arg("-o").arg(&path).arg(plugin::pulumi()?), LIMIT)?.success()?;
    Ok(&STRIPPED.get_or_init(|| (folder, path)).1)
}

fn release(out: &Path) -> Result<Run> {
    let mut command = Command::new(plugin::generator()?);
    command.arg("release").arg("--out").arg(out).arg("--plugin").arg(stripped()?);
    command.arg("--generator").arg(tools::sdk_generator()?);
    command.arg("--node-modules").arg(node::modules()?).env("SOURCE_DATE_EPOCH", EPOCH);
    command::run(&mut command, LIMIT)
}

/// Returns every file with the digest that `SHA256SUMS` gives it.
fn sums(folder: &Path) -> Result<BTreeMap<String, String>> {
    let text = fs::read_to_string(folder.join("SHA256SUMS")).context("reading SHA256SUMS")?;
    let pairs = text.lines().filter_map(|line| line.split_once("  "));
    Ok(pairs.map(|(digest, file)| (file.to_owned(), digest.to_owned())).collect())
}

fn made_twice() -> Result<()> {
    let first = sums(made_here()?)?;
    let again = TempDir::with_prefix("release-")?;
    release(again.path())?.success()?;
    assert_eq!(first, sums(again.path())?);
    let checked = command::run(Command::new("sha256sum").args(["--check", "SHA256SUMS"]).current_dir(files()?), LIMIT)?;
    checked.success()?;
    let listed = command::run(Command::new(plugin::generator()?).args(["release", "--dry-run"]), LIMIT)?.success()?;
    let names: Vec<&str> = listed.stdout.lines().filter(|name| *name != "SHA256SUMS").collect();
    for name in &names {
        ensure!(first.contains_key(*name), "{name} is listed and was not made");
    }
    assert_eq!(names.len(), first.len(), "{names:?}");
    let of_this_version = first.keys().filter(|name| name.contains(VERSION)).count();
    assert_eq!(of_this_version, first.len(), "a file without the version: {:?}", first.keys());
    Ok(())
}

#[test]
fn the_same_sources_give_the_same_files() -> Result<()> {
    or_skip(made_twice())
}

/// Returns a command with an empty home folder that inherits only `PATH`.
fn at_home(program: impl AsRef<std::ffi::OsStr>, home: &Path) -> Command {
    let mut command = Command::new(program);
    command.env_clear().env("HOME", home).env("TMPDIR", home).env("LANG", "C.UTF-8").current_dir(home);
    command.env("PATH", std::env::var_os("PATH").unwrap_or_default());
    command
}

fn by_pulumi() -> Result<()> {
    let (home, os) = (TempDir::with_prefix("home-")?, PLATFORM.replace('_', "-"));
    let archive = files()?.join(format!("pulumi-resource-starburst-v{VERSION}-{os}.tar.gz"));
    let pulumi = |arguments: &[&str]| {
        let mut command = at_home(tools::pulumi()?, home.path());
        command.env("PULUMI_SKIP_UPDATE_CHECK", "1").env("PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION", "1");
        command::run(command.args(arguments), LIMIT)
    };
    let file = archive.display().to_string();
    pulumi(&["plugin", "install", "resource", "starburst", &format!("v{VERSION}"), "--file", &file])?.success()?;
    let installed = pulumi(&["plugin", "ls", "--json"])?.success()?;
    let installed: Json = serde_json::from_str(&installed.stdout).context("the list of plugins")?;
    let ours = installed.as_array().into_iter().flatten().find(|plugin| plugin["name"] == "starburst");
    let ours = ours.with_context(|| format!("no plugin: {installed}"))?;
    assert_eq!(ours["version"].as_str().map(|version| version.trim_start_matches('v')), Some(VERSION), "{ours}");
    // The engine starts what was installed, by name.
    let schema = pulumi(&["package", "get-schema", &format!("starburst@{VERSION}")])?.success()?;
    let schema: Json = serde_json::from_str(&schema.stdout).context("the schema")?;
    assert_eq!(schema["version"], VERSION);
    Ok(())
}

#[test]
fn pulumi_installs_the_tarball_and_starts_it() -> Result<()> {
    or_skip(by_pulumi())
}

/// Creates a filesystem mirror in the packed or the unpacked layout.
fn mirror(home: &Path, unpacked: bool) -> Result<PathBuf> {
    let zip = format!("terraform-provider-starburst_{VERSION}_{PLATFORM}.zip");
    let mirror = home.join("mirror");
    for host in plugin::HOSTS {
        let place = mirror.join(host).join(plugin::SOURCE);
        if unpacked {
            let place = place.join(VERSION).join(PLATFORM);
            fs::create_dir_all(&place)?;
            let mut unzip = Command::new("python3");
            unzip.args(["-m", "zipfile", "-e"]).arg(files()?.join(&zip)).arg(&place);
            command::run(&mut unzip, LIMIT)?.success()?;
            let program = place.join(format!("terraform-provider-starburst_v{VERSION}"));
            // Unlike `unzip`, Python's `zipfile` drops file modes.
            place::make_executable(&program)?;
        } else {
            fs::create_dir_all(&place)?;
            fs::copy(files()?.join(&zip), place.join(&zip))?;
        }
    }
    Ok(mirror)
}

fn by_terraform(client: Client, unpacked: bool) -> Result<()> {
    let home = TempDir::with_prefix("home-")?;
    let mirror = mirror(home.path(), unpacked)?;
    let settings = format!("provider_installation {{\n  filesystem_mirror {{ path = \"{}\" }}\n}}\n", mirror.display());
    fs::write(home.path().join("settings.tfrc"), settings)?;
    fs::create_dir(home.path().join("module"))?;
    let version = format!("version = \"{VERSION}\"");
    let module = format!(
        "terraform {{\n  required_providers {{\n    starburst = {{ source = \"{}\", {version} }}\n  }}\n}}\n",
        plugin::SOURCE
    );
    fs::write(home.path().join("module/main.tf"), module)?;
    let run = |arguments: &[&str]| {
        let mut command = client.command()?;
        command.env("HOME", home.path()).env("TF_CLI_CONFIG_FILE", home.path().join("settings.tfrc"));
        command.env("CHECKPOINT_DISABLE", "1").current_dir(home.path().join("module"));
        command::run(command.args(arguments), LIMIT)
    };
    run(&["init", "-input=false", "-no-color"])?.success()?;
    run(&["validate", "-no-color"])?.success()?;
    let schema = run(&["providers", "schema", "-json"])?.success()?;
    ensure!(schema.stdout.contains("starburst_presto_alluxio_cluster"), "{}", schema.stdout);
    let lock = fs::read_to_string(home.path().join("module/.terraform.lock.hcl"))?;
    ensure!(lock.contains(VERSION), "{lock}");
    Ok(())
}

fn every_client(unpacked: bool) -> Result<()> {
    for client in Client::ALL {
        by_terraform(client, unpacked).with_context(|| client.name())?;
    }
    Ok(())
}

#[test]
fn every_client_installs_the_zip_from_a_mirror() -> Result<()> {
    or_skip(every_client(false))
}

#[test]
fn every_client_installs_the_unpacked_zip_from_a_mirror() -> Result<()> {
    or_skip(every_client(true))
}

/// Each missing tool is reported in one sentence before any work starts.
#[test]
fn missing_programs_are_named_with_the_way_to_get_them() -> Result<()> {
    let nowhere = TempDir::with_prefix("path-")?;
    let without = |arguments: &[&str]| -> Result<String> {
        let mut command = Command::new(plugin::generator()?);
        Ok(command::run(command.args(arguments).env("PATH", nowhere.path()), LIMIT)?.failure()?.stderr)
    };
    insta::assert_snapshot!("without_programs_sdks", without(&["sdks"])?);
    insta::assert_snapshot!("without_programs_site", without(&["site"])?);
    insta::assert_snapshot!("without_programs_release", without(&["release"])?);
    Ok(())
}

#[test]
fn checksum_list_covers_the_registry_files() -> Result<()> {
    or_skip((|| {
        let all = sums(files()?)?;
        let list = fs::read_to_string(files()?.join(format!("terraform-provider-starburst_{VERSION}_SHA256SUMS")))?;
        let manifest = format!("terraform-provider-starburst_{VERSION}_manifest.json");
        for file in [format!("terraform-provider-starburst_{VERSION}_{PLATFORM}.zip"), manifest.clone()] {
            let line = format!("{}  {file}\n", all.get(&file).with_context(|| format!("no {file}"))?);
            ensure!(list.contains(&line), "{list}");
        }
        let manifest: Json = serde_json::from_str(&fs::read_to_string(files()?.join(manifest))?)?;
        assert_eq!(manifest["metadata"]["protocol_versions"][0], "6.0");
        let os = PLATFORM.replace('_', "-");
        let bill = fs::read_to_string(files()?.join(format!("starburst-v{VERSION}-{os}.cdx.json")))?;
        let bill: Json = serde_json::from_str(&bill)?;
        ensure!(bill["components"].as_array().is_some_and(|all| all.len() > 100), "a bill without materials");
        Ok(())
    })())
}
