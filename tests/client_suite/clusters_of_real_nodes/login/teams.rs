//! Two teams on one cluster: no statement of Trino's manual for Hive and Iceberg reaches the other's data.

use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use fake_aws::seed::BUCKET;
use real_clients::command;
use serde_json::{Value, json};
use starburst_tests::real::Program;
use starburst_tests::real::query::{long_query, query_as};

use super::grants::allows;
use super::secured::{Secured, URL, password};
use crate::clusters_of_real_nodes::steps::{required_step, step};

const MEMORY: u64 = 7;
const LIMIT: Duration = Duration::from_secs(300);
const STATEMENTS: &str = include_str!("teams.txt");
const FINANCE: &str = "alluxio/warehouse/finance";
const DATABASES: &str = "hiveMetastore.glueDatabases";

fn access_control() -> Value {
    let grant = |user: &str, allow: &str, tables: &str| json!({ "user": user, "tables": tables, "allow": allow });
    json!({
        "groups": { "finance": ["axb"], "sales": ["dbt"], "platform": ["leaver"] },
        "admins": [{ "group": "platform" }],
        "grants": [
            { "group": "finance", "tables": "*.finance*.*", "allow": "write" },
            { "group": "sales", "tables": "*.sales*.*", "allow": "write", "locations": [format!("s3://{BUCKET}/alluxio/sales")] },
            grant("ben", "read", "*.finance.*"),
            grant("ben", "write", "lake.mart.of_ben"),
            grant("a.b", "share", "*.finance.*"),
            grant("a.b", "write", "*.mart.*"),
            grant("*", "read", "*.mart.*"),
            grant("dbt", "read", "bench.*.*"),
        ],
    })
}

/// These switch on every statement that takes a location.
fn catalogs() -> Value {
    let of_iceberg =
        json!({ "iceberg.register-table-procedure.enabled": "true", "iceberg.add-files-procedure.enabled": "true" });
    let of_hive =
        json!({ "hive.allow-register-partition-procedure": "true", "hive.partition-projection-enabled": "true" });
    json!({
        "lake": { "iceberg": { "metastore": "glue", "properties": of_iceberg } },
        "files": { "hive": { "metastore": "glue", "properties": of_hive } },
        "bench": { "tpch": {} },
    })
}

/// Runs a section of the table, and reports all its wrong lines. Each denial must contain `reason`.
fn run(secured: &Secured, section: &str, reason: &str) -> Result<()> {
    let (_, rest) = STATEMENTS.split_once(&format!("[{section}]\n")).context("the section")?;
    let (mut wrong, mut count) = (Vec::new(), 0);
    for line in rest.lines().take_while(|line| !line.is_empty()) {
        let line = line.replace("$ROOT", &format!("s3://{BUCKET}/alluxio"));
        let line = line.replace("$THEIRS", &format!("s3://{BUCKET}/{FINANCE}"));
        let catalogs = if line.contains("$C") { &["lake", "files"][..] } else { &[""] };
        let [users, outcome, sql] = Vec::from_iter(line.splitn(3, ' '))[..] else {
            anyhow::bail!("a bad line: {line}")
        };
        for (user, catalog) in users.split(',').flat_map(|user| catalogs.iter().map(move |catalog| (user, catalog))) {
            let sql = sql.replace("$C", catalog);
            let result = secured.ask(user, &sql).map(|rows| json!(rows).to_string()).map_err(|error| error.to_string());
            let is_right = match (outcome, &result) {
                ("denied", Err(error)) => error.contains(reason),
                (_, Ok(rows)) => outcome == "ok" || outcome == rows,
                (_, Err(_)) => false,
            };
            wrong.extend((!is_right).then(|| format!("{user}: {sql}\n  is not {outcome}, but {result:?}")));
            count += 1;
        }
    }
    ensure!(wrong.is_empty(), "{}", wrong.join("\n"));
    secured.cluster.say(&format!("{section}: {count} statements are right"));
    Ok(())
}

