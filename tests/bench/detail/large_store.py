"""A gigabyte of long values: reading all of it, and a snapshot's effect on clients."""

import subprocess
import time
from collections.abc import Callable, Iterator

from kv_steps import Store
from results import Sample
from scenario import Bench
from servers import PROBE, Failure, wait_for

STORE = Store(keys=100_000, value_bytes=10_000, puts_per_txn=10)


def measure_reads(bench: Bench) -> Iterator[Sample]:
    ways = [("pages of 1,000", ["pages", "--limit=1000"])]
    if not bench.cluster.contender.version.startswith(("etcd 3.4", "etcd 3.5", "etcd 3.6")):
        ways.append(("one RangeStream", ["stream"]))
    for name, arguments in ways:
        got = bench.load(*arguments)
        if got["rows"] != bench.size(STORE.keys):
            raise Failure(f"{got['rows']:.0f} rows were read, not {bench.size(STORE.keys)}")
        yield Sample(f"read 1 GB in {name}", got["bytes"] / got["seconds"] / 1e6, "MB/s", got.note)
        yield Sample(f"read 1 GB in {name}, memory afterwards",
                     bench.cluster.members[0].megabytes(), "MB")


def measure_snapshot(bench: Bench) -> Iterator[Sample]:
    cluster, server = bench.cluster, bench.cluster.members[0]
    file = cluster.directory / "snapshot.db"

    def save() -> float:
        return bench.run(cluster.contender.client, f"--endpoints={server.endpoint}", "snapshot",
                         "save", str(file)).seconds

    def revision() -> int:
        return int(wait_for("a read", lambda: server.call("kv/range", PROBE))["header"]["revision"])

    def put_rate(during: Callable[[], object]) -> float:
        first, begun = revision(), time.monotonic()
        during()
        return (revision() - first) / (time.monotonic() - begun)

    yield Sample("save 1 GB", save(), "s")
    yield Sample("snapshot of 1 GB", file.stat().st_size / 1e6, "MB")
    yield Sample("restore 1 GB", bench.run(cluster.contender.restorer, "snapshot", "restore",
                                           str(file), f"--data-dir={file}.restored").seconds, "s")
    file.unlink()
    cluster.settle()
    command = bench.load_command("kv", "put", "--value-bytes=64", "--seconds=600")
    with subprocess.Popen(command, stdout=subprocess.DEVNULL) as puts:
        try:
            alone = put_rate(lambda: time.sleep(10 * bench.effort.time))
            meanwhile = put_rate(save)
            if puts.poll() is not None:
                raise Failure("a put failed during the save")
        finally:
            puts.terminate()
    yield Sample("puts while 1 GB is saved, of those before", meanwhile / alone * 100, "%")
