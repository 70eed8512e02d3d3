// The nodes reach AWS only through VPC endpoints, and install their software from a mirror in S3.
import * as pulumi from "@pulumi/pulumi";
import * as starburst from "@presto-alluxio/starburst";

const config = new pulumi.Config();

const cluster = new starburst.PrestoAlluxioCluster("analytics", {
    network: {
        subnetId: config.require("subnetId"),
        // The stack creates the endpoints that the VPC lacks. `all` creates all of them, `none` creates none.
        vpcEndpoints: starburst.NetworkVpcEndpoints.Auto,
    },
    ec2: {
        workerCount: 3,
        workerInstanceType: "r7i.large",
        coordinatorInstanceType: "r7i.large",
        // Session Manager gives you a shell on the nodes, through VPC endpoints.
        sessionManager: true,
    },
    catalogs: { bench: { tpch: {} } },
    alluxio: { s3RootMount: config.require("s3RootMount") },
    packages: { mirrorUri: config.require("mirrorUri") },
    // With a named release, the preview also works if you cannot read the mirror, or have not filled it yet.
    presto: { version: 483 },
});

export const coordinatorUrl = cluster.coordinatorUrl;
export const stackName = cluster.stackName;
