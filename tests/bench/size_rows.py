"""Reads, lists, memory and the start at several sizes of the store: scripts/bench --sizes."""

from collections.abc import Iterator
from dataclasses import replace

from kv_steps import LIST_KEYS, Store
from results import Sample
from scenario import Bench, Scenario, Step

SIZES = (100_000, 1_000_000)
READS, LISTS = "reads, 300 clients", f"lists of {LIST_KEYS} keys, 6 clients"
WARM_RUNS = 3


def section_of(keys: int) -> str:
    return f"{keys:,} keys"


def measure(bench: Bench, store: Store) -> Iterator[Sample]:
    def rates(state: str) -> Iterator[Sample]:
        for name, kind, connections, streams in ((READS, "get", 30, 10), (LISTS, "list", 6, 1)):
            got = bench.load("kv", kind, *store.flags(bench), bench.seconds(2),
                             f"--connections={connections}", f"--streams={streams}",
                             f"--list-keys={LIST_KEYS}")
            yield Sample(name + state, got["per_second"], "/s", got.note)
            if not state:
                unit, rows = ("a read", 1) if kind == "get" else ("a row of a list", LIST_KEYS)
                yield Sample(f"CPU time of {unit}",
                             got.cpu_seconds / got["all"] / rows * 1e6, "µs")

    bench.cluster.members[0].keep_cached()
    yield Sample("start after a clean stop", bench.cluster.restart(), "s")
    yield from rates(", just after a start")
    bench.cluster.settle()
    for _ in range(WARM_RUNS):
        yield from rates("")
    yield Sample("memory", bench.cluster.members[0].megabytes(), "MB")


def scenario_of(keys: int) -> Scenario:
    """The servers run one after the other, so that each has the whole page cache."""
    store = Store(keys, value_bytes=256, overwrites=keys)
    return Scenario(section_of(keys), 1, [Step("sizes", lambda bench: measure(bench, store))],
                    store.fill, repetitions=1, is_fresh=True, is_published=False)


SCENARIOS = [scenario_of(keys) for keys in SIZES]
# Only on request, because etcd needs most of 24 GB of memory.
LARGEST = replace(scenario_of(10_000_000), section="ten million")
