"""Snapshots of a large store: saving, the effect of a save on clients, and restoring."""

import json
import os
import shutil
import statistics
import subprocess
import time
import urllib.request

from harness import load, seconds


def timed(command):
    """Runs a command, which must succeed. Returns its seconds and its peak memory in bytes."""
    begun = time.monotonic()
    process = subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    _, status, used = os.wait4(process.pid, 0)
    process.returncode = os.waitstatus_to_exitcode(status)
    if process.returncode != 0:
        raise RuntimeError(f"{command} ended with status {process.returncode}")
    return time.monotonic() - begun, used.ru_maxrss * 1024


def ask(server, method, **request):
    """Sends a request to the KV service and returns the revision in the response."""
    url = f"http://127.0.0.1:{server.port}/v3/kv/{method}"
    with urllib.request.urlopen(url, json.dumps(request).encode()) as answer:
        return int(json.load(answer)["header"]["revision"])


def revision(server):
    return ask(server, "range", key="YQ==", serializable=True)


def snapshot_of(server):
    return server.data.with_suffix(".snapshot")


def save(server):
    """Saves a snapshot and returns the seconds that it took."""
    return timed([server.client, f"--endpoints=127.0.0.1:{server.port}", "snapshot", "save",
                  snapshot_of(server)])[0]


def remove(path):
    """Also waits for the disk, so that the next measurement does not pay for this."""
    if path.is_dir():
        shutil.rmtree(path)
    path.unlink(missing_ok=True)
    os.sync()


def put_rate(server, during):
    first, begun = revision(server), time.monotonic()
    during()
    return (revision(server) - first) / (time.monotonic() - begun)


def puts_meanwhile(server, options):
    """Returns the put rate during a save as a percentage of the rate before, and the save's
    MB/s."""
    took = []
    command = [options.load, f"--endpoint=127.0.0.1:{server.port}", "put", "--seconds=600"]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL) as puts:
        try:
            time.sleep(2)  # until the backend's writer is under steady load
            alone = put_rate(server, lambda: time.sleep(seconds(options, 10)))
            meanwhile = put_rate(server, lambda: took.append(save(server)))
        finally:
            puts.terminate()
    speed = snapshot_of(server).stat().st_size / 1e6 / took[0]
    # Compact, so that the next snapshot is as large as this one.
    ask(server, "compaction", revision=revision(server), physical=True)
    remove(snapshot_of(server))
    return meanwhile / alone * 100, speed


def measure_speeds(server, options, figures, keys, value_bytes):
    keys //= 10 if options.quick else 1
    load(server, options.load, "fill", f"--keys={keys}", f"--value-bytes={value_bytes}",
         "--streams=10")
    time.sleep(5)  # let the background work after these writes finish
    file, restored = snapshot_of(server), server.data.with_suffix(".restored")
    saves, restores = [], []
    for _ in range(3):
        remove(file)
        saves.append(save(server))
    for _ in range(3):
        restores.append(timed([server.client, "snapshot", "restore", file,
                               f"--data-dir={restored}"]))
        remove(restored)
    megabytes = file.stat().st_size / 1e6
    remove(file)
    title = f"{keys // 1000}k values of {value_bytes:,} bytes"
    took, memory = zip(*restores)
    figures.add(f"snapshot of {title}", server, megabytes, "MB", "down")
    figures.add(f"save {title}", server, megabytes / statistics.median(saves), "MB/s", "up")
    figures.add(f"restore {title}", server, megabytes / statistics.median(took), "MB/s", "up")
    figures.add(f"restore {title}, memory", server, max(memory) / 1e6, "MB", "down")


def measure_long_values(server, options, figures):
    measure_speeds(server, options, figures, keys=100_000, value_bytes=10_000)
    rounds, end = [], time.monotonic() + 120  # etcd takes minutes for one round
    while len(rounds) < 3 and time.monotonic() < end:
        rounds.append(puts_meanwhile(server, options))
    share, speed = map(statistics.median, zip(*rounds))
    figures.add("puts while a snapshot is saved, of those before", server, share, "%", "up")
    figures.add("save under those puts", server, speed, "MB/s", "up")


def measure_short_values(server, options, figures):
    measure_speeds(server, options, figures, keys=500_000, value_bytes=256)
