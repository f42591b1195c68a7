"""One member of three loses power. The other two run outside the machine."""

from concurrent.futures import ThreadPoolExecutor

from ledger import ask_patiently
from scenarios.scenario import Scenario
from support.cluster import form, start_all
from support.vm.machine import SLOW_SECONDS
from support.waiting import expect, wait_for
from trigger import Steps

# The leader compacts its log in steps of a thousand entries.
_ENTRIES_PAST_THE_LOG = 1100
# The leader keeps its log for a follower that it has heard within two election timeouts.
_INACTIVE_MILLISECONDS = 2500
_ANY_PUT = {"key": "AA=="}
_HEARTBEAT = "--heartbeat-interval=200"  # each costs CPU time in the machine
_NOT_A_WAL_APPEND = r"^(?!sync .*\.wal$)"


class _InCluster(Scenario):
    def set_up(self) -> None:
        self.others = [self.host_member(name, _HEARTBEAT, "--unsafe-no-fsync",
                                        "--snapshot-catchup-entries=10") for name in "ab"]
        self.member.flags.append(_HEARTBEAT)
        form([*self.others, self.member])
        start_all(self.others)
        self.ledger.write(self.others[0], 60)

    def recover(self) -> None:
        """The leader stops a member that lacks entries which it has acknowledged."""
        self.member.launch()
        wait_for("the member votes and is healthy", self._is_back, SLOW_SECONDS, pause=0.3)
        self.ledger.check(self.member)
        self.member.check_link()
        revision = ask_patiently(self.member, "kv/put", _ANY_PUT)["header"]["revision"]
        self.ledger.check(self.others[0])  # it has that revision afterwards
        hashes = [ask_patiently(each, "maintenance/hashkv", {"revision": revision})
                  for each in (self.member, self.others[0])]
        expect("the member's hash", hashes[0]["hash"], hashes[1]["hash"])

    def _is_back(self) -> bool:
        self.member.check_alive()
        listed = ask_patiently(self.others[0], "cluster/member/list", {})["members"]
        voters = sorted(each.get("name", "") for each in listed if not each.get("isLearner"))
        return len(listed) == 3 and voters == ["a", "b", "m"] and self.member.is_ready()


class Install(_InCluster):
    """The member is behind the leader's log, and gets a snapshot."""
    name = "install"
    steps = Steps(first=r"/received")

    def prepare(self) -> None:
        self.member.shut_down()
        wait_for("the leader counts the member as inactive", self._is_inactive, pause=0.2)
        self.ledger.write(self.others[0], 30)
        self.ledger.compact(self.others[0])
        with ThreadPoolExecutor(16) as pool:
            list(pool.map(lambda _: ask_patiently(self.others[0], "kv/put", _ANY_PUT),
                          range(_ENTRIES_PAST_THE_LOG)))

    def _is_inactive(self) -> bool:
        views = (ask_patiently(each, "inspect/overview", {})["members"] for each in self.others)
        return any(int(member.get("silent_ms", 0)) > _INACTIVE_MILLISECONDS
                   for view in views for member in view if member.get("name") == "m")

    def work(self) -> None:
        self.member.run()
        while "applied snapshot" not in self.member.log_of_this_start():  # the leader was slow
            self.prepare()
            self.member.run()
        self.ledger.write(self.member, 6)


class Repair(_InCluster):
    """--auto-repair sets corrupt files aside, and joins as a new member."""
    name = "repair"
    steps = Steps(first=r"repair|kept-damaged", each=_NOT_A_WAL_APPEND)
    _corrupt = ("", b"")  # the path below member/, and the checksum

    def set_up(self) -> None:
        super().set_up()
        self.member.flags.append("--auto-repair")

    def recover(self) -> None:
        super().recover()
        path, checksum = self._corrupt
        if path:
            # A second repair would mean that the cut has corrupted the new files.
            expect("the kept directories", self.machine.run("cd /data/m/member; echo kept-*"),
                   b"kept-damaged-1\n")
            expect("the kept file", self._checksum(f"kept-damaged-1/{path}"), checksum)

    def prepare(self) -> None:
        self.ledger.write(self.member, 15)
        self.member.shut_down()
        segment = self.machine.run("cd /data/m/member; ls wal/*.wal").split()[0].decode()
        path, offset = self.rng.choice(((segment, 600), ("table.db", 0)))
        self.machine.run(f"cd /data/m/member; rm -rf kept-*; printf corrupt | "
                         f"dd of={path} bs=1 seek={offset} conv=notrunc; sync")
        self._corrupt = path, self._checksum(path)

    def work(self) -> None:
        self.member.launch()
        self.member.await_logged("this member is repaired")

    def _checksum(self, path: str) -> bytes:
        return self.machine.run(f"md5sum </data/m/member/{path}")
