//! The processor time of the nodes' processes. The test has its own PID namespace, so `/proc` shows no others.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::time::Duration;

/// The time unit of `/proc/PID/stat` on Linux.
const TICK: Duration = Duration::from_millis(10);

struct Process {
    name: String,
    parent: u32,
    own: Duration,
    /// The time of its children that have ended.
    of_children: Duration,
}

/// Returns the time of all running Java processes.
#[must_use]
pub fn time_of_java() -> Duration {
    java().map(|(_, process)| process.own).sum()
}

/// Returns the time of Java's threads whose names start with one of these.
#[must_use]
pub fn time_of_java_threads(names: &[&str]) -> Duration {
    let threads = java().flat_map(|(pid, _)| below(&format!("/proc/{pid}/task")).into_values());
    threads.filter(|thread| names.iter().any(|name| thread.name.starts_with(name))).map(|thread| thread.own).sum()
}

/// Returns the time that the node in this folder has used, also for processes that have ended.
#[must_use]
pub fn time_of_node(folder: &Path) -> Duration {
    let first = fs::read_to_string(folder.join("pid")).ok().and_then(|text| text.trim().parse().ok());
    let all = below("/proc");
    let is_on_node = |pid: u32| {
        let ancestors = std::iter::successors(Some(pid), |pid| Some(all.get(pid)?.parent));
        ancestors.take(all.len()).any(|pid| Some(pid) == first)
    };
    all.iter().filter(|(pid, _)| is_on_node(**pid)).map(|(_, process)| process.own + process.of_children).sum()
}

fn java() -> impl Iterator<Item = (u32, Process)> {
    let is_java = |pid: u32| fs::read_link(format!("/proc/{pid}/exe")).is_ok_and(|program| program.ends_with("java"));
    below("/proc").into_iter().filter(move |(pid, _)| is_java(*pid))
}

/// Returns the processes, or the threads of one.
fn below(folder: &str) -> BTreeMap<u32, Process> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    entries.filter_map(|entry| Some((entry.file_name().to_str()?.parse().ok()?, read(&entry.path())?))).collect()
}

/// Source: proc_pid_stat(5), which numbers the fields from 1. The second is the name, which can contain spaces.
fn read(folder: &Path) -> Option<Process> {
    let stat = fs::read_to_string(folder.join("stat")).ok()?;
    let (name, rest) = stat.split_once('(')?.1.rsplit_once(')')?;
    let fields = Vec::from_iter(rest.split_whitespace());
    let field = |number: usize| fields.get(number - 3)?.parse::<u32>().ok();
    Some(Process {
        name: name.to_owned(),
        parent: field(4)?,
        own: TICK * (field(14)? + field(15)?),
        of_children: TICK * (field(16)? + field(17)?),
    })
}
