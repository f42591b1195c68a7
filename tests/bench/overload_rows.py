"""The latency of the overload test's canary beside a fixed crowd. No member has a memory limit."""

import functools
import tempfile
from collections.abc import Iterator

from results import Sample
from scenario import Bench, Scenario, Step
from servers import Failure

from cluster_rows import SECTION
from stress.overload.plan import Action, Api, Behaviour, Group, Plan

NAME = "one client among slow ones, p99"
PLAN = Plan(apis=(Api.GRPC, Api.JSON, Api.WEBSOCKET), groups=tuple(
    group for at_leader in (True, False) for group in (
        Group(Behaviour.IDLE, Action.WATCH, Api.GRPC, 5000, 500, at_leader),
        Group(Behaviour.PAUSED, Action.WATCH, Api.GRPC, 300, 1, at_leader, withholds_window=True),
        Group(Behaviour.PAUSED, Action.LIST, Api.GRPC, 50, 1, at_leader),
        Group(Behaviour.SLOW, Action.WATCH, Api.WEBSOCKET, 20, 1, at_leader),
        Group(Behaviour.DEAD, Action.PUT, Api.JSON, 100, 1, at_leader, put_bytes=17_000),
        Group(Behaviour.BURSTING, Action.PUT, Api.GRPC, 200, 200, at_leader, start_seconds=1,
              put_bytes=50_000))))


@functools.cache
def load_grpc() -> None:
    """Only this row needs python3-grpcio."""
    from support.clients.grpc_calls import learn_messages
    with tempfile.TemporaryDirectory() as directory:
        learn_messages(directory)


def measure(bench: Bench) -> Iterator[Sample]:
    load_grpc()
    from stress.overload.scene import SLOW_ELECTIONS, Scene, p99_ms
    bench.cluster.restart(*SLOW_ELECTIONS)
    leader = bench.cluster.leader()
    scene = Scene(PLAN, leader, next(each for each in bench.cluster.members if each is not leader))
    scene.play()
    if scene.report.failures:
        raise Failure(f"{bench.cluster.contender.name}: {'; '.join(scene.report.failures)}")
    yield Sample(NAME, p99_ms(scene.report.seconds), "ms")


SCENARIOS = [Scenario(SECTION, 3, [Step(NAME, measure)], repetitions=3, is_fresh=True,
                      budget_seconds=90)]
