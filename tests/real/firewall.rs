//! Security groups for real nodes: the simulator's rules as a table of nftables in each node's network namespace.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::io::Write as _;
use std::path::PathBuf;
use std::process::{Command, Stdio};

use anyhow::{Context, Result, ensure};
use fake_aws::ingress::Opening;
use real_clients::{debian, place};

use super::network;

/// The command `nft`.
#[derive(Debug, Clone)]
pub struct Nft {
    program: PathBuf,
    /// Library folder, if it is unpacked instead of installed.
    libraries: Option<PathBuf>,
}

impl Nft {
    /// Returns the host's `nft`, or downloads the distribution's.
    pub fn find() -> Result<Self> {
        if let Some(program) = place::on_path("nft") {
            return Ok(Self { program, libraries: None });
        }
        let folder = place::tool_folder("nftables");
        place::fill_once(&folder, "1", |folder| debian::fetch("nftables", &["nftables"], folder))?;
        let libraries = folder.join(format!("usr/lib/{}-linux-gnu", std::env::consts::ARCH));
        Ok(Self { program: folder.join("usr/sbin/nft"), libraries: Some(libraries) })
    }

    /// Atomically replaces the rules of a namespace.
    pub fn load(&self, namespace: &str, rules: &str) -> Result<()> {
        let mut command = Command::new("nsenter");
        command.arg(format!("--net={}", network::path(namespace))).arg(&self.program).args(["-f", "-"]);
        command.envs(self.libraries.iter().map(|folder| ("LD_LIBRARY_PATH", folder)));
        let mut child = command.stdin(Stdio::piped()).stderr(Stdio::piped()).spawn().context("starting nft")?;
        child.stdin.take().context("the input of nft")?.write_all(rules.as_bytes())?;
        let ended = child.wait_with_output()?;
        ensure!(ended.status.success(), "nft: {}", String::from_utf8_lossy(&ended.stderr));
        Ok(())
    }
}

/// Builds a node's rules from each device's ingress rules. Replies are allowed, as with security groups. The rules
/// apply before the node's own address translation.
pub fn rules(devices: &[(String, BTreeSet<Opening>)]) -> String {
    let mut accepted = String::new();
    for (device, openings) in devices {
        for Opening { source, first_port, last_port } in openings {
            let ports = format!("tcp dport >= {first_port} tcp dport <= {last_port}");
            let _ = writeln!(accepted, "iifname {device} ip saddr {} {ports} accept", source.trunc());
        }
    }
    format!(
        "table ip ec2\ndelete table ip ec2\ntable ip ec2 {{\nchain ingress {{\n\
         type filter hook prerouting priority -150; policy drop;\n\
         iifname lo accept\nct state established,related accept\n{accepted}}}\n}}\n"
    )
}
