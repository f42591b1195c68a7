"""Shared by the tests of ctl/browse. Each of them runs against Quorate and against etcd."""

import base64
import json
import os
import pty
import random
import select
import subprocess
import tempfile

from support.cases.shared_server import SharedServerCase, options
from support.ctl import CTL, run_ctl
from support.encoding import b64, key_value

WAIT_SECONDS = 120
QUICK = ["--heartbeat-interval=10", "--election-timeout=100"]


class Terminal:
    """A command whose input and outputs are a pseudo-terminal."""

    def __init__(self, command, environment):
        self._terminal, side = pty.openpty()
        self._process = subprocess.Popen(command, stdin=side, stdout=side, stderr=side,
                                         env=environment)
        os.close(side)
        self.screen = b""

    def _read(self):
        if not select.select([self._terminal], [], [], WAIT_SECONDS)[0]:
            self._process.kill()
            raise AssertionError(f"the command is stuck after {self.screen!r}")
        try:
            chunk = os.read(self._terminal, 65536)
        except OSError:  # Linux reports the end of the other side as an error
            return False
        self.screen += chunk
        return bool(chunk)

    def await_text(self, text):
        while text.encode() not in self.screen:
            if not self._read():
                raise AssertionError(f"no {text!r} in {self.screen!r}")

    def type(self, text):
        os.write(self._terminal, text.encode())

    def finish(self, typed=""):
        """Returns the exit status and all that was shown."""
        if typed:
            self.type(typed)
        while self._read():
            pass
        os.close(self._terminal)
        return self._process.wait(), self.screen.decode().replace("\r\n", "\n")


class BrowseCase(SharedServerCase):
    """The tests of a class share a server. Each begins without keys."""

    options = options
    server_flags = []
    maxDiff = None

    @classmethod
    def start_server(cls, flags, tls=None):
        return super().start_server(QUICK + flags, tls)

    @classmethod
    def setUpClass(cls):
        cls.server = cls.start_server(cls.server_flags)
        cls.endpoint = f"127.0.0.1:{cls.server.client_port}"

    def setUp(self):
        self.scratch = self.enterContext(tempfile.TemporaryDirectory(prefix="quorate t m p "))
        self.environment = {"PATH": os.environ["PATH"], "TMPDIR": self.scratch}
        self.random = random.Random(self.options.seed)
        super().setUp()

    # ---- The store, through the JSON gateway

    def put(self, key, value="v", lease=0):
        return self.server.another_connection().put(key, value, lease=lease)

    def put_all(self, keys, value="v", batch=128):
        puts = [{"request_put": key_value(key, value)} for key in keys]
        for at in range(0, len(puts), batch):
            self.ask("kv/txn", success=puts[at:at + batch])
        return self.revision()

    def delete(self, key):
        return int(self.ask("kv/deleterange", key=b64(key))["header"]["revision"])

    def grant(self, seconds=3600):
        return int(self.ask("lease/grant", TTL=seconds)["ID"])

    def revoke(self, lease):
        self.ask("lease/revoke", ID=lease)

    def compact(self, revision):
        self.ask("kv/compaction", revision=revision, physical=True)

    def stored(self, revision=0):
        """Returns {key: (value, lease)}."""
        found = self.ask("kv/range", key=b64("\0"), range_end=b64("\0"), revision=revision)
        return {base64.b64decode(kv["key"]): (base64.b64decode(kv.get("value", "")),
                                              int(kv.get("lease", 0)))
                for kv in found.get("kvs", [])}

    # ---- The commands

    def command(self, *words):
        return [CTL, "--endpoints=" + self.endpoint, "--command-timeout=60s",
                *map(str, words)]

    def run_ctl(self, *words, status=0):
        return run_ctl(*self.command(*words)[1:], status=status, env=self.environment,
                       timeout=WAIT_SECONDS)

    def lines(self, *words):
        done = self.run_ctl(*words)
        self.assertEqual(done.stderr, "")
        return done.stdout.splitlines()

    def json(self, *words):
        return json.loads(self.run_ctl(*words, "-w", "json").stdout)

    def refusal(self, *words, status=1):
        return self.run_ctl(*words, status=status).stderr

    def limited_user(self, **prefixes):
        """Enables authentication for this test. Returns the flag of a user with these prefixes."""
        grants = [["role", "grant-permission", "some", kind, prefix, "--prefix"]
                  for kind, prefix in prefixes.items()]
        for words in (["user", "add", "root:pw"], ["user", "grant-role", "root", "root"],
                      ["role", "add", "some"], *grants, ["user", "add", "ann:pw"],
                      ["user", "grant-role", "ann", "some"], ["auth", "enable"]):
            self.run_ctl(*words)
        self.addCleanup(self.run_ctl, "auth", "disable", "--user=root:pw")
        return "--user=ann:pw"

    def terminal(self, *words):
        return Terminal(self.command(*words), self.environment)
