//! `sdk-gen freeze`: keeps the current template version byte for byte, and so starts the next one.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result, ensure};
use sha2::{Digest as _, Sha256};
use starburst_core::template::VERSION;

use crate::artifact::{self, Artifact, Mode};
use crate::node_script::hex;

pub const FOLDER: &str = "schema/template-versions";
/// The digests of the frozen files, in the format of `sha256sum`.
pub const DIGESTS: &str = "SHA256SUMS";
/// The list of versions that the plugin includes.
const TABLE: &str = "released.rs";
/// The extensions of a version's files.
const EXTENSIONS: [&str; 3] = ["yaml", "json", "fixed.json"];

/// Freezes the generated template. `generated` is what the sources would produce now.
pub fn run(generated: &[Artifact], mode: Mode) -> Result<()> {
    ensure!(
        artifact::process(generated, Mode::Check)?,
        "the generated template differs from its sources. Right after a freeze, run `sdk-gen all`. Otherwise, set \
         your changes aside, because a version must be frozen as it was released"
    );
    artifact::process(&files(&artifact::root(), VERSION)?, mode)?;
    if mode == Mode::Write {
        println!("Version {VERSION} is frozen. To generate version {}, run: cargo run -p sdk-gen -- all", VERSION + 1);
    }
    Ok(())
}

/// Returns the copies of the generated template, and the digests and the table with their new lines.
fn files(root: &Path, number: u32) -> Result<Vec<Artifact>> {
    let read = |path: String| fs::read_to_string(root.join(&path)).with_context(|| format!("reading {path}"));
    let (mut digests, mut files) = (read(format!("{FOLDER}/{DIGESTS}"))?, Vec::new());
    ensure!(!digests.contains(&format!("  {number}.yaml\n")), "version {number} is already frozen");
    for extension in EXTENSIONS {
        let text = read(format!("schema/generated/joint-template.{extension}"))?;
        digests += &format!("{}  {number}.{extension}\n", hex(&Sha256::digest(&text)));
        files.push(Artifact::new(format!("{FOLDER}/{number}.{extension}"), text));
    }
    let table = read(format!("{FOLDER}/{TABLE}"))?;
    let rows = table.strip_suffix("]\n").with_context(|| format!("{TABLE} does not end with a bracket"))?;
    let [body, json, fixed] = EXTENSIONS.map(|extension| format!("include_str!(\"{number}.{extension}\")"));
    let row = format!("Version {{ number: {number}, body: {body}, json: Some({json}), fixed: Some({fixed}) }}");
    files.push(Artifact::new(format!("{FOLDER}/{DIGESTS}"), digests));
    files.push(Artifact::new(format!("{FOLDER}/{TABLE}"), format!("{rows}    {row},\n]\n")));
    Ok(files)
}

#[cfg(test)]
mod tests {
    use starburst_core::template::{BODY, JSON};

    use super::*;

    #[test]
    fn freeze_copies_the_template_and_only_adds_lines() -> Result<()> {
        let root = artifact::root();
        let [yaml, json, _, digests, table] = files(&root, VERSION)?.try_into().expect("five files");
        assert_eq!(yaml.path(), format!("{FOLDER}/{VERSION}.yaml"));
        assert!(yaml.content() == BODY && json.content() == JSON);
        let added = digests.content().strip_prefix(&fs::read_to_string(root.join(digests.path()))?);
        assert!(
            added.expect("the old digests").starts_with(&format!("{}  {VERSION}.yaml\n", hex(&Sha256::digest(BODY))))
        );
        let before = fs::read_to_string(root.join(table.path()))?;
        let added = Vec::from_iter(table.content().lines().filter(|line| !before.lines().any(|old| old == *line)));
        assert!(matches!(added[..], [row] if row.contains(&format!("number: {VERSION},"))), "{added:?}");
        Ok(())
    }

    #[test]
    fn a_version_is_frozen_only_once() {
        let error = files(&artifact::root(), VERSION - 1).expect_err("it is released");
        assert_eq!(error.to_string(), format!("version {} is already frozen", VERSION - 1));
    }
}
