"""Load that comes and goes like a fault. It excuses no failed request."""

import contextlib
import random
import time
from collections.abc import Iterator
from dataclasses import replace

from stress.overload import plan, wire
from stress.overload.crowd import gathered
from stress.soak.clients.connections import Failed, Grpc
from stress.soak.deployment import PASSWORDS, Deployment
from stress.soak.faults import Fault
from stress.soak.machine import PLAIN_PORT, Machine

CROWD_CLIENTS = 300
PUT_BYTES_MAX = 17_000  # the watchers and the backups get each write of a burst
LISTED_KEYS, LISTED_VALUE = 4, b"v" * 50_000
GATHERING_SECONDS = 10


def read_burst(deployment: Deployment, _: list[Machine], rng: random.Random) -> Iterator[str]:
    with deployment.read_burst():
        yield "burst of reads"


def _groups(rng: random.Random) -> tuple[plan.Group, ...]:
    """Without bursts over v2, because the checks know all of its keys."""
    return tuple(replace(group, put_bytes=min(group.put_bytes, PUT_BYTES_MAX))
                 for group in plan.draw(rng.randrange(1 << 30), CROWD_CLIENTS).groups
                 if (group.api, group.behaviour) != (plan.Api.V2, plan.Behaviour.BURSTING))


def _prepare_crowd(deployment: Deployment, machine: Machine) -> str:
    """Stores what the crowd lists and renews. Returns its token."""
    with contextlib.closing(Grpc(machine, deployment.pki, "root")) as connection:
        for number in range(LISTED_KEYS):
            connection.call("KV/Put", {"key": f"{wire.LISTED}{number}".encode(),
                                       "value": LISTED_VALUE})
        with contextlib.suppress(Failed):  # an earlier crowd has it
            connection.call("Lease/LeaseGrant", {"ID": wire.LEASE, "TTL": 3600})
        return str(connection.call("Auth/Authenticate", {"name": "root",
                                                         "password": PASSWORDS["root"]})["token"])


def crowd(deployment: Deployment, victims: list[Machine], rng: random.Random) -> Iterator[str]:
    """A small crowd of the overload test."""
    groups, first, second = _groups(rng), victims[0], rng.choice(deployment.members())
    try:
        token = _prepare_crowd(deployment, first)
    except Failed as failure:
        yield f"no crowd, because a request fails on {failure}"
        return
    with gathered(groups, (first.address("clients"), PLAIN_PORT),
                  (second.address("clients"), PLAIN_PORT), token) as clients:
        deadline = time.monotonic() + GATHERING_SECONDS
        while not clients.has_settled() and time.monotonic() < deadline:
            time.sleep(0.2)
        yield f"crowd at {first.name} and {second.name}"
        for outcome in clients.leave():
            deployment.timeline.note(f"  {outcome}".replace("the leader", first.name)
                                     .replace("the follower", second.name))
            deployment.timeline.count("accepted clients of crowds", outcome.accepted)


LOADS: dict[str, Fault] = {load.__name__: load for load in (read_burst, crowd)}
