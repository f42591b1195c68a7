"""Servers that form a cluster, and what all members must agree on."""

import contextlib
import http.client
import json
import os
import subprocess
import time

from member import Member, Wrong, free_port, text, wait_for


class ClusterMember(Member):
    """A member of a cluster. It is ready only when the cluster has a quorum."""

    def __init__(self, program, directory, name, *flags):
        self.name = name
        self.directory = os.path.join(directory, name)
        self.backend = os.path.join(self.directory, "member", "table.db")
        self.log_file = os.path.join(directory, f"{name}.log")
        self.port, peer_port = free_port(), free_port()
        self.url = f"http://127.0.0.1:{self.port}"
        self.peer_url = f"http://127.0.0.1:{peer_port}"
        self.process = None
        self._environment = None
        self._program = program
        self._flags = list(flags)

    def forms(self, members, *flags):
        """Sets the initial cluster for the member's first start."""
        everybody = ",".join(f"{member.name}={member.peer_url}" for member in members)
        self._flags += [f"--initial-advertise-peer-urls={self.peer_url}",
                        f"--initial-cluster={everybody}", *flags]

    def advertises(self, peer_url):
        """Sets the advertised peer URL, for a member that does not use forms()."""
        self._flags.append(f"--initial-advertise-peer-urls={peer_url}")

    def joins(self, settings):
        """Takes the settings that `member add` has printed, one NAME="value" per line."""
        pairs = (line.split("=", 1) for line in settings.splitlines() if line.startswith("ETCD_"))
        self._environment = {**os.environ, **{key: value.strip('"') for key, value in pairs}}

    def use(self, program):
        """Sets the program for later starts."""
        self._program = program

    def command(self):
        name = [] if self._environment else [f"--name={self.name}"]
        return [self._program, *name, f"--data-dir={self.directory}",
                f"--listen-client-urls={self.url}", f"--advertise-client-urls={self.url}",
                f"--listen-peer-urls={self.peer_url}", *self._flags]

    def spawn(self, *flags):
        """Starts the process without waiting. `flags` apply to this start only."""
        with open(self.log_file, "ab") as log:
            self.process = subprocess.Popen([*self.command(), *flags], stderr=log,
                                            env=self._environment)

    def await_ready(self):
        wait_for(f"{self.name} answers", self._is_ready)
        self._connection = self._connect()

    def start(self, *flags):
        self.spawn(*flags)
        self.await_ready()

    def stop_if_running(self):
        if self.process is not None:
            self.kill()

    def status(self):
        return self.ask("maintenance/status", {})

    def id(self):
        return int(self.status()["header"]["member_id"])

    def await_line(self, words, times=1):
        """Waits until the log file contains `words` at least `times` times."""
        def is_said():
            return self.log().count(words) >= times
        wait_for(f'{self.name} logs "{words}"', is_said)


def make_members(program, directory, names, *flags):
    members = [ClusterMember(program, directory, name, *flags) for name in names]
    for member in members:
        member.forms(members)
    return members


def start_all(members):
    for member in members:
        member.spawn()
    for member in members:
        member.await_ready()


@contextlib.contextmanager
def kept_in_sight(members):
    """Kills all members at the end. Prints their logs if the block raises an exception."""
    try:
        yield
    except BaseException:
        for member in members:
            if member.process is not None:
                print(f"---- {member.name}\n{member.log()[-6000:]}")
        raise
    finally:
        for member in members:
            member.stop_if_running()


def leader_of(members):
    """Waits until these members agree on a leader. Returns it, or None if it is not among them."""
    found = []

    def agree():
        status = [member.status() for member in members]
        leaders = {each.get("leader", "0") for each in status}
        if len(leaders) != 1 or leaders == {"0"}:
            return False
        found[:] = [m for m, s in zip(members, status) if s["header"]["member_id"] in leaders]
        return True

    wait_for("the members agree on a leader", agree)
    return found[0] if found else None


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
        connection = http.client.HTTPConnection(members[0].host, members[0].port, timeout=0.3)
        with contextlib.closing(connection), contextlib.suppress(OSError):
            connection.request("POST", "/v3/kv/put", json.dumps({"key": text("probe")}))
            return connection.getresponse().status == 200
        return False

    wait_for("a write succeeds", succeeds)
    return time.monotonic() - begun
