//! What the demo prints: numbered steps, the client's own lines indented, a summary. Colours on a terminal only.

use std::io::IsTerminal;
use std::time::{Duration, Instant};

use crate::output::say;

/// The demo's screen.
pub struct Screen {
    colour: bool,
    started: Instant,
    step: usize,
    done: Vec<(String, String, Duration)>,
}

impl Screen {
    /// Returns an empty screen; the clock starts.
    pub fn new() -> Self {
        let colour = std::io::stdout().is_terminal() && std::env::var_os("NO_COLOR").is_none();
        Self { colour, started: Instant::now(), step: 0, done: Vec::new() }
    }

    /// Begins a step; the command is what a user would type.
    pub fn step(&mut self, title: &str, command: &str) {
        self.step += 1;
        say(format!("\n{}", self.paint("1", &format!("{}. {title}", self.step))));
        if !command.is_empty() {
            say(format!("   {}", self.paint("36", &format!("$ {command}"))));
        }
    }

    /// One line of the client.
    pub fn line(&self, text: &str) {
        if !text.trim().is_empty() {
            say(format!("   {} {text}", self.paint("2", "│")));
        }
    }

    /// What was found to be so.
    pub fn found(&mut self, what: &str, fact: &str, took: Duration) {
        say(format!("   {} {fact}", self.paint("32", "✓")));
        self.done.push((what.to_owned(), fact.to_owned(), took));
    }

    /// What a trial came to.
    pub fn tried(&mut self, what: &str, is_good: bool, answer: &str, took: Duration) {
        let mark = if is_good { self.paint("32", "✓") } else { self.paint("31", "✗") };
        say(format!("   {mark} {what}: {answer}"));
        self.done.push((what.to_owned(), answer.to_owned(), took));
    }

    /// What this world leaves out, and why.
    pub fn left_out(&mut self, what: &str, why: &str) {
        say(format!("   {} left out: {what}: {why}", self.paint("33", "–")));
        self.done.push((what.to_owned(), format!("left out: {why}"), Duration::ZERO));
    }

    /// The table at the end.
    pub fn summary(&self, headline: &str) {
        say(format!("\n{}", self.paint("1", headline)));
        let width = self.done.iter().map(|(what, ..)| what.chars().count()).max().unwrap_or(0);
        for (what, fact, took) in &self.done {
            let seconds = if took.is_zero() { "      –".to_owned() } else { format!("{:5.1} s", took.as_secs_f64()) };
            say(format!("  {what:<width$}  {seconds}  {fact}"));
        }
        say(format!("  {:<width$}  {:5.1} s", "all", self.started.elapsed().as_secs_f64()));
    }

    fn paint(&self, code: &str, text: &str) -> String {
        if self.colour { format!("\u{1b}[{code}m{text}\u{1b}[0m") } else { text.to_owned() }
    }
}
