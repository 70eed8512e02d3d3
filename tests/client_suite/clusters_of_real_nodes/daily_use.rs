//! Inline properties, limits, a catalog in S3 Tables, and the commands for every day, on a cluster with a login.

use std::io::{BufRead, BufReader, Write};
use std::net::TcpListener;
use std::process::Command;
use std::sync::mpsc;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use real_clients::{command, plugin};
use serde_json::{Value, json};
use starburst_tests::real::network::HOST_ADDRESS;
use starburst_tests::real::query::long_query;
use starburst_tests::real::{Mode, Program};

use super::login::secured::Secured;
use super::steps::{required_step, step};

const MEMORY: u64 = 6;
const LIMIT: Duration = Duration::from_secs(120);

#[test(slow)]
fn query_limits_and_daily_commands_work() -> Result<()> {
    super::on_real_nodes(MEMORY, |base| {
        let mut secured = Secured::new(base, Program::readme()?.mode(Mode::Embedded))?;
        let requests = add_table_bucket(&mut secured)?;
        secured.sections["network"] = json!({ "subnetId": fake_aws::seed::PUBLIC_SUBNET });
        secured.sections["monitoring"] = json!({ "queryLog": { "retentionDays": 1 } });
        let pem = json!({ "crt": secured.certificate.certificate, "key": secured.certificate.key });
        secured.presto["https"] = json!({ "certificateSecretArn": secured.secret("as-json", &pem.to_string())? });
        secured.presto["authentication"].as_object_mut().context("a login")?.remove("oidc");
        // Unlike grants, these rules show everybody's queries.
        let rules = secured.folder.join("rules.json");
        std::fs::write(&rules, "{}")?;
        secured.presto["accessControl"] = json!({ "groups": { "b.i": ["ben", "a.b"] }, "rules": rules });
        secured.presto["properties"] = json!({ "sql.default-catalog": "lake", "sql.default-schema": "tiny" });
        secured.presto["coordinatorProperties"] = json!({ "sql.default-catalog": "bench" });
        let queues = json!([{ "group": "b.i", "maxRunning": 1, "maxQueued": 1 }, { "maxRunning": 2 }]);
        secured.presto["limits"] = json!({ "maxRunTime": "40s", "maxMemoryGiB": 1, "queues": queues });
        secured.up()?.success().map_err(|error| secured.cluster.with_logs(&error))?;
        secured.resolve_name()?;

        assert_eq!(secured.ask("dbt", "SELECT count(*) FROM nation")?, [json!([25])]);
        required_step("limits", || limits(&secured));
        step("commands", || commands(&secured));
        ensure!(secured.ask("dbt", "SHOW SCHEMAS FROM sales")?.contains(&json!(["shop"])));
        let first = requests.recv_timeout(LIMIT)?;
        ensure!(first.contains("warehouse=arn") && first.contains("/eu-west-1/s3tables/aws4_request"), "{first}");
        let is_assumed =
            |call: &fake_aws::CallRecord| call.action == "AssumeRole" && call.params.to_string().contains("TablesRole");
        ensure!(secured.cluster.world.simulator.calls().iter().any(is_assumed));
        secured.cluster.world.end().map(drop)
    })
}

/// Adds a catalog whose REST endpoint has one namespace. Returns the heads of the requests to it.
fn add_table_bucket(secured: &mut Secured) -> Result<mpsc::Receiver<String>> {
    let (listener, (sender, requests)) = (TcpListener::bind((HOST_ADDRESS, 0))?, mpsc::channel());
    let (_, sts) =
        secured.cluster.world.env().into_iter().find(|(name, _)| name == "AWS_ENDPOINT_URL").context("an endpoint")?;
    secured.sections["catalogs"]["sales"]["iceberg"] = json!({
        "tableBucketArn": "arn:aws:s3tables:eu-west-1:123456789012:bucket/sales",
        "metastore": format!("http://{}/iceberg", listener.local_addr()?),
        "properties": { "s3.sts.endpoint": sts },
    });
    std::thread::spawn(move || -> Result<()> {
        for mut stream in listener.incoming().take(100).flatten() {
            let head: String =
                BufReader::new(&stream).lines().map_while(Result::ok).take_while(|line| !line.is_empty()).collect();
            let body = if head.contains("/v1/config") {
                r#"{"defaults":{},"overrides":{}}"#
            } else {
                r#"{"namespaces":[["shop"]]}"#
            };
            write!(stream, "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: {}\r\n\r\n{body}", body.len())?;
            sender.send(head)?;
        }
        Ok(())
    });
    Ok(requests)
}

fn limits(secured: &Secured) -> Result<()> {
    let fails = |user: &str, sql: &str, words: &str| {
        let result = format!("{:?}", secured.ask(user, sql));
        ensure!(result.contains(words), "{sql}: {result}");
        Ok(())
    };
    let until_query = |user: &str, state: &str| {
        let sql = format!("SELECT 1 FROM system.runtime.queries WHERE user = '{user}' AND state = '{state}'");
        secured.until(&format!("a query of {user} is {state}"), || Ok(!secured.ask("dbt", &sql)?.is_empty()))
    };
    fails("ben", "SET SESSION query_max_run_time = '1h'", "Access Denied")?;
    fails("ben", "SET SESSION resource_overcommit = true", "Access Denied")?;
    secured.ask("ben", "SET SESSION join_distribution_type = 'BROADCAST'")?;
    ensure!(secured.ask("ben", "SHOW SESSION LIKE 'query_max_run_time'")?[0][1] == "40.00s");
    std::thread::scope(|threads| {
        let stopped = threads.spawn(|| fails("ben", &long_query("bench"), "exceeded maximum time limit"));
        until_query("ben", "RUNNING")?;
        // The time in the queue counts, so this query starts well after the first.
        std::thread::sleep(Duration::from_secs(10));
        let queued = threads.spawn(|| secured.ask("a.b", "SELECT 1").map(drop));
        until_query("a.b", "QUEUED")?;
        fails("a.b", "SELECT 2", "Too many queued queries")?;
        [stopped, queued].into_iter().try_for_each(|thread| thread.join().expect("no panic"))
    })
}

fn commands(secured: &Secured) -> Result<()> {
    let name = secured.cluster.output("stackName")?;
    let run = |line: &str| -> Result<String> {
        let mut plugin = Command::new(plugin::pulumi()?);
        plugin.envs(secured.cluster.world.env()).env("BROWSER", "true").current_dir(&secured.folder);
        Ok(command::run(plugin.args(line.replace("NAME", &name).split(' ')), LIMIT)?.success()?.stdout)
    };
    secured.until("the queued query is in the log", || Ok(run("queries NAME --user a.b")?.contains("finished")))?;
    for (line, words) in [
        ("list", "Trino 483"),
        ("status NAME", "certificate  expires on"),
        ("logs NAME --role worker --service node", "status: ready"),
        ("queries NAME --failed", "QUERY_QUEUE_FULL"),
        ("queries NAME --slowest --limit 1", "EXCEEDED_TIME_LIMIT"),
        ("queries NAME --by group", "\nb.i "),
        ("connect NAME --ui --ca-file authority.pem", ":8443/ui/"),
    ] {
        let text = run(line)?;
        secured.cluster.say(&format!("{line}\n{text}"));
        ensure!(text.contains(words), "{line} does not show {words}");
    }
    let status: Value = serde_json::from_str(&run("status NAME --json")?)?;
    assert_eq!([&status["nodes"][0]["role"], &status["nodes"][1]["status"]], ["coordinator", "ready"]);
    Ok(())
}
