"""Servers that form a cluster, and what all members must agree on."""

import contextlib
import json
import tempfile
import time

from support.cluster import form, kept_in_sight
from support.encoding import b64
from support.member import Member
from support.server import Server
from support.waiting import Wrong, wait_for


class ClusterMember(Member):
    """A member of a cluster. It is ready only when the cluster has a quorum."""

    def __init__(self, program, directory, name, *flags):
        Server.__init__(self, program, directory, name, *flags)  # does not start it

    def advertises(self, peer_url):
        """Sets the advertised peer URL, for a member that does not use forms()."""
        self.flags.append(f"--initial-advertise-peer-urls={peer_url}")

    def joins(self, settings):
        """Takes the settings that `member add` has printed, one NAME="value" per line."""
        pairs = (line.split("=", 1) for line in settings.splitlines() if line.startswith("ETCD_"))
        self.environment = {key: value.strip('"') for key, value in pairs}

    def use(self, program):
        """Sets the program for later starts."""
        self.program = program


def make_members(program, directory, names, *flags):
    return form([ClusterMember(program, directory, name, *flags) for name in names])


@contextlib.contextmanager
def temporary_cluster(program, names, *flags):
    """Yields members that are not started yet, and removes them and their files afterwards."""
    with tempfile.TemporaryDirectory(prefix="quorate-cluster-") as directory:
        with kept_in_sight(make_members(program, directory, names, *flags)) as members:
            yield members


def check_everywhere(members, pairs):
    for member in members:
        for key, value in pairs.items():
            found = member.get(key)
            if found != value:
                raise Wrong(f"{member.name} has {found} under {key}, not {value}")


def await_same_hash(members):
    """Waits until all members have the same hash of the whole history."""
    revision = members[0].put("hashed", "now")

    def is_same():
        responses = [member.ask("maintenance/hashkv", {"revision": revision}) for member in members]
        return len({(each["hash"], each.get("compact_revision")) for each in responses}) == 1

    def all_there():
        return all(int(m.status()["header"]["revision"]) >= revision for m in members)

    wait_for("all members have all revisions", all_there)
    wait_for("all members have the same history", is_same)


def change_members(member, change, request):
    """Retries, because a cluster refuses or drops changes just after losing or gaining a member."""
    def is_done():
        try:
            member.ask(f"cluster/member/{change}", request)
        except Wrong as refusal:
            # A retry may find that an earlier attempt has succeeded.
            return "member not found" in str(refusal) or "URLs already exists" in str(refusal)
        return True
    wait_for(f"{member.name} takes the change {change}", is_done)


def write_again(members):
    """Returns the seconds until a write succeeds. Retries: a write to a dead leader is lost."""
    begun = time.monotonic()

    def succeeds():
        connection = members[0].new_connection(timeout=0.3)
        with contextlib.closing(connection), contextlib.suppress(OSError):
            connection.request("POST", "/v3/kv/put", json.dumps({"key": b64("probe")}))
            return connection.getresponse().status == 200
        return False

    wait_for("a write succeeds", succeeds)
    return time.monotonic() - begun
