"""Runs "A secure member" of docs/cluster.md on three members, with the CA of docs/security.md."""

import re
import shlex
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from support.page import Page
from support.ports import free_port
from support.program import take_program
from support.waiting import WAIT_SECONDS, wait_for

ROOT = str(Path(__file__).resolve().parents[3])
SERVER, CTL = take_program("--server"), take_program("--ctl")


def block_with(page, text):
    [block] = [block for _, _, lines in Page(ROOT, page).blocks()
               if text in (block := "\n".join(lines))]
    return block


class SecureMemberTest(unittest.TestCase):
    def setUp(self):
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.addresses = {f"10.0.0.{number}:{port}": f"127.0.0.1:{free_port()}"
                          for number in (1, 2, 3) for port in (2379, 2380)}
        subprocess.run(["bash", "-ec", block_with("docs/security.md", "-keyout ca.key")],
                       cwd=self.home, check=True)
        (self.home / "root-password").write_text("secret\n")

    def arguments(self, command):
        command = re.sub(r"10\.0\.0\.\d:\d+", lambda found: self.addresses[found[0]], command)
        return shlex.split(command.replace("\\\n", ""))[1:]

    def start(self, number):
        command = block_with("docs/cluster.md", "--join-cacert ca.crt")
        command = command.replace("n1", f"n{number}").replace("//10.0.0.1", f"//10.0.0.{number}")
        server = self.enterContext(
            subprocess.Popen([SERVER, *self.arguments(command)], cwd=self.home))
        self.addCleanup(server.kill)
        return server

    def ctl(self, *words):
        *flags, _ = self.arguments(block_with("docs/cluster.md", "--password-file root-password"))
        return subprocess.run([CTL, *flags, *words], cwd=self.home, capture_output=True, text=True,
                              timeout=WAIT_SECONDS, check=False)

    def voters(self):
        lines = self.ctl("member", "list").stdout.splitlines()
        return {line.split(",")[0] for line in lines if line.endswith(", false")}

    def test_a_wiped_member_returns_with_the_same_command(self):
        first, _, _ = (self.start(number) for number in (1, 2, 3))
        wait_for("a put", lambda: self.ctl("put", "colour", "green").returncode == 0)
        wait_for("three voters", lambda: len(self.voters()) == 3)
        before = self.voters()
        self.assertEqual(len(before), 3)
        self.assertIn("user name is empty",
                      self.ctl("--user=", "--password-file=", "get", "colour").stderr)

        first.kill()
        first.wait()
        shutil.rmtree(self.home / "n1.etcd")
        self.start(1)
        wait_for("a new voter", lambda: len(now := self.voters()) == 3 and now != before)
        self.assertNotIn("--join-cacert", self.ctl("status").stdout)
        self.assertEqual(self.ctl("get", "colour").stdout, "colour\ngreen\n")


if __name__ == "__main__":
    unittest.main(warnings="ignore")
