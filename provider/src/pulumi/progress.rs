//! Sends progress messages to the engine's log. Logging never blocks or fails an operation.

use std::sync::{Arc, Mutex, PoisonError, RwLock};
use std::time::Duration;

use starburst_core::cluster::NoteTopic;
use starburst_core::failure::{Client, Message};
use starburst_core::ports::{Progress as Line, ProgressSink};
use tokio::sync::mpsc;
use tokio::task::JoinHandle;
use tonic::transport::{Channel, Endpoint};

use super::views::{OwnerOutcome, Views};
use super::wire::engine_client::EngineClient;
use super::wire::{LogRequest, LogSeverity};
use crate::progress_file::ProgressFile;

/// Timeout for sending one line. After a timeout, the remaining lines of that call are dropped.
const LINE_TIMEOUT: Duration = Duration::from_secs(2);
/// Timeout for flushing the queued lines at the end of a call.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(2);

/// Client of the engine's gRPC service. Empty until the address is known.
#[derive(Clone, Default)]
pub struct Engine(Arc<RwLock<Option<EngineClient<Channel>>>>);

impl Engine {
    /// Sets the engine's address, unless it is empty or invalid. Connects when the first line is sent. Must be called
    /// inside the Tokio runtime.
    pub fn open(&self, address: &str) {
        if address.is_empty() {
            return;
        }
        let Ok(endpoint) = Endpoint::from_shared(format!("http://{address}")) else { return };
        let channel = endpoint.connect_timeout(LINE_TIMEOUT).timeout(LINE_TIMEOUT).connect_lazy();
        *self.0.write().unwrap_or_else(PoisonError::into_inner) = Some(EngineClient::new(channel));
    }

    /// Returns a logger for one call. Its lines appear under the resource `urn`.
    pub fn progress(&self, urn: &str, stack: &str) -> Progress {
        let client = self.0.read().unwrap_or_else(PoisonError::into_inner).clone();
        let (sender, task) = match client {
            Some(client) => {
                let (sender, lines) = mpsc::unbounded_channel();
                (Some(sender), Some(tokio::spawn(send(client, lines))))
            }
            None => (None, None),
        };
        let file = ProgressFile::from_env(stack, Client::Pulumi);
        Progress { urn: urn.to_owned(), sender, task: Mutex::new(task), file, views: None }
    }
}

/// A queued line. An ephemeral line is dropped if the next line in the queue is also ephemeral.
struct QueuedLine {
    line: LogRequest,
    is_ephemeral: bool,
}

async fn send(mut client: EngineClient<Channel>, mut lines: mpsc::UnboundedReceiver<QueuedLine>) {
    while let Some(mut queued) = lines.recv().await {
        // Send only the newest of consecutive ephemeral lines.
        while queued.is_ephemeral {
            match lines.try_recv() {
                Ok(next) if next.is_ephemeral => queued = next,
                Ok(next) => {
                    if client.log(queued.line).await.is_err() {
                        return;
                    }
                    queued = next;
                }
                Err(_) => break,
            }
        }
        if client.log(queued.line).await.is_err() {
            return;
        }
    }
}

/// Controls how long the engine shows a line.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Retention {
    /// Also included in the final diagnostics.
    Kept,
    /// Shown until the next line, and never skipped.
    Shown,
    /// Shown until the next line, and skipped if another ephemeral line is queued right behind it.
    Ephemeral,
}

/// Logger for one call.
pub struct Progress {
    urn: String,
    sender: Option<mpsc::UnboundedSender<QueuedLine>>,
    task: Mutex<Option<JoinHandle<()>>>,
    file: ProgressFile,
    views: Option<Views>,
}

impl Progress {
    /// Also reports the stack's resources as views.
    pub fn show(&mut self, views: Option<Views>) {
        self.views = views;
    }

    /// Publishes the views, unless `owner` is `None`, and then flushes the log.
    pub async fn close(mut self, owner: Option<OwnerOutcome>) {
        if let (Some(views), Some(owner)) = (self.views.take(), owner)
            && let Some(refused) = views.publish(owner).await
        {
            self.warning(refused);
        }
        self.finish().await;
    }

    /// Logs a message that stays in the final diagnostics.
    pub fn info(&self, message: &Message) {
        self.line(LogSeverity::Info, message.render(Client::Pulumi), Retention::Kept);
    }

    /// Logs the notes of a plan.
    pub fn notes<'a>(&self, by_topic: impl Iterator<Item = (NoteTopic, &'a [Message])>) {
        for (topic, notes) in by_topic {
            for note in notes {
                if topic.is_warning() { self.warning(note.render(Client::Pulumi)) } else { self.info(note) }
            }
        }
    }

    pub fn warning(&self, text: String) {
        self.line(LogSeverity::Warning, text, Retention::Kept);
    }

    fn line(&self, severity: LogSeverity, message: String, retention: Retention) {
        if let Some(sender) = &self.sender {
            // The receiver is dropped after a failed send; the operation continues without logging.
            let ephemeral = retention != Retention::Kept;
            let message = if ephemeral { with_short_count(message) } else { message };
            let line =
                LogRequest { severity: severity.into(), message, urn: self.urn.clone(), stream_id: 0, ephemeral };
            let _ = sender.send(QueuedLine { line, is_ephemeral: retention == Retention::Ephemeral });
        }
    }

    /// Flushes the log, waiting at most `DRAIN_TIMEOUT`.
    pub async fn finish(mut self) {
        self.sender = None;
        let task = self.task.lock().unwrap_or_else(PoisonError::into_inner).take();
        if let Some(task) = task {
            let _ = tokio::time::timeout(DRAIN_TIMEOUT, task).await;
        }
    }
}

/// Shortens a leading `2 of 5` to `2/5`. In a terminal of 100 columns, Pulumi shows only the first few characters.
fn with_short_count(message: String) -> String {
    match message.split_once(" of ") {
        Some((count, rest)) if count.parse::<u32>().is_ok() => format!("{count}/{rest}"),
        _ => message,
    }
}

impl ProgressSink for Progress {
    fn report(&self, progress: Line) {
        self.file.report(progress.clone());
        match progress {
            Line::Status(message) => self.line(LogSeverity::Info, message.render(Client::Pulumi), Retention::Ephemeral),
            Line::Info(message) => self.info(&message),
            Line::Warning(message) => self.warning(message.render(Client::Pulumi)),
            Line::Event(event) => {
                if let Some(views) = &self.views {
                    views.take(&event.event);
                }
                let retention = if event.kept { Retention::Kept } else { Retention::Shown };
                if !event.repeats {
                    self.line(LogSeverity::Info, event.text.render(Client::Pulumi), retention);
                }
            }
        }
    }
}
