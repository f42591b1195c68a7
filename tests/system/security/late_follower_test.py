"""A follower that has missed `auth enable` lets no guest use v2."""

import http.client
import sys

from support.cases.member_case import QUICK, MemberCase, main
from support.clients.access_client import CHEAP_HASHES
from support.clients.v2_client import FORM
from support.cluster import leader_of
from support.cluster_network import Machine, make_networks, run_inside
from support.waiting import WAIT_SECONDS, wait_for


def begin(member, method, path, body=""):
    connection = http.client.HTTPConnection(member.host, member.port, timeout=WAIT_SECONDS)
    connection.request(method, path, body, FORM)
    return connection


class LateFollowerTest(MemberCase):
    def member(self, name, *flags):
        machine = Machine(self.program, self.directory, name, *QUICK, *flags)
        self.addCleanup(machine.stop_if_running)
        return machine

    def test_a_guest_uses_neither_keys_nor_roles(self):
        make_networks()
        members = self.cluster("abc", CHEAP_HASHES)
        leader = leader_of(members)
        follower = next(member for member in members if member is not leader)
        self.assertEqual(begin(follower, "PUT", "/v2/keys/a", "value=0").getresponse().status, 201)
        follower.cut_off()
        leader.ask("auth/user/add", {"name": "root", "password": "pw"})
        leader.ask("auth/user/grant", {"user": "root", "role": "root"})
        leader.ask("auth/enable", {})
        wait_for("the follower has no leader", lambda: "leader" not in follower.status())
        requests = [begin(follower, "PUT", "/v2/keys/a", "value=1"),
                    begin(follower, "DELETE", "/v2/keys/a"),
                    begin(follower, "GET", "/v2/keys/a"),
                    begin(follower, "GET", "/v2/keys/a?quorum=true"),
                    begin(follower, "PUT", "/v2/auth/roles/mine", '{"role":"mine"}')]
        follower.connect()
        for request in requests:
            self.assertIn(request.getresponse().status, (401, 500))  # 500: it has timed out
        self.assertEqual(begin(leader, "PUT", "/v2/keys/a", "value=1").getresponse().status, 401)


if __name__ == "__main__":
    sys.exit(run_inside(main))
