#!/usr/bin/python3 -B
"""`etcdutl hashkv` of a snapshot file equals what the server says of itself, before and after
compactions.

    file_hash_test.py --quoratectl PROGRAM --server PROGRAM
"""

import argparse
import json
import os
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))),
                                "conformance"))
from harness.servers import Server  # noqa: E402

WAIT_SECONDS = 60
ETCD = os.path.join(os.environ.get("QUORATE_PEERS", ""), "usr/bin/etcd")


class FileHashTest(unittest.TestCase):
    def run_ctl(self, *words):
        done = subprocess.run([*words, "-w", "json"], capture_output=True, text=True, check=False,
                              timeout=WAIT_SECONDS)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def compare(self, role, program):
        with tempfile.TemporaryDirectory(prefix="quorate-hash-") as folder:
            utility = os.path.join(folder, "etcdutl")
            os.symlink(os.path.abspath(options.quoratectl), utility)
            server = Server(role, program, [], os.path.join(folder, "a"))
            try:
                server.wait_until_ready()
                client = [options.quoratectl, f"--endpoints=127.0.0.1:{server.client_port}"]
                self.check_now(client, utility, folder)
                for words in (["put", "a", "1"], ["put", "b", "2"], ["put", "a", "3"],
                              ["del", "b"], ["put", "c", "4"], ["compaction", "4"], ["del", "a"],
                              ["compaction", "7"], ["del", "c"]):
                    self.run_ctl(*client, *words)
                    with self.subTest(role=role, after=words):
                        self.check_now(client, utility, folder)
            finally:
                server.stop()

    def check_now(self, client, utility, folder):
        file = os.path.join(folder, "x.db")
        self.run_ctl(*client, "snapshot", "save", file)
        said = json.loads(self.run_ctl(*client, "endpoint", "hashkv"))[0]["HashKV"]
        found = json.loads(self.run_ctl(utility, "hashkv", file))
        self.assertEqual(found["hash"], said["hash"])
        self.assertEqual(found["compactRevision"], said.get("compact_revision", 0))

    def test_quorate(self):
        self.compare("quorate", options.server)

    @unittest.skipUnless(os.access(ETCD, os.X_OK), "QUORATE_PEERS names no etcd")
    def test_etcd(self):
        self.compare("etcd", ETCD)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("--quoratectl", required=True)
    parser.add_argument("--server", required=True)
    options, rest = parser.parse_known_args()
    unittest.main(argv=[sys.argv[0], *rest], warnings="ignore")
