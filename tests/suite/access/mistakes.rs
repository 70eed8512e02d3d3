//! Invalid authentication and TLS inputs. A preview reports them all at once, before anything changes.

use anyhow::{Result, anyhow, bail};
use fake_aws::{ACCOUNT, seed};
use serde_json::{Value as Json, json};
use starburst_tests::support::deployment::{Program, on_both};
use starburst_tests::support::pulumi::REGION;
use starburst_tests::support::terraform::core::Action;
use starburst_tests::support::with;

use super::{secret, secured};
use crate::parity::both::{Both, Outcome, named_cluster};
use crate::preview_warnings::{says, with_folder};

#[tokio::test]
async fn all_errors_are_reported_together() -> Result<()> {
    let mut program = secured();
    let presto = &mut program["presto"];
    presto["https"] = Json::Null;
    presto["authentication"]["oidc"]["clientId"] = Json::Null;
    presto["authentication"]["passwords"]["starburst-node"] = json!({ "passwordSecretArn": secret("node") });
    presto["accessControl"]["rules"] = json!("s3://analytics-data/rules.json");
    presto["accessControl"]["grants"] = json!([
        { "group": "analyst", "tables": "lake.sales.*", "allow": "read" },
        { "user": "dbt", "tables": "lakes.*.*", "allow": "write" },
        { "user": "dbt", "tables": "lake.sales", "allow": "write" },
        { "tables": "lake.*.*", "allow": "read" },
    ]);
    let mut both = Both::instant().await?;
    says(&both.previewed(&program).await?, &["use `analysts`", "use `lake`", "needs a certificate"])?;
    let Outcome::Refused(found) = both.apply(&program).await? else { bail!("it passes") };
    let mut places: Vec<&str> = found.iter().map(|(_, place)| place.trim_start_matches("presto.")).collect();
    places.sort_unstable();
    let expected = [
        "accessControl.grants[0].group",
        "accessControl.grants[1].tables",
        "accessControl.grants[2].tables",
        "accessControl.grants[3]",
        "accessControl.rules",
        "authentication.oidc.clientId",
        "authentication.passwords[\"starburst-node\"]",
        "https.certificateSecretArn",
    ];
    assert_eq!(places, expected);
    assert_eq!(both.changes(), Vec::<String>::new());
    Ok(())
}

#[test]
fn no_grant_reaches_the_data_of_another_catalog() -> Result<()> {
    let program = Program { inputs: secured(), ..Program::default() }
        .with("hiveMetastore.type", "glue")
        .with("catalogs.people.iceberg", json!({}))
        .with("catalogs.apart.iceberg.metastore", "thrift://apart.corp.example:9083");
    on_both(|client| {
        for (of_ada, of_ben, refusal) in [
            (&["lake.*.*"][..], "hive.hr.*", Some("reaches the views of")),
            (&["lake.hr.reviews"], "people.hr.*", Some("reaches the tables and views of")),
            (&["lake.sales*.*"], "hive.hr.*", None),
            (&["lake.hr.*"], "hive.hr.*", None),
            (&["lake.*.*", "hive.hr.*"], "hive.hr.*", None),
            (&["lake.*.*"], "*.hr.*", None),
            (&["lake.*.*"], "apart.hr.*", None),
        ] {
            let grant = |user: &str, tables: &str| json!({ "user": user, "tables": tables, "allow": "read" });
            let grants = of_ada.iter().map(|tables| grant("ada", tables)).chain([grant("ben", of_ben)]);
            let preview = client.preview(&program.with("presto.accessControl.grants", Vec::from_iter(grants)))?;
            match refusal {
                Some(words) => preview.refused("SB1230")?.shows(words)?,
                None => preview.success()?,
            };
        }
        let grant = |user: &str, tables: &str, allow: &str| json!({ "user": user, "tables": tables, "allow": allow });
        for (allow, lesser) in
            [("read", grant("*", "hive.hr.holidays", "read")), ("write", grant("ada", "hive.hr.*", "share"))]
        {
            let grants = json!([grant("ada", "lake.*.*", allow), grant("ben", "hive.hr.*", "write"), lesser]);
            client.preview(&program.with("presto.accessControl.grants", grants))?.refused("SB1230")?;
        }
        Ok(())
    })
}

