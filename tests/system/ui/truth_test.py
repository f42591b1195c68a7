"""The console hides no change and no failure, and leads to the change that the user looks for."""

import json
import pathlib
import shutil
import subprocess

from console_case import ConsoleCase, main, prefix_range
from support.certificates import issue
from support.clients.access_client import token
from support.cluster import leader_of
from support.ctl import endpoints, run_ctl
from support.encoding import b64
from support.ports import free_port
from support.waiting import Wrong, paused, wait_for_listener

SPACE_NAMES = ".space td:first-child"
WORDS = [f"word{number}" for number in range(2500)]
# Apart from TLS, these are nginx's defaults. So it buffers responses.
NGINX = """
daemon off; master_process off; user root; pid nginx.pid; events {}
http {
  access_log off;
  client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .;
  scgi_temp_path .;
  server {
    listen 127.0.0.1:%d ssl;
    ssl_certificate proxy.crt; ssl_certificate_key proxy.key;
    location / { proxy_pass %s; proxy_set_header Host $http_host; }
  }
}
"""


def changed_in_three_places():
    words = WORDS.copy()
    words[5:45] = [f"changed{number}" for number in range(40)]
    words[1200], words[2490] = "MIDDLE", "END"
    return " ".join(words)


class Differences(ConsoleCase):
    names = ("alone",)

    def history_of(self, key, *values):
        for value in values:
            self.put(key, value)
        self.open("keys", key=key, tab="history")
        self.tab.sees(".heading h2", key)
        self.tab.sees("li:first-child ins")

    def test_history_review_and_conflict_show_each_change_of_a_line(self):
        theirs = changed_in_three_places()
        marks = [" ".join(theirs.split()[5:45]), "MIDDLE", "END"]
        self.history_of("three", " ".join(WORDS), theirs)
        self.tab.sees_exactly("li:first-child ins mark", marks)
        self.assertLess(len(self.tab.texts("li:first-child ins")[0]), 1500)
        self.put("three", " ".join(WORDS))
        self.tab.sees("li:first-child ins mark", "word1200")
        self.tab.click("Edit")
        self.tab.fill("textarea", theirs.replace("END", "MINE"))
        self.tab.click("Review")
        self.tab.sees_exactly("ins mark", marks[:2] + ["MINE"])
        self.put("three", theirs)
        self.agree("Change 1 key")
        self.tab.sees_exactly(".conflict ins mark", marks)

    def test_a_new_line_above_is_not_taken_for_the_changed_one(self):
        self.history_of("pairs", " ".join(WORDS), "new " * 2000 + "\n" + changed_in_three_places())
        self.assertEqual(self.tab.texts("li:first-child ins mark")[1:], ["MIDDLE", "END"])
        self.assertIn("added bytes", self.tab.texts("li:first-child ins")[0])

    def test_too_many_changes_are_not_folded(self):
        words = [word.upper() if at % 3 == 0 else word for at, word in enumerate(WORDS)]
        self.history_of("many", " ".join(WORDS), " ".join(words))
        self.assertEqual(self.tab.texts("li:first-child ins"), [" ".join(words)])

    def test_the_changed_number_is_marked(self):
        self.history_of("number", "é port=8080 limit=5 " * 2, "é port=8080 limit=5 é port=8081 ")
        self.assertEqual(self.tab.texts("li:first-child mark"), ["8080 limit=5", "8081"])
        self.history_of("json", '{"a":10,"b":20}', '{"a":11,"b":20}')
        self.assertEqual(self.tab.texts("li:first-child mark"), ["10", "11"])

    def test_the_lines_of_a_large_table_share_one_budget(self):
        old, new = ("\n".join(",".join(f"{row}x{at}" + ending * (at % 4 == 0) for at in range(800))
                              for row in range(50)) for ending in ("a", "b"))
        self.open("keys")
        self.tab.sees(".health", "Healthy")
        marks = self.tab.run(f"""import('./data/diff.js').then(({{diff}}) =>
          diff({json.dumps(old)}, {json.dumps(new)}).map((line) => line.marks?.length))""")
        # The first lines mark each changed cell, and the others all from the first to the last.
        self.assertEqual(set(marks), {200, 1})

    def test_a_warning_in_the_editor_is_in_sight(self):
        def is_in_sight(selector):
            return self.tab.each(selector, """(element) => {
              const {x, y, width} = element.getBoundingClientRect();
              return element.contains(document.elementFromPoint(x + width / 2, y + 5));
            }""") == [True]

        def value_of(word):
            return json.dumps([f"{word} {number}" for number in range(30)], indent=0)
        self.tab.resize(1280, 600)
        self.history_of("long", value_of("old"))
        self.tab.click("Edit")
        self.tab.fill("textarea", value_of("mine") + "!")
        for theirs in ("first", "second"):
            self.tab.click("Review")
            self.tab.sees(".notice", "The new value is not JSON")
            self.assertTrue(is_in_sight(".notice"))
            revision = self.put("long", value_of(theirs))
            self.agree("Change 1 key")
            self.tab.sees(".conflict", f"has changed at revision {revision},")
            self.assertTrue(is_in_sight(".conflict .notice"))
            self.tab.each(".dialog-body", "(e) => (e.scrollTop = e.scrollHeight)")
            self.assertFalse(is_in_sight(".conflict .notice"))

    def test_a_long_value_or_key_is_cut_between_characters(self):
        key = "字" * 400
        self.put(key, "字" * 11_000)
        self.open("keys", key=key)
        self.tab.sees_exactly("pre", ["字" * 10_667])
        self.tab.sees_exactly(".heading h2", ["字" * 334 + "…"])

    def test_a_hit_of_the_search_is_a_link_and_keeps_its_blanks(self):
        self.put_all(["my hit here", "my hit "])
        self.open("keys")
        self.tab.fill("[type=search]", r"hit\x20")
        self.tab.wait("the hits are there", lambda: self.tab.texts("mark"))
        self.assertEqual(self.tab.each(".row", "(row) => [row.textContent, row.hash]"),
                         [[r"my hit\x20", "#keys?key=my%20hit%20"],
                          ["my hit here", "#keys?key=my%20hit%20here"]])

    def test_a_restore_says_that_its_revision_is_compacted(self):
        revision = self.put("gone/key", "old")
        self.ask("kv/compaction", revision=self.put("gone/key", "new"))
        self.open("keys", folder="gone/")
        self.tab.click("Restore…")
        self.tab.fill("input", str(revision))
        self.tab.press("Enter")
        self.tab.sees(".problem", "The history of that revision is compacted")

    def test_cancel_and_escape_ask_before_they_drop_an_edit(self):
        self.history_of("edited", "old")
        self.tab.click("Edit")
        self.tab.click("Cancel")
        self.sees_no_dialog()
        self.tab.click("Edit")
        self.tab.fill("textarea", "unsaved")
        self.tab.press("Escape")
        self.tab.click("Keep editing")
        self.tab.click("Cancel")
        self.tab.click("Keep editing")
        self.tab.wait("the text is kept",
                      lambda: self.tab.each("textarea", "(e) => e.value") == ["unsaved"])
        self.tab.click("Cancel")
        self.tab.click("Discard")
        self.sees_no_dialog()


