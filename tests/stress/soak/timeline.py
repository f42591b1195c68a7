"""The record of a run: what happened when, how often each check ran, and the first failure."""

import collections
import contextlib
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path

from stress.soak.pace import Pace

SETTLING_SECONDS = 1.5  # until a client has noticed that a connection is closed


class Timeline:
    def __init__(self, path: Path) -> None:
        self.path = path
        self.failures: list[Exception] = []
        self.counts: collections.Counter[str] = collections.Counter()
        self.freeze = threading.Lock()  # while it is held, no fault begins or ends
        self.pace = Pace()
        self._disturbances: set[object] = set()
        self._disturbed_until = 0.0
        self._begun = time.monotonic()
        self._lock = threading.Lock()

    def note(self, event: str) -> None:
        """A line has the time in UTC, as the server logs have, and the seconds since the start."""
        clock = time.strftime("%H:%M:%S", time.gmtime())
        with self._lock, self.path.open("a", encoding="utf-8") as file:
            file.write(f"{clock} {time.monotonic() - self._begun:7.1f}  {event}\n")

    def count(self, what: str, number: int = 1) -> None:
        with self._lock:
            self.counts[what] += number

    @contextlib.contextmanager
    def disturbance(self) -> Iterator[None]:
        """Meanwhile requests may fail, also those of a client that knows all endpoints."""
        disturbance = object()
        self._disturbances.add(disturbance)
        yield
        self._disturbed_until = time.monotonic() + SETTLING_SECONDS
        self._disturbances.remove(disturbance)

    def was_disturbed_since(self, moment: float) -> bool:
        return bool(self._disturbances) or self._disturbed_until > moment

    def start(self, work: Callable[[], None]) -> threading.Thread:
        """Runs `work` in a thread. An exception there fails the run."""
        def guarded() -> None:
            try:
                work()
            except Exception as failure:
                self.failures.append(failure)
        thread = threading.Thread(target=guarded, daemon=True)
        thread.start()
        return thread

    def repeat(self, work: Callable[[], None], seconds: float) -> None:
        def loop() -> None:
            while not self.failures:
                work()
                time.sleep(seconds)
        self.start(loop)
