"""The published rows of whole commands, as a script runs them. Each side uses its own tools."""

import resource
import shutil
import statistics
import subprocess
import time
from collections.abc import Callable, Iterator

from kv_steps import Store
from results import Sample
from scenario import Bench, Scenario, Step
from servers import TIMEOUT, Failure, Member
from support.encoding import b64

SECTION = "whole commands"
GET, BUILT_GET = "get command, static program", "get command, built by scripts/run"
MTLS_GET = "get command with mTLS, CPU time"
SAVE, STATUS = "snapshot save", "snapshot status"
RESTORE, SERVES = "snapshot restore", "restore until it serves"
MILLION = "a million keys"
# Both stores hold about as many bytes. Large transactions fill them quickly.
STORES = {MILLION: Store(1_000_000, 256, puts_per_txn=125),
          "15 kB values": Store(22_000, 15_000, puts_per_txn=50)}
GETS = 30  # one sample is the median of so many commands


def put_key(bench: Bench) -> None:
    bench.cluster.members[0].call("kv/put", {"key": b64(b"key"), "value": b64(b"value")})


def prepare_mtls(bench: Bench) -> None:
    cluster, directory = bench.cluster, bench.cluster.directory
    cluster.members[0].tls.load_cert_chain(directory / "user.crt", directory / "user.key")
    cluster.restart("--client-cert-auth", f"--trusted-ca-file={directory}/ca.crt")
    put_key(bench)


def children_cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def get_ms(bench: Bench, *client: str, clock: Callable[[], float] = time.monotonic) -> float:
    """Relies on the client's own timeout, because a watchdog would add to so short a time."""
    command = [*client, f"--endpoints={bench.cluster.members[0].endpoint}", "get", "key"]
    took = []
    for _ in range(bench.size(GETS)):
        begun = clock()
        done = subprocess.run(command, capture_output=True, check=False)
        took.append(clock() - begun)
        if done.returncode != 0 or done.stdout != b"key\nvalue\n":
            raise Failure(f"the command did not get the key: {done}")
    return statistics.median(took) * 1e3


def measure_get(bench: Bench) -> Iterator[Sample]:
    yield Sample(GET, get_ms(bench, bench.cluster.contender.client), "ms")


def measure_built_get(bench: Bench) -> Iterator[Sample]:
    contender = bench.cluster.contender
    yield Sample(BUILT_GET, get_ms(bench, contender.built_client or contender.client), "ms")


def measure_mtls_get(bench: Bench) -> Iterator[Sample]:
    directory = bench.cluster.directory
    took = get_ms(bench, bench.cluster.contender.client, f"--cacert={directory}/ca.crt",
                  f"--cert={directory}/user.crt", f"--key={directory}/user.key",
                  clock=children_cpu_seconds)
    yield Sample(MTLS_GET, took, "ms")


def restore_seconds(bench: Bench, file: str, keys: int) -> tuple[float, float]:
    """The command's time, and that from its start until a server on its data has served a read."""
    contender = bench.cluster.contender
    with Member(contender, bench.cluster.directory, "restored") as member:
        begun = time.monotonic()
        restored = bench.run(contender.restorer, "snapshot", "restore", file,
                             f"--data-dir={member.data}", f"--name={member.name}",
                             *member.cluster_flags([member]))
        member.spawn_in([member])
        member.await_ready()
        took = time.monotonic() - begun
        found = member.call(
            "kv/range", {"key": b64(b"\0"), "range_end": b64(b"\0"), "count_only": True}, TIMEOUT)
    shutil.rmtree(member.data)
    if not found or int(found.get("count", 0)) != keys:
        raise Failure(f"{contender.name} has not restored {keys} keys: {found}")
    return restored.seconds, took


def snapshots(size: str, store: Store) -> Scenario:
    commands = (SAVE, STATUS, RESTORE, SERVES) if size == MILLION else (SAVE, STATUS, SERVES)
    names = [f"{command}, {size}" for command in commands]

    def measure(bench: Bench) -> Iterator[Sample]:
        cluster, file = bench.cluster, bench.cluster.directory / "snapshot.db"
        saved = bench.run(cluster.contender.client, f"--endpoints={cluster.members[0].endpoint}",
                          "snapshot", "save", str(file))
        cluster.settle()
        checked = bench.run(cluster.contender.restorer, "snapshot", "status", str(file))
        seconds = {SAVE: saved.seconds, STATUS: checked.seconds}
        seconds[RESTORE], seconds[SERVES] = restore_seconds(bench, str(file),
                                                            bench.size(store.keys))
        file.unlink()
        for command, name in zip(commands, names):
            yield Sample(name, seconds[command], "s")
    return Scenario(SECTION, 1, [Step("; ".join(names), measure)], store.fill, repetitions=3,
                    budget_seconds=50)


SCENARIOS = [
    Scenario(SECTION, 1, [Step(GET, measure_get), Step(BUILT_GET, measure_built_get)], put_key,
             budget_seconds=10),
    Scenario(SECTION, 1, [Step(MTLS_GET, measure_mtls_get)], prepare_mtls, has_tls=True,
             budget_seconds=10),
    *(snapshots(size, store) for size, store in STORES.items()),
]
