"""The faults that destroy no data. Any number of them may overlap, also on all members: the cluster
may then stop serving, but must stay correct and recover by itself.

Each is a generator: it begins the fault, yields a description, and ends the fault."""

import contextlib
import math
import random
import signal
import time
from collections.abc import Callable, Iterator

from stress.soak.clients.connections import leads
from stress.soak.deployment import Deployment
from stress.soak.machine import NETWORKS, PEER_PORTS, Machine

Fault = Callable[[Deployment, list[Machine], random.Random], Iterator[str]]

NOWHERE = "02:00:00:00:ff:ff"  # a MAC address that no machine has
ELECTION_SECONDS = 2  # the longest randomized election timeout


def names(machines: list[Machine]) -> str:
    return ", ".join(machine.name for machine in machines)


def _down(victims: list[Machine], with_signal: signal.Signals) -> Iterator[str]:
    with contextlib.ExitStack() as stack:
        for machine in victims:
            stack.enter_context(machine.down(with_signal))
        yield f"{with_signal.name} for {names(victims)}"


def kill(_: Deployment, victims: list[Machine], rng: random.Random) -> Iterator[str]:
    return _down(victims, signal.SIGKILL)


def stop(_: Deployment, victims: list[Machine], rng: random.Random) -> Iterator[str]:
    return _down(victims, signal.SIGTERM)


def pause(_: Deployment, victims: list[Machine], rng: random.Random) -> Iterator[str]:
    for machine in victims:
        machine.signal(signal.SIGSTOP)
    yield f"pause of {names(victims)}"
    for machine in victims:
        machine.signal(signal.SIGCONT)


@contextlib.contextmanager
def dropping(senders: list[Machine], receivers: list[Machine]) -> Iterator[None]:
    """The packets vanish without an error. Clients still reach all machines."""
    routes = [f"{each.address(link)} dev {link}" for each in receivers for link in NETWORKS]
    for machine in senders:
        machine.ip([f"neighbour replace {to} lladdr {NOWHERE} nud permanent" for to in routes])
    yield
    for machine in senders:  # a change of its address may have removed the entries
        machine.ip([f"neighbour delete {to}" for to in routes], check=False)


def _others(deployment: Deployment, victims: list[Machine], rng: random.Random) -> list[Machine]:
    """All other machines, or one member, so that a third one still reaches both."""
    members = [each for each in deployment.members() if each not in victims]
    if members and rng.random() < 0.3:
        return [rng.choice(members)]
    return [each for each in deployment.machines if each not in victims]


def partition(deployment: Deployment, victims: list[Machine], rng: random.Random) -> Iterator[str]:
    others = _others(deployment, victims, rng)
    with dropping(victims, others), dropping(others, victims):
        yield f"partition between {names(victims)} and {names(others)}"


def firewall(senders: list[Machine], receivers: list[Machine]) -> Iterator[str]:
    """Connections in the other direction go on working."""
    rules = [f"to {each.address('others')} ipproto tcp dport {port} blackhole"
             for each in receivers for port in PEER_PORTS]
    for machine in senders:
        machine.ip([f"rule add {rule}" for rule in rules])
    yield f"firewall for connections from {names(senders)} to {names(receivers)}"
    for machine in senders:
        machine.ip([f"rule delete {rule}" for rule in rules])


def one_way(deployment: Deployment, victims: list[Machine], rng: random.Random) -> Iterator[str]:
    senders, receivers = rng.sample([victims, _others(deployment, victims, rng)], 2)
    if rng.random() < 0.5:
        with dropping(senders, receivers):
            yield f"loss of packets from {names(senders)} to {names(receivers)}"
    else:
        yield from firewall(senders, receivers)


