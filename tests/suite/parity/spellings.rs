//! Respelling a program's values changes nothing under either client, even for values that reach the nodes.

use anyhow::{Result, ensure};
use fake_aws::seed;
use serde_json::json;
use starburst_tests::support::terraform::core::Action;

use super::both::{Both, Outcome};
use super::{furnish, over, three_workers};

#[tokio::test]
async fn the_same_program_in_another_spelling_touches_nothing() -> Result<()> {
    let mut both = Both::new().await?;
    for simulator in both.simulators() {
        furnish(&simulator);
    }
    let digest = "abcdef0123456789".repeat(4);
    let first = over(
        &three_workers(),
        &json!({
            "ec2": { "workerInstanceType": "r5.4xlarge", "instanceProfile": "analytics-nodes",
                "rollingUpdate": { "bootTimeout": "20m", "maxBatchSize": "2" } },
            "presto": { "packageUri": "s3://analytics-data/trino-server-483.tar.gz", "packageSha256": digest,
                "allowExternalAccessOnHttp": true, "externalAccessCidrs": ["203.0.113.0/24"] },
            "stack": { "tags": { "cost": "4200" } },
        }),
    );
    let profile = format!("arn:aws:iam::{}:instance-profile/analytics-nodes", fake_aws::ACCOUNT);
    let second = over(
        &first,
        &json!({
            "network": { "vpcId": format!(" {}", seed::VPC), "securityGroupIds": [seed::SECURITY_GROUP, ""] },
            "alluxio": { "s3RootMount": "s3://analytics-data/alluxio/" },
            "ec2": { "workerInstanceType": "R5.4XLarge", "instanceProfile": profile, "imageId": "", "keyName": "",
                "rollingUpdate": { "bootTimeout": "1200s", "maxBatchSize": " 2" } },
            "presto": { "packageSha256": digest.to_uppercase(), "externalAccessCidrs": ["203.0.113.7/24"], "licenseUri": "" },
            "stack": { "roleArn": "" },
        }),
    );
    assert_eq!(both.apply(&first).await?, Outcome::Done(Action::Create));
    both.apply(&second).await?;
    ensure!(both.changes().is_empty(), "{:?}", both.changes());
    ensure!(both.refresh().await?, "it is there");
    // An unrelated update still sends the original spelling.
    let larger = over(&second, &json!({ "ec2": { "workerCount": 4 } }));
    assert_eq!(both.apply(&larger).await?, Outcome::Done(Action::Update));
    assert_eq!(both.state()?["alluxio"]["s3_root_mount"], "s3://analytics-data/alluxio");
    assert_eq!(both.apply(&second_of(&larger)).await?, Outcome::Done(Action::NoOp));
    Ok(())
}

fn second_of(program: &serde_json::Value) -> serde_json::Value {
    over(program, &json!({ "ec2": { "rollingUpdate": { "bootTimeout": "20m" } } }))
}
