//! The `packages mirror` command: builds the mirror for `packages.mirrorUri`. Downloads, verifies and uploads the
//! packages, then checks the result. The checksum list is written last, so that an incomplete mirror is never used.

mod fetch;
mod store;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::{Args, Subcommand};
use starburst_core::failure::Client;
use starburst_core::ports::Encryption;
use starburst_core::template::{SUPERSET_ARCHIVE, packages, prestodb, releases};
use starburst_schema::format::Format;

use super::aws_options::{AwsOptions, report_failure};
use super::check_format;
use crate::system_environment::SystemEnvironment;
use store::Mirror;

/// Subcommands of `packages`.
#[derive(Debug, Subcommand)]
pub enum Packages {
    /// Copy all software that nodes install to S3, for subnets without internet access.
    #[command(after_help = AFTER_HELP)]
    Mirror(MirrorArguments),
}

/// Arguments of `packages mirror`.
#[derive(Debug, Args)]
pub struct MirrorArguments {
    /// S3 prefix of the mirror, s3://BUCKET/PREFIX: the value for `packages.mirrorUri`.
    mirror: String,
    #[command(flatten)]
    aws: AwsOptions,
    /// Folder for the downloads; files that are already there are not downloaded again.
    #[arg(long, value_name = "DIR", default_value = "starburst-packages")]
    folder: PathBuf,
    /// URI of an additional package, as in presto.packageUri; can be given several times. With #sha256=HEX at the end,
    /// the package is checked.
    #[arg(long = "package", value_name = "URI")]
    packages: Vec<String>,
    /// Release to copy, such as 483 for Trino or 0.296 for PrestoDB; can be given several times. By default the releases
    /// of Trino that new and older clusters install.
    #[arg(long = "release", value_name = "NUMBER", conflicts_with = "without_defaults", value_parser = parse_release)]
    releases: Vec<MirrorFile>,
    /// Leave out the packages that nodes install by default.
    #[arg(long, requires = "packages")]
    without_defaults: bool,
    /// Encryption for a bucket that demands it, as in s3.serverSideEncryption: AES256, or the ARN of a KMS key.
    #[arg(long, value_name = "VALUE", value_parser = |text: &str| check_format(Format::S3Encryption, text))]
    server_side_encryption: Option<String>,
    /// Download nothing: all files must already be in the folder.
    #[arg(long)]
    offline: bool,
    /// Download and upload nothing: check the existing mirror.
    #[arg(long, conflicts_with_all = ["offline", "folder"])]
    check: bool,
}

const AFTER_HELP: &str = concat!(
    "\
The default packages take about 2 GB, with two releases of Trino. If the command is interrupted, run it again: it continues with what is missing. For \
an additional package without a checksum, the mirror's SHA256SUMS has the checksum of the file in the folder.

The Python packages of Superset are not published as one archive. If you want Superset, first create \
superset-6.1.0-wheels.tar in the folder, as described at
",
    env!("CARGO_PKG_REPOSITORY"),
    "/blob/main/docs/nodes.md

The caller needs s3:PutObject and s3:GetObject on the prefix, and s3:ListBucket on the bucket. The nodes read the \
mirror with their instance profile.

Example:
  pulumi-resource-starburst packages mirror s3://my-bucket/packages --region eu-central-1"
);

/// A file to include in the mirror.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct MirrorFile {
    /// Download URI, or `None` for a file that exists only in the local folder.
    pub uri: Option<String>,
    /// File name in the mirror.
    pub file: String,
    /// Expected SHA-256 in lowercase hex, if known.
    pub sha256: Option<String>,
}

/// Runs the command.
pub fn run(command: &Packages, client: Client) -> ExitCode {
    let Packages::Mirror(arguments) = command;
    super::block_on(async {
        let clients = match SystemEnvironment::clients(&arguments.aws.settings(None)).await {
            Ok(clients) => clients,
            Err(failure) => return report_failure(&failure, client),
        };
        match mirror(arguments, &clients.objects).await {
            Ok(()) => ExitCode::SUCCESS,
            Err(why) => {
                eprintln!("error: {why}");
                ExitCode::FAILURE
            }
        }
    })
}

