"""A real store that speaks S3, on loopback, and a proxy before it that counts and misbehaves.

QUORATE_STORE chooses minio, seaweedfs or rclone. QUORATE_STORES names the folder with the program;
for rclone, QUORATE_RCLONE does.
"""

import contextlib
import hashlib
import hmac
import http.client
import http.server
import json
import os
import subprocess
import tempfile
import threading
import time
import urllib.parse
from xml.etree import ElementTree

from support.ports import free_port
from support.waiting import WAIT_SECONDS, Wrong, paused, wait_for

KEY_ID, SECRET = "tester", "never-in-a-log/0123+abc"
KMS_KEY = "backups"  # only MinIO has it
KIND = os.environ.get("QUORATE_STORE", "minio")
VARIABLE = "QUORATE_RCLONE" if KIND == "rclone" else "QUORATE_STORES"
PROGRAM = os.path.join(os.environ.get(VARIABLE, "/nonexistent"),
                       {"minio": "minio", "seaweedfs": "weed", "rclone": "rclone"}[KIND])
IS_INSTALLED = os.access(PROGRAM, os.X_OK)


def _texts(xml, name):
    return [each.text for each in ElementTree.fromstring(xml).iterfind(f".//{{*}}{name}")]


class Store:
    """Its client shares no code with the product."""

    def __init__(self):
        self._directory = tempfile.TemporaryDirectory(prefix="quorate-store-")
        self.port = free_port()
        folder = self._directory.name
        command = {"minio": self._minio, "seaweedfs": self._seaweedfs,
                   "rclone": self._rclone}[KIND](folder)
        environment = {"HOME": folder, "MINIO_ROOT_USER": KEY_ID, "MINIO_ROOT_PASSWORD": SECRET,
                       "MINIO_UPDATE": "off", "MINIO_BROWSER": "off",
                       "MINIO_CALLHOME_ENABLE": "off", "MINIO_DOMAIN": "store.test",
                       "MINIO_KMS_SECRET_KEY": f"{KMS_KEY}:{'A' * 43}=",
                       "PATH": os.environ["PATH"]}
        with open(os.path.join(folder, "log"), "wb") as log:
            self._process = subprocess.Popen(command, env=environment, cwd=folder, stdout=log,
                                             stderr=log)
        try:
            wait_for("the store takes an object", self._is_ready, pause=0.2)
        except BaseException:
            self.close()
            raise

    def _minio(self, folder):
        return [PROGRAM, "server", "--quiet", f"--address=127.0.0.1:{self.port}", f"{folder}/data"]

    def _rclone(self, folder):
        os.mkdir(f"{folder}/data")
        return [PROGRAM, "serve", "s3", f"--addr=127.0.0.1:{self.port}",
                f"--auth-key={KEY_ID},{SECRET}", f"{folder}/data"]

    def _seaweedfs(self, folder):
        with open(f"{folder}/s3.json", "w", encoding="ascii") as file:
            json.dump({"identities": [{
                "name": KEY_ID, "credentials": [{"accessKey": KEY_ID, "secretKey": SECRET}],
                "actions": ["Admin", "Read", "Write", "List"]}]}, file)
        ports = [f"-{name}={free_port()}" for name in (
            "master.port", "master.port.grpc", "volume.port", "volume.port.grpc", "filer.port",
            "filer.port.grpc", "s3.port.grpc")]
        return [PROGRAM, "server", f"-dir={folder}", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", *ports,
                "-master.telemetry=false", "-filer.disableDirListing", "-volume.max=1000",
                "-master.volumeSizeLimitMB=256", "-volume.minFreeSpace=0", "-s3",
                f"-s3.port={self.port}", "-s3.port.iceberg=0", f"-s3.config={folder}/s3.json",
                "-s3.domainName=store.test", f"-s3.localSocket={folder}/s3.sock",
                f"-filer.localSocket={folder}/filer.sock"]

    def _is_ready(self):
        if self._process.poll() is not None:
            with open(os.path.join(self._directory.name, "log"), errors="replace") as log:
                raise Wrong(f"the store has ended: {log.read()[-1000:]}")
        with contextlib.suppress(Wrong, OSError):
            self.ask("PUT", "/ready")
        with contextlib.suppress(Wrong, OSError):
            self.ask("PUT", "/ready/object", body=b"x" * 2000)
            return True
        return False

    def close(self):
        self._process.kill()
        self._process.wait()
        self._directory.cleanup()

    def stopped(self):
        return paused(self._process)

    def ask(self, method, path, query=(), body=b""):
        moment = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
        headers = {"host": f"127.0.0.1:{self.port}",
                   "x-amz-content-sha256": hashlib.sha256(body).hexdigest(), "x-amz-date": moment}
        path = urllib.parse.quote(path)
        query = urllib.parse.urlencode(sorted(dict(query).items()), quote_via=urllib.parse.quote)
        canonical = "\n".join([method, path, query, *(f"{k}:{v}" for k, v in headers.items()), "",
                               ";".join(headers), headers["x-amz-content-sha256"]])
        scope = [moment[:8], "us-east-1", "s3", "aws4_request"]
        signed = "\n".join(["AWS4-HMAC-SHA256", moment, "/".join(scope),
                            hashlib.sha256(canonical.encode()).hexdigest()])
        key = f"AWS4{SECRET}".encode()
        for part in (*scope, signed):
            key = hmac.digest(key, part.encode(), "sha256")
        headers["authorization"] = (f"AWS4-HMAC-SHA256 Credential={KEY_ID}/{'/'.join(scope)}, "
                                    f"SignedHeaders={';'.join(headers)}, Signature={key.hex()}")
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=WAIT_SECONDS)
        with contextlib.closing(connection):
            connection.request(method, f"{path}?{query}" if query else path, body, headers)
            response = connection.getresponse()
            content = response.read()
        if response.status >= 300:
            raise Wrong(f"{method} {path} gets {response.status} {content[:300]}")
        return content

    def keys(self, bucket, prefix=""):
        found = []
        while True:
            page = self.ask("GET", f"/{bucket}", {"list-type": "2", "prefix": prefix,
                                                  **({"start-after": found[-1]} if found else {})})
            found += _texts(page, "Key")
            if _texts(page, "IsTruncated") != ["true"]:
                return found

    def unfinished(self, bucket, key):
        return _texts(self.ask("GET", f"/{bucket}", {"uploads": "", "prefix": key}), "UploadId")


