"""`du` and `top` against Quorate and etcd."""

import collections
import contextlib
import json
import random
import re
import termios
import threading

from support.cases.cluster_case import ClusterCase
from support.cases.member_case import main
from support.clients.access_client import must, token
from support.clients.plain_client import watching
from support.cluster import leader_of
from support.ctl import endpoints
from support.encoding import key_value
from support.etcd import needs_etcd
from support.seed import announced_seed
from support.waiting import wait_for


@contextlib.contextmanager
def writing(member, key):
    is_over = threading.Event()
    connection = member.another_connection()

    def write():
        while not is_over.wait(0.01):
            connection.put(key, "v")
    thread = threading.Thread(target=write)
    thread.start()
    try:
        yield
    finally:
        is_over.set()
        thread.join()


class OfBothServers:
    def json(self, *words):
        return json.loads(self.ctl(*words, "-w", "json").splitlines()[-1])

    def test_du_adds_up_random_keys(self):
        rng = random.Random(announced_seed())
        member = self.single()
        pairs = {"".join(rng.choices("ab/:", k=rng.randint(1, 8))): "v" * rng.randint(0, 300)
                 for _ in range(1500)}
        puts = [{"request_put": key_value(k, v)} for k, v in pairs.items()]
        for at in range(0, len(puts), 100):
            member.ask("kv/txn", {"success": puts[at:at + 100]})
        for prefix, separator, depth, limit in (("", "/", 1, 10000), ("a", "/", 2, 7),
                                                ("b/", "::", 1, 3), ("none", "/", 1, 5)):
            sizes, counts = collections.Counter(), collections.Counter()
            for key in (key for key in pairs if key.startswith(prefix)):
                parts = key[len(prefix):].split(separator, depth)
                name = key[:len(key) - len(parts[depth])] if len(parts) > depth else key
                sizes[name] += len(key) + len(pairs[key])
                counts[name] += 1
            usage = self.json(endpoints(member), "du", prefix, f"--separator={separator}",
                              f"--depth={depth}", f"--limit={limit}")
            largest = sorted(sizes, key=lambda name: (-sizes[name], name))[:limit]
            self.assertEqual([(e["key"], e["keys"], e["bytes"]) for e in usage["entries"]],
                             [(name, counts[name], sizes[name]) for name in largest])
            self.assertEqual((usage["total"]["keys"], usage["total"]["bytes"]),
                             (counts.total(), sizes.total()))

    def test_du_opens_the_one_folder_of_kubernetes(self):
        member = self.single()
        for key, size in (("/registry/pods/default/a", 300), ("/registry/pods/system/b", 300),
                          ("/registry/secrets/default/c", 200), ("compact_rev_key", 1)):
            member.put(key, "x" * size)
        folders = ["/registry/pods/", "/registry/secrets/"]
        for words, expected in (([], [*folders, "compact_rev_key"]), (["/registry"], folders),
                                (["--limit=1"], folders[:1]),
                                (["--depth=1"], ["/", "compact_rev_key"]),
                                (["/registry/secrets/"], ["/registry/secrets/default/"])):
            usage = self.json(endpoints(member), "du", *words)
            self.assertEqual([entry["key"] for entry in usage["entries"]], expected, words)

    def test_du_on_the_screen(self):
        member = self.single()
        at = endpoints(member)
        member.put("big/a", "x" * 2995)
        member.put("\x1b[2J" + "k" * 200, "x" * 700)
        self.ctl(at, "put", b"\xff", "x" * 95)
        lines = self.ctl(at, "du", "--limit=2").splitlines()
        self.assertRegex(lines[1], r"^ +3\.0 kB .* 1  #{12} +big/$")
        self.assertIn('"\\x1b[2Jkkk', lines[2])
        self.assertRegex(lines[3], r"^ +96 B .*\(the rest\)$")
        self.assertRegex(lines[4], r"^ +4\.0 kB .* 3 +\(total\)$")
        self.assertIn(" \\x62\\x69\\x67\\x2f\n", self.ctl(at, "du", "--hex"))
        screen = re.sub(r"\x1b\[\d+m", "", self.on_terminal(at, "du")).replace("\r\x1b[K", "\n")
        self.assertNotIn("\x1b", screen)
        self.assertLessEqual(max(map(len, screen.splitlines())), 80)
        self.assertEqual(self.json(at, "du")["entries"][2]["key_base64"], "/w==")

    def test_top_counts_requests(self):
        member = self.single("--metrics=extensive")
        at = endpoints(member)
        self.assertEqual(self.json(at, "top", "-n1", "--interval=100ms")["methods"], [])
        with writing(member, "app/key"):
            sample = self.json(at, "top", "-n2")
            screen = self.ctl(at, "top", "-n2", "--interval=300ms")
        [put] = sample["methods"]
        self.assertEqual((put["method"], put["failures_per_second"]), ("Put", 0))
        self.assertTrue(0 < put["requests_per_second"] <= 101, put)
        self.assertTrue(0 < put["median_seconds"] <= put["p99_seconds"] < 10, put)
        self.assertEqual(screen.count("requests/s"), 2)
        self.assertLessEqual(max(map(len, screen.splitlines())), 80)
        self.assertNotIn("\x1b", screen)
        self.check_busiest(sample, screen)


