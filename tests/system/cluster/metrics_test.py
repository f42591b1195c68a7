"""The metrics that etcd's usual dashboards and alerts use react to events: traffic, a member that
is down, a snapshot, reads without a quorum, requests of both versions."""

import contextlib
import sys
import time

from support.clients.v2_client import ask, begin
from support.cluster import await_silent, leader_of, start_all
from support.cluster_member import temporary_cluster
from support.member import MEGABYTE
from support.program import arguments
from support.waiting import Wrong, expect, wait_for

ENTRIES = 2500  # more than the leader keeps for a member that is away


def metric(member, name, *labels):
    return member.metric(f"etcd_{name}", *labels)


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
    expect("known members", metric(leader, "network_known_peers"), 3)


def check_v3(member):
    ranges, begun = metric(member, "mvcc_range_total"), int(time.time())
    member.get("long")
    expect("ranges", metric(member, "mvcc_range_total"), ranges + 1)
    member.ask("kv/compaction", {"revision": member.put("long", ""), "physical": True})
    await_at_least(begun, member, "debugging_mvcc_db_compaction_last")
    await_at_least(1, member, "debugging_mvcc_db_compaction_total_duration_milliseconds_count")


def check_durations(member):
    """Each request counts once, under its type and its outcome."""
    series = [("server_apply_duration_seconds_count", 'op="Put"', 'success="true"'),
              ("server_apply_duration_seconds_count", 'op="Put"', 'success="false"'),
              ("server_request_duration_seconds_count", 'type="Put"', 'success="true"'),
              ("server_request_duration_seconds_count", 'type="Put"', 'success="false"'),
              ("server_range_duration_seconds_count", 'success="true"'),
              ("mvcc_hash_rev_duration_seconds_count",)]
    before = [metric(member, *each) or 0 for each in series]
    for _ in range(3):
        member.put("a", "b")
    with contextlib.suppress(Wrong):
        member.ask("kv/put", {"key": "YQ==", "lease": 404})
    for _ in range(20):
        member.get("a")
    member.ask("maintenance/hashkv", {})
    expect("the counts", [metric(member, *each) - old for each, old in zip(series, before)],
           [3, 1, 3, 1, 20, 1])
    expect("a put takes time", 0 < metric(member, "server_request_duration_seconds_sum") < 60, True)
    expect("a gate", metric(member, "server_feature_enabled", "InitialCorruptCheck"), 1)


def check_cluster_version(member):
    await_at_least(1, member, "cluster_version", '"3.7"')
    member.ask("maintenance/downgrade", {"action": "ENABLE", "version": "3.6"})
    shown = [metric(member, "cluster_version", label) for label in ('"3.6"', '"3.7"')]
    expect("the versions", shown, [1, 0])


def check_v2(member):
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
    leader.put_many((f"key {number % 20}", "b") for number in range(ENTRIES))
    await_silent(leader, away)
    away.start()
    await_at_least(1, leader, "network_snapshot_send_success", number)
    await_at_least(1, away, "network_snapshot_receive_total_duration_seconds_count")
    await_at_least(1, away, "snap_db_save_total_duration_seconds_count")
    wait_for("no snapshot is under way",
             lambda: metric(leader, "network_snapshot_send_inflights_total") == 0)


def check_no_majority(member, others):
    for other in others:
        other.kill()
    failed = metric(member, "server_proposals_failed_total")
    with contextlib.suppress(Wrong):
        member.put("a", "b")  # it enters the log, and times out there
    expect("failed proposals", metric(member, "server_proposals_failed_total") > failed, True)
    expect("whether it has a leader", metric(member, "server_has_leader"), 0)
    with contextlib.suppress(Wrong):
        member.get("a")
    await_at_least(1, member, "server_slow_read_indexes_total")
    await_at_least(1, member, "server_read_indexes_failed_total")


def main():
    args = arguments()
    with temporary_cluster(args.server, "abc", "--snapshot-catchup-entries=10") as members:
        start_all(members)
        leader = leader_of(members)
        followers = [member for member in members if member is not leader]
        check_traffic(leader, followers[0])
        check_v3(leader)
        check_durations(leader)
        check_cluster_version(leader)
        check_v2(leader)
        check_absence(leader, followers[0])
        check_no_majority(leader, followers)


if __name__ == "__main__":
    sys.exit(main())
