"""An old store costs no more than a young one with the same live data, and its backup restores.

    scripts/test age_size age_client          # 25 quotas of 8 MiB
    scripts/test --suite on-demand age_full   # 100 quotas of 16 MiB
    scripts/test --suite on-demand age_full \\
        --test-args='--megabytes 2048 --quotas 10 --compaction size'

One server takes values of 8 bytes to 70 kB, unique keys, locks and leases. Live data fills a fifth
of the quota. The server compacts by size, or a client compacts. No write may fail.

The store is young after a tenth of --quotas, but at least after three. The test measures it then,
and again at the end. It then deletes the data, and restores the whole archive onto the same disk.
Keys, leases and `hashkv` must be equal, and writes must succeed.

That disk is a tmpfs of twice the quota plus 128 MiB. The archive is in TMPDIR, and keeps everything
that is written.
"""

import contextlib
import hashlib
import os
import pathlib
import shutil
import signal
import statistics
import subprocess
import tempfile
import time

from stress.age.load import ROUND_BYTES, Load
from support.clients.grpc_calls import Client, learn_messages
from support.cluster import QUICK, kept_in_sight
from support.ctl import ctl_output
from support.member import MEGABYTE
from support.namespaces import enter_namespaces
from support.program import arguments, skip
from support.server import Server
from support.waiting import Wrong, expect, wait_for

COMPACTION_FLAGS = {"size": ["--auto-compaction-mode=size"], "client": []}
# The old store may cost the young store's figure times the factor, plus the constant.
MARGINS = {
    "memory, MiB": (1.25, 4),
    "CPU time of a lock, in puts": (2, 0),
    "CPU time of a start, ms": (2, 30),
    "backend in use, MiB": (1.5, 2),
    # The WAL can have 16 MiB since a checkpoint, and the backend keeps free pages for a while.
    "files, MiB": (2, 24),
}
ARCHIVE_LAG_BYTES_MAX = 24 * MEGABYTE  # less than the smallest memory budget of a backup


def bytes_below(folder):
    files = (each.lstat() for each in pathlib.Path(folder).rglob("*") if each.is_file())
    return sum({file.st_ino: file.st_size for file in files}.values())  # a hard link counts once


@contextlib.contextmanager
def small_disk(folder, size):
    os.mkdir(folder)
    subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={size},mode=700", "tmpfs", folder],
                   check=True)
    try:
        yield
    finally:
        subprocess.run(["umount", "--lazy", folder], check=True)


