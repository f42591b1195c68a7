"""What a seed chooses: the members' settings, and the groups of the crowd."""

import enum
import random
from dataclasses import dataclass, replace

MIB = 1 << 20
CLIENTS_MAX = 20_000
TLS_CONNECTIONS_MAX = 200  # of a group; more handshakes would stall the crowd's own process
UPLOAD_BYTES = 1_000_000  # the value of a put that is not part of a burst


class Api(enum.StrEnum):
    GRPC = "gRPC"
    JSON = "JSON"
    WEBSOCKET = "WebSocket"
    PLAIN = "/kv/"
    V2 = "v2"


class Behaviour(enum.StrEnum):
    IDLE = "idle"  # watches a key that nobody writes
    PAUSED = "paused"  # stops reading, or stops in the middle of an upload
    SLOW = "slow"
    BURSTING = "bursting"  # healthy: the server must serve every request
    ANONYMOUS = "anonymous"  # paused, and without credentials
    RESET = "disconnecting"  # paused, and then resets its connection
    DEAD = "unreachable"  # paused, and then drops every packet


class Action(enum.StrEnum):
    WATCH = "watch"
    LIST = "list"
    PUT = "put"  # over WebSocket, which has only streams: one large message
    RENEW = "keep-alive"
    SNAPSHOT = "snapshot"


@dataclass(frozen=True)
class Group:
    """Clients that do the same. A client is one request or stream."""

    behaviour: Behaviour
    action: Action
    api: Api
    clients: int
    per_connection: int = 1
    is_at_leader: bool = True
    start_seconds: float = 0
    put_bytes: int = 0  # what each client sends of its put
    # Paused gRPC clients read their socket but grant no window, as when only the application hangs.
    withholds_window: bool = False
    has_tls: bool = False
    # Healthy clients may have a narrow link, or pause once their response has begun.
    bytes_per_second: int = 0  # of each connection
    pause_seconds: float = 0

    def __str__(self) -> str:
        return (f"{self.clients} {self.behaviour} {self.api} {self.action}"
                + (f" of {self.put_bytes} bytes" if self.put_bytes else "")
                + (f", {self.per_connection} a connection" if self.per_connection > 1 else "")
                + (", without window" if self.withholds_window else "")
                + (", with TLS" if self.has_tls else "")
                + (f", {self.bytes_per_second} bytes a second" if self.bytes_per_second else "")
                + (f", pausing for {self.pause_seconds} s" if self.pause_seconds else "")
                + f", at the {'leader' if self.is_at_leader else 'follower'}")


@dataclass(frozen=True)
class Plan:
    groups: tuple[Group, ...]
    memory_bytes: int | None = None
    has_auth: bool = False
    client_threads: int = 0
    apis: tuple[Api, ...] = tuple(Api)  # those that the server has

    def __str__(self) -> str:
        limit = f"{self.memory_bytes // MIB} MiB" if self.memory_bytes else "no limit"
        return (f"{limit}, authentication {'on' if self.has_auth else 'off'}, "
                f"{self.client_threads} connection threads, "
                f"{sum(group.clients for group in self.groups)} clients")


def _actions(behaviour: Behaviour, api: Api) -> list[Action]:
    if behaviour is Behaviour.IDLE:
        return [Action.WATCH]
    if behaviour is Behaviour.BURSTING:
        return {Api.GRPC: [Action.PUT, Action.PUT, Action.LIST, Action.RENEW],
                Api.WEBSOCKET: [Action.RENEW]}.get(api, [Action.PUT, Action.LIST])
    if behaviour is Behaviour.ANONYMOUS:
        return [Action.PUT, Action.PUT, Action.WATCH]
    return [Action.WATCH, Action.WATCH, Action.PUT] + [Action.LIST] * (api is not Api.WEBSOCKET)


