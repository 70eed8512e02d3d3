"""Decides which coordinator serves the client address.

EC2 routes the address to one slot. Instance metadata shows for free whether it is this one, but lags.
The EC2 API costs a call, and can lag too.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from enum import Enum, auto

from starburst_node.facts import Slot

# GC pauses on a large heap can last many seconds.
SILENCE = 30
# Higher slots wait longer, so that one standby comes first.
SILENCE_PER_SLOT = 5
# After a blue/green switch, an old standby waits longer than all new ones.
SILENCE_OF_OLD = 30
# An outage may be a handover, so a standby polls EC2 this long. The first response may be stale.
HANDOVER = 10
# EC2 may report the old holder this long after a move.
SETTLING = 120


class Action(Enum):
    NOTHING = auto()
    # Decide again, with the holder from EC2.
    ASK_EC2 = auto()
    # Put the address on the slot's interface.
    ANSWER = auto()
    # Move the address in EC2, then ANSWER.
    TAKE = auto()
    # Remove the address from the interface, and restart Trino.
    LEAVE = auto()


@dataclass(frozen=True)
class State:
    silent_since: float | None = None
    # The holder when the outage started. Empty if unknown.
    former_holder: str = ""
    settled_at: float = 0
    # Whether a newer generation has the address during this outage.
    is_superseded: bool = False


@dataclass(frozen=True)
class Observation:
    # None if instance metadata is inconclusive.
    in_metadata: bool | None
    on_interface: bool
    active_answers: bool
    own_answers: bool
    # The interface with the address; None until EC2 is queried.
    holder: str | None = None


@dataclass(frozen=True)
class Decision:
    state: State
    action: Action
    reason: str


def decide(state: State, seen: Observation, slot: Slot, now: float) -> Decision:
    calm = replace(state, silent_since=None, is_superseded=False)
    if seen.in_metadata:
        return Decision(calm, Action.NOTHING if seen.on_interface else Action.ANSWER, "this coordinator is active")
    if seen.in_metadata is None:
        return Decision(calm, Action.NOTHING, "instance metadata does not say who holds the address")
    if seen.on_interface:
        return _doubt(calm, seen.holder, slot, now)
    if seen.active_answers or not seen.own_answers:
        return Decision(calm, Action.NOTHING, "this coordinator is a standby")
    return _silence(state, seen, slot, now)


def _doubt(state: State, holder: str | None, slot: Slot, now: float) -> Decision:
    """Decides for an active coordinator whose instance metadata lacks the address."""
    if holder is None:
        return Decision(state, Action.ASK_EC2, "instance metadata lacks the address")
    may_be_old = now < state.settled_at and (not state.former_holder or holder in ("", state.former_holder))
    if holder == slot.interface or may_be_old:
        return Decision(state, Action.NOTHING, "this coordinator is active")
    return Decision(state, Action.LEAVE, "this coordinator is a standby")


def _silence(state: State, seen: Observation, slot: Slot, now: float) -> Decision:
    """Decides for a healthy standby when the client address does not respond."""
    holder, reason = seen.holder, "the active coordinator does not answer"
    silence = 0 if state.silent_since is None else now - state.silent_since
    is_due = silence >= SILENCE + SILENCE_PER_SLOT * slot.number + SILENCE_OF_OLD * state.is_superseded
    if silence >= HANDOVER and not is_due:
        return Decision(state, Action.NOTHING, reason)
    if holder is None:
        return Decision(state, Action.ASK_EC2, reason)
    taken = State(None, "" if state.silent_since is None else state.former_holder, now + SETTLING)
    if holder == slot.interface:
        return Decision(taken, Action.ANSWER, "the address was handed over to this coordinator")
    # A new holder means that another standby was faster. Restart the wait.
    if state.silent_since is None or holder != state.former_holder:
        return Decision(State(now, holder, state.settled_at), Action.NOTHING, reason)
    if not is_due:
        return Decision(state, Action.NOTHING, reason)
    return Decision(taken, Action.TAKE, f"{reason}: taking its address")
