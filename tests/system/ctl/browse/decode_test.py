"""Kubernetes' objects are shown as documents on request and on a terminal, and are not put back
with a line end. Pipes get the stored bytes."""

import base64
import json
import os
import subprocess
from pathlib import Path

import yaml
from browse_case import BrowseCase, Terminal
from edit_test import EditorCase
from support.cases.shared_server import main
from support.ctl import CTL, run_ctl

SAMPLES = json.loads((Path(__file__).parents[3] / "unit/kube/samples.json")
                     .read_text(encoding="utf-8"))
KEY = "/registry/things/default/a"


def sample(name):
    return base64.b64decode(SAMPLES[name]["value"])


def field(number, data):
    size, length = len(data), b""
    while size > 127:
        size, length = size >> 7, length + bytes([size & 127 | 128])
    number = number << 3 | 2
    tag = bytes([number]) if number < 128 else bytes([number & 127 | 128, number >> 7])
    return tag + length + bytes([size]) + data


def thing(colour, *managers):
    """Every build can read an object that has only metadata."""
    metadata = field(1, b"a") + field(11, field(1, b"colour") + field(2, colour.encode()))
    metadata += b"".join(field(17, field(1, each.encode()) + field(2, b"Update"))
                         for each in managers)
    kind = field(1, field(1, b"v1") + field(2, b"ConfigMap"))
    return b"k8s\0" + kind + field(2, field(1, metadata)) + field(3, b"") + field(4, b"")


def document(colour, revision=None):
    version = f'  resourceVersion: "{revision}"\n' if revision else ""
    return ("apiVersion: v1\nkind: ConfigMap\nmetadata:\n"
            f"  labels:\n    colour: {colour}\n  name: a\n{version}")


