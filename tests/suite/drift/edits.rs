//! Edits made outside the provider, through the service APIs. Each lists the inputs on which a refresh must show it, or
//! the expected note if no input corresponds to it.

use anyhow::Result;
use fake_aws::{self as fake, seed};
use serde_json::json;

use starburst_tests::support::outside::Outside;
use starburst_tests::support::pulumi::{REGION, STACK};

/// The expected result of a refresh.
#[derive(Debug, Clone, Copy)]
pub enum Shown {
    /// Exactly these inputs.
    On(&'static [&'static str]),
    /// A note that contains all of these strings, and no changed input.
    Note(&'static [&'static str]),
}

/// The allowed effect on nodes of reverting an edit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Nodes {
    /// The preview must show no rolling update and no restart.
    Stay,
    /// Nodes may be replaced if the preview announces it.
    May,
}

pub struct Edit {
    pub name: &'static str,
    /// Whether only CloudFormation's own detection sees it.
    pub full: bool,
    pub shown: Shown,
    /// Whether an apply reverts the edit. If not, its note remains.
    pub reverted: bool,
    pub nodes: Nodes,
    /// Performs the edit.
    pub make: fn(&Outside<'_>) -> Result<()>,
}

const fn on(name: &'static str, paths: &'static [&'static str], make: fn(&Outside<'_>) -> Result<()>) -> Edit {
    Edit { name, full: false, shown: Shown::On(paths), reverted: true, nodes: Nodes::May, make }
}

const fn full(name: &'static str, paths: &'static [&'static str], make: fn(&Outside<'_>) -> Result<()>) -> Edit {
    Edit { name, full: true, shown: Shown::On(paths), reverted: true, nodes: Nodes::May, make }
}

/// Marks an edit that must be reverted without replacing nodes.
const fn beside(edit: Edit) -> Edit {
    Edit { nodes: Nodes::Stay, ..edit }
}

const fn note(name: &'static str, words: &'static [&'static str], make: fn(&Outside<'_>) -> Result<()>) -> Edit {
    Edit { name, full: false, shown: Shown::Note(words), reverted: true, nodes: Nodes::May, make }
}

/// An image that the stack does not use.
const OTHER_IMAGE: &str = "ami-01010101010101010";
/// A network that the program does not name.
const FOREIGN: &str = "192.0.2.0/24";

pub static EDITS: &[Edit] = &[
    on("workers resized", &["ec2.workerCount"], |o| {
        o.group("Workers", json!({ "MinSize": 5, "DesiredCapacity": 5, "MaxSize": 9 }))
    }),
    on("desired capacity of workers alone", &["ec2.workerCount"], |o| {
        let name = o.physical("Workers")?;
        let params = json!({ "AutoScalingGroupName": name, "DesiredCapacity": 4 });
        o.call("autoscaling", "SetDesiredCapacity", params).map(drop)
    }),
    on("coordinators resized", &["ec2.haCoordinatorCount"], |o| {
        o.group("Coordinators", json!({ "MinSize": 1, "DesiredCapacity": 1 }))
    }),
    on("type of workers in a launch template version", &["ec2.workerInstanceType"], |o| {
        o.version("WorkerNode", "Workers", json!({ "InstanceType": "r5.4xlarge" }))
    }),
    on("image of workers", &["ec2.workerImageId"], |o| {
        o.version("WorkerNode", "Workers", json!({ "ImageId": OTHER_IMAGE }))
    }),
    on("key pair of workers taken out", &["ec2.keyName"], |o| {
        o.version("WorkerNode", "Workers", json!({ "KeyName": "" }))
    }),
    on("root volume of workers enlarged", &["ec2.rootVolume.sizeGiB"], |o| {
        let disk = json!({ "DeviceName": "/dev/xvda", "Ebs": { "Encrypted": true, "VolumeSize": "200",
            "VolumeType": "gp3", "KmsKeyId": "alias/aws/ebs" } });
        o.version("WorkerNode", "Workers", json!({ "BlockDeviceMappings": [disk] }))
    }),
    on("root volume of workers of another type", &["ec2.rootVolume.type"], |o| {
        let disk = json!({ "DeviceName": "/dev/xvda", "Ebs": { "Encrypted": true, "VolumeSize": "50",
            "VolumeType": "gp2", "KmsKeyId": "alias/aws/ebs" } });
        o.version("WorkerNode", "Workers", json!({ "BlockDeviceMappings": [disk] }))
    }),
    on("instance profile of workers", &["ec2.instanceProfile"], |o| {
        o.version("WorkerNode", "Workers", json!({ "IamInstanceProfile": { "Name": "analytics-nodes" } }))
    }),
    on("security groups of workers", &["network.securityGroupIds"], |o| {
        let (own, of_role) = (o.physical("SecurityGroup")?, o.physical("WorkerPorts")?);
        o.version("WorkerNode", "Workers", json!({ "SecurityGroupIds": [own, of_role, seed::SECOND_SECURITY_GROUP] }))
    }),
    on("type of coordinators", &["ec2.coordinatorInstanceType"], |o| {
        o.version("CoordinatorNode", "Coordinators", json!({ "InstanceType": "r5.4xlarge" }))
    }),
    on("image of coordinators", &["ec2.imageId"], |o| {
        o.version("CoordinatorNode", "Coordinators", json!({ "ImageId": OTHER_IMAGE }))
    }),
    on("type of the Superset node", &["superset.instanceType"], |o| {
        o.version("SupersetNode", "Superset", json!({ "InstanceType": "m5.xlarge" }))
    }),
    beside(on("a rule that lets a network reach Presto", &["presto.externalAccessCidrs"], |o| {
        let source = json!({ "IpRanges": [{ "CidrIp": FOREIGN }] });
        o.rule("AuthorizeSecurityGroupIngress", 8080, source)
    })),
    on("a network added to the prefix list", &["presto.externalAccessCidrs"], |o| o.networks(&[FOREIGN], &[])),
    beside(on("a network of the prefix list widened", &["presto.externalAccessCidrs"], |o| {
        o.networks(&["203.0.0.0/16"], &["203.0.113.0/24"])
    })),
    beside(on("the only network taken out of the prefix list", &["presto.allowExternalAccessOnHttp"], |o| {
        o.networks(&[], &["203.0.113.0/24"])
    })),
    beside(on("the port of Presto's rule changed", &["presto.httpPort"], |o| o.move_port(8080, 9090))),
    beside(on("a tag of the workers' group changed", &["stack.tags"], |o| o.tag("team", "finance"))),
    on("a tag of the stack changed", &["stack.tags"], |o| {
        let done = o.simulator.set_stack_tag(REGION, STACK, "team", "finance");
        anyhow::ensure!(done, "there is a stack");
        Ok(())
    }),
    on("termination protection switched on", &["stack.terminationProtection"], |o| {
        let params = json!({ "StackName": STACK, "EnableTerminationProtection": true });
        o.call("cloudformation", "UpdateTerminationProtection", params).map(drop)
    }),
    on("UpdateStack with another type of workers", &["ec2.workerInstanceType"], |o| {
        o.stack(&[("WorkerInstanceType", "r5.4xlarge")], json!({}))
    }),
    on("UpdateStack with properties of Alluxio", &["alluxio.properties"], |o| {
        o.stack(&[("AlluxioProperties", "alluxio.user.metrics.collection.enabled=true")], json!({}))
    }),
    on("UpdateStack with another port", &["presto.httpPort"], |o| o.stack(&[("PrestoHttpPort", "8090")], json!({}))),
    on("UpdateStack with a role", &["monitoring.logRetentionDays", "stack.roleArn"], |o| {
        let role = format!("arn:aws:iam::{}:role/another", fake::ACCOUNT);
        o.stack(&[("LogRetentionDays", "14")], json!({ "RoleARN": role }))
    }),
    on("UpdateStack with a topic", &["monitoring.logRetentionDays", "stack.notificationArns"], |o| {
        let topic = format!("arn:aws:sns:us-east-1:{}:ops", fake::ACCOUNT);
        o.stack(&[("LogRetentionDays", "14")], json!({ "NotificationARNs": [topic] }))
    }),
    beside(full("retention of the logs", &["monitoring.logRetentionDays"], |o| {
        let params = json!({ "logGroupName": o.physical("LogGroup")?, "retentionInDays": 90 });
        o.call("logs", "PutRetentionPolicy", params).map(drop)
    })),
    beside(full("topic of an alarm", &["monitoring.alarmTopicArn"], |o| {
        let topic = format!("arn:aws:sns:us-east-1:{}:ops", fake::ACCOUNT);
        let params = json!({ "AlarmName": o.physical("WorkersMissing")?, "AlarmActions": [topic] });
        o.call("monitoring", "PutMetricAlarm", params).map(drop)
    })),
    beside(full("alarm removed", &["monitoring.alarmTopicArn"], |o| {
        let params = json!({ "AlarmNames": [o.physical("WorkersMissing")?] });
        o.call("monitoring", "DeleteAlarms", params).map(drop)
    })),
    beside(full("dashboard removed", &["monitoring.cloudWatchMetrics"], |o| {
        let params = json!({ "DashboardNames": [o.physical("Dashboard")?] });
        o.call("monitoring", "DeleteDashboards", params).map(drop)
    })),
    note("largest size of workers alone", &["Workers/MaxSize", "is 40"], |o| {
        o.group("Workers", json!({ "MaxSize": 40 }))
    }),
    note("metastore resized", &["Metastore/DesiredCapacity", "is 0, not 1"], |o| {
        o.group("Metastore", json!({ "MinSize": 0, "DesiredCapacity": 0 }))
    }),
    note("name of the workers' group", &["Workers/Tags/Name", "is renamed"], |o| o.tag("Name", "renamed")),
    note("a rule on a port of nobody", &["an added rule opens tcp port 22 to 192.0.2.0/24 in CoordinatorPorts"], |o| {
        let source = json!({ "IpRanges": [{ "CidrIp": FOREIGN }] });
        o.rule("AuthorizeSecurityGroupIngress", 22, source)
    }),
    note("Presto's rule removed", &["the rule that opens tcp port 8080 was removed from CoordinatorPorts"], |o| {
        o.rule("RevokeSecurityGroupIngress", 8080, o.list_as_source()?)
    }),
    note("another script for workers", &["WorkerNode/LaunchTemplateData/UserData", "is another script"], |o| {
        o.version("WorkerNode", "Workers", json!({ "UserData": "Y3VybAo=" }))
    }),
    Edit {
        name: "a network added to those that reach Alluxio",
        full: true,
        shown: Shown::Note(&["AlluxioAccess/Entries", "192.0.2.0/24"]),
        reverted: true,
        nodes: Nodes::Stay,
        make: |o| o.networks_of("AlluxioAccess", &[FOREIGN], &[]),
    },
    Edit {
        name: "heartbeat of the drain hook",
        full: true,
        shown: Shown::Note(&["Workers/LifecycleHookSpecificationList/0/HeartbeatTimeout", "is 60, not 600"]),
        reverted: true,
        nodes: Nodes::Stay,
        make: |o| {
            let name = o.physical("Workers")?;
            let params = json!({ "AutoScalingGroupName": name, "LifecycleHookName": "drain",
                "LifecycleTransition": "autoscaling:EC2_INSTANCE_TERMINATING", "HeartbeatTimeout": 60 });
            o.call("autoscaling", "PutLifecycleHook", params).map(drop)
        },
    },
    Edit {
        name: "threshold of an alarm",
        full: true,
        shown: Shown::Note(&["WorkersMissing/Threshold", "is 1, not 0"]),
        reverted: true,
        nodes: Nodes::Stay,
        make: |o| {
            let params = json!({ "AlarmName": o.physical("WorkersMissing")?, "Threshold": 1 });
            o.call("monitoring", "PutMetricAlarm", params).map(drop)
        },
    },
    Edit {
        name: "a process of the workers' group suspended",
        full: false,
        shown: Shown::Note(&["process AZRebalance", "no update resumes it", "aws autoscaling resume-processes"]),
        reverted: false,
        nodes: Nodes::Stay,
        make: |o| {
            let name = o.physical("Workers")?;
            let params = json!({ "AutoScalingGroupName": name, "ScalingProcesses": ["AZRebalance"] });
            o.call("autoscaling", "SuspendProcesses", params).map(drop)
        },
    },
];
