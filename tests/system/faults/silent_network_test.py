"""quoratectl gets past an address that drops packets, and keeps its timeout despite a silent name
server.

Runs in namespaces of its own, with its own loopback interface, /etc/hosts and name server. Skipped
where the system does not allow that.
"""

import socket
import sys
import time
import unittest

from support import own_names
from support.ctl import run_ctl
from support.program import take_program
from support.server import Server

PORT = 2379
SILENT, GOOD = "127.0.0.1", "127.0.0.2"  # the resolver sorts them in this order
DNS_SECONDS = 5  # a resolver asks a silent server again after this time, and gives up much later


def silent_listener():
    """Returns a listener whose accept queue is full, so the kernel drops new connections."""
    listener = socket.socket()
    listener.bind((SILENT, PORT))
    listener.listen(0)
    fillers = [socket.socket() for _ in range(4)]
    for filler in fillers:
        filler.setblocking(False)
        filler.connect_ex((SILENT, PORT))
    return listener, fillers


class SilentNetworkTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        own_names.use_own_names(f"{SILENT} db1\n{GOOD} db1\n")
        cls.name_server = own_names.name_server()
        cls.silence = silent_listener()
        cls.server = Server(SERVER, own_names.folder(), "a")
        cls.server.url = f"http://{GOOD}:{PORT}"
        cls.server.spawn()
        done, _ = cls.timed_ctl("--command-timeout=60s", f"--endpoints={GOOD}:{PORT}", "put", "key",
                                "value")
        if done.returncode != 0:
            raise AssertionError(done.stderr)

    @classmethod
    def tearDownClass(cls):
        cls.server.kill()
        cls.name_server.close()
        for each in (cls.silence[0], *cls.silence[1]):
            each.close()

    @staticmethod
    def timed_ctl(*words):
        """Returns the finished process and the seconds that it took."""
        began = time.monotonic()
        done = run_ctl(*words)
        return done, time.monotonic() - began

    def test_an_address_that_drops_packets_is_not_the_last_one_to_be_tried(self):
        done, _ = self.timed_ctl(f"--endpoints=db1:{PORT}", "get", "key")
        self.assertEqual((done.stdout, done.returncode), ("key\nvalue\n", 0), done.stderr)

    def test_a_silent_name_server_costs_no_more_than_the_time_given(self):
        endpoint = f"--endpoints=nowhere.test:{PORT}"
        for words, status, error in (
                ([endpoint, "--command-timeout=500ms", "get", "key"], 1,
                 "context deadline exceeded"),
                ([endpoint, "--dial-timeout=500ms", "--user=a:b", "get", "key"], 2,
                 "context deadline exceeded"),
                ([endpoint, "--command-timeout=500ms", "endpoint", "health"], 1,
                 "unhealthy cluster"),
                (["--discovery-srv=nowhere.test", "--command-timeout=500ms", "get", "key"], 1,
                 "dns lookup errors: no response within 500ms"),
        ):
            with self.subTest(words=words):
                done, seconds = self.timed_ctl(*words)
                self.assertEqual(done.returncode, status, done.stderr)
                self.assertIn("Error: " + error, done.stderr)
                self.assertLess(seconds, DNS_SECONDS)

    def test_a_lookup_without_a_response_is_named_as_the_cause(self):
        done, _ = self.timed_ctl(f"--endpoints=nowhere.test:{PORT}", "--command-timeout=500ms",
                                 "get", "key")
        self.assertIn(f"cannot reach nowhere.test:{PORT}: lookup nowhere.test: no response so far",
                      done.stderr)


if __name__ == "__main__":
    SERVER = take_program("--server")
    take_program("--ctl")
    sys.exit(own_names.run_inside(unittest.main))
