//! Compares the preview's check of JSON files with the classes that read them in Trino.

use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use real_clients::{command, node_packages, or_skip, place};
use regex::Regex;
use serde_json::{Value, json};
use starburst_core::template::json_files::{JsonFile, RELEASE};
use starburst_core::template::releases;
use starburst_tests::real::image;
use starburst_tests::real::unpacked::Unpacked;

/// Returns a valid file with every key.
fn complete(kind: JsonFile) -> Value {
    let limits = |name: &str| json!({ "name": name, "softMemoryLimit": "1GB", "maxRunning": 5, "schedulingWeight": 2 });
    let range = |min: &str, max: &str| json!({ "min": min, "max": max });
    let environment = json!({ "user": "ada" });
    let mut rules = json!({
        "authorization": [{ "original_user": "a", "original_group": "a", "original_role": "a", "new_user": "b", "allow": true }],
        "functions": [{ "group": "a", "schema": "s", "function": "f", "privileges": ["EXECUTE"] }],
        "procedures": [{ "role": "a", "schema": "s", "procedure": "p", "privileges": ["GRANT_EXECUTE"] }],
        "schemas": [{ "user": "a", "schema": "s", "owner": true }],
        "tables": [{
            "user": "a", "schema": "s", "table": "t", "privileges": ["SELECT", "insert"],
            "filter": "true", "filter_environment": environment,
            "columns": [{ "name": "c", "allow": true, "mask": "1", "mask_environment": environment }],
        }],
    });
    match kind {
        JsonFile::ResourceGroups => json!({
            "cpuQuotaPeriod": "1h",
            "rootGroups": [{
                "name": "all", "softMemoryLimit": "90%", "maxQueued": 9, "softConcurrencyLimit": 4,
                "hardConcurrencyLimit": 8, "schedulingPolicy": "weighted", "jmxExport": true,
                "softCpuLimit": "1m", "hardCpuLimit": "1h", "subGroups": [limits("jobs"), limits("${team}")],
            }],
            "selectors": [
                { "user": "(?<team>[a-z]+)-.*", "userGroup": "a|b", "clientTags": ["x"], "group": "all.${team}" },
                {
                    "originalUser": "a", "authenticatedUser": "a", "source": "dbt", "queryType": "select",
                    "selectorResourceEstimate": {
                        "executionTime": range("1s", "1h"), "cpuTime": range("1s", "1h"), "peakMemory": range("1MB", "9GB"),
                    },
                    "group": "all.jobs",
                },
            ],
        }),
        JsonFile::SessionProperties => json!([{
            "user": "a", "source": "b", "clientTags": ["x"], "queryType": "SELECT", "group": "all.*",
            "sessionProperties": { "query_max_run_time": "1h" },
        }]),
        JsonFile::CatalogRules => {
            rules["session_properties"] = json!([{ "user": "a", "property": "p", "allow": true }]);
            rules
        }
        JsonFile::SystemRules => {
            for section in ["functions", "procedures", "schemas", "tables"] {
                rules[section][0]["catalog"] = json!("c");
            }
            rules["catalogs"] = json!([{ "user": "a", "catalog": "c", "allow": "read-only" }]);
            rules["catalog_session_properties"] = json!([{ "catalog": "c", "property": "p", "allow": true }]);
            rules["system_session_properties"] = json!([{ "user": "a", "property": "p", "allow": true }]);
            rules["queries"] = json!([{ "user": "a", "queryOwner": "b", "allow": ["view", "kill"] }]);
            rules["impersonation"] =
                json!([{ "original_user": "a", "original_role": "r", "new_user": "b", "allow": true }]);
            rules["principals"] =
                json!([{ "principal": "(.*)", "user": "a", "principal_to_user": "$1", "allow": true }]);
            rules["system_information"] = json!([{ "user": "a", "role": "r", "allow": ["read"] }]);
            rules
        }
    }
}

