#!/usr/bin/env python3
"""Summarises a test run: the slowest tests, then the output of the failed tests, then the counts.

    test_summary.py testlog-all.json [--reports FOLDER] [--left-out COUNT] [--allowed-skips FILE]

FOLDER has the reports of sanitizers. Each counts as a failed test.
With FILE, so does each test that skips something for a reason that FILE does not list.
The last line counts as skipped both whole tests and the single cases that other tests skipped.
"""

import argparse
import json
import re
import sys
from collections import Counter
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

PASSED = ("OK", "EXPECTEDFAIL")
NO_REASON = "the test gives no reason"
SLOWEST = 10
LINES_MAX = 100  # of each failed test
LEFT_OUT = """
Left out: {} slower tests of faults, migration, buckets, the console, the chart and the manual.
  scripts/test --all                runs them too
  scripts/test --suite on-demand    power cuts, Kubernetes and more; see docs/testing.md
  scripts/release-check             compares with the last release"""


def short_name(test: dict[str, Any]) -> str:
    return str(test["name"]).split(" / ")[-1]


def output_of(test: dict[str, Any]) -> str:
    return str(test.get("stdout", "") + test.get("stderr", ""))


def skips_of(test: dict[str, Any]) -> list[str]:
    """Returns the reason of each skip. A test prints "skipped: reason" for itself or for a case."""
    output = output_of(test)
    reasons = re.findall(r"(?:^\.*|MESSAGE: )(?:skipped|SKIPPED): (.*)", output, re.MULTILINE)
    if test["result"] == "SKIP":
        return reasons[-1:] or [NO_REASON]
    count = sum(map(int, re.findall(r"^OK \(skipped=(\d+)", output, re.MULTILINE)))
    return reasons + [NO_REASON] * (count - len(reasons))


def fail_unlisted_skips(tests: list[dict[str, Any]], allowed: Path) -> None:
    lines = allowed.read_text(encoding="utf-8").splitlines()
    patterns = [line for line in lines if line and not line.startswith("#")]
    for test in tests:
        skips = dict.fromkeys(f"{short_name(test)}: {reason}" for reason in skips_of(test))
        unlisted = [skip for skip in skips if not any(fnmatchcase(skip, p) for p in patterns)]
        if unlisted and test["result"] in (*PASSED, "SKIP"):
            test.update(result="UNEXPECTED SKIP", stderr="", stdout="\n".join(
                [*unlisted, f"Provide what is missing, or list the skip in {allowed}."]))


def print_slowest(tests: list[dict[str, Any]]) -> None:
    print(f"The {SLOWEST} slowest:")
    for test in sorted(tests, key=lambda test: -float(test["duration"]))[:SLOWEST]:
        print(f"{test['duration']:5.0f} s  {short_name(test)}")


def print_failure(test: dict[str, Any]) -> None:
    print(f"\n{test['result']}: {short_name(test)}, status {test['returncode']}")
    lines = output_of(test).splitlines()
    if len(lines) > LINES_MAX:
        print(f"    ... {len(lines) - LINES_MAX} lines more, in testlog-all.txt")
    for line in lines[-LINES_MAX:]:
        print(f"    {line[:1000]}")


def sanitizer_reports(folder: Path) -> list[dict[str, Any]]:
    """Returns each sanitizer report in the form of a failed test."""
    texts = {path.name: path.read_text(errors="replace") for path in sorted(folder.iterdir())}
    return [{"name": name, "result": "SANITIZER", "returncode": 1,
             "stdout": "\n".join(text.splitlines()[:LINES_MAX])}
            for name, text in texts.items() if "SUMMARY: " in text or "runtime error: " in text]


def main() -> int:
    parser = argparse.ArgumentParser()
    parser.add_argument("log")
    parser.add_argument("--reports", type=Path)
    parser.add_argument("--left-out", type=int, default=0)
    parser.add_argument("--allowed-skips", type=Path)
    args = parser.parse_args()
    with open(args.log, encoding="utf-8") as log:
        tests = [json.loads(line) for line in log]
    if len(tests) > SLOWEST:
        print_slowest(tests)
    if args.allowed_skips:
        fail_unlisted_skips(tests, args.allowed_skips)
    passed = [test for test in tests if test["result"] in PASSED]
    skipped = [test for test in tests if test["result"] == "SKIP"]
    failed = [test for test in tests if test not in passed and test not in skipped]
    if args.reports:
        failed += sanitizer_reports(args.reports)
    for test in failed:
        print_failure(test)
    skips = Counter(f"{short_name(test)}: {reason}"
                    for test in skipped + passed for reason in skips_of(test))
    if skips:
        print("\nSkipped:")
    for skip, count in sorted(skips.items()):
        print(f"  {skip}" + (f" ({count} times)" if count > 1 else ""))
    if args.left_out:
        print(LEFT_OUT.format(args.left_out))
    counts = f"{len(passed)} passed, {len(failed)} failed"
    print(counts + (f", {skips.total()} skipped" if skips else ""))
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
