"""A unittest case that runs `quoratectl lock` in the background, over a network that can pause."""

import contextlib
import fcntl
import os
import subprocess
import threading

from support.cases.cluster_case import ENVIRONMENT, ClusterCase
from support.relay import Relay
from support.waiting import WAIT_SECONDS, wait_for

BUSY, LOST = 75, 76
# The job $1. Its processes share a local file lock, which the kernel frees when the last one exits.
# It works until a line comes through its FIFO. It first runs $2.
JOB = """exec 9>>guard 8<>"$1.fifo"
flock --nonblock 9 || echo "$1" >>overlaps
eval "$2"
: >"$1.started"
head -n 1 <&8 >/dev/null && [ -e "$1.started" ] && : >"$1.finished"
"""
IGNORES_SIGTERM = "trap '' TERM"


class ResponseLosingRelay(Relay):
    """Breaks the connection in place of the first bytes that the member sends after a write."""

    def __init__(self, member):
        self.member, self.has_lost = member, threading.Event()
        self.before = member.status()["header"]["revision"]
        super().__init__(member.port)

    def chunks_of(self, source):
        for chunk in super().chunks_of(source):
            if not self.is_client(source) and not self.has_lost.is_set():
                if self.member.another_connection().status()["header"]["revision"] != self.before:
                    self.has_lost.set()
                    raise ConnectionAbortedError
            yield chunk


class Background:
    """A quoratectl whose outputs go to one file."""

    def __init__(self, case, name, *words):
        self.case, self.name = case, name
        with open(case.path(f"{name}.out"), "wb") as out:
            self.process = subprocess.Popen(
                [case.quoratectl, *words], stdin=subprocess.DEVNULL, stdout=out, stderr=out,
                cwd=case.directory, env=ENVIRONMENT, start_new_session=True)
        case.addCleanup(self._close)

    def _close(self):
        # The job may outlive quoratectl, and must create no file while the directory is removed.
        with contextlib.suppress(FileNotFoundError):
            os.remove(self.case.path(f"{self.name}.started"))
        self.finish()
        self.process.kill()
        self.process.wait()

    def said(self):
        with open(self.case.path(f"{self.name}.out"), encoding="utf-8") as out:
            return out.read()

    def await_text(self, text):
        wait_for(f"{self.name} says {text}", lambda: text in self.said())

    def status(self):
        return self.process.wait(WAIT_SECONDS)

    def expect(self, status, text=""):
        self.case.assertEqual(self.status(), status, self.said())
        self.case.assertIn(text, self.said())

    # ---- If it runs JOB

    def has(self, step):
        return os.path.exists(self.case.path(f"{self.name}.{step}"))

    def await_start(self):
        wait_for(f"{self.name} starts", lambda: self.has("started"))
        return self

    def finish(self):
        with contextlib.suppress(OSError):  # the job is not running
            fifo = os.open(self.case.path(f"{self.name}.fifo"), os.O_WRONLY | os.O_NONBLOCK)
            os.write(fifo, b"\n")
            os.close(fifo)


class LockCase(ClusterCase):
    def job_words(self, name, prelude=""):
        os.mkfifo(self.path(f"{name}.fifo"))
        return ["--", "sh", "-c", JOB, "job", name, prelude]

    def job(self, name, *flags, prelude=""):
        """Runs JOB under the lock jobs/nightly."""
        return Background(self, name, "lock", "jobs/nightly", *flags,
                          *self.job_words(name, prelude))

    def is_any_job_running(self):
        with open(self.path("guard"), "ab") as guard:
            try:
                fcntl.flock(guard, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                return True
        return False

    def overlaps(self):
        """The jobs that started while another one ran."""
        with open(self.path("overlaps"), "a+", encoding="utf-8") as names:
            names.seek(0)
            return names.read().split()
