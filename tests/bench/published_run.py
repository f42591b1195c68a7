"""The one run that gives all published figures: its parts, and how some of them are repeated.

A part is a scenario, or the survey of all features. It gives all of its figures or none."""

import dataclasses
import shlex
import sys
from collections.abc import Collection
from pathlib import Path

import cluster_rows
import command_rows
import cost_rows
import figures_pages
import job_rows
import overload_rows
import pod_rows
import server_rows
import zone_rows
from results import Results

# In the order of the page's rows. Some of these modules also have scenarios that are not published.
SCENARIOS = [scenario for module in (cluster_rows, overload_rows, server_rows, pod_rows,
                                     command_rows, cost_rows, zone_rows, job_rows)
             for scenario in module.SCENARIOS]
FEATURES = "the worst features"
TITLES = [*(scenario.title for scenario in SCENARIOS if scenario.is_published), FEATURES]


def subject_of(run: Results) -> str:
    programs = (f"{version} (SHA-256 {digest:.8})"
                for version, digest in zip(run.versions, run.programs))
    return f"{' and '.join(programs)} on {run.hardware}"


def reopened(file: Path, now: Results, titles: Collection[str]) -> Results:
    """The saved run without the parts that `now` is going to repeat."""
    if not file.exists():
        sys.exit(f"--write with --only repeats parts of a run, but there is no {file}: "
                 "leave out --only")
    run = Results.read(file)
    if not run.has_same_subject(now):
        sys.exit("all figures must come from the same programs and machine: leave out --only\n"
                 f"  the saved run: {subject_of(run)}\n  now: {subject_of(now)}")
    first_day = run.date.split()[0]
    return dataclasses.replace(
        run, date=first_day if first_day == now.date else f"{first_day} to {now.date}",
        rows=[row for row in run.rows if row.scenario not in titles],
        features=[] if FEATURES in titles else run.features)


def missing_in(run: Results) -> list[str]:
    measured = {row.scenario for row in run.rows} | ({FEATURES} if run.features else set())
    return [title for title in TITLES if title not in measured]


def publish(run: Results) -> None:
    """Writes all tables, or none."""
    if missing := missing_in(run):
        options = shlex.join(word for title in missing for word in ("--only", title))
        sys.exit("the pages stay as they are, because the run lacks some parts. To measure those, "
                 f"repeat its command with --write {options}")
    rows = sorted(run.rows, key=lambda row: TITLES.index(row.scenario))
    figures_pages.write(dataclasses.replace(run, rows=rows))
    print("updated the figures in README.md and docs/", file=sys.stderr)
