"""An empty server, small requests with their CPU time, and a store of a million keys."""

import json
import subprocess
import time
from collections.abc import Iterator

from kv_steps import SMALL
from results import Sample
from scenario import Bench, Step
from server_rows import h2load
from support.encoding import b64


def measure_empty(bench: Bench) -> Iterator[Sample]:
    cluster, server = bench.cluster, bench.cluster.members[0]
    yield Sample("idle memory", server.megabytes(), "MB")
    used = subprocess.check_output(["du", "-s", "-B1", server.data])
    yield Sample("empty data directory", int(used.split()[0]) / 1e6, "MB")
    before, seconds = cluster.cpu_seconds(), 10 * bench.effort.time
    time.sleep(seconds)
    yield Sample("idle, CPU in a second", (cluster.cpu_seconds() - before) / seconds * 1e3, "ms")
    yield Sample("start, empty", cluster.restart(), "s")


def grpc_rate(kind: str, connections: int, streams: int) -> Step:
    name = f"{kind} {connections}x{streams}"

    def measure(bench: Bench) -> Iterator[Sample]:
        got = bench.load("kv", kind, *SMALL.flags(bench), bench.seconds(1.5),
                         f"--connections={connections}", f"--streams={streams}")
        yield Sample(name, got["per_second"], "/s", got.note)
        yield Sample(f"{name}, CPU", got.cpu_seconds / got["all"] * 1e6, "us")
    return Step(name, measure)


def json_rate(method: str, **fields: bytes) -> Step:
    name = f"JSON {method} of one key, 10 connections"
    body = json.dumps({field: b64(value) for field, value in fields.items()})

    def measure(bench: Bench) -> Iterator[Sample]:
        requests = bench.size(20_000)
        per_second, got = h2load(bench, [f"/v3/kv/{method}"], 10, requests, "POST", body)
        yield Sample(name, per_second, "/s", got.note)
        yield Sample(f"{name}, CPU", got.cpu_seconds / requests * 1e6, "us")
    return Step(name, measure)


# 10x100 stands for 10 connections, each with 100 requests at a time.
SHAPES = [(1, 1), (10, 100), (100, 10)]
RATES = [
    *(grpc_rate(kind, *shape) for kind in ("get", "serializable-get") for shape in SHAPES),
    *(grpc_rate(kind, *shape) for kind in ("list", "list-keys") for shape in [(1, 1), (10, 10)]),
    *(grpc_rate(kind, *shape) for kind in ("put", "txn") for shape in SHAPES),
    json_rate("range", key=b"0" * 64),
    json_rate("put", key=b"0" * 64, value=b"v" * SMALL.value_bytes),
]


def measure_archive(bench: Bench) -> Iterator[Sample]:
    cluster = bench.cluster
    if cluster.contender.name == "etcd":  # it has no such archive
        return
    for name, flags in (("without", []), ("with", ["--backup-continuous"])):
        cluster.restart(f"--backup-dir={cluster.directory / 'backups'}", *flags)
        got = bench.load("kv", "put", bench.seconds(3))
        yield Sample(f"put 10x100 {name} the continuous archive", got["per_second"], "/s", got.note)


def measure_many_keys(bench: Bench) -> Iterator[Sample]:
    server, keys = bench.cluster.members[0], bench.size(1_000_000)
    title = f"{keys:,} keys"
    filled = bench.load("fill", f"--keys={keys}", "--random-order")
    yield Sample(f"put {title}", filled["per_second"], "/s", filled.note)
    yield Sample(f"put {title}, CPU", filled.cpu_seconds / keys * 1e6, "us")
    yield Sample(f"memory with {title}", server.megabytes(), "MB")
    yield Sample(f"count {title}", bench.load("count")["seconds"] * 1e3, "ms")
    for limit in (500, 1000):
        read = bench.load("pages", f"--limit={limit}", f"--keys={keys}")
        yield Sample(f"all keys in pages of {limit:,}", keys / read["seconds"], "rows/s", read.note)
    yield Sample(f"range over {title}", keys / bench.load("range")["seconds"], "rows/s")
    yield Sample(f"start with {title}", bench.cluster.restart(), "s")
    yield Sample("memory after that start", server.megabytes(), "MB")
