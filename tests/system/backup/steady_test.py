"""A server under steady load responds to every request during routine maintenance: a sqlite3 shell,
backups, compactions, defragmentation, the rotation of its log. Afterwards the server is killed, and
every acknowledged write is still there.

    scripts/test tests/system/backup/steady_test.py [--seed N] [--seconds N]

For an hour: --seconds 3600
"""

import os
import random
import sys
import tempfile
import threading
import time

from support.ctl import ctl_output
from support.member import MEGABYTE, Member
from support.program import arguments
from support.waiting import Wrong

WRITERS = 4
KEYS = 500  # of each writer


class Load:
    """The failures and latencies of all threads, and the time at which they stop."""

    def __init__(self, seconds):
        self.end = time.monotonic() + seconds
        self.failures = []
        self.times = []  # of each request, in seconds

    def goes_on(self):
        return time.monotonic() < self.end and not self.failures

    def run(self, work):
        """Repeats `work` in a thread until the load ends. A failure ends the whole load."""
        def guarded():
            try:
                while self.goes_on():
                    work()
            except Exception as error:  # any exception is a failure
                self.failures.append(f"{work.__qualname__}: {error!r}")
        thread = threading.Thread(target=guarded)
        thread.start()
        return thread


class Writer:
    """Writes its own keys, and checks that reads return the last written values."""

    def __init__(self, load, member, number, seed):
        self._load, self._member, self._number = load, member.another_connection(), number
        self._random = random.Random(f"{seed} {number}")
        self.written = {}

    def work(self):
        key = f"{self._number}/{self._random.randrange(KEYS)}"
        value = f"{self._random.random()} " * self._random.choice((1, 10, 100, 1000))
        begun = time.monotonic()
        if self._random.random() < 0.5:
            self._member.put(key, value)
            self.written[key] = value
        elif self._member.get(key) != self.written.get(key):
            raise Wrong(f"{key} is not as it was written")
        now = time.monotonic()
        self._load.times.append(now - begun)
        time.sleep(0.002)


class Neighbours:
    """Maintenance jobs that operators run on a server's machine, each at random intervals."""

    def __init__(self, member, directory, seed):
        self._member, self._directory = member, directory
        self._connection = member.another_connection()
        self._random = random.Random(seed)

    def shell(self):
        shell = self._member.open_shell("BEGIN; SELECT count(*) FROM revisions;")
        time.sleep(self._random.random())
        # With a timeout, this checkpoint would hold the lock for all that time.
        shell.communicate("ROLLBACK;\n.timeout 0\nPRAGMA wal_checkpoint(TRUNCATE);\n")

    def backup(self):
        path = os.path.join(self._directory, "backup.db")
        for words in (["save", path], ["status", path]):
            ctl_output(f"--endpoints=127.0.0.1:{self._member.port}", "snapshot", *words)
        os.remove(path)
        time.sleep(self._random.random())

    def compaction(self):
        time.sleep(2 * self._random.random())
        revision = self._connection.put("compacted", "now")
        self._connection.ask("kv/compaction", {"revision": revision})
        self._connection.ask("maintenance/defragment", {})

    def rotation(self):
        """As logrotate does with `copytruncate`."""
        time.sleep(self._random.random())
        os.truncate(self._member.log_file, 0)


def percentile(times, part):
    return 1000 * times[min(int(len(times) * part), len(times) - 1)]


def run(args, directory):
    member = Member(args.server, directory, "--log-level=debug")
    load = Load(args.seconds)
    writers = [Writer(load, member, number, args.seed) for number in range(WRITERS)]
    beside = Neighbours(member, directory, args.seed)
    threads = [load.run(work) for work in (
        *(writer.work for writer in writers),
        beside.shell, beside.backup, beside.compaction, beside.rotation)]
    for thread in threads:
        thread.join()
    load.times.sort()
    print(f"{len(load.times)} requests; milliseconds: "
          f"half within {percentile(load.times, .5):.1f}, "
          f"99% within {percentile(load.times, .99):.1f}, all within {1000 * load.times[-1]:.1f}; "
          f"the directory takes {member.bytes_of() / MEGABYTE:.0f} MB, "
          f"the process {member.memory() / MEGABYTE:.0f} MB")
    member.kill()
    member.start()
    for writer in writers:
        for key, value in writer.written.items():
            if member.get(key) != value:
                load.failures.append(f"after the restart {key} is not as it was written")
    member.kill()
    return load.failures


def main():
    args = arguments("ctl", has_seed=True, seconds=15.0)
    with tempfile.TemporaryDirectory(prefix="quorate-steady-") as directory:
        failures = run(args, directory)
    print("\n".join(failures) or "every request was answered")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
