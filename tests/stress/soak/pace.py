"""Evidence that the driver and the servers were running. Other programs may take their CPUs, and
the server must not be blamed for that.

In each tick, the *lost* time is the longest that anybody has waited for a CPU: the driver's thread
beyond its sleep, or the main thread of a process in the kernel's run queue. A server that hangs or
is paused does not wait for a CPU, so it loses no time."""

import bisect
import contextlib
import time
from collections.abc import Iterable
from pathlib import Path

TICK_SECONDS = 0.1
STALL_SECONDS = 0.4  # well below an election timeout
LOST_SHARE_MAX = 0.75


class Pace:
    def __init__(self) -> None:
        self._ticks = [(time.monotonic(), 0.0)]  # with the time that was lost until then
        self._waited: dict[int, float] = {}
        self._last_stall = 0.0

    def tick(self, processes: Iterable[int]) -> None:
        """Call this after each sleep of TICK_SECONDS."""
        before, self._waited = self._waited, {}
        for pid in processes:
            with contextlib.suppress(OSError):  # it has just exited, or the kernel does not count
                fields = Path(f"/proc/{pid}/schedstat").read_bytes().split()
                self._waited[pid] = int(fields[1]) / 1e9
        now, (last, total) = time.monotonic(), self._ticks[-1]
        lost = max([now - last - TICK_SECONDS, 0,
                    *(waited - before.get(pid, waited) for pid, waited in self._waited.items())])
        if lost > STALL_SECONDS:
            self._last_stall = now
        self._ticks.append((now, total + min(lost, now - last)))

    def _overdue_seconds(self) -> float:
        return max(time.monotonic() - self._ticks[-1][0] - TICK_SECONDS, 0)

    def lost_since(self, moment: float) -> float:
        earlier = self._ticks[max(bisect.bisect(self._ticks, (moment, 0)) - 1, 0)]
        return self._overdue_seconds() + self._ticks[-1][1] - earlier[1]

    def run_since(self, moment: float) -> float:
        return time.monotonic() - moment - self.lost_since(moment)

    def was_starved_since(self, moment: float) -> bool:
        return (self._last_stall > moment or self._overdue_seconds() > STALL_SECONDS
                or self.lost_since(moment) > LOST_SHARE_MAX * (time.monotonic() - moment))
