//! The `watch` command: prints a stack's progress to standard output, and the cause of a failure to standard error.
//! Changes nothing in AWS.

use std::convert::Infallible;
use std::io::{IsTerminal as _, Write as _};
use std::process::ExitCode;

use clap::Args;
use starburst_core::cluster::live::account;
use starburst_core::cluster::{self, SizeChange, fields_of_resources};
use starburst_core::failure::{Client, Failure};
use starburst_core::ports::{Clock as _, Ports, Progress, ProgressSink};
use starburst_core::stack::{Followed, Follower, arn};
use starburst_core::time::Millis;
use starburst_schema::format::{Format, parse_duration};
use tokio::sync::Notify;

use super::aws_options::{AwsOptions, NeverCancelled, report_failure};
use crate::clock::SystemClock;
use crate::environment::Environment as _;
use crate::progress_file::rfc3339;
use crate::system_environment::SystemEnvironment;

/// Conventional exit code after an interrupt: 128 + SIGINT.
pub(super) const INTERRUPTED: u8 = 130;

/// Interval for polling the worker count while no operation is in progress.
const POLL_INTERVAL: Millis = Millis(30_000);

/// Arguments of `watch`.
#[derive(Debug, Args)]
pub struct Watch {
    /// Name or ARN of the stack.
    stack: String,
    #[command(flatten)]
    aws: AwsOptions,
    /// Keep waiting for the next operation until interrupted; the stack does not have to exist yet.
    #[arg(long)]
    follow: bool,
    /// Stop watching after this time, such as 90s, 15m or 2h; CloudFormation continues.
    #[arg(long, value_name = "DURATION", value_parser = duration)]
    timeout: Option<Millis>,
}

/// Returns the end of the help text.
pub fn after_help(program: &str) -> String {
    format!(
        "This command only reads. Stopping it changes nothing.\n\n\
         Exit status: 0 if no operation is running or the operation succeeded; 1 if it failed, if it did not end \
         within --timeout or if the stack does not exist; 130 if interrupted. With --follow, the last operation \
         counts.\n\n\
         Examples:\n  \
         {program} watch analytics-dev --region eu-central-1\n  \
         {program} watch analytics-dev --follow --timeout 2h"
    )
}

/// Runs the command. Messages use the input names and commands of `client`.
pub fn run(watch: &Watch, client: Client) -> ExitCode {
    super::block_on(until_interrupted(watch, client))
}

async fn until_interrupted(watch: &Watch, client: Client) -> ExitCode {
    let lines = Lines { client, closed: Notify::new() };
    tokio::select! {
        ended = follow(watch, &lines) => match ended {
            Ok(code) => code,
            Err(failure) => report_failure(&failure, client),
        },
        // `follow` only reads, so it can be dropped at any point.
        interrupted = tokio::signal::ctrl_c() => match interrupted {
            Ok(()) => {
                eprintln!("stopped watching; CloudFormation continues any operation in progress");
                ExitCode::from(INTERRUPTED)
            }
            Err(error) => {
                eprintln!("the program cannot listen for signals: {error}");
                ExitCode::FAILURE
            }
        },
        // The reader closed the pipe, as `head` does.
        () = lines.closed.notified() => ExitCode::SUCCESS,
    }
}

async fn follow(watch: &Watch, lines: &Lines) -> Result<ExitCode, Failure> {
    let region = arn::parse(&watch.stack).map(|arn| arn.region);
    let connection = SystemEnvironment::here().connect(&watch.aws.settings(region)).await?;
    let ports = connection.ports(&NeverCancelled, lines);
    account::same_region(ports, &watch.stack)?;
    let mut follower = Follower::new(&watch.stack, fields_of_resources(), SystemClock.now(), watch.timeout);
    let mut code = ExitCode::SUCCESS;
    let mut sizes = Sizes::default();
    loop {
        let ended = follow_operation(watch, &mut follower, ports, lines).await?;
        sizes.poll(watch, ports, lines).await;
        match ended {
            Some(ended) => code = ended,
            None if watch.follow => {}
            None => return Ok(code),
        }
        if !watch.follow {
            return Ok(code);
        }
        let started = tokio::select! {
            started = follower.wait(ports) => started?,
            never = sizes.keep_polling(watch, ports, lines) => match never {},
        };
        if !started {
            return Ok(code);
        }
    }
}

