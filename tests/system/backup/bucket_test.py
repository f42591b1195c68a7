"""The server sends its backups to --backup-url."""

import datetime
import json
import os
import shutil
import subprocess
import threading
import time
import urllib.parse
import urllib.request

from support.cases.bucket_case import BucketCase, hash_of, main, revision_of, run
from support.cluster import form, leader_of, start_all
from support.ctl import CTL, endpoints, run_ctl
from support.object_store import KEY_ID, SECRET
from support.waiting import wait_for

AGE = "quorate_backup_bucket_age_seconds"
GAPS = "quorate_backup_archive_gaps_total"


def await_safe(member):
    wait_for(f"{member.name} knows that the bucket is current", lambda: member.metric(AGE) == 0)


class Uploads(BucketCase):
    def test_a_cluster_uploads_once_and_nothing_plain(self):
        other_file, other = self.new_key()
        members = self.cluster("abc", f"--backup-recipients={other}", *self.flags,
                               f"--backup-dir={self.path('also')}")
        members[0].put("telltale-key", "telltale-value")
        self.await_uploaded(2)
        for value in ("one", "two"):
            self.await_uploaded(members[0].put("telltale-key", f"telltale-{value}"))
        for member in members:
            await_safe(member)

        (snapshot,) = self.keys("/snapshots/")
        changes = [key.split("/")[-1] for key in self.keys("/changes/")]
        for before, after in zip(changes, changes[1:]):
            self.assertEqual(before.split("-")[0], after.split("-")[-1].split(".")[0])
        for key in self.keys():
            self.assertNotIn(b"telltale", key.encode() + self.read(key))
            self.assertTrue(self.read(key).startswith(b"age-encryption.org/v1\n"), key)
        with open(self.path("plain.db"), "wb") as file:
            file.write(run("zstd", "-d", given=run("age", "-d", "-i", other_file,
                                                   given=self.read(snapshot))))
        self.succeeds("snapshot", "status", self.path("plain.db"))
        etcdctl = os.path.join(os.environ.get("QUORATE_PEERS", ""), "usr/bin/etcdctl")
        with self.subTest("etcd restores it"):
            if not os.access(etcdctl, os.X_OK):
                self.skipTest("QUORATE_PEERS names no etcd")
            run(etcdctl, "snapshot", "restore", self.path("plain.db"),
                f"--data-dir={self.path('of-etcd')}")
        self.assertRegex(self.succeeds("snapshot", "ls", self.path("also")), r"revisions \d to 4")

        endpoint = endpoints(members[1])
        self.assertRegex(self.succeeds("status", endpoint),
                         rf"Bucket +0 seconds old, revision 4, encrypted in {self.url}")
        for each in json.loads(self.succeeds("status", endpoint, "-w", "json"))["members"]:
            self.assertEqual(each["backup"]["bucket"]["revision"], 4)
        for page in ("metrics", "debug/vars"):
            with urllib.request.urlopen(f"{members[0].url}/{page}") as response:
                self.assertNotIn(SECRET, response.read().decode() + members[0].log())

    def test_an_idle_server_uploads_nothing_and_a_restart_goes_on(self):
        live = self.single(*self.flags, "--backup-interval=1s")
        self.await_uploaded(live.put("k", "v"))
        wait_for("a snapshot has the change", lambda: self.keys("-2-"))
        await_safe(live)
        clock = self.single(f"--backup-dir={self.path('ticks')}", "--backup-interval=1s", name="b")
        clock.await_line("made a backup", 3)
        asked = len(self.proxy.requests)
        clock.await_line("made a backup", 6)
        self.assertEqual(self.proxy.requests[asked:], [])
        self.assertEqual(live.metric(AGE), 0)

        self.proxy.fault = lambda *_: "drop"
        live.put("only", "in the spool")
        live.kill()
        self.proxy.fault = lambda *_: None
        live.start("--backup-interval=24h")
        self.await_uploaded(live.put("after", "the restart"))
        (history,) = self.histories()
        self.assertEqual(len(history["spans"]), 1)

    def test_the_age_counts_a_write_at_once(self):
        live = self.single(*self.flags)
        await_safe(live)
        self.proxy.fault = lambda method, _: (403, "AccessDenied") if method == "PUT" else None
        live.put("k", "v")
        self.assertGreater(live.metric(AGE), 0)
        status = json.loads(run_ctl("status", endpoints(live), "-w", "json").stdout)
        self.assertNotEqual(status["members"][0]["backup"]["bucket"]["age_seconds"], 0)

    def test_accepted_data_begins_new_histories(self):
        folder = self.path("archive")
        live = self.single(*self.flags, f"--backup-dir={folder}")
        for key in "abc":
            self.await_uploaded(live.put(key, "1"))
        live.stop()
        live.sqlite("DELETE FROM revisions WHERE main = 3; "
                    "UPDATE meta SET value = 'accept' WHERE key = 'quorate_moment'")
        live.start()
        live.put("d", "1")
        wait_for("a second history", lambda: len(self.histories()) == 2)
        wait_for("a second history in the directory", lambda: len(json.loads(
            self.succeeds("snapshot", "ls", folder, "-w=json"))["histories"]) == 2)

    def test_a_clean_stop_uploads_the_last_write(self):
        live = self.single(*self.flags, f"--backup-dir={self.path('also')}")
        await_safe(live)
        self.await_uploaded(live.put("colour", "blue"))
        live.put("colour", "red")
        began = time.monotonic()
        live.stop()
        if time.monotonic() - began >= 4:
            self.skipTest("the machine is too busy for an upload within the stop's time")
        self.assertEqual(self.restored().get("colour"), "red")

    def test_readers_go_on_if_retention_deletes_what_they_have_listed(self):
        live = self.single(f"--backup-url={self.url}", "--backup-interval=1s", "--backup-keep=100")
        for count in range(1, 4):
            self.await_uploaded(live.put("count", str(count)))
        live.stop()
        *older, newest = self.keys("/snapshots/")
        content = self.read(newest)

        def retention(method, path):
            """Uploads the newest snapshot, and deletes the one that the reader asks for."""
            key = urllib.parse.unquote(path).removeprefix(f"/{self.bucket}/")
            if method == "GET" and key == older[-1]:
                self.store.ask("PUT", f"/{self.bucket}/{newest}", body=content)
                self.store.ask("DELETE", f"/{self.bucket}/{key}")

        self.proxy.fault = retention
        for command in (("status",), ("restore", "--dry-run", "-w=json")):
            self.store.ask("DELETE", f"/{self.bucket}/{newest}")
            said = self.succeeds("snapshot", *command, self.url)
            self.assertNotIn(older.pop(), self.keys())
        self.assertIn('"revision":4', said)

        # An object that stays in the listing is a fault.
        self.proxy.fault = lambda _, path: (404, "NoSuchKey") if "/snapshots/" in path else None
        self.assertIn("no such object", self.fails("snapshot", "status", self.url))

    def test_the_downloads_of_a_killed_restore_go_with_the_next_one(self):
        live = self.single(*self.flags)
        self.await_uploaded(live.put("colour", "blue"))
        live.stop()
        volume = self.path("volume")
        os.mkdir(volume)
        restore = ("snapshot", "restore", self.url, self.identity, f"--data-dir={volume}")
        stalled, is_asked, is_over = self.another_proxy(), threading.Event(), threading.Event()
        self.addCleanup(is_over.set)
        stalled.fault = lambda _, path: "/snapshots/" in path and (is_asked.set() or is_over.wait())
        with subprocess.Popen([CTL, *restore], env={**os.environ, "TMPDIR": "",
                                                    "AWS_ENDPOINT_URL": stalled.url}) as first:
            try:
                wait_for("the download has begun", is_asked.is_set)
                (scratch,) = os.listdir(volume)
                self.succeeds(*restore, "--dry-run", TMPDIR="")
                self.assertEqual(os.listdir(volume), [scratch])
            finally:
                first.kill()
        self.succeeds(*restore)
        self.assertEqual(os.listdir(volume), ["member"])

    def test_a_restore_raises_the_revision_of_kubernetes(self):
        revision = self.single(*self.flags).put("compact_rev_key", "1")
        self.await_uploaded(revision)
        self.assertEqual(revision_of(self.restored()), revision + 10**9)

    def test_a_restore_stops_at_a_time_or_a_revision(self):
        live = self.single(*self.flags)
        self.await_uploaded(1)
        self.await_uploaded(live.put("colour", "blue"))
        moment = datetime.datetime.now(datetime.timezone.utc).isoformat()
        live.put("colour", "green")
        self.await_uploaded(live.put("colour", "red"))
        self.assertEqual(self.restored(f"--time={moment}").get("colour"), "blue")
        self.assertEqual(self.restored("--revision=3").get("colour"), "green")
        trial = ("snapshot", "restore", self.url, "--dry-run", f"--data-dir={self.path('trial')}")
        self.assertIn("The restore works", self.succeeds(*trial, self.identity))
        self.assertFalse(os.path.exists(self.path("trial")))
        self.assertIn("--identity", self.fails(*trial))
        self.assertIn("is not in", self.fails(*trial, f"--identity={self.new_key()[0]}"))
        self.assertIn("begin with", self.fails(*trial, self.identity, "--time=2020-01-01 00:00"))
        self.assertIn("--ignore-gap", self.fails(*trial, self.identity, "--revision=99"))

        last = self.keys("/changes/")[-1]
        self.store.ask("PUT", f"/{self.bucket}/{last}", body=self.read(last)[:-1])
        self.assertIn(last, self.fails("snapshot", "status", self.url, self.identity))
        self.assertIn("--ignore-gap", self.fails(*trial, self.identity))
        self.assertIn(self.restored("--ignore-gap").get("colour"), ("blue", "green"))

    def test_new_recipients_get_a_snapshot(self):
        live = self.single(f"--backup-url={self.url}")
        self.await_uploaded(1)
        run("zstd", "-t", given=self.read(self.keys()[0]))
        live.stop()
        live.start(f"--backup-recipients={self.recipient}")
        wait_for("an encrypted snapshot is there", lambda: self.keys(".age"))
        self.assertEqual(len(self.histories()), 1)

    def test_a_server_without_recipients_adds_nothing_to_an_encrypted_history(self):
        live = self.single(f"--backup-url={self.url}", "--backup-continuous", "--backup-keep=1")
        self.await_uploaded(1)
        live.stop()
        live.start(f"--backup-recipients={self.recipient}")
        self.await_uploaded(live.put("k", "v"))
        await_safe(live)
        live.stop()
        plain = set(self.keys()) - set(self.keys(".age"))
        for flags in ((), ("--force-new-cluster",)):
            live.start(*flags)
            live.put("telltale", "value")
            wait_for("the change has waited for some rounds", lambda: live.metric(AGE) > 2)
            self.assertIn("To stop encrypting, give all members another prefix",
                          " ".join(run_ctl("status", endpoints(live)).stdout.split()))
            live.stop()
        self.assertIn("uploads nothing without --backup-recipients", live.log())
        self.assertLessEqual(set(self.keys()) - set(self.keys(".age")), plain)
        live.start(f"--backup-url={self.url}-plain")
        wait_for("another prefix gets a plain snapshot", lambda: self.keys("prod-plain/"))

    def test_members_with_recipients_upload_for_one_without(self):
        members = [self.member(name, *self.flags) for name in "ab"]
        members.append(self.member("c", *self.flags[:2]))
        start_all(form(members))
        self.await_uploaded(members[2].put("k", "v"))
        await_safe(members[2])
        self.assertEqual(self.keys(), self.keys(".age"))
        status = " ".join(run_ctl("status", endpoints(members[0])).stdout.split())
        self.assertIn(f"revision 2, in {self.url}", status)
        self.assertIn("The members differ: c has no --backup-recipients", status)


