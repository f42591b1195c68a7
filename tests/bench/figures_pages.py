"""Shows results as Markdown, and writes them into the pages. docs/performance.md has the tables of
one run under one caption, and README.md quotes a few of its rows."""

import dataclasses
import re
from pathlib import Path

import cluster_rows
import command_rows
import cost_rows
import job_page
import job_rows
import zone_rows
from breadth import costs
from chart import chart_of
from results import (CUT_SHORT, OVERLOADED, SATURATED, STALLED, Results, Row, comparison_of,
                     median_with_spread)

ROOT = Path(__file__).resolve().parents[2]
ALL, SHORT = ROOT / "docs/performance.md", ROOT / "README.md"
CHART = ROOT / "docs/performance.svg"

# The README shows the first row with each of these names. The last is a loss by design.
HEADLINES = ("puts, 300 clients", "reads, 300 clients", "memory of a member", cost_rows.WRITTEN)
# The other sections stand between the markers "figures".
OWN_MARKERS = {command_rows.SECTION: "commands", cost_rows.SECTION: "costs",
               zone_rows.SECTION: "costs", **{each.section: "jobs" for each in job_rows.SCENARIOS}}
LOSS = re.compile(r" worse \|")  # a clear one; the jobs are single runs, and have no verdict
WORST_FEATURES = 10

MARKS = {SATURATED: "†", OVERLOADED: "‡", STALLED: "§", CUT_SHORT: "¶"}
FOOTNOTES = {
    "†": "The load generator was saturated, so the server may be faster than this.",
    "‡": "The server did not keep up with the fixed rate, so the row has no ratio.",
    "§": "In at least one run, the machine itself stalled for half of that run's figure or longer.",
    "¶": f"A restarted member did not serve within {cost_rows.CATCH_UP_SECONDS_MAX} s, so the load "
         "and the restarts ended early. The figure is a lower bound.",
}


def cell_of(row: Row, contender: str) -> str:
    if contender not in row.values:
        return ""
    marks = "".join(mark for note, mark in MARKS.items() if row.has_note(contender, note))
    return f"{median_with_spread(row.values[contender])} {marks}".rstrip()


def verdict_of(row: Row, contenders: list[str]) -> str:
    """A count of zero gives no ratio, but still wins against a server that never reaches zero."""
    old, new = (row.values.get(name) for name in contenders)
    if row.unit == "count" and old and new:
        if max(old) == 0 < min(new):
            return "worse"
        if max(new) == 0 < min(old):
            return "better"
    return str(comparison_of(row, contenders) or "")


def table_of(section: str, rows: list[Row], contenders: list[str]) -> str:
    old, new = contenders
    lines = [f"| {section} | unit | {old} | {new} | {new} is | runs |",
             "|---|---|---:|---:|---|---:|"]
    for row in rows:
        runs = min(len(values) for values in row.values.values())
        lines.append(f"| {row.name} | {row.unit} | {cell_of(row, old)} | {cell_of(row, new)} | "
                     f"{verdict_of(row, contenders)} | {runs} |")
    return "\n".join(lines)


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


def with_footnotes(*tables: str) -> str:
    footnotes = [f"{mark} {text}" for mark, text in FOOTNOTES.items() if mark in "".join(tables)]
    return "\n\n".join([*tables, *footnotes]) + "\n"


def tables_of(results: Results) -> str:
    return with_footnotes(*(table_of(section, rows, results.contenders)
                            for section, rows in results.sections().items()))


def report_of(results: Results) -> str:
    return f"{caption_of(results)}\n\n{tables_of(results)}"


def headlines(caption: str, tables: str) -> str:
    """The README's figures. A sentence after them names every row of `tables` that etcd wins."""
    head, rule, *rows = (line for line in tables.splitlines() if line.startswith("|"))
    first = {row.split(" | ")[0][2:]: row for row in reversed(rows)}
    table = "\n".join([head.replace(cluster_rows.SECTION, "benchmark"), rule,
                       *(first[name] for name in HEADLINES if name in first)])
    text = f"{caption}\n{with_footnotes(table)}"
    if losses := [f"*{row.split(' | ')[0][2:]}*" for row in rows if LOSS.search(row)]:
        text += ("\nOf [the main benchmarks](docs/performance.md), etcd is ahead in these: "
                 f"{'; '.join(losses)}.\n")
    return text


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
    markers = dict.fromkeys(["figures", *OWN_MARKERS.values()])
    return headlines(shown_in(ALL, "caption"), "".join(shown_in(ALL, name) for name in markers))


def parts_of(results: Results) -> dict[str, Results]:
    """The rows by their markers."""
    parts: dict[str, list[Row]] = {}
    for row in results.rows:
        parts.setdefault(OWN_MARKERS.get(row.section, "figures"), []).append(row)
    return {name: dataclasses.replace(results, rows=part) for name, part in parts.items()}


def features_of(results: Results) -> str:
    features = costs.worst_first(map(costs.Result.from_json, results.features))
    return f"{costs.summary_of(features)}\n{costs.table_of(features[:WORST_FEATURES])}"


def write(results: Results) -> None:
    """Requires: the results have all published rows, in the order of the page."""
    parts = parts_of(results)
    texts = {name: tables_of(part) for name, part in parts.items()}
    texts |= {"caption": caption_of(results) + "\n", "breadth": features_of(results),
              "jobs": job_page.table_of(parts["jobs"]) + "\n"}
    for name, text in texts.items():
        replace_between_markers(ALL, name, text)
    CHART.write_text(chart_of(parts["figures"]), encoding="utf-8")
    replace_between_markers(SHORT, "figures", readme_figures())
