"""While a quorum is connected and no leader changes, a client that knows all endpoints gets every
request served, and keeps its lease.

An outcome is judged when a later write has succeeded, because that write tells whether the Raft
term has changed. It is excused by a disturbance, a new term, or a starved machine."""

import collections
import time
from typing import NamedTuple

from stress.soak.timeline import Timeline
from stress.soak.violation import Inconclusive, Violation

MARGIN_SECONDS = 2  # a new term or a stall may still affect a request that begins this much later
REQUESTS, RENEWALS = "requests", "lease renewals"
DISTURBED, NEW_TERM, STARVED = "beside a fault", "beside an election", "on a starved machine"


class Outcome(NamedTuple):
    kind: str
    begun: float
    ended: float
    problem: str | None


class AvailabilityCheck:
    def __init__(self, timeline: Timeline) -> None:
        self._timeline = timeline
        self._outcomes: collections.deque[Outcome] = collections.deque()
        self._term, self._term_seen = 0, 0.0
        self.judged: collections.Counter[str] = collections.Counter()
        self.excused: collections.Counter[str] = collections.Counter()

    def add(self, kind: str, begun: float, problem: str | None = None) -> None:
        self._outcomes.append(Outcome(kind, begun, time.monotonic(), problem))

    def confirm(self, begun: float, term: int) -> None:
        """A write that began then has succeeded in this term. Only one thread may call this."""
        if term != self._term:
            self._term, self._term_seen = term, time.monotonic()
        while self._outcomes and self._outcomes[0].ended <= begun:
            self._judge(self._outcomes.popleft())

    def _judge(self, outcome: Outcome) -> None:
        if excuse := self._excuse(outcome.begun):
            self.excused[excuse] += 1
            if outcome.problem and excuse != DISTURBED:
                self._timeline.note(f"excused {excuse}: {outcome.problem}")
        elif outcome.problem:
            raise Violation("availability", f"a quorum is connected in term {self._term}, but "
                            f"{time.monotonic() - outcome.ended:.1f} s ago {outcome.problem}")
        else:
            self.judged[outcome.kind] += 1

    def _excuse(self, begun: float) -> str | None:
        if self._timeline.was_disturbed_since(begun):
            return DISTURBED
        if self._term_seen > begun - MARGIN_SECONDS:
            return NEW_TERM
        return STARVED if self._timeline.pace.was_starved_since(begun - MARGIN_SECONDS) else None

    def verify_coverage(self) -> None:
        if self.excused[STARVED] > self.judged.total():
            raise Inconclusive("the machine was starved during most requests")
