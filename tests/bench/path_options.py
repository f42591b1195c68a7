"""The paths that scripts/bench passes to each benchmark."""

import argparse
import shutil
from pathlib import Path


def program(path: str) -> str:
    if not shutil.which(path):
        raise argparse.ArgumentTypeError(f"{path} is not an executable file")
    return path


def directory(path: str) -> Path:
    if Path(path).is_file():
        raise argparse.ArgumentTypeError(f"{path} is not a directory")
    return Path(path)


def add_paths(parser: argparse.ArgumentParser, directory_help: str) -> None:
    group = parser.add_argument_group("set by scripts/bench, unless you give them")
    for name in ("quorate", "quoratectl", "load"):
        group.add_argument(f"--{name}", metavar="PATH", type=program, required=True)
    group.add_argument("--dir", type=directory, required=True, help=directory_help)
