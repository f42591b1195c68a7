"""scripts/lint.py finds each kind of problem and reports its location."""

import glob
import os
import subprocess
import sys
import tempfile
import unittest

REPOSITORY = os.path.abspath(sys.argv.pop(1))
SCRIPTS = os.path.join(REPOSITORY, "scripts")
sys.path.insert(0, SCRIPTS)

import include_edges  # noqa: E402
import lint  # noqa: E402

HEADER = "// What is in it.\n#pragma once\n"


def problems(path, text):
    return [f"{number}: {message}" for number, message in lint.check_file(path, text)]


def includes(path, *lines):
    return [f"{number}: {message}"
            for number, message in include_edges.check_includes(path, lines)]


class IncludeEdges(unittest.TestCase):
    def test_a_layer_includes_itself_and_lower_layers_only(self):
        layers = (("common/text", "proto"), ("server/mvcc/txn", "server/bootstrap/decision"),
                  ("server/replica/core",), ("server/wal", "server/a_new_folder/below"),
                  ("server", "server/bootstrap/probe"), ("ctl/v3",))
        ranks = {folder: rank for rank, folders in enumerate(layers) for folder in folders}
        for here in ranks:
            for there in ranks:
                found = includes(f"{here}/a.cc", f'#  include "{there}/b.h"')
                self.assertEqual(bool(found), ranks[there] > ranks[here], (here, there))

    def test_a_pure_folder_includes_no_header_for_io(self):
        for header in ("<sqlite3.h>", "<boost/asio/post.hpp>", '"common/dial/dialer.h"'):
            self.assertEqual(includes("server/backend/a.cc", f"#include {header}"), [])
            self.assertEqual(includes("server/replica/core/a.cc", "", f"#include {header}"),
                             [f'2: the replica must not include "{header[1:-1]}", which does I/O'])
        self.assertEqual(includes("server/mvcc/a.cc", "#include <boost/unordered_map.hpp>"), [])

    def test_an_include_is_written_from_the_top(self):
        self.assertEqual(len(includes("server/raft/a.cc", '#include "node.h"')), 1)

    def test_tests_include_everything_and_programs_include_no_test(self):
        self.assertEqual(includes("tests/unit/raft/a.cc", '#include "server/wiring/server.h"'), [])
        self.assertEqual(len(includes("ctl/a.cc", '#include "tests/support/peers/port.h"')), 1)

    def test_the_tables_name_only_existing_paths(self):
        for path in sum(include_edges.LAYERS.values(), tuple(lint.LONG_HEADERS)):
            self.assertTrue(glob.glob(path, root_dir=REPOSITORY), path)


class Cycles(unittest.TestCase):
    def cycles(self, *edges):
        return [message.split(":")[0] for _, message in include_edges.check_cycles(edges)]

    def test_a_cycle_names_its_folders_in_the_order_of_the_includes(self):
        self.assertEqual(self.cycles(("a", "a/b"), ("a/b", "a/c"), ("a", "a/c")), [])
        self.assertEqual(self.cycles(("a", "a/b"), ("a/b", "a/c"), ("a/c", "a")),
                         ["the includes form a cycle, a -> a/b -> a/c -> a"])


