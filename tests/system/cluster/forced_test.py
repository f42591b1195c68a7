"""--force-new-cluster makes a cluster from the last copy of the data, even if that copy belonged to
a learner or a removed member."""

import os

from support.cases.member_case import MemberCase, main, stop
from support.cluster import leader_of
from support.cluster_member import await_same_hash, change_members
from support.waiting import WAIT_SECONDS, wait_for

FORCE = "--force-new-cluster"


def listed(member):
    return member.ask("cluster/member/list", {})["members"]


class Forced(MemberCase):
    def join(self, first, name, is_learner=False):
        new = self.member(name)
        change_members(first, "add", {"peerURLs": [new.peer_url], "isLearner": is_learner})
        new.forms([first, new], "--initial-cluster-state=existing")
        new.start()
        return new

    def check_works(self, member):
        """The member has its data, survives a restart, and lets a new member replay its log."""
        self.assertEqual([(each["name"], each.get("isLearner")) for each in listed(member)],
                         [(member.name, None)])
        member.put("alone", "yes")
        member.kill()
        member.start()
        self.assertEqual((member.get("key"), member.get("alone")), ("value", "yes"))
        await_same_hash([member, self.join(member, "new")])

    def test_a_learner_becomes_the_only_voter(self):
        voter = self.single()
        voter.put("key", "value")
        learner = self.join(voter, "b", is_learner=True)
        voter.kill()
        learner.kill()
        learner.start("--force-new-cluster")
        self.check_works(learner)

    def test_a_removed_member_goes_on_under_a_new_id(self):
        members = self.cluster("ab")
        removed = leader_of(members)  # the leader is sure to apply its own removal
        removed.put("key", "value")
        old_id = removed.id()
        other = next(member for member in members if member is not removed)
        change_members(other, "remove", {"ID": old_id})
        removed.process.wait(WAIT_SECONDS)
        other.kill()
        removed.start(FORCE)
        self.assertNotEqual(removed.id(), old_id)
        self.check_works(removed)

    def test_the_flag_may_stay_on_until_there_are_other_members(self):
        first = self.single()
        for _ in range(2):
            stop(first)
            first.start(FORCE)
        second = self.join(first, "b")
        first.kill()
        mark = os.path.join(first.directory, "member", "forced")
        self.assertIn(f"delete {mark}", self.refusal(first, FORCE))
        first.start()
        self.assertEqual(len(listed(first)), 2)
        # The last start was without the flag, so the server accepts the flag again.
        first.kill()
        second.kill()
        first.start(FORCE)
        wait_for("the member is alone", lambda: len(listed(first)) == 1)


if __name__ == "__main__":
    main()