def _sized(rng: random.Random, group: Group) -> Group:
    """The largest size that keeps a seed within seconds. Most groups exceed a limit of 128 MiB, if
    the server holds all that they send or request."""
    is_grpc = group.api is Api.GRPC
    if group.action is Action.RENEW:
        return replace(group, clients=10_000, per_connection=10_000)
    if group.behaviour is Behaviour.IDLE:
        return replace(group, clients=CLIENTS_MAX if is_grpc else 1500,
                       per_connection=rng.choice((20, 500)) if is_grpc else 1)
    if group.behaviour is Behaviour.BURSTING and group.action is Action.PUT:
        size = rng.choice((100, 50_000, 50_000, 1_000_000))
        # v2 keeps its history in memory, and that is the store's memory, not the clients'.
        total = 5_000_000 if group.api is Api.V2 else 80_000_000 if is_grpc else 40_000_000
        return replace(group, clients=min(total // size, 5000 if is_grpc else 800), put_bytes=size,
                       per_connection=rng.choice((10, 5000)) if is_grpc else 1)
    streams = rng.choice((1, 1, 20)) if is_grpc else 1
    if group.action is Action.PUT:
        size = rng.choice((17_000, 200_000, 900_000))
        return replace(group, clients=min(180_000_000 // size, 500), put_bytes=size,
                       per_connection=streams)
    is_slow = group.behaviour is Behaviour.SLOW
    return replace(group, clients=200 if is_slow or group.action is Action.LIST else 600,
                   per_connection=streams, withholds_window=(
                       is_grpc and group.behaviour is Behaviour.PAUSED and rng.random() < 0.5))


def _draw_group(rng: random.Random) -> Group:
    behaviour = rng.choice([*Behaviour, Behaviour.IDLE, Behaviour.PAUSED, Behaviour.BURSTING])
    api = rng.choice([*Api, Api.GRPC, Api.GRPC, Api.GRPC])
    group = _sized(rng, Group(behaviour, rng.choice(_actions(behaviour, api)), api, 0,
                              is_at_leader=rng.random() < 0.5, start_seconds=rng.uniform(0, 1.5)))
    return replace(group, clients=max(1, int(group.clients * rng.choice((0.1, 0.6, 1, 1)))))


def _draw_ordinary(rng: random.Random) -> list[Group]:
    """Clients that are not quick, but must never be disconnected."""
    return [replace(group, is_at_leader=rng.random() < 0.5, start_seconds=rng.uniform(0, 1.5))
            for group in (
        Group(Behaviour.BURSTING, Action.SNAPSHOT, Api.GRPC, 1, pause_seconds=4),
        Group(Behaviour.BURSTING, Action.LIST, Api.JSON, 2, bytes_per_second=500_000),
        Group(Behaviour.BURSTING, Action.PUT, Api.GRPC, 10, per_connection=10,
              put_bytes=UPLOAD_BYTES, bytes_per_second=2_000_000),
        Group(Behaviour.IDLE, Action.WATCH, Api.GRPC, 50))]


def draw(seed: int, clients_max: int = CLIENTS_MAX) -> Plan:
    """A lower `clients_max` shrinks the largest groups, and changes nothing else."""
    rng = random.Random(seed)
    groups = [_draw_group(rng) for _ in range(rng.randint(3, 7))]
    left = clients_max
    for rank, at in enumerate(sorted(range(len(groups)), key=lambda at: groups[at].clients)):
        groups[at] = replace(
            groups[at], clients=min(groups[at].clients, left // (len(groups) - rank)))
        left -= groups[at].clients
    has_anonymous = any(group.behaviour is Behaviour.ANONYMOUS for group in groups)
    return Plan(tuple(group for group in groups if group.clients),
                memory_bytes=(128 * MIB, 512 * MIB, None)[seed % 3],
                has_auth=has_anonymous, client_threads=rng.choice((0, 2)))


def with_ordinary_clients(plan: Plan, seed: int) -> Plan:
    """Also moves some groups to TLS."""
    rng = random.Random(f"ordinary {seed}")
    return replace(plan, groups=tuple(
        replace(group, has_tls=rng.random() < 0.4
                and group.clients <= TLS_CONNECTIONS_MAX * group.per_connection)
        for group in (*plan.groups, *_draw_ordinary(rng))))
