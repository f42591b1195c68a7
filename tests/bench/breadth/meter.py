"""Starts a section's cluster, and measures its rows."""

import contextlib
import statistics
import time
from collections.abc import Iterator
from pathlib import Path

from breadth.bench import Bench, Clients
from breadth.costs import Cost
from breadth.counting_relay import CountingRelay
from breadth.inputs import Inputs
from breadth.rows import Row, Section, Way
from command_rows import children_cpu_seconds
from servers import Cluster, Contender

SYNCS = "etcd_disk_wal_fsync_duration_seconds_count"
SAMPLE_SECONDS = 0.05  # short work is repeated for about this long
REPEATS_MAX = 100
BATCH_SECONDS = 0.11  # etcd commits its backend after 100 ms
PAUSE_SECONDS = 0.01
QUIET_SHARE = 0.1  # of a CPU


class Meter:
    def __init__(self, bench: Bench, runs: int) -> None:
        self.bench, self._runs = bench, runs
        self._relay = CountingRelay(bench.member.port)
        self._relayed = Clients(self._relay.port)
        self._idle_share = 0.0
        if runs:
            self._settle(writes=True)
            before = bench.cluster.cpu_seconds()
            time.sleep(0.3)
            self._idle_share = min(QUIET_SHARE, (bench.cluster.cpu_seconds() - before) / 0.3)

    def close(self) -> None:
        self._relayed.close()
        self.bench.direct.close()

    def cost(self, row: Row, way: Way, interface: str) -> Cost:
        """`way` is the row's, or its floor's."""
        self.bench.interface = interface
        counts = self._counts(way)
        samples: list[float] = []
        repeats = 1
        while len(samples) < self._runs:
            cpu_seconds, seconds = self._sample(row, way, repeats)
            wanted = 1 if row.is_alone else min(REPEATS_MAX, int(SAMPLE_SECONDS / seconds))
            if repeats == 1 and wanted > 2 and not samples:
                repeats = wanted
            else:
                samples.append(cpu_seconds)
        return Cost(1e3 * statistics.median(samples or [0]), *counts)

    def _syncs(self) -> int:
        return int(self.bench.member.metric(SYNCS) or 0)

    def _counts(self, way: Way) -> tuple[float, int, int]:
        work = way(self.bench)
        next(work)
        syncs = self._syncs()
        self._relay.reset()
        self.bench.clients = self._relayed
        try:
            next(work, None)
        finally:
            self.bench.clients = self.bench.direct
        if len(self.bench.cluster.members) > 1:  # the others can respond before this one has synced
            self.bench.revision()
            self._settle(writes=False)
        return self._relay.byte_count() / 1e3, self._syncs() - syncs, self._relay.round_trips

    def _sample(self, row: Row, way: Way, repeats: int) -> tuple[float, float]:
        """For one piece of work: its CPU seconds, and the seconds with its preparation."""
        syncs, begun = self._syncs(), time.monotonic()
        works = [way(self.bench) for _ in range(repeats)]
        for work in works:
            next(work)
        seconds = time.monotonic() - begun
        self._settle(writes=self._syncs() > syncs)
        begun, before = time.monotonic(), self._cpu_seconds()
        for work in works:
            next(work, None)
        seconds += time.monotonic() - begun
        self._settle(row.writes)
        spent = self._cpu_seconds() - before
        # An idle server's ticks are not the work's. They vary, so they may only halve its cost.
        spent -= min(spent / 2, self._idle_share * (time.monotonic() - begun))
        return spent / repeats, seconds / repeats

    def _cpu_seconds(self) -> float:
        return self.bench.cluster.cpu_seconds() + children_cpu_seconds()

    def _settle(self, writes: bool) -> None:
        """Lets the members end the work that follows a response."""
        if writes and self.bench.cluster.contender.name == "etcd":
            time.sleep(BATCH_SECONDS)
        elif writes:  # Quorate may commit only after a second, but this call waits for its backend
            self.bench.setup("Inspect/Usage", prefix=b"absent/")
        for _ in range(1000):
            before = self.bench.cluster.cpu_seconds()
            time.sleep(PAUSE_SECONDS)
            if self.bench.cluster.cpu_seconds() - before < QUIET_SHARE * PAUSE_SECONDS:
                return


@contextlib.contextmanager
def meter_of(section: Section, contender: Contender, inputs: Inputs, directory: Path,
             runs: int) -> Iterator[Meter]:
    with contextlib.closing(Cluster(contender, directory, section.members)) as cluster:
        cluster.start(*section.flags, *["--enable-v2"] if section.needs_v2 else [])
        bench = Bench(cluster, inputs)
        section.prepare(bench)
        with contextlib.closing(Meter(bench, runs)) as meter:
            yield meter
