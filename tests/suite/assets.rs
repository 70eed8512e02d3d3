//! Local files, assets and archives: an upload has exactly the files that the program names, or the preview refuses it.

use std::path::{Path, PathBuf};

use anyhow::{Result, anyhow, ensure};
use fake_aws::seed;
use serde_json::{Value as Json, json};
use starburst_core::ports::{LocalEntry, LocalFiles as _};
use starburst_core::stack::token;
use starburst_provider::files::ProgramFiles;
use starburst_provider::pulumi::decode::{ARCHIVE, ASSET, SECRET, SIGNATURE};
use starburst_tests::support::deployment::{Program, Tool, on_both};
use starburst_tests::support::pulumi::{Bench, created};

const FOLDER: &str = "presto.coordinatorConfiguration";
const SCRIPT: &str = "presto.bootstrapScript";
const PROPERTY: &str = "query.max-stage-count=100\n";

fn program(input: &str, value: Json) -> Program {
    Program::default().with("stack.assetBucket", seed::BUCKET).with(input, value)
}

fn archive_of(assets: Json) -> Json {
    json!({ SIGNATURE: ARCHIVE, "hash": "aa", "assets": assets })
}

fn at(signature: &str, path: &Path) -> Json {
    json!({ SIGNATURE: signature, "hash": "bb", "path": path })
}

fn text(content: &str) -> Json {
    json!({ SIGNATURE: ASSET, "hash": "cc", "text": content })
}

fn zip(files: &[(&str, &[u8])]) -> Result<Vec<u8>> {
    let entries = files.iter().map(|(name, content)| LocalEntry { name: (*name).into(), content: content.to_vec() });
    ProgramFiles::here().pack(&Vec::from_iter(entries)).map_err(|why| anyhow!(why))
}

fn write(folder: &Path, name: &str, content: impl AsRef<[u8]>) -> Result<PathBuf> {
    let path = folder.join(name);
    std::fs::create_dir_all(path.parent().unwrap_or(folder))?;
    std::fs::write(&path, content)?;
    Ok(path)
}

#[tokio::test]
async fn an_archive_of_assets_is_uploaded_as_written_and_recognized_after_an_import() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let wallet = zip(&[("inner", b"key".as_slice())])?;
    write(folder.path(), "conf/etc/config.properties", PROPERTY)?;
    let wallet_path = write(folder.path(), "wallet.zip", &wallet)?;
    let assets = json!({
        ".": at(ARCHIVE, &folder.path().join("conf")),
        "etc/wallet.zip": at(ASSET, &wallet_path),
        "./etc\\unpacked/": at(ARCHIVE, &wallet_path),
    });
    let program = program(FOLDER, archive_of(assets));
    let expected = zip(&[
        ("etc/config.properties", PROPERTY.as_bytes()),
        ("etc/unpacked/inner", b"key".as_slice()),
        ("etc/wallet.zip", wallet.as_slice()),
    ])?;
    let digest = token::digest(&[expected.as_slice()]);

    let bench = Bench::instant().await?;
    let stored = created(&bench, &program.inputs).await?;
    let imported = bench.import(&stored.id).await?.ok_or_else(|| anyhow!("no cluster"))?;
    let uri = imported.inputs["presto"]["coordinatorConfiguration"].to_string();
    ensure!(uri.contains(&digest[..32]), "{uri}");

    // The plan compares this digest with the name of the upload, and in later runs with the stored digest.
    let first = bench.checked(Some(&imported.inputs), &program.inputs).await?;
    let second = bench.checked(Some(&first), &program.inputs).await?;
    for checked in [&first, &second] {
        assert_eq!(checked["presto"]["coordinatorConfiguration"]["hash"], json!(digest));
    }
    write(folder.path(), "conf/etc/notes.txt", "new")?;
    let changed = bench.checked(Some(&second), &program.inputs).await?;
    let as_new = bench.checked(None, &program.inputs).await?;
    assert_ne!(changed["presto"]["coordinatorConfiguration"]["hash"], json!(digest));
    assert_eq!(changed["presto"]["coordinatorConfiguration"], as_new["presto"]["coordinatorConfiguration"]);
    Ok(())
}