#[test]
fn a_metastore_is_recognized_however_it_is_named() -> Result<()> {
    let grant = |user: &str, tables: &str| json!({ "user": user, "tables": tables, "allow": "read" });
    let program = Program { inputs: secured(), ..Program::default() }
        .with("hiveMetastore", json!({ "type": "external", "host": "Meta.corp.example" }))
        .with("catalogs.lake.iceberg", json!({ "metastore": "glue" }))
        .with("catalogs.near.iceberg", json!({}));
    let in_glue = |name: &str, value: &str| json!({ "metastore": "glue", "properties": { (format!("hive.metastore.glue.{name}")): value } });
    let role = |account: &str| format!("arn:aws:iam::{account}:role/readers");
    let rest = |account: &str| {
        let properties = json!({ "iceberg.rest-catalog.warehouse": account });
        json!({ "metastore": format!("https://glue.{REGION}.amazonaws.com/iceberg"), "properties": properties })
    };
    let listed = "thrift://second.corp.example:9083, thrift://meta.corp.example:9083";
    on_both(|client| {
        for (catalog, other, is_same) in [
            ("lake", in_glue("region", REGION), true),
            ("lake", in_glue("region", "eu-west-3"), false),
            ("lake", in_glue("catalogid", ACCOUNT), true),
            ("lake", in_glue("catalogid", "210987654321"), false),
            ("lake", in_glue("iam-role", &role(ACCOUNT)), true),
            ("lake", in_glue("iam-role", &role("210987654321")), false),
            ("lake", rest(ACCOUNT), true),
            ("lake", rest(":"), true),
            ("lake", rest("210987654321"), false),
            ("near", json!({ "properties": { "hive.metastore.uri": listed } }), true),
            ("near", json!({ "metastore": "thrift://meta.corp.example:9084" }), false),
        ] {
            let grants = json!([grant("ada", &format!("{catalog}.hr.*")), grant("ben", "other.hr.reviews")]);
            let program = program.with("catalogs.other.iceberg", other).with("presto.accessControl.grants", grants);
            let preview = client.preview(&program)?;
            if is_same {
                preview.refused("SB1230")?
            } else {
                preview.success()?
            };
        }
        Ok(())
    })
}

#[test]
fn a_catalog_that_starts_to_verify_with_a_new_ca_is_an_outage() -> Result<()> {
    let database = json!({ "host": "db.corp.example", "database": "crm", "userName": "trino", "tls": "require" });
    let before = Program::default().with("catalogs.crm.postgresql", database);
    let trusting = before.with("network.trustedCertificatesSecretArn", secret("authority"));
    on_both(|client| {
        client.apply(&before)?.success()?;
        client.preview(&trusting)?.success()?.lacks("needs the new CA")?;
        client.preview(&trusting.with("catalogs.crm.postgresql.tls", "verify"))?.shows("needs the new CA").map(drop)
    })
}

/// An empty list would otherwise be treated as unset, which allows everything.
#[tokio::test]
async fn the_last_grant_or_user_is_not_removed_by_accident() -> Result<()> {
    for (place, empty) in [("/presto/accessControl/grants", json!([])), ("/presto/authentication/passwords", json!({}))]
    {
        let outcome = Both::instant().await?.apply(&with(secured(), place, empty)).await?;
        assert!(matches!(outcome, Outcome::Refused(_)), "{place}: {outcome:?}");
    }
    Ok(())
}

#[tokio::test]
async fn conflicting_folder_settings_are_refused() -> Result<()> {
    let (_folder, by_folder) = with_folder(&[
        ("config.properties", "http-server.authentication.type=PASSWORD\n"),
        ("access-control.properties", "access-control.name=read-only\n"),
    ])?;
    let mut program = with(secured(), "/stack", by_folder["stack"].clone());
    program["presto"]["coordinatorConfiguration"] = by_folder["presto"]["coordinatorConfiguration"].clone();
    let mut both = Both::instant().await?;
    says(&both.previewed(&program).await?, &["`http-server.authentication.type`", "`etc/access-control.properties`"])?;
    assert_eq!(both.apply(&program).await?, Outcome::failed("SB1183"));
    Ok(())
}

#[tokio::test]
async fn tls_between_nodes_needs_a_release_that_has_it() -> Result<()> {
    for (release, outcome) in [(477, Outcome::failed("SB1185")), (479, Outcome::Done(Action::Create))] {
        let program = with(with(secured(), "/presto/internalTls", json!(true)), "/presto/version", json!(release));
        assert_eq!(Both::instant().await?.apply(&program).await?, outcome);
    }
    let presto = with(secured(), "/presto/packageUri", json!("s3://analytics-data/presto-server-0.287.tar.gz"));
    says(&Both::instant().await?.previewed(&presto).await?, &["SB1185", "not supported with PrestoDB 0.287"])
}