class Get(BrowseCase):
    def output(self, *words):
        return self.run_ctl(*words).stdout

    def test_only_the_present_state_has_a_resource_version(self):
        first = self.put(KEY, thing("red"))
        second = self.put(KEY, thing("blue"))
        self.assertEqual(self.output("get", KEY, "--decode"), f"{KEY}\n" + document("blue", second))
        self.assertEqual(self.output("get", KEY, "--decode", "--print-value-only", "--rev", first),
                         document("red"))

    def test_a_plain_secret_does_not_look_encrypted_on_a_terminal(self):
        data = field(2, field(1, b"login") + field(2, b"sesame"))
        secret = b"k8s\0" + field(1, field(1, b"v1") + field(2, b"Secret")) + field(2, data)
        etcdctl = os.path.join(self.scratch, "etcdctl")
        os.symlink(os.path.abspath(CTL), etcdctl)

        def screen(program, *words):
            self.put_all([KEY, KEY + "2"], secret)
            return Terminal([program, *self.command(*words)[1:]], self.environment).finish()[1]

        for words in (["get", KEY, "--prefix"], ["del", KEY, "--prev-kv"]):
            self.assertIn("is not encrypted", screen(CTL, *words))
            shown = screen(etcdctl, *words)
            self.assertIn(secret.decode(), shown)
            self.assertEqual(shown.count("--decode"), 1)
        self.assertEqual(screen(etcdctl, "get", KEY, "--print-value-only"), secret.decode() + "\n")
        self.assertIn("kind: Secret", screen(etcdctl, "get", KEY, "--decode"))
        self.assertNotIn("is not encrypted", screen(CTL, "get", KEY, "--decode"))

    def test_json_and_managed_fields(self):
        self.put(KEY, thing("red", "helm"))
        words = ("get", KEY, "--decode=json", "--print-value-only")
        self.assertNotIn("managedFields", json.loads(self.output(*words))["metadata"])
        shown = json.loads(self.output(*words, "--show-managed-fields"))
        self.assertEqual(shown["metadata"]["managedFields"][0]["manager"], "helm")

    def test_documents_are_separated_and_other_values_pass(self):
        revision = self.put_all(["k/a", "k/b"], thing("red"))
        self.put_all(["k/c", "k/d"], "{plain")
        expected = f"{document('red', revision)}---\n" * 2 + "{plain\n{plain\n"
        for keys in (["k/", "--prefix"], ["k/*", "--pattern"], ["k/", "--prefix", "--limit=9"]):
            self.assertEqual(self.output("get", *keys, "--decode", "--print-value-only"), expected)

    def test_broken_objects_are_named_on_every_page(self):
        keys = [f"/registry/things/{number:03}" for number in range(300)]
        self.put_all(keys, thing("red"))
        self.put(keys[1], thing("red") + b"\n")
        self.put(keys[-2], thing("red")[:-9])
        done = self.run_ctl("get", "/registry", "--prefix", "--decode", status=1)
        self.assertEqual(done.stdout.count("colour: red"), 298)
        self.assertEqual([key for key in keys if key in done.stdout], keys)
        self.assertEqual([key for key in keys if f'decode "{key}"' in done.stderr],
                         [keys[1], keys[-2]])

    def test_an_object_whose_first_bytes_are_corrupt_is_broken(self):
        def complaint(key):
            return self.run_ctl("get", key, "--decode", status=1).stderr

        for value in (thing("red"), sample("widgets"), sample("widgets-cbor"), sample("encrypted")):
            for begin in (b"X", bytes(16)):
                self.put(KEY, begin + value[len(begin):])
                self.assertIn(f'decode "{KEY}"', complaint(KEY))
        self.put("/kubernetes.io/a", b"X" + thing("red")[1:])
        self.assertIn("first bytes", complaint("/kubernetes.io/a"))
        self.put("other", bytes(16))
        self.run_ctl("get", "other", "--decode", status=0)

    def test_an_empty_value_is_named(self):
        self.put(KEY, b"")
        self.assertIn("is not a Kubernetes object", self.run_ctl("get", KEY, "--decode").stderr)

    def test_a_terminal_decodes_previous_values(self):
        Path(self.directory, "txn").write_text(f"\nget {KEY}\n", encoding="utf-8")
        for words in (["txn", "--file", os.path.join(self.directory, "txn")],
                      ["put", KEY, "v", "--prev-kv"], ["del", KEY, "--prev-kv"]):
            self.put(KEY, thing("red"))
            self.assertIn(document("red"), self.terminal(*words).finish()[1])
            self.put(KEY, thing("red"))
            self.assertIn(thing("red"), subprocess.check_output(self.command(*words)))

    def test_a_format_needs_its_equals_sign(self):
        for words in (["history"], ["diff", "--from-revision=1"], ["snapshot", "get", "s.db"]):
            self.assertIn("--decode=json",
                          self.refusal(*words, KEY, "--decode", "json", status=128))

    def test_a_variable_in_the_way_is_named(self):
        done = subprocess.run(self.command("get", KEY, "--decode"), capture_output=True, text=True,
                              env={**os.environ, "ETCDCTL_WRITE_OUT": "json"}, check=False)
        self.assertIn("omit the variable ETCDCTL_WRITE_OUT", done.stderr)

    def test_a_warning_stands_once(self):
        self.put_all(["k/a", "k/b"], sample("encrypted"))
        done = self.run_ctl("get", "k/", "--prefix", "--decode")
        self.assertEqual(done.stdout.count("k8s:enc:aescbc:v1:key1:"), 2)
        self.assertEqual(done.stderr.count("is encrypted"), 1)

    def test_a_terminal_decodes_and_a_pipe_does_not(self):
        revision = self.put("k/a", thing("red"))
        self.put("k/b", thing("red")[:-9])
        self.put("k/c", '{"apiVersion":"v1","kind":"Text"}')
        status, screen = self.terminal("get", "k/", "--prefix").finish()
        self.assertEqual(status, 0)
        for part in (document("red", revision), 'cannot decode "k/b"', '"kind":"Text"'):
            self.assertIn(part, screen)
        self.assertNotIn("\0", screen)
        for flag in ("--decode=false", "--raw"):
            self.assertIn("k8s\0", self.terminal("get", "k/a", flag).finish()[1])
        self.assertEqual(subprocess.check_output(self.command("get", "k/a")),
                         b"k/a\n" + thing("red") + b"\n")

    def test_outputs_without_documents_are_refused(self):
        for flag in ("--raw", "--hex", "--keys-only", "--count-only", "--write-out=json"):
            self.assertIn(f"omit {flag.split('=')[0]}",
                          self.refusal("get", KEY, "--decode", flag, status=128))
        self.assertIn("--decode=json", self.refusal("get", KEY, "--decode", "json", status=128))
        self.assertIn("yaml, json", self.refusal("get", KEY, "--decode=xml"))

    def test_watch_decodes_both_values(self):
        first = self.put(KEY, thing("red"))
        second = self.put(KEY, thing("blue"))
        expected = f"PUT\n{KEY}\n{document('red', first)}{KEY}\n{document('blue', second)}"
        command = self.command("watch", KEY, "--rev", second, "--prev-kv", "--decode",
                               "--", "false")
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        self.assertEqual(done.stdout, expected)

    def test_a_snapshot_is_decoded(self):
        first = self.put(KEY, thing("red"))
        self.put(KEY, thing("blue", "helm"))
        file = os.path.join(self.directory, "s.db")
        self.run_ctl("snapshot", "save", file)
        get = ("snapshot", "get", file, KEY, "--decode", "--print-value-only")
        self.assertEqual(self.output(*get), document("blue"))
        self.assertEqual(self.output(*get, "--revision", first), document("red"))
        self.assertIn("manager helm\n@ line 3\n",
                      self.output("history", KEY, "--from-file", file, "--decode", "--limit=1"))


