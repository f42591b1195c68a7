"""The results of a run: every sample as it was measured, and their medians and ratios."""

import dataclasses
import json
import math
import statistics
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

# Notes on a sample. One applies to a row if at least half of a server's samples have it.
SATURATED = "load generator saturated"
OVERLOADED = "overloaded"
CUT_SHORT = "a member did not catch up"
# This note applies if any sample has it, because it explains the row's highest figure.
STALLED = "the machine stalled"

# Other programs may use this share of the CPUs before a machine counts as loaded.
QUIET_SHARE = 0.1


@dataclass(frozen=True)
class Sample:
    """One measurement. More is better for a unit that ends in "/s" or is "%", otherwise less."""

    name: str
    value: float
    unit: str
    note: str = ""


@dataclass
class Row:
    section: str
    name: str
    unit: str
    scenario: str  # the title of the one that measured it
    # Both by the name of the contender, with one entry for each repetition.
    values: dict[str, list[float]] = field(default_factory=dict)
    notes: dict[str, list[str]] = field(default_factory=dict)

    @property
    def is_more_better(self) -> bool:
        return self.unit.endswith("/s") or self.unit == "%"

    def has_note(self, contender: str, note: str) -> bool:
        notes = self.notes.get(contender, [])
        return note in notes and (note == STALLED or 2 * notes.count(note) >= len(notes))


@dataclass
class Results:
    """`contenders` are two names: the baseline, then the server that is compared with it."""

    contenders: list[str]
    versions: list[str]
    date: str
    hardware: str
    is_quick: bool = False
    others_share: float = 0  # of all CPUs, used by other programs during the run
    programs: list[str] = field(default_factory=list)  # the SHA-256 of each contender's server
    rows: list[Row] = field(default_factory=list)
    features: list[dict[str, Any]] = field(default_factory=list)  # as breadth_run.py saves them

    @property
    def is_loaded(self) -> bool:
        return self.others_share > QUIET_SHARE

    def add(self, section: str, scenario: str, contender: str, sample: Sample) -> None:
        row = next((r for r in self.rows if (r.section, r.name) == (section, sample.name)), None)
        if row is None:
            row = Row(section, sample.name, sample.unit, scenario)
            self.rows.append(row)
        row.values.setdefault(contender, []).append(sample.value)
        row.notes.setdefault(contender, []).append(sample.note)

    def sections(self) -> dict[str, list[Row]]:
        out: dict[str, list[Row]] = {}
        for row in self.rows:
            out.setdefault(row.section, []).append(row)
        return out

    def has_same_subject(self, other: "Results") -> bool:
        """True if both runs measured the same programs on the same kind of machine. Quorate's
        program contains its commit, and also differs if the sources had uncommitted changes."""
        def subject(run: Results) -> tuple[object, ...]:
            return run.programs, run.hardware.split(";")[0]
        return subject(self) == subject(other)

    def save(self, path: Path) -> None:
        path.write_text(json.dumps(dataclasses.asdict(self), indent=1) + "\n", encoding="utf-8")

    @staticmethod
    def read(path: Path) -> "Results":
        saved = json.loads(path.read_text(encoding="utf-8"))
        return Results(**{**saved, "rows": [Row(**row) for row in saved["rows"]]})


@dataclass(frozen=True)
class Comparison:
    ratio: float    # of the medians; above 1 if the second contender is better
    is_level: bool  # the ranges of the two contenders overlap

    def __str__(self) -> str:
        factor = max(self.ratio, 1 / self.ratio)
        digits = 0 if factor >= 9.95 else 1 if factor >= 1.15 else 2
        text = f"{factor:.{digits}f}× {'better' if self.ratio >= 1 else 'worse'}"
        return f"no clear difference ({text})" if self.is_level else text


def comparison_of(row: Row, contenders: list[str]) -> Comparison | None:
    """None if a contender lacks the row, was overloaded, or has a median that is not positive."""
    if any(name not in row.values or row.has_note(name, OVERLOADED) for name in contenders):
        return None
    old, new = (row.values[name] for name in contenders)
    if min(statistics.median(old), statistics.median(new)) <= 0:
        return None
    ratio = statistics.median(new) / statistics.median(old)
    return Comparison(ratio if row.is_more_better else 1 / ratio,
                      is_level=min(old) <= max(new) and min(new) <= max(old))


def number(value: float) -> str:
    """Three significant digits: more would only show noise."""
    rounded = float(f"{value:.3g}")
    if rounded == 0:
        return "0"
    return f"{rounded:,.{max(0, 2 - math.floor(math.log10(abs(rounded))))}f}"


def median_with_spread(values: list[float]) -> str:
    median = number(statistics.median(values))
    return median if len(values) == 1 else f"{median} ({number(min(values))}–{number(max(values))})"