#[tokio::test]
async fn inputs_unsupported_by_the_engine_are_refused() -> Result<()> {
    let https = secured()["presto"]["https"].clone();
    for (input, value, release, refused) in [
        ("https", &https, "0.287", None),
        ("https", &https, "350", None),
        ("exchangeUri", &json!("s3://analytics-data/exchange"), "0.287", Some("presto.exchangeUri")),
        ("exchangeUri", &json!("s3://analytics-data/exchange"), "350", Some("presto.exchangeUri")),
    ] {
        let package = format!("https://packages.example/presto-server-{release}.tar.gz");
        let program = with(named_cluster(), "/presto", json!({ input: value, "packageUri": package }));
        let program = with(program, "/alluxio/mode", json!("cluster"));
        // `current: false` selects the bundled template too.
        for program in [with(program.clone(), "/stack/template", json!({ "current": false })), program] {
            let outcome = refused
                .map_or(Outcome::Done(Action::Create), |path| Outcome::Refused([(1185, path.to_owned())].into()));
            assert_eq!(Both::instant().await?.apply(&program).await?, outcome, "{input} on {release}");
        }
    }
    Ok(())
}

#[tokio::test]
async fn isolated_subnet_reports_unreachable_services() -> Result<()> {
    let mut program = with(secured(), "/network/subnetId", json!(seed::ISOLATED_SUBNET));
    program["packages"] = json!({ "mirrorUri": "s3://analytics-data/packages" });
    program["presto"]["version"] = json!(483);
    program["ec2"] =
        json!({ "workerCount": 1, "workerInstanceType": "r5.4xlarge", "coordinatorInstanceType": "r5.4xlarge" });
    let mut both = Both::instant().await?;
    says(&both.previewed(&program).await?, &["SB1186", "coordinators must reach login.corp.example"])?;
    let public = with(program.clone(), "/presto/authentication/oidc/issuer", json!("https://203.0.113.7"));
    assert_eq!(both.apply(&public).await?, Outcome::failed("SB1186"));
    let of_acm = json!({ "certificateArn": "arn:aws:acm:us-east-1:123456789012:certificate/1" });
    says(&both.previewed(&with(program.clone(), "/presto/https", of_acm)).await?, &["no endpoint for acm"])?;
    assert_eq!(both.apply(&program).await?, Outcome::Done(Action::Create));
    Ok(())
}

#[tokio::test]
async fn ways_around_the_login_and_a_superset_without_tables_are_reported() -> Result<()> {
    let mut both = Both::instant().await?;
    let all_ports =
        json!([{ "IpProtocol": "tcp", "FromPort": 0, "ToPort": 65535, "IpRanges": [{ "CidrIp": "10.0.0.0/8" }] }]);
    let request = json!({ "GroupId": seed::SECURITY_GROUP, "IpPermissions": all_ports });
    both.terraform
        .simulator
        .call("ec2", "AuthorizeSecurityGroupIngress", request)
        .map_err(|error| anyhow!("{error}"))?;
    let mut program = with(secured(), "/superset", json!({ "enabled": true }));
    program["alluxio"]["externalAccessCidrs"] = json!(["203.0.113.0/24"]);
    let output = both.previewed(&program).await?;
    says(
        &output,
        &["lets 10.0.0.0/8 reach Alluxio", "names of all cached files", "SB1189", "Superset will not see any tables"],
    )
}

#[tokio::test]
async fn a_file_of_rules_is_read_at_the_preview() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let file = folder.path().join("rules.json");
    let mut program = with(secured(), "/presto/accessControl", json!({ "rules": file }));
    program["stack"]["assetBucket"] = json!(seed::BUCKET);
    let too_large = format!("{{\"tables\": [{}{{}}]}}", "{},".repeat(1 << 19));
    let wrong =
        [("{\"table\": []}", "use `tables`"), ("tables:", "not valid JSON"), (&too_large, "the limit is 1048576")];
    for (text, words) in wrong {
        std::fs::write(&file, text)?;
        says(&Both::instant().await?.previewed(&program).await?, &["SB1188", words])?;
    }
    std::fs::write(&file, "\u{feff}{\"tables\": [{\"privileges\": [\"SELECT\"]}]}")?;
    assert_eq!(Both::instant().await?.apply(&program).await?, Outcome::Done(Action::Create));
    Ok(())
}
