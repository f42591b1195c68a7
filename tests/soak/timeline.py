"""The record of a run: what happened when, how often each check ran, and the first failure."""

import collections
import threading
import time
from collections.abc import Callable
from pathlib import Path


class Timeline:
    def __init__(self, path: Path) -> None:
        self.path = path
        self.failures: list[Exception] = []
        self.counts: collections.Counter[str] = collections.Counter()
        self.freeze = threading.Lock()  # while it is held, no fault begins or ends
        self._begun = time.monotonic()
        self._lock = threading.Lock()

    def note(self, event: str) -> None:
        """A line has the time in UTC, as the server logs have, and the seconds since the start."""
        clock = time.strftime("%H:%M:%S", time.gmtime())
        with self._lock, self.path.open("a", encoding="utf-8") as file:
            file.write(f"{clock} {time.monotonic() - self._begun:7.1f}  {event}\n")

    def count(self, what: str) -> None:
        with self._lock:
            self.counts[what] += 1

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
