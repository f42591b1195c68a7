"""`history --from-file` and `snapshot get` on the backups of a server, whatever holds them."""

import json

from support.ctl import ctl_output, endpoints, run_ctl
from support.waiting import wait_for


class PastCases:
    """For a MemberCase that has `source`, the server's `flags`, and `read_flags`."""

    def look(self, *words, status=0):
        return run_ctl(*words, *self.read_flags, status=status)

    def get(self, *words, status=0):
        return self.look("snapshot", "get", self.source, *words, status=status)

    def history(self, *words):
        return self.look("history", "k", "--from-file", self.source, *words)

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
