#!/usr/bin/python3 -B
"""Runs Kubernetes' load on three members for a long time, and judges whether they stay steady.

scripts/bench --long-run builds the programs and calls this file. As in Kubernetes, a compaction
runs every five minutes and keeps the last five; a run shorter than an hour scales that interval.
One client lists all pods twice per interval, and another reads large responses slowly. After a
sixth of the time a learner replaces a follower, and then a snapshot is saved. The script prints a
line a minute, and exits with status 1 if a check of long_checks.py fails.
"""

import argparse
import itertools
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from long_checks import Period, Record, checks_of
from machine import IdleShare
from path_options import add_paths, program
from pod_rows import FIXED_RATE, USUAL, Pods
from scenario import Bench, Effort, Outcome
from servers import PROBE, TIMEOUT, Cluster, Contender, Failure, Member, wait_for

LEASE_SECONDS = 5
SYNC_SECONDS = 0.02  # between two probes of the disk
SLOW_PODS = 2000     # the slow client asks for these in one response, and reads 1 MB a second
HEAD = ("minute  updates/s  p99 ms  max ms  disk p99 ms  machine stall ms  CPU idle  memory MB  "
        "peak MB  files MB  ended meanwhile")


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/bench --long-run", usage="%(prog)s [options]",
                                     description=__doc__.splitlines()[0])
    add = parser.add_argument
    add("--minutes", type=float, default=60, help="after the pods are created; default: 60")
    add("--gigabytes", type=float, default=5, help="of pods, without their history; default: 5")
    add("--rate", type=int, default=FIXED_RATE, help="pod updates a second; default: %(default)s")
    add("--etcd", metavar="PATH", type=program,
        help="run this etcd instead, to see what the machine causes")
    add_paths(parser, "for the data; default: build/bench")
    options = parser.parse_args()
    if options.minutes < 0.5 or options.gigabytes < 0.001 or options.rate < 1:
        parser.error("give at least --minutes 0.5, --gigabytes 0.001 and --rate 1")
    return options


def must(member: Member, path: str, request: dict[str, Any]) -> Any:
    """Tries until the request succeeds."""
    def attempt() -> Any:
        member.check_alive()
        return member.call(path, request)
    return wait_for(f"{path} to succeed", attempt, pause=0.5)


