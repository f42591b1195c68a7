"""A member that makes backups on another disk."""

import re

from files import copy_out, exists
from scenarios.writes import Writes
from support.waiting import Wrong
from trigger import Steps

_FOLDER = "/other/backups"


class Backups(Writes):
    """--backup-dir with the continuous archive, while old snapshots are rotated out."""
    name = "backups"
    disks = ("data", "other")
    steps = Steps(first=r"/other/", each=r"/other/|^rename|^unlink")

    def set_up(self) -> None:
        self.member.flags += [f"--backup-dir={_FOLDER}", "--backup-continuous",
                              "--backup-interval=1s", "--backup-keep=2"]

    def recover(self) -> None:
        self._check_backups()
        super().recover()

    def work(self) -> None:
        wanted = self.member.log_of_this_start().count("made a backup") + 1
        self.ledger.write(self.member, 15)
        self.member.await_logged("made a backup", wanted)

    def _check_backups(self) -> None:
        """Runs before the member can make a new backup."""
        if self.member.process is None:
            return
        reported = re.findall(rf'made a backup.*?"{_FOLDER}/([^"]+)"', self.member.log())
        if not exists(self.machine, _FOLDER):
            raise Wrong("the backup directory is lost")
        copy = copy_out(self.machine, _FOLDER, self.directory / "backups")
        if not (copy / reported[-1]).exists():
            raise Wrong(f"the backup {reported[-1]} was logged as made, and is lost")
        for snapshot in copy.glob("*.db"):
            self.host_ctl("snapshot", "status", snapshot)
        self.host_ctl("snapshot", "status", copy)
        self.host_ctl("snapshot", "restore", copy, "--dry-run")
