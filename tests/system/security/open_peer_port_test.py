"""A peer port without TLS: a single server takes nothing there, and a cluster can close it. The
test has a network of its own."""

import contextlib
import http.client
import json
import struct
import sys

from support.cases.member_case import MemberCase, main
from support.certificates import issue, make_ca
from support.cluster import form, start_all
from support.cluster_network import ip, run_inside
from support.ctl import ctl_output, endpoints, run_ctl
from support.waiting import WAIT_SECONDS, wait_for

PROPOSAL, SNAPSHOT, VOTE = 2, 7, 5
ADDRESS = "10.9.1.1"


def varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def protobuf(fields):
    return b"".join(varint(number << 3) + varint(value) if isinstance(value, int)
                    else varint(number << 3 | 2) + varint(len(value)) + value
                    for number, value in fields.items())


def poster(member):
    """Returns a function that posts to the member's peer port, and returns the status."""
    cluster = int(member.status()["header"]["cluster_id"])

    def post(path, body):
        connection = http.client.HTTPConnection(member.host, member.peer_port, timeout=WAIT_SECONDS)
        with contextlib.closing(connection):
            connection.request("POST", path, body, {"X-Server-Version": "3.7.0",
                                                    "X-Etcd-Cluster-ID": f"{cluster:x}"})
            return connection.getresponse().status
    return post


def forwarded_put(member, sender):
    request = protobuf({4: protobuf({1: b"forwarded", 2: b"v"}), 100: protobuf({1: 1})})
    return protobuf({1: PROPOSAL, 2: member.id(), 3: sender, 7: protobuf({4: request})})


def snapshot_head(member, sender, term):
    meta = protobuf({1: protobuf({1: member.id()}), 2: 1000, 3: term})
    message = protobuf({1: SNAPSHOT, 2: member.id(), 3: sender, 4: term, 9: protobuf({2: meta})})
    return struct.pack(">Q", len(message)) + message


class SingleServer(MemberCase):
    def test_no_message_reaches_raft(self):
        member = self.single()
        post, term = poster(member), member.status()["raftTerm"]
        for sender in (7, member.id()):
            post("/raft", forwarded_put(member, sender))
            post("/raft", protobuf({1: VOTE, 2: member.id(), 3: sender, 4: 99, 5: 99, 6: 99,
                                    12: b"CampaignTransfer"}))
        self.assertEqual(post("/raft/snapshot", snapshot_head(member, member.id(), 1)), 400)
        member.put("later", "v")
        self.assertIsNone(member.get("forwarded"))
        self.assertEqual(member.status()["raftTerm"], term)
        self.assertNotIn("receiving database snapshot", member.log())

    def test_the_snapshot_of_a_leader_stops_it(self):
        member = self.single()
        with contextlib.suppress(ConnectionError):
            poster(member)("/raft/snapshot", snapshot_head(member, 7, 99))
        self.assertEqual(member.process.wait(WAIT_SECONDS), 1)
        self.assertIn("but member 7 leads a larger one", member.log())

    def test_the_port_serves_peers_only_while_there_is_one(self):
        member = self.single()
        post = poster(member)
        member.ask("lease/grant", {"ID": 5, "TTL": 600})

        def lease_statuses():
            return [post("/leases", protobuf({1: 5})),
                    post("/leases/internal", protobuf({1: protobuf({1: 5})}))]
        self.assertEqual(lease_statuses(), [400, 400])
        added = member.ask("cluster/member/add", {"peerURLs": ["http://127.0.0.1:1"],
                                                  "isLearner": True})["member"]["ID"]
        self.assertEqual(lease_statuses(), [200, 200])
        post("/raft", forwarded_put(member, int(added)))
        wait_for("the put is applied", lambda: member.get("forwarded"))
        member.ask("cluster/member/remove", {"ID": added})
        self.assertEqual(lease_statuses(), [400, 400])
        self.assertEqual(post("/raft", forwarded_put(member, int(added))), 403)


class TurningOnTls(MemberCase):
    def await_remarks(self, members, *expected):
        """`status` succeeds, and each expected remark is a cause and the number of its members."""
        def remarks():
            done = run_ctl(endpoints(*members), "--user=root:pw", "status", "-w", "json")
            return done.returncode == 0 and sorted(
                (each["problem"].split()[-1], sum(m.name in each["problem"] for m in members))
                for each in json.loads(done.stdout)["findings"]
                if each["kind"] == "open-peer-port") == sorted(expected)
        wait_for(f"status succeeds with {expected}", remarks)

    def test_the_recipe_works_outside_loopback(self):
        with open(self.path("password"), "w", encoding="ascii") as file:
            file.write("pw")
        members = [self.member(name, "--bcrypt-cost=4", f"--root-password-file={file.name}")
                   for name in ("m1", "m2", "m3")]
        for member in members:
            member.peer_url = f"http://{ADDRESS}:{member.peer_port}"
        start_all(form(members))
        self.await_remarks(members, ("authentication.", 3))
        ca = make_ca(self.directory, days=90)
        cert, key = issue(self.directory, "peer", "ca", f"IP:{ADDRESS}", days=90)
        flag = "--peer-client-cert-auth"
        for done, member in enumerate(members, 1):
            member.flags += [f"--peer-cert-file={cert}", f"--peer-key-file={key}",
                             f"--peer-trusted-ca-file={ca}", flag]
            member.stop()
            member.start()
            self.await_remarks(members, ("authentication.", 3), (f"{flag}.", done))
        root = (endpoints(*members), "--user=root:pw", "--dial-timeout=30s",
                "--command-timeout=30s")
        listed = json.loads(ctl_output(*root, "member", "list", "-w", "json"))["members"]
        ids = {each["name"]: each["ID"] for each in listed}
        for left, member in zip((2, 1, 0), members):
            plain, member.peer_url = member.peer_url, member.peer_url.replace("http", "https")
            member.flags = [each.replace(plain, member.peer_url) for each in member.flags]
            member.stop()
            member.start()
            ctl_output(*root, "member", "update", f"{ids[member.name]:x}",
                       f"--peer-urls={member.peer_url}")
            causes = ("authentication.", f"{flag}.") if left else ()
            self.await_remarks(members, *((cause, left) for cause in causes))


def main_with_address():
    ip("link", "set", "lo", "up")
    ip("address", "add", f"{ADDRESS}/32", "dev", "lo")
    main()


if __name__ == "__main__":
    sys.exit(run_inside(main_with_address))
