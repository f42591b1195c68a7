"""history and diff show what has happened, and undo takes it back without losing other changes."""

import os
import pathlib

from browse_case import BrowseCase
from support.cases.shared_server import main
from support.encoding import bytes_of


class History(BrowseCase):
    def changes(self, *words):
        found = self.json("history", *words)
        return [(each["revision"], each["change"]) for each in found["changes"]], found["more"]

    def without_times(self, key):
        return [line.rsplit(", ", 1)[0] for line in self.lines("history", key)]

    def test_history_continues_across_deletions(self):
        first = self.put("lives", "one")
        self.put("lives", "two\nlines")
        self.delete("lives")
        self.put("lives0", "another key")
        lease = self.grant()
        self.put("lives", "", lease)
        expected = [f"revision {first + 4}: created, lease {lease:016x}", '  ""',
                    f"revision {first + 2}: deleted",
                    f"revision {first + 1}: changed", "  two", "  lines",
                    f"revision {first}: created", "  one"]
        self.assertEqual(self.without_times("lives"), expected)
        self.revoke(lease)
        self.put("later")
        self.assertEqual(self.without_times("lives"),
                         [f"revision {first + 5}: deleted", *expected])

    def test_a_deleted_folder_leads_to_log(self):
        self.put("gone/key")
        self.delete("gone/key")
        for words in (["history", "gone/"], ["history", "gone"], ["ls", "gone/"]):
            self.assertIn(f"quoratectl log {words[1]}\n", self.terminal(*words).finish()[1])

    def test_json_has_the_id_of_a_lease_as_the_commands_take_it(self):
        before, lease = self.put("other"), self.grant()
        self.put("leased", "v", lease)
        for found in (self.json("history", "leased")["changes"][0],
                      self.json("ls", "-l", "leased")["entries"][0],
                      self.json("diff", "--from-revision", before)["changes"][0]["after"]):
            self.assertEqual((found["lease"], found["lease_hex"]), (lease, f"{lease:016x}"))

    def test_a_key_that_never_existed_has_none(self):
        self.put("other")
        self.assertEqual(self.changes("never"), ([], False))

    def test_a_long_history_and_its_limit(self):
        expected = []
        for _ in range(70):
            expected[:0] = reversed([(self.put("long"), "created"), (self.put("long"), "changed"),
                                     (self.delete("long"), "deleted")])
        expected.insert(0, (self.put("long"), "created"))
        self.assertEqual(self.changes("long"), (expected, False))
        self.assertEqual(self.changes("long", "--limit", 150), (expected[:150], True))
        self.assertEqual(self.changes("long", "--limit", len(expected)), (expected, False))

    def test_history_ends_at_a_compaction(self):
        self.put("cut")
        kept = self.put("cut")
        self.compact(self.put("other"))
        deleted = self.delete("cut")
        self.put("later")
        self.assertEqual(self.changes("cut")[0], [(deleted, "deleted"), (kept, "changed")])
        created = self.put("cut")
        self.assertEqual(self.changes("cut")[0],
                         [(created, "created"), (deleted, "deleted"), (kept, "changed")])
        self.assertIn("have been compacted", self.terminal("history", "cut").finish()[1])


