"""A Markdown page: its commands with their output, and its links."""

import os
import re

FENCE = re.compile(r"( *)```(\w*)")
LINK = re.compile(r"\]\(([^)\s]+)\)", re.DOTALL)
# Installed alert rules link to these. A renamed heading keeps its old anchor as `<a id>`.
RELEASED_RUNBOOKS = (
    "a-certificate-ends", "a-disk-is-slow", "a-machine-is-dead-or-empty",
    "a-running-member-is-damaged", "backups-are-late", "backups-are-not-encrypted",
    "members-have-different-data", "no-member-responds", "space-runs-out",
    "the-audit-log-loses-lines", "the-leader-changes-often", "the-majority-is-lost")


class Failure(Exception):
    """A problem, with the page and the line where it is."""


class Step:
    """A command or a block of commands, and its expected output. None: it only has to succeed."""

    def __init__(self, line, text, output):
        self.line = line
        self.text = text
        self.output = output


class Page:
    def __init__(self, root, name):
        self.root, self.name = root, name
        with open(os.path.join(root, name), encoding="utf-8") as file:
            self.text = file.read()

    def fail(self, line, what):
        raise Failure(f"{self.name}:{line}: {what}")

    def blocks(self):
        """Yields (first line number, kind, lines) of each fenced block; lists indent theirs."""
        kind, start, indent, lines = None, 0, "", []
        for number, line in enumerate(self.text.splitlines(), 1):
            fence = FENCE.fullmatch(line)
            if kind is None:
                if fence:
                    indent, kind = fence.groups()
                    start, lines = number + 1, []
                elif line.lstrip().startswith("```"):
                    self.fail(number, "a block begins in a way that this test does not understand")
            elif line == indent + "```":
                yield start, kind, lines
                kind = None
            else:
                lines.append(line.removeprefix(indent))
        if kind is not None:
            self.fail(start, "a block without end")

    def steps(self):
        steps = []
        for start, kind, lines in self.blocks():
            if kind in ("bash", "shell", ""):
                self.fail(start, "say sh, console, or which other language it is")
            if kind == "sh":
                steps.append(Step(start, "\n".join(lines), None))
            if kind == "console":
                steps += self.console_steps(start, lines)
        return steps

    def console_steps(self, start, lines):
        if not lines or not lines[0].startswith("$ "):
            self.fail(start, "begins with no command")
        steps = []
        for number, line in enumerate(lines, start):
            if line.startswith("$ "):
                steps.append(Step(number, line[2:], []))
            elif (line + " ").startswith("> ") and not steps[-1].output:
                steps[-1].text += "\n" + line[2:]
            else:
                steps[-1].output.append(line)
        return steps

    def prose(self):
        """The text with empty lines in place of blocks."""
        lines = self.text.splitlines()
        for start, _, block in self.blocks():
            lines[start - 2:start + len(block)] = [""] * (len(block) + 2)
        return "\n".join(lines)

    def anchors(self):
        """The names by which GitHub links to this page's headings, and to its `<a id>` tags."""
        yield from re.findall(r'<a id="([^"]+)"></a>', self.prose())
        for heading in re.findall(r"^#+ (.*)$", self.prose(), re.MULTILINE):
            yield re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-")

    def links(self):
        """Yields (line, path from the root, anchor) of each link to a file here."""
        prose = self.prose()
        for link in LINK.finditer(prose):
            if "://" in link[1]:
                continue
            path, _, anchor = link[1].partition("#")
            folder = os.path.dirname(self.name)
            target = os.path.normpath(os.path.join(folder, path)) if path else self.name
            yield prose.count("\n", 0, link.start()) + 1, target, anchor


def check_links(pages):
    """Every link resolves, also those of released alerts, and the README leads to every page."""
    by_name = {page.name: page for page in pages}
    if lost := set(RELEASED_RUNBOOKS) - set(by_name["docs/recovery.md"].anchors()):
        raise Failure(f"docs/recovery.md: released alerts link to the missing {sorted(lost)}")
    for page in pages:
        for line, target, anchor in page.links():
            if not os.path.exists(os.path.join(page.root, target)):
                page.fail(line, f"there is no {target}")
            if anchor and anchor not in by_name[target].anchors():
                page.fail(line, f"{target} has no heading #{anchor}")
    linked = {target for _, target, _ in by_name["README.md"].links()}
    for name in by_name.keys() - linked - {"README.md"}:
        raise Failure(f"README.md: no link leads to {name}")
