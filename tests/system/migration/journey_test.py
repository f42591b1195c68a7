"""Three etcds become three quorates and go back, one member at a time: first through learners, then
in place. Clients write, read, watch, renew a lease, add users and use v2 all the while.

While the cluster has both kinds, each kind leads, sends snapshots to the other, is killed, is cut
off, and gets every call of the API. After each step, no acknowledged write is missing on any
member, the lease lives, and HashKV is equal. At the end, the watchers have heard every event.

Runs the etcd in QUORATE_PEERS, which may have any version from 3.4 to 3.7.
"""

import contextlib
import glob
import http.client
import json
import shutil
import sys
import tempfile
import time

from every_call import NotingClient, all_methods, send_every_call, value_at
from real_etcd import ETCD, FLAGS, HAS_V2, MINOR, check_same_history, insist, leader_among, let_lead
from support.clients.cluster_clients import PREFIX, Client, Crowd, Ledger
from support.clients.grpc_calls import failure_of, learn_messages
from support.clients.v2_client import ask, ask_on
from support.cluster import kept_in_sight, start_all
from support.cluster_network import SMALL_LOG, Machine, make_networks, run_inside
from support.ctl import ctl_output
from support.member import MEGABYTE
from support.program import arguments
from support.seed import announced_seed
from support.waiting import WAIT_SECONDS, expect, wait_for

KINDS = ("etcd", "quorate")
LEASE_SECONDS = 15  # far shorter than the test
PAUSE_SECONDS = 0.06  # between the requests of a client
SENDS_SNAPSHOT = "sending database snapshot"


def other_than(kind):
    return KINDS[1 - KINDS.index(kind)]


class Node(Machine):
    """A machine that runs either program. etcd sends a new member a snapshot only after it has
    compacted its log."""

    disk_bytes = 1000 * MEGABYTE

    def __init__(self, journey, name, kind):
        super().__init__(None, journey.directory, name, *FLAGS, "--snapshot-count=50",
                         *([] if HAS_V2 else ["--snapshot-catchup-entries=10"]))
        self._programs = {"etcd": ETCD, "quorate": journey.args.server}
        self.become(kind)
        self.number = None
        self.client = NotingClient(self, lambda method: journey.note(self, method))

    def become(self, kind):
        self.kind = kind
        self.use(self._programs[kind])

    def command(self):
        return [word for word in super().command() if word != SMALL_LOG]


class Renewer(Client):
    def __init__(self, members, seed, lease):
        super().__init__(members, None, seed)
        self.pause = 0.3
        self._request = json.dumps({"ID": lease})

    def work(self):
        with contextlib.closing(self.connect()) as connection, contextlib.suppress(
                OSError, http.client.HTTPException):
            connection.request("POST", "/v3/lease/keepalive", self._request)
            connection.getresponse().readline()


class UserAdder(Client):
    def __init__(self, members, seed):
        super().__init__(members, Ledger(), seed)
        self.pause = 0.5

    def work(self):
        name = self.ledger.next_key()
        if self.ask("auth/user/add", {"name": name, "password": "secret"}):
            self.ledger.acknowledge(name)
        self.leave()


class V2Writer(Client):
    def __init__(self, members, seed):
        super().__init__(members, Ledger(), seed)
        self.pause = 0.2

    def work(self):
        key = "/" + self.ledger.next_key()
        with contextlib.closing(self.connect()) as connection, contextlib.suppress(
                OSError, http.client.HTTPException, ValueError):
            if ask_on(connection, "PUT", key, value=key)[0] == 201:
                self.ledger.acknowledge(key)


def written_keys(member):
    everything = {"key": PREFIX.encode(), "range_end": PREFIX[:-1].encode() + b"0"}
    return {pair["key"].decode(): pair["mod_revision"]
            for pair in insist(member, "KV/Range", {**everything, "keys_only": True})["kvs"]}