class OfQuorate(OfBothServers, ClusterCase):
    def check_busiest(self, sample, screen):
        self.assertEqual([each["prefix"] for each in sample["prefixes"]], ["app/"])
        self.assertEqual(sample["prefixes"][0]["reads_per_second"], 0)
        self.assertGreater(sample["clients"][0]["writes_per_second"], 0)
        self.assertIn("app/", screen)

    def test_du_shows_history_and_only_what_the_user_may_read(self):
        member = self.single("--bcrypt-cost=4")
        at = endpoints(member)
        for key, value in (("app/a", "x" * 95), ("app/a", "new"), ("secret/a", "x")):
            member.put(key, value)
        self.enable_auth(member)
        [entry] = self.json(at, "--user=ann:pw", "du")["entries"]
        self.assertEqual(entry, {"key": "app/", "folder": True, "keys": 1, "bytes": 8,
                                 "history_revisions": 1, "history_bytes": 100})
        self.assertEqual(self.json(at, "--user=ann:pw", "top", "-n1", "--interval=100ms")["errors"],
                         {})
        self.ctl(at, "top", status=1)
        self.assertIn("--user", self.stderr)

    def test_top_names_the_client_that_leaks(self):
        members = self.cluster("abc", "--bcrypt-cost=4")
        leader = leader_of(members)
        member = next(each for each in members if each is not leader)
        self.enable_auth(member)
        login, at = token(member, "ann", "pw"), [endpoints(member), "--dial-timeout=60s"]

        def ann():
            clients = self.json(*at, "--user=root:pw", "top", "-n1", "--interval=100ms")["clients"]
            return next((each for each in clients if each["client"] == "ann@127.0.0.1"), {})

        def holds(count):
            found = ann()
            return found.get("watches", 0) == found.get("connections", 0) == count
        with contextlib.ExitStack() as watches:
            for _ in range(3):
                watches.enter_context(watching(member, "/kv/app/?watch", authorization=login))
            wait_for("three of each", lambda: holds(3))
            leader.kill()
            wait_for("a new leader", lambda: self.ctl(*at, "--user=root:pw", "put", "k", "v",
                                                      status=None))
        wait_for("none", lambda: holds(0))
        wait_for("a lease call counts", lambda: (
            must(member, "POST", "/v3/lease/grant", {"TTL": 600}, login),
            ann().get("writes_per_second"))[1])
        with watching(member, "/kv/app/?watch", authorization=login):
            self.assertRegex(self.ctl(*at, "--user=root:pw", "top", "-n1", "--interval=100ms"),
                             r"WATCHES CONNS\n(.*\n)*  ann@127.0.0.1 .* 1 +\d\n")
            screen = self.ctl(*at, "--user=ann:pw", "top", "-n1", "--interval=100ms")
        self.assertNotIn("@", screen)
        self.assertIn("only root sees", screen)

    def test_top_ranks_the_client_that_takes_the_bytes_first(self):
        member = self.single("--bcrypt-cost=4")
        for number in range(10):
            member.put(f"app/{number}", "x" * 200_000)
        member.put("small", "x")
        self.enable_auth(member)
        ann, root = token(member, "ann", "pw"), token(member, "root", "pw")
        words = [endpoints(member), "--user=root:pw", "top", "-n1", "--interval=100ms"]

        def with_load(show):
            must(member, "POST", "/v3/kv/range", {"key": "YXBwLw==", "range_end": "YXBwMA=="}, ann)
            for _ in range(30):
                must(member, "POST", "/v3/kv/range", {"key": "c21hbGw="}, root)
            return show(*words)

        def ranked():
            clients = [each for each in with_load(self.json)["clients"] if each["reads_per_second"]]
            return len(clients) == 2 and clients
        lister, reader = wait_for("both are counted", ranked)
        self.assertEqual((lister["client"], reader["client"]), ("ann@127.0.0.1", "root@127.0.0.1"))
        self.assertGreater(lister["read_bytes_per_second"], 100 * reader["read_bytes_per_second"])
        self.assertEqual(lister["written_bytes_per_second"], 0)
        wait_for("the table shows it", lambda: re.search(
            r"READ  WRITTEN WATCHES CONNS\n  ann@127.0.0.1 .* [kM]B/s +0 ", with_load(self.ctl)))

    def test_top_on_a_terminal_outlives_a_member(self):
        members = self.cluster(["m1", "m2", "m3"])
        for key in ("q", "\x03"):
            top = self.terminal(self.quoratectl, endpoints(members[0]), "top", "--cluster",
                                "--interval=200ms")
            wait_for("all members", lambda: "3 endpoints" in top.text())
            if key == "q":
                with writing(members[1], "\x1b[2J/key"):
                    wait_for("the prefix", lambda: '"\\x1b[2J/"' in top.text())
                members[2].kill()
                wait_for("the failure", lambda: f"! {members[2].url}" in top.text())
                members[2].start()
                wait_for("its return", lambda: "3 endpoints" in top.text().rpartition("! ")[2])
            top.type(key)
            self.assertNotIn("\x1b[2J", top.finish())
            self.assertEqual(top.process.returncode, 0)
            self.assertTrue(termios.tcgetattr(top.slave)[3] & termios.ECHO)

    def test_mistakes(self):
        at = endpoints(self.single())
        for words in ("du a b", "du --depth=0", "du --limit=0", "du --separator=", "top x",
                      "top --interval=1ms", "status x"):
            self.ctl(at, *words.split(), status=128)
        self.ctl(at, "du", "-w", "fields", status=4)


@needs_etcd
class OfEtcd(OfBothServers, ClusterCase):
    def setUp(self):
        super().setUp()
        self.use_etcd()

    def check_busiest(self, sample, screen):
        self.assertIsNone(sample["prefixes"])
        self.assertIn("etcd does not report", screen)


if __name__ == "__main__":
    main()
