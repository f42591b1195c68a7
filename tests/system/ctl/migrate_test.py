"""migrate v2-to-v3 copies a tree of etcd's v2 into another server, again and again.

Exit status 77 (skipped) when QUORATE_PEERS names no etcd.
"""

import json
import tempfile

from support.cases.cluster_case import ClusterCase
from support.cases.member_case import main
from support.clients.v2_client import ask
from support.ctl import run_ctl
from support.etcd import ETCD, require
from support.lone_server import LoneServer
from support.ports import free_port
from support.waiting import WAIT_SECONDS

MANY = 250  # keys: more than one transaction takes


class MigrateTest(ClusterCase):
    @classmethod
    def setUpClass(cls):
        folder = cls.enterClassContext(tempfile.TemporaryDirectory(prefix="quorate-migrate-"))
        cls.old = cls.enterClassContext(LoneServer("etcd", ETCD, ["--enable-v2"], f"{folder}/old"))
        cls.new = cls.enterClassContext(LoneServer("quorate", cls.program, [], f"{folder}/new"))

    def run_ctl(self, endpoints, words, status=0):
        done = run_ctl(*endpoints, *words, status=status, timeout=WAIT_SECONDS)
        self.stderr = done.stderr
        return done.stdout if status == 0 else done.stderr

    def v2(self, *words):
        endpoint = f"http://127.0.0.1:{self.old.client_port}"
        return self.run_ctl(["--v2", "--endpoints", endpoint], words)

    def v3(self, *words, status=0):
        return self.run_ctl([f"--endpoints=127.0.0.1:{self.new.client_port}"], words, status)

    def migrate(self, *words, status=0):
        return self.v3("migrate", "v2-to-v3", *words, status=status,
                       *[f"--v2-endpoints=http://127.0.0.1:{self.old.client_port}"])

    def test_keys_beyond_the_quota_are_refused_beforehand(self):
        self.new = self.lone_server("small", "--quota-backend-bytes=250000")
        self.addCleanup(self.v2, "rm", "--recursive", "/large")
        for name in "abc":
            self.v2("set", "/large/" + name, "x" * 100_000)
        self.assertIn("of its quota", self.migrate("--prefix=", "/large", status=1))
        self.assertEqual(self.v3("alarm", "list") + self.v3("get", "--prefix", ""), "")

    def test_a_tree_is_copied_and_brought_up_to_date(self):
        self.v2("set", "/app/port", "80")
        self.v2("set", "/app/name", "größe\nzwei")
        self.v2("mkdir", "/empty")
        self.v2("set", "/session", "x", "--ttl", "500")
        self.assertEqual(self.migrate("--prefix=/old"), "3 copied, 0 already there\n")
        self.assertEqual(self.v3("get", "/old", "--prefix"),
                         "/old/app/name\ngröße\nzwei\n/old/app/port\n80\n/old/session\nx\n")
        leases = self.v3("lease", "list").splitlines()[1:]
        self.assertEqual(len(leases), 1)
        self.assertRegex(self.v3("lease", "timetolive", leases[0], "--keys"),
                         r"granted with TTL\((499|500)s\), .*\[/old/session\]")
        self.v2("set", "/app/port", "81")
        self.assertEqual(self.migrate("--prefix=/old"), "2 copied, 1 already there\n")
        self.assertEqual(self.v3("get", "/old/app/port"), "/old/app/port\n81\n")

    def test_one_directory_only(self):
        for i in range(MANY):
            ask(self.old, "PUT", f"/_many/{i}", value="x")
        self.assertEqual(self.migrate("--prefix=", "/_many"),
                         f"{MANY} copied, 0 already there\n")
        self.assertEqual(self.migrate("--prefix=", "/_many"),
                         f"0 copied, {MANY} already there\n")
        self.assertEqual(len(self.v3("get", "/_many/", "--prefix").splitlines()), 2 * MANY)

    def stored(self, prefix):
        return json.loads(self.v3("get", "--prefix", prefix, "-w=json"))["kvs"]

    def test_batches_shrink_to_the_servers_limits(self):
        self.new = self.lone_server("small", "--max-txn-ops=50", "--max-request-bytes=20000")
        for i in range(60):
            ask(self.old, "PUT", f"/_limits/{i}", value="x" * 1000)
        self.assertEqual(self.migrate("--prefix=", "/_limits"), "60 copied, 0 already there\n")
        self.assertEqual(len(self.stored("/_limits/")), 60)
        ask(self.old, "PUT", "/_limits/large", value="x" * 30_000)
        refusal = self.migrate("--prefix=/again", "/_limits", status=1)
        self.assertIn('cannot copy "/again/_limits/large": etcdserver: request is too large',
                      refusal)
        self.assertIn("At least 60 of 61 keys are copied", refusal)

    def test_a_second_run_gives_an_unchanged_key_its_new_ttl(self):
        self.new = self.lone_server("own")
        for seconds in (500, 5000):
            self.v2("set", "/_session/a", "x", "--ttl", str(seconds))
            self.assertEqual(self.migrate("--prefix=", "/_session"), "1 copied, 0 already there\n")
            lease = self.new.ask("lease/timetolive", {"ID": self.stored("/_session/")[0]["lease"]})
            self.assertIn(int(lease["grantedTTL"]), range(seconds - 200, seconds + 1))

    def test_each_kubernetes_object_gets_its_own_revision(self):
        for i in range(5):
            ask(self.old, "PUT", f"/_pods/{i}", value="x")
        self.migrate("--prefix=/registry", "/_pods")
        self.assertEqual(len({kv["mod_revision"] for kv in self.stored("/registry/")}), 5)

    def test_bytes_that_json_cannot_show_are_named(self):
        self.v2("set", "/_binary/text", "größe")
        self.migrate("--prefix=", "/_binary")
        self.assertNotIn("U+FFFD", self.stderr)
        self.v2("set", "/_binary/raw", b"a\xffb")
        self.migrate("--prefix=", "/_binary")
        self.assertIn("1 of the keys has U+FFFD, first that of /_binary/raw", self.stderr)

    def test_a_target_that_is_not_there(self):
        self.v2("set", "/_lonely/a", "x")
        error = self.run_ctl(
            [f"--endpoints=127.0.0.1:{free_port()}", "--command-timeout=200ms"],
            ["migrate", "v2-to-v3", "--prefix=", "/_lonely",
             f"--v2-endpoints=http://127.0.0.1:{self.old.client_port}"], status=1)
        self.assertIn("connection refused", error)

    def test_mistakes(self):
        self.assertIn("--prefix", self.migrate(status=128))
        self.assertIn("100: Key not found (/nope)", self.migrate("--prefix=x", "/nope", status=4))


if __name__ == "__main__":
    require("etcd")
    main()
