"""Chains of certificates for certificate_rules_test.py: random ones, and those on which Quorate
differs from etcd on purpose."""

import dataclasses
import itertools

from support.x509_writer import BMP, PEM_STYLES, PRINTABLE, UTF8, Certificate

ALLOWED_NAME = "node"  # on the peer port
ALLOWED_HOST = "node.site"  # on the client port
HOSTS = f"IP:127.0.0.1 DNS:localhost DNS:{ALLOWED_HOST}"


@dataclasses.dataclass
class Case:
    presented: list  # the file of the certificate
    trusted: list  # the file of the CAs
    revoker: Certificate  # signs the CRL
    revoked: tuple = ()  # serial numbers
    style: str = "strict"
    key_label: str = "PRIVATE KEY"
    is_tls12: bool = False
    host: str = "127.0.0.1"  # under which the command line asks for the server

    def __str__(self):
        def line(each):
            fields = {field.name: getattr(each, field.name) for field in dataclasses.fields(each)
                      if field.repr and getattr(each, field.name) != field.default}
            return f"\n    {fields} signed by {each.signer().subject} {each.signer().key}"
        return (f"presented:{''.join(map(line, self.presented))}\n"
                f"  trusted:{''.join(map(line, self.trusted))}\n"
                f"  {self.revoker.subject} revoked {self.revoked}; {self.style}, {self.key_label}, "
                f"{self.host}, TLS {'1.2' if self.is_tls12 else '1.3'}")


class Generator:
    """Most choices are the usual one, so that a chain has few faults and each of them decides."""

    def __init__(self, random, number):
        self._random = random
        self._site = f"O=site {number}"  # keeps the CAs of different cases apart
        self._keys = itertools.count()

    def _mostly(self, usual, *others, chance=0.1):
        return self._random.choice(others) if self._random.random() < chance else usual

    def _common_fields(self):
        pick = self._mostly
        kind = pick("P-256", "RSA-2048", "RSA-2048", "P-384", "P-521", "Ed25519", chance=0.4)
        return {
            "key": (kind, next(self._keys)),
            "serial": self._random.choice([1, 2, 0x1000, 0x1001, 2**100 + 5]),
            "days": pick((-1, 2), (-9, -2), (2, 9), chance=0.03),
            "digest": pick("SHA256", "SHA384", "SHA512", "PSS", "PSS", "SHA1", chance=0.15),
            "subject_type": pick(UTF8, PRINTABLE, BMP, chance=0.2),
            "subject_id": pick("hash", "", chance=0.4),
            "akid": pick("keyid", "", "", "serial", "wrong", chance=0.6),
            "netscape_type": pick(None, 0, 1),
            "has_unknown_extension": pick(False, True),
            "critical": pick("is_ca usages", "", "extended_usages", "has_unknown_extension",
                             chance=0.4),
        }

    def _ca(self, issuer, level):
        pick = self._mostly
        own_name = f"{self._site},CN=ca {level}"
        made = Certificate(
            pick(own_name, issuer.subject) if issuer else own_name, issuer=issuer,
            version=pick(3, 1, chance=0.06),
            is_ca=pick(True, False, None, chance=0.04),
            path_length=pick(None, 0, 1, 2, chance=0.2),
            usages=pick("keyCertSign cRLSign", "", "", "", "keyCertSign", "cRLSign", chance=0.25),
            extended_usages=pick("", "serverAuth", "clientAuth", "serverAuth clientAuth", "any"),
            permitted=pick("", "DNS:site DNS:localhost", "DNS:.SITE DNS:localhost", "DNS:other",
                           "IP:127.0.0.0/8", "IP:10.0.0.0/8", "email:site", "URI:site",
                           "email:ann@mail.site", "dirName:O=other", chance=0.2),
            excluded=pick("", "DNS:other", "DNS:site", "IP:127.0.0.0/24", "IP:fd00::/8",
                          "email:site", "URI:.site"),
            **self._common_fields())
        if "dirName" not in made.permitted:
            made.critical += pick("", " permitted", chance=0.5)
        return made

    def _leaf(self, issuer):
        pick = self._mostly
        subject = pick(f"{self._site},CN=node", issuer.subject, issuer.subject,
                       "CN=Users,CN=node", "CN=node,CN=other", "CN=node,emailAddress=a@other",
                       chance=0.3)
        is_ca = pick(False, None, None, True, chance=0.4)
        return Certificate(
            subject, issuer=issuer, version=pick(3, 1, chance=0.03), is_ca=is_ca,
            path_length=pick(None, 0, chance=0.05),
            usages=pick("digitalSignature keyEncipherment", "", "keyEncipherment dataEncipherment",
                        "nonRepudiation", "keyAgreement", "keyCertSign", chance=0.5),
            extended_usages=pick("serverAuth clientAuth", "", "", "any", "serverAuth", "clientAuth",
                                 "codeSigning", chance=0.3),
            names=pick(HOSTS, "IP:127.0.0.1 DNS:*.site", "IP:::ffff:127.0.0.1 DNS:NODE.Site",
                       "DNS:LocalHost DNS:*.node.site", "IP:127.0.0.2 DNS:site",
                       HOSTS + " email:ann@mail.site", HOSTS + " email:bob@other",
                       HOSTS + " URI:spiffe://a.site:1/node", chance=0.45),
            **self._common_fields())

    def _twin(self, ca):
        """Another certificate with the same subject."""
        return self._random.choice([
            dataclasses.replace(ca, serial=99, days=(-1, 900)),  # signed anew
            dataclasses.replace(ca, serial=98, days=(-9, -2)),  # its earlier certificate
            dataclasses.replace(ca, key=("P-256", next(self._keys)),  # its successor
                                subject_id=self._random.choice(["hash", ""])),
            dataclasses.replace(ca, issuer=self._ca(None, "stranger")),
        ])

    def case(self):
        random, pick = self._random, self._mostly
        ca_bundle = [self._ca(None, 0)]
        for level in range(1, 1 + random.choice([0, 0, 1, 1, 2, 3])):
            ca_bundle.append(self._ca(ca_bundle[-1], level))
        root, *intermediates = ca_bundle
        leaf = self._leaf(ca_bundle[-1])
        if random.random() < 0.04:
            leaf.issuer = None
        trusted = pick([root], ca_bundle, ca_bundle, ca_bundle[-1:], [leaf],
                       [self._twin(root)], chance=0.45)
        others = pick(intermediates[::-1], ca_bundle[::-1], ca_bundle, intermediates[1:], [],
                      chance=0.4)
        for file in trusted, others:
            if file and random.random() < 0.3:
                twin = self._twin(random.choice(ca_bundle))
                file[:] = random.sample([*file, twin], len(file) + 1)
        return Case(
            [leaf, *others], list(trusted), random.choice(ca_bundle),
            pick((), (3,), (1, 0x1000), (leaf.serial,), (ca_bundle[-1].serial,), chance=0.35),
            style=pick("strict", *PEM_STYLES, chance=0.4),
            key_label=pick("PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY"),
            is_tls12=pick(False, True, chance=0.4), host=random.choice(["127.0.0.1", "localhost"]))


