"""The frame of a run: what it needs, its directory, and the booted machine."""

import argparse
import contextlib
import shutil
import signal
import sys
import tempfile
from collections.abc import Collection, Iterator
from pathlib import Path
from typing import NoReturn

from rig import Programs, Rig
from scenarios.scenario import Scenario
from support.etcd import ETCD
from support.seed import print_replay
from support.vm.image import require_tools
from support.vm.network import enter_network


def enter() -> None:
    """Skips the test if it cannot run here. Call it first: it starts the program again."""
    require_tools("mkfs.xfs", "cc", "tar")
    enter_network()


def can_run(kind: type[Scenario]) -> bool:
    if kind.needs_etcd and not ETCD:
        print(f"SKIPPED: {kind.name} needs etcd in QUORATE_PEERS")
        return False
    return True


def refuse(problem: str) -> NoReturn:
    """Ends the program as argparse does after a wrong argument."""
    print(f"{Path(sys.argv[0]).name}: error: {problem}", file=sys.stderr)
    sys.exit(2)


def chosen(option: str, text: str, known: Collection[str]) -> list[str]:
    """Returns the names in a list with commas."""
    names = text.split(",")
    for name in names:
        if name not in known:
            refuse(f"{option}: '{name}' is not one of {', '.join(known)}")
    return names


@contextlib.contextmanager
def booted_rig(options: argparse.Namespace) -> Iterator[tuple[Rig, Path]]:
    """Yields the rig and a directory, which stays if the block fails."""
    for path in (options.server, options.ctl):
        if not shutil.which(path):
            refuse(f"{path} is not an executable file")
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that qemu is killed
    directory = Path(tempfile.mkdtemp(prefix="quorate-power-"))
    try:
        yield Rig(Programs(options.server, options.ctl), directory), directory
    except BaseException as error:
        print(f"kept {directory}; the disk images there are as the last cut left them")
        print_replay(options.seed)
        if isinstance(error, KeyboardInterrupt):
            sys.exit("interrupted")
        raise
    shutil.rmtree(directory)
