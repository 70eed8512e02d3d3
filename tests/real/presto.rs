//! The test program for PrestoDB and PrestoSQL.

use std::path::Path;

use anyhow::Result;
use real_clients::node_packages::{self, Presto};
use real_clients::tools;

use super::{Mode, Program, image};

/// Downloads what a cluster of this engine and its clients need.
pub fn prepare(engine: Presto) -> Result<()> {
    if engine == Presto::Pinned {
        image::add_java_11()?;
    }
    engine.add_to_mirror()?;
    engine.jdbc_driver()?;
    tools::pulumi().map(drop)
}

/// Returns [`Program::custom`] for this engine.
pub fn program(base: &Path, engine: Presto) -> Result<Program> {
    let custom = Program::custom(base)?;
    if engine == Presto::Sql {
        return custom.mode(Mode::Cluster).package("presto", &engine.archive());
    }
    let mut program = custom.with("presto.distribution", "prestodb").without("presto.packageUri");
    if engine == Presto::Pinned {
        return Ok(program
            .with("presto.release", engine.release())
            .without("presto.packageSha256")
            .mode(Mode::Cluster));
    }
    for role in ["coordinator", "worker"] {
        std::fs::remove_file(base.join(role).join("etc/catalog/blackhole.properties"))?;
        let options = "-Xmx1400M\n-cp\n/opt/starburst/presto/lib/*:/opt/starburst/presto/lib/old/*\n";
        program = program.folder(base, role, &[("jvm.config", options)])?;
    }
    let sum = node_packages::sha256_of(&engine.archive())?;
    Ok(program.with("presto.release", engine.release()).with("presto.packageSha256", sum))
}