class HouseRules(unittest.TestCase):
    def test_sizes(self):
        self.assertEqual(problems("common/a.h", HEADER + "\n" * 148), [])
        self.assertEqual(problems("common/a.h", HEADER + "\n" * 149),
                         ["1: 150 lines without comments; a header has fewer than 150"])
        self.assertEqual(problems("common/a.cc", "\n" * 599), [])
        self.assertEqual(problems("common/a.cc", "\n" * 600),
                         ["1: 600 lines without comments; a source has fewer than 600"])

    def test_comments_do_not_count_toward_the_length(self):
        for path, comment, code in (("common/a.cc", "  // Why.\n", "int a;  // why\n"),
                                    ("a/b.js", "/**\n * Why.\n */\n", "/* why */ a(); /* so */\n"),
                                    ("a/b.py", '# Why.\n"""Why.\n\nSo."""\n', "a = 1  # why\n")):
            self.assertEqual(problems(path, (comment + code) * 599), [])
            self.assertEqual(len(problems(path, (comment + code) * 600)), 1)

    def test_a_long_header_leaves_the_list_when_short(self):
        for path in lint.LONG_HEADERS:
            self.assertEqual(problems(path, HEADER + "\n" * 149), [])
            self.assertEqual(len(problems(path, HEADER + "\n" * 148)), 1)
            self.assertEqual(len(problems(path, HEADER + "\n" * (lint.LONG_HEADER_LINES - 1))), 1)

    def test_columns_count_characters(self):
        self.assertEqual(problems("a/meson.build", "é" * 100 + "\n"), [])
        self.assertEqual(problems("a/meson.build", "x" * 101 + "\n"),
                         ["1: 101 columns; 100 at most"])

    def test_headers(self):
        self.assertEqual(problems("common/a.h", "#pragma once\n"),
                         ["1: a header begins with a comment that says what is in it"])
        self.assertEqual(problems("common/a.h", "// A thing.\n"), ["1: a header has #pragma once"])

    def test_forbidden_words(self):
        for word in lint.FORBIDDEN:
            self.assertEqual(problems("tests/a.cc", f"\n  // {word}: later\n"),
                             [f"2: {word}: {lint.FORBIDDEN[word]}"])

    def test_names(self):
        for name in ("util", "string_utils", "misc", "test_helper", "lock_manager"):
            self.assertEqual(problems(f"common/{name}.cc", ""), ["1: this name names nothing"])
        self.assertEqual(problems("common/utility_types.cc", ""), [])

    def test_a_statement_must_not_look_like_a_declaration_of_modules(self):
        self.assertEqual(problems("common/a.cc", "  import.done = [] {};\n  import_file();\n"),
                         ['1: clang-format misreads a line that begins with "import": rename it'])

    def test_python(self):
        self.assertEqual(len(problems("tests/a.py", "def f(:\n")), 1)
        self.assertEqual(problems("tests/a.py", "def f():\n    return 1\n"), [])

    def test_line_ends(self):
        self.assertEqual(problems("tests/a.cc", "int x;"), ["1: the last line has no end"])
        self.assertEqual(problems("tests/a.cc", "int x; \n"), ["1: blanks at the end of the line"])


class WholeProgram(unittest.TestCase):
    def run_lint(self, files):
        with tempfile.TemporaryDirectory() as root:
            subprocess.run(["git", "init", "-q", root], check=True)
            for path, text in files.items():
                os.makedirs(os.path.join(root, os.path.dirname(path)), exist_ok=True)
                with open(os.path.join(root, path), "w", encoding="utf-8") as file:
                    file.write(text)
            return subprocess.run([os.path.join(SCRIPTS, "lint.py"), root], capture_output=True,
                                  text=True, check=False)

    def test_lint_prints_the_file_and_line_and_fails(self):
        done = self.run_lint({"server/raft/a.h": HEADER + '\n#include "server/wal/wal.h"\n'})
        self.assertEqual(done.stdout, 'server/raft/a.h:4: the pure parts must not include '
                                      '"server/wal/wal.h", which belongs to the edges\n'
                                      '1 files, 1 problems\n')
        self.assertEqual(done.returncode, 1)

    def test_a_folder_and_its_subfolder_must_not_include_each_other(self):
        files = {"server/raft/a.cc": '#include "server/raft/handlers/b.h"\n'}
        self.assertEqual(self.run_lint(files).returncode, 0)
        done = self.run_lint({**files, "server/raft/handlers/b.cc": '#include "server/raft/a.h"\n'})
        self.assertIn("server/raft -> server/raft/handlers -> server/raft:", done.stdout)
        self.assertEqual(done.returncode, 1)

    def test_passes(self):
        done = self.run_lint({"server/raft/a.h": HEADER + '\n#include "common/id.h"\n'})
        self.assertEqual((done.returncode, done.stdout), (0, "1 files, 0 problems\n"))


if __name__ == "__main__":
    unittest.main()