def may_differ(made):
    """Whether a random case has come upon one of the differences of differing_cases()."""
    def is_revoked(each):
        return each.serial in made.revoked and each.signer().subject == made.revoker.subject
    has_limit = any(each.path_length is not None for each in made.trusted + made.presented[1:])
    return (any(each.is_ca is None and each.version == 3 for each in made.trusted)
            or any(each.issuer and is_revoked(each) for each in made.trusted)
            or has_limit and any(each.subject == each.signer().subject
                                 for each in made.presented[1:]))


def random_cases(random, count):
    cases = (Generator(random, number).case() for number in itertools.count())
    return list(itertools.islice(itertools.filterfalse(may_differ, cases), count))


_SITES = itertools.count()


def case(root=(), middle=None, leaf=(), trusts_middle=False, **fields):
    """A valid chain, but for the given fields of its certificates."""
    site = f"O=fixed {next(_SITES)}"
    ids = {"subject_id": "hash", "akid": "keyid"}
    path = [Certificate(**{"subject": f"{site},CN=ca", "key": ("P-256", 0), "is_ca": True,
                           **ids, **dict(root)})]
    if middle is not None:
        path.insert(0, Certificate(**{"subject": f"{site},CN=middle", "key": ("P-256", 1),
                                      "is_ca": True, "issuer": path[0], **ids, **middle}))
    own = Certificate(**{"subject": f"{site},CN=node", "key": ("P-256", 2), "names": HOSTS,
                         "issuer": path[0], "serial": 8, **ids, **dict(leaf)})
    return Case([own] + ([] if trusts_middle else path[:-1]),
                path if trusts_middle else path[-1:], path[-1], **fields)


def cases_of_newer_go():
    """Yields (the case, whether etcd accepts it if built with Go 1.26). Go 1.19 accepts all."""
    policy = "1.3.6.1.4.1.32473.2"
    demanding = {"demands_policy": True, "policy": policy}
    yield case(middle=demanding, leaf={"policy": policy}), True
    yield case(middle=demanding), False
    yield case(middle=demanding, leaf={"policy": policy + ".1"}), False
    yield case(root={"excluded": "DNS:other.site"}, leaf={"names": "DNS:*.site"}), False


def differing_cases():
    """Yields (the words of the manual, the case, where it counts, whether Quorate accepts).
    etcd does the opposite."""
    yield "RSA key", case(leaf={"key": ("RSA-1024", 0)}), "peer port", False
    yield "RSA key", case(root={"key": ("RSA-1024", 0)}), "client port", False
    yield "RSA key", case(root={"key": ("RSA-1024", 0)}), "command line", False
    yield ("intermediate CA in the file", case(middle={}, trusts_middle=True, revoked=(7,)),
           "client port", False)
    yield ("only as the common name", case(leaf={"subject": "CN=localhost", "names": ""},
                                           host="localhost"), "command line", True)
    yield ("no basic constraints", case(root={"is_ca": None, "usages": "keyCertSign"}),
           "peer port", True)
    yield "another string type", case(leaf={"issuer_type": PRINTABLE}), "peer port", True
    yield ("critical name constraint", case(root={"permitted": "dirName:CN=node",
                                                  "critical": "permitted"},
                                            leaf={"subject": "CN=node"}), "peer port", True)
    same_name = {"subject": "O=rolled over,CN=ca"}
    yield ("path length", case(root={**same_name, "path_length": 0}, middle=same_name),
           "peer port", True)
