"""A server of the sweep: its files, its faults, and the ways in which it can exit."""

import contextlib
import glob
import json
import os
import signal
import sqlite3
from pathlib import Path

from support.preload import build_library, preloading
from support.server import Server
from support.waiting import Wrong, wait_for
from sweep.client import Failure
from sweep.pages import BACKEND, BACKEND_WAL, INDEX, READ_ERROR

NAMES = "abcdr"  # a gets the fault, d replaces c, and r serves a restored snapshot
FLAGS = ("--bcrypt-cost=4", "--value-cache-bytes=1000", "--wal-segment-bytes=65536",
         "--unsafe-no-fsync", "--reader-threads=1", "--client-threads=0")
READY = "ready to serve client requests"
SIGNS_OF_BUGS = ("broken invariant", "terminate called", "Sanitizer")


def build_failing_read(directory):
    return build_library(Path(__file__).with_name("failing_read.c"), directory)


class Machine(Server):
    def __init__(self, options, directory, name, *flags):
        port = 20_000 + 10 * NAMES.index(name)
        super().__init__(options.server, directory, name, *FLAGS, *flags, ports=(port, port + 1))
        self.options, self.timeout = options, options.timeout
        self.trigger = os.path.join(directory, f"{name}.trigger")
        self.log_start = 0  # of the current process

    # ---- Files

    def path(self, name):
        return os.path.join(self.directory, "member", name)

    def files(self):
        """The contents of the files that hold data. Leaves out preallocated WAL segments."""
        names = [BACKEND, BACKEND_WAL, INDEX, *glob.glob("wal/*.wal", root_dir=self.path(""))]
        out = {}
        for name in names:
            with contextlib.suppress(FileNotFoundError), open(self.path(name), "rb") as file:
                out[name] = file.read()
        return out

    def install(self, files):
        os.makedirs(self.directory, 0o700)
        os.mkdir(self.path(""), 0o700)
        os.mkdir(self.path("wal"), 0o700)
        for name, content in files.items():
            with open(self.path(name), "wb") as file:
                file.write(content)

    def backend(self):
        return contextlib.closing(sqlite3.connect(self.path(BACKEND), self.timeout,
                                                  isolation_level=None))

    def has_set_files_aside(self):
        return bool(glob.glob(self.path("kept-damaged-*")))

    # ---- Faults

    def prepare(self, case):
        """Call before the start."""
        if case.fault != READ_ERROR:
            return
        page = case.page
        self.environment = {
            **preloading(self.options.failing_read), "FAILING_TRIGGER": self.trigger,
            "FAILING_FILE": self.path(page.file),
            "FAILING_OFFSET": str(page.offset + len(page.content) // 2),
            **({"FAILING_MAP": "1"} if page.file == INDEX else {})}

    def inject(self, case):
        if case.fault == READ_ERROR:
            open(self.trigger, "wb").close()
            return
        # A running server may have dropped the WAL segment.
        with contextlib.suppress(FileNotFoundError), open(self.path(case.page.file), "r+b") as file:
            file.seek(case.page.offset)
            file.write(case.content)

    # ---- The process

    def launch(self, *flags):
        self.log_start = len(self.log()) if os.path.exists(self.log_file) else 0
        self.spawn(*flags)

    def own_log(self):
        return self.log()[self.log_start:]

    def has_exited(self):
        return self.process.poll() is not None

    def serves(self):
        """Waits for the start. Returns False if the server exits instead."""
        try:
            wait_for("", lambda: self.has_exited() or READY in self.own_log(), self.timeout, 0.02)
        except Wrong:
            raise Failure("HANG", f"{self.name} does not start: {self.last_words()}") from None
        return not self.has_exited()

    def shut_down(self):
        """Returns True after a clean stop."""
        try:
            status = self.stop(seconds=self.timeout)
        except Wrong:
            raise Failure("HANG", f"{self.name} does not stop: {self.last_words()}") from None
        return status in (0, -signal.SIGTERM)

    def last_words(self):
        lines = self.own_log().splitlines() or [""]
        line = next((each for each in lines if '"level":"fatal"' in each), lines[-1])
        with contextlib.suppress(ValueError):
            line = " ".join(str(value) for name, value in json.loads(line).items() if name != "ts")
        return line.replace(self.path(""), "")[:500]

    def exit_outcome(self):
        """The server may exit with an error, or abort after a fatal line that says why."""
        status, log = self.process.returncode, self.own_log()
        is_bug = any(words in log for words in SIGNS_OF_BUGS)
        if not is_bug and status == 1 and log:
            return "refused"
        if not is_bug and status == -signal.SIGABRT and '"level":"fatal"' in log:
            return "aborted"
        raise Failure("CRASH", f"{self.name} exits with {status}: {self.last_words()}")
