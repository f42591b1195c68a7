"""The published rows of Kubernetes' load: pods on three members, with TLS."""

from collections.abc import Iterator
from dataclasses import dataclass

from results import Sample
from scenario import Bench, Outcome, Scenario, Step
from servers import Failure, wait_for
from support.encoding import b64

SECTION = "Kubernetes' pods"
FIXED_RATE = 300  # updates a second of a large cluster


@dataclass(frozen=True)
class Pods:
    count: int
    value_bytes: int = 15_000

    @staticmethod
    def of(gigabytes: float) -> "Pods":
        return Pods(round(gigabytes * 1e9 / Pods.value_bytes))

    def flags(self, bench: Bench) -> list[str]:
        return [f"--pods={bench.size(self.count)}", f"--value-bytes={self.value_bytes}",
                *(["--random"] if bench.effort.has_random_pods else [])]

    def create(self, bench: Bench) -> None:
        """Does nothing if the store has pods."""
        first, end = (b64(b"/registry/pods" + last) for last in (b"/", b"0"))
        found = wait_for("a count of the pods", lambda: bench.cluster.leader().call(
            "kv/range", {"key": first, "range_end": end, "count_only": True}))
        if not int(found.get("count", 0)):
            bench.load("create-pods", *self.flags(bench))
            bench.cluster.settle()

    def load(self, bench: Bench, command: str, *arguments: str) -> Outcome:
        self.create(bench)
        got = bench.load(command, *self.flags(bench), *arguments)
        if got["failed"] or (command == "update-pods" and got["missed"]):
            raise Failure(f"requests failed, or watchers missed events: {got.output}")
        return got


USUAL = Pods(8000)


def updates(pods: Pods, seconds: float) -> Scenario:
    """The runs share a cluster, so each run begins by compacting the updates of the last one."""
    name = f"updates of {pods.value_bytes // 1000} kB pods"

    def measure(bench: Bench) -> Iterator[Sample]:
        got = pods.load(bench, "update-pods", bench.seconds(seconds))
        yield Sample(name, got["per_second"], "/s", got.note)
    return Scenario(SECTION, 3, [Step(name, measure)], pods.create, repetitions=3, has_tls=True,
                    budget_seconds=7 * seconds + 15)


SCENARIOS = [
    updates(Pods(8000, 4000), 5),
    updates(USUAL, 10),
    updates(Pods(1200, 100_000), 5),
]
