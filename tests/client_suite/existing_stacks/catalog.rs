//! `getJointTemplate` as a product of AWS Service Catalog: the examples, and a cluster that was launched from it.

use std::fs;
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use fake_aws::seed;
use real_clients::missing::or_skip;
use real_clients::program::TYPESCRIPT_PACKAGE;
use real_clients::terraform::ProjectOptions;
use real_clients::{Client, TerraformProject, command, node, place, plugin, sdk};
use serde_json::{Value as Json, json};
use starburst_provider::pulumi::wire::diff_response::DiffChanges;
use starburst_tests::demo::Aws;
use starburst_tests::demo::backend::Backend;

use super::launched::launch_text;
use starburst_tests::support::pulumi::Bench;

/// Follows Service Catalog's naming for the stacks of provisioned products.
const PRODUCT: &str = "SC-123456789012-pp-4u2wj6rtdb3hm";
const LIMIT: Duration = Duration::from_secs(600);

fn folder(language: &str) -> std::path::PathBuf {
    place::workspace().join("examples/service-catalog").join(language)
}

/// Returns the resources that the TypeScript program creates, by type. Constraints are under their own type.
fn made() -> Result<Json> {
    let copy = tempfile::TempDir::with_prefix("catalogue-")?;
    for file in ["index.ts", "tsconfig.json"] {
        fs::copy(folder("pulumi").join(file), copy.path().join(file))?;
    }
    fs::write(copy.path().join("catalog.test.ts"), include_str!("catalog.test.ts"))?;
    let template = command::run(Command::new(plugin::pulumi()?).arg("template"), LIMIT)?.success()?;
    fs::write(copy.path().join("joint.yaml"), template.stdout)?;
    let schema = place::workspace().join("schema/generated/pulumi-schema.json");
    node::link(copy.path(), &[(TYPESCRIPT_PACKAGE, sdk::typescript(&schema)?.as_path())])?;
    let mut node = Command::new(node::find("node")?);
    node.args(["-r", "ts-node/register/transpile-only", "--test", "catalog.test.ts"]).current_dir(copy.path());
    command::run(&mut node, LIMIT)?.success()?;
    Ok(serde_json::from_str(&fs::read_to_string(copy.path().join("made.json"))?)?)
}

/// The program defines the product, its template is launched as by Service Catalog, and the plugin imports the stack.
async fn by_pulumi() -> Result<()> {
    let made = made()?;
    let object = &made["aws:s3/bucketObjectv2:BucketObjectv2"];
    let artifact = &made["aws:servicecatalog/product:Product"]["provisioningArtifactParameters"];
    let url = format!("https://analytics-data.s3.amazonaws.com/{}", object["key"].as_str().context("a key")?);
    assert_eq!(artifact["templateUrl"], url.as_str());
    let rules = made["TEMPLATE"]["parameters"].as_str().context("a template constraint")?;
    for pinned in
        [r#"[{"Ref":"PermissionsBoundary"},"arn:aws:iam::1:policy/b"]"#, r#"[{"Ref":"IamInstanceProfile"},""]"#]
    {
        ensure!(rules.contains(pinned), "{rules}");
    }
    let bench = Bench::new().await?;
    let given = [
        ("VPC", seed::VPC),
        ("Subnet", seed::PUBLIC_SUBNET),
        ("SecurityGroups", seed::SECURITY_GROUP),
        ("WorkersCount", "3"),
        ("AlluxioS3RootMount", "s3://analytics-data/alluxio"),
    ];
    launch_text(&bench.simulator, PRODUCT, object["content"].as_str().context("a text")?, &given)?;
    let imported = bench.import(PRODUCT).await?.context("it is there")?;
    ensure!(imported.inputs["stack"]["template"].is_null(), "the bundled template is recognised: {}", imported.inputs);
    let inputs = bench.checked(Some(&imported.inputs), &imported.inputs).await?;
    assert_eq!(bench.diff(&imported, &inputs).await?.changes(), DiffChanges::DiffNone);
    Ok(())
}

#[test]
async fn pulumi_creates_a_product_and_imports_its_cluster() -> Result<()> {
    or_skip(by_pulumi().await)
}

/// Only plans, with the official AWS provider, because no local backend supports Service Catalog.
fn by_terraform() -> Result<()> {
    let mirror = plugin::aws_provider_mirror()?;
    let backend = Backend::start(Aws::Ministack, 1.0)?;
    let options = ProjectOptions::of_folder(Client::Terraform115, &folder("terraform"))?;
    let project = TerraformProject::new(ProjectOptions { env: backend.env(), mirror: Some(mirror), ..options })?;
    project.set_variables(&json!({
        "bucket": "analytics-data", "launch_role_arn": "arn:aws:iam::123456789012:role/launches-clusters",
        "users_arn": "arn:aws:iam::123456789012:role/analysts",
        "boundary_arn": "arn:aws:iam::123456789012:policy/starburst-boundary",
    }))?;
    project.validate()?.success()?;
    let plan = project.plan(&[])?.success()?;
    for part in ["9 to add", "IamInstanceProfile must be empty", "joint-template/v", "starburst:PrestoAlluxioCluster"] {
        ensure!(plan.text().contains(part), "no {part:?} in:\n{}", plan.text());
    }
    Ok(())
}

#[test]
fn a_product_of_the_bundled_template_is_planned_by_terraform() -> Result<()> {
    or_skip(by_terraform())
}
