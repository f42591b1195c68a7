"""Members on machines of their own, under load. One link that refuses connections causes no
election. If a majority's links do, or the leader's process ends, the majority elects at once.

Skipped where the system allows no networks in namespaces.
"""

import contextlib
import subprocess
import sys
import tempfile
import urllib.parse

from patient_cluster import FLAGS, await_successor, expect, finish, grow, others_than, term_of
from support.clients.cluster_clients import Crowd
from support.cluster import kept_in_sight, leader_of
from support.cluster_member import await_same_hash
from support.cluster_network import Machine, make_networks, run_inside
from support.program import arguments

SUSPICION = "the leader's process seems to have exited"


class WalledMachine(Machine):
    @contextlib.contextmanager
    def refusing(self, other):
        """Acts like a firewall that rejects: this machine's own kernel gets the packets for the
        other member, and responds with resets."""
        route = ["local", urllib.parse.urlsplit(other.peer_url).hostname, "dev", "lo"]
        subprocess.run([*self._inside, "ip", "route", "add", *route], check=True)
        yield
        subprocess.run([*self._inside, "ip", "route", "delete", *route], check=True)


def check_one_link(members, crowd):
    leader = leader_of(members)
    follower, term = others_than(leader, members)[0], term_of(leader)
    with follower.refusing(leader):
        follower.await_line(SUSPICION)
        crowd.await_writes()
    await_same_hash(members)
    expect("the terms", [term_of(member) for member in members], [term] * len(members))


def check_links_of_majority(members, crowd):
    leader = leader_of(members)
    followers, term = others_than(leader, members), term_of(leader)
    with followers[0].refusing(leader), followers[1].refusing(leader):
        successor = await_successor(followers, term)
        successor.put("written without", leader.name)
    crowd.await_writes()
    expect("the leader", leader_of(members).name, successor.name)


def check_kill(members, crowd):
    leader = leader_of(members)
    term = term_of(leader)
    leader.kill()
    await_successor(others_than(leader, members), term)
    crowd.await_writes()
    leader.start()


def main():
    args = arguments()
    make_networks()
    with tempfile.TemporaryDirectory(prefix="quorate-refused-") as directory:
        members = [WalledMachine(args.server, directory, name, *FLAGS) for name in "abc"]
        with kept_in_sight(members):
            grow(members)
            crowd = Crowd(members, seed=1, pause=0.02)
            for check in (check_one_link, check_kill, check_links_of_majority):
                check(members, crowd)
            finish(crowd, members)
    print("only a majority's evidence caused elections")


if __name__ == "__main__":
    sys.exit(run_inside(main))
