//! Local folders under Terraform: the plan compares a digest of the content, and the apply uploads only the planned
//! content.

use anyhow::{Result, ensure};
use serde_json::{Value as Json, json};
use starburst_tests::support::with;

use starburst_tests::support::terraform::bench::TerraformBench;
use starburst_tests::support::terraform::client::errors;
use starburst_tests::support::terraform::core::Action;
use starburst_tests::support::terraform::{changes, three_workers};

fn folder(content: &str) -> Result<tempfile::TempDir> {
    let folder = tempfile::tempdir()?;
    write(&folder, content)?;
    Ok(folder)
}

fn write(folder: &tempfile::TempDir, content: &str) -> Result<()> {
    std::fs::create_dir_all(folder.path().join("etc"))?;
    Ok(std::fs::write(folder.path().join("etc/config.properties"), content)?)
}

fn configured(folder: &tempfile::TempDir) -> Json {
    let config = with(three_workers(), "/presto/worker_configuration", json!(folder.path().to_string_lossy()));
    with(config, "/stack/asset_bucket", json!("analytics-data"))
}

#[tokio::test]
async fn changed_folder_content_is_an_update() -> Result<()> {
    let mut bench = TerraformBench::new().await?;
    let folder = folder("query.max-memory=10GB")?;
    let config = configured(&folder);
    let made = bench.apply(&config).await?;
    let digest = made.state["presto"]["worker_configuration_digest"].clone();
    ensure!(digest.as_str().is_some_and(|digest| digest.len() == 64), "{digest}");
    assert_eq!(made.state["presto"]["worker_configuration"], config["presto"]["worker_configuration"]);
    assert_eq!(bench.plan(&config).await?.action, Action::NoOp);

    write(&folder, "query.max-memory=20GB")?;
    let planned = bench.plan(&config).await?;
    assert_eq!(planned.action, Action::Update);
    ensure!(planned.state["presto"]["worker_configuration_digest"] != digest, "{:?}", planned.changes);
    let changed = bench.apply(&config).await?;
    ensure!(changed.state["presto"]["worker_configuration_digest"] != digest, "{}", changed.state);
    assert_eq!(bench.plan(&config).await?.action, Action::NoOp);
    Ok(())
}

/// Stray files, line endings and byte order marks do not change the configuration.
#[tokio::test]
async fn stray_files_and_line_endings_are_ignored() -> Result<()> {
    let mut bench = TerraformBench::new().await?;
    let folder = folder("query.max-memory=10GB\nquery.client.timeout=5m\n")?;
    let config = configured(&folder);
    bench.apply(&config).await?;
    for left in [".DS_Store", "etc/Thumbs.db", "etc/config.properties~"] {
        std::fs::write(folder.path().join(left), "left")?;
    }
    for saved in [
        "query.max-memory=10GB\r\nquery.client.timeout=5m\r\n",
        "\u{feff}query.max-memory=10GB\nquery.client.timeout=5m\n",
    ] {
        write(&folder, saved)?;
        assert_eq!(bench.plan(&config).await?.action, Action::NoOp, "{saved:?}");
    }
    write(&folder, "query.max-memory=10G\n")?;
    let refused = bench.try_plan(&config).await?;
    ensure!(format!("{:?}", refused.diagnostics).contains("10GB"), "{:?}", refused.diagnostics);
    Ok(())
}

#[tokio::test]
async fn content_that_changes_between_plan_and_apply_is_a_conflict() -> Result<()> {
    let mut bench = TerraformBench::new().await?;
    let folder = folder("query.max-memory=10GB")?;
    let config = configured(&folder);
    let planned = bench.plan(&config).await?;
    write(&folder, "query.max-memory=20GB")?;
    bench.restart().await?;
    // Clients detect the difference when they plan again during the apply. The provider must catch it if they do not.
    let client = bench.client();
    let completed = bench.completed(&config)?;
    let answer = starburst_tests::support::terraform::client::PlanAnswer {
        state: planned.state.clone(),
        replace: Vec::new(),
        private: Vec::new(),
        identity: None,
        deferred: None,
        diagnostics: Vec::new(),
    };
    let (made, told) = client.apply(None, &answer, &completed).await?;
    ensure!(made.is_none(), "nothing is made");
    let refused = errors(&told).first().map(|told| (told.path.clone(), told.text())).unwrap_or_default();
    assert_eq!(refused.0, "presto.worker_configuration", "{}", refused.1);
    assert_eq!(changes(&bench), Vec::<String>::new());
    Ok(())
}
