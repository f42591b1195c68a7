"""Members with an audit log, and a reader of its lines."""

import itertools
import json
import pathlib

from support.cases.member_case import MemberCase
from support.clients.access_client import CHEAP_HASHES
from support.clients.plain_client import request
from support.waiting import wait_for

_marks = itertools.count()


def parsed(data, without=("start", "stop")):
    """The whole lines, except for some operations. Each must be JSON in UTF-8."""
    lines = (json.loads(line.decode()) for line in data.split(b"\n")[:-1])
    return [line for line in lines if line["operation"] not in without]


def lines_in(path):
    path = pathlib.Path(path)
    return parsed(path.read_bytes()) if path.exists() else []


def without_place(line):
    """The line without the fields that differ from run to run."""
    return {name: value for name, value in line.items()
            if name not in ("time", "member", "address")}


class AuditReader:
    def __init__(self, member, path):
        self.member, self.path, self._taken = member, path, 0

    def wait_for(self, **fields):
        """Returns the first line with these fields."""
        return wait_for(f"the audit log has {fields}", lambda: next(
            (line for line in lines_in(self.path) if fields.items() <= line.items()), None),
            pause=0.005)

    def await_more(self):
        """Waits for a new line, and skips it and those that have come with it."""
        wait_for("the audit log has a new line", lambda: len(lines_in(self.path)) > self._taken,
                 pause=0.005)
        self.take()

    def take(self):
        """The lines since the last call. Lines keep their order, so a refusal marks their end."""
        mark = f"/kv/mark{next(_marks)}"
        request(self.member, "PUT", mark, "1", origin="http://other.example")
        end = self.wait_for(path=mark)
        lines = lines_in(self.path)
        begin, self._taken = self._taken, lines.index(end) + 1
        return [without_place(line) for line in lines[begin:self._taken - 1]]


class AuditCase(MemberCase):
    def member(self, name, *flags):
        path = self.path(f"{name}.audit")
        member = super().member(name, CHEAP_HASHES, f"--audit-log={path}", *flags)
        member.audit = AuditReader(member, path)
        return member

    def assert_lines(self, member, *expected):
        """The new lines are these, in this order. A line may have further fields."""
        lines = member.audit.take()
        self.assertEqual(len(lines), len(expected), lines)
        for line, fields in zip(lines, expected):
            self.assertEqual({name: line.get(name) for name in fields}, fields, line)
