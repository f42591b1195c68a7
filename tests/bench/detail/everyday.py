"""The everyday commands on a million keys, and the plain HTTP routes beside the JSON gateway."""

import json
from collections.abc import Iterator

from kv_steps import SMALL
from results import Sample
from scenario import Bench, Outcome, Step
from server_rows import h2load
from servers import Failure
from support.encoding import b64

FOLDERS = 100


def quoratectl(bench: Bench, *arguments: str) -> Outcome:
    return bench.run(bench.quoratectl, f"--endpoints={bench.cluster.members[0].endpoint}",
                     *arguments)


def measure_commands(bench: Bench) -> Iterator[Sample]:
    """quoratectl is the client of both servers."""
    keys, file = bench.size(1_000_000), bench.cluster.directory / "keys.jsonl"
    with file.open("w", encoding="ascii") as lines:
        for number in range(keys):
            key = f"app/team-{number % FOLDERS}/service-{number % 9973}/{number}"
            print(json.dumps({"key": key, "value": f"{number:0256}"}), file=lines)
    title = f"of {keys:,} keys"
    yield Sample(f"import {title}", quoratectl(bench, "import", str(file)).seconds, "s")
    bench.cluster.settle()
    listed = quoratectl(bench, "ls", "app/")
    if len(listed.output.splitlines()) != FOLDERS:
        raise Failure(f"ls printed no {FOLDERS} folders: {listed.output[:300]}")
    yield Sample(f"ls, one level {title}", listed.seconds * 1e3, "ms")
    yield Sample(f"du {title}", quoratectl(bench, "du", "app/").seconds, "s")
    yield Sample(f"export {title}",
                 quoratectl(bench, "export", "app/", str(file)).seconds, "s")


def measure_routes(bench: Bench) -> Iterator[Sample]:
    key, value = "app/port", "v" * SMALL.value_bytes

    def gateway(**fields: str) -> str:
        return json.dumps({name: b64(text) for name, text in fields.items()})

    loads = [("JSON gateway, put", "POST", "/v3/kv/put", gateway(key=key, value=value)),
             ("JSON gateway, range", "POST", "/v3/kv/range", gateway(key=key))]
    if bench.cluster.contender.name != "etcd":
        loads += [("PUT /kv/KEY", "PUT", f"/kv/{key}", value),
                  ("GET /kv/KEY", "GET", f"/kv/{key}", "")]
    for name, method, path, body in loads:
        per_second, got = h2load(bench, [path], 10, bench.size(30_000), method, body)
        yield Sample(f"{name}, 10 connections", per_second, "/s", got.note)


ROUTES = Step("everyday HTTP routes", measure_routes)