class Diff(BrowseCase):
    def change(self):
        self.put_all(["a/changed", "a/deleted", "a/leased", "a/rewritten", "a/same", "b"], "old")
        self.put("a/short-lived")
        before = self.delete("a/short-lived")
        self.snapshot = os.path.join(self.directory, "backup.db")
        self.run_ctl("snapshot", "save", self.snapshot)
        self.put_all(["a/changed", "a/created", "b"], "new")
        self.delete("a/deleted")
        self.put("a/rewritten", "old")
        lease = self.grant()
        self.put("a/leased", "old", lease)
        return before, ["changed a/changed", "- old", "+ new", "created a/created", "+ new",
                        "deleted a/deleted", "- old", "changed a/leased",
                        f"@ lease none -> {lease:016x}"]

    def test_between_revisions(self):
        before, expected = self.change()
        self.assertEqual(self.lines("diff", "--from-revision", before, "a/"), expected)
        self.assertEqual(self.lines("diff", "--from-revision", before, "--to-revision", before + 1,
                                    "--keys-only"),
                         ["changed a/changed", "created a/created", "changed b"])
        none = self.run_ctl("diff", "--from-revision", before, "--exact", "a/")
        self.assertEqual(none.stdout, "")
        self.assertRegex(none.stderr, 'no key is named "a/".*omit --exact')
        self.assertEqual(self.json("diff", "--from-revision", before, "--exact", "b"), {
            "from_revision": before, "to_revision": self.revision(), "changes": [
                {"key": "b", "change": "changed",
                 "before": {"mod_revision": before - 2, "value": "old"},
                 "after": {"mod_revision": before + 1, "value": "new"}}]})

    def test_since_a_snapshot_also_after_a_compaction(self):
        before, expected = self.change()
        newest = self.revision()
        self.compact(newest - 1)
        self.assertIn(f"the oldest revision is {newest - 1}.",
                      self.refusal("diff", "--from-revision", before))
        self.assertIn(f"the newest is {newest}",
                      self.refusal("diff", "--from-revision", newest + 1))
        self.assertEqual(self.lines("diff", "--from-file", self.snapshot, "a/"), expected)
        self.assertEqual(self.lines("diff", "--from-file", self.snapshot, "a/same"), [])
        self.assertEqual(self.run_ctl("diff", "--from-file", self.snapshot, "--exact", "a/").stdout,
                         "")
        os.truncate(self.snapshot, os.path.getsize(self.snapshot) - 5)
        self.refusal("diff", "--from-file", self.snapshot)

    def differences(self, old, new):
        before = self.put("k", old)
        self.put("k", new)
        return self.lines("diff", "--from-revision", before)[1:]

    def test_text_shows_the_lines_that_differ(self):
        old = "".join(f"line {n}\n" for n in range(1, 21))
        self.assertEqual(
            self.differences(old, old.replace("line 5\n", "five\n").replace("line 19\n", "")),
            ["@ line 3", "  line 3", "  line 4", "- line 5", "+ five", "  line 6", "  line 7",
             "@ line 17", "  line 17", "  line 18", "- line 19", "  line 20"])

    def test_differences_that_do_not_show_are_made_visible(self):
        self.assertEqual(self.differences("a", "a\n"), ["- a", "\\ no newline at the end", "+ a"])
        self.assertEqual(self.differences("a\nb\n", "a\r\nb \n"),
                         ["- a", "- b", '+ "a\\r"', '+ "b "'])
        self.assertEqual(self.differences(b"\xff", bytes(100)),
                         ['- "\\xff"', "+ (100 B of binary data)"])

    def test_the_diff_turns_the_old_text_into_the_new_text(self):
        for size in [*range(1, 25), 2500]:
            old, new = (self.random.choices("abcde", k=self.random.randint(size // 2 + 1, size + 1))
                        for _ in range(2))
            result, at = [], 0
            for line in self.differences("\n".join(old), "\n".join(new)):
                if line[0] == "@":
                    skipped = int(line.split()[2]) - 1 - len(result)
                    result += old[at:at + skipped]
                    at += skipped
                    continue
                if line[0] != "+":
                    self.assertEqual(line[2:], old[at])
                    at += 1
                if line[0] != "-":
                    result.append(line[2:])
            self.assertEqual(result + old[at:], new)


class LargeSnapshot(BrowseCase):
    def test_keys_that_do_not_fit_in_one_page_are_each_compared_once(self):
        if not self.options.server:
            self.skipTest("one kind of server is enough to make the file")
        keys = [f"{n:02}" + "k" * 1_000_000 for n in range(70)]
        self.put_all(self.random.sample(keys, len(keys)), batch=1)
        self.delete(keys[69])
        snapshot = os.path.join(self.directory, "backup.db")
        self.run_ctl("snapshot", "save", snapshot)
        self.put("00")
        self.put(keys[68], "new")
        self.assertEqual([line[:10] for line in self.lines("diff", "--from-file", snapshot)],
                         ["created 00", "+ v", "changed 68", "- v", "+ new"])


class UndoFromFile(BrowseCase):
    def save(self):
        file = pathlib.Path(self.scratch, "backup.db")
        self.run_ctl("snapshot", "save", file)
        return file

    def test_only_the_keys_that_differ_come_back(self):
        self.put("a/leased", b"\0\xff", self.grant())
        self.put("a/lock", "held", gone := self.grant())
        before = self.put_all(["a/changed", "a/deleted", "a/same", "b"], "old")
        file = self.save()
        self.revoke(gone)
        expected = self.stored() | {b"b": (b"new", 0)}
        self.put_all(["a/changed", "a/created", "a/leased", "b"], "new")
        self.compact(self.delete("a/deleted"))
        self.assertIn("undo --from-file", self.refusal("undo", "a/", "--to-revision", before, "-y"))
        self.assertIn("undo PREFIX --from-file", self.refusal("import", file, status=3))
        plan = self.run_ctl("undo", "a/", "--from-file", file, "-y", status=1).stdout.splitlines()
        self.assertRegex(plan[0], f"^The backup has revision {before}; .* modified at 2")
        self.assertEqual(plan[1:6], ["change a/changed", "delete a/created", "create a/deleted",
                                     "change a/leased", "skip a/lock (its lease is gone)"])
        self.assertEqual(self.stored(), expected)

    def test_a_wrong_or_corrupt_file_changes_nothing(self):
        self.put("a/k", "precious")
        file = self.save()
        intact = file.read_bytes()
        changed = self.put_all(["a/k", "a/new", "b/k"])
        for words in (["b/"], ["--pattern", "a/n*"]):
            self.assertIn("has none of these keys",
                          self.refusal("undo", *words, "--from-file", file, "-y"))
        for content, message in ((intact.replace(b"precious", b"preci0us"), "is corrupt"),
                                 (intact[:-32] + bytes(4096), "has no hash")):
            file.write_bytes(content)
            self.assertIn(message, self.refusal("undo", "a/", "--from-file", file, "-y"))
        self.assertEqual(self.revision(), changed)

    def test_a_user_needs_permission_only_for_the_prefix(self):
        self.put_all(["a/k", "b/k"])
        undo = ["undo", "--from-file", self.save(), "-y"]
        self.clear()
        user = self.limited_user(readwrite="a/")
        self.assertIn("permission denied", self.refusal(*undo, "--all", user))
        self.assertEqual(self.json(*undo, "a/", user)["done"], 1)


class Undo(BrowseCase):
    server_flags = ["--max-txn-ops=50"]

    def make_mistakes(self):
        self.put("a/leased", "old", self.grant())
        before = self.put_all(["a/changed", "a/deleted", "a/same", "b"], "old")
        self.put_all(["a/changed", "a/created", "a/leased", "b"], "new")
        self.delete("a/deleted")
        return before, {**self.stored(before), b"b": (b"new", 0)}

    def test_undo_restores_a_prefix_in_one_revision_and_can_be_repeated(self):
        before, expected = self.make_mistakes()
        changed = self.revision()
        plan = ["change a/changed", "delete a/created", "create a/deleted", "change a/leased",
                f"From revision {changed} back to {before}: 1 to create, 2 to change, 1 to delete."]
        self.assertEqual(self.lines("undo", "--to-revision", before, "a/", "--dry-run"), plan)
        self.assertEqual(self.revision(), changed)
        self.assertEqual(self.lines("undo", "--to-revision", before, "a/", "--yes")[:-1], plan)
        self.assertEqual(self.stored(), expected)
        self.assertEqual(self.json("undo", "--to-revision", before, "a/", "--yes")["steps"], [])
        self.assertEqual(self.revision(), changed + 1)
        self.assertEqual(self.json("undo", "--to-revision", changed, "--all", "-y")["done"], 4)
        self.assertEqual(self.stored(), self.stored(changed))

    def test_one_key(self):
        before = self.put_all(["port", "port2"], "old")
        self.put_all(["port", "port2"], "new")
        self.lines("undo", "--to-revision", before, "--exact", "port", "--yes")
        self.assertEqual(self.stored(), {b"port": (b"old", 0), b"port2": (b"new", 0)})

    def test_nothing_is_written_without_consent(self):
        before, _ = self.make_mistakes()
        changed = self.revision()
        self.assertIn("--yes", self.refusal("undo", "--to-revision", before, "a/", status=128))
        self.assertIn("--all", self.refusal("undo", "--to-revision", before, "", "-y", status=128))
        self.assertIn("--to-revision", self.refusal("undo", "a/", "-y", status=128))
        for typed in ("n\n", "\n", "\x04"):
            terminal = self.terminal("undo", "--to-revision", before, "a/")
            terminal.await_text("Restore 4 keys? [y/N]")
            self.assertEqual(terminal.finish(typed)[0], 1)
        self.assertEqual(self.revision(), changed)

    def test_a_change_after_the_plan_is_named_and_stays(self):
        before, expected = self.make_mistakes()
        terminal = self.terminal("undo", "--to-revision", before, "a/")
        terminal.await_text("[y/N]")
        theirs = ["a/changed", "a/created", "a/deleted"]
        self.put_all(theirs, "theirs")
        status, screen = terminal.finish("y\n")
        self.assertEqual(status, 1)
        for key in theirs:
            self.assertIn(f"Not restored: {key} (it has changed in the meantime)", screen)
        self.assertEqual(self.stored(), expected | {key.encode(): (b"theirs", 0) for key in theirs})

    def test_a_lease_that_ends_after_the_plan(self):
        before, expected = self.make_mistakes()
        terminal = self.terminal("undo", "--to-revision", before, "a/")
        terminal.await_text("[y/N]")
        self.revoke(expected[b"a/leased"][1])
        status, screen = terminal.finish("y\n")
        self.assertEqual(status, 1)
        self.assertIn("Not restored: a/leased (its lease has expired", screen)
        self.assertEqual(self.stored(), expected | {b"a/leased": (b"new", 0)})

    def test_a_key_whose_lease_is_gone_comes_back_only_on_request(self):
        gone, fresh = self.grant(), self.grant()
        self.put("s/expired", "old", gone)
        before = self.put("s/renewed", "old", gone)
        self.revoke(gone)
        self.put("s/renewed", "new", fresh)
        undo = ["undo", "--to-revision", before, "s/", "--yes"]
        skipped = self.run_ctl(*undo, status=1)
        self.assertIn("skip s/expired (its lease is gone)", skipped.stdout)
        self.assertNotIn("Nothing to restore", skipped.stdout)
        self.assertIn("2 of 2 keys not restored", skipped.stderr)
        self.assertEqual(self.stored(), {b"s/renewed": (b"new", fresh)})
        self.lines(*undo, "--ignore-gone-leases")
        self.assertEqual(self.stored(), {b"s/expired": (b"old", 0), b"s/renewed": (b"old", fresh)})
        self.assertEqual(self.json(*undo, "--ignore-gone-leases")["steps"], [])

    def test_a_skipped_key_is_named_also_after_a_long_plan(self):
        self.put_all([f"s/{n}" for n in range(45)], batch=50)
        before = self.put("s/lock", "held", gone := self.grant())
        self.revoke(gone)
        self.clear()
        done = self.run_ctl("undo", "--to-revision", before, "s/", "--yes", status=1)
        self.assertIn("skip s/lock (its lease is gone)\n... and 5 more", done.stdout)
        self.assertEqual(len(self.stored()), 45)

    def test_a_prefix_without_keys_is_an_error(self):
        before = self.put("app/port", "80")
        self.put("app/port", "broken")
        for words, expected in ((["app/*"], "literal"), (["/app/"], 'keys begin with "app/"'),
                                (["--exact", "app/"], "omit --exact"),
                                (["ap/", "--dry-run"], 'no key begins with "ap/"')):
            self.assertIn(expected, self.refusal("undo", "--to-revision", before, "-y", *words))
        done = self.run_ctl("undo", "--to-revision", before + 1, "app/", "-y")
        self.assertEqual(done.stdout, f"Nothing to restore from revision {before + 1}.\n")
        self.assertIn(f"use --to-revision {before}.", done.stderr)

    def test_a_large_plan_outlives_a_compaction(self):
        self.put_all([f"m/{n}" for n in range(700)], batch=50)
        for n in range(6):
            before = self.put(f"m/large{n}", self.random.randbytes(1_000_000))
        expected = self.stored()
        self.clear()
        terminal = self.terminal("undo", "--to-revision", before, "m/")
        terminal.await_text("[y/N]")
        self.assertEqual(os.listdir(self.scratch), [])
        self.compact(self.revision())
        status, screen = terminal.finish("yes\n")
        self.assertEqual(status, 0, screen)
        self.assertIn("and 666 more", screen)
        self.assertTrue(self.stored() == expected)
        self.assertIn("has been compacted",
                      self.refusal("undo", "--to-revision", before, "m/", "-y"))

    def test_pages_shrink_to_the_clients_size_limit(self):
        before = self.put_all([f"p/{n}" for n in range(20)], "x" * 30_000)
        self.clear()
        found = self.json("undo", "--to-revision", before, "p/", "--yes", "--max-recv-bytes=100000",
                          "--max-request-bytes=100000")
        self.assertEqual([bytes_of(step, "key") for step in found["steps"]],
                         list(self.stored(before)))
        self.assertTrue(self.stored() == self.stored(before))


if __name__ == "__main__":
    main()
