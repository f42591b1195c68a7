"""The past of a key comes from a --backup-dir or a snapshot, without a server."""

import gzip
import json
import pathlib
import shlex

from past_case import PastCases
from random_reads import RandomReads, compare
from support.cases.member_case import MemberCase, main
from support.ctl import ctl_output, endpoints, run_ctl


class DirectoryTest(PastCases, MemberCase):
    read_flags = ()

    def setUp(self):
        super().setUp()
        self.source = self.path("backups")
        self.flags = (f"--backup-dir={self.source}", "--backup-continuous")

    def test_a_corrupt_archive_is_a_gap(self):
        member = self.single(*self.flags)
        self.await_backup(1)
        for value in ("first", "second", "third"):
            self.await_backup(member.put("k", value))
        member.stop()
        for segment in pathlib.Path(self.source).glob("archive-*/*.changes"):
            segment.write_bytes(segment.read_bytes().replace(b"second", b"sec0nd"))
        done = self.history()
        self.assertRegex(done.stdout, r"^revision 2: created, .*\n  first\n$")
        self.assertIn("changes after revision 2 may be missing", done.stderr)

    def test_the_error_says_what_is_wrong_with_the_source(self):
        self.assertIn("no such file", self.read("log", "--since=1h", status=128).stderr)
        pathlib.Path(self.source).mkdir()
        self.assertIn("holds no backups", self.read("log", "--since=1h", status=128).stderr)
        self.source = self.path("keys.json")
        pathlib.Path(self.source).write_text('{"key":"k","value":"v"}\n')
        self.assertIn("omit the flag", self.read("log", "--since=1h", status=128).stderr)
        self.assertRegex(self.read("ls", status=1).stderr, "keys.json .*not a snapshot.*`import`")

    def test_an_undo_without_keys_says_how_to_find_them(self):
        member = self.single(*self.flags)
        self.await_backup(1)
        self.await_backup(member.put("a/k", "v"))
        history = next(pathlib.Path(self.source).glob("archive-*")).name.removeprefix("archive-")
        self.read_flags = "--to-revision=2", f"--history={history}"
        self.assertIn("omit --exact", self.undo(member, "a/", "--exact", status=1).stderr)
        self.assertIn("add --pattern", self.undo(member, "a/*", status=1).stderr)
        advice = shlex.split(self.undo(member, "/a/", status=1).stderr.split("`")[1])
        self.assertIn(history, advice)
        self.assertEqual(ctl_output(*advice[1:]), "a/\n")

    def test_a_snapshot_has_the_changes_since_its_compaction(self):
        member = self.single()
        compacted = self.write_and_compact(member, "one", "two")
        member.put("k", "three")
        self.source = self.path("s.db")
        ctl_output(endpoints(member), "snapshot", "save", self.source)
        member.stop()
        done = self.history()
        self.assertEqual(done.stdout, "revision 5: changed, time unknown\n  three\n"
                                      "revision 3: changed, time unknown\n  two\n")
        self.assertIn("compacted", done.stderr)
        self.assertEqual(self.get("k", f"--revision={compacted}", "--raw").stdout, "two")
        self.assertEqual(self.get("k", "--revision=3", "--raw").stdout, "two")
        for revision in (2, 6):
            self.assertIn("has the revisions 4 to 5",
                          self.get("k", f"--revision={revision}", status=1).stderr)
        self.assertIn("--backup-dir", self.get("k", "--time=1h", status=128).stderr)
        self.assertIn("needs --from-file",
                      run_ctl("history", "k", "--history=a", status=128).stderr)

    def test_a_snapshot_and_a_stopped_member_print_what_the_server_prints(self):
        member = self.single()
        reads = RandomReads(member)
        reads.write(30)
        reads.compact()
        reads.write(30)
        file = self.path("s.db")
        ctl_output(endpoints(member), "snapshot", "save", file)
        reads.compare_undo(self, "--from-file", file)
        many, few = reads.ask_server(rounds=8), reads.ask_server(rounds=1)
        member.stop()
        compare(self, many, "--from-file", file)
        compare(self, few, "--from-file", member.directory)
        words, expected = few[-1]  # a diff, which reads two states
        packed = gzip.compress(pathlib.Path(file).read_bytes())
        self.assertEqual(ctl_output(*words, "--from-file=-", input=packed, text=False).decode(),
                         expected)

    def test_values_that_fill_pages_and_temporary_files(self):
        member = self.single(*self.flags)
        self.await_backup(1)
        for number, key in enumerate("abcdefg" + "k" * 12):
            last = member.put(key, f"{number:02}" * 350_000)
        self.await_backup(last)
        for words, name in ((["get", "", "--prefix"], "kvs"), (["history", "k"], "changes")):
            found, expected = (
                [each["value"] for each in json.loads(ctl_output(*words, "-w=json", source))[name]]
                for source in (f"--from-file={self.source}", endpoints(member)))
            self.assertTrue(found == expected, words)

    def test_a_script_may_pass_settings_that_change_nothing(self):
        member = self.single(*self.flags)
        self.await_backup(1)
        self.await_backup(member.put("k", "v"))
        variables = {"ETCDCTL_ENDPOINTS": member.url}
        words = ("history", "k", endpoints(member))
        self.assertIn("conflicts with", run_ctl(*words, variables=variables, status=1).stderr)
        member.stop()
        self.assertIn("revision 2: created",
                      ctl_output(*words, "--from-file", self.source, variables=variables))
        words = ("k", "--time=now", "--ignore-gap")
        self.assertEqual(self.get(*words, "--revision=0").stdout, "k\nv\n")
        self.assertIn("not both", self.get(*words, "--revision=2", status=128).stderr)

    def test_flags_that_cannot_apply_are_refused(self):
        for name in ("get", "ls", "tree", "du", "export", "log", "history", "diff", "undo"):
            self.assertIn("needs a name", run_ctl(name, "k", "--from-file=", status=128).stderr)
        for name, flag in (("get", "--stream"), ("get", "--consistency=s"), ("ls", "--time=1h"),
                           ("log", "--user-name=bob"), ("log", "--until=1h"),
                           ("du", "--history=a"), ("undo", "--skip-hash-check")):
            self.assertIn(flag.split("=")[0], self.read(name, "k", flag, status=128).stderr)


if __name__ == "__main__":
    main()