async fn mirror(arguments: &MirrorArguments, objects: &crate::aws::s3::S3Client) -> Result<(), String> {
    let mirror = Mirror::at(&arguments.mirror, objects, Encryption::new(arguments.server_side_encryption.clone()))?;
    mirror.reachable().await?;
    if arguments.check {
        return mirror.check().await;
    }
    let wanted = wanted(arguments)?;
    std::fs::create_dir_all(&arguments.folder)
        .map_err(|error| format!("{} cannot be created: {error}", arguments.folder.display()))?;
    if arguments.offline {
        check_all_present(&wanted, &arguments.folder)?;
    }
    let mut sums = Vec::new();
    for (at, one) in wanted.iter().enumerate() {
        let count = format!("{} of {}", at + 1, wanted.len());
        let sha256 = fetch::ensure_downloaded(one, &arguments.folder, &count).await?;
        mirror.upload(&arguments.folder.join(&one.file), &one.file, &sha256, &count).await?;
        sums.push((sha256, one.file.clone()));
    }
    mirror.finish(&sums).await?;
    mirror.check().await
}

/// Returns the files to mirror, or all argument errors at once.
fn wanted(arguments: &MirrorArguments) -> Result<Vec<MirrorFile>, String> {
    let mut all = Vec::new();
    if !arguments.without_defaults {
        all.extend(engines(arguments));
        let others = packages::defaults().into_iter().filter(|package| releases::of_package(package.uri).is_none());
        // An offline folder from an older plugin lacks these.
        let optional = packages::optional()
            .into_iter()
            .filter(|package| !arguments.offline || arguments.folder.join(package.file()).is_file());
        all.extend(others.chain(optional).map(|package| MirrorFile {
            uri: Some(package.uri.to_owned()),
            file: package.file().to_owned(),
            sha256: Some(package.sha256.to_owned()),
        }));
        if arguments.folder.join(SUPERSET_ARCHIVE).is_file() {
            all.push(MirrorFile { uri: None, file: SUPERSET_ARCHIVE.to_owned(), sha256: None });
        } else {
            eprintln!("{} is not in the folder: a cluster with Superset needs it (see --help)", SUPERSET_ARCHIVE);
        }
    }
    let mut wrong = Vec::new();
    for text in &arguments.packages {
        match parse_package(text) {
            Ok(package) if all.iter().any(|other| other.file == package.file) => {
                wrong.push(format!(
                    "--package {text}: file names in the mirror must be unique, and {} is already used",
                    package.file
                ));
            }
            Ok(package) => all.push(package),
            Err(why) => wrong.push(format!("--package {text}: {why}")),
        }
    }
    if wrong.is_empty() { Ok(all) } else { Err(wrong.join("\nerror: ")) }
}

/// Returns the engines to mirror. Without `--release` there are two: an offline folder needs only one of them,
/// and a `--package` with the same file name replaces the newer one.
fn engines(arguments: &MirrorArguments) -> Vec<MirrorFile> {
    if !arguments.releases.is_empty() {
        return BTreeSet::from_iter(&arguments.releases).into_iter().cloned().collect();
    }
    let (current, pinned) = (trino(releases::CURRENT), trino(releases::DEFAULT));
    let is_overridden =
        arguments.packages.iter().any(|text| parse_package(text).is_ok_and(|package| package.file == current.file));
    let mut both = if is_overridden { vec![pinned] } else { vec![current, pinned] };
    let is_present = |one: &MirrorFile| arguments.folder.join(&one.file).is_file();
    if arguments.offline && both.iter().any(is_present) {
        both.retain(is_present);
    }
    both
}

fn trino(release: u32) -> MirrorFile {
    let sha256 = releases::checksum(release).map(str::to_owned);
    MirrorFile { uri: Some(releases::uri(release)), file: releases::file(release), sha256 }
}

/// Parses a `--release` value.
fn parse_release(text: &str) -> Result<MirrorFile, String> {
    if Format::PrestoDbRelease.check(text).is_ok() {
        let sha256 = prestodb::checksum(text).map(str::to_owned);
        return Ok(MirrorFile { uri: Some(prestodb::uri(text)), file: prestodb::file(text), sha256 });
    }
    text.parse().map(trino).map_err(|_| "use a release of Trino, such as 483, or of PrestoDB from 0.287 on".to_owned())
}

