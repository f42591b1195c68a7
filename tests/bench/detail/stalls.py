"""How long one large request, or a batch of small ones, keeps a member from serving others.

A probe asks for /livez again and again. The figure is the most CPU time that the server's main
thread has used between two answers. The probe has real-time priority if the user may give it, so
other programs on the machine play no part.
"""

import contextlib
import http.client
import json
import os
import re
import subprocess
import time
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

from results import Sample
from scenario import Bench
from server_rows import V2_CLIENTS, h2load
from servers import TIMEOUT, Failure
from support.encoding import b64

LEASE = 7
WATCHERS = 10
BATCH = 800  # small requests that arrive at once
USER = "limited"
PASSWORD = "secret"
FAN_OUT = 32  # of nested transactions; three levels stay within the limit of 128 operations
QUIET_SECONDS = 0.3  # the work that a request has left behind is over after so long a pause


# ---- Protobuf, by field numbers

def varint(value: int) -> bytes:
    out = bytearray()
    while value > 0x7f:
        out.append(value & 0x7f | 0x80)
        value >>= 7
    return bytes(out) + bytes([value])


def field(number: int, value: int | bytes) -> bytes:
    if isinstance(value, int):
        return varint(number << 3) + varint(value)
    return varint(number << 3 | 2) + varint(len(value)) + value


ALL = field(1, b"/k/") + field(2, b"/k0")  # of a range, a range delete and a watch
SORTED = ALL + field(5, 1) + field(6, 4)   # ascending by value
PUT = field(2, field(2, field(1, b"other")))


def compare(target: int, result: int, operand: bytes) -> bytes:
    return field(1, field(1, result) + field(2, target) + field(3, b"/k/") + operand
                 + field(64, b"/k0"))


UNCHANGED = compare(2, 2, field(6, 10**9))
OTHER_VALUE = compare(3, 3, field(7, b"x"))


def nested(operations: Sequence[bytes]) -> bytes:
    """A transaction with up to FAN_OUT ** 3 operations."""
    while len(operations) > FAN_OUT:
        operations = [field(2, field(4, b"".join(operations[at:at + FAN_OUT])))
                      for at in range(0, len(operations), FAN_OUT)]
    return b"".join(operations)


def puts(numbers: range) -> bytes:
    lease = field(3, LEASE)
    return nested([b"\x12\x1d\x12\x1b\x0a\x0b/k/%08d\x12\x0a%010d%b" % (n, n * 7919 % 10**6, lease)
                   for n in numbers])


# ---- Clients

