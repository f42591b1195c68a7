"""Uploads over a slow link, to a store that refuses early, and from a machine without MD5.

The test has its own network namespace, whose loopback interface it may slow down.
"""

import http.server
import os
import pathlib
import random
import ssl
import subprocess
import sys
import threading

from support import certificates, own_names, preload
from support.cases.bucket_case import BucketCase, main
from support.object_store import KIND
from support.waiting import wait_for


def tc(line):
    done = subprocess.run(["tc", "qdisc", *line.split()], capture_output=True, check=False)
    return done.returncode == 0


class EarlyRefusal(http.server.BaseHTTPRequestHandler):
    """Closes the connection without reading the body."""

    def log_message(self, *_):
        pass

    def refuse(self):
        content = b"<Error><Code>AccessDenied</Code><Message>the store's reason</Message></Error>"
        self.wfile.write(b"HTTP/1.1 403 Forbidden\r\nContent-Length: %d\r\n\r\n%s"
                         % (len(content), content))

    do_GET = do_PUT = refuse


class Links(BucketCase):
    def filled(self, megabytes):
        live = self.single()
        for number in range(megabytes):
            live.put(f"key{number}", random.Random(number).randbytes(1_000_000))
        return live

    def test_an_upload_that_moves_slowly_is_not_taken_for_silence(self):
        live = self.single(*self.flags)
        self.await_uploaded(live.put("small", "value"))
        self.proxy.fault = lambda method, _: (503, "SlowDown") if method == "PUT" else None
        # At 20 kB/s this takes 20 s. The server gives up after 12 s of silence.
        revision = live.put("large", random.Random(1).randbytes(400_000))
        wait_for("the store refuses the value", lambda: any(
            int(head.get("content-length", 0)) > 400_000 for _, head in self.proxy.heads))
        subprocess.run(["ip", "link", "set", "lo", "mtu", "1500"], check=True)
        if not tc("add dev lo root tbf rate 160kbit burst 4k limit 30k"):
            self.skipTest("the kernel cannot limit a rate")
        self.addCleanup(tc, "del dev lo root")

        def arrive(method, _):
            if method == "PUT":  # the way from the proxy to the store is fast
                tc("del dev lo root")
                arrived.set()

        arrived = threading.Event()
        self.proxy.fault = arrive
        self.assertTrue(arrived.wait(200))
        self.await_uploaded(revision)
        self.assertNotIn("no response in time", live.log())

    def test_an_early_refusal_keeps_its_reason(self):
        certificates.make_ca(self.directory)
        certificates.issue(self.directory, "store", "ca", "IP:127.0.0.1")
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.path("store.crt"), self.path("store.key"))
        store = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), EarlyRefusal))
        store.socket = tls.wrap_socket(store.socket, server_side=True)
        threading.Thread(target=store.serve_forever, daemon=True).start()
        self.addCleanup(store.shutdown)
        save = ("snapshot", "save", f"--endpoints={self.filled(6).url}", f"{self.url}/a.db")
        os.environ.update(AWS_ENDPOINT_URL=f"https://127.0.0.1:{store.server_port}",
                          AWS_CA_BUNDLE=self.path("ca.crt"))
        for _ in range(10):
            self.assertIn("the store's reason", self.fails(*save))

    def test_without_md5_each_upload_has_another_checksum(self):
        if KIND != "minio":
            self.skipTest("only MinIO verifies those checksums")
        library = preload.build_library(pathlib.Path(__file__).with_name("without_md5.c"),
                                        self.directory)
        live = self.single(name="small")
        for name, member in (("whole.db", live), ("parts.db", self.filled(9))):
            self.succeeds("snapshot", "save", f"--endpoints={member.url}", f"{self.url}/{name}",
                          **preload.preloading(library))
            self.succeeds("snapshot", "status", f"{self.url}/{name}")
        self.assertEqual([("content-md5" in head, "x-amz-checksum-sha256" in head)
                          for method, head in self.proxy.heads if method == "PUT"],
                         [(False, True)] * 3)

    def test_an_unreachable_store_names_the_setting(self):
        self.assertIn("connection refused; check AWS_ENDPOINT_URL",
                      self.fails("snapshot", "ls", self.url, AWS_ENDPOINT_URL="http://127.0.0.1:1"))

    def test_errors_name_the_variable_that_overrides_the_other(self):
        for endpoint, words in (("http://127.0.0.1:1", "refused; check AWS_ENDPOINT_URL_S3"),
                                ("ftp://127.0.0.1", "AWS_ENDPOINT_URL_S3 must have the form")):
            self.assertIn(words,
                          self.fails("snapshot", "ls", self.url, AWS_ENDPOINT_URL_S3=endpoint))


def inside():
    own_names.use_own_names("")
    main()


if __name__ == "__main__":
    sys.exit(own_names.run_inside(inside))
