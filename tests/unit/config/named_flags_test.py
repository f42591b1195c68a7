"""Every flag and command that a message or a help page names must exist, and the manual lists
every flag of the server that etcd does not have."""

import functools
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
FLAG = re.compile(r"(?<![\w-])--([a-z][a-z0-9-]*[a-z0-9])(?![\w{-])")
TOKEN = re.compile(
    r'''//[^\n]*|R"\((.*?)\)"|'(?:[^'\\\n]|\\.)'|((?:"(?:[^"\\\n]|\\.)*"\s*)+)''', re.S)
COMMAND = re.compile(
    r"(?:^|[`'(]|\\[nt]|: |  |\| )(quoratectl|etcdctl|etcdutl)((?: [^\s`'\\#|;,)]+)+)")
# This program has flags of its own.
OTHER_PROGRAMS = ("server/wal/dump",)
OTHERS_FLAGS = {"data-binary", "init", "wait"}  # of curl, of git, and of an editor


def messages(*folders):
    """The file and the text of each string literal. Adjacent literals are one."""
    for path in sorted(path for folder in folders for path in (ROOT / folder).rglob("*.[ch]*")):
        name = str(path.relative_to(ROOT))
        if path.suffix not in (".cc", ".h") or name.startswith(OTHER_PROGRAMS):
            continue
        for raw, plain in TOKEN.findall(path.read_text()):
            yield name, raw or "".join(re.findall(r'"((?:[^"\\]|\\.)*)"', plain))


def output(*words):
    done = subprocess.run(words, capture_output=True, text=True, check=False)
    return done.stdout + done.stderr


def listed_flags(page):
    lines = re.findall(r"^ +((?:-\w, )?--[\w.-]+)", page, re.M)
    return {line.rpartition("--")[2] for line in lines}


@functools.cache
def page_of(*command):
    """Returns the flags and the subcommands in one command's help page."""
    page = output(*command, "--help")
    lists = re.findall(r"^(?:\S[^\n]*)?commands:?\n((?: +[^\n]+\n)+)", page, re.M | re.I)
    return listed_flags(page), {line.split()[0] for block in lists for line in block.splitlines()}


def defined_in_ctl():
    """Returns all flags of quoratectl. Reading the sources is faster than a hundred help pages."""
    sources = "".join(path.read_text() for path in (ROOT / "ctl").rglob("*.cc"))
    declared = (r'(?:\.add\(|add_flag\(\s*\{\.name =|TimeFlag \w+\{flags\(\),)\s*"([\w-]+)[",]'
                r'|\{\s*"([\w-]+)(?:, \w+)?",\s*(?:FlagSpec::)?Kind::')
    return {"v2", *(v3 or v2 for v3, v2 in re.findall(declared, sources))}


class Messages(unittest.TestCase):
    def test_every_flag_exists(self):
        page = output(SERVER, "--help")
        old_names = page.partition("Accepted from old command lines")[2].partition("\n\n")[0]
        known = listed_flags(page) | set(FLAG.findall(old_names)) | {"help"} | defined_in_ctl()
        known |= OTHERS_FLAGS | listed_flags(output(SERVER, "gateway", "start", "--help"))
        named = {(file, flag) for file, text in messages("server", "ctl", "common")
                 for flag in FLAG.findall(text)}
        self.assertGreater(len(named), 100)
        self.assertEqual(sorted(each for each in named if each[1] not in known), [])

    def test_every_command_exists_and_takes_its_flags(self):
        folder = self.enterContext(tempfile.TemporaryDirectory(prefix="quorate-names-"))
        utility = os.path.join(folder, "etcdutl")
        os.symlink(CTL, utility)
        shared = listed_flags(output(CTL, "options"))
        count = 0
        for file, text in messages("server", "ctl", "common"):
            for program, line in COMMAND.findall(text):
                words = line.partition(" -- ")[0].replace(" -u root ", " ").split()
                if words[0] in ("version:", "{}"):
                    continue
                command = [utility if program == "etcdutl" else CTL]
                if file.startswith("ctl/v2/") or "--v2" in words:
                    command.append("--v2")
                count += 1
                with self.subTest(file=file, line=program + line):
                    flags = set(shared) | {"v2"}
                    for word in (word for word in words if not word.startswith("-")):
                        own, below = page_of(*command)
                        flags |= own
                        if not below:
                            break
                        self.assertIn(word.rstrip(".:"), below)
                        command.append(word.rstrip(".:"))
                    flags |= page_of(*command)[0]
                    self.assertLessEqual(set(FLAG.findall(" ".join(words))), flags)
        self.assertGreater(count, 50)


class Manual(unittest.TestCase):
    def test_the_manual_lists_exactly_the_flags_that_etcd_does_not_have(self):
        lines = (ROOT / "tests/unit/config/etcd_flags.txt").read_text().splitlines()
        of_etcd = {name for line in lines if not line.startswith("#") for name in line.split()}
        section = (ROOT / "docs/configuration.md").read_text().split(
            "## Flags that etcd does not have")[1].partition("\n## ")[0]
        first_cells = " ".join(re.findall(r"^\|[^|]*", section, re.M))
        self.assertEqual(set(FLAG.findall(first_cells)),
                         listed_flags(output(SERVER, "--help")) - of_etcd)


if __name__ == "__main__":
    SERVER, CTL = map(os.path.abspath, sys.argv[1:3])
    unittest.main(argv=sys.argv[:1] + sys.argv[3:])