/// Parses a `--package` value: `URI` or `URI#sha256=HEX`.
fn parse_package(text: &str) -> Result<MirrorFile, String> {
    let (uri, sha256) = match text.split_once("#sha256=") {
        Some((uri, hex)) => (uri, Some(hex.to_ascii_lowercase())),
        None => (text, None),
    };
    if !(uri.starts_with("https://") || uri.starts_with("http://")) {
        return Err("use an http(s):// URI; packages at s3:// do not need a mirror".to_owned());
    }
    if sha256.as_ref().is_some_and(|hex| hex.len() != 64 || !hex.bytes().all(|byte| byte.is_ascii_hexdigit())) {
        return Err("a SHA-256 has 64 hexadecimal digits".to_owned());
    }
    let file = uri.rsplit('/').next().unwrap_or_default().to_owned();
    if file.is_empty() {
        return Err("the URI must end with a file name".to_owned());
    }
    Ok(MirrorFile { uri: Some(uri.to_owned()), file, sha256 })
}

fn check_all_present(wanted: &[MirrorFile], folder: &Path) -> Result<(), String> {
    let missing: Vec<&str> =
        wanted.iter().filter(|one| !folder.join(&one.file).is_file()).map(|one| one.file.as_str()).collect();
    if missing.is_empty() {
        return Ok(());
    }
    Err(format!("{} lacks: {}; run once without --offline, or put them there", folder.display(), missing.join(", ")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mirror_gets_the_release_of_new_clusters_and_that_of_older_ones() {
        #[derive(clap::Parser)]
        struct Line {
            #[command(flatten)]
            arguments: MirrorArguments,
        }
        let folder = tempfile::tempdir().expect("a folder");
        let copied = |more: &[&str]| {
            let line = ["mirror", "s3://bucket/packages", "--folder", folder.path().to_str().expect("a path")];
            let arguments = <Line as clap::Parser>::parse_from(line.iter().chain(more)).arguments;
            let all = wanted(&arguments).expect("packages");
            all.iter().filter_map(|one| releases::of_package(&one.file)).collect::<Vec<_>>()
        };
        assert_eq!(copied(&[]), [483, 476]);
        assert_eq!(copied(&["--release", "484"]), [484]);
        assert_eq!(copied(&["--package", &releases::uri(483)]), [476, 483]);
        std::fs::write(folder.path().join(releases::file(476)), "").expect("a file");
        assert_eq!(copied(&["--offline"]), [476]);
    }

    #[test]
    fn only_the_pinned_releases_of_prestodb_have_a_checksum() {
        for release in [prestodb::DEFAULT, prestodb::CURRENT] {
            assert!(parse_release(release).is_ok_and(|file| file.sha256.is_some()), "{release}");
        }
        let newer = parse_release("0.298.1").expect("a release");
        assert!(
            newer.sha256.is_none()
                && newer.uri.is_some_and(|uri| uri.ends_with("/0.298.1/presto-server-0.298.1.tar.gz"))
        );
        assert!(["0.29", "0.286", "0.298.", "0.298/..", "latest"].iter().all(|wrong| parse_release(wrong).is_err()));
    }

    #[test]
    fn a_package_of_ones_own_may_carry_its_checksum() {
        let sum = "Ab".repeat(32);
        let given = parse_package(&format!("https://host/a/p-1.tar.gz#sha256={sum}"));
        assert_eq!(
            given,
            Ok(MirrorFile {
                uri: Some("https://host/a/p-1.tar.gz".to_owned()),
                file: "p-1.tar.gz".to_owned(),
                sha256: Some(sum.to_ascii_lowercase()),
            })
        );
        assert!(parse_package("https://host/p.tar.gz").is_ok_and(|one| one.sha256.is_none()));
        for wrong in ["s3://b/p.tar.gz", "p.tar.gz", "https://host/", "https://host/p#sha256=12"] {
            assert!(parse_package(wrong).is_err(), "{wrong}");
        }
    }
}
