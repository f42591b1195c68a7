"""Copies files into the machine and out of it. Checks cost far less CPU time outside."""

import shutil
import subprocess
from pathlib import Path

from support.vm.machine import SLOW_SECONDS, Machine
from support.vm.process import SHELL_PORT
from support.waiting import expect


def copy_in(machine: Machine, source: Path, folder: str) -> None:
    """Copies the content of the directory `source`, and syncs it."""
    archive = subprocess.check_output(["tar", "-c", "-C", source, "."])
    with machine.connect(SHELL_PORT, SLOW_SECONDS) as shell, shell.makefile("rb") as said:
        shell.sendall(f"mkdir -p {folder}; echo go; head -c {len(archive)} | tar -x -C {folder} && "
                      "sync && echo done; exit\n".encode())
        said.readline()  # the shell would read the archive ahead, as commands
        shell.sendall(archive)
        expect(f"the copy to {folder}", said.readline(), b"done\n")


def copy_out(machine: Machine, folder: str, target: Path) -> Path:
    """Replaces the directory `target` with a copy of `folder`, and returns it."""
    archive = machine.run(f"tar -c -C {folder} .")
    shutil.rmtree(target, ignore_errors=True)
    target.mkdir()
    subprocess.run(["tar", "-x", "-m", "-C", target], input=archive, check=True)
    return target


def exists(machine: Machine, path: str) -> bool:
    return machine.run(f"if [ -e {path} ]; then echo yes; fi") == b"yes\n"