class _Relay(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def log_message(self, *_):
        pass

    def relay(self):
        proxy = self.server
        body = self.rfile.read(int(self.headers.get("content-length", 0)))
        proxy.requests.append((self.command, self.path))
        proxy.heads.append((self.command, self.headers))
        fault = proxy.fault(self.command, self.path)
        if fault == "drop":
            self.close_connection = True
            return
        if isinstance(fault, tuple):
            content = f"<Error><Code>{fault[1]}</Code></Error>".encode()
            status, headers = fault[0], {"content-length": len(content)}
        else:
            store = http.client.HTTPConnection("127.0.0.1", proxy.store.port, timeout=WAIT_SECONDS)
            with contextlib.closing(store):
                store.request(self.command, self.path, body, dict(self.headers))
                response = store.getresponse()
                content = response.read()
            status = response.status
            headers = {name.lower(): value for name, value in response.getheaders()}
            headers.pop("transfer-encoding", None)
            headers["content-length"] = len(content)
        headers["date"] = self.date_time_string(time.time() + proxy.skew_seconds)
        self.send_response_only(status)
        for name, value in headers.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(content[:len(content) // 2] if fault == "cut" else content)
        self.close_connection = self.close_connection or fault == "cut"

    do_GET = do_PUT = do_POST = do_DELETE = relay


class Proxy(http.server.ThreadingHTTPServer):
    """`fault(method, path)` may wait. It returns None, "drop", "cut" (the response ends halfway),
    or a status and an error code of S3."""

    request_queue_size = 64

    def __init__(self, store, tls=None):
        super().__init__(("127.0.0.1", free_port()), _Relay)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.store = store
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.requests, self.heads = [], []
        self.fault = lambda method, path: None
        self.skew_seconds = 0
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def handle_error(self, request, client_address):
        """Killed members break their connections."""

    def close(self):
        self.shutdown()
        self.server_close()
