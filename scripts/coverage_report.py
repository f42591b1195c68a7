#!/usr/bin/python3
"""Prints the line coverage of each folder, and writes gcovr's reports to BUILD/report.

To measure another folder, add `coverage_args` to `cpp_args` in its meson.build. A line counts if
any part of it ran, so the report hides an untested `if (failed) return error;`. Most uncovered
lines handle races, or errors of system calls and libraries.

usage: scripts/coverage_report.py BUILD
"""

import json
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent


def row(name: str, files: list[dict[str, int]]) -> str:
    lines = sum(file["line_total"] for file in files)
    covered = sum(file["line_covered"] for file in files)
    return f"{name:<18}{lines:>7}{lines - covered:>9}{1000 * covered // max(lines, 1) / 10:>9}%"


def main(built: Path) -> None:
    # An object file is in FOLDER/TARGET.p. Headers of other folders would have only partial counts.
    folders = sorted({f"{notes.parents[1].relative_to(built)}/" for notes in built.rglob("*.gcno")})
    if not any(built.rglob("*.gcda")):
        print("no coverage report: no code of the measured folders has run")
        return
    report = built / "report"
    report.mkdir(exist_ok=True)
    print("writing the coverage report", file=sys.stderr)
    subprocess.run(
        ["gcovr", f"--root={ROOT}", f"--object-directory={built}", str(built),
         *(f"--filter={folder}" for folder in folders), "--exclude-throw-branches",
         f"--html-details={report}/index.html", f"--txt={report}/missing.txt",
         f"--json-summary={report}/summary.json",
         "--gcov-ignore-parse-errors"],  # a kill inside a function can leave a negative count
        cwd=ROOT, check=True)
    files = json.loads((report / "summary.json").read_text())["files"]
    print(f"{'folder':<18}{'lines':>7}{'missing':>9}{'covered':>10}")
    for folder in folders:
        print(row(folder, [file for file in files if file["filename"].startswith(folder)]))
    print(row("total", files))
    print(f"The lines are in {report}/missing.txt and index.html.")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(Path(sys.argv[1]).resolve())
