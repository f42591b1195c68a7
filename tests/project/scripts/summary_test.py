"""The last line of scripts/test counts what passed, failed and was skipped."""

import json
import os
import subprocess
import sys
import tempfile
import unittest

SUMMARY = os.path.join(sys.argv.pop(1), "scripts", "test_summary.py")


def summary(*tests):
    """Each test is a result and an output. Returns the exit status and the lines of the summary."""
    with tempfile.NamedTemporaryFile("w", encoding="utf-8") as log:
        for number, (result, output) in enumerate(tests):
            print(json.dumps({"name": f"t{number}", "result": result, "returncode": 0,
                              "duration": 1, "stdout": output}), file=log, flush=True)
        done = subprocess.run([SUMMARY, log.name], capture_output=True, text=True, check=False)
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
        self.assertEqual(lines[-2:], ["skipped cases: 2 of t0, 3 of t1, 1 of t2",
                                      "3 passed, 0 failed, 6 skipped"])


if __name__ == "__main__":
    unittest.main()
