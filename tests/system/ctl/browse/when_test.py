"""log lists the changes with their times, and the commands take a time for a revision."""

import datetime
import tempfile
import time
from pathlib import Path

from browse_case import BrowseCase
from support.cases.shared_server import main
from support.preload import build_library, preloading
from support.waiting import wait_for


def next_second():
    """Returns the second that has just ended."""
    second = int(time.time())
    wait_for("the next second has begun", lambda: time.time() >= second + 1)
    return second


def typed(second):
    return datetime.datetime.fromtimestamp(second, datetime.timezone.utc).isoformat()


class WhenCase(BrowseCase):
    def log(self, *words):
        return [(each["revision"], each["change"], each["key"])
                for each in self.json("log", *words)["changes"]]


class Log(WhenCase):
    def test_the_changes_of_a_prefix_come_newest_first(self):
        first = self.put_all(["l/a", "l/b", "other"])
        self.put("l/a")
        self.run_ctl("del", "--prefix", "l/")
        self.put("other")
        expected = [(first + 2, "deleted", "l/a"), (first + 2, "deleted", "l/b"),
                    (first + 1, "changed", "l/a"),
                    (first, "created", "l/a"), (first, "created", "l/b")]
        self.assertEqual(self.log("l/"), expected)
        self.assertEqual(self.log("--from-revision", first, "--to-revision", first + 2),
                         expected[:3])
        self.assertEqual(self.log("--exact", "l/", "--to-revision", first), [])
        for limit, more in ((4, True), (5, False)):
            found = self.json("log", "l/", "--limit", limit, "--to-revision", first + 2)
            self.assertEqual((len(found["changes"]), found["more"]), (limit, more))

    def test_a_quiet_prefix_is_complete_although_its_watch_needs_many_responses(self):
        keys = [f"q/{number:02}" for number in range(40)]
        expected = [(self.put(key, "v" * 500_000), "created", key) for key in keys]
        self.put("other")
        self.assertEqual(self.log("q/", "--limit", len(keys)), expected[::-1])

    def test_a_script_learns_that_a_compaction_has_cut_the_list(self):
        first, _, kept = (self.put("c/key") for _ in range(3))
        self.compact(kept)
        for words in (["log"], ["log", "--since", "1h"], ["log", "--from-revision", first],
                      ["log", "--to-revision", first], ["log", "--since", "2h", "--until", "1h"],
                      ["history", "c/key"]):
            self.assertIn("older changes have been compacted", self.run_ctl(*words).stderr, words)
        self.assertEqual(self.run_ctl("log", "--from-revision", kept - 1).stderr, "")

    def test_a_revision_that_comes_in_fragments_is_complete(self):
        keys = [f"f/{number}" + "k" * 400_000 for number in range(8)]
        self.put_all(keys, batch=2)
        before = self.revision()
        self.run_ctl("del", "--prefix", "f/")
        self.assertTrue(self.log("--from-revision", before) ==
                        [(before + 1, "deleted", key) for key in keys])

    def test_wrong_times_are_refused(self):
        for words, message in ((["get", "k", "--time", ""], "--time: "),
                               (["ls", "--time", "2099-01-01"], "is in the future"),
                               (["export", "--time", "1h", "--rev", 2], "not both"),
                               (["undo", "--to-time", "12", "k", "--yes"], "--to-time: "),
                               (["diff", "--from-time", "1h", "--from-file", "f"], "neither"),
                               (["log", "--since", "1h", "--until", "2h"], "is after")):
            self.assertIn(message, self.refusal(*words, status=128))


class Times(WhenCase):
    def test_a_time_stands_for_a_revision_or_is_said_to_be_unknown(self):
        self.environment["TZ"] = "EAST-5:30"
        begun = int(time.time())
        old = self.put("t/key", "old")
        then = next_second()
        new = self.put("t/key", "new")
        if not self.options.server:
            return self.check_unknown(old, new, typed(then))

        (line,) = self.lines("log", "t/", "--until", typed(then))[1:]
        revision, date, clock, zone, *rest = line.split()
        self.assertEqual((revision, zone, rest), (str(old), "+0530", ["created", "t/key"]))
        shown = f"{date} {clock} {zone}"
        second = datetime.datetime.strptime(shown, "%Y-%m-%d %H:%M:%S %z").timestamp()
        self.assertTrue(begun <= second <= then, shown)
        self.assertIn(f"revision {old}: created, {shown}", self.lines("history", "t/key"))
        self.assertIn(shown, self.lines("ls", "-l", "t/", "--time", shown)[1])
        self.assertEqual(self.json("history", "t/key")["changes"][1]["time"],
                         typed(second).replace("+00:00", "Z"))
        self.assertEqual(self.log("--since", typed(then + 1)), [(new, "changed", "t/key")])

        self.assertEqual(self.lines("get", "t/key", "--time", shown), ["t/key", "old"])
        self.assertEqual(self.lines("get", "t/key", "--time", "now"), ["t/key", "new"])
        self.assertEqual(self.lines("get", "t/key", "--time", "1 day ago"), [])
        self.assertEqual(self.lines("export", "--time", shown), ['{"key":"t/key","value":"old"}'])
        self.assertEqual(self.lines("diff", "--from-time", shown),
                         ["changed t/key", "- old", "+ new"])
        self.assertEqual(self.lines("diff", "--from-revision", new, "--to-time", shown),
                         ["changed t/key", "- new", "+ old"])
        plan = self.run_ctl("undo", "--to-time", shown, "t/", "--yes").stdout.splitlines()
        self.assertEqual(plan[0], f"At {shown} the store had revision {old}.")
        self.assertEqual(self.stored(), {b"t/key": (b"old", 0)})

        self.compact(new + 1)
        self.assertIn(f"has been compacted: the oldest revision is {new + 1}.",
                      self.refusal("undo", "--to-time", shown, "t/", "--yes"))
        found = self.json("log", "--since", "1h")
        self.assertEqual((len(found["changes"]), found["compacted"]), (1, True))
        return None

    def check_unknown(self, old, new, then):
        self.assertIn(f"revision {old}: created, time unknown, user unknown",
                      self.lines("history", "t/key", "--show-user"))
        self.assertIsNone(self.json("ls", "-l", "t/")["entries"][0]["mod_time"])
        done = self.run_ctl("log", "--since", "1h", "--show-user")
        self.assertEqual([line.split() for line in done.stdout.splitlines()[1:]],
                         [[str(new), "unknown", "changed", "(unknown)", "t/key"],
                          [str(old), "unknown", "created", "(unknown)", "t/key"]])
        self.assertIn("whose time is unknown", done.stderr)
        for words in (["get", "t/key", "--time"], ["export", "--time"], ["diff", "--from-time"],
                      ["undo", "t/", "--yes", "--to-time"]):
            self.assertIn("records no timestamps", self.refusal(*words, then))


