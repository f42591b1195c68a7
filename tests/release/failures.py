"""Reads the results of old tests, and tells differences from flaky tests."""

import collections
import re
from collections.abc import Callable, Mapping, Sequence, Set
from dataclasses import dataclass, field
from typing import Any

from release.findings import Findings

DETAIL_LINES = 25
REPEATS = 5
WHOLE = ""  # as a case: the failure may hide others, so no entry excuses it
# How unittest, doctest, tests/system/ctl/compare.py and the conformance test begin the report of a
# failed case.
_CASE = re.compile(r"^(?:(?:FAIL|ERROR): (?P<method>\w+) \(\w+\.(?P<python>[\w.]+)\)"
                   r"|TEST CASE: +(?P<doctest>.+)|\w+\.case:(?P<line>\d+): "
                   r"|DIFFERENT (?P<request>.+))", re.MULTILINE)
# They print this once they have run all their cases.
_SUMMARY = re.compile(r"^(?:FAILED \(|\[doctest\] Status: |\d+ command lines, "
                      r"|\d+ requests to each; .*; 0 listed ones not seen; 0 servers ended)",
                      re.MULTILINE)
_STEP = re.compile(r"^(\S+\.md):(?:(\d+):)? (?!\d+ steps)", re.MULTILINE)


@dataclass
class Outcome:
    """The details of each failed case."""

    failures: dict[str, str] = field(default_factory=dict)
    skip_reason: str = ""
    output: str = ""


# Takes the tests, and the number of the repeat.
Rerun = Callable[[Sequence[str], int], Mapping[str, Outcome]]


def _reports(start: re.Pattern[str], output: str) -> list[tuple[re.Match[str], str]]:
    starts = list(start.finditer(output))
    ends = [match.start() for match in starts[1:]] + [len(output)]
    return [(match, output[match.end():end].strip()) for match, end in zip(starts, ends)]


def _shortened(text: str) -> str:
    return "\n".join(line[:300] for line in text.splitlines()[-DETAIL_LINES:])


def _case_of(start: re.Match[str]) -> str:
    if start["line"]:
        return f"line {start['line']}"
    is_fixture = start["method"] and not start["method"].startswith("test")  # as setUpClass
    return WHOLE if is_fixture else start["python"] or start["doctest"] or start["request"]


def outcome_of(test: Mapping[str, Any]) -> Outcome:
    """Takes a line of meson's testlog.json."""
    output = test.get("stdout", "") + test.get("stderr", "")
    if test["result"] == "OK":
        return Outcome()
    if test["result"] == "SKIP":
        return Outcome(skip_reason=output.strip().rpartition("\n")[2] or "it gives no reason")
    # doctest also names the cases that only print a message.
    failures = {_case_of(match): _shortened(report) for match, report in _reports(_CASE, output)
                if not match["doctest"] or "ERROR" in report}
    has_run_all = test["result"] == "FAIL" and _SUMMARY.search(output) and "CRASHED" not in output
    if not failures or not has_run_all:
        failures[WHOLE] = f"{test['result']}\n{_shortened(output)}"
    return Outcome(failures, output=output)


def by_page(whole: Outcome, pages: Sequence[str]) -> dict[str, Outcome]:
    """Splits the outcome of the manual's test. A page's case is the line of its failed step."""
    outcomes = {page: Outcome(skip_reason=whole.skip_reason) for page in pages}
    reports = _reports(_STEP, whole.output)
    for match, report in reports:
        if match[1] in outcomes:
            step = re.split(r"^\S+\.log ends:", report, flags=re.MULTILINE)[0]
            case = f"line {match[2]}" if match[2] else WHOLE
            outcomes[match[1]].failures[case] = _shortened(step)
    for page in pages if not reports else ():  # the test itself may have failed
        outcomes[page].failures = dict(whole.failures)
    return outcomes


def _named(outcomes: Mapping[str, Outcome]) -> dict[str, tuple[str, str]]:
    """Returns the test and the details of each failure, by the failure's name."""
    return {f"{test} {case}".strip(): (test, details) for test, outcome in outcomes.items()
            for case, details in outcome.failures.items()}


def _repeated(rerun: Rerun, tests: Sequence[str]) -> dict[str, list[str]]:
    """Returns the details of each time that a case has failed."""
    failures: dict[str, list[str]] = collections.defaultdict(list)
    for number in range(1, REPEATS + 1) if tests else ():
        for name, (_, details) in _named(rerun(tests, number)).items():
            failures[name].append(details)
    return failures


def single_run(outcomes: Mapping[str, Outcome]) -> Findings:
    """Takes each failed case for a difference."""
    failed = {name: details for name, (_, details) in _named(outcomes).items()}
    skipped = {test: each.skip_reason for test, each in outcomes.items() if each.skip_reason}
    return Findings(f"{len(outcomes)} run", failed, skipped=skipped, wholes=outcomes.keys())


def compare_runs(first: Mapping[str, Outcome], accepted: Set[str], again: Rerun,
                 with_old: Rerun) -> Findings:
    """Repeats each failed test with both releases. A case differs if only today's programs fail it
    again, or if they always fail it and the old ones do not."""
    failed = _named(first)
    findings = single_run(first)
    accepted = accepted - findings.wholes
    findings.differences = {name: failed.pop(name)[1] for name in sorted(accepted & failed.keys())}
    tests = sorted({test for test, _ in failed.values()})
    new, old = _repeated(again, tests), _repeated(with_old, tests)
    for name in sorted((failed.keys() | new.keys()) - accepted):
        today, before = len(new[name]), len(old[name])
        counts = (f"failed {today} of {REPEATS} repeats with today's programs, "
                  f"and {before} with the previous ones")
        differs = today > before and (before == 0 or today == REPEATS)
        details = new[name][-1] if today else failed[name][1]
        (findings.differences if differs else findings.flaky)[name] = f"{counts}\n{details}"
    return findings
