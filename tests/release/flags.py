"""Walks the help pages of both releases, and compares their commands and flags."""

import re
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

from release.findings import Findings, missing
from release.subject import Subject
from release.trees import CTL, SERVER, Tree

_FLAG = r"(?<![\w-])--?[A-Za-z][\w.-]*\w|(?<![\w-])-[A-Za-z]\b"


def flags_in(page: str) -> set[str]:
    """Reads lines such as "  -w, --write-out string   the format". Examples and descriptions may
    name other flags."""
    heads = re.findall(r"^(?: {2,3}| {6})(-\S+(?: \w+)?(?:(?<=,) -\S+|, -\S+)*)", page, re.M)
    obsolete = page.partition("Accepted from old command lines")[2].partition("\n\n")[0]
    return set(re.findall(_FLAG, " ".join([*heads, obsolete])))


def commands_in(page: str) -> set[str]:
    lists = re.findall(r"^(?:\S[^\n]*)?commands:?\n((?: +[^\n]+\n)+)", page, re.M | re.I)
    return {line.split()[0] for block in lists for line in block.splitlines()}


def _walk(directory: Path, *words: str) -> Iterator[str]:
    ask = [] if words[-1] == "options" else ["--help"]
    done = subprocess.run([directory / words[0], *words[1:], *ask], text=True, check=False,
                          stdin=subprocess.DEVNULL, capture_output=True, timeout=60)
    if done.returncode != 0:
        return
    page = done.stdout + done.stderr
    yield " ".join(words)
    yield from (" ".join([*words, flag]) for flag in flags_in(page))
    for command in commands_in(page) - {"help", *words[-1:]}:
        yield from _walk(directory, *words, command)


def _all_flags(tree: Tree) -> set[str]:
    server, ctl = tree.programs(SERVER, CTL)
    with tempfile.TemporaryDirectory(prefix="quorate-flags-") as directory:
        for name, program in (("quorate", server), ("quoratectl", ctl), ("etcdutl", ctl)):
            Path(directory, name).symlink_to(program)
        tops = ("quorate", "quorate gateway start", "quoratectl", "quoratectl options",
                "quoratectl --v2", "etcdutl", "etcdutl options")
        return {flag for top in tops for flag in _walk(Path(directory), *top.split())}


def check(subject: Subject) -> Findings:
    return missing(_all_flags(subject.old), _all_flags(subject.new), "commands and flags")
