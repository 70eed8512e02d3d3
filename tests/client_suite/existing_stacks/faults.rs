//! Unusable, unusual or modified custom templates either work, or fail with a clear error before anything is created.

use anyhow::{Context, Result, ensure};
use fake_aws::state::{AccountRegion, Bucket};
use fake_aws::{ACCOUNT, seed};
use serde_json::{Value as Json, json};

use super::launched::{VENDOR_BEFORE, store, template};
use super::{parameter, vendor};
use starburst_tests::support::pulumi::{Bench, STACK, created, failed, updated};

const URL: &str = "https://analytics-data.s3.amazonaws.com/joint.yaml";

/// Returns the vendor-style inputs with another template source.
fn from(source: &Json) -> Json {
    let mut wanted = vendor();
    wanted["stack"]["template"] = source.clone();
    wanted["stack"]["template"]["capabilities"] = json!(["CAPABILITY_IAM"]);
    wanted
}

/// Returns the error of a rejected create, and checks that nothing was created.
async fn refused(bench: &Bench, wanted: &Json) -> Result<String> {
    let apply_failure = failed(bench.create(wanted).await?)?;
    let made = bench.simulator.calls().into_iter().filter(|call| call.action.starts_with("Create")).count();
    ensure!(made == 0, "something was made: {}", apply_failure.text);
    ensure!(!apply_failure.text.contains("a-database-password"), "a secret is told: {}", apply_failure.text);
    Ok(apply_failure.text)
}

fn says(text: &str, parts: &[&str]) -> Result<()> {
    for part in parts {
        ensure!(text.contains(part), "no {part:?} in {text}");
    }
    Ok(())
}

#[test]
async fn a_template_that_cannot_be_used_is_refused_before_anything_is_made() -> Result<()> {
    let bench = Bench::new().await?;
    let url = |key: &str| json!({ "url": format!("https://analytics-data.s3.amazonaws.com/{key}") });
    store(&bench.simulator, "broken.yaml", "Resources: [");
    store(&bench.simulator, "other.yaml", "Resources: { Topic: { Type: 'AWS::SNS::Topic' } }");
    store(&bench.simulator, "large.yaml", &format!("{}# {}", template(VENDOR_BEFORE), "x".repeat(1_048_576)));
    let rows: &[(&str, Json, &[&str])] = &[
        ("absent", url("nowhere.yaml"), &["SB1158", "stack.template.url", "does not exist"]),
        ("malformed", url("broken.yaml"), &["SB1158", "stack.template.url"]),
        ("too large", url("large.yaml"), &["SB1158", "stack.template.url", "1048576"]),
        ("without any parameter of ours", url("other.yaml"), &["SB1159", "network.vpcId", "ec2.workerCount"]),
        ("malformed body", json!({ "body": "{" }), &["SB1158", "stack.template.body"]),
        ("nothing to keep", json!({ "current": true }), &["SB1158", "stack.template.current"]),
    ];
    for (name, source, expected) in rows {
        says(&refused(&bench, &from(source)).await?, expected).with_context(|| (*name).to_owned())?;
    }
    let mut wanted = vendor();
    wanted["stack"]["template"] = json!({ "body": template(VENDOR_BEFORE) });
    says(&refused(&bench, &wanted).await?, &["SB1157", "CAPABILITY_IAM", "AWS::IAM::Role"])
}

#[test]
async fn unreadable_template_reports_the_missing_permission() -> Result<()> {
    let bench = Bench::new().await?;
    store(&bench.simulator, "joint.yaml", &template(VENDOR_BEFORE));
    bench.simulator.settings(|settings| settings.denied.push("s3:GetObject".to_owned()));
    let told = refused(&bench, &from(&json!({ "url": URL }))).await?;
    says(&told, &["SB1158", "Access Denied", "allow s3:GetObject on arn:aws:s3:::analytics-data/joint.yaml"])
}

/// A URL without a region works for a bucket in any region. With a wrong region, the error suggests the right URL.
#[test]
async fn a_template_in_another_regions_bucket_is_used_by_its_right_name() -> Result<()> {
    let bench = Bench::new().await?;
    let there = AccountRegion { account: ACCOUNT.into(), region: "eu-central-1".into() };
    bench.simulator.with(|world| world.region(&there).buckets.insert("templates".into(), Bucket::default()));
    ensure!(bench.simulator.put_object("eu-central-1", "templates", "joint.yaml", template(VENDOR_BEFORE)));
    let url = |host: &str| json!({ "url": format!("https://templates.{host}.amazonaws.com/joint.yaml") });
    let told = refused(&bench, &from(&url("s3.us-east-1"))).await?;
    let right = "use https://templates.s3.eu-central-1.amazonaws.com/joint.yaml";
    says(&told, &["SB1158", "specified endpoint", right])?;
    for host in ["s3.eu-central-1", "s3"] {
        let stored = created(&bench, &from(&url(host))).await?;
        // The preview reads the update policies from the template in the other region.
        let mut wanted = from(&url(host));
        wanted["ec2"]["workerInstanceType"] = json!("r5.2xlarge");
        let inputs = bench.checked(Some(&stored.inputs), &wanted).await?;
        let previewed = bench.update_with(&stored, &inputs, true).await?;
        previewed.map_err(|apply_failure| anyhow::anyhow!("{}", apply_failure.text))?;
        bench.delete(&stored).await.map_err(|status| anyhow::anyhow!("{status}"))?;
    }
    Ok(())
}