/// Pulumi's own digest skips linked folders.
#[cfg(unix)]
#[test]
fn an_edit_below_a_linked_folder_is_a_change() -> Result<()> {
    let folder = tempfile::tempdir()?;
    write(folder.path(), "shared/catalog/tpch.properties", "connector.name=tpch\n")?;
    std::os::unix::fs::symlink(folder.path().join("shared"), folder.path().join("etc"))?;
    let program = program(FOLDER, archive_of(json!({ "etc": at(ARCHIVE, &folder.path().join("etc")) })));
    let mut pulumi = Tool::PulumiBench.start()?;
    pulumi.apply(&program)?.success()?;
    pulumi.preview(&program)?.empty()?;
    write(folder.path(), "shared/catalog/tpch.properties", "connector.name=tpcds\n")?;
    ensure!(pulumi.preview(&program)?.success()?.has_changes);
    Ok(())
}

#[test]
fn an_archive_that_would_lose_a_file_is_refused() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let tar = write(folder.path(), "etc.tar.gz", "packed")?;
    let remote = json!({ SIGNATURE: ASSET, "uri": "s3://analytics-data/a" });
    let mut pulumi = Tool::PulumiBench.start()?;
    for (assets, words) in [
        (json!({ "etc": at(ARCHIVE, &tar) }), "etc.tar.gz, which is neither a folder nor a .zip archive"),
        (json!({ "etc/a": text("1"), "etc//a": text("2") }), "contains `etc/a` twice"),
        (json!({ "etc/../a": text("1") }), "a file named `etc/../a`"),
        (json!({ "etc/a": text("1"), "etc/b": remote }), "an s3:// URI at `etc/b`"),
    ] {
        pulumi.preview(&program(FOLDER, archive_of(assets)))?.refused(words)?;
    }
    Ok(())
}

#[test]
fn a_path_of_the_wrong_kind_is_refused() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let tar = write(folder.path(), "conf.tar.gz", "packed")?;
    for name in ["one/a.sh", "two/a.sh", "two/b.sh"] {
        write(folder.path(), name, "true\n")?;
    }
    on_both(|client| {
        client.preview(&program(FOLDER, json!(tar)))?.refused("neither a folder nor a .zip archive")?;
        client.preview(&program(SCRIPT, json!(folder.path().join("two"))))?.refused("its path has 2 files")?;
        client.preview(&program(SCRIPT, json!(folder.path().join("one"))))?.success().map(drop)
    })
}

/// The client's digest is the same, so this is what an earlier plugin leaves in the state.
#[test]
fn an_unchanged_archive_that_lost_a_file_is_only_a_warning() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let tar = write(folder.path(), "etc.tar.gz", "packed")?;
    let mut pulumi = Tool::PulumiBench.start()?;
    pulumi.apply(&program(FOLDER, archive_of(json!({ "etc/notes.txt": text("1") }))))?.success()?;
    let next = program(FOLDER, archive_of(json!({ "etc": at(ARCHIVE, &tar) })));
    let next = next.with("presto.properties", json!({ "query.max-stage-count": "100" }));
    pulumi.preview(&next)?.success()?.shows("neither a folder nor a .zip archive").map(drop)
}

#[test]
fn a_secret_file_gets_a_warning() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let script = write(folder.path(), "boot.sh", "true\n")?;
    let mut pulumi = Tool::PulumiBench.start()?;
    for asset in [text("true\n"), at(ASSET, &script)] {
        let secret = json!({ SIGNATURE: SECRET, "value": asset });
        pulumi.preview(&program(SCRIPT, secret))?.success()?.shows("SB1168")?.shows("can read its upload")?;
    }
    Ok(())
}
