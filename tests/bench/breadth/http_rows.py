"""The routes of /kv/, of monitoring and of v2. Where etcd lacks them, the gateway is the floor."""

import json
import urllib.parse
from collections.abc import Iterator
from typing import Any

from breadth import api_rows, stores
from breadth.api_rows import call
from breadth.bench import PLAIN, STORE, V2, Bench, span
from breadth.rows import Floor, Row, Section, Way, prepared, unprepared
from breadth.stores import BIG, LAST
from support.clients.v2_client import FORM

EVER = (3,)  # an etcd that lacks v2 is known by its flags, not by its version


def get(path: bytes, **more: Any) -> Way:
    return unprepared(lambda bench: bench.http("GET", path, **more))


def gateway(method: str, **fields: Any) -> Floor:
    return Floor(f"gateway's {method.split('/')[1]}", call(method, **fields))


def put_with_lease(bench: Bench) -> None:
    lease = int(bench.api("Lease/LeaseGrant", TTL=3600)["ID"])
    bench.api("KV/Put", key=b"key", value=bench.inputs.value, lease=lease)


def leased_key(bench: Bench) -> bytes:
    return bench.put(value=bench.inputs.value, lease=bench.lease())


def wait_for_key(bench: Bench, prefix: bytes) -> None:
    bench.http("GET", b"/kv/%skey?wait=60s" % prefix,
               meanwhile=lambda: bench.put(prefix + b"key", bench.inputs.value))


def watch_for_key(bench: Bench, prefix: bytes) -> None:
    key = prefix + b"key"
    revision = int(bench.api("KV/Range", key=key)["header"]["revision"])
    bench.put(key, bench.inputs.value)
    bench.api("Watch/Watch", create_request={"key": key, "start_revision": revision + 1}, until=key)


def get_with_ttl(bench: Bench) -> Iterator[None]:
    """The lease comes from the preparation, because the client does not parse large responses."""
    lease = bench.lease()
    key = bench.put(value=bench.inputs.value, lease=lease)
    yield
    bench.api("KV/Range", key=key)
    bench.api("Lease/LeaseTimeToLive", ID=lease)


def v2(bench: Bench, verb: str, key: bytes, **form: Any) -> Any:
    path, encoded = "/v2/keys/" + key.decode(), urllib.parse.urlencode(form)
    if verb in ("PUT", "POST"):
        return bench.http(verb, path, encoded.encode(), **FORM)
    return bench.http(verb, f"{path}?{encoded}")


def v2_key(bench: Bench) -> bytes:
    key = bench.prefix() + b"key"
    v2(bench, "PUT", key, value=bench.inputs.value, ttl=3600)
    return key


def v2_directory(bench: Bench, prefix: bytes = b"") -> bytes:
    prefix = prefix or bench.prefix()
    for key, value in bench.inputs.pairs[:bench.inputs.items]:
        v2(bench, "PUT", prefix + key, value=value)
    return prefix


def fill_v2(bench: Bench) -> None:
    """The v3 store gets the same keys, for the floors."""
    v2_directory(bench, STORE)
    bench.fill(STORE, bench.inputs.items)
    v2(bench, "PUT", BIG, value=bench.inputs.value)
    bench.put(BIG, bench.inputs.value)


def v2_index(bench: Bench, value: bytes = b"") -> int:
    """Of a change of the key "watched"."""
    response = v2(bench, "PUT", b"watched", value=value or bench.inputs.value)
    return json.loads(response)["node"]["modifiedIndex"]


def v2_row(name: str, way: Way, floor: Floor, writes: bool = False) -> Row:
    return Row(name, way, floor, EVER, writes)


GET = gateway("KV/Range", key=BIG)
LIST = gateway("KV/Range", **span(STORE))
PUT = gateway("KV/Put", key=b"key", value=api_rows.value)
DELETE = gateway("KV/DeleteRange", key=lambda bench: bench.put(value=bench.inputs.value))
DELETE_PREFIX = Floor("gateway's DeleteRange", prepared(
    stores.some_keys, lambda bench, prefix: bench.api("KV/DeleteRange", **span(prefix))))
RENEW = gateway("Lease/LeaseKeepAlive", ID=Bench.lease)
MEMBERS = gateway("Cluster/MemberList")

