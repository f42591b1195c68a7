"""The states that the rows of several interfaces start from."""

import shutil

from breadth.bench import STORE, Bench
from servers import Member, wait_for

BIG, CHANGING, LEASED, LAST = b"big/0", b"changing", b"leased/", STORE + b"last"
BIG_VALUES = 20
PASSWORD = "password"


def fill_store(bench: Bench) -> None:
    """Many keys, some values of the input's size, a key with a history, and keys with leases."""
    for number in range(BIG_VALUES):
        bench.put(b"big/%d" % number, bench.inputs.text(bench.inputs.value_bytes))
    for key, value in bench.inputs.pairs[:bench.inputs.items]:
        bench.put(CHANGING, value)
        bench.put(LEASED + key, value, lease=bench.lease())
    bench.kept["lease"] = bench.lease()
    bench.fill(b"attached/", bench.inputs.items, lease=bench.kept["lease"])
    bench.kept["before the load"] = bench.revision()
    bench.fill(STORE)
    bench.put(LAST)


def changed_once(bench: Bench) -> int:
    """Changes one key of the store. Returns the revision before."""
    before = bench.revision()
    bench.put(LAST, bench.inputs.text(8))
    return before


def emptied(bench: Bench) -> int:
    """Writes the input's keys, and deletes them. Returns the revision."""
    prefix = bench.fill()
    bench.setup("KV/DeleteRange", key=prefix, range_end=prefix + b"\xff")
    bench.put()
    return bench.revision()


def compacted(bench: Bench) -> None:
    bench.setup("KV/Compact", revision=emptied(bench), physical=True)


def some_keys(bench: Bench) -> bytes:
    return bench.fill(count=bench.inputs.items)


def lease_with_keys(bench: Bench) -> int:
    lease = bench.lease()
    bench.fill(count=bench.inputs.items, lease=lease)
    return lease


def new_name(bench: Bench) -> str:
    return f"name{bench.number()}"


def new_role(bench: Bench) -> str:
    """It may read the key "a"."""
    name = new_name(bench)
    bench.setup("Auth/RoleAdd", name=name)
    bench.setup("Auth/RoleGrantPermission", name=name, perm={"key": b"a"})
    return name


def new_user(bench: Bench) -> str:
    """It has the role "wide"."""
    name = new_name(bench)
    bench.setup("Auth/UserAdd", name=name, password=PASSWORD)
    bench.setup("Auth/UserGrantRole", user=name, role="wide")
    return name


def fill_accounts(bench: Bench) -> None:
    """The role "wide" has many permissions, and the user "root" many roles."""
    bench.setup("Auth/UserAdd", name="root", password=PASSWORD)
    for role in ("root", "wide"):
        bench.setup("Auth/RoleAdd", name=role)
    bench.setup("Auth/UserGrantRole", user="root", role="root")
    for key, _ in bench.inputs.pairs[:bench.inputs.accounts]:
        bench.setup("Auth/RoleGrantPermission", name="wide", perm={"key": key})
        bench.setup("Auth/UserGrantRole", user="root", role=new_role(bench))
        bench.setup("Auth/UserAdd", name=new_name(bench), options={"no_password": True})


def alone_again(bench: Bench) -> None:
    """Removes all members but the first."""
    own = bench.member.call("maintenance/status", {})["header"]["member_id"]
    for member in bench.setup("Cluster/MemberList")["members"]:
        if member["ID"] != int(own):
            bench.setup("Cluster/MemberRemove", ID=member["ID"])
    while len(bench.cluster.members) > 1:
        member = bench.cluster.members.pop()
        member.kill()
        shutil.rmtree(member.data, ignore_errors=True)


def new_machine(bench: Bench) -> Member:
    alone_again(bench)
    return Member(bench.cluster.contender, bench.cluster.directory, new_name(bench))


def listed_learner(bench: Bench) -> int:
    """It does not run."""
    added = bench.setup("Cluster/MemberAdd", peerURLs=[new_machine(bench).peer_url], isLearner=True)
    return added["member"]["ID"]


def running_learner(bench: Bench) -> int:
    """It has caught up."""
    def applied(member: Member) -> int:
        return int((member.call("maintenance/status", {}) or {}).get("raftAppliedIndex", 0))

    learner = new_machine(bench)
    added = bench.setup("Cluster/MemberAdd", peerURLs=[learner.peer_url], isLearner=True)
    bench.cluster.members.append(learner)
    learner.spawn_in(bench.cluster.members, "--initial-cluster-state=existing")
    wait_for("the learner to publish its name", lambda: all(
        "name" in member for member in bench.setup("Cluster/MemberList")["members"]))
    wait_for("the learner to catch up", lambda: applied(learner) >= applied(bench.member))
    return added["member"]["ID"]


def a_follower(bench: Bench) -> int:
    """Makes the first member the leader. Returns the ID of another."""
    own, other = (int(member.call("maintenance/status", {})["header"]["member_id"])
                  for member in bench.cluster.members[:2])
    bench.cluster.leader().call("maintenance/transfer-leadership", {"targetID": own})
    wait_for("the first member to lead", bench.member.leads)
    return other
