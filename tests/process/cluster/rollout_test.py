#!/usr/bin/python3 -B
"""/readyz?include=peers holds a rolling update until the cluster can lose the next member.

    rollout_test.py --server PROGRAM [unittest's arguments]
"""

import contextlib

from cluster_member import change_members, start_all
from member import free_port, wait_for
from member_case import MemberCase, main

PROBE = "/readyz?include=peers"


def probe(member):
    with contextlib.closing(member.new_connection()) as connection:
        connection.request("GET", PROBE)
        return connection.getresponse().read().decode()


def await_passing(*members):
    for member in members:
        wait_for(f"{member.name} passes", lambda: member.responds(PROBE))


class Rollout(MemberCase):
    def await_held(self, member, reason):
        def is_held():
            response = probe(member)
            self.assertNotEqual(response, "ok\n")
            return reason in response
        wait_for(f"{member.name} says: {reason}", is_held)
        member.await_line(reason)
        wait_for("the plain probe passes", lambda: member.responds("/readyz"))

    def test_a_member_that_nobody_can_dial_is_held(self):
        _, _, c = members = self.cluster("abc")
        await_passing(*members)
        c.stop()
        c.start(f"--listen-peer-urls=http://127.0.0.1:{free_port()}")
        self.await_held(c, "a cannot dial this member")
        c.stop()
        c.start()
        await_passing(c)

    def test_beside_a_dead_voter_an_update_is_held_but_clients_keep_a_member(self):
        a, b, c = members = self.cluster("abc")
        await_passing(*members)
        a.kill()
        await_passing(b, c)
        c.stop()
        c.start()
        self.await_held(c, "a is unreachable")
        for member in (b, c):
            member.stop()
        start_all([b, c])
        wait_for("one passes", lambda: any(member.responds(PROBE) for member in (b, c)))
        a.start()
        await_passing(*members)

    def test_a_sole_voter_passes_beside_a_learner_that_is_down(self):
        a = self.single()
        change_members(a, "add", {"peerURLs": [self.member("b").peer_url], "isLearner": True})
        await_passing(a)


if __name__ == "__main__":
    main()
