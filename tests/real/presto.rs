//! The test program for PrestoDB and PrestoSQL.

use std::path::Path;

use anyhow::{Context, Result};
use real_clients::node_packages::{self, Presto};
use real_clients::tools;

use super::cluster::{self, Wanted};
use super::{RealWorld, image};

/// Downloads what a cluster of this engine and its clients need.
pub fn prepare(engine: Presto) -> Result<()> {
    if engine == Presto::Pinned {
        image::add_java_11()?;
    }
    engine.add_to_mirror()?;
    engine.jdbc_driver()?;
    tools::pulumi().map(drop)
}

/// Returns [`cluster::program`] for this engine.
pub fn program(base: &Path, wanted: Wanted, engine: Presto) -> Result<String> {
    let usual = cluster::program(base, wanted)?;
    let sum = format!("packageSha256: '{}'", node_packages::sha256_of(&engine.archive())?);
    let lines = match engine {
        Presto::Pinned => vec!["distribution: prestodb".to_owned()],
        Presto::Assembled => vec!["distribution: prestodb".to_owned(), format!("release: '{}'", engine.release()), sum],
        Presto::Sql => vec![format!("packageUri: '{}/{}'", RealWorld::mirror(), engine.archive()), sum],
    };
    for role in ["coordinator", "worker"].into_iter().filter(|_| engine == Presto::Assembled) {
        let etc = base.join("configuration").join(role).join("etc");
        std::fs::remove_file(etc.join("catalog/blackhole.properties"))?;
        let options = "-Xmx1400M\n-cp\n/opt/starburst/presto/lib/*:/opt/starburst/presto/lib/old/*\n";
        std::fs::write(etc.join("jvm.config"), options)?;
    }
    let (start, end) =
        usual.find("packageUri").zip(usual.find("\n        coordinatorConfiguration")).context("a package")?;
    Ok(format!("{}{}{}", &usual[..start], lines.join("\n        "), &usual[end..]))
}
