"""The console keeps the user's work, shows what a change replaces, and acts on what was meant."""

from console_case import ConsoleCase, main
from support.waiting import wait_for


class OwnWork(ConsoleCase):
    names = ("alone",)

    def setUp(self):
        super().setUp()
        self.clear()

    def edit(self, key, value):
        self.open("keys", key=key)
        self.tab.click("Edit")
        self.tab.fill("textarea", value)

    def count(self, selector):
        return self.tab.run(f"document.querySelectorAll('{selector}').length")

    def test_a_value_is_restored_although_its_revision_is_compacted(self):
        revision = self.put("key", "former")
        self.ask("kv/compaction", revision=self.put("other"), physical=True)
        self.put("key", "mistake")
        self.open("keys", key="key", tab="history")
        self.tab.click("Restore")
        self.tab.sees("form", f"Going back to revision {revision:,}")
        self.agree("Restore 1 key")
        self.sees_no_dialog()
        self.assertEqual(self.value("key"), b"former")

    def test_the_browser_asks_before_it_drops_an_edit(self):
        self.put("key", "old")
        self.edit("key", "unsaved")
        self.tab.run("void setTimeout(() => location.reload())")
        # The page runs no script while the browser asks.
        wait_for("the question",
                 lambda: self.browser.send("Browser.getVersion") and self.tab.faults)
        self.assertEqual(self.tab.faults.pop()["type"], "beforeunload")
        self.tab.send("Page.handleJavaScriptDialog", accept=False)
        self.tab.click("Review")
        self.agree("Change 1 key")
        self.sees_no_dialog()
        self.tab.reload()
        self.tab.sees("pre", "unsaved")

    def test_a_value_beyond_the_limit_stays_in_the_editor(self):
        self.open("keys")
        self.tab.click("New key")
        self.tab.type("large")
        self.tab.run("void (document.querySelector('textarea').value = 'x '.repeat(800_000))")
        self.tab.click("Review")
        self.agree("Create 1 key")
        self.tab.sees(".problem", "--max-request-bytes")
        self.tab.dismiss()
        self.assertEqual(self.tab.each("textarea", "(e) => e.value.length"), [1_600_000])

    def test_a_difference_shows_each_change_of_a_long_line(self):
        for words in (("one", "two", "six"), ("ONE", "TWO", "SIX")):
            self.put("line", ("é" * 3000).join(["", *words, ""]))
        self.open("keys", key="line", tab="history")
        self.tab.sees("ins", "ONE")
        for text, words in zip(self.tab.texts("li:first-child :is(del, ins)"),
                               ("one.*two.*six", "ONE.*TWO.*SIX"), strict=True):
            self.assertRegex(text, words)
            self.assertNotIn("\\x", text)
            self.assertLess(len(text), 1000)
        self.tab.click("… 5,900 bytes …", "ins button")
        self.tab.sees("ins", "é" * 3000 + "TWO" + "é" * 3000)

    def test_a_difference_shows_only_the_changed_lines_of_a_long_value(self):
        lines = [f"line {number}" for number in range(1, 2501)]
        self.put("lines", "\n".join(lines))
        lines[1], lines[2490] = "early", "late"
        self.put("lines", "\n".join(lines))
        self.open("keys", key="lines", tab="history")
        self.tab.sees_exactly("li:first-child :is(del, ins)",
                              ["line 2", "early", "line 2491", "late"])

    def test_the_edits_are_the_fewest_that_lead_from_one_text_to_the_other(self):
        self.open("keys")
        self.tab.sees(".browser", "No keys yet")
        wrong = self.tab.run("""(async () => {
          const {shortestEdits} = await import('./data/edits.js');
          const longer = (texts) => ['', ...texts.flatMap((t) => [...'abc'].map((c) => t + c))];
          const texts = longer(longer(longer(longer(['']))));
          const fewest = (a, b) => (!a || !b ? a.length + b.length :
            a[0] === b[0] ? fewest(a.slice(1), b.slice(1)) :
              1 + Math.min(fewest(a.slice(1), b), fewest(a, b.slice(1))));
          return texts.flatMap((a) => texts.map((b) => [a, b])).filter(([a, b]) => {
            const edits = shortestEdits(a, b, 8);
            const made = [...a];
            for (const {kind, right} of edits) {
              made.splice(right, ...kind === 'added' ? [0, b[right]] : [1]);
            }
            return made.join('') !== b || edits.length !== fewest(a, b);
          });
        })()""")
        self.assertEqual(wrong[:10], [])

    def test_a_conflict_shows_all_of_the_change_that_would_be_replaced(self):
        self.put("key", "old")
        self.edit("key", "mine")
        self.put("key", "\n".join(f"theirs {number}" for number in range(60)))
        self.tab.click("Review")
        self.agree("Change 1 key")
        self.tab.click("21 more lines", ".conflict button")
        self.tab.sees(".conflict ins", "theirs 59")

    def press_while(self, selector, change, has_arrived):
        place = self.tab.place_of(selector)
        self.tab.mouse(place, "mousePressed")
        self.tab.requests.clear()
        change()
        # A view draws a change before it asks for the next one.
        self.tab.wait("the page has the change", lambda: self.tab.run("1") and has_arrived())
        self.tab.mouse(place, "mouseReleased")

    def requests_for(self, path):
        return sum(url.endswith(path) for url, _ in self.tab.requests)

    def test_a_press_in_the_feed_acts_on_its_row(self):
        self.put("feed/meant")
        self.open("activity", folder="feed/")
        self.press_while(".feed li a", lambda: None, lambda: self.put("feed/neighbour") and
                         self.requests_for("inspect/times") >= 2)
        self.tab.sees_exactly(".heading h2", ["feed/meant"])

    def test_the_focus_stays_with_its_row(self):
        self.put("focus/meant")
        self.open("activity", folder="focus/")
        self.tab.wait("a row", lambda: self.tab.each(".feed li a", "(e) => e.focus()"))
        self.put("focus/neighbour")
        self.tab.sees(".feed li:first-child", "focus/neighbour")
        self.tab.press("Enter")
        self.tab.sees_exactly(".heading h2", ["focus/meant"])

    def test_a_press_in_the_tree_acts_on_its_row(self):
        self.put("meant")
        self.open("keys")
        self.press_while(".row", lambda: None, lambda: self.put("a neighbour") and
                         self.requests_for("inspect/list") >= 3)
        self.tab.sees_exactly(".heading h2", ["meant"])

    def grant(self, lease):
        self.ask("lease/grant", TTL=600, ID=lease)
        self.addCleanup(self.ask, "lease/revoke", ID=lease)

    def test_a_press_in_the_leases_acts_on_its_row(self):
        self.grant(2)
        self.tab.resize(1280, 1400)
        self.open("cluster")
        self.tab.sees(".space .card-foot, .space .state:not(.loading)")
        self.press_while(".leases li button", lambda: self.grant(1),
                         lambda: self.requests_for("lease/timetolive") >= 4)
        self.tab.sees(".subject", "Lease 0000000000000002")

    def test_a_double_click_opens_one_dialog(self):
        self.grant(3)
        self.put("app/key", "first", lease=3)
        self.put("app/key", "second", lease=3)
        for route, selector, path in (({"folder": "app/"}, ".deletes", "kv/range"),
                                      ({"key": "app/key"}, ".facts button", "lease/timetolive"),
                                      ({"key": "app/key", "tab": "history"}, ".change button",
                                       "kv/range")):
            self.open("keys", **route)
            self.tab.sees(".facts", "left" if "key" in route else "Keys")
            place = self.tab.place_of(selector)
            with self.tab.holding_responses(path):
                for count in (1, 2):
                    self.tab.mouse(place, count=count)
            self.tab.sees(".dialog-foot")
            self.tab.click("Cancel")
            beats = self.requests_for("inspect/overview")
            self.tab.wait("a second dialog has had its time", lambda: self.tab.run("1") and
                          self.requests_for("inspect/overview") > beats + 1)
            self.assertEqual(self.count("dialog"), 0, selector)

    def test_the_second_click_of_a_double_click_confirms_nothing(self):
        self.put("key", "old")
        self.edit("key", "new")
        self.tab.click("Review")
        self.tab.sees("h2", "Change 1 key?")
        for button in (".primary", ".dialog-foot button"):
            self.tab.mouse(self.tab.place_of(button), count=2)
        self.assertEqual(self.count("dialog[open]"), 2)
        self.assertEqual(self.requests_for("kv/txn"), 0)

    def test_a_folder_in_an_address_ends_with_a_slash(self):
        self.put_all(["shop", "shop/a", "shopping/x"])
        self.open("keys", folder="shop")
        self.tab.click("Delete")
        self.agree("Delete 1 key")
        self.sees_no_dialog()
        self.assertEqual(list(self.values("shop")), ["shop", "shopping/x"])


if __name__ == "__main__":
    main()
