//! How fast S3 is for the nodes.

use std::time::Duration;

use tokio::time::Instant;

/// The speed of each connection. The default is as fast as the machine.
#[derive(Debug, Clone, Copy, Default)]
pub struct Link {
    /// Time before each answer.
    pub latency: Duration,
    /// `None` for no limit.
    pub bytes_per_second: Option<u32>,
}

/// One transfer over a [`Link`].
pub struct Pace {
    link: Link,
    due: Instant,
}

impl Pace {
    pub fn new(link: Link) -> Self {
        Self { link, due: Instant::now() }
    }

    /// Waits until so many more bytes may have passed.
    pub async fn after(&mut self, bytes: u64) {
        let Some(speed) = self.link.bytes_per_second else { return };
        self.due += Duration::from_secs(bytes) / speed;
        if self.due > Instant::now() {
            tokio::time::sleep_until(self.due).await;
        }
    }
}
