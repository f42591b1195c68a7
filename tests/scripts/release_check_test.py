"""The comparisons of scripts/release-check, without any release."""

import unittest

from release import texts
from release.failures import Outcome, by_page, compare_runs, outcome_of
from release.fields import fields_in
from release.findings import Findings, judge, missing, skipped
from release.flags import commands_in, flags_in
from release.instructions import compare_counts
from release.literals import literals_in
from release.metrics import metrics_in
from release.under_load import compare_rows


class Judging(unittest.TestCase):
    def test_a_new_item_passes_and_a_missing_one_fails(self):
        self.assertEqual(judge(missing({"a"}, {"a", "b"}, "flags"), {}).result, "passed")
        lost = judge(missing({"a", "b"}, {"a"}, "flags"), {})
        self.assertEqual((lost.result, lost.lines), ("failed", ["DIFFERENT: b: is missing"]))

    def test_comparing_nothing_fails(self):
        self.assertEqual(judge(missing(set(), set(), "flags"), {}).result, "failed")

    def test_an_accepted_difference_passes_and_is_shown(self):
        found = judge(missing({"a", "b"}, {"a"}, "flags"), {"b": "it lost data"})
        self.assertEqual((found.result, found.lines), ("passed", ["accepted: b: it lost data"]))

    def test_an_entry_that_no_longer_differs_fails(self):
        found = judge(Findings(), {"status A.test_b": "why"})
        self.assertEqual((found.result, found.summary), ("failed", "1 stale"))

    def test_an_entry_is_not_stale_if_its_test_has_not_run(self):
        accepted = {"status A.test_b": "why"}
        self.assertEqual(judge(Findings(left_out={"status"}), accepted).result, "passed")
        self.assertEqual(judge(Findings(skipped={"status": "no etcd"}), accepted).skip_count, 1)
        self.assertEqual(judge(Findings(left_out={"stat"}), accepted).result, "failed")
        self.assertEqual(judge(skipped("no MinIO"), accepted).result, "skipped")


class Texts(unittest.TestCase):
    PAGE = ('Look for `the repair\nwaits`, or "no room on the disk".\n'
            "```console\n$ undo the last change\nPut back 2 keys.\n```\n")
    OLD = "the repair waits\nno room on the disk: {}\nPut back {} {}.\nundo the last change"

    def compare(self, new, notes=""):
        return texts.compare({"page.md": self.PAGE}, self.OLD, new, notes)

    def test_finds_spans_quotes_and_output_but_no_commands(self):
        self.assertEqual(set(self.compare("").differences),
                         {"the repair waits", "no room on the disk", "Put back"})

    def test_a_longer_message_keeps_the_text(self):
        longer = self.OLD.replace("waits", "waits for a quorum")
        self.assertEqual(self.compare(longer).differences, {})

    def test_the_upgrade_notes_must_quote_the_old_text(self):
        new = self.OLD.replace("Put back", "Restored")
        self.assertEqual(set(self.compare(new, "Put back the file.").differences), {"Put back"})
        listed = self.compare(new, "| `Put back N keys` | `Restored N keys` |")
        self.assertEqual((listed.differences, set(listed.documented)), ({}, {"Put back"}))

    def test_literals_are_joined_and_comments_are_skipped(self):
        code = '#include "a.h"\nf(\'"\', "one \\"two\\" "\n  "three\\n", R"({"k":1})");  // "no"\n'
        self.assertEqual(list(literals_in(code)), ['one "two" three ', '{"k":1}'])


class Inventories(unittest.TestCase):
    def test_flags_and_commands(self):
        page = ("Available Commands:\n  get  reads\n\nFlags:\n  -w, --write-out string   or --no\n"
                "      --rev int   a revision\n   --output value, -o value  the format\n")
        self.assertEqual(flags_in(page), {"-w", "--write-out", "--rev", "--output", "-o"})
        self.assertEqual(commands_in(page + "\nCOMMANDS:\n   mk  creates\n"), {"get", "mk"})

    def test_metrics(self):
        self.assertEqual(metrics_in('# TYPE m counter\nm{a="x=\\"y\\"",b="2"} 1\n'),
                         {"m counter", "m{a}", "m{b}"})

    def test_json_fields(self):
        self.assertEqual(set(fields_in({"a": [{"8e9e05c52164694d": "1"}]})),
                         {". object", ".a array", ".a[] object", ".a[].* string"})

    def test_only_a_clearly_slower_row_differs(self):
        rows = {"a": "1.5× worse", "b": "level (1.5× worse)", "c": "1.05× worse",
                "d": "2.0× better", "e": ""}
        found = compare_rows(["| one | unit | before | after | after is | runs |",
                              "|---|---|---:|---:|---|---:|",
                              *(f"| {row} | /s | 1 | 1 | {by} | 5 |" for row, by in rows.items())])
        self.assertEqual((set(found.differences), set(found.skipped)), ({"one: a"}, {"one: e"}))

    def test_five_percent_more_instructions_differ(self):
        found = compare_counts({"put": 33_800, "read": 1000, "list": 1000},
                               {"put": 36_700, "read": 1049, "list": 500})
        self.assertEqual(set(found.differences), {"put"})


def failing(*cases):
    return Outcome({case: "details" for case in cases})


class OldTests(unittest.TestCase):
    def test_failed_cases_have_names(self):
        output = ("FAIL: test_a (__main__.A.test_a) (n=1)\nx\nERROR: test_b (__main__.B.test_b)\n"
                  "TEST CASE:  it starts\nf.cc:1: ERROR: y\nTEST CASE:  it stops\nMESSAGE: z\n")
        self.assertEqual(set(outcome_of({"result": "FAIL", "stderr": output}).failures),
                         {"A.test_a", "B.test_b", "it starts"})
        self.assertIn("", outcome_of({"result": "TIMEOUT", "stderr": output}).failures)
        self.assertIn("", outcome_of({"result": "FAIL", "stdout": "Traceback"}).failures)

    def test_a_page_fails_at_its_line(self):
        def pages(output):
            whole = outcome_of({"result": "FAIL", "stdout": output})
            return [set(each.failures) for each in by_page(whole, ["a.md", "b.md"]).values()]
        self.assertEqual(pages("a.md: 3 steps, 1 s\nb.md:7: get\n"), [set(), {"line 7"}])
        self.assertEqual(pages("Traceback\n"), [{""}, {""}])

    def test_only_a_repeated_failure_that_the_old_programs_lack_differs(self):
        first = {"t": failing("once", "rare", "both", "always", "broken"), "known": failing("z"),
                 "fine": Outcome()}

        def rerun(**repeats):
            def run(tests, number):
                self.assertEqual(tests, ["t"])
                return {"t": failing(*(case for case in repeats if number in repeats[case]))}
            return run
        every = range(1, 6)
        found = compare_runs(first, {"known z"},
                             again=rerun(rare=[4], both=[1, 2], always=every, broken=every),
                             with_old=rerun(both=[5], always=[2], broken=every))
        self.assertEqual(set(found.differences), {"t rare", "t always", "known z"})
        self.assertEqual(set(found.flaky), {"t once", "t both", "t broken"})
        self.assertRegex("".join(judge(found, {}).lines), r"t both: failed 2 of 5 .*, and 1 with")


if __name__ == "__main__":
    unittest.main()
