"""Measures each row beside its reference: etcd, a floor, or another build."""

import contextlib
import re
import subprocess
import sys
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path

from breadth import api_rows, ctl_rows, http_rows, v2_ctl_rows
from breadth.costs import Result
from breadth.inputs import SIZES, Inputs, Size
from breadth.meter import Meter, meter_of
from breadth.rows import Row, Section
from servers import Contender, Failure

SECTIONS = api_rows.SECTIONS + http_rows.SECTIONS + ctl_rows.SECTIONS + v2_ctl_rows.SECTIONS
# The commands without a row.
LEFT_OUT = {
    "check perf": "it is a benchmark", "check datascale": "it is a benchmark",
    "member replace": "it is `member remove` and `member add`",
    "--v2 member add": "a single member would lose its quorum",
    "--v2 backup": "it is `snapshot save` from a directory",
    "--v2 user passwd": "etcd's needs a terminal",
    "--v2 auth enable": "it is one write", "--v2 auth disable": "it is one write",
}
ERRORS = (Failure, OSError, subprocess.SubprocessError)


def has_row(contender: Contender | None, row: Row) -> bool:
    if contender is None or contender.name != "etcd":
        return contender is not None
    version = tuple(map(int, re.findall(r"\d+", contender.version)))
    return row.floor is None or (row.etcd_since is not None and version >= row.etcd_since)


@dataclass
class Survey:
    ours: Contender
    other: Contender | None  # etcd, or another build of Quorate. None: only the floors count
    directory: Path
    seed: int
    runs: int  # 0: only the counts
    only: Sequence[str] = ()
    other_with_v2: Contender | None = None  # an older etcd, for the v2 rows that `other` lacks
    results: list[Result] = field(default_factory=list)
    failures: dict[str, str] = field(default_factory=dict)
    new_rows: list[str] = field(default_factory=list)  # the other build cannot run them
    used: set[str] = field(default_factory=set)

    def run(self, sizes: Sequence[Size] = SIZES) -> None:
        for size in sizes:
            for section in SECTIONS:
                rows = [(row, interface) for row in section.rows for interface in section.interfaces
                        if not self.only or any(words in f"{row.name} ({interface}, {size.name})"
                                                for words in self.only)]
                if rows:
                    print(f"{size.name}: {rows[0][0].name} and {len(rows) - 1} more",
                          file=sys.stderr, flush=True)
                    self._run_section(section, size, rows)

    def _other_for(self, section: Section) -> Contender | None:
        lacks_v2 = section.needs_v2 and self.other is not None and not self.other.has_v2
        return self.other_with_v2 if lacks_v2 else self.other

    def _run_section(self, section: Section, size: Size, rows: list[tuple[Row, str]]) -> None:
        with contextlib.ExitStack() as stack:
            def start(contender: Contender, name: str) -> Meter:
                return stack.enter_context(meter_of(
                    section, contender, Inputs(size, self.seed), self.directory / name, self.runs))

            ours = start(self.ours, "ours")
            contender = self._other_for(section)
            is_compared = any(has_row(contender, row) for row, _ in rows)
            other = start(contender, "other") if is_compared else None
            for row, interface in rows:
                self._run_row(row, interface, ours, other if has_row(contender, row) else None)
            self.used |= ours.bench.used

    def _run_row(self, row: Row, interface: str, ours: Meter, other: Meter | None) -> None:
        size = ours.bench.inputs.size
        title, cost = f"{row.name} ({interface}, {size})", None
        try:
            cost = ours.cost(row, row.way, interface)
            if other:
                reference = self.other.name, False, other.cost(row, row.way, interface)
            elif row.floor:
                reference = row.floor.name, True, ours.cost(row, row.floor.way, interface)
            else:
                return
            self.results.append(Result(row.name, interface, size, cost, *reference))
        except ERRORS as error:
            if cost and other and self.other.name != "etcd":
                self.new_rows.append(title)
            else:
                self.failures[title] = f"{'the reference: ' if cost else ''}{error}"
