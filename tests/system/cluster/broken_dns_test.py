"""A member that cannot resolve the others' names dials nobody, and so cannot send a snapshot."""

import shlex
import sys

from support import own_names
from support.cases import member_case
from support.cluster import QUICK, await_silent, form, lead, leader_of
from support.cluster_member import ClusterMember, change_members
from support.namespaces import unshare
from support.waiting import wait_for

# The leader compacts its log in steps of a thousand entries, down to the catch-up entries.
ENTRIES = 2500
KEPT = "--snapshot-catchup-entries=10"


class NamedMember(ClusterMember):
    """Advertises NAME.test, and resolves only the names that spawn_knowing() gives it."""

    def advertised(self):
        return f"http://{self.name}.test:{self.peer_port}"

    def cluster_flags(self, members):
        everybody = ",".join(f"{member.name}={member.advertised()}" for member in members)
        return [f"--initial-advertise-peer-urls={self.advertised()}",
                f"--initial-cluster={everybody}"]

    def spawn_knowing(self, names):
        hosts = f"{self.directory}.hosts"
        with open(hosts, "w", encoding="ascii") as file:
            print("127.0.0.1 localhost", *(f"{name}.test" for name in names), file=file)
        self.spawn(through=unshare(
            "--mount", script=f'mount --bind {shlex.quote(hosts)} /etc/hosts; exec "$@"'))

    def restart_knowing(self, names):
        self.stop()
        self.spawn_knowing(names)
        self.await_ready()


class BrokenDns(member_case.MemberCase):
    def member(self, name):
        member = NamedMember(self.program, self.directory, name, *QUICK, KEPT)
        self.addCleanup(member.stop_if_running)
        return member

    def setUp(self):
        super().setUp()
        self.members = self.a, self.b, self.c = form([self.member(name) for name in "abc"])
        for member in self.members:
            member.spawn_knowing("abcd")
        for member in self.members:
            member.await_ready()

    def check_catch_up(self, leader):
        self.c.stop()
        leader.put_many([(str(number % 50), str(number)) for number in range(ENTRIES)])
        await_silent(leader, self.c)
        self.c.spawn_knowing("abc")
        self.c.await_ready()
        self.assertEqual(self.c.get("49"), str(ENTRIES - 1))
        self.assertIn("applied snapshot", self.c.log())
        self.assertIs(leader_of(self.members), self.a)

    def check_new_member(self):
        d = self.member("d")
        d.forms([*self.members, d], "--initial-cluster-state=existing")
        change_members(self.a, "add", {"peerURLs": [d.advertised()], "isLearner": True})
        d.spawn_knowing("abcd")
        d.await_line("ready to serve client requests")
        self.assertIsNot(leader_of(self.members), self.b)

    def test_a_follower_that_dials_nobody_leaves_the_leadership_alone(self):
        lead(self.a, self.members)
        self.b.restart_knowing("b")
        self.b.await_line("prober detected unhealthy status")  # four seconds after its start
        self.check_catch_up(self.a)

    def test_a_leader_that_dials_nobody_hands_over_for_a_lagging_member(self):
        self.b.restart_knowing("b")
        lead(self.b, self.members)
        self.check_catch_up(self.b)

    def test_a_leader_that_dials_nobody_hands_over_for_a_new_member(self):
        self.b.restart_knowing("b")
        lead(self.b, self.members)
        self.check_new_member()

    def test_a_leader_that_cannot_dial_only_the_new_member_hands_over(self):
        self.b.restart_knowing("abc")
        lead(self.b, self.members)
        self.check_new_member()

    def test_leases_work_through_a_voter_that_cannot_dial_one_other(self):
        self.b.restart_knowing("bc")
        lease = {"ID": self.b.ask("lease/grant", {"TTL": 600})["ID"]}
        lead(self.a, self.members)
        wait_for("c leads", lambda: leader_of(self.members) is self.c)
        self.assertEqual(self.b.ask("lease/keepalive", lease)["result"]["TTL"], "600")

    def test_a_leader_that_stops_prefers_a_voter_that_dials_it(self):
        self.b.restart_knowing("b")
        self.c.restart_knowing("abc")  # so b has the older connection
        lead(self.a, self.members)
        self.a.stop()
        self.assertIs(leader_of([self.b, self.c]), self.c)


def main():
    own_names.use_own_names("")
    member_case.main(side_by_side=True)


if __name__ == "__main__":
    sys.exit(own_names.run_inside(main))
