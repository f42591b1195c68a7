"""Decides when the power goes: at a chosen file call, or some disk requests later."""

import enum
import random
import re
import threading
from dataclasses import dataclass


@dataclass(frozen=True)
class Steps:
    """The file calls at which a cut may aim: those that match `each`, once one has matched
    `first`. Both are regular expressions."""
    first: str = ""
    each: str = ""


class Timing(enum.Enum):
    BEFORE = "before"
    DURING = "during or just after"
    # That commits the file system's journal. So a rename can be durable, and the file's data not.
    AFTER_OTHER_SYNC = "after another program's fsync, before"


@dataclass(frozen=True)
class Aim:
    step: int  # counts from 0
    timing: Timing
    disk_requests: int  # for DURING: so many writes and flushes still succeed

    @staticmethod
    def draw(rng: random.Random, step_count: int) -> "Aim":
        timing, = rng.choices(list(Timing), weights=(1, 3, 1))
        return Aim(int(rng.random() * step_count), timing, rng.choice((0, 1, 1, 2, 2, 3, 4, 6)))


class Trigger:
    """Counts the steps of one run of some work. Without an aim it never fires. Thread: any."""

    def __init__(self, steps: Steps = Steps(), aim: Aim | None = None) -> None:
        self.step_count = 0
        self.moment = ""  # describes the cut, once the aimed step has come
        self._steps, self._aim = steps, aim
        self._requests_left: int | None = None
        self._lock = threading.Lock()

    def on_call(self, call: str) -> Timing | None:
        """Returns the timing of the cut if this is the aimed step."""
        with self._lock:
            if not re.search(self._steps.each if self.step_count else self._steps.first, call):
                return None
            self.step_count += 1
            if not self._aim or self._aim.step != self.step_count - 1:
                return None
            self.moment = f"{self._aim.timing.value} step {self._aim.step}, {call}"
            if self._aim.timing is Timing.DURING:
                self._requests_left = self._aim.disk_requests
            return self._aim.timing

    def on_disk_request(self) -> bool:
        """Returns True if the power goes instead of this write or flush."""
        with self._lock:
            if self._requests_left is None:
                return False
            self._requests_left -= 1
            return self._requests_left < 0
