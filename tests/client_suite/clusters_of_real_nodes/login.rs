//! A cluster with a DNS name, TLS, authentication, grants and a query log: permissions, live changes and failures.

mod changes;
pub mod clients;
mod cost;
mod faults;
mod grants;
mod leaving;
pub mod login_server;
mod neighbours;
pub mod records;
pub mod secured;
mod silences;
mod teams;
mod tokens;

use anyhow::Result;
use real_clients::browser;
use real_clients::pulumi::{PREVIEW, UP};
use starburst_tests::real::program::COORDINATORS;
use starburst_tests::real::{Mode, Options, Program};

use self::login_server::LoginServer;
use self::secured::{Secured, Source};
use super::ports::{self, Setup};
use super::steps::{required_step, step};

/// Two coordinators, a worker and a browser.
const MEMORY: u64 = 10;
/// These tests wait for many changes of secrets.
const TIMERS: &[&str] = &["watch.access.READ_SECONDS=5"];

fn scan_ports(secured: &mut Secured) -> Result<()> {
    ports::match_the_manual(&secured.cluster, Setup { has_certificate: true, has_login: true })
}

fn needs() -> Result<()> {
    browser::find().map(drop)
}

fn on(release: u32, prepare: impl FnOnce(&mut Secured) -> Result<()>) -> Result<()> {
    super::on_real_nodes_with(MEMORY, needs, |base| {
        let program = Program::readme()?.release(release).mode(Mode::Embedded).with(COORDINATORS, 2);
        let secured = &mut Secured::with(base, Options { timers: TIMERS, ..Options::default() }, program)?;
        secured.measure_load();
        prepare(secured)?;
        secured.write()?;
        secured.preview = secured.cluster.command(PREVIEW, &mut |_| {})?.text();
        secured.cluster.act(UP)?;
        secured.resolve_name()?;
        step("ports", || scan_ports(secured));
        required_step("no-bypass", || clients::nothing_goes_around(secured));
        // If the identity provider comes up late, Trino restarts and loses its in-memory tables.
        required_step("clients", || clients::log_in(secured));
        step("foreign-tokens", || tokens::of_other_clients_are_refused(secured));
        required_step("grants", || grants::agree_with_preview(secured));
        required_step("denials", || grants::all_else_is_denied(secured));
        required_step("changed-program", || changes::of_program(secured));
        step("rotations", || changes::of_secrets(secured));
        step("wrong-certificates", || faults::of_certificates(secured));
        step("rules-file", || faults::of_rules(secured));
        step("query-log", || records::of_queries(secured));
        step("metrics", || records::of_metrics(secured));
        step("failover", || leaving::drain_and_fail_over(secured));
        step("no-leak", || records::show_no_password(secured));
        records::outlive_the_stack(secured)
    })
}

/// The identity provider is down while the cluster boots.
#[test(slow)]
fn on_476_with_a_certificate_in_a_secret() -> Result<()> {
    on(476, |_| Ok(()))
}

/// The plugins for passwords and for the query log are those of 476: see `node_packages::release`.
#[test(slow)]
fn on_483_with_acm_and_tls_between_nodes() -> Result<()> {
    on(483, |secured| {
        secured.source = Source::Acm;
        secured.new_certificate()?;
        secured.presto["internalTls"] = true.into();
        secured.login_server = Some(LoginServer::start(secured, secured::CLIENT_SECRET)?);
        Ok(())
    })
}

#[test(slow)]
fn domain_restriction_and_lost_record_count_work() -> Result<()> {
    super::on_real_nodes_with(MEMORY, needs, |base| {
        let mut secured = Secured::new(base, Program::readme()?.mode(Mode::Embedded))?;
        let pattern = "http-server.authentication.oauth2.user-mapping.pattern=(.*)@corp\\\\.example\n";
        secured.configure(pattern)?;
        secured.presto["authentication"]["oidc"]["additionalAudiences"] = ["bi"].into();
        secured.login_server = Some(LoginServer::start(&secured, secured::CLIENT_SECRET)?);
        secured.up()?.success()?;
        secured.resolve_name()?;
        step("one-domain", || tokens::follow_the_folder_and_the_audiences(&mut secured));
        step("full-disk", || records::on_a_full_disk(&mut secured));
        Ok(())
    })
}
