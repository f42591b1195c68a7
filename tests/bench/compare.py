#!/usr/bin/python3 -B
"""Runs etcd and quorate in turn on the same disk, loads both alike, prints both and the ratio.

    compare.py --etcd PATH --etcdctl PATH --quorate PATH --quoratectl PATH --load PATH
               [--dir DIR] [--only WORD] [--quick] [--write]

Both sync every write. Times come from the load generators (h2load, quorate-load), CPU from the
kernel's count of the server's user and system time, memory from its VmRSS and VmHWM. The ratios are
what counts: both servers run within the same minutes on the same machine.
"""

import argparse
import sys
import time
from pathlib import Path

import auth_rows
import cluster_rows
import figures_pages
import key_rows
import lease_rows
import read_rows
import snapshot_rows
import v2_rows
import watch_rows
from harness import Figures, Server, is_wanted, seconds, table_of

# Each group starts with an empty server. --only matches the group's name.
GROUPS = [
    ("many keys", key_rows.measure_many_keys),
    ("watch events", watch_rows.measure_events),
    ("watch lag", watch_rows.measure_lag),
    ("watch memory", watch_rows.measure_memory),
    ("lease keep-alive", lease_rows.measure_keep_alive),
    ("lease expiry", lease_rows.measure_expiry),
    ("auth", auth_rows.measure),
    ("read 1 GB", read_rows.measure),
    ("snapshot of 1 GB", snapshot_rows.measure_long_values),
    ("snapshot of short values", snapshot_rows.measure_short_values),
    ("v2 wake", v2_rows.measure_wake),
    ("v2 nodes", v2_rows.measure_nodes),
]


def measure_idle(servers, options, figures):
    """Measures the CPU use of both idle servers over the same period."""
    length = seconds(options, 30)
    begun = [server.run_seconds() for server in servers]
    time.sleep(length)
    for server, before in zip(servers, begun):
        share = (server.run_seconds() - before) / length
        figures.add("idle, of one processor", server, share * 100, "%", "down")


def measure_first(servers, options, figures):
    """Both run at once and are loaded in turn: the machine's speed may change within minutes."""
    for server in servers:
        server.wipe()
        start = server.start()
        if is_wanted(options, "empty"):
            time.sleep(1)  # let the background work after the start finish
            figures.add("start, empty", server, start, "s", "down")
            figures.add("idle memory", server, server.memory() / 1e6, "MB", "down")
            figures.add("empty data directory", server, server.disk() / 1e6, "MB", "down")
    if is_wanted(options, "empty"):
        measure_idle(servers, options, figures)
    key_rows.measure_rates(servers, options, figures)
    for server in servers:
        if not options.only:
            figures.add("memory after load", server, server.memory() / 1e6, "MB", "down")
        server.stop()
        server.wipe()


def measure_v2_rates(servers, options, figures):
    for server in servers:
        server.start()
    v2_rows.measure_rates(servers, options, figures)
    for server in servers:
        server.stop()
        server.wipe()


def measure(servers, options, figures):
    measure_first(servers, options, figures)
    if is_wanted(options, "v2 rates"):
        measure_v2_rates(servers, options, figures)
    for words, group in GROUPS:
        if not is_wanted(options, words):
            continue
        for server in servers:
            print(f"  {words}: {server.name}", file=sys.stderr, flush=True)
            server.start()
            group(server, options, figures)
            server.stop()
            server.wipe()
    for server in servers:
        cluster_rows.measure(server, options, figures)


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--etcd", required=True)
    parser.add_argument("--quorate", required=True)
    parser.add_argument("--etcdctl", required=True)
    parser.add_argument("--quoratectl", required=True)
    parser.add_argument("--load", required=True)
    parser.add_argument("--dir", default="bench-data")
    parser.add_argument("--only", help="measure what has this word in its name")
    parser.add_argument("--quick", action="store_true", help="a tenth of the requests")
    parser.add_argument("--write", action="store_true",
                        help="put the figures into docs/performance.md and README.md")
    options = parser.parse_args()
    if options.write and options.quick:
        parser.error("--write needs figures of the full length: leave out --quick")
    directory = Path(options.dir).resolve()
    options.bodies = directory / "bodies"
    key_rows.write_bodies(options.bodies)
    figures = Figures()
    servers = [Server("etcd", options.etcd, options.etcdctl, directory),
               Server("quorate", options.quorate, options.quoratectl, directory)]
    try:
        measure(servers, options, figures)
    finally:
        for server in servers:
            if server.process and server.process.poll() is None:
                server.process.kill()
        # Print even if a later measurement failed: a run takes half an hour.
        print(table_of(figures), end="")
    if options.write:
        figures_pages.write(table_of(figures), is_whole=not options.only)
        print("wrote the figures; does docs/performance.md still name the right hardware?",
              file=sys.stderr)


if __name__ == "__main__":
    main()
