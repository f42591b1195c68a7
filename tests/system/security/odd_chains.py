"""Chains for certificate_rules_test.py on which Go and OpenSSL may disagree: each extension both
critical and not, malformed fields, and hosts behind wildcards and common names under name
constraints."""

import dataclasses
import itertools

import chains
from support.x509_writer import (NULL, PRINTABLE, TRUE, general_name, in_days, integer, name,
                                 named_bits, oid, sequence, tagged)

HOST, SHORT_HOST = "etcd.prod.test", "etcd1"
PLACES = ("leaf", "middle", "root")
POLICY = oid("1.3.6.1.4.1.32473.2")
CA_ISSUERS = oid("1.3.6.1.5.5.7.48.2")
URL = general_name("URI:http://ca.test/")


@dataclasses.dataclass
class Odd:
    """One property of a certificate."""

    words: str
    fields: dict = dataclasses.field(default_factory=dict)  # of Certificate
    places: tuple = PLACES
    # Set if Go 1.26 differs from Go 1.19, which Debian's etcd has. Quorate follows Go 1.26.
    is_accepted_by_new_go: bool | None = None


def extension(words, identifier, content, is_critical=False, **more):
    return Odd(words, {"raw_extensions": ((identifier, is_critical, content),)}, **more)


def subtrees(tag, *bases):
    return sequence(tagged(0xa0 + tag, *map(sequence, bases)))


def names(*others):
    return sequence(general_name("DNS:" + HOST), *others)


# Valid extensions. Each certificate also has basic constraints.
EXTENSIONS = {
    "subjectKeyIdentifier": ("2.5.29.14", tagged(4, b"id")),
    "keyUsage": ("2.5.29.15", named_bits(0, 5)),
    "subjectAltName": ("2.5.29.17", names()),
    "issuerAltName": ("2.5.29.18", sequence(URL)),
    "nameConstraints": ("2.5.29.30", subtrees(0, general_name("DNS:test"))),
    "cRLDistributionPoints": ("2.5.29.31", sequence(sequence(tagged(0xa0, tagged(0xa0, URL))))),
    "certificatePolicies": ("2.5.29.32", sequence(sequence(POLICY))),
    "policyMappings": ("2.5.29.33", sequence(sequence(POLICY, POLICY))),
    "authorityKeyIdentifier": ("2.5.29.35", sequence(tagged(0x80, b"id"))),
    "policyConstraints": ("2.5.29.36", sequence(integer(5, 0x81))),
    "extKeyUsage": ("2.5.29.37", sequence(oid("1.3.6.1.5.5.7.3.1"), oid("1.3.6.1.5.5.7.3.2"))),
    "inhibitAnyPolicy": ("2.5.29.54", integer(1)),
    "authorityInfoAccess": ("1.3.6.1.5.5.7.1.1", sequence(sequence(CA_ISSUERS, URL))),
    "subjectInfoAccess": ("1.3.6.1.5.5.7.1.11", sequence(sequence(oid("1.3.6.1.5.5.7.48.5"), URL))),
    "noCheck": ("1.3.6.1.5.5.7.48.1.5", NULL),
    "netscapeCertType": ("2.16.840.1.113730.1.1", named_bits(0, 1, 5)),
    "unknown": ("1.3.6.1.4.1.32473.1", NULL),
}
CRITICAL_IN_NEW_GO = {
    "subjectKeyIdentifier": False, "authorityKeyIdentifier": False, "authorityInfoAccess": False,
    "policyMappings": True, "policyConstraints": True, "inhibitAnyPolicy": True}


def valid(kind, is_critical):
    return extension(f"{'critical ' * is_critical}{kind}", *EXTENSIONS[kind], is_critical,
                     is_accepted_by_new_go=CRITICAL_IN_NEW_GO.get(kind) if is_critical else None)


def malformed(kind, words, content, **more):
    return extension(f"{kind}: {words}", EXTENSIONS[kind][0], content, **more)


