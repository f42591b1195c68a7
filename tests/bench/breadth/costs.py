"""What one piece of work costs, how two costs compare, and their table."""

import dataclasses
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import Any

from results import number

# Each is added to both sides of a ratio, so that a header or a tick more is no finding.
SLACK = {"cpu_ms": 0.01, "kilobytes": 1.0, "syncs": 4.0, "round_trips": 4.0}
PAGE_KILOBYTES = 100  # pages bound a client's memory, so each may take a round trip
NAMES = {"cpu_ms": "CPU ms", "kilobytes": "kB", "syncs": "syncs", "round_trips": "round trips"}
FLOOR_FACTOR = 2  # a feature may cost so many times its floor


@dataclass(frozen=True)
class Cost:
    cpu_ms: float  # of the members and of the command; 0 if only the counts were taken
    kilobytes: float  # between the client and the member, in both directions
    syncs: float  # of the WAL
    round_trips: float


@dataclass(frozen=True)
class Result:
    name: str
    interface: str
    size: str
    cost: Cost
    reference: str  # "etcd", "before", or the name of a floor
    is_floor: bool
    reference_cost: Cost

    def to_json(self) -> dict[str, Any]:
        return {"title": self.title(), "ratios": self.ratios(), **dataclasses.asdict(self)}

    @staticmethod
    def from_json(saved: dict[str, Any]) -> "Result":
        fields = {each.name: saved[each.name] for each in dataclasses.fields(Result)}
        return Result(**fields | {name: Cost(**saved[name]) for name in ("cost", "reference_cost")})

    def title(self) -> str:
        return f"{self.name} ({self.interface}, {self.size})"

    def ratios(self) -> dict[str, float]:
        ours, other = dataclasses.asdict(self.cost), dataclasses.asdict(self.reference_cost)
        slack = SLACK | {"round_trips": SLACK["round_trips"] + other["kilobytes"] / PAGE_KILOBYTES}
        return {name: (ours[name] + each) / (other[name] + each)
                for name, each in slack.items() if name != "cpu_ms" or ours[name]}

    def worst_ratio(self) -> float:
        """Equal counts are the usual case, and do not hide a lower CPU time."""
        ratios = self.ratios()
        return max((ratio for name, ratio in ratios.items() if name == "cpu_ms" or ratio > 1.25),
                   default=max(ratios.values()))

    def excess(self) -> float:
        """Above 1, the row misses the goal."""
        return self.worst_ratio() / (FLOOR_FACTOR if self.is_floor else 1)


def worst_first(results: Iterable[Result]) -> list[Result]:
    return sorted(results, key=lambda result: -result.excess())


def summary_of(results: Sequence[Result]) -> str:
    missed = sum(result.excess() > 1 for result in results)
    return (f"Of {len(results)} rows, {missed} cost more than etcd, or more than {FLOOR_FACTOR} "
            "times their floor.\n")


def table_of(results: Iterable[Result]) -> str:
    """Each cell has our cost, and then the reference's."""
    lines = [f"| work | reference | ratio | {' | '.join(NAMES.values())} |",
             "|---|---|---:|" + "---:|" * len(NAMES)]
    for result in results:
        pairs = zip(dataclasses.astuple(result.cost), dataclasses.astuple(result.reference_cost))
        cells = [" / ".join(str(each) if isinstance(each, int) else number(each) for each in pair)
                 for pair in pairs]
        lines.append(f"| {result.title()} | {result.reference} | {result.worst_ratio():.2f} | "
                     f"{' | '.join(cells)} |")
    return "\n".join(lines) + "\n"
