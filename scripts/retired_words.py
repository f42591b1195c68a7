"""Words that the project does not use, each with the field's term to use instead.

The check reads identifiers, comments, string literals, the chart and the prose of the docs. It
skips flags, the docs' code and link targets, and the literals of tests, which quote etcd and
earlier releases. The names of test cases are checked, and their subject must not be a clause with
"who" or "what".
"""

import bisect
import itertools
import re
from collections.abc import Iterator, Mapping

Problems = Iterator[tuple[int, str]]  # the number of the line, and a message

# Everywhere, also as a part of an identifier.
WORDS = {
    "answer answers answered answering unanswered": "response, respond",
    "area areas": "bucket",
    "asker askers": "client",
    "authority authorities": "CA",
    "changeover": "installation of a snapshot",
    "contest prize": "lock call",
    "damage damages damaged undamaged": "corruption, corrupt, intact",
    "doubt doubts doubted doubtful": "warning, suspicious, unknown",
    "feeder": "flusher",
    "founder founders": "initial member",
    "keyspace": "v2 store, or keys",
    "objection objections": "rejection",
    "occasion occasions": "trigger",
    "parcel parcels": "message batch",
    "patience": "timeout",
    "piece pieces": "chunk",
    "processor processors": "CPU",
    "room": "space, capacity or budget",
    "sentence sentences": "message",
    "shall": "must, or will",
    "spares": "preallocated segments",
    "survey surveys surveyor": "probe",
    "taker takers": "consumer",
    "timekeeper": "expiry tracker",
    "trouble troubles": "error",
    "verdict verdicts": "result",
}
_INSTEAD = {word: instead for words, instead in WORDS.items() for word in words.split()}

# "X is no JSON" is not idiomatic, but "X is no longer .." and "X is no proof" are.
_AFTER_NO = (r"longer|more|less|\w+er than|such|evidence|hindrance|match|obstacle|proof|reason|"
             "substitute")
# Everywhere.
PHRASES = {
    r"alternative names?": "SAN",
    r"hand-overs?": "leadership transfer",
    r"Home(?=:)": "Thread",
    rf"(?<![Tt]here )(?:is|are) no(?= \w)(?! (?:{_AFTER_NO})\b)": '"is not a"',
    r"[Mm]ember by member": "rolling upgrade",
    r"revocation lists?": "CRL",
    r"small tables?": "bucket",
    r"stands? still": "stalls",
    r"state (?:home|thread)": "main thread",
    r"table's file": "backend",
    r"the lead(?![\w-]| byte)": "the leadership",
    r"[Tt]he way back": "rollback",
    r"(?<!format )(?<!X\.509 )(?<!CRL )[Vv]ersion [23](?!\.\d)": "v2, v3",
    r"whole state": "snapshot",
}
# In the docs and in literals. In a comment, a connection may well be silent.
PROSE_PHRASES = {
    r"(?:is|are|not|falls?) silent|silent (?:leader|machine|member|voter)s?": "unreachable",
}
# In the programs' literals. Elsewhere this is a table of SQL or of a page.
LITERAL_PHRASES = {
    r"[Tt]he table(?! of| format)": "the backend, or the database",
}

# These keep their retired words.
KEPT = (
    # Programs, alerts or the docs' readers look for these texts.
    "data is damaged",
    "this machine is no member yet",
    "this member is damaged",
    # Released names: a flag, a metric, an alert, its anchor, and files.
    "client-answer-timeout",
    "quorate_server_is_damaged",
    "QuorateMemberDamaged",
    "a-running-member-is-damaged",
    "kept-damaged",
    "authorities.copyright",
    # The terms of others, and abbreviations that are spelled out.
    "unknown authority",
    "NID_authority_key_identifier",
    "uri_authority",
    "grid-area",
    "certificate authority",
    "certificate revocation list",
    "subject alternative name",
)
# A word that stays in the paths that begin so.
KEPT_IN = {
    # The part of a URL, and the header of HTTP/2. Then the released purposes of certificates.
    "authority": ("common/grpc/", "common/text/url.cc", "ctl/v3/client/http_get.cc", "server/http/",
                  "server/net/http", "server/net/threads/", "server/v3/", "tests/unit/http/policy_",
                  "tests/unit/net/http", "tests/unit/net/relay_", "tests/unit/net/session_world.h",
                  "common/findings/cluster_state.h", "common/findings/setup_findings.cc",
                  "server/runtime/certificate_files."),
    # Released fields and values.
    "damaged": ("common/findings/", "ctl/overview/gather.cc",
                "server/ui/page/api/cluster.js", "server/v3/services/inspect/condition.cc"),
    "founders": ("server/bootstrap/probe/wire.cc",),
    "occasion": ("server/backup/snapshot_label.cc",),
    # In its sense of grammar.
    "sentence": ("docs/CONTRIBUTING.md",),
}
_UNCHECKED = ("proto/", "scripts/retired_words.py", "tests/bench/")

