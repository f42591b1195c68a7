"""What the server and the command line make of the files of certificates and keys."""

import os

from support.cases.cluster_case import ClusterCase
from support.cases.member_case import main
from support.ctl import endpoints
from cryptography.hazmat.primitives import serialization
from support.ports import free_port
from support.x509_writer import (BMP, Certificate, certificates_pem, key_pem, pem, private_key,
                                 public_bytes, revocation_list)

ROOT = Certificate("CN=root ca", ("P-256", "root"), is_ca=True)
MIDDLE = Certificate("CN=middle ca", ("P-256", "middle"), ROOT, is_ca=True)


def issued(subject, ca=ROOT, **fields):
    return Certificate(subject, ("P-256", subject), ca, names="IP:127.0.0.1", **fields)


class Files(ClusterCase):
    def write(self, text):
        path = self.path(f"{len(os.listdir(self.directory))}.pem")
        with open(path, "w", encoding="ascii") as file:
            file.write(text)
        return path

    def server(self, own, *trusted):
        """Its plain URL needs no certificate."""
        url = f"https://127.0.0.1:{free_port()}"
        member = self.member(f"m{free_port()}",
                             f"--cert-file={self.write(certificates_pem([own]))}",
                             f"--key-file={self.write(key_pem(own))}", "--client-cert-auth",
                             f"--trusted-ca-file={self.write(certificates_pem(trusted))}")
        member.forms([member], f"--listen-client-urls={member.url},{url}", "--bcrypt-cost=4")
        member.tls_url = url
        return member

    def showing(self, member, own, *trusted):
        return [f"--endpoints={member.tls_url}", "--command-timeout=30s",
                f"--cert={self.write(certificates_pem([own]))}",
                f"--key={self.write(key_pem(own))}",
                f"--cacert={self.write(certificates_pem(trusted))}"]

    def test_each_end_adds_the_intermediate_that_the_other_lacks(self):
        for of_server, of_client in (MIDDLE, ROOT), (ROOT, MIDDLE):
            member = self.server(issued("CN=server", of_server), *{ROOT, of_server})
            member.start()
            self.ctl(*self.showing(member, issued("CN=ann", of_client), *{ROOT, of_client}),
                     "put", "k", "v")

    def test_a_weak_certificate_that_no_path_needs_is_left_out(self):
        old_root = Certificate("CN=old root", ("RSA-1024", 0), is_ca=True)
        cross_signed = Certificate(ROOT.subject, ROOT.key, old_root, is_ca=True, digest="SHA1")
        own = issued("CN=server")
        whole = self.write(certificates_pem([own, cross_signed, old_root]))
        member = self.server(own, ROOT)
        member.start(f"--cert-file={whole}")
        self.ctl(*self.showing(member, own, ROOT), f"--cert={whole}", "put", "k", "v")

    def test_each_list_in_a_file_of_several_counts(self):
        with open(self.path("lists.der"), "wb") as lists:
            lists.write(revocation_list(MIDDLE, [8]) + revocation_list(ROOT, [9]) + b"\n")
        member = self.server(issued("CN=server"), ROOT)
        member.start(f"--client-crl-file={lists.name}")
        self.ctl(*self.showing(member, issued("CN=ann"), ROOT), "put", "k", "v")
        self.ctl(*self.showing(member, issued("CN=bob", serial=9), ROOT),
                 "--command-timeout=3s", "get", "k", status=1)
        member.await_line("certificate serial 09 revoked")

    def test_the_last_common_name_is_the_user(self):
        member = self.server(issued("CN=server"), ROOT)
        member.start()
        self.enable_auth(member)
        for ann in issued("CN=root,CN=ann"), issued("CN=Users,CN=ann", subject_type=BMP):
            self.ctl(*self.showing(member, ann, ROOT), "get", "app/key")
            self.ctl(*self.showing(member, ann, ROOT), "put", "app/key", "v", status=1)
            self.assertIn("permission denied", self.stderr)

    def test_token_keys_may_have_empty_lines(self):
        own = issued("CN=tokens")
        public = self.write(pem("PUBLIC KEY", public_bytes(private_key(*own.key)), "empty lines"))
        private = self.write(key_pem(own, "empty lines"))
        tokens = f"--auth-token=jwt,sign-method=ES256,pub-key={public},priv-key={private}"
        member = self.single("--bcrypt-cost=4", tokens)
        self.enable_auth(member)
        self.ctl(endpoints(member), "--user=ann:pw", "get", "app/key")

    def test_the_refusal_of_a_file_names_the_cause(self):
        own = issued("CN=server")
        weak = Certificate("CN=weak", ("RSA-1024", 0), ROOT)
        encrypted = private_key(*own.key).private_bytes(
            serialization.Encoding.PEM, serialization.PrivateFormat.TraditionalOpenSSL,
            serialization.BestAvailableEncryption(b"secret")).decode()
        member = self.server(own, ROOT)
        for cause, certificate, key in [
            ("the files may be swapped", key_pem(own), certificates_pem([own])),
            ("private key is encrypted", certificates_pem([own]), encrypted),
            ("is not the key of the certificate", certificates_pem([own]), key_pem(ROOT)),
            ("corrupt or truncated", certificates_pem([own, ROOT])[:-40], key_pem(own)),
            ("a key of only 1024 bits", certificates_pem([weak]), key_pem(weak)),
        ]:
            certificate, key = self.write(certificate), self.write(key)
            self.assertIn(cause, self.refusal(member, f"--cert-file={certificate}",
                                              f"--key-file={key}"))
            self.ctl(f"--endpoints={member.tls_url}", f"--cert={certificate}", f"--key={key}",
                     "get", "k", status=128)
            self.assertIn(cause, self.stderr)


if __name__ == "__main__":
    main()
