//! The clients that run beside the steps: two that insert and read, and with a login, three that must be denied.

use std::collections::BTreeMap;
use std::io::{BufRead as _, BufReader, Write as _};
use std::process::{Child, ChildStdin, ChildStdout, Stdio};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};
use real_clients::node_packages::Presto;
use real_clients::place;
use starburst_tests::real::load::Driver;

use super::super::login::secured::password;
use super::rows::{Rows, TABLES};
use super::setup::{Deployment, GUEST, STRANGER, Setup, WRITER};

/// The pause after each statement. The nodes need most of the processor time.
const PAUSE: Duration = Duration::from_secs(2);
/// More rounds than fit into the test's time.
const ROUNDS: u32 = 5_000;

#[derive(Default)]
struct Record {
    tables: BTreeMap<&'static str, Rows>,
    reads: u64,
    denials: u64,
    failures: Vec<String>,
    wrong_results: Vec<String>,
    /// For each writer, the start of its last round without a failure. Together, these rounds read all tables.
    good_rounds: [Option<Instant>; 2],
    may_guest_read: bool,
}

#[derive(Clone, Default)]
struct Shared(Arc<Mutex<Record>>);

impl Shared {
    fn lock(&self) -> MutexGuard<'_, Record> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Dropping it kills the clients, which ends their threads.
pub struct Clients {
    record: Shared,
    processes: Vec<Child>,
}

impl Clients {
    pub fn start(deployment: &Deployment) -> Result<Self> {
        let mut clients = Self { record: Shared::default(), processes: Vec::new() };
        let drivers = match deployment.setup {
            Setup::Prestodb => [Driver::PrestoPython, Driver::Presto(Presto::Pinned)],
            _ => [Driver::Python, Driver::Jdbc],
        };
        let has_login = deployment.setup == Setup::Login;
        for (number, driver) in drivers.into_iter().enumerate() {
            let login = has_login.then(|| (WRITER, password(WRITER)));
            clients.add(deployment, driver, login, move |session| session.insert_and_read(number))?;
        }
        if has_login {
            for (user, secret) in [(STRANGER, password(STRANGER)), (GUEST, password(GUEST)), (WRITER, "wrong".into())] {
                clients
                    .add(deployment, Driver::Python, Some((user, secret)), move |session| session.be_denied(user))?;
            }
        }
        Ok(clients)
    }

    /// Starts a client, and a thread that repeats `round` with it.
    fn add(
        &mut self,
        deployment: &Deployment,
        driver: Driver,
        login: Option<(&str, String)>,
        round: impl Fn(&mut Session) -> Result<()> + Send + 'static,
    ) -> Result<()> {
        let folder = place::workspace().join("tests/client_suite/clusters_of_real_nodes/soak");
        let programs = ["run_statements.py", "RunStatements.java"].map(|name| folder.join(name));
        let authority = login.is_some().then(|| deployment.base.join("authority.pem"));
        let mut command = driver.command(programs, &deployment.url, authority.as_deref())?;
        command.arg(login.as_ref().map_or("test", |(user, _)| user));
        command.envs(login.map(|(_, password)| ("PASSWORD", password)));
        let mut process = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?;
        let (input, output) = process.stdin.take().zip(process.stdout.take()).context("two pipes")?;
        self.processes.push(process);
        let mut session = Session { driver, input, output: BufReader::new(output), record: self.record.clone() };
        std::thread::spawn(move || {
            if let Err(error) = (0..ROUNDS).try_for_each(|_| round(&mut session)) {
                session.record.lock().wrong_results.push(format!("the client {driver:?} has ended: {error:#}"));
            }
        });
        Ok(())
    }

    /// Returns whether both writers have had a round without a failure that started after this time.
    pub fn have_worked_since(&self, time: Instant) -> bool {
        self.record.lock().good_rounds.iter().all(|start| *start > Some(time))
    }

    pub fn let_guest_read(&self, may_read: bool) {
        self.record.lock().may_guest_read = may_read;
    }

    /// Returns the errors of the writers' queries since the last call.
    pub fn take_failures(&self) -> Vec<String> {
        std::mem::take(&mut self.record.lock().failures)
    }

