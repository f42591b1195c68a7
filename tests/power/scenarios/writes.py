"""A single member under writes. No other member can make up for what it loses."""

import time
from concurrent.futures import ThreadPoolExecutor

from ledger import ask_patiently
from scenarios.scenario import Scenario
from support.vm.machine import SLOW_SECONDS
from support.waiting import Wrong
from trigger import Steps


class Writes(Scenario):
    """Clients write while the WAL begins new segments and the backend compacts."""
    name = "writes"

    def recover(self) -> None:
        self.member.run()
        self.ledger.check(self.member)

    def prepare(self) -> None:
        self.ledger.write(self.member, 6)
        self.ledger.compact(self.member)

    def work(self) -> None:
        self.ledger.write(self.member, 90)


class Checkpoint(Writes):
    """SQLite copies table.db-wal into table.db, and the WAL releases its old segments."""
    name = "checkpoint"
    steps = Steps(first=r"table\.db", each=r"table\.db|^rename|^unlink|/$")

    def prepare(self) -> None:
        super().prepare()
        self.ledger.write(self.member, 45)

    def work(self) -> None:
        calls, begin = self.rig.calls, len(self.rig.calls)
        deadline = time.monotonic() + SLOW_SECONDS

        def has_synced_backend() -> bool:
            if time.monotonic() > deadline:
                raise Wrong("the member makes no checkpoint")
            time.sleep(0.1)  # a light load: the checkpoint comes by the clock
            return "sync /data/m/member/table.db" in calls[begin:]

        self.ledger.write_until(self.member, has_synced_backend)
        self.ledger.write(self.member, 15)


class Defrag(Writes):
    """A copy of the live data replaces table.db, while a client writes."""
    name = "defrag"
    steps = Steps(first=r"table\.db-vacuum", each=r"table\.db|member/$")

    def recover(self) -> None:
        super().recover()
        # A vacuum that has begun since the start has the file open.
        self.machine.run("ls -l /proc/$(cat /run/pid)/fd | grep -q table.db-vacuum || "
                         "test ! -e /data/m/member/table.db-vacuum")

    def prepare(self) -> None:
        for _ in range(14):
            ask_patiently(self.member, "kv/put", {"key": "AQ==", "value": "AAAA" * 350_000})
        self.ledger.write(self.member, 15)

    def work(self) -> None:
        self.ledger.compact(self.member)
        with ThreadPoolExecutor(1) as pool:
            defrag = pool.submit(ask_patiently, self.member, "maintenance/defragment", {})
            self.ledger.write_until(self.member, defrag.done)
        defrag.result()
        self.ledger.write(self.member, 15)
