"""Writes certificates and CRLs byte by byte, also such as libraries refuse to make."""

import dataclasses
import datetime
import functools
import hashlib
import ipaddress
import subprocess

from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed448, ed25519, padding, rsa

from support.encoding import b64

# ---- DER


def tagged(tag, *parts):
    content = b"".join(parts)
    size = len(content).to_bytes(max(1, (len(content).bit_length() + 7) // 8), "big")
    return bytes([tag] if len(content) < 128 else [tag, 128 + len(size)]) + size + content


def sequence(*parts):
    return tagged(0x30, *parts)


def integer(number, tag=2):
    return tagged(tag, number.to_bytes(number.bit_length() // 8 + 1, "big"))


def oid(dotted):
    first, second, *rest = map(int, dotted.split("."))
    content = bytearray([40 * first + second])
    for number in rest:
        shifts = range(max(0, number.bit_length() - 1) // 7 * 7, 0, -7)
        content += bytes([128 | number >> shift & 127 for shift in shifts] + [number & 127])
    return tagged(6, content)


def named_bits(*numbers):
    return tagged(3, bytes([7 - max(numbers), sum(128 >> number for number in numbers)]))


def in_days(days):
    time = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(days=days)
    return tagged(0x17, time.strftime("%y%m%d%H%M%SZ").encode())


TRUE, NULL = tagged(1, b"\xff"), tagged(5)
UTF8, PRINTABLE, BMP = 0x0c, 0x13, 0x1e


def name(text, string_type=UTF8):
    """`text` is like "O=site,CN=node"."""
    kinds = {"CN": "2.5.4.3", "O": "2.5.4.10", "emailAddress": "1.2.840.113549.1.9.1"}
    encoding = "utf-16-be" if string_type == BMP else "utf-8"
    pairs = (part.split("=") for part in text.split(","))
    return sequence(*(tagged(0x31, sequence(oid(kinds[kind]), tagged(
        0x16 if kind == "emailAddress" else string_type, value.encode(encoding))))
        for kind, value in pairs))


def general_name(text):
    """`text` is like "DNS:a.test", "IP:10.0.0.1", "IP:10.0.0.0/8" or "dirName:O=site"."""
    kind, value = text.split(":", 1)
    if kind == "dirName":
        return tagged(0xa4, name(value))
    if kind != "IP":
        return tagged({"email": 0x81, "DNS": 0x82, "URI": 0x86}[kind], value.encode())
    if "/" not in value:
        return tagged(0x87, ipaddress.ip_address(value).packed)
    network = ipaddress.ip_network(value)
    return tagged(0x87, network.network_address.packed, network.netmask.packed)


# ---- Keys


@functools.cache
def private_key(kind, number):
    """Returns the same key for the same arguments, because RSA keys take long to make."""
    if kind.startswith("RSA"):
        return rsa.generate_private_key(65537, int(kind[4:]))
    if kind.startswith("Ed"):
        return (ed448.Ed448PrivateKey if kind == "Ed448" else ed25519.Ed25519PrivateKey).generate()
    curves = {"P-256": ec.SECP256R1, "P-384": ec.SECP384R1, "P-521": ec.SECP521R1,
              "secp256k1": ec.SECP256K1}
    return ec.generate_private_key(curves[kind]())


def public_bytes(key, form=""):
    """`form` has options of `openssl ec`."""
    der = key.public_key().public_bytes(serialization.Encoding.DER,
                                        serialization.PublicFormat.SubjectPublicKeyInfo)
    if not form:
        return der
    return subprocess.run(f"openssl ec -pubin -inform DER -outform DER {form}".split(), input=der,
                          capture_output=True, check=True).stdout


def key_id(key):
    return hashlib.sha1(public_bytes(key)).digest()


def algorithm_of(key, digest):
    """Returns the identifier of the signature's algorithm, and a function that signs."""
    if isinstance(key, ed25519.Ed25519PrivateKey):
        return sequence(oid("1.3.101.112")), key.sign
    if isinstance(key, ed448.Ed448PrivateKey):
        return sequence(oid("1.3.101.113")), key.sign
    hashing = getattr(hashes, "SHA256" if digest == "PSS" else digest)()
    if isinstance(key, ec.EllipticCurvePrivateKey):
        tail = {"sha1": "1", "sha256": "3.2", "sha384": "3.3", "sha512": "3.4"}[hashing.name]
        return sequence(oid(f"1.2.840.10045.4.{tail}")), lambda x: key.sign(x, ec.ECDSA(hashing))
    if digest == "PSS":
        sha256 = sequence(oid("2.16.840.1.101.3.4.2.1"), NULL)
        mask = sequence(oid("1.2.840.113549.1.1.8"), sha256)
        settings = sequence(tagged(0xa0, sha256), tagged(0xa1, mask), tagged(0xa2, integer(32)))
        return (sequence(oid("1.2.840.113549.1.1.10"), settings),
                lambda x: key.sign(x, padding.PSS(padding.MGF1(hashing), 32), hashing))
    tail = {"sha1": 5, "sha256": 11, "sha384": 12, "sha512": 13}[hashing.name]
    return (sequence(oid(f"1.2.840.113549.1.1.{tail}"), NULL),
            lambda x: key.sign(x, padding.PKCS1v15(), hashing))


# ---- Certificates

KEY_USAGES = ["digitalSignature", "nonRepudiation", "keyEncipherment", "dataEncipherment",
              "keyAgreement", "keyCertSign", "cRLSign"]
EXTENDED_USAGES = {"serverAuth": "1.3.6.1.5.5.7.3.1", "clientAuth": "1.3.6.1.5.5.7.3.2",
                   "codeSigning": "1.3.6.1.5.5.7.3.3", "any": "2.5.29.37.0"}


@dataclasses.dataclass(eq=False)
class Certificate:
    """An extension whose field is None or empty is left out."""

    subject: str
    key: tuple  # the arguments of private_key()
    issuer: "Certificate | None" = dataclasses.field(default=None, repr=False)  # None: itself
    serial: int = 7
    days: tuple = (-1, 2)
    version: int = 3
    digest: str = "SHA256"  # or PSS
    subject_type: int = UTF8
    issuer_type: int | None = None  # None: as in the issuer's subject
    is_ca: bool | None = None
    path_length: int | None = None
    usages: str = ""
    extended_usages: str = ""
    names: str = ""  # for general_name(), with blanks between them
    permitted: str = ""
    excluded: str = ""
    subject_id: str = ""  # "hash"
    akid: str = ""  # "keyid", "wrong", or "serial" for the key, issuer and serial number
    netscape_type: int | None = None  # the bit: 0 for clients, 1 for servers
    has_unknown_extension: bool = False
    policy: str = ""
    demands_policy: bool = False
    critical: str = ""  # the fields whose extensions are critical
    key_form: str = ""  # for public_bytes()
    # Each is (identifier, is critical, content), and replaces the extension of a field above.
    raw_extensions: tuple = ()
    raw_fields: dict | None = None  # DER in place of the version, serial, validity or subject

    def signer(self):
        return self.issuer or self

    def _akid(self):
        signer = self.signer()
        key = b"other" if self.akid == "wrong" else key_id(private_key(*signer.key))
        if self.akid != "serial":
            return sequence(tagged(0x80, key))
        return sequence(tagged(0x80, key),
                        tagged(0xa1, general_name("dirName:" + signer.signer().subject)),
                        integer(signer.serial, 0x82))

    def _extensions(self):
        """Yields (field, identifier, content)."""
        def subtrees(tag, names):
            each = [sequence(general_name(text)) for text in names.split()]
            return tagged(tag, *each) if each else b""
        if self.is_ca is not None:
            length = b"" if self.path_length is None else integer(self.path_length)
            yield "is_ca", "2.5.29.19", sequence(TRUE if self.is_ca else b"", length)
        if self.usages:
            yield "usages", "2.5.29.15", named_bits(*map(KEY_USAGES.index, self.usages.split()))
        if self.extended_usages:
            yield "extended_usages", "2.5.29.37", sequence(
                *(oid(EXTENDED_USAGES[each]) for each in self.extended_usages.split()))
        if self.names:
            yield "names", "2.5.29.17", sequence(*map(general_name, self.names.split()))
        if self.permitted or self.excluded:
            yield "permitted", "2.5.29.30", sequence(subtrees(0xa0, self.permitted),
                                                     subtrees(0xa1, self.excluded))
        if self.subject_id:
            yield "subject_id", "2.5.29.14", tagged(4, key_id(private_key(*self.key)))
        if self.akid:
            yield "akid", "2.5.29.35", self._akid()
        if self.netscape_type is not None:
            yield "netscape_type", "2.16.840.1.113730.1.1", named_bits(self.netscape_type)
        if self.has_unknown_extension:
            yield "has_unknown_extension", "1.3.6.1.4.1.32473.1", NULL
        if self.policy:
            yield "policy", "2.5.29.32", sequence(sequence(oid(self.policy)))
        if self.demands_policy:
            yield "demands_policy", "2.5.29.36", sequence(integer(0, 0x80))

    @functools.cached_property
    def der(self):
        signer = self.signer()
        algorithm, sign = algorithm_of(private_key(*signer.key), self.digest)
        replaced = [identifier for identifier, _, _ in self.raw_extensions]
        own = [(identifier, field in self.critical.split(), content)
               for field, identifier, content in self._extensions()
               if self.version == 3 and identifier not in replaced]
        extensions = [sequence(oid(identifier), TRUE if is_critical else b"", tagged(4, content))
                      for identifier, is_critical, content in (*own, *self.raw_extensions)]
        fields = {
            "version": tagged(0xa0, integer(2)) if self.version == 3 else b"",
            "serial": integer(self.serial),
            "algorithm": algorithm,
            "issuer": name(signer.subject, self.issuer_type or signer.subject_type),
            "validity": sequence(*map(in_days, self.days)),
            "subject": name(self.subject, self.subject_type),
            "key": public_bytes(private_key(*self.key), self.key_form),
            "extensions": tagged(0xa3, sequence(*extensions)) if extensions else b"",
            **(self.raw_fields or {})}
        body = sequence(*fields.values())
        return sequence(body, algorithm, tagged(3, b"\0", sign(body)))


def revocation_list(ca, serials):
    algorithm, sign = algorithm_of(private_key(*ca.key), "SHA256")
    entries = [sequence(integer(serial), in_days(-1)) for serial in serials]
    body = sequence(integer(1), algorithm, name(ca.subject, ca.subject_type),
                    in_days(-1), in_days(2), sequence(*entries) if entries else b"")
    return sequence(body, algorithm, tagged(3, b"\0", sign(body)))


# ---- PEM

PEM_STYLES = ["strict", "Windows", "empty lines", "one line", "short lines", "blanks", "remarks"]


def pem(label, der, style="strict"):
    text = b64(der)
    width = {"one line": len(text), "short lines": 30}.get(style, 64)
    lines = [text[at:at + width] for at in range(0, len(text), width)]
    if style == "blanks":
        lines = [f"  {line[:9]} {line[9:]}\t" for line in lines]
    lines = [f"-----BEGIN {label}-----", *lines, f"-----END {label}-----", ""]
    if style == "remarks":
        lines = ["Bag Attributes: none", lines[0], "Comment: ours", *lines[1:]]
    return {"Windows": "\r\n", "empty lines": "\n\n"}.get(style, "\n").join(lines)


def certificates_pem(certificates, style="strict"):
    return "".join(pem("CERTIFICATE", each.der, style) for each in certificates)


def key_pem(certificate, style="strict", label="PRIVATE KEY"):
    """The key is in PKCS #8, whatever the label says."""
    return pem(label, private_key(*certificate.key).private_bytes(
        serialization.Encoding.DER, serialization.PrivateFormat.PKCS8,
        serialization.NoEncryption()), style)
