"""Runs the previous release's own tests against today's programs.

Some of these tests have the programs' paths compiled in. So the release gets a second build
directory. Its programs are never built there but copied in, and the release's own meson runs the
tests, with their order, variables and timeouts.
"""

import fcntl
import functools
import json
import os
import shlex
import shutil
from collections.abc import Sequence
from pathlib import Path

from release.failures import Outcome, by_page, compare_runs, outcome_of, single_run
from release.findings import Findings
from release.pages import with_later_steps
from release.subject import Subject, run_logged
from release.trees import CTL, SERVER, WAL_DUMP, CannotRun, Tree

PROGRAMS = (SERVER, CTL, WAL_DUMP)
FOLDER = "/tests/system/"
EXAMPLES = "readme"
TIMEOUT_MULTIPLIER = 4
TESTS_PER_CPU = 3  # most tests wait for servers


def _rig_of(release: Tree) -> Tree:
    rig = Tree(release.source, release.source / "build/swapped")
    rig.run_setup('need "${build_packages[@]}" "${test_packages[@]}"; configure')
    return rig


def _tests_of(rig: Tree) -> dict[str, Path]:
    """Returns the default tests in FOLDER that start a program, each with its executable."""
    tests = json.loads((rig.built / "meson-info/intro-tests.json").read_text())
    return {test["name"]: Path(test["cmd"][0]) for test in tests
            if any(FOLDER in word.removeprefix(str(rig.source)) for word in test["cmd"])
            and any(target.endswith(("@quorate@exe", "@quoratectl@exe"))
                    for target in test["depends"])
            and not any(suite.endswith(":on-demand") for suite in test["suite"])}


def _run(rig: Tree, tree: Tree, log_name: str, *arguments: str) -> dict[str, Outcome]:
    programs = tree.programs(*PROGRAMS)
    results = rig.built / "meson-logs/testlog.json"
    at_once = min(24, TESTS_PER_CPU * len(os.sched_getaffinity(0)))
    with (rig.built / "programs.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # another run would swap the programs
        for target, program in zip(PROGRAMS, programs):
            (rig.built / target).unlink(missing_ok=True)
            shutil.copy(program, rig.built / target)
        results.unlink(missing_ok=True)
        done = run_logged(log_name, "meson", "test", "-C", rig.built, "--no-rebuild",
                          "--print-errorlogs", f"--timeout-multiplier={TIMEOUT_MULTIPLIER}",
                          *arguments,
                          MESON_TESTTHREADS=os.environ.get("MESON_TESTTHREADS", str(at_once)))
        tests = results.read_text().splitlines() if results.exists() else []
    if not tests:
        raise CannotRun(f"no test has run: {done.failure()}")
    return {test["name"].split(" / ")[-1]: outcome_of(test) for test in map(json.loads, tests)}


def _chosen(names: Sequence[str], only: Sequence[str]) -> list[str]:
    if unknown := set(only) - set(names):
        raise CannotRun(f"--only {min(unknown)}: choose among {', '.join(sorted(names))}")
    return list(only or names)


def run_tests(subject: Subject) -> Findings:
    rig = _rig_of(subject.old)
    tests = _tests_of(rig)
    names = _chosen(list(tests), subject.only)
    rig.programs(*(str(tests[name].relative_to(rig.built)) for name in names
                   if tests[name].is_relative_to(rig.built)))
    outcomes = _run(rig, subject.new, "tests", "--suite=quick", "--suite=slow", *names)
    if missing := set(names) - set(outcomes):
        raise CannotRun(f"Meson has left out {len(missing)} tests, such as {min(missing)}")
    return single_run(outcomes)


def check_examples(subject: Subject) -> Findings:
    rig = _rig_of(subject.old)

    def run_from(tree: Tree, log_name: str, pages: Sequence[str],
                 source: Path) -> dict[str, Outcome]:
        arguments = "--test-args=" + shlex.join([*pages, f"--source={source}"])
        return by_page(_run(rig, tree, log_name, EXAMPLES, arguments)[EXAMPLES], pages)

    def run_copy(tree: Tree, log_name: str, page: str, source: Path) -> Outcome:
        return run_from(tree, f"{log_name}-{Path(page).stem}", [page], source)[page]

    def run(tree: Tree, log_name: str, pages: Sequence[str]) -> dict[str, Outcome]:
        return {page: with_later_steps(rig.source, page, outcome, subject.accepted,
                                       functools.partial(run_copy, tree, log_name, page))
                for page, outcome in run_from(tree, log_name, pages, rig.source).items()}

    manual = subject.old.manual()
    chosen = _chosen(manual, subject.only)
    findings = compare_runs(
        run(subject.new, "examples", chosen), subject.accepted.keys(),
        again=lambda failed, number: run(subject.new, f"examples-again-{number}", failed),
        with_old=lambda failed, number: run(subject.old, f"examples-previous-{number}", failed))
    findings.left_out = set(manual) - set(chosen)
    return findings
