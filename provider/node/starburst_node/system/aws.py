"""AWS calls through the `aws` CLI, which handles pagination. Images have no boto3."""

from __future__ import annotations

import json
import time
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from starburst_node.constants import DRAIN_HOOK, GENERATION_SUFFIX, LONGEST_TAG, STATUS_TAG
from starburst_node.errors import NodeError
from starburst_node.facts import Slot
from starburst_node.render import dimensions
from starburst_node.settings import Membership
from starburst_node.system import process


@dataclass(frozen=True)
class Group:
    name: str
    resource: str
    minimum: int
    desired: int
    tags: Mapping[str, str]
    # The lifecycle state by instance.
    instances: Mapping[str, str]
    created: str
    is_deleting: bool

    @property
    def generation(self) -> int:
        number = self.name.rpartition(GENERATION_SUFFIX)[2]
        return int(number) if number.isdecimal() else 0


@dataclass(frozen=True)
class Instance:
    id: str
    address: str
    status: str


@dataclass(frozen=True)
class Aws:
    region: str
    instance: str
    member: Membership

    @property
    def environment(self) -> dict[str, str]:
        return {
            "AWS_DEFAULT_REGION": self.region,
            "AWS_RETRY_MODE": "standard",
            "AWS_MAX_ATTEMPTS": "10",
            # The defaults, one second and one attempt, are too little for a busy machine.
            "AWS_METADATA_SERVICE_TIMEOUT": "5",
            "AWS_METADATA_SERVICE_NUM_ATTEMPTS": "5",
        }

    def call(self, service: str, action: str, timeout: float = 300, *options: str, **request: object) -> Any:
        """Passes the request as JSON, so that no value is read as an option or as the name of a file."""
        command = ("aws", service, action, "--output", "json", *options, "--cli-input-json", json.dumps(request))
        return json.loads(process.run(*command, timeout=timeout, environment=self.environment) or "{}")

    def use_classic_transfers(self) -> None:
        """AWS CLI 2.38 made the CRT client the default of `aws s3`. No option or variable selects the tested one."""
        process.run("aws", "configure", "set", "s3.preferred_transfer_client", "classic")

    def groups(self, timeout: float = 300) -> list[Group]:
        """Returns the groups of the stack. Auto Scaling's endpoint stays until they are gone, unlike EC2's."""
        filters = [{"Name": "tag:aws:cloudformation:stack-name", "Values": [self.member.stack]}]
        answer = self.call("autoscaling", "describe-auto-scaling-groups", timeout, Filters=filters)
        return [_group(group) for group in answer["AutoScalingGroups"]]

    def own_group(self, groups: list[Group] | None = None) -> Group:
        for group in groups or self.groups():
            if self.instance in group.instances:
                return group
        raise NodeError("no group of the stack lists this node")

    def has_newer_group(self) -> bool:
        """Whether a blue/green update has created a successor of this node's group."""
        groups = self.groups(30)
        own = self.own_group(groups)
        return any(
            one.resource == own.resource and one.generation > own.generation and not one.is_deleting for one in groups
        )

    def slots(self, groups: list[Group], resource: str, generation: int = 0) -> list[Slot]:
        """Returns the slots of a generation. A tag lists interface and volume of each, also on later groups."""
        key = "starburst:green-slots" if generation % 2 else "starburst:slots"
        ordered = sorted(groups, key=lambda group: group.generation)
        tag = next(
            (one.tags.get(key, "") for one in ordered if one.resource == resource and one.generation >= generation), ""
        )
        ids = tag.split(",")
        pairs = [(interface, volume) for interface, volume in zip(ids[::2], ids[1::2]) if interface.startswith("eni-")]
        if not pairs:
            return []
        answer = self.call("ec2", "describe-network-interfaces", NetworkInterfaceIds=[pair[0] for pair in pairs])
        found = {interface["NetworkInterfaceId"]: interface for interface in answer["NetworkInterfaces"]}
        return [_slot(number, found[interface], volume) for number, (interface, volume) in enumerate(pairs)]

    def holder(self, address: str, slots: list[Slot]) -> str:
        """Returns the slot's interface that holds an address. Other VPCs may have the same address."""
        filters = [{"Name": "addresses.private-ip-address", "Values": [address]}]
        answer = self.call("ec2", "describe-network-interfaces", 30, Filters=filters)
        found = {interface["NetworkInterfaceId"] for interface in answer["NetworkInterfaces"]}
        return next((slot.interface for slot in slots if slot.interface in found), "")

    def move_address(self, address: str, slot: Slot) -> None:
        request = {"NetworkInterfaceId": slot.interface, "PrivateIpAddresses": [address], "AllowReassignment": True}
        self.call("ec2", "assign-private-ip-addresses", 60, **request)

    def attach_interface(self, slot: Slot) -> None:
        self.call(
            "ec2",
            "attach-network-interface",
            InstanceId=self.instance,
            DeviceIndex=1,
            NetworkInterfaceId=slot.interface,
        )

    def attach_volume(self, volume: str, device: str) -> None:
        self.call("ec2", "attach-volume", InstanceId=self.instance, VolumeId=volume, Device=device)

    def volume_at(self, device: str) -> str:
        answer = self.call("ec2", "describe-instances", InstanceIds=[self.instance])
        for mapping in answer["Reservations"][0]["Instances"][0].get("BlockDeviceMappings", []):
            if mapping["DeviceName"] == device:
                return str(mapping["Ebs"]["VolumeId"])
        raise NodeError(f"the instance has no volume at {device}")

    def instances(self, group: str) -> list[Instance]:
        """Returns a group's instances that have an address. Another node may have that of a terminated one."""
        filters = [{"Name": "tag:aws:autoscaling:groupName", "Values": [group]}]
        reservations = self.call("ec2", "describe-instances", 60, Filters=filters)["Reservations"]
        instances = (instance for reservation in reservations for instance in reservation["Instances"])
        live = (instance for instance in instances if instance["State"]["Name"] != "terminated")
        return [_instance(instance) for instance in live if "PrivateIpAddress" in instance]

    def delete_group(self, group: str) -> None:
        self.call("autoscaling", "delete-auto-scaling-group", 60, AutoScalingGroupName=group, ForceDelete=True)

    def stack(self) -> tuple[str, str]:
        """Returns the stack's status, and the coordinator group that its outputs name."""
        [stack] = self.call("cloudformation", "describe-stacks", 30, StackName=self.member.stack)["Stacks"]
        outputs = {one["OutputKey"]: one["OutputValue"] for one in stack.get("Outputs", [])}
        return stack["StackStatus"], outputs.get("CoordinatorAutoScalingGroupName", "")

    def resource(self, logical_id: str) -> dict[str, str]:
        request = {"StackName": self.member.stack, "LogicalResourceId": logical_id}
        return dict(self.call("cloudformation", "describe-stack-resource", 30, **request)["StackResourceDetail"])

    def resource_metadata(self, logical_id: str) -> dict[str, str] | None:
        """Returns the metadata of a stack resource, or None while CloudFormation changes that resource."""
        detail = self.resource(logical_id)
        if detail["ResourceStatus"].endswith("_IN_PROGRESS"):
            return None
        return dict(json.loads(detail.get("Metadata") or "{}") or {})

    def tag(self, key: str, text: str) -> None:
        self.tags({key: text})

    def tags(self, texts: Mapping[str, str]) -> None:
        tags = [{"Key": key, "Value": text[:LONGEST_TAG]} for key, text in texts.items()]
        self.call("ec2", "create-tags", 30, Resources=[self.instance], Tags=tags)

    def signal(self, status: str) -> None:
        self.call(
            "cloudformation",
            "signal-resource",
            StackName=self.member.stack,
            LogicalResourceId=self.member.resource,
            UniqueId=self.instance,
            Status=status,
        )

    def set_unhealthy(self) -> None:
        self.call("autoscaling", "set-instance-health", InstanceId=self.instance, HealthStatus="Unhealthy")

    def publish_missing_workers(self, group: str, number: int) -> None:
        self._publish([_datum("MissingWorkers", number, dimensions.of_group(group), StorageResolution=1)], 9)

    def publish_certificate_days(self, group: str, days: int) -> None:
        self._publish([_datum("CertificateDaysLeft", days, dimensions.of_group(group))])

    def publish_lost_records(self, group: str, number: int) -> None:
        self._publish([_datum("LostQueryRecords", number, dimensions.of_group(group))])

    def publish_unavailable_nodes(self, by_role: Mapping[str, int]) -> None:
        stack = self.member.stack
        self._publish([_datum("UnavailableNodes", by_role[role], dimensions.of_role(stack, role)) for role in by_role])

    def publish_restarts(self, number: int) -> None:
        self._publish([_datum("ServiceRestarts", number, dimensions.of_stack(self.member.stack))])

    def publish_metrics(self, group: str, values: Mapping[str, int], **common: object) -> None:
        """Publishes metrics of `monitoring.cloudWatchMetrics`."""
        both = dimensions.both(self.member, group)
        self._publish([_datum(name, value, one, **common) for one in both for name, value in values.items()])

    def _publish(self, data: list[dict[str, object]], timeout: float = 30) -> None:
        self.call("cloudwatch", "put-metric-data", timeout, Namespace="Starburst", MetricData=data)

    def hook_metadata(self, group: str) -> str:
        answer = self.call(
            "autoscaling", "describe-lifecycle-hooks", AutoScalingGroupName=group, LifecycleHookNames=[DRAIN_HOOK]
        )
        return "".join(hook.get("NotificationMetadata", "") for hook in answer["LifecycleHooks"])

    def keep_hook_open(self, group: str) -> None:
        self._answer_hook("record-lifecycle-action-heartbeat", group)

    def complete_hook(self, group: str) -> None:
        self._answer_hook("complete-lifecycle-action", group, LifecycleActionResult="CONTINUE")

    def _answer_hook(self, action: str, group: str, **more: str) -> None:
        hook = {"AutoScalingGroupName": group, "LifecycleHookName": DRAIN_HOOK, "InstanceId": self.instance}
        self.call("autoscaling", action, 60, **hook, **more)


