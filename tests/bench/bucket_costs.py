#!/usr/bin/python3 -B
"""Measures the cost of backups in a bucket: puts, memory, the age of the bucket, save and restore.
It needs optimised programs, and MinIO in QUORATE_STORES (scripts/test downloads it):

    PYTHONPATH=tests QUORATE_STORES=build/stores/minio-server/bin tests/bench/bucket_costs.py \\
      --server build/release/server/quorate --ctl build/release/ctl/quoratectl \\
      --load build/release/tests/bench/load/quorate-load

The store runs on the same machine, and takes CPU time from the server.
"""

import os
import re
import statistics
import subprocess
import tempfile
import time

from support import object_store
from support.cluster_member import ClusterMember
from support.program import arguments, skip
from support.waiting import wait_for

URL = "s3://ready/costs"  # Store makes this bucket


def output_of(*words):
    return subprocess.run(words, check=True, stdout=subprocess.PIPE, text=True).stdout


def bucket_age(member):
    connection = member.new_connection()
    connection.request("GET", "/metrics")
    text = connection.getresponse().read().decode()
    connection.close()
    return float(re.search(r"(?m)^quorate_backup_bucket_age_seconds (\S+)", text)[1])


def single(options, folder, name):
    member = ClusterMember(options.server, folder, name, "--quota-backend-bytes=8000000000")
    member.forms([member])
    return member


def measure_puts(options, folder, flags):
    """Returns puts a second, the peak of memory, and the greatest age of the bucket."""
    with tempfile.TemporaryDirectory(dir=folder) as own, single(options, own, "puts") as member:
        member.start(*flags)
        wait_for("the first snapshot is uploaded", lambda: bucket_age(member) == 0)
        age = 0.0
        with subprocess.Popen(
                [options.load, f"--endpoint=127.0.0.1:{member.port}", "kv", "put", "--keys=100000",
                 "--value-bytes=256", f"--seconds={options.seconds}", "--connections=30",
                 "--streams=10"], stdout=subprocess.PIPE, text=True) as load:
            while load.poll() is None:
                age = max(age, bucket_age(member))
                time.sleep(0.25)
            rate = float(re.search(r"per_second=(\S+)", load.stdout.read())[1])
        return rate, member.memory("VmHWM"), age


def compare_puts(options, folder, flags):
    runs = [(measure_puts(options, folder, ()), measure_puts(options, folder, flags))
            for _ in range(options.rounds)]
    share = statistics.median(on[0] / off[0] for off, on in runs)
    print(f"puts with uploads: {share:.0%} of {statistics.median(off[0] for off, _ in runs):.0f}/s")
    print(f"more memory under puts: {max(on[1] - off[1] for off, on in runs) / 1e6:.0f} MB")
    print(f"greatest age of the bucket: {max(on[2] for _, on in runs):.1f} s")


def measure_snapshots(options, folder, flags, recipient):
    with single(options, folder, "large") as member:
        member.start()
        for number in range(options.megabytes * 10):
            member.put(f"key{number}", os.urandom(50_000).hex())
        member.stop()
        before = member.start().memory("VmHWM")
        member.stop()
        member.start(*flags, f"--backup-url={URL}-large").await_line("uploaded a snapshot")
        print(f"more memory for a snapshot: {(member.memory('VmHWM') - before) / 1e6:.0f} MB")
        for name, *words in (
            ("save", f"--endpoints={member.url}", f"--recipients={recipient}", f"{URL}.db"),
            ("restore", f"--identity={folder}/key", f"--data-dir={folder}/back", f"{URL}-large"),
        ):
            begin = time.monotonic()
            output_of(options.ctl, "snapshot", name, *words)
            print(f"{name}: {options.megabytes / (time.monotonic() - begin):.0f} MB/s")


def main():
    options = arguments("ctl", "load", megabytes=500, seconds=10, rounds=3)
    if not object_store.IS_INSTALLED:
        skip(f"needs {object_store.KIND} in QUORATE_STORES")
    store = object_store.Store()
    try:
        with tempfile.TemporaryDirectory(prefix="quorate-bench-") as folder:
            for name in [name for name in os.environ if name.startswith("AWS_")]:
                del os.environ[name]
            os.environ.update(HOME=folder, AWS_ENDPOINT_URL=f"http://127.0.0.1:{store.port}",
                              AWS_ACCESS_KEY_ID=object_store.KEY_ID,
                              AWS_SECRET_ACCESS_KEY=object_store.SECRET)
            output_of("age-keygen", "-o", f"{folder}/key")
            recipient = output_of("age-keygen", "-y", f"{folder}/key").strip()
            flags = (f"--backup-url={URL}", "--backup-continuous",
                     f"--backup-recipients={recipient}")
            compare_puts(options, folder, flags)
            measure_snapshots(options, folder, flags, recipient)
    finally:
        store.close()


if __name__ == "__main__":
    main()
