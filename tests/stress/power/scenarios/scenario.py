"""What every scenario has."""

import abc
import contextlib
import random
from pathlib import Path

from ledger import Ledger
from members import GuestMember, HostMember
from rig import Rig
from support.ctl import run_ctl
from support.waiting import Wrong
from trigger import Steps


class Scenario(abc.ABC):
    """recover(), prepare() and work() run in this order each time the power comes on. A cut can
    interrupt recover() and work() anywhere."""

    name: str
    disks: tuple[str, ...] = ("data",)
    steps = Steps()
    needs_etcd = False

    def __init__(self, rig: Rig, directory: Path, rng: random.Random,
                 stack: contextlib.ExitStack) -> None:
        self.rig, self.machine, self.directory, self.rng = rig, rig.machine, directory, rng
        self.ledger = Ledger(rng)
        self.member = GuestMember(rig.machine, directory)
        self._stack = stack

    def set_up(self) -> None:
        """Runs once, before the machine has power."""

    @abc.abstractmethod
    def recover(self) -> None:
        """Does only what a supervisor or the manual would do after a cut. Raises Wrong if the
        product has broken a promise. The first call finds empty disks."""

    def prepare(self) -> None:
        """Makes the work possible."""

    @abc.abstractmethod
    def work(self) -> None:
        """The power goes during this call, or right after it."""

    def host_member(self, name: str, *flags: str, program: str | None = None) -> HostMember:
        """Returns a member that is not started yet. It is killed at the end of the series."""
        member = HostMember(program or self.rig.programs.server, self.directory, name, *flags)
        self._stack.callback(member.kill)
        return member

    def host_ctl(self, *words: str | Path) -> str:
        done = run_ctl(*words, program=self.rig.programs.ctl, timeout=120)
        if done.returncode != 0:
            raise Wrong(f"quoratectl {' '.join(map(str, words))}: {done.stdout}{done.stderr}")
        return str(done.stdout)

    def choose_wal_dir(self) -> list[str]:
        """Returns the flags that put the WAL on the other disk, or none, and gives them to the
        member."""
        flags = ["--wal-dir=/other/wal"] if self.rng.random() < 0.5 else []
        self.member = GuestMember(self.machine, self.directory, *flags)
        return flags
