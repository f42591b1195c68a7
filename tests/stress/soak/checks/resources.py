"""Memory, descriptors, threads and files level off. The data has a steady size, so after each round
a server may use only a bounded amount more than after its first round. One sample may be a peak."""

import contextlib
import os
import statistics

from stress.soak.deployment import Deployment
from stress.soak.machine import Life, Machine
from stress.soak.violation import Violation

GROWTH_MAX = {"MB of memory": 100, "descriptors": 60, "threads": 10, "files": 60,
              "MB of files": 100}
LATE_GROWTH_MAX = {"MB of memory": 30, "descriptors": 30, "threads": 4, "files": 20,
                   "MB of files": 50}
# The heavy profile begins with an empty store. Its WAL keeps what a stopped member has missed.
HEAVY_GROWTH_MAX = GROWTH_MAX | {"MB of memory": 600, "MB of files": 1500}

Usage = dict[str, int]


def _usage(machine: Machine, life: Life) -> Usage:
    sizes = {}  # by inode, so that a hard link counts once
    for folder, _, names in os.walk(machine.directory):
        for name in names:
            with contextlib.suppress(FileNotFoundError):
                file = os.lstat(os.path.join(folder, name))
                sizes[file.st_ino] = file.st_blocks * 512
    return {"MB of memory": machine.memory() >> 20,
            "descriptors": len(os.listdir(f"/proc/{life.process.pid}/fd")),
            "threads": len(os.listdir(f"/proc/{life.process.pid}/task")),
            "files": len(sizes), "MB of files": sum(sizes.values()) >> 20}


class ResourceCheck:
    def __init__(self, deployment: Deployment) -> None:
        self._deployment = deployment
        self._samples: dict[Life, list[Usage]] = {}
        self._first: Usage = {}  # files outlive a process, so they count from the start of the run

    def verify(self) -> None:
        limits = HEAVY_GROWTH_MAX if self._deployment.is_heavy else GROWTH_MAX
        for machine in self._deployment.members():
            assert machine.life
            samples = self._samples.setdefault(machine.life, [])
            samples.append(_usage(machine, machine.life))
            self._first = self._first or samples[0]
            for what, growth in limits.items():
                first = (self._first if "files" in what else samples[0])[what]
                if len(samples) > 1 and min(each[what] for each in samples[-2:]) > first + growth:
                    raise Violation("resources", f"{machine.name} has grown from {first} {what} to "
                                    f"{[each[what] for each in samples[-10:]]}")

    def verify_level(self) -> None:
        """The long-lived voter has stopped growing: not all of the last third of its samples are
        clearly above the median of the middle third."""
        machine = self._deployment.long_lived
        if not (machine and machine.life):
            return
        samples = self._samples[machine.life]
        if (third := len(samples) // 3) < 2:
            print(f"skipped: whether {machine.name} levels off, which needs 6 samples", flush=True)
            return
        for what, growth in LATE_GROWTH_MAX.items():
            values = [each[what] for each in samples]
            if min(values[-third:]) > statistics.median(values[-2 * third:-third]) + growth:
                raise Violation("resources", f"{machine.name} still grows: {values} {what}")

    def summary(self) -> str:
        samples = max(self._samples.values(), key=len)
        return f"over {len(samples)} samples of one process: " + ", ".join(
            f"{samples[0][what]} to {samples[-1][what]} {what}" for what in GROWTH_MAX)
