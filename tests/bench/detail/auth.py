"""The cost of authentication for each put, and the rate of logins."""

from collections.abc import Iterator

from results import Sample
from scenario import Bench


def measure(bench: Bench) -> Iterator[Sample]:
    plain = bench.load("kv", "put", bench.seconds(5))
    yield Sample("put without authentication", plain["per_second"], "/s", plain.note)
    token = bench.load("auth-on").output.strip()
    user = bench.load("kv", "put", bench.seconds(5), f"--token={token}")
    yield Sample("put as a user", user["per_second"], "/s", user.note)
    yield Sample("put as a user, CPU", user.cpu_seconds / user["all"] * 1e6, "us")
    logins = bench.load("login", "--seconds=3")  # one login may take a second
    yield Sample("logins of one user", logins["per_second"], "/s", logins.note)
