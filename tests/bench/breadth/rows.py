"""A row is one piece of work. Rows that share a cluster form a section."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass

from breadth.bench import GATEWAY, GRPC, Bench

# A way is a generator: it prepares until its only `yield`, and then does the work.
Way = Callable[[Bench], Iterator[None]]


def unprepared(work: Callable[[Bench], object]) -> Way:
    def way(bench: Bench) -> Iterator[None]:
        yield
        work(bench)
    return way


def prepared(prepare: Callable[[Bench], object], work: Callable[..., object]) -> Way:
    """`work` gets the bench, and what `prepare` has returned."""
    def way(bench: Bench) -> Iterator[None]:
        subject = prepare(bench)
        yield
        work(bench, subject)
    return way


@dataclass(frozen=True)
class Floor:
    """The cheapest other way to a row's result, on Quorate."""

    name: str
    way: Way


@dataclass(frozen=True)
class Row:
    name: str
    way: Way
    floor: Floor | None = None  # None: every etcd has the feature
    etcd_since: tuple[int, ...] | None = None  # with a floor: the first etcd that has the feature
    writes: bool = False  # the server does a part of the work after its response
    is_alone: bool = False  # one preparation would disturb another


@dataclass(frozen=True)
class Section:
    rows: Sequence[Row]
    prepare: Callable[[Bench], object] = lambda bench: None
    interfaces: Sequence[str] = (GRPC, GATEWAY)
    members: int = 1
    flags: Sequence[str] = ()
    needs_v2: bool = False
