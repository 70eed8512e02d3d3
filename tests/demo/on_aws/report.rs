//! The report of a run in Markdown, which the caller can attach to a public issue.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use regex::Regex;

use super::assumptions::{ASSUMPTIONS, Answer};

/// Maximum number of characters kept from an AWS or client message.
const LONGEST: usize = 600;

/// The results of a run.
pub struct Report {
    region: String,
    /// By the name of the assumption.
    pub answers: BTreeMap<&'static str, Answer>,
    /// The error that stopped the run early.
    pub failure: Option<String>,
    /// Number of resources that could not be deleted.
    pub left: usize,
}

impl Report {
    pub fn new(region: &str) -> Self {
        Self { region: region.to_owned(), answers: BTreeMap::new(), failure: None, left: 0 }
    }

    /// Returns whether every assumption was tried and holds.
    pub fn all_hold(&self) -> bool {
        ASSUMPTIONS.iter().all(|one| self.answers.get(one.name).is_some_and(|answer| answer.holds == Some(true)))
    }

    /// Renders the report. `run` is the random ID in the run's resource names.
    pub fn text(&self, run: &str) -> String {
        let shown = |text: &str| anonymous(text).replace(run, "RUN");
        let place =
            if std::env::var_os("AWS_ENDPOINT_URL").is_some() { "the endpoint in AWS_ENDPOINT_URL" } else { "AWS" };
        let story =
            self.failure.as_deref().map_or("succeeded".to_owned(), |why| format!("failed: {}", shown(cause(why))));
        let mut text = format!(
            "# Version {} on {place}, region {}\n\nThe cluster lifecycle {story}\n\nResources left in the account: {}\n\n\
             | assumption | result | what breaks otherwise |\n| --- | --- | --- |\n",
            env!("CARGO_PKG_VERSION"),
            self.region,
            self.left
        );
        for one in &ASSUMPTIONS {
            let answer =
                self.answers.get(one.name).map_or("not tested".to_owned(), |answer| shown(&answer.to_string()));
            text.push_str(&format!("| {} | {answer} | {} |\n", one.claim, one.otherwise));
        }
        text
    }
}

/// Returns a client's output starting at the provider's error. Earlier output contains input values and local paths.
fn cause(failure: &str) -> &str {
    static CODE: LazyLock<Regex> = LazyLock::new(|| Regex::new(r"\bSB\d{4}\b").expect("a pattern"));
    let from_error = failure.to_ascii_lowercase().find("error:").map_or(failure, |at| &failure[at..]);
    CODE.find(from_error).map_or(failure.lines().next().unwrap_or_default(), |code| &from_error[code.start()..])
}

/// Shortens a message to one line and redacts anything that identifies an account, person, resource or key.
fn anonymous(text: &str) -> String {
    static NAMES: LazyLock<Regex> = LazyLock::new(|| {
        let patterns = [
            r"arn:\S+",
            r"\S+://\S+",
            r"\S+@\S+",
            r"\B/[^\s`]+",
            r"\b[a-z]+-[0-9a-f]{8,17}\b",
            r"\b\d{1,3}(\.\d{1,3}){3}\b",
            r"\d{12}",
            r"\bA[A-Z0-9]{19,}\b",
            // Keys, tokens, request ids and encoded messages.
            r"[A-Za-z0-9+/=_-]{32,}",
        ];
        Regex::new(&patterns.join("|")).expect("a pattern")
    });
    let line = NAMES.replace_all(text, "(hidden)").split_whitespace().collect::<Vec<_>>().join(" ");
    line.replace(['|', '<', '['], " ").chars().take(LONGEST).collect()
}

#[cfg(test)]
mod tests {
    use super::{anonymous, cause};

    #[test]
    fn nothing_of_an_account_stays_in_a_message_of_aws() {
        let message = "User: arn:aws:sts::210987654321:assumed-role/Admin/ada@corp.example is not authorized in account \
                       210987654321 for subnet-0a0a0a0a0a0a0a0a0 at 10.0.0.5 with ASIAABCDEFGHIJKLMNOP\n| in /home/ada/x, Encoded: \
                       q2x-Zk8_q2x-Zk8_q2x-Zk8_q2x-Zk8_q2x";
        let shown = "User: (hidden) is not authorized in account (hidden) for (hidden) at (hidden) with (hidden)   in (hidden) \
                     Encoded: (hidden)";
        assert_eq!(anonymous(message), shown);
    }

    #[test]
    fn cause_starts_at_the_provider_error() {
        assert_eq!(cause("`pulumi up` ended\nwarning: SB1191: a\nerror: SB4001: no capacity"), "SB4001: no capacity");
        assert_eq!(cause("interrupted\nmore"), "interrupted");
    }
}
