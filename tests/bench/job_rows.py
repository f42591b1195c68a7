"""An operator's jobs on two shapes of a store, each at a usual size and at ten times that.

A small put runs beside each job, every 50 ms. Only the usual sizes on one server are published.
The largest store needs 40 GB of disk."""

import contextlib
import os
import shutil
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from pathlib import Path

from command_rows import restore_seconds
from detail.huge_store import add_learner, compact
from kv_steps import Store
from results import Sample
from scenario import Bench, Outcome, Scenario, Step
from servers import TIMEOUT, Failure, wait_for
from support.encoding import b64, key_value

USUAL_STORES = {"1 million keys": Store(1_000_000, 100, puts_per_txn=125),
                "0.8 GB": Store(53_000, 15_000, puts_per_txn=20)}
LARGE_STORES = {"10 million keys": Store(10_000_000, 100, puts_per_txn=125),
                "8 GB": Store(530_000, 15_000, puts_per_txn=20)}
WAIT = "longest wait of a put"
PAUSE_SECONDS = 0.05
QUOTA_SHARE = 0.7
REWRITTEN_SHARE = 0.4  # of the number of keys, in each measured pass


def key(number: int) -> str:
    """As quorate-load writes it."""
    return f"{number:064}"


@contextlib.contextmanager
def repeated(work: Callable[[], object]) -> Iterator[None]:
    ended = threading.Event()

    def repeat() -> None:
        work()
        while not ended.wait(PAUSE_SECONDS):
            work()

    thread = threading.Thread(target=repeat)
    thread.start()
    try:
        yield
    finally:
        ended.set()
        thread.join()


