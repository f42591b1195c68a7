"""Rows for work on one part of the server. They run with --all or --only, and are not published."""

from collections.abc import Callable, Iterable

from kv_steps import SMALL, Store
from results import Sample
from scenario import Bench, Scenario, Step

from . import (audit, auth, everyday, failover, huge_store, keys, large_store, leases, stalls,
               threads, v2, watches)


def alone(name: str, measure: Callable[[Bench], Iterable[Sample]], store: Store | None = None,
          needs_v2: bool = False) -> Scenario:
    """A step that takes long, and runs once on a server of its own."""
    return Scenario("details", 1, [Step(name, measure)], repetitions=1, is_fresh=True,
                    prepare=store.fill if store else lambda bench: None, needs_v2=needs_v2,
                    is_published=False)


SCENARIOS = [
    alone("empty server", keys.measure_empty),
    Scenario("details", 1, keys.RATES, SMALL.fill, repetitions=3, is_fresh=True,
             is_published=False),
    alone("many keys", keys.measure_many_keys),
    alone("everyday commands", everyday.measure_commands),
    Scenario("details", 1, [everyday.ROUTES], is_published=False),
    alone("continuous archive", keys.measure_archive),
    alone("watch events", watches.measure_events),
    alone("watch memory", watches.measure_memory),
    alone("lease keep-alive", leases.measure_keep_alive),
    alone("lease expiry", leases.measure_expiry),
    Scenario("failover", 3, failover.STEPS, repetitions=1, is_published=False),
    alone("auth", auth.measure),
    alone("read 1 GB", large_store.measure_reads, large_store.STORE),
    alone("snapshot of 1 GB", large_store.measure_snapshot, large_store.STORE),
    Scenario(huge_store.SECTION, 1, huge_store.rates(huge_store.SMALL_STORE, "small store"),
             huge_store.SMALL_STORE.fill, repetitions=1, is_published=False, is_compared=False),
    Scenario(huge_store.SECTION, 1, huge_store.STEPS, huge_store.STORE.fill, repetitions=1,
             is_fresh=True, is_published=False, is_compared=False),
    Scenario("details", 1, [Step("audit log", audit.measure)], SMALL.fill, repetitions=1,
             is_published=False, is_compared=False),
    Scenario(huge_store.CLUSTER_SECTION, 3, [huge_store.MEMBER_START], repetitions=1,
             is_published=False, is_compared=False),
    *threads.SCENARIOS,
    Scenario("details", 1, [Step("stalls, keys", stalls.measure_keys)], repetitions=1,
             is_published=False, is_compared=False),
    Scenario("details", 1, [Step("stalls, a limited user", stalls.measure_limited_user)],
             repetitions=1, is_published=False, is_compared=False),
    Scenario("details", 1, [Step("stalls, audit and archive", stalls.measure_records)],
             repetitions=1, is_published=False, is_compared=False),
    Scenario("details", 1, [Step("stalls, leases and v2", stalls.measure_others)], repetitions=1,
             needs_v2=True, is_published=False, is_compared=False),
    alone("v2 wake", v2.measure_wake, needs_v2=True),
    alone("v2 nodes", v2.measure_nodes, needs_v2=True),
]
