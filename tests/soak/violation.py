"""How a check fails."""

import time
from collections.abc import Callable

from support.waiting import Wrong


class Violation(Wrong):
    def __init__(self, check: str, message: str) -> None:
        super().__init__(f"{check}: {message}")
        self.check = check


def await_no_problem(check: str, problem: Callable[[], str | None], seconds: float,
                     pause: float = 0.5) -> None:
    """Waits until `problem()` returns None. Otherwise the check fails with the last problem."""
    deadline = time.monotonic() + seconds
    while (found := problem()) is not None:
        if time.monotonic() > deadline:
            raise Violation(check, f"after {seconds:.0f} s, {found}")
        time.sleep(pause)
