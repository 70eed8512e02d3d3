//! Parses the pin files of node packages. Each line is `URI SHA-256`, and `#` starts a comment.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail};

use crate::place;

/// A file of a Maven repository.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Package {
    /// The HTTPS download URL.
    pub uri: String,
    /// Its SHA-256, lower-case hex.
    pub sha256: String,
}

impl Package {
    /// Returns the last segment of its URI.
    pub fn file(&self) -> &str {
        self.uri.rsplit('/').next().unwrap_or(&self.uri)
    }
}

fn published_files() -> [PathBuf; 3] {
    ["trino", "metastore", "alluxio-client"].map(of_nodes)
}

/// Returns a pin file of the node program.
pub(super) fn of_nodes(name: &str) -> PathBuf {
    place::workspace().join(format!("provider/node/starburst_node/packages/{name}.txt"))
}

/// Returns everything that the mirror's content depends on.
pub(super) fn files() -> Vec<PathBuf> {
    let mut files = published_files().to_vec();
    files.extend(super::alluxio::lists());
    files
}

/// Returns the packages that are mirrored unchanged.
pub(super) fn published() -> Result<Vec<Package>> {
    let mut all = Vec::new();
    for file in published_files() {
        all.extend(read(&file)?);
    }
    Ok(all)
}

pub(super) fn read(file: &Path) -> Result<Vec<Package>> {
    let text = fs::read_to_string(file).with_context(|| format!("reading {}", file.display()))?;
    parse(&text).with_context(|| format!("reading {}", file.display()))
}

pub(super) fn parse(text: &str) -> Result<Vec<Package>> {
    let mut packages: Vec<Package> = Vec::new();
    for line in text.lines().filter(|line| !line.starts_with('#') && !line.trim().is_empty()) {
        let Some((uri, sha256)) = line.split_once(' ') else { bail!("{line}: expected a URI and a SHA-256") };
        let hex = sha256.len() == 64 && sha256.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f'));
        if !hex || !uri.starts_with("https://") {
            bail!("{line}: expected an https URI and 64 lower-case hex digits");
        }
        let package = Package { uri: uri.to_owned(), sha256: sha256.to_owned() };
        if packages.iter().any(|other| other.file() == package.file()) {
            bail!("{}: the mirror is flat, so file names must be unique", package.file());
        }
        packages.push(package);
    }
    Ok(packages)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pins_include_the_required_packages() -> Result<()> {
        let published = published()?;
        for part in ["trino-server-", "hive-standalone-metastore-", "hadoop-aws-", "postgresql-", "mysql-connector-j-"]
        {
            assert!(published.iter().any(|package| package.file().starts_with(part)), "{part}");
        }
        Ok(())
    }

    #[test]
    fn a_line_without_a_checksum_or_a_repeated_name_is_refused() {
        let sum = "0".repeat(64);
        assert!(parse("https://a/b.jar\n").is_err());
        assert!(parse("https://a/b.jar 00\n").is_err());
        assert!(parse(&format!("http://a/b.jar {sum}\n")).is_err());
        assert!(parse(&format!("https://a/b.jar {sum}\nhttps://c/b.jar {sum}\n")).is_err());
        assert!(parse(&format!("# note\nhttps://a/b.jar {sum}\n")).is_ok_and(|packages| packages.len() == 1));
    }
}
