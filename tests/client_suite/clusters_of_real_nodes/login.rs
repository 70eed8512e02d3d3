//! A cluster with a name, TLS, a login, grants and a query log: what its users may do, what changes while Trino runs, and
//! what stays after a fault.

mod changes;
mod clients;
mod cost;
mod faults;
mod grants;
mod leaving;
mod login_server;
mod neighbours;
mod records;
mod secured;

use anyhow::{Result, ensure};
use real_clients::pulumi::{PREVIEW, UP};
use real_clients::{browser, node, node_packages};

use self::login_server::LoginServer;
use self::secured::{Secured, Source};
use super::cache_mode::Mode;

/// Two coordinators, a worker and a browser.
const MEMORY: u64 = 10;

type Step = (&'static str, fn(&mut Secured) -> Result<()>);

/// Runs all steps, also after one has failed: a cluster takes minutes to boot.
fn run(secured: &mut Secured, steps: &[Step]) -> Result<()> {
    let mut failed = Vec::new();
    for (name, step) in steps {
        let result = step(secured);
        secured.cluster.say(&format!(
            "{name}: {}",
            result.as_ref().map_or_else(|error| format!("FAILED: {error:#}"), |()| "ok".into())
        ));
        failed.extend(result.err().map(|_| *name));
    }
    ensure!(failed.is_empty(), "{failed:?}\n{}", secured.cluster.world.logs());
    Ok(())
}

fn on(name: &str, release: u32, prepare: impl FnOnce(&mut Secured) -> Result<()>) -> Result<()> {
    let needs = || {
        if release > 476 {
            node_packages::release(release)?;
        }
        node_packages::jdbc_driver()?;
        node::modules()?;
        browser::find()?;
        starburst_tests::real::image::add_iptables()
    };
    super::in_a_long_world_with(&format!("login::{name}"), MEMORY, needs, |base| {
        let mut secured = Secured::new(base, release, 2, Mode::Embedded)?;
        secured.measure_load();
        prepare(&mut secured)?;
        secured.write()?;
        secured.preview = secured.cluster.command(PREVIEW, &mut |_| {})?.text();
        secured.cluster.act(UP)?;
        secured.resolve_name()?;
        let steps: [Step; 12] = [
            ("nothing goes around the login", clients::nothing_goes_around),
            // Trino restarts for a login server that comes late, and forgets its tables in memory.
            ("Trino's own clients", clients::log_in),
            ("the preview and Trino agree", grants::agree_with_preview),
            ("what no grant allows", grants::all_else_is_denied),
            ("a change under queries", changes::of_program),
            ("rotations under queries", changes::of_secrets),
            ("wrong certificates", faults::of_certificates),
            ("a file of rules", faults::of_rules),
            ("the query log", records::of_queries),
            ("metrics", records::of_metrics),
            ("a drain and a failover", leaving::drain_and_fail_over),
            ("no password is shown", records::show_no_password),
        ];
        run(&mut secured, &steps)?;
        records::outlive_the_stack(&secured)
    })
}

/// The login server is down while the cluster boots.
#[test]
fn on_476_with_a_certificate_in_a_secret() -> Result<()> {
    on("on_476_with_a_certificate_in_a_secret", 476, |_| Ok(()))
}

/// The plugins for passwords and for the query log are those of 476: see [`node_packages::release`].
#[test]
fn on_483_with_acm_and_tls_between_nodes() -> Result<()> {
    on("on_483_with_acm_and_tls_between_nodes", 483, |secured| {
        secured.source = Source::Acm;
        secured.new_certificate()?;
        secured.presto["internalTls"] = true.into();
        secured.login_server = Some(LoginServer::start(secured, secured::CLIENT_SECRET)?);
        Ok(())
    })
}
