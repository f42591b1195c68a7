"""Tests how scripts/bench turns samples into tables and a chart. Starts no server."""

import argparse
import contextlib
import dataclasses
import io
import re
import shlex
import shutil
import tempfile
import unittest
from pathlib import Path
from unittest import mock
from xml.etree import ElementTree

import cluster_rows
import command_rows
import compare
import cost_rows
import figures_pages
import job_page
import published_run
from breadth.costs import Cost, Result
from chart import PLOT_LEFT, PLOT_RIGHT, WIDTH, chart_of
from figures_pages import (HEADLINES, LOSS, caption_of, headlines, parts_of, readme_figures,
                           report_of, tables_of)
from kv_steps import p99_sample
from long_checks import Period, Record, checks_of
from results import (OVERLOADED, SATURATED, Results, Sample, median_with_spread, number,
                     comparison_of)
from scenario import Outcome

SVG = "{http://www.w3.org/2000/svg}"


def empty():
    return Results(["etcd", "Quorate"], ["etcd 3.7.1", "Quorate at commit abc1234"], "2030-01-02",
                   "2 cores; a write and sync takes 0.2 ms", programs=["e1", "a1"])


def add(results, name, unit, etcd, quorate, notes=(), section="three members", scenario=""):
    """`notes` belong to etcd's first samples."""
    for index, value in enumerate(etcd):
        note = notes[index] if index < len(notes) else ""
        results.add(section, scenario, "etcd", Sample(name, value, unit, note))
    for value in quorate:
        results.add(section, scenario, "Quorate", Sample(name, value, unit))
    return results


def readme_of(results):
    return headlines(caption_of(results), tables_of(results))


def comparison(unit, etcd, quorate, notes=()):
    results = add(empty(), "row", unit, etcd, quorate, notes)
    return str(comparison_of(results.rows[0], results.contenders))


class Numbers(unittest.TestCase):
    def test_a_number_has_three_significant_digits(self):
        for value, text in [(165_177, "165,000"), (4378, "4,380"), (999.6, "1,000"),
                            (70.84, "70.8"), (9.996, "10.0"), (2, "2.00"), (0.0559, "0.0559"),
                            (0, "0")]:
            self.assertEqual(number(value), text)

    def test_an_outlier_shows_in_the_spread_but_not_in_the_median(self):
        self.assertEqual(median_with_spread([300, 9000, 100, 200, 250]), "250 (100–9,000)")
        self.assertEqual(median_with_spread([100, 200]), "150 (100–200)")
        self.assertEqual(median_with_spread([100]), "100")


class Comparisons(unittest.TestCase):
    def test_more_is_better_for_a_rate_and_worse_for_a_time(self):
        self.assertEqual(comparison("/s", [9, 10, 11], [24, 25, 90]), "2.5× better")
        self.assertEqual(comparison("ms", [9, 10, 11], [24, 25, 90]), "2.5× worse")
        self.assertEqual(comparison("MB", [120], [10]), "12× better")

    def test_overlapping_ranges_are_level(self):
        self.assertEqual(comparison("/s", [9, 10, 20], [20, 30, 31]),
                         "no clear difference (3.0× better)")
        self.assertEqual(comparison("s", [99, 100, 110], [90, 104, 105]),
                         "no clear difference (1.04× worse)")

    def test_an_overloaded_server_gives_no_ratio(self):
        self.assertEqual(comparison("ms", [7000, 8000, 9], [1, 1, 1], [OVERLOADED] * 2), "None")
        self.assertEqual(comparison("ms", [7000, 8, 9], [1, 1, 1], [OVERLOADED]), "9.0× better")

    def test_a_missing_or_zero_figure_gives_no_ratio(self):
        self.assertEqual(comparison("/s", [], [1]), "None")
        self.assertEqual(comparison("MB", [1], [0]), "None")


