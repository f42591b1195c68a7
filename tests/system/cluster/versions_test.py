"""A cluster keeps the version of its etcd until the operator raises it. Meanwhile both kinds of
member apply each other's entries alike, and an etcd can join at any time.

    scripts/test tests/system/cluster/versions_test.py [--etcd PROGRAM]

--etcd may be of any version from 3.4 to 3.7. The default is that of support/peers/etcd_process.h.
"""

import json
import os
import re
import subprocess
import sys
import tempfile
import urllib.error
import urllib.request

from support.clients.v2_client import ask, ask_on, connect
from support.cluster import kept_in_sight, start_all
from support.cluster_member import ClusterMember, change_members, make_members, write_again
from support.ctl import endpoints, run_ctl
from support.encoding import b64, key_value
from support.etcd import require
from support.program import arguments
from support.waiting import WAIT_SECONDS, expect, wait_for

NEWEST = 7


def call(member, path, request, token=None):
    """Returns the JSON of the response, also that of an error."""
    headers = {"Authorization": token} if token else {}
    asked = urllib.request.Request(f"{member.url}/v3/{path}", json.dumps(request).encode(), headers)
    try:
        with urllib.request.urlopen(asked, timeout=WAIT_SECONDS) as response:
            return json.load(response)
    except urllib.error.HTTPError as error:
        return json.load(error)


def page(url):
    with urllib.request.urlopen(url, timeout=WAIT_SECONDS) as response:
        return response.read().decode()


def await_version(members, minor):
    for member in members:
        def has_it(member=member):
            said = json.loads(page(f"{member.peer_url}/version"))
            return (said["etcdcluster"] == f"3.{minor}.0"
                    and said["etcdserver"].startswith(f"3.{minor}.")
                    and said.get("storage") == (f"3.{minor}.0" if minor >= 6 else None))
        wait_for(f"{member.name} speaks 3.{minor}", has_it)


def let_the_leader_look(member):
    """Waits for a lease to expire. The leader has then looked at the versions more than once."""
    lease = member.ask("lease/grant", {"TTL": 3})["ID"]
    member.put("timer", lease=lease)
    wait_for("the lease expires", lambda: member.get("timer") is None)


def put_and_range(written, **read):
    return {"success": [{"request_put": key_value(written, "written")},
                        {"request_range": read}]}


class World:
    def __init__(self, args, directory):
        self.args, self.directory = args, directory
        said = subprocess.check_output([args.etcd, "--version"], text=True)
        self.minor = int(re.search(r"Version: 3\.(\d+)", said).group(1))
        self.everybody = []
        self.members = []

    def make(self, program, name, *flags):
        member = ClusterMember(program, self.directory, name, "--bcrypt-cost=4", *flags)
        self.everybody.append(member)
        return member

    def ctl(self, *words, status=0):
        done = run_ctl(endpoints(self.members[0]), "--command-timeout=30s", *words, status=status)
        return done.stdout + done.stderr

    def expect_said(self, words, wanted, status=0):
        said = self.ctl(*words.split(), status=status)
        expect(f"`{words}` says {wanted!r} in {said}", wanted in said, True)

    def found(self):
        self.members = [self.make(self.args.server, "q1"), self.make(self.args.server, "q2"),
                        self.make(self.args.etcd, "e1", "--max-wals=7")]
        for member in self.members:
            member.forms(self.members)
        start_all(self.members)

    def add_etcd(self, name):
        etcd = self.make(self.args.etcd, name)
        change_members(self.members[0], "add", {"peerURLs": [etcd.peer_url]})
        self.members.append(etcd)
        etcd.forms(self.members, "--initial-cluster-state=existing")
        etcd.start()
        self.check_same()

    def remove_etcd(self):
        etcd = self.members.pop()
        change_members(self.members[0], "remove", {"ID": etcd.id()})
        etcd.kill()
        write_again(self.members)  # it may have been the leader

    def check_same(self):
        for member in self.members:
            member.put("by " + member.name, "value")
        self.expect_said("migrate status", "Hashes: equal")


def check_logged_reads(world):
    """etcd sends these reads through the log."""
    etcd = world.members[-1]
    for path, request in (("user/list", {}), ("role/list", {}), ("user/get", {"name": "ann"}),
                          ("role/get", {"role": "guest"})):
        call(etcd, f"auth/{path}", request)
    if world.minor >= 5:
        etcd.ask("auth/status", {})
    world.check_same()


def check_ranges_in_transactions(world):
    ours = world.members[0]
    revision = ours.put("old", "then")
    ours.put("old", "now")
    request = put_and_range("good", key=b64("old"), revision=revision)
    read = ours.ask("kv/txn", request)["responses"]
    expect("the responses", [list(each) for each in read], [["response_put"], ["response_range"]])
    expect("the value", read[1]["response_range"]["kvs"][0]["value"], b64("then"))
    ours.ask("kv/compaction", {"revision": revision + 1, "physical": True})
    for member in (ours, world.members[-1]):
        for at, why in ((1 << 40, "future revision"), (revision, "compacted")):
            said = call(member, "kv/txn", put_and_range("bad", key=b64("old"), revision=at))
            expect(f"{said} is about {why}", why in said["message"], True)
    expect("the refused put", [each.get("bad") for each in world.members], [None] * 3)
    world.check_same()


