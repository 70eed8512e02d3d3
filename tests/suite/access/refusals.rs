//! Settings that coordinators reject, and manual edits of the access and catalog lists, are reported until resolved.

use anyhow::{Context, Result, anyhow, ensure};
use fake_aws::{self as fake, World};
use serde_json::{Value as Json, json};
use starburst_core::template::ACCESS_LIST;
use starburst_tests::support::model_world::nodes;
use starburst_tests::support::pulumi::{REGION, STACK, updated};
use starburst_tests::support::terraform::core::Action;
use starburst_tests::support::with;

use super::{UPDATED, made, secret, secured};
use crate::parity::both::{Both, Outcome};
use crate::preview_warnings::{says, with_folder};
use crate::rolling::world::planned;

const UNCHANGED: Outcome = Outcome::Done(Action::NoOp);
const RULES: &str = "presto.accessControl.rules: Trino refuses the rules: no such key";
const CATALOG: &str = "catalogs.lake is left out: Configuration property 'x' was not used";

/// Makes all coordinators report these access and catalog problems from now on.
fn report(both: &Both, access: &str, catalogs: &str) {
    for simulator in both.simulators() {
        simulator.settings(|settings| {
            (settings.access_problem, settings.catalog_problem) = (access.into(), catalogs.into())
        });
        simulator.let_coordinators_report(REGION, STACK);
    }
}

fn call(simulator: &World, service: &str, action: &str, params: Json) -> Result<Json> {
    simulator.call(service, action, params).map_err(|error| anyhow!("{error}"))
}

/// Returns the ARN and the value of one of the stack's secrets.
fn list(simulator: &World, logical_id: &str) -> Result<(Json, String)> {
    let resource = json!({ "StackName": STACK, "LogicalResourceId": logical_id });
    let arn =
        call(simulator, "cloudformation", "DescribeStackResource", resource)?["StackResourceDetail"]["PhysicalResourceId"]
            .take();
    let value = call(simulator, "secretsmanager", "GetSecretValue", json!({ "SecretId": arn }))?;
    Ok((arn, value["SecretString"].as_str().context("a text")?.to_owned()))
}

fn edit(both: &Both, logical_id: &str, change: impl Fn(&str) -> String) -> Result<()> {
    for simulator in both.simulators() {
        let (arn, text) = list(&simulator, logical_id)?;
        call(
            &simulator,
            "secretsmanager",
            "PutSecretValue",
            json!({ "SecretId": arn, "SecretString": change(&text) }),
        )?;
        simulator.let_coordinators_report(REGION, STACK);
    }
    Ok(())
}

#[tokio::test]
async fn every_update_fails_until_a_refusal_is_resolved() -> Result<()> {
    let pending = "catalogs.lake is pending: no answer within a minute";
    for (access, catalogs, code) in [(RULES, "", "SB4007"), ("", CATALOG, "SB4008"), ("", pending, "SB4008")] {
        let mut both = made(&secured()).await?;
        let before = nodes(&both.pulumi.simulator);
        report(&both, access, catalogs);
        // Terraform refreshes before each plan, so refresh both clients to keep them in step.
        both.refresh().await?;
        let unrelated = with(secured(), "/monitoring/logRetentionDays", json!(7));
        let operational = with(unrelated.clone(), "/stack/onConflict", json!("wait"));
        for program in [&unrelated, &unrelated, &operational] {
            assert_eq!(both.apply(program).await?, Outcome::failed(code));
        }
        says(&both.previewed(&operational).await?, &[code, "the coordinators refused"])?;

        report(&both, "", "");
        both.refresh().await?;
        ensure!(matches!(both.apply(&operational).await?, Outcome::Done(_)), "{:?}", both.last);
        assert_eq!(both.apply(&operational).await?, UNCHANGED);
        assert_eq!(nodes(&both.pulumi.simulator), before);
    }
    Ok(())
}

#[tokio::test]
async fn a_replacement_is_refused_while_it_would_get_a_rejected_setting() -> Result<()> {
    const REFUSAL: &str = "a new cluster has no last good value";
    let mut both = made(&secured()).await?;
    let replaced = with(secured(), "/ec2/rolePath", json!("/analytics/"));
    let keyless = "presto.https.certificateSecretArn: it contains no private key in PEM format";
    let other_name = "presto.https.certificateSecretArn: the certificate is not for trino.corp.example";
    let password = "presto.authentication.passwords.dbt: its secret does not exist";
    let name = json!("sql.corp.example");
    for (problem, input, value, is_refused) in [
        (keyless, "/presto/https/certificateSecretArn", secret("next"), false),
        (other_name, "/presto/dns/name", name.clone(), false),
        (password, "/presto/authentication/passwords/dbt/passwordSecretArn", secret("next"), false),
        (password, "/presto/authentication/passwords/ben", json!({ "passwordSecretArn": secret("ben") }), true),
        ("presto.authentication.oidc.issuer: no answer", "/presto/dns/name", name.clone(), false),
        (keyless, "/presto/dns/name", name, true),
    ] {
        report(&both, problem, "");
        both.refresh().await?;
        let shown = both.previewed(&with(replaced.clone(), input, value)).await?;
        ensure!(shown.contains(REFUSAL) == is_refused, "{problem}, {input}: {shown}");
    }
    let outcome = both.apply(&replaced).await?;
    ensure!(matches!(&outcome, Outcome::Failed(codes) if codes.contains("SB4007")), "{outcome:?}");
    assert_eq!(both.changes(), Vec::<String>::new());
    Ok(())
}

