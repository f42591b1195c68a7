"""Leases: renewals per second, and the effect of very many leases that expire at once."""

from collections.abc import Iterator

from results import Sample
from scenario import Bench


def measure_keep_alive(bench: Bench) -> Iterator[Sample]:
    got = bench.load("keep-alive", "--leases=1000", bench.seconds(5))
    yield Sample("keep-alives, 100 streams", got["per_second"], "/s", got.note)
    yield Sample("keep-alives, CPU", got.cpu_seconds / got["renewals"] * 1e6, "us")


def measure_expiry(bench: Bench) -> Iterator[Sample]:
    leases = bench.size(100_000)
    got = bench.load("expire", f"--leases={leases}", f"--due={20 + bench.size(10)}")
    title = f"{leases:,} leases with a key expire at once"
    yield Sample(f"{title}: all gone after", got["gone_after"], "s")
    yield Sample(f"{title}: puts meanwhile", got["puts_meanwhile"], "/s")
    yield Sample(f"{title}: of the puts before", got["puts_meanwhile"] / got["puts_before"] * 100,
                 "%")
