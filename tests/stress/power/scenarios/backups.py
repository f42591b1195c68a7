"""A member that makes backups on another disk."""

import json
import re

from files import copy_out, exists
from scenarios.writes import Writes
from support.vm.machine import SLOW_SECONDS
from support.waiting import Wrong, wait_for
from trigger import Steps

_FOLDER = "/other/backups"


class Backups(Writes):
    """--backup-dir with the continuous archive, while old snapshots are rotated out."""
    name = "backups"
    disks = ("data", "other")
    steps = Steps(first=r"/other/", each=r"/other/|^rename|^unlink")
    _archived = 0  # the newest revision that the member has reported as archived

    def set_up(self) -> None:
        self.member.flags += [f"--backup-dir={_FOLDER}", "--backup-continuous",
                              "--backup-interval=3s", "--backup-keep=2"]

    def recover(self) -> None:
        self._check_backups()
        super().recover()

    def work(self) -> None:
        wanted = self.member.log_of_this_start().count("made a backup") + 1
        self.ledger.write(self.member, 15)
        self.member.await_logged("made a backup", wanted)
        self.ledger.write(self.member, 6)
        wait_for("the archive has all writes", self._is_archived, SLOW_SECONDS, pause=0.2)

    def _is_archived(self) -> bool:
        overview = self.member.another_connection().ask("inspect/overview", {})
        self._archived = max(self._archived, int(overview["backup"].get("archived_revision", 0)))
        return self._archived >= int(overview["header"]["revision"])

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
        # A cut may leave a gap until the next snapshot is complete: see "Gaps" in docs/backup.md.
        listing = json.loads(self.host_ctl("snapshot", "ls", "-w", "json", copy))
        if corrupt := [each for each in listing["other"] if each.get("error")]:
            raise Wrong(f"the backup directory has corrupt files: {corrupt}")
        newest = max(span["to"]["revision"]
                     for history in listing["histories"] for span in history["spans"])
        if newest < self._archived:
            raise Wrong(f"revision {self._archived} was reported as archived, but the archive "
                        f"ends at {newest}")
        self.host_ctl("snapshot", "restore", copy, "--dry-run", "--ignore-gap")
