//! Generates the schemas, template, reference pages, SDKs and release files. It makes no AWS calls.
//!
//! Start with `artifact`, which defines a generated file and the write, check and dry-run modes.

mod artifact;
#[cfg(test)]
mod compatible_tests;
mod engine_table;
mod freeze;
mod node_script;
mod permissions;
mod picture;
mod pulumi_overview;
mod pulumi_schema;
mod pulumi_types;
mod reference;
mod registry;
mod release;
mod sdks;
mod site;
mod statuses;
mod template;
mod tool;

use std::process::ExitCode;

use artifact::{Artifact, Mode};
use clap::Parser;

/// Writes the generated files, or checks that they are up to date.
///
/// The sources are the field definitions in `schema/src` and the template fragments in `provider/core/src/template`.
/// Run this after changing them, and commit the result.
#[derive(Debug, Parser)]
#[command(name = "sdk-gen", version)]
struct Arguments {
    /// The files to generate.
    #[arg(value_enum, value_name = "WHAT", default_value_t = Target::All)]
    target: Target,
    /// Print the differences instead of writing, and exit with status 1 if there are any.
    #[arg(long, conflicts_with = "dry_run")]
    check: bool,
    /// List the files and their sizes instead of writing them.
    #[arg(long)]
    dry_run: bool,
    #[command(flatten, next_help_heading = "For `release`")]
    release: release::Options,
    #[command(flatten, next_help_heading = "For `release` and `sdks`")]
    tools: sdks::Tools,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
enum Target {
    /// Every file that is checked in.
    All,
    /// The bundled template, as compact JSON and as readable YAML.
    Template,
    /// The Pulumi schema.
    PulumiSchema,
    /// The reference pages in `docs/reference/`, and the chart of `docs/cache.md`.
    Reference,
    /// The IAM policies for the deploying user and for CloudFormation's role, and `docs/reference/permissions.md`.
    Permissions,
    /// The pages and examples for the Terraform, OpenTofu and Pulumi registries.
    RegistryDocs,
    /// The SDKs, npm tarball and Python wheel in `target/sdks/` (not checked in). Uses Pulumi's official generators,
    /// and requires Go, Node and Python.
    Sdks,
    /// The documentation site in `target/site/`, built with Sphinx. Requires Python. A broken link is an error.
    Site,
    /// Every file that users install, in `target/release-files/`: the plugin for both clients, the SDKs' packages,
    /// checksums, bill of materials and changelog entry. The build is reproducible.
    Release,
    /// The facts of the current template version in `schema/released/`. This starts the next version. Run it
    /// after a release, before the first change to the template or the node program.
    Freeze,
}

fn main() -> ExitCode {
    let arguments = Arguments::parse();
    match run(&arguments) {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => {
            eprintln!("Generated files are stale. Run: cargo run -p sdk-gen -- all");
            ExitCode::FAILURE
        }
        Err(error) => {
            eprintln!("error: {error:#}");
            ExitCode::FAILURE
        }
    }
}

/// Runs the command. Returns `false` if a check found a stale file.
fn run(arguments: &Arguments) -> anyhow::Result<bool> {
    match (arguments.target, mode(arguments)) {
        (Target::Sdks, Mode::Write) => {
            sdks::build(&arguments.tools, release::epoch()?).map(|_| list(&sdks::artifacts()))
        }
        (Target::Sdks, Mode::DryRun) => Ok(list(&sdks::artifacts())),
        (Target::Release, Mode::Write) => release::make(&arguments.release, &arguments.tools).map(|()| true),
        (Target::Release, Mode::DryRun) => Ok(list(&release::names(&arguments.release)?)),
        (Target::Site, Mode::Write) => site::build().map(|()| true),
        (Target::Site, Mode::DryRun) => Ok(list(&[site::OUT.to_owned()])),
        (Target::Sdks | Target::Release | Target::Site, Mode::Check) => {
            anyhow::bail!("these files are not checked in, so they cannot be stale; remove --check")
        }
        (Target::Freeze, Mode::Check) => anyhow::bail!("a freeze cannot be checked; remove --check"),
        (Target::Freeze, mode) => freeze::run(&artifacts(Target::Template)?, mode).map(|()| true),
        (target, mode) => artifact::process(&artifacts(target)?, mode),
    }
}

/// Prints the names of build outputs that are not checked in.
fn list(names: &[String]) -> bool {
    for name in names {
        println!("{name}");
    }
    true
}

fn mode(arguments: &Arguments) -> Mode {
    match (arguments.check, arguments.dry_run) {
        (true, _) => Mode::Check,
        (_, true) => Mode::DryRun,
        _ => Mode::Write,
    }
}

fn artifacts(target: Target) -> anyhow::Result<Vec<Artifact>> {
    let wanted = |one: Target| target == Target::All || target == one;
    let mut artifacts = Vec::new();
    if wanted(Target::Template) {
        let (joint, script) = template::joint_template()?;
        artifacts.push(Artifact::new("schema/generated/joint-stack.svg", picture::joint_stack(&joint)?));
        artifacts.push(Artifact::new("schema/generated/joint-template.json", template::compact(&joint)));
        artifacts.push(Artifact::new("schema/generated/joint-template.yaml", template::readable(&joint, &script)?));
    }
    if wanted(Target::PulumiSchema) {
        artifacts.push(Artifact::new("schema/generated/pulumi-schema.json", pulumi_schema::generate()?));
    }
    if wanted(Target::Reference) {
        artifacts.extend(reference::pages());
        artifacts.push(statuses::page());
        artifacts.push(engine_table::page()?);
        let figures = std::fs::read_to_string(artifact::root().join("docs/contributing/measurements.md"))?;
        artifacts.push(Artifact::new("docs/cache.svg", picture::cache_chart::of_page(&figures)?));
    }
    if wanted(Target::Permissions) {
        artifacts.extend(permissions::files()?);
    }
    if wanted(Target::RegistryDocs) {
        artifacts.extend(registry::files());
        artifacts.push(pulumi_overview::page());
    }
    Ok(artifacts)
}