class Journey:
    def __init__(self, args, directory):
        self.args, self.directory = args, directory
        self.everybody = []
        self.members = []  # the voters; the clients share this list
        self.called = {kind: set() for kind in KINDS}
        self.begun = time.monotonic()

    def note(self, member, method):
        if {each.kind for each in self.members} == set(KINDS):
            self.called[member.kind].add(method)

    def make(self, kind):
        self.everybody.append(Node(self, chr(ord("a") + len(self.everybody)), kind))
        return self.everybody[-1]

    def one(self, kind):
        """A voter of this kind, or None."""
        return next((each for each in self.members if each.kind == kind), None)

    def found(self, seed):
        self.members += [self.make("etcd") for _ in range(3)]
        for member in self.members:
            member.forms(self.members)
        start_all(self.members)
        for member in self.members:
            member.number = member.id()
        first = self.members[0]
        wait_for("the cluster has etcd's version", lambda: all(
            f'"cluster-version":"3.{MINOR}' in member.log() for member in self.members))
        lease = insist(first, "Lease/LeaseGrant", {"TTL": LEASE_SECONDS})["ID"]
        insist(first, "KV/Put", {"key": b"renewed", "value": b"yes", "lease": lease})
        self.users = UserAdder(self.members, seed + 30)
        self.v2 = V2Writer(self.members, seed + 31)
        others = [Renewer(self.members, seed + 32, lease), self.users]
        self.crowd = Crowd(self.members, seed, PAUSE_SECONDS, others + [self.v2] * HAS_V2)
        self.crowd.await_writes(60)
        self.check("three etcds run")

    def check(self, step):
        self.crowd.await_writes(10)
        check_same_history(self.members)
        keys, users, nodes = (set(each.ledger.written())
                              for each in (self.crowd, self.users, self.v2))
        trees = []
        for member in self.members:
            stored = set(written_keys(member))
            expect(f"the writes that {member.name} lacks", keys - stored, set())
            listed = insist(member, "Auth/UserList").get("users", [])
            expect(f"the users that {member.name} lacks", users - set(listed), set())
            expect(f"the leased key on {member.name}", value_at(member, b"renewed"), b"yes")
            if nodes:
                tree = ask(member, "GET", "/" + PREFIX, sorted="true")["node"]["nodes"]
                trees.append([node for node in tree if node["key"] in nodes])
                expect(f"the keys of version 2 on {member.name}", len(trees[-1]), len(nodes))
                expect(f"the indexes of version 2 on {member.name}", trees[-1], trees[0])
        kinds = " ".join(member.kind for member in self.members)
        print(f"{time.monotonic() - self.begun:5.1f} s  {kinds:23}  {step}", flush=True)

    def change_members(self, member, method, request, done_already):
        """Retries, because a cluster refuses or drops changes for a while after the last one."""
        def is_done():
            failure = failure_of(
                lambda: member.client.call(f"Cluster/{method}", request, timeout=3))
            return failure is None or failure[1].endswith(done_already)
        wait_for(f"{member.name} takes {method}", is_done)

    def replace(self, old, asked):
        """Replaces `old` with a learner of the other kind. A member of the kind `asked` gets the
        calls. `old` leads until it is removed, and sends the snapshot."""
        let_lead(old, self.members)
        sent = old.log().count(SENDS_SNAPSHOT)
        new = self.make(other_than(old.kind))
        self.change_members(self.one(asked), "MemberAdd",
                            {"peerURLs": [new.peer_url], "isLearner": True}, "URLs already exists")
        check_same_history(self.members)  # all know the learner
        new.number, = (each["ID"] for each in insist(old, "Cluster/MemberList")["members"]
                       if each.get("isLearner"))
        new.forms([*self.members, new], "--initial-cluster-state=existing")
        new.spawn()
        new.await_line("published local member")
        old.await_line(SENDS_SNAPSHOT, sent + 1)
        self.change_members(self.one(asked), "MemberPromote", {"ID": new.number},
                            "can only promote a learner member")
        new.await_ready()
        self.members.append(new)
        self.check(f"{old.kind} has sent a snapshot to a learner")
        rest = [each for each in self.members if each is not old]
        remover = next((each for each in rest if each.kind == asked), new)
        self.change_members(remover, "MemberRemove", {"ID": old.number}, "member not found")
        old.process.wait(WAIT_SECONDS)
        self.members.remove(old)
        shutil.rmtree(old.directory)
        self.check(f"the leader, {old.kind}, has left")

    def move_in_place(self, member):
        member.kill()
        self.crowd.await_writes(10)
        if member.kind == "quorate":
            ctl_output("migrate", "to-etcd", f"--data-dir={member.directory}")
        member.become(other_than(member.kind))
        member.start()
        expect("the member's id", member.id(), member.number)
        for kept in glob.glob(f"{member.directory}/member/kept-*"):
            shutil.rmtree(kept)
        self.check(f"a killed member has become {member.kind} in place")

    def kill_leader(self, kind):
        member = self.one(kind)
        let_lead(member, self.members)
        member.kill()
        self.write_without(member)
        member.start()
        self.check(f"the leader, {kind}, was killed")

    def cut_off_leader(self, kind):
        member = self.one(kind)
        let_lead(member, self.members)
        member.cut_off()
        lost = member.client.begin("KV/Put", {"key": b"cut off"}, timeout=1)
        self.write_without(member)
        expect("a put without a quorum fails", failure_of(lost.result) is not None, True)
        member.connect()
        self.check(f"the leader, {kind}, was cut off")

    def write_without(self, member):
        rest = [each for each in self.members if each is not member]
        leader_among(rest)
        self.crowd.await_writes(15)
        check_same_history(rest)

    def call_everything(self, leader):
        let_lead(self.one(leader), self.members)
        for kind in KINDS:
            self.crowd.await_writes(1)
            written = max(written_keys(self.one(kind)).values())
            wait_for("the watchers have caught up", lambda written=written: all(
                written in list(watcher.heard.values()) for watcher in self.crowd.watchers))
            send_every_call(self.one(kind), self.one(other_than(kind)), written)
        self.check(f"{leader} leads, and both kinds got every call")

    def run(self):
        self.replace(self.one("etcd"), asked="etcd")
        self.call_everything(leader="etcd")
        self.kill_leader("quorate")
        self.cut_off_leader("etcd")
        self.replace(self.one("etcd"), asked="etcd")
        self.replace(self.one("etcd"), asked="quorate")
        for asked in ("quorate", "quorate", "etcd"):
            self.replace(self.one("quorate"), asked)

        self.move_in_place(self.one("etcd"))
        self.move_in_place(self.one("etcd"))
        self.call_everything(leader="quorate")
        self.kill_leader("etcd")
        self.cut_off_leader("quorate")
        self.move_in_place(self.one("etcd"))
        for _ in range(3):
            self.move_in_place(self.one("quorate"))

        count = self.crowd.finish(lambda: written_keys(self.members[0]))
        for kind in KINDS:
            expect(f"the calls that {kind} never got", all_methods() - self.called[kind], set())
        expect("whether users were added", self.users.ledger.count() > 0, True)
        expect("whether version 2 was used", self.v2.ledger.count() > 0, HAS_V2)
        print(f"{count} keys went there and back twice")


def main():
    args = arguments("ctl")
    seed = announced_seed()
    make_networks()
    with tempfile.TemporaryDirectory(prefix="quorate-journey-") as directory:
        learn_messages(directory)
        journey = Journey(args, directory)
        with kept_in_sight(journey.everybody):
            journey.found(seed)
            journey.run()
    return 0


if __name__ == "__main__":
    sys.exit(run_inside(main))