class Feed(ConsoleCase):
    names = ("alone",)

    def test_the_newest_change_comes_first_after_large_ones(self):
        for number in range(100):
            self.member.put(f"large/{number}", "x" * 200_000)
        self.put("large/small")
        self.open("activity", folder="large/")
        self.tab.sees_exactly(".feed li a", [
            "large/small", *(f"large/{number}" for number in reversed(range(100)))])
        self.assertEqual(self.tab.texts(".gap"), [])

    def test_the_search_for_older_changes_ends_at_its_budget(self):
        for number in range(50):
            self.member.put(f"huge/{number}", "x" * 1_000_000)
        self.open("activity", folder="huge/")
        self.tab.sees("li:last-child.gap", "too large")
        self.assertIn(len(self.tab.texts(".feed li a")), range(40, 43))

    def test_the_newest_changes_come_after_a_flood_during_a_pause(self):
        for folder, count, size in (("few/", 45, 200_000), ("many/", 5000, 1000)):
            with self.subTest(folder):
                self.open("activity", folder=folder)
                self.tab.sees(".feed", "No recent changes")
                self.tab.click("Live")
                self.sees_watchers(0)
                keys = [f"{folder}{number}" for number in range(count)]
                for key in keys:
                    self.member.put(key, "x" * size)
                revision = self.put(f"{folder}small")
                self.tab.wait("the page knows the revision", lambda: revision == self.tab.run(
                    "import('./api/pulse.js').then(({pulse}) => pulse.overview.revision)"))
                self.tab.click("Paused")
                self.tab.sees_exactly(".feed li a", [f"{folder}small", *reversed(keys)][:200])
                self.assertEqual(self.tab.texts(".gap"), [])

    def test_the_history_of_a_deleted_key_says_whether_changes_follow(self):
        self.put("deleted/key")
        self.ask("kv/deleterange", key=b64("deleted/key"))
        self.open("activity", folder="deleted/")
        self.tab.click("deleted/key")
        self.tab.sees_exactly(".change .badge", ["Deleted", "Created"])
        self.assertEqual(self.tab.texts(".later"), [])
        self.tab.click("Live")
        self.put("deleted/key")
        self.ask("kv/deleterange", key=b64("deleted/key"))
        self.tab.click("Paused")
        self.tab.sees(".later", "are not shown")

    def test_older_changes_and_the_difference_of_one(self):
        self.put("beat/config", "first")
        revision = self.put("beat/config", "meant")
        for number in range(300):
            self.member.put("beat/heart", str(number))
        self.open("activity", folder="beat/")
        self.tab.click("Show older changes")
        self.tab.sees_exactly(".feed li code",
                              [*map(str, reversed(range(300))), "meant", "first"])
        self.tab.click("Live")
        for number in range(80):
            self.member.put("beat/config", str(number))
        self.tab.click("beat/config")
        self.tab.sees_exactly("li:first-child :is(del, ins)", ["first", "meant"])
        self.assertNotIn("Current", self.tab.texts(".change .badge"))
        self.tab.click("Restore")
        self.tab.sees("form", f"Going back to revision {revision:,}")
        self.agree("Restore 1 key")
        self.sees_no_dialog()
        self.tab.click("Show the newest")
        self.tab.sees_exactly("li:first-child :is(del, ins)", ["79", "meant"])

    def test_the_field_follows_the_back_button(self):
        self.put_all(["one/key", "two/key"])
        for folder in ("one/", "two/"):
            self.open("activity", folder=folder)
            self.tab.sees_exactly(".feed li a", [f"{folder}key"])
        self.tab.each(".feed input", "(e) => e.focus()")
        self.tab.run("history.back()")
        self.tab.sees_exactly(".feed li a", ["one/key"])
        self.assertEqual(self.tab.each(".feed input", "(e) => e.value"), ["one/"])


