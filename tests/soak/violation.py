"""How a check fails."""

import os
import time
from collections.abc import Callable

from soak.timeline import Timeline
from support.waiting import Wrong

LASTING_SECONDS = 20


class Violation(Wrong):
    def __init__(self, check: str, message: str) -> None:
        super().__init__(f"{check}: {message}")
        self.check = check


def _pace() -> float:
    """1, or less while other programs leave the servers only a small share of the CPUs."""
    return min(1, 2 * len(os.sched_getaffinity(0)) / max(os.getloadavg()[0], 1))


def await_no_problem(check: str, problem: Callable[[], str | None], seconds: float,
                     pause: float = 0.5) -> None:
    """Waits until `problem()` returns None. Otherwise the check fails with the last problem. The
    bound stretches on an overloaded machine."""
    begun = last = time.monotonic()
    while (found := problem()) is not None:
        now = time.monotonic()
        seconds, last = seconds - (now - last) * _pace(), now
        if seconds < 0:
            raise Violation(check, f"after {now - begun:.0f} s, {found}")
        time.sleep(pause)


def refuse_lasting(check: str, timeline: Timeline, contradiction: Callable[[], str | None]) -> None:
    """Call this when a request has failed after a good report. A fault may have begun between the
    two, and a busy machine may let one request time out. So the faults freeze, and the check fails
    only if the contradiction lasts."""
    with timeline.freeze:
        deadline = time.monotonic() + LASTING_SECONDS
        while (found := contradiction()) is not None:
            if time.monotonic() > deadline:
                raise Violation(check, f"for {LASTING_SECONDS} s, {found}")
            time.sleep(0.5)
