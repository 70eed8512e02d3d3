//! The releases of HAProxy that the proxy is tested with.

use std::path::PathBuf;

use anyhow::Result;

use super::debian;

/// A release of HAProxy.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HaProxy {
    /// Debian testing's. Like Amazon Linux's, it is newer than 3.0.16, which changed `dst_port` for transparent sockets.
    Current,
    /// 2.6, on which template version 5 works.
    Old,
}

impl HaProxy {
    /// Returns the folder that has it as `commands/haproxy`, downloading it on first use.
    pub fn folder(self) -> Result<PathBuf> {
        debian::of_release(if self == Self::Old { "bookworm" } else { "testing" }, "haproxy", &["usr/sbin/haproxy"])
    }
}
