"""Command lines from the time of etcdctl 3.3 to 3.5, exactly as people type them."""

import os
import ssl

from support.cases.cluster_case import ClusterCase
from support.cases.member_case import main
from support.certificates import make_certificates
from support.cluster import form, start_all
from support.ctl import endpoints


class RecipesTest(ClusterCase):
    def setUp(self):
        super().setUp()
        os.symlink(self.quoratectl, self.path("etcdctl"))
        self.quoratectl = self.path("etcdctl")

    def mtls_cluster(self):
        make_certificates(self.directory)
        flags = [f"--{side}{flag}" for side in ("", "peer-") for flag in (
            f"cert-file={self.path('server.crt')}", f"key-file={self.path('server.key')}",
            f"trusted-ca-file={self.path('ca.crt')}", "client-cert-auth")]
        members = [self.member(name, *flags, "--election-timeout=2000") for name in "abc"]
        for member in members:
            member.url = member.url.replace("http:", "https:")
            member.peer_url = member.peer_url.replace("http:", "https:")
            member.tls = ssl.create_default_context(cafile=self.path("ca.crt"))
            member.tls.load_cert_chain(self.path("user.crt"), self.path("user.key"))
        start_all(form(members))
        return members

    def test_keys_backup_and_restore_on_three_members_with_mtls(self):
        members = self.mtls_cluster()
        cert, key, ca, backup = map(self.path, ("user.crt", "user.key", "ca.crt", "test.db"))
        everybody = ",".join(member.url for member in members)

        def v2(*words):
            return self.ctl("--cert-file", cert, "--key-file", key, "--ca-file", ca,
                            "--endpoints", everybody, *words)

        def v3(*words):
            return self.ctl("--cert", cert, "--key", key, "--cacert", ca, "--endpoints", everybody,
                            *words, ETCDCTL_API="3")

        self.ctl("--v2", "ls", ETCDCTL_CERT_FILE=cert, ETCDCTL_KEY_FILE=key, ETCDCTL_CA_FILE=ca,
                 QUORATECTL_DEFAULT_ENDPOINTS=everybody)
        pairs = {"/r/p": "z", "a1": "x", "a2": "y"}
        for pair in pairs.items():
            self.assertEqual(v3("put", *pair), "OK\n")
        self.assertEqual(v3("get", "--prefix", "a"), "a1\nx\na2\ny\n")
        self.assertEqual(v3("get", "--from-key", ""), "/r/p\nz\na1\nx\na2\ny\n")
        self.assertEqual(v3("get", "/", "--prefix", "--keys-only"), "/r/p\n\n")
        self.assertEqual(v2("set", "/k", "1"), "1\n")
        for member in members:  # v2 reads locally, so wait until all have applied the write
            self.assertIsNone(member.get("/k"))
        self.assertEqual(v2("get", "/k"), "1\n")
        self.assertEqual(v2("ls", "/"), "/k\n")
        self.assertEqual(v2("member", "list").count("name="), 3)
        self.assertIn("cluster is healthy", v2("cluster-health"))
        self.assertEqual(v2("--timeout=9s", "role", "add", "app"), "Role app created\n")

        self.assertIn(f"Snapshot saved at {backup}\n", v3("snapshot", "save", backup))
        self.assertEqual(v3("del", "--prefix", ""), "3\n")
        for member in members:
            member.kill()
            member.directory += ".restored/"
            self.ctl("--name", member.name, "--initial-advertise-peer-urls", member.peer_url,
                     "--initial-cluster", ",".join(f"{m.name}={m.peer_url}" for m in members),
                     "snapshot", "restore", backup, f"--data-dir={member.directory}",
                     ETCDCTL_API="3")
        start_all(members)
        for member in members:
            self.assertEqual({name: member.get(name) for name in pairs}, pairs)
        self.assertEqual(v2("get", "/k"), "1\n")

    def server_with_both_apis(self):
        server = self.single()
        server.put("/k", "three")
        self.ctl("--v2", endpoints(server), "set", "/k", "two")
        return server.url, endpoints(server)

    def test_a_flag_that_only_v2_has_selects_it(self):
        url, at = self.server_with_both_apis()
        for flags in (f"-C {url}", f"-peers={url}", f"--endpoint {url}", f"--no-sync {at}",
                      f"--endpoints {url} --no-sync", f"{at} -o simple", f"{at} --timeout 9s"):
            self.assertEqual(self.ctl(*flags.split(), "get", "/k"), "two\n", flags)
            self.assertRegex(self.stderr, r"\AUsing the v2 API, because only v2 has -.*\n\Z")
        self.assertEqual(self.ctl("-C", url, "set", "/n", "-5", "--ttl", "60"), "-5\n")
        self.assertIn("cluster is healthy", self.ctl("cluster-health", ETCDCTL_ENDPOINTS=url))
        self.assertEqual(self.stderr, "")
        for words in (["-v"], ["--no-sync", "help"], ["-u", "ann", "user", "add", "--help"]):
            self.assertIn("3.4" if words == ["-v"] else "USAGE:", self.ctl(*words))
        shown = self.on_terminal(at, "--username=ann:secret", "get", "/k")
        self.assertRegex(shown, "v2 API.*--username")
        self.assertNotIn("secret", shown)

    def test_a_likely_mistake_changes_no_user_or_role_of_v2(self):
        url, at = self.server_with_both_apis()
        self.ctl(at, "--no-sync", "user", "add", "root:pw")
        for flag, value, meant in (
                ("--endpoint", url, "--endpoints"), ("-u", "root:secret", "--user"),
                ("--username", "root:secret", "--user"), ("-o", "json", "--write-out"),
                ("-output", "json", "--write-out"), ("--timeout", "9s", "--command-timeout")):
            for line in ("auth enable", "auth disable", "user add ann:pw", "user remove root",
                         "user passwd root", "user grant root --roles a", "role add a",
                         "user revoke root --roles a", "role remove a",
                         "role grant a --path /k --rw", "role revoke a --path /k --rw"):
                self.assertEqual(self.ctl(at, f"{flag}={value}", *line.split(), status=1), "")
                self.assertRegex(self.stderr, f"flag: {flag}\n.*{meant}.*--v2")
                self.assertNotIn("secret", self.stderr)
            self.assertEqual(self.ctl(at, flag, value, "user", "list"), "root\n")
            self.assertIn(f"only v2 has {flag}.", self.stderr)

    def test_no_other_line_selects_v2(self):
        _, at = self.server_with_both_apis()
        for line in ("get /k", "--debug get /k", "--password --no-sync get /k"):
            self.assertEqual(self.ctl(at, *line.split(), ETCDCTL_CA_FILE="x"), "/k\nthree\n")
        for line in ("put /k x", "get /k --prefix", "get /a /z", "get /k -w json", "", "-v put k v",
                     "user add ann --no-password", "member promote 1", "--v2=false get /k",
                     "-v set /k x", "member add b http://127.0.0.1:1 --learner"):
            self.assertEqual(self.ctl(at, "--timeout=9s", *line.split(), status=1), "", line)
            self.assertIn("Error: unknown", self.stderr)
        for line in ("--no-sync get /k", "cluster-health"):
            self.ctl(at, *line.split(), status=1, ETCDCTL_API="3")
        for line in ("set /k x", "mk /new x", "rm /k", "backup --data-dir d"):
            self.ctl(at, *line.split(), status=1)
            self.assertIn("--v2", self.stderr)
            self.assertNotIn("\tget\n", self.stderr)
        self.assertEqual(self.ctl("--v2", at, "get", "/k"), "two\n")

    def test_defrag_takes_the_directory_of_a_stopped_server(self):
        server = self.single()
        server.put("k", "v")
        words = (endpoints(server), "defrag", "--data-dir", server.directory)
        self.ctl(*words, status=1)
        self.assertIn("Failed to defragment etcd data", self.stderr)
        server.stop()
        self.ctl(*words)
        self.assertIn("finished defragmenting directory", self.stderr)
        self.assertEqual(server.start().get("k"), "v")
        os.makedirs(self.path("etcd/member/snap"))
        open(self.path("etcd/member/snap/db"), "wb").close()
        self.ctl(endpoints(server), "defrag", "--data-dir", self.path("etcd"), status=1)
        self.assertIn("etcd's format", self.stderr)


if __name__ == "__main__":
    main(side_by_side=True)
