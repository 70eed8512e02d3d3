//! Runs external programs with a timeout, captures their output and interrupts them on request.

use std::fmt;
use std::io::{BufRead, BufReader, Read};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};

/// Time between interrupting a timed-out program and killing it.
const GRACE: Duration = Duration::from_secs(15);
/// Time to wait for remaining output after a program exits. A grandchild may keep the pipes open.
const REST: Duration = Duration::from_secs(2);
const TICK: Duration = Duration::from_millis(50);
/// Polling interval once a program has closed its output. Short, because benchmarks include this time.
const EXIT_TICK: Duration = Duration::from_millis(1);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stream {
    Stdout,
    Stderr,
}

/// One line that the program printed, without its line end.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Line {
    pub stream: Stream,
    pub text: String,
}

/// The result of a program that has exited.
#[derive(Debug, Clone)]
pub struct Run {
    /// The program and its arguments, for messages.
    pub command: String,
    pub status: ExitStatus,
    pub stdout: String,
    pub stderr: String,
    pub elapsed: Duration,
}

impl Run {
    /// Returns the same run if its status is 0; otherwise an error with everything that it printed.
    pub fn success(self) -> Result<Self> {
        if self.status.success() { Ok(self) } else { bail!("{self}") }
    }

    /// Returns the same run if its status is not 0; otherwise an error with everything that it printed.
    pub fn failure(self) -> Result<Self> {
        if self.status.success() { bail!("expected a failure: {self}") } else { Ok(self) }
    }

    /// Returns standard output and standard error, one after the other.
    pub fn text(&self) -> String {
        format!("{}{}", self.stdout, self.stderr)
    }

    /// Like [`Self::text`], without the line breaks and indentation that a client adds.
    pub fn unwrapped(&self) -> String {
        Vec::from_iter(self.text().split_whitespace()).join(" ")
    }
}

impl fmt::Display for Run {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { command, status, stdout, stderr, elapsed } = self;
        write!(f, "`{command}` ended with {status} after {:.1} s\n{stdout}{stderr}", elapsed.as_secs_f64())
    }
}

/// A running program, killed on drop.
#[derive(Debug)]
pub struct Running {
    command: String,
    child: Child,
    lines: Receiver<Line>,
    open: bool,
    stdout: String,
    stderr: String,
    started: Instant,
    limit: Duration,
}

/// Runs the program to completion, with `limit` as the timeout.
pub fn run(command: &mut Command, limit: Duration) -> Result<Run> {
    Running::spawn(command, limit)?.wait(&mut |_| ())
}

impl Running {
    /// Starts the program without standard input; `limit` counts from now.
    pub fn spawn(command: &mut Command, limit: Duration) -> Result<Self> {
        let text = describe(command);
        let mut child = command
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .with_context(|| format!("starting `{text}`"))?;
        let (sender, lines) = mpsc::channel();
        if let Some(pipe) = child.stdout.take() {
            forward(pipe, Stream::Stdout, sender.clone());
        }
        if let Some(pipe) = child.stderr.take() {
            forward(pipe, Stream::Stderr, sender);
        }
        Ok(Self {
            command: text,
            child,
            lines,
            open: true,
            stdout: String::new(),
            stderr: String::new(),
            started: Instant::now(),
            limit,
        })
    }

    /// Returns the process id.
    pub fn pid(&self) -> u32 {
        self.child.id()
    }

    /// Sends SIGINT to this process only, as Ctrl-C does if its children are in separate process groups.
    pub fn interrupt(&self) -> Result<()> {
        let status =
            Command::new("kill").args(["-INT", &self.pid().to_string()]).status().context("starting `kill`")?;
        if status.success() { Ok(()) } else { bail!("`{}` could not be interrupted: {status}", self.command) }
    }

    /// Reads until a line contains `needle`. Fails if the program exits or `limit` elapses first.
    pub fn until(&mut self, needle: &str, limit: Duration) -> Result<Line> {
        let deadline = Instant::now() + limit;
        while Instant::now() < deadline {
            match self.next(TICK) {
                Some(line) if line.text.contains(needle) => return Ok(line),
                Some(_) => {}
                None if self.open => {}
                None => break,
            }
        }
        bail!("`{}` did not print {needle:?} within {limit:?}:\n{}{}", self.command, self.stdout, self.stderr)
    }

    /// Waits for the program to exit, passing each new line to `each`.
    ///
    /// On timeout the program is interrupted, then killed, and the error contains its output.
    pub fn wait(self, each: &mut dyn FnMut(&Line)) -> Result<Run> {
        self.wait_unless(&|| false, each)
    }

