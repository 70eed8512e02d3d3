//! Shared VPCs, central endpoints, Block Public Access and partitions.

use anyhow::Result;
use fake_aws::{company, seed};
use serde_json::json;
use starburst_tests::support::deployment::{Deployment, Program, Tool};
use starburst_tests::support::pulumi::REGION;

use super::{apply, in_region, on_both};

const ENDPOINTS: &str = "network.vpcEndpoints";
const SUBNET: &str = "network.subnetId";

/// Counts the endpoints that stacks have created.
fn created(client: &dyn Deployment) -> usize {
    in_region(client, |region| region.kind("vpc-endpoint").values().filter(|one| one["tagSet"].is_array()).count())
}

#[test]
fn a_shared_vpc_gets_no_endpoints() -> Result<()> {
    on_both(|client| {
        in_region(client, |region| company::share_vpc(region, REGION));
        let program = Program::isolated();
        client.preview(&program.with(ENDPOINTS, "all"))?.refused("SB1217")?;
        client.preview(&program.with(ENDPOINTS, "none"))?.success()?;
        client.preview(&program.with(SUBNET, seed::PRIVATE_SUBNET))?.success()?.lacks("SB1200")?;
        apply(client, &program)?.shows("provides endpoints for s3, cloudformation")?;
        assert_eq!(created(client), 0);
        client.preview(&program.with("ec2.workerCount", 3))?.lacks("SB1091")?;
        client.preview(&program.with("hiveMetastore.type", "glue"))?.shows("endpoints for glue").map(drop)
    })
}

#[test]
fn central_endpoints_count() -> Result<()> {
    on_both(|client| {
        in_region(client, |region| {
            company::add_central_endpoints(region, REGION);
            region.kind(company::CENTRAL_ZONES).remove("logs");
        });
        let program = Program::isolated();
        client.preview(&program.with(ENDPOINTS, "all"))?.refused("SB1217")?;
        client.preview(&program.with(ENDPOINTS, "none"))?.success()?.shows("no endpoints for s3, logs")?;
        apply(client, &program)?;
        assert_eq!(created(client), 2);
        Ok(())
    })
}

#[test]
fn unknown_routes_change_no_endpoints() -> Result<()> {
    on_both(|client| {
        let (simulator, program) = (client.simulator(), Program::isolated());
        let deny = || simulator.settings(|settings| settings.denied = vec!["ec2:DescribeRouteTables".into()]);
        deny();
        let private = program.with(SUBNET, seed::PRIVATE_SUBNET);
        apply(client, &private)?.shows("routes of the subnet are unknown")?;
        assert_eq!(created(client), 0);
        client.destroy(&private)?.success()?;
        simulator.settings(|settings| settings.denied.clear());
        client.apply(&program)?.success()?;
        deny();
        apply(client, &program.with("catalogs.bench.tpch", json!({})))?;
        assert_eq!(created(client), 6);
        Ok(())
    })
}

#[test]
fn block_public_access() -> Result<()> {
    on_both(|client| {
        let programs =
            [seed::PUBLIC_SUBNET, seed::PRIVATE_SUBNET].map(|subnet| Program::default().with(SUBNET, subnet));
        for (modes, passes) in [
            (["off", "block-bidirectional"], [true, true]),
            (["block-ingress"; 2], [false, true]),
            (["block-bidirectional"; 2], [false, false]),
        ] {
            in_region(client, |region| {
                for (subnet, mode) in [seed::PUBLIC_SUBNET, seed::PRIVATE_SUBNET].into_iter().zip(modes) {
                    region.kind("subnet").entry(subnet.into()).or_default()["blockPublicAccessStates"] =
                        json!({ "internetGatewayBlockMode": mode });
                }
            });
            for (program, passes) in programs.iter().zip(passes) {
                let preview = client.preview(program)?;
                if passes { preview.success() } else { preview.refused("Block Public Access") }?;
            }
        }
        let program = Program::isolated().with(SUBNET, seed::PUBLIC_SUBNET);
        apply(client, &program)?;
        assert_eq!(created(client), 6);
        Tool::PulumiBench.start_on(client.simulator())?.apply(&program.with("stack.name", "second"))?.success()?;
        client.destroy(&program)?.refused("SB1176").map(drop)
    })
}

#[test]
fn endpoints_in_china() -> Result<()> {
    on_both(|client| {
        let program = Program { region: "cn-north-1", ..Program::isolated() };
        apply(client, &program).map(drop)
    })
}