class Space(ConsoleCase):
    names = ("alone",)

    def test_the_rows_are_those_of_du(self):
        for keys in ([f"logs/{number}" for number in range(30)],
                     [f"logs/{number}" for number in range(30)] + list("abcde"),
                     ["/registry/pods/a/b", "/registry/secrets/a/b", "compact_rev_key"],
                     ["a/b/c/d/e/1", "a/b/c/d/f/1"]):
            self.clear()
            self.put_all(keys, "x" * 1000)
            self.ask("kv/compaction", revision=self.put(keys[0], "x" * 1000), physical=True)
            entries = json.loads(run_ctl(endpoints(self.member), "du", "-w", "json").stdout)
            self.open("cluster")
            self.tab.sees_exactly(SPACE_NAMES, [each["key"] for each in entries["entries"]])

    def test_the_keys_of_a_large_lease_are_read_again(self):
        self.ask("lease/grant", TTL=600, ID=1)
        self.addCleanup(self.ask, "lease/revoke", ID=1)
        for first in range(0, 2100, 100):
            self.ask("kv/txn", success=[{"request_put": {"key": b64(f"leased/{at}"), "lease": 1}}
                                        for at in range(first, first + 100)])
        self.open("cluster")
        self.tab.sees(".lease-keys", "+2,099")
        self.ask("kv/deleterange", **prefix_range("leased/"))
        self.tab.sees_exactly(".lease-keys", ["No keys"])


class Leases(ConsoleCase):
    names = ("alone",)

    def test_the_last_page_loses_its_lease_while_the_dialog_is_open(self):
        for lease in range(101, 112):
            self.ask("lease/grant", TTL=600, ID=lease)
        self.open("cluster")
        self.tab.click("Next")
        self.tab.sees(".leases .card-foot", "6–10 of 11")
        self.tab.click("Next")
        self.tab.click(f"Revoke the lease {111:016x}")
        self.tab.sees("h2", "Revoke the lease?")
        self.ask("lease/revoke", ID=111)
        self.agree("Revoke the lease")
        self.tab.sees(".toast", "The lease has already expired or been revoked.")
        self.tab.sees(".leases .card-foot", "6–10 of 10")


class FullStore(ConsoleCase):
    names = ("alone",)
    flags = ("--quota-backend-bytes=70000000",)

    def test_an_alarm_comes_with_new_figures(self):
        for number in range(60):  # the card rests for a minute after measuring these
            self.member.put(f"old/{number}", "x" * 1_000_000)
        self.put("other/key")
        self.tab.wait("the size is known",
                      lambda: int(self.ask("inspect/overview")["db_size_in_use"]) > 59_000_000)
        self.open("cluster")
        self.tab.sees_exactly(SPACE_NAMES, ["old/", "other/"])
        with self.assertRaisesRegex(Wrong, "space exceeded"):
            for number in range(60):
                self.put(f"new/{number}", "x" * 1_000_000)
        self.tab.sees(".findings", "NOSPACE")
        self.tab.sees(SPACE_NAMES, "new/")


