"""The first nodes of a stack boot together. CloudFormation then waits only for the workers, and they for the others."""

from __future__ import annotations

import json
import time
from collections.abc import Callable

from starburst_node.boot.topology import Topology
from starburst_node.constants import BOOT_FAILED_STATUS, FAILED_COORDINATOR, LONGEST_BOOT_SECONDS, READY_STATUS
from starburst_node.errors import NodeError
from starburst_node.node import tolerated
from starburst_node.system import waiting
from starburst_node.system.aws import Aws, Group, age

POLL_SECONDS = 4
# For all workers together. EC2 throttles an account's calls.
POLLS_PER_SECOND = 5
# After this long without any status, it is enough that the coordinators answer.
STATUS_SECONDS = 60


def boot_together(aws: Aws) -> bool | None:
    """Returns whether CloudFormation is creating the stack in this way, or None if it does not answer."""
    with tolerated("the status of the workers' group is unknown"):
        return waiting.retry(lambda: _boot_together(aws), 60)
    return None


def is_new(group: Group) -> bool:
    """Returns whether CloudFormation may still be waiting for the stack's first nodes in this group."""
    return not group.generation and age(group.created) < LONGEST_BOOT_SECONDS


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


def wait_for_coordinators(aws: Aws, found: Topology, answers: Callable[[str], bool]) -> None:
    """Fails if one of them fails, so that the stack rolls back. CloudFormation limits the wait."""
    [group] = (
        one for one in found.groups if (one.resource, one.generation) == ("Coordinators", found.group.generation)
    )
    seen_at = time.monotonic()
    while True:
        statuses = {}
        with tolerated("the status of the coordinators is unknown"):
            statuses = {one.id: one.status for one in aws.instances(group.name)}
        for instance, status in statuses.items():
            if status.startswith(BOOT_FAILED_STATUS):
                raise NodeError(FAILED_COORDINATOR + instance)
        if sum(status.startswith(READY_STATUS) for status in statuses.values()) >= group.desired:
            return
        if any(statuses.values()):
            seen_at = time.monotonic()
        # The account's policies may forbid setting or reading the tags.
        is_unknown = time.monotonic() - seen_at >= STATUS_SECONDS
        if is_unknown and sum(answers(slot.address) for slot in found.slots) >= group.desired:
            return
        time.sleep(max(POLL_SECONDS, found.group.desired / POLLS_PER_SECOND))
