"""Runs the cases of a test side by side. That pays if they mostly wait, such as for elections.

The cases must share no server and no file. They run in forked processes, so a case may change its
environment. With -v or -f, or under a sanitizer, they run one after another.
"""

import concurrent.futures
import multiprocessing
import os
import sys
import unittest

CASES_AT_ONCE = 3
_OUTCOMES = ("errors", "failures", "skipped")


def _cases_of(suite):
    for each in suite:
        yield from _cases_of(each) if isinstance(each, unittest.TestSuite) else [each]


def _run_alone(case):
    result = unittest.TestResult()
    unittest.TestSuite([case]).run(result)  # a suite also runs the class and module fixtures
    sys.stdout.flush()
    return {name: [f"{part}\n{text}" for part, text in getattr(result, name)] for name in _OUTCOMES}


class SideBySideRunner(unittest.TextTestRunner):
    def run(self, test):
        if self.verbosity > 1 or self.failfast or "QUORATE_SANITIZED" in os.environ:
            return super().run(test)
        cases = list(_cases_of(test))

        def run_all(result):
            fork = multiprocessing.get_context("fork")
            with concurrent.futures.ProcessPoolExecutor(CASES_AT_ONCE, fork) as pool:
                for case, outcomes in zip(cases, pool.map(_run_alone, cases)):
                    result.testsRun += 1
                    for name, texts in outcomes.items():
                        getattr(result, name).extend((case, text) for text in texts)
                    # A test that hangs is killed before the runner prints its report.
                    has_failed = outcomes["errors"] or outcomes["failures"]
                    print("FAILED" if has_failed else "done", case.id(), flush=True)
        return super().run(run_all)
