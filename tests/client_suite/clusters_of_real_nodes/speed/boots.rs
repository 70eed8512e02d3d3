//! Profiles the boots of nodes from outside, so that all template versions are measured alike.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, SystemTime};

use anyhow::{Context, Result, anyhow};
use starburst_tests::real::{machine, processes};

const PERIOD: Duration = Duration::from_millis(200);
/// The step that ends a boot.
const READY: &str = "ready";

/// The beginning of a step.
struct Step {
    name: String,
    at: SystemTime,
    /// What all processes of the node had used by then, its servers included.
    processor: Duration,
}

/// The steps of one node, from its launch on.
pub struct Boot(Vec<Step>);

impl Boot {
    pub fn launched(&self) -> SystemTime {
        self.0[0].at
    }

    /// Returns the time until the node was ready.
    pub fn duration(&self) -> Result<Duration> {
        let ready = self.0.iter().find(|step| step.name == READY).context("a node did not get ready")?;
        Ok(ready.at.duration_since(self.launched())?)
    }

    pub fn print(&self, title: &str) {
        println!("{title:44} seconds   CPU s");
        let print = |name: &str, from: &Step, to: &Step| {
            let seconds = to.at.duration_since(from.at).unwrap_or_default().as_secs_f64();
            println!("  {name:42} {seconds:7.1} {:7.1}", to.processor.saturating_sub(from.processor).as_secs_f64());
        };
        self.0.windows(2).for_each(|pair| print(&pair[0].name, &pair[0], &pair[1]));
        print("total", &self.0[0], &self.0[self.0.len() - 1]);
    }

    /// Adds the steps that are new in the node's log.
    fn follow(&mut self, log: &str, processor: impl Fn() -> Duration) {
        let names = log.lines().filter_map(|line| match line.split_once(' ')?.1 {
            "status: booting" => Some("starting the watch"),
            text if text.starts_with("status: ready") => Some(READY),
            text => text.strip_prefix("step: "),
        });
        for name in names.skip(self.0.len() - 1) {
            if self.0.last().is_some_and(|last| last.name != READY) {
                self.0.push(Step { name: name.to_owned(), at: SystemTime::now(), processor: processor() });
            }
        }
    }
}

/// Runs `change`, and also returns the boots of the nodes that it launched, by instance.
pub fn during<T>(base: &Path, change: impl FnOnce() -> Result<T>) -> Result<(T, BTreeMap<String, Boot>)> {
    let (earlier, has_ended) = (machine::launched(base), AtomicBool::new(false));
    std::thread::scope(|scope| {
        let profile = scope.spawn(|| {
            let mut boots = BTreeMap::new();
            while !has_ended.load(Ordering::Relaxed) {
                for id in machine::launched(base).into_iter().filter(|id| !earlier.contains(id)) {
                    let folder = machine::folder(base, &id);
                    let launch =
                        Step { name: "user data".to_owned(), at: SystemTime::now(), processor: Duration::ZERO };
                    let log = fs::read_to_string(folder.join("disk/opt/node.log")).unwrap_or_default();
                    boots.entry(id).or_insert(Boot(vec![launch])).follow(&log, || processes::time_of_node(&folder));
                }
                std::thread::sleep(PERIOD);
            }
            boots
        });
        let result = std::panic::catch_unwind(std::panic::AssertUnwindSafe(change));
        has_ended.store(true, Ordering::Relaxed);
        let boots = profile.join().map_err(|_| anyhow!("the profiler panicked"))?;
        Ok((result.map_err(|_| anyhow!("an assertion failed"))??, boots))
    })
}
