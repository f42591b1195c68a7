"""Reading and writing keys: rates of small calls, and a store of a million keys."""

import struct
import sys

from harness import h2load, is_wanted, load, medians

KEY = b"benchmark/key"
VALUE = b"v" * 64


def field(number, payload):
    return bytes([number << 3 | 2, len(payload)]) + payload


def grpc(message):
    return b"\0" + struct.pack(">I", len(message)) + message


PUT = field(1, KEY) + field(2, VALUE)
RANGE = field(1, KEY)
# The first keys that quorate-load writes. The requests give a range end: with a limit instead, etcd
# would count all later keys for each page.
FIRST_500 = field(1, b"%064d" % 0) + field(2, b"%064d" % 500)
FIRST_1000 = field(1, b"%064d" % 0) + field(2, b"%064d" % 1000)
# If the key's version is above 0 put it, else put it too: both sides of a compare-and-put write.
COMPARE = b"\x08\x01" + field(3, KEY)
TXN = field(1, COMPARE) + field(2, field(2, PUT)) + field(3, field(2, PUT))
JSON_KEY = "YmVuY2htYXJrL2tleQ=="

BODIES = {
    "put": grpc(PUT),
    "range": grpc(RANGE),
    "serializable": grpc(RANGE + b"\x38\x01"),
    "txn": grpc(TXN),
    "page-500": grpc(FIRST_500),
    "page": grpc(FIRST_1000),
    "page-keys": grpc(FIRST_1000 + b"\x40\x01"),
    "json-put": b'{"key":"%s","value":"%s"}' % (JSON_KEY.encode(), b"dnZ2" * 21 + b"dg=="),
    "json-range": b'{"key":"%s"}' % JSON_KEY.encode(),
}

KV = "/etcdserverpb.KV/"
# Name, body, path, connections, streams, requests, HTTP/1.1
RATES = [
    ("put 1x1", "put", KV + "Put", 1, 1, 4000, False),
    ("put 10x100", "put", KV + "Put", 10, 100, 100_000, False),
    ("put 100x10", "put", KV + "Put", 100, 10, 100_000, False),
    ("txn compare-and-put 1x1", "txn", KV + "Txn", 1, 1, 4000, False),
    ("txn compare-and-put 10x100", "txn", KV + "Txn", 10, 100, 50_000, False),
    ("txn compare-and-put 100x10", "txn", KV + "Txn", 100, 10, 50_000, False),
    ("linearizable range 1x1", "range", KV + "Range", 1, 1, 10_000, False),
    ("linearizable range 10x100", "range", KV + "Range", 10, 100, 100_000, False),
    ("linearizable range 100x10", "range", KV + "Range", 100, 10, 100_000, False),
    ("serializable range 1x1", "serializable", KV + "Range", 1, 1, 10_000, False),
    ("serializable range 10x100", "serializable", KV + "Range", 10, 100, 100_000, False),
    ("serializable range 100x10", "serializable", KV + "Range", 100, 10, 100_000, False),
    ("JSON put, 10 connections", "json-put", "/v3/kv/put", 10, 1, 20_000, True),
    ("JSON range, 10 connections", "json-range", "/v3/kv/range", 10, 1, 20_000, True),
]

# The same page again and again: name, its keys, body, connections, streams, requests.
PAGES = [
    ("range of 500 keys 1x1", 500, "page-500", 1, 1, 1000),
    ("range of 500 keys 10x10", 500, "page-500", 10, 10, 3000),
    ("range of 1,000 keys 1x1", 1000, "page", 1, 1, 500),
    ("range of 1,000 keys 10x10", 1000, "page", 10, 10, 1500),
    ("range of 1,000 keys without values 1x1", 1000, "page-keys", 1, 1, 1500),
]


def write_bodies(bodies):
    bodies.mkdir(parents=True, exist_ok=True)
    for name, body in BODIES.items():
        (bodies / name).write_bytes(body)


def measure_rates(servers, options, figures):
    for server in servers:  # one write first, so that reads find something
        h2load(server, "put", KV + "Put", 1, 1, 100, options.bodies)
    for name, body, path, connections, streams, requests, http1 in RATES:
        if not is_wanted(options, name):
            continue
        print(f"  {name}", file=sys.stderr, flush=True)
        if options.quick:
            requests = max(requests // 10, 1000)
        row = (body, path, connections, streams, requests, options.bodies, http1)
        for server in servers:
            rate, cpu = medians(lambda: h2load(server, *row))
            figures.add(name, server, rate, "/s", "up")
            figures.add(name + ", CPU", server, cpu, "us", "down")


def measure_pages(server, options, figures):
    for name, keys, body, connections, streams, requests in PAGES:
        if options.quick:
            requests //= 10
        rate, cpu = medians(lambda: h2load(server, body, KV + "Range", connections, streams,
                                           requests, options.bodies))
        figures.add(name, server, rate * keys, "rows/s", "up")
        figures.add(name + ", CPU", server, cpu / keys, "us/row", "down")


def measure_every_page(server, options, figures, keys):
    """Reads each page once, so that neither server can serve the values from its own cache."""
    for limit in (500, 1000):
        name = f"every key in pages of {limit:,}"
        read = load(server, options.load, "pages", f"--limit={limit}", f"--keys={keys}")
        figures.add(name, server, keys / read["seconds"], "rows/s", "up")
        figures.add(name + ", CPU", server, read["cpu"] / keys * 1e6, "us/row", "down")


def measure_many_keys(server, options, figures):
    keys = 100_000 if options.quick else 1_000_000
    title = f"{keys // 1000}k keys of 64 bytes"
    filled = load(server, options.load, "fill", "--keys", str(keys), "--random-order")
    figures.add(f"put {title}", server, filled["per_second"], "/s", "up")
    figures.add(f"put {title}, CPU", server, filled["cpu"] / keys * 1e6, "us", "down")
    figures.add(f"memory after {title}", server, server.memory() / 1e6, "MB", "down")
    counted = min(load(server, options.load, "count")["seconds"] for _ in range(5))
    figures.add(f"count {title}", server, counted * 1e3, "ms", "down")
    measure_pages(server, options, figures)
    measure_every_page(server, options, figures, keys)
    server.reset_peak()
    ranges = [load(server, options.load, "range") for _ in range(3)]
    figures.add(f"range over {title}", server, keys / min(r["seconds"] for r in ranges), "rows/s",
                "up")
    figures.add("peak memory of it", server, server.memory("VmHWM") / 1e6, "MB", "down")
    server.stop()
    figures.add(f"start with {title}", server, server.start(), "s", "down")
    figures.add("memory after that start", server, server.memory() / 1e6, "MB", "down")
