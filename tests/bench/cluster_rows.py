"""A local cluster of three members: write and read rates, the time until writes resume after the
leader is killed, and the speed at which a new member receives a large store."""

import contextlib
import http.client
import json
import subprocess
import time

from harness import Server, free_port, h2load, is_wanted, load
from key_rows import KV

VALUE_BYTES = 10_000


class Member(Server):
    """One member of a cluster. Its data directory lies inside that of `server`."""

    def __init__(self, server, name):
        super().__init__(server.name, server.binary, server.client, server.data)
        self.member, self.data = name, server.data / name
        self.port, self.peer = free_port(), f"http://127.0.0.1:{free_port()}"

    def spawn(self, members, *flags):
        client = f"http://127.0.0.1:{self.port}"
        self.process = subprocess.Popen(
            [self.binary, f"--name={self.member}", f"--data-dir={self.data}",
             f"--listen-client-urls={client}", f"--advertise-client-urls={client}",
             f"--listen-peer-urls={self.peer}", f"--initial-advertise-peer-urls={self.peer}",
             "--initial-cluster=" + ",".join(f"{each.member}={each.peer}" for each in members),
             "--log-level=error", *flags],
            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

    def ask(self, path, request, patience=10):
        """Returns the decoded response, or None if the request fails."""
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=patience)
        with contextlib.closing(connection), contextlib.suppress(OSError,
                                                                 http.client.HTTPException):
            connection.request("POST", f"/v3/{path}", json.dumps(request))
            answer = connection.getresponse()
            if answer.status == 200:
                return json.loads(answer.read())
        return None

    def await_ready(self):
        """Waits until the member serves a linearizable read."""
        while self.ask("kv/range", {"key": "YQ=="}) is None:
            time.sleep(0.005)

    def leads(self):
        status = self.ask("maintenance/status", {}) or {"header": {}}
        return status.get("leader") == status["header"].get("member_id")


@contextlib.contextmanager
def three_members(server):
    members = [Member(server, name) for name in "abc"]
    try:
        for member in members:
            member.spawn(members)
        for member in members:
            member.await_ready()
        yield members
    finally:
        for member in members:
            member.process.kill()
            member.process.wait()


def leader_of(members):
    while True:
        for member in members:
            if member.leads():
                return member
        time.sleep(0.01)


def measure_rates(members, options, figures):
    server = leader_of(members)
    requests = 20_000 if options.quick else 200_000
    h2load(server, "put", KV + "Put", 1, 1, 100, options.bodies)
    rate, _ = h2load(server, "put", KV + "Put", 10, 100, requests, options.bodies)
    figures.add("three members: put 10x100", server, rate, "/s", "up")
    begun = time.monotonic()
    readers = [subprocess.Popen(
        ["h2load", "-n", str(requests // 3), "-c", "10", "-m", "100", "-d",
         str(options.bodies / "range"), "-H", "content-type: application/grpc", "-H",
         "te: trailers", f"http://127.0.0.1:{member.port}{KV}Range"],
        stdout=subprocess.DEVNULL) for member in members]
    for reader in readers:
        if reader.wait() != 0:
            raise RuntimeError("h2load failed")
    figures.add("three members: linearizable range 10x100 at each", server,
                requests / (time.monotonic() - begun), "/s", "up")


def seconds_without_writes(members):
    leader = leader_of(members)
    rest = [member for member in members if member is not leader]
    leader.process.kill()
    begun = time.monotonic()
    while all(member.ask("kv/put", {"key": "YQ=="}, patience=0.2) is None for member in rest):
        pass
    took = time.monotonic() - begun
    leader.process.wait()
    leader.spawn(members)
    leader.await_ready()
    return took


def measure_kills(members, options, figures):
    kills = 10 if options.quick else 100
    took = sorted(seconds_without_writes(members) for _ in range(kills))
    figures.add("three members: leader killed, writes again after", members[0], took[kills // 2],
                "s", "down")
    figures.add("three members: the same in 99 of 100 kills", members[0],
                took[kills * 99 // 100 - 1], "s", "down")


def measure_new_member(members, options, figures):
    """Times a new member from its first start until it serves a read."""
    rows = 10_000 if options.quick else 100_000
    leader = leader_of(members)
    load(leader, options.load, "fill", f"--keys={rows}", f"--value-bytes={VALUE_BYTES}",
         "--streams=10")
    time.sleep(5)  # let the background work after these writes finish
    fourth = Member(leader, "d")
    fourth.data = leader.data.parent / "d"
    leader.ask("cluster/member/add", {"peerURLs": [fourth.peer]})
    leader.reset_peak()
    before = leader.memory()
    begun = time.monotonic()
    fourth.spawn([*members, fourth], "--initial-cluster-state=existing")
    members.append(fourth)
    fourth.await_ready()
    took = time.monotonic() - begun
    title = f"{rows * VALUE_BYTES / 1e9:.1g} GB to a new member"
    figures.add(title, leader, rows * VALUE_BYTES / 1e6 / took, "MB/s", "up")
    figures.add(f"{title}, leader's extra memory", leader,
                (leader.memory("VmHWM") - before) / 1e6, "MB", "down")
    figures.add(f"{title}, its own peak memory", leader, fourth.memory("VmHWM") / 1e6, "MB", "down")


GROUPS = [
    ("three members: rates", measure_rates),
    ("three members: leader killed", measure_kills),
    ("three members: 1 GB to a new member", measure_new_member),
]


def measure(server, options, figures):
    """`server` names the program that the members run. It is not started itself."""
    for words, group in GROUPS:
        if not is_wanted(options, words):
            continue
        with three_members(server) as members:
            group(members, options, figures)
        server.wipe()
