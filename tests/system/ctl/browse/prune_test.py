"""--diff and --prune of `import` and `cp`. A prune deletes only what the source lacks."""

import json
import pathlib
import re
import subprocess

from browse_case import WAIT_SECONDS, Terminal
from files_case import FILES, FLAT, FilesCase
from support.cases.shared_server import main
from support.cluster import form, kept_in_sight, leader_of, start_all
from support.cluster_member import ClusterMember
from support.ctl import CTL, endpoints, run_ctl
from support.encoding import b64
from support.etcd import ETCD
from support.relay import Relay
from support.waiting import wait_for

PLAN = ["create app/db/hosts/1", "change app/db/port", "delete app/a", "delete app/z"]


class HookedRelay(Relay):
    """Calls `hook` before it passes on a response. An OSError of the hook cuts the connection."""

    def __init__(self, server, hook):
        self.hook = hook
        super().__init__(server.client_port)

    def chunks_of(self, source):
        for chunk in super().chunks_of(source):
            if not self.is_client(source):
                self.hook()
            yield chunk


class Prunes(FilesCase):
    def test_a_prune_is_atomic_repeatable_and_can_be_undone(self):
        self.put_all(["app", "app0", "apple/x"])
        self.put("app/lock", "held", self.grant())
        before = self.drift()
        shown = [*PLAN, "1 to create, 1 to change, 2 to delete. Spared for a lease: 1 key."]
        sums = "4 keys: 1 created, 1 changed, 2 unchanged, 2 deleted"
        self.assertEqual(self.lines(*self.prune, "--dry-run"), [*shown, "would import " + sums])
        self.assertEqual(self.lines(*self.prune, "--yes"), [
            *shown, "imported " + sums, f"Revision {before} has the state before this import."])
        self.assertEqual(self.pairs(),
                         FLAT | {"app": "v", "app0": "v", "apple/x": "v", "app/lock": "held"})
        self.assertEqual(self.json(*self.prune, "--yes"), {
            "keys": 4, "created": 0, "changed": 0, "unchanged": 4, "deleted": 0, "spared": 1,
            "dry_run": False})
        self.assertEqual(self.lines(*self.prune, "--diff"), [])
        self.assertEqual(self.revision(), before + 1)
        self.lines("undo", "app/", f"--to-revision={before}", "-y")
        self.assertEqual(self.stored(), self.stored(before))

    def test_a_prune_keeps_the_keys_of_the_hidden_files_that_it_skips(self):
        self.write(FILES | {".env": "A=1", "s/.cache/x": "1"})
        self.lines(*self.load)
        kept = ["app/.env", "app/.env/A", "app/s/.cache/y"]
        self.put_all([*kept, "app/.envy", "app/.gone", "app/s/.env"])
        self.assertEqual(self.json(*self.prune, "--yes")["deleted"], 3)
        self.assertEqual(self.pairs(), FLAT | dict.fromkeys(kept, "v"))

    def test_a_prune_keeps_excluded_files_but_not_the_folders_of_imported_ones(self):
        self.write(FILES | {"db.json": "{", "spring.yml": "- odd", "spring/x.yaml": "k: v",
                            "docs/a": "new", "notes": "new"})
        (self.root / "gone").symlink_to("none")
        kept = ["app/spring/port", "app/spring.yml", "app/db.json", "app/docs/a", "app/docs/b",
                "app/notes", "app/spring/x/k", "app/notes/old", "app/docs"]
        self.put_all([*kept, "app/db/old", "app/spring/x/old"])
        words = [*self.prune, *(f"--exclude={each}" for each in (
            "*.json", "spring.yml", "docs", "notes", "gone"))]
        done = self.json(*words, "-y")
        self.assertEqual((done["excluded"], done["spared"], done["deleted"]), (5, 8, 2))
        self.assertEqual(self.pairs(), FLAT | dict.fromkeys(kept, "v"))
        self.lines(*words, "--diff")

    def test_a_prune_keeps_an_excluded_directory_in_the_folder_of_an_imported_file(self):
        self.write(FILES)
        self.lines(*self.load)
        self.write({"db/prod.yaml": "b: 1", "db/notes": "new", "db/s/x.yaml": "c: 1"})
        kept = ["app/db/prod/b", "app/db/notes", "app/db/s/x/c"]
        self.put_all([*kept, "app/db/old", "app/db/gone/b"])
        self.assertEqual(self.json(*self.prune, "--exclude=db/", "-y")["deleted"], 2)
        self.assertEqual(self.pairs(), FLAT | dict.fromkeys(kept, "v"))

    def test_exclude_spares_stored_keys_that_no_file_has(self):
        self.write(FILES)
        top, deep = {"secrets/", "secrets/a/b"}, {"s/secrets/a"}
        others = top | deep | {"secrets", "secrets2/a", "x.md", "db/password", "db/secrets/a"}
        for pattern, spared in (
            ("secrets/", top | deep), ("/secrets/", top), ("./secrets", top | {"secrets"}),
            ("secrets", top | deep | {"secrets"}), ("*.md", {"x.md"}), ("s/**", deep),
            ("secrets.yaml", top | deep), ("/secrets.yaml", top), ("*/secrets.env", deep),
            ("*.json", set()), ("secrets.txt", set()), ("app/secrets/", set()),
            ("db/", set()), ("db/**", set()), ("db.json", set()), ("password", set()),
            ("db/password", {"db/password"}), ("db/secrets.yaml", {"db/secrets/a"}),
        ):
            with self.subTest(pattern):
                self.lines(*self.load)
                self.put_all(["app/" + name for name in others])
                error = self.run_ctl(*self.prune, "-y", "--exclude=" + pattern).stderr
                self.assertEqual(self.pairs(), FLAT | {"app/" + name: "v" for name in spared})
                self.assertEqual(
                    error, "" if spared else f"Warning: --exclude {pattern} matches nothing.\n")
                self.run_ctl(*self.prune, "--diff", "--exclude=" + pattern)

    def test_a_misspelled_exclude_is_refused_although_its_folder_is_absent(self):
        self.write(FILES)
        self.lines(*self.load)
        for pattern in (f"{self.root}/secrets/old/", "secrets\\old\\"):
            with self.subTest(pattern):
                self.put_all(["app/secrets/old/a", "app/stale"])
                before = self.pairs()
                error = self.run_ctl(*self.prune, "-y", "--exclude=" + pattern, status=1).stderr
                self.assertIn("Write: --exclude /secrets/old/", error)
                self.assertEqual(self.pairs(), before)
                self.delete("app/secrets/old/a")
                self.run_ctl(*self.prune, "-y", "--exclude=" + pattern)
                self.assertEqual(self.pairs(), FLAT)

    def test_without_flatten_the_name_of_a_file_spares_no_folder(self):
        self.write({"motd": "v"})
        self.put_all(["app/motd", "app/secrets.yaml", "app/secrets/a"])
        self.put("app/locks/a", "held", self.grant())
        done = self.run_ctl("import", self.root, "--prefix=app/", "--prune", "-y",
                            "--exclude=secrets.yaml", "--exclude=locks/")
        self.assertEqual((sorted(self.pairs()), done.stderr),
                         (["app/locks/a", "app/motd", "app/secrets.yaml"], ""))

    def test_a_prune_fails_if_another_client_has_made_the_prefix_differ(self):
        self.write({".hidden": ""})
        for key, write in (
            ("app/motd", lambda key: self.put(key, "theirs")), ("app/motd", self.delete),
            ("app/motd", lambda key: self.put(key, FLAT[key], self.grant())),
            ("app/db/hosts/0", self.delete), ("app/0", self.put), ("app/zz", self.put),
            (None, lambda _: (self.put("app/lock", "held", self.grant()), self.put("app/.hidden"),
                              self.put("app/motd", FLAT["app/motd"]), self.put("apple"))),
        ):
            with self.subTest(key):
                self.clear()
                self.drift()
                terminal = self.terminal(*self.prune)
                terminal.await_text("[y/N]")
                write(key)
                status, screen = terminal.finish("y\n")
                self.assertEqual(status, 1 if key else 0, screen)
                self.assertIn(f"{key} differs from the directory" if key else "imported 4", screen)
                self.assertIn("has the state before this import", screen)

    def test_diff_prints_what_the_diff_command_prints_afterwards(self):
        for more in ([], ["--prune"]):
            before = self.drift()
            text = self.run_ctl(*self.load, *more, "--diff", status=9)
            as_json = self.run_ctl(*self.load, *more, "--diff", "-w=json", status=9)
            found = json.loads(as_json.stdout)
            self.assertEqual((self.revision(), found["revision"]), (before, before))
            self.lines(*self.load, *more, "--yes")
            self.assertEqual(text.stdout.splitlines(),
                             self.lines("diff", "--from-revision", before))
            made = self.json("diff", "--from-revision", before)["changes"]
            for change in made:
                change.get("after", {}).pop("mod_revision", None)
            self.assertEqual(found["changes"], made)

    def test_random_sources_in_any_order_and_size(self):
        names = [f"{a}{b}{c}" for a in "abcdefgh" for b in ("", "/", "-", "0") for c in range(20)]
        file = self.root / "keys.json"
        for size in (1, 30, 30_000):
            self.put("app/kept")
            wanted = {name: self.random.choice("xy") * size
                      for name in self.random.sample(sorted(set(names)), 200)} | {"kept": "v"}
            file.write_text(json.dumps(wanted))
            self.lines("import", file, "--prefix=app/", "--prune", "-y")
            self.assertTrue(self.pairs() == {"app/" + name: wanted[name] for name in wanted})

    def test_deletions_come_last_and_are_always_listed(self):
        self.write({f"z{n:03}": "v" for n in range(200)} | {"kept": "v"} |
                   {"object": '{"apiVersion":"v1","kind":"Pod"}'})
        self.put("app/old-object", '{"apiVersion":"v1","kind":"Pod"}')
        before = self.put_all(["app/a", "app/kept"])
        shown = self.run_ctl(*self.prune, "-y").stdout
        self.assertIn("delete app/a\ndelete app/old-object\n... and 161 more", shown)
        changes = self.json("log", "--from-revision", before)["changes"]
        revisions = {kind: [each["revision"] for each in changes if each["change"] == kind]
                     for kind in ("created", "deleted")}
        self.assertLessEqual(max(revisions["created"]), min(revisions["deleted"]))
        self.assertEqual(len(set(revisions["deleted"])), 2)

    def test_nothing_is_written_without_consent(self):
        before = self.drift()
        self.assertIn("Add --yes", self.unchanged_by(*self.prune, status=128))
        for typed in ("n\n", "\n", "\x04"):
            terminal = self.terminal(*self.prune)
            terminal.await_text("Make 4 changes? [y/N]")
            status, screen = terminal.finish(typed)
            self.assertIn("\n".join(PLAN), screen)
            self.assertEqual((status, self.revision()), (1, before))

    def test_a_key_that_changes_after_the_plan_stays_and_a_compaction_does_no_harm(self):
        self.drift()
        terminal = self.terminal(*self.prune)
        terminal.await_text("[y/N]")
        theirs = dict.fromkeys(["app/a", "app/db/port", "app/db/hosts/1", "app/new"], "theirs")
        self.compact(before := self.put_all(theirs, "theirs"))
        status, screen = terminal.finish("y\n")
        self.assertEqual((status, self.pairs()), (1, FLAT | theirs))
        self.assertEqual(re.findall(r"Skipped: (\S+) \(it has changed", screen),
                         ["app/db/hosts/1", "app/db/port", "app/a"])
        subprocess.run(re.search(r"all later changes, run:\n(.*)", screen)[1] + " --yes",
                       shell=True, check=True, capture_output=True)
        self.assertEqual(self.stored(), self.stored(before))

    def test_a_wrong_prefix_or_source_is_refused(self):
        self.drift()
        for prefix in ("", "app"):
            self.assertIn("ends with /", self.unchanged_by(
                "import", self.root, "--prune", "-y", "--prefix=" + prefix, status=128))
        other = pathlib.Path(self.directory, "other")
        (other / ".git").mkdir(parents=True)
        prune = ["--prefix=app/", "--prune", "-y"]
        self.assertIn("empty source", self.unchanged_by("import", other, *prune, status=3))
        (other / "k.yaml").write_text("# nothing\n")
        self.assertIn("empty source",
                      self.unchanged_by("import", other / "k.yaml", *prune, status=3))
        self.put("app/lock", "held", self.grant())
        for more, status, kind in (([], 1, "Error"), (["--diff"], 9, "Warning")):
            self.assertRegex(self.unchanged_by("import", other, *prune, *more, status=status),
                             kind + ".*delete all present keys.*Check the directory and the "
                             "prefix.*del --prefix app/")
        self.unchanged_by("import", other / "k.yaml", *prune, "--diff", status=3)

    def test_a_forgotten_flatten_is_refused(self):
        self.drift()
        whole = ["import", self.root, "--prefix=app/"]
        self.assertIn('"app/db.yaml" would replace the keys below "app/db/". Add --flatten',
                      self.unchanged_by(*whole, "--prune", "-y"))
        self.lines(*whole)
        self.lines(*whole, "--prune", "-y")
        self.assertEqual(self.pairs(), {"app/" + name: FILES[name] for name in FILES})

    def test_only_the_empty_folder_of_a_submodule_is_refused(self):
        self.drift()
        self.put_all(["app/shared/k", "app/plain/k"])
        for name in ("shared", "plain"):
            (self.root / name).mkdir()
        for folder, path in ((self.root.parent, "config/shared"), (self.root, '"shared"\r')):
            (folder / ".gitmodules").write_text(f'[submodule "plain"]\n\tpath = {path}\n')
            self.assertRegex(self.unchanged_by(*self.prune, "-y"),
                             '"app/shared/".*git submodule update --init')
        self.write({"shared/.git": "gitdir: elsewhere"})
        self.assertIn("is not checked out", self.unchanged_by(*self.prune, "-y"))
        self.write({"shared/.gitignore": ""})
        self.lines(*self.prune, "-y")
        self.assertEqual(self.pairs(), FLAT)

    def test_the_plan_is_shown_although_the_output_is_redirected(self):
        before = self.drift()
        for words, step in ((self.prune, "delete app/z"),
                            (["undo", "app/", f"--to-revision={before - 1}"], "app/db/hosts/1")):
            command = ["sh", "-c", '"$@" >/dev/null', "sh", *self.command(*words)]
            terminal = Terminal(command, self.environment)
            terminal.await_text("[y/N]")
            self.assertIn(step, terminal.finish("n\n")[1])

    def test_an_export_is_refused_even_after_it_was_imported_below_the_prefix(self):
        self.drift()
        file = self.root / "export.json"
        self.run_ctl("export", "app/", file)
        for _ in range(2):
            self.assertIn('already begin with "app/"',
                          self.unchanged_by("import", file, "--prefix=app/", "--prune", "-y"))
            self.lines("import", file, "--prefix=app/")

    def test_an_empty_file_deletes_nothing(self):
        self.drift()
        for text in ("\n", "# generated\n", "---\n", "null\n"):
            self.write({"db.yaml": text, "placeholder.env": ""})
            self.assertIn("db.yaml is empty", self.unchanged_by(*self.prune, "-y"))
        self.put("app/placeholder/A")
        self.write({"db.yaml": "{}", "placeholder.env": "# generated\n"})
        self.assertIn("placeholder.env is empty", self.unchanged_by(*self.prune, "-y"))
        self.delete("app/placeholder/A")
        self.write({"db.yaml": "{}"})
        self.lines(*self.prune, "-y")
        self.assertEqual(list(self.pairs()), ["app/motd"])

    def test_a_pipe_must_have_a_certain_end(self):
        self.put_all(["app/a", "app/b"])
        prune = ["import", "--prefix=app/", "--prune", "-y"]
        record = '{"key": "a", "value": "v"}\n'
        for text, more in (("a: v\n", []), ("a=v\n", ["--format=env"]), (record, []),
                           (record, ["--format=json"]), (f"[{record}][]", []),
                           ('{"a": "v"}{"c": "v"}', ["--flatten"])):
            self.assertIn("a pipe may end early",
                          self.unchanged_by(*prune, *more, input=text, status=3))
        self.assertIn("truncated", self.unchanged_by(*prune, input="[" + record, status=3))
        page = json.dumps({"kvs": [{"key": b64("a"), "value": b64("v")}], "more": True})
        self.assertIn("truncated by a limit", self.unchanged_by(*prune, input=page, status=3))
        for text, more in ((f"[{record}]", []), ('{"a": "v"}', []), ('{"a": "v"}', ["--flatten"])):
            self.put("app/b")
            run_ctl(*self.command(*prune, *more)[1:], input=text, status=0)
            self.assertEqual(self.pairs(), {"app/a": "v"})

    def test_a_key_that_skip_leased_leaves_out_is_not_deleted(self):
        self.put_all(["app/a", "app/b", "app/c"])
        self.write({"f": '{"key": "a", "value": "v"}\n{"key": "b", "value": "new", "ttl": 900}'})
        prune = ["import", self.root / "f", "--prefix=app/", "--prune", "-y"]
        self.lines(*prune, "--skip-leased")
        self.assertEqual(self.pairs(), {"app/a": "v", "app/b": "v"})
        self.assertIn("@ lease none -> new", self.run_ctl(*prune, "--diff", status=9).stdout)
        self.lines(*prune)
        self.assertNotEqual(self.stored()[b"app/b"][1], 0)
        self.lines(*prune, "--diff")

    def through(self, hook):
        relay = HookedRelay(self.server, hook)
        return run_ctl("--endpoints=" + relay.url, "--command-timeout=60s", *self.prune, "-y",
                       status=1, timeout=WAIT_SECONDS)

    def test_a_source_that_changes_while_it_is_read_is_refused(self):
        before = self.drift()
        self.assertIn("has changed", self.through(lambda: self.write({"a": "x"})).stderr)
        self.assertEqual(self.revision(), before)

    def test_a_compaction_during_the_comparison_deletes_nothing(self):
        self.drift()
        self.put_all([f"app/many/{n}" for n in range(100)])
        pairs = self.pairs()
        error = self.through(lambda: self.compact(self.put("other"))).stderr
        self.assertIn("has been compacted", error)
        self.assertEqual(self.pairs(), pairs | {"other": "v"})

    def test_after_a_lost_response_a_second_run_finishes(self):
        self.write(many := {f"many/{n}": "v" for n in range(200)})
        before = self.drift()

        def cut():
            if self.revision() > before:
                raise ConnectionAbortedError

        done = self.through(cut)
        self.assertIn("At least 0 of 204 changes were made", done.stderr)
        self.assertIn(f"Revision {before} has the state before", done.stdout)
        self.assertIn("app/a", self.pairs())
        self.lines(*self.prune, "-y")
        self.assertEqual(self.pairs(), FLAT | {"app/" + name: "v" for name in many})

    def test_a_change_of_leader_between_the_plan_and_the_writes(self):
        self.write(FILES)
        members = form([ClusterMember(self.options.server or ETCD, self.directory, name)
                        for name in "abc"])
        with kept_in_sight(members):
            start_all(members)
            leader = leader_of(members)
            for key in ("app/motd", "app/z"):
                leader.put(key, "old")
            others = [member for member in members if member is not leader]
            words = [endpoints(*others), "--command-timeout=60s", *map(str, self.prune)]
            terminal = Terminal([CTL, *words], self.environment)
            terminal.await_text("[y/N]")
            leader.kill()
            wait_for("another member leads", lambda: leader_of(others))
            status, screen = terminal.finish("y\n")
            self.assertEqual(status, 0, screen)
            self.assertIn("3 created, 1 changed, 0 unchanged, 1 deleted", screen)
            run_ctl(*words, "--diff", status=0)


