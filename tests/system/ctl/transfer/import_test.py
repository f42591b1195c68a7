"""import reads the files of other programs as they are, and no input can fill the memory."""

import gzip
import itertools
import json
import random
import re
import subprocess
import urllib.request

import yaml

from store_case import StoreCase, as_saved
from support.cases.shared_server import main, options
from support.encoding import b64

# "app/name" and "blue" are valid base64 themselves.
PAIRS = {b"app/": b"", b"app/name": b"blue", b"app/text": "größe\n\n".encode(), b"app/z": b"\xff\0"}
ANCHORS = """\
defaults: &defaults
  pool: {min: 1, max: 5}
  host: localhost
  ports: &ports [80, 443]
logging: &logging {level: info, host: logs}
production:
  pool: {max: 50}
  <<: [*defaults, *logging]
  level: warn
staging: &staging
  <<: *defaults
  open: *ports
copy: *staging
nothing: {}
"""
PROPERTIES = r"""# a comment \
! another
error.404=Error: not found # at all\u0020
  key : first
value x=y
a\ b\:c = gr\u00f6\u00DFe \ud83d\ude00\t
list = one, \
       # two
path=C:\\
empty=
bare
key=last
"""
ENV = r"""# a comment
export A=1
B = x: y  # why
C=#fff
D= # none
E="a \"b\"\n\d # c" # why
F='one

\n ${A}'
G=${A}/x
"""


def flattened(value, path=""):
    if not isinstance(value, (dict, list)):
        return {path[1:].encode(): str(value).encode()}
    parts = value.items() if isinstance(value, dict) else enumerate(value)
    return {key: text for name, part in parts
            for key, text in flattened(part, f"{path}/{name}").items()}


