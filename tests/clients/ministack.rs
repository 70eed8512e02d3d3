//! Runs MiniStack, a third-party AWS emulator, on a free loopback port.

use std::fs::{self, File};
use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};
use tempfile::TempDir;

use super::port::ReservedPort;
use super::progress::Progress;
use super::python::Environment;

/// Startup takes a second on an idle machine, and several times longer during a build.
const START_LIMIT: Duration = Duration::from_secs(600);
/// Log file in the server's temporary folder. An unread pipe would block the server.
const LOG: &str = "ministack.log";
/// MiniStack treats a 12-digit access key ID as the root user of that account.
const ACCOUNT: &str = "123456789012";
const REGION: &str = "us-east-1";

/// A running MiniStack, killed on drop.
#[derive(Debug)]
pub struct MiniStack {
    process: Child,
    address: SocketAddr,
    folder: TempDir,
}

impl MiniStack {
    /// Starts the server and waits until it is healthy.
    ///
    /// Callers are authenticated and policies and capabilities are enforced (`AUTH=true`), as AWS does.
    pub fn start() -> Result<Self> {
        let python = Environment::Clients.bin()?.join("python");
        let folder = TempDir::with_prefix("ministack-").context("creating a temporary folder")?;
        let reserved = ReservedPort::new()?;
        let address = reserved.address;
        let mut command = Command::new(python);
        command
            .args(["-m", "ministack"])
            .current_dir(folder.path())
            .env("GATEWAY_PORT", address.port().to_string())
            .env("BIND_HOST", "127.0.0.1")
            .env("MINISTACK_HOST", "127.0.0.1")
            .env("AUTH", "true")
            .env("HOME", folder.path())
            .env("TMPDIR", folder.path())
            .env_remove("PERSIST_STATE");
        for name in ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN", "AWS_PROFILE"] {
            command.env_remove(name);
        }
        let log = File::create(folder.path().join(LOG)).context("creating the MiniStack log")?;
        command.stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log);
        let _progress = Progress::start("starting MiniStack");
        let process = command.spawn().context("starting MiniStack")?;
        let mut ministack = Self { process, address, folder };
        ministack.wait_until_ready()?;
        Ok(ministack)
    }

    /// `http://127.0.0.1:<port>`, for every service.
    pub fn endpoint(&self) -> String {
        format!("http://{}", self.address)
    }

    /// Returns the region of [`MiniStack::env`].
    pub fn region(&self) -> &'static str {
        REGION
    }

    /// Returns the process id of the server.
    pub fn pid(&self) -> u32 {
        self.process.id()
    }

    /// Endpoint, region and the root user's credentials, as the AWS SDK reads them from its environment.
    pub fn env(&self) -> Vec<(String, String)> {
        [
            ("AWS_ENDPOINT_URL", self.endpoint()),
            ("AWS_REGION", REGION.to_owned()),
            ("AWS_ACCESS_KEY_ID", ACCOUNT.to_owned()),
            ("AWS_SECRET_ACCESS_KEY", "not-a-secret".to_owned()),
        ]
        .map(|(name, value)| (name.to_owned(), value))
        .to_vec()
    }

    /// Returns what it printed so far, for messages.
    pub fn log(&self) -> String {
        fs::read(self.folder.path().join(LOG))
            .map(|bytes| String::from_utf8_lossy(&bytes).into_owned())
            .unwrap_or_default()
    }

    /// Deletes all resources.
    pub fn reset(&self) -> Result<()> {
        let response = self.post("/_ministack/reset").context("resetting MiniStack")?;
        if response.starts_with("HTTP/1.1 200") { Ok(()) } else { bail!("MiniStack does not reset: {response}") }
    }

    fn wait_until_ready(&mut self) -> Result<()> {
        let deadline = Instant::now() + START_LIMIT;
        loop {
            if self.get("/_ministack/health").is_ok_and(|response| response.starts_with("HTTP/1.1 200")) {
                return Ok(());
            }
            if let Some(status) = self.process.try_wait().context("checking the MiniStack process")? {
                bail!("MiniStack ended with {status} while it started:\n{}", self.log());
            }
            if Instant::now() > deadline {
                bail!("MiniStack does not answer on {} after {START_LIMIT:?}:\n{}", self.address, self.log());
            }
            std::thread::sleep(Duration::from_millis(50));
        }
    }

    fn get(&self, path: &str) -> Result<String> {
        self.request("GET", path)
    }

    fn post(&self, path: &str) -> Result<String> {
        self.request("POST", path)
    }

    fn request(&self, method: &str, path: &str) -> Result<String> {
        let mut connection = TcpStream::connect_timeout(&self.address, Duration::from_secs(2))?;
        connection.set_read_timeout(Some(Duration::from_secs(10)))?;
        write!(
            connection,
            "{method} {path} HTTP/1.1\r\nHost: {}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n",
            self.address
        )?;
        let mut response = Vec::new();
        connection.read_to_end(&mut response)?;
        Ok(String::from_utf8_lossy(&response).into_owned())
    }
}

impl Drop for MiniStack {
    fn drop(&mut self) {
        // Ignore errors: the server may have exited already.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn responds_and_stops_on_drop() -> Result<()> {
        let ministack = MiniStack::start()?;
        let address = ministack.address;
        ministack.reset()?;
        drop(ministack);
        assert!(TcpStream::connect_timeout(&address, Duration::from_secs(2)).is_err());
        Ok(())
    }
}
