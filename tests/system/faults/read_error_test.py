"""A page of a mapped file that the disk fails to read looks like zeros. Within a value, neither the
file's structure nor its hash reveals that. No command and no server takes those zeros for data."""

import glob
import os
from pathlib import Path

from support.cases.cluster_case import ClusterCase
from support.cases.member_case import main
from support.cluster import form
from support.cluster_member import ClusterMember, change_members
from support.ctl import endpoints
from support.encoding import b64
from support.etcd import ETCD, needs_etcd
from support.preload import build_library, preloading
from support.waiting import wait_for

MARK = "the bad block"
VALUE = "a" * 100_000 + MARK + "z" * 100_000
ERROR = "the disk has an error"
ETCD_CATCHUP_ENTRIES = 5000


class ReadErrors(ClusterCase):
    def setUp(self):
        super().setUp()
        self.trigger = Path(self.path("trigger"))
        self.trigger.touch()
        library = build_library(Path(__file__).with_name("failing_map.c"), self.directory)
        self.failing = {**preloading(library), "FAILING_TEXT": MARK,
                        "FAILING_TRIGGER": str(self.trigger)}

    def check_refusal(self, *words):
        with self.subTest(words=words):
            output = self.ctl(*words, status=1, **self.failing)
            self.assertIn(ERROR, self.stderr)
            self.assertNotIn("corrupt", self.stderr)
            self.assertNotIn("aaa", output)

    def etcd(self, *flags):
        member, = form([ClusterMember(ETCD, self.directory, "old", *flags)])
        self.addCleanup(member.stop_if_running)
        member.start()
        member.put("secret", VALUE)
        return member

    def test_every_reader_of_a_backup_fails(self):
        member = self.single()
        revision = member.put("secret", VALUE)
        member.put("later")
        file, folder, restored = self.path("night.db"), self.path("backups"), self.path("restored")
        self.ctl(endpoints(member), "snapshot", "save", file)
        member.stop()
        member.start(f"--backup-dir={folder}", "--backup-continuous")
        wait_for("the first snapshot", lambda: glob.glob(folder + "/*.db"))
        member.put("secret", "newer")
        for source in (file, folder):
            self.check_refusal("snapshot", "restore", source, "--data-dir", restored)
            self.assertFalse(os.path.exists(restored + "/member"))
            for words in (["get", "secret", f"--rev={revision}"], ["history", "secret"], ["log"],
                          ["export", "", f"--rev={revision}"],
                          ["diff", "secret", f"--from-revision={revision}"],
                          ["undo", "secret", f"--to-revision={revision}", "--yes"]):
                self.check_refusal(endpoints(member), *words, "--from-file", source)
        self.assertEqual(member.get("secret"), "newer")
        self.check_refusal("snapshot", "restore", file, "--data-dir", restored,
                           f"--revision={revision}")
        self.check_refusal("snapshot", "status", file)
        self.check_refusal("snapshot", "get", file, "secret")
        os.symlink(self.quoratectl, self.path("etcdutl"))
        self.quoratectl = self.path("etcdutl")
        self.check_refusal("hashkv", file)

    def test_a_member_reads_its_backend_without_the_map(self):
        member = self.single()
        member.put("secret", VALUE)
        member.stop()
        member.environment = self.failing
        member.start()
        self.assertEqual(member.get("secret"), VALUE)
        self.ctl(endpoints(member), "snapshot", "save", self.path("night.db"))
        self.assertIn(VALUE.encode(), Path(self.path("night.db")).read_bytes())

    @needs_etcd
    def test_a_takeover_fails_and_can_be_repeated(self):
        member = self.etcd()
        member.stop()
        member.program, member.environment = self.program, self.failing
        self.assertIn(ERROR, self.refusal(member))
        self.trigger.unlink()
        member.start()
        self.assertEqual(member.get("secret"), VALUE)

    @needs_etcd
    def test_a_snapshot_from_etcd_is_refused_until_it_can_be_read(self):
        leader = self.etcd("--snapshot-count=100")
        leader.put_many((f"filler/{number}", "") for number in range(ETCD_CATCHUP_ENTRIES + 300))
        learner = self.member("new")
        change_members(leader, "add", {"peerURLs": [learner.peer_url], "isLearner": True})
        learner.forms([leader, learner], "--initial-cluster-state=existing")
        learner.environment = self.failing
        learner.spawn()
        learner.await_line(ERROR)
        self.trigger.unlink()
        request = {"key": b64("secret"), "serializable": True}
        learner.await_line("ready to serve")
        reader = learner.another_connection()
        wait_for("the learner has the key", lambda: "kvs" in reader.ask("kv/range", request))
        self.assertEqual(reader.ask("kv/range", request)["kvs"][0]["value"], b64(VALUE))


if __name__ == "__main__":
    main(side_by_side=True)
