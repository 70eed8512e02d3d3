//! HTTPS with a password file: clients must log in over TLS, while workers and health checks keep using HTTP.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::json;
use starburst_tests::real::{self, Cluster, Options, Program};

/// A coordinator and a worker.
const MEMORY: u64 = 6;
const QUERY: &str = "SELECT count(*) FROM tpch.tiny.nation";
/// `alice` with the password `a-password`, as Trino's password file has it: PBKDF2 with 1,000 rounds.
const PASSWORDS: &str = "alice:1000:5b4240333032306164:3e6c289e6bd8152a92a71e79d25671d43d12bb6593399697ca746b17c00438056f94239\
                         208f4b6da75ce8ccffd85973a1e56c6a83d96315f81d054cdcb38224e\n";

#[test(slow)]
fn password_login_over_tls_passes_health_checks() -> Result<()> {
    super::on_real_nodes(MEMORY, |base| {
        let authenticator =
            "password-authenticator.name=file\nfile.password-file=/opt/starburst/presto/etc/password.db\n";
        let files = [
            ("password.db", PASSWORDS),
            ("password-authenticator.properties", authenticator),
            ("config.properties", "http-server.authentication.type=PASSWORD\n"),
        ];
        let options = Options { timers: &["decide.health.KILL_AFTER=30"], ..Options::default() };
        let cluster = Cluster::with(base, options, Program::readme()?.folder(base, "coordinator", &files)?)?;
        // Clients use the secondary address of the first slot, which is not known yet.
        let names: Vec<String> = (4..64).map(|last| format!("10.0.0.{last}")).collect();
        let made = rcgen::generate_simple_self_signed(names).context("a certificate")?;
        let pem = made.cert.pem() + &made.signing_key.serialize_pem();
        cluster.set("presto.https.certificateSecretArn", super::catalogs::secret(&cluster, "tls", &pem)?)?;
        cluster.set(
            "presto.accessControl.grants",
            serde_json::json!([{ "user": "*", "tables": "*.*.*", "allow": "write" }]),
        )?;
        cluster.act(real_clients::pulumi::UP)?;
        let url = cluster.coordinator()?;
        ensure!(url.starts_with("https://") && url.ends_with(":8443"), "the cluster's URL is {url}");
        let certificate = base.join("tls.pem");
        std::fs::write(&certificate, made.cert.pem())?;
        let certificate = certificate.display().to_string();
        let ask = |password: &str| {
            let who = format!("alice:{password}");
            real::query::query_as(&["--cacert", &certificate, "-u", &who], &url, QUERY, Duration::from_secs(120))
        };
        let rows = ask("a-password").map_err(|error| cluster.with_logs(&error))?;
        ensure!(rows == [json!([25])], "{rows:?}");
        ensure!(ask("another").is_err(), "another password is taken");
        let open = url.replace("https:", "http:").replace(":8443", ":8080");
        ensure!(
            real::query::query(&open, QUERY, Duration::from_secs(20)).is_err(),
            "a query without a password is taken"
        );
        // Wait longer than the health check does before it kills a hung service.
        let before = cluster.nodes("");
        std::thread::sleep(Duration::from_secs(50));
        let log = cluster.world.log(&cluster.nodes("coordinator")[0]);
        ensure!(log.contains("all services answer") && !log.contains("presto hangs"), "{log}");
        ensure!(ask("a-password").is_ok() && cluster.nodes("") == before, "the coordinator was taken for dead");
        cluster.say("asked by password over TLS");
        cluster.down()
    })
}
