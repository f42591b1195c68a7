"""One server process, Quorate or etcd. Every test starts its servers through this class."""

import contextlib
import copy
import ctypes
import http.client
import json
import os
import signal
import subprocess
import time

from support.encoding import key_value
from support.ports import free_port
from support.preload import showing_cpus
from support.waiting import WAIT_SECONDS, Wrong, wait_for

# A server would read the developer's own ETCD_* variables as flags.
for _name in [name for name in os.environ if name.startswith("ETCD_")]:
    del os.environ[_name]


class Server:
    """Keeps its data in DIRECTORY/NAME, and its output in DIRECTORY/NAME.log. It runs after
    start() or spawn(). As a context manager it is killed at the end of the block."""

    host = "127.0.0.1"
    tls = None  # an SSLContext, if the test's own requests need one
    # It gets the defaults of such a machine: connection threads, and more readers and handshake
    # threads. With None it sees the real CPUs.
    cpus = 8

    def __init__(self, program, directory, name, *flags, ports=None):
        self.program, self.name, self.flags = program, name, list(flags)
        self.directory = os.path.join(directory, name)
        self.log_file = os.path.join(directory, f"{name}.log")
        self.port, self.peer_port = ports or (free_port(), free_port())
        self.url = f"http://{self.host}:{self.port}"
        self.peer_url = f"http://{self.host}:{self.peer_port}"
        self.environment = {}  # in addition to the test's own variables
        self.process = None

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.kill()

    def cluster_flags(self, members):
        everybody = ",".join(f"{member.name}={member.peer_url}" for member in members)
        return [f"--initial-advertise-peer-urls={self.peer_url}", f"--initial-cluster={everybody}"]

    def forms(self, members, *flags):
        """Sets the initial cluster for the first start."""
        self.flags += [*self.cluster_flags(members), *flags]

    def command(self):
        name = [] if "ETCD_NAME" in self.environment else [f"--name={self.name}"]
        return [self.program, *name, f"--data-dir={self.directory}",
                f"--listen-client-urls={self.url}", f"--advertise-client-urls={self.url}",
                f"--listen-peer-urls={self.peer_url}", *self.flags]

    # ---- The process

    def spawn(self, *flags, through=(), **options):
        """Starts the process without waiting. `flags` apply to this start only. `through` is a
        command that runs the server, and `options` are for subprocess.Popen."""
        environment = {**os.environ, **self.environment}
        with open(self.log_file, "ab") as log:
            usual = {"stdin": subprocess.DEVNULL, "stdout": log, "stderr": log,
                     "env": showing_cpus(self.cpus, environment) if self.cpus else environment}
            self.process = subprocess.Popen([*through, *self.command(), *flags], **usual | options)

    def is_ready(self):
        return self.responds("/health")

    def await_ready(self):
        wait_for(f"{self.name} is ready", self.is_ready)
        self._connection = self.new_connection()
        return self

    def start(self, *flags, **options):
        self.spawn(*flags, **options)
        return self.await_ready()

    def start_corrupt(self, *flags):
        """Starts a member that finds corruption by itself. It serves, but fails /health."""
        lines = ("ready to serve client requests", "this member is damaged")
        before = self.log()
        self.spawn(*flags)
        for line in lines:
            self.await_line(line, before.count(line) + 1)
        self._connection = self.new_connection()
        return self

    def check_alive(self):
        if self.process.poll() is not None:
            raise Wrong(f"{self.name} ended with status {self.process.returncode}; "
                        + self.log_tail())

    def stop(self, with_signal=signal.SIGTERM, seconds=WAIT_SECONDS):
        """Returns the exit status. A negative number is a signal."""
        self.process.send_signal(with_signal)
        try:
            return self.process.wait(seconds)
        except subprocess.TimeoutExpired:
            self.kill()
            raise Wrong(f"{self.name} does not stop; {self.log_tail()}") from None

    def kill(self):
        if self.process is not None:
            self.process.kill()
            self.process.wait()

    def stop_if_running(self):
        """For the end of a test. A subclass also frees what else it holds."""
        self.kill()

    def memory(self, name="RssAnon"):
        """Returns resident bytes without mapped files, or with "VmHWM" the peak of all so far."""
        with open(f"/proc/{self.process.pid}/status", encoding="ascii") as status:
            sizes = [int(line.split()[1]) * 1024 for line in status if line.startswith(name)]
        if not sizes:  # the process is ending
            self.process.wait()
            self.check_alive()
        return sizes[0]

    def cpu_seconds(self):
        """Of all threads since the start. /proc would round it to 10 ms."""
        clock = ctypes.c_int()
        if error := ctypes.CDLL(None).clock_getcpuclockid(self.process.pid, ctypes.byref(clock)):
            raise OSError(error, "clock_getcpuclockid")
        return time.clock_gettime(clock.value)

    # ---- The log

    def log(self):
        with open(self.log_file, errors="replace") as log:
            return log.read()

    def log_tail(self):
        return "its log ends:\n" + self.log()[-6000:]

    def lines(self, message=None):
        """Returns the parsed lines so far, or only those with this message. A line that the server
        is still writing is left out."""
        lines = (json.loads(line) for line in self.log().split("\n")[:-1] if line.endswith("}"))
        return [line for line in lines if message in (None, line["msg"])]

    def await_line(self, words, times=1):
        """Waits until the log contains `words` at least `times` times."""
        wait_for(f'{self.name} logs "{words}"', lambda: self.log().count(words) >= times)

    # ---- Requests

    def new_connection(self, timeout=WAIT_SECONDS):
        if self.tls:
            return http.client.HTTPSConnection(self.host, self.port, timeout=timeout,
                                               context=self.tls)
        return http.client.HTTPConnection(self.host, self.port, timeout=timeout)

    def responds(self, path):
        """Whether a GET succeeds now."""
        self.check_alive()
        with contextlib.suppress(OSError), contextlib.closing(self.new_connection()) as connection:
            connection.request("GET", path)
            return connection.getresponse().status == 200
        return False

    def metric(self, name, *labels):
        """The sum of the series that have all these labels; None if there is none."""
        with contextlib.closing(self.new_connection()) as connection:
            connection.request("GET", "/metrics")
            cells = [line.rsplit(" ", 1)
                     for line in connection.getresponse().read().decode().splitlines()]
        values = [float(value) for cell, value in cells
                  if cell.partition("{")[0] == name and all(each in cell for each in labels)]
        return sum(values) if values else None

    def another_connection(self):
        """Returns a copy with its own connection, for use by another thread."""
        other = copy.copy(self)
        other._connection = self.new_connection()
        return other

    def ask(self, path, request):
        """Calls the JSON gateway. The connection stays open for the next call."""
        try:
            self._connection.request("POST", f"/v3/{path}", json.dumps(request))
            response = self._connection.getresponse()
        except (ConnectionResetError, BrokenPipeError) as error:
            if os.path.exists(self.log_file):
                error.add_note(f"{self.name} may have crashed; {self.log_tail()}")
            raise
        body = response.read()
        if response.status != 200:
            raise Wrong(f"{path} gets {response.status} {body[:300]}")
        return json.loads(body)

    def put(self, key, value="", **fields):
        """Returns the revision."""
        return int(self.ask("kv/put", key_value(key, value, **fields))["header"]["revision"])

    def disconnect(self):
        """Closes the connection of ask(). The next call opens another."""
        self._connection.close()

    def status(self):
        return self.ask("maintenance/status", {})

    def id(self):
        return int(self.status()["header"]["member_id"])
