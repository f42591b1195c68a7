"""The heavy profile. Three members hold 150 MB on the real disk, under a load that saturates the
machine. Each round has one fault, and the load goes on while the cluster recovers.

The members have a quota of 400 MB and no compaction flag, so they compact by size as the default
does. They archive every change to a directory. The checked clients also write values of 100 kB.

A fault is a kill of one member or of all, a stop of 15 s, a pause, a member that cannot be dialed,
a wiped disk, `defrag` or `snapshot save`. The run prints how long each fault took, how long writes
paused, and when the member took a write again.

The checks of run.py apply to the checked clients' keys, and also these:

- A member serves within 30 s after it has caught up.
- No backend grows beyond the quota by more than a quarter.
- After the load, all members and a restore of the archive have the same hash.
"""

import random
import time
from collections.abc import Iterator

from stress.soak import faults
from stress.soak.checks.comeback import ComebackCheck
from stress.soak.checks.recovery import await_recovery, check_same_data
from stress.soak.clients.client import Client
from stress.soak.clients.connections import Connection, Gateway, Grpc, leads
from stress.soak.clients.registers import LargeRegisterClient
from stress.soak.clients.watchers import PlainWatcher, Watcher
from stress.soak.deployment import Deployment
from stress.soak.heavy_load import HeavyLoad
from stress.soak.machine import Machine
from stress.soak.operations import insist
from stress.soak.rounds import CLIENTS, Rounds
from stress.soak.storm import shuffled_forever

WARM_UP_SECONDS = 20  # the history reaches the quota meanwhile
# These findings of `status` can last a minute under the load. The next fault does not wait.
BACKGROUND_WORK = ("backup", "erasure", "repack", "space")


def kill_all(deployment: Deployment, _: list[Machine], rng: random.Random) -> Iterator[str]:
    return faults.kill(deployment, deployment.members(), rng)


def undialable(deployment: Deployment, victims: list[Machine], _: random.Random) -> Iterator[str]:
    return faults.firewall([each for each in deployment.members() if each not in victims], victims)


def wipe(_: Deployment, victims: list[Machine], rng: random.Random) -> Iterator[str]:
    victims[0].wipe()
    yield f"loss of the data of {victims[0].name}"


def defrag(deployment: Deployment, victims: list[Machine], _: random.Random) -> Iterator[str]:
    yield f"defrag of {victims[0].name}"
    insist(deployment, "defrag", "--command-timeout=5m", at=victims[0], seconds=310)


def save(deployment: Deployment, victims: list[Machine], _: random.Random) -> Iterator[str]:
    yield f"snapshot save at {victims[0].name}"
    path = deployment.directory / "saved.db"
    insist(deployment, "snapshot", "save", str(path), at=victims[0], seconds=310)
    path.unlink()


# With their durations in seconds. A stopped member misses so much that it may need a snapshot.
HEAVY_FAULTS: dict[str, tuple[faults.Fault, int]] = {each[0].__name__: each for each in (
    (faults.kill, 1), (kill_all, 1), (faults.stop, 15), (faults.pause, 8), (undialable, 15),
    (wipe, 0), (defrag, 0), (save, 0))}


class HeavyRounds(Rounds):
    # A watch under /kv/ would get the keys of the load too.
    clients: list[tuple[type[Client], type[Connection]]] = [
        *(each for each in CLIENTS if each[0] is not PlainWatcher),
        (LargeRegisterClient, Grpc), (LargeRegisterClient, Grpc), (LargeRegisterClient, Gateway)]

    def __init__(self, deployment: Deployment, seed: int, load_program: str) -> None:
        super().__init__(deployment, seed)
        self._load = HeavyLoad(deployment, load_program)
        self._comeback = ComebackCheck(deployment)

    def run(self, seconds: float) -> None:
        self._load.start()
        self._comeback.start()
        time.sleep(WARM_UP_SECONDS)
        kinds = shuffled_forever([each for each in HEAVY_FAULTS if each in self.deployment.kinds],
                                 self._rng)
        begun = time.monotonic()
        while time.monotonic() - begun < seconds:
            self._inject(next(kinds, ""))
            self._calm()
        self._load.stop()
        for client in self._clients:  # the last checks need the CPUs, and the watchers' history
            client.is_stopped = not isinstance(client, Watcher)
        self._round_begun = time.monotonic()
        await_recovery(self.deployment)
        check_same_data(self.deployment)
        self._backups.verify_hash_of_archive()

    def _inject(self, kind: str) -> None:
        deployment, comeback = self.deployment, self._comeback
        self._round_begun = begun = time.monotonic()
        if not kind:
            return time.sleep(WARM_UP_SECONDS)
        members = self._rng.sample(deployment.members(), len(deployment.members()))
        if self._rng.random() < 0.4:
            members.sort(key=lambda machine: not leads(deployment, machine))
        victim, (fault, seconds) = members[0], HEAVY_FAULTS[kind]
        with self._timeline.disturbance():
            deployment.is_stormy = True
            steps = fault(deployment, [victim], self._rng)
            self._timeline.note(f"begin: {(description := next(steps))}")
            self._timeline.count(f"fault {kind}")
            time.sleep(seconds)
            next(steps, None)
            self._timeline.note(f"end:   {description}")
            deployment.is_stormy, ended = False, time.monotonic()
            await_recovery(deployment, BACKGROUND_WORK)
            serving = comeback.await_write(victim, ended)
        print(f"{description}: took {ended - begun:.1f} s; writes paused for "
              f"{comeback.longest_pause(begun):.1f} s; {victim.name} took a write "
              f"{serving:.1f} s after its end; revision {deployment.history.head}", flush=True)

    def _compare_copies(self) -> None:
        """Hashes and restores read everything, so they wait for the end of the load."""
        check_same_data(self.deployment, with_hashes=False)
        self._backups.verify_gaps()

    def summary(self) -> str:
        peaks = {name: size // 1_000_000 for name, size in self._comeback.file_bytes.items()}
        return (f"{super().summary()}\nlongest time from catching up to serving: "
                f"{max(self._comeback.waits.values(), default=0):.1f} s\n"
                f"largest backends in MB: {peaks}")