def odd_extensions():
    old_go = {"is_accepted_by_new_go": False}
    for words, other in [
            ("an address of 5 bytes", tagged(0x87, b"12345")),
            ("UTF-8", general_name("DNS:ü.test")),
            *((text, general_name(text)) for text in (
                "URI:http://a b/", "URI:http://a..test/", "URI:1:a", "URI:urn:uuid:1", "URI:a/b",
                "URI:spiffe://u@[::1]:1/a?b#c", "email:ann", "DNS:a..test", "DNS:"))]:
        yield malformed("subjectAltName", words, names(other), places=("leaf",))
    yield extension("a critical SAN of an unknown kind", "2.5.29.17",
                    sequence(general_name("dirName:O=a")), True, places=PLACES[1:])
    for words, content in [
            ("empty", sequence()), ("data after the end", EXTENSIONS["nameConstraints"][1] + NULL),
            ("a final dot", subtrees(0, general_name("DNS:test."))),
            ("a network of 4 bytes", subtrees(1, general_name("IP:10.0.0.0"))),
            ("a mask with a gap", subtrees(1, tagged(0x87, bytes([10, 0, 0, 0, 255, 0, 255, 0])))),
            *((text, subtrees(1, general_name(text))) for text in (
                "DNS:a..test", "email:a b@test", 'email:"a b"@test', "URI:10.0.0.1"))]:
        yield malformed("nameConstraints", words, content, places=PLACES[1:])
    yield malformed("certificatePolicies", "twice", sequence(*[sequence(POLICY)] * 2), **old_go)
    yield malformed("cRLDistributionPoints", "a relative name", sequence(sequence(tagged(
        0xa0, tagged(0xa1, sequence(oid("2.5.4.3"), tagged(PRINTABLE, b"a")))))))
    yield malformed("subjectKeyIdentifier", "data after the end", tagged(4, b"id") + NULL)
    yield malformed("keyUsage", "an unused bit is set", tagged(3, b"\x02\x85"))
    for kind in "certificatePolicies", "authorityInfoAccess":
        yield malformed(kind, "NULL", NULL)
    for kind in "policyMappings", "inhibitAnyPolicy":
        yield malformed(kind, "NULL", NULL, **old_go)
    yield malformed("policyConstraints", "NULL", NULL, places=("root",), **old_go)
    yield extension("basicConstraints: TRUE in BER", "2.5.29.19", sequence(tagged(1, b"\1")))
    yield extension("basicConstraints: a length in BER", "2.5.29.19", b"\x30\x81\x03" + TRUE)
    yield Odd("an extension twice", {"raw_extensions": (("1.3.6.1.4.1.32473.3", False, NULL),) * 2})


def odd_fields():
    def raw(words, places=PLACES, is_accepted_by_new_go=None, **fields):
        return Odd(words, {"raw_fields": fields}, places, is_accepted_by_new_go)
    for tag, text in [(0x17, "never"), (0x17, "200230000000Z"), (0x17, "2001010000Z"),
                      (0x17, "200101000000+0100"), (0x17, "200101000000+0000"),
                      (0x18, "20200101000000Z"), (0x18, "20200101000000.5Z")]:
        yield raw(f"valid from {text}", validity=sequence(tagged(tag, text.encode()), in_days(2)))
    yield raw("version 4", version=tagged(0xa0, integer(3)))
    yield raw("version 2 with extensions", PLACES[:2], version=tagged(0xa0, integer(1)))
    yield raw("a negative serial number", PLACES, False, serial=tagged(2, b"\x85"))
    yield raw("serial number 0", serial=integer(0))
    yield raw("_ in a PrintableString", PLACES[:1], subject=name("CN=a_b", PRINTABLE))
    yield raw("* in a PrintableString", PLACES[:1], subject=name("CN=*.a", PRINTABLE))
    yield raw("a UniversalString", PLACES[:1], subject=name("CN=\0\0\0a", 0x1c))
    yield Odd("explicit curve parameters", {"key_form": "-param_enc explicit"}, PLACES[1:])
    yield Odd("a compressed point", {"key_form": "-conv_form compressed"}, PLACES[1:])
    for kind in "secp256k1", "Ed448":
        yield Odd(kind, {"key": (kind, 0)}, ("middle",))


# OpenSSL refuses this, and Go ignores it. So Go's rules alone decide about the rest of the chain.
WRONG_KEY_ID = Odd("a wrong key identifier", {"akid": "wrong"}, ("leaf",))
# The same in a server's certificate.
NO_SIGNING = Odd("no digitalSignature", {"usages": "nonRepudiation"}, ("leaf",))
# Go refuses this, and OpenSSL accepts it.
NEGATIVE_SERIAL = next(each for each in odd_fields() if "negative" in each.words)

