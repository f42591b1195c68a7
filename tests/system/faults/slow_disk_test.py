"""The server log and `status` name a slow disk, and the watchdog names a thread that stalls."""

import contextlib
import functools
import json
import os
import pathlib
import shutil
import threading
import time

from support.cases.small_disk import SmallDiskCase, main
from support.cluster import form, lead, start_all
from support.ctl import ctl_output, endpoints, findings_at, run_ctl
from support.sandbox import sandbox_of
from support.slow_disk import delayed_calls, delayed_syncs, is_strace_allowed
from support.waiting import Wrong, paused, wait_for

OUR_UNIT = (pathlib.Path(__file__).parents[3] / "scripts/packaging/quorate.service.in").read_text()
SLOW = "slow fdatasync"
MAIN, WAL, BACKEND = "the main thread", "the WAL's thread", "the backend's thread"


def thread_named(member, name):
    tasks = pathlib.Path(f"/proc/{member.process.pid}/task").iterdir()
    for task in tasks:
        with contextlib.suppress(OSError):  # the thread has ended
            if (task / "comm").read_text() == name + "\n":
                return int(task.name)
    raise Wrong(f"there is no thread {name}")


@contextlib.contextmanager
def lone_client(member):
    """Sends one put after the other."""
    client, is_done = member.another_connection(), threading.Event()

    def write():
        while not is_done.is_set():
            with contextlib.suppress(Wrong):
                client.put("key", "value")
    thread = threading.Thread(target=write)
    thread.start()
    try:
        yield
    finally:
        is_done.set()
        thread.join()


class SlowDiskCase(SmallDiskCase):
    """The disks are in memory, so they are slow only when a test delays them."""

    def setUp(self):
        super().setUp()
        if not is_strace_allowed():
            self.skipTest("strace cannot trace here")

    def started(self, names, *flags):
        members = form([self.on_disk(name, 400, *flags) for name in names])
        if shutil.which("systemd-analyze") and "QUORATE_SANITIZED" not in os.environ:
            for member in members:
                member.spawn = functools.partial(member.spawn, preexec_fn=sandbox_of(OUR_UNIT))
        start_all(members)
        return members


class SlowFsyncs(SlowDiskCase):
    def test_two_slow_disks_of_three_are_named(self):
        members = self.started("abc", "--election-timeout=3000")
        quick, *slow = members
        lead(quick, members)
        begun = time.monotonic()

        def report():
            with contextlib.suppress(Wrong):
                for _ in range(3):
                    quick.put("key", "value")
            found = json.loads(run_ctl(endpoints(*members), "status", "-w", "json").stdout)
            disks = [each for each in found["findings"] if each["kind"] == "disk"]
            timed = all(each.get("fsync_seconds") for each in found["members"])
            return len(disks) == 2 and timed and (disks, found["members"])

        with delayed_syncs(slow[0], self.directory, "800ms"), \
                delayed_syncs(slow[1], self.directory, "800ms"):
            disks, states = wait_for("status names both disks", report)
        self.assertEqual([(each["level"], each["problem"].partition(":")[0]) for each in disks],
                         [("warning", f"The disk of {name} is slow") for name in "bc"])
        self.assertEqual([each["fsync_seconds"] > 0.4 for each in states], [False, True, True])
        self.assertNotIn(SLOW, quick.log())
        for member in slow:
            member.await_line(SLOW)
            self.assertLessEqual(len(member.lines(SLOW)), 1 + (time.monotonic() - begun) // 10)

    def test_a_slow_write_counts_too_and_quick_fsyncs_end_the_warning(self):
        member, = self.started("a")
        with delayed_calls(thread_named(member, "wal"), "pwrite64", "600ms"), \
                delayed_calls(member.process.pid, "pwrite64", "600ms"):
            wait_for("status names the disk", lambda: member.put("key", "value")
                     and ("warning", "disk") in findings_at(member))
            finding, = member.ask("inspect/overview", {})["findings"]
            self.assertIn("The disk of a is slow", finding["problem"])
        member.await_line(SLOW)
        wait_for("the warning ends",
                 lambda: member.put("key", "value")
                 and ("warning", "disk") not in findings_at(member))

    def test_only_a_terminal_gets_the_column(self):
        member, = self.started("a")
        member.put("key", "value")
        self.assertRegex(ctl_output(endpoints(member), "status"), r" SIZE +VERSION ")
        reading, writing = os.openpty()
        self.addCleanup(os.close, reading)
        self.addCleanup(os.close, writing)
        run_ctl(endpoints(member), "status", stdout=writing, variables={"NO_COLOR": "1"})
        screen = b""
        while b"Quorum" not in screen:
            screen += os.read(reading, 4096)
        self.assertRegex(screen.decode(), r" SIZE +FSYNC +VERSION .*\n.* kB +[0-9.]+ m?s ")


class Stalls(SlowDiskCase):
    def test_the_main_thread_is_reported_with_its_call(self):
        member, = self.started("a")
        with lone_client(member), delayed_calls(member.process.pid, "fdatasync", "300s"):
            line = wait_for("the report", lambda: member.lines(MAIN + " has stalled"))[0]
        self.assertEqual((line["level"], line["call"]), ("warn", "fdatasync"))
        self.assertRegex(line["file"], r"/member/wal/\w+\.wal$")
        member.await_line(MAIN + " has resumed")
        self.assertNotIn(BACKEND, member.log())

    def test_the_wal_of_a_follower_is_reported(self):
        members = self.started("abc")
        lead(members[0], members)
        follower = members[1]
        with delayed_calls(thread_named(follower, "wal"), "fdatasync", "300s"):
            members[0].put("key", "value")
            line = wait_for("the report", lambda: follower.lines(WAL + " has stalled"))[0]
        self.assertEqual(line["call"], "fdatasync")
        follower.await_line(WAL + " has resumed")

    def test_the_backend_is_reported_but_no_thread_that_is_suspended_or_idle(self):
        (stalled,), (suspended,) = self.started("a"), self.started("b")
        with delayed_calls(thread_named(stalled, "store"), "pwrite64", "300s"):
            with paused(suspended.process):
                stalled.put("key", "value")
                stalled.await_line(BACKEND + " has stalled", 2)
            stalled.await_line(BACKEND + " has stalled", 3)
        lines = stalled.lines(BACKEND + " has stalled")
        self.assertEqual([line["call"] for line in lines[:3]], ["pwrite64"] * 3)
        self.assertIn("/member/table.db", lines[0]["file"])
        stalled.await_line(BACKEND + " has resumed")
        self.assertNotIn(MAIN, stalled.log())
        self.assertNotIn("has stalled", suspended.log())

    def test_a_checkpoint_does_not_prolong_a_stall(self):
        member, = self.started("a")
        with delayed_calls(thread_named(member, "store"), "sync_file_range", "300s"):
            wait_for("the stall lasts", lambda: member.put("key", "value")
                     and len(member.lines(BACKEND + " has stalled")) >= 3, pause=0.5)
        member.await_line(BACKEND + " has resumed")
        resumed = member.lines(BACKEND + " has resumed")[0]
        self.assertLess(int(resumed["duration"].removesuffix("s")), 20)  # the third report is at 12


if __name__ == "__main__":
    main()
