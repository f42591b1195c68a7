"""scripts/tidy_units.py selects the translation units that show a change."""

import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

SCRIPT = Path(sys.argv.pop(1), "scripts", "tidy_units.py").resolve()
UNITY = "build/a-unity0.cpp"


class Units(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.root = Path(directory.name).resolve()
        commands = [{"directory": f"{self.root}/build", "file": file}
                    for file in ("a-unity0.cpp", "../b/one.cc", "../b/new.cc")]
        for path, text in {
            ".gitignore": "build\n",
            "a/one.cc": '#include "a/one.h"\n', "a/one.h": "", "a/two.cc": "",
            "b/one.cc": '#include "a/one.h"\n#include "c/outer.h"\n',
            "c/outer.h": '#include "c/inner.h"\n', "c/inner.h": "",
            UNITY: f"#include<{self.root}/a/one.cc>\n#include<{self.root}/b/../a/two.cc>\n",
            "build/compile_commands.json": json.dumps(commands),
        }.items():
            self.append(path, text)
        self.run_here("git", "init", "-q")
        self.run_here("git", "add", ".")
        self.tree = self.run_here("git", "write-tree").strip()

    def run_here(self, *words):
        return subprocess.check_output(words, cwd=self.root, text=True)

    def append(self, path, text="// changed\n"):
        (self.root / path).parent.mkdir(exist_ok=True)
        with open(self.root / path, "a", encoding="utf-8") as file:
            file.write(text)

    def units(self):
        return self.run_here(SCRIPT, "build", self.tree).replace(f"{self.root}/", "").split()

    def test_no_change_selects_nothing(self):
        self.assertEqual(self.units(), [])

    def test_a_source_selects_its_unit(self):
        self.append("a/two.cc")
        self.assertEqual(self.units(), [UNITY])

    def test_a_new_source_counts_before_it_is_added(self):
        self.append("b/new.cc")
        self.assertEqual(self.units(), ["b/new.cc"])

    def test_a_header_selects_its_users_in_its_folder(self):
        self.append("a/one.h")
        self.assertEqual(self.units(), [UNITY])

    def test_a_header_without_such_users_selects_the_others(self):
        self.append("c/inner.h")
        self.assertEqual(self.units(), ["b/one.cc"])


if __name__ == "__main__":
    unittest.main()
