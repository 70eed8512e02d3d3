//! A change is interrupted in the real clients, and then removed from the program.

use anyhow::{Context, Result, ensure};
use fake_aws::seed::BUCKET;
use real_clients::or_skip;
use serde_json::json;
use starburst_tests::demo::backend::{Backend, REGION};
use starburst_tests::demo::driver::{Act, Driver};
use starburst_tests::demo::{Aws, Language};
use starburst_tests::support::model_world::parameter;

const SECRET: &str = "a-secret-key";

/// Interrupts a change of the bootstrap script and the workers, and returns to the old program.
fn reverts(backend: &Backend, driver: &Driver, preview: &str, check_state: impl Fn() -> Result<()>) -> Result<()> {
    let world = backend.world().context("the simulator")?;
    let run = |act| driver.act(act, &|| false, &mut |_| {});
    let write = |workers: u32| {
        std::fs::write(driver.folder().join("boot.sh"), format!("#!/bin/bash\necho {workers}\n"))?;
        driver.set("workerCount", &json!(workers))
    };
    let script = || parameter(world, "BootstrapScriptURI");
    write(1)?;
    run(Act::Up)?;
    let (stack, old) = (driver.output("stackName")?, script());

    write(2)?;
    let is_updating = || world.stack_status(REGION, &stack).as_deref() == Some("UPDATE_IN_PROGRESS");
    ensure!(driver.act(Act::Up, &is_updating, &mut |_| {}).is_err(), "it was not interrupted");
    assert_ne!(script(), old);
    check_state()?;

    write(1)?;
    let shown = run(Act::Preview)?.text();
    ensure!(shown.contains(preview) && !shown.contains(SECRET) && !shown.contains("failedUpdate"), "{shown}");
    run(Act::Up)?;
    assert_eq!(script(), old);
    run(Act::Nothing).map(drop)
}

#[test]
fn pulumi_reverts_an_interrupted_change() -> Result<()> {
    let test = || {
        let backend = Backend::start(Aws::Model, 60.0)?;
        let driver = Driver::pulumi(&backend, Language::Yaml)?;
        let inputs = format!(
            "      presto: {{ bootstrapScript: {{ 'fn::fileAsset': boot.sh }} }}
      s3: {{ accessKey: access-key, secretKey: {SECRET} }}
      stack:
        assetBucket: {BUCKET}"
        );
        driver.edit("      stack:", &inputs)?;
        let Driver::Pulumi(project) = &driver else { unreachable!() };
        reverts(&backend, &driver, "workerCount: 2 => 1", || {
            let state = project.run(&["stack", "export"])?.success()?.stdout;
            ensure!(state.contains("secretKey") && !state.contains(SECRET), "{state}");
            Ok(())
        })
    };
    or_skip(test())
}

#[test]
fn opentofu_reverts_an_interrupted_change() -> Result<()> {
    let test = || {
        let backend = Backend::start(Aws::Model, 60.0)?;
        let driver = Driver::tofu(&backend)?;
        let inputs = format!("presto = {{ bootstrap_script = \"boot.sh\" }}\nstack = {{\nasset_bucket = \"{BUCKET}\"");
        driver.edit("stack = {", &inputs)?;
        reverts(&backend, &driver, "= 2 -> 1", || Ok(()))
    };
    or_skip(test())
}
