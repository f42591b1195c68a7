"""The parts that load both releases: the soak test, the benchmarks and the overload test."""

import json
import re
import sys
from collections.abc import Mapping, Sequence
from typing import Any

from release.findings import Findings, skipped
from release.subject import LOGS, SKIP_STATUS, Subject, run_logged
from release.trees import CTL, ROOT, SERVER, CannotRun

SEED = "1"
ROUNDS = ("upgrade", "full_rollback")
SLOWER_FACTOR = 1.2  # smaller gaps occur between two runs of one program
COUNT_GROWTH_MAX = 1.5  # ticks and pipelined calls make the counts vary
OVERLOAD_TEST = "tests/stress/overload/run.py"


def check_upgrade(subject: Subject) -> Findings:
    """With --old, even the shortest soak has these two rounds."""
    done = run_logged("upgrade", ROOT / "scripts/soak", "--minutes", "0.1", "--seed", SEED,
                      "--server", subject.new.program(SERVER), "--ctl", subject.new.program(CTL),
                      "--old", subject.old.program(SERVER))
    if done.status == SKIP_STATUS:
        return skipped(done.last_line().removeprefix("skipped: "))
    rounds = [line for line in done.lines if re.match(r"round \d+: ", line)]
    print(*rounds, sep="\n")
    if done.status != 0 or tuple(re.split("[:;] ", line)[1] for line in rounds) != ROUNDS:
        raise CannotRun(f"the soak test has not passed {' and '.join(ROUNDS)}: {done.failure()}")
    return Findings("upgraded, rolled back, and upgraded again")


def compare_rows(report: Sequence[str]) -> Findings:
    """Reads the benchmark's tables. "No clear difference" means overlapping ranges."""
    findings, section, count = Findings(), "", 0
    for line in report:
        cells = [cell.strip() for cell in line.split("|")[1:-1]]
        if len(cells) < 5 or cells[1] == "---":
            continue
        if cells[1] == "unit":
            section = cells[0]
            continue
        count += 1
        name = f"{section}: {cells[0]}"
        worse = re.match(r"([\d.]+)× worse", cells[4])
        if worse and float(worse[1]) >= SLOWER_FACTOR:
            findings.differences[name] = cells[4]
        elif "×" not in cells[4]:
            findings.skipped[name] = "the benchmark gives no ratio"
    if not count:
        raise CannotRun("the benchmark has printed no row")
    findings.summary = f"{count} rows"
    return findings


def check_bench(subject: Subject) -> Findings:
    done = run_logged("bench", ROOT / "scripts/bench", "--baseline", subject.old.program(SERVER),
                      "--quorate", subject.new.program(SERVER),
                      "--quoratectl", subject.new.program(CTL))
    if done.status != 0:
        raise CannotRun(f"the benchmark has failed: {done.failure()}")
    print(*(line for line in done.lines if not re.match(r" *\d+ s  (?!done)", line)), sep="\n")
    return compare_rows(done.lines)


def compare_breadth(rows: Sequence[Mapping[str, Any]]) -> Findings:
    return Findings(f"{len(rows)} rows", {
        f"{row['title']}: {name}": f"{row['cost'][name]:g} instead of "
                                   f"{row['reference_cost'][name]:g}"
        for row in rows for name, ratio in row["ratios"].items() if ratio >= COUNT_GROWTH_MAX})


def check_counts(subject: Subject) -> Findings:
    results = LOGS / "counts.json"
    done = run_logged("counts", ROOT / "scripts/bench", "--breadth", "--runs", "0", "--seed", SEED,
                      "--json", results, "--baseline", subject.old.program(SERVER),
                      "--quorate", subject.new.program(SERVER),
                      "--quoratectl", subject.new.program(CTL))
    if done.status != 0:
        raise CannotRun(f"the benchmark has failed: {done.failure()}")
    return compare_breadth(json.loads(results.read_text(encoding="utf-8")))


def check_overload(subject: Subject) -> Findings:
    """The previous release is only shown. It may fail."""
    if not (ROOT / OVERLOAD_TEST).exists():
        return skipped(f"there is no {OVERLOAD_TEST}")
    before, today = (
        run_logged(name, sys.executable, "-B", ROOT / OVERLOAD_TEST, "--seed", SEED, "--server",
                   tree.program(SERVER), "--ctl", tree.program(CTL),
                   PYTHONPATH=str(ROOT / "tests"))
        for name, tree in (("overload-previous", subject.old), ("overload", subject.new)))
    for name, done in (("previous", before), ("today", today)):
        print(f"{name:8}  status {done.status}  {done.last_line()}")
    if today.status == SKIP_STATUS:
        return skipped(today.last_line().removeprefix("skipped: "))
    if today.status != 0:
        raise CannotRun(f"the overload test has failed: {today.failure()}")
    return Findings(today.last_line())
