"""Three members lose one of them again and again: it is killed, paused or cut off from the others,
its disk is full, or it loses all data. Meanwhile clients write, read and watch. Writes go on each
time, no acknowledged write is lost, no read is stale, and watchers get every event in order.

    scripts/test tests/system/cluster/cluster_faults_test.py [--seed N] [--rounds N]
"""

import random
import shutil
import signal
import sys
import tempfile
import time

from support.clients.cluster_clients import Crowd, stored_keys
from support.cluster import kept_in_sight, leader_of, start_all
from support.cluster_member import await_same_hash, change_members
from support.cluster_network import Machine, make_networks, run_inside
from support.program import arguments
from support.waiting import wait_for

# So few entries that a returning member often needs a snapshot.
KEPT = "--snapshot-catchup-entries=500"


def kill(member, rest, crowd):
    member.kill()
    crowd.await_writes()
    member.start()


def pause(member, rest, crowd):
    member.process.send_signal(signal.SIGSTOP)
    crowd.await_writes()
    member.process.send_signal(signal.SIGCONT)


def cut_off(member, rest, crowd):
    member.cut_off()
    crowd.await_writes()
    member.connect()


def fill_disk(member, rest, crowd):
    member.fill_disk()
    crowd.await_writes(2000)
    member.free_disk()


def wipe(member, rest, crowd):
    """Deletes the member's data, and adds it again as a new member at the old address."""
    number = member.status()["header"]["member_id"]
    member.kill()
    shutil.rmtree(member.directory)
    change_members(rest[0], "remove", {"ID": number})
    change_members(rest[0], "add", {"peerURLs": [member.peer_url]})
    crowd.await_writes()
    member.start("--initial-cluster-state=existing")


FAULTS = (kill, pause, cut_off, fill_disk, wipe)


def is_back(member, key):
    """True if the member has caught up and accepts writes."""
    try:
        connected = member.another_connection()
        return connected.get(key) == key and connected.put("back", member.name) > 0
    except Exception:
        return False


def run(members, rng, rounds):
    start_all(members)
    crowd = Crowd(members, rng.randrange(1 << 32))
    crowd.await_writes()
    for _ in range(rounds):
        for fault in rng.sample(FAULTS, len(FAULTS)):
            leader = leader_of(members)
            followers = [member for member in members if member is not leader]
            member = leader if rng.random() < 0.5 else rng.choice(followers)
            begun = time.monotonic()
            fault(member, [each for each in members if each is not member], crowd)
            key = crowd.ledger.written()[-1]
            wait_for(f"{member.name} is back", lambda: is_back(member, key))
            print(f"{fault.__name__} {member.name}, {'the leader' if member is leader else ''}: "
                  f"{time.monotonic() - begun:.1f} s, {crowd.ledger.count()} writes", flush=True)
    count = crowd.finish(lambda: stored_keys(members[0]))
    await_same_hash(members)
    print(f"{count} writes, none was lost")


def main():
    args = arguments(has_seed=True, rounds=1)
    make_networks()
    with tempfile.TemporaryDirectory(prefix="quorate-faults-") as directory:
        members = [Machine(args.server, directory, name, KEPT) for name in "abc"]
        for member in members:
            member.forms(members)
        with kept_in_sight(members):
            run(members, random.Random(args.seed), args.rounds)


if __name__ == "__main__":
    sys.exit(run_inside(main))
