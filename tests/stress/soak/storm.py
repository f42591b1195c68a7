"""The faults of one round. The seed decides their kinds, times and victims, but not who leads."""

import collections
import functools
import random
import threading
import time
from collections.abc import Iterator, Sequence

from stress.soak.clients.connections import leads
from stress.soak.deployment import SLOW_BACKUPS, Deployment
from stress.soak.faults import FAULTS, MILD, RESTARTING
from stress.soak.loads import LOADS
from stress.soak.machine import Machine

STORM_SECONDS = 16  # all faults of a round begin within this time
FAULTS_PER_ROUND = 6
NETWORK_FAULTS = ("partition", "one_way", "lagging_candidate")
DURATIONS = (0.3, 1, 3, 5, 8, 12)


def shuffled_forever(kinds: Sequence[str], rng: random.Random) -> Iterator[str]:
    """Each kind comes once before any comes again."""
    while kinds:
        yield from rng.sample(kinds, len(kinds))


class Storms:
    def __init__(self, deployment: Deployment, seed: int) -> None:
        self._deployment, self._timeline = deployment, deployment.timeline
        self._rng = random.Random(f"{seed} faults")
        self._kinds = shuffled_forever([kind for kind in deployment.kinds if kind in FAULTS],
                                       self._rng)
        # Two faults of one kind would undo each other's changes, so they take turns.
        self._turns: dict[str, threading.Lock] = collections.defaultdict(threading.Lock)

    def start(self, is_mild: bool, loads: Sequence[str]) -> threading.Thread:
        """In a mild storm, the cluster must serve every request."""
        kinds = ([kind for kind in MILD if kind in self._deployment.kinds] if is_mild
                 else [kind for _, kind in zip(range(FAULTS_PER_ROUND), self._kinds)])
        self._deployment.is_stormy = not is_mild
        return self._timeline.start(functools.partial(self._run, [*kinds, *loads]))

    def _run(self, kinds: Sequence[str]) -> None:
        slow = next(each for each in self._deployment.machines if each.name == SLOW_BACKUPS)
        slow.hardware.set("place_milliseconds", 300)  # too slow for the archive to keep up
        threads = [self._timeline.start(functools.partial(
            self._inject, kind, self._turns["network" if kind in NETWORK_FAULTS else kind],
            random.Random(self._rng.random()))) for kind in kinds]
        time.sleep(STORM_SECONDS if not threads else 0)
        for thread in threads:
            thread.join()
        slow.hardware.set("place_milliseconds", 0)
        self._deployment.is_stormy = False

    def _inject(self, kind: str, turn: threading.Lock, rng: random.Random) -> None:
        time.sleep(rng.uniform(0, STORM_SECONDS))
        seconds = rng.choice(DURATIONS)
        with turn:
            victims = self._victims(kind, rng)
            self._await_thaw()
            fault = (FAULTS | LOADS)[kind](self._deployment, victims, rng)
            description = next(fault)
            self._timeline.note(f"begin: {description}")
            self._timeline.count(f"fault {kind}")
            time.sleep(seconds)
            self._await_thaw()
            self._timeline.note(f"end:   {description}")
            next(fault, None)

    def _await_thaw(self) -> None:
        with self._timeline.freeze:
            pass

    def _victims(self, kind: str, rng: random.Random) -> list[Machine]:
        """Mostly one member, and often the leader."""
        count, wants_leader = rng.choice([1, 1, 1, 1, 1, 2, 2, 9]), rng.random() < 0.4
        members = [each for each in self._deployment.members()
                   if kind not in RESTARTING or each is not self._deployment.long_lived]
        if kind in NETWORK_FAULTS:  # a partition needs members on both sides
            count = min(count, 2)
        random.Random(rng.random()).shuffle(members)
        if wants_leader:
            members.sort(key=lambda machine: not leads(self._deployment, machine))
        return members[:count]
