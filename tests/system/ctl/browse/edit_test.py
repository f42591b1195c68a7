"""edit saves what the user has meant, and loses neither the user's text nor another's change. No
command lets a key or a value control the terminal. All of them work with TLS and a login."""

import json
import os
import re
import shlex
import ssl
import tempfile

from browse_case import BrowseCase
from support.cases.shared_server import main
from support.certificates import make_certificates
from support.encoding import bytes_of

BOM = b"\xef\xbb\xbf"


class EditorCase(BrowseCase):
    def editor_saves(self, text, then=":"):
        """The editor has arguments, and replaces the file as many do."""
        saved = os.path.join(self.directory, "saved")
        with open(saved, "wb") as file:
            file.write(text)
        script = f'cp {saved} "$0.new" && mv "$0.new" "$0"; {then}'
        self.environment["EDITOR"] = shlex.join(["sh", "-c", script])


class Edit(EditorCase):
    def kept_text(self, complaint):
        with open(re.search("Your text is in (.*)", complaint)[1], "rb") as file:
            return file.read()

    def test_bytes_added_by_an_editor_do_not_reach_the_value(self):
        for original, saved, expected in (
            (b"80", b"81\n", b"81"),
            (b"80", b"80\n", b"80"),
            (b"80", BOM + b"81\r\n", b"81"),
            (b"80", b"80\n\n", b"80\n"),
            (b"a\r", b"a\r\n", b"a\r"),
            (b"a\n", b"b\n", b"b\n"),
            (b"a\n", b"b", b"b\n"),
            (b"a\nb\n", b"a\r\nc\r\n", b"a\nc\n"),
            (b"a\r\nb", b"a\nc\n", b"a\r\nc"),
            (b"a\r\nb\r\n", b"a\r\nnew\nb\r\n", b"a\r\nnew\r\nb\r\n"),
            (b"a\r\nb\n", b"a\nb\n", b"a\r\nb\n"),
            (b"a\r\nb\n", b"a\r\nc\n", b"a\r\nc\n"),
            (BOM + b"a", b"b", BOM + b"b"),
            (b"a", "é\r\n".encode("utf-16"), "é".encode()),
        ):
            with self.subTest(original=original, saved=saved):
                revision = self.put("k", original)
                self.editor_saves(saved)
                done = self.run_ctl("edit", "k")
                self.assertEqual(self.stored(), {b"k": (expected, 0)})
                self.assertEqual(self.revision(), revision + (expected != original))
                self.assertEqual(done.stderr != "", saved != expected, done.stderr)
        self.assertEqual(os.listdir(self.scratch), [])

    def test_raw_stores_the_file_as_it_is(self):
        self.put("k", b"\xff\0")
        self.editor_saves(BOM + b"\xfe\r\n")
        self.assertIn("--raw", self.refusal("edit", "k"))
        self.assertEqual(self.json("edit", "k", "--raw"),
                         {"saved": True, "revision": self.revision()})
        self.assertEqual(self.stored(), {b"k": (BOM + b"\xfe\r\n", 0)})

    def test_a_key_keeps_its_lease_and_a_missing_one_is_created(self):
        lease = self.grant()
        self.put("leased", "old", lease)
        self.editor_saves(b"new\n")
        self.run_ctl("edit", "leased")
        self.run_ctl("edit", "missing")
        self.assertEqual(self.stored(), {b"leased": (b"new", lease), b"missing": (b"new", 0)})

    def test_the_file_is_private_and_visual_comes_first(self):
        self.environment["EDITOR"] = "false"
        self.environment["VISUAL"] = """sh -c 'stat -c "%a %n" "${0%/*}" "$0"; cat "$0"'"""
        for key, name in (("app/conf.yaml", "conf.yaml"), ("a/..", "value"), ("$(x) y", "__x__y")):
            self.put(key, "secret\n")
            directory, file, value, result = self.lines("edit", key)
            self.assertTrue(directory.startswith(f"700 {self.scratch}/"), directory)
            self.assertEqual(file, f"600 {directory[4:]}/{name}")
            self.assertEqual((value, result), ("secret", "Nothing changed."))

    def test_a_conflict_keeps_both_the_other_change_and_the_edited_text(self):
        for exists, words, expected in ((True, ["put", "k", "theirs"], {b"k": (b"theirs", 0)}),
                                        (True, ["del", "k"], {}),
                                        (False, ["put", "k", "theirs"], {b"k": (b"theirs", 0)})):
            with self.subTest(exists=exists, words=words):
                if exists:
                    self.put("k", "old")
                self.editor_saves(b"mine\n", then=shlex.join(self.command(*words)))
                complaint = self.refusal("edit", "k")
                self.assertIn("k has changed in the meantime", complaint)
                self.assertEqual(self.kept_text(complaint), b"mine\n")
                self.assertEqual(self.stored(), expected)

    def test_a_failure_keeps_the_value_and_the_text(self):
        self.put("k", BOM + b"old")
        for saved, then, cause in ((b"mine", "exit 1", " failed"), (b"", ":", "is empty"),
                                   (b"caf\xe9", ":", "not UTF-8"), (b"a\0b\0", ":", "not text"),
                                   (b"x" * 1_700_000, ":", "large")):
            with self.subTest(cause=cause):
                self.editor_saves(saved, then)
                complaint = self.refusal("edit", "k")
                self.assertRegex(complaint, cause + ".*Nothing was saved")
                self.assertTrue(self.kept_text(complaint) == saved)
        self.assertEqual(self.stored(), {b"k": (BOM + b"old", 0)})

    def test_a_copy_under_another_name_stays(self):
        self.put("k", "old")
        self.editor_saves(b"old", 'echo mine >"$0.copy"')
        self.assertIn("another file", self.run_ctl("edit", "k").stderr)
        [directory] = os.listdir(self.scratch)
        self.assertEqual(len(os.listdir(os.path.join(self.scratch, directory))), 2)

    def test_signals_while_the_editor_runs(self):
        # The editor's parent is a shell, whose parent is the command.
        signal = 'kill -{} $(cut -d" " -f4 /proc/$PPID/stat) $PPID'
        self.editor_saves(b"first", then=signal.format("INT"))
        self.run_ctl("edit", "k")
        self.editor_saves(b"second", then=signal.format("TERM"))
        self.assertEqual(self.kept_text(self.refusal("edit", "k")), b"second")
        self.assertEqual(self.stored(), {b"k": (b"first", 0)})

    def test_a_missing_editor_leaves_no_file(self):
        self.environment["EDITOR"] = "no-such-editor"
        self.assertIn("set EDITOR", self.refusal("edit", "k"))
        self.assertEqual(os.listdir(self.scratch), [])


