"""Checks that what follows the previous release's manual keeps working. Each difference is a bug,
unless tests/release/previous.py gives its reason. The part `tests` only reports, and runs only if
it is named."""

import argparse
import signal
import sys
import time
import traceback
from collections.abc import Callable
from pathlib import Path

from release import (fields, flags, instructions, metrics, old_tests, previous, routes, texts,
                     under_load)
from release.findings import Findings, Judgement, judge, report
from release.subject import Subject
from release.trees import CTL, ROOT, SERVER, CannotRun, Tree, release_tree

# The quick parts come first.
PARTS: dict[str, tuple[Callable[[Subject], Findings], str]] = {
    "texts": (texts.check, "the texts that the previous manual quotes"),
    "flags": (flags.check, "the commands and flags in all help pages"),
    "routes": (routes.check, "the HTTP routes of the client port and the peer port"),
    "metrics": (metrics.check, "the names, types and labels of the metrics"),
    "fields": (fields.check, "the fields of JSON output and of protobuf messages"),
    "callgrind": (instructions.check, "the instructions that each chief request takes"),
    "counts": (under_load.check_counts, "the bytes, syncs and round trips of each feature"),
    "examples": (old_tests.check_examples, "the previous manual's examples"),
    "upgrade": (under_load.check_upgrade, "a rolling upgrade and a rollback, in the soak test"),
    "tests": (old_tests.run_tests, "a report on the previous release's own system tests"),
}
REPORT = "tests"
CHECKS = [name for name in PARTS if name != REPORT]


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="scripts/release-check", description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="parts:\n" + "\n".join(f"  {name:10}{text}" for name, (_, text) in PARTS.items()))
    add = parser.add_argument
    add("parts", nargs="*", metavar="PART", help=f"default: all but {REPORT}")
    add("--previous", default=previous.COMMIT, metavar="COMMIT", help="default: %(default)s")
    add("--only", nargs="+", default=[], metavar="NAME",
        help="some tests of the part tests, or some pages of the part examples")
    add("--build", type=Path, metavar="DIR",
        help="a build directory with the programs to check; default: builds build/release")
    options = parser.parse_args()
    if unknown := set(options.parts) - PARTS.keys():
        parser.error(f"there is no part {min(unknown)}; choose among {', '.join(PARTS)}")
    if options.only and options.parts not in (["tests"], ["examples"]):
        parser.error("--only needs exactly one part: tests or examples")
    for target in (SERVER, CTL) if options.build else ():
        if not (options.build / target).exists():
            parser.error(f"--build: there is no {options.build / target}")
    return options


def run_part(name: str, subject: Subject) -> Judgement:
    """One part's failure does not stop the others."""
    try:
        findings = PARTS[name][0](subject)
        return report(findings) if name == REPORT else judge(findings, subject.accepted)
    except CannotRun as error:
        return Judgement("failed", str(error).partition(":")[0], [str(error)])
    except Exception as error:
        return Judgement("failed", type(error).__name__, [traceback.format_exc()])


def main() -> int:
    options = parse_arguments()
    if unknown := {part for part, _ in previous.ACCEPTED} - set(CHECKS):
        raise CannotRun(f"tests/release/previous.py names {min(unknown)}, which is not a check")
    old = release_tree(options.previous)
    new = Tree(ROOT, (options.build or ROOT / "build/release").resolve(), not options.build)
    is_usual = options.previous[:7] == previous.COMMIT[:7]
    rows, counts = [], {"passed": 0, "failed": 0, "skipped": 0, "report": 0}
    for name in (name for name in PARTS if name in (options.parts or CHECKS)):
        print(f"== {name}: {PARTS[name][1]}", flush=True)
        accepted = {what: reason for (part, what), reason in previous.ACCEPTED.items()
                    if part == name and is_usual}
        begun = time.monotonic()
        judgement = run_part(name, Subject(old, new, accepted, options.only))
        print(*judgement.lines, "", sep="\n", flush=True)
        rows.append(f"{judgement.result:8}{time.monotonic() - begun:5.0f} s  {name:10}"
                    f"{judgement.summary}")
        counts[judgement.result] += 1
        counts["skipped"] += judgement.skip_count
    print(f"Compared with {options.previous}:", *rows, sep="\n")
    print(", ".join(f"{count} {result}" for result, count in counts.items()
                    if count or result in ("passed", "failed")))
    return 1 if counts["failed"] else 0


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that the servers end too
    try:
        sys.exit(main())
    except CannotRun as failure:
        sys.exit(f"scripts/release-check: {failure}")
    except KeyboardInterrupt:
        sys.exit("scripts/release-check: interrupted")