def lagging_candidate(deployment: Deployment, _: list[Machine],
                      rng: random.Random) -> Iterator[str]:
    """A follower misses committed entries, and is campaigning when the leader dies. The other
    voters restart, or they would notice the death at once and campaign first."""
    voters = rng.sample(deployment.voters(), len(deployment.voters()))
    leader, *followers = sorted(voters, key=lambda each: not leads(deployment, each))
    followers.sort(key=lambda each: each is not deployment.long_lived)
    lagging, others = followers[:1], followers[1:]
    with dropping([leader], lagging):
        yield f"{names(lagging)} lags behind {leader.name}, and then campaigns without it"
        time.sleep(ELECTION_SECONDS)
        if leader is deployment.long_lived:
            return
        with leader.down(signal.SIGKILL):
            list(_down(others, signal.SIGKILL))
            time.sleep(2 * ELECTION_SECONDS)


def move(deployment: Deployment, victims: list[Machine], rng: random.Random) -> Iterator[str]:
    """As a pod that is scheduled anew. The address may have been another member's before."""
    for machine in victims:
        with machine.down(signal.SIGKILL), deployment.dns_lock:
            machine.take_address(deployment.free_number(rng))
    yield f"stale DNS for {names(victims)}, now at {[each.number for each in victims]}"
    with deployment.dns_lock:
        for machine in victims:
            if machine.is_in_service:
                deployment.publish(machine)


def _setting(victims: list[Machine], setting: str, value: int) -> Iterator[str]:
    for machine in victims:
        machine.hardware.set(setting, value)
    yield f"{setting}={value} on {names(victims)}"
    for machine in victims:
        machine.hardware.set(setting, 0)


def slow_disk(_: Deployment, victims: list[Machine], rng: random.Random) -> Iterator[str]:
    return _setting(victims, "sync_milliseconds", rng.choice([40, 300, 1_000_000]))


def disk_error(_: Deployment, victims: list[Machine], rng: random.Random) -> Iterator[str]:
    with contextlib.ExitStack() as stack:
        for machine in victims:
            stack.enter_context(machine.may_exit())
            machine.disk_errors_until = math.inf
        yield from _setting(victims, rng.choice(["syncs_fail", "writes_fail", "reads_fail"]), 1)
        for machine in victims:
            machine.disk_errors_until = time.monotonic()
        time.sleep(5)  # a server that has met the error may still be exiting


def full_disk(_: Deployment, victims: list[Machine], rng: random.Random) -> Iterator[str]:
    period = [time.monotonic(), math.inf]
    for machine in victims:
        machine.full_times.append(period)
        machine.fill_disk()
    yield f"full disk on {names(victims)}"
    for machine in victims:
        machine.free_disk()
    period[1] = time.monotonic()


def clock_jump(_: Deployment, victims: list[Machine], rng: random.Random) -> Iterator[str]:
    """The clock does not come back exactly, so the members' clocks go on differing."""
    machine, rest = victims[0], rng.randint(-20, 20)
    seconds = rng.choice([-1, 1]) * rng.choice([90, 3600, 2 * 86400])
    machine.hardware.set("clock_seconds", seconds)
    yield f"the clock of {machine.name} is off by {seconds} s, and by {rest} s afterwards"
    machine.hardware.set("clock_seconds", rest)


def store_failure(deployment: Deployment, _: list[Machine], rng: random.Random) -> Iterator[str]:
    kind = rng.choice(["drop", "cut", "hang", (503, "SlowDown"), (500, "InternalError")])
    share = rng.choice([0.5, 1])
    proxy = deployment.proxy

    def fault(method: str, path: str) -> object:
        if rng.random() >= share:
            return None
        while kind == "hang" and proxy.fault is fault:
            time.sleep(0.1)
        return None if kind == "hang" else kind
    proxy.fault = fault
    yield f"{kind} for {share:.0%} of the requests to the object storage"
    proxy.fault = lambda method, path: None


FAULTS: dict[str, Fault] = {fault.__name__: fault for fault in (
    kill, stop, pause, partition, one_way, lagging_candidate, move, slow_disk, disk_error,
    full_disk, clock_jump, store_failure)}
MILD = ("clock_jump", "store_failure")  # these excuse no failed request
RESTARTING = ("kill", "stop", "move", "disk_error")