class Users(FilesCase):
    server_flags = ["--bcrypt-cost=4"]

    def user(self, name, *grants):
        """Call before limited_user(). A grant is a kind and a prefix."""
        self.run_ctl("role", "add", name)
        for kind, prefix in grants:
            self.run_ctl("role", "grant-permission", name, kind, prefix, "--prefix")
        self.run_ctl("user", "add", name + ":pw")
        self.run_ctl("user", "grant-role", name, name)
        return [f"--user={name}:pw", "--dial-timeout=60s"]

    def test_each_user_needs_only_its_own_rights(self):
        self.put("staging/motd")
        self.drift()
        reader = self.user("reader", ("read", "app/"), ("read", "staging/"))
        partial = self.user("partial", ("readwrite", "app/db/"), ("readwrite", "app/motd"))
        most = [("read", "app/"), ("write", "app/a"), ("write", "app/db/")]
        almost = self.user("almost", *most)
        enough = self.user("enough", *most, ("write", "app/z"))
        owner = [self.limited_user(readwrite="app/"), "--dial-timeout=60s"]
        copy = ["cp", "--prefix", "staging/", "app/", "--overwrite", "--prune"]
        drift = self.run_ctl(*self.prune, "--diff", *reader, status=9).stdout
        self.assertIn("deleted app/z", self.run_ctl(*copy, "--diff", *reader, status=9).stdout)
        self.assertIn("+ 5432", self.run_ctl(*self.load, "--diff", *partial, status=9).stdout)
        for user, key in ((reader, "app/db/hosts/1"), (almost, "app/z")):
            self.assertIn(f"cannot write {key}: permission denied. Nothing was changed",
                          self.refusal(*self.prune, "-y", *user))
        self.assertIn('cannot read all keys below "app/"',
                      self.refusal(*self.prune, "-y", *partial))
        self.assertIn("permission denied", self.refusal(*copy, "-y", *owner))
        self.assertEqual(self.run_ctl(*self.prune, "--diff", *owner, status=9).stdout, drift)
        self.assertEqual(self.json(*self.prune, "-y", *enough)["deleted"], 2)
        self.run_ctl("put", "app/extra", "v", *owner)
        self.assertEqual(self.json(*self.prune, "-y", *owner)["deleted"], 1)
        self.lines(*self.prune, "--diff", *reader)


