"""One server under test: its keys over JSON, and its files."""

import base64
import collections
import concurrent.futures
import os
import subprocess

from support.encoding import b64
from support.server import Server
from support.waiting import WAIT_SECONDS, Wrong

MEGABYTE = 1 << 20


class Member(Server):
    """A cluster of one. It is ready when the constructor returns."""

    def __init__(self, program, directory, *flags):
        super().__init__(program, directory, "default", f"--wal-segment-bytes={4 * MEGABYTE}")
        self.directory = os.path.join(directory, "data")
        self.forms([self], *flags)
        self.start()

    def get(self, key):
        found = self.ask("kv/range", {"key": b64(key)}).get("kvs")
        return base64.b64decode(found[0].get("value", "")).decode() if found else None

    def put_many(self, pairs):
        """Each pair gets a log entry of its own. Many are in flight at once, and share an fsync.
        Pairs with the same key keep their order."""
        values = collections.defaultdict(list)
        for key, value in pairs:
            values[key].append(value)

        def write(key):
            writer = self.another_connection()
            for value in values[key]:
                writer.put(key, value)
        with concurrent.futures.ThreadPoolExecutor(20) as pool:
            list(pool.map(write, values))

    def put_megabytes(self, count, key="filler"):
        for _ in range(count * 10):
            revision = self.put(key, "v" * (MEGABYTE // 10))
        return revision

    # ---- Its files

    @property
    def backend(self):
        return os.path.join(self.directory, "member", "table.db")

    def bytes_of(self, *path):
        """Returns the disk usage of a file or a directory below member/."""
        path = os.path.join(self.directory, "member", *path)
        # du fails if a file vanishes meanwhile, but still prints the total.
        usage = subprocess.run(["du", "-s", "-B1", path], capture_output=True, check=False)
        return int(usage.stdout.split()[0])

    def sqlite(self, sql):
        """Runs `sql` on the backend in a sqlite3 shell, and returns the output."""
        return subprocess.run(["sqlite3", self.backend, sql], check=True, capture_output=True,
                              text=True).stdout.strip()

    def edit(self, sql):
        """Changes the backend of the stopped member so that no manifest contradicts it."""
        self.sqlite(f"UPDATE meta SET value = 'void' WHERE key = 'quorate_moment'; {sql}")

    def open_shell(self, sql):
        """Starts a sqlite3 shell, waits until it has run `sql`, and leaves it open."""
        shell = subprocess.Popen(["sqlite3", self.backend], stdin=subprocess.PIPE,
                                 stdout=subprocess.PIPE, text=True)
        shell.stdin.write(f".bail on\n.timeout {WAIT_SECONDS * 1000}\n{sql}\n.print open\n")
        shell.stdin.flush()
        while shell.stdout.readline().strip() != "open":
            if shell.poll() is not None:
                raise Wrong("the shell ended")
        return shell
