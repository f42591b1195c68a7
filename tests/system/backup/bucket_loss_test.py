"""All machines are lost, and one command brings the store back from a bucket."""

import contextlib
import http.client
import os
import pathlib
import random
import re
import shutil
import subprocess
import threading

from support.cases.bucket_case import BucketCase, hash_of, main, revision_of
from support.cluster import leader_of
from support.ctl import CTL
from support.seed import announced_seed
from support.waiting import Wrong, wait_for

ROUNDS = int(os.environ.get("ROUNDS", "1"))
PAGE = pathlib.Path(__file__).resolve().parents[3] / "docs" / "bucket.md"


class Load:
    """Writes through any member that responds."""

    def __init__(self, members, seed):
        self.members = members
        self.chance = random.Random(seed)
        self.count = 0
        self.is_over = threading.Event()
        self.thread = threading.Thread(target=self.write)
        self.thread.start()

    def write(self):
        while not self.is_over.wait(0.005):
            with contextlib.suppress(OSError, Wrong, http.client.HTTPException):
                member = self.chance.choice(self.members).another_connection()
                member.put(f"key{self.count % 500}", self.chance.randbytes(100).hex())
                self.count += 1

    def await_writes(self, count):
        wanted = self.count + count
        wait_for("clients are served", lambda: self.count >= wanted)

    def end(self):
        self.is_over.set()
        self.thread.join()


class LossTest(BucketCase):
    @contextlib.contextmanager
    def faulty(self, fault):
        self.proxy.fault = fault
        yield
        self.proxy.fault = lambda *_: None

    def test_the_store_comes_back_after_kills_and_outages(self):
        seed = announced_seed()
        chance = random.Random(seed)
        members = self.cluster("abc", *self.flags)
        self.await_uploaded(1)
        first = revision_of(members[0])
        load = Load(members, seed)
        self.addCleanup(load.end)

        def slow(*_):
            load.is_over.wait(2)

        def failing(*_):
            return chance.choice([(500, "InternalError"), (503, "SlowDown"), "drop", "cut", None])

        for _ in range(ROUNDS):
            for fault in (self.store.stopped(), self.faulty(slow), self.faulty(failing)):
                with fault:
                    for victim in (leader_of(members), chance.choice(members)):
                        asked = len(self.proxy.requests)
                        load.await_writes(50)
                        wait_for("the store is asked", lambda: len(self.proxy.requests) > asked)
                        victim.kill()
                        load.await_writes(20)
                        victim.start()

        # The store goes on without the member that has uploaded so far.
        lost = leader_of(members)
        lost.kill()
        shutil.rmtree(lost.directory)
        members.remove(lost)
        load.await_writes(100)
        live = members[0].another_connection()
        safe = live.put("the last", "safe change")
        self.await_uploaded(safe)
        for member in members:
            self.assertEqual(member.metric("quorate_backup_archive_gaps_total"), 0)
        self.proxy.fault = lambda *_: "drop"
        load.await_writes(20)
        load.end()
        self.proxy.close()
        os.environ["AWS_ENDPOINT_URL"] = f"http://127.0.0.1:{self.store.port}"

        (history,) = self.histories()
        (span,) = history["spans"]
        self.assertLessEqual(span["from"]["revision"], first)
        self.assertEqual(len(history["snapshots"]), 1)
        expected = {revision: hash_of(live, revision)
                    for revision in range(span["to"]["revision"], revision_of(live) + 1)}
        earlier = chance.randrange(first, safe)
        expected[earlier] = hash_of(live, earlier)
        for member in members:
            member.kill()
            shutil.rmtree(member.directory)

        self.succeeds("snapshot", "status", self.url, self.identity)
        back = self.restored()
        self.assertGreaterEqual(revision_of(back), safe)
        self.assertEqual(hash_of(back, revision_of(back)), expected[revision_of(back)])
        back = self.restored(f"--revision={earlier}")
        self.assertEqual(hash_of(back, earlier), expected[earlier])

    def test_the_first_three_lines_of_the_page_work(self):
        make_key, serve, restore = re.search(r"```\w*\n(.*?)\n```", PAGE.read_text(),
                                             re.DOTALL)[1].splitlines()
        self.store.ask("PUT", "/backups")
        self.url = "s3://backups/prod"

        def shell(line):
            return subprocess.run(["bash", "-c", f'quoratectl() {{ "{CTL}" "$@"; }}; '
                                   f'quorate() {{ echo "$@"; }}; {line}'], cwd=self.directory,
                                  check=True, capture_output=True, text=True).stdout

        shell(make_key)
        live = self.single(*shell(serve).split())
        self.await_uploaded(1)
        self.await_uploaded(live.put("colour", "blue"))
        live.kill()
        shutil.rmtree(live.directory)
        shell(restore)
        self.assertEqual(self.succeeds("snapshot", "get", self.path("default.etcd"), "colour"),
                         "colour\nblue\n")


if __name__ == "__main__":
    main()