class UsersWithSmallTransactions(Users):
    server_flags = ["--bcrypt-cost=4", "--max-txn-ops=3"]


class Copies(FilesCase):
    def test_a_promotion_fails_if_another_client_has_deleted_a_key(self):
        self.put_all(["staging/same", "staging/new", "prod/same"])
        terminal = self.terminal("cp", "--prefix", "staging/", "prod/", "--prune")
        terminal.await_text("[y/N]")
        self.delete("prod/same")
        status, screen = terminal.finish("y\n")
        self.assertEqual(status, 1)
        self.assertIn("prod/same differs from the source", screen)

    def test_a_promotion(self):
        self.put_all(["staging/same", "staging/new", "staging/changed", "prod/same", "prod/old"])
        self.put("prod/lock", "held", self.grant())
        before = self.put("prod/changed", "old")
        copy = ["cp", "--prefix", "staging/", "prod/", "--prune"]
        review = self.run_ctl(*copy, "--overwrite", "--diff", status=9)
        self.assertEqual(review.stdout.splitlines(), [
            "changed prod/changed", "- old", "+ v", "created prod/new", "+ v", "deleted prod/old",
            "- v"])
        self.assertIn("--overwrite", self.unchanged_by(*copy, "-y"))
        self.assertIn("Warning", self.unchanged_by(*copy, "--diff", status=9))
        self.assertIn("Add --yes", self.unchanged_by(*copy, "--overwrite", status=128))
        self.assertEqual(self.json(*copy, "--overwrite", "-y")["undo_revision"], before)
        self.assertEqual(self.revision(), before + 1)
        self.assertEqual(self.pairs(), {"prod/lock": "held"} | {
            folder + name: "v" for folder in ("staging/", "prod/")
            for name in ("same", "new", "changed")})
        self.assertEqual(self.lines(*copy, "--diff"), [])

    def test_a_promotion_leaves_registrations_alone(self):
        self.put_all(["staging/port", "prod/port", "prod/old", "prod/svc/fixed"])
        for key in ("staging/svc/fixed", "staging/svc/new", "staging/svc/web", "prod/svc/web"):
            self.put(key, key, self.grant())
        expected = self.stored()
        del expected[b"prod/old"]
        copy = ["cp", "--prefix", "staging/", "prod/", "--overwrite", "--prune", "-y"]
        self.assertIn("copied 1 key: 0 created, 0 changed, 1 unchanged, 1 deleted; "
                      "3 more skipped for a lease", self.lines(*copy))
        self.assertEqual(self.stored(), expected)
        self.assertEqual(self.json(*copy, "--diff")["skipped"], 3)

    def test_diff_without_a_prune(self):
        self.put_all(["a/1", "a/3", "b/0", "b/1", "b/2"])
        self.assertEqual(self.run_ctl("cp", "--prefix", "a/", "b/", "--diff", status=9).stdout,
                         "created b/3\n+ v\n")
        self.assertEqual(self.lines("cp", "a/1", "b/1", "--diff"), [])
        self.unchanged_by("cp", "a/1", "b/", "--diff", status=9)

    def test_wrong_prefixes_are_refused(self):
        self.put_all(["a/k", "a/b/k", "b/other"])
        for names, status, expected in ((["a/b/", "a/"], 128, "overlap"),
                                        (["a/", "a/b/"], 128, "overlap"),
                                        (["a/", "b"], 128, "ends with /"),
                                        (["a", "b/"], 128, "ends with /"),
                                        (["none/", "b/"], 1, "no key begins"),
                                        (["a/", "b/"], 1, "delete all present keys")):
            self.assertIn(expected, self.unchanged_by("cp", "--prefix", *names, "--overwrite",
                                                      "--prune", "-y", status=status))
        self.assertIn("needs --prefix", self.unchanged_by("cp", "a/", "b/", "--prune", status=128))


if __name__ == "__main__":
    main()
