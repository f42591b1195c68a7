"""Draws results as SVG: for each row the two medians, and their ratio on a logarithmic axis."""

import math
import statistics
from xml.sax.saxutils import escape

from results import SATURATED, Results, Row, Comparison, number, comparison_of

WIDTH, MARGIN, LINE = 880, 24, 23
OLD_COLUMN, NEW_COLUMN = 400, 505  # the right edges of the medians
PLOT_LEFT, PLOT_RIGHT = 530, 808   # a bar's label may reach beyond the right edge
TICKS = (0.1, 0.2, 0.5, 1, 2, 5, 10, 20, 50, 100)

# The chart has a background of its own, so it is readable whichever colours the page has.
STYLE = """
text { font: 13px -apple-system, "Segoe UI", Helvetica, Arial, sans-serif; fill: #1f2328 }
.title { font-size: 19px; font-weight: 600 }
.strong { font-weight: 600 }
.small { font-size: 11.5px }
.muted { fill: #59636e }
.card { fill: #ffffff; stroke: #d1d9e0 }
.stripe { fill: #f6f8fa }
.grid { stroke: #d1d9e0 }
.axis { stroke: #59636e }
.better { fill: #1f7ae0 }
.level { fill: #9aa4af }
.worse { fill: #e0701f }
@media (prefers-color-scheme: dark) {
  text { fill: #f0f6fc }
  .muted { fill: #9198a1 }
  .card { fill: #0d1117; stroke: #3d444d }
  .stripe { fill: #151b23 }
  .grid { stroke: #2a313c }
  .axis { stroke: #9198a1 }
  .better { fill: #4493f8 }
  .level { fill: #656c76 }
  .worse { fill: #f0883e }
}
"""


class Axis:
    """Spans all ratios, and at least 1/2 to 2."""

    def __init__(self, ratios: list[float]) -> None:
        self.low, self.high = min([0.5, *ratios]), max([2.0, *ratios])

    def x(self, ratio: float) -> float:
        share = math.log(ratio / self.low) / math.log(self.high / self.low)
        return PLOT_LEFT + share * (PLOT_RIGHT - PLOT_LEFT)

    def ticks(self) -> list[float]:
        return [tick for tick in TICKS if self.low <= tick <= self.high]


def text(x: float, y: float, words: str, classes: str = "", anchor: str = "start") -> str:
    return (f'<text x="{x:.1f}" y="{y}" class="{classes}" text-anchor="{anchor}">'
            f"{escape(words)}</text>")


def median_of(row: Row, contender: str) -> str:
    if contender not in row.values:
        return ""
    unit = row.unit if row.unit == "/s" else f" {row.unit}"
    mark = "†" if row.has_note(contender, SATURATED) else ""
    return mark + number(statistics.median(row.values[contender])) + unit


def bar_of(comparison: Comparison, axis: Axis, top: int) -> list[str]:
    left, right = sorted((axis.x(1), axis.x(comparison.ratio)))
    kind = "level" if comparison.is_level else "better" if comparison.ratio > 1 else "worse"
    label = ("no clear difference" if comparison.is_level
             else str(comparison).removesuffix(" better"))
    return [f'<rect class="{kind}" x="{left:.1f}" y="{top + 5}" width="{right - left:.1f}" '
            f'height="{LINE - 10}" rx="2"/>',
            text(right + 6, top + 16, label, "muted" if comparison.is_level else "strong")]


def section_of(title: str, rows: list[Row], names: list[str], axis: Axis, top: int) -> list[str]:
    """A line of headings, and one line for each row."""
    old, new = names
    bottom = top + LINE * (len(rows) + 1)
    out = [f'<rect class="stripe" x="{MARGIN - 8}" y="{y}" width="{WIDTH - 2 * MARGIN + 16}" '
           f'height="{LINE}"/>' for y in range(top + LINE, bottom, 2 * LINE)]
    out += [text(MARGIN, top + 15, title.capitalize(), "strong"),
            text(OLD_COLUMN, top + 15, old, "strong muted", "end"),
            text(NEW_COLUMN, top + 15, new, "strong", "end")]
    for tick in axis.ticks():
        out += [text(axis.x(tick), top + 15, f"{tick:g}×", "small muted", "middle"),
                f'<path class="{"axis" if tick == 1 else "grid"}" '
                f'd="M{axis.x(tick):.1f} {top + LINE}V{bottom}"/>']
    for y, row in zip(range(top + LINE, bottom, LINE), rows):
        out += [text(MARGIN, y + 16, row.name),
                text(OLD_COLUMN, y + 16, median_of(row, old), "muted", "end"),
                text(NEW_COLUMN, y + 16, median_of(row, new), "", "end")]
        if comparison := comparison_of(row, names):
            out += bar_of(comparison, axis, y)
    return out


def chart_of(results: Results) -> str:
    names = results.contenders
    comparisons = [comparison_of(row, names) for row in results.rows]
    axis = Axis([comparison.ratio for comparison in comparisons if comparison])
    title = f"{names[1]} vs. {results.versions[0]}"
    body = [text(MARGIN, 38, title, "title"),
            text(MARGIN, 58, f"A bar shows how many times better {names[1]}'s median is, on a "
                 "logarithmic scale. Grey: the ranges of the runs overlap.", "small muted")]
    top = 74
    for section, rows in results.sections().items():
        body += section_of(section, rows, names, axis, top)
        top += LINE * (len(rows) + 1) + 14
    footer = [f"{results.versions[1]}, {results.date}. {results.hardware}."]
    if any(row.has_note(name, SATURATED) for row in results.rows for name in names):
        footer.insert(0, "† The load generator was saturated.")
    if results.is_loaded:
        footer.append("The machine was loaded: do not rely on these figures.")
    for line in footer:
        body.append(text(MARGIN, top + 10, line, "small muted"))
        top += 17
    height = top + 12
    return "\n".join([
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{height}" '
        f'viewBox="0 0 {WIDTH} {height}" role="img">',
        f"<title>{escape(title)}</title>", f"<style>{STYLE}</style>",
        f'<rect class="card" x="0.5" y="0.5" width="{WIDTH - 1}" height="{height - 1}" rx="8"/>',
        *body, "</svg>\n"])