class Changes(BrowseCase):
    CHANGE = ["@ line 3", "  metadata:", "    labels:", "-     colour: red", "+     colour: blue",
              "    name: a"]

    def setUp(self):
        super().setUp()
        self.compact(self.put("other"))
        self.first = self.put(KEY, thing("red", "helm"))
        self.put(KEY, thing("blue", "helm", "kubectl-edit"))

    def test_history_has_the_changed_lines_and_the_manager(self):
        lines = self.run_ctl("history", KEY, "--decode").stdout.splitlines()
        self.assertRegex(lines[0], ": changed, .*, manager kubectl-edit$")
        self.assertEqual(lines[1:7], self.CHANGE)
        self.assertRegex(lines[7], ": created, .*, manager helm$")
        self.assertEqual(lines[8:14], ["  " + line for line in document("red").splitlines()])
        limited = self.run_ctl("history", KEY, "--decode", "--limit=1").stdout
        self.assertEqual(limited.splitlines(), lines[:7])

    def test_diff_has_them_too(self):
        lines = self.run_ctl("diff", "--from-revision", self.first, "--decode").stdout.splitlines()
        self.assertEqual(lines, [f"changed {KEY}", "@ manager kubectl-edit", *self.CHANGE])

    def test_only_a_terminal_needs_no_flag(self):
        for words in (["history", KEY, "--limit=1"], ["diff", "--from-revision", self.first]):
            self.assertIn("+     colour: blue", self.terminal(*words).finish()[1])
            self.assertNotIn("colour: blue", self.run_ctl(*words).stdout)

    def test_one_new_line_of_a_file_is_one_changed_line(self):
        for form, added in (("\tpass {};\n", "\tdeny;\n"), ("  pass {};\r\n", "deny;\r\n"),
                            ("pass {};\n", "\tdeny \U0001f600; \n")):
            with self.subTest(form):
                lines = [form.format(number) for number in range(200)]
                first = self.put(KEY, thing("".join(lines)))
                self.put(KEY, thing("".join([*lines[:3], added, *lines[3:]])))
                for words in (["history", KEY, "--limit=1"], ["diff", "--from-revision", first]):
                    shown = self.run_ctl(*words, "--decode").stdout.splitlines()
                    self.assertEqual(["deny" in line for line in shown if line[0] in "+-"], [True])

    def test_the_layout_of_a_diff_has_the_same_meaning(self):
        for number, text in enumerate(("\ta\n b \n", "a\n \n\n", " a\r\n  b\n\n\tc\n ", "a\nb ")):
            self.put(f"new{number}", thing(text))
            shown = self.run_ctl("history", f"new{number}", "--decode").stdout.splitlines()
            # A line that ends with a blank is shown in quotes.
            found = yaml.safe_load("\n".join(json.loads(line) if line[2:3] == '"' else line[2:]
                                             for line in shown if not line[:1].strip()))
            self.assertEqual(found["metadata"]["labels"]["colour"], text)

    def test_a_broken_version_is_named(self):
        broken = self.put(KEY, thing("red") + b"\n")
        for words in (["history", KEY], ["diff", "--from-revision", self.first]):
            done = self.run_ctl(*words, "--decode", status=1)
            self.assertEqual(done.stderr.count(f"of revision {broken}: a line end"), 1)
            self.assertIn("colour: red", done.stdout)


class Store(EditorCase):
    def put_input(self, value, *words, status):
        return run_ctl(*self.command("put", KEY, *words)[1:], input=value, text=False,
                       status=status).stderr.decode()

    def test_an_object_with_a_line_end_is_refused(self):
        self.put(KEY, thing("red"))
        for end in (b"\n", b"\r\n"):
            self.assertIn("get --raw", self.put_input(thing("blue") + end, status=1))
            self.assertIn("get --raw", self.put_input(thing("blue") + end, "--file=-", status=1))
            self.assertIn("get --raw", self.put_input(sample("widgets-cbor") + end, status=1))
            self.editor_saves(thing("blue") + end)
            self.assertIn("get --raw", self.refusal("edit", "--raw", KEY))
        self.assertEqual(self.stored(), {KEY.encode(): (thing("red"), 0)})

    def test_an_object_that_a_shell_has_spoilt_is_found(self):
        for value, cause in ((KEY.encode() + b"\n" + thing("red") + b"\n", "a line with a key"),
                             (thing("red").replace(b"\0", b""), "zero bytes")):
            self.assertIn(cause, self.put_input(value, status=0))
            done = self.run_ctl("get", "/registry", "--prefix", "--decode", status=1)
            self.assertIn(cause, done.stderr)
        for value in (b"/etc\nk8s\n", b"k8s\na\n\nb\n"):
            self.assertEqual(self.put_input(value, status=0), "")
            self.run_ctl("get", KEY, "--decode", status=0)

    def test_other_values_are_stored(self):
        ends_in_line_end = thing("red")[:-2] + field(4, b"\n")
        for value, warns in ((thing("red"), False), (ends_in_line_end, False),
                             (sample("widgets-cbor"), False), (b"\xd9\xd9\xf7\x01\n", False),
                             (b"k8s:enc:a:v1:b:\n", False), (thing("red")[:-9] + b"\n", True)):
            self.assertEqual("Warning" in self.put_input(value, status=0), warns)
            self.assertEqual(self.stored(), {KEY.encode(): (value, 0)})


if __name__ == "__main__":
    main()
