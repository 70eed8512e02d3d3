//! The coordinators learn the threads and memory of the workers, from both front ends.

use anyhow::{Context, Result};
use serde_json::{Value, json};
use starburst_tests::support::deployment::outcome::apply_and_compare;
use starburst_tests::support::deployment::{Deployment, Program, on_both};
use starburst_tests::support::outside::Outside;
use starburst_tests::support::pulumi::STACK;

const TYPE: &str = "ec2.workerInstanceType";

fn threads(client: &dyn Deployment) -> Option<Value> {
    client.simulator().with(|state| {
        let mut tags = state.places.values().flat_map(|region| region.groups.values()).flat_map(|group| &group.tags);
        tags.find(|tag| tag["Key"] == "starburst:threads").map(|tag| tag["Value"].clone())
    })
}

fn task_memory(client: &dyn Deployment) -> Result<Value> {
    let request = json!({ "StackName": STACK, "LogicalResourceId": "LogGroup" });
    let response =
        Outside { simulator: &client.simulator() }.call("cloudformation", "DescribeStackResource", request)?;
    let metadata = response["StackResourceDetail"]["Metadata"].as_str().context("no metadata")?;
    Ok(serde_json::from_str::<Value>(metadata)?["TaskMemory"].take())
}

#[test]
fn scaling_uses_the_configured_thread_count() -> Result<()> {
    let folder = tempfile::tempdir()?;
    std::fs::create_dir(folder.path().join("etc"))?;
    std::fs::write(folder.path().join("etc/config.properties"), "task.max-worker-threads = 1C\r\n")?;
    let setting = |value: &str| json!({ "task.max-worker-threads": value });
    on_both(|client| {
        let program = Program::default()
            .with("stack.assetBucket", "analytics-data")
            .with("ec2.workerCount", 1)
            .with("ec2.autoScaling", json!({ "minWorkers": 1, "maxWorkers": 8 }));
        let inline = program.with("presto.workerProperties", setting("8")).with("presto.properties", setting("12"));
        let in_folder = program.with("presto.workerConfiguration", json!(folder.path()));
        let mixed = program.with("ec2.spot", json!({ "percentage": 50, "instanceTypes": ["r5.2xlarge"] }));
        for (program, expected, warns) in [
            (inline.clone(), "8", false),
            (inline.with("presto.workerProperties", Value::Null), "12", false),
            (in_folder.clone(), "16", false),
            (in_folder.with(TYPE, "r5.xlarge"), "4", false),
            (mixed, "16", true),
            (program.clone(), "32", false),
        ] {
            let preview = apply_and_compare(client, &program)?.success()?;
            assert_eq!((threads(client), preview.text.contains("SB1221")), (Some(json!(expected)), warns));
        }
        let unread = program.with("presto.workerConfiguration", "s3://analytics-data/later.zip");
        client.preview(&unread)?.shows("scaling assumes two threads").map(drop)
    })
}

#[test]
fn task_memory_follows_the_smallest_worker() -> Result<()> {
    on_both(|client| {
        let program =
            Program::default().with("ec2.workerCount", 1).with("presto.exchangeUri", "s3://analytics-data/exchange");
        apply_and_compare(client, &program)?.success()?;
        assert_eq!(task_memory(client)?, "5120");
        let small = program.with(TYPE, "r7i.large");
        let own = json!({ "fault-tolerant-execution-task-memory": "1GB" });
        client.preview(&small.with("presto.coordinatorProperties", own))?.lacks("SB1222")?;
        apply_and_compare(client, &small)?.success()?.shows("SB1222")?.shows("`889MB`")?;
        assert_eq!(task_memory(client)?, "889");
        Ok(())
    })
}

#[test]
fn memory_near_the_limit_warns() -> Result<()> {
    on_both(|client| {
        let cache =
            |percent: u32| Program::default().with(TYPE, "m5.large").with("alluxio.workerStorage.percent", percent);
        client.preview(&cache(40))?.success()?.lacks("SB1052")?;
        client.preview(&cache(44))?.success()?.shows("so the boot may fail")?;
        client.preview(&cache(46))?.refused("SB1052").map(drop)
    })
}