class LongRun:
    """The main thread prints the load generator's reports. Each other job has a thread."""

    def __init__(self, bench: Bench, pods: Pods, seconds: float) -> None:
        self.bench, self.pods, self.seconds = bench, pods, seconds
        self.record = Record(compact_seconds=min(300, seconds / 12), pods=pods.count)
        self.leader = bench.cluster.leader()
        follower, self.leaving = (each for each in bench.cluster.members if each is not self.leader)
        self.serving = [self.leader, follower]  # the clients use only these members
        self.idle = IdleShare()
        self.is_over = threading.Event()
        self.lock = threading.Lock()  # for the cluster's members, and for the fields below
        self.clients: list[subprocess.Popen[str]] = []
        self.news: list[str] = []
        self.syncs: list[float] = []
        self.memory: dict[str, list[int]] = {}
        self.files: dict[str, int] = {}

    def run(self, rate: int) -> None:
        jobs = [self.probe_disk, self.sample_sizes, self.compact, self.list_everything,
                self.read_slowly, self.maintain]
        threads = [self.begin(job) for job in jobs]
        threads += [self.begin(self.keep_lease, member) for member in self.serving]
        try:
            self.follow(self.spawn(self.pods_command(
                "update-pods", self.serving, f"--rate={rate}", f"--seconds={self.seconds}",
                "--compact-seconds=0", "--watch-clock",
                f"--report-seconds={min(60, self.seconds / 12)}")))
            self.is_over.set()
            for thread in threads:
                thread.join(max(60, self.record.compact_seconds))
                if thread.is_alive():
                    self.record.problems.append(f"{thread.name} did not end")
        finally:
            with self.lock:
                for client in self.clients:
                    client.kill()

    def begin(self, job: Callable[..., None], *arguments: Member) -> threading.Thread:
        def guarded() -> None:
            try:
                job(*arguments)
            except Exception as error:  # each kind spoils the run, and must show in its result
                self.record.problems.append(f"{job.__name__}: {error}")
                self.tell(f"{job.__name__} FAILED")
        thread = threading.Thread(target=guarded, name=job.__name__, daemon=True)
        thread.start()
        return thread

    def tell(self, words: str) -> None:
        with self.lock:
            self.news.append(words)

    # ---- Clients

    def pods_command(self, name: str, members: list[Member], *arguments: str,
                     pods: Pods | None = None) -> list[str]:
        return self.bench.load_command(name, *(pods or self.pods).flags(self.bench), *arguments,
                                       members=members)

    def spawn(self, command: list[str]) -> "subprocess.Popen[str]":
        with self.lock:
            self.clients.append(subprocess.Popen(command, stdin=subprocess.DEVNULL, text=True,
                                                 stdout=subprocess.PIPE, stderr=subprocess.STDOUT))
            return self.clients[-1]

    def complete(self, what: str, command: list[str]) -> Outcome:
        begun, client = time.monotonic(), self.spawn(command)
        got = Outcome(client.communicate()[0], time.monotonic() - begun, 0, "")
        if client.returncode != 0:
            raise Failure(got.output.strip())
        self.tell(f"{what} {got.seconds:.0f} s")
        return got

    def follow(self, load: "subprocess.Popen[str]") -> None:
        print(HEAD, flush=True)
        begun = before = time.monotonic()
        updates = 0.0
        for line in load.stdout or ():
            if "missed=" not in line:
                self.record.problems.append(f"the load generator says: {line.strip()}")
                continue
            got, now = Outcome(line, 0, 0, ""), time.monotonic()
            self.record.failed_updates = int(got["failed"])
            if "per_second=" in line:
                self.record.missed_events = int(got["missed"])
            if now - before > 1:  # the last report may follow another at once
                self.print_period((now - begun) / 60, (got["all"] - updates) / (now - before), got)
            before, updates = now, got["all"]
        load.wait()

    def print_period(self, minute: float, rate: float, got: Outcome) -> None:
        with self.lock:
            syncs, news = sorted(self.syncs) or [0], self.news
            period = Period({name: sum(each) // len(each) for name, each in self.memory.items()},
                            {name: max(each) for name, each in self.memory.items()},
                            self.files, got["p99"], syncs[len(syncs) * 99 // 100], got["stall"])
            self.syncs, self.news, self.memory, self.files = [], [], {}, {}
        self.record.periods.append(period)
        memory, peak, files = (max(each.values(), default=0) / 1e6
                               for each in (period.memory, period.peaks, period.files))
        news += [f"{got[name]:.0f} {name} so far" for name in ("failed", "missed") if got[name]]
        print(f"{minute:6.1f}  {rate:9.0f}  {period.p99 * 1e3:6.1f}  {got['max'] * 1e3:6.0f}  "
              f"{period.disk_p99 * 1e3:11.1f}  {period.stall * 1e3:16.0f}  "
              f"{self.idle.take():8.0%}  {memory:9,.0f}  {peak:7,.0f}  {files:8,.0f}  "
              f"{', '.join(news)}", flush=True)

    # ---- Jobs

    def probe_disk(self) -> None:
        """As for the requests, the time counts from when a sync was due."""
        with tempfile.TemporaryFile(dir=self.bench.cluster.directory, buffering=0) as file:
            due = time.monotonic()
            while not self.is_over.wait(max(0, due - time.monotonic())):
                begun = time.monotonic()
                os.pwrite(file.fileno(), bytes(4096), 0)
                os.fdatasync(file.fileno())
                ended = time.monotonic()
                with self.lock:
                    while due <= begun:
                        self.syncs.append(ended - due)
                        due += SYNC_SECONDS

    def sample_sizes(self) -> None:
        while not self.is_over.wait(1):
            for member in list(self.bench.cluster.members):
                files = member.file_bytes()
                with self.lock:
                    if member in self.bench.cluster.members:
                        member.check_alive()
                        self.memory.setdefault(member.name, []).append(member.memory())
                        self.files[member.name] = max(self.files.get(member.name, 0), files)

    def compact(self) -> None:
        """Like Kubernetes, it compacts up to the revision that it saw one interval earlier."""
        def revision() -> str:
            return must(self.leader, "kv/range", PROBE)["header"]["revision"]

        begun, seen = time.monotonic(), revision()
        while not self.is_over.wait(max(0, begun + self.record.compact_seconds - time.monotonic())):
            request = {"revision": seen, "physical": True}
            begun, seen = time.monotonic(), revision()
            if self.leader.call("kv/compaction", request, TIMEOUT) is None:
                self.record.problems.append("a compaction was refused")
            self.record.compactions.append(time.monotonic() - begun)
            self.tell(f"compaction {self.record.compactions[-1]:.1f} s")

    def keep_lease(self, member: Member) -> None:
        lease, pause = None, 0.0
        while True:
            is_last = self.is_over.wait(pause)
            lease = lease or must(member, "lease/grant", {"TTL": LEASE_SECONDS})["ID"]
            response = member.call("lease/keepalive", {"ID": lease}, timeout=LEASE_SECONDS)
            if not response or "result" not in response:
                pause = 0.1
                continue
            self.record.lease_renewals += 1
            if int(response["result"].get("TTL", 0)) <= 0:
                self.record.ended_leases += 1
                self.tell("A LEASE")
                lease = None
            if is_last:
                return
            pause = LEASE_SECONDS / 3

    def list_everything(self) -> None:
        for member in itertools.cycle(self.serving):
            got = self.complete("list", self.pods_command("list-pods", [member], "--seconds=0"))
            if got["failed"]:
                self.record.problems.append("a list was refused midway, perhaps after a compaction")
            if self.is_over.wait(self.record.compact_seconds / 2):
                return

    def read_slowly(self) -> None:
        some = Pods(min(SLOW_PODS, self.pods.count))
        for member in itertools.cycle(self.serving):
            self.complete("slow read", self.pods_command(
                "list-pods", [member], "--seconds=0", f"--limit={some.count}",
                "--pause-seconds=0.25", pods=some))
            if self.is_over.is_set():
                return

    def maintain(self) -> None:
        """Begins early, so that the second half of the run shows the steady state."""
        if self.is_over.wait(self.seconds / 6):
            raise Failure("the load ended first")
        self.replace_member()
        directory = self.bench.cluster.directory
        self.complete("snapshot", [self.bench.quoratectl, f"--endpoints={self.serving[1].endpoint}",
                                   f"--cacert={directory}/ca.crt", "snapshot", "save",
                                   f"{directory}/snapshot.db"])
        (directory / "snapshot.db").unlink()
        if self.is_over.is_set():
            raise Failure("the load ended first: give more --minutes")

    def replace_member(self) -> None:
        cluster, begun = self.bench.cluster, time.monotonic()
        old = must(self.leaving, "maintenance/status", {})["header"]["member_id"]
        with self.lock:
            cluster.members.remove(self.leaving)
        try:
            must(self.leader, "cluster/member/remove", {"ID": old})
        finally:
            self.leaving.kill()
        shutil.rmtree(self.leaving.data)
        new = Member(cluster.contender, cluster.directory, "d", has_tls=True)
        added = must(self.leader, "cluster/member/add",
                     {"peerURLs": [new.peer_url], "isLearner": True})
        for member in self.serving:  # the new member may ask either for the list of members
            member.await_ready()
        with self.lock:
            new.spawn_in([*self.serving, new], "--initial-cluster-state=existing")
            cluster.members.append(new)
        must(self.leader, "cluster/member/promote", {"ID": added["member"]["ID"]})
        new.await_ready()
        self.tell(f"replacement {time.monotonic() - begun:.0f} s")


def check_space(options: argparse.Namespace, directory: Path) -> None:
    """Three members and a snapshot hold the pods and two intervals of history."""
    history = 2 * min(300, options.minutes * 5) * options.rate * USUAL.value_bytes / 1e9
    needed = 4 * 1.2 * (options.gigabytes + history) + 3
    if needed > (free := shutil.disk_usage(directory).free / 1e9):
        raise Failure(f"this run needs about {needed:.0f} GB, and {directory} has {free:.0f} GB: "
                      "lower --gigabytes or --rate")


def long_run(options: argparse.Namespace) -> Record:
    directory = options.dir.resolve()
    directory.mkdir(parents=True, exist_ok=True)
    check_space(options, directory)
    name, server = ("etcd", options.etcd) if options.etcd else ("Quorate", options.quorate)
    contender = Contender(name, "", server, options.quoratectl, options.quoratectl, has_v2=False)
    cluster = Cluster(contender, directory / f"data-{os.getpid()}", 3, has_tls=True)
    try:
        cluster.start()
        bench = Bench(cluster, options.load, options.quoratectl, Effort())
        pods = Pods.of(options.gigabytes)
        print(f"creating {pods.count:,} pods", flush=True)
        pods.create(bench)
        run = LongRun(bench, pods, options.minutes * 60)
        run.run(options.rate)
        return run.record
    finally:
        for log in cluster.directory.glob("*.log"):
            shutil.copy(log, directory / f"long-run-{log.name}")
        cluster.close()


def main() -> None:
    options = parse_options()
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that the servers end too
    try:
        checks = checks_of(long_run(options))
    except KeyboardInterrupt:
        sys.exit("scripts/bench: interrupted")
    except (Failure, OSError) as error:
        sys.exit(f"scripts/bench: {error}")
    for holds, words in checks:
        print(f"{'holds' if holds else 'FAILS'}   {words}")
    sys.exit(0 if all(holds for holds, _ in checks) else 1)


if __name__ == "__main__":
    main()
