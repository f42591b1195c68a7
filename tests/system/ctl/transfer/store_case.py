"""Runs quoratectl against one server, and checks the result through the server's JSON gateway."""

import base64
import os
import select
import subprocess

from support.cases.shared_server import SharedServerCase
from support.ctl import CTL, run_ctl
from support.encoding import key_value
from support.waiting import WAIT_SECONDS, wait_for


class StoreCase(SharedServerCase):
    """The tests of a class share a server. Each test begins without keys and leases."""

    flags = []
    maxDiff = 2000

    @classmethod
    def setUpClass(cls):
        cls.server = cls.start_server(cls.flags)

    # ---- The gateway

    def clear(self):
        super().clear()
        for lease in self.leases():
            self.ask("lease/revoke", ID=lease)

    def store(self, pairs, **more):
        """Writes up to 128 pairs in each revision. Returns the last revision."""
        puts = [{"request_put": key_value(key, value, **more)} for key, value in pairs.items()]
        for start in range(0, len(puts), 128):
            done = self.ask("kv/txn", success=puts[start:start + 128])
        return int(done["header"]["revision"])

    def kvs(self):
        found = self.ask("kv/range", key="AA==", range_end="AA==").get("kvs", [])
        return {base64.b64decode(kv["key"]): kv for kv in found}

    def pairs(self):
        return {key: base64.b64decode(kv.get("value", "")) for key, kv in self.kvs().items()}

    def leases(self):
        return [lease["ID"] for lease in self.ask("lease/leases").get("leases", [])]

    def granted_ttl(self, key):
        return int(self.ask("lease/timetolive", ID=self.kvs()[key]["lease"])["grantedTTL"])

    # ---- The command line

    def command(self, *words):
        return [CTL, f"--endpoints=127.0.0.1:{self.server.client_port}",
                "--command-timeout=60s", "--dial-timeout=60s", *words]

    def run_ctl(self, *words, stdin=b"", **more):
        return run_ctl(*self.command(*words)[1:], input=stdin, text=False, cwd=self.directory,
                       timeout=WAIT_SECONDS, **more)

    def ctl(self, *words, **more):
        done = self.run_ctl(*words, **more)
        self.assertEqual((done.returncode, done.stderr), (0, b""), words)
        return done.stdout.decode()

    def refused(self, status, *words, **more):
        """Returns standard error."""
        done = self.run_ctl(*words, **more)
        self.assertEqual((done.returncode, done.stdout), (status, b""), done.stderr)
        return done.stderr.decode()

    def start(self, *words, stdout=subprocess.PIPE):
        process = subprocess.Popen(self.command(*words), stdin=subprocess.DEVNULL, stdout=stdout,
                                   stderr=subprocess.PIPE, cwd=self.directory, bufsize=0)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def read_line(self, process):
        """Takes no byte after the line from the pipe, like a shell's `read`."""
        self.assertTrue(select.select([process.stdout], [], [], WAIT_SECONDS)[0], "no output")
        return process.stdout.readline()

    def wait_for(self, condition):
        wait_for("the condition holds", condition, pause=0.01)

    # ---- Files

    def path(self, name):
        return os.path.join(self.directory, name)

    def write(self, name, content):
        with open(self.path(name), "wb") as file:
            file.write(content.encode() if isinstance(content, str) else content)
        return name

    def read(self, name):
        with open(self.path(name), "rb") as file:
            return file.read()


def as_saved(text):
    """The ways in which editors and Windows save a text that ends with a line end."""
    windows = text.replace("\n", "\r\n")
    return {
        "plain": text.encode(),
        "no last line end": text[:-1].encode(),
        "blank lines at the end": (text + "\n\n\n").encode(),
        "Notepad": windows.encode("utf-8-sig"),
        "PowerShell": b"\xff\xfe" + windows.encode("utf-16-le"),
        "UTF-16, big-endian": b"\xfe\xff" + text.encode("utf-16-be"),
        "CR": text.replace("\n", "\r").encode(),
        "converted twice": text.replace("\n", "\r\r\n").encode(),
    }
