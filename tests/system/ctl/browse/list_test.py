"""ls and tree show each key and folder once, at one revision, and skip what they do not show."""

import http.client
import re
import subprocess

from browse_case import WAIT_SECONDS, BrowseCase
from support.cases.shared_server import main
from support.encoding import bytes_of

KEYS = ["/registry/pods/a", "/x", "app", "app-old/port", "app/db/host", "app/db/port", "app/name",
        "app/web/port", "apple"]


def selected(keys, pattern):
    """What `ls PATTERN` lists, by a regular expression."""
    parts = {"**/": "(?:[^/]*/)*", "*": "[^/]*", "?": "[^/]"}
    expression = re.sub(r"\*\*/|.", lambda found: parts.get(found[0], re.escape(found[0])), pattern)
    expression += r"\Z" if "**" in pattern else r"(?:/|\Z)"
    return sorted({found[0].encode() for key in keys if (found := re.match(expression, key))})


class Listing(BrowseCase):
    def listed(self, *words):
        return [bytes_of(entry, "key") for entry in self.json(*words)["entries"]]

    def test_an_argument_names_a_folder_or_else_a_prefix(self):
        self.put_all(KEYS)
        inside = ["app/db/", "app/name", "app/web/"]
        for words, expected in (
            ([], ["/registry/", "/x", "app", "app-old/", "app/", "apple"]),
            (["/"], ["/registry/", "/x"]),
            (["/registry"], ["/registry/pods/"]),
            (["app/"], inside),
            (["app"], ["app", *inside]),
            (["ap"], ["app", "app-old/", "app/", "apple"]),
            (["app/name"], ["app/name"]),
            (["app/*/port"], ["app/db/port", "app/web/port"]),
            (["app/d*/"], ["app/db/host", "app/db/port"]),
            (["**/port"], ["app-old/port", "app/db/port", "app/web/port"]),
            (["app/**"], ["app/db/host", "app/db/port", "app/name", "app/web/port"]),
            (["registry"], []),
        ):
            with self.subTest(words=words):
                self.assertEqual(self.lines("ls", *words), expected)

    def test_a_terminal_gets_a_hint_at_the_leading_slash(self):
        self.put_all(KEYS)
        self.assertIn("with the leading slash: quoratectl ls /registry",
                      self.terminal("ls", "registry").finish()[1])
        self.assertIn("without the leading slash: quoratectl tree app",
                      self.terminal("tree", "/app").finish()[1])
        self.assertNotIn("slash", self.terminal("ls", "nosuch").finish()[1])

    def test_a_backslash_protects_a_wildcard_and_is_plain_elsewhere(self):
        self.put_all(["a*b", "axb", "c\\d/e"])
        self.assertEqual(self.lines("ls", "a\\*b"), ["a*b"])
        self.assertEqual(self.lines("ls", "c\\d"), ["c\\d/e"])

    def test_a_pattern_selects_the_same_keys_as_its_regular_expression(self):
        def name():
            return "".join(self.random.choices("ab-é0", k=self.random.randrange(3)))
        keys = {"/".join(name() for _ in range(self.random.randint(1, 4))) for _ in range(1500)}
        keys.discard("")
        self.put_all(keys)
        for _ in range(40):
            names = self.random.choices(["*", "*", "a", "a*", "*b", "?", "é?", "*-*", "**", ""],
                                        k=self.random.randrange(3))
            pattern = "/".join([*names, self.random.choice(["*", "a", "?0", "b*"])])
            if "*" in pattern or "?" in pattern:
                with self.subTest(pattern=pattern):
                    self.assertEqual(self.listed("ls", pattern), selected(keys, pattern))

    def test_the_long_form_has_size_revision_and_time_left(self):
        self.put_all(["d/sub/a", "d/sub/b/c"])
        plain = self.put("d/plain", "x" * 2500)
        lease = self.grant(7200)
        leased = self.put("d/leased", "", lease)
        lines = self.lines("ls", "-l", "d")
        begin, end = lines[0].index("CHANGED"), lines[0].index("KEY")  # when_test.py checks times
        rows = [(line[:begin] + line[end:]).split() for line in lines]
        self.assertRegex(rows[1].pop(3), r"^(2h0m0s|1h5\dm\d+s)$")
        self.assertEqual(rows, [["SIZE", "REVISION", "TTL", "KEY"],
                                ["0", "B", str(leased), "d/leased"],
                                ["2.5", "kB", str(plain), "-", "d/plain"],
                                ["2", "keys", "-", "-", "d/sub/"]])
        found = self.json("tree", "-l", "-L", 2)
        self.assertGreater(found["entries"][0].pop("ttl"), 6600)
        for key in found["entries"][:2]:
            del key["mod_time"]
        self.assertEqual(found, {"revision": leased, "entries": [
            {"key": "d/leased", "size": 0, "mod_revision": leased, "lease": lease,
             "lease_hex": f"{lease:016x}"},
            {"key": "d/plain", "size": 2500, "mod_revision": plain},
            {"key": "d/sub/", "folder": True, "keys": 2}]})

    def test_a_tree(self):
        self.put_all([*KEYS, "app/db/"])
        self.assertEqual(self.lines("tree", "app"), [
            "app", "app/", "├── db/", '│   ├── ""', "│   ├── host", "│   └── port", "├── name",
            "└── web/", "    └── port", "", "2 folders, 6 keys"])
        self.assertEqual(self.lines("tree", "--depth", 2, "/"), [
            "/", "├── registry/", "│   └── pods/", "└── x", "", "2 folders, 1 key"])
        self.assertEqual(self.lines("tree", "*/port"), [
            ".", "└── app-old/", "    └── port", "", "1 folder, 1 key"])
        self.assertEqual(self.lines("tree", "nosuch"), [])

    def test_an_old_revision(self):
        before = self.put("old/a")
        self.delete("old/a")
        after = self.put("new/a")
        self.assertEqual(self.lines("ls", "--rev", before), ["old/"])
        self.compact(after)
        self.assertIn(f"revision {before} has been compacted", self.refusal("ls", "--rev", before))

    def test_keys_at_both_ends_of_the_order(self):
        keys = [b"\0", b"\0/a", b"\xff", b"\xff/\xff", b"\xff\xff"]
        self.put_all(keys)
        self.assertEqual(self.listed("ls"), [b"\0", b"\0/", b"\xff", b"\xff/", b"\xff\xff"])
        self.assertEqual(self.listed("tree"), keys)

    def test_mistakes_on_the_command_line(self):
        self.assertIn("in quotes", self.refusal("ls", "a", "b", status=128))
        self.assertIn("simple and json", self.refusal("ls", "-w", "table", status=4))


