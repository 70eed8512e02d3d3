//! The simulator's clock: virtual time that a test advances, or real time with a speed factor.

use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use chrono::{DateTime, SecondsFormat, Utc};

/// A moment: milliseconds since 1970-01-01T00:00:00Z.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Timestamp(pub i64);

impl Timestamp {
    /// Returns this moment plus `ms` milliseconds.
    #[must_use]
    pub fn plus_ms(self, ms: i64) -> Self {
        Self(self.0 + ms)
    }

    /// Formats as in AWS responses: `2026-11-22T21:23:00.123Z`.
    #[must_use]
    pub fn iso(self) -> String {
        self.utc().to_rfc3339_opts(SecondsFormat::Millis, true)
    }

    /// Formats as in scaling activity messages: `2026-11-22T21:23:00Z`.
    #[must_use]
    pub fn iso_seconds(self) -> String {
        self.utc().to_rfc3339_opts(SecondsFormat::Secs, true)
    }

    /// Formats as in HTTP headers: `Sun, 22 Nov 2026 21:23:00 GMT`.
    #[must_use]
    pub fn http(self) -> String {
        self.utc().format("%a, %d %b %Y %T GMT").to_string()
    }

    /// Returns seconds since the epoch, as the JSON protocols write times.
    #[must_use]
    pub fn seconds(self) -> f64 {
        self.0 as f64 / 1000.0
    }

    fn utc(self) -> DateTime<Utc> {
        DateTime::from_timestamp_millis(self.0).unwrap_or_default()
    }
}

/// The start of virtual time: 2026-11-02T09:00:00Z.
pub const EPOCH: Timestamp = Timestamp(1_793_610_000_000);

/// A clock that only a test moves. Clones share the same time.
#[derive(Clone, Debug)]
pub struct SimClock(Arc<AtomicI64>);

impl Default for SimClock {
    fn default() -> Self {
        Self(Arc::new(AtomicI64::new(EPOCH.0)))
    }
}

impl SimClock {
    /// Returns a clock at [`EPOCH`].
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Returns the present virtual time.
    #[must_use]
    pub fn now(&self) -> Timestamp {
        Timestamp(self.0.load(Ordering::SeqCst))
    }

    /// Moves time forward.
    pub fn advance(&self, by: Duration) {
        let ms = i64::try_from(by.as_millis()).unwrap_or(i64::MAX / 4);
        self.0.fetch_add(ms, Ordering::SeqCst);
    }

    /// Moves time to `to`; an earlier moment changes nothing.
    pub fn advance_to(&self, to: Timestamp) {
        self.0.fetch_max(to.0, Ordering::SeqCst);
    }
}

/// The simulator's time source.
#[derive(Clone, Debug)]
pub enum Clock {
    /// Moved by the test.
    Simulated(SimClock),
    /// Real time multiplied by a factor: 100 means that one virtual second lasts 10 ms.
    Real {
        /// The clock's creation time.
        start: SystemTime,
        /// Virtual seconds in one real second, above 0.
        speed: f64,
        /// The virtual milliseconds by which it was set back.
        behind: Arc<AtomicI64>,
    },
}

impl Clock {
    /// Returns a clock that starts now and runs at `speed` virtual seconds per second.
    #[must_use]
    pub fn real(speed: f64) -> Self {
        Self::Real { start: SystemTime::now(), speed, behind: Arc::default() }
    }

    /// Sets a clock that is faster than real time back to `to`. Returns false for any other clock.
    pub(crate) fn set_back(&self, to: Timestamp) -> bool {
        let Self::Real { speed, behind, .. } = self else { return false };
        if *speed > 1.0 {
            behind.fetch_add(self.now().0 - to.0, Ordering::SeqCst);
        }
        *speed > 1.0
    }

    /// Returns the current simulated time.
    #[must_use]
    pub fn now(&self) -> Timestamp {
        match self {
            Self::Simulated(clock) => clock.now(),
            Self::Real { start, speed, behind } => {
                let begun = start.duration_since(UNIX_EPOCH).unwrap_or_default().as_millis() as i64;
                let passed = start.elapsed().unwrap_or_default().as_secs_f64() * 1000.0 * speed;
                Timestamp(begun + passed as i64 - behind.load(Ordering::SeqCst))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn writes_times_as_aws_does() {
        assert_eq!(Timestamp(0).iso(), "1970-01-01T00:00:00.000Z");
        assert_eq!(EPOCH.iso(), "2026-11-02T09:00:00.000Z");
        assert_eq!(Timestamp(951_782_400_000).iso_seconds(), "2000-02-29T00:00:00Z");
        assert_eq!(Timestamp(0).http(), "Thu, 01 Jan 1970 00:00:00 GMT");
    }

    #[test]
    fn clones_of_a_simulated_clock_share_time() {
        let clock = SimClock::new();
        let other = clock.clone();
        clock.advance(Duration::from_secs(5));
        assert_eq!(other.now(), EPOCH.plus_ms(5000));
        other.advance_to(EPOCH);
        assert_eq!(clock.now(), EPOCH.plus_ms(5000));
    }
}
