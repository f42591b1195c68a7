"""The console shows changes as they happen, their times, and the busiest prefixes and clients."""

import json
import threading

from console_case import MARKUP, ConsoleCase, main
from support.cases.member_case import stop
from support.encoding import b64


class Activity(ConsoleCase):
    names = ("alone",)

    def sees_changes(self, *changes):
        """The kind, the key and the value of each, the newest first."""
        self.tab.sees_exactly(".feed li > :is(.badge, a, code)",
                              [part for change in changes for part in change])

    def test_the_feed_misses_nothing_over_a_pause_and_a_restart(self):
        self.put("app/before", "é" * 59 + "xé")
        changes = [("Created", "app/before", "é" * 59 + "x…")]
        self.open("activity")
        self.tab.fill(".feed input", "app/")
        self.sees_changes(*changes)
        self.put("beside")
        self.put(f"app/{MARKUP}", f"{MARKUP}\n\u202e")
        self.put("app/before", b"\0\1")
        changes[:0] = [("Changed", "app/before", "2 B"),
                       ("Created", f"app/{MARKUP}", MARKUP + r" \xe2\x80\xae")]
        self.sees_changes(*changes)

        self.tab.click("Live")
        self.sees_watchers(0)
        self.ask("kv/deleterange", key=b64("app/before"))
        self.tab.click("Paused")
        changes[:0] = [("Deleted", "app/before", "")]
        self.sees_changes(*changes)
        self.member.kill()
        self.tab.sees(".live", "Reconnecting")
        self.member.start()
        self.put_all(["app/one", "app/two"])
        changes[:0] = [("Created", "app/two", "empty"), ("Created", "app/one", "empty")]
        self.sees_changes(*changes)
        self.tab.sees_exactly(".feed .gap", [])
        self.sees_only_text_without_overflow()
        self.tab.click("app/before")
        self.tab.sees("li:first-child .change", "Deleted")

    def test_the_feed_marks_a_gap_and_fills_that_of_a_flood(self):
        self.open("activity", folder="gaps/")
        self.tab.sees(".feed", "No recent changes")
        self.tab.click("Live")
        self.sees_watchers(0)
        self.put("gaps/key", "compacted")
        self.ask("kv/compaction", revision=self.put("gaps/key", "kept"), physical=True)
        self.tab.click("Paused")
        self.sees_changes(("Changed", "gaps/key", "kept"))
        self.tab.sees("li:last-child.gap", "has been compacted")

        self.tab.click("Live")
        self.sees_watchers(0)
        flood = [self.put("gaps/flood", "x" * 1_000_000) for _ in range(12)]
        self.tab.wait("the page knows the newest revision", lambda: flood[-1] == self.tab.run(
            "import('./api/pulse.js').then(({pulse}) => pulse.overview.revision)"))
        self.tab.run("""new MutationObserver(() => {
          window.gap ??= document.querySelector('li:first-child.gap')?.innerText;
        }).observe(document.body, {subtree: true, childList: true})""")
        self.tab.click("Paused")
        self.assertIn("were skipped", self.tab.wait("a gap", lambda: self.tab.run("window.gap")))
        self.put("gaps/later")
        self.tab.sees_exactly(".feed li a", ["gaps/later", *["gaps/flood"] * 12, "gaps/key"])
        self.tab.sees_exactly(".gap", [
            "Changes may be missing here: that history has been compacted."])
        self.sees_watchers(1)
        # The live watch has not replayed the flood again. Only a search asks for the progress.
        starts = [json.loads(body)["create_request"]["start_revision"]
                  for url, body in self.tab.requests
                  if url.endswith("/watch") and "progress_request" not in body]
        self.assertEqual([start for start in starts if start in flood], flood[:1])

    def test_a_gap_that_cannot_be_filled_names_its_cause(self):
        self.open("activity", folder="large/")
        self.tab.sees(".feed", "No recent changes")
        self.tab.click("Live")
        self.sees_watchers(0)
        flood = [self.put("large/key", "x" * 1_000_000) for _ in range(55)]
        self.addCleanup(self.ask, "kv/compaction", revision=flood[-1], physical=True)
        self.tab.wait("the page knows the newest revision", lambda: flood[-1] == self.tab.run(
            "import('./api/pulse.js').then(({pulse}) => pulse.overview.revision)"))
        self.tab.click("Paused")
        self.tab.sees_exactly(".gap", [
            "Changes are missing here: they are too large for the console. Use “quoratectl log”."])

    def test_times_are_local_or_unknown_and_a_folder_goes_back_to_one(self):
        unknown, first, second = (self.put("when/key", value) for value in ("0", "1", "2"))
        stop(self.member)
        noon = 1_700_049_600  # 2023-11-15T12:00:00Z
        self.member.edit(f"""DELETE FROM revision_times; INSERT INTO revision_times
            VALUES ({first}, {first}, {noon}), ({second}, {second}, {noon + 86_409})""")
        self.member.start()
        self.tab.send("Emulation.setTimezoneOverride", timezoneId="Asia/Kolkata")
        times = ["2023-11-16 17:30:09 +0530", "2023-11-15 17:30:00 +0530", "time unknown"]
        self.open("activity", folder="when/")
        self.tab.sees_exactly(".feed .time", times)
        self.tab.sees_exactly(".heads > *", ["Time", "Revision", "Change", "User", "Key", "Value"])
        self.open("keys", key="when/key", tab="history")
        self.tab.sees_exactly(".change .time", times)
        self.tab.sees(".facts", f"Modified {times[0]}")

        self.open("keys", folder="when/")
        self.tab.click("Restore…")
        for typed, problem in (("2023-02-30 12:00", "Enter a revision, or a time"),
                               ("2999-01-01 00:00", "is in the future"),
                               ("2023-11-15 17:29:59", f"to {unknown}. Enter a revision"),
                               ("2023-11-16T12:00:09Z", f"Nothing differs from revision {second}"),
                               ("0:00", f"Nothing differs from revision {second}"),
                               ("10 minutes ago", f"Nothing differs from revision {second}")):
            self.tab.fill("input", typed)
            self.tab.press("Enter")
            self.tab.sees(".problem", problem)
        self.tab.fill("input", "2023-11-16 17:30:08")
        self.tab.press("Enter")
        self.tab.sees("form", f"Going back to revision {first} of {times[1]} changes 1 key")
        self.agree("Restore 1 key")
        self.sees_no_dialog()
        self.assertEqual(self.value("when/key"), b"1")

    def test_the_forms_of_a_time_also_at_the_end_of_summer_time(self):
        self.tab.send("Emulation.setTimezoneOverride", timezoneId="Europe/Berlin")
        self.open("activity")
        moment, repeated = 1_798_117_500, 1_792_888_200  # 2026-12-24T13:05Z, 2026-10-25T00:30Z

        def with_times(script):
            return self.tab.run(
                f"import('./data/times.js').then(({{parseTime, printTime}}) => {script})"
                ".catch((error) => error.message)")

        def parsed(typed):
            return with_times(f"parseTime({json.dumps(typed)}, {moment + 86_400})")
        for typed in ("2026-12-24 14:05", "2026-12-24 15:05:00 +0200", '"2026-12-24T13:05:00.5Z"',
                      "2026-12-24 14:05:00 +0100 CET", "Thu, 24 Dec 2026 13:05:00 GMT",
                      "Thu Dec 24 14:05:00 CET 2026", "Thu Dec 24 01:05:00 PM UTC 2026",
                      "20261224T130500Z", f"{moment}", f"@{moment}", "Yesterday 14:05",
                      "Thu 2026-12-24 14:05:00 CET", "since Thu 2026-12-24 13:05:00 UTC; 1 day ago",
                      "Dec 24 14:05:00.123456", "a day ago", "23 h 60 min ago", "1d"):
            self.assertEqual(parsed(typed), moment, typed)
        for typed in ("", "17", "3 months ago", "25:05", "2:05 PM", "2026-12-24 2:05 PM"):
            self.assertIsNone(parsed(typed), typed)
        for second in (repeated, repeated + 3600):
            self.assertEqual(parsed(with_times(f"printTime({second})")), second)
        self.assertEqual(parsed("Sun Oct 25 02:30:00 CEST 2026"), repeated)
        self.assertIn("occurred twice", parsed("2026-10-25 02:30"))
        self.assertIn("skipped", parsed("2026-03-29 02:30"))

    def test_a_phone_shows_the_whole_key(self):
        self.put("phone/" + "production/" * 8 + "host")
        self.tab.resize(360, 700)
        self.open("activity", folder="phone/")
        self.tab.sees_exactly(".feed .author", ["no authentication"])
        self.assertEqual(self.tab.each(".feed li a", "(a) => a.scrollWidth - a.clientWidth"), [0])

    def test_the_busiest_prefixes_and_clients(self):
        is_over, client = threading.Event(), self.member.another_connection()

        def load():  # the page shows only the last seconds
            while not is_over.wait(0.05):
                for _ in range(5):
                    client.put("jobs/queue/1", "")
                client.get(MARKUP)

        thread = threading.Thread(target=load)
        thread.start()
        self.addCleanup(thread.join)
        self.addCleanup(is_over.set)
        self.open("activity")

        def busy_rows():
            rows = self.tab.each(".prefixes tbody tr",
                                 "(row) => [...row.cells].map((cell) => cell.innerText)")
            return [(name, reads != "0", writes != "0") for name, _, reads, writes in rows]
        self.tab.wait("the prefixes are in the order of their load",
                      lambda: busy_rows() == [("jobs/queue/", False, True), (MARKUP, True, False)])
        self.tab.sees(".clients", "127.0.0.1")
        self.tab.click("jobs/queue/")
        self.tab.sees_exactly(".heading h2", ["jobs/queue/"])

    def test_reads_of_all_keys_have_a_name(self):
        self.open("activity")

        def is_shown():
            self.ask("kv/range", key="AA==", range_end="AA==", count_only=True)
            return "all keys" in self.tab.texts(".prefixes a")
        self.tab.wait("the reads are shown", is_shown)


if __name__ == "__main__":
    main()