PLAIN_ROWS = [
    Row("GET /metrics", get(b"/metrics", Accept_Encoding="gzip")),
    Row("GET /health", get(b"/health")),
    Row("GET /version", get(b"/version")),
    Row("GET /readyz", get(b"/readyz"), Floor("/health", get(b"/health")), etcd_since=(3, 6)),
    Row("GET /kv/KEY", get(b"/kv/" + BIG), GET),
    Row("HEAD /kv/KEY", unprepared(lambda bench: bench.http("HEAD", b"/kv/" + BIG)),
        gateway("KV/Range", key=BIG, keys_only=True)),
    Row("GET /kv/PREFIX", get(b"/kv/%s?prefix" % STORE), LIST),
    Row("GET /kv/PREFIX, keys", get(b"/kv/%s?prefix&keys_only" % STORE),
        gateway("KV/Range", **span(STORE), keys_only=True)),
    Row("GET /kv/PREFIX?depth=1", get(b"/kv/%s?depth=1" % STORE),
        gateway("Inspect/List", prefix=STORE, separator=b"/")),
    Row("GET /kv/KEY?wait", prepared(Bench.prefix, wait_for_key),
        Floor("gateway's Range and Watch", prepared(Bench.prefix, watch_for_key)), writes=True),
    Row("GET /kv/KEY?ttl",
        prepared(leased_key, lambda bench, key: bench.http("GET", b"/kv/%s?ttl" % key)),
        Floor("gateway's Range and LeaseTimeToLive", get_with_ttl)),
    Row("GET /kv/PREFIX, a watch of its history", unprepared(lambda bench: bench.http(
        "GET", b"/kv/%s?prefix&watch&after=%d" % (STORE, bench.kept["before the load"]),
        until=LAST)), Floor("gateway's Watch", api_rows.REPLAY.way)),
    Row("PUT /kv/KEY", unprepared(lambda bench: bench.http("PUT", "/kv/key", bench.inputs.value)),
        PUT, writes=True),
    Row("PUT /kv/KEY?ttl",
        unprepared(lambda bench: bench.http("PUT", "/kv/key?ttl=3600", bench.inputs.value)),
        Floor("gateway's LeaseGrant and Put", unprepared(put_with_lease)), writes=True),
    Row("PUT /kv/KEY?ttl=keep", prepared(leased_key, lambda bench, key: bench.http(
        "PUT", b"/kv/%s?ttl=keep" % key, bench.inputs.value)),
        gateway("KV/Put", key=leased_key, value=api_rows.value, ignore_lease=True), writes=True),
    Row("PUT /kv/KEY?refresh",
        prepared(leased_key, lambda bench, key: bench.http("PUT", b"/kv/%s?refresh" % key)), RENEW),
    Row("DELETE /kv/KEY", prepared(lambda bench: bench.put(value=bench.inputs.value),
                                   lambda bench, key: bench.http("DELETE", b"/kv/" + key)),
        DELETE, writes=True),
    Row("DELETE /kv/PREFIX", prepared(
        stores.some_keys, lambda bench, prefix: bench.http("DELETE", b"/kv/%s?prefix" % prefix)),
        DELETE_PREFIX, writes=True),
]
V2_ROWS = [
    v2_row("get", get(b"/v2/keys/" + BIG), GET),
    v2_row("get with a quorum", get(b"/v2/keys/%s?quorum=true" % BIG), GET),
    v2_row("recursive get", get(b"/v2/keys/%s?recursive=true&sorted=true" % STORE), LIST),
    v2_row("watch of a past change", prepared(v2_index, lambda bench, index: v2(
        bench, "GET", b"watched", wait="true", waitIndex=index)), GET),
    v2_row("members", get(b"/v2/members"), MEMBERS),
    *(v2_row(f"stats/{name}", get(b"/v2/stats/" + name.encode()), gateway("Maintenance/Status"))
      for name in ("self", "leader", "store")),
    v2_row("set", unprepared(lambda bench: v2(bench, "PUT", b"key", value=bench.inputs.value)),
           PUT, writes=True),
    v2_row("create in order", unprepared(
        lambda bench: v2(bench, "POST", b"queue", value=bench.inputs.value)), PUT, writes=True),
    v2_row("compare and swap", prepared(v2_key, lambda bench, key: v2(
        bench, "PUT", key, value=bench.inputs.value, prevValue=bench.inputs.value)), PUT, True),
    v2_row("refresh", prepared(v2_key, lambda bench, key: v2(
        bench, "PUT", key, ttl=3600, refresh="true")), RENEW, writes=True),
    v2_row("delete", prepared(v2_key, lambda bench, key: v2(bench, "DELETE", key)), DELETE, True),
    v2_row("recursive delete", prepared(v2_directory, lambda bench, prefix: v2(
        bench, "DELETE", prefix, recursive="true")), DELETE_PREFIX, writes=True),
]

SECTIONS = [
    Section(PLAIN_ROWS, stores.fill_store, [PLAIN]),
    Section(V2_ROWS, fill_v2, [V2], needs_v2=True),
]