CONSTRAINTS = [{}, {"permitted": "DNS:team.test"}, {"permitted": "DNS:.PROD.test"},
               {"permitted": f"DNS:{SHORT_HOST}"}, {"excluded": f"DNS:{HOST}"},
               {"excluded": f"DNS:prod.test DNS:{SHORT_HOST}"}, {"permitted": "IP:10.0.0.0/8"}]
# (the host, the subject, the SANs)
NAMINGS = [
    *((HOST, "CN=a", "DNS:" + each) for each in (
        HOST, HOST + ".", "*.prod.test", "e*.prod.test", "*d.prod.test", "*.test")),
    *((HOST, subject, "") for subject in (
        f"CN={HOST}", "CN=*.prod.test", "CN=E*.prod.test", "CN=*.prod.test,CN=a.team.test")),
    (HOST, "CN=*.prod.test", "IP:10.0.0.1"), (HOST, f"CN={HOST}", "DNS:a.team.test"),
    (SHORT_HOST, f"CN={SHORT_HOST}", ""), (SHORT_HOST, "CN=a", f"DNS:{SHORT_HOST}")]


def is_host_allowed(host, permitted="", excluded=""):
    def domains(text):
        return [each[4:].lower().lstrip(".") for each in text.split() if each.startswith("DNS:")]

    def covers(domain):
        return f".{host}".endswith(f".{domain}")
    return ((not domains(permitted) or any(map(covers, domains(permitted))))
            and not any(map(covers, domains(excluded))))


@dataclasses.dataclass
class OddCase:
    case: chains.Case
    odds: list  # of (place, Odd)
    is_host_allowed: bool = True

    def by_go(self, by_etcd):
        """Whether Go 1.26 accepts the chain; None if an older etcd cannot tell."""
        known = [odd.is_accepted_by_new_go for _, odd in self.odds]
        return False if False in known else None if True in known and not by_etcd else by_etcd

    def has_odd_root(self):
        return any(place == "root" for place, _ in self.odds)

    def __str__(self):
        return "; ".join(f"{place}: {odd.words}" for place, odd in self.odds)


def odd_case(*odds, host=HOST):
    fields = {"leaf": {"names": "DNS:" + HOST}, "middle": {}, "root": {}}
    for place, odd in odds:
        raw = fields[place].get("raw_extensions", ()) + odd.fields.get("raw_extensions", ())
        raw_fields = {**fields[place].get("raw_fields", {}), **odd.fields.get("raw_fields", {})}
        fields[place].update(odd.fields, raw_extensions=raw, raw_fields=raw_fields)
    return OddCase(chains.case(**fields, host=host), list(odds))


def naming_case(place, constraint, naming, *odds):
    host, subject, sans = naming
    leaf = Odd(f"{subject} {sans} for {host}", {"subject": subject, "names": sans})
    made = odd_case((place, Odd(str(constraint), constraint)), ("leaf", leaf), *odds, host=host)
    made.is_host_allowed = is_host_allowed(host, **constraint)
    return made


def all_cases(random, mixed_count):
    """Each property once, at a random place, and then `mixed_count` combinations."""
    def placed(odd):
        return random.choice(odd.places), odd
    plain = [valid(kind, False) for kind in EXTENSIONS]
    critical = [valid(kind, True) for kind in EXTENSIONS]
    unusual = [*odd_extensions(), *odd_fields()]
    yield odd_case(*itertools.product(PLACES, plain))
    for odd in critical:
        yield odd_case(placed(odd))
    for odd in unusual:
        yield odd_case(placed(odd), placed(WRONG_KEY_ID))
    for constraint, naming in itertools.product(CONSTRAINTS, NAMINGS):
        yield naming_case("middle", constraint, naming)
    for odd in WRONG_KEY_ID, NO_SIGNING, NEGATIVE_SERIAL:
        for naming in NAMINGS[2], NAMINGS[3], NAMINGS[6]:
            yield naming_case("middle", {}, naming, placed(odd))
    for _ in range(mixed_count):
        odds = [random.choice(random.choice([plain, critical, unusual]))]
        odds += random.sample([WRONG_KEY_ID, NEGATIVE_SERIAL], random.choice([0, 0, 1]))
        if random.random() < 0.5:
            yield odd_case(*map(placed, odds))
            continue
        others = [placed(each) for each in odds
                  if not each.words.removeprefix("critical ").startswith(("subjectAlt", "nameCon"))]
        yield naming_case(random.choice(PLACES[1:]), random.choice(CONSTRAINTS),
                          random.choice(NAMINGS), *others)