#[tokio::test]
async fn removing_a_refused_catalog_has_no_warning() -> Result<()> {
    let mut both = made(&secured()).await?;
    report(&both, "", CATALOG);
    both.refresh().await?;
    says(&both.previewed(&secured()).await?, &["the coordinators refused a setting: catalogs.lake is left out"])?;
    let preview = both.previewed(&with(secured(), "/catalogs", json!({ "bench": { "tpch": {} } }))).await?;
    ensure!(!preview.contains("SB4008"), "{preview}");
    Ok(())
}

#[tokio::test]
async fn update_detects_a_refusal_without_a_refresh() -> Result<()> {
    for (access, catalogs, code) in [(RULES, "", "SB4007"), ("", CATALOG, "SB4008")] {
        let both = made(&secured()).await?;
        let bench = &both.pulumi;
        let mut stored = bench.import(STACK).await?.context("the cluster")?;
        let unrelated = with(secured(), "/monitoring/logRetentionDays", json!(7));
        report(&both, access, catalogs);
        for _ in 0..2 {
            let apply_failure = bench.update(&stored, &unrelated).await?.err().context("the update fails")?;
            says(&apply_failure.text, &[code])?;
            stored = apply_failure.partial.context("the state")?;
            ensure!(!planned(&stored, &stored.inputs).is_empty(), "nothing is pending");
        }
        report(&both, "", "");
        let stored = updated(bench, &stored, &unrelated).await?;
        ensure!(planned(&stored, &stored.inputs).is_empty(), "something is still pending");
    }
    Ok(())
}

#[tokio::test]
async fn the_old_program_revokes_the_grant_of_a_failed_update() -> Result<()> {
    let mut both = made(&secured()).await?;
    let mut generous = secured();
    generous["presto"]["accessControl"]["grants"][0]["tables"] = json!("lake.salaries.*");
    report(&both, "", CATALOG);
    both.refresh().await?;
    assert_eq!(both.apply(&generous).await?, Outcome::failed("SB4008"));
    ensure!(list(&both.pulumi.simulator, ACCESS_LIST)?.1.contains("salaries"));
    report(&both, "", "");
    assert_eq!(both.apply(&secured()).await?, UPDATED);
    ensure!(!list(&both.pulumi.simulator, ACCESS_LIST)?.1.contains("salaries"));
    Ok(())
}

#[tokio::test]
async fn refresh_detects_and_clears_a_refusal() -> Result<()> {
    let mut both = made(&secured()).await?;
    report(&both, RULES, "");
    both.refresh().await?;
    says(&both.previewed(&secured()).await?, &["SB4007", "presto.access_control.rules: Trino refuses"])?;
    assert_eq!(both.apply(&secured()).await?, Outcome::failed("SB4007"));
    report(&both, "", "catalogs.lake: Connection refused");
    both.refresh().await?;
    assert_eq!(both.apply(&secured()).await?, UNCHANGED);
    Ok(())
}

#[tokio::test]
async fn a_create_only_warns_of_a_refusal_and_the_next_update_fails() -> Result<()> {
    // Coordinators with a folder read their catalogs only when they boot.
    let with_folder = with(secured(), "/presto/coordinatorConfiguration", json!("s3://analytics-data/etc.zip"));
    for program in [secured(), with_folder] {
        let mut both = Both::instant().await?;
        report(&both, "", CATALOG);
        assert_eq!(both.apply(&program).await?, Outcome::Done(Action::Create));
        assert_eq!(both.apply(&program).await?, Outcome::failed("SB4008"));
    }
    Ok(())
}

