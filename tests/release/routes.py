"""Asks a server of each release for every path in the previous release's string literals."""

import re

from release.findings import Findings, missing
from release.literals import literals_of
from release.sample import request, running
from release.subject import Subject
from release.trees import Tree

# The sources name most routes without their prefix.
PREFIXES = ("", "/v3", "/v3beta", "/v3alpha", "/v2/auth", "/v2/stats")
METHODS = ("GET", "POST", "PUT", "DELETE")


def _is_served(port: int, method: str, path: str) -> bool:
    """The body is invalid, so that no request changes the members or begins a stream."""
    return request(port, method, path, "" if method == "GET" else "?")[0] not in (404, 405)


def _served(tree: Tree, paths: list[str]) -> set[str]:
    with running(tree, "a") as sample:
        ports = {"client": sample.members[0].port, "peer": sample.members[0].peer_port}
        return {f"{name} port: {method} {path}" for name, port in ports.items()
                for method in METHODS for path in paths if _is_served(port, method, path)}


def check(subject: Subject) -> Findings:
    paths = sorted({prefix + text for text in literals_of(subject.old.source, "server")
                    if re.fullmatch(r"/[a-z][\w/.-]*", text) for prefix in PREFIXES})
    return missing(_served(subject.old, paths), _served(subject.new, paths), "routes")
