//! Switches the test program between the cache modes.

use anyhow::{Context, Result};
use real_clients::pulumi::UP;
use starburst_tests::real::cluster::Cluster;

/// The values of `alluxio.mode`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Mode {
    Tiered,
    Cluster,
    Embedded,
}

impl Mode {
    /// Returns the usual program in this mode.
    pub fn program(self, usual: &str) -> Result<String> {
        if self != Self::Embedded {
            let name = format!("{self:?}").to_lowercase();
            return Ok(usual.replace("      alluxio:\n", &format!("      alluxio:\n        mode: {name}\n")));
        }
        let (before, rest) = usual.split_once("      alluxio:\n").context("the program has a cache")?;
        let (alluxio, after) = rest.split_at(rest.find("      catalogs:").context("the program has catalogs")?);
        let kept = alluxio.lines().filter(|line| line.contains("s3RootMount") || line.contains("workerStorage"));
        let kept: String = kept.map(|line| format!("{line}\n")).collect();
        Ok(format!("{before}      alluxio:\n        mode: embedded\n{kept}{after}"))
    }

    /// Runs `pulumi up` with the default program in this mode, and returns its output.
    pub fn apply(self, cluster: &Cluster, usual: &str) -> Result<String> {
        cluster.set_program(&self.program(usual)?)?;
        let said = cluster.command(UP, &mut |_| {})?.text();
        cluster.say(&format!("pulumi up: {self:?}"));
        Ok(said)
    }
}
