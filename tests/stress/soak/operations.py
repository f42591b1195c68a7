"""The actions of an operator, and the faults that destroy the data of a member. A round has one of
them, so a majority always keeps its data. They run beside the other faults."""

import contextlib
import json
import random
import shutil
import signal
import time
from collections.abc import Callable, Iterator
from pathlib import Path

from stress.soak.checks.recovery import STEP_SECONDS, await_join, await_ready, check_same_data
from stress.soak.checks.status import write_problem
from stress.soak.checks.tolerance import try_stop
from stress.soak.clients.connections import Failed, Grpc, Http, leads
from stress.soak.deployment import Deployment
from stress.soak.machine import BY_TIME, PEER_PORTS, Machine, by_size
from stress.soak.violation import Violation, await_no_problem
from support.etcd import ETCD, etcd_version

# Each is a generator. It yields when its work is done, and goes on when the cluster has recovered.
Operation = Callable[[Deployment, random.Random], Iterator[None]]

MISTAKE_SECONDS = 25  # until the operator notices; the warnings of most storms end sooner
SMALL_QUOTA = 24 << 20  # the live data of a run stays below half of it
FILLER_BYTES = 200_000


def _victim(deployment: Deployment, machines: list[Machine], rng: random.Random) -> Machine:
    return rng.choice([each for each in machines if each is not deployment.long_lived])


def insist(deployment: Deployment, *words: str, done_if: str = "\0", seconds: int = 30,
           at: Machine | None = None) -> None:
    """Repeats the command until it succeeds, or says that an earlier attempt has."""
    def problem() -> str | None:
        done = deployment.ctl(*words, seconds=seconds, at=at)
        if done.returncode == 0 or done_if in done.stderr:
            return None
        return f"`{' '.join(words)}` fails: {done.stdout[-500:]} {done.stderr}"
    deployment.timeline.note("quoratectl " + " ".join(words))
    await_no_problem("recovery", deployment.timeline, problem, STEP_SECONDS)


def _add_voter(deployment: Deployment, rng: random.Random) -> Machine:
    machine = deployment.unused(rng)
    deployment.timeline.note(f"{machine.name} starts as a new machine")
    deployment.put_in_service(machine)
    return machine


@contextlib.contextmanager
def _leaving(deployment: Deployment, machine: Machine) -> Iterator[None]:
    """The clients drop the endpoint, the block removes the member, and the machine is retired."""
    with deployment.timeline.disturbance():  # for the requests in flight
        machine.is_leaving = True
    with machine.may_exit():
        yield
        deployment.retire(machine)


def _remove(deployment: Deployment, machine: Machine) -> None:
    with _leaving(deployment, machine):
        insist(deployment, "member", "remove", machine.name, done_if="member not found")


@contextlib.contextmanager
def _repairing(deployment: Deployment, machine: Machine) -> Iterator[None]:
    with deployment.timeline.disturbance(), machine.may_exit():
        yield
    for kept in Path(machine.directory).glob("member/kept-damaged-*"):
        deployment.timeline.count("repairs")
        shutil.rmtree(kept)


def wipe(deployment: Deployment, rng: random.Random) -> Iterator[None]:
    machine = _victim(deployment, deployment.members(), rng)
    deployment.timeline.note(f"{machine.name} loses its data")
    machine.wipe()
    await_join(deployment, machine)
    yield


def _flip_bits(machine: Machine, rng: random.Random) -> str:
    """Zeros are mostly unused space, so this takes other bytes."""
    member = Path(machine.directory, "member")
    files = rng.choice([[member / "table.db"], sorted(member.glob("wal/*.wal"))])
    with contextlib.suppress(FileNotFoundError, IndexError):  # the server has just deleted it
        path = rng.choice(files)
        with path.open("r+b", buffering=0) as file:
            data = file.read().rstrip(b"\0")
            offsets = [rng.randrange(len(data)) for _ in range(rng.choice([1, 20])) if data]
            for offset in offsets:
                file.seek(offset)
                file.write(bytes([data[offset] ^ 1 << rng.randrange(8)]))
            return f"flipped bits in {path} at {offsets}"
    return "no file to corrupt"