class ControlCharacters(EditorCase):
    texts = ["\x1b[2J", "\x1b]0;title\x07", "a\nb", "a\rb", "\x7f", "\x9b31m", "\u202egpj",
             "\U000e0001"]

    def check_screen(self, terminal, typed=""):
        screen = terminal.finish(typed)[1]
        text = screen.replace("\r\x1b[K", "").replace("\n", "")  # without the progress line
        self.assertTrue(text and text.isprintable(), repr(screen))
        return screen

    def test_none_reaches_the_terminal(self):
        before = self.put("h/\x1b[2J", "\x1b[1m")
        pairs = [text.encode() for text in self.texts] + [b"\x9b\xff", b"\0"]
        for text in pairs:
            self.put(b"h/" + text, text)
            self.put(b"h/" + text + b"/" + text, text)
        for words in (["ls", "h"], ["ls", "-l", "h"], ["tree"], ["tree", "-l", "h/\x1b[2J"],
                      ["ls", "\x1b[2J"], ["history", "h/\x1b[2J"],
                      ["diff", "--from-revision", before],
                      ["undo", "--to-revision", before, "h/", "--dry-run"]):
            with self.subTest(words=words):
                self.assertIn("\\x1b[2J", self.check_screen(self.terminal(*words)))
                json.loads(self.check_screen(self.terminal(*words, "-w", "json")).split("\n")[0])
        changes = self.json("diff", "--from-revision", before)["changes"]
        self.assertEqual({bytes_of(each, "key"): (bytes_of(each["after"], "value"), 0)
                          for each in changes}, self.stored())
        self.assertEqual(len(self.lines("ls", "h/")), 2 * len(pairs))
        self.assertEqual(self.lines("ls", "--hex", "h/\x7f/"), ["\\x68\\x2f\\x7f\\x2f\\x7f"])

    def test_none_reaches_the_terminal_in_a_conflict(self):
        before, key = self.revision(), "h/\x1b[2J"
        self.editor_saves(b"mine", then=shlex.join(self.command("put", key, "theirs")))
        self.assertIn("in the meantime", self.check_screen(self.terminal("edit", key)))
        terminal = self.terminal("undo", "--to-revision", before, "h/")
        terminal.await_text("[y/N]")
        self.put(key)
        self.assertIn("in the meantime", self.check_screen(terminal, "y\n"))


