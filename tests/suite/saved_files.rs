//! Files as people save them give the same result as clean ones, or a message that names the line.

use std::fs;

use anyhow::{Context, Result};
use serde_json::{Value as Json, json};
use sha2::{Digest, Sha256};
use starburst_tests::support::deployment::{Program, on_both};
use tempfile::TempDir;

const GROUPS_FILE: &str = "presto.accessControl.groupsFile";

/// Gives the coordinators a folder with these files.
pub fn with_files(program: &Program, files: &[(&str, &str)]) -> Result<(TempDir, Program)> {
    let folder = tempfile::tempdir()?;
    for (name, text) in files {
        let file = folder.path().join("etc").join(name);
        fs::create_dir_all(file.parent().context("a folder")?)?;
        fs::write(file, text)?;
    }
    let program = program.with("presto.coordinatorConfiguration", json!(folder.path()));
    Ok((folder, program.with("stack.assetBucket", "analytics-data")))
}

#[test]
fn a_wrong_line_of_a_folder_is_named() -> Result<()> {
    on_both(|client| {
        let lines = "# tuning\r\nquery.max-stage-count=500 # was 100\r\nquery.max-length=\r\n// canary\r\nquery.max-run-time 1h\r\n\
                     query.max-cpu-time=\\\r\n  1x\r\nquery.max-history=many\r\nquery.max-history=5 \r\n";
        let (_folder, program) =
            with_files(&Program::default(), &[("config.properties", lines), ("jvm.config", "-Xmx8GB")])?;
        let preview = client.preview(&program)?.refused("move the comment")?.shows("give it a value")?;
        let preview = preview.shows("line 1 of `etc/jvm.config`")?.lacks("canary")?;
        let named =
            Vec::from_iter((1..=9).filter(|line| preview.text.contains(&format!("line {line} of `etc/config"))));
        assert_eq!(named, [2, 3, 4, 6], "{}", preview.text);
        Ok(())
    })
}

#[test]
fn a_misnamed_file_is_reported() -> Result<()> {
    on_both(|client| {
        for (name, meant) in [
            ("config.PROPERTIES", "`etc/config.properties`"),
            ("jvm.config.txt", "`etc/jvm.config`"),
            ("catalogs/a.properties", "`etc/catalog/a.properties`"),
        ] {
            let (_folder, program) = with_files(&Program::default(), &[(name, "")])?;
            client.preview(&program)?.success()?.shows(&format!("rename it to {meant}"))?;
        }
        let (_folder, program) = with_files(&Program::default(), &[("ldap.properties", ""), ("log.properties", "")])?;
        client.preview(&program)?.success()?.lacks("SB1").map(drop)
    })
}

#[test]
fn a_path_that_trino_needs_to_start_is_an_error() -> Result<()> {
    on_both(|client| {
        for (name, text, words) in [
            ("node.properties", "plugin.dir=/usr/lib/trino/plugin", "names /usr/lib/trino/plugin"),
            ("access-control.properties", "security.config-file=etc/rules.json", "names etc/rules.json"),
            ("resource-groups.properties", "resource-groups.config-file=etc/queues", "is not valid JSON"),
        ] {
            let (_folder, program) = with_files(&Program::default(), &[(name, text), ("queues", "{},")])?;
            client.preview(&program)?.refused(words)?;
            client.preview(&program.with("presto.bootstrapScript", "s3://analytics-data/boot.sh"))?.success()?;
        }
        Ok(())
    })
}

#[test]
fn the_group_file_of_a_folder_is_checked_and_compared() -> Result<()> {
    let provider = ("group-provider.properties", "group-provider.name=file\nfile.group-file=etc/teams.txt");
    let with_teams = |text: &str| with_files(&Program::default(), &[provider, ("teams.txt", text)]);
    let (folder, first) = with_teams("bi:ada,ben")?;
    // An archive may be larger than a group file, whose limit is 8 MiB.
    let noise = (0..300_000_u32).flat_map(|number| Sha256::digest(number.to_le_bytes()));
    fs::write(folder.path().join("etc/agent.jar"), Vec::from_iter(noise))?;
    let (_wrong, wrong) = with_teams("# teams\nbi:ada;ben")?;
    let (_next, next) = with_teams("bi:ada")?;
    on_both(|client| {
        client.apply(&first)?.success()?;
        client.preview(&wrong)?.refused("`etc/teams.txt`: line 2 has a semicolon")?;
        client.preview(&next)?.success()?.shows("bi: - member ben").map(drop)
    })
}

