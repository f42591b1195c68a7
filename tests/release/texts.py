"""Finds the texts that the previous release has promised and that today's programs no longer have.
MESSAGES lists them. A release without that page has promised all quotes of its manual.

A quote mixes fixed words with values: "Put back 2 keys." The fixed words are the longest runs that
occur in the previous release's string literals. Each run must occur in today's literals too.
"""

import re
from collections.abc import Iterator

from release.findings import Findings
from release.literals import literals_of
from release.subject import Subject

MESSAGES = "docs/reference/messages.md"
NOTES = "docs/CHANGELOG.md"
_BLOCK = re.compile(r"^ *```(\w*)\n(.*?)^ *```", re.DOTALL | re.MULTILINE)
_SPAN = re.compile(r"`([^`]+)`")


def quotes_in(page: str) -> list[str]:
    """Code spans, quoted words, and the lines of output. Other parts compare JSON."""
    prose = _BLOCK.sub("", page)
    quotes = _SPAN.findall(prose) + re.findall(r'"([^"]+)"', _SPAN.sub("", prose))
    quotes += [line for kind, block in _BLOCK.findall(page) if kind in ("console", "text")
               for line in block.splitlines() if not line.lstrip().startswith(("$ ", "> ", "{"))]
    return [" ".join(quote.split()) for quote in quotes]


def fixed_runs(quote: str, literals: str) -> Iterator[str]:
    """Short runs match by chance. So a run needs three words, or two at the start of the quote,
    unless it is the whole quote."""
    tokens = re.findall(r"\s*(?:\w+|\S)", quote)
    end = 0
    for start in range(len(tokens)):
        reached = end = max(start, end)
        while end < len(tokens) and "".join(tokens[start:end + 1]).strip() in literals:
            end += 1
        run = "".join(tokens[start:end]).strip()
        word_count = sum(bool(re.search("[A-Za-z]{2}", word)) for word in run.split())
        if end > reached and word_count >= (1 if run == quote else 3 if start else 2):
            yield run.strip(" .,:;!")


def compare(pages: dict[str, str], old: str, new: str, notes: str) -> Findings:
    """`old` and `new` hold the literals of a release, one on each line."""
    listed = quotes_in(notes)
    places = {run: f"{name} quotes `{quote}`" for name, page in reversed(pages.items())
              for quote in quotes_in(page) for run in fixed_runs(quote, old)}
    findings = Findings(f"{len(places)} quoted texts")
    for run, place in sorted(places.items()):
        if run in new:
            continue
        if any(run in quote for quote in listed):
            findings.documented[run] = f"reworded, and {NOTES} lists it"
        else:
            findings.differences[run] = f"{place}; keep the text, or list it in {NOTES}"
    return findings


def check(subject: Subject) -> Findings:
    old, new = ("\n".join(literals_of(tree.source, "common", "ctl", "server"))
                for tree in (subject.old, subject.new))
    names = [MESSAGES] if (subject.old.source / MESSAGES).exists() else subject.old.manual()
    pages = {name: (subject.old.source / name).read_text() for name in names}
    return compare(pages, old, new, (subject.new.source / NOTES).read_text())
