"""What a row works with: a cluster, its inputs, and the clients whose work counts."""

import itertools
import os
import subprocess
import threading
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from breadth.clients import SECONDS_MAX, Gateway, Grpc, Http
from breadth.inputs import Inputs
from servers import Cluster, Failure

GRPC, GATEWAY, PLAIN, V2, COMMAND = "gRPC", "gateway", "HTTP", "v2", "quoratectl"
TXN_OPERATIONS = 128
STORE = b"store/"  # the prefix that fill_store() writes


def span(prefix: bytes) -> dict[str, bytes]:
    """The fields of a request for a prefix that ends in a slash."""
    return {"key": prefix, "range_end": prefix[:-1] + b"0"}


def puts(prefix: bytes, pairs: Iterable[tuple[bytes, bytes]], **fields: int) -> list[Any]:
    return [{"request_put": {"key": prefix + key, "value": value, **fields}}
            for key, value in pairs]


class Clients:
    """Those of one port: the member's, or that of a relay."""

    def __init__(self, port: int) -> None:
        self.port = port
        self.grpc, self.gateway, self.http = Grpc(port), Gateway(port), Http(port)
        self.grpc("Maintenance/Status")  # connects

    def close(self) -> None:
        for client in (self.grpc, self.gateway, self.http):
            client.close()


class Bench:
    """A row prepares through `setup`. It does its work through api(), http() and command()."""

    def __init__(self, cluster: Cluster, inputs: Inputs) -> None:
        self.cluster, self.inputs, self.member = cluster, inputs, cluster.members[0]
        self.direct = self.clients = Clients(self.member.port)
        self.setup = self.direct.grpc
        self.interface = GRPC
        self.used: set[str] = set()  # the methods and commands so far
        self.kept: dict[str, Any] = {}  # what a section's preparation leaves for its rows
        self._numbers = itertools.count(1)

    # ---- Preparation

    def number(self) -> int:
        """One that no row has used yet."""
        return next(self._numbers)

    def prefix(self) -> bytes:
        return b"p%06d/" % self.number()

    def path(self, suffix: str = "") -> Path:
        return self.cluster.directory / f"file{self.number()}{suffix}"

    def revision(self) -> int:
        return self.setup("KV/Range", key=b"absent")["header"]["revision"]

    def fill(self, prefix: bytes = b"", count: int | None = None, **fields: int) -> bytes:
        """Writes the input's first `count` keys. Returns the prefix, by default a new one."""
        prefix, pairs = prefix or self.prefix(), self.inputs.pairs[:count]
        for at in range(0, len(pairs), TXN_OPERATIONS):
            batch = pairs[at:at + TXN_OPERATIONS]
            self.clients.grpc("KV/Txn", success=puts(prefix, batch, **fields))
        return prefix

    def put(self, key: bytes = b"", value: bytes = b"v", **fields: int) -> bytes:
        key = key or self.prefix() + b"key"
        self.setup("KV/Put", key=key, value=value, **fields)
        return key

    def lease(self) -> int:
        return self.setup("Lease/LeaseGrant", TTL=self.inputs.ttl())["ID"]

    # ---- The work

    def api_client(self) -> Grpc | Gateway:
        """The floors of rows over HTTP/1.1 use the gateway."""
        return self.clients.grpc if self.interface == GRPC else self.clients.gateway

    def api(self, method: str, **fields: Any) -> Any:
        self.used.add(method)
        return self.api_client()(method, **fields)

    def http(self, verb: str, path: str | bytes, body: bytes | None = None, **more: Any) -> bytes:
        return self.clients.http(verb, os.fsdecode(path), body, **more)

    def start(self, words: str, *arguments: Any, is_offline: bool = False,
              **options: Any) -> subprocess.Popen[bytes]:
        """`words` name the command. Those of v2 begin with "--v2"."""
        self.used.add(words)
        contender, endpoint = self.cluster.contender, f"127.0.0.1:{self.clients.port}"
        environment = {**os.environ, "XDG_CONFIG_HOME": str(self.cluster.directory),
                       "EDITOR": "truncate --size=-1", "VISUAL": ""}
        line = [contender.restorer] if is_offline else [
            contender.client, f"--endpoints={endpoint}", f"--command-timeout={SECONDS_MAX}s"]
        if words.startswith("--v2"):
            environment["ETCDCTL_API"] = "2"
            line = [contender.client, f"--endpoints=http://{endpoint}", "--no-sync"]
        line += words.removeprefix("--v2").split()
        line += [each if isinstance(each, bytes) else str(each) for each in arguments]
        pipes = dict.fromkeys(("stdin", "stdout"), subprocess.PIPE)
        return subprocess.Popen(line, env=environment, stderr=subprocess.STDOUT, **pipes | options)

    def command(self, words: str, *arguments: Any, stdin: bytes = b"", until: bytes = b"",
                status: int = 0, is_offline: bool = False) -> bytes:
        """With `until`, the command is killed once it has printed a line with these bytes."""
        with self.start(words, *arguments, is_offline=is_offline) as process:
            watchdog = threading.Timer(SECONDS_MAX, process.kill)
            watchdog.start()
            try:
                if until:
                    output = next((line for line in process.stdout if until in line), b"")
                else:
                    output, _ = process.communicate(stdin)
            finally:
                watchdog.cancel()
                process.kill()
        if not output if until else process.returncode != status:
            raise Failure(f"{words} ends with status {process.returncode}: {output[-300:]!r}")
        return output
