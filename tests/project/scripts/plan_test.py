"""scripts/test runs each test in one of its tiers, and prepares only what the chosen tests need."""

import json
import subprocess
import sys
import unittest
from pathlib import Path

SOURCE, BUILD = Path(sys.argv.pop(1)), Path(sys.argv.pop(1))
sys.path.append(str(SOURCE / "scripts"))

import test_file  # noqa: E402
import test_plan  # noqa: E402

SUITES = {test["name"]: test["suite"]
          for test in json.loads((BUILD / "meson-info/intro-tests.json").read_text())}


def plan(*arguments):
    """Returns the names, targets, needs and the number of tests left out."""
    lines = subprocess.check_output([test_plan.__file__, BUILD, *arguments], text=True).splitlines()
    return *(set(line.split()) for line in lines[:3]), int(lines[3])


class Plan(unittest.TestCase):
    def test_the_two_tiers_make_up_all_tests(self):
        quick, _, needs, left_out = plan("quick")
        slow = plan("slow")[0]
        self.assertEqual(needs, {"need_clients"})  # only Debian's packages
        self.assertEqual(left_out, len(slow))
        self.assertFalse(quick & slow)
        self.assertLessEqual({"raft", "sim_1", "conformance"}, quick)
        # A sanitized build leaves out the suite "release".
        self.assertLessEqual({name for name, suites in SUITES.items()
                              if not {"quorate:on-demand", "quorate:release"} & set(suites)},
                             quick | slow)

    def test_every_test_names_one_tier(self):
        tiers = {"quorate:quick", "quorate:slow", "quorate:on-demand"}
        self.assertEqual([name for name in SUITES if len(tiers & set(SUITES[name])) != 1], [])

    def test_plain_meson_runs_the_quick_tier(self):
        listed = subprocess.check_output(["meson", "test", "-C", BUILD, "--no-rebuild", "--list"],
                                         text=True)
        self.assertEqual({line.split(" / ")[-1] for line in listed.splitlines()}, plan("quick")[0])

    def test_a_unit_test_needs_only_its_program(self):
        self.assertEqual(plan("quick", "raft"), (set(), {"tests/unit/raft/raft_test"}, set(), 0))

    def test_a_test_gets_the_programs_that_it_runs(self):
        self.assertEqual(plan("quick", "watch_etcd")[2], {"need_clients"})
        self.assertEqual(plan("quick", "ui_keys")[1:3],
                         ({"server/quorate"}, {"need_clients", "need_chromium"}))

    def test_an_option_does_not_enlarge_the_run(self):
        self.assertEqual(plan("quick", "--repeat", "2", "--no-suite", "ui")[0], plan("quick")[0])

    def test_an_unknown_name_is_an_error(self):
        done = subprocess.run([test_plan.__file__, BUILD, "quick", "raft", "wla"],
                              capture_output=True, text=True, check=False)
        self.assertEqual((done.returncode, done.stdout), (2, ""))
        self.assertIn("No such test: wla.", done.stderr)


class OneFile(unittest.TestCase):
    def call(self, action, file, *arguments):
        return subprocess.run([test_file.__file__, action, BUILD, SOURCE / "tests" / file,
                               *arguments], env={}, capture_output=True, text=True, check=False)

    def test_a_file_selects_its_tests(self):
        for file, expected in (("system/cluster/cluster_test.py", "cluster\n"),
                               ("system/clients/with_curl.py", "curl_quorate\n"),
                               ("stress/power/power_test.py", "--suite on-demand power\n"),
                               ("system/hostile_test.py", "--benchmark hostile\n")):
            self.assertEqual(self.call("select", file).stdout, expected)
        self.assertEqual(self.call("select", "support/server.py").returncode, 2)

    def test_a_file_in_parts_runs_once(self):
        file = (SOURCE / "tests/system/backup/bucket_test.py").resolve()
        tests = test_file.tests_of(BUILD, file)[1]
        self.assertGreater(len(tests), 1)
        self.assertEqual(len(test_file.commands_of(file, tests)), 1)

    def test_one_case_runs_and_a_wrong_name_fails(self):
        for case, status in (("OneFile.test_a_file_in_parts_runs_once", 0), ("OneFile.absent", 1)):
            done = self.call("run", "project/scripts/plan_test.py", case)
            self.assertEqual(done.returncode, status, done.stderr)
            self.assertIn("Ran 1 test ", done.stderr)


if __name__ == "__main__":
    unittest.main()
