"""A case whose tests share one server, Quorate or etcd.

Without --server, the server is the etcd that QUORATE_PEERS names.
"""

import argparse
import sys
import tempfile
import unittest

from support.etcd import require
from support.lone_server import LoneServer
from support.seed import default_seed, print_replay

options = argparse.Namespace()


class SharedServerCase(unittest.TestCase):
    """Each test begins without keys, and has a directory of its own."""

    @classmethod
    def start_server(cls, flags, tls=None):
        directory = cls.enterClassContext(tempfile.TemporaryDirectory(prefix="quorate-server-"))
        role = "quorate" if options.server else "etcd"
        return cls.enterClassContext(
            LoneServer(role, options.server or require("etcd"), flags, directory, tls))

    def setUp(self):
        self.directory = self.enterContext(tempfile.TemporaryDirectory(prefix="quorate-files-"))
        self.clear()

    def ask(self, path, **request):
        """Calls the JSON gateway. Several threads may do so at once."""
        return self.server.another_connection().ask(path, request)

    def clear(self):
        self.ask("kv/deleterange", key="AA==", range_end="AA==")

    def revision(self):
        return int(self.ask("kv/range", key="AA==")["header"]["revision"])


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--ctl", required=True)
    parser.add_argument("--server")
    parser.add_argument("--seed", type=int, default=default_seed())
    _, rest = parser.parse_known_args(namespace=options)
    if not options.server:
        require("etcd")
    print_replay(options.seed)
    unittest.main(module="__main__", argv=[sys.argv[0], *rest], warnings="ignore")
