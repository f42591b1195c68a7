"""`--from-file` and `snapshot get` on the backups of a server, whatever holds them."""

import json
import time

from random_reads import RandomReads, compare
from support.ctl import ctl_output, endpoints, run_ctl
from support.waiting import wait_for


class PastCases:
    """For a MemberCase that has `source`, the server's `flags`, and `read_flags`."""

    maxDiff = None

    def look(self, *words, status=0):
        return run_ctl(*words, *self.read_flags, status=status)

    def get(self, *words, status=0):
        return self.look("snapshot", "get", self.source, *words, status=status)

    def history(self, *words):
        return self.look("history", "k", "--from-file", self.source, *words)

    def read(self, *words, status=0):
        return self.look(*words, "--from-file", self.source, status=status)

    def undo(self, member, *words, status=0):
        return self.read(endpoints(member), "undo", "--yes", *words, status=status)

    def await_backup(self, revision):
        def is_there():
            done = run_ctl("snapshot", "ls", self.source, "-w", "json")
            found = json.loads(done.stdout)["histories"] if done.returncode == 0 else []
            return found and found[-1]["spans"][-1]["to"]["revision"] >= revision
        wait_for(f"the backups have revision {revision}", is_there, pause=0.3)

    def write_and_compact(self, member, *values):
        """None deletes the key. Returns the last revision."""
        for value in values:
            if value is None:
                member.ask("kv/deleterange", {"key": "aw=="})
            else:
                member.put("k", value)
        revision = member.put("other", "v")
        ctl_output(endpoints(member), "compaction", "--physical", str(revision))
        return revision

    def test_compacted_changes_are_read_without_a_server(self):
        member = self.single(*self.flags)
        self.await_backup(1)
        self.await_backup(self.write_and_compact(member, "one", "two", None))
        member.stop()
        found = json.loads(self.history("-w", "json").stdout)
        self.assertEqual([(each["revision"], each["change"], each.get("value"))
                          for each in found["changes"]],
                         [(4, "deleted", None), (3, "changed", "two"), (2, "created", "one")])
        self.assertEqual((found["gaps"], found["more"], found["last_revision"]), ([], False, 5))
        self.assertNotIn("unknown", self.history().stdout)
        limited = json.loads(self.history("--limit=2", "-w", "json").stdout)
        self.assertEqual((limited["changes"], limited["more"]), (found["changes"][:2], True))

        self.assertEqual(self.get("", "--prefix").stdout, "other\nv\n")
        self.assertEqual(self.get("k", "-w=json").stdout, "{}\n")
        self.assertEqual(list(json.loads(self.get("other", "-w=json").stdout)), ["kvs", "count"])
        self.assertIn("key is not provided", self.read("get", "", status=1).stderr)
        done = self.get("k", "--revision=2", "--raw")
        self.assertEqual((done.stdout, done.stderr), ("one", ""))
        self.get("k", "--raw", status=8)
        self.assertEqual(self.get("k", "--time", found["changes"][0]["time"]).stdout, "")
        self.assertIn("begin with", self.get("k", "--time=2001-01-01 00:00", status=1).stderr)
        self.assertIn("nearest earlier", self.get("k", "--revision=99", status=1).stderr)

    def test_a_gap_is_named(self):
        member = self.single()
        member.stop()
        member.start(*self.flags)
        self.await_backup(1)
        self.await_backup(member.put("k", "before"))
        member.stop()
        member.start()
        last = self.write_and_compact(member, "lost", "kept")
        member.stop()
        member.start(*self.flags)
        self.await_backup(last)
        self.await_backup(member.put("k", "after"))
        done = self.history("-w", "json")
        found = json.loads(done.stdout)
        self.assertEqual([each["value"] for each in found["changes"]], ["after", "kept", "before"])
        self.assertEqual([(gap["from_revision"], gap["to_revision"]) for gap in found["gaps"]],
                         [(3, last)])
        self.assertIn(f"gap, so changes of the revisions 3 to {last}", self.history().stderr)
        self.assertIn("--ignore-gap", self.get("k", "--revision=3", status=1).stderr)
        self.assertEqual(self.get("k", "--revision=3", "--ignore-gap", "--raw").stdout, "before")
        self.assertEqual(self.get("k", "--revision=4", "--raw").stdout, "kept")
        for words in (["k", "--exact", "--to-revision=3"], ["k", "--to-revision=4"]):
            self.assertIn("nearest earlier", self.undo(member, *words, status=1).stderr)
        self.assertEqual(member.get("k"), "after")
        self.assertIn("have a gap", self.read("log").stderr)
        self.assertEqual(self.read("log", f"--from-revision={last}").stderr, "")

    def test_each_command_prints_what_the_server_prints(self):
        member = self.single(*self.flags)
        self.await_backup(1)
        reads = RandomReads(member)
        self.await_backup(reads.write(60))
        source = "--from-file", self.source, *self.read_flags
        reads.compare_undo(self, *source)
        outputs = reads.ask_server(rounds=4)
        member.stop()
        compare(self, outputs, *source)

    def test_a_mistake_is_found_and_undone_by_its_time(self):
        member = self.single(*self.flags)
        self.await_backup(1)
        self.await_backup(member.put("k", "precious"))
        before = int(time.time())
        wait_for("the next second", lambda: time.time() >= before + 1)
        self.await_backup(self.write_and_compact(member, None))
        self.assertRegex(self.read("log", "k", f"--since={before + 1}").stdout,
                         r"KEY\n +3 .* deleted  k\n$")
        self.assertRegex(self.read("log", f"--until={before}").stdout, r"KEY\n +2 .* k\n$")
        self.assertEqual(self.read(endpoints(member), "diff", "k", f"--from-time={before}").stdout,
                         "deleted k\n- precious\n")
        reversed_diff = self.read(endpoints(member), "diff", f"--to-time={before}", status=1)
        self.assertIn("use --from-time", reversed_diff.stderr)
        self.assertIn("add --to-revision or --to-time", self.undo(member, "k", status=1).stderr)
        self.assertIn("use --to-revision 2",
                      self.undo(member, "k", "--to-revision=3", status=1).stderr)
        self.assertIn("begin with", self.undo(member, "k", "--to-time=1h", status=1).stderr)
        self.assertIn("The backup has revision 2, as of 2",
                      self.undo(member, "k", f"--to-time={before}").stdout)
        self.assertEqual((member.get("k"), member.get("other")), ("precious", "v"))

        stranger = self.single(name="b")
        self.assertIn("the backup is of cluster",
                      self.undo(stranger, "--all", "--to-revision=4").stderr)
        self.assertEqual(stranger.get("other"), "v")

    def test_a_range_outside_the_backups_is_not_shown_as_free_of_changes(self):
        member = self.single(*self.flags)
        self.await_backup(1)
        self.await_backup(member.put("k", "v"))
        member.stop()
        for flag in (f"--since={int(time.time()) + 1}", "--from-revision=3", "--to-revision=3"):
            self.assertIn("end before the requested range does, with revision 2 of 2",
                          self.read("log", flag).stderr)
        self.assertIn("begin after the requested range, with revision 1 of 2",
                      self.read("log", "--until=1h").stderr)
        for flag in ("--since=1h", "--from-revision=2", "--to-revision=2"):
            self.assertEqual(self.read("log", flag).stderr, "")

    def test_a_key_that_is_older_than_the_backups_and_deleted_between_them(self):
        member = self.single()
        for value in ("precious", None):
            last = self.write_and_compact(member, value)
            member.stop()
            member.start(*self.flags)
            self.await_backup(last)
            member.stop()
            member.start()
        self.assertEqual(self.history().stdout,
                         "revision 5: deleted between revisions 3 and 5, time unknown\n"
                         "revision 2: created, time unknown\n  precious\n")
        self.assertRegex(self.read("log", "k").stdout, r" 4-5  unknown +deleted  k\n")
        self.assertIn("begin with", self.undo(member, "k", "--to-revision=2", status=1).stderr)
        self.undo(member, "k", "--exact", "--to-revision=2")
        self.assertEqual(member.get("k"), "precious")
