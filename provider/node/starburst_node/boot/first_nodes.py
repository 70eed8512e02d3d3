"""The first nodes of a stack boot together. CloudFormation then waits only for the workers, and they for the others."""

from __future__ import annotations

import json
import time

from starburst_node.boot.topology import Topology
from starburst_node.constants import BOOT_FAILED_STATUS, FAILED_COORDINATOR, READY_STATUS
from starburst_node.errors import NodeError
from starburst_node.node import tolerated
from starburst_node.system import waiting
from starburst_node.system.aws import Aws, age

POLL_SECONDS = 4
# For all workers together. EC2 throttles an account's calls.
POLLS_PER_SECOND = 5
# CloudFormation waits no longer for the first nodes of a group.
CREATE_SECONDS = 3600


def boot_together(aws: Aws, found: Topology) -> bool:
    """Returns whether CloudFormation is creating the stack in this way, or may be."""
    with tolerated("the status of the workers' group is unknown"):
        return waiting.retry(lambda: _boot_together(aws), 60)
    return not found.group.generation and age(found.group.created) < CREATE_SECONDS


def _boot_together(aws: Aws) -> bool:
    try:
        detail = aws.resource("Workers")
    except NodeError as error:
        # CloudFormation may not have noticed yet that the coordinators have launched.
        if aws.member.role == "coordinator" and "does not exist" in str(error):
            return True
        raise
    metadata = json.loads(detail.get("Metadata") or "{}") or {}
    return detail["ResourceStatus"] == "CREATE_IN_PROGRESS" and metadata.get("ParallelBoot") == "yes"


def wait_for_coordinators(aws: Aws, found: Topology) -> None:
    """Fails if one of them fails, so that the stack rolls back. CloudFormation limits the wait."""
    [group] = (
        one for one in found.groups if (one.resource, one.generation) == ("Coordinators", found.group.generation)
    )
    while True:
        statuses = {}
        with tolerated("the status of the coordinators is unknown"):
            statuses = {one.id: one.status for one in aws.instances(group.name)}
        for instance, status in statuses.items():
            if status.startswith(BOOT_FAILED_STATUS):
                raise NodeError(FAILED_COORDINATOR + instance)
        if sum(status.startswith(READY_STATUS) for status in statuses.values()) >= group.desired:
            return
        time.sleep(max(POLL_SECONDS, found.group.desired / POLLS_PER_SECOND))
