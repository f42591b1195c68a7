"""What the console shows follows the store, the members and the user's rights, or says that it is
old."""

import shutil

from console_case import ConsoleCase, main, prefix_range
from support.clients.access_client import token
from support.encoding import b64
from support.waiting import paused

SPACE_NAMES = ".space td:first-child"


class Store(ConsoleCase):
    names = ("alone",)

    def test_the_space_follows_writes_and_a_compaction(self):
        self.clear()
        self.ask("kv/compaction", revision=self.put("config/a", "x" * 100_000), physical=True)
        self.open("cluster")
        self.tab.sees(SPACE_NAMES, "config/")
        with self.tab.holding_responses("inspect/usage"):
            revisions = [self.put("logs/a", "x" * 200_000) for _ in range(2)]
            self.tab.sees(".space .age", "may be old")
        self.tab.sees(".space tbody tr:first-child", "logs/ 1 200 kB 200 kB")
        self.ask("kv/compaction", revision=revisions[-1], physical=True)
        self.tab.sees(".space tbody tr:first-child", "logs/ 1 200 kB 0 B")
        self.tab.sees_exactly(".space .age", [])

    def test_a_long_list_of_leases_drops_those_that_have_ended(self):
        for lease in range(1001, 3101):
            self.member.ask("lease/grant", {"TTL": 600, "ID": lease})
        self.put("alive", lease=self.ask("lease/grant", TTL=600, ID=9000)["ID"])
        self.open("cluster")
        self.tab.sees(".leases", "1–5 of 2,101")
        for lease in range(1001, 1006):
            self.ask("lease/revoke", ID=lease)
        self.tab.sees(".leases", "1–5 of 2,096")
        for lease in range(1006, 3101):
            self.member.ask("lease/revoke", {"ID": lease})
        self.tab.sees_exactly(".leases .lease-keys, .leases .card-foot", ["alive"])
        self.ask("lease/revoke", ID=9000)

    def test_a_failed_reading_does_not_hide_the_keys_of_a_lease(self):
        self.put("leased", lease=self.ask("lease/grant", TTL=600, ID=1)["ID"])
        self.addCleanup(self.ask, "lease/revoke", ID=1)
        with self.tab.losing_response("lease/timetolive"):
            self.open("cluster")
        self.tab.sees_exactly(".lease-keys", ["leased"])

    def test_the_history_offers_a_retry_and_follows_a_compaction(self):
        revisions = [self.put("long", str(number)) for number in range(15)]
        self.ask("kv/compaction", revision=revisions[1], physical=True)
        self.open("keys", key="long", tab="history")
        self.tab.click("Live")
        self.tab.sees("button", "Show older changes")
        with self.tab.losing_response("inspect/history"):
            self.tab.click("Show older changes")
        self.tab.sees(".history-list", "This could not be read")
        self.assertNotIn("compacted", self.tab.texts(".history-list")[0])
        self.tab.click("Try again")
        self.tab.sees("li:nth-child(14)", "Oldest value")
        self.tab.click("Paused")
        self.sees_watchers(1)
        self.ask("kv/compaction", revision=revisions[-2], physical=True)
        self.tab.sees_exactly(".change .badge", ["Changed", "Current", "Oldest value"])

    def test_a_pasted_name_is_found_despite_blanks_around_it(self):
        self.put_all(["pasted/name", "pasted/name "])
        self.open("keys")
        self.tab.fill("[type=search]", " pasted/name ")
        self.sees_rows("pasted/name", r"pasted/name\x20")
        self.tab.fill("[type=search]", r"name\x20")
        self.sees_rows(r"pasted/name\x20")
        self.tab.click("Activity")
        self.tab.sees(".feed li")
        self.put("unrelated")
        self.tab.sees(".feed li", "unrelated")
        self.tab.fill(".feed input", "pasted/ ")
        self.tab.sees_exactly(".feed li a", [r"pasted/name\x20", "pasted/name"])
        for name in ("pasted", "other"):
            self.ask("auth/role/add", name=name)
        self.tab.click("Access")
        self.tab.sees(".roles li")
        self.tab.fill(".roles input", "pasted ")
        self.tab.sees_exactly(".roles strong", ["pasted"])


class Past(ConsoleCase):
    names = ("alone",)

    def put_many(self, key, values):
        for value in values:
            self.member.put(key, str(value))

    def test_the_feed_finds_changes_far_back(self):
        self.put_many("jobs/a", range(46))
        self.put_many("elsewhere", range(300))
        self.ask("kv/deleterange", key=b64("jobs/a"))
        self.put_many("elsewhere", range(1000))
        self.open("activity", folder="jobs/")
        self.tab.sees_exactly(".feed li code", ["", *map(str, reversed(range(46)))])
        self.open("activity", folder="elsewhere")
        self.tab.sees_exactly(".feed li code", [*map(str, reversed(range(800, 1000)))])

    def test_the_feed_finds_the_newest_of_many_large_changes_or_says_where_it_stops(self):
        self.put_many("large/a", (f"{number} ".ljust(10_000) for number in range(700)))
        self.put_many("huge/a", (f"{number} ".ljust(1_000_000) for number in range(40)))
        self.put_many("elsewhere", range(300))
        self.open("activity", folder="large/")
        self.tab.sees_exactly(".feed li code", [f"{n} …" for n in reversed(range(500, 700))])
        self.open("activity", folder="huge/")
        self.tab.sees("li:last-child.gap", "too large for the console")
        shown = self.tab.texts(".feed li code")
        self.assertEqual(shown, [f"{39 - age} …" for age in range(max(1, len(shown)))])


