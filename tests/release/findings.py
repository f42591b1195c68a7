"""What one part has found, and whether the part passes."""

from collections.abc import Mapping, Set
from dataclasses import dataclass, field


@dataclass
class Findings:
    """A difference has a name, under which previous.py can accept it, and details for people."""

    summary: str = ""
    differences: dict[str, str] = field(default_factory=dict)
    documented: dict[str, str] = field(default_factory=dict)  # the manual accepts these
    skipped: dict[str, str] = field(default_factory=dict)  # with the reason
    flaky: dict[str, str] = field(default_factory=dict)  # failures that prove no difference
    left_out: Set[str] = frozenset()  # by the user's choice
    wholes: Set[str] = frozenset()  # pages; an entry must name one of their lines
    has_run: bool = True


@dataclass
class Judgement:
    result: str  # "passed", "failed", "skipped" or "report"
    summary: str
    lines: list[str]
    skip_count: int = 0  # of the single items, if the part has run


def skipped(reason: str) -> Findings:
    return Findings(reason, has_run=False)


def missing(old: Set[str], new: Set[str], what: str) -> Findings:
    """A release may add items, but must keep those that it has."""
    if not old:
        return Findings(differences={what: "none was found in the previous release"})
    return Findings(f"{len(old)} {what}, and {len(new - old)} new",
                    {name: "is missing" for name in sorted(old - new)})


def _is_among(name: str, subjects: Set[str]) -> bool:
    """The name of a page's step begins with the name of the page."""
    return any(name == subject or name.startswith(subject + " ") for subject in subjects)


def _line(label: str, name: str, details: str) -> str:
    return f"{label}: {name}: {details}".replace("\n", "\n    ")


def judge(findings: Findings, accepted: Mapping[str, str]) -> Judgement:
    if not findings.has_run:
        return Judgement("skipped", findings.summary, [])
    too_wide = sorted(accepted.keys() & (findings.wholes | findings.left_out))
    accepted = {name: reason for name, reason in accepted.items() if name not in too_wide}
    unknown = findings.skipped.keys() | findings.left_out
    known = findings.documented | {name: accepted[name] for name in findings.differences
                                   if name in accepted}
    groups = {
        "skipped": findings.skipped,
        "flaky": findings.flaky,
        "accepted": known,
        "DIFFERENT": {name: details for name, details in findings.differences.items()
                      if name not in known},
        "STALE": {name: "no longer differs; remove it from tests/release/previous.py"
                  for name in accepted
                  if name not in findings.differences and not _is_among(name, unknown)},
        "TOO WIDE": dict.fromkeys(too_wide, "would hide other differences; name one line in "
                                            "tests/release/previous.py"),
    }
    has_failed = groups["DIFFERENT"] or groups["STALE"] or too_wide
    counts = [f"{len(group)} {label.lower()}" for label, group in groups.items() if group]
    return Judgement("failed" if has_failed else "passed",
                     "; ".join(filter(None, [findings.summary, *counts])),
                     [_line(label, *item) for label, group in groups.items()
                      for item in group.items()],
                     len(findings.skipped))


def report(findings: Findings) -> Judgement:
    """Shows the differences to a person, who judges them."""
    judged = judge(findings, {})
    return Judgement("report", judged.summary, judged.lines)
