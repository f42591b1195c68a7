"""`etcdutl hashkv` of a snapshot file equals what the server says of itself, before and after
compactions."""

import json
import os

from support.cases.cluster_case import ClusterCase
from support.cases.member_case import main
from support.ctl import ctl_output, endpoints
from support.etcd import needs_etcd
from support.waiting import WAIT_SECONDS


class FileHashTest(ClusterCase):
    def run_ctl(self, program, *words):
        return ctl_output(*words, "-w", "json", program=program, timeout=WAIT_SECONDS)

    def compare(self, role):
        utility = self.path("etcdutl")
        os.symlink(self.quoratectl, utility)
        client = [self.quoratectl, endpoints(self.lone_server("a", role=role))]
        self.check_now(client, utility)
        for words in (["put", "a", "1"], ["put", "b", "2"], ["put", "a", "3"], ["del", "b"],
                      ["put", "c", "4"], ["compaction", "4"], ["del", "a"], ["compaction", "7"],
                      ["del", "c"]):
            self.run_ctl(*client, *words)
            with self.subTest(role=role, after=words):
                self.check_now(client, utility)

    def check_now(self, client, utility):
        file = self.path("x.db")
        self.run_ctl(*client, "snapshot", "save", file)
        said = json.loads(self.run_ctl(*client, "endpoint", "hashkv"))[0]["HashKV"]
        found = json.loads(self.run_ctl(utility, "hashkv", file))
        self.assertEqual(found["hash"], said["hash"])
        self.assertEqual(found["compactRevision"], said.get("compact_revision", 0))

    def test_quorate(self):
        self.compare("quorate")

    @needs_etcd
    def test_etcd(self):
        self.compare("etcd")


if __name__ == "__main__":
    main()
