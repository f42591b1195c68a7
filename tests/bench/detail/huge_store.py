"""A store of 20 GB: its start, its rates, and the latency of puts during its maintenance.
Only Quorate runs it. It needs 65 GB of disk, and root for the rows with a memory limit.

Also the start of one member of three, whose store of pods has the size of --gigabytes."""

import contextlib
import os
import shutil
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path

from cluster_rows import has_caught_up
from kv_steps import FIXED_RATE, LIST_KEYS, Store, rate
from pod_rows import FIXED_RATE as POD_RATE
from pod_rows import Pods
from results import Sample
from scenario import Bench, Outcome, Step
from servers import TIMEOUT, Failure, Member, wait_for
from support.ports import free_port

SECTION, CLUSTER_SECTION = SECTIONS = "20 GB", "large cluster"
# Four such rows fill a page.
STORE = Store(keys=10_000_000, value_bytes=900, overwrites=10_000_000)
SMALL_STORE = Store(keys=100_000, value_bytes=900, overwrites=100_000)
MEMORY_LIMIT = 2 * 10**9


def rates(store: Store, state: str, seconds: float = 5) -> list[Step]:
    return [rate(f"{name}, {state}", store, kind, clients, seconds) for name, kind, clients in (
        ("reads, 300 clients", "get", 300), (f"lists of {LIST_KEYS} keys, 6 clients", "list", 6),
        ("puts, 300 clients", "put", 300))]


def measure_rates(bench: Bench, state: str) -> Iterator[Sample]:
    for step in rates(STORE, state):
        yield from step.measure(bench)
    yield Sample(f"memory, {state}", bench.cluster.members[0].megabytes(), "MB")


def stop_and_evict(member: Member) -> None:
    """Leaves none of the member's files in the page cache, as after a reboot."""
    member.stop()
    os.sync()
    for path in member.data.rglob("*"):
        if path.is_file():
            with path.open("rb") as file:
                os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def restart_from_disk(bench: Bench) -> float:
    stop_and_evict(bench.cluster.members[0])
    begun = time.monotonic()
    bench.cluster.start()
    return time.monotonic() - begun


@contextlib.contextmanager
def memory_limit(member: Member) -> Iterator[None]:
    """The member's next start is in a control group of its own, below that of this process."""
    own = dict(line.split(":", 2)[1:] for line in
               Path("/proc/self/cgroup").read_text(encoding="ascii").splitlines())
    parent, file = ((f"/sys/fs/cgroup/memory{own['memory']}", "memory.limit_in_bytes")
                    if "memory" in own else (f"/sys/fs/cgroup{own['']}", "memory.max"))
    group = Path(parent, f"quorate-bench-{os.getpid()}")
    group.mkdir()
    try:
        (group / file).write_text(str(MEMORY_LIMIT), encoding="ascii")
        member.control_group = group
        yield
    finally:
        member.control_group = None
        member.stop()
        group.rmdir()


def await_preload(member: Member) -> None:
    wait_for("the file to be read", lambda: "preload" not in member.threads(), pause=1)


def measure_start(bench: Bench) -> Iterator[Sample]:
    member = bench.cluster.members[0]
    yield Sample("start after a clean stop, from the disk", restart_from_disk(bench), "s")
    yield Sample("size of the table", (member.data / "member/table.db").stat().st_size / 1e9, "GB")
    await_preload(member)
    yield from measure_rates(bench, "large store")
    begun = time.monotonic()
    started = bench.cluster.restart()
    yield Sample("clean stop", time.monotonic() - begun - started, "s")
    yield Sample("start after a clean stop", started, "s")
    member.kill()
    begun = time.monotonic()
    bench.cluster.start()
    yield Sample("start after kill -9", time.monotonic() - begun, "s")


def measure_limited(bench: Bench) -> Iterator[Sample]:
    try:
        with memory_limit(bench.cluster.members[0]):
            yield Sample("start from the disk, in 2 GB", restart_from_disk(bench), "s")
            yield from measure_rates(bench, "in 2 GB")
    except (PermissionError, FileNotFoundError) as error:
        print(f"  cannot limit the memory: {error}", file=sys.stderr)
    if bench.cluster.members[0].process.poll() is not None:
        bench.cluster.start()


