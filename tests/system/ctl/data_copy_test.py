"""`quoratectl --v2 backup` copies a server's data, and a server starts from the copy."""

import http.client
import json
import os
import threading

from support.cases.cluster_case import ClusterCase
from support.cases.member_case import main
from support.ctl import run_ctl
from support.server import Server
from support.waiting import WAIT_SECONDS

COPIES = 5


class DataCopyTest(ClusterCase):
    def ctl(self, *words):
        return run_ctl(*words, timeout=WAIT_SECONDS)

    def backup(self, source, target):
        return self.ctl("--v2", "backup", "--data-dir", self.path(source), "--backup-dir",
                        self.path(target))

    def start(self):
        server = self.lone_server("a", "--wal-segment-bytes=1048576")
        return server, f"--endpoints=127.0.0.1:{server.client_port}"

    def serve(self, copy, server):
        """Starts a server on the copy, at the address of the stopped original."""
        again = Server(self.program, self.directory, server.name,
                       ports=(server.port, server.peer_port))
        again.directory = self.path(copy)
        return self.enterContext(again).start()

    def test_a_copy_serves_the_keys_of_the_original(self):
        server, endpoint = self.start()
        self.assertEqual(self.ctl(endpoint, "put", "colour", "blue").stdout, "OK\n")
        server.stop()
        os.mkdir(self.path("b"))
        done = self.backup("a/data", "b/data")
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        self.assertEqual(sorted(os.listdir(self.path("b/data"))),
                         sorted(os.listdir(self.path("a/data"))))
        with self.serve("b/data", server):
            response = self.ctl(endpoint, "get", "colour")
            self.assertEqual(response.stdout, "colour\nblue\n", response.stderr)

    def test_a_running_server_is_copied_between_two_writes(self):
        """The copy has every write acknowledged before the backup, and its writes have no gaps."""
        server, endpoint = self.start()
        written, is_done = [0], threading.Event()

        def write():
            connection = http.client.HTTPConnection("127.0.0.1", server.client_port)
            while not is_done.is_set():
                body = f"value={written[0] + 1}+{'x' * 5000}"
                connection.request("PUT", f"/v2/keys/{written[0] % 7}", body,
                                   {"Content-Type": "application/x-www-form-urlencoded"})
                connection.getresponse().read()
                written[0] += 1

        writer = threading.Thread(target=write)
        writer.start()
        before = []
        try:
            for number in range(COPIES):
                before.append(written[0])
                done = self.backup("a/data", f"copy{number}")
                self.assertEqual((done.returncode, done.stderr), (0, ""))
        finally:
            is_done.set()
            writer.join()
        server.stop()
        for number in range(COPIES):
            with self.serve(f"copy{number}", server):
                listed = self.ctl("--v2", endpoint, "-o", "json", "ls", "/")
                nodes = json.loads(listed.stdout)["node"]["nodes"] or []
                values = sorted(int(node["value"].split()[0]) for node in nodes)
                last = values[-1] if values else 0
                self.assertGreaterEqual(last, before[number])
                self.assertEqual(values, list(range(last - len(values) + 1, last + 1)))

    def test_other_directories_are_refused(self):
        os.mkdir(self.path("empty"))
        for source in ("empty", "nosuch"):
            done = self.backup(source, "copy")
            self.assertEqual(done.returncode, 1)
            self.assertIn("is not a Quorate data directory", done.stderr)


if __name__ == "__main__":
    main()
