"""A MemberCase for the commands that save and read snapshots."""

import os

from support.cases.member_case import MemberCase
from support.ctl import run_ctl
from support.waiting import WAIT_SECONDS


class SnapshotCase(MemberCase):
    def run_ctl(self, *words, stdin=b"", **options):
        return run_ctl(*words, input=stdin, cwd=self.directory, timeout=WAIT_SECONDS, text=False,
                       **options)

    def ctl(self, *words, stdin=b""):
        """The output of a command that must succeed."""
        return self.run_ctl(*words, stdin=stdin, status=0).stdout

    def refused(self, *words, stdin=b""):
        """The message of a command that must fail."""
        done = self.run_ctl(*words, stdin=stdin)
        self.assertIn(done.returncode, (1, 5, 128), done.stderr)
        return done.stderr.decode()

    def save(self, member, name="s.db"):
        self.ctl(f"--endpoints={member.url}", "snapshot", "save", name)
        return self.read(name)

    def restore(self, source, member, *flags, cluster=None):
        """Makes the member's directory, and returns the command's messages."""
        everybody = ",".join(f"{each.name}={each.peer_url}" for each in cluster or [member])
        done = self.run_ctl("snapshot", "restore", source, f"--data-dir={member.directory}",
                            f"--name={member.name}", f"--initial-cluster={everybody}",
                            f"--initial-advertise-peer-urls={member.peer_url}", *flags)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stderr.decode()

    def read(self, *names):
        with open(self.path(*names), "rb") as file:
            return file.read()

    def write(self, name, content):
        os.makedirs(os.path.dirname(self.path(name)), exist_ok=True)
        with open(self.path(name), "wb") as file:
            file.write(content)
