#!/usr/bin/python3 -B
"""Runs one test file for scripts/test, with the command lines that meson.build gives it.

    test_file.py select BUILD FILE              prints the arguments of `meson test` for its tests
    test_file.py run BUILD FILE [ARGUMENT...]   runs it, with these arguments added
"""

import os
import re
import shlex
import subprocess
import sys
from pathlib import Path
from typing import Any

from test_plan import introspect

TESTS = Path(__file__).resolve().parents[1] / "tests"
SKIP_STATUS = 77


def tests_of(build: Path, file: Path) -> tuple[list[str], list[Any]]:
    """Returns Meson's options for the file's tests, and the tests. The on-demand variants of a
    usual test are left out."""
    tests, benchmarks = ([test for test in introspect(build, kind)
                          if any((build / word).resolve() == file for word in test["cmd"])]
                         for kind in ("tests", "benchmarks"))
    if usual := [test for test in tests if "quorate:on-demand" not in test["suite"]]:
        return [], usual
    return (["--suite", "on-demand"], tests) if tests else (["--benchmark"], benchmarks)


def commands_of(file: Path, tests: list[Any]) -> list[tuple[str, ...]]:
    """Meson runs some files in parts, by class. Here the caller chooses the classes."""
    classes = re.findall(r"^class (\w+)", file.read_text(errors="replace"), re.MULTILINE)
    return list(dict.fromkeys(tuple(word for word in test["cmd"] if word not in classes)
                              for test in tests))


def main() -> int:
    build, file = (Path(word).resolve() for word in sys.argv[2:4])
    options, tests = tests_of(build, file)
    if not tests:
        print(f"No meson.build runs {sys.argv[3]}. A test in C++ runs by its name; "
              "`scripts/test --list` has the names.", file=sys.stderr)
        return 2
    if sys.argv[1] == "select":
        print(*options, *(test["name"] for test in tests))
        return 0
    statuses = set()
    for command in commands_of(file, tests):
        words = [*command, *sys.argv[4:]]
        print(shlex.join(words), flush=True)
        statuses.add(subprocess.call(
            words, cwd=build, env={**os.environ, "PYTHONPATH": str(TESTS), **tests[0]["env"]}))
    return 0 if statuses <= {0, SKIP_STATUS} else 1


if __name__ == "__main__":
    sys.exit(main())