class ImportTest(StoreCase):
    def check_import(self, text, expected, *words):
        self.clear()
        self.ctl("import", *words, stdin=text.encode())
        self.assertEqual(self.pairs(), expected, text[:200])

    def warning(self, records):
        done = self.run_ctl("import", stdin=json.dumps(records).encode())
        self.assertEqual(done.returncode, 0)
        return done.stderr.decode()

    def test_yaml_keeps_the_line_ends_of_every_style(self):
        # The examples 7.5, 7.9 and 8.6 of YAML 1.2 show these rules.
        self.check_import("a: 'x\n\n\n  '\nb: \"\n\n  \"\nc: >+\n  x\n\nd: |+\n\ne: \"x \\\n  \"\n"
                          "f: >\n  x\n  y\n\n\ng: |+\n  x\n\n",
                          {b"a": b"x\n\n", b"b": b"\n", b"c": b"x\n\n", b"d": b"\n", b"e": b"x ",
                           b"f": b"x y\n", b"g": b"x\n\n"})
        # A line break after an indented line is not folded, although PyYAML's emitter expects that.
        self.check_import("a: >-\n  x\n   y\n  z\n", {b"a": b"x\n y\nz"})
        rng = random.Random(options.seed)
        values = {f"k{n}": "".join(rng.choices("ab  \n\n\n#:'\"é\t", k=rng.randrange(30)))
                  for n in range(100)}
        for style in (None, "'", '"', "|", ">"):
            text = yaml.dump(values, default_style=style, width=10, allow_unicode=True)
            # PyYAML's emitter folds some indented lines, which changes the value. So the oracle is
            # its parser.
            self.check_import(text, flattened(yaml.safe_load(text)))

    def test_files_of_consul_are_decoded(self):
        export = [{"key": key.decode(), "flags": 0, "value": b64(value)}
                  for key, value in PAIRS.items()]
        response = [{"LockIndex": 0, "Key": key.decode(), "Flags": 0, "Value": b64(value) or None,
                     "CreateIndex": 7, "ModifyIndex": 9} for key, value in PAIRS.items()]
        for text in (json.dumps(export, indent="\t"), json.dumps(response), yaml.dump(export),
                     "\n".join(map(json.dumps, response)),
                     json.dumps([{**each, "namespace": "default"} for each in export])):
            self.check_import(text, PAIRS)
        self.assertIn("flags of 1 key", self.warning([{**export[1], "flags": 2 ** 64 - 1}]))
        for record, words in (({"key": "a", "value": "MQ=="}, "give all records the same fields"),
                              ({"key": "a", "flags": 0, "value": "x y"}, "record of Consul")):
            self.assertIn(words, self.refused(3, "import",
                                              stdin=json.dumps([*export, record]).encode()))

    def test_plain_values_that_all_look_like_base64_get_a_warning(self):
        records = [{"key": "host", "value": b64(b"db.internal")}, {"key": "folder/", "value": ""}]
        self.assertIn("look like base64", self.warning(records))
        self.assertEqual(self.pairs()[b"host"].decode(), records[0]["value"])
        self.assertEqual(self.warning([*records, {"key": "port", "value": "80"}]), "")

    def test_the_json_of_get_and_del_is_decoded(self):
        pairs = {**PAIRS, b"\xfe": b"binary key"}
        self.store(pairs)
        whole = self.ctl("get", "", "--prefix", "-w=json")
        keys_only = self.ctl("get", "", "--prefix", "--keys-only", "-w=json")
        limited = self.ctl("get", "", "--prefix", "--limit=2", "-w=json")
        gateway = self.ask("kv/range", key="AA==", range_end="AA==")
        deleted = self.ctl("del", "", "--prefix", "--prev-kv", "-w=json")
        self.check_import(self.ctl("get", "none", "-w=json"), {})
        for text in (whole, deleted, json.dumps(gateway), json.dumps(json.loads(whole)["kvs"]),
                     json.dumps(json.loads(whole), sort_keys=True, indent=2)):
            self.check_import(text, pairs)
        self.assertIn("--keys-only", self.refused(3, "import", stdin=keys_only.encode()))
        self.assertIn("some keys are missing", self.warning(json.loads(limited)))
        self.assertEqual(self.pairs(), pairs)

    def test_a_page_of_kv_is_not_taken_for_base64(self):
        if not options.server:
            self.skipTest("etcd has no /kv/")
        self.store(PAIRS)
        with urllib.request.urlopen(f"http://127.0.0.1:{self.server.client_port}/kv/") as response:
            page = json.load(response)
        self.check_import(json.dumps(page), PAIRS)
        self.check_import(json.dumps(page, sort_keys=True), PAIRS)
        self.check_import(json.dumps(page["keys"][3:], sort_keys=True), {b"app/z": b"\xff\0"})
        for fields in itertools.permutations(("key", "value", "mod_revision")):
            text = json.dumps([{name: page["keys"][1][name] for name in fields}])
            self.assertIn("--format kv", self.refused(3, "import", stdin=text.encode()))
            self.check_import(text, {b"app/name": b"blue"}, "--format=kv")

    def test_a_short_key_that_may_be_base64_needs_the_format(self):
        text = json.dumps([{"key": "dist", "mod_revision": 2, "value": "blue"}])
        self.assertIn("--format etcd", self.refused(3, "import", stdin=text.encode()))
        self.check_import(text, {b"v+-": b"n[\x9e"}, "--format=etcd")

    def test_a_bare_list_needs_no_format_if_its_content_tells(self):
        for pairs in ({b"foo": b"bar"}, {b"foo": b"\xff"}, {b"a+b": b"1", b"a+c": b""},
                      {b"a": b"1", b"\xff\xfe\xfd": b"2"}):
            self.clear()
            self.store(pairs)
            listed = json.loads(self.ctl("get", "", "--prefix", "-w=json"))["kvs"]
            self.check_import(json.dumps(listed, sort_keys=True), pairs)
        self.check_import('[{"key": "port", "mod_revision": 2, "value": "80"}]', {b"port": b"80"})
        for key, value in (("dist", "MQ=="), ("YQ==", "decoded by jq")):
            text = json.dumps([{"key": key, "mod_revision": 2, "value": value}])
            self.assertIn("--format kv", self.refused(3, "import", stdin=text.encode()))
        self.assertIn("look like base64", self.warning(
            [{"key": "app/x", "mod_revision": 2, "value": b64(b"db.internal")}]))

    def test_a_name_with_an_equals_sign_needs_no_format_in_evident_yaml(self):
        self.check_import("---\ncn=a: rw\n", {b"cn=a": b"rw"})
        self.check_import("cn=a: |\n  rw\n", {b"cn=a": b"rw\n"})
        self.check_import("cn=a:\n- rw\n", {b"cn=a/0": b"rw"}, "--flatten")
        self.check_import("cn=a: rw\nb:\n  c: 1\n", {b"cn=a": b"rw", b"b/c": b"1"}, "--flatten")
        self.assertIn("--format", self.refused(3, "import", "--flatten", stdin=b"e=Error: {0}\n"))

    def check_warnings(self, name, text, expected, *words):
        """Returns the lines that each warning names."""
        self.clear()
        done = self.run_ctl("import", self.write(name, text), *words)
        self.assertEqual((done.returncode, self.pairs()),
                         (0, {key.encode(): value.encode() for key, value in expected.items()}),
                         done.stderr)
        return re.findall(r"Warning: lines? (.*?):", done.stderr.decode())

    def test_a_name_without_a_value_gets_an_empty_one(self):
        text = "image:\n  tag:\n  port: null\nargs: [a, ~, b]\nenv: []\ncolour: #fff\nv: @v.x@\n"
        self.assertEqual(self.check_warnings("values.yaml", text, {
            "image/tag": "", "image/port": "", "args/0": "a", "args/1": "", "args/2": "b",
            "colour": "", "v": "@v.x@"}, "--flatten"), ["2, 3, 4, 6"])
        self.assertEqual(self.check_warnings("f.json", '{"a": null}', {"a": ""}), ["1"])

    def test_a_later_document_replaces_values_and_whole_lists(self):
        text = "port: 1\nname: a\nhosts:\n- a\n- b\n---\n---\nport: 2\nhosts: [c]\n"
        self.assertEqual(self.check_warnings(
            "f.yml", text, {"x/port": "2", "x/name": "a", "x/hosts/0": "c"}, "--flatten",
            "--prefix=x/"), ["1, 4, 5"])
        self.assertEqual(self.check_warnings("f.yml", "a: 1\nb: 2\n---\na: 3\n",
                                             {"a": "3", "b": "2"}), ["1"])

    def test_documents_that_exclude_each_other_are_not_merged(self):
        def error(name, text):
            return self.refused(3, "import", "--flatten", self.write(name, text))
        for profile in ("spring:\n  config:\n    activate: {on-profile: dev}\n",
                        "spring.config.activate.onProfile: [dev, test]\n", "spring.profiles: dev\n",
                        "spring: {config.activate.on-cloud-platform: dev}\n"):
            for text in (f"a: 1\n---\nb: 2\n{profile}", f"{profile}---\na: 1\n",
                         f"{profile}---\n{profile.replace('dev', 'dev2')}"):
                self.assertRegex(error("f.yml", text), r'line \d: .*Spring profile .*"dev')
        for separator in ("#---", "!--- "):
            self.assertRegex(
                error("f.properties", f"a=1\n{separator}\nspring.config.activate.on-profile[0]=x"),
                'line 3: .*Spring profile .*"x"')
        self.assertRegex(error("f.yml", "apiVersion: v1\nkind: Pod\n---\napiVersion: v1\nkind: X"),
                         "line 4: .*Kubernetes")
        self.assertEqual(self.pairs(), {})
        self.check_import("---\nspring.profiles: dev\n---\n", {b"spring.profiles": b"dev"})
        self.check_import("a: 1\n---\nspring.profiles.active: dev\n",
                          {b"a": b"1", b"spring.profiles.active": b"dev"})

    def test_text_with_another_meaning_is_refused(self):
        for name, text, words in (
                ("f.yml", "db: {a: 1}\ndb: {b: 2}\n", 'line 2: the name "db" is also in line 1'),
                ("f.json", '{"db": [1],\n"db": 2}', 'line 2: the name "db" is also in line 1'),
                ("f.yml", "db: 5\nx: 1\ndb: {a: 1}\n", 'line 3: the name "db" is also in line 1'),
                ("f.yml", "a: 1\nb: !Join [x, y]\n", "line 2: unknown tag"),
                ("f.properties", "<<<<<<< HEAD\na=1\n=======\na=2\n", "line 1: .*merge conflict"),
                ("f.properties", '<?xml version="1.0"?>\n', "line 1: XML"),
                ("f.env", "A=-Dx=1 \\\n  -Dy=2\n", "line 1: a backslash"),
                *(("f.env", f"A=1\n{name}=2\n", "line 2: expected NAME=VALUE")
                  for name in (";B", "//B", "A+", "'B'"))):
            self.assertRegex(self.refused(3, "import", "--flatten", self.write(name, text)), words)
        self.assertEqual(self.pairs(), {})

    def test_a_tag_that_only_names_a_type_is_ignored(self):
        text = "--- !Config\ndb: !ruby/hash:Settings\n  port: 1\n"
        self.ctl("import", "--flatten", self.write("f.yml", text))
        self.assertEqual(self.pairs(), {b"db/port": b"1"})

    def test_each_form_of_expansion_gets_a_warning(self):
        text = 'A=$HOME\nB="$(id)"\nC=`id`\nD="\\${A}"\nE=5$\n'
        self.assertEqual(self.check_warnings(".env", text, {
            "A": "$HOME", "B": "$(id)", "C": "`id`", "D": "${A}", "E": "5$"}), ["1, 2, 3"])

    def test_properties_are_read_as_java_reads_them(self):
        for content in as_saved(PROPERTIES).values():
            self.assertEqual(self.check_warnings("f.properties", content, {
                "error.404": "Error: not found # at all ", "key": "last", "value": "x=y",
                "a b:c": "größe 😀\t", "list": "one, # two", "path": "C:\\", "bare": "",
                "empty": ""}), ["11", "4"])

    def test_env_files_are_read_without_expansion(self):
        expected = {"A": "1", "B": "x: y", "C": "#fff", "D": "", "E": 'a "b"\n\\d # c',
                    "F": "one\n\n\\n ${A}", "G": "${A}/x"}
        for name in (".env", "prod.env", ".env.local"):
            self.assertEqual(self.check_warnings(name, ENV, expected), ["10"])
        self.check_warnings("settings", ENV, expected, "--format=env")
        self.ctl("export", "", "all.env")
        self.assertIn("7 unchanged", self.ctl("import", "all.env"))

    def test_an_env_line_means_what_it_means_to_a_shell_or_gets_a_warning(self):
        def in_shell(line):
            seen = subprocess.run(["/bin/sh", "-ac", line + "\nenv -0"], env={"HOME": "/home"},
                                  capture_output=True, text=True, check=False).stdout
            return dict(each.split("=", 1) for each in seen.split("\0") if each[1:2] == "=")

        for line in ("export A=1 B=2", "export A= B='x y'\tC=\"1\n2\" D=4 # E=5", "A='1' B=2"):
            self.assertEqual(self.check_warnings(".env", line, in_shell(line)), [])
        for value in ("My App", "x?a&b"):
            self.assertEqual(self.check_warnings(".env", f"A={value}\nexport B={value}",
                                                 {"A": value, "B": value}), ["2"])
        for value in ("1 B=2", "1;", "1; export B=2", "a\\ b", "a'b'", "~/x", "pa$5"):
            self.assertNotEqual(in_shell("A=" + value), {"A": value})
            self.assertEqual(self.check_warnings(".env", "export Y=1 Z=2\nA=" + value,
                                                 {"A": value, "Y": "1", "Z": "2"}), ["2"])

    def test_the_prefix_comes_before_the_keys_of_records_too(self):
        self.check_import('{"key": "a", "value": "1"}', {b"shop/a": b"1"}, "--prefix", "shop/")
        done = self.run_ctl("import", "--prefix=shop", stdin=b"a: 1")
        self.assertIn(b'the first key is "shopa"', done.stderr)

    def test_one_run_reports_all_bad_records_and_duplicates(self):
        records = [{"key": "a", "value": "1"}, {"key": "b"}, {"key": "", "value": "1"},
                   {"key": "c"}, {"key": "a", "value": "2"}]
        error = self.refused(3, "import", stdin="\n".join(map(json.dumps, records)).encode())
        self.assertEqual(re.findall(r"Error: standard input, (.*?):", error),
                         ["lines 2, 4", "line 3", "line 5"])
        self.assertEqual(self.pairs(), {})

    def test_a_lease_without_a_time_needs_a_decision(self):
        self.store({b"a": b"1"})
        self.store({b"lock": b"me"}, lease=self.ask("lease/grant", TTL=1000)["ID"])
        dump = self.ctl("get", "", "--prefix", "-w=json")
        self.clear()
        self.assertIn('"lock" had a lease', self.refused(3, "import", stdin=dump.encode()))
        self.check_import(dump, {b"a": b"1"}, "--skip-leased")
        self.check_import(dump, {b"a": b"1", b"lock": b"me"}, "--ignore-leases")
        self.assertEqual(self.leases(), [])
        self.check_import('{"key": "a", "value": "1", "ttl": "7d"}', {b"a": b"1"})
        self.assertEqual(self.granted_ttl(b"a"), 7 * 24 * 3600)

    def test_flatten_gives_each_value_its_path(self):
        nested = {"key": "k", "header": {"revision": 2}, "db": {"hosts": [{"name": "a"}, ["b"]]}}
        self.check_import(json.dumps(nested), flattened(nested), "--flatten")
        self.check_import(ANCHORS, flattened(yaml.safe_load(ANCHORS)), "--flatten")
        self.check_import("/app/:\n  a: 007\n---\nb: {c: no}\n", {b"/app/a": b"007", b"b/c": b"no"},
                          "--flatten")
        for text, words in (("a:\n  b: 1\na/b: 2\n", 'line 3: the key "a/b" is also in line 2'),
                            ('[{"key": "a", "value": "1"}]', "omit --flatten"),
                            ("a: &a [*a]", "unknown alias"), ("a: {<<: text}", "<< needs a map"),
                            ('{"a":' * 10_000, "nested more than"),
                            ("<<: " + "[" * 500, "nested more than")):
            self.assertIn(words, self.refused(3, "import", "--flatten", stdin=text.encode()))

    def test_aliases_cannot_make_a_small_file_huge(self):
        def many(item, count):
            return f"[{','.join([item] * count)}]"
        text = f"a: &a {'x' * 20_000}\n"
        for kind, file in {
            "values": f"a: &a {many('x', 1000)}\nb: {many('*a', 10_000)}",
            "no values": f"a: &a {many('[]', 1000)}\nb: {many('*a', 10_000)}",
            "long values": f"{text}b: {many('*a', 5000)}",
            "long paths": f"{text}b: {'{*a : ' * 10}{many('x', 500)}{'}' * 10}",
            "documents": "".join(f"---\n{text}b{n}: {many('*a', 1000)}\n" for n in range(5)),
        }.items():
            with self.subTest(kind):
                self.assertRegex(self.refused(3, "import", "--flatten", stdin=file.encode()),
                                 r"line \d+: aliases expand the file to more than 64 MiB")
        self.assertEqual(self.pairs(), {})

    def test_long_folders_cannot_make_a_small_file_huge(self):
        def file(name_bytes, items):
            return json.dumps({"x" * name_bytes: [0] * items}).encode()
        self.assertIn("the keys repeat their folders",
                      self.refused(3, "import", "--flatten", stdin=file(100_000, 1000)))
        self.assertEqual(self.pairs(), {})
        self.assertIn("600", self.ctl("import", "--flatten", "--dry-run", stdin=file(100_000, 600)))

    def test_a_large_file_may_have_many_aliases(self):
        text = f"- {{key: first, value: &a {'x' * 2000}}}\n" + "".join(
            f"- {{key: k{n:05}, value: *a}}\n" for n in range(40_000))
        done = self.run_ctl("import", "--dry-run", stdin=text.encode())
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertRegex(done.stdout.decode(), "40,?001 keys")

    def flatten(self, text, *words):
        return self.ctl("import", "--flatten", "--prefix=app/", *words, stdin=text.encode())

    def test_a_list_replaces_the_stored_list(self):
        for old, new in ((list("abc"), list("bc")), (list(range(300)), []),
                         ([{"a": 1, "b": 2}, {"a": 3}], [{"a": 3}]), ([[1, 2], [3]], [[1], 4]),
                         (["a", "b"], [{"a": 1}]), (["a", {}, "c"], ["a", "b"])):
            with self.subTest(old=old, new=new):
                self.clear()
                self.flatten(json.dumps({"db": {"hosts": old}}))
                self.flatten(json.dumps({"db": {"hosts": new}}))
                self.assertEqual(self.pairs(), flattened({"app": {"db": {"hosts": new}}}))

    def test_a_list_deletes_only_its_items_and_counts_them(self):
        others = dict.fromkeys((b"app/users", b"app/users/1001", b"app/users/01", b"app/users/1a",
                                b"app/users/4/name", b"app/users/count", b"app/users0/0",
                                b"app/groups/1", b"app/map/0", b"users/0"), b"")
        before = self.store({**others, b"app/users/0": b"a", b"app/users/1": b"b",
                             b"app/users/2/name": b"c"})
        text = "users: [b]\ngroups: []\nmap: {}\n"
        self.assertEqual(json.loads(self.flatten(text, "--dry-run", "-w=json"))["deleted"], 2)
        self.assertEqual(self.flatten(text),
                         "imported 1 key: 0 created, 1 changed, 0 unchanged, 2 deleted\n")
        self.assertEqual(self.flatten(text), "imported 1 key: 0 created, 0 changed, 1 unchanged\n")
        self.assertEqual((self.pairs(), self.revision()),
                         ({**others, b"app/users/0": b"b"}, before + 1))

    def test_endless_input_is_refused(self):
        # Each file holds a value of 1 GB.
        filler = gzip.compress(b"x" * 10_000_000) * 100
        for start in (b'{"a": "1",\n"b": "', b"a: 1\nb: "):
            self.assertRegex(self.refused(3, "import", stdin=gzip.compress(start) + filler),
                             "line 2: .*--max-request-bytes")
        self.assertIn("--max-request-bytes", self.refused(3, "txn", "--file=/dev/zero"))
        self.assertIn("standard input has more than",
                      self.refused(1, "put", "k", stdin=b"x" * 20_000_000))
        self.assertEqual(self.pairs(), {})


if __name__ == "__main__":
    main()
