"""Users without a password: they cannot get one, and only a certificate logs them in."""

from support.cases.access_case import AccessCase
from support.cases.member_case import main
from support.certificates import issue, make_ca
from support.clients.access_client import CHEAP_HASHES, basic, send
from support.cluster import leader_of
from support.ctl import endpoints, run_ctl
from support.ports import free_port
from support.waiting import paused

REFUSAL = "created without a password, and cannot get one"
WITHOUT_PASSWORD = {"name": "cert", "options": {"no_password": True}}


class CertificateUserTest(AccessCase):
    def test_a_password_is_refused_before_it_is_proposed(self):
        member, root = self.secured()
        root.call("Auth/UserAdd", **WITHOUT_PASSWORD)
        before = root.call("Auth/AuthStatus")["authRevision"]
        done = run_ctl(endpoints(member), "--user=root:root", "user", "passwd", "cert",
                       "--interactive=false", input="secret\n", status=1)
        self.assertIn(REFUSAL, done.stderr)
        self.assertEqual(root.call("Auth/AuthStatus")["authRevision"], before)

    def test_the_empty_password_still_ends_the_tokens(self):
        _, root = self.secured()
        root.call("Auth/UserAdd", **WITHOUT_PASSWORD)
        before = root.call("Auth/AuthStatus")["authRevision"]
        root.call("Auth/UserChangePassword", name="cert", password="")
        self.assertNotEqual(root.call("Auth/AuthStatus")["authRevision"], before)

    def test_an_empty_password_logs_nobody_in(self):
        member, root = self.secured()
        for name, password in (("unset", ""), ("good", "pw")):
            root.call("Auth/UserAdd", name=name, password=password)
            root.call("Auth/UserGrantRole", user=name, role="root")
            login = basic(name, password)
            statuses = [send(member.port, "PUT", "/kv/a", "", login)[0],
                        send(member.port, "GET", "/v2/keys/", "", login)[0],
                        send(member.port, "POST", "/v3/auth/authenticate",
                             {"name": name, "password": password})[0]]
            self.assertEqual([each < 300 for each in statuses], [bool(password)] * 3, statuses)

    def test_the_certificate_of_a_deleted_user_makes_no_call_on_leases(self):
        make_ca(self.directory)
        (cert, key), (own_cert, own_key) = (issue(self.directory, name, "ca", "IP:127.0.0.1")
                                            for name in ("server", "ann"))
        member, secure = self.member("a", CHEAP_HASHES), f"https://127.0.0.1:{free_port()}"
        member.start(f"--listen-client-urls={member.url},{secure}", "--client-cert-auth",
                     f"--cert-file={cert}", f"--key-file={key}",
                     f"--trusted-ca-file={self.path('ca.crt')}")
        root = self.secure(member)
        root.call("Lease/LeaseGrant", ID=7, TTL=600)

        def as_ann(line):
            return run_ctl(f"--endpoints={secure}", f"--cacert={self.path('ca.crt')}",
                           f"--cert={own_cert}", f"--key={own_key}", "--command-timeout=30s",
                           "--dial-timeout=30s", *line.split())
        lines = ("lease grant 600", "lease timetolive 7", "lease list", "lease keep-alive --once 7")
        for line in lines:
            self.assertEqual(as_ann(line).returncode, 0, line)
        root.call("Auth/UserDelete", name="ann")
        before = root.call("Maintenance/Status")["raftIndex"]
        for line in (*lines, "lease revoke 7"):
            self.assertIn("permission denied", as_ann(line).stderr, line)
        self.assertEqual(root.call("Maintenance/Status")["raftIndex"], before)
        self.assertEqual(as_ann("member list").returncode, 0)

    def test_a_lagging_member_judges_by_the_present_user(self):
        members = self.cluster("abc", CHEAP_HASHES)
        leader = leader_of(members)
        follower = next(member for member in members if member is not leader)
        client = self.anonymous(follower)
        for _ in range(5):
            leader.ask("auth/user/add", WITHOUT_PASSWORD)
            self.assertIn(REFUSAL, client.refusal("Auth/UserChangePassword", name="cert",
                                                  password="secret"))
            with paused(follower.process):
                leader.ask("auth/user/delete", {"name": "cert"})
                leader.ask("auth/user/add", {"name": "cert", "password": "first"})
                change = client.begin("Auth/UserChangePassword", name="cert", password="secret")
            change.result()
            leader.ask("auth/user/delete", {"name": "cert"})


if __name__ == "__main__":
    main()