class Secured(EditorCase):
    @classmethod
    def setUpClass(cls):
        directory = tempfile.TemporaryDirectory(prefix="quorate-browse-")
        cls.addClassCleanup(directory.cleanup)
        make_certificates(directory.name)
        cls.ca = directory.name + "/ca.crt"
        flags = [f"--cert-file={directory.name}/server.crt",
                 f"--key-file={directory.name}/server.key", "--bcrypt-cost=4"]
        server = cls.start_server(flags, ssl.create_default_context(cafile=cls.ca))
        cls.endpoint = f"https://127.0.0.1:{server.client_port}"

    def clear(self):
        """The server is new."""

    def setUp(self):
        super().setUp()
        self.environment.update(ETCDCTL_CACERT=self.ca, ETCDCTL_DIAL_TIMEOUT="60s")

    def test_commands_work_for_a_user_with_one_prefix(self):
        # The user's key shares its lease with somebody else's key.
        lease = self.lines("lease", "grant", 3600)[0].split()[1]
        for line in (f"put app/port 80 --lease={lease}", f"put app secret --lease={lease}",
                     "put secret/key secret", "put mixed/a 1", "put mixed/b 1", "put mixed/c 1",
                     "role add app", "role grant-permission app read mixed/ --prefix",
                     "role grant-permission app readwrite mixed/b",
                     "role grant-permission app readwrite app/ --prefix", "user add ann:pw",
                     "user grant-role ann app", "user add root:pw", "user grant-role root root",
                     "auth enable"):
            self.run_ctl(*line.split())
        # A new password ends the login while the editor runs.
        passwd = shlex.join(["env", "ETCDCTL_USER=root:pw", *self.command("user", "passwd", "ann"),
                             "--interactive=false"])
        self.editor_saves(b"81", then=f"echo new | {passwd} && echo pw | {passwd}")
        self.environment["ETCDCTL_USER"] = "ann:pw"
        self.run_ctl("edit", "app/port")
        self.assertEqual(self.lines("ls", "app"), ["app/port"])
        self.assertEqual(self.lines("tree", "app")[:2], ["app/", "└── port"])
        self.assertEqual(self.lines("diff", "--from-revision", 2, "app/"),
                         ["changed app/port", "- 80", "+ 81"])
        self.lines("undo", "--to-revision", 2, "app/", "--yes")
        self.assertEqual(self.lines("history", "app/port")[1::2], ["  80", "  81", "  80"])
        self.assertEqual(self.json("ls", "-l", "app/port")["entries"][0]["lease_hex"], lease)
        self.assertEqual(re.findall(r"Not restored: (\S+) \(permission denied",
                                    self.refusal("undo", "--to-revision", 2, "mixed/", "-y")),
                         ["mixed/a", "mixed/c"])
        self.assertEqual(self.lines("ls", "mixed/"), ["mixed/a", "mixed/c"])
        for words in (["history", "secret/key"], ["edit", "secret/key"],
                      ["diff", "--from-revision", 2], ["undo", "--to-revision", 2, "app", "-y"]):
            self.assertIn("permission denied", self.refusal(*words))
        if self.options.server:
            listed = self.run_ctl("ls")
            self.assertEqual(listed.stdout.splitlines(), ["app/", "mixed/"])
            self.assertIn("may not read all keys", listed.stderr)
        else:
            self.assertIn("Name a prefix", self.refusal("ls"))


if __name__ == "__main__":
    main()
