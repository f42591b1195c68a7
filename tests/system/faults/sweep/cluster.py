"""One case on three members with --auto-repair: member a gets the fault, and d replaces c."""

import contextlib
import dataclasses
import os

from support.cluster import form
from support.waiting import Wrong, wait_for
from sweep.checks import Checks
from sweep.client import Client, Failure, Reported
from sweep.machine import READY, Machine
from sweep.model import ROOT_PASSWORD
from sweep.pages import READ_ERROR, corrupted, pages_of
from sweep.snapshots import check_snapshot

RESTARTS_MAX = 2
STEP_TIMEOUTS = 4  # a step may include an election, a repair and a promotion


class ClusterCase:
    def __init__(self, options, case, directory):
        self.options, self.case, self.store = options, case, case.store
        with open(os.path.join(directory, "password"), "w", encoding="ascii") as file:
            file.write(ROOT_PASSWORD)
        flags = ("--auto-repair", f"--root-password-file={file.name}", "--max-learners=2",
                 "--compact-hash-check-time=1s")
        self.a, self.b, self.c = form([Machine(options, directory, name, *flags) for name in "abc"])
        self.d = Machine(options, directory, "d", *flags, f"--join={self.b.url},{self.a.url}")
        self.d.flags.append(f"--initial-advertise-peer-urls={self.d.peer_url}")
        self.running = [self.a, self.b, self.c]
        self.model = self.store.models[-1]
        self.restarts = 0

    def run(self):
        with self.a, self.b, self.c, self.d:
            self.start()
            if self.case.state == "killed":
                self.corrupt_acknowledged_tail()
            self.replace()
            self.await_right_data()
            self.write()
            self.await_right_data()
            # A start reads pages that a running member does not.
            if not self.a.shut_down():
                self.a.exit_outcome()
            self.a.launch()
            self.await_right_data()
        return "repaired" if self.a.has_set_files_aside() else "right"

    # ---- Waiting

    def supervise(self):
        """Restarts member a after an exit, as systemd would."""
        for machine in (self.a, self.b, self.c, self.d):
            is_intact = machine is not self.a or self.case.fault == READ_ERROR
            if is_intact and machine.has_set_files_aside():
                raise Failure("BLAMED", f"{machine.name} set its files aside; its disk is intact")
        for machine in filter(Machine.has_exited, self.running):
            machine.exit_outcome()
            if machine is not self.a or self.restarts == RESTARTS_MAX:
                raise Failure("DOWN", f"{machine.name} exits: {machine.last_words()}")
            self.restarts += 1
            machine.launch()

    def until(self, what, is_so):
        """Repeats `is_so` while it is false, or a member reports an error."""
        errors = [""]

        def attempt():
            self.supervise()
            try:
                return is_so()
            except Reported as error:
                errors.append(error)
                return False

        try:
            wait_for(what, attempt, STEP_TIMEOUTS * self.options.timeout, 0.3)
        except Failure:
            raise
        except Wrong as late:
            raise Failure("HANG", f"{late}; {errors[-1]}; a: {self.a.last_words()}") from None

    @contextlib.contextmanager
    def root(self, machine):
        if READY not in machine.own_log():
            raise Reported(f"{machine.name} has not started")
        with Client(machine) as client:
            client.become_root()
            yield client

    def members(self):
        with self.root(self.b) as client:
            return {each.get("name"): each
                    for each in client.ask("cluster/member/list", {})["members"]}

    def voters(self):
        return {name for name, each in self.members().items() if not each.get("isLearner")}

    # ---- The steps

    def start(self):
        for machine in self.running:
            machine.install(self.store.files[machine.name])
        self.a.prepare(self.case)
        if self.case.state == "stopped":
            self.a.inject(self.case)
        for machine in self.running:
            machine.launch()
        self.until("b serves", self.members)
        if self.case.state == "running":
            self.until("a leads", lambda: self.lead(self.a))
            self.a.inject(self.case)
            if self.case.fault == READ_ERROR:
                # One read fails for a client, and another during the replacement.
                self.until("a has the data", lambda: self.has_data(self.a, self.model))
                self.a.inject(self.case)
        elif self.case.state == "stopped":
            # The new member must get a's snapshot. But a may have found the fault by now.
            with contextlib.suppress(Reported):
                self.lead(self.a)

    def corrupt_acknowledged_tail(self):
        """Member a acknowledges writes that its backend cannot take, and is killed. The leader
        stays, and remembers the acknowledgements."""
        self.until("b leads", lambda: self.lead(self.b))
        self.until("a serves", lambda: self.has_data(self.a, self.model))
        earlier = [self.a.files()]
        with self.a.backend() as locker:
            locker.execute("BEGIN IMMEDIATE")
            self.write()
            self.until("a has the writes", self.has_revision)
            self.a.kill()
        pages = pages_of({name: content for name, content in self.a.files().items()
                          if name.endswith(".wal")}, earlier)
        [tail] = [page for page in pages if page.kind == self.case.page.kind]
        content = corrupted(tail, self.case.fault, pages, self.case.chance) or tail.content
        case = dataclasses.replace(self.case, page=tail, content=content)
        self.a.prepare(case)
        self.a.inject(case)
        self.a.launch()

    def has_revision(self):
        with self.root(self.a) as client:
            Checks(client, self.model, self.store.receipts).revision()
        return True

    def lead(self, wanted):
        target = self.members().get(wanted.name, {}).get("ID")
        for machine in self.running:
            with self.root(machine) as client:
                status = client.ask("maintenance/status", {})
                if status.get("leader") == status["header"]["member_id"]:
                    request = {"targetID": target}
                    return machine is wanted or "code" not in client.attempt(
                        "maintenance/transfer-leadership", request, client.token)
        return False

    def replace(self):
        def is_removed():
            if (old := self.members().get("c")) is None:
                return True
            with self.root(self.b) as client:
                return "code" not in client.attempt("cluster/member/remove", {"ID": old["ID"]},
                                                    client.token)

        self.d.launch()
        self.running.append(self.d)
        self.until("d votes", lambda: "d" in self.voters())
        self.running.remove(self.c)
        self.until("c is removed", is_removed)
        self.c.kill()

    def write(self):
        """The compaction among these writes makes the leader compare the members."""
        for request, model in self.store.later:
            if model.number <= self.model.number:
                continue
            self.until(f"{request.path} succeeds", lambda: self.is_written(request, model))
            self.model = model

    def is_written(self, request, model):
        """A write that fails may have been applied, so it is only repeated if b lacks it."""
        with self.root(self.b) as client:
            try:
                client.write(request)
            except Reported:
                self.until("b has one of the two states", lambda: self.settle(model))
                return self.model is model
        return True

    def settle(self, model):
        try:
            return self.has_data(self.b, self.model)
        except Failure:
            if is_applied := self.has_data(self.b, model):
                self.model = model
            return is_applied

    def has_data(self, machine, model):
        with self.root(machine) as client:
            errors = Checks(client, model, self.store.receipts).run(
                self.case.chance, lambda: check_snapshot(self.options, client, model))
            if errors:
                raise errors[0]
            return client.is_healthy()

    def await_right_data(self):
        for machine in self.running:
            try:
                self.until(f"{machine.name} is healthy and has the data",
                           lambda: self.voters() == set("abd")
                           and self.has_data(machine, self.model))
            except Failure as failure:
                raise Failure(failure.outcome, f"at {machine.name}: {failure}") from None
