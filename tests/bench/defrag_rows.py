"""Defragments a file with a third in use, beside one writer: scripts/bench --only defrag."""

import concurrent.futures
import functools
import time
from collections.abc import Iterator
from typing import Any

from kv_steps import Store
from results import Sample
from scenario import Bench, Scenario, Step
from servers import PROBE, TIMEOUT, Failure, Member
from support.encoding import b64

SECTION = "defragmentation of one server"
MEGABYTES = {"100 MB": 100, "2 GB": 2000}
VALUE_BYTES = 15_000
PUT_PAUSE_SECONDS = 0.01


def key(number: int) -> str:
    """A key of `quorate-load fill`, for the JSON gateway."""
    return b64(b"%064d" % number)


def seconds_of(member: Member, path: str, request: dict[str, Any]) -> float:
    begun = time.monotonic()
    if member.call(path, request, TIMEOUT) is None:
        raise Failure(f"{member.contender.name} fails {path}")
    return time.monotonic() - begun


def put_seconds(member: Member) -> float:
    """etcd fails a put that waits for seven seconds. The time of the retries counts."""
    begun = time.monotonic()
    while member.call("kv/put", PROBE, TIMEOUT) is None:
        member.check_alive()
        if time.monotonic() - begun > TIMEOUT:
            raise Failure(f"{member.contender.name} takes no put")
    return time.monotonic() - begun


def measure(size: str, store: Store, bench: Bench) -> Iterator[Sample]:
    """The keys were written in a scattered order, so the free pages are all over the file."""
    member, keys = bench.cluster.members[0], bench.size(store.keys)
    deleted = member.call("kv/deleterange", {"key": key(keys // 3), "range_end": key(keys)},
                          TIMEOUT)
    if not deleted or int(deleted.get("deleted", 0)) != keys - keys // 3:
        raise Failure(f"{member.contender.name} did not delete two thirds of the keys")
    # Quorate starts to vacuum by itself, so no pause follows, and one row includes the compaction.
    compaction = seconds_of(member, "kv/compaction",
                            {"revision": deleted["header"]["revision"], "physical": True})
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        defrag = pool.submit(seconds_of, member, "maintenance/defragment", {})
        puts = [put_seconds(member)]
        while not concurrent.futures.wait([defrag], PUT_PAUSE_SECONDS).done:
            puts.append(put_seconds(member))
    seconds = defrag.result()
    if int(member.call("maintenance/status", {})["dbSize"]) > keys * VALUE_BYTES * 2 // 3:
        raise Failure(f"the file of {member.contender.name} has not shrunk")
    yield Sample(f"{size}: defrag", seconds, "s")
    yield Sample(f"{size}: compaction and defrag", compaction + seconds, "s")
    yield Sample(f"{size}: slowest put during defrag", max(puts) * 1e3, "ms")


def scenario_of(size: str) -> Scenario:
    store = Store(MEGABYTES[size] * 10**6 // VALUE_BYTES, VALUE_BYTES, puts_per_txn=50)
    return Scenario(SECTION, 1, [Step(size, functools.partial(measure, size, store))], store.fill,
                    repetitions=3, is_fresh=True)


SCENARIOS = [scenario_of(size) for size in MEGABYTES]
