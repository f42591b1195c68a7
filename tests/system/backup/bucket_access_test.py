"""A store behind a proxy, temporary credentials, server-side encryption, locks and versioning.

The test has its own network namespace, so nothing in it can reach another machine.
"""

import contextlib
import datetime
import http.client
import http.server
import json
import os
import pathlib
import socket
import ssl
import sys
import threading
import urllib.parse

from support import certificates, own_names
from support.cases.bucket_case import BucketCase, main, revision_of
from support.encoding import b64
from support.object_store import KEY_ID, KIND, KMS_KEY, SECRET
from support.relay import tunnel
from support.waiting import wait_for

WARNING = "failed to remove old backups"


class Handler(http.server.BaseHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def body(self):
        return self.rfile.read(int(self.headers.get("content-length", 0)))

    def respond(self, status, content=b"", headers=()):
        self.send_response_only(status)
        for name, value in {**dict(headers), "content-length": len(content)}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(content)


class Issuer(Handler):
    """STS and the agent of a container. Both accept the tokens that begin with "good"."""

    def keys_for(self, token):
        self.server.seen.append(token)
        expiry = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(seconds=2)
        return token.startswith("good") and {
            "AccessKeyId": KEY_ID, "SecretAccessKey": SECRET, "Expiration": expiry.isoformat()}

    def do_GET(self):
        keys = self.keys_for(self.headers["authorization"])
        self.respond(200 if keys else 400, json.dumps(keys or {"message": "Not you"}).encode())

    def do_POST(self):
        form = dict(urllib.parse.parse_qsl(self.body().decode()))
        keys = self.keys_for(form["WebIdentityToken"])
        if not keys:
            self.respond(403, b"<ErrorResponse><Error><Code>AccessDenied</Code>"
                              b"<Message>Not you</Message></Error></ErrorResponse>")
            return
        text = "".join(f"<{name}>{value}</{name}>" for name, value in keys.items())
        for name in ("Credentials", f"{form['Action']}Result", f"{form['Action']}Response"):
            text = f"<{name}>{text}</{name}>"
        self.respond(200, text.encode())


class ForwardProxy(Handler):
    """Takes every name for loopback. The programs cannot resolve these names."""

    def is_allowed(self):
        self.server.seen.append(f"{self.command} {self.path}")
        login = b64(b"u:p@ss")
        return self.headers["proxy-authorization"] == f"Basic {login}"

    def do_CONNECT(self):
        if not self.is_allowed():
            self.respond(407)
            return
        port = int(self.path.split(":")[1])
        with socket.create_connection(("127.0.0.1", port)) as far, contextlib.suppress(OSError):
            self.respond(200)
            tunnel(self.connection, far)

    def forward(self):
        body = self.body()
        if not self.is_allowed():
            self.respond(407)
            return
        url = urllib.parse.urlsplit(self.path)
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", url.port)) as far:
            far.request(self.command, f"{url.path}?{url.query}", body, dict(self.headers))
            response = far.getresponse()
            self.respond(response.status, response.read())

    do_GET = do_PUT = do_POST = forward


class Access(BucketCase):
    def serve(self, handler):
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler)
        server.seen = []
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server

    def set_token(self, token):
        pathlib.Path(self.path("next")).write_text(token + "\n", encoding="ascii")
        os.rename(self.path("next"), self.path("token"))

    def web_identity(self, endpoint):
        return {"AWS_ACCESS_KEY_ID": "", "AWS_SECRET_ACCESS_KEY": "", "AWS_ROLE_ARN": "arn:role/r",
                "AWS_WEB_IDENTITY_TOKEN_FILE": self.path("token"), "AWS_ENDPOINT_URL_STS": endpoint}

    def snapshot(self, live):
        revision = live.put("k", "v")
        wait_for("a snapshot has the change", lambda: any(
            int(key.split("/")[-1].split("-")[1]) >= revision
            for key in self.keys("/snapshots/")), pause=0.2)

    def test_the_server_renews_credentials_with_a_rotated_token(self):
        issuer = self.serve(Issuer)
        os.environ.update(self.web_identity(f"http://127.0.0.1:{issuer.server_port}"))
        self.set_token("good+first")
        live = self.single(f"--backup-url={self.url}", "--backup-interval=1s")
        self.snapshot(live)
        self.set_token("good+second")
        wait_for("the new token is used",
                 lambda: self.snapshot(live) or "good+second" in issuer.seen)
        self.assertEqual(live.metric("quorate_backup_failures_total"), 0)
        self.assertNotIn("good+", live.log())
        self.succeeds("snapshot", "status", self.url)
        self.set_token("bad")
        self.assertIn("(403 AccessDenied: Not you)", self.fails("snapshot", "ls", self.url))

    def test_container_credentials_use_the_token_file(self):
        port = self.serve(Issuer).server_port
        os.environ.update(
            AWS_ACCESS_KEY_ID="", AWS_SECRET_ACCESS_KEY="",
            AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE=self.path("token"),
            AWS_CONTAINER_CREDENTIALS_FULL_URI=f"http://127.0.0.1:{port}/c")
        self.set_token("good")
        self.single(f"--backup-url={self.url}")
        self.await_uploaded(1)
        self.set_token("bad")
        self.assertIn("(400: Not you)", self.fails("snapshot", "ls", self.url))

    def test_the_store_and_sts_are_reached_through_a_proxy(self):
        certificates.make_ca(self.directory)
        certificates.issue(self.directory, "store", "ca", "DNS:far.test")
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.path("store.crt"), self.path("store.key"))
        store = f"far.test:{self.another_proxy(tls).server_port}"
        sts = f"http://sts.test:{self.serve(Issuer).server_port}"
        proxy = self.serve(ForwardProxy)
        address = f"127.0.0.1:{proxy.server_port}"
        self.set_token("good")
        os.environ.update(self.web_identity(sts), AWS_ENDPOINT_URL=f"https://{store}",
                          AWS_CA_BUNDLE=self.path("ca.crt"), HTTPS_PROXY=f"u:p%40ss@{address}",
                          http_proxy=f"http://u:p%40ss@{address}")
        self.snapshot(self.single(f"--backup-url={self.url}", "--backup-interval=1s"))
        self.assertEqual(set(proxy.seen), {f"POST {sts}/", f"CONNECT {store}"})
        ls = ("snapshot", "ls", self.url)
        self.succeeds(*ls, AWS_ENDPOINT_URL=f"http://plain.test:{self.store.port}")
        error = self.fails(*ls, http_proxy=f"u:hidden@{address}")
        self.assertIn(f"through the proxy at {address}: status 407", error)
        self.assertNotIn("hidden", error)
        self.succeeds(*ls, AWS_ENDPOINT_URL=f"http://near.test:{self.store.port}",
                      NO_PROXY="near.test")
        self.assertNotIn("near.test", " ".join(proxy.seen))

    def test_the_server_and_save_ask_for_server_side_encryption(self):
        if KIND != "minio":
            self.skipTest("only MinIO has a KMS here")
        live = self.single()
        save = ("snapshot", "save", f"--endpoints={live.url}", f"s3://{self.bucket}/a.db")
        for setting in ("AES256", f"aws:kms={KMS_KEY}"):
            self.succeeds(*save, AWS_S3_SSE=setting)
            self.succeeds("snapshot", "status", save[-1])
        os.environ["AWS_S3_SSE"] = "aws:kms=unknown"
        self.assertIn("kms:KeyNotFound", self.fails(*save))
        self.single(f"--backup-url={self.url}", name="b").await_line("kms:KeyNotFound")

    def test_an_upload_succeeds_although_its_confirmation_is_lost(self):
        live = self.single()
        for number in range(9):
            live.put(f"key{number}", "x" * 1_000_000)
        faults = ["cut"]
        self.proxy.fault = lambda method, path: (
            faults.pop() if faults and method == "POST" and "uploadId" in path else None)
        self.succeeds("snapshot", "save", f"--endpoints={live.url}", f"{self.url}/a.db")
        self.assertEqual((faults, self.keys()), ([], ["prod/a.db"]))

    def test_retention_deletes_around_locked_objects(self):
        locked = set()

        def fault(method, path):
            if method == "DELETE" and ("all" in locked or path.split("/", 2)[2] in locked):
                return 403, "RetentionPolicyNotMet"
            return (403, "AccessDenied") if "uploads=" in path else None

        self.proxy.fault = fault
        locked.add("all")
        live = self.single(*self.flags, "--backup-interval=1s", "--backup-keep=1")
        self.snapshot(live)
        wait_for("the first changes are there",
                 lambda: self.keys("/changes/") or self.snapshot(live))
        early = self.keys("/changes/")[0]
        for _ in range(3):
            self.snapshot(live)
        wait_for("a snapshot follows the first changes", lambda: self.keys("/snapshots/")[-1]
                 .split("/")[-1] > early.split("/")[-1] or self.snapshot(live))
        held = self.keys("/snapshots/")[-1]
        revision = revision_of(live)
        self.snapshot(live)
        locked.add(held)
        locked.remove("all")
        self.snapshot(live)
        wait_for("only the locked and the newest snapshot are left",
                 lambda: len(self.keys("/snapshots/")) == 2 and early not in self.keys(), pause=0.2)
        self.assertIn(held, self.keys())
        self.await_uploaded(live.put("k", "last"))
        self.succeeds("snapshot", "restore", self.url, self.identity, "--dry-run",
                      f"--revision={revision + 1}")
        (warning,) = live.lines(WARNING)
        self.assertIn("the object is locked", warning["error"])

    def test_versioning_is_reported_once_and_a_missing_permission_to_abort_never(self):
        self.store.ask("PUT", f"/{self.bucket}", {"versioning": ""},
                       b"<VersioningConfiguration><Status>Enabled</Status>"
                       b"</VersioningConfiguration>")
        self.proxy.fault = lambda _, path: (403, "AccessDenied") if "uploads=" in path else None
        live = self.single(f"--backup-url={self.url}", "--backup-interval=1s", "--backup-keep=1")
        for _ in range(3):
            self.snapshot(live)
        live.await_line(WARNING)
        (warning,) = live.lines(WARNING)
        self.assertIn("the bucket has versioning", warning["error"])


def inside():
    own_names.use_own_names("127.0.0.1 near.test\n")
    main()


if __name__ == "__main__":
    sys.exit(own_names.run_inside(inside))
