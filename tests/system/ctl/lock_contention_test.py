"""Cron jobs contend for one lock, and never overlap, whatever the faults.

    scripts/test tests/system/ctl/lock_contention_test.py [--jobs N] [--without-terminate]

With --without-terminate the test must fail. --server may be etcd.
"""

import argparse
import collections
import itertools
import random
import resource
import signal
import sys

from lock_case import IGNORES_SIGTERM, LOST, LockCase
from support.cases.member_case import main
from support.cluster import leader_of
from support.relay import Network
from support.seed import announced_seed
from support.waiting import wait_for

FAULTS = ("leader kill", "network pause", "network pause and leader kill", "SIGSTOP", "SIGKILL")
FAULTS_PER_JOB = 0.3


class Contention(LockCase):
    options = None

    def submit(self):
        network = Network(self.members)
        job = self.job(f"job{next(self.numbers)}", network.endpoints, "--ttl=3", "--wait=1h",
                       *(["--terminate=false"] if self.options.without_terminate
                         else self.random.choice([[], ["--terminate"]])),
                       prelude=self.random.choice(["", IGNORES_SIGTERM]))
        job.network = network
        self.waiting.append(job)

    def next_holder(self):
        """Like cron, submits a job again if it has failed before its command started."""
        def started():
            for job in list(self.waiting):
                has_exited = job.process.poll() is not None
                if job.has("started"):
                    self.waiting.remove(job)
                    return job
                if has_exited:
                    self.assertEqual(job.status(), 1, job.said())
                    self.counts["submitted again"] += 1
                    self.assertLess(self.counts["submitted again"], 5 * self.options.jobs)
                    self.waiting.remove(job)
                    self.submit()
            return None
        return wait_for("the next job starts", started)

    def kill_leader(self):
        leader = leader_of(self.members)
        leader.kill()
        leader.start()

    def disturb(self, holder, fault):
        """Returns the next holder."""
        if "network pause" in fault:
            holder.network.pause()
        if "leader kill" in fault:
            self.kill_leader()
        if fault.startswith("SIG"):
            holder.process.send_signal(getattr(signal, fault))
        is_cut_off = fault not in ("none", "leader kill")
        if not is_cut_off:
            holder.finish()
        successor = self.next_holder()
        self.assertEqual(self.overlaps(), [], f"after: {fault}")
        holder.network.resume()
        holder.process.send_signal(signal.SIGCONT)
        status = holder.status()
        self.counts[f"{fault}: status {status}"] += 1
        # On a busy machine, any job may miss a renewal or fail to release the lock.
        if is_cut_off:
            self.assertIn(status, (LOST, -signal.SIGKILL), holder.said())
        else:
            self.assertIn(status, (0, 1, LOST) if holder.has("finished") else (LOST,),
                          holder.said())
        return successor

    def test_jobs_never_overlap(self):
        _, files_max = resource.getrlimit(resource.RLIMIT_NOFILE)
        resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
        self.random = random.Random(announced_seed())
        self.members, self.waiting, self.numbers = self.cluster("abc"), [], itertools.count()
        self.counts = collections.Counter()
        jobs = self.options.jobs
        faults = list(FAULTS) * max(1, round(jobs * FAULTS_PER_JOB / len(FAULTS)))
        faults += ["none"] * (jobs - 1 - len(faults))
        self.random.shuffle(faults)
        for _ in range(len(faults) + 1):
            self.submit()
        holder = self.next_holder()
        for fault in faults:
            holder = self.disturb(holder, fault)
        print(*(f"{count} times {what}" for what, count in sorted(self.counts.items())), sep="\n")
        self.assertTrue(any(what.endswith("status 0") for what in self.counts))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(add_help=False, allow_abbrev=False)
    parser.add_argument("--jobs", type=int, default=10)
    parser.add_argument("--without-terminate", action="store_true")
    Contention.options, sys.argv[1:] = parser.parse_known_args()
    main()
