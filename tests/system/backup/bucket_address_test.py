"""A store is reached over TLS, with the bucket in the path or in the name of the host."""

import os
import ssl
import sys

from support import certificates, own_names
from support.cases.bucket_case import BucketCase, main

HOSTS = ("store.test", f"bucket{os.getpid()}-0.store.test")


class AddressTest(BucketCase):
    def test_both_styles_work_over_tls(self):
        certificates.make_ca(self.directory)
        certificates.issue(self.directory, "store", "ca", ",".join(f"DNS:{each}" for each in HOSTS))
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.path("store.crt"), self.path("store.key"))
        proxy = self.another_proxy(tls)
        endpoint = {"AWS_ENDPOINT_URL": f"https://store.test:{proxy.server_port}"}
        live = self.single()
        live.put("colour", "blue")
        url = f"{self.url}/a.db"
        save = ("snapshot", "save", url, f"--endpoints={live.url}")
        self.assertIn("unknown authority", self.fails(*save, **endpoint))
        self.succeeds(*save, **endpoint, AWS_CA_BUNDLE=self.path("ca.crt"),
                      AWS_S3_ADDRESSING_STYLE="virtual")
        self.assertIn(("PUT", "/prod/a.db"), proxy.requests)
        self.succeeds("snapshot", "status", url, **endpoint, SSL_CERT_FILE=self.path("ca.crt"))
        self.assertIn(("GET", f"/{self.bucket}/prod/a.db"), proxy.requests)


def inside():
    own_names.use_own_names("".join(f"127.0.0.1 {host}\n" for host in HOSTS))
    main()


if __name__ == "__main__":
    sys.exit(own_names.run_inside(inside))
