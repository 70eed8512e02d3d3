//! The archives and JDBC drivers of PrestoDB and PrestoSQL. Only tests that need them add them to the mirror.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result};

use super::pins::{self, Package};
use super::release::{self, lay_out, offer};
use super::{PACK_LIMIT, download};
use crate::command::run;
use crate::place;

/// A tested release of Presto.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Presto {
    /// The published archive of PrestoDB 0.287.
    Pinned,
    /// PrestoDB 0.296, assembled from `java/prestodb-0.296.txt`.
    Assembled,
    /// The published archive of PrestoSQL 350.
    Sql,
}

impl Presto {
    /// Returns the release, as in the archive's name.
    pub fn release(self) -> &'static str {
        match self {
            Self::Pinned => "0.287",
            Self::Assembled => "0.296",
            Self::Sql => "350",
        }
    }

    /// Returns the archive's name in the mirror.
    pub fn archive(self) -> String {
        format!("presto-server-{}.tar.gz", self.release())
    }

    /// Adds the archive and Superset's driver to the mirror.
    ///
    /// # Errors
    /// Those of [`super::mirror`].
    pub fn add_to_mirror(self) -> Result<()> {
        let mut packages = pins::read(&pins::of_nodes("pyhive"))?;
        match self {
            Self::Pinned => {
                let published = pins::read(&pins::of_nodes("prestodb"))?;
                packages.extend(published.into_iter().filter(|package| package.file() == self.archive()));
            }
            Self::Sql => packages.push(pinned(&self.archive())?),
            Self::Assembled => {
                let list = place::pins().join("java/prestodb-0.296.txt");
                let folder = place::tool_folder("presto-server-0.296");
                let digest = place::digest_of(std::slice::from_ref(&list))?;
                place::fill_once(&folder, &digest, |empty| assemble(&list, &empty.join(self.archive())))?;
                let archive = folder.join(self.archive());
                offer(&archive, &self.archive(), &place::sha256(&archive)?)?;
            }
        }
        packages.iter().try_for_each(|package| offer(&downloaded(package)?, package.file(), &package.sha256))
    }

    /// Returns the release's own JDBC driver.
    ///
    /// # Errors
    /// It cannot be downloaded.
    pub fn jdbc_driver(self) -> Result<PathBuf> {
        downloaded(&pinned(&format!("presto-jdbc-{}.jar", self.release()))?)
    }
}

fn pinned(file: &str) -> Result<Package> {
    let all = pins::read(&place::pins().join("java/presto.txt"))?;
    all.into_iter().find(|package| package.file() == file).with_context(|| format!("{file} has no pin"))
}

fn downloaded(package: &Package) -> Result<PathBuf> {
    let kept = place::tool_folder("downloads");
    download::all(std::slice::from_ref(package), &kept)?;
    Ok(kept.join(&package.sha256))
}

fn assemble(list: &Path, archive: &Path) -> Result<()> {
    let (jars, kept) = (release::read(list)?, place::tool_folder("downloads"));
    download::all(&jars.iter().map(|(package, _)| package.clone()).collect::<Vec<_>>(), &kept)?;
    let staging = tempfile::tempdir_in(archive.parent().context("a folder")?)?;
    let top = staging.path().join("presto-server");
    lay_out(&jars, &kept, &top)?;
    let launcher = downloaded(&pinned("launcher-0.221-bin.tar.gz")?)?;
    run(Command::new("tar").arg("-C").arg(&top).arg("-xzf").arg(launcher), PACK_LIMIT)?.success()?;
    let properties = "main-class=com.facebook.presto.server.PrestoServer\nprocess-name=presto-server\n";
    fs::write(top.join("bin/launcher.properties"), properties)?;
    let mut pack = Command::new("tar");
    pack.arg("-C").arg(staging.path()).args(["--mode=u=rwX,go=rX", "--use-compress-program=gzip -1", "-cf"]);
    run(pack.arg(archive).arg("presto-server"), PACK_LIMIT)?.success().map(drop)
}
