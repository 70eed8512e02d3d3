//! A minimal client for Trino's REST API.

use std::process::Command;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail, ensure};
use serde_json::Value;

/// Returns a query on a TPC-H catalog that keeps the workers busy for longer than any test runs.
pub fn long_query(catalog: &str) -> String {
    format!("SELECT count(*) FROM {catalog}.sf100000.lineitem WHERE comment LIKE '%none%'")
}

/// Runs a statement on `coordinator` (`http://host:port`) and returns the rows.
///
/// # Errors
///
/// Trino's error message, or a timeout after `limit`.
pub fn query(coordinator: &str, sql: &str, limit: Duration) -> Result<Vec<Value>> {
    query_as(&["-H", "X-Trino-User: test", "-H", "X-Presto-User: test"], coordinator, sql, limit)
}

/// Like [`query`], with the `curl` arguments in `who` for authentication.
///
/// # Errors
///
/// Those of [`query`].
pub fn query_as(who: &[&str], coordinator: &str, sql: &str, limit: Duration) -> Result<Vec<Value>> {
    let mut statement = Statement::start(who, coordinator, sql, limit)?;
    let mut rows = Vec::new();
    loop {
        rows.extend(statement.response["data"].as_array().cloned().unwrap_or_default());
        if !statement.advance()? {
            return Ok(rows);
        }
    }
}

/// A statement whose client asks for one response at a time, each on a new connection.
pub struct Statement<'a> {
    who: &'a [&'a str],
    sql: &'a str,
    limit: Duration,
    deadline: Instant,
    /// The last response.
    pub response: Value,
}

impl<'a> Statement<'a> {
    /// Sends a statement, which must end within `limit`.
    pub fn start(who: &'a [&'a str], coordinator: &str, sql: &'a str, limit: Duration) -> Result<Self> {
        let (deadline, url) = (Instant::now() + limit, format!("{coordinator}/v1/statement"));
        let response = request(who, deadline, &["-X", "POST", "-H", CAPABILITIES, "--data-binary", sql, &url])?;
        Ok(Self { who, sql, limit, deadline, response })
    }

    /// Gets the next response, if there is one.
    ///
    /// # Errors
    ///
    /// Those of [`query`].
    pub fn advance(&mut self) -> Result<bool> {
        if let Some(error) = self.response.get("error") {
            bail!("{}: {}", self.sql, error["message"].as_str().unwrap_or_default());
        }
        let Some(next) = self.response["nextUri"].as_str() else { return Ok(false) };
        self.response = request(self.who, self.deadline, &[next])
            .inspect_err(|_| self.cancel())
            .with_context(|| format!("{} within {:?}", self.sql, self.limit))?;
        Ok(true)
    }

    /// Gets responses until one meets a condition. The statement must not end before.
    pub fn advance_until(&mut self, holds: impl Fn(&Value) -> bool) -> Result<()> {
        while !holds(&self.response) {
            ensure!(self.advance()?, "{} has ended", self.sql);
        }
        Ok(())
    }

    pub fn cancel(&self) {
        if let Some(next) = self.response["nextUri"].as_str() {
            let _ = request(self.who, Instant::now() + CANCEL, &["-X", "DELETE", next]);
        }
    }
}

const CAPABILITIES: &str = "X-Trino-Client-Capabilities: SESSION_AUTHORIZATION";
/// Timeout for canceling a query.
const CANCEL: Duration = Duration::from_secs(2);

fn request(who: &[&str], deadline: Instant, arguments: &[&str]) -> Result<Value> {
    let left = deadline.saturating_duration_since(Instant::now());
    ensure!(!left.is_zero(), "the time is over");
    let seconds = format!("{:.1}", left.as_secs_f64().clamp(0.1, 60.0));
    let done = Command::new("curl").args(["-sS", "-f", "-m", &seconds]).args(who).args(arguments).output()?;
    ensure!(done.status.success(), "{}", String::from_utf8_lossy(&done.stderr));
    serde_json::from_slice(&done.stdout).context("parsing Trino's response")
}