    /// Like [`Self::wait`], but also times out once `is_stopped` returns true.
    pub fn wait_unless(mut self, is_stopped: &dyn Fn() -> bool, each: &mut dyn FnMut(&Line)) -> Result<Run> {
        let mut interrupted = None;
        loop {
            if let Some(line) = self.next(TICK) {
                each(&line);
                continue;
            }
            if let Some(status) = self.child.try_wait().context("waiting for a program")? {
                let until = Instant::now() + REST;
                while self.open && Instant::now() < until {
                    if let Some(line) = self.next(TICK) {
                        each(&line);
                    }
                }
                return self.end(status, interrupted.is_some());
            }
            if !self.open {
                std::thread::sleep(EXIT_TICK);
            }
            match interrupted {
                None if self.started.elapsed() > self.limit || is_stopped() => {
                    // A failed interrupt is harmless: the program is killed after the grace period.
                    let _ = self.interrupt();
                    interrupted = Some(Instant::now());
                }
                Some(since) if since.elapsed() > GRACE => self.child.kill().context("killing a program")?,
                _ => {}
            }
        }
    }

    fn next(&mut self, limit: Duration) -> Option<Line> {
        match self.lines.recv_timeout(limit) {
            Ok(line) => {
                let kept = match line.stream {
                    Stream::Stdout => &mut self.stdout,
                    Stream::Stderr => &mut self.stderr,
                };
                kept.push_str(&line.text);
                kept.push('\n');
                Some(line)
            }
            Err(RecvTimeoutError::Timeout) => None,
            Err(RecvTimeoutError::Disconnected) => {
                self.open = false;
                None
            }
        }
    }

    fn end(mut self, status: ExitStatus, out_of_time: bool) -> Result<Run> {
        let run = Run {
            command: std::mem::take(&mut self.command),
            status,
            stdout: std::mem::take(&mut self.stdout),
            stderr: std::mem::take(&mut self.stderr),
            elapsed: self.started.elapsed(),
        };
        if out_of_time {
            bail!("not done within {:?}: {run}", self.limit);
        }
        Ok(run)
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        // Ignore errors: the program may have exited already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

fn forward(pipe: impl Read + Send + 'static, stream: Stream, sender: Sender<Line>) {
    std::thread::spawn(move || {
        let mut reader = BufReader::new(pipe);
        let mut bytes = Vec::new();
        while reader.read_until(b'\n', &mut bytes).is_ok_and(|read| read > 0) {
            let text = String::from_utf8_lossy(&bytes).trim_end_matches(['\r', '\n']).to_owned();
            bytes.clear();
            if sender.send(Line { stream, text }).is_err() {
                return;
            }
        }
    });
}

fn describe(command: &Command) -> String {
    std::iter::once(command.get_program())
        .chain(command.get_args())
        .map(|part| part.to_string_lossy())
        .collect::<Vec<_>>()
        .join(" ")
}

/// Points a CLI command at a simulated AWS endpoint with dummy credentials. Disables this machine's AWS settings and
/// the instance metadata service.
pub fn use_endpoint(command: &mut Command, endpoint: &str) {
    command.env("AWS_ENDPOINT_URL", endpoint);
    command.env("AWS_ACCESS_KEY_ID", "AKIAMODELOFAWS000001").env("AWS_SECRET_ACCESS_KEY", "a-key-for-the-model");
    command.env("AWS_CONFIG_FILE", "/dev/null").env("AWS_EC2_METADATA_DISABLED", "true");
    for name in ["AWS_PROFILE", "AWS_REGION", "AWS_DEFAULT_REGION", "AWS_SESSION_TOKEN"] {
        command.env_remove(name);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LONG: Duration = Duration::from_secs(20);

    fn shell(script: &str) -> Command {
        let mut command = Command::new("sh");
        command.args(["-c", script]);
        command
    }

    #[test]
    fn output_and_status_are_kept_apart() -> Result<()> {
        let run = run(&mut shell("echo out; echo err >&2; exit 3"), LONG)?;
        assert_eq!((run.stdout.as_str(), run.stderr.as_str()), ("out\n", "err\n"));
        assert_eq!(run.status.code(), Some(3));
        assert!(run.clone().failure().is_ok() && run.success().is_err());
        Ok(())
    }

    #[test]
    fn timeout_error_includes_the_output() {
        let error = run(&mut shell("echo begun; exec sleep 60"), Duration::from_millis(200)).unwrap_err();
        assert!(error.to_string().contains("begun"), "{error}");
    }

    #[test]
    fn a_program_can_be_interrupted_after_a_certain_line() -> Result<()> {
        // A shell cannot trap a signal that was ignored when it started, as it is in some background jobs.
        let mut command = Command::new("env");
        let script = "trap 'echo stopped; exit 7' INT; echo ready; while :; do sleep 0.05; done";
        command.args(["--default-signal=INT", "sh", "-c", script]);
        let mut running = Running::spawn(&mut command, LONG)?;
        running.until("ready", LONG)?;
        running.interrupt()?;
        let run = running.wait(&mut |_| ())?;
        assert_eq!((run.status.code(), run.stdout.as_str()), (Some(7), "ready\nstopped\n"));
        Ok(())
    }
}
