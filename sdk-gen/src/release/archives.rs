//! Packs the plugin as a tarball for Pulumi, and as a zip with a registry manifest and checksums for Terraform.
//! Layouts: <https://www.pulumi.com/docs/iac/build-with-pulumi/publishing-packages/> and
//! <https://developer.hashicorp.com/terraform/registry/providers/publishing>.

use std::fs::{self, File};
use std::io::{Read as _, Write as _};
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use chrono::{Datelike as _, Timelike as _};
use flate2::{Compression, GzBuilder};
use serde_json::json;
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, DateTime, ZipWriter};

use super::compile::PLUGIN;
use super::platform::Platform;
use super::{VERSION, notes, sums_of};
use crate::artifact::root;

const EXECUTABLE: u32 = 0o755;
const PLAIN: u32 = 0o644;

/// Returns the name of the tarball for `pulumi plugin install`.
pub fn pulumi(platform: Platform) -> String {
    format!("{PLUGIN}-v{VERSION}-{}.tar.gz", platform.with_hyphen())
}

/// Returns the name of the zip for registries and filesystem mirrors.
pub fn terraform(platform: Platform) -> String {
    format!("terraform-provider-starburst_{VERSION}_{}.zip", platform.name)
}

/// Returns the name of the registry manifest.
pub fn manifest() -> String {
    format!("terraform-provider-starburst_{VERSION}_manifest.json")
}

/// Returns the name of the checksum file, which registries require to be signed.
pub fn sums() -> String {
    format!("terraform-provider-starburst_{VERSION}_SHA256SUMS")
}

/// One file of an archive.
struct Member {
    name: String,
    mode: u32,
    content: Vec<u8>,
}

/// Writes the tarball and the zip for one platform. `epoch` is the modification time of every member.
pub fn pack(plugin: &Path, platform: Platform, out: &Path, epoch: u64) -> Result<()> {
    let program = read(plugin)?;
    let others = [("CHANGELOG.md", notes::notes()?.into_bytes()), ("LICENSE", read(&root().join("LICENSE"))?)];
    let with = |name: String| {
        let mut members: Vec<Member> = others
            .iter()
            .map(|(name, content)| Member { name: (*name).to_owned(), mode: PLAIN, content: content.clone() })
            .collect();
        members.push(Member { name, mode: EXECUTABLE, content: program.clone() });
        members
    };
    tarball(&out.join(pulumi(platform)), &with(platform.executable(PLUGIN)), epoch)?;
    let for_terraform = platform.executable(&format!("terraform-provider-starburst_v{VERSION}"));
    zipped(&out.join(terraform(platform)), &with(for_terraform), epoch)
}

/// Writes the manifest, and a checksum file that covers it and all zips.
pub fn list_for_registries(platforms: &[Platform], out: &Path) -> Result<()> {
    let protocols = json!({ "version": 1, "metadata": { "protocol_versions": ["6.0"] } });
    fs::write(out.join(manifest()), serde_json::to_string_pretty(&protocols)? + "\n")?;
    let listed: Vec<String> = platforms.iter().copied().map(terraform).chain([manifest()]).collect();
    fs::write(out.join(sums()), sums_of(out, &listed)?)?;
    Ok(())
}

fn read(path: &Path) -> Result<Vec<u8>> {
    let mut content = Vec::new();
    let file = File::open(path).with_context(|| format!("opening {}", path.display()));
    file?.read_to_end(&mut content).with_context(|| format!("reading {}", path.display()))?;
    Ok(content)
}

fn tarball(path: &PathBuf, members: &[Member], epoch: u64) -> Result<()> {
    let file = File::create(path).with_context(|| format!("creating {}", path.display()))?;
    // Leave the time and name in the gzip header empty, for reproducibility.
    let mut archive = tar::Builder::new(GzBuilder::new().write(file, Compression::best()));
    for member in members {
        let mut header = tar::Header::new_ustar();
        header.set_size(u64::try_from(member.content.len())?);
        header.set_mode(member.mode);
        header.set_mtime(epoch);
        header.set_uid(0);
        header.set_gid(0);
        archive.append_data(&mut header, &member.name, member.content.as_slice())?;
    }
    archive.into_inner()?.finish()?;
    Ok(())
}

fn zipped(path: &PathBuf, members: &[Member], epoch: u64) -> Result<()> {
    let file = File::create(path).with_context(|| format!("creating {}", path.display()))?;
    let mut archive = ZipWriter::new(file);
    for member in members {
        let options = SimpleFileOptions::default().compression_method(CompressionMethod::Deflated);
        let options = options.compression_level(Some(9)).unix_permissions(member.mode).last_modified_time(time(epoch)?);
        archive.start_file(member.name.as_str(), options)?;
        archive.write_all(&member.content)?;
    }
    archive.finish()?;
    Ok(())
}

/// Converts a Unix time to a zip timestamp. Those have no time zone, so releases use UTC.
fn time(epoch: u64) -> Result<DateTime> {
    let time = chrono::DateTime::from_timestamp(epoch.try_into()?, 0).context("time out of range")?;
    let [month, day, hour, minute, second] =
        [time.month(), time.day(), time.hour(), time.minute(), time.second()].map(|part| part as u8);
    DateTime::from_date_and_time(time.year().try_into()?, month, day, hour, minute, second)
        .context("time out of range for a zip")
}
