"""How a check fails."""

import time
from collections.abc import Callable

from stress.soak.timeline import Timeline
from support.waiting import Wrong

LASTING_SECONDS = 20


class Violation(Wrong):
    def __init__(self, check: str, message: str) -> None:
        super().__init__(f"{check}: {message}")
        self.check = check


class Inconclusive(Violation):
    """The machine is too busy for the run to pass or fail."""

    def __init__(self, message: str) -> None:
        super().__init__("inconclusive", message)


def await_no_problem(check: str, timeline: Timeline, problem: Callable[[], str | None],
                     seconds: float, pause: float = 0.5) -> None:
    """Waits until `problem()` returns None. Otherwise the check fails with the last problem. Time
    that is lost to other programs does not count; rounds.py limits that time."""
    begun = time.monotonic()
    while (found := problem()) is not None:
        if timeline.pace.run_since(begun) > seconds:
            raise Violation(check, f"after {time.monotonic() - begun:.0f} s, {found}")
        time.sleep(pause)


def refuse_lasting(check: str, timeline: Timeline, contradiction: Callable[[], str | None]) -> None:
    """Call this when a request has failed after a good report. A fault may have begun between the
    two, and a busy machine may let one request time out. So the faults freeze, and the check fails
    only if the contradiction lasts."""
    with timeline.freeze:
        await_no_problem(check, timeline, contradiction, LASTING_SECONDS)
