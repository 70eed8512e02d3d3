//! Waiting for real nodes. A busy machine is slow, so a wait goes on for as long as the nodes make progress.

use std::time::{Duration, Instant};

use anyhow::{Result, ensure};

use super::RealWorld;

/// Longer than the nodes' own longest silence: five minutes without health, or ten without a query.
const STILL: Duration = Duration::from_secs(11 * 60);
/// For nodes that log for ever without getting anywhere.
const LIMIT: Duration = Duration::from_secs(25 * 60);
/// Time between two looks.
const PAUSE: Duration = Duration::from_millis(500);

/// One wait.
pub struct Wait<'a> {
    world: &'a RealWorld,
    begun: Instant,
    /// What the nodes had logged when that last changed, and when it did.
    progress: (u64, Instant),
}

impl<'a> Wait<'a> {
    /// Begins to wait.
    #[must_use]
    pub fn new(world: &'a RealWorld) -> Self {
        Self { world, begun: Instant::now(), progress: (0, Instant::now()) }
    }

    /// Pauses until the next look.
    ///
    /// # Errors
    /// Nothing moves any more, or the limit is reached: `missing` with the nodes' logs.
    pub fn pause(&mut self, missing: &str) -> Result<()> {
        let logged = self.world.logged_bytes();
        if logged != self.progress.0 {
            self.progress = (logged, Instant::now());
        }
        let (waited, still) = (self.begun.elapsed(), self.progress.1.elapsed());
        ensure!(
            still < STILL && waited < LIMIT,
            "{missing} (after {waited:.0?}, the last {still:.0?} without progress)\n{}",
            self.world.logs()
        );
        std::thread::sleep(PAUSE);
        Ok(())
    }
}
