#!/usr/bin/python3 -B
"""Checks what the compiler and clang-format do not: sizes, names, forbidden words, include edges.

    lint.py [DIRECTORY]      default: the repository this file is in

Prints file:line: message for each problem and exits with 1 if there is any.
"""

import os
import re
import subprocess
import sys
from collections.abc import Iterator, Sequence

from include_edges import check_cycles, check_includes, folder_edges

# Each problem is a line number and a message.
Problems = Iterator[tuple[int, str]]

COLUMNS_MAX = 100
# Exclusive limits. Comments do not count, so that nobody shortens an explanation to make it fit.
HEADER_LINES = 150
SOURCE_LINES = 600

# These headers may exceed HEADER_LINES until they are split, but must stay below this limit.
LONG_HEADER_LINES = 260
LONG_HEADERS = {
    "server/raft/node.h",
}

# The words are concatenated so that lint does not report this file.
FORBIDDEN = {
    "TO" + "DO": "finish it, or write down what is missing where users read it",
    "FIX" + "ME": "fix it",
    "asio::" + "detached": "nobody waits for what is spawned so, nor sees it fail",
}
FORBIDDEN_WORD = re.compile("|".join(rf"\b{re.escape(word)}\b" for word in FORBIDDEN))
NAMES_NOTHING = re.compile(r"(^|_)(utils?|misc|helpers?|managers?)$")
MODULE_WORD = re.compile(r"\s*(import|module)\b")
# Comments that fill their lines. Python's docstrings are comments too.
SLASH_COMMENT = re.compile(r"^ *(//.*|/\*((?!\*/)[\s\S])*\*/)\n", re.MULTILINE)
HASH_COMMENT = re.compile(r'^ *(#.*|"""\w((?!""")[\s\S])*""")\n', re.MULTILINE)


def is_cpp(path: str) -> bool:
    # The precompiled header lists libraries, and no source includes it.
    return path.endswith((".cc", ".h")) and not path.startswith("common/precompiled/header/")


def is_source(path: str) -> bool:
    """True for the hand-written files that are checked."""
    name = os.path.basename(path)
    return (is_cpp(path) or path.endswith((".py", ".sh", ".js", ".css")) or name == "meson.build"
            or os.path.dirname(path) in ("scripts", ".ci"))


def count_without_comments(path: str, lines: Sequence[str]) -> int:
    comment = SLASH_COMMENT if path.endswith((".cc", ".h", ".js", ".css")) else HASH_COMMENT
    return comment.sub("", "".join(line + "\n" for line in lines)).count("\n")


def check_length(path: str, lines: Sequence[str]) -> Problems:
    kind, below = ("a header", HEADER_LINES) if path.endswith(".h") else ("a source", SOURCE_LINES)
    if path in LONG_HEADERS:
        below = LONG_HEADER_LINES
    count = count_without_comments(path, lines)
    if count >= below:
        yield 1, f"{count} lines without comments; {kind} has fewer than {below}"
    elif below == LONG_HEADER_LINES and count < HEADER_LINES:
        yield 1, "is short enough now: take it out of LONG_HEADERS in scripts/lint.py"


def check_header(lines: Sequence[str]) -> Problems:
    if not lines or not lines[0].startswith("//"):
        yield 1, "a header begins with a comment that says what is in it"
    if "#pragma once" not in lines:
        yield 1, "a header has #pragma once"


def check_lines(lines: Sequence[str]) -> Problems:
    for number, line in enumerate(lines, 1):
        if len(line) > COLUMNS_MAX:
            yield number, f"{len(line)} columns; {COLUMNS_MAX} at most"
        if line != line.rstrip():
            yield number, "blanks at the end of the line"
        word = FORBIDDEN_WORD.search(line)
        if word:
            yield number, f"{word[0]}: {FORBIDDEN[word[0]]}"


def check_module_words(lines: Sequence[str]) -> Problems:
    """clang-format takes such a statement for a declaration of C++ modules, and skips to the next
    semicolon. If it skips a brace, it misformats the rest of the file, and its check agrees."""
    for number, line in enumerate(lines, 1):
        word = MODULE_WORD.match(line)
        if word:
            yield number, f'clang-format misreads a line that begins with "{word[1]}": rename it'


def check_python(path: str, lines: Sequence[str]) -> Problems:
    try:
        compile("\n".join(lines) + "\n", path, "exec")
    except SyntaxError as error:
        yield error.lineno or 1, f"Python: {error.msg}"


def check_file(path: str, text: str) -> Problems:
    lines = text.split("\n")
    if lines[-1] == "":
        lines.pop()
    else:
        yield len(lines), "the last line has no end"
    if NAMES_NOTHING.search(os.path.splitext(os.path.basename(path))[0]):
        yield 1, "this name names nothing"
    yield from check_length(path, lines)
    yield from check_lines(lines)
    if path.endswith(".h"):
        yield from check_header(lines)
    if is_cpp(path):
        yield from check_includes(path, lines)
        yield from check_module_words(lines)
    if path.endswith(".py"):
        yield from check_python(path, lines)


def files_in(root: str) -> list[str]:
    """Returns the files that git tracks or would add."""
    listed = subprocess.run(
        ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"],
        cwd=root, check=True, capture_output=True, text=True)
    paths = sorted(set(listed.stdout.split("\0")) - {""})
    return [path for path in paths if os.path.isfile(os.path.join(root, path))]


def main() -> int:
    root = sys.argv[1] if len(sys.argv) > 1 else os.path.dirname(os.path.dirname(
        os.path.abspath(__file__)))
    files = [path for path in files_in(root) if is_source(path)]
    problems = 0
    cpp_texts = {}
    for path in files:
        with open(os.path.join(root, path), encoding="utf-8") as file:
            text = file.read()
        if is_cpp(path):
            cpp_texts[path] = text
        for number, message in check_file(path, text):
            print(f"{path}:{number}: {message}")
            problems += 1
    for folder, message in check_cycles(folder_edges(cpp_texts)):
        print(f"{folder}: {message}")
        problems += 1
    print(f"{len(files)} files, {problems} problems")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