def corrupt(deployment: Deployment, rng: random.Random) -> Iterator[None]:
    """Ends with a restart, which verifies the files. Otherwise unnoticed corruption could add up on
    a majority."""
    machine = _victim(deployment, deployment.members(), rng)
    with _repairing(deployment, machine):
        is_running = rng.random() < 0.5
        if is_running:
            deployment.timeline.note(_flip_bits(machine, rng))
            time.sleep(rng.uniform(0, 10))
        with machine.down(rng.choice([signal.SIGKILL, signal.SIGTERM])):
            deployment.timeline.note(f"restart of {machine.name}")
            if not is_running:
                deployment.timeline.note(_flip_bits(machine, rng))
        yield


def roll_back_disk(deployment: Deployment, rng: random.Random) -> Iterator[None]:
    """A member returns with an older copy of its data directory, as from a disk snapshot. It has
    forgotten entries and votes, which Raft tolerates only if all other voters have moved on."""
    machine, timeline = _victim(deployment, deployment.members(), rng), deployment.timeline
    copy = deployment.directory / "older-disk"
    with machine.down(signal.SIGKILL):
        timeline.note(f"{machine.name} restarts after a snapshot of its disk")
        shutil.copytree(machine.directory, copy, symlinks=True)
    await_ready(deployment, machine)
    time.sleep(rng.uniform(0, 5))
    with _repairing(deployment, machine):
        with machine.down(signal.SIGKILL):
            other = next(each for each in deployment.voters() if each is not machine)
            await_no_problem("recovery", timeline, lambda: write_problem(deployment, other)
                             or _put_back(copy, machine), STEP_SECONDS)
            timeline.note(f"{machine.name} restarts on that snapshot")
        shutil.rmtree(copy)
        yield


def _put_back(copy: Path, machine: Machine) -> str | None:
    shutil.rmtree(machine.directory, ignore_errors=True)
    try:
        shutil.copytree(copy, machine.directory, symlinks=True)
    except OSError as error:  # the disk is full
        return f"{error!s:.300}"
    return None


def replace(deployment: Deployment, rng: random.Random) -> Iterator[None]:
    old = _victim(deployment, deployment.voters(), rng)
    with _leaving(deployment, old), deployment.read_burst():
        new = _add_voter(deployment, rng)
        insist(deployment, "member", "replace", old.name, new.name)
    yield


def scale(deployment: Deployment, rng: random.Random) -> Iterator[None]:
    """Grows to four or five voters, and shrinks to three."""
    added = [_add_voter(deployment, rng) for _ in range(rng.choice([1, 2]))]
    for machine in added:
        await_join(deployment, machine)
    try_stop(deployment, rng, deployment.voters())
    for _ in added:
        _remove(deployment, _victim(deployment, deployment.voters(), rng))
    yield


def change_peer_url(deployment: Deployment, rng: random.Random) -> Iterator[None]:
    """One or two voters restart with another peer port. The operator runs `member update` late, and
    until then nobody can dial them."""
    voters = [each for each in deployment.voters() if each is not deployment.long_lived]
    rng.shuffle(voters)
    if rng.random() < 0.8:  # followers go on working, which hides the mistake
        voters.sort(key=lambda machine: leads(deployment, machine))
    changed = voters[:rng.choice([1, 2, 2])]
    with deployment.timeline.disturbance():
        for machine in changed:
            with machine.down(signal.SIGTERM):
                machine.use_peer_port(sum(PEER_PORTS) - machine.peer_port)
                deployment.timeline.note(f"{machine.name} restarts at {machine.peer_url}")
        begun, pace = time.monotonic(), deployment.timeline.pace
        while (pace.run_since(begun) < MISTAKE_SECONDS
               and not try_stop(deployment, rng, voters[len(changed):])):
            time.sleep(2)
        for machine in changed:
            insist(deployment, "member", "update", machine.name, f"--peer-urls={machine.peer_url}")
        yield


def _lower_cluster_version(deployment: Deployment, minor: int) -> None:
    def problem() -> str | None:
        for machine in deployment.members():
            try:
                with contextlib.closing(Http(machine, deployment.pki)) as connection:
                    version = json.loads(connection.request("GET", "/version")[1])["etcdcluster"]
            except Failed as failure:
                return str(failure)
            if (found := int(version.split(".")[1])) > minor:
                said = deployment.ctl("downgrade", "enable", f"3.{found - 1}").stderr
                return f"{machine.name} has the cluster version {version}. {said}"
        return None
    await_no_problem("recovery", deployment.timeline, problem, STEP_SECONDS)


