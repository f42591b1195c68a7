"""The frame of a run: what it needs, its directory, and the booted machine."""

import argparse
import contextlib
import shutil
import signal
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

from rig import Programs, Rig
from scenarios.scenario import Scenario
from support.etcd import ETCD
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


@contextlib.contextmanager
def booted_rig(options: argparse.Namespace) -> Iterator[tuple[Rig, Path]]:
    """Yields the rig and a directory, which stays if the block fails."""
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that qemu is killed
    directory = Path(tempfile.mkdtemp(prefix="quorate-power-"))
    try:
        yield Rig(Programs(options.server, options.ctl), directory), directory
    except BaseException:
        print(f"kept {directory}; the disk images there are as the last cut left them")
        print("to repeat:", *sys.argv, "--seed", options.seed, flush=True)
        raise
    shutil.rmtree(directory)
