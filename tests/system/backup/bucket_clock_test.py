"""After a wrong clock, a time leads to the right state in a directory and a bucket, or is refused.

The tests set the server's clock to minutes since a start that lies ten minutes in the past. MinIO
refuses a clock that is wrong by more than a quarter of an hour."""

import datetime
import json
import shutil
import time

from stress.soak.hardware import Hardware
from support.cases.both_backups_case import BothBackupsCase
from support.cases.bucket_case import main
from support.cluster import form, leader_of, start_all
from support.ctl import endpoints, run_ctl
from support.waiting import wait_for

FUTURE = 20


class ClockTest(BothBackupsCase):
    def setUp(self):
        super().setUp()
        self.zero = int(time.time()) - 600
        self.set_clock(0)

    def at(self, minute):
        return self.zero + int(60 * minute)

    def set_clock(self, minute, hardware=None):
        (hardware or self.hardware).set("clock_seconds", self.at(minute) - int(time.time()))

    def put_at(self, minute, value):
        self.set_clock(minute)
        revision = self.live.put("k", value)
        self.await_in(self.sources, revision)
        return revision

    def read(self, source, *words, status=0):
        return run_ctl(*words, "--from-file", source, self.identity, status=status)

    def check_state(self, minute, revision, value):
        for source in self.sources:
            flag = f"--time={self.at(minute)}"
            self.assertEqual(json.loads(self.dry_run(source, flag).stdout)["revision"], revision)
            done = self.read(source, "get", "k", flag)
            self.assertEqual((done.stdout, done.stderr), (f"k\n{value}\n", ""))

    def check_refused(self, minute, first, last):
        moment = self.at(minute)
        for source in self.sources:
            refusal = f"any revision from {first} to {last}\\. .* "
            self.assertRegex(self.dry_run(source, f"--time={moment}", status=1).stderr,
                             refusal + "--revision\n")
            for words, flag in ((["get", "k", f"--time={moment}"], "--rev"),
                                (["diff", f"--from-time={moment}"], "--from-revision"),
                                (["undo", "k", "--yes", f"--to-time={moment}"], "--to-revision")):
                self.assertRegex(self.read(source, endpoints(self.live), *words, status=1).stderr,
                                 refusal + flag)

    def check_log(self, since, until, revisions):
        words = ("log", f"--since={self.at(since)}", f"--until={self.at(until)}", "-w=json")
        for done in (run_ctl(endpoints(self.live), *words, status=0),
                     *(self.read(source, *words) for source in self.sources)):
            self.assertEqual([each["revision"] for each in json.loads(done.stdout)["changes"]],
                             revisions, done.args)

    def test_a_clock_that_was_ahead_hides_no_later_change(self):
        self.start()
        old = self.put_at(1, "old")
        ahead = self.put_at(FUTURE, "ahead")
        new = self.put_at(3, "new")
        mistake = self.put_at(5, "mistake")
        self.put_at(7, "last")
        self.check_state(4, new, "new")
        self.check_log(4, 6, [mistake])
        self.check_refused(2.9, old, ahead)
        for source in self.sources:
            done = self.read(source, "log", f"--since={self.at(2.5)}", f"--until={self.at(2.9)}")
            self.assertIn(f"Look at any revision from {old} to {ahead}", done.stderr)
            end = datetime.datetime.fromisoformat(self.spans(source)[-1]["to"]["time"])
            self.assertLess(end.timestamp(), self.at(9))
            self.assertIn("nearest earlier state",
                          self.dry_run(source, f"--time={self.at(9)}", status=1).stderr)
        for source in self.sources:
            self.live.put("k", "wrong")
            self.read(source, endpoints(self.live), "undo", "k", "--yes", f"--to-time={self.at(4)}")
            self.assertEqual(self.live.get("k"), "new")

    def test_a_time_that_the_clock_has_shown_twice_is_refused(self):
        self.start()
        first = self.put_at(1, "first")
        skipped = self.put_at(6, "skipped")
        second = self.put_at(3, "second")
        third = self.put_at(5, "third")
        self.put_at(8, "last")
        self.check_refused(4.5, first, second)
        self.assertEqual(self.live.get("k"), "last")
        self.check_state(7.5, third, "third")
        self.check_log(2.5, 7.5, [third, second, skipped])

    def test_the_first_snapshot_serves_although_its_time_is_in_the_future(self):
        self.set_clock(FUTURE)
        self.start()
        first = self.put_at(1, "first")
        self.put_at(3, "second")
        self.check_state(2.5, first, "first")
        self.check_log(0, 2.5, [first])
        for source in self.sources:
            begin = datetime.datetime.fromisoformat(self.spans(source)[0]["from"]["time"])
            self.assertLess(begin.timestamp(), self.at(2.5))

    def test_a_snapshot_from_a_clock_that_was_behind_is_no_base_for_an_earlier_state(self):
        self.start()
        first = self.put_at(3, "first")
        second = self.put_at(6, "second")
        self.live.stop()
        self.set_clock(1)
        self.live.start("--backup-interval=30s")
        self.live.await_line("made a backup", 2)
        self.live.await_line("uploaded a snapshot", 2)
        self.put_at(8, "last")
        # The next snapshot can bring that revision before its changes arrive.
        wait_for("the backups have no gap",
                 lambda: all(len(self.spans(source)) == 1 for source in self.sources))
        self.check_state(5, first, "first")
        self.check_log(5, 7.5, [second])

    def start_cluster(self, *minutes):
        """Returns the members with their clocks. Each member has a directory of its own."""
        members = form([self.member(name, "--backup-continuous", f"--backup-dir={self.path(name)}s")
                        for name in "bcd"])
        clocks = {member: Hardware(self.library, member.name) for member in members}
        for (member, clock), minute in zip(clocks.items(), minutes):
            member.environment = clock.environment
            self.set_clock(minute, clock)
        start_all(members)
        for member in members:
            member.await_line("made a backup")
        return members, clocks

    def test_the_archives_of_members_may_differ_by_a_skew_but_not_by_minutes(self):
        members, clocks = self.start_cluster(0, 0, 0)
        revisions = []
        for minutes in ((1, 1, 1), (2.2, 1.8, 2.2), (4, 4, 4), (8, 5, 8), (9, 9, 9)):
            for member, minute in zip(members, minutes):
                self.set_clock(minute, clocks[member])
            revisions.append(members[0].put("k", "v"))
            self.await_in([self.path(name + "s") for name in "bcd"], revisions[-1])
        for member in members:
            member.stop()
            shutil.copytree(self.path(member.name + "s"), self.folder, dirs_exist_ok=True)
        done = self.dry_run(self.folder, f"--time={self.at(2)}")
        self.assertIn(json.loads(done.stdout)["revision"], revisions[:2])
        self.assertIn("clocks have differed a little", done.stdout + done.stderr)
        self.assertIn(f"any revision from {revisions[2]} to {revisions[3]}",
                      self.dry_run(self.folder, f"--time={self.at(6.5)}", status=1).stderr)

    def test_a_member_that_catches_up_does_not_trust_a_time_in_the_future(self):
        members, clocks = self.start_cluster(0, 0, 0)
        leader = leader_of(members)
        late = next(member for member in members if member is not leader)
        late.stop()
        for minute in (FUTURE, 2, 4):
            self.set_clock(minute, clocks[leader])
            last = leader.put("k", str(minute))
        self.set_clock(6, clocks[late])
        late.start()
        source = self.path(late.name) + "s"
        wait_for("the member has caught up", lambda: late.get("k") == "4")
        self.await_in([source], last)
        done = self.read(source, "get", "k", f"--time={self.at(3)}", status=None)
        self.assertTrue(done.stdout == "k\n2\n" or "archived nothing" in done.stderr, done)


if __name__ == "__main__":
    main(side_by_side=True)
