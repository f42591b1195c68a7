"""All code that the Python tests of several folders share. docs/CONTRIBUTING.md has a map."""

import unittest


class _ResultWithReasons(unittest.TextTestResult):
    """unittest only counts the skipped cases, but scripts/test_summary.py needs their reasons."""

    def printErrors(self):
        super().printErrors()
        for _, reason in self.skipped:
            self.stream.writeln(f"skipped: {reason.splitlines()[-1]}")


unittest.TextTestRunner.resultclass = _ResultWithReasons
