"""A unittest case with a directory and members of its own. The test's file calls main()."""

import json
import os
import sys
import tempfile
import unittest

from cluster_member import ClusterMember, start_all
from member import WAIT_SECONDS, wait_for

QUICK = ("--heartbeat-interval=50", "--election-timeout=500")


def lines_of(member, message):
    """The lines of its log with that message, so far."""
    lines = (json.loads(line) for line in member.log().splitlines() if line.endswith("}"))
    return [line for line in lines if line["msg"] == message]


def stop(member):
    member.process.terminate()
    member.process.wait(WAIT_SECONDS)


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
        members = [self.member(name, *flags) for name in names]
        for member in members:
            member.forms(members)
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


def main():
    """FILE --server PROGRAM [unittest's arguments]"""
    at = sys.argv.index("--server")
    MemberCase.program = os.path.abspath(sys.argv[at + 1])
    unittest.main(module="__main__", warnings="ignore", argv=sys.argv[:at] + sys.argv[at + 2:])