class UndoByTime(WhenCase):
    def setUp(self):
        if not self.options.server:
            self.skipTest("etcd keeps no times")
        super().setUp()

    def test_the_time_of_a_deletion_leads_to_the_revision_before_it(self):
        self.put("u/key")
        deleted = self.delete("u/key")
        pasted = self.json("log", "u/", "--limit", 1)["changes"][0]["time"]
        note = self.refusal("undo", "--to-time", pasted, "u/", "--yes")
        self.assertIn(f"revision {deleted} deleted u/key in that very second", note)
        self.assertIn(f"use --to-revision {deleted - 1}.", note)

    def test_a_loop_of_deletions_leads_to_the_revision_before_its_second(self):
        keys = [f"loop/{number}" for number in range(5)]
        self.put_all(keys)
        for key in keys:
            self.delete(key)
        changes = self.json("log", "loop/")["changes"]
        pasted = changes[0]["time"]
        first = min(each["revision"] for each in changes if each["time"] == pasted)
        note = self.refusal("undo", "--to-time", pasted, "loop/", "--yes")
        self.assertIn(f"use --to-revision {first - 1}.", note)
        self.compact(changes[2]["revision"])
        if first <= changes[2]["revision"]:
            note = self.refusal("undo", "--to-time", pasted, "loop/", "--yes")
            self.assertNotIn("all of them", note)

    def test_the_clock_of_the_client_does_not_matter(self):
        self.put("clock/key")
        pasted = self.json("log", "clock/")["changes"][0]["time"]
        source = Path(__file__).with_name("wrong_clock.c")
        folder = self.enterContext(tempfile.TemporaryDirectory())
        for offset in (-600, 600):
            self.environment.update(preloading(build_library(source, folder, f"-DOFFSET={offset}")))
            for moment in ("now", pasted):
                plan = self.json("undo", "--to-time", moment, "clock/", "--dry-run")
                self.assertEqual((plan["to_revision"], plan["planned"]), (self.revision(), 0))
            self.assertEqual(len(self.log("clock/", "--since", "9m")), 1)


class Who(WhenCase):
    server_flags = ["--bcrypt-cost=4"]

    def setUp(self):
        if not self.options.server:
            self.skipTest("etcd keeps no users of revisions")
        super().setUp()

    def test_log_and_history_name_the_user_to_root_and_to_that_user(self):
        self.put("w/key")
        for words in (["user", "add", "root:pw"], ["user", "grant-role", "root", "root"],
                      ["role", "add", "w"], ["user", "add", "(ann):pw"],
                      ["role", "grant-permission", "w", "readwrite", "w/", "--prefix"],
                      ["user", "grant-role", "(ann)", "w"], ["auth", "enable"]):
            self.run_ctl(*words)
        root, ann = "--user=root:pw", "--user=(ann):pw"
        self.addCleanup(self.run_ctl, "auth", "disable", root)
        self.run_ctl("put", "w/key", "v", root)
        self.run_ctl("del", "w/key", ann)

        def column(*words):
            return [line.split()[-2] for line in self.lines("log", "w/", "--show-user", *words)[1:]]
        self.assertEqual(column(root), ['"(ann)"', "root", "(no-auth)"])
        self.assertEqual(column(ann), ['"(ann)"', "(another-user)", "(no-auth)"])
        self.assertEqual([(each["author"], each["user"])
                          for each in self.json("history", "w/key", ann)["changes"]],
                         [("user", "(ann)"), ("hidden", None), ("no_auth", None)])
        self.assertRegex(self.lines("history", "w/key", "--show-user", root)[1], ", by root$")
        self.assertRegex(self.terminal("history", "w/key", root).finish()[1], ", by root\n")
        self.assertRegex(self.terminal("log", "w/", root).finish()[1], "changed +root +w/key\n")
        # Scripts count the columns.
        self.assertEqual(self.lines("log", "w/", root)[2].split()[4:], ["changed", "w/key"])
        self.assertRegex(self.lines("history", "w/key", root)[1], r" [-+]\d{4}$")
        for login in (root, ann):
            self.assertEqual([change for _, change, _ in
                              self.log("w/", "--user-name", "(ann)", login)], ["deleted"])
        self.assertIn("omitted 1 change", self.run_ctl("log", "w/", "--user-name=x", root).stderr)
        self.assertIn("only root", self.refusal("log", "w/", "--user-name=root", ann))
        self.assertIn("needs a name", self.refusal("log", "--user-name=", root, status=128))


if __name__ == "__main__":
    main()