fn only_admins_kill_queries(secured: &Secured) -> Result<()> {
    let login = secured.curl("dbt", &password("dbt"));
    let runaway =
        std::thread::spawn(move || query_as(&login.each_ref().map(String::as_str), URL, &long_query("bench"), LIMIT));
    let find = || {
        secured.ask("leaver", "SELECT query_id FROM system.runtime.queries WHERE user = 'dbt' AND state = 'RUNNING'")
    };
    secured.until("an admin sees the query", || Ok(!find()?.is_empty()))?;
    let kill = format!("CALL system.runtime.kill_query('{}', 'too long')", find()?[0][0].as_str().context("an ID")?);
    ensure!(!allows(secured, "ben", &kill)? && allows(secured, "leaver", &kill)?);
    let ended = runaway.join().ok().and_then(Result::err).context("the query has not failed")?;
    ensure!(ended.to_string().contains("too long"), "{ended}");
    for (user, status) in [("leaver", "200"), ("ben", "403")] {
        let mut curl = Command::new("curl");
        curl.args(secured.curl(user, &password(user))).args(["--noproxy", "*", "-so/dev/null", "-w%{http_code}"]);
        assert_eq!(command::run(curl.arg(format!("{URL}/metrics")), LIMIT)?.stdout.trim(), status, "{user}");
    }
    Ok(())
}

/// Own rules without a row filter, under which a reader could roll a table back.
fn readers_change_nothing_under_rules(secured: &mut Secured) -> Result<()> {
    let rules = json!({
        "tables": [{ "user": "ben", "privileges": ["SELECT"] }, { "privileges": ["SELECT", "INSERT", "DELETE", "OWNERSHIP"] }],
        "procedures": [{ "privileges": ["EXECUTE"] }],
    });
    std::fs::write(secured.folder.join("rules.json"), rules.to_string())?;
    secured.presto["accessControl"] = json!({ "rules": secured.folder.join("rules.json") });
    up(secured)?;
    for sql in [
        "ALTER TABLE lake.finance.lake_pay EXECUTE rollback_to_snapshot(1)",
        "CALL lake.system.migrate('finance', 'files_pay')",
    ] {
        ensure!(!allows(secured, "ben", sql)?, "a reader may run {sql}");
    }
    let placed = format!("CREATE TABLE lake.sales.free (n integer) WITH (location = 's3://{BUCKET}/alluxio/free')");
    secured.ask("axb", &placed)?;
    secured.presto["accessControl"] = access_control();
    Ok(())
}

fn up(secured: &Secured) -> Result<()> {
    secured.up()?.success().map(drop).map_err(|error| secured.cluster.with_logs(&error))
}

#[test(slow)]
fn neither_reaches_the_others_data() -> Result<()> {
    crate::clusters_of_real_nodes::on_real_nodes(MEMORY, |base| {
        let mut secured = Secured::with_glue(base, Program::readme()?.with(DATABASES, ["finance*", "mart", "sales*"]))?;
        secured.sections["catalogs"] = catalogs();
        secured.sections["monitoring"] = Value::Null;
        secured.presto["authentication"]["oidc"] = Value::Null;
        secured.presto["accessControl"] = access_control();
        up(&secured)?;
        secured.resolve_name()?;
        required_step("setup", || run(&secured, "setup", ""));
        let files = |secured: &Secured| {
            let objects = secured.cluster.world.s3.store().below(BUCKET, &format!("{FINANCE}/"));
            Vec::from_iter(objects.into_iter().map(|(key, object)| (key, object.size)))
        };
        let before = files(&secured);
        ensure!(!before.is_empty(), "finance has no files in {FINANCE}");
        step("statements", || {
            let sections = ["reads", "changes", "procedures", "locations", "allowed", "unchanged"];
            let failed = sections.iter().filter_map(|section| run(&secured, section, "Access Denied").err());
            let failed = Vec::from_iter(failed.map(|error| error.to_string()));
            ensure!(failed.is_empty(), "{}", failed.join("\n"));
            Ok(())
        });
        step("admins", || only_admins_kill_queries(&secured));
        step("rules", || readers_change_nothing_under_rules(&mut secured));
        step("read-only", || {
            secured.usual = secured.usual.clone().with(DATABASES, json!([]));
            // The grants would deny `migrate` first.
            secured.presto["accessControl"]["grants"][0]["locations"] = json!(["*"]);
            up(&secured)?;
            run(&secured, "read-only", "read-only until hiveMetastore.glueDatabases lists")?;
            run(&secured, "unchanged", "")
        });
        assert_eq!(files(&secured), before, "the files of finance have changed");
        secured.cluster.world.end().map(drop)
    })
}
