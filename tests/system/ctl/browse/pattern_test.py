"""get, del and watch with --pattern, and get and del with --must-exist."""

import base64
import json
import os
import subprocess

from browse_case import WAIT_SECONDS, BrowseCase
from support.cases.shared_server import main
from support.encoding import bytes_of
from support.waiting import wait_for

KEYS = [b"app/*", b"app/db/", b"app/db/host", b"app/db/port", b"app/name", b"app/web/port",
        b"app/web/port/old", b"app/\xff\0/port", b"apple", b"port"]
MANY = [f"many/{n:03}" for n in range(300)]


class PatternCase(BrowseCase):
    server_flags = ["--max-txn-ops=100", "--bcrypt-cost=4"]

    def got(self, *words):
        return [base64.b64decode(kv["key"]) for kv in self.json("get", *words).get("kvs", [])]

    def output(self, *words):
        return subprocess.run(self.command(*words), stdout=subprocess.PIPE, check=True,
                              timeout=WAIT_SECONDS, env=self.environment).stdout


class GetAndDel(PatternCase):
    def test_a_pattern_selects_the_keys_that_ls_lists(self):
        for pattern, count in (("app/*", 2), ("app/*/port", 3), ("**/port", 4), ("app/**", 8),
                               ("app/\\*", 1), ("app/??/*", 4), ("*", 2), ("none*", 0)):
            self.put_all(KEYS)
            listed = [bytes_of(entry, "key") for entry in self.json("ls", pattern)["entries"]
                      if "folder" not in entry]
            self.assertEqual((self.got("--pattern", pattern), len(listed)), (listed, count))
            told = self.json("del", "--pattern", pattern, "--dry-run")
            self.assertEqual([bytes_of(kv, "key") for kv in told["kvs"]], listed)
            self.assertEqual(self.lines("del", "--pattern", pattern), [str(count)])
            self.assertEqual(self.stored().keys(), set(KEYS) - set(listed))

    def test_a_backslash_is_an_escape_only_beside_a_wildcard(self):
        keys = {b"c\\d", b"cd", b"e\\f/g", b"ef/g"}
        for pattern, key in (("c\\d", b"c\\d"), ("e\\f/", b"e\\f/g"), ("e\\\\f/*", b"e\\f/g")):
            self.put_all(keys)
            self.assertEqual(self.lines("ls", pattern), [key.decode()])
            self.assertEqual(self.got("--pattern", pattern), [key])
            self.lines("del", "--pattern", pattern)
            self.assertEqual(keys - self.stored().keys(), {key})

    def test_doubled_backslashes_are_escapes_and_an_ambiguous_pattern_warns(self):
        self.put_all(["a\\b", "a\\b2/c", "a.b", "\\\\host\\share"])
        self.assertEqual(self.lines("get", "--pattern", "a\\\\b2/"), ["a\\b2/c", "v"])
        self.assertEqual(self.got("--pattern", "\\\\host\\share"), [b"\\\\host\\share"])
        done = self.run_ctl("del", "--pattern", "a\\.b")
        self.assertEqual(done.stdout, "0\n")
        self.assertIn("part of the key", done.stderr)
        self.put("a\\\\b")
        self.assertIn("stands for one", self.run_ctl("del", "--pattern", "a\\\\b").stderr)
        self.assertEqual(self.stored().keys(), {b"a\\\\b", b"a\\b2/c", b"a.b", b"\\\\host\\share"})

    def test_a_pattern_without_a_wildcard_warns_if_ls_lists_more(self):
        self.put_all(KEYS)
        for command in ("get", "del"):
            self.assertIn("only the key app,", self.run_ctl(command, "--pattern", "app").stderr)
        self.assertEqual(self.stored().keys(), set(KEYS))

    def test_without_the_flag_a_star_is_a_character(self):
        self.put_all(KEYS)
        self.assertEqual(self.got("app/*"), [b"app/*"])
        self.assertEqual(self.lines("del", "app/*"), ["1"])

    def test_get_prints_what_it_prints_for_a_prefix(self):
        old = self.put_all(MANY[:200], batch=100)
        self.put_all(MANY[100:], "new", batch=100)
        for flags in ([], ["--limit=150"], ["--keys-only", "--hex"], ["--count-only"],
                      [f"--rev={old}"], ["--order=ASCEND", "--sort-by=KEY", "--limit=300"]):
            for form in ("simple", "json", "fields"):
                self.assertEqual(self.output("get", "--pattern", "many/*", "-w", form, *flags),
                                 self.output("get", "--prefix", "many/", "-w", form, *flags))
        for flags in (["many/", "-w=protobuf"], ["many/", "-w=table", "--count-only"],
                      ["many/", "--print-value-only", f"--min-mod-rev={old + 2}", "--limit=3"],
                      ["none/", "-w=json"], ["none/", "-w=fields"]):
            self.assertEqual(self.output("get", "--pattern", *flags),
                             self.output("get", "--prefix", *flags))
        self.assertEqual(self.lines("get", "--pattern", "many/*", "--count-only",
                                    f"--max-mod-rev={old}"), ["100"])

    def test_del_prints_what_it_prints_for_a_prefix(self):
        def deletion(*words):
            self.put_all(MANY, batch=100)
            return self.output("del", "many/", "--prev-kv", *words)

        self.assertEqual(deletion("--pattern"), deletion("--prefix"))
        self.assertEqual(deletion("--pattern", "-w=fields").count(b"\n"),
                         deletion("--prefix", "-w=fields").count(b"\n"))
        self.assertEqual(deletion("--pattern", "-w=protobuf").count(b"many/"), len(MANY))
        found = json.loads(deletion("--pattern", "-w=json"))
        self.assertEqual((found["header"]["revision"], found["deleted"], len(found["prev_kvs"])),
                         (self.revision(), len(MANY), len(MANY)))

    def test_all_pages_are_of_one_revision(self):
        # The pipe holds a small part of the output, so the command waits in an early page.
        before = self.put_all(MANY, "x" * 5000, batch=100)
        command = self.command("get", "--pattern", "many/*", "-w=json")
        with subprocess.Popen(command, stdout=subprocess.PIPE) as get:
            first = get.stdout.read(1)
            self.delete(MANY[-1])
            self.put(MANY[-2], "new")
            found = json.loads(first + get.stdout.read())
        self.assertEqual((found["header"]["revision"], found["count"]), (before, len(MANY)))
        self.assertEqual(len({kv["value"] for kv in found["kvs"]}), 1)

    def test_pages_shrink_to_the_clients_size_limit(self):
        self.put_all(MANY[:20], "x" * 30_000)
        limits = ["--max-recv-bytes=100000", "--max-request-bytes=100000"]
        self.assertEqual(len(self.got("--pattern", "many/*", *limits)), 20)
        self.assertIn("larger than max",
                      self.refusal("del", "--pattern", "many/*", "--prev-kv", *limits))

    def test_flags_that_do_not_work_with_a_pattern_are_refused(self):
        before = self.put("a")
        for command, flags in (
                ("get", ["--prefix", "--from-key", "--stream", "--consistency=s", "--order=DESCEND",
                         "--sort-by=VALUE", "--count-only --limit=1", "b"]),
                ("del", ["--prefix", "--from-key", "--range", "b"]),
                ("watch", ["--prefix", "-i", "b"])):
            for flag in flags:
                self.assertIn("--pattern",
                              self.refusal(command, "--pattern", "*", *flag.split(), status=128))
            self.refusal(command, "--pattern", "", status=128)
        self.refusal("del", "--pattern", "*", "-w=table", status=4)
        self.assertEqual(self.revision(), before)

    def test_a_terminal_gets_escapes_and_a_word_on_folders(self):
        self.put_all(["app/db/port", "app/name"], "\x1b[2J")
        screen = self.terminal("get", "--pattern", "app/*").finish()[1]
        self.assertIn("app/name\n\\x1b[2J\nThe pattern also matches 1 folder", screen)

    def test_a_missing_key_has_a_status_on_request(self):
        for words in (["get"], ["get", "--count-only"], ["del", "--dry-run"], ["del"]):
            for selector in ([], ["--prefix"], ["--pattern"]):
                self.put("empty", "")
                self.run_ctl(*words, *selector, "none")
                self.assertIn("no key found",
                              self.refusal(*words, *selector, "none", "--must-exist", status=8))
                self.run_ctl(*words, *selector, "empty", "--must-exist")
        self.refusal("get", "empty", "--must-exist", f"--min-mod-rev={self.put('empty') + 1}",
                     status=8)

    def test_a_user_with_permissions_for_some_prefixes(self):
        self.put_all(["ro/1", "rw/1", "secret/1"])
        ann = self.limited_user(read="ro/", readwrite="rw/")
        self.assertEqual(self.got("--pattern", "ro/*", ann), [b"ro/1"])
        self.refusal("get", "--pattern", "ro/x*", "--must-exist", ann, status=8)
        self.lines("del", "--pattern", "ro/*", "--dry-run", ann)
        for command, pattern in (("get", "secret/*"), ("del", "secret/*"), ("del", "ro/*"),
                                 ("get", "*/1"), ("get", "secret/1")):
            self.assertIn("permission denied",
                          self.refusal(command, "--pattern", pattern, "--must-exist", ann))
        self.assertEqual(self.lines("del", "--pattern", "rw/*", ann), ["1"])


