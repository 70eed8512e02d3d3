//! The disk that all nodes share, and the disks of single nodes.

use std::fs::{self, File};
use std::io::{ErrorKind, Read as _};
use std::path::Path;

use anyhow::{Context, Result, ensure};

use super::{machine, network};

/// A cluster of five nodes writes a little over 4 GiB.
pub const CLUSTER_GIB: u64 = 5;
/// The size of a node's own disk, which is in memory.
const OWN_SIZE: &str = "size=8g";

/// Gives a node its own disk. It stays mounted with the node's logs until the test ends.
pub(super) fn create(base: &Path, node: &str) -> Result<()> {
    let disk = base.join("disks").join(node);
    fs::create_dir_all(&disk)?;
    network::run("mount", &["-t", "tmpfs", "-o", OWN_SIZE, "tmpfs", &disk.to_string_lossy()])?;
    Ok(std::os::unix::fs::symlink(disk, machine::folder(base, node).join("disk"))?)
}

/// Keeps a node's own disk full while `work` runs.
pub fn while_full(base: &Path, node: &str, work: impl FnOnce()) -> Result<()> {
    const SPARE: u64 = 32 << 20;
    let disk = base.join("disks").join(node);
    let resize = |size: &str| network::run("mount", &["-o", &format!("remount,{size}"), &disk.to_string_lossy()]);
    let usage = rustix::fs::statvfs(&disk)?;
    resize(&format!("size={}", (usage.f_blocks - usage.f_bfree) * usage.f_frsize + SPARE))?;
    let filled = std::io::copy(&mut std::io::repeat(0).take(10 * SPARE), &mut File::create(disk.join("filler"))?);
    ensure!(filled.is_err_and(|error| error.kind() == ErrorKind::StorageFull), "the disk of {node} is not full");
    work();
    fs::remove_file(disk.join("filler"))?;
    resize(OWN_SIZE)
}

/// Fails unless the folder's file system has this much space. On a full one, a node would fail minutes later and blame
/// its root volume. A full disk is no reason to skip a test.
pub fn ensure_free(folder: &Path, gib: u64) -> Result<()> {
    let disk =
        rustix::fs::statvfs(folder).with_context(|| format!("reading the free space of {}", folder.display()))?;
    let free_mib = (disk.f_bavail * disk.f_frsize) >> 20;
    ensure!(
        free_mib >> 10 >= gib,
        "the nodes need {gib} GiB in {}, and {free_mib} MiB are free; delete other build folders, or run `go clean -cache`",
        folder.display()
    );
    Ok(())
}

#[cfg(test)]
mod tests {
    use real_clients::or_skip;

    use super::*;

    #[test]
    fn too_little_space_fails_a_test() {
        let folder = std::env::temp_dir();
        assert!(ensure_free(&folder, 0).is_ok());
        let error = or_skip(ensure_free(&folder, u64::MAX)).expect_err("no disk is that large").to_string();
        assert!(error.contains("MiB are free"), "{error}");
    }
}
