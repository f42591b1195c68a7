"""Compares the metrics of two running clusters, and the names in the sources: some metrics exist
only with TLS or a bucket."""

import re

from release.findings import Findings, missing
from release.literals import literals_of
from release.sample import request, running
from release.subject import Subject
from release.trees import Tree
from support.waiting import wait_for


def metrics_in(text: str) -> set[str]:
    """Returns "NAME TYPE" for each family, and "NAME{LABEL}" for each label."""
    found = set(re.findall(r"^# TYPE (\w+ \w+)", text, re.MULTILINE))
    for name, labels in re.findall(r"^(\w+)\{(.*)\} ", text, re.MULTILINE):
        found |= {f"{name}{{{label}}}" for label in re.findall(r'(\w+)="(?:\\.|[^"\\])*"', labels)}
    return found


def _metrics_of(tree: Tree) -> set[str]:
    with running(tree, "abc") as sample:
        wait_for("the leader has counted the late member's snapshot",
                 lambda: any(member.metric("etcd_network_snapshot_send_success")
                             for member in sample.members))
        return metrics_in("".join(request(member.port, "GET", "/metrics")[1]
                                  for member in sample.members))


def _named_in(tree: Tree) -> set[str]:
    return {text for text in literals_of(tree.source, "server")
            if re.fullmatch(r"(etcd|quorate)_[a-z0-9_]*[a-z]", text)}


def check(subject: Subject) -> Findings:
    old, new = _metrics_of(subject.old), _metrics_of(subject.new)
    served = {re.split("[ {]", metric)[0] for metric in new}
    return missing(old | (_named_in(subject.old) - served), new | (_named_in(subject.new) - served),
                   "metrics and labels")