class Reports(unittest.TestCase):
    def test_a_report_names_the_versions_the_date_and_the_hardware(self):
        report = report_of(add(empty(), "puts", "/s", [1000, 1200, 1100], [5500, 5000, 6000]))
        for part in ("etcd 3.7.1", "abc1234", "2030-01-02", "2 cores",
                     "| puts | /s | 1,100 (1,000–1,200) | 5,500 (5,000–6,000) | 5.0× better | 3 |"):
            self.assertIn(part, report)
        for part in ("loaded", "quick", "†", "‡"):
            self.assertNotIn(part, report)

    def test_a_loaded_machine_shows_everywhere(self):
        results = dataclasses.replace(add(empty(), "puts", "/s", [1], [2]), others_share=0.4)
        for text in (report_of(results), readme_of(results), chart_of(results)):
            self.assertIn("The machine was loaded", text)

    def test_the_table_of_jobs_has_each_time_and_each_wait_of_a_put(self):
        results = empty()
        for name, unit, etcd, quorate in (("save", "s", [9], [3]),
                                          ("save, CPU time of the members", "s", [7], [7]),
                                          ("save, longest wait of a put", "ms", [500], [20]),
                                          ("start", "s", [], [1])):
            add(results, name, unit, etcd, quorate, section="store of 0.8 GB")
        self.assertEqual(job_page.table_of(parts_of(results)["jobs"]).splitlines(), [
            "| job | 0.8 GB: s | put, ms |", "|---|---:|---:|",
            "| save | 3.00 (9.00) | 20.0 (500) |", "| start | 1.00 |  |"])

    def test_a_report_marks_a_quick_run(self):
        self.assertIn("quick run", report_of(dataclasses.replace(empty(), is_quick=True)))

    def test_a_saturated_generator_is_marked_and_explained(self):
        results = add(empty(), HEADLINES[0], "/s", [1], [2], [SATURATED])
        for text in (report_of(results), readme_of(results)):
            self.assertIn("| 1.00 † | 2.00 |", text)
            self.assertIn("† The load generator was saturated", text)
        self.assertIn("† The load generator was saturated", chart_of(results))

    def test_one_stall_of_the_machine_marks_a_row_if_it_explains_the_p99(self):
        def report(p99, stall):
            got = Outcome(f"p50=0.001 p99=9 pod_p50=0.001 pod_p99={p99} stall={stall}", 0, 0, "")
            note = p99_sample("row", got, "pod_").note
            return report_of(add(empty(), "row", "ms", [190, 2, 2], [1, 1, 1], [note]))
        self.assertIn("| 2.00 (2.00–190) § | 1.00 (1.00–1.00) | 2.0× better |", report(0.19, 0.1))
        self.assertIn("§ In at least one run, the machine itself stalled", report(0.19, 0.1))
        self.assertNotIn("§", report(0.19, 0.02) + report(0.002, 0.002))

    def test_headlines_come_from_the_cluster_and_the_costs(self):
        results = add(empty(), HEADLINES[0], "/s", [111], [222])
        add(results, HEADLINES[0], "/s", [555], [666], section="one server")
        add(results, "another row", "s", [444], [333], [SATURATED], section=command_rows.SECTION)
        add(results, cost_rows.WRITTEN, "bytes", [888], [777], section=cost_rows.SECTION)
        short = readme_of(results)
        for part in ("| 111 | 222 |", "| 888 | 777 |"):
            self.assertIn(part, short)
        for part in ("333", "555", "†", cluster_rows.SECTION, "ahead"):
            self.assertNotIn(part, short)

    def test_the_readme_names_every_clear_loss(self):
        results = add(empty(), HEADLINES[0], "/s", [1], [2])
        add(results, "level", "s", [1, 3], [2, 4])
        add(results, "slower", "s", [1], [2], section=command_rows.SECTION)
        add(results, "fewer", "/s", [2], [1], section=cost_rows.SECTION)
        self.assertRegex(readme_of(results), r"etcd is ahead in these: \*slower\*; \*fewer\*\.\n$")

    def test_a_count_of_zero_has_a_verdict_but_no_ratio(self):
        results = add(empty(), "none", "count", [0, 0], [0, 0])
        add(results, "won", "count", [3, 3], [0, 0])
        add(results, "lost", "count", [0, 0], [1, 1])
        add(results, "unclear", "count", [0, 0], [0, 2])
        add(results, HEADLINES[0], "/s", [1], [2])
        verdicts = [line.split("|")[5].strip() for line in tables_of(results).splitlines()[2:]]
        self.assertEqual(verdicts, ["", "better", "worse", "", "2.0× better"])
        self.assertIn("etcd is ahead in these: *lost*.", readme_of(results))
        self.assertIn("unclear", chart_of(results))

    def test_each_published_row_stands_in_one_table(self):
        results = add(empty(), HEADLINES[0], "/s", [1], [2])
        add(results, "get", "ms", [1], [2], section=command_rows.SECTION)
        add(results, "disk", "MB", [1], [2], section=cost_rows.SECTION)
        self.assertEqual({marker: [row.name for row in part.rows]
                          for marker, part in parts_of(results).items()},
                         {"figures": [HEADLINES[0]], "commands": ["get"], "costs": ["disk"]})

    def test_every_headline_is_measured_three_times(self):
        names = {name for scenario in cluster_rows.SCENARIOS + cost_rows.SCENARIOS
                 if scenario.repetitions >= 3
                 for step in scenario.steps for name in step.name.split("; ")}
        self.assertLessEqual(set(HEADLINES), names)

    def test_the_readme_has_four_rows_and_one_is_a_loss(self):
        _, _, *rows = (line for line in readme_figures().splitlines() if line.startswith("|"))
        self.assertEqual(len(rows), 4)
        self.assertTrue(any(LOSS.search(row) for row in rows), rows)


