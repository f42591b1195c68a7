"""Certificates, made by openssl. The files of NAME are NAME.crt and NAME.key in the directory."""

import os
import ssl
import subprocess
from pathlib import Path


def openssl(directory, words):
    """Runs the command, whose words contain no blanks, and returns its output."""
    return subprocess.run(["openssl", *words.split()], cwd=directory, check=True,
                          capture_output=True, text=True).stdout


def issue(directory, name, ca=None, hosts=None, days=2, extensions=()):
    """Makes a certificate with the common name `name`, and returns its file and that of its key.
    Without a CA it signs itself. `hosts` is a list such as "IP:127.0.0.1,DNS:db1"."""
    words = ["req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes",
             f"-days {days} -subj /CN={name} -keyout {name}.key -out {name}.crt"]
    if ca:
        words += [f"-CA {ca}.crt -CAkey {ca}.key -addext basicConstraints=CA:FALSE"]
    if hosts:
        words += [f"-addext subjectAltName={hosts}"]
    words += [f"-addext {extension}" for extension in extensions]
    openssl(directory, " ".join(words))
    return os.path.join(directory, f"{name}.crt"), os.path.join(directory, f"{name}.key")


def make_ca(directory, name="ca", days=2):
    """Returns the file of its certificate."""
    return issue(directory, name, days=days, extensions=["keyUsage=keyCertSign,cRLSign"])[0]


def revoke(directory, name, ca, list_name):
    """Writes a CRL that holds only this certificate. The list appears at once."""
    settings = "[ca]\ndefault_ca=own\n[own]\ndatabase=revoked.index\ndefault_md=sha256\n"
    Path(directory, "revoked.cnf").write_text(settings, encoding="ascii")
    Path(directory, "revoked.index").write_bytes(b"")
    signer = f"ca -config revoked.cnf -cert {ca}.crt -keyfile {ca}.key"
    openssl(directory, f"{signer} -revoke {name}.crt")
    openssl(directory, f"{signer} -gencrl -crldays 2 -out revoked.part")
    Path(directory, "revoked.part").rename(Path(directory, list_name))


def make_certificates(folder):
    """A CA, a certificate for 127.0.0.1 and one for a user."""
    make_ca(folder)
    for name in ("server", "user"):
        issue(folder, name, "ca", "IP:127.0.0.1,DNS:localhost",
              extensions=["extendedKeyUsage=serverAuth,clientAuth"])


def tls_in(directory):
    """Makes certificates. Returns flags for a server that demands them, and a client context."""
    make_certificates(directory)

    def path(name):
        return os.path.join(directory, name)

    context = ssl.create_default_context(cafile=path("ca.crt"))
    context.load_cert_chain(path("user.crt"), path("user.key"))
    flags = ["--cert-file", path("server.crt"), "--key-file", path("server.key"),
             "--trusted-ca-file", path("ca.crt"), "--client-cert-auth"]
    return flags, context
