//! Each line of a configuration folder either takes effect or is reported in the preview. The preview of an upgrade
//! lists the settings that can lock users out.

use anyhow::{Result, anyhow, ensure};
use fake_aws::seed;
use serde_json::{Value as Json, json};
use starburst_core::ports::{LocalEntry, LocalFiles as _};
use starburst_core::template::reserved;
use starburst_provider::files::ProgramFiles;
use starburst_tests::support::pulumi::REGION;
use starburst_tests::support::with;

use super::{made, secured};
use crate::parity::both::{Both, named_cluster};
use crate::preview_warnings::{says, with_folder};

const PATTERN: &str = "http-server.authentication.oauth2.user-mapping.pattern";

/// Adds a local coordinator configuration folder to the program.
fn with_local(program: Json, files: &[(&str, &str)]) -> Result<(tempfile::TempDir, Json)> {
    let (folder, _) = with_folder(files)?;
    let program = with(program, "/presto/coordinatorConfiguration", json!(folder.path()));
    Ok((folder, with(program, "/stack/assetBucket", json!(seed::BUCKET))))
}

fn pinned(program: Json, version: &str) -> Json {
    with(program, "/stack/templateVersion", json!(version))
}

#[tokio::test]
async fn each_reserved_line_and_file_is_named_in_a_folder_at_s3() -> Result<()> {
    let mut both = Both::instant().await?;
    let names: Vec<String> = reserved::all().map(|one| one.name.replace('*', "x")).collect();
    let (files, properties): (Vec<_>, Vec<_>) = names.iter().partition(|name| name.starts_with("etc/"));
    let config: String = properties.iter().map(|name| format!("{name}=false\n")).collect();
    let files = files.into_iter().map(String::as_str).chain(["etc/config.properties"]);
    let entries: Vec<_> = files.map(|name| LocalEntry { name: name.into(), content: config.clone().into() }).collect();
    let archive = ProgramFiles::here().pack(&entries).map_err(|why| anyhow!(why))?;
    both.terraform.simulator.put_object(REGION, seed::BUCKET, "etc.zip", archive);

    let at =
        |key: &str| with(secured(), "/presto/coordinatorConfiguration", json!(format!("s3://{}/{key}", seed::BUCKET)));
    says(&both.previewed(&at("etc.zip")).await?, &names.iter().map(String::as_str).collect::<Vec<_>>())?;
    says(&both.previewed(&at("absent.zip")).await?, &["was not checked for lines that the login overrides"])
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
async fn the_preview_of_an_upgrade_names_each_setting_that_can_lock_users_out() -> Result<()> {
    let (_folder, program) = with_local(secured(), &[("config.properties", &format!("{PATTERN}=(.*)@corp"))])?;
    let old = pinned(program.clone(), "4");
    says(&Both::instant().await?.previewed(&old).await?, &["version 4 of the template overrides", PATTERN])?;
    let mut both = made(&old).await?;
    says(&both.previewed(&old).await?, &["SB1173", "tokens of other applications log in"])?;
    let output = both.previewed(&pinned(program, "5")).await?;
    says(
        &output,
        &["presto.authentication.oidc.additional_audiences", "`orders$archive`", "from now on it decides", PATTERN],
    )
}

#[tokio::test]
async fn folder_login_closes_alluxio_ports_or_warns() -> Result<()> {
    let mut program = with(named_cluster(), "/catalogs", secured()["catalogs"].clone());
    program["presto"] = json!({ "https": secured()["presto"]["https"], "dns": secured()["presto"]["dns"] });
    let (_folder, program) = with_local(program, &[("config.properties", "http-server.authentication.type=JWT")])?;
    says(&Both::instant().await?.previewed(&program).await?, &["SB1187", "the subnet reaches Alluxio's web ports"])?;

    let with_grants = with(program, "/presto/accessControl", secured()["presto"]["accessControl"].clone());
    let mut both = made(&pinned(with_grants.clone(), "4")).await?;
    assert_eq!(both.parameter("AlluxioWebPorts"), "open");
    let upgraded = pinned(with_grants, "5");
    says(&both.previewed(&upgraded).await?, &["Alluxio's web ports close", "alluxio.external_access_cidrs"])?;
    both.apply(&upgraded).await?;
    assert_eq!(both.parameter("AlluxioWebPorts"), "closed");
    Ok(())
}

#[tokio::test]
async fn another_https_port_of_the_workers_is_named() -> Result<()> {
    let (_folder, program) = with_folder(&[("config.properties", "http-server.https.port=9443")])?;
    says(&Both::instant().await?.previewed(&program).await?, &["HTTPS port 9443", "network.security_group_ids"])
}
