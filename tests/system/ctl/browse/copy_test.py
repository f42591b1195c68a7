"""cp and mv."""

import os
import subprocess
import threading

from browse_case import WAIT_SECONDS, BrowseCase
from support.cases.shared_server import main
from support.ctl import endpoints
from support.encoding import bytes_of
from support.relay import Relay
from support.waiting import wait_for

VALUE = "the value"  # a command sends it only when it writes


def numbered(prefix, count):
    return [f"{prefix}{n:04}" for n in range(count)]


def pairs(keys, lease=0):
    return {key.encode(): (VALUE.encode(), lease) for key in keys}


class WriteRelay(Relay):
    """An OSError of before_write() closes the connection."""

    def __init__(self, port, before_write):
        self.before_write, self.closed = before_write, threading.Event()
        super().__init__(port)

    def chunks_of(self, source):
        try:
            for chunk in super().chunks_of(source):
                if self.is_client(source) and VALUE.encode() in chunk:
                    self.before_write()
                yield chunk
        finally:
            self.closed.set()


class CopyCase(BrowseCase):
    def disturbed(self, words, action, in_steps=False, when=lambda: True):
        """Calls action(process) before the first write, or the first step, for which when()."""
        path = os.path.join(self.directory, "errors")
        actions, started = [action], threading.Event()

        def errors():
            with open(path, encoding="utf-8") as file:
                return file.read()

        def before_write():
            started.wait()
            if actions and (not in_steps or "in steps" in errors()) and when():
                actions.pop()(process)

        relay = WriteRelay(self.server.port, before_write)
        with open(path, "wb") as file:
            command = self.command(*words)
            command[1] = endpoints(relay)
            process = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=file, text=True,
                                       env=self.environment)
            started.set()
            output = process.communicate(timeout=WAIT_SECONDS)[0]
            relay.closed.wait(WAIT_SECONDS)
        self.assertEqual(actions, [], errors())
        return process.returncode, output + errors()


