"""No lease expires early, and an abandoned lease does expire. A grant or a keep-alive promises its
TTL from the moment when the client sent it. A watcher sees an expiry only after it has happened, so
a slow machine cannot cause a false alarm."""

import threading
import time
from dataclasses import dataclass

from stress.soak.checks.history import History
from stress.soak.timeline import Timeline
from stress.soak.violation import Violation

PREFIX = "lease/"
SLACK_SECONDS = 0.25  # the server's timers have ticks


@dataclass
class Lease:
    id: int
    key: str
    last_used: float = 0
    deadline: float = 0
    promised_by: str = ""

    def promise(self, source: str, asked: float, ttl: int) -> None:
        self.last_used, self.deadline, self.promised_by = asked, asked + ttl, source

    def check_end(self, ended: float, evidence: str) -> None:
        if ended < self.deadline - SLACK_SECONDS:
            raise Violation("leases", f"{self.key} ends {self.deadline - ended:.1f} s before the "
                            f"time that {self.promised_by} has promised: {evidence}")


class LeaseCheck:
    def __init__(self, history: History, timeline: Timeline) -> None:
        self._history, self._count = history, timeline.count
        self._living: dict[str, Lease] = {}
        self._lock = threading.Lock()

    def add(self, lease: Lease) -> None:
        """Call this after each promise, once the lease has its key."""
        with self._lock:
            self._living[lease.key] = lease

    def verify(self) -> None:
        with self._lock:
            for lease in list(self._living.values()):
                last = self._history.last_change(lease.key, self._history.head)
                if last is None:
                    del self._living[lease.key]
                elif last.revision and last.value is None:
                    lease.check_end(self._history.seen_at[last.revision],
                                    f"revision {last.revision} deletes the key")
                    del self._living[lease.key]
                    self._count("expired leases")

    def overdue(self) -> str | None:
        """Names a lease that its client has abandoned long ago."""
        with self._lock:
            return next((f"{lease.key} has not expired" for lease in self._living.values()
                         if lease.last_used < time.monotonic() - 30), None)
