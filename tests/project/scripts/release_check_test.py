"""The comparisons of scripts/release-check, without any release."""

import subprocess
import tempfile
import unittest
from pathlib import Path

from release import texts
from release.failures import Outcome, by_page, compare_runs, outcome_of, single_run
from release.fields import fields_in
from release.findings import Findings, judge, missing, report, skipped
from release.flags import commands_in, flags_in
from release.instructions import compare_counts
from release.literals import literals_in, literals_of
from release.metrics import metrics_in
from release.pages import with_later_steps
from release.trees import ROOT
from release.under_load import compare_breadth
from support.page import Page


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
        found = judge(Findings(), {"a.md line 3": "why"})
        self.assertEqual((found.result, found.summary), ("failed", "1 stale"))

    def test_an_entry_is_not_stale_if_its_page_has_not_run(self):
        accepted = {"a.md line 3": "why"}
        self.assertEqual(judge(Findings(left_out={"a.md"}), accepted).result, "passed")
        self.assertEqual(judge(Findings(skipped={"a.md": "no etcd"}), accepted).skip_count, 1)
        self.assertEqual(judge(Findings(left_out={"a"}), accepted).result, "failed")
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

    def test_the_programs_have_every_stable_message(self):
        literals = "\n".join(literals_of(ROOT, "common", "ctl", "server"))
        quotes = texts.quotes_in((ROOT / texts.MESSAGES).read_text())
        self.assertIn("WAL fsync has stalled", quotes)
        self.assertEqual([quote for quote in quotes
                          if any(part.strip() not in literals for part in quote.split("…"))], [])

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

    def test_five_percent_more_instructions_differ(self):
        found = compare_counts({"put": 33_800, "read": 1000, "list": 1000},
                               {"put": 36_700, "read": 1049, "list": 500})
        self.assertEqual(set(found.differences), {"put"})

    def test_half_as_many_bytes_or_syncs_again_differ(self):
        costs = {"kilobytes": 1, "syncs": 9}
        found = compare_breadth([{"title": "diff", "cost": costs, "reference_cost": costs,
                                  "ratios": {"kilobytes": 1.49, "syncs": 1.5}}])
        self.assertEqual(set(found.differences), {"diff: syncs"})


def failing(*cases):
    return Outcome({case: "details" for case in cases})


class OldTests(unittest.TestCase):
    def test_failed_cases_have_names(self):
        output = ("FAIL: test_a (__main__.A.test_a) (n=1)\nx\nERROR: test_b (__main__.B.test_b)\n"
                  "TEST CASE:  it starts\nf.cc:1: ERROR: y\nTEST CASE:  it stops\nMESSAGE: z\n"
                  "[doctest] Status: FAILURE!\n")
        self.assertEqual(set(outcome_of({"result": "FAIL", "stderr": output}).failures),
                         {"A.test_a", "B.test_b", "it starts"})
        self.assertIn("", outcome_of({"result": "TIMEOUT", "stderr": output}).failures)
        self.assertIn("", outcome_of({"result": "FAIL", "stdout": "Traceback"}).failures)

    def test_a_request_that_differs_from_etcd_has_a_name(self):
        output = ("DIFFERENT gateway/GET /v3/kv/range\n  headers.allow\n9 requests to each; "
                  "differences: 2 listed, 1 not listed; 0 listed ones not seen; {} servers ended\n")
        for ended, cases in ((0, set()), (1, {""})):
            failures = outcome_of({"result": "FAIL", "stdout": output.format(ended)}).failures
            self.assertEqual(set(failures), {"gateway/GET /v3/kv/range", *cases})

    def reported(self, output):
        """The label and the name of each line of the report, if the test "t" prints this."""
        found = report(single_run({"t": outcome_of({"result": "FAIL", "stdout": output})}))
        self.assertEqual(found.result, "report")
        return [": ".join(line.split(": ")[:2]) for line in found.lines]

    def test_the_report_names_each_command_of_a_script(self):
        output = ("kv.case:3: get a\n  stdout:\n    etcdctl:    b'1'\n    quoratectl: b'2'\n"
                  "kv.case:9: get a\n  status:\n    etcdctl:    0\n    quoratectl: 1\n"
                  "7 command lines, 2 differ, 0 with accepted differences\n")
        self.assertEqual(self.reported(output), ["DIFFERENT: t line 3", "DIFFERENT: t line 9"])

    def test_the_report_names_a_test_that_has_not_run_all_its_cases(self):
        for output in ("kv.case:3: get a\n  status:\nTraceback\n",
                       "TEST CASE:  a\nFATAL ERROR: test case CRASHED\n[doctest] Status: FAILURE!",
                       "ERROR: setUpClass (__main__.A)\nFAILED (errors=1)\n"):
            self.assertIn("DIFFERENT: t", self.reported(output))

    def test_no_entry_excuses_a_whole_page(self):
        found = judge(single_run({"a.md": failing("")}), {"a.md": "why"})
        self.assertEqual((found.result, found.summary),
                         ("failed", "1 run; 1 different; 1 too wide"))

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


class Pages(unittest.TestCase):
    PAGE = ("```console\n$ echo new\nold\n$ false\n```\n"
            "1. A list.\n   ```sh\n   false\n   a=kept\n   ```\n"
            "```console\n$ echo $a\nkept\n$ echo newer\nolder\n```\n")

    @staticmethod
    def run_page(source):
        """Stops at the first failed step, as the manual's test does."""
        script = ""
        for step in Page(source, "README.md").steps():
            script += f"echo STEP; set {'-+'[step.output is not None]}e\n{step.text}\n"
            done = subprocess.run(["bash", "-c", script], capture_output=True, text=True,
                                  check=False)
            printed = done.stdout.rpartition("STEP\n")[2].splitlines()
            if done.returncode != 0 or step.output not in (None, ["..."], printed):
                return failing(f"line {step.line}")
        return Outcome()

    def failures(self, *accepted, run=None):
        source = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (source / "docs").mkdir()
        (source / "README.md").write_text(self.PAGE)
        entries = {f"README.md line {line}": "why" for line in accepted}
        return list(with_later_steps(source, "README.md", self.run_page(source), entries,
                                     run or self.run_page).failures)

    def test_the_steps_after_an_accepted_one_are_run(self):
        self.assertEqual(self.failures(), ["line 2"])
        self.assertEqual(self.failures(2), ["line 2", "line 4"])
        self.assertEqual(self.failures(2, 4, 8, 14), ["line 2", "line 4", "line 8", "line 14"])

    def test_an_accepted_step_that_still_stops_the_page_fails_the_whole_page(self):
        self.assertEqual(self.failures(2, run=lambda _: failing("line 2")), ["line 2", ""])


if __name__ == "__main__":
    unittest.main()
