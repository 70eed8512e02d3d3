//! The traits through which the core does all I/O, and their data types. Adapters only translate calls; all decisions
//! are made in the core.

mod cancelled;
mod change_sets;
mod cloud_formation;
mod drift;
mod lookups;
mod prices;
mod reads;
mod template_summary;

use async_trait::async_trait;
use std::borrow::Cow;

pub use cancelled::until_cancelled;
pub use change_sets::*;
pub use cloud_formation::*;
pub use drift::*;
pub use lookups::*;
pub use prices::*;
pub use reads::*;
pub use template_summary::*;

use crate::failure::Message;
use crate::text;
use crate::time::Timestamp;

/// A failed AWS call.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CallError {
    /// Category of the error.
    pub kind: CallErrorKind,
    /// The IAM action, as `service:Action`.
    pub action: String,
    /// AWS's error code; empty if there was no response.
    pub code: String,
    /// The error message from AWS or the transport, redacted.
    pub message: String,
}

impl CallError {
    /// Returns whether the port does not implement the call.
    #[must_use]
    pub fn is_unsupported(&self) -> bool {
        self.message == UNSUPPORTED
    }
}

const UNSUPPORTED: &str = "this call is not supported here";

/// Category of a failed call. The SDK has already used up its retries.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CallErrorKind {
    /// Too many requests.
    Throttled,
    /// The caller lacks permission.
    Denied,
    /// Credentials are missing, invalid or expired.
    Credentials,
    /// The resource does not exist.
    NotFound,
    /// A resource with that name already exists.
    AlreadyExists,
    /// The client request token was used for another request.
    TokenReused,
    /// The request lacks a capability that the template needs.
    Capabilities,
    /// A quota is used up.
    Limit,
    /// AWS rejected the request as invalid (`ValidationError`).
    Refused,
    /// AWS failed (5xx).
    Server,
    /// No response, because of a DNS, connection or TLS error or a timeout. The request may have taken effect.
    Transport,
    /// Anything else.
    Other,
}

impl CallErrorKind {
    /// Returns whether the error is transient, so that a retry may succeed.
    #[must_use]
    pub const fn is_transient(self) -> bool {
        matches!(self, Self::Throttled | Self::Server | Self::Transport)
    }
    /// Returns whether the request may have taken effect despite the error.
    #[must_use]
    pub const fn may_have_happened(self) -> bool {
        matches!(self, Self::Server | Self::Transport)
    }
}

/// Prefix of the error message when no credentials were found.
pub const NO_CREDENTIALS: &str = "no credentials are found";

/// Result of a call through a port.
pub type CallResult<T> = Result<T, CallError>;

/// Returns the error for a call that a port does not implement. Lets test doubles omit calls that they do not need.
pub(crate) fn unsupported<T>(action: &str) -> CallResult<T> {
    let message = UNSUPPORTED.to_owned();
    Err(CallError { kind: CallErrorKind::Other, action: action.to_owned(), code: String::new(), message })
}

/// Time.
#[async_trait]
pub trait Clock: Send + Sync {
    /// Returns the current time.
    fn now(&self) -> Timestamp;
    /// Sleeps until at least `time`.
    async fn sleep_until(&self, time: Timestamp);
}

/// Whether the client wants the running operation to stop.
#[async_trait]
pub trait Cancellation: Send + Sync {
    /// Returns whether cancellation has been requested.
    fn is_cancelled(&self) -> bool;
    /// Waits until cancellation is requested.
    async fn cancelled(&self);
}

/// A progress message shown while an operation runs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Progress {
    /// The current status line; replaces the previous one.
    Status(Message),
    /// A message that stays in the log, such as a decision or a node change.
    Info(Message),
    /// A stack event. Each is reported once, in AWS's order.
    Event(EventLine),
    /// Something that the user should act on.
    Warning(Message),
}

impl Progress {
    /// Returns whether the message adds nothing to an earlier one.
    #[must_use]
    pub const fn repeats(&self) -> bool {
        matches!(self, Self::Event(EventLine { repeats: true, .. }))
    }

