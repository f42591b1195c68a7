"""The pause of writes over many losses of the leader: its median and its 99th percentile."""

import math
import signal
import statistics
from collections.abc import Iterator

from cluster_rows import lose_leader
from results import Sample
from scenario import Bench, Step


def pauses(name: str, how: signal.Signals, times: int) -> Step:
    def measure(bench: Bench) -> Iterator[Sample]:
        took = sorted(lose_leader(bench, how) for _ in range(bench.size(times)))
        yield Sample(f"{name}, median of {len(took)}", statistics.median(took), "ms")
        if len(took) >= 100:
            yield Sample(f"{name}, p99", took[math.ceil(0.99 * len(took)) - 1], "ms")
        yield Sample(f"{name}, worst", took[-1], "ms")
    return Step(name, measure)


STEPS = [
    pauses("killed leader", signal.SIGKILL, 100),
    pauses("stopped leader", signal.SIGTERM, 100),
    pauses("silent leader", signal.SIGSTOP, 20),
]
