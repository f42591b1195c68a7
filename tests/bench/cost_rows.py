"""What Kubernetes' load costs at a fixed rate: CPU time, bytes at the block device, and latency."""

import dataclasses
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass

from kv_steps import p99_sample
from pod_rows import FIXED_RATE, USUAL, Pods
from results import CUT_SHORT, OVERLOADED, Sample
from scenario import Bench, Outcome, Scenario, Step
from servers import TIMEOUT, Cluster, Failure, Member

SECTION = "cost of Kubernetes' load"
CADENCE_SECTION = "one server at Kubernetes' cadence"
LISTED = "CPU time for a listed pod"
WRITTEN = "bytes written for each byte of a new pod"
ROLLING = "rolling restart"
ROLLING_PODS = Pods.of(gigabytes=0.6)
DOWN_SECONDS = 15
UP_SECONDS = 2  # from when a member serves until the next one stops
# Under load, a restarted member may receive one snapshot after another without catching up.
CATCH_UP_SECONDS_MAX = 60
# The members have settled if the device gets less than SETTLED_BYTES in SETTLED_SECONDS. That is
# longer than a backend may lag behind its WAL.
SETTLED_BYTES, SETTLED_SECONDS = 200_000, 3


def settled_device_bytes(cluster: Cluster) -> int:
    """Waits until the backends have written everything."""
    before = cluster.device_bytes()
    for _ in range(20):
        time.sleep(SETTLED_SECONDS)
        now = cluster.device_bytes()
        if now - before < SETTLED_BYTES:
            return now
        before = now
    raise Failure("the device is busy without a load: give --dir a device of its own")


@dataclass(frozen=True)
class Load:
    """Its figures are sums of the members, scaled to one minute."""

    name: str
    nodes: int
    updates_per_second: int
    compact_seconds: int  # 0: never
    seconds: int

    @property
    def cpu_row(self) -> str:
        return f"{self.name}: CPU time a minute"

    @property
    def disk_row(self) -> str:
        return f"{self.name}: disk writes a minute"

    def flags(self, bench: Bench) -> list[str]:
        return [f"--nodes={self.nodes}", f"--rate={self.updates_per_second}",
                f"--compact-seconds={self.compact_seconds * bench.effort.time}"]

    def run(self, bench: Bench, *flags: str) -> Outcome:
        """Begins with a compaction, unless the load has none."""
        return USUAL.load(bench, "update-pods", *self.flags(bench), bench.seconds(self.seconds),
                          *flags)

    def measure(self, bench: Bench) -> Iterator[Sample]:
        before = settled_device_bytes(bench.cluster)
        got = self.run(bench)
        yield from self.samples(bench, got, settled_device_bytes(bench.cluster) - before)

    def measure_from_idle(self, bench: Bench) -> Iterator[Sample]:
        """An idle WAL has shrunk, so the first minute costs more than the later ones."""
        before = settled_device_bytes(bench.cluster)
        got = dataclasses.replace(self, seconds=60).run(bench)
        written = bench.cluster.device_bytes() - before
        yield Sample(f"{self.name}: disk writes in the first minute",
                     written / 1e6 / bench.effort.time, "MB", self.note_of(got))
        yield from self.measure_without_pause(bench)

    def measure_second_cycle(self, bench: Bench) -> Iterator[Sample]:
        """The first cycle grows the files. No pause follows it, as in a real cluster."""
        self.run(bench)
        yield from self.measure_without_pause(bench)

    def measure_without_pause(self, bench: Bench) -> Iterator[Sample]:
        before = bench.cluster.device_bytes()
        got = self.run(bench)
        yield from self.samples(bench, got, bench.cluster.device_bytes() - before)

    def measure_latency(self, bench: Bench) -> Iterator[Sample]:
        got = self.run(bench, "--watch-clock")
        p99 = p99_sample(f"{self.name}: pod update, p99", got, "pod_")
        overloaded = OVERLOADED if p99.note == OVERLOADED else self.note_of(got)
        yield Sample(f"{self.name}: pod update, p50", got["pod_p50"] * 1e3, "ms", overloaded)
        yield Sample(p99.name, p99.value, p99.unit, overloaded or p99.note)

    def note_of(self, got: Outcome) -> str:
        return OVERLOADED if got["per_second"] < 0.9 * self.updates_per_second else ""

    def samples(self, bench: Bench, got: Outcome, written: int) -> Iterator[Sample]:
        minutes = self.seconds * bench.effort.time / 60
        note = self.note_of(got)
        yield Sample(self.cpu_row, got.cpu_seconds / minutes, "s", note)
        yield Sample(self.disk_row, written / 1e6 / minutes, "MB", note)


QUIET = Load("quiet cluster", nodes=200, updates_per_second=2, compact_seconds=0, seconds=40)
STEADY = Load("steady load", nodes=5000, updates_per_second=FIXED_RATE, compact_seconds=10,
              seconds=20)