class OlderStore(ConsoleCase):
    names = ("alone",)

    def go_back(self, key, lost):
        """Writes the values, and returns a function that brings back the store without them."""
        self.put(key, "kept")
        self.member.stop()
        copy = shutil.copytree(self.member.directory, f"{self.member.directory}.{self.id()}")
        self.member.start()
        for value in lost:
            self.put(key, value)

        def restore():
            self.member.stop()
            shutil.rmtree(self.member.directory)
            shutil.move(copy, self.member.directory)
            self.member.start()
        return restore

    def test_the_feed_shows_the_present_history(self):
        restore = self.go_back("feed", ["lost"] * 3)
        self.open("activity", folder="feed")
        self.tab.sees_exactly(".feed li code", ["lost"] * 3 + ["kept"])
        restore()
        self.put("feed", "new")
        self.tab.sees_exactly(".feed li code", ["new", "kept"])
        self.tab.sees(".feed .notice", "The store went back")

    def test_a_key_shows_its_new_value_although_it_has_the_same_revision(self):
        restore = self.go_back("key", ["lost"])
        self.open("keys", key="key", tab="history")
        self.tab.sees("ins", "lost")
        self.tab.click("Live")
        # The page tells two starts apart by the second.
        self.tab.wait("two seconds of uptime",
                      lambda: int(self.ask("inspect/overview").get("uptime_seconds", 0)) >= 2)
        restore()
        self.put("key", "new")
        self.tab.click("Paused")
        self.tab.sees_exactly("ins", ["new", "kept"])
        self.tab.click("Value")
        self.tab.sees("pre", "new")


class Members(ConsoleCase):
    def test_without_its_member_the_page_knows_no_state(self):
        self.open("keys")
        self.tab.sees(".live", "Live")
        self.sees_watchers(1)
        with paused(self.member.process):
            self.tab.sees("#notice", "does not respond")
            self.tab.sees(".live", "Reconnecting")
        self.tab.click("Cluster")
        self.tab.sees(".figures", "3 of 3 up")
        self.member.kill()
        self.tab.sees_exactly(".members td:nth-child(2)", ["Unknown"] * 3)
        self.assertEqual(self.tab.texts(".members .good"), [])
        self.tab.sees(".figure", "Leader Unknown state of the members unknown")
        self.member.start()
        self.tab.sees(".figures", "3 of 3 up")


class Rights(ConsoleCase):
    names = ("alone",)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.put_all(["app/key", "docs/key"], "value")
        for role in ("app", "docs"):
            cls.ask("auth/role/add", name=role)
            cls.ask("auth/role/grant", name=role,
                    perm={"permType": "READWRITE", **prefix_range(f"{role}/")})
        cls.ask("auth/user/add", name="root", password="root's")
        cls.ask("auth/user/grant", user="root", role="root")
        cls.ask("auth/enable")
        cls.token = token(cls.member, "root", "root's")

    def open_as(self, user, view, **parameters):
        self.ask("auth/user/add", name=user, password=f"{user}'s")
        for role in ("app", "docs"):
            self.ask("auth/user/grant", user=user, role=role)
        self.open(view, **parameters)
        self.log_in(user)

    def beats(self):
        self.tab.run("0")  # receives the last events
        return sum(url.endswith("inspect/overview") for url, _ in self.tab.requests)

    def test_an_open_key_closes_long_before_its_watch_ends(self):
        self.open_as("ann", "keys", key="app/key")
        self.tab.sees("pre", "value")
        self.sees_watchers(2)
        self.ask("auth/user/revoke", name="ann", role="app")
        before = self.beats()
        self.tab.sees(".details", "No permission")
        self.assertLess(self.beats() - before, 15)  # the member pauses the watch for 30 beats
        self.assertEqual(self.tab.texts(".heading button"), [])
        self.open("keys", folder="app/")
        self.tab.sees_exactly(".heading h2", ["app/"])
        self.tab.sees(".details", "No permission")
        self.ask("auth/user/grant", user="ann", role="app")
        self.tab.sees(".facts", "Keys 1")

    def test_the_space_drops_the_names_of_a_lost_role(self):
        self.open_as("bob", "cluster")
        self.tab.sees_exactly(SPACE_NAMES, ["docs/", "app/"])
        self.ask("auth/user/revoke", name="bob", role="app")
        self.tab.sees_exactly(SPACE_NAMES, ["docs/"])

    def test_the_feed_follows_the_roles(self):
        self.open_as("cleo", "activity")
        self.tab.sees(".feed li", "app/key")
        self.ask("auth/user/revoke", name="cleo", role="app")
        self.tab.sees_exactly(".feed li a", ["docs/key"])
        self.ask("auth/user/grant", user="cleo", role="app")
        self.tab.sees(".feed li", "app/key")
        self.assertEqual(self.tab.texts(".feed .notice"), [])

    def test_a_deleted_user_learns_that_this_may_be_the_cause(self):
        self.open_as("dan", "cluster")
        self.tab.sees(".health", "Healthy")
        self.ask("auth/user/delete", name="dan")
        self.tab.sees("form", "your user was changed or deleted")

    def test_a_user_without_a_password_is_refused_one(self):
        self.ask("auth/user/add", name="cert", options={"no_password": True})
        self.open("access")
        self.log_in("root")
        self.tab.click("Change the password of cert")
        for field in ("password", "again"):
            self.tab.fill(f"[name={field}]", "secret")
        self.tab.press("Enter")
        self.tab.sees(".problem", "created without a password, and cannot get one")


if __name__ == "__main__":
    main()
