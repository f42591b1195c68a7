"""`etcdutl` on the directory of a stopped server."""

import os

from support.cases.cluster_case import ClusterCase
from support.cases.member_case import main
from support.ctl import run_ctl
from support.member import Member


class UtilityTest(ClusterCase):
    def setUp(self):
        super().setUp()
        self.utility = os.path.join(self.directory, "etcdutl")
        os.symlink(self.quoratectl, self.utility)
        self.member = Member(self.program, self.directory)
        self.member.put("key", "value")
        self.member.stop()

    def check(self, status, words_said, *words):
        done = run_ctl(*words, program=self.utility)
        self.assertEqual((done.returncode, done.stdout), (status, ""), done.stderr)
        self.assertIn(words_said, done.stderr)

    def test_work_on_a_stopped_server_keeps_its_data(self):
        place = f"--data-dir={self.member.directory}"
        self.check(0, "finished defragmenting directory", "defrag", place)
        self.check(0, "storage version up-to-date", "migrate", place, "--target-version=3.6")
        self.member.start()
        self.assertEqual(self.member.get("key"), "value")
        self.member.kill()

    def test_refusals_are_those_of_etcdutl(self):
        place = f"--data-dir={self.member.directory}"
        self.check(128, '--target-version cannot be "3"', "migrate", place,
                   "--target-version=3")
        self.check(128, '--target-version "3.4" is too old', "migrate", place,
                   "--target-version=3.4")
        self.check(1, "no such file or directory", "migrate", f"--data-dir={self.directory}/none",
                   "--target-version=3.6")
        os.makedirs(f"{self.directory}/etcd/member/snap")
        with open(f"{self.directory}/etcd/member/snap/db", "wb"):
            pass
        self.check(1, "is the data of etcd", "migrate", f"--data-dir={self.directory}/etcd",
                   "--target-version=3.6")


if __name__ == "__main__":
    main()
