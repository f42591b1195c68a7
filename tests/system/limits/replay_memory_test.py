"""Short entries can make large rows. Their replay stays within the backlog's budget, except while
the backend is locked."""

import os
import signal

from support.cases.member_case import MemberCase, main
from support.cluster import leader_of
from support.cluster_member import await_same_hash, check_everywhere
from support.member import MEGABYTE
from support.namespaces import cgroup_mounts, showing_memory_limit

MEMORY = 128 * MEGABYTE  # the backlog's budget is an eighth of it
VALUE = "v" * MEGABYTE


def write_again(member, times):
    return [member.put("large", ignore_value=True) for _ in range(times)][-1]


class ReplayMemory(MemberCase):
    def setUp(self):
        super().setUp()
        if not cgroup_mounts():
            self.skipTest("needs a mounted cgroup file system")

    def test_a_follower_applies_the_missed_writes_at_the_pace_of_its_backend(self):
        members = self.cluster("abc")
        leader = leader_of(members)
        away = next(member for member in members if member is not leader)
        leader.put("large", VALUE)
        check_everywhere(members, {"large": VALUE})
        away.stop()
        write_again(leader, 250)
        leader.put("last", "written")
        away.start(through=showing_memory_limit(MEMORY))
        check_everywhere(members, {"last": "written"})
        # The peak includes the mapped pages of the backend, which the hash will read.
        if not os.environ.get("QUORATE_SANITIZED"):
            self.assertLess(away.memory("VmHWM"), MEMORY)
        await_same_hash(members)

    def test_a_restart_applies_more_than_the_budget_while_the_backend_is_locked(self):
        member = self.single()
        member.put("large", VALUE)
        member.stop()
        member.start()
        shell = member.open_shell("BEGIN IMMEDIATE;")
        self.addCleanup(shell.communicate)
        revision = write_again(member, 40)
        member.stop(signal.SIGKILL)
        member.start(through=showing_memory_limit(MEMORY))
        self.assertEqual(member.get("large"), VALUE)
        self.assertEqual(int(member.status()["header"]["revision"]), revision)


if __name__ == "__main__":
    main(side_by_side=True)
