"""Runs one plan against a new cluster, and checks the members."""

import contextlib
import copy
import subprocess
import time
from collections.abc import Sequence

from stress.overload import wire
from stress.overload.canary import DEADLINE_SECONDS, Caller
from stress.overload.plan import MIB, Api, Plan
from stress.overload.scene import SLOW_ELECTIONS, Report, Scene
from support.cluster import form, lead, start_all
from support.ctl import endpoints, run_ctl
from support.ports import free_port
from support.server import Server
from support.waiting import Wrong, expect

ACCOUNT = "quorate_client_memory_bytes"
FLAGS = (
    *SLOW_ELECTIONS, "--enable-v2", "--bcrypt-cost=4",
    # No timeout removes a stalled client. So a request that waits for one fails at any deadline,
    # and the test need not judge latency.
    "--client-body-timeout=1h", "--client-answer-timeout=1h", "--client-handshake-timeout=1h",
)


def _enable_auth(member: Server) -> str:
    """Returns root's token."""
    member.ask("auth/user/add", {"name": wire.USER, "password": wire.PASSWORD})
    member.ask("auth/role/add", {"name": "root"})
    member.ask("auth/user/grant", {"user": wire.USER, "role": "root"})
    member.ask("auth/enable", {})
    return str(member.ask("auth/authenticate",
                          {"name": wire.USER, "password": wire.PASSWORD})["token"])


class Trial:
    """Starts three members. The caller kills them."""

    def __init__(self, plan: Plan, members: Sequence[Server], ctl: str) -> None:
        self._plan, self._members, self._ctl = plan, members, ctl
        # A connection to the client port would count in the account that it asks about.
        self._monitors = [copy.copy(member) for member in members]
        for member, monitor in zip(members, self._monitors):
            monitor.port = free_port()
            member.flags += [*FLAGS, f"--client-threads={plan.client_threads}",
                             f"--listen-client-urls={member.url},"
                             f"https://{member.host}:{member.port}", "--auto-tls",
                             f"--listen-metrics-urls=http://{monitor.host}:{monitor.port}"]
        leader, follower, third = members
        # This ends the first election soon. Later, the others reject the third member's pre-votes.
        third.flags.append("--election-timeout=500")
        start_all(form(members))
        lead(leader, members)
        self._token = _enable_auth(leader) if plan.has_auth else ""
        for member in members:
            member.disconnect()
            self._check_limit_is_seen(member)
        self._served = (leader, follower)
        self._scene = Scene(plan, leader, follower, self._token)

    def run(self) -> Report:
        report, terms = self._scene.report, self._terms()
        self._scene.play(self._sample_memory, self._check_health)
        limit = self._plan.memory_bytes
        if limit and report.peak_bytes > limit:
            report.failures.append(f"a member takes {report.peak_bytes // MIB} MiB")
        with report.checking():
            expect("the Raft terms", self._terms(), terms)
        with report.checking():
            for monitor in self._monitors:
                self._check_account(monitor)
        return report

    def _check_limit_is_seen(self, member: Server) -> None:
        if self._plan.memory_bytes:
            expect(f"the memory that {member.name} sees",
                   [line["usable-memory-bytes"] for line in member.lines()
                    if "usable-memory-bytes" in line], [self._plan.memory_bytes])

    def _terms(self) -> list[int]:
        terms = []
        for member in self._members:
            member.check_alive()
            with contextlib.closing(Caller(member, self._token)) as caller:
                terms.append(caller.call("Maintenance/Status")["raftTerm"])
        return terms

    def _sample_memory(self) -> None:
        report = self._scene.report
        report.peak_bytes = max(report.peak_bytes, *(each.memory() for each in self._members))

    def _run_ctl(self, *arguments: str) -> "subprocess.CompletedProcess[str]":
        user = [f"--user={wire.USER}:{wire.PASSWORD}"] if self._token else []
        done: subprocess.CompletedProcess[str] = run_ctl(
            endpoints(*self._served), *user, f"--dial-timeout={DEADLINE_SECONDS}s",
            f"--command-timeout={DEADLINE_SECONDS}s", *arguments, program=self._ctl,
            stderr=subprocess.STDOUT)
        return done

    def _check_health(self) -> None:
        """New connections for an operator and a probe."""
        if self._scene.canary_failures():
            return
        if (health := self._run_ctl("endpoint", "health")).returncode:
            raise Wrong(f"`endpoint health` fails: {health.stdout}")
        for member in self._served:
            Caller(member, "").fetch(Api.PLAIN, "GET", "/readyz")

    def _check_account(self, member: Server) -> None:
        if member.metric(ACCOUNT) is None:
            raise Wrong(f"the server has no metric {ACCOUNT}")
        deadline = time.monotonic() + DEADLINE_SECONDS
        while held := member.metric(ACCOUNT):
            if time.monotonic() > deadline:
                raise Wrong(f"without clients, the account of {member.name} holds {held:.0f} bytes")
            time.sleep(0.05)
