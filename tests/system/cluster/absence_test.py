"""A member that was stopped for more writes than the leader has in memory catches up from the
leader's disk, unless a snapshot is quicker."""

import shutil

from support.cases.member_case import MemberCase, main
from support.cluster import leader_of
from support.cluster_member import await_same_hash, check_everywhere
from support.member import MEGABYTE

# The leader has at most 6,250 applied entries in memory.
ENTRIES = 7000


class Absence(MemberCase):
    def snapshots_after_absence(self, megabytes, is_leader_away):
        if shutil.disk_usage(self.path()).free < 2000 * MEGABYTE:
            self.skipTest("the disk has no spare space")
        members = self.cluster("abc")
        leader = leader_of(members)
        leader.put_megabytes(megabytes)
        away = leader if is_leader_away else next(m for m in members if m is not leader)
        check_everywhere(members, {"filler": leader.get("filler")})
        away.stop()
        earlier = len(away.lines("applied snapshot"))  # if its first start was late
        written = [(f"key/{number % 50}", str(number)) for number in range(ENTRIES)]
        leader_of([member for member in members if member is not away]).put_many(written)
        away.start()
        check_everywhere(members, dict(written))
        await_same_hash(members)
        return len(away.lines("applied snapshot")) - earlier

    def test_a_follower_gets_only_the_missed_writes(self):
        self.assertEqual(self.snapshots_after_absence(40, is_leader_away=False), 0)

    def test_a_leader_gets_only_the_missed_writes(self):
        self.assertEqual(self.snapshots_after_absence(40, is_leader_away=True), 0)

    def test_a_small_store_arrives_as_a_snapshot(self):
        self.assertEqual(self.snapshots_after_absence(1, is_leader_away=False), 1)


if __name__ == "__main__":
    main(side_by_side=True)
