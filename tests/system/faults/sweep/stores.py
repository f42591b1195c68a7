"""Builds the intact stores from which all cases start."""

import contextlib
import dataclasses
import random
import time

from support.cluster import form
from support.waiting import Wrong, wait_for
from sweep.checks import Receipts, members_of, same
from sweep.client import Client
from sweep.machine import Machine
from sweep.model import Workload
from sweep.pages import BACKEND_WAL, INDEX

SMALL_BYTES = 4 << 20
ARRIVAL_SECONDS = 5  # a member notes the time at which an entry reaches it


@dataclasses.dataclass
class Store:
    files: dict  # for each member, the contents of its files
    earlier: list  # the files of member a after each phase
    models: list  # the last one is right. The others lack writes that only the WAL has.
    later: list  # the writes after the fault
    receipts: Receipts


class Builder:
    def __init__(self, machines, workload):
        self.machines, self.first, self.workload = machines, machines[0], workload
        self.receipts, self.earlier = Receipts(), []
        self.model = workload.model.frozen()

    def start(self):
        for machine in self.machines:
            if machine.process is None or machine.has_exited():
                machine.launch()
        if not all(machine.serves() for machine in self.machines):
            raise Wrong(f"an intact member does not start: {self.first.log_tail()}")

    @contextlib.contextmanager
    def root(self, machine):
        with Client(machine) as client:
            if self.model.has_auth:
                client.become_root()
            yield client

    def write(self, phase):
        """Returns the model after each write."""
        writes = self.workload.writes(phase)
        with self.root(self.first) as client:
            for request, model in writes:
                begun = int(time.time())
                response = client.write(request)
                if model.revision > self.model.revision:
                    same("the revision", int(response["header"]["revision"]), model.revision)
                    slack = ARRIVAL_SECONDS * (len(self.machines) > 1)
                    self.receipts.seconds[model.revision] = (begun, int(time.time()) + slack)
                if "node" in response:
                    self.receipts.v2_events.append((
                        response["node"]["modifiedIndex"], response["action"], request.body["key"],
                        request.body.get("value")))
                if model.has_auth and not self.model.has_auth:
                    client.become_root()
                self.model = model
        return [model for _, model in writes]

    def live(self, after_phase=lambda phase: None):
        for phase in self.workload.life():
            self.start()
            self.write(phase)
            after_phase(phase)
            same("a clean stop", self.first.shut_down(), True)
            self.earlier.append({name: content for name, content in self.first.files().items()
                                 if len(content) < SMALL_BYTES})

    def store(self, files, models):
        workload = Workload(random.Random(self.model.number), has_filler=False)
        workload.model = self.model.frozen()
        receipts = dataclasses.replace(self.receipts, seconds=dict(self.receipts.seconds))
        return Store(files, list(self.earlier), models, workload.writes(workload.later), receipts)

    def change_learners(self, phase):
        """Leaves one removed member, and one learner that never starts."""
        if phase not in (self.workload.users, self.workload.changes):
            return
        with self.root(self.first) as client:
            for member, _, is_learner in members_of(client):
                if is_learner:
                    client.ask("cluster/member/remove", {"ID": member})
            url = f"http://127.0.0.1:{21_000 + self.model.number}"
            added = client.ask("cluster/member/add", {"peerURLs": [url], "isLearner": True})
            self.receipts.members = sorted([
                (added["header"]["member_id"], [self.first.peer_url], False),
                (added["member"]["ID"], [url], True)])

    def kill_under_load(self):
        """Returns the files after a kill, the same after a checkpoint, and the models. Some writes
        are only in table.db-wal, because a reader prevents checkpoints. Later ones are only in the
        WAL, because the test holds the backend's lock."""
        newest = "SELECT max(main) FROM revisions"
        self.start()
        with self.first.backend() as reader, self.first.backend() as locker:
            reader.execute("BEGIN")
            reader.execute(newest).fetchall()
            models = self.write(self.workload.not_checkpointed)[-1:]
            wait_for("the backend has the writes",
                     lambda: locker.execute(newest).fetchall() == [(self.model.revision,)])
            locker.execute("BEGIN IMMEDIATE")
            models += self.write(self.workload.only_in_wal)
            self.first.kill()
            killed = self.first.files()
        # The last connection has made a checkpoint. A server that is killed just after its own
        # checkpoint leaves the same files.
        return killed, {**self.first.files(), BACKEND_WAL: killed[BACKEND_WAL]}, models


def single_stores(options, directory):
    """Returns a store for each state in which a fault meets a single server."""
    with form([Machine(options, directory, "a")])[0] as machine:
        builder = Builder([machine], Workload(random.Random(options.seed), has_filler=True))
        builder.live(builder.change_learners)
        files = builder.earlier[-1]
        stopped = builder.store({"a": files}, [builder.model])
        # A server deletes the saved index of a small store only at a clean stop.
        index = [each[INDEX] for each in builder.earlier if INDEX in each][-1]
        indexed = dataclasses.replace(stopped, files={"a": {**files, INDEX: index}})
        killed, checkpointed, models = builder.kill_under_load()
        return {"stopped": stopped, "running": stopped, "indexed": indexed,
                "killed": builder.store({"a": killed}, models),
                "checkpointed": builder.store({"a": checkpointed}, models)}


def cluster_stores(options, directory):
    machines = form([Machine(options, directory, name) for name in "abc"])
    with machines[0], machines[1], machines[2]:
        builder = Builder(machines, Workload(random.Random(options.seed), has_filler=False))
        builder.live()
        for machine in machines[1:]:
            with builder.root(machine) as client:
                client.ask("kv/range", {"key": "AA=="})  # waits until the member has applied all
        for machine in machines[1:]:
            same("a clean stop", machine.shut_down(), True)
        store = builder.store({each.name: each.files() for each in machines}, [builder.model])
        return {"stopped": store, "running": store, "killed": store}
