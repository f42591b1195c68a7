"""Shows the results of size_rows.py in docs/performance.md: as a table, and as a chart."""

import math
import statistics
from xml.sax.saxutils import escape

from chart import MARGIN, STYLE, WIDTH, text
from results import SATURATED, Results, Row, number, comparison_of
from size_rows import LISTS, READS

HEIGHT, PLOT_TOP, PLOT_BOTTOM = 340, 100, 280
PANEL_WIDTH, INSET = 400, 50
# etcd keeps and replays the large transactions that fill the store, so a ratio would flatter us.
WITHOUT_RATIO = ("start after a clean stop", "memory")
LINES = """
polyline { fill: none; stroke-width: 2.5 }
polyline.better { fill: none; stroke: #1f7ae0 }
polyline.level { fill: none; stroke: #9aa4af }
"""


def median(row: Row, contender: str) -> float:
    return statistics.median(row.values[contender])


def rows_by_name(results: Results) -> dict[str, list[Row]]:
    """For each name, the rows of the sizes in order."""
    out: dict[str, list[Row]] = {}
    for row in results.rows:
        out.setdefault(row.name, []).append(row)
    return out


def table_of(results: Results) -> str:
    old, new = results.contenders

    def cells(row: Row) -> str:
        compared = comparison_of(row, results.contenders)
        mark = " †" if row.has_note(new, SATURATED) else ""
        ratio = f" ({compared.ratio:.1f}×)" if compared and row.name not in WITHOUT_RATIO else ""
        return f"{number(median(row, old))} | {number(median(row, new))}{mark}{ratio}"

    heads = [f"{old}, {section} | {new}" for section in results.sections()]
    lines = [f"| one server | unit | {' | '.join(heads)} |",
             "|---|---|" + "---:|---:|" * len(heads)]
    lines += [f"| {name} | {rows[0].unit} | {' | '.join(map(cells, rows))} |"
              for name, rows in rows_by_name(results).items()]
    return "\n".join(lines)


def panel_of(rows: list[Row], contenders: list[str], left: int) -> list[str]:
    """One line for each server. The vertical axis is linear, and begins at zero."""
    highest = max(median(row, name) for row in rows for name in contenders)
    step = 10 ** math.floor(math.log10(highest)) / 2
    top = math.ceil(highest / step) * step
    xs = [left + INSET + i * (PANEL_WIDTH - 2 * INSET) / max(1, len(rows) - 1)
          for i in range(len(rows))]
    out = [text(left, PLOT_TOP - 28, f"{rows[0].name.capitalize()}, a second", "strong"),
           f'<path class="axis" d="M{left} {PLOT_BOTTOM}h{PANEL_WIDTH}"/>']
    out += [text(x, PLOT_BOTTOM + 18, row.section, "muted", "middle") for x, row in zip(xs, rows)]
    for name, kind in zip(contenders, ("level", "better")):
        values = [median(row, name) for row in rows]
        ys = [round(PLOT_BOTTOM - value / top * (PLOT_BOTTOM - PLOT_TOP)) for value in values]
        points = " ".join(f"{x:.1f},{y}" for x, y in zip(xs, ys))
        out += [f'<polyline class="{kind}" points="{points}"/>',
                text((xs[0] + xs[min(1, len(xs) - 1)]) / 2, min(ys[:2]) - 9, name, "strong",
                     "middle")]
        for x, y, value in zip(xs, ys, values):
            out += [f'<circle class="{kind}" cx="{x:.1f}" cy="{y}" r="4"/>',
                    text(x, y - 9, number(value), "", "middle")]
    return out


def chart_of(results: Results) -> str:
    title = f"Speed against size: {results.contenders[1]} vs. {results.versions[0]}"
    rows = rows_by_name(results)
    return "\n".join([
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{HEIGHT}" '
        f'viewBox="0 0 {WIDTH} {HEIGHT}" role="img">',
        f"<title>{escape(title)}</title>", f"<style>{STYLE}{LINES}</style>",
        f'<rect class="card" x="0.5" y="0.5" width="{WIDTH - 1}" height="{HEIGHT - 1}" rx="8"/>',
        text(MARGIN, 38, title, "title"),
        *panel_of(rows[READS], results.contenders, MARGIN),
        *panel_of(rows[LISTS], results.contenders, WIDTH - MARGIN - PANEL_WIDTH),
        text(MARGIN, HEIGHT - 16, f"{results.versions[1]}, {results.date}. {results.hardware}.",
             "small muted"),
        "</svg>\n"])
