"""One case on a single server: each response has the right data, or is an error."""

import os
import re
import subprocess

from support.cluster import form
from sweep.checks import Checks
from sweep.client import Client, Disconnected, Failure, Reported
from sweep.machine import Machine
from sweep.pages import FLIPS, INDEX, NO_FAULT, READ_ERROR
from sweep.snapshots import check_snapshot

CLAIMS_CORRUPTION = re.compile(r"is damaged|is corrupt|--auto-repair")


class SingleCase:
    """Starts the server, reads everything, writes, restarts it, and reads everything again."""

    def __init__(self, options, case, directory):
        self.options, self.case, self.store = options, case, case.store
        [self.machine] = form([Machine(options, directory, "a")])
        self.models = self.store.models[-1:]  # the server must match one of them
        self.outcome, self.errors = "right", []

    def run(self):
        case, machine = self.case, self.machine
        machine.install(self.store.files["a"])
        machine.prepare(case)
        if case.state != "running":
            machine.inject(case)
        if self.may_lose_tail():
            self.models = self.store.models[::-1]
        with machine:
            self.run_process(is_first=True)
            first = self.outcome
            if case.fault == READ_ERROR:
                self.check_no_claim()
                machine.environment, self.outcome = {}, "right"
            # A refusal must hold at the next start too.
            self.run_process(is_first=False)
        if case.fault == READ_ERROR and self.outcome != "right":
            raise Failure("BLAMED", f"a start after the read error fails: {machine.last_words()}")
        # The saved index is only a copy.
        is_intact = case.fault == NO_FAULT or case.page.file == INDEX
        if is_intact and {first, self.outcome} != {"right"}:
            raise Failure("BLAMED", f"the data is intact: {self.errors} {machine.last_words()}")
        if os.path.exists(machine.trigger):
            return "unread"
        return first if first != "right" else self.outcome

    def may_lose_tail(self):
        """Sectors that vanish from the end of the WAL look like a write that a power cut has
        interrupted. No single server can tell the two apart (docs/reference/details.md)."""
        return self.case.page.kind == "WAL tail" and self.case.fault not in (*FLIPS, READ_ERROR)

    def run_process(self, is_first):
        machine = self.machine
        machine.launch()
        if machine.serves():
            if self.case.state == "indexed" and self.case.fault == NO_FAULT and is_first:
                machine.await_line("loaded the saved index")
            if is_first and self.case.state == "running":
                machine.inject(self.case)
            with Client(machine) as client:
                self.use(client, is_first)
        if machine.has_exited() or not machine.shut_down():
            self.outcome = machine.exit_outcome()

    def use(self, client, is_first):
        try:
            self.read(client)
            if is_first and client.token and self.outcome != "lost-tail":
                self.write(client)
            if not client.is_healthy():
                self.outcome = "error"
                if self.case.fault == READ_ERROR:
                    raise Failure("BLAMED", "/health fails after a read error")
        except Disconnected as error:
            try:
                self.machine.process.wait(self.machine.timeout)
            except subprocess.TimeoutExpired:
                raise Failure("HANG", f"the server runs, but does not serve: {error}") from None

    def read(self, client):
        failures = []
        for model in self.models:
            try:
                errors = Checks(client, model, self.store.receipts).run(
                    self.case.chance, lambda: check_snapshot(self.options, client, model))
            except Failure as failure:
                failures.append(failure)
                continue
            if model.number < self.store.models[-1].number:
                self.outcome, self.models = "lost-tail", [model]
            if errors:
                self.outcome, self.errors = "error", errors
                if isinstance(errors[-1], Disconnected):
                    raise errors[-1]
            return
        raise failures[0]

    def write(self, client):
        for request, model in self.store.later:
            self.models = [self.models[0], model]  # a write that fails may have been applied
            try:
                client.write(request)
            except Disconnected:
                raise
            except Reported:
                self.outcome = "error"
                return
            self.models = [model]

    def check_no_claim(self):
        log = self.machine.own_log()
        if line := next(filter(CLAIMS_CORRUPTION.search, log.splitlines()), None):
            raise Failure("BLAMED", "a read error counts as corruption: "
                          + line[line.find('"msg"'):].replace(self.machine.path(""), "")[:400])
