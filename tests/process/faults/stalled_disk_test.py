#!/usr/bin/python3 -B
"""The disk under a leader's log stalls while the leader keeps running. The leader transfers
leadership and writes go on. Once its disk works again, it catches up with the others.

strace holds back the calls that sync the log.

    stalled_disk_test.py --server PROGRAM
"""

import argparse
import contextlib
import os
import shutil
import subprocess
import sys
import tempfile

from cluster_member import (await_same_hash, check_everywhere, kept_in_sight, leader_of,
                            make_members, start_all)
from member import Wrong, wait_for

SKIPPED = 77
STRACE = ["strace", "-f", "-qq", "-e", "trace=fdatasync", "-e", "signal=none",
          "-e", "inject=fdatasync:delay_enter=60s"]


def is_strace_allowed():
    if shutil.which("strace") is None:
        return False
    probe = subprocess.run([*STRACE, "true"], check=False, capture_output=True)
    return probe.returncode == 0


def is_held(process):
    for thread in os.listdir(f"/proc/{process}/task"):
        with open(f"/proc/{process}/task/{thread}/status", encoding="ascii") as status:
            if "TracerPid:\t0\n" in status:
                return False
    return True


@contextlib.contextmanager
def standing_still(member, directory):
    """Blocks every fdatasync of the member."""
    with open(f"{directory}/strace", "wb") as calls:
        tracer = subprocess.Popen([*STRACE, "-p", str(member.process.pid)], stderr=calls)
        try:
            wait_for("strace holds every thread", lambda: is_held(member.process.pid))
            yield
        finally:
            tracer.terminate()
            tracer.wait()


def run(members, directory):
    start_all(members)
    members[0].put("before", "1")
    acknowledged = {"before": "1", "meanwhile": "1"}
    slow = leader_of(members)
    others = [member for member in members if member is not slow]
    with standing_still(slow, directory):
        # The leader notices the stalled disk only when it writes.
        with contextlib.suppress(Wrong, OSError):
            slow.another_connection().put("during", "1")
            acknowledged["during"] = "1"
        wait_for("another member leads", lambda: leader_of(others) in others)
        others[0].put("meanwhile", "1")
    slow.await_line("the log's disk stands still; another member shall lead")
    wait_for(f"{slow.name} is back", lambda: slow.another_connection().get("meanwhile") == "1")
    check_everywhere(members, acknowledged)
    await_same_hash(members)


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--server", required=True, metavar="PROGRAM")
    args = parser.parse_args()
    if not is_strace_allowed():
        print("skipped: strace is not there, or not allowed here")
        return SKIPPED
    with tempfile.TemporaryDirectory(prefix="quorate-stalled-") as directory:
        members = make_members(args.server, directory, "abc")
        with kept_in_sight(members):
            run(members, directory)
    return 0


if __name__ == "__main__":
    sys.exit(main())