class Saved(unittest.TestCase):
    def test_results_survive_their_file(self):
        results = add(empty(), "puts", "/s", [1.5, 2], [3, 4], [SATURATED])
        with tempfile.TemporaryDirectory() as directory:
            results.save(Path(directory, "results.json"))
            self.assertEqual(Results.read(Path(directory, "results.json")), results)


class PublishedRun(unittest.TestCase):
    """Works on copies of the pages."""

    def setUp(self):
        directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.file = directory / "published.json"
        for name in ("ALL", "SHORT", "CHART"):
            copy = Path(shutil.copy(getattr(figures_pages, name), directory))
            self.enterContext(mock.patch.object(figures_pages, name, copy))
        self.enterContext(contextlib.redirect_stderr(io.StringIO()))

    def measured(self, results, titles, value=1):
        """Adds one row for each part."""
        for scenario in published_run.SCENARIOS:
            if scenario.title in titles:
                add(results, f"row {published_run.TITLES.index(scenario.title)}", "s", [2], [value],
                    section=scenario.section, scenario=scenario.title)
        if published_run.FEATURES in titles:
            results.features = [Result(f"work {cpu_ms}", "gRPC", "small", Cost(cpu_ms, 1, 1, 1),
                                       "etcd", False, Cost(10, 1, 1, 1)).to_json()
                                for cpu_ms in range(1, 13)]
        return results

    def pages(self):
        return [page.read_text(encoding="utf-8")
                for page in (figures_pages.ALL, figures_pages.SHORT, figures_pages.CHART)]

    def parts(self, *only):
        options = argparse.Namespace(write=True, only=only, sizes=False, all=False, quick=False,
                                     baseline=None, runs=None)
        scenarios = compare.scenarios_of(options, has_v2=True)
        return scenarios, [title for title, _ in compare.parts_of(options, scenarios, mock.Mock())]

    def test_one_run_renews_every_figure_of_the_pages(self):
        markers = re.findall(r"<!-- (\w+): begin", self.pages()[0])
        for name in markers:
            figures_pages.replace_between_markers(figures_pages.ALL, name, "outdated\n")
        self.assertEqual(self.parts()[1], published_run.TITLES)
        self.measured(empty(), published_run.TITLES).save(self.file)
        published_run.publish(Results.read(self.file))
        self.assertNotIn("outdated", self.pages()[0])
        for page in self.pages():
            self.assertEqual(re.findall(r"at commit (\w+)", page), ["abc1234"])
        features = figures_pages.shown_in(figures_pages.ALL, "breadth")
        self.assertIn("Of 12 rows, 2 cost more than etcd", features)
        self.assertEqual(re.findall(r"work (\d+)", features), list(map(str, range(12, 2, -1))))

    def test_a_failed_part_holds_back_all_tables_until_it_is_repeated(self):
        for failed in published_run.TITLES:
            before = self.pages()
            self.measured(empty(), set(published_run.TITLES) - {failed}).save(self.file)
            with self.assertRaises(SystemExit) as ended:
                published_run.publish(Results.read(self.file))
            self.assertEqual(self.pages(), before)
            _, words = shlex.split(ended.exception.code.partition("--write")[2])
            self.assertEqual(self.parts(words)[1], [failed])
            published_run.publish(
                self.measured(published_run.reopened(self.file, empty(), [failed]), [failed]))
            numbers = [int(each) for each in re.findall(r"\| row (\d+)", self.pages()[0])]
            self.assertEqual(numbers, list(range(len(published_run.TITLES) - 1)))

    def test_a_repeated_part_replaces_its_samples(self):
        first = published_run.TITLES[0]
        self.measured(empty(), published_run.TITLES).save(self.file)
        later = dataclasses.replace(empty(), date="2030-01-03")
        run = self.measured(published_run.reopened(self.file, later, [first]), [first], value=7)
        self.assertEqual([row.values["Quorate"] for row in run.rows if row.scenario == first],
                         [[7]])
        self.assertEqual(run.date, "2030-01-02 to 2030-01-03")

    def test_a_repeated_row_runs_with_the_other_steps_of_its_scenario(self):
        self.assertEqual(self.parts("memory of a member")[0], cluster_rows.SCENARIOS[:1])
        self.assertEqual(self.parts("cadence", "v2 on", "store of 8 GB")[1], [])

    def test_a_part_of_other_programs_or_another_machine_is_refused(self):
        def reopen(**changes):
            published_run.reopened(self.file, dataclasses.replace(empty(), **changes), [])
        self.assertRaisesRegex(SystemExit, "there is no", reopen)
        empty().save(self.file)
        reopen(hardware="2 cores; a write and sync takes 0.3 ms")
        for changes in ({"programs": ["e1", "a2"]}, {"programs": ["e2", "a1"]},
                        {"hardware": "4 cores; a write and sync takes 0.2 ms"}):
            self.assertRaisesRegex(SystemExit, "the same programs and machine", reopen, **changes)


