"""Watches: events per second, and the memory of idle watches."""

import subprocess
from collections.abc import Iterator

from results import Sample
from scenario import Bench
from servers import Failure

# Name, watches, their keys, streams, puts of a write, writes whose events may be under way.
EVENTS = [
    ("1,000 watches of one key", 1000, 1, 10, 1, 32),
    ("10,000 watches of as many keys", 10_000, 10_000, 100, 1, 1000),
    ("10,000 watches of as many keys, 100 puts a transaction", 10_000, 10_000, 100, 100, 200),
]


def measure_events(bench: Bench) -> Iterator[Sample]:
    for name, watches, keys, streams, ops, ahead in EVENTS:
        got = bench.load("watch", f"--watches={watches}", f"--keys={keys}", f"--streams={streams}",
                         f"--ops={ops}", f"--ahead={ahead}", bench.seconds(5))
        yield Sample(f"events to {name}", got["per_second"], "/s", got.note)
        yield Sample(f"events to {name}, CPU", got.cpu_seconds / got["all"] * 1e6, "us")


def bytes_each(bench: Bench, watches: int, *arguments: str) -> float:
    """The bytes by which the server grows for each watch while they are open."""
    server = bench.cluster.members[0]
    command = bench.load_command("idle", f"--watches={watches}", f"--keys={watches}", *arguments)
    before = server.megabytes()
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as holder:
        if not (holder.stdout and holder.stdout.readline().startswith(b"watches=")):
            raise Failure("no watches were opened")
        return (server.megabytes() - before) * 1e6 / watches


def measure_memory(bench: Bench) -> Iterator[Sample]:
    bytes_each(bench, 1000)  # warm up: one-time allocations
    watches, streams = bench.size(100_000), bench.size(10_000)
    yield Sample("memory of an idle watch",
                 bytes_each(bench, watches, "--streams=1", "--connections=1"), "bytes")
    yield Sample("memory of a stream with a watch",
                 bytes_each(bench, streams, f"--streams={streams}"), "bytes")