class Clients:
    """Each request is a curl of its own, so that reading its response does not delay the probe."""

    def __init__(self, bench: Bench, stack: contextlib.ExitStack) -> None:
        self.server, self.directory = bench.cluster.members[0], bench.cluster.directory
        self.stack = stack
        self.probe = stack.enter_context(contextlib.closing(self.server.new_connection(TIMEOUT)))
        self.files = 0
        self.token = ""  # empty while authentication is off

    def call(self, path: str, **request: object) -> Any:
        """A short call, on the probe's connection."""
        headers = {"Authorization": self.token} if self.token else {}
        self.probe.request("POST", f"/v3/{path}", json.dumps(request), headers)
        response = self.probe.getresponse()
        body = response.read()
        if response.status != http.client.OK:
            raise Failure(f"{path} failed: {body!r}")
        return json.loads(body)

    def limit(self) -> None:
        """Turns authentication on, and goes on as a user who may touch only the measured keys."""
        for name in ("root", USER):
            self.call("auth/user/add", name=name, password=PASSWORD)
            self.call("auth/role/add", name=name)
            self.call("auth/user/grant", user=name, role=name)
        for key, end in ((b"/k/", b"/k0"), (b"other", b"")):
            self.call("auth/role/grant", name=USER,
                      perm={"permType": "READWRITE", "key": b64(key), "range_end": b64(end)})
        self.call("auth/enable")
        self.token = self.call("auth/authenticate", name=USER, password=PASSWORD)["token"]

    def file_of(self, body: bytes) -> Path:
        self.files += 1
        file = self.directory / f"request{self.files}"
        file.write_bytes(body)
        return file

    def http(self, path: str, body: bytes = b"", *flags: str) -> "subprocess.Popen[bytes]":
        if body:
            flags += ("--data-binary", f"@{self.file_of(body)}")
        return self.spawn("curl", "--silent", "--fail", "--noproxy", "*", "--output", os.devnull,
                          "--dump-header", "-", *flags, self.server.url + path)

    def batch(self, path: str, **request: object) -> "subprocess.Popen[bytes]":
        return self.spawn("h2load", "--h1", f"--requests={BATCH}", f"--clients={BATCH}",
                          f"--data={self.file_of(json.dumps(request).encode())}",
                          f"{self.server.url}/v3/{path}")

    def spawn(self, *command: str) -> "subprocess.Popen[bytes]":
        if self.token:
            command += ("--header", f"authorization: {self.token}")
        process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE)
        self.stack.enter_context(process)
        self.stack.callback(process.kill)
        return process

    def grpc(self, method: str, message: bytes, times: int = 1) -> "subprocess.Popen[bytes]":
        frame = b"\0" + len(message).to_bytes(4, "big") + message
        return self.http(f"/etcdserverpb.{method}", frame * times, "--http2-prior-knowledge",
                         "--header", "content-type: application/grpc")

    def gateway(self, path: str, **request: object) -> "subprocess.Popen[bytes]":
        return self.http(f"/v3/{path}", json.dumps(request).encode())

    @staticmethod
    def finish(process: "subprocess.Popen[bytes]") -> None:
        head = process.communicate(timeout=TIMEOUT)[0]
        if process.returncode != 0 or re.search(rb"grpc-status: [1-9]|[1-9]\d* failed", head):
            raise Failure(f"{process.args!r} failed: {head!r}")

    def fill(self, keys: int) -> None:
        self.finish(self.grpc("Lease/LeaseGrant", field(1, 3600) + field(2, LEASE)))
        for first in range(0, keys, FAN_OUT**3):
            self.finish(self.grpc("KV/Txn", puts(range(first, min(first + FAN_OUT**3, keys)))))

    def main_seconds(self) -> float:
        pid = self.server.process.pid
        times = Path(f"/proc/{pid}/task/{pid}/schedstat").read_text(encoding="ascii")
        return int(times.split()[0]) / 1e9

    def stall(self, name: str, request: "subprocess.Popen[bytes]") -> Sample:
        longest, before = 0.0, self.main_seconds()
        busy_at, busy_cpu = time.monotonic(), self.server.cpu_seconds()
        with real_time():
            while request.poll() is None or time.monotonic() - busy_at < QUIET_SECONDS:
                self.ask_livez()
                now = self.main_seconds()
                longest, before = max(longest, now - before), now
                if self.server.cpu_seconds() - busy_cpu > QUIET_SECONDS / 5:
                    busy_at, busy_cpu = time.monotonic(), self.server.cpu_seconds()
                time.sleep(0.002)
        self.finish(request)
        who = ", as a limited user" if self.token else ""
        return Sample(f"longest stall: {name}{who}", longest * 1e3, "ms")

    def ask_livez(self) -> None:
        self.probe.request("GET", "/livez")
        response = self.probe.getresponse()
        if (body := response.read()) and response.status != http.client.OK:
            raise Failure(f"/livez failed: {body!r}")


@contextlib.contextmanager
def real_time() -> Iterator[None]:
    with contextlib.suppress(PermissionError):
        os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(1))
    try:
        yield
    finally:
        os.sched_setscheduler(0, os.SCHED_OTHER, os.sched_param(0))


# ---- The rows

def reads(clients: Clients) -> Iterator[Sample]:
    stall, grpc = clients.stall, clients.grpc
    yield stall("range", grpc("KV/Range", ALL))
    yield stall("sorted range", grpc("KV/Range", SORTED))
    yield stall("range as JSON", clients.gateway("kv/range", key="L2sv", range_end="L2sw"))
    yield stall("txn, 128 compares of revisions", grpc("KV/Txn", UNCHANGED * 128))
    yield stall("txn, a compare of values", grpc("KV/Txn", OTHER_VALUE))
    yield stall("txn, a sorted range", grpc("KV/Txn", field(2, field(1, SORTED))))
    gets = [field(2, field(1, field(1, b"/k/%08d" % n))) for n in range(FAN_OUT**3)]
    yield stall(f"txn, {len(gets):,} gets", grpc("KV/Txn", nested(gets)))
    yield stall("the keys of a lease", grpc("Lease/LeaseTimeToLive", field(1, LEASE) + field(2, 1)))
    if not clients.token:  # only root may
        yield stall("hash", grpc("Maintenance/HashKV", b""))
    yield stall("space by prefix", clients.gateway("inspect/usage", separator="Lw=="))