/// Returns each way to change one value, to leave out a key, or to spell it differently.
fn slips(value: &Value) -> Vec<Value> {
    let others = json!([
        null,
        true,
        0,
        5,
        -1,
        1.5,
        "",
        "5",
        "true",
        "yes",
        "many",
        "jobs",
        "a.b",
        "fair",
        "execute",
        "4G",
        "4GB",
        "50 %",
        "12.5%",
        "30m",
        "1 hour",
        "*",
        "a(",
        "[a",
        "(?=a)b++",
        [],
        ["a"],
        {},
    ]);
    let mut all = others.as_array().cloned().unwrap_or_default();
    for (at, item) in value.as_array().into_iter().flatten().enumerate() {
        all.extend(slips(item).into_iter().map(|slip| changed(value, |copy| copy[at] = slip)));
    }
    for (key, item) in value.as_object().into_iter().flatten() {
        all.extend(slips(item).into_iter().map(|slip| changed(value, |copy| copy[key] = slip)));
        let without = changed(value, |copy| drop(copy.as_object_mut().and_then(|entries| entries.remove(key))));
        let camel_case = key.replace("_u", "U").replace("_r", "R").replace("_g", "G").replace("_p", "P");
        for other in [format!("{key}s"), key.to_uppercase(), camel_case, "owner".to_owned()] {
            all.push(changed(&without, |copy| copy[&other] = item.clone()));
        }
        all.push(without);
    }
    all
}

fn changed(value: &Value, change: impl FnOnce(&mut Value)) -> Value {
    let mut copy = value.clone();
    change(&mut copy);
    copy
}

fn compare() -> Result<()> {
    let (unpacked, folder) = (Unpacked::of_mirror()?, tempfile::tempdir()?);
    let home = unpacked.folder(&releases::file(RELEASE)).context("the release is not unpacked")?.display();
    let jars = ["plugin/resource-group-managers", "plugin/session-property-managers", "lib"];
    // Trino parses a null in place of a list's item, and a privilege's number in place of its name. Nobody means either.
    let unintended = Regex::new(r#"^null$|\[null|,null|"privileges":\[[^\]]*\d"#)?;
    let mut differences = Vec::new();
    for kind in [JsonFile::ResourceGroups, JsonFile::SessionProperties, JsonFile::SystemRules, JsonFile::CatalogRules] {
        let valid = complete(kind);
        let files = [vec![valid.clone()], slips(&valid)].concat();
        std::fs::write(folder.path().join("files"), Vec::from_iter(files.iter().map(Value::to_string)).join("\n"))?;
        let mut java = Command::new(image::find()?.java_25.join("bin/java"));
        java.arg("-cp").arg(jars.map(|jars| format!("{home}/{jars}/*")).join(":")).current_dir(folder.path());
        java.arg(place::workspace().join("tests/client_suite/clusters_of_real_nodes/json_files/Starts.java"));
        java.args([&format!("{kind:?}"), "files"]);
        let output = command::run(&mut java, Duration::from_secs(600))?.success()?.stdout;
        ensure!(output.starts_with('\n') && output.lines().count() == files.len(), "{kind:?}: {output}");
        for (file, refusal) in files.iter().zip(output.lines()) {
            match kind.mistakes(file).first() {
                Some(mistake) if refusal.is_empty() && !unintended.is_match(&file.to_string()) => {
                    differences.push(format!("{kind:?}: Trino takes it, but {}: {file}", mistake.problem));
                }
                None if !refusal.is_empty() => differences.push(format!("{kind:?}: {refusal}: {file}")),
                _ => {}
            }
        }
        println!(
            "{kind:?}: Trino refuses {} of {}",
            output.lines().filter(|line| !line.is_empty()).count(),
            files.len()
        );
    }
    ensure!(differences.is_empty(), "{} differences:\n{}", differences.len(), differences.join("\n"));
    Ok(())
}

#[test(slow)]
fn trino_agrees() -> Result<()> {
    or_skip(node_packages::release(483).and_then(|_| compare()))
}