#[tokio::test]
async fn tags_that_cannot_be_read_are_a_warning_and_clear_no_refusal() -> Result<()> {
    let mut both = made(&secured()).await?;
    let deny =
        |both: &Both, times| both.terraform.simulator.fault("ec2", "DescribeTags", 0, times, fake::Effect::denied());
    let next = |days: u32| with(secured(), "/monitoring/logRetentionDays", json!(days));
    deny(&both, 4);
    let applied = both.terraform.try_apply(&both.config(&next(7))).await?;
    let told: String = applied.diagnostics.iter().map(|told| told.text()).collect();
    says(&told, &["could not check whether the coordinators applied the access settings"])?;

    report(&both, RULES, "");
    both.terraform.refresh().await?;
    deny(&both, 100);
    let applied = both.terraform.try_apply(&both.config(&next(14))).await?;
    ensure!(
        applied.diagnostics.iter().any(|told| told.is_error && told.text().contains("SB4007")),
        "{:?}",
        applied.diagnostics
    );
    Ok(())
}

#[tokio::test]
async fn an_edited_list_is_drift_and_the_next_update_restores_it() -> Result<()> {
    type Edit = fn(&str) -> String;
    let edits: [(&str, Edit); 4] = [
        ("AccessList", |text| text.replace("lake.sales.*", "*.*.*")),
        ("AccessList", |text| text.replace("unrestricted=no", "unrestricted=yes")),
        ("AccessList", |_| r#"{"password":"rotated"}"#.to_owned()),
        ("CatalogList", |text| format!("{text}[more]|connector.name=tpch|")),
    ];
    let mut both = made(&secured()).await?;
    let before = nodes(&both.pulumi.simulator);
    let content = |both: &Both, id| -> Result<String> {
        let (_, text) = list(&both.pulumi.simulator, id)?;
        Ok(text.trim_end_matches('|').lines().filter(|line| !line.starts_with("revision=")).collect())
    };
    for (at, (id, change)) in edits.into_iter().chain([edits[3]]).enumerate() {
        let right = content(&both, id)?;
        edit(&both, id, change)?;
        both.refresh().await?;
        let output = both.previewed(&secured()).await?;
        says(&output, &["SB1193", id])?;
        says(&output, if at == 0 { &["analysts: - read *.*.*"] } else { &[] })?;
        assert_eq!(both.apply(&secured()).await?, UPDATED);
        assert_eq!(content(&both, id)?, right);
        both.refresh().await?;
        assert_eq!(both.apply(&secured()).await?, UNCHANGED);
    }
    assert_eq!(nodes(&both.pulumi.simulator), before);
    Ok(())
}

/// They fail on a list without a line that they know. Otherwise they would misread `*`, and deny all tables.
#[test]
fn coordinators_of_versions_5_and_6_refuse_the_list() {
    let list = &starburst_core::template::tree()["Resources"]["AccessList"]["Properties"]["SecretString"]["Fn::Sub"][0];
    assert!(list.as_str().is_some_and(|text| !text.lines().any(|line| line.starts_with("client="))), "{list}");
}

#[tokio::test]
async fn no_grants_writes_an_explicit_unrestricted_flag() -> Result<()> {
    let mut both = made(&secured()).await?;
    let (_folder, of_folder) = with_folder(&[("access-control.properties", "access-control.name=read-only")])?;
    let mut open = with(secured(), "/presto/accessControl/grants", Json::Null);
    open["presto"]["coordinatorConfiguration"] = of_folder["presto"]["coordinatorConfiguration"].clone();
    open["stack"] = of_folder["stack"].clone();
    for (program, line) in [(open, "unrestricted=yes"), (secured(), "unrestricted=no")] {
        assert_eq!(both.apply(&program).await?, UPDATED);
        says(&list(&both.pulumi.simulator, "AccessList")?.1, &[line])?;
    }
    Ok(())
}

/// Properties can replace grants, so old coordinators must see that the list is meant for new ones.
#[tokio::test]
async fn the_list_changes_with_inline_properties() -> Result<()> {
    let mut both = made(&secured()).await?;
    for (input, value) in [("/presto/properties", "12301"), ("/presto/coordinatorProperties", "12302")] {
        assert_eq!(both.apply(&with(secured(), input, json!({ "query.max-history": value }))).await?, UPDATED);
        let text = list(&both.pulumi.simulator, "AccessList")?.1;
        ensure!(text.lines().any(|line| line.starts_with("configuration=") && line.contains(value)), "{text}");
    }
    Ok(())
}

#[tokio::test]
async fn a_query_log_with_a_topic_has_an_alarm_for_lost_records() -> Result<()> {
    let topic = json!("arn:aws:sns:us-east-1:123456789012:alarms");
    let both = made(&with(secured(), "/monitoring/alarmTopicArn", topic.clone())).await?;
    let alarms = both.objects("AWS::CloudWatch::Alarm");
    let alarm = alarms.iter().find(|alarm| alarm["MetricName"] == "LostQueryRecords").context("the alarm")?;
    assert_eq!(alarm["AlarmActions"], json!([topic]));
    Ok(())
}
