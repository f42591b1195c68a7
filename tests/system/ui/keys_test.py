"""The console shows keys: the tree, the search, values and their history, whatever their bytes."""

from console_case import MARKUP, ConsoleCase, kubernetes_pod, main
from support.clients.access_client import must
from support.encoding import b64


class Keys(ConsoleCase):
    def setUp(self):
        super().setUp()
        self.clear()

    def shown_value(self):
        return self.tab.wait("a value", lambda: self.tab.each("pre", "(e) => e.textContent"))[0]

    def test_the_tree_follows_changes_through_another_member(self):
        follower = next(member for member in self.members if member is not self.member)
        self.open("keys", follower)
        self.tab.sees(".browser", "No keys yet")
        self.sees_watchers(1, follower)
        self.put_all(["app/db/host", "app/port", "zone"], "one")
        self.sees_rows("app/ 2", "zone")
        self.tab.click("app/", ".name")
        self.tab.click("port", ".name")
        self.tab.sees("pre", "one")
        self.put_all(["app/port", "app/name"], "two")
        self.sees_rows("app/ 3", "db/ 1", "name", "port", "zone")
        self.tab.sees("pre", "two")
        self.ask("kv/deleterange", key=b64("app/port"))
        self.sees_rows("app/ 2", "db/ 1", "name", "zone")
        self.tab.sees(".details", "This key does not exist")

    def test_a_hint_shows_while_v2_has_keys(self):
        self.open("keys")
        self.tab.sees(".browser", "No keys yet")
        must(self.member, "PUT", "/v2/keys/leader", "value=node1")
        self.tab.sees(".browser", "ETCDCTL_API=2 quoratectl ls")
        must(self.member, "DELETE", "/v2/keys/leader")
        self.tab.wait("the hint goes", lambda: "v2 keys" not in self.tab.texts(".browser")[0])

    def test_the_keyboard_reaches_the_tree_and_the_search(self):
        self.put_all(["a/one", "a/two", "b/deep/two", "c"], "found")
        self.open("keys")
        self.sees_rows("a/ 2", "b/ 1", "c")
        self.tab.press("/", "ArrowDown", "ArrowRight")
        self.sees_rows("a/ 2", "one", "two", "b/ 1", "c")
        self.tab.press("ArrowDown", "ArrowDown", "Enter")
        self.tab.sees_exactly(".heading h2", ["a/two"])
        self.tab.press("ArrowLeft", "ArrowLeft")
        self.sees_rows("a/ 2", "b/ 1", "c")
        self.tab.press("/")
        self.tab.type("two")
        self.sees_rows("a/two", "b/deep/two")
        self.put("c/two")
        self.sees_rows("a/two", "b/deep/two", "c/two")
        self.tab.press("ArrowDown", "End", "ArrowUp", "Enter")
        self.tab.sees_exactly(".heading h2", ["b/deep/two"])
        self.tab.fill("[type=search]", "three")
        self.tab.sees(".browser", "No key contains this")

    def test_json_is_formatted_and_keeps_its_numbers_and_escapes(self):
        self.put("json",
                 '{"id":12345678901234567890,"f":1.10,"s":"\\u00e9\\",{ é","e":[ ],"id":[1]}')
        self.open("keys", key="json")
        self.assertEqual(self.shown_value().split("\n"), [
            "{", '  "id": 12345678901234567890,', '  "f": 1.10,', '  "s": "\\u00e9\\",{ é",',
            '  "e": [],', '  "id": [', "    1", "  ]", "}"])
        self.tab.click("Hex")
        self.tab.sees("pre", '00000000 7b 22 69 64 22 3a 31 32 33 34 35 36 37 38 39 30 {"id":123')

    def test_json_and_yaml_have_colours_in_values_and_differences(self):
        def kinds(where):
            return [self.tab.texts(f"{where} .syntax-{kind}")
                    for kind in ("name", "string", "literal", "comment")]

        yaml = ("# à\nurl: http://a/#b # why\nlist:\n- run: |\n    no: name\n"
                f"  'it''s': [1.5, x y, {{on: ~}}]\nhtml: {MARKUP}\n")
        self.put("yaml", yaml.replace("\n", "\r\n"))
        self.open("keys", key="yaml")
        self.assertEqual(self.shown_value(), yaml)
        self.assertEqual(kinds("pre"), [["url", "list", "run", "'it''s'", "on", "html"],
                                        ["http://a/#b", "no: name", "x y", MARKUP],
                                        ["1.5", "~"], ["# à", "# why"]])
        colours = self.tab.each("pre, pre span", "(e) => getComputedStyle(e).color")
        self.assertEqual(len(set(colours)), 5)
        self.put("yaml", yaml.replace("no: name", "no: key").replace("\n", "\r\n"))
        self.tab.click("History")
        self.tab.sees_exactly("li:first-child :is(del, ins) .syntax-string",
                              ["no: name", "no: key"])

        self.put("json", '\ufeff{"a":["b:",null]}')
        self.open("keys", key="json", tab="history")
        self.tab.sees("ins", "null")
        self.assertEqual(kinds("ins"), [['"a"'], ['"b:"'], ["null"], []])
        self.put("prose", "Note: this is a letter.\nIt has two lines.\n")
        self.open("keys", key="prose")
        self.tab.sees_exactly(".choice button", ["Text", "Hex"])

    def test_colours_change_no_byte(self):
        self.open("keys")
        self.tab.sees(".browser", "No keys yet")
        changed = self.tab.run(r"""(async () => {
          const {coloured} = await import('./data/colours.js');
          const parts = [...'a1 \n\r:#-|"\\[}&\xa0', "'"];
          const longer = (strings) => strings.flatMap((each) => parts.map((part) => each + part));
          return longer(longer(longer(parts))).filter((text) => ['JSON', 'YAML'].some((syntax) =>
            coloured(syntax, text.split('\n')).map((line) => line.map(({bytes}) => bytes).join(''))
              .join('\n') !== text));
        })()""")
        self.assertEqual(changed[:10], [])

    def test_a_store_of_kubernetes_shows_its_kinds_and_not_one_folder(self):
        self.put("/registry/pods/shop/web-1", "x" * 3000)
        self.put("/registry/secrets/shop/tls", "x" * 2000)
        self.put("compact_rev_key")
        self.ask("kv/compaction", revision=self.put("compact_rev_key", "1"), physical=True)
        for view in ("cluster", "keys"):
            self.open(view)
            self.tab.sees(f".{view}")
            self.tab.sees_exactly(".space td:first-child",
                                  ["/registry/pods/", "/registry/secrets/", "compact_rev_key"])
        self.sees_rows("/ 2", "registry/ 2", "pods/ 1", "secrets/ 1", "compact_rev_key")

    def test_a_link_reveals_a_late_key_and_a_late_folder(self):
        for first in range(0, 400, 100):
            self.put_all(f"pods/p{number:03}" for number in range(first, first + 100))
        self.put_all(["pods/p199x/key", "pods/z/key"])
        for link, name in (({"folder": "pods/p199x/"}, "p199x/ 1"), ({"key": "pods/p300"}, "p300"),
                           ({"key": "pods/z/key"}, "key"), ({"key": "pods/p000"}, "p000")):
            self.open("keys", **link)
            self.sees_selected(name)
        self.tab.fill("[type=search]", "z/")
        self.sees_rows("pods/z/key")
        self.open("keys", key="pods/p399")
        self.sees_selected("p399")

    def test_objects_of_kubernetes_show_their_kind(self):
        self.put("/registry/pods/shop/web-1", kubernetes_pod(b"shop", b"web-1"))
        self.put("custom", '{"apiVersion":"x.io/v1","kind":"Gadget","metadata":{"name":"g"}}')
        self.put("cut", kubernetes_pod(b"shop", b"web-1")[:-9])
        self.open("keys", key="/registry/pods/shop/web-1")
        self.tab.sees_exactly(".labels", ["Pod v1 shop/web-1"])
        self.tab.sees("pre", "metadata: labels: app: web name: web-1")
        self.tab.click("custom", ".name")
        self.tab.sees_exactly(".labels", ["Gadget x.io/v1 g"])
        self.tab.click("cut", ".name")
        self.tab.sees_exactly(".labels", ["Binary"])
        self.tab.sees(".value .notice", "This value cannot be decoded")

    def test_changes_of_objects_show_as_yaml_even_if_no_url_can_name_the_key(self):
        for app, manager in ((b"web", b"helm"), (b"shop", b"kubectl"), (b"shop", b"flux")):
            self.put("..", kubernetes_pod(b"shop", b"web-1", app, manager))
        self.open("keys", key="..", tab="history")
        self.tab.sees_exactly("li:nth-child(1) :is(del, ins)",
                              ["- manager: kubectl", "- manager: flux"])
        self.tab.sees_exactly("li:nth-child(2) :is(del, ins)", ["app: web", "app: shop"])
        self.tab.sees("li:nth-child(3)", "kind: Pod")
        self.tab.run("document.querySelector('li:nth-child(3) .change button').click()")
        self.tab.sees_exactly("dialog :is(del, ins)", ["app: shop", "app: web"])

    def test_the_history_shows_differences_until_a_compaction(self):
        created = self.put("conf", '{"a":1,"b":2}')
        changed = self.put("conf", '{"a":1,"b":3}')
        self.ask("kv/deleterange", key=b64("conf"))
        self.open("keys", key="conf", tab="history")
        self.tab.sees_exactly(".change .badge", ["Deleted", "Changed", "Created"])
        self.tab.sees_exactly("li:nth-child(2) :is(del, ins)", ['"b": 2', '"b": 3'])
        self.tab.sees("li:nth-child(3)", f"Revision {created}")
        for number in range(9):
            self.put("conf", str(number))
        self.tab.click("Show older changes")
        self.tab.sees("li:nth-child(12)", f"Revision {created}")
        self.ask("kv/compaction", revision=changed + 4, physical=True)
        self.put("conf", "last")
        self.tab.sees(".details", f"The history before revision {changed + 4} is compacted")

    def test_hostile_keys_and_values_stay_text(self):
        shown = {  # in the order of the keys
            b"\0\x1b[2J\n": r"\x00\x1b[2J\x0a",
            b"#?&key=%41+": "#?&key=%41+",
            MARKUP.encode(): MARKUP,
            rb"\xff": r"\x5cxff",
            b"__proto__": "__proto__",
            b"blank ": r"blank\x20",
            "gnp\u202e.exe é".encode(): r"gnp\xe2\x80\xae.exe é",
            b"javascript:alert(1)": "javascript:alert(1)",
            b"\xff": r"\xff",
        }
        for number, key in enumerate(shown):
            self.put(key, f"{MARKUP} {number}")
        self.open("keys")
        self.sees_rows(*shown.values())
        self.tab.sees(".space", MARKUP)
        for number, name in enumerate(shown.values()):
            self.tab.click(name, ".name")
            self.tab.sees_exactly("pre", [f"{MARKUP} {number}"])
            self.tab.sees_exactly(".heading h2", [name])
        self.tab.click("History")
        self.tab.sees("ins", MARKUP)
        self.tab.fill("[type=search]", r"\xff")
        self.sees_rows(r"\xff")
        self.assertEqual(self.tab.each("main img, main script", "(e) => e.outerHTML"), [])
        self.assertEqual(self.tab.faults, [])
        refused = self.tab.run("try { document.body.innerHTML = '<b>' } catch (e) { e.name }")
        self.assertEqual(refused, "TypeError")
        self.tab.wait("the breach is reported", lambda: self.tab.run("1") and self.tab.faults)
        self.tab.faults.clear()

    def test_huge_and_deep_keys_and_values_fit_the_page(self):
        deep = "d/" * 3000 + "k" * 5000
        self.put(deep, "[" * 20000 + "]" * 20000)
        self.put("large", bytes(range(256)) * 4000)
        self.open("keys", key=deep)
        self.tab.sees("pre", "[ [ [")
        self.open("keys", key="large")
        self.tab.sees(".value", "Show more (992 kB left)")
        self.assertLess(self.tab.run("document.querySelectorAll('*').length"), 2000)
        self.put("large", b"\xff" + (bytes(range(256)) * 4000)[1:])
        self.tab.click("History")
        self.tab.sees("li:nth-child(2)", "Created")
        self.tab.click("Show the difference")
        self.tab.sees("ins", "00000000 ff 01 02")

    def test_no_short_string_of_awkward_bytes_is_corrupt_on_its_way_through_the_page(self):
        self.open("keys")
        self.tab.sees(".browser", "No keys yet")
        corrupted = self.tab.run(r"""(async () => {
          const {parseKey, printKey} = await import('./data/escapes.js');
          const {hexDraft, textDraft, valueOf} = await import('./data/editable.js');
          const {keyLink, parseRoute} = await import('./data/route.js');
          const parts = ['', '\r', '\n', '\0', ' ', '\\', 'x', '41', '%',
            '\xc3', '\xa9', '\xef\xbb\xbf'];
          const longer = (strings) => strings.flatMap((each) => parts.map((part) => each + part));
          const [input, textarea] = ['input', 'textarea'].map((tag) => document.createElement(tag));
          const through = (field, value) => Object.assign(field, {value}).value;
          return longer(longer(longer(parts.slice(1)))).filter((bytes) => {
            const drafts = [textDraft(bytes), hexDraft(bytes)].filter(Boolean);
            return [parseKey(through(input, printKey(bytes))),
              parseRoute(new URL(keyLink(bytes), location).hash).key,
              ...drafts.map(({form, text}) => valueOf({form, text: through(textarea, text)})),
            ].some((back) => back !== bytes);
          });
        })()""")
        self.assertEqual(corrupted, [])

    def test_a_narrow_screen_needs_no_sideways_scrolling(self):
        key = "a-folder-with-a-long-name/" * 3 + "key"
        self.put(key, '{"text":"' + "x" * 300 + '"}')
        self.tab.resize(360, 700)
        for view, parameters, part in (("cluster", {}, ".space td"), ("keys", {}, ".space td"),
                                       ("keys", {"key": key}, "pre"),
                                       ("keys", {"key": key, "tab": "history"}, "ins")):
            self.open(view, **parameters)
            self.tab.sees(part)
            self.sees_only_text_without_overflow()

    def test_the_theme_follows_the_system_or_the_button(self):
        def is_dark():
            colour = self.tab.run("getComputedStyle(document.body).backgroundColor")
            return int(colour[len("rgb("):].split(",")[0]) < 128

        self.open("keys")
        self.tab.sees(".browser", "No keys yet")
        self.assertFalse(is_dark())
        self.tab.prefer("dark")
        self.assertTrue(is_dark())
        self.tab.click("Switch to the light theme")
        self.assertFalse(is_dark())
        self.tab.click("Switch to the dark theme")
        self.assertTrue(is_dark())


if __name__ == "__main__":
    main()
