"""A follower dials the leader for leases and promotions, so the leadership leaves a member that
cannot be dialed."""

from support.cases.member_case import MemberCase, main
from support.cluster import form, lead, leader_of, start_all
from support.cluster_member import change_members
from support.etcd import ETCD, needs_etcd
from support.ports import free_port
from support.waiting import wait_for


class UndialableLeader(MemberCase):
    def start(self, etcd=""):
        members = self.a, self.b, self.c = form([self.member(name) for name in "abc"])
        for member in members:
            if member.name in etcd:
                member.use(ETCD)
        start_all(members)
        self.members = members
        self.lease = {"ID": self.b.ask("lease/grant", {"TTL": 600})["ID"]}

    def move_the_peer_port(self):
        self.a.stop()
        self.a.peer_url = f"http://127.0.0.1:{free_port()}"
        self.a.start()

    def check_leases(self):
        wait_for("another member leads", lambda: leader_of(self.members) is not self.a)
        for member in self.members:
            self.assertEqual(member.ask("lease/keepalive", self.lease)["result"]["TTL"], "600")
            self.assertGreater(int(member.ask("lease/timetolive", self.lease)["TTL"]), 0)

    def check_moved_port(self):
        self.move_the_peer_port()
        for _ in range(2):
            lead(self.a, self.members)
            self.check_leases()

    def test_the_leader_listens_on_another_port(self):
        self.start()
        self.check_moved_port()

    @needs_etcd
    def test_the_followers_are_etcd(self):
        self.start(etcd="bc")
        self.check_moved_port()

    @needs_etcd
    def test_the_leader_is_etcd(self):
        self.start(etcd="a")
        self.check_moved_port()

    def test_the_leader_gets_a_wrong_url_while_its_streams_stay_open(self):
        self.start()
        lead(self.a, self.members)
        change_members(self.a, "update",
                       {"ID": self.a.id(), "peerURLs": [f"http://127.0.0.1:{free_port()}"]})
        self.check_leases()


if __name__ == "__main__":
    main(side_by_side=True)
