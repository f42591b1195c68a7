"""What every part gets: the two trees, and a way to run long commands."""

import os
import subprocess
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from release.trees import ROOT, Tree

LOGS = ROOT / "build/release-check"
SKIP_STATUS = 77


@dataclass
class Subject:
    old: Tree
    new: Tree
    accepted: Mapping[str, str]  # the entries of previous.py for this part
    only: Sequence[str] = ()  # the tests or pages that the user has chosen


@dataclass
class Logged:
    status: int
    lines: list[str]
    path: Path

    def last_line(self) -> str:
        return self.lines[-1] if self.lines else "no output"

    def failure(self) -> str:
        return "\n".join([f"status {self.status}; {self.path} ends:", *self.lines[-30:]])


def run_logged(name: str, *command: str | Path, **variables: str) -> Logged:
    """The command does not inherit PYTHONPATH, or an old test might import today's modules."""
    LOGS.mkdir(parents=True, exist_ok=True)
    path = LOGS / f"{name}.log"
    environment = {key: value for key, value in os.environ.items() if key != "PYTHONPATH"}
    print(f"running; the output goes to {path}", flush=True)
    with path.open("wb") as log:
        done = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                              env=environment | variables, check=False)
    return Logged(done.returncode, path.read_text(errors="replace").splitlines(), path)
