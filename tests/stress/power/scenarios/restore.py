"""A restore into a new data directory."""

from file_calls import TRACED
from files import copy_in, exists
from scenarios.scenario import Scenario
from support.waiting import Wrong


class Restore(Scenario):
    """`snapshot restore`, into a missing or an empty directory, with or without --wal-dir."""
    name = "restore"
    disks = ("data", "other")

    def set_up(self) -> None:
        self._seed = self.directory / "seed"
        self._seed.mkdir()
        with self.host_member("source").start() as source:
            self.ledger.write(source, 90)
            self.host_ctl("--endpoints", source.url, "snapshot", "save", self._seed / "saved.db")
        self._command = ""
        self._has_succeeded = False

    def recover(self) -> None:
        if not self._command:
            copy_in(self.machine, self._seed, "/data")
            return
        if not exists(self.machine, "/data/m/member"):
            if self._has_succeeded:
                raise Wrong("the restore exited with 0, and its data directory is lost")
            self.work()
        self.member.run()
        self.ledger.check(self.member)
        self.member.check_link()

    def prepare(self) -> None:
        if self._command:
            self.member.shut_down()
        flags = self.choose_wal_dir()
        existing = [path for path in ("/data/m", "/other/wal") if self.rng.random() < 0.5]
        self.machine.run(f"rm -rf /data/m /other/wal; mkdir -p /data {' '.join(existing)}; sync")
        self._command = " ".join([TRACED, "quoratectl snapshot restore /data/saved.db --name=m",
                                  *self.member.cluster_flags([self.member]),
                                  "--data-dir=/data/m", *flags])
        self._has_succeeded = False

    def work(self) -> None:
        self.machine.run(self._command)
        self._has_succeeded = True
