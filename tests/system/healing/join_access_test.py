"""--join into a cluster with authentication, and with TLS."""

import json
import os
import ssl
from unittest import mock

from joining import JoinCase, await_reason, wipe
from support.cases.member_case import main
from support.certificates import issue, make_ca
from support.waiting import wait_for

PASSWORD = "open-sesame"


def enable_authentication(member):
    for name in ("root", "guest"):
        member.ask("auth/user/add", {"name": name, "password": PASSWORD})
    member.ask("auth/role/add", {"name": "root"})
    member.ask("auth/user/grant", {"user": "root", "role": "root"})
    member.ask("auth/enable", {})


def await_promotion(member):
    """/readyz needs no login, and a learner is not ready."""
    wait_for(f"{member.name} is promoted", lambda: member.responds("/readyz"))


class Access(JoinCase):
    def test_the_login_of_root_is_needed_and_stays_out_of_the_log(self):
        a = self.single("--bcrypt-cost=4")
        enable_authentication(a)
        b, c = (self.joiner(name, at=[a]) for name in "bc")
        for flags, words in (
                ([], "Joining requires the root role"),
                ([f"--join-user=guest:{PASSWORD}"], "Joining requires the root role"),
                (["--join-user", "root", "--join-password", f"{PASSWORD} "],
                 "Check --join-user and its password"),
                ([f"--join=http://root:{PASSWORD}@{a.host}:{a.port}"], "contain credentials"),
        ):
            with self.subTest(flags=flags):
                self.assertIn(words, self.refusal(b, *flags))
                self.assertNotIn(PASSWORD, b.log())

        with mock.patch.dict(os.environ, ETCD_JOIN_PASSWORD=PASSWORD, ETCD_JOIN_PASWORD=PASSWORD):
            b.spawn("--join-user=root")
        await_promotion(b)

        with open(self.path("password"), "w", encoding="ascii") as file:
            file.write(PASSWORD + "\n")
        login = ("--join-user=root", f"--join-password-file={self.path('password')}")
        c.spawn(*login)
        await_promotion(c)
        wipe(c)
        c.spawn(*login)
        c.await_line("removed a member in order to join")
        await_promotion(c)
        for member in (a, b, c):
            self.assertNotIn(PASSWORD, member.log())

    def issue(self, *names):
        make_ca(self.directory)
        for name in names:
            issue(self.directory, name, "ca", "DNS:localhost")

    def secure(self, name):
        """A member that demands certificates of its clients."""
        member = self.member(name, f"--cert-file={self.path('member.crt')}",
                             f"--key-file={self.path('member.key')}", "--client-cert-auth",
                             f"--trusted-ca-file={self.path('ca.crt')}", "--bcrypt-cost=4")
        member.url = f"https://localhost:{member.port}"
        context = ssl.create_default_context(cafile=self.path("ca.crt"))
        context.load_cert_chain(self.path("root.crt"), self.path("root.key"))
        member.host, member.tls = "localhost", context
        return member

    def test_certificates_are_the_members_own_unless_flags_name_others(self):
        self.issue("member", "root")
        a, b, c = (self.secure(name) for name in "abc")
        a.forms([a])
        a.start()
        join = f"--join=localhost:{a.port}"

        # The certificate is not valid for the address, only for the name.
        b.spawn(f"--join=https://127.0.0.1:{a.port}")
        await_reason(b, "certificate")
        b.kill()
        b.spawn(join)
        await_promotion(b)

        enable_authentication(a)
        self.assertIn("Joining requires the root role", self.refusal(c, join))
        self.assertIn("cannot use TLS for --join",
                      self.refusal(c, join, f"--join-cacert={self.path('none')}"))
        c.spawn(join, f"--join-cert={self.path('root.crt')}",
                f"--join-key={self.path('root.key')}", f"--join-cacert={self.path('ca.crt')}")
        await_promotion(c)

    def test_the_client_certificate_is_the_default_of_the_join_certificate(self):
        self.issue("member", "root")
        a, b = (self.secure(name) for name in "ab")
        a.forms([a])
        a.start()
        enable_authentication(a)
        b.spawn(f"--join=localhost:{a.port}", f"--client-cert-file={self.path('root.crt')}",
                f"--client-key-file={self.path('root.key')}")
        await_promotion(b)
        self.assertNotIn('"setting":"client-cert-file"', b.log())

    def test_a_configuration_file_with_only_the_advertised_urls(self):
        a = self.single("--bcrypt-cost=4")
        enable_authentication(a)
        b = self.member("b")
        with open(self.path("b.json"), "w", encoding="ascii") as file:
            json.dump({"name": "b", "data-dir": b.directory, "join": [a.url],
                       "join-user": "root", "join-password": PASSWORD,
                       "advertise-client-urls": b.url,
                       "initial-advertise-peer-urls": b.peer_url}, file)
        b.command = lambda: [self.program, f"--config-file={self.path('b.json')}"]
        b.start()
        await_promotion(b)
        self.assertNotIn(PASSWORD, b.log())


if __name__ == "__main__":
    main(side_by_side=True)
