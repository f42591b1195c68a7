"""What quoratectl adds to etcdctl's commands: names of members, durations, counts and hints."""

import json
import os
import time

from support.cases.cluster_case import ClusterCase
from support.cases.member_case import main
from support.cluster import leader_of
from support.ctl import endpoints
from support.ports import free_port
from support.waiting import paused, wait_for


class OneMember(ClusterCase):
    def setUp(self):
        super().setUp()
        self.server = self.single("--enable-v2", name="first")
        self.at = endpoints(self.server)

    def test_durations(self):
        for typed, seconds in (("90s", 90), ("1h30m", 5400), ("100", 100), ("60500ms", 61)):
            self.assertIn(f"TTL({seconds}s)", self.ctl(self.at, "lease", "grant", typed))
        self.ctl(self.at, "lease", "grant", "--", "-1h", status=128)
        left = self.ctl(self.at, "lock", "L", "--ttl=2h", "--", "sh", "-c",
                        f"{self.quoratectl} {self.at} lease timetolive ${{ETCD_LOCK_KEY#L/}}")
        self.assertIn("granted with TTL(7200s)", left)
        self.ctl(self.at, "lock", "L", "--ttl=010", "true", status=1)
        self.assertIn("octal", self.stderr)
        node = json.loads(self.ctl("--v2", self.at, "-o", "json", "set", "/k", "v", "--ttl", "1h"))
        self.assertIn(node["node"]["ttl"], (3599, 3600))

    def test_a_stream_is_sorted_without_an_order(self):
        for key, value in (("a", "2"), ("b", "3"), ("c", "1")):
            self.server.put(key, value)
        words = (self.at, "get", "a", "d", "--sort-by=VALUE", "--print-value-only")
        self.assertEqual(self.ctl(*words, "--stream"), "1\n2\n3\n")

    def test_count_only(self):
        for key in ("app/a", "app/b"):
            self.server.put(key, "v")
        for prefix, count in (("app/", 2), ("none/", 0)):
            words = (self.at, "get", prefix, "--prefix", "--count-only")
            self.assertEqual(self.ctl(*words), f"{count}\n")
            self.assertEqual(json.loads(self.ctl(*words, "-w", "json"))["count"], count)
            self.assertIn(f'"Count" : {count}\n', self.ctl(*words, "-w", "fields"))
            self.assertRegex(self.ctl(*words, "-w", "table"), rf"(?s)COUNT.*\| +{count} \|")
            script = os.path.join(self.directory, "count.txn")
            with open(script, "w", encoding="utf-8") as file:
                file.write(f"\nget none\nget {prefix} --prefix --count-only\n")
            words = (self.at, "txn", "--file", script)
            self.assertEqual(self.ctl(*words), f"SUCCESS\n\n\n{count}\n")
            responses = json.loads(self.ctl(*words, "-w", "json"))["responses"]
            counts = [each["Response"]["response_range"].get("count") for each in responses]
            self.assertEqual(counts, [None, count])

    def test_hints_show_on_a_terminal_only(self):
        self.server.put("app/a", "v")
        self.server.put("\x1b[2J/a", "v")
        self.assertIn("get --prefix app/\n", self.on_terminal(self.at, "get", "app/"))
        self.assertEqual(self.on_terminal(self.at, "get", "other/"), "")
        self.assertEqual(self.on_terminal(self.at, "get", "app/a"), "app/a\nv\n")
        self.assertNotIn("\x1b", self.on_terminal(self.at, "get", "\x1b[2J/"))
        self.assertIn("-w table", self.on_terminal(self.at, "endpoint", "status"))
        self.assertIn("or one of: first", self.on_terminal(self.at, "member", "remove", "x"))
        for words in (["get", "app/"], ["endpoint", "status"]):
            self.ctl(self.at, *words)
            self.assertEqual(self.stderr, "")

    def test_a_format_for_programs_gets_no_notes_on_a_terminal(self):
        def fill():
            for key in ("a/1", "a/2"):
                self.server.put(key, "v")

        fill()
        file = self.path("s.db")
        self.ctl(self.at, "snapshot", "save", file)
        for line in ("get a/ --print-value-only", "get a/ --keys-only", "ls none -w json",
                     "get --pattern * --count-only", "get --pattern a/* -w fields", "export a/",
                     "history none -w json", "diff --from-revision=1 -w json",
                     f"snapshot get {file} a/1 --print-value-only",
                     f"snapshot get {file} a/1 --raw", f"snapshot status {file} -w json",
                     "--no-sync -o json ls"):
            words = (self.at, *line.split())
            self.assertEqual(self.on_terminal(*words), self.ctl(*words), line)
        json.loads(self.on_terminal("snapshot", "restore", file, "--data-dir=new", "-w", "json"))
        delete = (self.at, "del", "a/", "--prefix")
        self.assertEqual(json.loads(self.on_terminal(*delete, "-w", "json"))["deleted"], 2)
        fill()
        shown = self.on_terminal(*delete, ETCDCTL_WRITE_OUT="json")
        self.assertEqual(json.loads(shown)["deleted"], 2)
        self.assertIn("Warning:", self.on_terminal(self.at, "get", "a", "b", "c", "-w", "json"))

    def test_a_limit_applies_after_the_sort(self):
        for value, key in enumerate("edcba"):
            self.server.put(key, str(value))
        for target in ("CREATE", "MODIFY", "VALUE"):
            for more in ([], ["--stream"]):
                shown = self.ctl(self.at, "get", "a", "z", "--sort-by", target, "--limit=1", *more)
                self.assertEqual(shown, "e\n0\n")

    def test_v2_drops_no_condition(self):
        self.ctl("--v2", self.at, "set", "k", "old")
        for line in ("set k v --if-absent", "set k --if-absent v", "rm k --if-value x",
                     "set k --if-absent", "set k v --prev-value x",
                     "set k v --with-value=x", "update k v --swap-with-value x",
                     "set -- k -5 --swap-with-index 99", "rmdir k --with-value x"):
            self.ctl("--v2", self.at, *line.split(), status=1)
            self.assertIn("`set` takes --swap-with-value", self.stderr)
        self.ctl("--v2", self.at, "rm", "k", "--dry-run", status=1)
        self.assertEqual(self.ctl("--v2", self.at, "get", "k"), "old\n")

    def test_a_flag_that_is_taken_for_an_argument_is_reported_to_a_pipe(self):
        for line in ("put -- k -5 --context prod", "put k v -- --context=prod",
                     "del -- -k --context=prod"):
            self.ctl(self.at, *line.split(), status=128)
            self.assertIn("--context follows --", self.stderr)
        self.assertEqual(self.ctl(self.at, "get", "k"), "")
        for line, flag, status in (
                ("put -- k -5 --user=a:secret", "--user", 128), ("put -- k -5 -w json", "-w", 128),
                ("get -- -k --prefix", "--prefix", 0), ("--v2 set -- k -5 --ttl 5", "--ttl", 1),
                ("--v2 set k v --username=a:secret", "--username", 1)):
            self.ctl(self.at, *line.split(), status=status)
            self.assertRegex(self.stderr, f"Warning: .*{flag}")
            self.assertNotIn("secret", self.stderr)
        for line, place in (("get -- k --sort", "--"), ("get --quorum k --sort", "the arguments")):
            self.ctl(self.at, "--v2", *line.split(), status=None)
            self.assertIn(f"Put it before {place}.", self.stderr)
        for line in ("put -- k --context", "get -- --prefix", "get -- -a -", "get -- -a --",
                     "--v2 set -- k --if-absent"):
            self.ctl(self.at, *line.split())
            self.assertEqual(self.stderr, "")

    def test_get_tells_a_terminal_of_a_key_that_only_v2_has(self):
        self.ctl("--v2", self.at, "set", "/old/k", "v")
        self.assertIn("--v2 get /old/k\n", self.on_terminal(self.at, "get", "/old/k"))
        self.assertIn("--v2 ls /old/\n", self.on_terminal(self.at, "get", "/old/", "--prefix"))
        self.assertEqual(self.on_terminal(self.at, "get", "/old/k", "--print-value-only"), "")
        self.assertEqual((self.ctl(self.at, "get", "/old/k"), self.stderr), ("", ""))

    def test_export_names_the_settings_that_it_drops(self):
        self.server.put("app/PORT", "1")
        for name in (".env", "app.properties"):
            with open(self.path(name), "w", encoding="ascii") as file:
                file.write("PORT=0\nTOKEN=secret\n")
            self.ctl(self.at, "export", "app/", self.path(name))
            self.assertIn('has lost the settings "TOKEN".\n', self.stderr)
            self.ctl(self.at, "export", "app/", self.path(name))
            self.assertEqual(self.stderr, "")

    def test_a_terminal_gets_a_warning_of_ignored_words(self):
        for words, warning in (("get a b c", 'get ignores "c".'),
                               ("endpoint status m2", 'endpoint status ignores "m2".'),
                               ("--v2 ls / /other", 'ls ignores "/other".')):
            self.assertIn(f"Warning: {warning}", self.on_terminal(self.at, *words.split()))
            self.ctl(self.at, *words.split())
            self.assertEqual(self.stderr, "")
        self.assertEqual(self.on_terminal(self.at, "put", "k", "hello world"), "OK\n")

    def test_a_write_ignores_no_word(self):
        for line in ("role add r", "role grant-permission r read a c", "--v2 set /k old",
                     "--v2 mkdir /d"):
            self.ctl(self.at, *line.split())

        def state():
            return [self.ctl(self.at, *line.split()) for line in (
                "get k", "role get r", "--v2 ls --recursive --sort", "--v2 get /k")]

        before = state()
        for line in ("put k hello", "put k hello --ttl=1h", "put k hello --if-absent", "defrag",
                     "role grant-permission r read x z", "role revoke-permission r a c",
                     "downgrade cancel", "check perf", "check datascale",
                     *("--v2 " + each for each in (
                         "set /k hello", "update /k hello", "mk /new hello", "rm /k", "rmdir /d",
                         "mkdir /new", "setdir /new", "updatedir /d",
                         "backup --data-dir=a --backup-dir=b"))):
            self.ctl(self.at, *line.split(), "secret", status=1 if "--v2" in line else 128)
            self.assertIn("too many arguments", self.stderr, line)
            self.assertNotIn("secret", self.stderr)
        self.ctl(self.at, "role", "grant-permission", "r", "read", "", "z", status=128)
        for line, advice in (("--v2 rm /d --recursive true", "only after ="),
                             ("defrag --cluster true", "only after ="),
                             ("defrag 127.0.0.1:2379", "--endpoints")):
            self.ctl(self.at, *line.split(), status=1 if "--v2" in line else 128)
            self.assertIn(advice, self.stderr)
        self.assertEqual(state(), before)

    def test_the_value_of_a_switch_is_no_end_of_a_deleted_range(self):
        for key in ("/a", "b", "u", "v"):
            self.server.put(key, "kept")
        for line in ("/a --prev-kv true", "/a --must-exist False", "--prev-kv true v",
                     "/a --dry-run true", "--from-key false"):
            self.ctl(self.at, "del", *line.split(), status=128)
            self.assertIn("add --range", self.stderr, line)
        self.assertEqual([self.server.get(key) for key in ("/a", "b", "u")], ["kept"] * 3)
        self.assertEqual(self.ctl(self.at, "del", "true"), "0\n")
        self.ctl(self.at, "del", "--range", "b", "true")
        self.assertEqual([self.server.get(key) for key in ("/a", "b", "u")], ["kept", None, "kept"])

    def test_defrag_only_warns_of_a_number(self):
        self.assertIn("Finished defragmenting", self.ctl(self.at, "defrag", "123"))
        self.assertIn('Warning: defrag ignores "123"', self.stderr)

    def test_status_tells_how_far_back_undo_reaches(self):
        def since():
            return json.loads(self.ctl(self.at, "status", "-w=json"))["history_since"]

        self.server.put("k", "first")
        second = int(time.time())
        self.assertLessEqual(since(), second)
        wait_for("the next second", lambda: time.time() >= second + 1)
        self.ctl(self.at, "compaction", str(self.server.put("k", "second")), "--physical")
        self.assertTrue(second < since() <= time.time())
        self.assertRegex(self.on_terminal(self.at, "status"), r"Undo\S* +\S*reaches back \d+ ")

    def test_a_terminal_is_warned_before_all_keys_are_deleted(self):
        for flag in ("--prefix", "--from-key"):
            self.server.put("k", "v")
            with paused(self.server.process):  # so the warning precedes the request
                terminal = self.terminal(self.quoratectl, self.at, "del", flag, "",
                                         "--command-timeout=10m")
                wait_for("del warns", lambda: "Ctrl-C" in terminal.text())
            self.assertTrue(terminal.finish().endswith("\n1\n"))
        for words in (["a"], ["", "--dry-run"], ["", "--range"], ["", "-w=json"]):
            self.assertNotIn("Warning", self.on_terminal(self.at, "del", "--prefix", *words))
        self.assertEqual((self.ctl(self.at, "del", "--prefix", ""), self.stderr), ("0\n", ""))

    def test_the_words_of_other_programs_get_a_suggestion(self):
        for typed, meant in (("rm k", "del"), ("delete k", "del"), ("backup f", "snapshot save"),
                             ("restore f", "snapshot restore\n\tundo"), ("member rm", "remove"),
                             ("user rm ann", "delete"), ("lease delete 1", "revoke")):
            self.ctl(self.at, *typed.split(), status=1)
            self.assertIn(f"Did you mean this?\n\t{meant}\n\n", self.stderr)

    def test_a_terminal_gets_the_next_step_after_an_error(self):
        peer = "--endpoints=" + self.server.peer_url
        for at, words, advice in (
                (peer, "get k", "peer port"), (peer, "status", "peer port"),
                (peer, "endpoint health", "peer port"), (peer, "endpoint status", "peer port"),
                (peer, "--v2 ls", "peer port"), (self.at, "get k -w yaml", "json, table"),
                (self.at, "role grant-permission r rw k", "readwrite"),
                (self.at, "auth enable", "user add root"), (self.at, "mkdir /d", "--v2"),
                (self.at, "member add m --peer-urls=127.0.0.1:1", "http://HOST:PORT"),
                (self.at, "lock L --no-wait true;true", "sh -c"),
                (self.at, "get k --prefix true", "--prefix=true"),
                (self.at, "--debug false get k", "--debug=false")):
            self.assertIn(advice, self.on_terminal(at, *words.split()), words)
        self.ctl(self.at, "auth", "enable", status=1)
        self.assertEqual(self.stderr, "Error: etcdserver: root user does not exist\n")

    def test_ls_fails_where_only_v2_has_keys(self):
        self.assertEqual(self.ctl(self.at, "ls"), "")
        self.ctl("--v2", self.at, "set", "/site/a b", "")
        self.ctl("--v2", self.at, "mkdir", "/empty")
        dead_first = f"--endpoints=127.0.0.1:{free_port()},{self.server.url}"
        for words in (["ls"], ["ls", "/"], ["ls", "site/", "-w=json"], ["ls", "/site/a b"],
                      ["tree", "/site"]):
            self.assertEqual(self.ctl(dead_first, *words, status=1), "")
            self.assertIn("ETCDCTL_API=2", self.stderr)
        for words in (["/empty"], ["/none"], ["/sit"], ["/site/*"], ["/site", "--rev=1"]):
            self.assertEqual(self.ctl(self.at, "ls", *words), "")
        self.enable_auth(self.server)
        self.ctl(self.at, "--user=root:pw", "ls", "/site", status=1)
        self.ctl(self.at, "--user=root:pw", "put", "/site/b", "1")
        self.assertEqual(self.ctl(self.at, "--user=root:pw", "ls", "/site"), "/site/b\n")

    def test_the_flag_version(self):
        for words in (["--version"], [self.at, "--version"]):
            self.assertEqual(self.ctl(*words), self.ctl("version"))
        self.ctl(self.at, "put", "--", "k", "--version")
        self.assertEqual(self.ctl(self.at, "--password", "--version", "get", "k"), "k\n--version\n")

    def test_a_call_without_credentials_names_the_flag(self):
        self.enable_auth(self.server)
        self.assertIn("--user", self.on_terminal(self.at, "get", "k"))
        self.ctl(self.at, "get", "k", status=1)
        self.assertEqual(self.stderr, "Error: etcdserver: user name is empty\n")
        for command in ("ls", "tree", "log", "du", "export"):
            self.ctl(self.at, command, "app/", status=1)
            self.assertIn("--user", self.stderr)

    def test_status_reports_lost_audit_lines(self):
        full = self.single("--audit-log=/dev/full", name="full")
        full.put("k", "v")
        wait_for("the line is lost", lambda: full.metric("quorate_audit_lines_lost_total"))
        report = json.loads(self.ctl(endpoints(full), "status", "-w=json", "--command-timeout=60s",
                                     status=1))
        self.assertIn(("audit", "The audit log of full has lost 1 line."),
                      [(each["kind"], each["problem"]) for each in report["findings"]])

    def test_the_flag_v2(self):
        self.ctl("--v2=true", self.at, "set", "/k", "--", "--v2")
        self.ctl(self.at, "set", "/k", "two", "--swap-with-value", "--v2", ETCDCTL_API="2")
        self.assertEqual(self.ctl(self.at, "ls", "--sort", "--v2"), "/k\n")
        self.assertEqual(self.ctl(self.at, "--password", "--v2", "put", "k", "v"), "OK\n")
        self.assertEqual(self.ctl(self.at, "--v2=false", "get", "k", ETCDCTL_API="2"), "k\nv\n")

    def test_a_group_takes_no_arguments(self):
        for words in (["--", "snapshot", "save", "x"], ["snapshot", "--", "save", "x"], [""]):
            self.assertEqual(self.ctl(self.at, *words, status=1), "")
            self.assertIn("unknown command", self.stderr)

    def test_shortened_commands_keep_their_meaning(self):
        for short, whole in (("t", "txn"), ("s", "snapshot"), ("h", "help"), ("u", "user"),
                             ("le", "lease"), ("endpoint st", "endpoint status")):
            self.assertIn(f"Usage:\n  quoratectl {whole} ", self.ctl(*short.split(), "--help"))
        for typed in ("stat", "stauts"):
            self.ctl(self.at, typed, status=1)
            self.assertIn("Did you mean this?\n\tstatus\n", self.stderr)