class Copy(CopyCase):
    server_flags = ["--bcrypt-cost=4"]

    def test_one_key_keeps_its_lease(self):
        lease = self.grant()
        self.put("a", VALUE, lease)
        self.put("ab", VALUE)
        self.assertEqual(self.lines("cp", "a", "b"), ["copied 1 key"])
        self.assertEqual(self.json("mv", "a", "a/c"), {"moved": 1, "atomic": True})
        self.assertEqual(self.stored(), pairs(["b", "a/c"], lease) | pairs(["ab"]))

    def test_a_slash_on_one_side_gets_a_warning(self):
        self.put("a/k")
        self.assertIn('"a/k" becomes "d/"', self.run_ctl("cp", "a/k", "d/").stderr)
        self.assertIn('"a/x" becomes "bx"', self.run_ctl("cp", "--prefix", "a/", "b").stderr)
        self.assertEqual(self.run_ctl("mv", "--prefix", "a/", "c/").stderr, "")

    def test_binary_keys_and_the_end_of_the_order(self):
        self.put_all([b"a/", b"a/\0", b"a/\xff\xff"], b"\0\xff")
        self.run_ctl("mv", "--prefix", "a/", os.fsdecode(b"\xff"))
        listed = self.json("mv", "--prefix", os.fsdecode(b"\xff"), "b", "--dry-run")["keys"]
        self.assertEqual([bytes_of(row, "to") for row in listed], [b"b", b"b\0", b"b\xff\xff"])
        self.lines("mv", "--prefix", os.fsdecode(b"\xff"), "b")
        self.assertEqual(self.stored(), dict.fromkeys([b"b", b"b\0", b"b\xff\xff"], (b"\0\xff", 0)))

    def test_nothing_is_overwritten_unless_asked_for(self):
        self.put_all(numbered("a/", 300), VALUE)
        before = self.put_all(["b/0299", "b/other"], "theirs")
        for command in ("cp", "mv"):
            for more in ([], ["--dry-run"]):
                self.assertIn("already has b/0299. --overwrite",
                              self.refusal(command, "--prefix", "a/", "b/", *more))
            self.refusal(command, "a/0000", "b/other")
        self.assertEqual(self.revision(), before)
        self.run_ctl("mv", "--prefix", "a/", "b/", "--overwrite")
        self.assertEqual(self.stored(), pairs(numbered("b/", 300)) | {b"b/other": (b"theirs", 0)})

    def test_a_repeated_copy_writes_only_what_is_missing(self):
        self.put_all(["a/1", "a/2", "b/1"], VALUE)
        self.assertEqual(self.lines("cp", "--prefix", "a/", "b/"), ["copied 1 key, 1 unchanged"])
        before = self.revision()
        self.assertEqual(self.lines("cp", "--prefix", "a/", "b/"), ["copied 0 keys, 2 unchanged"])
        self.assertEqual(self.revision(), before)
        self.refusal("mv", "a/1", "b/1")

    def test_a_dry_run_changes_nothing(self):
        before = self.put_all(["a/1", "a/\n", "b/1"])
        self.assertEqual(self.lines("mv", "--prefix", "a/", "b/", "--dry-run", "--overwrite"), [
            '"a/\\n" -> "b/\\n"', "a/1 -> b/1 (overwrite)", "would move 2 keys in one transaction"])
        self.assertEqual(self.revision(), before)

    def test_mistakes_on_the_command_line(self):
        self.put("a/1")
        for words in (["a/", "a/b/"], ["a/b/", "a/"], ["a", "ab"]):
            self.assertIn("overlap", self.refusal("cp", "--prefix", *words, status=128))
        for words in (["a/1", "a/1"], ["a/1", ""], ["--prefix", "", "b"], ["a/1"], ["a", "b", "c"]):
            self.refusal("mv", *words, status=128)
        self.assertIn("add --prefix", self.refusal("mv", "a/", "b/"))
        self.assertIn("no key begins", self.refusal("mv", "--prefix", "c/", "b/"))

    def test_a_prefix_that_reaches_beyond_its_folder_gets_a_warning(self):
        before = self.put_all(["app/port", "apple/port", "user:1"])
        advice = self.refusal("mv", "app", "shop").split("`")[1]
        self.lines(*advice.split())
        self.lines("mv", "--prefix", "shop", "app")
        self.lines("mv", "--prefix", "user:", "u:")
        self.assertEqual(list(self.stored()), [b"app/port", b"apple/port", b"u:1"])
        for words in (["cp", "--prefix", "app", "x", "--dry-run"], ["mv", "--prefix", "app", "x"],
                      ["undo", "app", "--yes", f"--to-revision={before}"]):
            self.assertIn("also covers keys such as apple/port", self.run_ctl(*words).stderr)

    def test_what_fits_one_transaction_takes_one_revision(self):
        for command, count, is_atomic in (("mv", 126, True), ("mv", 127, False),
                                          ("cp", 128, True), ("cp", 129, False)):
            self.clear()
            before = self.put_all(numbered("a/", count), VALUE)
            words = [command, "--prefix", "a/", "b/"]
            self.assertEqual(self.json(*words, "--dry-run")["atomic"], is_atomic)
            self.assertEqual("in steps" not in self.run_ctl(*words).stderr, is_atomic)
            self.assertEqual(self.revision() == before + 1, is_atomic)
            kept = numbered("a/", count) if command == "cp" else []
            self.assertEqual(self.stored(), pairs(numbered("b/", count) + kept))

    def test_an_atomic_move_includes_a_concurrent_change(self):
        changes = (lambda _: self.put("a/0001", "new"), lambda _: self.put("a/new"),
                   lambda _: self.delete("a/0001"))
        for count in (3, 100):
            for change in changes:
                self.clear()
                self.put_all(numbered("a/", count), VALUE)
                self.assertEqual(self.disturbed(["mv", "--prefix", "a/", "b/"], change)[0], 0)
                self.assertEqual(self.stored(), {b"b" + key[1:]: value for key, value
                                                 in self.stored(self.revision() - 1).items()})

    def test_a_concurrent_write_to_the_destination_stays(self):
        for command, count in (("mv", 3), ("mv", 100), ("cp", 3), ("mv", 200), ("cp", 200)):
            self.clear()
            self.put_all(numbered("a/", count), VALUE)
            in_steps = count == 200
            status, text = self.disturbed(
                [command, "--prefix", "a/", "b/", f"--overwrite={in_steps}"],
                lambda _: self.put("b/0002", "theirs"), in_steps)
            self.assertEqual((status, "b/0002" in text), (1, True), text)
            stored = self.stored()
            self.assertEqual((stored[b"a/0002"][0], stored[b"b/0002"][0]),
                             (VALUE.encode(), b"theirs"))
            self.assertEqual(b"b/0001" in stored, in_steps)

    def test_steps_outlive_writes_an_expiry_and_a_compaction(self):
        def disturb(_):
            self.put_all(["a/0150", "a/new"], "new")
            self.revoke(lease)
            self.compact(self.delete("a/0151"))

        copied = pairs(numbered("b/", 200))
        moved = copied | dict.fromkeys([b"b/0150", b"b/new"], (b"new", 0))
        del moved[b"b/0151"]
        for command, expected in (("mv", moved), ("cp", copied)):
            self.clear()
            self.put_all(numbered("a/", 200), VALUE)
            self.put("a/leased", VALUE, lease := self.grant())
            status, text = self.disturbed([command, "--prefix", "a/", "b/"], disturb, True)
            self.assertEqual(status, 0, text)
            self.assertEqual({key: value for key, value in self.stored().items()
                              if command == "mv" or key.startswith(b"b/")}, expected)

    def test_a_killed_command_can_be_repeated(self):
        for command, kept in (("mv", []), ("cp", numbered("a/", 300))):
            self.clear()
            before = self.put_all(numbered("a/", 300), VALUE)
            words = [command, "--prefix", "a/", "b/"]
            status, _ = self.disturbed(words, lambda process: process.kill(), True,
                                       lambda: self.revision() > before)
            self.assertEqual(status, -9)
            stored = self.stored()
            self.assertEqual((b"b/0000" in stored, b"b/0299" in stored), (True, False))
            self.run_ctl(*words)
            self.assertEqual(self.stored(), pairs(numbered("b/", 300) + kept))

    def test_a_lost_response_is_an_unknown_outcome(self):
        def end_connection(_):
            raise OSError

        self.put("a", VALUE)
        status, text = self.disturbed(["mv", "a", "b"], end_connection)
        self.assertEqual((status, "outcome is unknown" in text), (1, True), text)

    def test_a_user_with_permissions_for_some_prefixes(self):
        self.put_all(["ro/1", "rw/a/1", "secret/1"], VALUE)
        ann = self.limited_user(read="ro/", readwrite="rw/")
        self.lines("cp", "--prefix", "ro/", "rw/b/", ann)
        self.lines("mv", "--prefix", "rw/a/", "rw/c/", ann)
        self.lines("mv", "--prefix", "ro/", "rw/d/", "--dry-run", ann)
        for words in (["mv", "ro/", "rw/d/"], ["cp", "secret/", "rw/d/"], ["mv", "rw/b/", "ro/b/"]):
            self.assertRegex(self.refusal(*words, "--prefix", ann), "denied.*Nothing was changed")
        self.assertEqual(self.lines("ls", "rw/**", ann), ["rw/b/1", "rw/c/1"])


