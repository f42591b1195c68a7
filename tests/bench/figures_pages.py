"""Shows results as Markdown, and writes them into the pages: docs/performance.md has every
published row, and shows docs/performance.svg. README.md has a few rows of the summary. The summary
and the other parts in OWN_MARKERS can be renewed alone."""

import dataclasses
import re
from pathlib import Path

import cluster_rows
import command_rows
import cost_rows
import defrag_rows
import server_rows
import zone_rows
from chart import chart_of
from results import OVERLOADED, SATURATED, STALLED, Results, Row, median_with_spread, comparison_of

ROOT = Path(__file__).resolve().parents[2]
ALL, SHORT, CHART = ROOT / "docs/performance.md", ROOT / "README.md", ROOT / "docs/performance.svg"

# The README shows these rows of the summary, and a cost in which etcd is better.
HEADLINES = ("puts, 300 clients", "reads, 300 clients", "pause after kill -9 of the leader",
             "memory of a member")
COMMAND_HEADLINES = (command_rows.GET, f"{command_rows.SAVE}, {command_rows.MILLION}",
                     f"{command_rows.RESTORE}, {command_rows.MILLION}")
COST_HEADLINE = cost_rows.STEADY.disk_row
COST_SECTIONS = (cost_rows.SECTION, zone_rows.SECTION)
OWN_MARKERS = {**dict.fromkeys(COST_SECTIONS, "costs"), defrag_rows.SECTION: "defrag",
               server_rows.V2_SECTION: "v2", command_rows.SECTION: "summary"}

MEDIANS = "\nEach figure is a median, with the lowest and highest run in brackets."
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
               f"Hardware: {results.hardware}.{MEDIANS}")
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


def is_in_summary(section: str, name: str) -> bool:
    return (section == command_rows.SECTION
            or (section == cluster_rows.SECTION and name in HEADLINES))


def headlines(summary: str, costs: str) -> str:
    """The README's table, from two reports. The costs keep their caption if it is another."""
    caption = summary.partition("\n\n")[0]
    head, rule, *rows = (line for line in (summary + costs).splitlines() if line.startswith("|"))
    table = "\n".join([head.replace(cluster_rows.SECTION, "benchmark"), rule,
                       *(row for name in (*HEADLINES, *COMMAND_HEADLINES, COST_HEADLINE)
                         for row in rows if row.startswith(f"| {name} |"))])
    parts = [caption, table, *footnotes_of(table)]
    if (other := costs.partition("\n\n")[0]) not in ("", caption):
        parts.append("The last row: " + other.replace(MEDIANS, ""))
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
    return headlines(shown_in(ALL, "summary"), shown_in(ALL, "costs"))


def parts_of(results: Results) -> dict[str, Results]:
    """The published rows by their markers. The summary repeats a few rows of the main figures, so a
    run of only the summary must not replace those figures."""
    rows = results.published().rows
    summary = [row for row in rows if is_in_summary(row.section, row.name)]
    parts: dict[str, list[Row]] = {}
    if rows != summary:
        for row in rows:
            parts.setdefault(OWN_MARKERS.get(row.section, "figures"), []).append(row)
    if summary:
        parts["summary"] = summary
    return {name: dataclasses.replace(results, rows=part) for name, part in parts.items()}


def write(results: Results) -> None:
    parts = parts_of(results)
    for name, part in parts.items():
        replace_between_markers(ALL, name, report_of(part))
    replace_between_markers(SHORT, "figures", readme_figures())
    if "figures" in parts:
        CHART.write_text(chart_of(parts["figures"]), encoding="utf-8")