class ManyKeys(BrowseCase):
    """More keys than a page holds, and than etcd is asked to count at once."""

    keys = sorted([f"big/{folder}/{n:05}" for folder in "abc" for n in range(7000)] + ["big/z"])

    def clear(self):
        if not self.lines("ls"):
            self.put_all(self.keys)

    def sent_bytes(self):
        connection = http.client.HTTPConnection(self.endpoint, timeout=WAIT_SECONDS)
        connection.request("GET", "/metrics")
        metrics = connection.getresponse().read().decode()
        return float(re.search(r"^etcd_network_client_grpc_sent_bytes_total (\S+)", metrics,
                               re.MULTILINE)[1])

    def test_the_keys_in_a_folder_are_not_fetched(self):
        before = self.sent_bytes()
        self.assertEqual(self.lines("ls", "big"), ["big/a/", "big/b/", "big/c/", "big/z"])
        self.assertEqual(self.lines("ls", "big/*/03500"), [f"big/{name}/03500" for name in "abc"])
        self.assertTrue(0 < self.sent_bytes() - before < len(self.keys))

    def test_all_pages_are_of_one_revision(self):
        # The pipe holds a small part of the output, so the command waits in an early page.
        command = self.command("ls", "big/**")
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as ls:
            first = ls.stdout.readline()
            self.delete("big/z")
            self.put("big/y")
            listed = (first + ls.stdout.read()).splitlines()
        self.delete("big/y")
        self.put("big/z")
        self.assertEqual(listed, self.keys)

    def test_tree_draws_the_right_branches_around_large_folders(self):
        drawn = self.lines("tree", "big/?/*")
        self.assertEqual([line for line in drawn if line.endswith("/") or "└" in line], [
            "big/", "├── a/", "│   └── 06999", "├── b/", "│   └── 06999", "└── c/",
            "    └── 06999"])


if __name__ == "__main__":
    main()
