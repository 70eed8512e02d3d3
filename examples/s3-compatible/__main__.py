"""Tables in an S3-compatible store. Its keys are secrets in this program and in the stack."""

import pulumi
import pulumi_starburst as starburst

config = pulumi.Config()

cluster = starburst.PrestoAlluxioCluster(
    "analytics",
    network={"subnet_id": config.require("subnetId")},
    ec2={"worker_count": 3, "worker_instance_type": "r7i.large", "coordinator_instance_type": "r7i.large"},
    catalogs={"bench": {"tpch": {}}, "lake": {"iceberg": {"metastore": "glue"}}},
    alluxio={"s3_root_mount": config.require("s3RootMount")},
    s3={
        "endpoint": config.require("endpoint"),
        "access_key": config.require_secret("accessKey"),
        "secret_key": config.require_secret("secretKey"),
    },
    # CloudFormation reads the cluster's template from Amazon S3.
    stack={"asset_bucket": config.require("assetBucket")},
)

pulumi.export("coordinatorUrl", cluster.coordinator_url)
pulumi.export("stackName", cluster.stack_name)