fn with_groups(folder: &TempDir, text: &str) -> Result<Program> {
    let file = folder.path().join("groups.txt");
    fs::write(&file, text)?;
    let grants = json!([{ "group": "bi", "allow": "read", "tables": "*.*.*" }]);
    let secret = |name: &str| format!("arn:aws:secretsmanager:eu-central-1:123456789012:secret:{name}-AbCdEf");
    Ok(Program::default()
        .with("stack.assetBucket", "analytics-data")
        .with("presto.https.certificateSecretArn", secret("tls"))
        .with("presto.authentication.passwords", json!({ "ada": { "passwordSecretArn": secret("ada") } }))
        .with("presto.accessControl", json!({ "grants": grants, "groups": { "bi": ["eve"] } }))
        .with(GROUPS_FILE, json!(file)))
}

#[test]
fn a_wrong_line_of_a_group_file_is_named() -> Result<()> {
    let samples: Json = serde_json::from_str(include_str!("../corpus/groups.json"))?;
    let lines = |kind: &str| Vec::from_iter(samples[kind].as_array().into_iter().flatten().filter_map(Json::as_str));
    let folder = tempfile::tempdir()?;
    on_both(|client| {
        client.preview(&with_groups(&folder, &lines("accepted").join("\r\n"))?)?.success()?.lacks("SB1103")?;
        for line in lines("refused") {
            client.preview(&with_groups(&folder, &format!("# teams\n{line}\n"))?)?.refused("line 2 has")?;
        }
        for (text, warning) in [("", "puts no user"), ("bi:ada ben", "with a space"), ("bi:x:7:ada", "/etc/group")] {
            client.preview(&with_groups(&folder, text)?)?.success()?.shows(warning)?;
        }
        let doubtful = "bi:\u{200b}ada\n\u{feff}bi:ada\nbi:'ada'\nbi:[ada, ben]\nbi:ada\u{ff0c}ben\nbi:ben#sales\n";
        let preview = client.preview(&with_groups(&folder, doubtful)?)?.success()?;
        let preview = preview.shows("line 1 has an invisible")?.shows("also line 2")?;
        let preview = preview.shows("line 3 has quotation marks or brackets")?.shows("also line 4")?;
        preview.shows("line 5 has a separator")?.shows("line 6 has a #").map(drop)
    })
}

#[test]
fn the_preview_names_who_leaves_a_group_file() -> Result<()> {
    let folder = tempfile::tempdir()?;
    on_both(|client| {
        client.apply(&with_groups(&folder, "bi:ada,ben,eve\nops:cleo\n")?)?.success()?;
        let preview = client.preview(&with_groups(&folder, "bi:ada,dan\n")?)?.success()?;
        // `groups` keeps eve.
        preview
            .shows("bi: - member ben")?
            .shows("bi: + member dan")?
            .shows("ops: - member cleo")?
            .lacks("member eve")?;
        client.preview(&with_groups(&folder, "bi:\u{200b}ada\n")?)?.shows(r"bi: + member \u200bada")?;
        client.preview(&with_groups(&folder, "ops:cleo\nbi:eve,ben,ada\n")?)?.shows("the same members")?;
        let removed = with_groups(&folder, "")?.with(GROUPS_FILE, Json::Null);
        client.preview(&removed)?.shows("bi: - member ada").map(drop)
    })
}

#[test]
fn a_check_may_have_comments() -> Result<()> {
    let program = Program::default().with("ec2.rollingUpdate.strategy", "blueGreen");
    let commented = program.with("presto.checks", json!(["-- All are there\nSELECT 1;\n"]));
    on_both(|client| {
        client.preview(&commented)?.success()?;
        client
            .preview(&program.with("presto.checks", json!(["SELECT 1;\nSELECT 2"])))?
            .refused("semicolon in line 1")
            .map(drop)
    })
}

#[test]
fn parameters_of_the_vendor_lead_to_their_inputs() -> Result<()> {
    let program = Program::default().with("stack.template.parameters", json!({ "LaunchSuperset": "no", "Other": "1" }));
    on_both(|client| client.preview(&program)?.refused("LaunchSuperset: superset.enabled")?.lacks("Other").map(drop))
}