def check_users(world):
    ours, etcd = world.members[0], world.members[-1]
    for name in ("root", "ann"):
        ours.ask("auth/user/add", {"name": name, "password": "first"})
        ours.ask("auth/user/changepw", {"name": name, "password": "second"})
        ours.ask("auth/role/add", {"name": name})
        ours.ask("auth/user/grant", {"user": name, "role": name})
    ours.ask("auth/role/grant", {"name": "ann", "perm": {"permType": "WRITE", "key": b64("own")}})
    ours.ask("auth/enable", {})

    def log_in(member, name, password="second"):
        return call(member, "auth/authenticate", {"name": name, "password": password}).get("token")

    wait_for("etcd takes the password", lambda: log_in(etcd, "root"))
    world.expect_said("migrate check", "add --user=root", status=1)
    expect("a login with the empty password", log_in(etcd, "root", ""), None)
    for issuer, other in ((ours, etcd), (etcd, ours)):
        said = call(other, "kv/range", {"key": b64("own")}, log_in(issuer, "root"))
        expect(f"{said} for a token of {issuer.name} is a result", "header" in said, True)
    said = call(ours, "kv/txn", put_and_range("own", key=b64("secret")), log_in(ours, "ann"))
    expect("a range without permission", said["message"], "etcdserver: permission denied")
    call(ours, "auth/disable", {}, log_in(ours, "root"))
    wait_for("etcd serves guests", lambda: "header" in call(etcd, "kv/range", {"key": b64("a")}))
    expect("the refused put", etcd.get("own"), None)
    world.check_same()


def check_limits_of_etcd(world):
    ours = world.members[0]
    status, said = ask_on(connect(ours), "GET", "/", quorum="true")
    expect(f"whether version 2 is served: {said}", status == 200, world.minor < 6)
    world.check_same()


def check_guide(world):
    table = world.ctl("migrate", "status")
    expect("the kinds", re.findall(r"\| +([eq]\d) \|[ \w]+\| +(\w+) \|", table),
           [("e1", "etcd"), ("q1", "quorate"), ("q2", "quorate")])
    world.expect_said("migrate check", "--max-wals has no effect")
    world.expect_said("migrate check", "Next: stop etcd on e1")
    world.expect_said("migrate finish", "not all members run", status=1)
    said = call(world.members[0], "maintenance/downgrade", {"action": 1000})
    expect(f"{said} names an etcd", "runs etcd" in said["message"], True)


def check_rollback(world):
    """Each new etcd gets a snapshot from us. The log has entries that would stop it."""
    world.remove_etcd()
    let_the_leader_look(world.members[0])
    await_version(world.members, world.minor)
    world.add_etcd("e2")
    world.remove_etcd()
    said = world.ctl("migrate", "finish")
    expect(f"whether {said} warns of passwords", "in plain text" in said, world.minor == 4)
    await_version(world.members, NEWEST)
    ask(world.members[0], "GET", "/", quorum="true")
    for minor in range(NEWEST - 1, world.minor - 1, -1):
        world.ctl("downgrade", "enable", f"3.{minor}")
        await_version(world.members, minor)
    world.add_etcd("e3")
    wait_for("the downgrade ends", lambda: not world.members[0].status()["downgradeInfo"])
    await_version(world.members, world.minor)


def check_new_cluster(world):
    world.members = make_members(world.args.server, world.directory, "abc")
    world.everybody += world.members
    first, second, third = world.members
    start_all(world.members)
    await_version(world.members, NEWEST)
    world.expect_said("migrate check", "Nothing is left to do")
    world.expect_said("downgrade validate 3.6", "cluster version 3.7")
    world.expect_said("downgrade enable 3.6", "cluster version 3.6")
    await_version(world.members, 6)
    world.expect_said("downgrade cancel", "cluster version 3.7")
    await_version(world.members, NEWEST)

    saved = os.path.join(world.directory, "saved.db")
    world.ctl("snapshot", "save", saved)
    expect("the version", json.loads(world.ctl("snapshot", "status", saved, "-w=json"))["version"],
           f"3.{NEWEST}.0")

    world.ctl("put", "a", "b")
    first.ask("maintenance/alarm", {"action": "ACTIVATE", "alarm": "NOSPACE", "memberID": 1})
    world.expect_said("migrate check", "The alarm NOSPACE is raised", status=1)
    world.ctl("alarm", "disarm")

    # A member remembers the kind of a member that it has not heard since its start.
    for member in world.members:
        member.kill()
    start_all([first, second])
    ask(first, "PUT", "/key", value="served")
    said = world.ctl("migrate", "finish", "--command-timeout=2s", status=1)
    expect(f"{said} names the member that is down", f"{third.name} returns no status" in said, True)


def main():
    args = arguments("ctl", etcd="")
    args.etcd = args.etcd or require("etcd")
    with tempfile.TemporaryDirectory(prefix="quorate-versions-") as directory:
        world = World(args, directory)
        with kept_in_sight(world.everybody):
            world.found()
            await_version(world.members, world.minor)
            for check in (check_logged_reads, check_ranges_in_transactions, check_users,
                          check_limits_of_etcd, check_guide, check_rollback):
                print(check.__name__, flush=True)
                check(world)
        world = World(args, directory)
        with kept_in_sight(world.everybody):
            check_new_cluster(world)
    return 0


if __name__ == "__main__":
    sys.exit(main())
