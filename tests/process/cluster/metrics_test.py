#!/usr/bin/python3 -B
"""The metrics that etcd's usual dashboards and alerts use react to events: traffic, a member that
is down, a snapshot, reads without a quorum, requests of both versions.

    metrics_test.py --server PROGRAM
"""

import argparse
import contextlib
import sys
import tempfile
import time
import urllib.request

from cluster_member import kept_in_sight, leader_of, make_members, start_all
from member import MEGABYTE, Wrong, wait_for
from v2_client import ask, begin, expect

ENTRIES = 2500  # more than the leader keeps for a member that is away


def metric(member, name, *labels):
    """The sum of the series that have all these labels; None if there is none."""
    with urllib.request.urlopen(f"{member.url}/metrics") as response:
        cells = [line.rsplit(" ", 1) for line in response.read().decode().splitlines()]
    values = [float(value) for cell, value in cells
              if cell.partition("{")[0] == f"etcd_{name}" and all(each in cell for each in labels)]
    return sum(values) if values else None


def await_at_least(least, member, name, *labels):
    wait_for(f"{name} {labels} of {member.name} reaches {least}",
             lambda: (metric(member, name, *labels) or 0) >= least)


def check_traffic(leader, follower):
    leader.put("long", "v" * MEGABYTE)
    await_at_least(MEGABYTE, leader, "network_peer_sent_bytes_total", f'To="{follower.id():x}"')
    await_at_least(MEGABYTE, follower, "network_peer_received_bytes_total",
                   f'From="{leader.id():x}"')
    await_at_least(1, leader, "network_peer_round_trip_time_seconds_count")
    await_at_least(2, leader, "network_active_peers")
    expect("known members", metric(leader, "network_known_peers"), 2)


def check_version_3(member):
    ranges, begun = metric(member, "mvcc_range_total"), int(time.time())
    member.get("long")
    expect("ranges", metric(member, "mvcc_range_total"), ranges + 1)
    member.ask("kv/compaction", {"revision": member.put("long", ""), "physical": True})
    await_at_least(begun, member, "debugging_mvcc_db_compaction_last")


def check_version_2(member):
    def counts():
        return [metric(member, "debugging_store_writes_total", f'action="{action}"')
                for action in ("update", "delete")]

    watcher = begin(member, "GET", "/v2/keys/quiet?wait=true")
    await_at_least(1, member, "debugging_store_watchers")
    expect("requests to watch", metric(member, "debugging_store_watch_requests_total"), 1)
    watcher.close()
    ask(member, "PUT", "/a", value="1")
    ask(member, "PUT", "/a", ttl=0, prevExist="true")
    await_at_least(1, member, "debugging_store_expires_total")
    expect("updates and deletes", counts(), [1, 0])


def check_absence(leader, away):
    number = f'"{away.id():x}"'
    failures = metric(leader, "network_peer_sent_failures_total", number) or 0
    away.kill()
    await_at_least(failures + 5, leader, "network_peer_sent_failures_total", number)
    await_at_least(1, leader, "network_disconnected_peers_total", number)
    expect("whether it is active", metric(leader, "network_active_peers", number), 0)
    for _ in range(ENTRIES):
        leader.put("a", "b")
    away.start()
    await_at_least(1, leader, "network_snapshot_send_success", number)
    await_at_least(1, away, "network_snapshot_receive_total_duration_seconds_count")
    wait_for("no snapshot is under way",
             lambda: metric(leader, "network_snapshot_send_inflights_total") == 0)


def check_no_majority(member, others):
    for other in others:
        other.kill()
    with contextlib.suppress(Wrong):
        member.get("a")
    await_at_least(1, member, "server_slow_read_indexes_total")
    await_at_least(1, member, "server_read_indexes_failed_total")


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--server", required=True, metavar="PROGRAM")
    args = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="quorate-metrics-") as directory:
        members = make_members(args.server, directory, "abc", "--snapshot-catchup-entries=10")
        with kept_in_sight(members):
            start_all(members)
            leader = leader_of(members)
            followers = [member for member in members if member is not leader]
            check_traffic(leader, followers[0])
            check_version_3(leader)
            check_version_2(leader)
            check_absence(leader, followers[0])
            check_no_majority(leader, followers)


if __name__ == "__main__":
    sys.exit(main())
