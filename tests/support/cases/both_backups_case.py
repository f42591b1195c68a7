"""A unittest case whose servers back up to a directory and a bucket, with clocks and disks that the
test controls. It preloads a library, which sanitizers refuse."""

import json

from stress.soak.hardware import SOURCE, Hardware
from support.cases.bucket_case import BucketCase
from support.ctl import run_ctl
from support.preload import build_library
from support.waiting import wait_for


class BothBackupsCase(BucketCase):
    def setUp(self):
        super().setUp()
        self.folder = self.path("backups")
        self.sources = (self.folder, self.url)
        self.flags += (f"--backup-dir={self.folder}",)
        self.library = build_library(SOURCE, self.directory)
        self.hardware = Hardware(self.library, "a")
        self.live = self.member("a", *self.flags)
        self.live.forms([self.live])
        self.live.environment = self.hardware.environment

    def start(self):
        self.live.start()
        self.live.await_line("made a backup")
        self.live.await_line("uploaded a snapshot")

    def spans(self, source):
        done = run_ctl("snapshot", "ls", source, "-w", "json", status=0)
        (history,) = json.loads(done.stdout)["histories"]
        return history["spans"]

    def await_in(self, sources, revision):
        for source in sources:
            wait_for(f"{source} has revision {revision}", pause=0.3,
                     is_so=lambda source=source:
                     self.spans(source)[-1]["to"]["revision"] >= revision)

    def dry_run(self, source, *flags, status=0):
        return run_ctl("snapshot", "restore", source, self.identity, "--dry-run", "-w=json", *flags,
                       status=status)
