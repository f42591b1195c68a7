"""Reads the results of old tests, and tells differences from flaky tests."""

import re
from collections.abc import Callable, Mapping, Sequence, Set
from dataclasses import dataclass, field
from typing import Any

from release.findings import Findings

DETAIL_LINES = 25
# How unittest and doctest begin the report of a failed case.
_CASE = re.compile(r"^(?:(?:FAIL|ERROR): \w+ \(\w+\.([\w.]+)\)|TEST CASE: +(.+))", re.MULTILINE)
_STEP = re.compile(r"^(\S+\.md):(?:(\d+):)? (?!\d+ steps)", re.MULTILINE)


@dataclass
class Outcome:
    """The details of each failed case. The case "" is the test as a whole."""

    failures: dict[str, str] = field(default_factory=dict)
    skip_reason: str = ""
    output: str = ""


Rerun = Callable[[Sequence[str]], Mapping[str, Outcome]]


def _reports(start: re.Pattern[str], output: str) -> list[tuple[re.Match[str], str]]:
    starts = list(start.finditer(output))
    ends = [match.start() for match in starts[1:]] + [len(output)]
    return [(match, output[match.end():end].strip()) for match, end in zip(starts, ends)]


def _shortened(text: str) -> str:
    return "\n".join(line[:300] for line in text.splitlines()[-DETAIL_LINES:])


def outcome_of(test: Mapping[str, Any]) -> Outcome:
    """Takes a line of meson's testlog.json."""
    output = test.get("stdout", "") + test.get("stderr", "")
    if test["result"] == "OK":
        return Outcome()
    if test["result"] == "SKIP":
        return Outcome(skip_reason=output.strip().rpartition("\n")[2] or "it gives no reason")
    # doctest also names the cases that only print a message.
    failures = {match[1] or match[2]: _shortened(report)
                for match, report in _reports(_CASE, output) if match[1] or "ERROR" in report}
    if not failures or test["result"] != "FAIL":
        failures[""] = f"{test['result']}\n{_shortened(output)}"
    return Outcome(failures, output=output)


def by_page(whole: Outcome, pages: Sequence[str]) -> dict[str, Outcome]:
    """Splits the outcome of the manual's test. A page's case is the line of its failed step."""
    outcomes = {page: Outcome(skip_reason=whole.skip_reason) for page in pages}
    reports = _reports(_STEP, whole.output)
    for match, report in reports:
        if match[1] in outcomes:
            step = re.split(r"^\S+\.log ends:", report, flags=re.MULTILINE)[0]
            outcomes[match[1]].failures[f"line {match[2]}" if match[2] else ""] = _shortened(step)
    for page in pages if not reports else ():  # the test itself may have failed
        outcomes[page].failures = whole.failures
    return outcomes


def _named(outcomes: Mapping[str, Outcome]) -> dict[str, tuple[str, str]]:
    """Returns the test and the details of each failure, by the failure's name."""
    return {f"{test} {case}".strip(): (test, details) for test, outcome in outcomes.items()
            for case, details in outcome.failures.items()}


def _repeated(rerun: Rerun, failures: Mapping[str, tuple[str, str]]) -> dict[str, tuple[str, str]]:
    tests = sorted({test for test, _ in failures.values()})
    return _named(rerun(tests)) if tests else {}


def compare_runs(first: Mapping[str, Outcome], accepted: Set[str], again: Rerun,
                 with_old: Rerun) -> Findings:
    """A test differs if it fails twice with today's programs, in cases that pass with the old."""
    failed = _named(first)
    findings = Findings(f"{len(first)} run")
    findings.skipped = {test: each.skip_reason for test, each in first.items() if each.skip_reason}
    findings.differences = {name: failed.pop(name)[1] for name in sorted(accepted & failed.keys())}
    twice = {name: each for name, each in _repeated(again, failed).items() if name not in accepted}
    also_old = _repeated(with_old, twice)
    for name in sorted(failed.keys() - twice.keys()):
        findings.skipped[name] = "flaky: it failed once with today's programs, but not again"
    for name, (_, details) in twice.items():
        if name in also_old:
            findings.skipped[name] = "it fails with the previous programs too"
        else:
            findings.differences[name] = details
    return findings
