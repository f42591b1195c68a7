"""A tree of sources with its build: today's, or that of a release from git."""

import os
import re
import subprocess
import tempfile
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
SERVER, CTL, WAL_DUMP = "server/quorate", "ctl/quoratectl", "server/wal/quorate-wal-dump"
DEVELOPER_PAGES = ("architecture.md", "CONTRIBUTING.md", "developing.md", "testing.md")


class CannotRun(Exception):
    """A step that a comparison needs has failed."""


@dataclass
class Tree:
    source: Path
    built: Path
    is_changing: bool = False  # the sources may be newer than the programs

    def run_setup(self, commands: str, *arguments: str) -> None:
        """Runs shell commands with the functions of this tree's own scripts/setup.sh."""
        script = f'. "$0"; built=$1; shift; {commands}'
        done = subprocess.run(
            ["bash", "-euo", "pipefail", "-c", script, self.source / "scripts/setup.sh",
             self.built, *arguments], check=False)
        if done.returncode != 0:
            raise CannotRun(f"the build in {self.built} has failed; its output is above")

    def programs(self, *targets: str) -> list[Path]:
        """Builds the targets if necessary, and returns their paths."""
        paths = [self.built / target for target in targets]
        if self.is_changing or not all(path.exists() for path in paths):
            self.run_setup('need "${build_packages[@]}"; build "$@"', *targets)
        return paths

    def program(self, target: str) -> str:
        return str(self.programs(target)[0])

    def manual(self) -> list[str]:
        """The pages for users, as paths from the top."""
        pages = sorted((self.source / "docs").glob("*.md"))  # reference/ only repeats the help
        return ["README.md", *(str(page.relative_to(self.source)) for page in pages
                               if page.name not in DEVELOPER_PAGES)]


def release_tree(commit: str) -> Tree:
    """Unpacks the commit in build/releases, unless it is there."""
    if not re.fullmatch(r"[0-9a-f]{7,40}", commit):  # a branch would move, but its cache would not
        raise CannotRun(f"{commit} is not a commit's hash; `git rev-parse --short {commit}` "
                        "prints one")
    source = (ROOT / "build/releases" / commit).resolve()
    if not source.exists():
        archive = subprocess.run(["git", "archive", commit], cwd=ROOT, capture_output=True,
                                 check=False)
        if archive.returncode != 0:
            raise CannotRun(f"git cannot read the commit {commit}; a shallow clone needs `git "
                            f"fetch --unshallow`: {archive.stderr.decode().strip()}")
        source.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=source.parent) as scratch:
            unpacked = Path(scratch, commit)
            unpacked.mkdir()
            subprocess.run(["tar", "-x", "-C", unpacked], input=archive.stdout, check=True)
            os.rename(unpacked, source)
    return Tree(source, source / "build/release")
