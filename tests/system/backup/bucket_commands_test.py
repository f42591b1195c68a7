"""The snapshot commands take URLs, and agree with the programs age and zstd."""

import concurrent.futures
import os
import pathlib
import signal
import subprocess
import threading

from support.cases.bucket_case import BucketCase, main, run
from support.ctl import CTL
from support.object_store import KEY_ID, SECRET
from support.waiting import WAIT_SECONDS, wait_for


class CommandsTest(BucketCase):
    def setUp(self):
        super().setUp()
        self.live = self.single()
        self.live.put("colour", "blue")
        self.save = ("snapshot", "save", f"--endpoints={self.live.url}")

    def fill(self):
        """Two parts, also after compression."""
        for number in range(20):
            self.live.put(f"key{number}", os.urandom(500_000).hex())

    def test_all_commands_take_an_object(self):
        url = f"s3://{self.bucket}/ä folder/a+b=c&d%.db"
        self.assertIn(f"Snapshot saved at {url}", self.succeeds(*self.save, url))
        self.assertEqual(self.keys(), ["ä folder/a+b=c&d%.db"])
        self.succeeds("snapshot", "status", url)
        self.assertEqual(self.succeeds("snapshot", "ls", url), "colour\n")
        self.assertEqual(self.succeeds("snapshot", "get", url, "colour"), "colour\nblue\n")
        self.assertEqual(self.restored(source=url).get("colour"), "blue")
        self.assertIn("no such object", self.fails("snapshot", "status", url + "x"))
        self.assertIn("does not exist", self.fails(*self.save, "s3://missing/a.db"))
        self.assertIn("rejects the access keys",
                      self.fails("snapshot", "ls", url, AWS_SECRET_ACCESS_KEY="wrong"))
        self.assertIn("no access keys were found",
                      self.fails("snapshot", "ls", url, AWS_ACCESS_KEY_ID="",
                                 AWS_SECRET_ACCESS_KEY=""))

    def test_a_stale_snapshot_replaces_no_object(self):
        url = f"s3://{self.bucket}/a.db"
        self.succeeds(*self.save, url)
        backup = self.read("a.db")
        self.live.ask("maintenance/alarm",
                      {"action": "ACTIVATE", "memberID": self.live.id(), "alarm": "CORRUPT"})
        self.assertIn(f"written to {url}.stale.", self.fails(*self.save, url))
        self.assertIn("may be stale", self.fails(*self.save, f"s3://{self.bucket}/a.d"))
        self.assertEqual(self.keys(), ["a.d", "a.db", "a.db.stale"])
        self.assertEqual(self.read("a.db"), backup)

    def test_a_save_into_a_folder_is_named_and_packed(self):
        self.succeeds(*self.save, self.url + "/", f"--recipients={self.recipient}")
        (key,) = self.keys()
        self.assertRegex(key, r"^prod/snapshot-\d{8}T\d{6}Z\.db\.zst\.age$")
        self.assertIn(f"s3://{self.bucket}/{key}", self.succeeds("snapshot", "ls", self.url))
        self.assertIn(b"colour", run("zstd", "-d", given=run("age", "-d", "-i", self.key_file,
                                                             given=self.read(key))))
        self.assertIn("is empty", self.fails(*self.save, self.url + "/", "--recipients="))

    def test_age_and_quoratectl_open_the_files_of_each_other(self):
        self.live.put("filler", os.urandom(300_000).hex())
        other_file, other = self.new_key()
        listed = pathlib.Path(self.path("recipients.txt"))
        listed.write_text(f"# the other operator\r\n{other}\r\n", encoding="utf-16")
        ours, theirs = pathlib.Path(self.path("ours")), pathlib.Path(self.path("theirs"))
        self.succeeds(*self.save, str(ours), f"--recipients={self.recipient},{listed}")
        for key_file in (self.key_file, other_file):
            packed = run("age", "-d", "-i", key_file, str(ours))
        plain = run("zstd", "-d", given=packed)
        self.succeeds(*self.save, str(ours), "--compress")
        self.assertEqual(run("zstd", "-dc", str(ours)), plain)

        # A skippable frame of zstd pads the stream to the sizes around a full last chunk.
        padding = -(len(packed) + 8) % 65536 + 65536
        padded = [packed + b"\x50\x2a\x4d\x18" + size.to_bytes(4, "little") + bytes(size)
                  for size in (padding - 1, padding, padding + 1)]
        get = ("snapshot", "get", str(theirs), "colour")
        for content in (plain, run("gzip", given=plain), *padded):
            sealed = run("age", "-r", other, "-r", self.recipient, given=content)
            theirs.write_bytes(sealed)
            self.assertEqual(self.succeeds(*get, self.identity), "colour\nblue\n")
        self.assertIn("--identity", self.fails(*get))
        for corrupted in (sealed[:-17], sealed[:-1] + bytes([sealed[-1] ^ 1]), sealed + b"\0",
                          sealed.replace(b"-> X25519", b"-> X25518", 1)):
            theirs.write_bytes(corrupted)
            self.assertIn("is corrupt", self.fails(*get, self.identity))

    def test_transfers_outlast_failures_and_a_failed_upload_is_aborted(self):
        self.fill()
        url = f"{self.url}/large.db"
        failed_once = set()

        def once(method, path):
            if (method, path) in failed_once:
                return None
            failed_once.add((method, path))
            if method == "POST" and "uploadId" in path:
                return 200, "InternalError"
            return "cut" if method == "GET" else (503, "SlowDown")

        self.proxy.fault = once
        self.succeeds(*self.save, url)
        self.assertIn("blue", self.succeeds("snapshot", "get", url, "colour"))

        self.proxy.fault = lambda _, path: (403, "AccessDenied") if "partNumber=2" in path else None
        self.assertIn("denies access", self.fails(*self.save, f"{self.url}/refused.db"))
        self.assertEqual(self.store.unfinished(self.bucket, "prod/refused.db"), [])

        is_sending, is_over = threading.Event(), threading.Event()
        self.addCleanup(is_over.set)

        def stall(_, path):
            if "partNumber=2" in path:
                is_sending.set()
                is_over.wait()

        self.proxy.fault = stall
        with subprocess.Popen([CTL, *self.save, f"{self.url}/stopped.db"]) as saving:
            wait_for("the second part is on its way", is_sending.is_set)
            saving.terminate()
            self.assertEqual(saving.wait(WAIT_SECONDS), -signal.SIGTERM)
        self.assertEqual(self.store.unfinished(self.bucket, "prod/stopped.db"), [])
        self.assertEqual(self.keys(), ["prod/large.db"])

    def test_the_files_of_aws_are_read_as_its_tools_read_them(self):
        wrong = self.another_proxy()
        config, keys = pathlib.Path(self.path("config")), pathlib.Path(self.path("keys"))
        keys.write_text(f"[p]\naws_access_key_id: {KEY_ID}\naws_secret_access_key : {SECRET}\n")
        files = {"AWS_ACCESS_KEY_ID": "", "AWS_SECRET_ACCESS_KEY": "", "AWS_DEFAULT_PROFILE": "p",
                 "AWS_CONFIG_FILE": str(config), "AWS_SHARED_CREDENTIALS_FILE": str(keys)}
        ls = ("snapshot", "ls", f"s3://{self.bucket}")
        # Each text names an endpoint in the profile, so that no mistake leads to AWS.
        right, other = f"endpoint_url = {self.proxy.url}\n", f"endpoint_url = {wrong.url}\n"
        for text in (f"{other}services = m\n[services m]\ns3 =\n  {right}sqs =\n  {other}",
                     f"{right}sqs =\n  {other}# {other}",
                     f"  sqs =\n    {other}  {right}",
                     f"s3 =\n\t{right}{other}"):
            config.write_text(f"[default]\n{other}[profile p]\n{text}")
            self.succeeds(*ls, **files, AWS_ENDPOINT_URL="")
        config.write_text(f"[default]\n{other}[profile p]\n{other}services = m\n")
        self.assertIn("[services m]", self.fails(*ls, **files, AWS_ENDPOINT_URL=""))
        self.assertEqual(wrong.requests, [])
        for path, words in ((self.directory, "is a directory"), (self.path("no"), "no such file")):
            self.assertIn(words, self.fails(*ls, **files | {"AWS_SHARED_CREDENTIALS_FILE": path}))
            self.succeeds(*ls, AWS_SHARED_CREDENTIALS_FILE=path)

    def test_a_wrong_prefix_or_endpoint_gets_a_hint(self):
        self.assertIn("holds no backups", self.succeeds("snapshot", "ls", f"s3://{self.bucket}"))
        self.single(*self.flags, name="b")
        self.await_uploaded(1)
        for url in (f"s3://{self.bucket}", f"s3://{self.bucket}/prdo"):
            for words in (("ls",), ("status",), ("restore", "--dry-run")):
                self.assertIn(f"These prefixes have backups: {self.url}\n",
                              self.fails("snapshot", *words, url))
        self.assertIn(f"`snapshot ls {self.url} ", self.fails("snapshot", "get", self.url, "a"))
        ls = ("snapshot", "ls", self.url)
        self.assertIn("http://", self.fails(*ls, AWS_ENDPOINT_URL=f"127.0.0.1:{self.store.port}"))
        self.assertIn("does not respond like S3", self.fails(*ls, AWS_ENDPOINT_URL=self.live.url))

    def test_a_folder_of_saved_snapshots_names_the_newest(self):
        for name in ("snapshot-20270102T031500Z.db.zst", "snapshot-20270101T031500Z.db.zst"):
            self.succeeds(*self.save, f"{self.url}/{name}", "--compress")
        for words in (["ls"], [self.save[2], "undo", "k", "--yes"]):
            self.assertIn(f"--from-file {self.url}/snapshot-20270102T031500Z.db.zst\n",
                          self.fails(*words, "--from-file", self.url))

    def test_a_listing_has_all_pages(self):
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            list(pool.map(lambda number: self.store.ask("PUT", f"/{self.bucket}/prod/{number}",
                                                        body=b"x"), range(1003)))
        self.assertEqual(self.succeeds("snapshot", "ls", self.url).count(self.url), 1003)


if __name__ == "__main__":
    main()