@dataclass
class Jobs:
    """Runs the jobs in an order in which each leaves the store as the next one needs it."""

    bench: Bench
    store: Store
    command_megabytes: float = 0

    def observed(self, name: str, job: Callable[[], object]) -> Iterator[Sample]:
        """The time ends with the job's response. The put and the costs go on until the members
        are idle, because a backend writes behind. So a put can wait longer than the job lasts."""
        cluster, leader = self.bench.cluster, self.bench.cluster.leader()
        small = key_value(key(self.keys - 1), "x")  # not in the half that is deleted
        waits: list[float] = []
        memory: list[float] = []
        files: list[int] = []

        def put() -> None:  # a failed put is repeated, and its wait goes on
            begun = time.monotonic()
            while not leader.call("kv/put", small) and leader.process.poll() is None:
                time.sleep(PAUSE_SECONDS)
            waits.append(time.monotonic() - begun)

        def look() -> None:
            memory.append(max(member.megabytes() for member in cluster.members))
            files.append(leader.backend.stat().st_size)

        self.command_megabytes = 0
        written, cpu = cluster.device_bytes(), cluster.cpu_seconds()
        with repeated(put), repeated(look):
            begun = time.monotonic()
            job()
            took = time.monotonic() - begun
            cluster.settle()
        yield Sample(name, took, "s")
        yield Sample(f"{name}, CPU time of the members", cluster.cpu_seconds() - cpu, "s")
        yield Sample(f"{name}, peak memory of a member", max(memory), "MB")
        if self.command_megabytes:
            yield Sample(f"{name}, peak memory of the command", self.command_megabytes, "MB")
        yield Sample(f"{name}, bytes written", (cluster.device_bytes() - written) / 1e6, "MB")
        yield Sample(f"{name}, largest file", max(files) / 1e6, "MB")
        yield Sample(f"{name}, {WAIT}", max(waits) * 1e3, "ms")

    def command(self, *words: str) -> None:
        cluster = self.bench.cluster
        line = [cluster.contender.client, f"--endpoints={cluster.leader().endpoint}",
                f"--command-timeout={TIMEOUT}s", *words]
        with subprocess.Popen(line, stdout=subprocess.DEVNULL) as process:
            _, status, usage = os.wait4(process.pid, 0)
        if status != 0:
            raise Failure(f"{' '.join(line)} failed")
        # The peak includes the time before exec, so it is at least the size of this process.
        self.command_megabytes = usage.ru_maxrss * 1024 / 1e6

    def run(self, name: str, *words: str) -> Iterator[Sample]:
        return self.observed(name, lambda: self.command(*words))

    @property
    def keys(self) -> int:
        return self.bench.size(self.store.keys)

    @property
    def is_etcd(self) -> bool:
        return self.bench.cluster.contender.name == "etcd"

    def fill(self, store: Store, *flags: str) -> Outcome:
        return self.bench.load(
            "fill", *store.flags(self.bench), f"--ops={store.puts_per_txn}",
            "--connections=2", "--streams=2", *flags, members=[self.bench.cluster.leader()])

    def read(self) -> Iterator[Sample]:
        yield Sample("start", self.bench.cluster.restart(), "s")
        yield from self.run("get", "get", key(self.keys // 2))
        yield from self.run("list the keys", "get", "0", "--prefix", "--keys-only",
                            *([] if self.is_etcd else ["--stream"]))
        if not self.is_etcd:
            yield from self.run("du", "du")

    def back_up(self) -> Iterator[Sample]:
        file = self.bench.cluster.directory / "saved.db"
        yield from self.run("save", "snapshot", "save", str(file))
        yield from self.observed(
            "restore", lambda: restore_seconds(self.bench, str(file), self.keys))
        file.unlink()

    def join(self) -> Iterator[Sample]:
        yield from self.observed("join", lambda: add_learner(self.bench, self.keys))
        shutil.rmtree(Path(self.bench.cluster.directory, "copy"))

    def delete(self) -> Iterator[Sample]:
        leader = self.bench.cluster.leader()
        revision = leader.call("maintenance/status", {})["header"]["revision"]
        half = [key(0), key(self.keys // 2)]
        if self.is_etcd:
            yield from self.observed("delete half", lambda: self.delete_in_etcd(*half))
            self.fill(replace(self.store, keys=self.store.keys // 2))
        else:
            yield from self.run("delete half", "del", "--range", *half)
            yield from self.run("undo", "undo", f"--to-revision={revision}", "--yes", "--range",
                                *half)
        compact(self.bench)
        yield from self.run("defrag", "defrag")

    def delete_in_etcd(self, begin: str, end: str) -> None:
        """etcd reports a timeout after 7 s, but goes on. The job lasts until the keys are gone."""
        cluster = self.bench.cluster
        # Since 3.6, which dropped v2, etcdctl has --range and pauses for 2 s without it.
        with contextlib.suppress(Failure):
            self.command("del", begin, end, *([] if cluster.contender.has_v2 else ["--range"]))

        def is_deleted() -> bool:
            found = cluster.members[0].call("kv/range", {"key": b64(begin)})
            return found is not None and "kvs" not in found

        wait_for("etcd to finish the delete", is_deleted, PAUSE_SECONDS)

    def rewrite(self) -> Iterator[Sample]:
        """etcd has no compaction by size, and so would raise NOSPACE."""
        cluster = self.bench.cluster
        if self.is_etcd:
            return
        # The last job has compacted, so the ledger, which the quota limits, holds only live data.
        live_bytes = int(cluster.leader().call("maintenance/status", {})["dbSizeInUse"])
        quota = round(live_bytes / QUOTA_SHARE)
        cluster.restart(f"--quota-backend-bytes={quota}", "--auto-compaction-mode=size")
        yield Sample("quota of the rewriting", quota / 1e6, "MB")
        # The first puts are faster than the server can sustain, because none waits for the
        # backend's deletions until the rows take 125% of the quota. They may do so once 79% of
        # the live data is rewritten, so an unmeasured pass rewrites as much as there is.
        self.fill(self.store, f"--overwrites={self.keys}", "--seed=3")
        puts = f"--overwrites={round(self.keys * REWRITTEN_SHARE)}"
        outcomes: list[Outcome] = []

        def overwrite(name: str, *flags: str) -> Iterator[Sample]:
            yield from self.observed(
                name, lambda: outcomes.append(self.fill(self.store, puts, *flags)))
            yield Sample(f"{name}, failed transactions", outcomes[-1]["failed"], "count")

        yield from overwrite("rewrite", "--seed=1")
        yield from overwrite("rewrite at half the rate", "--seed=2",
                             f"--rate={outcomes[0]['per_second'] / 2}")


def scenario(section: str, members: int, store: Store,
             *parts: Callable[[Jobs], Iterator[Sample]], is_published: bool = False) -> Scenario:
    def measure(bench: Bench) -> Iterator[Sample]:
        jobs = Jobs(bench, store)
        jobs.fill(store)
        for part in parts:
            yield from part(jobs)

    return Scenario(section, members, [Step("an operator's jobs", measure)], repetitions=1,
                    is_fresh=True, is_published=is_published)


# For stores of this size, command_rows.py has the save and the restore.
SCENARIOS = [scenario(f"store of {size}", 1, store, Jobs.read, Jobs.join, Jobs.delete, Jobs.rewrite,
                      is_published=True) for size, store in USUAL_STORES.items()]
LONG_SCENARIOS = [
    *(scenario(f"store of {size}", 1, store, Jobs.read, Jobs.back_up, Jobs.join, Jobs.delete,
               Jobs.rewrite) for size, store in LARGE_STORES.items()),
    *(scenario(f"cluster of {size}", 3, store, Jobs.join, Jobs.delete, Jobs.rewrite)
      for size, store in (USUAL_STORES | LARGE_STORES).items()),
]
