"""Three members in different zones: a relay delays the bytes between them. Clients are local."""

from collections.abc import Callable, Iterator

from kv_steps import Store
from results import Sample
from scenario import Bench, Scenario, Step
from servers import Member

SECTION = "across zones"
STORE = Store(keys=1000, value_bytes=256)
READ_RATE = 1000


def leader_of(bench: Bench) -> Member:
    return bench.cluster.leader()


def follower_of(bench: Bench) -> Member:
    leader = bench.cluster.leader()
    return next(each for each in bench.cluster.members if each is not leader)


def reads(name: str, member_of: Callable[[Bench], Member]) -> Step:
    def measure(bench: Bench) -> Iterator[Sample]:
        got = bench.load("kv", "get", *STORE.flags(bench), bench.seconds(2), f"--rate={READ_RATE}",
                         "--connections=10", "--streams=100", members=[member_of(bench)])
        yield Sample(name, got["p50"] * 1e3, "ms")
    return Step(name, measure)


def keep_alives(name: str) -> Step:
    """A client of etcd's Go library renews all its leases on one stream."""
    def measure(bench: Bench) -> Iterator[Sample]:
        got = bench.load("keep-alive", "--leases=100", "--streams=1", "--ahead=100",
                         bench.seconds(2), members=[follower_of(bench)])
        yield Sample(name, got["renewals"] / got["seconds"], "/s", got.note)
    return Step(name, measure)


def zones(round_trip_ms: int) -> Scenario:
    """Each run needs a new cluster, because the keep-alives grant the same leases."""
    apart = f"{round_trip_ms} ms RTT"
    return Scenario(SECTION, 3, prepare=STORE.fill, repetitions=2, is_fresh=True,
                    round_trip_ms=round_trip_ms, budget_seconds=45, steps=[
                        reads(f"{apart}: read at the leader", leader_of),
                        reads(f"{apart}: read at a follower", follower_of),
                        keep_alives(f"{apart}: keep-alives at a follower")])


SCENARIOS = [zones(2), zones(100)]
