"""The move from etcd's data directory, and back."""

import copy
import os
from pathlib import Path

from file_calls import TRACED
from files import copy_in, copy_out
from scenarios.scenario import Scenario
from support.etcd import ETCD


def _trim_wal(wal: Path) -> None:
    """Removes most of the 128 MB that etcd has preallocated. Copying them would take long."""
    for file in wal.glob("*.tmp"):
        file.unlink()
    for file in wal.glob("*.wal"):
        os.truncate(file, len(file.read_bytes().rstrip(b"\0")) + 4096)


class Takeover(Scenario):
    """The server starts on the directory of a killed etcd, with or without --wal-dir."""
    name = "takeover"
    disks = ("data", "other")
    needs_etcd = True

    def set_up(self) -> None:
        self._seed = self.directory / "seed"
        with self.host_member("etcd", f"--wal-dir={self._seed}", program=ETCD).start() as etcd:
            self.ledger.write(etcd, 60)
        _trim_wal(self._seed)
        self._of_etcd = self.ledger
        self._wal_flags: list[str] | None = None

    def recover(self) -> None:
        if self._wal_flags is not None:
            self.member.run()
            self.ledger.check(self.member)
            self.member.check_link()

    def prepare(self) -> None:
        if self.member.process and self.member.process.poll() is None:
            self.member.shut_down()
        self._wal_flags = self.choose_wal_dir()
        self.ledger = copy.deepcopy(self._of_etcd)
        self.machine.run("rm -rf /data/m /other/wal")
        copy_in(self.machine, self.directory / "etcd", "/data/m")
        copy_in(self.machine, self._seed, "/other/wal" if self._wal_flags else "/data/m/member/wal")

    def work(self) -> None:
        self.member.run()
        self.ledger.write(self.member, 3)


class Rollback(Takeover):
    """`migrate to-etcd` gives the directory back. An etcd outside then starts on a copy."""
    name = "rollback"
    _has_succeeded = False

    def recover(self) -> None:
        if self._wal_flags is None:
            return
        if not self._has_succeeded:
            self.work()
        copy_out(self.machine, "/data/m", self.directory / "back")
        wal = self.directory / "back" / "member" / "wal"
        if self._wal_flags:
            wal = copy_out(self.machine, "/other/wal", self.directory / "back-wal")
        with self.host_member("back", f"--wal-dir={wal}", program=ETCD).start() as etcd:
            self.ledger.check(etcd)

    def prepare(self) -> None:
        super().prepare()
        super().work()
        self.member.shut_down()
        self._has_succeeded = False

    def work(self) -> None:
        self.machine.run(" ".join([TRACED, "quoratectl migrate to-etcd --data-dir=/data/m",
                                   *(self._wal_flags or [])]))
        self._has_succeeded = True