class Keeping(BucketCase):
    def rotate(self, live, times):
        for _ in range(times):
            revision = live.put("k", "v")
            wait_for("a snapshot has the change", lambda: any(
                int(key.split("/")[-1].split("-")[1]) >= revision
                for key in self.keys("/snapshots/")), pause=0.2)

    def test_retention_goes_on_across_members_and_leaves_other_clusters(self):
        flags = (*self.flags, "--backup-interval=1s", "--backup-keep=2")
        neighbour = self.single(*flags, name="n")
        self.rotate(neighbour, 1)
        neighbour.stop()
        self.store.ask("PUT", f"/{self.bucket}/prod/notes.txt", body=b"mine")
        others = set(self.keys())

        def own(part):
            return sorted(set(self.keys(part)) - others)

        members = self.cluster("abc", *flags)
        members[0].put("past", "the neighbour")
        self.rotate(members[0], 2)
        early = set(own("/"))
        lost = leader_of(members)
        lost.kill()
        members.remove(lost)
        wait_for("there is a new leader", lambda: leader_of(members))
        self.rotate(members[0], 3)
        wait_for("the lost member's objects are gone",
                 lambda: not early & set(own("/")) and len(own("/snapshots/")) == 2, pause=0.2)
        self.assertLessEqual(others, set(self.keys()))
        self.assertIn("Choose one with --history",
                      self.fails("snapshot", "restore", self.url, self.identity, "--dry-run"))
        back = self.restored(f"--history={self.histories()[-1]['history']}")
        self.assertEqual(revision_of(back), revision_of(members[0]))

    def test_old_snapshots_go_but_not_the_last_and_a_locked_bucket_is_no_failure(self):
        self.proxy.fault = lambda method, _: (403, "AccessDenied") if method == "DELETE" else None
        self.proxy.skew_seconds = 10  # the store's times have whole seconds
        live = self.single(*self.flags, "--backup-interval=1s", "--backup-max-age=1ms")
        self.rotate(live, 3)
        live.await_line("failed to remove old backups")
        self.assertGreaterEqual(len(self.keys("/snapshots/")), 3)
        self.assertEqual(live.metric("quorate_backup_failures_total"), 0)
        self.succeeds("status", endpoints(live))
        self.proxy.fault = lambda *_: None
        self.rotate(live, 1)
        wait_for("one snapshot is left", lambda: len(self.keys("/snapshots/")) == 1, pause=0.2)
        self.assertEqual(revision_of(self.restored()), revision_of(live))

    def test_a_wrong_clock_of_the_store_deletes_nothing(self):
        self.proxy.skew_seconds = 10 * 86400
        live = self.single(f"--backup-url={self.url}", "--backup-interval=1s",
                           "--backup-max-age=1h")
        self.rotate(live, 3)
        self.assertGreaterEqual(len(self.keys("/snapshots/")), 3)
        self.assertNotIn("DELETE", dict(self.proxy.requests))

    def test_an_earlier_copy_of_the_data_begins_another_history(self):
        live = self.single(*self.flags)
        self.await_uploaded(live.put("shared", "past"))
        live.stop()
        shutil.copytree(live.directory, self.path("copy"))
        live.start()
        self.await_uploaded(live.put("future", "one"))
        live.stop()
        first = set(self.keys())
        shutil.rmtree(live.directory)
        os.rename(self.path("copy"), live.directory)
        # The copy passes the bucket's last index before it sees the bucket.
        self.proxy.fault = lambda *_: "drop"
        live.start()
        for _ in range(10):
            last = live.put("future", "two")
        live.stop()
        self.proxy.fault = lambda *_: None
        live.start()
        self.await_uploaded(last)
        old, new = self.histories()
        self.assertEqual(set(self.keys(old["history"])), first)
        self.assertEqual(self.restored(f"--history={old['history']}").get("future"), "one")
        self.assertEqual(hash_of(self.restored(f"--history={new['history']}"), last),
                         hash_of(live, last))

    def test_a_moved_or_forced_copy_of_an_idle_server_begins_another_history(self):
        live = self.single(*self.flags)
        self.await_uploaded(live.put("who", "original"))
        live.stop()
        first = set(self.keys())
        (original,) = self.histories()
        for number, flag in enumerate(("--name=other", "--force-new-cluster",
                                       "--initial-advertise-peer-urls=http://127.0.0.1:1")):
            shutil.copytree(live.directory, self.path("original"))
            live.start(flag)
            live.put("who", "copy")
            wait_for("the copy has a history", lambda: len(self.histories()) == number + 2,
                     pause=0.3)
            live.stop()
            shutil.rmtree(live.directory)
            os.rename(self.path("original"), live.directory)
        self.assertEqual(set(self.keys(original["history"])), first)
        self.assertIn("the prefix has backups from another data directory", live.log())
        live.start()
        revision = live.put("who", "still the original")
        wait_for("the original continues its history", lambda: (
            self.histories()[0]["spans"][-1]["to"]["revision"] == revision), pause=0.3)

    def test_status_fails_like_the_restore_if_two_clones_have_written(self):
        live = self.single(*self.flags)
        self.await_uploaded(live.put("shared", "past"))
        await_safe(live)
        live.stop()
        shutil.copytree(live.directory, self.path("clone"))
        shared = set(self.keys())
        live.start()
        self.await_uploaded(live.put("who", "original"))
        live.stop()
        # The clone must not see these objects, as if both had written at the same moment.
        hidden = {key: self.read(key) for key in set(self.keys()) - shared}
        for key in hidden:
            self.store.ask("DELETE", f"/{self.bucket}/{key}")
        shutil.rmtree(live.directory)
        os.rename(self.path("clone"), live.directory)
        live.start()
        self.await_uploaded(live.put("who", "clone"))
        live.stop()
        self.succeeds("snapshot", "status", self.url, self.identity)
        for key, content in hidden.items():
            self.store.ask("PUT", f"/{self.bucket}/{key}", body=content)
        for words in (("status",), ("restore", "--dry-run")):
            error = self.fails("snapshot", *words, self.url, self.identity)
            self.assertIn("differ from revision 3 on", error)
            self.assertNotIn("later history", error)
        self.assertEqual(os.listdir(self.path("tmp")), [])

    def test_changes_without_a_snapshot_block_a_restore_only_while_they_are_newer(self):
        live = self.single(*self.flags)
        self.await_uploaded(live.put("who", "first"))
        kept = set(self.keys("/snapshots/"))
        lost = self.single(*self.flags, name="lost")
        wait_for("a second history", lambda: len(self.histories()) == 2, pause=0.3)
        for _ in range(10):
            revision = lost.put("who", "lost")
        self.await_uploaded(revision)
        lost.stop()
        for key in set(self.keys("/snapshots/")) - kept:
            self.store.ask("DELETE", f"/{self.bucket}/{key}")
        for words in (("status",), ("restore", "--dry-run")):
            self.assertIn("may be newer", self.fails("snapshot", *words, self.url, self.identity))
        self.succeeds("snapshot", "restore", "--dry-run", self.url, self.identity,
                      f"--history={self.histories()[0]['history']}")

        before = set(self.keys())
        newer = self.single(*self.flags, name="newer")
        wait_for("a newer history", lambda: len(self.histories()) == 2, pause=0.3)
        newer.stop()
        self.succeeds("snapshot", "status", self.url, self.identity)
        for key in set(self.keys()) - before:
            self.store.ask("DELETE", f"/{self.bucket}/{key}")

        self.await_uploaded(live.put("who", "later"))
        self.assertIn("but no snapshot",
                      self.succeeds("snapshot", "status", self.url, self.identity))
        self.assertEqual(self.restored().get("who"), "later")

    def test_deleted_backups_are_uploaded_again(self):
        live = self.single(*self.flags)
        self.await_uploaded(live.put("k", "v"))
        await_safe(live)
        live.stop()
        for key in self.keys():
            self.store.ask("DELETE", f"/{self.bucket}/{key}")
        live.start()
        live.await_line("backups were deleted from the bucket")
        self.await_uploaded(2)


