"""A unittest case that runs quoratectl against members of its own, into pipes or on a terminal."""

import contextlib
import fcntl
import os
import pty
import select
import struct
import subprocess
import termios

from support.cases.member_case import MemberCase
from support.ctl import CTL, endpoints, run_ctl
from support.etcd import ETCD
from support.lone_server import LoneServer
from support.waiting import WAIT_SECONDS, wait_for

ENVIRONMENT = {"PATH": os.environ["PATH"], "TERM": "xterm", "LANG": "C.UTF-8",
               **{name: value for name, value in os.environ.items() if "SAN_OPTIONS" in name}}


class Terminal:
    """A program on a terminal of 80 columns and 24 lines."""

    def __init__(self, words, cwd=None, **variables):
        self.master, self.slave = pty.openpty()
        fcntl.ioctl(self.slave, termios.TIOCSWINSZ, struct.pack("HHHH", 24, 80, 0, 0))
        self.process = subprocess.Popen(
            ["setsid", "--ctty", *words], stdin=self.slave, stdout=self.slave, stderr=self.slave,
            cwd=cwd, env={**ENVIRONMENT, **variables})
        self._bytes = b""

    def text(self):
        """All that it has printed so far."""
        output = select.poll()  # select() takes no descriptor above 1023
        output.register(self.master, select.POLLIN)
        while output.poll(0):
            self._bytes += os.read(self.master, 65536)
        return self._bytes.decode(errors="replace").replace("\r\n", "\n")

    def type(self, keys):
        os.write(self.master, keys.encode())

    def finish(self):
        wait_for("the program ends", lambda: (self.text(), self.process.poll())[1] is not None)
        return self.text()

    def close(self):
        self.process.kill()
        self.process.wait()
        os.close(self.master)
        os.close(self.slave)


class ClusterCase(MemberCase):
    quoratectl = CTL

    def use_etcd(self):
        self.program = ETCD

    def lone_server(self, name, *flags, role="quorate"):
        """A running server with the default timeouts. Its data is in NAME/data."""
        program = ETCD if role == "etcd" else self.program
        return self.enterContext(LoneServer(role, program, flags, self.path(name)))

    def ctl(self, *words, status=0, **variables):
        """Returns the output, and keeps the errors in self.stderr. `status` may be None."""
        done = run_ctl(*words, program=self.quoratectl, status=status, timeout=WAIT_SECONDS,
                       env={**ENVIRONMENT, **variables}, text=False)
        self.status, self.stderr = done.returncode, done.stderr.decode()
        return done.stdout.decode(errors="surrogateescape")

    def terminal(self, *words, **variables):
        return self.enterContext(contextlib.closing(Terminal(words, self.directory, **variables)))

    def on_terminal(self, *words, **variables):
        return self.terminal(self.quoratectl, *words, **variables).finish()

    def enable_auth(self, member):
        """The user ann may read app/ only. Every password is pw."""
        for line in ("user add root:pw", "user add ann:pw", "role add app",
                     "role grant-permission app read app/ --prefix", "user grant-role ann app",
                     "auth enable"):
            self.ctl(endpoints(member), *line.split())
