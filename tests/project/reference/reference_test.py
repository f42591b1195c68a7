"""docs/reference/ is current and complete, and the help pages put the common path first.
With --rewrite, the pages are written before they are checked."""

import argparse
import difflib
import functools
import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from reference_pages import REWRITE, commands_page, metrics_page, server_page
from release.flags import commands_in, flags_in
from support.server import Server

REFERENCE = Path(__file__).resolve().parents[3] / "docs/reference"


@functools.cache
def output(*words, program=None):
    return subprocess.check_output(words, executable=program, text=True, stderr=subprocess.STDOUT,
                                   env={"PATH": os.environ["PATH"]})


def generated():
    return {"server.md": server_page(output(ARGS.server_manual)),
            "commands.md": commands_page(output(ARGS.ctl_manual),
                                         output(ARGS.ctl_manual, "etcdutl")),
            "metrics.md": metrics_page(output(ARGS.metrics))}


def stored(name):
    return (REFERENCE / name).read_text(encoding="utf-8")


def help_pages(*words):
    """Yields the name and the help page of each command below `words`."""
    for command in sorted(commands_in(output(*words, "--help", program=ARGS.ctl))):
        yield " ".join([*words, command]), output(*words, command, "--help", program=ARGS.ctl)
        yield from help_pages(*words, command)


def section(heading):
    text = stored("commands.md").partition(f"# {heading}\n")[2].partition("\n##")[0]
    same = re.match(r"\nThe same as \[`(.*)`", text)
    return section(same[1]) if same else text


class Reference(unittest.TestCase):
    def assert_has_flags(self, text, help_page):
        first_cells = " ".join(re.findall(r"^\|[^|]*", text, re.MULTILINE))
        listed = {"-h", "--help", *re.findall(r"`(-[\w.-]+)", first_cells)}
        self.assertEqual(flags_in(help_page) - listed, set())

    def test_the_pages_are_current(self):
        for name, text in generated().items():
            changes = "\n".join(difflib.unified_diff(
                stored(name).splitlines(), text.splitlines(), n=0, lineterm=""))
            if changes:
                self.fail(f"\n{changes}\ndocs/reference/{name} is stale. Run: {REWRITE}")

    def test_every_flag_of_the_server_has_a_row(self):
        page = output(ARGS.server, "--help")
        self.assertGreater(len(flags_in(page)), 150)
        self.assert_has_flags(stored("server.md"), page)
        self.assert_has_flags(stored("server.md"), output(ARGS.server, "gateway", "start", "-h"))

    def test_every_command_has_a_section_with_a_row_for_each_flag(self):
        pages = [("Global flags", output(ARGS.ctl, "options")),
                 ("Commands for v2", output(ARGS.ctl, "--v2", "--help")),
                 ("etcdutl", output("etcdutl", "options", program=ARGS.ctl)),
                 *help_pages("quoratectl"), *help_pages("quoratectl", "--v2"),
                 *help_pages("etcdutl")]
        self.assertGreater(len(pages), 130)
        for heading, page in pages:
            with self.subTest(heading):
                self.assertTrue(section(heading))
                # The flags of a group are listed once, with the group.
                self.assert_has_flags(section(heading), page.partition("\nGlobal Flags:")[0])

    def test_no_description_names_another_metric(self):
        """Scripts read a metric with `grep NAME | tail -1`."""
        descriptions = dict(re.findall(r"^# HELP (\w+) (.*)", output(ARGS.metrics), re.MULTILINE))
        self.assertGreater(len(descriptions), 150)
        self.assertEqual([(name, other) for name, text in descriptions.items()
                          for other in descriptions if other in text], [])

    def test_every_metric_that_a_server_exports_has_a_row(self):
        directory = self.enterContext(tempfile.TemporaryDirectory(prefix="quorate-reference-"))
        server = self.enterContext(Server(ARGS.server, directory, "a"))
        server.forms([server])
        server.start()
        connection = server.new_connection()
        self.addCleanup(connection.close)
        connection.request("GET", "/metrics")
        served = set(re.findall(r"# TYPE (\w+) (\w+)", connection.getresponse().read().decode()))
        self.assertGreater(len(served), 150)
        self.assertEqual(served - set(re.findall(r"`(\w+)` \| (\w+)", stored("metrics.md"))), set())


class Help(unittest.TestCase):
    def test_a_command_shows_its_usage_after_a_few_lines(self):
        for name, page in help_pages("quoratectl"):
            self.assertLessEqual(page.splitlines().index("Usage:"), 7,
                                 f"{name}: end the description's first paragraph earlier")
        self.assertRegex(output(ARGS.ctl, "lock", "-h"), "(?s)Examples:.*Flags:.*Details:.*setsid")

    def test_the_server_shows_its_usage_first_and_the_flags_without_effect_last(self):
        working, _, others = output(ARGS.server, "--help").partition("Flags without effect:")
        self.assertTrue(working.startswith("Usage:"))
        self.assertNotIn("--snapshot-count", working)
        self.assertIn("--snapshot-count", others)

    def test_each_man_page_has_the_usual_sections(self):
        for words in ([ARGS.server_manual], [ARGS.ctl_manual], [ARGS.ctl_manual, "etcdutl"]):
            self.assertLess({"SYNOPSIS", "DESCRIPTION", "EXIT STATUS", "ENVIRONMENT", "FILES"},
                            set(re.findall(r'\.SH "(.*)"', output(*words))))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    for option in ("--server", "--ctl", "--server-manual", "--ctl-manual", "--metrics"):
        parser.add_argument(option, required=True, type=os.path.abspath)
    parser.add_argument("--rewrite", action="store_true")
    ARGS, rest = parser.parse_known_args()
    if ARGS.rewrite:
        for file_name, content in generated().items():
            (REFERENCE / file_name).write_text(content, encoding="utf-8")
    unittest.main(argv=sys.argv[:1] + rest)