class Refusals(ConsoleCase):
    names = ("alone",)

    def test_the_leases_show_once_the_foreign_key_has_gone(self):
        for lease, key in enumerate(("app/mine", "foreign"), 1):
            self.put(key, lease=self.ask("lease/grant", TTL=600, ID=lease)["ID"])
        self.ask("auth/role/add", name="app")
        self.ask("auth/role/grant", name="app", perm={"permType": "READ", **prefix_range("app/")})
        for user, role in (("root", "root"), ("ann", "app")):
            self.ask("auth/user/add", name=user, password=f"{user}'s")
            self.ask("auth/user/grant", user=user, role=role)
        self.ask("auth/enable")
        type(self).token = token(self.member, "root", "root's")
        self.open("cluster")
        self.log_in("ann")
        self.tab.sees(".leases", "No permission")
        self.ask("lease/revoke", ID=2)
        self.tab.sees_exactly(".lease-keys", ["app/mine"])


class Outages(ConsoleCase):
    def setUp(self):
        super().setUp()
        type(self).member = leader_of(self.members)
        self.others = [each for each in self.members if each is not self.member]

    def test_frozen_members_are_not_shown_as_up(self):
        self.open("cluster")
        self.tab.sees(".health", "Healthy")
        self.tab.run("""new MutationObserver(() => (window.seen ??= []).push({
          text: document.body.innerText, green: document.querySelectorAll('.member.good').length,
        })).observe(document.body, {subtree: true, childList: true, characterData: true})""")
        with paused(self.others[0].process):
            self.tab.sees(".findings", f"{self.others[0].name} is unreachable")
            lags = dict(zip(self.members, self.tab.texts(".members td:nth-child(5)")))
            self.assertNotEqual(lags[self.others[0]], "0")
        self.tab.sees(".health", "Healthy")
        with paused(*(each.process for each in self.others)):
            self.tab.sees(".findings", "2 of 3 members are unreachable")
            seen = self.tab.run("window.seen")
        self.assertEqual([each for each in seen if "peer URL has changed" in each["text"]], [])
        leaderless = [each for each in seen if "No leader" in each["text"].split("Data")[0]]
        self.assertEqual({each["green"] for each in leaderless}, {0})
        self.assertIn("1 of 3 up", leaderless[-1]["text"])

    def test_the_cards_recover_with_the_quorum(self):
        self.put_all(["app/key", "logs/key"])
        with paused(*(each.process for each in self.others)):
            self.open("cluster")
            self.tab.sees(".health", "No leader")
            self.tab.reload()
            self.tab.sees(".space", "This could not be read")
            self.tab.sees(".leases", "This could not be read")
        self.tab.sees(SPACE_NAMES, "app/")
        self.tab.sees(".leases", "No leases")


class BehindProxy(ConsoleCase):
    browser_flags = ("--ignore-certificate-errors",)

    def test_the_views_follow_the_store_through_a_change_of_leader(self):
        if shutil.which("nginx") is None:
            self.skipTest("nginx is not installed")
        leader, port = self.member, free_port()
        others = [each for each in self.members if each is not leader]
        type(self).member = others[0]
        issue(self.directory, "proxy", hosts="DNS:db.test")
        pathlib.Path(self.directory, "nginx.conf").write_text(NGINX % (port, self.member.url))
        nginx = self.enterContext(subprocess.Popen(
            ["nginx", "-p", self.directory, "-c", "nginx.conf", "-e", "stderr"]))
        self.addCleanup(nginx.kill)
        wait_for_listener(port)
        self.put("app/port", "port = 8080")
        self.proxy_urls = (f"https://db.test:{port}",)
        self.tab.open(f"https://db.test:{port}/ui/#activity")
        self.tab.sees_exactly(".feed li code", ["port = 8080"])
        leader.kill()
        leader_of(others)
        self.put("app/port", "port = 8081")
        self.tab.sees_exactly(".feed li code", ["port = 8081", "port = 8080"])
        self.tab.click("app/port")
        self.tab.sees_exactly("li:first-child mark", ["8080", "8081"])
        self.tab.click("Edit")
        self.tab.fill("textarea", "port = 8082")
        self.tab.click("Review")
        self.agree("Change 1 key")
        self.tab.click("Show the newest")
        self.tab.sees_exactly("li:first-child mark", ["8081", "8082"])
        self.tab.click("Cluster")
        self.tab.sees(".figures", "2 of 3 up")
        self.tab.sees_exactly(SPACE_NAMES, ["app/"])


if __name__ == "__main__":
    main()
