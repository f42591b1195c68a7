"""The canaries beside the crowd, and the checks that hold for etcd too."""

import contextlib
import http.client
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field

from stress.overload.canary import DEADLINE_SECONDS, Caller, Canary, fill
from stress.overload.crowd import Outcome, gathered
from stress.overload.plan import MIB, Behaviour, Plan
from support.server import Server
from support.waiting import WAIT_SECONDS, Wrong, expect, wait_for

# A busy machine must cause no election. The members' own request timeout grows to 15 s.
SLOW_ELECTIONS = ("--heartbeat-interval=100", "--election-timeout=5000")
ROUNDS = 40  # of each canary after the crowd has settled: 900 kB of events


@dataclass
class Report:
    failures: list[str] = field(default_factory=list)
    outcomes: list[Outcome] = field(default_factory=list)
    seconds: list[float] = field(default_factory=list)  # the canary's requests beside the crowd
    peak_bytes: int = 0  # of any member

    @contextlib.contextmanager
    def checking(self) -> Iterator[None]:
        try:
            yield
        except (Wrong, OSError, http.client.HTTPException) as failure:
            self.failures.append(str(failure))


def p99_ms(seconds: Sequence[float]) -> float:
    return 1000 * sorted(seconds)[len(seconds) * 99 // 100] if seconds else float("nan")


class Scene:
    def __init__(self, plan: Plan, leader: Server, follower: Server, token: str = "") -> None:
        self.report = Report()
        self._plan, self._token = plan, token
        self._members = {"leader": leader, "follower": follower}
        self._canaries: list[Canary] = []

    def play(self, sample: Callable[[], None] = lambda: None,
             at_climax: Callable[[], None] = lambda: None) -> None:
        """Calls `sample` many times a second, and `at_climax` just before the crowd leaves."""
        with contextlib.ExitStack() as stack, self.report.checking():
            with contextlib.closing(Caller(self._members["leader"], self._token)) as caller:
                fill(caller, self._plan.apis)
            for name, member in self._members.items():
                own = Caller(member, self._token, self._plan.memory_bytes == 128 * MIB)
                self._canaries.append(Canary(name, own, self._plan.apis))
                stack.callback(self._canaries[-1].close)
            self._face_crowd(sample, at_climax)
        self.report.failures[:0] = self.canary_failures()

    def canary_failures(self) -> list[str]:
        return [failure for canary in self._canaries for failure in canary.failures]

    def _face_crowd(self, sample: Callable[[], None], at_climax: Callable[[], None]) -> None:
        def wait(what: str, is_so: Callable[[], bool]) -> None:
            def is_over() -> bool:
                sample()
                return bool(self.canary_failures()) or is_so()
            wait_for(what, is_over, 3 * WAIT_SECONDS, pause=0.02)

        leader, follower = ((each.host, each.port) for each in self._members.values())
        canaries = self._canaries
        # The healthy clients have their own processes, so that others cannot delay them, and a
        # burst cannot stretch a pause into a stall.
        healthy = tuple(each for each in self._plan.groups if each.behaviour is Behaviour.BURSTING)
        others = tuple(each for each in self._plan.groups if each not in healthy)
        paced = tuple(each for each in healthy if each.pause_seconds or each.bytes_per_second)
        quick = tuple(each for each in healthy if each not in paced)
        with (gathered(others, leader, follower, self._token) as crowd,
              gathered(paced, leader, follower, self._token) as ordinary,
              gathered(quick, leader, follower, self._token) as bursts):
            with self.report.checking():
                wait("the crowd arrives", crowd.has_settled)
                wait("the bursts are served", bursts.has_settled)
                wait("the ordinary clients are served", ordinary.has_settled)
                goals = {canary: canary.rounds + ROUNDS for canary in canaries}
                wait("the canary completes its rounds",
                     lambda: all(canary.rounds >= goal for canary, goal in goals.items()))
                at_climax()
                for canary in canaries:
                    canary.stop_writing()
                self._check_events()
            self.report.seconds = [each for canary in canaries for each in canary.caller.seconds]
            self.report.outcomes = crowd.leave() + bursts.leave() + ordinary.leave()
        self.report.failures += [
            f"a healthy burst is not served: {each}" for each in self.report.outcomes
            if each.group in healthy and each.served < each.group.clients
            and (each.error or not self.canary_failures())]
        self.report.failures += [
            f"idle watchers are disconnected: {each}" for each in self.report.outcomes
            if each.group.behaviour is Behaviour.IDLE and each.group.per_connection == 1
            and each.disconnected]

    def _check_events(self) -> None:
        written = sorted(revision for canary in self._canaries for revision in canary.written)
        for canary in self._canaries:
            what = f"the events of the canary at the {canary.name}"
            wait_for(f"{what} arrive", lambda: self.canary_failures()
                     or canary.watched[-1:] >= written[-1:], DEADLINE_SECONDS)
            if not self.canary_failures():
                expect(f"missing from {what}", sorted({*written} - {*canary.watched}), [])
                expect(what, canary.watched, written)
