"""Runs quoratectl against one server, and checks the result through the server's JSON gateway.

    TEST.py --quoratectl PROGRAM [--server PROGRAM]     without --server: etcd from QUORATE_PEERS
"""

import argparse
import base64
import http.client
import json
import os
import select
import subprocess
import sys
import tempfile
import time
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../conformance"))
from harness.servers import Server  # noqa: E402

WAIT_SECONDS = 60
SKIPPED = 77
options = argparse.Namespace()


def b64(data):
    return base64.b64encode(data).decode()


def member(record, name):
    """The bytes of a key or a value in a record of export or watch."""
    if name in record:
        return record[name].encode()
    return base64.b64decode(record[name + "_base64"], validate=True)


class StoreCase(unittest.TestCase):
    """The tests of a class share a server. Each test begins without keys and leases."""

    flags = []
    maxDiff = 2000

    @classmethod
    def start_server(cls):
        directory = tempfile.TemporaryDirectory(prefix="quorate-transfer-")
        cls.addClassCleanup(directory.cleanup)
        server = Server(options.role, options.server, cls.flags, directory.name + "/server")
        cls.addClassCleanup(server.stop)
        server.wait_until_ready()
        return server

    @classmethod
    def setUpClass(cls):
        cls.server = cls.start_server()

    def setUp(self):
        directory = tempfile.TemporaryDirectory(prefix="quorate-files-")
        self.addCleanup(directory.cleanup)
        self.directory = directory.name
        self.clear()

    # ---- The gateway

    def call(self, path, **request):
        connection = http.client.HTTPConnection("127.0.0.1", self.server.client_port,
                                                timeout=WAIT_SECONDS)
        connection.request("POST", "/v3/" + path, json.dumps(request))
        response = connection.getresponse()
        body = response.read()
        connection.close()
        self.assertEqual(response.status, 200, body)
        return json.loads(body)

    def clear(self):
        self.call("kv/deleterange", key="AA==", range_end="AA==")
        for lease in self.leases():
            self.call("lease/revoke", ID=lease)

    def store(self, pairs, **more):
        """Writes up to 128 pairs in each revision. Returns the last revision."""
        puts = [{"request_put": {"key": b64(key), "value": b64(value), **more}}
                for key, value in pairs.items()]
        for start in range(0, len(puts), 128):
            done = self.call("kv/txn", success=puts[start:start + 128])
        return int(done["header"]["revision"])

    def kvs(self):
        found = self.call("kv/range", key="AA==", range_end="AA==").get("kvs", [])
        return {base64.b64decode(kv["key"]): kv for kv in found}

    def pairs(self):
        return {key: base64.b64decode(kv.get("value", "")) for key, kv in self.kvs().items()}

    def revision(self):
        return int(self.call("kv/range", key="AA==")["header"]["revision"])

    def leases(self):
        return [lease["ID"] for lease in self.call("lease/leases").get("leases", [])]

    def granted_ttl(self, key):
        return int(self.call("lease/timetolive", ID=self.kvs()[key]["lease"])["grantedTTL"])

    # ---- The command line

    def command(self, *words):
        return [options.quoratectl, f"--endpoints=127.0.0.1:{self.server.client_port}",
                "--command-timeout=60s", "--dial-timeout=60s", *words]

    def run_ctl(self, *words, stdin=b"", **more):
        return subprocess.run(self.command(*words), input=stdin, capture_output=True, check=False,
                              cwd=self.directory, timeout=WAIT_SECONDS, **more)

    def ctl(self, *words, **more):
        done = self.run_ctl(*words, **more)
        self.assertEqual((done.returncode, done.stderr), (0, b""), words)
        return done.stdout.decode()

    def refused(self, status, *words, **more):
        """Returns standard error."""
        done = self.run_ctl(*words, **more)
        self.assertEqual((done.returncode, done.stdout), (status, b""), done.stderr)
        return done.stderr.decode()

    def start(self, *words, stdout=subprocess.PIPE):
        process = subprocess.Popen(self.command(*words), stdin=subprocess.DEVNULL, stdout=stdout,
                                   stderr=subprocess.PIPE, cwd=self.directory, bufsize=0)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def read_line(self, process):
        """Takes no byte after the line from the pipe, like a shell's `read`."""
        self.assertTrue(select.select([process.stdout], [], [], WAIT_SECONDS)[0], "no output")
        return process.stdout.readline()

    def wait_for(self, condition):
        deadline = time.monotonic() + WAIT_SECONDS
        while not condition():
            self.assertLess(time.monotonic(), deadline, "the condition never held")
            time.sleep(0.01)

    # ---- Files

    def path(self, name):
        return os.path.join(self.directory, name)

    def write(self, name, content):
        with open(self.path(name), "wb") as file:
            file.write(content.encode() if isinstance(content, str) else content)
        return name

    def read(self, name):
        with open(self.path(name), "rb") as file:
            return file.read()


def as_saved(text):
    """The ways in which editors and Windows save a text that ends with a line end."""
    windows = text.replace("\n", "\r\n")
    return {
        "plain": text.encode(),
        "no last line end": text[:-1].encode(),
        "blank lines at the end": (text + "\n\n\n").encode(),
        "Notepad": windows.encode("utf-8-sig"),
        "PowerShell": b"\xff\xfe" + windows.encode("utf-16-le"),
        "UTF-16, big-endian": b"\xfe\xff" + text.encode("utf-16-be"),
        "CR": text.replace("\n", "\r").encode(),
        "converted twice": text.replace("\n", "\r\r\n").encode(),
    }


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--quoratectl", required=True, type=os.path.abspath)
    parser.add_argument("--server")
    parser.add_argument("--seed", type=int, default=int.from_bytes(os.urandom(4), "big"))
    _, rest = parser.parse_known_args(namespace=options)
    options.role = "quorate" if options.server else "etcd"
    if not options.server:
        options.server = os.path.join(os.environ.get("QUORATE_PEERS", ""), "usr/bin/etcd")
        if not os.access(options.server, os.X_OK):
            print("skipped: no etcd in the directory QUORATE_PEERS")
            sys.exit(SKIPPED)
    print("to replay:", *sys.argv, f"--seed={options.seed}", flush=True)
    unittest.main(argv=[sys.argv[0], *rest], warnings="ignore")