class Chart(unittest.TestCase):
    def setUp(self):
        results = add(empty(), "16 <&> times", "/s", [1], [16])
        add(results, "4 times", "ms", [4], [1])
        add(results, "a quarter", "ms", [1], [4], section="one server")
        add(results, "level", "s", [1, 3], [1, 2], section="one server")
        add(results, "no ratio", "s", [], [1], section="one server")
        self.svg = ElementTree.fromstring(chart_of(results))

    def bars(self, kind):
        return [(float(bar.get("x")), float(bar.get("x")) + float(bar.get("width")))
                for bar in self.svg.iter(f"{SVG}rect") if bar.get("class") == kind]

    def test_bars_grow_with_the_logarithm_and_a_loss_points_left(self):
        (one, sixteen), (_, four) = self.bars("better")
        (quarter, end), = self.bars("worse")
        self.assertAlmostEqual(sixteen - one, 2 * (four - one), delta=0.3)
        self.assertAlmostEqual(end, one, delta=0.2)
        self.assertAlmostEqual(one - quarter, four - one, delta=0.3)
        self.assertAlmostEqual(quarter, PLOT_LEFT, delta=0.2)
        self.assertAlmostEqual(sixteen, PLOT_RIGHT, delta=0.2)
        self.assertEqual(len(self.bars("level")), 1)

    def test_every_row_has_its_name_inside_the_picture(self):
        texts = list(self.svg.iter(f"{SVG}text"))
        self.assertLessEqual({"16 <&> times", "no ratio", "16×", "4.0× worse", "4.00 ms"},
                             {each.text for each in texts})
        for each in texts:
            self.assertLess(float(each.get("x")), WIDTH)
            self.assertLess(float(each.get("y")), float(self.svg.get("height")))


class LongRun(unittest.TestCase):
    def failures(self, memory=(9, 9, 9, 9), files=(9, 9, 9, 9), peaks=({"a": 600},) * 4,
                 p99=0.01, disk_p99=0.002, **others):
        periods = [Period({"a": 500, "b": used}, peak, {"a": size}, p99, disk_p99, stall=0)
                   for used, peak, size in zip(memory, peaks, files)]
        record = Record(300, 1000, periods, compactions=[20], lease_renewals=9, missed_events=0)
        return [words.split(":")[0] for holds, words in
                checks_of(dataclasses.replace(record, **others)) if not holds]

    def test_only_growth_in_the_second_half_fails(self):
        self.assertEqual(self.failures(memory=(10, 300, 100, 105), files=(1, 5, 9, 9)), [])
        self.assertEqual(self.failures(memory=(10, 300, 100, 120)), ["memory levels off"])
        self.assertEqual(self.failures(files=(6, 7, 8, 9)), ["file size levels off"])

    def test_one_peak_fails_unless_the_keys_or_a_catch_up_explain_it(self):
        def failures(peak, **others):
            return self.failures(peaks=({"a": 600}, peak, {"a": 600}, {"a": 600}), **others)
        too_high = ["the peak memory stays within its budgets"]
        self.assertEqual(failures({"a": 10**9}), too_high)
        self.assertEqual(failures({"a": 10**9}, pods=10**7), [])
        self.assertEqual(failures({"a": 600, "new": 10**9}), [])
        self.assertEqual(failures({"a": 600, "new": 2 * 10**9}), too_high)

    def test_the_disk_excuses_only_its_own_stalls(self):
        self.assertEqual(self.failures(p99=0.54, disk_p99=0.5), [])
        self.assertEqual(len(self.failures(p99=0.56, disk_p99=0.5)), 1)

    def test_each_fault_fails_one_check(self):
        for fault in ({"compactions": [20, 301]}, {"ended_leases": 1}, {"missed_events": 1},
                      {"failed_updates": 1}, {"problems": ["no snapshot"]}):
            self.assertEqual(len(self.failures(**fault)), 1, fault)

    def test_a_run_without_evidence_fails(self):
        self.assertEqual([holds for holds, _ in checks_of(Record(300, 1))][:7], [False] * 7)


if __name__ == "__main__":
    unittest.main()