class Store:
    """A running server with its load and its archive."""

    def __init__(self, server, quota, compaction, seed):
        self.server, self.quota, self.compaction = server, quota, compaction
        self.archive = server.directory + ".backups"
        self.flags = [f"--backup-dir={self.archive}", "--backup-continuous",
                      *COMPACTION_FLAGS[compaction]]
        server.start(*self.flags).await_line("made a backup")
        self.client = Client(server)
        self.load = Load(self.client, quota // 5, seed)
        self.next_compaction = 1

    # ---- Writing

    def write_until(self, quotas):
        """Goes on until the next compaction, so that all figures are from the same part of the
        cycle."""
        while self.load.rounds * ROUND_BYTES < quotas * self.quota:
            self.write_round()
        before = self.compacted()
        while self.compacted() == before:
            for _ in range(1 + self.quota // 100 // ROUND_BYTES):
                self.write_round()

    def write_round(self):
        self.load.write_round()
        if self.compaction == "client" and self.load.rounds % (self.quota // 5 // ROUND_BYTES) == 0:
            # Like Kubernetes, the client keeps the history since its previous compaction.
            done = self.client.call("KV/Compact", {"revision": self.next_compaction,
                                                   "physical": True})
            self.next_compaction = done["header"]["revision"]
        if self.load.rounds % (ARCHIVE_LAG_BYTES_MAX // 2 // ROUND_BYTES) == 0:
            self.await_archive()

    def await_archive(self):
        """A gap would cause a new snapshot, and so spare the restore most of its work."""
        least = self.load.rounds * ROUND_BYTES - ARCHIVE_LAG_BYTES_MAX // 2
        wait_for("the archive keeps up", lambda: bytes_below(self.archive) >= least)

    def compacted(self):
        return self.server.metric("etcd_debugging_mvcc_compact_revision")

    def has_finished_compaction(self):
        finished = self.server.lines("finished scheduled compaction")
        return self.compacted() in (line["compact-revision"] for line in finished)

    # ---- Measuring

    def costs(self):
        """In the order of MARGINS."""
        return [self.memory_at_rest() / MEGABYTE,
                statistics.median(self.lock_in_puts() for _ in range(15)),
                min(self.start_ms() for _ in range(3)),
                int(self.server.status()["dbSizeInUse"]) / MEGABYTE,
                shutil.disk_usage(self.server.directory).used / MEGABYTE]

    def memory_at_rest(self):
        """The allocator keeps freed memory for a while."""
        samples = []

        def is_steady():
            samples.append(self.server.memory())
            return len(samples) > 10 and max(samples[-10:]) - min(samples[-10:]) < MEGABYTE / 2
        wait_for("the compaction ends", self.has_finished_compaction)
        wait_for("the server comes to rest", is_steady, pause=0.2)
        return samples[-1]

    def lock_in_puts(self):
        """On a busy machine, a short request takes up to five times the CPU time. That slows the
        puts too."""
        return self.cpu_seconds_of(self.load.lock_and_unlock) / self.cpu_seconds_of(self.load.put)

    def cpu_seconds_of(self, request):
        before = self.server.cpu_seconds()
        for _ in range(10):
            request()
        return self.server.cpu_seconds() - before

    def start_ms(self):
        self.stop()
        return self.server.start(*self.flags).cpu_seconds() * 1000

    def stop(self):
        expect("the exit status", self.server.stop(), -signal.SIGTERM)

    # ---- Restoring

    def content(self):
        hashed = self.client.call("Maintenance/HashKV")
        return {"revision": hashed["header"]["revision"], "compacted": hashed["compact_revision"],
                "hashkv": hashed["hash"], "keys": self.hash_of_keys(), "leases": self.leases()}

    def hash_of_keys(self):
        digest, request = hashlib.sha256(), {"key": b"\0", "range_end": b"\0", "limit": 50}
        while page := self.client.call("KV/Range", request).get("kvs"):
            for pair in page:
                digest.update(pair.pop("value", b"") + repr(pair).encode())
            request["key"] = page[-1]["key"] + b"\0"
        return digest.hexdigest()

    def leases(self):
        leases = (self.client.call("Lease/LeaseTimeToLive", {**each, "keys": True})
                  for each in self.client.call("Lease/LeaseLeases")["leases"])
        return {each["ID"]: (each["grantedTTL"], sorted(each.get("keys", []))) for each in leases}

    def check_restore(self):
        """Both servers run without auto-compaction, which would change the hash."""
        server = self.server
        self.stop()
        expect("the number of snapshots", len(server.lines("made a backup")), 1)
        server.start()
        original = self.content()
        self.stop()
        shutil.rmtree(os.path.join(server.directory, "member"))
        ctl_output("snapshot", "restore", self.archive, f"--data-dir={server.directory}",
                   f"--name={server.name}", *server.cluster_flags([server]))
        server.start()
        for name, found in self.content().items():
            expect(f"the restored {name}", found, original[name])
        self.load.write_round()


def age(options, compaction, directory):
    quota = options.megabytes * MEGABYTE
    server = Server(options.server, directory, compaction, *QUICK, f"--quota-backend-bytes={quota}",
                    "--auto-compaction-retention=0",
                    f"--wal-segment-bytes={min(quota // 4, 16 << 20)}",
                    f"--value-cache-bytes={min(quota // 8, 16 * MEGABYTE)}")
    server.forms([server])
    begun = time.monotonic()

    def say(text):
        print(f"{time.monotonic() - begun:4.0f} s, compaction by {compaction}: {text}", flush=True)

    with small_disk(server.directory, 2 * quota + 128 * MEGABYTE), kept_in_sight([server]):
        store = Store(server, quota, compaction, options.seed)
        costs = []
        for quotas in (max(3, options.quotas // 10), options.quotas):
            store.write_until(quotas)
            say(f"wrote {quotas} quotas")
            costs.append(store.costs())
        too_high = []
        for (name, (factor, constant)), young, old in zip(MARGINS.items(), *costs):
            say(f"{name}: {young:.2f}, then {old:.2f}")
            if old > young * factor + constant:
                too_high.append(name)
        store.check_restore()
        say(f"restored from {bytes_below(store.archive) // MEGABYTE} MiB of backups")
        if too_high:
            raise Wrong(f"these costs grow with the store's age: {too_high}")
    shutil.rmtree(store.archive)


def main():
    if not (enter_namespaces("--mount", keeps_user=True) or enter_namespaces("--mount")):
        skip("this system allows no mount namespaces")
    options = arguments("ctl", has_seed=True, megabytes=16, quotas=100, compaction="size,client")
    with tempfile.TemporaryDirectory(prefix="quorate-age-") as directory:
        learn_messages(directory)
        for compaction in options.compaction.split(","):
            age(options, compaction, directory)


if __name__ == "__main__":
    main()
