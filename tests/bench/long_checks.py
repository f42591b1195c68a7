"""The record of the long run, and the checks of it."""

from dataclasses import dataclass, field

GROWTH_MAX = 1.1  # of the highest line, from the third quarter of the run to the last
DELAY_SECONDS_MAX = 0.05
# From "Memory" in docs/limits.md: the rest of a member, the backend's backlog, and the responses to
# the lists. Each pod adds its key and its revisions, twice while a member receives a snapshot.
PEAK_BYTES_MAX = 100 * 10**6 + (256 << 20) + 50 * 10**6
PEAK_BYTES_PER_POD = 300
# A member that catches up may also exhaust the budgets of the Raft log and of entries in flight.
CATCH_UP_BYTES_MAX = (512 + 128) << 20


@dataclass(frozen=True)
class Period:
    """One line of the output. The sizes are in bytes, by the member's name."""

    # Means, because the peak depends on whether a list, a slow read and a backlog coincide.
    memory: dict[str, int]
    peaks: dict[str, int]  # of the memory
    files: dict[str, int]  # peaks
    p99: float       # of the node leases, in seconds
    disk_p99: float  # of a write and sync beside the members
    stall: float     # the longest of the machine itself


@dataclass
class Record:
    compact_seconds: float
    pods: int
    periods: list[Period] = field(default_factory=list)
    compactions: list[float] = field(default_factory=list)  # the seconds of each
    lease_renewals: int = 0
    ended_leases: int = 0
    missed_events: int | None = None  # None: the watchers did not last until the end
    failed_updates: int = 0
    problems: list[str] = field(default_factory=list)  # of the work beside the load


Check = tuple[bool, str]


def levels_off(what: str, sizes: list[dict[str, int]]) -> Check:
    quarter = len(sizes) // 4
    if quarter == 0:
        return False, f"{what} levels off: the run was too short to tell"
    third, last = ({name: max(each.get(name, 0) for each in part) for name in sizes[-1]}
                   for part in (sizes[-2 * quarter:-quarter], sizes[-quarter:]))
    name = max(last, key=lambda each: last[each] / max(third[each], 1))
    return (last[name] <= GROWTH_MAX * third[name],
            f"{what} levels off: member {name} grew most, from {third[name] / 1e6:,.0f} MB in the "
            f"third quarter to {last[name] / 1e6:,.0f} MB in the last")


def stays_small(periods: list[Period], pods: int) -> Check:
    """Only a member that joins during the run catches up."""
    claim = "the peak memory stays within its budgets"
    peaks = [(name, peak, PEAK_BYTES_MAX + PEAK_BYTES_PER_POD * pods
              + (0 if name in periods[0].peaks else CATCH_UP_BYTES_MAX))
             for period in periods for name, peak in period.peaks.items()]
    if not peaks:
        return False, f"{claim}: the run was too short to tell"
    name, peak, bound = max(peaks, key=lambda each: each[1] / each[2])
    return peak <= bound, (f"{claim}: member {name} came closest, with {peak / 1e6:,.0f} MB of "
                           f"{bound / 1e6:,.0f} MB")


def stays_responsive(periods: list[Period]) -> Check:
    claim = f"the p99 of small requests stays within {DELAY_SECONDS_MAX * 1e3:.0f} ms of the disk's"
    if not periods:
        return False, f"{claim}: the run was too short to tell"
    late = [each for each in periods if each.p99 - each.disk_p99 >= DELAY_SECONDS_MAX]
    worst = max(periods, key=lambda each: each.p99 - each.disk_p99)
    return not late, (f"{claim}: {len(late)} of {len(periods)} lines exceed that; the worst has "
                      f"{worst.p99 * 1e3:.0f} ms beside {worst.disk_p99 * 1e3:.0f} ms, and the "
                      f"machine's longest stall in it took {worst.stall * 1e3:.0f} ms")


def checks_of(record: Record) -> list[Check]:
    longest = max(record.compactions, default=0)
    missed = record.missed_events
    return [
        levels_off("memory", [each.memory for each in record.periods]),
        stays_small(record.periods, record.pods),
        levels_off("file size", [each.files for each in record.periods]),
        (0 < longest < record.compact_seconds,
         f"each compaction ends before the next: the longest of {len(record.compactions)} took "
         f"{longest:.1f} s of {record.compact_seconds:.0f} s"),
        (record.lease_renewals > 0 and record.ended_leases == 0,
         f"no lease of 5 s ends: {record.ended_leases} ended in {record.lease_renewals} renewals"),
        (missed == 0, "no watcher misses an event: "
         + ("the watchers ended early" if missed is None else f"{missed} were missed")),
        stays_responsive(record.periods),
        (record.failed_updates == 0, f"no update fails: {record.failed_updates} failed"),
        (not record.problems, "the lists, the replacement and the snapshot succeed"
         + "".join(f"\n        {each}" for each in record.problems)),
    ]
