"""Shared by the tests of real clients: starts one fresh server, chosen on the command line.

    scripts/test tests/system/clients/with_curl.py [--server etcd] [CLASS[.CASE]...]

With `--server etcd`, the real etcd proves the expectations.

A program exits with 77 (skipped) when its client is not installed.
"""

import argparse
import importlib
import json
import subprocess
import sys
import tempfile
import unittest
import urllib.request

from support.certificates import tls_in
from support.etcd import require as peer_program
from support.lone_server import LoneServer
from support.program import skip

CLIENT_SECONDS = 60  # a client that takes longer is stuck


def require_module(name):
    try:
        return importlib.import_module(name)
    except ImportError:
        skip(f"no Python module {name}")


class ClientTest(unittest.TestCase):
    """All cases share one server. Each case uses only keys that begin with its name."""

    server = None
    certificates = None  # a directory with ca.crt, user.crt, user.key; None: no TLS

    @property
    def prefix(self):
        return "/".join(self.id().split(".")[-2:]) + "/"

    @property
    def is_etcd(self):
        return self.server.role == "etcd"

    def server_version(self):
        url = f"http://127.0.0.1:{self.server.client_port}/version"
        with urllib.request.urlopen(url, timeout=CLIENT_SECONDS) as response:
            return json.load(response)["etcdserver"]


def run(command, stdin=b"", env=None):
    """Runs a client to its end."""
    return subprocess.run(command, input=stdin, env=env, capture_output=True,
                          timeout=CLIENT_SECONDS, check=False)


def main(with_tls=False, flags=()):
    parser = argparse.ArgumentParser()
    parser.add_argument("--server", required=True, metavar="PROGRAM")
    args, sys.argv[1:] = parser.parse_known_args()
    is_etcd = args.server == "etcd"
    program = peer_program("etcd") if is_etcd else args.server
    with tempfile.TemporaryDirectory(prefix="quorate-clients-") as directory:
        tls_flags, context = tls_in(directory) if with_tls else ([], None)
        ClientTest.certificates = directory if with_tls else None
        with LoneServer("etcd" if is_etcd else "quorate", program, [*flags, *tls_flags], directory,
                        context) as ClientTest.server:
            result = unittest.main(exit=False, verbosity=2).result
            ClientTest.server.check_alive()
    return 0 if result.wasSuccessful() and result.testsRun else 1
