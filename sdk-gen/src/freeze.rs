//! `sdk-gen freeze`: records the facts of the current template version, and so starts the next one.

use anyhow::{Result, ensure};
use starburst_core::old_stacks::versions;
use starburst_core::template::{RELEASED, VERSION};

use crate::artifact::{self, Artifact, Mode};

const TABLE: &str = "schema/released/templates.jsonl";

/// Freezes the generated template. `generated` is what the sources would produce now.
pub fn run(generated: &[Artifact], mode: Mode) -> Result<()> {
    ensure!(
        artifact::process(generated, Mode::Check)?,
        "the generated template differs from its sources. Right after a freeze, run `sdk-gen all`. Otherwise, set \
         your changes aside, because a version must be frozen as it was released"
    );
    artifact::process(&[Artifact::new(TABLE, with_current_version()?)], mode)?;
    println!("Version {VERSION} is frozen. To generate version {}, run: cargo run -p sdk-gen -- all", VERSION + 1);
    Ok(())
}

fn with_current_version() -> Result<String> {
    Ok(format!("{RELEASED}{}\n", serde_json::to_string(versions::current())?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_freeze_adds_one_row_that_reads_back() -> Result<()> {
        let table = with_current_version()?;
        assert!(table.starts_with(RELEASED) && table.lines().count() == VERSION as usize);
        let row: versions::Version = serde_json::from_str(&table[RELEASED.len()..])?;
        assert_eq!(row, *versions::current());
        Ok(())
    }
}