class Members(ClusterCase):
    def until_done(self, *words):
        """A cluster refuses changes of its members for a moment after a start or a change."""
        output = []
        wait_for(words, lambda: output.append(self.ctl(*words, status=None)) or self.status == 0)
        return output[-1]

    def test_names_in_place_of_ids(self):
        members = self.cluster(["abc", "m2", "m3"], "--enable-v2", "--strict-reconfig-check=false")
        at = endpoints(*members)
        ids = [f"{member.id():x}" for member in members]
        follower = next(member for member in members if member is not leader_of(members))
        self.assertIn(f"to {follower.id():x}", self.until_done(at, "move-leader", follower.name))
        self.assertIn(ids[0], self.until_done(at, "member", "update", "abc",
                                              "--peer-urls", members[0].peer_url))
        self.assertIn(ids[1], self.until_done("--v2", at, "member", "update", "m2",
                                              members[1].peer_url))
        self.ctl(at, "member", "promote", "m2", status=1)
        self.assertIn("can only promote a learner", self.stderr)
        self.ctl(at, "member", "remove", "m", status=128)
        members[2].kill()
        wait_for("a leader that runs", lambda: leader_of(members[:2]))
        at = endpoints(*members[:2])
        self.assertIn(ids[2], self.until_done(at, "member", "remove", "m3"))
        self.assertIn(ids[1], self.until_done("--v2", endpoints(members[0]), "--no-sync", "member",
                                              "remove", "m2"))

    def test_a_word_that_fits_two_members_is_refused(self):
        first = self.single("--strict-reconfig-check=false", name="same")
        at = endpoints(first)
        for name, ids in (("same", f"{first.id():x}"), (f"{first.id():x}", f"0{first.id():x}")):
            other = self.member(f"other{free_port()}")
            added = self.until_done(at, "member", "add", "new", "--learner", "--peer-urls",
                                    other.peer_url)
            # The member takes its name from its own settings, not from `member add`.
            other.joins(added.replace('"new"', f'"{name}"').replace("new=", f"{name}=")
                        .replace(f"same={first.peer_url}", f"old={first.peer_url}"))
            other.spawn()
            wait_for("it has a name", lambda: other.url in self.ctl(at, "member", "list"))
            self.ctl(at, "member", "remove", name, status=128)
            self.assertIn("matches 2 members", self.stderr)
            self.assertIn(ids, self.stderr)
            self.until_done(at, "member", "remove", added.split()[1])


if __name__ == "__main__":
    main()
