//! Assembles the Alluxio archive. Maven Central has only the modules, so they are merged into the published jars.
//! Source of the layout: Alluxio, `dev/scripts/src/alluxio.org/build-distribution/cmd/generate-tarball.go`.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::{BufWriter, Read as _, Write as _};
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result};
use zip::write::SimpleFileOptions;
use zip::{ZipArchive, ZipWriter};

use super::pins::{self, Package};
use super::{ALLUXIO_ARCHIVE, PACK_LIMIT};
use crate::command::run;
use crate::missing::Missing;
use crate::place;

const TOP: &str = "alluxio-2.9.4";

/// Each merged jar and the name of the pin file that lists its parts.
const JARS: [(&str, &str); 4] = [
    ("assembly/alluxio-client-2.9.4.jar", "client"),
    ("assembly/alluxio-server-2.9.4.jar", "server"),
    ("lib/alluxio-underfs-local-2.9.4.jar", "local"),
    ("lib/alluxio-underfs-s3a-2.9.4.jar", "s3a"),
];

/// The archive's other files. The web pages are placeholders, because Maven Central does not have them.
pub(super) const FILES: [(&str, &str); 3] = [
    (
        "conf/log4j.properties",
        "log4j.rootLogger=INFO, Console\n\
         log4j.appender.Console=org.apache.log4j.ConsoleAppender\n\
         log4j.appender.Console.layout=org.apache.log4j.PatternLayout\n\
         log4j.appender.Console.layout.ConversionPattern=%d{ISO8601} %-5p %c{1} %m%n\n",
    ),
    ("webui/master/build/index.html", "<title>Alluxio master</title>\n"),
    ("webui/worker/build/index.html", "<title>Alluxio worker</title>\n"),
];

fn list(name: &str) -> PathBuf {
    place::pins().join(format!("java/alluxio/{name}.txt"))
}

/// Returns the files that list the parts.
pub(super) fn lists() -> [PathBuf; 4] {
    JARS.map(|(_, name)| list(name))
}

/// Returns the parts of all jars, each once.
pub(super) fn parts() -> Result<Vec<Package>> {
    let mut all = BTreeMap::new();
    for list in lists() {
        all.extend(pins::read(&list)?.into_iter().map(|part| (part.sha256.clone(), part)));
    }
    Ok(all.into_values().collect())
}

/// Packs the archive from the parts in `kept`. Names are sorted, so the client's jar comes first.
pub(super) fn pack(kept: &Path, folder: &Path) -> Result<()> {
    let tar = place::on_path("tar").ok_or_else(|| Missing::new("tar", "it packs Alluxio for the nodes"))?;
    let staging = tempfile::tempdir_in(folder).context("creating a folder for Alluxio")?;
    let new_file = |name: &str| -> Result<PathBuf> {
        let file = staging.path().join(TOP).join(name);
        fs::create_dir_all(file.parent().context("a folder")?)?;
        Ok(file)
    };
    for (jar, name) in JARS {
        let parts = pins::read(&list(name))?.into_iter().map(|part| kept.join(part.sha256));
        merge(parts, &new_file(jar)?).with_context(|| format!("creating {jar}"))?;
    }
    for (name, text) in FILES {
        fs::write(new_file(name)?, text)?;
    }
    let mut command = Command::new(tar);
    command.arg("-C").arg(staging.path());
    command.args(["--sort=name", "--mtime=@0", "--owner=0", "--group=0", "--numeric-owner", "--mode=u=rwX,go=rX"]);
    command.args(["--use-compress-program=gzip -1", "-cf"]).arg(folder.join(ALLUXIO_ARCHIVE)).arg(TOP);
    run(&mut command, PACK_LIMIT)?.success().context("packing Alluxio")?;
    Ok(())
}

/// Merges jars as Maven's shade plugin does for Alluxio: the first file of a name wins, lists of services are joined,
/// and manifests and signatures are left out.
fn merge(parts: impl Iterator<Item = PathBuf>, target: &Path) -> Result<()> {
    let mut merged = ZipWriter::new(BufWriter::new(File::create(target)?));
    let mut names = BTreeSet::new();
    let mut services: BTreeMap<String, Vec<u8>> = BTreeMap::new();
    for part in parts {
        let mut jar = ZipArchive::new(File::open(part)?)?;
        for at in 0..jar.len() {
            let mut file = jar.by_index(at)?;
            let name = String::from_utf8_lossy(file.name_raw()).into_owned();
            let is_about_the_jar = name.starts_with("META-INF/")
                && [".MF", ".SF", ".DSA", ".RSA", "INDEX.LIST"].iter().any(|ending| name.ends_with(ending));
            if name.starts_with("META-INF/services/") && file.is_file() {
                let joined = services.entry(name).or_default();
                file.read_to_end(joined)?;
                joined.push(b'\n');
            } else if !is_about_the_jar && names.insert(name) {
                merged.raw_copy_file(file)?;
            }
        }
    }
    for (name, joined) in services {
        merged.start_file(name, SimpleFileOptions::DEFAULT)?;
        merged.write_all(&joined)?;
    }
    merged.finish()?.flush()?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parts_include_every_required_jar() -> Result<()> {
        let parts = parts()?;
        for module in ["core-server-master", "core-server-worker", "core-server-proxy", "shell", "underfs-s3a"] {
            let file = format!("alluxio-{module}-2.9.4.jar");
            assert!(parts.iter().any(|part| part.file() == file), "{file}");
        }
        Ok(())
    }
}