class PartialRights(PatternCase):
    def test_a_command_that_sees_a_part_of_the_range_says_so(self):
        self.put_all(["app/a", "app/z"])
        ann = self.limited_user(readwrite="app/a", write="app/")
        commands = (["ls", "app/"], ["tree", "app/"], ["du", "app/"])
        patterns = (["get", "--pattern", "app/*"], ["get", "--pattern", "app/*", "--count-only"],
                    ["del", "--pattern", "app/*", "--dry-run", "-w=json"],
                    ["del", "--pattern", "app/", "--dry-run"], ["del", "--pattern", "app/*"])
        status, text = (0, "may not read all keys") if self.options.server else (1, "denied")
        for words in commands:
            self.assertIn(text, self.run_ctl(*words, ann, status=status).stderr)
        for words in patterns:
            self.assertIn("a prefix that you may read", self.refusal(*words, ann))
        self.assertEqual(self.lines("del", "--pattern", "app/a*", ann), ["1"])
        for ends in (["app/", "app/a"], ["app/b", "app0"]):
            self.run_ctl("role", "grant-permission", "some", "read", *ends, "--user=root:pw")
        for words in (*commands, *patterns):
            self.lines(*words, ann)


class Watch(PatternCase):
    def watch(self, *words):
        process = self.enterContext(subprocess.Popen(
            self.command("watch", *words), stdin=subprocess.PIPE, stdout=subprocess.PIPE,
            env=self.environment))
        self.addCleanup(process.kill)
        return process

    def test_only_the_changes_of_matching_keys_are_shown(self):
        first = self.put_all(KEYS)
        self.put("app/name")
        self.delete("app/db/port")
        expected = [b"app/db/port", b"app/web/port", b"app/\xff\0/port", b"app/db/port"]
        direct = self.watch("--pattern", "app/*/port", f"--rev={first}", "-w=ndjson")
        typed = self.watch("-i", "-w=ndjson")
        typed.stdin.write(f"watch --pattern app/*/port --rev={first}\n".encode())
        typed.stdin.flush()
        for process in (direct, typed):
            self.assertEqual([bytes_of(json.loads(process.stdout.readline()), "key")
                              for _ in expected], expected)

    def test_a_command_runs_only_for_matching_keys(self):
        first = self.put("other")
        self.put_all(["a/host", "a/port"])
        process = self.watch("--pattern", "**/port", f"--rev={first}", "--", "printenv",
                             "ETCD_WATCH_KEY")
        self.assertEqual([process.stdout.readline() for _ in range(4)],
                         [b"PUT\n", b"a/port\n", b"v\n", b'"a/port"\n'])

    def test_a_position_passes_other_keys_and_belongs_to_its_pattern(self):
        def saved():
            with open(path, encoding="utf-8") as file:
                return file.read()

        path = os.path.join(self.directory, "position")
        first = self.put("app/name")
        process = self.watch("--pattern", "app/*/port", f"--rev={first}", "--resume", path)
        wait_for("the position moves",
                 lambda: os.path.exists(path) and f"next_revision {first + 1}\n" in saved())
        process.terminate()
        self.assertEqual(process.communicate()[0], b"")
        for words in (["--pattern", "app/*"], ["--prefix", "app/"]):
            self.assertIn('the pattern "app/*/port"',
                          self.refusal("watch", *words, "--resume", path, status=3))
        self.put("app/db/port")
        process = self.watch("--pattern", "app/*/port", "--resume", path, "-w=ndjson")
        self.assertEqual(json.loads(process.stdout.readline())["key"], "app/db/port")


if __name__ == "__main__":
    main()