/// Tracks worker count changes caused by scaling, which do not appear in stack operations.
#[derive(Default)]
struct Sizes {
    reported: Option<SizeChange>,
}

impl Sizes {
    /// Prints the latest change, unless it was already printed.
    async fn poll(&mut self, watch: &Watch, ports: Ports<'_>, lines: &Lines) {
        let newest = cluster::last_size_change(ports, &watch.stack).await;
        if let Some(change) = newest.filter(|newest| self.reported.as_ref() != Some(newest)) {
            lines.print(&format!("workers: {change}"));
            self.reported = Some(change);
        }
    }

    async fn keep_polling(&mut self, watch: &Watch, ports: Ports<'_>, lines: &Lines) -> Infallible {
        loop {
            ports.clock.sleep_until(ports.clock.now() + POLL_INTERVAL).await;
            self.poll(watch, ports, lines).await;
        }
    }
}

/// Follows the current operation and returns its exit code, or `None` if no operation is in progress.
async fn follow_operation(
    watch: &Watch,
    follower: &mut Follower,
    ports: Ports<'_>,
    lines: &Lines,
) -> Result<Option<ExitCode>, Failure> {
    let (name, then) = (&watch.stack, if watch.follow { "; waiting for the next operation" } else { "" });
    Ok(match follower.follow(ports).await? {
        Followed::Absent if watch.follow => {
            lines.print(&format!("stack {name}: does not exist yet; waiting for its creation"));
            Some(ExitCode::FAILURE)
        }
        Followed::Absent => {
            eprintln!("there is no stack {name} in this account and region; --follow waits for its creation");
            Some(ExitCode::FAILURE)
        }
        Followed::Idle(status) => {
            lines.print(&format!("stack {name}: no operation in progress, status {status}{then}"));
            None
        }
        Followed::Succeeded(status) => {
            lines.print(&format!("stack {name}: succeeded, status {status}{then}"));
            Some(ExitCode::SUCCESS)
        }
        Followed::Failed(failure) => Some(report_failure(&failure, lines.client)),
    })
}

pub(super) fn duration(text: &str) -> Result<Millis, String> {
    let days = text.strip_suffix('d').and_then(|days| days.parse::<u16>().ok());
    let seconds = days
        .map(|days| u64::from(days) * 24 * 3600)
        .or_else(|| parse_duration(text))
        .ok_or_else(|| format!("must be {}", Format::Duration.describe()))?;
    Ok(Millis::from_seconds(seconds))
}

/// Prints each line to standard output immediately.
struct Lines {
    client: Client,
    /// Notified when standard output is closed.
    closed: Notify,
}

impl Lines {
    fn print(&self, line: &str) {
        let mut out = std::io::stdout().lock();
        // Add timestamps only on a terminal, so that scripts get plain lines.
        let time = if out.is_terminal() {
            format!("{} ", &rfc3339(SystemClock.now())["YYYY-MM-DDT".len()..])
        } else {
            String::new()
        };
        if writeln!(out, "{time}{line}").and_then(|()| out.flush()).is_err() {
            self.closed.notify_one();
        }
    }
}

impl ProgressSink for Lines {
    fn report(&self, progress: Progress) {
        match progress {
            Progress::Warning(text) => self.print(&format!("warning: {}", text.render(self.client))),
            other if other.repeats() => {}
            other => self.print(&other.text().render(self.client)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_length_of_time_needs_its_unit() {
        assert_eq!(duration("90s"), Ok(Millis(90_000)));
        assert_eq!(duration("1d"), Ok(Millis(86_400_000)));
        assert_eq!(duration("2h"), Ok(Millis(7_200_000)));
        for wrong in ["", "90", "0s", "1w", "-1s"] {
            assert!(duration(wrong).is_err_and(|why| why.contains("15m")), "{wrong}");
        }
    }
}