def with_puts(name: str, work: Callable[[Bench], object]) -> Step:
    """Times `work`, and the puts that come at a fixed rate meanwhile."""
    def measure(bench: Bench) -> Iterator[Sample]:
        command = bench.load_command("kv", "put", *STORE.flags(bench), f"--rate={FIXED_RATE}",
                                     "--connections=30", "--streams=10", "--until-terminated")
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as puts:
            try:
                time.sleep(1)
                begun = time.monotonic()
                work(bench)
                took = time.monotonic() - begun
            finally:
                puts.terminate()
            got = Outcome(puts.communicate()[0], took, 0, "")
        if puts.returncode != 0:
            raise Failure(f"a put failed during this step: {name}")
        yield Sample(name, took, "s")
        yield Sample(f"{name}, p99 of puts", got["p99"] * 1e3, "ms")
        yield Sample(f"{name}, slowest put", got["max"] * 1e3, "ms")
        yield Sample(f"{name}, longest stall of the machine", got["stall"] * 1e3, "ms")
        for leftover in bench.cluster.directory.glob("copy*"):
            shutil.rmtree(leftover) if leftover.is_dir() else leftover.unlink()
    return Step(name, measure)


def save_snapshot(bench: Bench) -> None:
    bench.run(bench.quoratectl, f"--endpoints={bench.cluster.members[0].endpoint}", "snapshot",
              "save", str(bench.cluster.directory / "copy.db"))


def add_learner(bench: Bench) -> None:
    cluster, leader = bench.cluster, bench.cluster.members[0]
    new = Member(cluster.contender, cluster.directory, "copy")
    added = wait_for("the learner to be added", pause=0.2, attempt=lambda: leader.call(
        "cluster/member/add", {"peerURLs": [new.peer_url], "isLearner": True}))
    url = f"http://127.0.0.1:{free_port()}"

    def attempt() -> bool | None:
        new.check_alive()
        index = int(leader.call("maintenance/status", {})["raftIndex"]) - FIXED_RATE
        return has_caught_up(url, index, bench.size(STORE.keys)) or None

    try:
        new.spawn_in([leader, new], "--initial-cluster-state=existing",
                     f"--listen-metrics-urls={url}")
        wait_for("the learner to catch up", attempt, pause=0.5)
    finally:
        new.kill()
    leader.call("cluster/member/remove", {"ID": added["member"]["ID"]})


def compact(bench: Bench) -> None:
    member = bench.cluster.members[0]
    revision = member.call("maintenance/status", {})["header"]["revision"]
    if member.call("kv/compaction", {"revision": revision, "physical": True}, TIMEOUT) is None:
        raise Failure("the compaction failed")


def measure_member_start(bench: Bench) -> Iterator[Sample]:
    """A follower ends right after some updates. The time runs from its next start until it serves
    a linearizable read. The kill comes first, so that it cannot profit from a clean stop."""
    cluster, pods = bench.cluster, Pods.of(bench.effort.gigabytes)
    for how, end in (("kill -9", Member.kill), ("a stop", Member.stop),
                     ("a stop, from the disk", stop_and_evict)):
        pods.load(bench, "update-pods", f"--rate={POD_RATE}", bench.seconds(10))
        member = next(each for each in cluster.members if not each.leads())
        end(member)
        begun = time.monotonic()
        member.spawn_in(cluster.members)
        member.await_ready()
        yield Sample(f"{MEMBER_START.name}, after {how}", time.monotonic() - begun, "s")
    yield Sample("files of a member", member.file_bytes() / 1e9, "GB")


MEMBER_START = Step("start of a member of a cluster", measure_member_start)
STEPS = [
    Step("start and rates", measure_start),
    Step("memory limit", measure_limited),
    with_puts("no maintenance", lambda bench: time.sleep(10 * bench.effort.time)),
    with_puts("hash of the history", lambda bench: wait_for(
        "a hash", lambda: bench.cluster.members[0].call("maintenance/hashkv", {}, TIMEOUT))),
    with_puts("snapshot save", save_snapshot),
    with_puts("new member catches up", add_learner),
    with_puts("compaction of half the rows", compact),
]
