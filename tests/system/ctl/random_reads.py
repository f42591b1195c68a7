"""Random writes, and random commands that must print the same from a backup as from its server."""

import random
import re

from support.ctl import ctl_output, endpoints
from support.encoding import b64, key_value
from support.seed import announced_seed

KEYS = ["a", "a/", "a/x", "a/y", "a/b/x", "a/b/c/y", "ab", "b/x", "b/é", "/r/p/x", "/r/q/y"]
PREFIXES = ["", "a", "a/", "a/b/", "/", "none"]
PATTERNS = ["a/*", "**/x", "a/**", "?/?"]
# A backup has no authors, no member and no running leases. Its times are those of batches.
UNKNOWN = re.compile(r'"header":{.*?}|"author":"\w+"|"ttl":-?\d+|time":(null|".*?")'
                     r'|"last_revision":\d+,|"gaps":\[\],')


class RandomReads:
    def __init__(self, member):
        self.member = member
        self.random = random.Random(announced_seed())
        self.first = self.last = 1

    def write(self, count):
        """Returns the last revision."""
        pick = self.random.choice
        lease = self.member.ask("lease/grant", {"TTL": 3600})["ID"]
        for _ in range(count):
            steps = []
            for key in self.random.sample(KEYS, pick([1, 1, 4])):
                value = pick(["", "same", "two\nlines", self.random.randbytes(9)])
                put = {"request_put": key_value(key, value, lease=pick([0, 0, lease]))}
                steps.append(pick([put, put, {"request_delete_range": {"key": b64(key)}}]))
            self.last = int(self.member.ask("kv/txn", {"success": steps})["header"]["revision"])
        return self.last

    def compact(self):
        self.first = self.last
        self.member.ask("kv/compaction", {"revision": self.first, "physical": True})

    def commands(self):
        pick = self.random.choice
        old, new = sorted(self.random.randint(self.first, self.last) for _ in range(2))
        at, limit = f"--rev={pick([old, old, 0])}", f"--limit={pick([0, 1, 3])}"
        span = f"--from-revision={old}", f"--to-revision={new}"
        form = pick(["--write-out=json", "--hex"])
        yield "get", *pick([[pick(KEYS)], ["a/", "b"], ["a/y", "--from-key"]]), at, form
        yield ("get", pick(PREFIXES), "--prefix", at, limit, form,
               "--sort-by=" + pick(["KEY", "CREATE", "MODIFY", "VALUE", "VERSION"]),
               "--order=" + pick(["ASCEND", "DESCEND"]))
        yield "get", "", "--prefix", at, limit, "-w=json", pick(
            ["--keys-only", "--count-only", f"--min-mod-rev={old}", f"--max-create-rev={old}"])
        yield "get", "--pattern", pick(PATTERNS), at, limit, form
        yield "ls", pick(PREFIXES + PATTERNS), at, "-l", "-w=json"
        yield "tree", pick(PREFIXES + PATTERNS), at, f"--depth={pick([0, 2])}"
        yield "du", pick(PREFIXES), f"--depth={pick([1, 2])}", form
        yield "export", pick(PREFIXES), at
        yield "log", pick(PREFIXES), *pick([span, span, ()]), limit, "-w=json"
        yield "history", pick(KEYS), limit, "-w=json"
        yield "diff", pick(PREFIXES), *span, form

    def ask_server(self, rounds):
        """Returns commands with their outputs."""
        return [(words, ctl_output(endpoints(self.member), *words))
                for _ in range(rounds) for words in self.commands()]

    def compare_undo(self, case, *source):
        revision = self.random.randint(self.first + 5, self.last)
        words = endpoints(self.member), "undo", "--all", f"--to-revision={revision}", "--dry-run"
        case.assertEqual(ctl_output(*words, *source).splitlines()[1:-1],
                         ctl_output(*words).splitlines()[:-1])


def compare(case, outputs, *source):
    for words, expected in outputs:
        with case.subTest(words=words, source=source):
            found = ctl_output(*words, *source)
            case.assertEqual(UNKNOWN.sub("", found), UNKNOWN.sub("", expected))
