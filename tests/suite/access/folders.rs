//! Each line of a configuration folder either takes effect or is reported in the preview. The preview of an upgrade
//! lists the settings that can lock users out.

use anyhow::{Result, anyhow, ensure};
use fake_aws::seed;
use serde_json::{Value as Json, json};
use starburst_core::ports::{LocalEntry, LocalFiles as _};
use starburst_core::stack::token::sha256;
use starburst_core::template::reserved;
use starburst_provider::files::ProgramFiles;
use starburst_tests::support::deployment::Program;
use starburst_tests::support::pulumi::REGION;
use starburst_tests::support::released::Scenario;
use starburst_tests::support::with;

use super::{UPDATED, made, secured};
use crate::parity::both::{Both, Outcome, named_cluster};
use crate::preview_warnings::{says, with_folder};

const PATTERN: &str = "http-server.authentication.oauth2.user-mapping.pattern";

/// Adds a local coordinator configuration folder to the program.
fn with_local(program: Json, files: &[(&str, &str)]) -> Result<(tempfile::TempDir, Json)> {
    let (folder, _) = with_folder(files)?;
    let program = with(program, "/presto/coordinatorConfiguration", json!(folder.path()));
    Ok((folder, with(program, "/stack/assetBucket", json!(seed::BUCKET))))
}

/// Stores an archive of these files, and returns its checksum.
fn upload(both: &Both, files: &[(&str, &str)]) -> Result<String> {
    let entry =
        |(name, text): &(&str, &str)| LocalEntry { name: (*name).to_owned(), content: text.as_bytes().to_vec() };
    let archive = ProgramFiles::here().pack(&Vec::from_iter(files.iter().map(entry))).map_err(|why| anyhow!(why))?;
    for simulator in both.simulators() {
        simulator.put_object(REGION, seed::BUCKET, "etc.zip", &archive);
    }
    Ok(sha256(&archive))
}

fn with_archive(program: Json, key: &str) -> Json {
    with(program, "/presto/coordinatorConfiguration", json!(format!("s3://{}/{key}", seed::BUCKET)))
}

#[tokio::test]
async fn each_reserved_line_and_file_is_named_in_a_folder_at_s3() -> Result<()> {
    let mut both = Both::instant().await?;
    let names: Vec<String> = reserved::all().map(|one| one.name.replace('*', "x")).collect();
    let (files, properties): (Vec<&str>, Vec<&str>) =
        names.iter().map(String::as_str).partition(|name| name.starts_with("etc/"));
    let config: String = properties.iter().map(|name| format!("{name}=false\n")).collect();
    let files = files.into_iter().chain(["etc/config.properties"]);
    upload(&both, &Vec::from_iter(files.map(|name| (name, config.as_str()))))?;
    let output = both.previewed(&with_archive(secured(), "etc.zip")).await?;
    says(&output, &["SB1183", "SB1194"])?;
    says(&output, &Vec::from_iter(names.iter().map(String::as_str)))?;
    let output = both.previewed(&with_archive(secured(), "absent.zip")).await?;
    says(&output, &["was not checked for lines that the login overrides"])
}

#[tokio::test]
async fn an_archive_in_s3_is_refused_like_a_local_folder() -> Result<()> {
    let mut both = Both::instant().await?;
    let program = with_archive(secured(), "etc.zip");
    for (name, text, code) in [
        ("etc/access-control.properties", "access-control.name=allow-all", "SB1183"),
        ("etc/group-provider.properties", "group-provider.name=ldap", "SB1183"),
        ("etc/node.properties", "access-control.config-files=open", "SB1183"),
        ("etc/jvm.config", "-Xss2M\n -Daccess-control.config-files=open", "SB1183"),
        ("etc/jvm.config", "-Dhttp-server.authentication.type=insecure", "SB1183"),
        ("etc/config.properties", "http-server.http.port=8889", "SB1151"),
        ("etc/config.properties", "query.max-memory=5G", "SB1103"),
    ] {
        upload(&both, &[(name, text)])?;
        assert_eq!(both.apply(&program).await?, Outcome::failed(code), "{text}");
    }
    // The same apply may still replace an archive that has another checksum.
    let replaced = with(program, "/presto/coordinatorConfigurationSha256", json!("0".repeat(64)));
    says(&both.previewed(&replaced).await?, &["does not match its checksum"])
}

