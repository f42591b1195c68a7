"""Shows results as Markdown, and writes them into the pages: docs/performance.md has every
published row, and shows docs/performance.svg. README.md has a few rows. The sections
of OWN_MARKERS can be renewed alone."""

import dataclasses
import re
from pathlib import Path

import cost_rows
import defrag_rows
import server_rows
import zone_rows
from chart import chart_of
from results import OVERLOADED, SATURATED, STALLED, Results, Row, median_with_spread, comparison_of

ROOT = Path(__file__).resolve().parents[2]
ALL, SHORT, CHART = ROOT / "docs/performance.md", ROOT / "README.md", ROOT / "docs/performance.svg"

# The README shows these rows of the first table, and a cost in which etcd is better.
HEADLINES = ("puts, 300 clients", "reads, 300 clients", "pause after kill -9 of the leader",
             "memory of a member")
COST_HEADLINE = cost_rows.STEADY.disk_row
COST_SECTIONS = (cost_rows.SECTION, zone_rows.SECTION)
OWN_MARKERS = {**dict.fromkeys(COST_SECTIONS, "costs"), defrag_rows.SECTION: "defrag",
               server_rows.V2_SECTION: "v2"}

MARKS = {SATURATED: "†", OVERLOADED: "‡", STALLED: "§"}
FOOTNOTES = {
    "†": "The load generator was saturated, so the server may be faster than this.",
    "‡": "The server did not keep up with the fixed rate, so the row has no ratio.",
    "§": "In at least one run, the machine itself stalled for half of that run's figure or longer.",
}


def cell_of(row: Row, contender: str) -> str:
    if contender not in row.values:
        return ""
    marks = "".join(mark for note, mark in MARKS.items() if row.has_note(contender, note))
    return f"{median_with_spread(row.values[contender])} {marks}".rstrip()


def table_of(section: str, rows: list[Row], contenders: list[str]) -> str:
    old, new = contenders
    lines = [f"| {section} | unit | {old} | {new} | {new} is | runs |",
             "|---|---|---:|---:|---|---:|"]
    for row in rows:
        runs = min(len(values) for values in row.values.values())
        lines.append(f"| {row.name} | {row.unit} | {cell_of(row, old)} | {cell_of(row, new)} | "
                     f"{comparison_of(row, contenders) or ''} | {runs} |")
    return "\n".join(lines)


def footnotes_of(text: str) -> list[str]:
    return [f"{mark} {footnote}" for mark, footnote in FOOTNOTES.items() if mark in text]


def caption_of(results: Results) -> str:
    old, new = results.versions
    caption = (f"{new} vs. {old}, measured on {results.date}.\n"
               f"Hardware: {results.hardware}.\n"
               "Each figure is a median, with the lowest and highest run in brackets.")
    if results.is_quick:
        caption += "\n**This was a quick run: the stores had a tenth of their size.**"
    if results.is_loaded:
        caption += (f"\n**The machine was loaded: other programs used {results.others_share:.0%} "
                    "of its CPU time. Do not rely on these figures.**")
    return caption


def report_of(results: Results) -> str:
    tables = [table_of(section, rows, results.contenders)
              for section, rows in results.sections().items()]
    return "\n\n".join([caption_of(results), *tables, *footnotes_of("".join(tables))]) + "\n"


def headlines(figures: str, costs: str) -> str:
    """The README's table, from two reports. The costs keep their caption if it is another."""
    caption, first, *_ = figures.split("\n\n")
    head, rule, *rows = first.splitlines()
    row_of = {row.split("|")[1].strip(): row for row in rows}
    table = "\n".join([head, rule, *(row_of[name] for name in HEADLINES if name in row_of),
                       *(row for row in costs.splitlines() if f"| {COST_HEADLINE} |" in row)])
    parts = [caption, table, *footnotes_of(table)]
    if (other := costs.partition("\n\n")[0]) not in ("", caption):
        parts.append(f"The last row: {other}")
    return "\n\n".join(parts) + "\n"


def between_markers(name: str) -> re.Pattern[str]:
    return re.compile(
        rf"(?<=<!-- {name}: begin \(scripts/bench\) -->\n).*?(?=<!-- {name}: end -->)", re.DOTALL)


def replace_between_markers(page: Path, name: str, text: str) -> None:
    before, after = between_markers(name).split(page.read_text(encoding="utf-8"))
    page.write_text(before + text + after, encoding="utf-8")


def shown_in(page: Path, name: str = "figures") -> str:
    """The text between the page's markers."""
    found = between_markers(name).search(page.read_text(encoding="utf-8"))
    if found is None:
        raise ValueError(f"{page} lacks the markers of its figures")
    return found[0]


def readme_figures() -> str:
    """The README's figures, as they follow from docs/performance.md."""
    return headlines(shown_in(ALL), shown_in(ALL, "costs"))


def write(results: Results) -> None:
    parts: dict[str, Results] = {}
    for row in results.published().rows:
        marker = OWN_MARKERS.get(row.section, "figures")
        parts.setdefault(marker, dataclasses.replace(results, rows=[])).rows.append(row)
    for name, part in parts.items():
        replace_between_markers(ALL, name, report_of(part))
    replace_between_markers(SHORT, "figures", readme_figures())
    if "figures" in parts:
        CHART.write_text(chart_of(parts["figures"]), encoding="utf-8")