# On two cores, the steady load can saturate etcd. Its latency would then measure only its queue.
HALF_STEADY = Load("half the steady load", nodes=STEADY.nodes // 2,
                   updates_per_second=FIXED_RATE // 2, compact_seconds=10, seconds=20)
CADENCE = Load("five-minute cycle", nodes=800, updates_per_second=50, compact_seconds=300,
               seconds=299)


def age(bench: Bench) -> None:
    """After several compactions the files have free pages, as those of a real cluster do."""
    USUAL.load(bench, "update-pods", f"--rate={STEADY.updates_per_second}", bench.seconds(8),
               f"--compact-seconds={2 * bench.effort.time}")


def snapshots_received(member: Member) -> float:
    """Since the member's last start."""
    return member.metric("etcd_network_snapshot_receive_success") or 0


def restart_in_turn(bench: Bench, end_load: Callable[[], None]) -> tuple[float, float]:
    """Returns the longest time from a start to a linearizable read, and the number of snapshots.
    The leader goes last, so that each run has one change of the leader. A member that
    does not catch up in time ends the load and the restarts."""
    members, leader = bench.cluster.members, bench.cluster.leader()
    slowest, snapshots = 0.0, -sum(map(snapshots_received, members))
    time.sleep(UP_SECONDS * bench.effort.time)
    for member in sorted(members, key=lambda each: each is leader):
        snapshots += snapshots_received(member)
        member.stop()
        time.sleep(DOWN_SECONDS * bench.effort.time)
        begun = time.monotonic()
        member.spawn_in(members)
        limit = threading.Timer(CATCH_UP_SECONDS_MAX, end_load)
        limit.start()
        try:
            member.await_ready()
        finally:
            limit.cancel()
        slowest = max(slowest, time.monotonic() - begun)
        if slowest >= CATCH_UP_SECONDS_MAX:
            break
        time.sleep(UP_SECONDS * bench.effort.time)
    return slowest, snapshots + sum(map(snapshots_received, members))


def measure_rolling_restart(bench: Bench) -> Iterator[Sample]:
    command = bench.load_command("update-pods", *ROLLING_PODS.flags(bench),
                                 *HALF_STEADY.flags(bench), f"--seconds={TIMEOUT}",
                                 "--expect-restarts")
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as load:
        try:
            if not load.stdout.readline():
                raise Failure("the load did not begin")
            slowest, snapshots = restart_in_turn(bench, load.terminate)
            load.terminate()
            got = Outcome(load.communicate(timeout=TIMEOUT)[0], 0, 0, "")
        finally:
            load.kill()
    if load.returncode != 0:
        raise Failure(f"the load ended with status {load.returncode}")
    # An update that takes effect despite its error also fails the object's next comparison.
    if got["missed"] or got["failed"] > 2 * got["errors"]:
        raise Failure(f"comparisons failed, or watchers missed events: {got.output}")
    note = CUT_SHORT if slowest >= CATCH_UP_SECONDS_MAX else ""
    yield Sample(f"{ROLLING}: slowest member serves", slowest, "s", note)
    yield Sample(f"{ROLLING}: slowest write", max(got["max"], got["pod_max"]) * 1e3, "ms", note)
    yield Sample(f"{ROLLING}: snapshots sent", snapshots, "count", note)
    yield Sample(f"{ROLLING}: failed requests", got["errors"], "count", note)


def measure_written(bench: Bench) -> Iterator[Sample]:
    before = bench.cluster.device_bytes()
    USUAL.create(bench)
    written = (settled_device_bytes(bench.cluster) - before) / len(bench.cluster.members)
    yield Sample(WRITTEN, written / (bench.size(USUAL.count) * USUAL.value_bytes), "bytes")


def measure_lists(bench: Bench) -> Iterator[Sample]:
    got = USUAL.load(bench, "list-pods", "--limit=500", bench.seconds(2))
    yield Sample(LISTED, got.cpu_seconds / got["all"] * 1e6, "µs")


SCENARIOS = [
    Scenario(SECTION, 3, [Step(QUIET.name, QUIET.measure),
                          Step(STEADY.name, STEADY.measure_from_idle)], age,
             repetitions=3, has_tls=True, budget_seconds=830),
    Scenario(SECTION, 3, [Step(f"{HALF_STEADY.name}: pod update", HALF_STEADY.measure_latency)],
             age, repetitions=3, has_tls=True, budget_seconds=170),
    Scenario(SECTION, 3, [Step(ROLLING, measure_rolling_restart)], ROLLING_PODS.create,
             repetitions=2, has_tls=True, budget_seconds=330),
    # The first step that runs creates the pods.
    Scenario(SECTION, 3, [Step(WRITTEN, measure_written), Step(LISTED, measure_lists)],
             repetitions=3, is_fresh=True, has_tls=True, budget_seconds=90),
    Scenario(CADENCE_SECTION, 1, [Step(CADENCE.name, CADENCE.measure_second_cycle)],
             repetitions=1, is_fresh=True, has_tls=True, is_published=False),
]
