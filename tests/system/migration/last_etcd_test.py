"""`migrate check` reports after the first move what would otherwise fail only after the last."""

import subprocess

from support.cases.cluster_case import ClusterCase
from support.cases.member_case import main, stop
from support.certificates import issue
from support.cluster import start_all
from support.cluster_member import write_again
from support.ctl import endpoints
from support.etcd import ETCD, needs_etcd
from support.ports import free_port
from support.waiting import wait_for

SUITE = "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA"


@needs_etcd
class LastEtcd(ClusterCase):
    def certificate(self, name):
        return issue(self.directory, name, hosts="IP:127.0.0.1")

    def etcds(self, *flags, names="abc", certificate=None):
        if certificate:
            flags += (f"--peer-cert-file={certificate[0]}", f"--peer-key-file={certificate[1]}",
                      f"--peer-trusted-ca-file={certificate[0]}", "--peer-client-cert-auth")
        members = [self.member(name, *flags) for name in names]
        for member in members:
            member.use(ETCD)
            if certificate:
                member.peer_url = member.peer_url.replace("http:", "https:")
        for member in members:
            member.forms(members)
        start_all(members)
        return members

    def move(self, member, *flags):
        stop(member)
        member.use(self.program)
        member.start(*flags)

    def check(self, member, *words, status=0):
        """Waits until `migrate check` gets past the effects of a restart, and returns its text."""
        said = []

        def has_settled():
            said[:] = [self.ctl(endpoints(member), *words, "migrate", "check", status=None)]
            return said[0] and "returns no status" not in said[0] and "no leader" not in said[0]
        wait_for("all members give a status", has_settled)
        self.assertEqual(self.status, status, said[0])
        return said[0]

    def test_a_moved_member_that_cannot_dial_stands_in_the_way(self):
        a, b, _ = self.etcds(certificate=self.certificate("peer"))
        cert, key = self.certificate("stranger")
        refused = (f"--peer-client-cert-file={cert}", f"--peer-client-key-file={key}")
        stop(a)
        a.use(self.program)
        a.spawn(*refused, f"--listen-peer-urls=https://127.0.0.1:{free_port()}")
        a.await_line("serving peer traffic")  # but no member reaches it
        self.assertIn("Blocker: a is running, but returns no status",
                      self.ctl(endpoints(b), "--command-timeout=3s", "migrate", "check", status=1))
        self.move(a, *refused)
        write_again([a])  # the connections of etcd hide the fault
        said = self.check(b, status=1)
        self.assertIn("Blocker: a cannot connect to the peer URL of b", said)
        self.assertNotIn("b cannot connect", said)
        self.move(a)
        self.assertIn("No blockers found", self.check(b))

    def test_a_moved_member_that_cannot_be_dialled_stands_in_the_way(self):
        a, b, _ = self.etcds()
        self.move(a, f"--listen-peer-urls=http://127.0.0.1:{free_port()}")
        said = self.check(b, status=1)
        self.assertIn("Blocker: b cannot connect to the peer URL of a", said)
        self.assertNotIn("a cannot connect", said)

    def test_the_last_move_works_with_one_cipher_suite_and_signed_tokens(self):
        cert, key = self.certificate("peer")
        members = self.etcds(f"--cipher-suites={SUITE}", "--bcrypt-cost=4",
                             f"--auth-token=jwt,sign-method=ES256,pub-key={cert},priv-key={key}",
                             certificate=(cert, key))
        self.enable_auth(members[0])
        token = members[0].ask("auth/authenticate", {"name": "root", "password": "pw"})["token"]
        for member in members:
            stop(member)
            member.use(self.program)
            member.spawn()
            member.await_line('"msg":"took over')
            self.check(member, "--user=root:pw")
        for member in members:
            self.ctl(endpoints(member), f"--auth-jwt-token={token}", "put", "key", "value")

    def test_calls_that_an_old_etcd_leaves_open_get_a_note(self):
        member, = self.etcds("--bcrypt-cost=4", names="a")
        self.assertNotIn("requires authentication", self.check(member))
        self.enable_auth(member)
        self.ctl(endpoints(member), "member", "list", status=None)
        is_open = self.status == 0
        self.assertEqual("requires authentication" in self.check(member, "--user=root:pw"), is_open)

    def test_v2_inside_v3_stands_in_the_way(self):
        usage = subprocess.run([ETCD, "--help"], capture_output=True, text=True, check=False)
        if "enable-v2v3" not in usage.stdout + usage.stderr:
            self.skipTest("this etcd has dropped the flag")
        member = self.member("a", "--enable-v2", "--experimental-enable-v2v3=/v2/")
        member.use(ETCD)
        member.forms([member])
        member.spawn()
        member.await_line("ready to serve")  # with this flag, /health of etcd 3.4 fails
        self.assertIn("Blocker: etcd runs with --experimental-enable-v2v3",
                      self.check(member, status=1))


if __name__ == "__main__":
    main()