    /// Returns the wrong reads, and the reads of users without access, since the last call.
    pub fn take_wrong_results(&self) -> Vec<String> {
        std::mem::take(&mut self.record.lock().wrong_results)
    }

    pub fn summary(&self) -> String {
        let record = self.record.lock();
        let rows: usize = record.tables.values().map(|rows| rows.committed.len()).sum();
        format!("{rows} rows committed, {} reads checked, {} queries denied", record.reads, record.denials)
    }
}

impl Drop for Clients {
    fn drop(&mut self) {
        for process in &mut self.processes {
            let _ = process.kill().and_then(|()| process.wait());
        }
    }
}

/// A client process. It runs each line of its input, and prints `rows` with the first column, or `error` with the time and
/// the message.
struct Session {
    driver: Driver,
    input: ChildStdin,
    output: BufReader<ChildStdout>,
    record: Shared,
}

impl Session {
    /// The inner error is the statement's.
    fn run(&mut self, sql: &str) -> Result<Result<Vec<u64>, String>> {
        writeln!(self.input, "{sql}")?;
        let mut line = String::new();
        self.output.read_line(&mut line)?;
        match line.trim_end().split_at_checked(4) {
            Some(("rows", numbers)) => Ok(Ok(numbers.split_whitespace().map(str::parse).collect::<Result<_, _>>()?)),
            _ if line.starts_with("error") => Ok(Err(format!("{:?}: {sql}: {:.400}", self.driver, line.trim_end()))),
            _ => bail!("it printed {line:?}"),
        }
    }

    /// Inserts into the writer's own tables, and reads the other writer's.
    fn insert_and_read(&mut self, writer: usize) -> Result<()> {
        let (started, mut is_good) = (Instant::now(), true);
        for (own, other) in TABLES[writer].into_iter().zip(TABLES[1 - writer]) {
            for (statement, table) in [(Self::insert as fn(&mut Self, _) -> _, own), (Self::read, other)] {
                if let Err(failure) = statement(self, table)? {
                    self.record.lock().failures.push(failure);
                    is_good = false;
                }
                std::thread::sleep(PAUSE);
            }
        }
        if is_good {
            self.record.lock().good_rounds[writer] = Some(started);
        }
        Ok(())
    }

    fn insert(&mut self, table: &'static str) -> Result<Result<(), String>> {
        let number = self.with_rows(table, |rows| {
            rows.sent += 1;
            rows.sent
        });
        let outcome = self.run(&format!("INSERT INTO {table} VALUES {number}"))?;
        Ok(outcome.map(|_| self.with_rows(table, |rows| rows.committed.extend([number]))))
    }

    fn read(&mut self, table: &'static str) -> Result<Result<(), String>> {
        let committed = self.with_rows(table, |rows| rows.committed.clone());
        Ok(self.run(&format!("SELECT n FROM {table}"))?.map(|read| {
            let mistakes = self.with_rows(table, |rows| rows.mistakes(&committed, &read));
            // Hive shows the file of an insert that may still be rolled back.
            if table.ends_with("iceberg") {
                self.with_rows(table, |rows| rows.committed.extend(read));
            }
            let mut record = self.record.lock();
            record.reads += 1;
            record.wrong_results.extend(mistakes.map(|text| format!("a wrong read of {table}: {text}")));
        }))
    }

    fn with_rows<T>(&self, table: &'static str, work: impl FnOnce(&mut Rows) -> T) -> T {
        work(self.record.lock().tables.entry(table).or_default())
    }

    fn be_denied(&mut self, user: &str) -> Result<()> {
        let may_read = |record: &Shared| user == GUEST && record.lock().may_guest_read;
        if !may_read(&self.record) {
            match self.run(&format!("SELECT n FROM {}", TABLES[0][0]))? {
                Ok(_) if may_read(&self.record) => {}
                Ok(_) => self.record.lock().wrong_results.push(format!("{user} was let in")),
                Err(_) => self.record.lock().denials += 1,
            }
        }
        std::thread::sleep(2 * PAUSE);
        Ok(())
    }
}