def batches(clients: Clients) -> Iterator[Sample]:
    stall, batch = clients.stall, clients.batch
    put = {"key": b64(b"/k/batch"), "lease": LEASE}
    yield stall(f"{BATCH} gets", batch("kv/range", key=b64(b"/k/00000000")))
    yield stall(f"{BATCH} leased puts", batch("kv/put", **put))
    yield stall(f"{BATCH} txns, a leased put each", batch("kv/txn", success=[{"request_put": put}]))
    yield stall(f"{BATCH} keep-alives",
                clients.grpc("Lease/LeaseKeepAlive", field(1, LEASE), BATCH))
    yield stall(f"{BATCH} lists of leases", batch("lease/leases"))


def writes(clients: Clients, keys: int) -> Iterator[Sample]:
    stall, grpc = clients.stall, clients.grpc
    yield stall(f"txn, {FAN_OUT**3:,} puts", grpc("KV/Txn", puts(range(FAN_OUT**3))))
    yield stall("txn, a put after compares, with a range",
                grpc("KV/Txn", UNCHANGED * 16 + OTHER_VALUE + PUT + field(2, field(1, ALL))))
    yield stall("lease revoke", grpc("Lease/LeaseRevoke", field(1, LEASE)))
    yield stall("txn, 128 ranges over deleted keys", grpc("KV/Txn", field(2, field(1, ALL)) * 128))
    clients.fill(keys)
    for _ in range(WATCHERS):
        grpc("Watch/Watch", field(1, ALL))
    clients.gateway("watch", create_request={"key": "L2sv", "range_end": "L2sw", "prev_kv": True})
    clients.http("/kv//k/?watch")
    yield stall(f"range delete with its old values, {WATCHERS + 2} watchers",
                grpc("KV/DeleteRange", ALL + field(3, 1)))
    revision = int(clients.call("maintenance/status")["header"]["revision"])
    grpc("Watch/Watch", field(1, ALL + field(3, revision)))
    yield stall("a watch from before that delete", clients.http("/version"))
    if not clients.token:  # only root may
        yield stall("compaction", grpc("KV/Compact", field(1, revision) + field(2, 1)))


def measure_keys(bench: Bench, is_limited: bool = False) -> Iterator[Sample]:
    keys = bench.size(1_000_000)
    with contextlib.ExitStack() as stack:
        clients = Clients(bench, stack)
        clients.fill(keys)
        bench.cluster.settle()
        if is_limited:
            clients.limit()
        yield from reads(clients)
        yield from batches(clients)
        yield from writes(clients, keys)


def measure_limited_user(bench: Bench) -> Iterator[Sample]:
    return measure_keys(bench, is_limited=True)


def measure_records(bench: Bench) -> Iterator[Sample]:
    """The audit log and the archive record each key of a write."""
    cluster = bench.cluster
    for name, flags in (
            ("--audit-log", [f"--audit-log={cluster.directory / 'audit.log'}"]),
            ("--backup-continuous",
             [f"--backup-dir={cluster.directory / 'backups'}", "--backup-continuous"])):
        cluster.restart(*flags)
        with contextlib.ExitStack() as stack:
            clients = Clients(bench, stack)
            clients.fill(bench.size(1_000_000))
            yield clients.stall(f"lease revoke with {name}",
                                clients.grpc("Lease/LeaseRevoke", field(1, LEASE)))


def measure_others(bench: Bench) -> Iterator[Sample]:
    count = bench.size(1_000_000)
    h2load(bench, ["/v3/lease/grant"], 8 * V2_CLIENTS, count, "POST", '{"TTL": 3600}')
    h2load(bench, [f"/v2/keys/jobs/{n}" for n in range(1000)], 8 * V2_CLIENTS, count, "POST",
           "value=http://10.0.0.1:8080/health")
    bench.cluster.settle()
    with contextlib.ExitStack() as stack:
        clients = Clients(bench, stack)
        yield clients.stall("list of leases", clients.grpc("Lease/LeaseLeases", b""))
        jobs = "/v2/keys/jobs?recursive=true"
        yield clients.stall("v2 listing", clients.http(jobs))
        yield clients.stall("v2 recursive delete", clients.http(jobs, b"", "--request", "DELETE"))
