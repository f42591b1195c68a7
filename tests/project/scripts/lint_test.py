"""scripts/lint.py finds each kind of problem and reports its location."""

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
import retired_words  # noqa: E402

HEADER = "// What is in it.\n#pragma once\n"


def problems(path, text):
    return [f"{number}: {message}" for number, message in lint.check_file(path, text)]


def retired(path, text):
    return [(number, message.split('"')[1])
            for number, message in retired_words.check_words(path, text)]


def includes(path, *lines):
    return [f"{number}: {message}"
            for number, message in include_edges.check_includes(path, lines)]


class IncludeEdges(unittest.TestCase):
    def test_folders_include_each_other_in_one_direction_only(self):
        self.assertEqual(includes("server/raft/a.cc", '#include "common/id.h"'), [])
        self.assertEqual(includes("server/raft/a.cc", "", '#include "server/mvcc/row.h"'),
                         ['2: server/raft must not include "server/mvcc/row.h"'])
        self.assertEqual(includes("common/a.h", '#include "server/raft/node.h"'),
                         ['1: common must not include "server/raft/node.h"'])
        self.assertEqual(includes("server/replica/a.h", '#  include "server/wal/wal.h"'),
                         ['1: server/replica must not include "server/wal/wal.h"'])

    def test_an_edge_does_not_know_another(self):
        self.assertEqual(includes("server/wal/a.cc", '#include "server/backend/sqlite/sqlite.h"'),
                         ['1: server/wal must not include "server/backend/sqlite/sqlite.h"'])

    def test_the_client_does_not_know_the_server(self):
        self.assertEqual(includes("ctl/v3/commands/a.cc", '#include "server/raft/types.h"'),
                         ['1: ctl/v3 must not include "server/raft/types.h"'])

    def test_the_parts_of_the_client_depend_on_its_shell(self):
        self.assertEqual(includes("ctl/v3/context.cc", '#include "ctl/shell/command.h"'), [])
        self.assertEqual(includes("ctl/shell/a.cc", '#include "ctl/v3/context.h"'),
                         ['1: ctl/shell must not include "ctl/v3/context.h"'])
        self.assertEqual(includes("ctl/v3/a.cc", '#include "ctl/offline/commands.h"'),
                         ['1: ctl/v3 must not include "ctl/offline/commands.h"'])

    def test_raft_and_mvcc_know_no_messages(self):
        for folder in ("server/raft", "server/mvcc"):
            self.assertEqual(includes(folder + "/a.cc", '#include "proto/rpc.pb.h"'),
                             [f'1: {folder} must not include "proto/rpc.pb.h"'])

    def test_a_folder_may_include_itself_and_its_subfolders(self):
        self.assertEqual(includes("server/mvcc/a.cc", '#include "server/mvcc/keytree/tree.h"'), [])
        self.assertEqual(includes("server/mvcc/keytree/a.cc", '#include "server/mvcc/row.h"'), [])
        self.assertEqual(includes("common/a.cc", '#include "common/grpc/call.h"'),
                         ['1: common must not include "common/grpc/call.h"'])

    def test_a_folder_without_a_row(self):
        self.assertEqual(includes("elsewhere/a.cc"),
                         ["1: elsewhere has no row in the table of include edges"])
        self.assertEqual(len(includes("server/raft/a.cc", '#include "node.h"')), 1)

    def test_tests_may_include_everything(self):
        self.assertEqual(includes("tests/unit/raft/a.cc", '#include "server/wiring/server.h"'), [])

    def test_libraries_stay_at_their_edge(self):
        self.assertEqual(includes("server/backend/a.cc", "#include <sqlite3.h>"), [])
        self.assertEqual(includes("server/mvcc/a.cc", "#include <sqlite3.h>"),
                         ["1: server/mvcc must not include <sqlite3.h>"])
        self.assertEqual(includes("server/raft/a.cc", "#include <boost/asio/post.hpp>"),
                         ["1: server/raft must not include <boost/asio/post.hpp>"])
        self.assertEqual(includes("server/mvcc/a.cc", "#include <boost/unordered_map.hpp>"), [])

    def test_libraries_stay_out_of_headers(self):
        self.assertEqual(includes("server/backend/a.h", "#include <sqlite3.h>"),
                         ["1: <sqlite3.h> belongs into .cc files"])

    def test_the_tables_name_only_existing_paths(self):
        folders = [*include_edges.FOLDERS, *" ".join(include_edges.FOLDERS.values()).split(),
                   *" ".join(include_edges.LIBRARIES.values()).split()]
        for path in [*folders, *include_edges.HEADERS, *lint.LONG_HEADERS]:
            self.assertTrue(os.path.exists(os.path.join(REPOSITORY, path)), path)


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

    def test_retired_words_in_names_and_comments(self):
        self.assertEqual(problems("common/a.cc", '\nint kAnswerBytes = 0;  // the whole state\n'),
                         ['2: "Answer" is retired: say response, respond',
                          '2: "whole state" is retired: say snapshot'])
        self.assertEqual(retired("server/ui/page/a.js", "// a survey\nlet isDamaged, mushroom;"),
                         [(1, "survey"), (2, "Damaged")])

    def test_retired_words_in_literals_except_those_of_tests(self):
        text = 'f("no room", R"(an\nanswer)", "the table is full");  // the table'
        self.assertEqual(retired("common/a.cc", text),
                         [(1, "room"), (2, "answer"), (2, "the table")])
        self.assertEqual(retired("tests/a.cc", text), [])
        self.assertEqual(retired("server/ui/page/a.js", "f(`${a} is silent`);  // it is silent"),
                         [(1, "is silent")])

    def test_a_retired_phrase_may_continue_in_the_next_line(self):
        self.assertEqual(retired("common/a.cc", '// the way\n// back\nf("it is "\n  "no JSON");'),
                         [(1, "the way back"), (3, "is no")])
        self.assertEqual(retired("docs/a.md", "\nServe version\n2."), [(2, "version 2")])

    def test_idiomatic_texts_are_not_retired(self):
        for text in ("There is no leader", "if there\nare no keys", "it is no longer kept",
                     "it is no larger than 1 MB", "that is no proof", "etcd version 3.5",
                     "format version 2", "a certificate authority (CA)", "Troubleshooting"):
            self.assertEqual(retired("docs/a.md", text), [], text)

    def test_released_texts_keep_their_words(self):
        self.assertEqual(retired("server/a.cc", 'f("this member is damaged", "it is damaged");'),
                         [(1, "damaged")])
        self.assertEqual(retired("server/net/http.h", "int authority;"), [])
        self.assertEqual(retired("server/net/tls/a.h", "int authority;"), [(1, "authority")])

    def test_only_the_prose_of_a_page_is_checked(self):
        text = ('```\ndamage\n```\n<a id="damage"></a>`no\nroom` [a](b.md#damage)\n'
                "[The processor](b.md)\n")
        self.assertEqual(retired("docs/a.md", text), [(6, "processor")])

    def test_retired_words_in_the_python_of_tests(self):
        text = 'def f():\n    """A piece."""\n    PATIENCE = "no room", \'an area\'  # an answer\n'
        self.assertEqual(problems("tests/a.py", text),
                         ['2: "piece" is retired: say chunk',
                          '3: "PATIENCE" is retired: say timeout',
                          '3: "answer" is retired: say response, respond'])

    def test_retired_words_in_the_name_of_a_test_case(self):
        text = '\nTEST_CASE_FIXTURE(World,\n  "a call gets "\n  "an answer") {\n  f("room");\n}\n'
        self.assertEqual(problems("tests/a.cc", text),
                         ['2: "answer" is retired: say response, respond'])

    def test_a_clause_is_not_the_subject_in_the_name_of_a_test_case(self):
        for name, word in (("who leaves loses its key", "who"),
                           ("a log opens; what is torn is cut", "what"),
                           ("a log opens, and what is torn is cut", "what")):
            self.assertEqual(problems("tests/a.cc", f'TEST_CASE("{name}") {{}}\n'),
                             [f'1: a clause with "{word}" is the subject: name the thing'])
        for name in ("whatever the size, a whole page is read", "the log says what failed"):
            self.assertEqual(problems("tests/a.cc", f'TEST_CASE("{name}") {{}}\n'), [])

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
        self.assertEqual(done.stdout, 'server/raft/a.h:4: server/raft must not include '
                                      '"server/wal/wal.h"\n1 files, 1 problems\n')
        self.assertEqual(done.returncode, 1)

    def test_a_folder_and_its_subfolder_must_not_include_each_other(self):
        files = {"server/raft/a.cc": '#include "server/raft/handlers/b.h"\n'}
        self.assertEqual(self.run_lint(files).returncode, 0)
        done = self.run_lint({**files, "server/raft/handlers/b.cc": '#include "server/raft/a.h"\n'})
        self.assertIn("server/raft -> server/raft/handlers -> server/raft:", done.stdout)
        self.assertEqual(done.returncode, 1)

    def test_the_words_of_the_docs_and_the_chart_are_checked(self):
        paths = ["README.md", "docs/a.md", "scripts/packaging/chart/files/alerts.yaml"]
        done = self.run_lint({path: "A founder " + "x" * 100 for path in [*paths, "tests/a.txt"]})
        self.assertEqual(done.stdout.splitlines()[:-1],
                         [f'{path}:1: "founder" is retired: say initial member' for path in paths])

    def test_passes(self):
        done = self.run_lint({"server/raft/a.h": HEADER + '\n#include "common/id.h"\n'})
        self.assertEqual((done.returncode, done.stdout), (0, "1 files, 0 problems\n"))


if __name__ == "__main__":
    unittest.main()
