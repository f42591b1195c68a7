"""A cluster with a private CA hears of --join-cacert before it loses a disk."""

import json
import ssl

from joining import JoinCase, await_reason, wipe
from support.cases.cluster_case import ClusterCase
from support.cases.member_case import main
from support.certificates import issue, make_ca
from support.ctl import endpoints
from support.waiting import wait_for

WARNING = "set --join-cacert"


class PrivateCa(JoinCase, ClusterCase):
    def setUp(self):
        super().setUp()
        self.ca = make_ca(self.directory, days=100)
        self.cert, self.key = issue(self.directory, "member", "ca", "IP:127.0.0.1", days=100)

    def secure(self, names):
        members = [self.member(name, f"--cert-file={self.cert}", f"--key-file={self.key}",
                               "--bcrypt-cost=4") for name in names]
        for member in members:
            member.url = member.url.replace("http:", "https:")
            member.tls = ssl.create_default_context(cafile=self.ca)
            member.tls.load_cert_chain(self.cert, self.key)
        return members

    def status_of(self, member, *words, status=0):
        return self.ctl(endpoints(member), f"--cacert={self.ca}", f"--cert={self.cert}",
                        f"--key={self.key}", "--command-timeout=30s", "status", *words,
                        status=status)

    def test_the_log_and_status_and_the_wiped_machine_name_the_flag(self):
        members = a, b, _ = self.secure("abc")
        for member in members:
            member.spawn("--bootstrap-expect=3", "--join=" + ",".join(m.url for m in members))
        for member in members:
            member.await_ready().await_line(WARNING)
        wait_for("the cluster is healthy",
                 lambda: self.status_of(a, status=None).startswith("The cluster is healthy."))
        finding, = json.loads(self.status_of(a, "-w=json"))["findings"]
        self.assertEqual((finding["level"], finding["kind"]), ("remark", "join-ca"))
        self.assertIn("a, b and c could not join again", finding["problem"])
        self.assertIn("--join-cacert", finding["advice"])

        wipe(b)
        b.spawn(f"--join={a.url}")
        await_reason(b, "--join-cacert")
        screen = self.status_of(a, status=1)
        self.assertRegex(screen, r"(?s)b +waiting.*Certificates +the first expires in \d+ days\n")
        self.assertNotIn("etcd", screen)
        b.kill()
        b.start(f"--join={a.url}", f"--join-cacert={self.ca}")

    def test_only_a_member_that_could_not_join_is_warned(self):
        a, = self.secure("a")
        a.forms([a])
        a.start().stop()
        a.flags = [flag for flag in a.flags if not flag.startswith("--initial-cluster=")]
        join, proxy = f"--join={a.url}", f"--join=https://localhost:{a.port}"
        other_ca = make_ca(self.directory, "other", days=100)
        cert, key = issue(self.directory, "client", "other")
        of_clients = [f"--trusted-ca-file={other_ca}", f"--join-cert={cert}", f"--join-key={key}"]
        for is_warned, a.environment, flags in (
                (True, {}, [join]),
                (True, {}, [join, *of_clients]),
                (False, {}, []),
                (False, {}, [proxy]),
                (False, {}, [join, f"--join-cacert={self.ca}"]),
                (False, {}, [join, f"--trusted-ca-file={self.ca}"]),
                (False, {"SSL_CERT_FILE": self.ca}, [join])):
            with self.subTest(flags=flags, variables=a.environment):
                open(a.log_file, "wb").close()
                a.spawn(*flags)
                try:
                    a.await_line("ready to serve")
                finally:
                    a.kill()
                self.assertEqual(WARNING in a.log(), is_warned)

    def test_only_root_sees_the_remark(self):
        a, = self.secure("a")
        a.start("--bootstrap-expect=1", f"--join={a.url}")
        for line in ("user add root:pw", "user add ann:pw", "auth enable"):
            self.ctl(endpoints(a), f"--cacert={self.ca}", *line.split())
        self.assertIn("--join-cacert", self.status_of(a, "--user=root:pw"))
        self.assertNotIn("--join-cacert", self.status_of(a, "--user=ann:pw", "--report=-"))


if __name__ == "__main__":
    main()
