"""A coordinator of a new generation. The one in the first slot runs the checks and gets the first queries."""

from __future__ import annotations

import json
import time
from pathlib import Path

from starburst_node import catalog_files
from starburst_node.blue_green import checks, comparison, stage
from starburst_node.constants import READY_STATUS, REMOVING_STATUS
from starburst_node.errors import NodeError
from starburst_node.node import Cluster, Node
from starburst_node.proxy import config
from starburst_node.proxy import service as proxy
from starburst_node.render.query_log import FLUSH_SECONDS
from starburst_node.settings import TrinoSettings
from starburst_node.system import files, network, secrets
from starburst_node.system.aws import Group
from starburst_node.system.log import redact
from starburst_node.system.trino import Trino
from starburst_node.watch.duty import PollResult

POLL_SECONDS = 10
# In any other status, a rollback could still delete this generation.
FINAL = ("UPDATE_COMPLETE_CLEANUP_IN_PROGRESS", "UPDATE_COMPLETE", "UPDATE_ROLLBACK_COMPLETE")


class Takeover:
    def __init__(self, node: Node, settings: TrinoSettings, cluster: Cluster, trino: Trino, folder: Path) -> None:
        self._node = node
        self._settings = settings
        self._aws = node.aws
        self._slots = cluster.slots
        self._place = cluster.place
        self._trino = trino
        self._blocked = folder / "old-workers"
        self._groups: list[Group] | None = None
        self._is_removing = False

    def poll(self) -> PollResult:
        groups = [group for group in self._aws.groups(30) if group.resource in ("Coordinators", "Workers")]
        old = [group for group in groups if group.generation < self._place.generation]
        own = {group.resource: group for group in groups if group.generation == self._place.generation}
        # A new node can get the address of an old worker that its group still lists.
        if groups != self._groups:
            self._block([group for group in old if group.resource == "Workers"])
            self._groups = groups
        current = self._next_stage(stage.own(self._node.home), own)
        stage.publish(self._node.home, current)
        if current in (stage.SERVING, stage.COMPLETE) and proxy.default_route() == config.WAITING:
            proxy.route_new_queries(config.LOCAL)
        if current != stage.COMPLETE:
            return PollResult([group.name for group in old], current, POLL_SECONDS)
        if old and self._place.client_address in network.devices() and self._is_final(own):
            self._remove(old)
        if self._is_removing and not old:
            self._node.report(READY_STATUS)
            self._is_removing = False
        return PollResult([group.name for group in old], current, POLL_SECONDS if old else 3600)

    def _next_stage(self, current: str, own: dict[str, Group]) -> str:
        if current == stage.COMPLETE or self._aws.holder(self._place.client_address, self._slots):
            return stage.COMPLETE
        if current == stage.SERVING or self._place.address != self._place.coordinators[0] or "Workers" not in own:
            return current
        if current == stage.PASSED:
            return stage.SERVING if self._is_final(own) else current
        # Trino starts no query without a worker. CloudFormation may create a group empty and then resize it.
        if not own["Workers"].desired:
            return stage.SERVING if self._is_final(own) else current
        joined = len(self._trino.workers(self._trino.address))
        if not joined or (joined < own["Workers"].desired and not self._is_final(own)):
            return current
        loaded = catalog_files.Loaded.load(self._node.home)
        if self._settings.has_live_catalogs and loaded.listed != secrets.read_list(self._aws, self._settings.catalogs):
            return current
        failure = redact(self._check(loaded))
        self._node.report(failure or READY_STATUS)
        return stage.FAILED + failure if failure else stage.PASSED

    def _check(self, loaded: catalog_files.Loaded) -> str:
        """Returns the first problem, or ""."""
        for name, cause in loaded.left_out.items():
            return f"catalogs.{name} is left out: {cause}"
        metadata = self._aws.resource_metadata("LogGroup")
        if metadata is None:
            raise NodeError("CloudFormation is changing the checks")
        failure = comparison.first_failure(self._trino, self._settings, self._place.old_coordinators)
        return failure or checks.first_failure(self._trino, json.loads(metadata.get("Checks") or "[]"))

    def _is_final(self, own: dict[str, Group]) -> bool:
        status, group = self._aws.stack()
        return status in FINAL and group == own["Coordinators"].name

    def _block(self, old_workers: list[Group]) -> None:
        """Old workers announce themselves at the client address. With the same release, they would get new tasks."""
        blocked = set(files.read(self._blocked).split())
        wanted = {one.address for group in old_workers for one in self._aws.instances(group.name)}
        files.write(self._blocked, " ".join(blocked | wanted))
        network.block(wanted)
        network.unblock(blocked - wanted)
        files.write(self._blocked, " ".join(wanted))

    def _remove(self, old: list[Group]) -> None:
        if not self._is_removing:
            # The old coordinator sends its last log records.
            time.sleep(FLUSH_SECONDS)
        # In a failover, an old standby can have taken the address a moment after this node.
        if not self._aws.holder(self._place.client_address, self._slots):
            return
        self._is_removing = True
        if remaining := [group for group in old if not group.is_deleting]:
            # With this status the plugin deletes them too, in case the node's role may not.
            self._node.report(REMOVING_STATUS)
        for group in remaining:
            self._aws.delete_group(group.name)
