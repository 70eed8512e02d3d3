"""Several coordinators with stale responses and lost calls, in virtual time."""

from __future__ import annotations

import random
import unittest
from dataclasses import dataclass, field, replace

from starburst_node.decide.failover import Action, Observation, State, decide
from starburst_node.facts import Slot


@dataclass
class Coordinator:
    slot: Slot
    metadata_lag: int
    state: State = field(default_factory=State)
    on_interface: bool = False
    down_until: int = 0


class World:
    def __init__(self, seed: int) -> None:
        self.random = random.Random(seed)
        slots = [Slot(number, str(number), "", "") for number in range(self.random.randint(2, 5))]
        self.coordinators = [Coordinator(slot, self.random.randint(0, 90)) for slot in slots]
        # The holder of each second so far.
        self.holders = [0] * 100

    def answers(self) -> bool:
        holder = self.coordinators[self.holders[-1]]
        return holder.on_interface and holder.down_until <= len(self.holders)

    def run(self, seconds: int, lost_calls: float, crashes: float) -> None:
        for _ in range(seconds):
            self.holders.append(self.holders[-1])
            for coordinator in self.coordinators:
                if self.random.random() < crashes:
                    coordinator.down_until = len(self.holders) + self.random.randint(5, 120)
                    coordinator.state = State()
                self._poll(coordinator, lost_calls)

    def _poll(self, own: Coordinator, lost_calls: float) -> None:
        now = len(self.holders)
        in_metadata = self.holders[-1 - own.metadata_lag] == own.slot.number
        seen = Observation(in_metadata, own.on_interface, self.answers(), own.down_until <= now)
        decision = decide(own.state, seen, own.slot, now)
        if decision.action is Action.ASK_EC2:
            if self.random.random() < lost_calls:
                return
            holder = self.holders[-1 - self.random.randint(0, 10)]
            decision = decide(own.state, replace(seen, holder=str(holder)), own.slot, now)
        own.state = decision.state
        if decision.action is Action.TAKE and self.random.random() >= lost_calls:
            self.holders[-1] = own.slot.number
            # The call arrived, but its response may be lost.
            own.on_interface = self.random.random() >= lost_calls
        elif decision.action is Action.ANSWER:
            own.on_interface = True
        elif decision.action is Action.LEAVE:
            own.on_interface, own.down_until = False, max(own.down_until, now + 20)


class Failover(unittest.TestCase):
    def test_exactly_one_coordinator_ends_up_active_and_stays_so(self) -> None:
        for seed in range(100):
            world = World(seed)
            world.run(300, lost_calls=0.3, crashes=0.005)
            world.coordinators[world.holders[-1]].down_until = 10**9
            world.run(600, lost_calls=0.1, crashes=0)
            active = [one.slot.number for one in world.coordinators if one.on_interface]
            self.assertEqual((active, world.answers()), ([world.holders[-1]], True), f"seed {seed}")
            self.assertEqual(set(world.holders[-100:]), set(active), f"seed {seed}")

    def test_a_coordinator_keeps_the_address_while_metadata_lags(self) -> None:
        slot, silence = Slot(0, "mine", "", ""), Observation(False, False, False, True, "former")
        taken = decide(decide(State(), silence, slot, 1).state, silence, slot, 40)
        self.assertIs(taken.action, Action.TAKE)
        for later, holder, leaves in [
            (5, "mine", False),
            (5, "former", False),
            (5, "third", True),
            (300, "mine", False),
            (300, "former", True),
        ]:
            decision = decide(taken.state, Observation(False, True, True, True, holder), slot, 40 + later)
            self.assertEqual(decision.action is Action.LEAVE, leaves, (later, holder))

    def test_handed_over_address_is_served_at_once(self) -> None:
        decision = decide(State(), Observation(False, False, False, True, "mine"), Slot(4, "mine", "", ""), 0)
        self.assertIs(decision.action, Action.ANSWER)

    def test_handover_is_detected_after_a_stale_ec2_response(self) -> None:
        slot, silence = Slot(4, "mine", "", ""), Observation(False, False, False, True, "former")
        state = decide(State(), silence, slot, 0).state
        self.assertIs(decide(state, silence, slot, 3).action, Action.NOTHING)
        self.assertIs(decide(state, replace(silence, holder="mine"), slot, 3).action, Action.ANSWER)

    def test_stale_ec2_response_does_not_undo_a_handover(self) -> None:
        slot = Slot(1, "mine", "", "")
        state = decide(State(), Observation(False, False, False, True, "mine"), slot, 0).state
        self.assertIs(decide(state, Observation(False, True, True, True, "former"), slot, 1).action, Action.NOTHING)
