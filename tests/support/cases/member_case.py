"""A unittest case with a directory and members of its own. The test's file calls main()."""

import os
import tempfile
import unittest

from support.cluster import QUICK, form, start_all
from support.cluster_member import ClusterMember
from support.program import take_program
from support.side_by_side import SideBySideRunner
from support.waiting import wait_for


def lines_of(member, message):
    return member.lines(message)


def stop(member):
    member.stop()


class MemberCase(unittest.TestCase):
    program = ""

    def setUp(self):
        directory = tempfile.TemporaryDirectory(prefix="quorate-case-")
        self.addCleanup(directory.cleanup)
        self.directory = directory.name

    def path(self, *names):
        return os.path.join(self.directory, *names)

    def member(self, name, *flags):
        """A member that is not started yet. It is killed at the end of the test."""
        member = ClusterMember(self.program, self.directory, name, *QUICK, *flags)
        self.addCleanup(member.stop_if_running)
        return member

    def cluster(self, names, *flags):
        """A running cluster with a member for each letter."""
        members = form([self.member(name, *flags) for name in names])
        start_all(members)
        return members

    def single(self, *flags, name="a"):
        return self.cluster([name], *flags)[0]

    def refusal(self, member, *flags):
        """Starts the member, which must refuse to run. Returns the last line of its log."""
        open(member.log_file, "wb").close()
        member.spawn(*flags)
        try:
            wait_for("the member ends or serves",
                     lambda: member.process.poll() is not None or "ready to serve" in member.log())
        finally:
            member.kill()
        self.assertEqual(member.process.returncode, 1, member.log()[-2000:])
        self.assertNotIn("broken invariant", member.log())
        return member.log().splitlines()[-1]


def main(side_by_side=False):
    take_program("--ctl")
    MemberCase.program = take_program("--server")
    unittest.main(module="__main__", warnings="ignore",
                  testRunner=SideBySideRunner if side_by_side else None)
