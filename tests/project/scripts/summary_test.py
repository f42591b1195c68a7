"""The last line of scripts/test counts what passed, failed and was skipped."""

import json
import os
import subprocess
import sys
import tempfile
import unittest

SUMMARY = os.path.join(sys.argv.pop(1), "scripts", "test_summary.py")
SKIPPING = """
import unittest
from support.side_by_side import SideBySideRunner
class Shells(unittest.TestCase):
    def test_zsh(self):
        self.skipTest("no zsh")
unittest.main(testRunner={})
"""


def summary(*tests, allowed=None):
    """Each test is a result and an output. Returns the exit status and the lines of the summary."""
    with tempfile.NamedTemporaryFile("w", encoding="utf-8") as log:
        for number, (result, output) in enumerate(tests):
            print(json.dumps({"name": f"t{number}", "result": result, "returncode": 0,
                              "duration": 1, "stdout": output}), file=log, flush=True)
        options = [] if allowed is None else ["--allowed-skips", "/dev/stdin"]
        done = subprocess.run([SUMMARY, log.name, *options], input=allowed, capture_output=True,
                              text=True, check=False)
    return done.returncode, done.stdout.splitlines()


class Summary(unittest.TestCase):
    def test_a_failure_fails_the_run(self):
        status, lines = summary(("OK", ""), ("TIMEOUT", ""))
        self.assertEqual((status, lines[-1]), (1, "1 passed, 1 failed"))

    def test_a_skipped_test_counts_once(self):
        status, lines = summary(("SKIP", "SKIPPED: no etcd\n"))
        self.assertEqual((status, lines[-1]), (0, "0 passed, 0 failed, 1 skipped"))

    def test_the_skipped_cases_of_a_passed_test_count(self):
        _, lines = summary(("OK", "has_etcd.h:14: MESSAGE: SKIPPED: no etcd\n" * 2),
                           ("OK", "Ran 9 tests\n\nOK (skipped=3)\n"),
                           ("OK", "SKIPPED: no etcd\n"))
        self.assertEqual(lines[-4:], ["  t0: no etcd (2 times)",
                                      "  t1: the test gives no reason (3 times)", "  t2: no etcd",
                                      "3 passed, 0 failed, 6 skipped"])

    def test_a_case_of_unittest_gives_its_reason(self):
        for runner in ("unittest.TextTestRunner", "SideBySideRunner"):
            output = subprocess.check_output([sys.executable, "-B", "-c", SKIPPING.format(runner)],
                                             stderr=subprocess.STDOUT, text=True)
            self.assertEqual(summary(("OK", output))[1][-2:],
                             ["  t0: no zsh", "1 passed, 0 failed, 1 skipped"])

    def test_with_a_list_every_other_skip_fails(self):
        allowed = "# A comment\n\nt0: etcd keeps no *\nt1: no MinIO\n"
        for test, status in ((("OK", "skipped: etcd keeps no times\n"), 0),
                             (("SKIP", "skipped: etcd keeps no times\n"), 0),
                             (("SKIP", "skipped: no MinIO\n"), 1),
                             (("SKIP", ""), 1),
                             (("OK", "a.cc:1: MESSAGE: SKIPPED: needs root\n"), 1),
                             (("OK", "skipped: etcd keeps no times\nOK (skipped=2)\n"), 1)):
            self.assertEqual(summary(test, allowed=allowed)[0], status, test)


if __name__ == "__main__":
    unittest.main()
