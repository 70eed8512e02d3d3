//! A first cluster under both clients: the fewest inputs, and the mistakes that its preview finds.

use anyhow::{Result, ensure};
use fake_aws::seed;
use serde_json::{Value as Json, json};
use starburst_tests::support::terraform::core::Action;
use starburst_tests::support::with;

use crate::parity::both::{Both, Outcome, named_cluster};
use crate::preview_warnings::says;

fn with_subnet_only() -> Json {
    with(named_cluster(), "/network", json!({ "subnetId": seed::PUBLIC_SUBNET }))
}

#[tokio::test]
async fn a_subnet_and_a_bucket_suffice() -> Result<()> {
    let program = with(with_subnet_only(), "/ec2", json!({ "autoScaling": { "minWorkers": 2, "maxWorkers": 5 } }));
    let mut both = Both::new().await?;
    assert_eq!(both.apply(&program).await?, Outcome::Done(Action::Create));
    assert_eq!([both.parameter("VPC"), both.parameter("WorkersCount")], [seed::VPC, "2"]);
    assert!(both.refresh().await?);
    let named = with(program.clone(), "/network/vpcId", json!(seed::VPC));
    for same in [&program, &named] {
        both.apply(same).await?;
        assert_eq!(both.changes(), [""; 0]);
    }
    let larger = with(program, "/ec2/autoScaling/minWorkers", json!(3));
    assert_eq!(both.apply(&larger).await?, Outcome::Done(Action::Update));
    let (_, failures) = both.pulumi.check(Some(&larger), &with(larger.clone(), "/ec2/autoScaling", Json::Null)).await?;
    says(&format!("{failures:?}"), &["needs a size"])?;
    both.destroy().await
}

#[tokio::test]
async fn only_an_empty_list_removes_the_security_groups() -> Result<()> {
    let mut both = Both::instant().await?;
    let groups = |ids: Json| with(with_subnet_only(), "/network/securityGroupIds", ids);
    let (one, none) = (json!([seed::SECURITY_GROUP]), json!(["none"]));
    for (ids, sent) in [
        (json!([]), &none),
        (one.clone(), &one),
        (json!([]), &none),
        (one.clone(), &one),
        (Json::Null, &one),
        (json!([]), &none),
    ] {
        both.apply(&groups(ids)).await?;
        assert_eq!(both.parameter("SecurityGroups"), *sent);
    }
    says(&both.previewed(&groups(json!([seed::OTHER_SECURITY_GROUP]))).await?, &["not in the VPC of network.subnet_id"])
}

#[tokio::test]
async fn the_preview_names_what_does_not_exist() -> Result<()> {
    let secret = "arn:aws:secretsmanager:us-east-1:123456789012:secret:none-AbCdEf:key::";
    let certificate = |name: &str| format!("arn:aws:acm:us-east-1:123456789012:certificate/{name}");
    let mut both = Both::instant().await?;
    both.previewed(&named_cluster()).await?;
    both.terraform.simulator.with(|state| {
        state
            .places
            .values_mut()
            .for_each(|region| drop(region.certificates.insert(certificate("kept"), Default::default())))
    });
    for (input, value, words) in [
        ("/presto/https/certificateSecretArn", json!(secret), "the secret does not exist"),
        (
            "/catalogs/crm/mysql",
            json!({ "host": "db", "userName": "a", "passwordSecretArn": secret }),
            "the secret does not exist",
        ),
        ("/presto/https/certificateArn", json!(certificate("none")), "certificate/none does not exist"),
        ("/presto/https/certificateArn", json!(certificate("kept")), "not exportable"),
        ("/presto/dns", json!({ "name": "a.corp.example", "hostedZoneId": "Z404" }), "Z404 does not exist"),
        (
            "/presto/dns",
            json!({ "name": "a.notcorp.example", "hostedZoneId": seed::HOSTED_ZONE }),
            "the zone is for corp.example",
        ),
        ("/ec2/kmsKeyId", json!("alias/none"), "alias/none does not exist"),
        ("/network/subnetId", json!(seed::PRIVATE_SUBNET), "NAT gateway, at about $46 per TB"),
    ] {
        says(&both.previewed(&with(with_subnet_only(), input, value)).await?, &[words])?;
    }
    let right = with(
        with_subnet_only(),
        "/presto/dns",
        json!({ "name": "A.corp.example.", "hostedZoneId": seed::HOSTED_ZONE }),
    );
    let preview = both.previewed(&with(right, "/ec2/kmsKeyId", json!(seed::KMS_ALIAS))).await?;
    ensure!(!preview.contains("SB1"), "{preview}");
    Ok(())
}

#[tokio::test]
async fn a_failed_create_leaves_no_stack() -> Result<()> {
    let mut both = Both::new().await?;
    let program = with(with_subnet_only(), "/presto/dns", json!({ "name": "a.corp.example", "hostedZoneId": "Z404" }));
    assert_eq!(both.apply(&program).await?, Outcome::failed("SB4001"));
    for simulator in both.simulators() {
        assert!(simulator.with(|state| {
            state.places.values().flat_map(|region| region.stacks.values()).all(|stack| stack.deleted.is_some())
        }));
    }
    assert_eq!(both.apply(&with_subnet_only()).await?, Outcome::Done(Action::Create));
    Ok(())
}

#[tokio::test]
async fn terraform_stores_no_defaults_of_features_that_are_off() -> Result<()> {
    let mut both = Both::instant().await?;
    both.apply(&with_subnet_only()).await?;
    both.refresh().await?;
    for section in ["/superset", "/presto/https", "/presto/authentication", "/ec2/worker_volume"] {
        assert_eq!(both.state()?.pointer(section).unwrap_or(&Json::Null), &Json::Null, "{section}");
    }
    Ok(())
}

#[test]
fn each_parameter_of_the_vendors_guide_leads_to_its_input() {
    for (name, input) in [
        ("VPC", "network.vpcId"),
        ("Subnet", "network.subnetId"),
        ("Security Groups", "network.securityGroupIds"),
        ("SelectedSubnetAutoAssignsPublicIp", "network.subnetAutoAssignsPublicIp"),
        ("CoordinatorInstanceType", "ec2.coordinatorInstanceType"),
        ("WorkerInstanceType", "ec2.workerInstanceType"),
        ("KeyName", "ec2.keyName"),
        ("InstanceProfile", "ec2.instanceProfile"),
        ("workers_count", "ec2.workerCount"),
        ("HACoordinatorsCount", "ec2.haCoordinatorCount"),
        ("PrestoHttpPort", "presto.httpPort"),
        ("AllowExternalAccessOnHttp", "presto.allowExternalAccessOnHttp"),
        ("AdditionalCoordinatorConfigurationURI", "presto.coordinatorConfiguration"),
        ("AdditionalWorkersConfigurationURI", "presto.workerConfiguration"),
        ("BootstrapScriptURI", "presto.bootstrapScript"),
        ("AlluxioS3RootMount", "alluxio.s3RootMount"),
        ("alluxioProperties", "alluxio.properties"),
        ("S3Endpoint", "s3.endpoint"),
        ("S3AccessKey", "s3.accessKey"),
        ("S3SecretKey", "s3.secretKey"),
        ("Stack name", "stack.name"),
    ] {
        assert_eq!(starburst_schema::fields::for_parameter_name(name).map(|field| field.path), Some(input));
    }
}
