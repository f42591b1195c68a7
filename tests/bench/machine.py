"""Describes the machine, and measures how much of it other programs use."""

import os
import re
import statistics
import tempfile
import time
from pathlib import Path

from results import number


def sync_seconds(directory: Path) -> float:
    """The median time to append 4 KiB to a file and sync it."""
    took = []
    with tempfile.TemporaryFile(dir=directory, buffering=0) as file:
        for _ in range(200):
            begun = time.monotonic()
            file.write(bytes(4096))
            os.fdatasync(file.fileno())
            took.append(time.monotonic() - begun)
    return statistics.median(took)


def hardware(directory: Path) -> str:
    """The part after the semicolon is measured, so it differs from run to run."""
    info = Path("/proc/cpuinfo").read_text(encoding="utf-8")
    model = re.search(r"model name\s*: (.*)", info)
    cpu = re.sub(r"\((R|TM)\)| Processor", "", model[1]) if model else os.uname().machine
    cores = "virtual cores" if " hypervisor" in info else "cores"
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    return (f"{len(os.sched_getaffinity(0))} {cores} ({cpu}),"
            f" {memory:.0f} GiB of memory; a write and sync takes "
            f"{number(sync_seconds(directory) * 1e3)} ms")


def cpu_ticks() -> list[int]:
    """Of all CPUs: user, nice, system, idle, iowait, irq, softirq and steal."""
    return [int(each) for each in Path("/proc/stat").read_text(encoding="ascii").split()[1:9]]


class IdleShare:
    """The share of the CPU time that nobody wanted, since the last take()."""

    def __init__(self) -> None:
        self._before = cpu_ticks()

    def take(self) -> float:
        before, self._before = self._before, cpu_ticks()
        ticks = [new - old for old, new in zip(before, self._before)]
        return (ticks[3] + ticks[4]) / max(1, sum(ticks))


class OthersShare:
    """Counts from its construction. Call read() when all child processes have been waited for."""

    def __init__(self) -> None:
        self._begun, self._before = time.monotonic(), self._others_seconds()

    @staticmethod
    def _others_seconds() -> float:
        return sum(cpu_ticks()[:3]) / os.sysconf("SC_CLK_TCK") - sum(os.times()[:4])

    def read(self) -> float:
        capacity = (time.monotonic() - self._begun) * (os.cpu_count() or 1)
        return max(0, (self._others_seconds() - self._before) / capacity)
