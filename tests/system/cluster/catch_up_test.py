"""A member that has fallen behind the others' logs gets a snapshot while clients go on writing. It
survives being killed at each step of the transfer."""

import glob
import os
import sys
import threading

from support.cluster import await_silent, leader_of, start_all
from support.cluster_member import await_same_hash, check_everywhere, temporary_cluster
from support.member import MEGABYTE
from support.program import arguments
from support.waiting import Wrong

# The leader compacts its log in steps of a thousand entries, down to the catch-up entries.
ENTRIES = 2500
KEPT = "--snapshot-catchup-entries=10"

# The test kills the lagging member once after each of these lines in its log.
STEPS = ("receiving database snapshot", "received and saved database snapshot",
         "applying snapshot", "applied snapshot")


class Writer(threading.Thread):
    """Writes through one member until it is told to stop."""

    def __init__(self, member):
        super().__init__()
        self.pairs = {}
        self._member = member.another_connection()
        self._must_stop = threading.Event()
        self._error = None

    def run(self):
        number = 0
        try:
            while not self._must_stop.is_set():
                key, value = f"meanwhile/{number % 100}", str(number)
                self._member.put(key, value)
                self.pairs[key] = value
                number += 1
        except Exception as error:  # finish() raises it in the main thread
            self._error = error

    def finish(self):
        self._must_stop.set()
        self.join()
        if self._error:
            raise self._error
        if not self.pairs:
            raise Wrong("nothing could be written meanwhile")
        return self.pairs


def write_past_the_log(member, pairs, tag):
    written = [(f"{tag}/{number % 50}", f"{tag} {number}") for number in range(ENTRIES)]
    member.put_many(written)
    pairs.update(written)


def run(members):
    start_all(members)
    leader = leader_of(members)
    away, other = (member for member in members if member is not leader)
    pairs = {"large": "v" * MEGABYTE, "gone": "soon"}
    for key, value in pairs.items():
        leader.put(key, value)
    lease = leader.ask("lease/grant", {"TTL": 600})["ID"]
    away.kill()
    del pairs["gone"]
    leader.ask("kv/deleterange", {"key": "Z29uZQ=="})
    leader.put_megabytes(30, "much")

    for number, step in enumerate(("", *STEPS)):
        write_past_the_log(leader, pairs, f"round {number}")
        await_silent(leader, away)
        writer = Writer(other)
        writer.start()
        said = away.log().count(step)
        away.spawn()
        if step:
            away.await_line(step, said + 1)
            away.kill()
            away.spawn()
        away.await_ready()
        pairs.update(writer.finish())
        check_everywhere(members, pairs)
        await_same_hash(members)
        if away.get("gone") is not None:
            raise Wrong("a deleted key is back")
        if lease not in str(away.ask("lease/leases", {})):
            raise Wrong("a lease is missing")
        if os.lstat(f"{away.directory}/member/snap/db").st_ino != os.stat(away.backend).st_ino:
            raise Wrong("member/snap/db is not the new backend")
        if glob.glob(f"{away.directory}/member/kept-*"):
            raise Wrong("the old backend was kept")
        away.kill()

    away.start()
    leader.await_line("sent database snapshot")
    away.await_line("applied snapshot")
    # The member is a full voter again: without it there would be no quorum now.
    other.kill()
    leader_of([leader, away])
    leader.put("last", "word")
    check_everywhere([leader, away], {**pairs, "last": "word"})


def main():
    args = arguments()
    with temporary_cluster(args.server, "abc", KEPT) as members:
        run(members)
    print("the member has caught up each time")


if __name__ == "__main__":
    sys.exit(main())
