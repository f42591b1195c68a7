"""With one of three members down, a change of the members must not cost the quorum."""

import signal

from support.cases.member_case import MemberCase, main
from support.cluster import leader_of
from support.waiting import Wrong

SUCCESSOR = {"peerURLs": ["http://127.0.0.1:1"]}


class OneDownTest(MemberCase):
    def cluster_with_one_down(self, how, *flags):
        """Returns the leader, the living follower and the id of the third member."""
        members = self.cluster("abc", *flags)
        leader = leader_of(members)
        living, down = (member for member in members if member is not leader)
        its_id = down.id()
        down.process.send_signal(how)
        return leader, living, its_id

    def check_refusals(self, how):
        leader, living, down = self.cluster_with_one_down(how)
        for asked, change, request in ((leader, "add", SUCCESSOR), (living, "add", SUCCESSOR),
                                       (living, "remove", {"ID": leader.id()})):
            with self.assertRaisesRegex(Wrong, "etcdserver: unhealthy cluster"):
                asked.ask(f"cluster/member/{change}", request)
        living.ask("cluster/member/remove", {"ID": down})
        living.ask("cluster/member/add", SUCCESSOR)
        living.put("still", "writable")

    def test_a_dead_member_is_removed_before_its_successor_is_added(self):
        self.check_refusals(signal.SIGKILL)

    def test_a_silent_member_counts_as_dead_although_its_connections_are_open(self):
        self.check_refusals(signal.SIGSTOP)

    def test_the_check_can_be_turned_off(self):
        leader, _, _ = self.cluster_with_one_down(signal.SIGKILL, "--strict-reconfig-check=false")
        self.assertEqual(len(leader.ask("cluster/member/add", SUCCESSOR)["members"]), 4)


if __name__ == "__main__":
    main()
