"""Counts the server's instructions for each chief request with Callgrind. Unlike a rate, the count
hardly depends on the machine or on its other work. It leaves out the kernel's part."""

import json
import re
import struct
import subprocess
import tempfile
from collections.abc import Mapping
from dataclasses import dataclass, replace
from pathlib import Path

from release.findings import Findings
from release.subject import Subject
from release.trees import SERVER, CannotRun
from support.encoding import b64
from support.server import Server

GROWTH_MAX = 0.05
KEYS = 100
VALUE = b"v" * 100
GRPC = "application/grpc"
# Ticks start backend transactions. With the longest tick, their number depends on the load, and
# hardly on the machine's speed. So would the number of log lines about slow requests.
FLAGS = ("--enable-v2", "--client-threads=0", "--heartbeat-interval=10000",
         "--election-timeout=50000", "--warning-unary-request-duration=1h")


@dataclass(frozen=True)
class Load:
    path: str
    count: int
    content_type: str = ""
    body: bytes = b""
    method: str = "POST"


def _grpc(method: str, count: int, *fields: bytes) -> Load:
    """`fields` are the first fields of the message, each shorter than 128 bytes."""
    message = b"".join(bytes([number << 3 | 2, len(field)]) + field
                       for number, field in enumerate(fields, 1))
    return Load(f"/etcdserverpb.KV/{method}", count, GRPC,
                struct.pack(">BI", 0, len(message)) + message)


LOADS = {
    "read": _grpc("Range", 6000, b"k/7"),
    f"list of {KEYS} keys": _grpc("Range", 900, b"k/", b"k0"),
    "JSON read": Load("/v3/kv/range", 3000, "application/json",
                      json.dumps({"key": b64("k/7")}).encode()),
    "v2 get": Load("/v2/keys/k", 3000, method="GET"),
    "v2 set": Load("/v2/keys/k", 3000, "application/x-www-form-urlencoded", b"value=" + VALUE,
                   "PUT"),
    "put": _grpc("Put", 15000, b"k/7", VALUE),
}


def _send(server: Server, load: Load, directory: Path) -> None:
    """Saturates the server, so that requests share their batches alike in every run."""
    clients = ["-c", "1", "-m", "300"] if load.content_type == GRPC else ["--h1", "-c", "50"]
    command = ["h2load", *clients, "-n", str(load.count), "-H", f":method: {load.method}"]
    if load.body:
        (directory / "body").write_bytes(load.body)
        command += ["-d", str(directory / "body"), "-H", f"content-type: {load.content_type}"]
    report = subprocess.check_output([*command, server.url + load.path], text=True)
    if f"status codes: {load.count} 2xx" not in report:
        raise CannotRun(f"requests for {load.path} have failed: {report}")
    # This call waits for the backend, so that the load's last transaction counts too.
    server.ask("inspect/usage", {"prefix": b64("absent/")})


def _count(program: str, directory: Path) -> dict[str, float]:
    def callgrind(*command: str) -> None:
        subprocess.run(["vgdb", f"--pid={server.process.pid}", "--max-invoke-ms=0", *command],
                       capture_output=True, check=True)

    counts = {}
    with Server(program, directory, "a", *FLAGS) as server:
        server.start(through=("valgrind", "--tool=callgrind", "--instr-atstart=no",
                              "--fair-sched=yes", "--vgdb-poll=500",
                              f"--callgrind-out-file={directory}/counts"))
        for number in range(KEYS):
            server.put(b"k/%d" % number, VALUE)
        _send(server, replace(LOADS["v2 set"], count=50), directory)
        callgrind("instrumentation", "on")
        _send(server, LOADS["read"], directory)  # meanwhile, the work of the start ends
        for number, (name, load) in enumerate(LOADS.items(), 1):
            callgrind("zero")
            _send(server, load, directory)
            callgrind("dump")
            dump = (directory / f"counts.{number}").read_text()
            counts[name] = int(re.findall(r"^totals: (\d+)", dump, re.MULTILINE)[0]) / load.count
        handled = "grpc_server_handled_total"
        if server.metric(handled) != server.metric(handled, 'grpc_code="OK"'):
            raise CannotRun("some gRPC requests have failed")
    return counts


def compare_counts(old: Mapping[str, float], new: Mapping[str, float]) -> Findings:
    return Findings(f"{len(old)} requests", {
        name: f"takes {new[name] / count - 1:.0%} more instructions"
        for name, count in old.items() if new[name] >= count * (1 + GROWTH_MAX)})


def check(subject: Subject) -> Findings:
    subject.new.run_setup("need valgrind nghttp2-client")
    counts = []
    for tree in (subject.old, subject.new):
        with tempfile.TemporaryDirectory(prefix="quorate-release-") as directory:
            counts.append(_count(tree.program(SERVER), Path(directory)))
    old, new = counts
    for name in LOADS:
        print(f"{name:20}{old[name]:10,.0f}{new[name]:10,.0f}{new[name] / old[name] - 1:+8.1%}")
    return compare_counts(old, new)