    /// Returns the message.
    #[must_use]
    pub const fn text(&self) -> &Message {
        match self {
            Self::Status(text) | Self::Info(text) | Self::Warning(text) => text,
            Self::Event(event) => &event.text,
        }
    }
}

/// A stack event formatted for display.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EventLine {
    /// The line to display.
    pub text: Message,
    /// Whether the line stays in the log, because it reports more than routine progress of a resource.
    pub kept: bool,
    /// Whether an earlier line already showed this status of the resource. Such a line is not displayed.
    pub repeats: bool,
    /// The event.
    pub event: Box<StackEvent>,
}

/// Receives progress messages. Never blocks for long and never fails an operation.
pub trait ProgressSink: Send + Sync {
    /// Reports one message.
    fn report(&self, progress: Progress);
}

/// Discards progress messages.
pub struct Silent;

impl ProgressSink for Silent {
    fn report(&self, _: Progress) {}
}

/// One entry of a local folder or archive.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LocalEntry {
    /// Path with `/` between its parts, relative to the folder.
    pub name: String,
    /// The content.
    pub content: Vec<u8>,
}

impl LocalEntry {
    /// Returns the content as text.
    #[must_use]
    pub fn text(&self) -> Cow<'_, str> {
        text::decode(&self.content)
    }
}

/// Access to files on the machine that runs the program.
#[async_trait]
pub trait LocalFiles: Send + Sync {
    /// Returns all files in a folder or `.zip` archive, sorted by name, or one entry for a single file. Skips files
    /// left by operating systems and editors, and normalizes text for the nodes. The path is relative to the program's
    /// folder. An error is one sentence without the word "failed".
    async fn entries(&self, path: &str) -> Result<Vec<LocalEntry>, String>;
    /// Returns the files without filtering or normalizing, as earlier plugin versions uploaded them.
    async fn raw_entries(&self, path: &str) -> Result<Vec<LocalEntry>, String> {
        self.entries(path).await
    }
    /// Like [`LocalFiles::entries`], but returns a `.zip` archive as one file.
    async fn entries_without_unpacking(&self, path: &str) -> Result<Vec<LocalEntry>, String> {
        self.entries(path).await
    }
    /// Returns whether the path is a file other than a `.zip` archive.
    async fn is_plain_file(&self, _path: &str) -> bool {
        false
    }
    /// Returns the syntax error that a shell finds in a script; `None` if it finds none or no shell is available.
    async fn script_syntax_error(&self, _script: &[u8]) -> Option<String> {
        None
    }
    /// Returns the files of a zip archive, like [`LocalFiles::entries`]. Errors call it `name`.
    fn unpack(&self, name: &str, _archive: &[u8]) -> Result<Vec<LocalEntry>, String> {
        Err(format!("{name} cannot be read"))
    }
    /// Returns a canonical archive: names sorted, times and modes fixed, so that equal content gives equal bytes.
    fn pack(&self, entries: &[LocalEntry]) -> Result<Vec<u8>, String>;
}

/// All ports available to an operation.
#[derive(Clone, Copy)]
pub struct Ports<'a> {
    /// CloudFormation.
    pub cloud_formation: &'a dyn CloudFormation,
    /// Change sets of CloudFormation.
    pub change_sets: &'a dyn ChangeSets,
    /// EC2 Auto Scaling.
    pub auto_scaling: &'a dyn AutoScaling,
    /// EC2.
    pub compute: &'a dyn Compute,
    /// STS.
    pub identity: &'a dyn Identity,
    /// S3.
    pub objects: &'a dyn ObjectStore,
    /// Secrets Manager.
    pub secrets: &'a dyn Secrets,
    /// Certificate Manager, Route 53, KMS and IAM.
    pub lookups: &'a dyn Lookups,
    /// The price list.
    pub prices: &'a dyn Prices,
    /// Local files.
    pub files: &'a dyn LocalFiles,
    /// Time.
    pub clock: &'a dyn Clock,
    /// Cancellation of this operation.
    pub cancellation: &'a dyn Cancellation,
    /// Progress of this operation.
    pub progress: &'a dyn ProgressSink,
}
