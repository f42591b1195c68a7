"""Drives a headless Chromium by the DevTools protocol, over a pipe.

The browser resolves only names under .test, all to the loopback address, and does no work of its
own on the network. So it reaches only the test's servers.
"""

import contextlib
import fcntl
import json
import os
import select
import shutil
import signal
import subprocess

from support.waiting import WAIT_SECONDS, Wrong

PROGRAM = shutil.which("chromium-headless-shell") or shutil.which("chromium")
FLAGS = (
    "--headless", "--remote-debugging-pipe", "--disable-gpu", "--disable-dev-shm-usage",
    "--no-first-run", "--disable-background-networking", "--disable-component-update",
    "--disable-default-apps", "--disable-domain-reliability", "--disable-extensions",
    "--disable-sync", "--disable-breakpad", "--no-pings", "--no-proxy-server",
    "--host-resolver-rules=MAP *.test 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
    "--hide-scrollbars", "--force-prefers-reduced-motion", "--font-render-hinting=none",
    # The sandbox does not start as root, nor in most containers. The pages are our own.
    "--no-sandbox",
)


def pass_as_3_and_4(*descriptors):
    copies = [fcntl.fcntl(each, fcntl.F_DUPFD_CLOEXEC, 5) for each in descriptors]
    for number, copy in enumerate(copies, 3):
        os.dup2(copy, number)


class Chromium:
    def __init__(self, directory, *flags):
        its_input, self._commands = os.pipe()
        self._replies, its_output = os.pipe()
        with open(os.path.join(directory, "chromium.log"), "wb") as log:
            self._process = subprocess.Popen(
                [PROGRAM, *FLAGS, *flags, f"--user-data-dir={directory}/profile"],
                stdout=log, stderr=log,
                env={"PATH": os.environ["PATH"], "HOME": directory, "LANG": "C.UTF-8"},
                close_fds=False, start_new_session=True,
                preexec_fn=lambda: pass_as_3_and_4(its_input, its_output))
        os.close(its_input)
        os.close(its_output)
        self._buffer = b""
        self._last_id = 0
        self.listeners = {}  # by session: a function that takes the events

    def close(self):
        with contextlib.suppress(OSError, Wrong, subprocess.TimeoutExpired):
            self.send("Browser.close")
            self._process.wait(10)
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self._process.pid, signal.SIGKILL)
        self._process.wait()

    def _receive(self):
        while b"\0" not in self._buffer:
            if not select.select([self._replies], [], [], WAIT_SECONDS)[0]:
                raise Wrong("Chromium does not respond")
            if not (more := os.read(self._replies, 1 << 20)):
                raise Wrong("Chromium has ended")
            self._buffer += more
        message, _, self._buffer = self._buffer.partition(b"\0")
        return json.loads(message)

    def send(self, method, session=None, **params):
        self._last_id += 1
        command = {"id": self._last_id, "method": method, "params": params}
        if session:
            command["sessionId"] = session
        with open(self._commands, "wb", closefd=False) as commands:
            commands.write(json.dumps(command).encode() + b"\0")
        while (message := self._receive()).get("id") != self._last_id:
            if "method" in message and (listener := self.listeners.get(message.get("sessionId"))):
                listener(message["method"], message["params"])
        if "error" in message:
            raise Wrong(f"{method}: {message['error']}")
        return message["result"]