_STRING = r'"(?:\\.|[^"\\\n])*"'
_QUOTED = r"'(?:\\.|[^'\\\n])*'"
# Each matches a comment as group 1, or a literal.
_LITERALS = {
    (".cc", ".h"): re.compile(rf"""(//[^\n]*)|R"(\w*)\(.*?\)\2"|{_STRING}|'(?:\\.|[^'\\\n])'""",
                              re.DOTALL),
    (".js",): re.compile(rf"(//[^\n]*|/\*.*?\*/)|`(?:\\.|[^`\\])*`|{_STRING}|{_QUOTED}", re.DOTALL),
    (".py",): re.compile(r'(#[^\n]*|^ *""".*?""")|""".*?"""|' r"'{3}.*?'{3}|"
                         rf"{_STRING}|{_QUOTED}", re.DOTALL | re.MULTILINE),
}
# Code blocks, code spans, link targets and anchors.
_NOT_PROSE = re.compile(r"^ *```.*?^ *```|`[^`]+`|\]\([^)\s]*\)|<a id=[^>]*>",
                        re.DOTALL | re.MULTILINE)
_FLAG = re.compile(r"--[a-z]+(?:-[a-z]+)+")
_WORD = re.compile(r"[A-Z]?[a-z]+|[A-Z]+(?![a-z])")
_TEST_NAME = re.compile(rf"^TEST_CASE\w*\(\s*(?:\w+,\s*)?((?:{_STRING}\s*)+)", re.MULTILINE)
# At the start of a name or of one of its sentences. "Whatever the size, .." is not a subject.
_CLAUSE_AS_SUBJECT = re.compile(r"(?:^|[;:] |, (?:and|but) )(who|whoever|what|those who)\b")


def _blank(text: str) -> str:
    """Stands in for `text`. It keeps the lines, and separates the words around it."""
    return "_" + "\n" * text.count("\n")


def _split(literal: re.Pattern[str], text: str) -> tuple[str, str]:
    """Returns the code with its comments, and the literals. Both keep their line numbers."""
    code, literals, end = [], [], 0
    for found in literal.finditer(text):
        if not found[1]:
            between = text[end:found.start()]
            code += [between, _blank(found[0])]
            literals += [between if between.isspace() else _blank(between), found[0]]
            end = found.end()
    return "".join(code) + text[end:], "".join(literals)


def _retired_in(path: str, text: str, phrases: Mapping[str, str]) -> Problems:
    """A phrase may continue in the next line of its comment, literal or paragraph."""
    lines = [line.lstrip(' /#*"').rstrip(' "') + " " for line in text.split("\n")]
    ends = list(itertools.accumulate(map(len, lines)))
    flat = _FLAG.sub(lambda flag: "_" * len(flag[0]), "".join(lines))
    for kept in KEPT:
        for form in (kept, kept[0].upper() + kept[1:]):
            flat = flat.replace(form, "_" * len(kept))
    found = [(each.start(), each[0], instead) for phrase, instead in phrases.items()
             for each in re.finditer(rf"\b(?:{phrase})\b", flat)]
    found += [(each.start(), each[0], _INSTEAD[word]) for each in _WORD.finditer(flat)
              if (word := each[0].lower()) in _INSTEAD
              and not path.startswith(KEPT_IN.get(word, ()))]
    for offset, words, instead in sorted(found):
        yield bisect.bisect_right(ends, offset) + 1, f'"{words}" is retired: say {instead}'


def has_words(path: str) -> bool:
    """True for the files that check_words() reads."""
    if path.startswith(_UNCHECKED) or path.endswith((".png", ".svg")):
        return False
    return not path.startswith("tests/") or any(path.endswith(each) for each in _LITERALS)


def check_words(path: str, text: str) -> Problems:
    """Yields every retired word and phrase in a file."""
    if not has_words(path):
        return
    literal = next((each for endings, each in _LITERALS.items() if path.endswith(endings)), None)
    if literal is None:
        if path.endswith(".md"):
            text = _NOT_PROSE.sub(lambda found: _blank(found[0]), text)
        yield from _retired_in(path, text, PHRASES | PROSE_PHRASES)
        return
    code, literals = _split(literal, text)
    yield from _retired_in(path, code, PHRASES)
    if not path.startswith("tests/"):
        yield from _retired_in(path, literals, PHRASES | PROSE_PHRASES | LITERAL_PHRASES)


def check_test_names(path: str, text: str) -> Problems:
    """Yields every problem in the names of doctest's cases."""
    for case in _TEST_NAME.finditer(text):
        number = text.count("\n", 0, case.start()) + 1
        name = re.sub(r'"\s*"', "", case[1]).strip()[1:-1]
        for _, message in _retired_in(path, name, PHRASES):
            yield number, message
        if clause := _CLAUSE_AS_SUBJECT.search(name):
            yield number, f'a clause with "{clause[1]}" is the subject: name the thing'
