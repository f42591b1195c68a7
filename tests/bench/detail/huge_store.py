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

import page_cache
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
    member.stop()
    member.release_cache()
    page_cache.evict(member.data)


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


def follow_preload(bench: Bench) -> None:
    """Keeps the pages that the server has read, and ends with its thread "preload"."""
    member, read = bench.cluster.members[0], 0
    counts = [task / "io" for task in Path(f"/proc/{member.process.pid}/task").iterdir()
              if (task / "comm").read_text(encoding="utf-8") == "preload\n"]

    def await_read(end: int) -> None:
        nonlocal read
        with contextlib.suppress(IndexError, OSError):  # the thread has ended
            while read < end:
                time.sleep(0.01)
                read = int(counts[0].read_text(encoding="ascii").split()[1])  # rchar
    member.keep_cached(await_read)


def measure_start(bench: Bench) -> Iterator[Sample]:
    member = bench.cluster.members[0]
    yield Sample("start after a clean stop, from the disk", restart_from_disk(bench), "s")
    yield Sample("size of the table", member.backend.stat().st_size / 1e9, "GB")
    yield from beside_puts("a start fills the page cache", follow_preload, bench)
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


def beside_puts(name: str, work: Callable[[Bench], object], bench: Bench) -> Iterator[Sample]:
    """Times `work`, and the puts that come at a fixed rate meanwhile."""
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


def maintenance(name: str, work: Callable[[Bench], object]) -> Step:
    """Begins with a warm page cache."""
    def measure(bench: Bench) -> Iterator[Sample]:
        bench.cluster.members[0].keep_cached()
        page_cache.await_quiet_disk(bench.cluster.directory)
        yield from beside_puts(name, work, bench)
        for leftover in bench.cluster.directory.glob("copy*"):
            shutil.rmtree(leftover) if leftover.is_dir() else leftover.unlink()
    return Step(name, measure)


def save_snapshot(bench: Bench) -> None:
    bench.run(bench.quoratectl, f"--endpoints={bench.cluster.members[0].endpoint}", "snapshot",
              "save", str(bench.cluster.directory / "copy.db"))


def add_learner(bench: Bench, keys: int) -> None:
    cluster, leader = bench.cluster, bench.cluster.leader()
    new = Member(cluster.contender, cluster.directory, "copy")
    added = wait_for("the learner to be added", pause=0.2, attempt=lambda: leader.call(
        "cluster/member/add", {"peerURLs": [new.peer_url], "isLearner": True}))
    url = f"http://127.0.0.1:{free_port()}"

    def attempt() -> bool | None:
        new.check_alive()
        index = int(leader.call("maintenance/status", {})["raftIndex"]) - FIXED_RATE
        return has_caught_up(url, index, keys) or None

    try:
        new.spawn_in([*cluster.members, new], "--initial-cluster-state=existing",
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
    Step("memory limit", measure_limited),
    Step("start and rates", measure_start),
    maintenance("no maintenance", lambda bench: time.sleep(10 * bench.effort.time)),
    maintenance("hash of the history", lambda bench: wait_for(
        "a hash", lambda: bench.cluster.members[0].call("maintenance/hashkv", {}, TIMEOUT))),
    maintenance("snapshot save", save_snapshot),
    maintenance("new member catches up", lambda bench: add_learner(bench, bench.size(STORE.keys))),
    maintenance("compaction of half the rows", compact),
]
