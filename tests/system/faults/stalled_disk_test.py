"""The disk under a leader's log stalls while the leader keeps running. The leader transfers
leadership and writes go on. Once its disk works again, it catches up with the others.
A disk that is only slow shows in the histograms of etcd's alerts. `status` reports a stall."""

import contextlib
import sys
import tempfile
import urllib.request

from support.cluster import kept_in_sight, leader_of, start_all
from support.cluster_member import await_same_hash, check_everywhere, make_members
from support.ctl import findings_at
from support.program import arguments, skip
from support.slow_disk import delayed_syncs, is_strace_allowed
from support.waiting import Wrong, wait_for


def run(members, directory):
    start_all(members)
    members[0].put("before", "1")
    acknowledged = {"before": "1", "meanwhile": "1"}
    slow = leader_of(members)
    others = [member for member in members if member is not slow]
    with delayed_syncs(slow, directory, "60s"):
        # The leader notices the stalled disk only when it writes.
        with contextlib.suppress(Wrong, OSError):
            slow.another_connection().put("during", "1")
            acknowledged["during"] = "1"
        wait_for("another member leads", lambda: leader_of(others) in others)
        others[0].put("meanwhile", "1")
    slow.await_line("WAL fsync has stalled; transferring leadership")
    wait_for(f"{slow.name} is back", lambda: slow.another_connection().get("meanwhile") == "1")
    check_everywhere(members, acknowledged)
    await_same_hash(members)


def slower_than(member, histogram, seconds):
    with urllib.request.urlopen(f"{member.url}/metrics") as response:
        cells = dict(line.rsplit(" ", 1) for line in response.read().decode().splitlines())
    name = f"etcd_disk_{histogram}_duration_seconds"
    return float(cells[f"{name}_count"]) - float(cells[f'{name}_bucket{{le="{seconds}"}}'])


def run_slowly(member, directory):
    """The writes never pause, and are too few to fill SQLite's write-ahead file."""
    def are_commits_slow():
        member.put("a", "b")
        return slower_than(member, "backend_commit", 0.256) >= 5

    member.start()
    with delayed_syncs(member, directory, "300ms"):
        wait_for("commits count as slow", are_commits_slow)
    if slower_than(member, "wal_fsync", 0.256) < 4:
        raise Wrong("the log's syncs do not count as slow")


def run_alone(member, directory):
    """A single server has no successor, and goes on serving reads."""
    with delayed_syncs(member, directory, "600s"):
        with contextlib.suppress(Wrong, OSError):
            member.another_connection().put("a", "c")
        wait_for("status reports the disk", lambda: ("failing", "disk") in findings_at(member),
                 pause=0.5)


def main():
    args = arguments("ctl")
    if not is_strace_allowed():
        skip("strace is not there, or not allowed here")
    with tempfile.TemporaryDirectory(prefix="quorate-stalled-") as directory:
        members = make_members(args.server, directory, "abc")
        with kept_in_sight(members):
            run(members, directory)
        single = make_members(args.server, directory, "d")
        with kept_in_sight(single):
            run_slowly(single[0], directory)
            run_alone(single[0], directory)
    return 0


if __name__ == "__main__":
    sys.exit(main())