def age(timestamp: str) -> float:
    """Returns the seconds since a time in an answer of AWS."""
    return time.time() - datetime.fromisoformat(timestamp.replace("Z", "+00:00")).timestamp()


def _datum(name: str, value: int, by: Mapping[str, str], **more: object) -> dict[str, object]:
    return {"MetricName": name, "Value": value, "Dimensions": [{"Name": key, "Value": by[key]} for key in by], **more}


def _tags(resource: Any) -> dict[str, str]:
    return {tag["Key"]: tag.get("Value", "") for tag in resource.get("Tags", [])}


def _instance(instance: Any) -> Instance:
    return Instance(instance["InstanceId"], instance["PrivateIpAddress"], _tags(instance).get(STATUS_TAG, ""))


def _group(group: Any) -> Group:
    tags = _tags(group)
    instances = {instance["InstanceId"]: instance["LifecycleState"] for instance in group.get("Instances", [])}
    resource = tags.get("aws:cloudformation:logical-id", "")
    sizes = (group["MinSize"], group["DesiredCapacity"])
    # Only a group that is being deleted has a status.
    state = (str(group.get("CreatedTime")), "Status" in group)
    return Group(group["AutoScalingGroupName"], resource, *sizes, tags, instances, *state)


def _slot(number: int, interface: Any, volume: str) -> Slot:
    others = (one["PrivateIpAddress"] for one in interface.get("PrivateIpAddresses", []) if not one["Primary"])
    volume = volume if volume.startswith("vol-") else ""
    return Slot(number, interface["NetworkInterfaceId"], volume, interface["PrivateIpAddress"], next(others, ""))
