//! A replacement must not lose what only the old cluster has: uploads, secrets, and the last good access settings.

use anyhow::{Context, Result, anyhow};
use fake_aws::seed;
use serde_json::json;
use starburst_tests::support::deployment::{Program, Tool};
use starburst_tests::support::pulumi::{REGION, STACK};

use super::{Cluster, Path, with_cluster};

const SCRIPT: &str = "presto.bootstrapScript";

fn import(cluster: &mut Cluster, program: &Program) -> Result<()> {
    cluster.client = cluster.tool.start_on(cluster.client.simulator())?;
    cluster.program = program.clone();
    cluster.client.import(program, STACK)?.success()?;
    cluster.client.apply(program)?.success().map(drop)
}

fn refuses_taint(cluster: &mut Cluster, code: &str) -> Result<()> {
    let program = cluster.program.clone();
    cluster.client.set_tainted(true)?;
    cluster.stops(&program, code).context("taint")?;
    cluster.client.set_tainted(false)
}

fn uploaded_script(cluster: &Cluster) -> Result<String> {
    let uri = cluster.client.simulator().with(|state| {
        let stacks = state.places.values().flat_map(|region| region.stacks.values());
        let mut values = stacks.flat_map(|stack| stack.config.parameters.values()).map(|value| &value.given);
        values.find(|value| value.starts_with("s3://") && value.contains("/bootstrapScript-")).cloned()
    });
    uri.context("the script's URI")
}

#[test]
fn an_upload_that_the_program_names_stays() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let script = folder.path().join("boot.sh");
    std::fs::write(&script, "true\n")?;
    let local = Program::default().with("stack.assetBucket", seed::BUCKET).with(SCRIPT, json!(script));
    with_cluster(Tool::selected(), &local, |cluster| {
        import(cluster, &local.with(SCRIPT, uploaded_script(cluster)?))?;
        let replaced = Path::DeleteFirst.of(&cluster.program);
        cluster.client.apply(&replaced)?.success()?;
        // The next replacement checks that the object exists.
        cluster.client.preview(&cluster.program)?.success()?;
        cluster.client.destroy(&replaced)?.success()?.shows(".sh is kept").map(drop)
    })?;
    with_cluster(&Tool::BENCHES, &local, |cluster| {
        cluster.refuses("SB3022", &local.with(SCRIPT, uploaded_script(cluster)?), &[Path::DeleteFirst])
    })
}

#[test]
fn an_imported_secret_stops_a_replacement() -> Result<()> {
    let without = Program::default();
    let program = without.with("alluxio.secretProperties", json!({ "some.secret.value": "canary" }));
    with_cluster(Tool::selected(), &program, |cluster| {
        // This removes the secret on purpose.
        cluster.client.preview(&Path::DeleteFirst.of(&without))?.success()?;
        import(cluster, &without)?;
        cluster.refuses("SB3022", &without, &[Path::DeleteFirst, Path::CreateFirst, Path::Flag])?;
        refuses_taint(cluster, "SB3022")?;
        let others = without.with("s3", json!({ "accessKey": "AKIA", "secretKey": "other" }));
        cluster.stops(&Path::DeleteFirst.of(&others), "SB3022")?.lacks("canary")?;
        cluster.client.apply(&Path::DeleteFirst.of(&program))?.success().map(drop)
    })
}

#[test]
fn a_rejected_setting_stops_a_replacement_without_a_refresh() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let rules = folder.path().join("rules.json");
    std::fs::write(&rules, "{}")?;
    with_cluster(Tool::selected(), &Program::default().with("stack.assetBucket", seed::BUCKET), |cluster| {
        let simulator = cluster.client.simulator();
        let secret = |name: &str| {
            let created =
                simulator.call("secretsmanager", "CreateSecret", json!({ "Name": name, "SecretString": "a" }));
            created.map(|secret| secret["ARN"].clone()).map_err(|error| anyhow!("{error}"))
        };
        let program = cluster
            .program
            .with("presto.https.certificateSecretArn", secret("tls")?)
            .with("presto.authentication.passwords.dbt.passwordSecretArn", secret("dbt")?)
            .with("presto.accessControl.rules", json!(rules));
        cluster.client.apply(&program)?.success()?;
        cluster.program = program.clone();
        let report = |problem: &str| {
            simulator.settings(|settings| settings.access_problem = problem.into());
            simulator.let_coordinators_report(REGION, STACK);
        };
        for problem in [
            "presto.https.certificateSecretArn: it contains no private key in PEM format",
            "presto.authentication.passwords.dbt: its secret is empty",
            "presto.accessControl.rules: Trino refuses the rules: no such key",
        ] {
            report(problem);
            cluster.stops(&Path::DeleteFirst.of(&program), "no last good value").context(problem)?;
            refuses_taint(cluster, "no last good value").context(problem)?;
        }
        cluster.client.refresh(&program)?.success()?;
        report("");
        cluster.client.preview(&Path::DeleteFirst.of(&program))?.success().map(drop)
    })
}
