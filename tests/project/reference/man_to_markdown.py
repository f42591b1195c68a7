"""Converts a man page to Markdown. It knows only the macros that common/cli/man_page.cc writes."""

import itertools
import re
import textwrap

ESCAPES = {r"\&": "", r"\e": "\\", r"\-": "-", r"\(aq": "'", r"\(ga": "`", r"\(ha": "^",
           r"\(ti": "~"}
# Help texts are plain. These parts of them are shown as code.
CODE = re.compile(r"""(
    `[^`]+`
  | (?<![\w-]) (?: --[a-z][\w-]*(?:\.\.\.|=\w+)? | -[a-z]\b | --(?=\ ) )  # a flag
  | <\w[\w ]*>(?:[./]\w+)* | \[\w+\]                                     # an argument
  | \$?\b[A-Z]+_[A-Z_*]+(?:=\w+)?(?:/\w+)? | \$[A-Z]+                    # a variable
  | ~/[\w./]*\w | \*+
)""", re.VERBOSE)
COLUMNS = {"Exit status": ("status", "meaning"), "Environment": ("variable", "meaning"),
           "Files": ("path", "content"), "Flags without effect": ("setting", "why")}


def unescaped(roff):
    return re.sub(r"\\(?:\(..|.)", lambda escape: ESCAPES[escape[0]], roff)


def prose(text):
    parts = CODE.split(text)
    parts[1::2] = (f"`{part.strip('`')}`" for part in parts[1::2])
    parts[::2] = (re.sub(r"[\\<]", r"\\\g<0>", part) for part in parts[::2])
    return "".join(parts)


def link(text, heading):
    anchor = re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-")
    return f"[{text}](#{anchor})"


def table(heads, rows):
    """Omits empty columns."""
    columns = [column for column in zip(heads, *rows) if any(column[1:])]
    lines = ["| " + " | ".join(cell.replace("|", r"\|") for cell in row) + " |"
             for row in zip(*columns)]
    return "\n".join([lines[0], "|---" * len(columns) + "|", *lines[1:]])


def code_list(names):
    return ", ".join(f"`{name}`" for name in names)


def is_command(item):
    return item.startswith((r"\fBquorate", r"\fBetcdutl"))


def item_table(section, items):
    heads, rows = COLUMNS.get(section, ("flag", "meaning")), []
    for item in items:
        term, rest, text = map(unescaped, re.fullmatch(r"\\fB(.*)\\fR ?(.*)\n(.*)", item).groups())
        default = ""
        if term.startswith("-"):
            # The server's defaults follow the flag, and those of quoratectl end the text.
            text, last = re.fullmatch(r'(.*?)(?: \(default ["[]?(.*?)["\]]?\))?', text).groups()
            default = last or rest.strip("'")
        cell = code_list(term.split(", "))
        if is_command(item):
            heads = "command", "purpose"
            cell = f"`{term} {rest}`" if rest else link(f"`{term.partition(' ')[2]}`", term)
        rows.append((cell, default and f"`{default}`", prose(text)))
    return table((heads[0], "default", heads[1]), rows)


def blocks(section, roff):
    macros = re.findall(r"^\.(\w+) ?(.*)\n((?:(?!\.).*\n)*)", roff, re.MULTILINE)
    for macro, group in itertools.groupby(macros, lambda each: each[0]):
        texts = [(body or argument.strip('"')).rstrip() for _, argument, body in group]
        if macro == "TP":
            for _, items in itertools.groupby(texts, is_command):  # they may follow flags
                yield item_table(section, items)
            continue
        texts = [unescaped(text) for text in texts if text]
        if macro == "SS":
            yield from (f"### {text}" for text in texts)
        elif macro == "nf":
            yield from (f"```text\n{textwrap.dedent(text)}\n```" for text in texts)
        elif macro == "IP":
            yield "\n".join("- " + prose(text).replace("\n", "\n  ") for text in texts)
        else:
            assert macro in ("PP", "fi"), f"cannot convert .{macro}"
            yield from map(prose, texts)


def sections(page):
    """Returns the Markdown of each section, by its title."""
    parts = re.split(r'^\.SH "(.*)"\n', page, flags=re.MULTILINE)
    titles = (unescaped(title).capitalize() for title in parts[1::2])
    return {title: "\n\n".join(blocks(title, roff)) for title, roff in zip(titles, parts[2::2])
            if title not in ("Name", "See also")}
