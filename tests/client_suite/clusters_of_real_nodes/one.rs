//! Tests the node harness with one node without Trino or Alluxio. Its user data runs the checks and signals the result.

use std::path::Path;

use anyhow::{Result, ensure};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use fake_aws::seed;
use serde_json::{Value, json};
use starburst_tests::real::{self, RealWorld, Wait};

const STACK: &str = "one";

/// Wraps `checks` in a script that logs the first failing command and signals the result.
fn user_data(checks: &str) -> String {
    let script = format!(
        "#!/bin/bash
set -Eeuo pipefail
token=$(curl -sf -X PUT -H 'X-aws-ec2-metadata-token-ttl-seconds: 60' http://169.254.169.254/latest/api/token)
metadata() {{ curl -sf -H \"X-aws-ec2-metadata-token: $token\" \"http://169.254.169.254/latest/$1\"; }}
id=$(metadata meta-data/instance-id)
export AWS_DEFAULT_REGION=$(metadata meta-data/placement/region)
signal() {{ aws cloudformation signal-resource --stack-name {STACK} --logical-resource-id Group --unique-id $id --status $1; }}
trap 'echo \"failed: $BASH_COMMAND\" >&2; signal FAILURE; exit 1' ERR
refused() {{ echo \"not refused: $*\"; \"$@\" && return 1; return 0; }}
{checks}
signal SUCCESS
"
    );
    STANDARD.encode(script)
}

/// Returns a template for one instance with an extra disk, a network interface and a volume.
fn template(kind: &str, user_data: &str) -> String {
    let disk = json!({ "DeviceName": "/dev/sdf", "Ebs": { "VolumeSize": 1 } });
    let launch = json!({ "ImageId": seed::IMAGE_X86, "InstanceType": kind, "UserData": user_data,
        "SecurityGroupIds": [seed::SECURITY_GROUP], "BlockDeviceMappings": [disk] });
    json!({ "Resources": {
        "Slot": { "Type": "AWS::EC2::NetworkInterface", "Properties": { "SubnetId": seed::PUBLIC_SUBNET } },
        "Open": { "Type": "AWS::EC2::SecurityGroupIngress", "Properties": { "GroupId": seed::SECURITY_GROUP,
            "IpProtocol": "tcp", "FromPort": 1, "ToPort": 65535, "CidrIp": "10.0.0.0/16" } },
        "Journal": { "Type": "AWS::EC2::Volume", "Properties": { "AvailabilityZone": "us-east-1a", "Size": 1 } },
        "Launch": { "Type": "AWS::EC2::LaunchTemplate", "Properties": { "LaunchTemplateData": launch } },
        "Group": { "Type": "AWS::AutoScaling::AutoScalingGroup", "DependsOn": ["Slot", "Journal"],
            "CreationPolicy": { "ResourceSignal": { "Count": 1, "Timeout": "PT2M" } },
            "Properties": { "MinSize": 1, "MaxSize": 1, "VPCZoneIdentifier": [seed::PUBLIC_SUBNET],
                "LaunchTemplate": { "LaunchTemplateId": { "Ref": "Launch" }, "Version": "1" } } } } })
    .to_string()
}

/// Creates the stack and waits until it is complete.
fn boots(base: &Path, checks: &str) -> Result<RealWorld> {
    boots_as("m5.large", base, checks)
}

fn boots_as(kind: &str, base: &Path, checks: &str) -> Result<RealWorld> {
    boots_in(RealWorld::start(base, &real::Options { packages: false, ..real::Options::default() })?, kind, checks)
}

/// Boots the node in this environment. The node script is in the bucket, as `node.sh`.
pub fn boots_in(world: RealWorld, kind: &str, checks: &str) -> Result<RealWorld> {
    world.put(seed::BUCKET, "greeting", b"hello\n")?;
    world.put(seed::BUCKET, "node.sh", super::user_data::node_script()?.as_bytes())?;
    let body = template(kind, &user_data(checks));
    call(&world, "CreateStack", json!({ "StackName": STACK, "TemplateBody": body, "OnFailure": "DO_NOTHING" }))?;
    ensure!(rest(&world)? == "CREATE_COMPLETE", "the node does not signal success:\n{}", world.logs());
    Ok(world)
}

fn call(world: &RealWorld, action: &str, parameters: Value) -> Result<Value> {
    world.simulator.call("cloudformation", action, parameters).map_err(|error| anyhow::anyhow!("{action}: {error}"))
}

/// Waits until the stack is idle, and returns its status.
fn rest(world: &RealWorld) -> Result<String> {
    let mut wait = Wait::new(world);
    loop {
        let status = world.simulator.stack_status(real::world::REGION, STACK).unwrap_or_default();
        if !status.ends_with("IN_PROGRESS") {
            return Ok(status);
        }
        wait.pause(&format!("the stack stays {status}"))?;
    }
}

pub fn gone(world: &RealWorld) -> Result<()> {
    call(world, "DeleteStack", json!({ "StackName": STACK }))?;
    rest(world)?;
    ensure!(world.instances().is_empty(), "an instance is left");
    let left = real::world::left()?;
    ensure!(left.is_empty(), "the node leaves behind: {left:#?}");
    Ok(())
}

#[test]
fn node_reads_metadata_and_s3_requires_its_credentials() -> Result<()> {
    super::on_real_nodes(1, |base| {
        let checks = "
plain() { curl -s -o /dev/null -w '%{http_code}' \"$@\"; }
[[ $(plain http://169.254.169.254/latest/meta-data/instance-id) == 401 ]]
[[ $(plain -X PUT http://169.254.169.254/latest/api/token) == 400 ]]
[[ $(metadata meta-data/instance-type) == m5.large ]]
[[ $(metadata meta-data/autoscaling/target-lifecycle-state) == InService ]]
[[ $(awk '/MemTotal/ { print $2 }' /proc/meminfo) == 8388608 ]]
[[ $(aws s3 cp --quiet s3://analytics-data/greeting -) == hello ]]
echo answer | aws s3 cp --quiet - s3://analytics-data/from/node
[[ $(aws s3 ls s3://analytics-data/from/) == *node ]]
refused env AWS_ACCESS_KEY_ID=AKIAIOSFODNN7EXAMPLE AWS_SECRET_ACCESS_KEY=x aws s3 cp --quiet s3://analytics-data/greeting -
keys=$(metadata meta-data/iam/security-credentials/nodes)
field() { python3 -c \"import json, sys; print(json.loads(sys.argv[1])['$1'])\" \"$keys\"; }
refused env AWS_ACCESS_KEY_ID=$(field AccessKeyId) AWS_SECRET_ACCESS_KEY=$(field SecretAccessKey) \\
  aws s3 cp --quiet s3://analytics-data/greeting -
refused env AWS_ACCESS_KEY_ID=$(field AccessKeyId) AWS_SECRET_ACCESS_KEY=x AWS_SESSION_TOKEN=$(field Token) \\
  aws s3 cp --quiet s3://analytics-data/greeting -";
        let world = boots(base, checks)?;
        let counted = world.s3.store().counted(seed::BUCKET);
        ensure!(counted.refused >= 3 && counted.bytes == 6, "S3 counts something else: {counted:?}");
        ensure!(world.s3.store().get(seed::BUCKET, "from/node").is_some(), "the node wrote nothing");
        gone(&world)
    })
}

#[test]
fn a_node_has_programs_like_those_of_amazon_linux() -> Result<()> {
    super::on_real_nodes(1, |base| {
        let checks = "
cd /opt/starburst
aws s3 cp --quiet s3://analytics-data/node.sh node.sh
bash node.sh --help
dnf -y -q install java-25-amazon-corretto-headless
python3 -c 'from starburst_node.system import versions; print(*versions.installed(), sep=chr(10))' >versions";
        let world = boots(base, checks)?;
        let node = world.instances()[0]["instanceId"].as_str().unwrap_or_default().to_owned();
        let logged = world.on(&node, "cat", &["/opt/starburst/versions"])?;
        let version = |name: &str| -> Vec<u32> {
            let found = logged.lines().find_map(|line| line.strip_prefix(&format!("{name} "))).unwrap_or_default();
            found.split('.').map_while(|number| number.parse().ok()).collect()
        };
        let mut oldest =
            vec![("haproxy", vec![3, 0, 16]), ("ip", vec![6, 10]), ("java", vec![25]), ("kernel", vec![4])];
        if real::image::find()?.curl.is_some() {
            oldest.extend([("curl", vec![8, 21]), ("openssl", vec![3, 5]), ("aws", vec![2]), ("python", vec![3, 9])]);
        }
        for (name, oldest) in oldest {
            ensure!(version(name) >= oldest, "{name} is missing or older than {oldest:?}:\n{logged}");
        }
        gone(&world)
    })
}

#[test]
fn a_node_keeps_services_going_and_mounts_its_volume() -> Result<()> {
    super::on_real_nodes(1, |base| {
        let checks = "
refused dnf -y -q install no-such-package
refused test -e /usr/lib/jvm/java-17-amazon-corretto.x86_64
dnf -y -q install java-17-amazon-corretto-headless
/usr/lib/jvm/java-17-amazon-corretto.x86_64/bin/java -version
eni=$(aws ec2 describe-network-interfaces --query 'NetworkInterfaces[0].[NetworkInterfaceId,PrivateIpAddress]' --output text)
read -r eni address <<<\"$eni\"
aws ec2 attach-network-interface --instance-id $id --device-index 1 --network-interface-id $eni
refused aws ec2 attach-network-interface --instance-id $id --device-index 1 --network-interface-id $eni
for i in 1 2 3 4 5; do [[ $(ip -o addr) == *\" $address/\"* ]] && break; sleep 1; done
[[ $(ip -o addr) == *\" $address/\"* ]]
volume=$(aws ec2 describe-volumes --filters Name=status,Values=available --query 'Volumes[0].VolumeId' --output text)
aws ec2 attach-volume --instance-id $id --volume-id $volume --device /dev/sdj
device=/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_${volume/-/}
for i in 1 2 3 4 5; do [[ -e $device ]] && break; sleep 1; done
refused blkid $device
mkfs -t xfs -q $device
mkdir -p /var/lib/journal && mount $device /var/lib/journal && mountpoint -q /var/lib/journal
useradd --system presto
cat >/etc/systemd/system/lame.service <<'UNIT'
[Service]
User=presto
Environment=A=b
ExecStart=/bin/bash -c 'id -un >>/tmp/lame; echo \"$A $HOME_DIR\" >>/tmp/lame; [[ $(wc -l </tmp/lame) -gt 5 ]] && sleep 100; exit 1'
Restart=on-failure
RestartSec=1
UNIT
export HOME_DIR=/not/the/callers
systemctl daemon-reload && systemctl enable --now lame
for i in {1..20}; do [[ $(wc -l </tmp/lame) -gt 5 ]] && break; sleep 1; done
systemctl is-active -q lame && [[ $(sort -u /tmp/lame | tr '\\n' ,) == 'b ,presto,' ]]
systemctl stop lame
refused systemctl is-active -q lame
for ending in 'exit 255,1,255' 'kill -9 0,2,9'; do
  printf '[Service]\\nExecStart=/bin/sh -c \"%s\"\\n' \"${ending%%,*}\" >/etc/systemd/system/ends.service
  systemctl start ends
  for i in {1..20}; do systemctl is-failed -q ends && break; sleep 1; done
  [[ $(systemctl show ends | sed -n 's/^ExecMain.*=//p' | paste -sd,) == \"${ending#*,}\" ]]
done";
        let world = boots(base, checks)?;
        gone(&world)
    })
}

/// Uses the node program to mount a slot volume and a worker disk. `shown` is the volume's path under `/dev`, which
/// differs between Nitro and Xen.
fn finds_its_volumes(kind: &str, shown: &str, base: &Path) -> Result<()> {
    let checks = format!(
        "
cd /opt/starburst
aws s3 cp --quiet s3://analytics-data/node.sh node.sh
bash node.sh --help
useradd --system presto
volume=$(aws ec2 describe-volumes --filters Name=status,Values=available --query 'Volumes[0].VolumeId' --output text)
python3 - <<END
from starburst_node.boot import storage
from starburst_node.settings import WorkerSettings
from starburst_node.system.aws import Aws
settings = WorkerSettings('worker', 'Group', '{STACK}', volume=True)
aws = Aws('$AWS_DEFAULT_REGION', '$id', settings)
storage.mount_slot_volume(aws, '$volume')
assert [str(folder) for folder in storage.cache_folders(aws, settings)] == ['/data/alluxio']
END
mountpoint -q /var/lib/starburst
ls /dev/{shown}
mountpoint -q /data"
    );
    gone(&boots_as(kind, base, &checks)?)
}

#[test]
fn a_node_on_nitro_finds_its_volumes() -> Result<()> {
    super::on_real_nodes(1, |base| {
        finds_its_volumes("m5.large", "disk/by-id/nvme-Amazon_Elastic_Block_Store_${volume/-/}", base)
    })
}

#[test]
fn a_node_of_the_usual_type_which_is_on_xen_finds_its_volumes() -> Result<()> {
    super::on_real_nodes(1, |base| finds_its_volumes("r4.4xlarge", "xvdj", base))
}
