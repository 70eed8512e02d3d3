"""Keeps one coordinator serving the client address."""

from __future__ import annotations

import time
from dataclasses import replace

from starburst_node.decide import failover
from starburst_node.decide.failover import Action
from starburst_node.errors import NodeError
from starburst_node.facts import Slot
from starburst_node.node import Cluster, Node
from starburst_node.proxy import service as proxy
from starburst_node.proxy.config import WAITING
from starburst_node.system import machine, network
from starburst_node.system.trino import Trino
from starburst_node.watch.duty import PollResult


class Failover:
    def __init__(self, node: Node, cluster: Cluster, slot: Slot, trino: Trino) -> None:
        self._node = node
        self._slots = cluster.slots
        self._address = cluster.place.client_address
        self._slot = slot
        self._trino = trino
        self._state = failover.State()

    def poll(self) -> PollResult:
        devices = network.devices()
        device = devices.get(self._slot.address)
        if device is None:
            raise NodeError(f"no network interface has the slot's address {self._slot.address}")
        seen = self._observe(device, on_interface=self._address in devices)
        decision = failover.decide(self._state, seen, self._slot, time.monotonic())
        if decision.action is Action.ASK_EC2:
            seen = replace(seen, holder=self._node.aws.holder(self._address, self._slots))
            decision = failover.decide(self._state, seen, self._slot, time.monotonic())
        if decision.action is Action.TAKE and not seen.holder and self._node.aws.has_newer_group():
            decision = failover.decide(replace(self._state, is_superseded=True), seen, self._slot, time.monotonic())
        # Save first: if the response is lost, the wait restarts and EC2 reports the holder.
        self._state = decision.state
        if decision.action is Action.TAKE:
            self._node.aws.move_address(self._address, self._slot)
        if decision.action in (Action.TAKE, Action.ANSWER):
            network.add_address(self._address, device)
        elif decision.action is Action.LEAVE:
            network.remove_address(self._address, device)
            # Its queries were cut off from their clients.
            machine.restart("presto")
        return PollResult(seen, decision.reason, 2 if seen.on_interface else 0.5)

    def _observe(self, device: network.Device, *, on_interface: bool) -> failover.Observation:
        listed = self._node.metadata.addresses(device.mac)
        in_metadata = self._address in listed if self._slot.address in listed else None
        # The first miss only triggers an EC2 lookup. After it, a busy coordinator gets more time.
        timeout = 0.5 if self._state.silent_since is None else 2
        active_answers = bool(in_metadata) or on_interface or self._trino.answers(self._address, timeout)
        # A new generation must not take the address before its checks have passed and the update is final.
        may_serve = proxy.default_route() != WAITING
        own_answers = may_serve and self._trino.answers() and proxy.answers(self._slot.address)
        return failover.Observation(in_metadata, on_interface, active_answers, own_answers)