class OtherLimits(CopyCase):
    server_flags = ["--max-txn-ops=300", "--max-request-bytes=40000"]

    def test_the_servers_limits_decide_what_is_atomic(self):
        self.put_all(numbered("a/", 290), VALUE)
        self.assertTrue(self.json("mv", "--prefix", "a/", "b/")["atomic"])
        self.clear()
        self.put_all(numbered("a/", 5), "x" * 30_000, batch=1)
        self.assertEqual(self.json("mv", "--prefix", "a/", "b/"), {"moved": 5, "atomic": False})
        self.assertEqual(list(self.stored()), [key.encode() for key in numbered("b/", 5)])

    def test_a_value_that_only_a_put_can_write_stops_the_move_beforehand(self):
        self.put("a/1")
        before = self.put("a/2" + "k" * 100, "x" * 39_800)
        for more in ([], ["--dry-run"]):
            self.assertRegex(self.refusal("mv", "--prefix", "a/", "b/", *more),
                             "a/2k+ is too large for a transaction: raise --max-request-bytes")
        self.assertEqual(self.revision(), before)


class Quota(CopyCase):
    server_flags = ["--quota-backend-bytes=8000000"]

    def test_no_bulk_writer_raises_the_alarm(self):
        def used_bytes():
            return int(self.ask("maintenance/status")["dbSizeInUse"])

        def check_refusal(*words):
            with self.subTest(words):
                before = self.revision()
                self.assertIn("of its quota of 8.0 MB", self.refusal(*words))
                self.assertEqual(self.put("other"), before + 1)

        full = self.put_all(numbered("a/", 45), "x" * 100_000, batch=5)
        wait_for("the backend has the keys", lambda: used_bytes() > 4_500_000)
        path = os.path.join(self.directory, "keys.json")
        self.lines("export", "a/", path)
        self.assertEqual(self.json("import", path)["unchanged"], 45)
        self.assertEqual(self.json("cp", "--prefix", "a/004", "c/004")["copied"], 5)
        for more in (["--dry-run"], []):
            check_refusal("mv", "--prefix", "a/", "b/", *more)
            check_refusal("cp", "--prefix", "a/", "b/", *more)
            check_refusal("import", path, "--prefix=b/", *more)
        self.assertEqual(self.lines("del", "--pattern", "a/*"), ["45"])
        for flag in ("--dry-run", "--yes"):
            check_refusal("undo", "a/", f"--to-revision={full}", flag)
        check_refusal("check", "datascale")
        check_refusal("check", "perf")


class AfterCompaction(CopyCase):
    server_flags = Quota.server_flags

    def test_bulk_writers_wait_for_the_space(self):
        if not self.options.server:
            self.skipTest("etcd's quota counts free space until a defragmentation")
        path = os.path.join(self.directory, "keys.json")
        self.put_all(numbered("a/", 20), "x" * 100_000, batch=5)
        self.lines("export", "a/", path)
        for words in (["import", path, "--prefix=b/"], ["cp", "--prefix", "a/", "b/"]):
            self.put_all(numbered("old/", 45), "x" * 100_000, batch=5)
            wait_for("the backend has the keys",
                     lambda: int(self.ask("maintenance/status")["dbSizeInUse"]) > 6_500_000)
            self.lines("del", "--prefix", "old/")
            self.ask("kv/compaction", revision=self.revision())
            self.run_ctl(*words)
            self.assertEqual(self.lines("del", "--prefix", "b/"), ["20"])
            self.compact(self.revision())


if __name__ == "__main__":
    main()