/// The digest pins the content: a changed template is rejected until the digest is updated.
#[test]
async fn content_that_changed_behind_a_url_is_refused_until_its_digest_is_written() -> Result<()> {
    let bench = Bench::new().await?;
    let digest = starburst_core::stack::token::sha256;
    let old = template(VENDOR_BEFORE);
    let new = old.replace(
        "Outputs:",
        "  Topic: { Type: 'AWS::SNS::Topic' }
Outputs:",
    );
    store(&bench.simulator, "joint.yaml", &old);
    let pinned = |text: &str| from(&json!({ "url": URL, "sha256": digest(text.as_bytes()) }));
    let stored = created(&bench, &pinned(&old)).await?;
    store(&bench.simulator, "joint.yaml", &new);
    let mut wanted = pinned(&old);
    wanted["ec2"]["workerCount"] = json!(3);
    let apply_failure = failed(bench.update(&stored, &wanted).await?)?;
    says(&apply_failure.text, &["SB1163", "stack.template.sha256", &digest(new.as_bytes())])?;
    assert_eq!(parameter(&bench, STACK, "WorkersCount")?, "2", "nothing was changed");
    // The content alone changed, and the digest with it.
    updated(&bench, &stored, &pinned(&new)).await?;
    let resources = bench.simulator.call("cloudformation", "ListStackResources", json!({ "StackName": STACK }));
    let resources = resources.map_err(|error| anyhow::anyhow!("{error}"))?.to_string();
    ensure!(resources.contains("Topic"), "{resources}");
    let mut wanted = from(&json!({ "body": old, "sha256": digest(old.as_bytes()) }));
    let (_, failures) = bench.check(None, &wanted).await?;
    ensure!(
        failures.iter().any(|(path, why)| path == "stack.template.sha256" && why.contains("SB1111")),
        "{failures:?}"
    );
    wanted["stack"]["template"] = json!({ "url": URL, "sha256": "abc" });
    ensure!(!bench.check(None, &wanted).await?.1.is_empty(), "three digits are no digest");
    Ok(())
}

#[test]
async fn macros_need_their_capability() -> Result<()> {
    let bench = Bench::new().await?;
    let text = format!("Transform: AWS::LanguageExtensions\n{}", template(VENDOR_BEFORE));
    let told = refused(&bench, &from(&json!({ "body": text }))).await?;
    says(&told, &["SB1157", "CAPABILITY_AUTO_EXPAND", "AWS::LanguageExtensions"])
}

/// Many templates look up their image in a public SSM parameter.
#[test]
async fn a_parameter_of_systems_manager_is_filled_by_name() -> Result<()> {
    const IMAGE: &str = "/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-x86_64";
    let bench = Bench::new().await?;
    let text = template(VENDOR_BEFORE);
    let declared = "Image: { Type: \"AWS::EC2::Image::Id\", Default: ami-0a0a0a0a0a0a0a0a0 }";
    ensure!(text.contains(declared));
    let text = text.replace(
        declared,
        &format!("Image: {{ Type: \"AWS::SSM::Parameter::Value<AWS::EC2::Image::Id>\", Default: {IMAGE} }}"),
    );
    let mut wanted = from(&json!({ "body": text }));
    wanted["stack"]["template"]["parameterAliases"] = json!({ "ImageId": "Image" });
    wanted["ec2"]["imageId"] = json!(seed::IMAGE_X86);
    says(&refused(&bench, &wanted).await?, &["SB1154", "ec2.imageId", "Systems Manager"])?;
    wanted["ec2"]["imageId"] = Json::Null;
    let stored = created(&bench, &wanted).await?;
    assert_eq!(parameter(&bench, STACK, "Image")?, IMAGE);
    let refreshed = bench.refresh(&stored).await?.context("it is there")?;
    assert_eq!(refreshed.inputs, stored.inputs, "the name is no drift from the image that it stands for");
    Ok(())
}
