"""Stores, and the steps that load them with requests for random keys."""

from collections.abc import Iterator
from dataclasses import dataclass

from results import OVERLOADED, STALLED, Sample
from scenario import Bench, Outcome, Step

LIST_KEYS = 500
# Latencies are measured at this many requests a second, far below either server's limit.
FIXED_RATE = 500
# A median latency above this means that requests queue up: the server does not keep up.
OVERLOADED_SECONDS = 0.05
# A shorter stall of the machine cannot be told from the usual delay of a timer.
STALL_SECONDS_MIN = 0.005


@dataclass(frozen=True)
class Store:
    keys: int
    value_bytes: int
    overwrites: int = 0
    puts_per_txn: int = 100

    def flags(self, bench: Bench) -> list[str]:
        return [f"--keys={bench.size(self.keys)}", f"--value-bytes={self.value_bytes}"]

    def fill(self, bench: Bench) -> None:
        bench.load("fill", *self.flags(bench), f"--overwrites={bench.size(self.overwrites)}",
                   f"--ops={self.puts_per_txn}", "--random-order", "--connections=4",
                   "--streams=4", members=[bench.cluster.leader()])


SMALL = Store(keys=100_000, value_bytes=256)
# With so many log entries, a new member of a recent etcd gets a snapshot too.
MEDIUM = Store(keys=200_000, value_bytes=1000, puts_per_txn=10)


def rate(name: str, store: Store, kind: str, clients: int, seconds: float,
         is_chief: bool = False) -> Step:
    """Each client waits for its response before it sends again. A single one uses the leader."""
    connections = min(clients, 30)

    def measure(bench: Bench) -> Iterator[Sample]:
        got = bench.load("kv", kind, *store.flags(bench), bench.seconds(seconds),
                         f"--connections={connections}", f"--streams={clients // connections}",
                         f"--list-keys={LIST_KEYS}",
                         members=[bench.cluster.leader()] if clients == 1 else [])
        yield Sample(name, got["per_second"], "/s", got.note)
    return Step(name, measure, is_chief, writes_freely=kind in ("put", "txn"))


def p99_sample(name: str, got: Outcome, prefix: str = "") -> Sample:
    """`prefix` chooses among the latencies that the load generator printed."""
    p99 = got[f"{prefix}p99"]
    note = (OVERLOADED if got[f"{prefix}p50"] > OVERLOADED_SECONDS
            else STALLED if got["stall"] >= max(STALL_SECONDS_MIN, p99 / 2) else got.note)
    return Sample(name, p99 * 1e3, "ms", note)


def latency(name: str, store: Store, command: list[str], seconds: float) -> Step:
    def measure(bench: Bench) -> Iterator[Sample]:
        got = bench.load(*command, *store.flags(bench), bench.seconds(seconds),
                         f"--rate={FIXED_RATE}", "--connections=30", "--streams=10")
        yield p99_sample(name, got)
    return Step(name, measure)


def memory(name: str) -> Step:
    """The largest member counts."""
    return Step(name, lambda bench: [
        Sample(name, max(member.megabytes() for member in bench.cluster.members), "MB")])