#[tokio::test]
async fn the_archive_of_a_running_cluster_is_refused_only_for_a_new_conflict() -> Result<()> {
    let program = with(with_archive(secured(), "etc.zip"), "/presto/accessControl/groups", Json::Null);
    let grants = json!([{ "user": "dbt", "tables": "lake.*.*", "allow": "read" }]);
    let program = with(program, "/presto/accessControl/grants", grants);
    // Like an earlier plugin, the create does not see the archive.
    let mut both = made(&program).await?;
    let checksum = upload(&both, &[("etc/access-control.properties", ""), ("etc/group-provider.properties", "")])?;
    for (input, value) in [
        ("/presto/accessControl/groups", json!({ "analysts": ["dbt"] })),
        ("/presto/coordinatorConfigurationSha256", json!(checksum)),
    ] {
        assert_eq!(both.apply(&with(program.clone(), input, value)).await?, Outcome::failed("SB1183"), "{input}");
    }
    let unrelated = with(program, "/presto/properties", json!({ "query.max-history": "5" }));
    says(&both.previewed(&unrelated).await?, &["SB1183", "`etc/access-control.properties`"])?;
    assert_eq!(both.apply(&unrelated).await?, UPDATED);
    Ok(())
}

#[tokio::test]
async fn scopes_in_a_local_folder_are_named_and_a_mapping_is_accepted() -> Result<()> {
    let mut both = Both::instant().await?;
    let config = format!("http-server.authentication.oauth2.scopes=openid\n{PATTERN}=(.*)@corp[.]example\n");
    let (_folder, program) = with_local(secured(), &[("config.properties", &config)])?;
    let output = both.previewed(&program).await?;
    says(&output, &["SB1194", "oauth2.scopes", "presto.authentication.oidc.scopes"])?;
    ensure!(!output.contains("user-mapping"), "{output}");

    let file = "http-server.authentication.oauth2.user-mapping.file=etc/users.json";
    let (_folder, program) = with_local(secured(), &[("config.properties", file)])?;
    says(&both.previewed(&program).await?, &["SB1183", "user-mapping.file"])
}

#[tokio::test]
async fn folder_login_closes_alluxio_ports_or_warns() -> Result<()> {
    let mut program = with(named_cluster(), "/catalogs", secured()["catalogs"].clone());
    program["presto"] = json!({ "https": secured()["presto"]["https"], "dns": secured()["presto"]["dns"] });
    let (_folder, program) = with_local(program, &[("config.properties", "http-server.authentication.type=JWT")])?;
    says(&Both::instant().await?.previewed(&program).await?, &["SB1187", "the subnet reaches Alluxio's web ports"])?;

    let with_grants = with(program, "/presto/accessControl", secured()["presto"]["accessControl"].clone());
    let both = made(&with_grants).await?;
    assert_eq!(both.parameter("AlluxioWebPorts"), "closed");
    Ok(())
}

#[tokio::test]
async fn another_https_port_of_the_workers_is_named() -> Result<()> {
    let config = "http-server.https.enabled=true\nhttp-server.https.port=9443";
    let (_folder, program) = with_folder(&[("config.properties", config)])?;
    says(&Both::instant().await?.previewed(&program).await?, &["HTTPS port 9443", "network.security_group_ids"])
}

#[test]
fn the_upgrade_from_version_4_names_the_lines_that_start_to_apply() -> Result<()> {
    crate::old_stacks::on_old(4, Scenario::Full, |client, program| {
        let (_folder, inputs) =
            with_local(program.inputs.clone(), &[("config.properties", &format!("{PATTERN}=(.*)@corp"))])?;
        let program =
            Program { inputs, ..program.clone() }.with("presto.authentication.oidc.additionalAudiences", ["trino"]);
        client.preview(&program)?.shows("from now on it decides")?.shows(PATTERN).map(drop)
    })
}
