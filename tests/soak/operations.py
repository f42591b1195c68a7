"""The actions of an operator, and the faults that destroy the data of a member. A round has one of
them, so a majority always keeps its data. They run beside the other faults."""

import contextlib
import random
import shutil
import signal
import time
from collections.abc import Callable, Iterator
from pathlib import Path

from soak.clients.connections import Failed, Http
from soak.deployment import Deployment
from soak.machine import Machine
from soak.violation import await_no_problem

# Each is a generator. It yields when its work is done, and goes on when the cluster has recovered.
Operation = Callable[[Deployment, random.Random], Iterator[None]]

STEP_SECONDS = 240  # a step may have to wait for the end of the other faults


def _victim(deployment: Deployment, machines: list[Machine], rng: random.Random) -> Machine:
    return rng.choice([each for each in machines if each is not deployment.long_lived])


def _await_ready(deployment: Deployment, machine: Machine) -> None:
    def problem() -> str | None:
        try:
            with contextlib.closing(Http(machine, deployment.pki)) as connection:
                connection.request("GET", "/readyz")
        except Failed as failure:
            return str(failure)
        return None
    await_no_problem("recovery", problem, STEP_SECONDS)


def insist(deployment: Deployment, *words: str, done_if: str = "\0") -> None:
    """Repeats the command until it succeeds, or says that an earlier attempt has."""
    def problem() -> str | None:
        done = deployment.ctl(*words, seconds=30)
        if done.returncode == 0 or done_if in done.stderr:
            return None
        return f"`{' '.join(words)}` fails: {done.stdout[-500:]} {done.stderr}"
    deployment.timeline.note("quoratectl " + " ".join(words))
    await_no_problem("recovery", problem, STEP_SECONDS)


def _add_voter(deployment: Deployment, rng: random.Random) -> Machine:
    machine = deployment.unused(rng)
    deployment.timeline.note(f"{machine.name} starts as a new machine")
    deployment.put_in_service(machine)
    return machine


def wipe(deployment: Deployment, rng: random.Random) -> Iterator[None]:
    machine = _victim(deployment, deployment.members(), rng)
    deployment.timeline.note(f"{machine.name} loses its data")
    machine.wipe()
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
    with machine.may_exit():
        is_running = rng.random() < 0.5
        if is_running:
            deployment.timeline.note(_flip_bits(machine, rng))
            time.sleep(rng.uniform(0, 10))
        with machine.down(rng.choice([signal.SIGKILL, signal.SIGTERM])):
            deployment.timeline.note(f"restart of {machine.name}")
            if not is_running:
                deployment.timeline.note(_flip_bits(machine, rng))
        yield
    for kept in Path(machine.directory).glob("member/kept-damaged-*"):
        deployment.timeline.count("repairs")
        shutil.rmtree(kept)


def replace(deployment: Deployment, rng: random.Random) -> Iterator[None]:
    old = _victim(deployment, deployment.voters(), rng)
    with old.may_exit():
        new = _add_voter(deployment, rng)
        insist(deployment, "member", "replace", old.name, new.name)
        deployment.retire(old)
    yield


def scale(deployment: Deployment, rng: random.Random) -> Iterator[None]:
    """Grows to four or five voters, and shrinks to three."""
    added = [_add_voter(deployment, rng) for _ in range(rng.choice([1, 2]))]
    for machine in added:
        _await_ready(deployment, machine)
    for _ in added:
        old = _victim(deployment, deployment.voters(), rng)
        with old.may_exit():
            insist(deployment, "member", "remove", old.name, done_if="member not found")
            deployment.retire(old)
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
            _await_ready(deployment, machine)


def upgrade(deployment: Deployment, rng: random.Random) -> Iterator[None]:
    _roll(deployment, deployment.server, rng.sample(deployment.machines, len(deployment.machines)))
    yield


def _roll_back_and_forth(deployment: Deployment, machines: list[Machine]) -> None:
    assert deployment.old_server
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
    wipe, corrupt, replace, scale, rotate, rollback)}
