"""A move from etcd works with etcd's certificates, or fails before anything is converted."""

import dataclasses
import os

from support.cases.cluster_case import ClusterCase
from support.cases.member_case import main, stop
from support.cluster import start_all
from support.cluster_member import check_everywhere, write_again
from support.ctl import endpoints
from support.etcd import ETCD, needs_etcd
from support.ports import free_port
from support.x509_writer import Certificate, certificates_pem, key_pem, revocation_list

CA = Certificate("CN=ca", ("P-256", "ca"), is_ca=True)
WEAK_CA = Certificate("CN=old ca", ("RSA-1024", "ca"), is_ca=True)


def warnings_of(member):
    return [line for line in member.log().splitlines()
            if "may be rejected after the migration" in line]


def issued(ca=CA, **fields):
    return Certificate(**{"subject": "CN=store", "key": ("P-256", "own"), "issuer": ca,
                          "names": "IP:127.0.0.1", **fields})


@needs_etcd
class Move(ClusterCase):
    def write(self, name, content):
        with open(self.path(name), "wb") as file:
            file.write(content if isinstance(content, bytes) else content.encode())
        return self.path(name)

    def flags(self, prefix, own, *trusted):
        """`prefix` is "peer-" or empty."""
        return [f"--{prefix}cert-file={self.write(prefix + 'own.crt', certificates_pem([own]))}",
                f"--{prefix}key-file={self.write(prefix + 'own.key', key_pem(own))}",
                f"--{prefix}trusted-ca-file="
                + self.write(prefix + "ca.crt", certificates_pem(trusted or [own.issuer]))]

    def etcds(self, names, *flags):
        members = [self.member(name, *flags) for name in names]
        for member in members:
            member.use(ETCD)
            if any(flag.startswith("--peer-") for flag in flags):
                member.peer_url = member.peer_url.replace("http:", "https:")
        for member in members:
            member.forms(members)
        start_all(members)
        members[0].put("key", "from etcd")
        return members

    def move(self, member, *flags):
        stop(member)
        member.use(self.program)
        member.start(*flags)

    def move_all(self, members):
        for member in members:
            self.assertIn("No blockers found", self.check(members[0]))
            self.move(member)
            write_again([member])
            self.assertEqual(warnings_of(member), [])
        check_everywhere(members, {"key": "from etcd"})

    def check(self, member, status=0):
        return self.ctl(endpoints(member), "--command-timeout=30s", "migrate", "check",
                        status=status)

    def refused_takeover(self, member, *flags):
        """Returns the reason, after it has seen that etcd starts again."""
        stop(member)
        member.use(self.program)
        reason = self.refusal(member, *flags)
        self.assertIn("Nothing was converted", reason)
        self.assertFalse(os.path.exists(member.backend))
        member.use(ETCD)
        member.start()
        self.assertEqual(member.get("key"), "from etcd")
        return reason

    def test_a_cluster_moves_with_a_certificate_that_only_go_accepts(self):
        own = issued(subject=CA.subject, usages="keyEncipherment dataEncipherment")
        self.move_all(self.etcds("abc", *self.flags("peer-", own)))

    def test_a_cluster_moves_with_automatic_certificates(self):
        self.move_all(self.etcds("ab", "--peer-auto-tls"))

    def test_a_weak_peer_ca_stops_the_first_step(self):
        a, _ = self.etcds("ab", *self.flags("peer-", issued(WEAK_CA)))
        said = self.check(a, status=1)
        self.assertIn(f"Blocker: Quorate would refuse the peer certificate of a at {a.peer_url}",
                      said)
        self.assertIn('signed by "CN=old ca" with a key of only 1024 bits', said)
        self.assertIn("only 1024 bits", self.refused_takeover(a))

    def test_a_certificate_that_has_expired_since_the_start_stops_the_first_step(self):
        a, _ = self.etcds("ab", *self.flags("peer-", issued()))
        self.write("peer-own.crt", certificates_pem([issued(days=(-9, -2))]))
        self.assertIn("has expired", self.check(a, status=1))
        self.write("peer-own.crt", certificates_pem([issued()]))
        expired = self.write("expired.crt", certificates_pem([issued(days=(-9, -2))]))
        self.assertIn("has expired", self.refused_takeover(a, f"--peer-cert-file={expired}"))

    def test_the_takeover_checks_the_certificate_with_which_it_dials(self):
        a, _ = self.etcds("ab", *self.flags("peer-", issued()))
        own = issued(serial=8, extended_usages="serverAuth")
        dials = [f"--peer-client-cert-file={self.write('dials.crt', certificates_pem([own]))}",
                 f"--peer-client-key-file={self.path('peer-own.key')}"]
        reason = self.refused_takeover(a, *dials)
        self.assertIn("when this member dials them", reason)
        self.assertIn("lacks clientAuth", reason)
        crl = self.write("list.crl", revocation_list(CA, [issued().serial]))
        self.assertIn("revoked", self.refused_takeover(a, f"--peer-crl-file={crl}"))

    def test_the_check_does_not_advise_removing_a_member_that_it_cannot_verify(self):
        url = f"https://127.0.0.1:{free_port()}"
        a = self.member("a", *self.flags("", issued(names="DNS:elsewhere")))
        a.use(ETCD)
        a.forms([a], f"--listen-client-urls={a.url},{url}", f"--advertise-client-urls={url}")
        a.start()
        said = self.ctl(endpoints(a), "--command-timeout=5s", "migrate", "check", status=1)
        self.assertIn("It may be healthy", said)
        self.assertNotIn("remove", said)

    def test_a_single_server_moves_with_a_peer_certificate_that_nobody_sees(self):
        (a,) = self.etcds("a", *self.flags("peer-", issued(days=(-9, -2))))
        self.move_all([a])

    def test_a_member_moves_that_trusts_only_the_ca_of_the_others(self):
        other_ca = dataclasses.replace(CA, subject="CN=other ca", key=("P-256", "other"))
        a, _ = self.etcds("ab", *self.flags("peer-", issued(), CA, other_ca))
        stop(a)
        a.use(self.program)
        a.spawn(f"--peer-trusted-ca-file={self.write('other.crt', certificates_pem([other_ca]))}")
        a.await_line("took over etcd's data directory")
        self.assertIn("unknown authority", warnings_of(a)[0])

    def test_a_bad_client_ca_stops_the_takeover_if_it_is_in_use(self):
        (a,) = self.etcds("a")
        with_tls = f"--listen-client-urls={a.url},https://127.0.0.1:{free_port()}"
        for trusted, signer in ([WEAK_CA], CA), ([CA, WEAK_CA], WEAK_CA):
            reason = self.refused_takeover(a, with_tls, *self.flags("", issued(signer), *trusted))
            self.assertIn("would reject the clients of a CA", reason)
        middle = Certificate("CN=middle", ("P-256", "middle"), CA, serial=9, is_ca=True)
        crl = self.write("list.crl", revocation_list(CA, [middle.serial]))
        self.assertIn("is revoked", self.refused_takeover(
            a, with_tls, f"--client-crl-file={crl}", *self.flags("", issued(middle), CA, middle)))
        self.move(a, with_tls, *self.flags("", issued(), CA, WEAK_CA))
        self.assertIn("only 1024 bits", warnings_of(a)[0])


if __name__ == "__main__":
    main()
