//! Local files that change after a plan or in the bucket, or are missing.

use anyhow::Result;
use fake_aws::seed;
use serde_json::json;
use starburst_tests::support::deployment::{Program, Tool};
use tempfile::NamedTempFile;

use super::{Path, with_cluster};

const SCRIPT: &str = "#!/bin/bash\ntrue\n";

/// Returns a program with a local script.
pub fn with_script() -> Result<(Program, NamedTempFile)> {
    let file = NamedTempFile::new()?;
    std::fs::write(&file, SCRIPT)?;
    Ok((
        Program::default().with("stack.assetBucket", seed::BUCKET).with("presto.bootstrapScript", json!(file.path())),
        file,
    ))
}

#[test]
fn a_file_changes_after_a_saved_plan() -> Result<()> {
    let (program, file) = with_script()?;
    with_cluster(&[Tool::Terraform], &program, |cluster| {
        for path in [Path::Update, Path::DeleteFirst, Path::Flag, Path::Option] {
            cluster.stays(|client, _| {
                client.preview(&path.of(&program))?.success()?;
                std::fs::write(&file, format!("{SCRIPT}echo changed\n"))?;
                client.apply(&path.of(&program))?.refused("SB3009")?;
                Ok(std::fs::write(&file, SCRIPT)?)
            })?;
        }
        Ok(())
    })
}

#[test]
fn a_replacement_needs_the_files_and_a_destroy_does_not() -> Result<()> {
    let (program, file) = with_script()?;
    with_cluster(&Tool::ALL, &program, |cluster| {
        std::fs::remove_file(&file)?;
        let before = cluster.inventory();
        cluster.client.apply(&Path::DeleteFirst.of(&program))?.refused("SB1002")?;
        assert_eq!(cluster.inventory(), before);
        cluster.client.destroy(&Path::Update.of(&program))?.success()?;
        assert_eq!(cluster.inventory().stacks.len(), 0);
        Ok(std::fs::write(&file, SCRIPT)?)
    })
}

#[test]
fn an_altered_upload_is_not_overwritten() -> Result<()> {
    let (program, _file) = with_script()?;
    with_cluster(&Tool::BENCHES, &program, |cluster| {
        let simulator = cluster.client.simulator();
        // Returns how many objects had the script's content.
        let alter = || {
            simulator.with(|state| {
                let buckets = state.places.values_mut().flat_map(|region| region.buckets.values_mut());
                let mut altered = 0;
                for (content, ..) in buckets.flat_map(|bucket| bucket.objects.values_mut()) {
                    if content.as_slice() == SCRIPT.as_bytes() {
                        content.push(b'#');
                        altered += 1;
                    }
                }
                altered
            })
        };
        assert_eq!(alter(), 1);
        cluster.apply(&program.with("monitoring.logRetentionDays", 90))?;
        assert_eq!(alter(), 0);
        Ok(())
    })
}
