"""The string literals in the programs' sources. The programs themselves would not do: the compiler
turns short strings into instructions."""

import re
from collections.abc import Iterator
from pathlib import Path

_STRING = r'"((?:\\.|[^"\\\n])*)"'
_TOKEN = re.compile(
    r"//[^\n]*|/\*.*?\*/|#include[^\n]*|'(?:\\.|[^'\\\n])'"  # skipped, since they may hold quotes
    rf'|R"(?P<mark>\w*)\((?P<raw>.*?)\)(?P=mark)"|(?P<plain>(?:{_STRING}\s*)+)', re.DOTALL)


def literals_in(code: str) -> Iterator[str]:
    """Adjacent literals are one. Each run of white space becomes one blank."""
    for token in _TOKEN.finditer(code):
        joined = "".join(re.findall(_STRING, token["plain"] or ""))
        text = token["raw"] or re.sub(
            r"\\(.)", lambda escape: " " if escape[1] in "nrt" else escape[1], joined)
        if text:
            yield re.sub(r"\s+", " ", text)


def literals_of(source: Path, *folders: str) -> set[str]:
    paths = (path for folder in folders for path in (source / folder).rglob("*"))
    return {text for path in paths if path.suffix in (".cc", ".h")
            for text in literals_in(path.read_text())}
