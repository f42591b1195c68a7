"""The parts that load both releases: the upgrade in the soak test, and the counts."""

import json
import re
from collections.abc import Mapping, Sequence
from typing import Any

from release.findings import Findings, skipped
from release.subject import LOGS, SKIP_STATUS, Subject, run_logged
from release.trees import CTL, ROOT, SERVER, CannotRun

SEED = "1"
ROUNDS = ("upgrade", "full_rollback")
COUNT_GROWTH_MAX = 1.5  # ticks and pipelined calls make the counts vary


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
