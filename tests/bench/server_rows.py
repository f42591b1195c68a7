"""The rates of one server. Those of v2 are not published, because etcd 3.6 has dropped v2."""

import re
from collections.abc import Iterator, Sequence

from kv_steps import LIST_KEYS, SMALL, rate
from results import Sample
from scenario import Bench, Outcome, Scenario, Step
from servers import Failure

SECTION = "one server"
LISTS = f"lists of {LIST_KEYS} keys, 6 clients"
V2_CLIENTS = 50
V2_KEYS = [f"/v2/keys/services/{n % 10}/{n}" for n in range(1000)]
V2_FORM = "value=" + "v" * SMALL.value_bytes


def h2load(bench: Bench, paths: Sequence[str], clients: int, requests: int, method: str = "GET",
           body: str = "") -> tuple[float, Outcome]:
    """Returns the requests a second over HTTP/1.1. Each client goes through all the paths."""
    urls, data = bench.cluster.directory / "urls", bench.cluster.directory / "body"
    endpoint = bench.cluster.members[0].endpoint
    urls.write_text("".join(f"http://{endpoint}{path}\n" for path in paths), encoding="ascii")
    command = ["h2load", "--h1", f"--requests={requests}", f"--clients={clients}", "-i", str(urls)]
    if body:
        data.write_text(body, encoding="ascii")
        kind = "json" if body.startswith("{") else "x-www-form-urlencoded"
        command += ["-d", str(data), "-H", f":method: {method}",
                    "-H", f"content-type: application/{kind}"]
    got = bench.run(*command)
    good = int(re.findall(r"status codes: (\d+) 2xx", got.output)[0])
    if good != requests:
        raise Failure(f"only {good} of {requests} requests for {paths[0]} succeeded")
    return float(re.findall(r"([\d.]+) req/s", got.output)[0]), got


def fill_v2(bench: Bench) -> None:
    h2load(bench, V2_KEYS, 1, len(V2_KEYS), "PUT", V2_FORM)


def v2_rate(name: str, method: str, body: str = "") -> Step:
    def measure(bench: Bench) -> Iterator[Sample]:
        per_second, got = h2load(bench, V2_KEYS, V2_CLIENTS, bench.size(20_000), method, body)
        yield Sample(name, per_second, "/s", got.note)
    return Step(name, measure)


SCENARIOS = [
    Scenario(SECTION, 1, prepare=SMALL.fill, is_fresh=True, budget_seconds=95, steps=[
        rate("puts, 1 client", SMALL, "put", 1, 0.8, is_chief=True),
        rate("puts, 300 clients", SMALL, "put", 300, 1.5, is_chief=True),
        rate("reads, 300 clients", SMALL, "get", 300, 1.2, is_chief=True),
        rate(LISTS, SMALL, "list", 6, 1.2, is_chief=True),
    ]),
    Scenario("v2 on one server", 1, prepare=fill_v2, needs_v2=True, is_published=False, steps=[
        v2_rate(f"sets, {V2_CLIENTS} clients", "PUT", V2_FORM),
        v2_rate(f"gets, {V2_CLIENTS} clients", "GET"),
    ]),
]
