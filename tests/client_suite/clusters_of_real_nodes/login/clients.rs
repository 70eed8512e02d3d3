//! Trino's own clients, a browser and `connect` log in. Nobody else gets in.

use std::io::{BufRead, BufReader};
use std::process::{Command, Stdio};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use real_clients::command::run;
use real_clients::{browser, node_packages, place, plugin};
use serde_json::{Value, json};
use starburst_tests::real::image;
use starburst_tests::real::query::query_as;

use super::login_server::LoginServer;
use super::secured::{CLIENT_SECRET, NAME, ODD, Secured, URL, password};

pub const PERSON: &str = "ada@corp.example";
const LIMIT: Duration = Duration::from_secs(300);

/// Returns what `trino_user.py` prints for this user and action.
pub fn as_user(secured: &Secured, user: &str, action: &[&str]) -> Result<Value> {
    browser::find()?.trino_user(URL, &secured.folder, (user, &password(user)), action)
}

/// Returns the response, with headers, to an unauthenticated request.
fn head(arguments: &[&str]) -> Result<String> {
    Ok(run(Command::new("curl").args(["-ksi", "-m", "20"]).args(arguments), LIMIT)?.stdout)
}

pub fn nothing_goes_around(secured: &mut Secured) -> Result<()> {
    ensure!(secured.cluster.coordinator()? == URL, "the URL is {}", secured.cluster.coordinator()?);
    ensure!(secured.ask("dbt", "SELECT count(*) FROM bench.tiny.nation")? == [json!([25])]);
    for (user, password) in [("dbt", "another"), ("nobody", "any"), ("starburst-node", "any")] {
        let error = secured.ask_with(user, password, "SELECT 1").err().map(|error| error.to_string());
        ensure!(error.as_ref().is_some_and(|error| error.contains("401")), "{user} with another password: {error:?}");
    }
    let worker = secured.cluster.world.instances().into_iter().find(|one| one.to_string().contains("-worker"));
    let worker = worker.context("a worker")?;
    let [id, address] = ["instanceId", "privateIpAddress"].map(|key| worker[key].as_str().unwrap_or_default());
    // The security groups let only nodes reach the HTTP port.
    let from_worker = |url: &str, more: &[&str]| {
        let options = ["-ks", "-m", "20", "-o", "/dev/null", "-w", "%{http_code}", "-H", "X-Trino-User: dbt", url];
        secured.cluster.world.on(id, "curl", &[&options, more].concat())
    };
    let coordinator = secured.address()?;
    for host in [&coordinator, address] {
        let status = from_worker(&format!("http://{host}:8080/v1/statement"), &["-d", "SELECT 1"])?;
        ensure!(status.starts_with('4'), "{host} answers a query over HTTP with {status}");
    }
    let closed = ["v1/query", "metrics", "ui/api/query"].map(|path| format!("http://{coordinator}:8080/{path}"));
    let others = [format!("http://{address}:8080/v1/task"), format!("https://{coordinator}:8443/v1/query")];
    for url in closed.into_iter().chain(others) {
        let status = from_worker(&url, &[])?;
        ensure!(["401", "403"].contains(&status.as_str()), "{url}: {status}");
    }
    let listening =
        secured.cluster.world.on(&secured.cluster.world.holder(&coordinator), "ss", &["-Hltn", "sport", "39997"])?;
    ensure!(listening.contains("127.0.0.1:39997"), "the relay listens on {listening}");
    let login = secured.curl("ben", &password("ben"));
    let as_dbt = [&login.each_ref().map(String::as_str)[..], &["-H", "X-Trino-User: dbt"]].concat();
    ensure!(query_as(&as_dbt, URL, "SELECT 1", LIMIT).is_err(), "a user acts as another one");
    Ok(())
}

pub fn log_in(secured: &mut Secured) -> Result<()> {
    if secured.login_server.is_none() {
        secured.login_server = Some(LoginServer::start(secured, CLIENT_SECRET)?);
        let offers_oidc =
            || Ok(head(&["-d", "SELECT 1", &format!("{URL}/v1/statement")])?.contains("x_redirect_server"));
        secured.until("Trino offers the login server that came late", offers_oidc)?;
        secured.until("Trino answers again", || Ok(secured.ask("dbt", "SELECT 1").is_ok()))?;
    }
    ensure!(as_user(secured, ODD, &["password", "1"])? == json!([ODD]));
    ensure!(as_user(secured, PERSON, &["oidc"])? == json!([PERSON]));
    let shown = as_user(secured, PERSON, &["web"]);
    std::fs::copy(secured.folder.join("web.png"), place::target().join("tmp/login.png"))?;
    ensure!(shown? == json!([200, true]));
    let as_node = as_user(secured, "starburst-node", &["web"])?;
    ensure!(as_node[0] == 401, "the login server can name the coordinators' own user: {as_node}");

    let authority = secured.folder.join("authority.pem");
    let mut java = Command::new(image::find()?.java_25.join("bin/java"));
    java.arg("-cp").arg(node_packages::jdbc_driver()?).arg(place::pins().join("java/jdbc/CurrentUser.java"));
    java.arg(format!("jdbc:trino://{NAME}:8443?SSL=true&SSLTrustStorePath={}", authority.display())).arg("ben");
    let output = run(java.env("PASSWORD", password("ben")), LIMIT)?.success()?.stdout;
    ensure!(output == "ben\nlake\nsystem\n", "JDBC shows {output}");

    connect_logs_in(secured)
}

fn connect_logs_in(secured: &Secured) -> Result<()> {
    let authority = secured.folder.join("authority.pem");
    let mut connect = Command::new(plugin::folder()?.join("pulumi-resource-starburst"));
    connect
        .args(["connect", &secured.cluster.output("stackName")?, "SELECT current_user", "--user", "a.b", "--ca-file"])
        .arg(authority);
    connect.envs(secured.cluster.world.env()).env("TRINO_PASSWORD", password("a.b"));
    ensure!(run(&mut connect, LIMIT)?.success()?.stdout.contains("a.b"));

    let mut waiting = connect.env_remove("TRINO_PASSWORD").stdout(Stdio::piped()).stderr(Stdio::piped()).spawn()?;
    let mut output = BufReader::new(waiting.stderr.take().context("a pipe")?).lines().map_while(Result::ok);
    let page = output.find_map(|line| line.strip_prefix("Log in at ").map(str::to_owned));
    let followed = page.context("no page is named").and_then(|page| as_user(secured, PERSON, &["follow", &page]));
    if followed.is_err() {
        waiting.kill()?;
    }
    let shown = String::from_utf8(waiting.wait_with_output()?.stdout)?;
    ensure!(shown.contains(PERSON), "{followed:?}: {shown}{}", output.collect::<String>());
    Ok(())
}
