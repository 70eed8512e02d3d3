//! Reads events from CloudWatch Logs, one page at a time.

use std::collections::VecDeque;
use std::time::Duration;

use aws_config::SdkConfig;
use aws_sdk_cloudwatchlogs::Client;
use aws_sdk_cloudwatchlogs::operation::filter_log_events::FilterLogEventsOutput;
use aws_sdk_cloudwatchlogs::operation::filter_log_events::builders::FilterLogEventsFluentBuilder;
use starburst_core::ports::{CallErrorKind, CallResult};
use starburst_core::time::Timestamp;
use tokio::sync::Mutex;
use tokio::time::{Instant, sleep, sleep_until};

use super::call_error::Failures;
use super::call_log::CallLog;
use super::{Redactor, retry};

/// Time between two calls. Most regions allow five a second, and that quota cannot be raised. Source: CloudWatch Logs
/// quotas, FilterLogEvents.
const INTERVAL: Duration = Duration::from_millis(250);
/// How often a page is requested again after the SDK's own retries were throttled. Other users share the quota.
const THROTTLED_REPEATS: u32 = 4;
const THROTTLED_PAUSE: Duration = Duration::from_secs(2);

/// CloudWatch Logs.
pub struct LogsClient {
    client: Client,
    failures: Failures,
    /// The earliest time of the next call, for all searches together.
    next_turn: Mutex<Instant>,
}

/// One event of a log stream.
pub struct LogEvent {
    /// Unique within the log group.
    pub id: String,
    /// Name of the stream.
    pub stream: String,
    /// When the CloudWatch agent read the line.
    pub time: Timestamp,
    /// One or more lines.
    pub message: String,
}

/// The events of one search, oldest first.
pub struct LogEvents<'a> {
    logs: &'a LogsClient,
    next_call: Option<FilterLogEventsFluentBuilder>,
    page: VecDeque<LogEvent>,
}

impl LogsClient {
    /// Creates the client.
    #[must_use]
    pub fn new(sdk: &SdkConfig, redactor: Redactor) -> Self {
        let config = aws_sdk_cloudwatchlogs::config::Builder::from(sdk).interceptor(CallLog);
        let client = Client::from_conf(config.retry_partition(retry::quota("logs")).build());
        Self { client, failures: Failures::new("logs", redactor), next_turn: Mutex::new(Instant::now()) }
    }

    /// Starts a search in the streams with this prefix. Both times are inclusive.
    #[must_use]
    pub fn events(&self, group: &str, prefix: &str, from: Timestamp, to: Option<Timestamp>) -> LogEvents<'_> {
        let call = self.client.filter_log_events().log_group_name(group);
        let call = call.set_log_stream_name_prefix((!prefix.is_empty()).then(|| prefix.to_owned()));
        let call = call.start_time(from.0.cast_signed()).set_end_time(to.map(|to| to.0.cast_signed()));
        LogEvents { logs: self, next_call: Some(call), page: VecDeque::new() }
    }

    async fn page(&self, call: &FilterLogEventsFluentBuilder) -> CallResult<FilterLogEventsOutput> {
        let mut repeats = 0;
        loop {
            self.wait_for_turn().await;
            match call.clone().send().await.map_err(|error| self.failures.call("FilterLogEvents", &error)) {
                Err(error) if error.kind == CallErrorKind::Throttled && repeats < THROTTLED_REPEATS => repeats += 1,
                result => return result,
            }
            sleep(THROTTLED_PAUSE).await;
        }
    }

    async fn wait_for_turn(&self) {
        let mut turn = self.next_turn.lock().await;
        sleep_until(*turn).await;
        *turn = Instant::now() + INTERVAL;
    }
}

impl LogEvents<'_> {
    /// Returns the next event, or `None` after the last.
    ///
    /// # Errors
    /// FilterLogEvents fails.
    pub async fn next(&mut self) -> CallResult<Option<LogEvent>> {
        // An empty page is not the end, as long as it has a new token.
        while self.page.is_empty()
            && let Some(call) = self.next_call.take()
        {
            let response = self.logs.page(&call).await?;
            let token = response.next_token.filter(|token| call.get_next_token().as_ref() != Some(token));
            self.next_call = token.map(|token| call.next_token(token));
            self.page.extend(response.events.into_iter().flatten().map(|event| LogEvent {
                id: event.event_id.unwrap_or_default(),
                stream: event.log_stream_name.unwrap_or_default(),
                time: Timestamp(event.timestamp.unwrap_or_default().unsigned_abs()),
                message: event.message.unwrap_or_default(),
            }));
        }
        Ok(self.page.pop_front())
    }
}
