"""What a seed chooses for a round, besides its faults and its operation."""

import random
from collections.abc import Sequence
from dataclasses import dataclass, field

from stress.soak.deployment import NAMES
from stress.soak.faults import FAULTS, MILD
from stress.soak.loads import LOADS

MILD_CHANCE = 0.4
LOAD_CHANCE = 0.4  # of each kind
ROUND_TRIPS_MS = (0, 0, 10, 60, 100, 200)


@dataclass(frozen=True)
class Weather:
    is_mild: bool = False
    has_stops: bool = False  # those of the check `tolerance`
    loads: Sequence[str] = ()
    delays: dict[str, int] = field(default_factory=dict)  # of each machine, in milliseconds

    def __str__(self) -> str:
        return (f"{'mild' if self.is_mild else 'rough'} storm, round trips up to "
                f"{2 * max(self.delays.values(), default=0)} ms")


def draw_weather(rng: random.Random, kinds: Sequence[str], must_be_mild: bool) -> Weather:
    has_rough_faults = any(kind in FAULTS and kind not in MILD for kind in kinds)
    is_mild = rng.random() < MILD_CHANCE or must_be_mild or not has_rough_faults
    loads = [kind for kind in LOADS if rng.random() < LOAD_CHANCE and kind in kinds]
    far = rng.sample(NAMES, rng.choice([len(NAMES), len(NAMES), len(NAMES) // 2]))
    delays = dict.fromkeys(far, rng.choice(ROUND_TRIPS_MS) // 2) if "delay" in kinds else {}
    return Weather(is_mild, has_stops=True, loads=loads, delays=delays)
