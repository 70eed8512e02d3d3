//! An older plugin manages a stack that a newer one created.

use anyhow::{Context, Result, ensure};
use fake_aws as fake;
use serde_json::json;
use starburst_core::template::{self, VERSION};
use starburst_tests::support::outside::Outside;
use starburst_tests::support::pulumi::{Bench, STACK, failed, updated};

use super::launched::launch_text;

#[test]
async fn a_version_that_this_plugin_does_not_know_is_kept_with_its_parameters() -> Result<()> {
    let bench = Bench::new().await?;
    let newer = template::BODY.replace(&format!("\"TemplateVersion\":{VERSION}"), "\"TemplateVersion\":99").replacen(
        "\nParameters:\n",
        "\nParameters:\n  Invented: {Type: String, Default: usual}\n",
        1,
    );
    let given = [
        ("VPC", fake::seed::VPC),
        ("Subnet", fake::seed::PUBLIC_SUBNET),
        ("SecurityGroups", fake::seed::SECURITY_GROUP),
        ("WorkersCount", "3"),
        ("AlluxioS3RootMount", "s3://analytics-data/alluxio"),
        ("Invented", "by a newer plugin"),
    ];
    launch_text(&bench.simulator, STACK, &newer, &given)?;
    let imported = bench.import(STACK).await?.context("it is there")?;
    assert_eq!(imported.outputs["templateVersion"], 99);
    let mut wanted = imported.inputs.clone();
    wanted["ec2"]["workerCount"] = json!(4);
    let stored = updated(&bench, &imported, &wanted).await?;
    ensure!(Outside { simulator: &bench.simulator }.template()? == newer, "the template has changed");
    assert_eq!(super::parameter(&bench, STACK, "Invented")?, "by a newer plugin");
    assert_eq!(super::parameter(&bench, STACK, "WorkersCount")?, "4");

    wanted["stack"]["templateVersion"] = json!(VERSION.to_string());
    ensure!(failed(bench.update(&stored, &wanted).await?)?.text.contains("cannot go back"));
    Ok(())
}
