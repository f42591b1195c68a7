"""How much of a read's processor time falls on the main thread, with connection threads on."""

from collections.abc import Iterator

from kv_steps import LIST_KEYS, Store
from results import Sample
from scenario import Bench

STORE = Store(keys=1_000_000, value_bytes=256, overwrites=1_000_000)


def measure(bench: Bench) -> Iterator[Sample]:
    bench.cluster.restart("--client-threads=2")
    member = bench.cluster.members[0]
    for name, kind, connections, streams in (("a read", "get", 30, 10), ("a list", "list", 6, 1)):
        before = member.threads()
        got = bench.load("kv", kind, *STORE.flags(bench), bench.seconds(3),
                         f"--connections={connections}", f"--streams={streams}",
                         f"--list-keys={LIST_KEYS}")
        main = member.threads()["main"] - before["main"]
        yield Sample(f"{name} on the main thread", main / got["all"] * 1e6, "µs")
        yield Sample(f"{name} on other threads", (got.cpu_seconds - main) / got["all"] * 1e6, "µs")
