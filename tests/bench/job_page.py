"""Shows the results of job_rows.py in docs/performance.md, as one table."""

import statistics

from job_rows import WAIT
from results import Results, Row, number


def cell_of(row: Row | None, contenders: list[str]) -> str:
    """Quorate's figure, and etcd's in brackets if etcd has the job."""
    if row is None:
        return ""
    old, new = (number(statistics.median(row.values[name])) if name in row.values else ""
                for name in contenders)
    return f"{new} ({old})" if old else new


def table_of(results: Results) -> str:
    sections = {section.removeprefix("store of "): {row.name: row for row in rows}
                for section, rows in results.sections().items()}
    # The names of a job's costs continue after a comma.
    jobs = dict.fromkeys(row.name for row in results.rows
                         if row.unit == "s" and "," not in row.name)
    heads = " | ".join(f"{size}: s | put, ms" for size in sections)
    lines = [f"| job | {heads} |", "|---|" + "---:|---:|" * len(sections)]
    for job in jobs:
        cells = (cell_of(rows.get(name), results.contenders)
                 for rows in sections.values() for name in (job, f"{job}, {WAIT}"))
        lines.append(f"| {job} | {' | '.join(cells)} |")
    return "\n".join(lines)
