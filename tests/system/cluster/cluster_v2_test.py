"""v2 describes a cluster of three as etcd does, and both command lines print the same."""

import contextlib
import http.client
import json
import os
import re
import sys
import tempfile

from support.cluster import leader_of, start_all
from support.cluster_member import make_members
from support.ctl import run_ctl
from support.etcd import require
from support.program import arguments
from support.waiting import Wrong, wait_for

WRITES = 30


def ask(member, path, method="GET"):
    """Status, content type and body."""
    connection = http.client.HTTPConnection("127.0.0.1", member.port, timeout=60)
    with contextlib.closing(connection):
        connection.request(method, f"/v2{path}")
        response = connection.getresponse()
        return response.status, response.getheader("Content-Type"), response.read().decode()


class Cluster:
    """Three members of one program. Replaces ids, URLs and names by roles, for comparing."""

    def __init__(self, program, directory, flags):
        os.mkdir(directory)
        self.members = make_members(program, directory, ("a", "b", "c"), *flags)
        start_all(self.members)
        self.leader = leader_of(self.members)
        self.followers = [member for member in self.members if member is not self.leader]
        self._roles = {}
        for member in json.loads(ask(self.leader, "/members")[2])["members"]:
            role = "leader" if member["name"] == self.leader.name else "follower"
            for text in (member["id"], *member["peerURLs"], *member["clientURLs"]):
                self._roles[text] = f"{role}'s"
            self._roles[f'"{member["name"]}"'] = f'"{role}"'

    def kill(self):
        for member in self.members:
            member.kill()

    def put_names(self, text):
        for found, name in self._roles.items():
            text = text.replace(found, name)
        return text


def shape(value):
    """Masks numbers and times in JSON. Drops rates, which appear only while there is traffic."""
    if isinstance(value, dict):
        return [(name, shape(each)) for name, each in value.items() if not name.endswith("Rate")]
    if isinstance(value, list):
        return sorted(map(shape, value), key=str)
    if isinstance(value, str):
        return re.sub(r"^\d[^/]*\d([mµ]?s|Z|[+-]\d\d:\d\d)$", "a time", value)
    return "a number"


def pages(cluster):
    """Returns the responses to compare, by path and role."""
    found = {}
    for role, member in (("leader", cluster.leader), ("follower", cluster.followers[0])):
        for path in ("/members", "/members/leader", "/stats/self", "/stats/leader"):
            status, kind, body = ask(member, path)
            body = shape(json.loads(cluster.put_names(body)))
            found[f"{path} of the {role}"] = (status, kind, body)
        status, kind, body = ask(member, "/machines")
        found[f"/machines of the {role}"] = (status, kind, sorted(
            cluster.put_names(body).split(", ")))
    return found


def statistics(member, page):
    return json.loads(ask(member, f"/stats/{page}")[2])


def counts(cluster):
    """Counts of append messages: sent in total, sent to each follower, received by each."""
    followers = statistics(cluster.leader, "leader")["followers"].values()
    return [statistics(cluster.leader, "self")["sendAppendRequestCnt"],
            *[each["counts"]["success"] for each in followers],
            *[statistics(each, "self")["recvAppendRequestCnt"] for each in cluster.followers]]


def check_counts(cluster):
    """Each write waits for the one before, so each needs a message to each follower."""
    before = counts(cluster)
    for number in range(WRITES):
        if ask(cluster.leader, f"/keys/a?value={number}", "PUT")[0] not in (200, 201):
            raise Wrong("a write was refused")

    def all_grew():
        grown = [after - earlier for earlier, after in zip(before, counts(cluster))]
        return grown[0] >= 2 * WRITES and min(grown) >= WRITES

    wait_for("the statistics count all messages", all_grew)
    for latency in statistics(cluster.leader, "leader")["followers"].values():
        latency = latency["latency"]
        if not 0 < latency["minimum"] <= latency["average"] <= latency["maximum"]:
            raise Wrong(f"a latency cannot be: {latency}")

    def has_rates():
        """The rates cover only the last second, so write first."""
        ask(cluster.leader, "/keys/a?value=1", "PUT")
        sent = statistics(cluster.leader, "self")
        received = statistics(cluster.followers[0], "self")
        return min(sent.get("sendPkgRate", 0), sent.get("sendBandwidthRate", 0),
                   received.get("recvPkgRate", 0), received.get("recvBandwidthRate", 0)) > 0

    wait_for("the statistics have rates", has_rates)


def outputs(program, cluster, *words):
    urls = ",".join(f"http://127.0.0.1:{member.port}" for member in cluster.members)
    done = run_ctl("--endpoints", urls, *words, program=program, env={"ETCDCTL_API": "2"})
    return done.returncode, done.stdout, done.stderr


def check_commands(etcdctl, quoratectl, cluster):
    for words in (["cluster-health"], ["member", "list"], ["set", "/b", "1"], ["get", "/b"]):
        expected, found = (outputs(each, cluster, *words) for each in (etcdctl, quoratectl))
        if found != expected:
            raise Wrong(f"{words}: expected {expected}, found {found}")
    return outputs(quoratectl, cluster, "cluster-health")


def check(clusters, quoratectl):
    expected, found = (pages(cluster) for cluster in clusters)
    for name, response in expected.items():
        if found[name] != response:
            raise Wrong(f"{name}:\n  etcd    {response}\n  quorate {found[name]}")
    print(f"{len(expected)} pages are the same")
    etcdctl = require("etcdctl")
    for cluster in clusters:
        check_counts(cluster)
        if check_commands(etcdctl, quoratectl, cluster)[0] != 0:
            raise Wrong("a healthy cluster is not healthy")
        cluster.followers[0].kill()
        if check_commands(etcdctl, quoratectl, cluster)[0] != 5:
            raise Wrong("a cluster that misses a member is healthy")
    print("both command lines say the same")


def main():
    args = arguments("ctl")
    etcd = require("etcd")
    clusters = []
    with tempfile.TemporaryDirectory(prefix="quorate-cluster-") as directory:
        try:
            for program, flags in ((etcd, ["--enable-v2"]), (args.server, [])):
                place = os.path.join(directory, os.path.basename(program))
                clusters.append(Cluster(program, place, flags))
            check(clusters, args.ctl)
        finally:
            for cluster in clusters:
                cluster.kill()
    return 0


if __name__ == "__main__":
    sys.exit(main())