class Faults(BucketCase):
    def error_of(self, member):
        member.await_line("the backup to the bucket failed")
        return member.lines("the backup to the bucket failed; retrying")[0]["error"]

    def test_wrong_settings_get_a_message_and_a_changed_file_counts(self):
        missing = self.single("--backup-url=s3://missing/prod", name="m")
        self.assertIn("the bucket missing does not exist", self.error_of(missing))
        missing.stop()

        self.proxy.skew_seconds = -3630
        late = self.single(f"--backup-url={self.url}-late", name="l")
        late.await_line("ahead of the object storage's: set the clock")
        late.stop()
        self.proxy.fault = lambda *_: (403, "RequestTimeTooSkewed")
        late.start()
        self.assertIn("this machine's clock is 1h0m", self.error_of(late))
        late.stop()
        self.proxy.fault = lambda *_: None
        self.proxy.skew_seconds = 0

        def save_keys(secret):
            with open(self.path(".aws", "credentials"), "w", encoding="utf-8-sig") as file:
                file.write(f"[default]\r\naws_access_key_id = {KEY_ID}\r\n"
                           f"aws_secret_access_key = {secret}\r\n")

        del os.environ["AWS_ACCESS_KEY_ID"], os.environ["AWS_SECRET_ACCESS_KEY"]
        os.mkdir(self.path(".aws"))
        save_keys("a-wrong-secret")
        live = self.single(*self.flags)
        self.assertIn("rejects the access keys", self.error_of(live))
        self.assertEqual(live.metric(AGE), float("inf"))
        self.assertIn("rejects the access keys",
                      " ".join(run_ctl("status", endpoints(live)).stdout.split()))
        save_keys(SECRET)
        self.await_uploaded(live.put("k", "v"))
        self.assertNotIn("a-wrong-secret", live.log())

    def test_the_server_refuses_secrets_and_suspicious_encryption(self):
        with open(self.key_file, encoding="ascii") as file:
            secret_key = file.read().split()[-1]
        member = self.member("a")
        url = f"--backup-url={self.url}"
        for flags, words in (
            ((url, f"--backup-recipients={secret_key}"), "is a secret key"),
            ((url, f"--backup-recipients={self.key_file}"), "is a secret key"),
            ((url, f"--backup-recipients={self.recipient[:-1]}"), "is not an age public key"),
            ((url, "--backup-recipients="), "is empty"),
            ((f"--backup-recipients={self.recipient}",), "needs --backup-url"),
            ((f"--backup-url=s3://{KEY_ID}:{SECRET}@bucket/prod",), "must have the form"),
        ):
            self.refusal(member, *flags)
            self.assertIn(words, member.log())
            self.assertNotIn(secret_key, member.log())
            self.assertNotIn(SECRET, member.log())
        for variable in ("ETCD_BACKUP_RECIPIENTS", "ETCD_BACKUP_RECIPIENT"):
            member.environment = {variable: "" if variable.endswith("S") else self.recipient}
            self.assertIn("would not be encrypted", self.refusal(member, url))
        member.environment = {}
        for line, flags in (('backup-recipients: ""', ()), ("backup-recipients:", ()),
                            ("backup-recipients: []", ()),
                            (f"backup_recipients: {self.recipient}", ()),
                            ("", (f"--backup-recipients={self.recipient}",))):
            with open(self.path("a.yml"), "w", encoding="ascii") as file:
                file.write(f"data-dir: {member.directory}\nbackup-url: {self.url}\n{line}\n"
                           f"listen-client-urls: {member.url}\n"
                           f"advertise-client-urls: {member.url}\n"
                           f"listen-peer-urls: {member.peer_url}\n")
            self.assertIn("would not be encrypted",
                          self.refusal(member, f"--config-file={self.path('a.yml')}", *flags), line)
        self.assertEqual(self.proxy.requests, [])

    def test_a_full_store_fills_the_spool_to_its_limit_and_leaves_a_reported_gap(self):
        live = self.single(*self.flags, "--backup-spool-bytes=1048576")
        self.await_uploaded(live.put("before", "the outage"))
        self.proxy.fault = lambda method, _: (507, "XMinioStorageFull") if method == "PUT" else None
        live.put("during", "the outage")  # fits the spool, so a gap cannot be the first error
        self.assertIn("the object store is full", self.error_of(live))
        self.assertGreater(live.metric(AGE), 0)
        spool = os.path.join(live.directory, "member", "backup-spool")

        def has_dropped():
            live.put_megabytes(1)
            return not os.path.exists(f"{spool}/00000002.changes") and len(os.listdir(spool)) > 3
        wait_for("the spool drops its oldest changes", has_dropped, pause=0.3)
        wait_for("the gap is counted", lambda: live.metric(GAPS) >= 1)
        wait_for("the spool is within its limit or at two segments", lambda: (
            live.metric("quorate_backup_spool_bytes") <= 1 << 20 or
            sum(name.endswith(".changes") for name in os.listdir(spool)) <= 2))
        self.proxy.fault = lambda *_: None
        last = live.put("after", "the outage")
        self.await_uploaded(last)
        self.await_uploaded(last := live.put("and", "later"))
        self.assertIn("gap: the archive lacks", self.succeeds("snapshot", "ls", self.url))
        self.assertEqual(hash_of(self.restored(), last), hash_of(live, last))

    def test_a_follower_uploads_if_the_leader_cannot(self):
        members = [self.member(name, *self.flags) for name in "abc"]
        proxies = {}
        for member in members:
            member.forms(members)
            proxies[member] = self.another_proxy()
            os.environ["AWS_ENDPOINT_URL"] = proxies[member].url
            member.spawn()
        for member in members:
            member.await_ready()
        self.await_uploaded(1)
        leader = leader_of(members)
        proxies[leader].fault = lambda *_: "drop"
        self.await_uploaded(leader.put("k", "v"))
        await_safe(leader)
        self.assertEqual(len(self.keys("/snapshots/")), 1)

    def test_the_upload_of_a_killed_server_is_aborted(self):
        live = self.single()
        for number in range(20):
            live.put(f"key{number}", os.urandom(500_000).hex())
        live.stop()
        is_sending, is_killed = threading.Event(), threading.Event()

        def stall(_, path):
            if "partNumber=2" not in path:
                return None
            is_sending.set()
            is_killed.wait()
            return "drop"

        self.proxy.fault = stall
        self.addCleanup(is_killed.set)
        live.start(*self.flags)
        wait_for("the second part is on its way", is_sending.is_set)
        live.kill()
        is_killed.set()
        key = self.proxy.requests[-1][1].split("?")[0].split("/", 2)[2]
        self.assertTrue(self.store.unfinished(self.bucket, key))
        self.proxy.fault = lambda *_: None
        live.start(*self.flags)
        self.await_uploaded(21)
        self.assertEqual(self.store.unfinished(self.bucket, key), [])
        self.assertEqual(hash_of(self.restored(), 21), hash_of(live, 21))


if __name__ == "__main__":
    main(side_by_side=True)
