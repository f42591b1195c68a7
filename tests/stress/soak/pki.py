"""Two CAs, each with certificates for all machines and users. A rotation changes from one to the
other. The folder of a machine or user is a symbolic link, as in a Kubernetes volume."""

import os
import ssl
from collections.abc import Iterable
from pathlib import Path
from unittest import mock

from stress.soak.hardware import Hardware
from support.certificates import issue, make_ca, openssl

DAYS = 365
USERS = ("root", "app")
NAMELESS = "nameless"  # the gateway of older releases refuses a certificate with a common name
SERVICE = "cluster.test"  # has the client address of each machine


class Pki:
    def __init__(self, directory: Path, machines: Iterable[str], clock: Hardware) -> None:
        self._directory = directory
        self._contexts: dict[tuple[str, Path], ssl.SSLContext] = {}
        self.trusted = directory / "trusted.crt"
        self.owners = [*machines, *USERS, NAMELESS]
        self.ca = "ca1"
        # The certificates must also be valid for a machine whose clock is behind.
        clock.set("clock_seconds", -7 * 86400)
        with mock.patch.dict(os.environ, clock.environment):
            for ca in ("ca1", "ca2"):
                (directory / ca).mkdir(parents=True)
                make_ca(directory / ca, ca, DAYS)
                openssl(directory / ca, "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 "
                        f"-nodes -days {DAYS} -subj /O=soak -CA {ca}.crt -CAkey {ca}.key "
                        f"-keyout {NAMELESS}.key -out {NAMELESS}.crt")
                for name in self.owners[:-1]:
                    hosts = f"DNS:{name}.test,DNS:{name}.peer.test,DNS:{SERVICE}"
                    issue(directory / ca, name, ca, None if name in USERS else hosts, DAYS)
        self.trust(self.ca)
        for name in self.owners:
            self.hand_out(name, self.ca)

    def files(self, owner: str) -> tuple[Path, Path]:
        """The certificate and its key."""
        return self._directory / owner / f"{owner}.crt", self._directory / owner / f"{owner}.key"

    def steady_files(self, user: str) -> tuple[Path, Path]:
        """The same, but a rotation between two reads cannot mix them up."""
        certificate = self.files(user)[0].resolve()
        return certificate, certificate.with_suffix(".key")

    def trust(self, *cas: str) -> None:
        staged = self._directory / "next"
        staged.write_bytes(b"".join((self._directory / ca / f"{ca}.crt").read_bytes()
                                    for ca in cas))
        staged.rename(self.trusted)
        self._contexts = {}

    def hand_out(self, owner: str, ca: str) -> None:
        staged = self._directory / "next"
        staged.symlink_to(ca)
        staged.rename(self._directory / owner)

    def context(self, user: str) -> ssl.SSLContext:
        contexts, (certificate, key) = self._contexts, self.steady_files(user)
        if (user, certificate) not in contexts:
            context = ssl.create_default_context(cafile=self.trusted)
            context.load_cert_chain(certificate, key)
            contexts[user, certificate] = context
        return contexts[user, certificate]