def add_etcd(deployment: Deployment, rng: random.Random) -> Iterator[None]:
    """A real etcd is a fourth voter for a while, and often the leader. The storm must be mild: a
    paused etcd has bugs of its own, such as leases that expire early."""
    machine, timeline = deployment.unused(rng), deployment.timeline
    _lower_cluster_version(deployment, etcd_version()[1])
    insist(deployment, "member", "add", machine.name, f"--peer-urls={machine.peer_url}",
           done_if="already exists")
    peers = ",".join(f"{each.name}={each.peer_url}" for each in (*deployment.members(), machine))
    machine.etcd_command = [ETCD, f"--initial-cluster={peers}", "--initial-cluster-state=existing",
                            "--logger=zap", *deployment.tls_flags(machine)]
    with deployment.read_burst():
        with timeline.disturbance():  # etcd may take requests before it can serve them
            deployment.put_in_service(machine)
            await_ready(deployment, machine)
        if rng.random() < 0.7:
            with timeline.disturbance():
                insist(deployment, "move-leader", machine.name)
        time.sleep(rng.uniform(5, 10))
    check_same_data(deployment)
    with timeline.disturbance():
        try_stop(deployment, rng, deployment.endpoints())
    _remove(deployment, machine)
    insist(deployment, "migrate", "finish")
    yield


def rotate(deployment: Deployment, rng: random.Random) -> Iterator[None]:
    """Replaces the CA in the three steps of the manual."""
    pki = deployment.pki
    old, pki.ca = pki.ca, "ca2" if pki.ca == "ca1" else "ca1"
    deployment.timeline.note(f"rotation from {old} to {pki.ca}")
    pki.trust(old, pki.ca)
    for owner in rng.sample(pki.owners, len(pki.owners)):
        time.sleep(rng.uniform(0, 2))
        pki.hand_out(owner, pki.ca)
    pki.trust(pki.ca)
    yield


def _roll(deployment: Deployment, program: str, machines: list[Machine]) -> None:
    for machine in machines:
        machine.use(program)
        if machine.is_in_service:
            with machine.down(signal.SIGTERM):
                deployment.timeline.note(f"{machine.name} restarts as {program}")
            await_ready(deployment, machine)


def _change_compaction(deployment: Deployment, flags: tuple[str, ...]) -> None:
    machines = [each for each in deployment.members() if each is not deployment.long_lived]
    for machine in machines:
        machine.compaction_flags = flags
    _roll(deployment, deployment.server, machines)


def fill_history(deployment: Deployment, rng: random.Random) -> Iterator[None]:
    """The members compact by size for this round, and a writer overwrites three quotas."""
    _change_compaction(deployment, by_size(SMALL_QUOTA))
    left = 3 * SMALL_QUOTA // FILLER_BYTES

    def problem() -> str | None:
        nonlocal left
        machine = rng.choice(deployment.voters())
        with contextlib.closing(Grpc(machine, deployment.pki, "root")) as connection:
            try:
                while left > 0:
                    connection.call("KV/Put", {"key": b"filler", "value": bytes(FILLER_BYTES)})
                    left -= 1
            except Failed as failure:
                if "space exceeded" in str(failure):
                    raise Violation("recovery", f"history has raised NOSPACE: {failure}") from None
                return f"{left} puts are left: {failure}"
        return None
    await_no_problem("recovery", deployment.timeline, problem, STEP_SECONDS)
    yield
    _change_compaction(deployment, BY_TIME)


def upgrade(deployment: Deployment, rng: random.Random) -> Iterator[None]:
    _roll(deployment, deployment.server, rng.sample(deployment.machines, len(deployment.machines)))
    yield


def _roll_back_and_forth(deployment: Deployment, machines: list[Machine]) -> None:
    assert deployment.old_server
    with deployment.timeline.disturbance():  # the older release may be less available
        _roll(deployment, deployment.old_server, machines)
        _roll(deployment, deployment.server, machines)


def full_rollback(deployment: Deployment, rng: random.Random) -> Iterator[None]:
    """All members return to the older release, and are upgraded again."""
    members = deployment.members()
    _roll_back_and_forth(deployment, rng.sample(members, len(members)))
    yield


def rollback(deployment: Deployment, rng: random.Random) -> Iterator[None]:
    """Some or all members return to the older release, and are upgraded again."""
    members = [each for each in deployment.members() if each is not deployment.long_lived]
    _roll_back_and_forth(deployment, rng.sample(members, rng.randint(1, len(members))))
    yield


OPERATIONS: dict[str, Operation] = {operation.__name__: operation for operation in (
    wipe, corrupt, roll_back_disk, replace, scale, change_peer_url, add_etcd, rotate, fill_history,
    rollback)}
