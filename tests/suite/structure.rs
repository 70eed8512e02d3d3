//! The modules of `cluster` import each other in one direction.

use anyhow::{Context, Result};
use real_clients::place;
use regex::Regex;

/// A module may use only those before it.
const ORDER: [&str; 14] = [
    "inputs",
    "api",
    "live",
    "workers",
    "validate",
    "custom_template",
    "plan",
    "observe",
    "request",
    "cost",
    "preflight",
    "guard",
    "apply",
    "status",
];

#[test]
fn modules_import_only_lower_ones() -> Result<()> {
    let root = place::workspace().join("provider/core/src/cluster");
    let rank = |name: &str| ORDER.iter().position(|module| *module == name);
    let path = Regex::new(r"(crate::cluster::|(?:super::)+)(\w+|\{[^;]*\})")?;
    let mut upward = Vec::new();
    for entry in walkdir::WalkDir::new(&root) {
        let file = entry?.into_path();
        let name = file.strip_prefix(&root)?.display().to_string();
        let Some(module) = name.strip_suffix(".rs").filter(|name| *name != "mod" && !name.ends_with("tests")) else {
            continue;
        };
        let steps: Vec<&str> = module.trim_end_matches("/mod").split('/').collect();
        let own = rank(steps[0]).with_context(|| format!("add {} to ORDER", steps[0]))?;
        let text = std::fs::read_to_string(&file)?;
        let lines = text.lines().take_while(|line| *line != "mod tests {");
        let code: String = lines.filter(|line| !line.trim().starts_with("//")).collect();
        let starts_at_root = |start: &str| start.starts_with("crate") || start.matches("super").count() == steps.len();
        for found in path.captures_iter(&code).filter(|found| starts_at_root(&found[1])) {
            let used = found[2].split(['{', ',', '}']).filter_map(|item| item.trim().split("::").next());
            upward.extend(used.filter(|used| rank(used) > Some(own)).map(|used| format!("{name} uses {used}")));
        }
    }
    assert!(upward.is_empty(), "{upward:#?}");
    Ok(())
}
