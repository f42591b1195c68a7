#!/usr/bin/env python3
"""Lists the unit tests of a build: the test programs that start no server.

    unit_tests.py BUILD [TEST...]

Prints a line for each test, or for each named test: its name, and its program as a ninja target.
"""

import json
import sys
from pathlib import Path


def main() -> int:
    build, named = Path(sys.argv[1]).resolve(), sys.argv[2:]
    programs = {}
    for test in json.loads((build / "meson-info/intro-tests.json").read_text()):
        # In a cross build, the emulator may come before the program.
        program = next((Path(word) for word in test["cmd"][:2] if word.endswith("_test")), None)
        if program and program.parent.name != "process" and "etcd" not in test["name"]:
            programs[test["name"]] = program.relative_to(build)
    for name in named or programs:
        if name not in programs:
            sys.exit(f"{name} is not a unit test. These are: {', '.join(programs)}")
        print(name, programs[name])
    return 0


if __name__ == "__main__":
    sys.exit(main())
