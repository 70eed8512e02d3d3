//! The wait for a change set: it is described until it is made, and then page by page.

use super::change_set::{self, Readiness};
use crate::ports::{CallResult, ChangeSetPage, Ports, ResourceChange};
use crate::time::{Millis, Timestamp};

/// Pages read at most. Source: 500 resources per template, some of which need a page of their own.
const MOST_PAGES: usize = 600;
/// How long a change set that is being made is looked at every second; then less often.
const SOON: Millis = Millis(15_000);

/// What DescribeChangeSet has answered so far, and what it is asked next. The machine steps through it; callers outside
/// the machine use [`Wait::run`].
#[derive(Debug, Clone, PartialEq)]
pub struct Wait {
    /// Whether the next call asks for values before and after.
    pub values: bool,
    /// The page that the next call asks for.
    pub next: Option<String>,
    /// The newest page, without its changes.
    pub page: ChangeSetPage,
    /// Where the change set is in its making.
    pub readiness: Readiness,
    /// The changes of all pages.
    pub changes: Vec<ResourceChange>,
    began: Timestamp,
    pages: usize,
}

/// What follows an answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Next {
    /// Another call, at once.
    Now,
    /// Another call, at this time.
    At(Timestamp),
    /// The change set is read, or cannot be made.
    Done,
}

impl Wait {
    /// Begins to wait for a change set that was asked for at this time.
    #[must_use]
    pub fn new(began: Timestamp, values: bool) -> Self {
        Self {
            values,
            next: None,
            page: ChangeSetPage::default(),
            readiness: Readiness::Pending,
            changes: Vec::new(),
            began,
            pages: 0,
        }
    }

    /// Takes an answer.
    pub fn take(&mut self, now: Timestamp, mut page: ChangeSetPage) -> Next {
        let changes = std::mem::take(&mut page.changes);
        // With values AWS may leave changes out, and its warning stands where the reason of a failure would.
        let incomplete = self.values && change_set::is_incomplete(&page);
        self.readiness = change_set::readiness(&page);
        self.page = page;
        match self.readiness {
            Readiness::Pending => return Next::At(self.next_look(now)),
            Readiness::Ready => {
                self.pages += 1;
                change_set::merge(&mut self.changes, changes);
                self.next = self.page.next.clone().filter(|_| self.pages < MOST_PAGES);
                if self.next.is_some() {
                    return Next::Now;
                }
            }
            _ if self.page.status != "FAILED" => return Next::Done,
            _ => {}
        }
        (self.values, self.next) = (false, None);
        if incomplete { Next::Now } else { Next::Done }
    }

    fn next_look(&self, now: Timestamp) -> Timestamp {
        now + if now - self.began < SOON { Millis(1_000) } else { Millis(3_000) }
    }

    /// Makes the calls until the change set is read or the `limit` is over. The caller sees to cancellation.
    ///
    /// # Errors
    /// A refusal, or a passing failure that lasted until the limit.
    pub async fn run(ports: Ports<'_>, stack_id: &str, name: &str, limit: Millis) -> CallResult<Self> {
        let mut wait = Self::new(ports.clock.now(), false);
        loop {
            let answer = ports.change_sets.change_set(stack_id, name, wait.values, wait.next.as_deref()).await;
            let now = ports.clock.now();
            let is_over = now - wait.began >= limit;
            let next = match answer {
                Ok(Some(page)) => wait.take(now, page),
                Err(error) if is_over || !error.kind.is_passing() => return Err(error),
                Ok(None) | Err(_) => Next::At(wait.next_look(now)),
            };
            match next {
                Next::Now => {}
                Next::At(time) if !is_over => ports.clock.sleep_until(time).await,
                Next::At(_) | Next::Done => return Ok(wait),
            }
        }
    }
}
