//! The command that reaches a cluster from this machine, and runs a statement there. Changes nothing in AWS.
//!
//! Map: `ways` tries the network and Session Manager · `tunnel` is the session · `trino` speaks the client protocol ·
//! `login` has password and token · `table` prints the result.

mod login;
mod table;
mod text;
mod trino;
mod tunnel;
mod ways;

use std::path::PathBuf;
use std::process::ExitCode;

use clap::{Args, ValueEnum};
use starburst_core::cluster;
use starburst_core::failure::Client;
use starburst_core::ports::{Progress, ProgressSink};
use starburst_core::stack::arn;

use self::login::{Login, PASSWORD};
use self::trino::{MOST_ROWS, Trino};
use self::tunnel::Tunnel;
use super::place::Place;
use super::watch::{INTERRUPTED, Never};
use crate::environment::Environment as _;
use crate::runtime::signals;
use crate::system_environment::SystemEnvironment;

/// Which cluster to reach, and what to ask it.
#[derive(Debug, Args)]
pub struct Connect {
    /// Name or ARN of the stack.
    stack: String,
    /// One SQL statement to run. Without it, the command prints the URL of the cluster.
    statement: Option<String>,
    #[command(flatten)]
    place: Place,
    /// Try only this way; by default the network first, then Session Manager.
    #[arg(long, value_name = "WAY")]
    via: Option<Way>,
    /// Local port for Session Manager; by default a free one.
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..))]
    port: Option<u16>,
    /// User name for Trino; by default the one on this machine.
    #[arg(long)]
    user: Option<String>,
    /// PEM file with the authority of the cluster's certificate; by default this machine's authorities.
    #[arg(long, value_name = "FILE")]
    ca_file: Option<PathBuf>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Way {
    Network,
    SessionManager,
}

/// Returns the end of the help text.
pub fn after_help(program: &str) -> String {
    format!(
        "Session Manager needs the AWS command line and its Session Manager plugin. Without a statement, the session \
         stays open until you press Ctrl-C. A result shows at most {MOST_ROWS} rows.\n\n\
         For a login by password, set {PASSWORD}. Without it, a cluster with OpenID Connect prints a page to log in at.\n\n\
         Exit status: 0 on success; 1 if the cluster cannot be reached or the statement fails; 130 if interrupted.\n\n\
         Examples:\n  \
         {program} connect analytics-dev --region eu-central-1\n  \
         {program} connect analytics-dev 'SELECT name FROM bench.tiny.region'"
    )
}

/// Carries the command out. Messages are spelled for this client.
pub fn run(connect: &Connect, client: Client) -> ExitCode {
    super::block_on(async {
        until_interrupted(connect, client).await.unwrap_or_else(|why| {
            eprintln!("{why}");
            ExitCode::FAILURE
        })
    })
}

/// What has to be ended, however the command ends.
#[derive(Default)]
struct Open {
    tunnel: Option<Tunnel>,
    trino: Option<Trino>,
}

async fn until_interrupted(connect: &Connect, client: Client) -> Result<ExitCode, String> {
    let (interrupted, hung_up) = (signals::interrupted_or_ended()?, signals::hung_up()?);
    let mut open = Open::default();
    let ended = tokio::select! {
        ended = reach_and_ask(connect, client, &mut open) => ended.map(|()| ExitCode::SUCCESS),
        () = interrupted => Ok(ExitCode::from(INTERRUPTED)),
        () = hung_up => Ok(ExitCode::from(INTERRUPTED)),
    };
    if let Some(trino) = open.trino {
        trino.cancel().await;
    }
    if let Some(tunnel) = open.tunnel {
        tunnel.close().await;
    }
    ended
}

async fn reach_and_ask(connect: &Connect, client: Client, open: &mut Open) -> Result<(), String> {
    let settings = connect.place.settings(arn::parse(&connect.stack).map(|arn| arn.region));
    let connection = SystemEnvironment::here().connect(&settings).await.map_err(|failure| failure.render(client))?;
    let ports = connection.ports(&Never, &Silent);
    let entrance = cluster::entrance(ports, &connect.stack).await.map_err(|failure| failure.render(client))?;
    let search = ways::Search { connect, entrance: &entrance, region: &ports.identity.region(), client };
    let trino = open.trino.insert(search.reach(&mut open.tunnel).await?);
    if let Some(statement) = &connect.statement {
        // A password never goes over HTTP.
        let password = std::env::var(PASSWORD).ok().filter(|password| !password.is_empty() && trino.is_encrypted());
        let answer = trino.run(Login::new(user(connect), password.as_deref())?, statement).await?;
        super::print(&table::of(&answer));
        return Ok(());
    }
    super::print(trino.url());
    let Some(tunnel) = &mut open.tunnel else { return Ok(()) };
    eprintln!("The session stays open until you press Ctrl-C.");
    Err(format!("the session has ended: {}", tunnel.ended().await))
}

fn user(connect: &Connect) -> String {
    let of_machine =
        || ["USER", "USERNAME"].iter().find_map(|name| std::env::var(name).ok().filter(|user| !user.is_empty()));
    connect.user.clone().or_else(of_machine).unwrap_or_else(|| "starburst".to_owned())
}

/// Reads report no progress.
struct Silent;

impl ProgressSink for Silent {
    fn report(&self, _: Progress) {}
}
