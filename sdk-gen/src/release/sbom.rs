//! Generates the plugin's bill of materials for one platform, as CycloneDX 1.6 (<https://cyclonedx.org/docs/1.6/json>).
//! It lists the linked crates from `cargo metadata`, and omits test and build dependencies and procedural macros,
//! which only run in the compiler.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, Result};
use cargo_metadata::{CargoOpt, DependencyKind, Metadata, MetadataCommand, Package, PackageId, TargetKind};
use chrono::{DateTime, SecondsFormat};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

use super::VERSION;
use super::compile::CRATE;
use super::platform::Platform;
use crate::artifact::root;

/// Returns the file name.
pub fn file(platform: Platform) -> String {
    format!("starburst-v{VERSION}-{}.cdx.json", platform.with_hyphen())
}

/// Returns the bill of materials for a target triple, as JSON.
pub fn bill(target: &str, epoch: u64) -> Result<String> {
    let metadata = metadata(target)?;
    let linked = linked(&metadata)?;
    let packages: BTreeMap<&PackageId, &Package> =
        metadata.packages.iter().map(|package| (&package.id, package)).collect();
    let find = |id: &PackageId| packages.get(id).copied().context("a dependency is missing from the package list");
    let (mut components, mut dependencies) = (Vec::new(), Vec::new());
    for (id, needs) in &linked {
        let package = find(id)?;
        if package.name.as_str() != CRATE {
            components.push(component(package));
        }
        let needs = needs.iter().map(|need| find(need).map(purl)).collect::<Result<BTreeSet<_>>>()?;
        dependencies.push((purl(package), json!({ "ref": purl(package), "dependsOn": needs })));
    }
    components.sort_by_key(|component| component["purl"].to_string());
    dependencies.sort_by(|a, b| a.0.cmp(&b.0));
    let dependencies: Vec<Value> = dependencies.into_iter().map(|(_, entry)| entry).collect();
    let this =
        find(linked.keys().find(|id| find(id).is_ok_and(|it| it.name.as_str() == CRATE)).context("the plugin")?)?;
    let content = json!({ "components": components, "dependencies": dependencies });
    let mut bill = json!({
        "bomFormat": "CycloneDX",
        "specVersion": "1.6",
        "serialNumber": format!("urn:uuid:{}", uuid(&content.to_string())),
        "version": 1,
        "metadata": { "timestamp": timestamp(epoch), "component": {
            "type": "application", "bom-ref": purl(this), "name": "pulumi-resource-starburst", "version": VERSION,
            "licenses": licenses(this), "purl": purl(this),
        } },
    });
    for key in ["components", "dependencies"] {
        bill[key] = content[key].clone();
    }
    Ok(serde_json::to_string_pretty(&bill)? + "\n")
}

fn metadata(target: &str) -> Result<Metadata> {
    let mut command = MetadataCommand::new();
    command.manifest_path(root().join("Cargo.toml")).features(CargoOpt::SomeFeatures(Vec::new()));
    command.other_options(vec!["--locked".to_owned(), "--filter-platform".to_owned(), target.to_owned()]);
    command.exec().context("running cargo metadata")
}

/// Returns the plugin's crate and its transitive runtime dependencies, each with its direct dependencies.
fn linked(metadata: &Metadata) -> Result<BTreeMap<PackageId, BTreeSet<PackageId>>> {
    let resolve = metadata.resolve.as_ref().context("cargo returned no dependency graph")?;
    let plugin =
        metadata.packages.iter().find(|package| package.name.as_str() == CRATE).context("the plugin's crate")?;
    let macros: BTreeSet<&PackageId> = metadata
        .packages
        .iter()
        .filter(|package| package.targets.iter().any(|target| target.is_kind(TargetKind::ProcMacro)))
        .map(|package| &package.id)
        .collect();
    let (mut linked, mut open) = (BTreeMap::new(), vec![plugin.id.clone()]);
    while let Some(id) = open.pop() {
        if linked.contains_key(&id) {
            continue;
        }
        let node = resolve.nodes.iter().find(|node| node.id == id).context("a dependency is unresolved")?;
        let runs = |kind: &cargo_metadata::DepKindInfo| kind.kind == DependencyKind::Normal;
        let kept = node.deps.iter().filter(|dep| dep.dep_kinds.iter().any(runs) && !macros.contains(&dep.pkg));
        let needs: BTreeSet<PackageId> = kept.map(|dep| dep.pkg.clone()).collect();
        open.extend(needs.iter().cloned());
        linked.insert(id, needs);
    }
    Ok(linked)
}

fn component(package: &Package) -> Value {
    json!({
        "type": "library", "bom-ref": purl(package), "name": package.name.as_str(),
        "version": package.version.to_string(), "licenses": licenses(package), "purl": purl(package),
    })
}

/// Returns the package URL (<https://github.com/package-url/purl-spec>).
fn purl(package: &Package) -> String {
    format!("pkg:cargo/{}@{}", package.name, package.version)
}

fn licenses(package: &Package) -> Value {
    // Older crates use a slash instead of SPDX's `OR`.
    let expression = package.license.as_deref().map(|text| text.replace('/', " OR "));
    expression.map_or(json!([]), |expression| json!([{ "expression": expression }]))
}

/// Derives a UUID from the content (version 8, the custom format of RFC 9562).
fn uuid(content: &str) -> String {
    let digest = hex::encode(Sha256::digest(content.as_bytes()));
    let part = |from: usize, to: usize| digest.get(from..to).unwrap_or_default();
    format!("{}-{}-8{}-a{}-{}", part(0, 8), part(8, 12), part(12, 15), part(15, 18), part(18, 30))
}

/// ISO 8601, UTC.
fn timestamp(epoch: u64) -> String {
    let time = DateTime::from_timestamp(epoch.cast_signed(), 0).unwrap_or_default();
    time.to_rfc3339_opts(SecondsFormat::Secs, true)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formats_timestamps_as_rfc3339() {
        assert_eq!(timestamp(0), "1970-01-01T00:00:00Z");
        assert_eq!(timestamp(1_709_164_800), "2024-02-29T00:00:00Z");
        assert_eq!(timestamp(1_735_689_599), "2024-12-31T23:59:59Z");
    }

    #[test]
    fn sbom_lists_only_linked_crates() -> Result<()> {
        let bill: Value = serde_json::from_str(&bill(&super::super::compile::host()?, 0)?)?;
        let names: Vec<&str> =
            bill["components"].as_array().into_iter().flatten().filter_map(|it| it["name"].as_str()).collect();
        for linked in ["aws-sdk-cloudformation", "tonic", "rustls", "starburst-core"] {
            assert!(names.contains(&linked), "{linked}");
        }
        for absent in
            ["proptest", "insta", "criterion", "starburst-tests", "sdk-gen", "protox", "serde_derive", "syn", "cc"]
        {
            assert!(!names.contains(&absent), "{absent}");
        }
        assert_eq!(bill["metadata"]["component"]["version"], VERSION);
        Ok(())
    }
}
