"""The pages that show the measured figures: docs/performance.md has the whole table, README.md has
the most important rows under simpler names.
"""

import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
ALL, SHORT = ROOT / "docs/performance.md", ROOT / "README.md"

BETWEEN_MARKERS = re.compile(
    r"(?<=<!-- figures: begin \(scripts/bench\) -->\n).*?(?=<!-- figures: end -->)", re.DOTALL)

# Rows of the table, and their names in the README.
HEADLINES = {
    "put 1x1": "writes, one at a time",
    "put 10x100": "writes, 1,000 at a time",
    "linearizable range 10x100": "reads, 1,000 at a time",
    "memory after 1000k keys of 64 bytes": "memory with a million keys",
    "start with 1000k keys of 64 bytes": "start with a million keys",
}


def shown_in(page):
    """The table between the page's markers."""
    return BETWEEN_MARKERS.search(page.read_text(encoding="utf-8"))[0]


def headlines(table):
    """The README's table, made from the whole one."""
    head, rule, *rows = table.splitlines(keepends=True)
    row_of = {name_of(row): row for row in rows}
    return head + rule + "".join(
        row_of[name].replace(name, short, 1) for name, short in HEADLINES.items())


def name_of(row):
    return row.split("|")[1].strip()


def renewed(table, rows):
    """Replaces the table's rows that have the same names as `rows`, and appends the others."""
    lines = {name_of(line): line for line in table.splitlines(keepends=True)}
    lines.update((name_of(row), row) for row in rows.splitlines(keepends=True))
    return "".join(lines.values())


def write(rows, is_whole):
    table = rows if is_whole else renewed(shown_in(ALL), rows)
    for page, figures in ((ALL, table), (SHORT, headlines(table))):
        text = page.read_text(encoding="utf-8")
        page.write_text(BETWEEN_MARKERS.sub(lambda _, new=figures: new, text), encoding="utf-8")
