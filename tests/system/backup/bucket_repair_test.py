"""The uploader notices what others do to its bucket and its spool, and catches up."""

import pathlib
import shutil
import threading
import time

from support.cases.bucket_case import BucketCase, hash_of, main
from support.clients.plain_client import request
from support.cluster import form, leader_of, start_all
from support.ctl import run_ctl
from support.slow_disk import delayed_syncs, is_strace_allowed
from support.waiting import wait_for

AGE = "quorate_backup_bucket_age_seconds"
DROPPED = "quorate_backup_encryption_dropped"
FAILED = "the backup to the bucket failed"
REFUSED = "the earlier backups in the prefix are encrypted"


def await_safe(*members):
    for member in members:
        wait_for(f"{member.name} reports the age 0", lambda: member.metric(AGE) == 0)


def end_second():
    """Waits until the present second is over, and returns it."""
    second = int(time.time())
    wait_for("the next second begins", lambda: time.time() >= second + 1, pause=0.002)
    return second


class RepairTest(BucketCase):
    def cluster_with_own_proxies(self, *flags):
        members = form([self.member(name, *self.flags, *(each.format(name) for each in flags))
                        for name in "abc"])
        proxies = {member: self.another_proxy() for member in members}
        for member in members:
            member.environment = {"AWS_ENDPOINT_URL": proxies[member].url}
        start_all(members)
        await_safe(*members)
        return members, proxies

    def hang(self, proxy):
        """The proxy responds to no request until the returned event is set."""
        released = threading.Event()
        self.addCleanup(released.set)
        proxy.fault = lambda *_: None if released.wait() else "drop"
        return released

    def test_the_age_is_zero_only_once_a_hole_in_the_changes_is_repaired(self):
        live = self.single(*self.flags)
        await_safe(live)
        for count, method in enumerate(("DELETE", "PUT"), 1):  # the PUT empties the object
            for value in ("one", "two"):
                self.await_uploaded(last := live.put("k", value))
            await_safe(live)
            live.stop()
            self.store.ask(method, f"/{self.bucket}/{self.keys('/changes/')[-2]}")
            live.start()
            await_safe(live)
            self.assertEqual(hash_of(self.restored(), last), hash_of(live, last))
            self.assertEqual(live.log().count("backups were deleted from the bucket"), count)

    def test_uploads_go_on_after_the_spool_is_deleted(self):
        live = self.single(*self.flags)
        spool = pathlib.Path(live.directory, "member", "backup-spool")
        await_safe(live)
        self.proxy.fault = lambda method, _: (403, "AccessDenied") if method == "PUT" else None
        last = live.put("only", "in the spool")
        live.await_line(FAILED)
        for segment in spool.glob("*.changes"):
            segment.unlink()
        live.await_line("the archive has a gap")
        self.proxy.fault = lambda *_: None
        self.await_uploaded(last)
        await_safe(live)

        shutil.rmtree(spool, ignore_errors=True)
        self.await_uploaded(live.put("after", "the folder was deleted"))
        live.stop()
        live.start()
        self.await_uploaded(last := live.put("after", "a restart"))
        self.assertEqual(hash_of(self.restored(), last), hash_of(live, last))

    def test_a_staggered_restart_keeps_the_history(self):
        members, proxies = self.cluster_with_own_proxies()
        first, *others = members
        first.stop()
        # A process that the first member has never met uploads a change.
        for member in others:
            member.stop()
        start_all(others)
        self.await_uploaded(others[0].put("k", "v"))
        for member in others:
            member.stop()
        releases = [self.hang(proxies[member]) for member in others]
        first.spawn()
        first.await_line("reached the bucket", 2)
        start_all(others)
        first.await_ready()
        await_safe(first)
        for released in releases:
            released.set()
        self.await_uploaded(first.put("after", "the restart"))
        self.assertEqual(len(self.histories()), 1)

    def test_the_backups_of_a_member_that_caught_up_restore_each_moment(self):
        members, proxies = self.cluster_with_own_proxies("--backup-dir=" + self.path("saved-{}"))
        leader = leader_of(members)
        late, follower = (member for member in members if member is not leader)
        late.await_line("made a backup")
        late.stop()
        for member in (leader, follower):
            proxies[member].fault = lambda *_: (403, "AccessDenied")

        def state_of(member):
            return (member.get("colour"), member.get("leased"),
                    request(member, "GET", "/v2/keys/old").status)

        leader.ask("lease/grant", {"ID": 7, "TTL": 3600})
        leader.put("leased", "yes", lease=7)
        states = {}
        for write in (lambda: follower.put("colour", "green"),
                      lambda: request(follower, "PUT", "/v2/keys/old?value=1"),
                      lambda: leader.ask("lease/revoke", {"ID": 7})):
            write()
            state = state_of(leader)
            states[end_second()] = state
        self.assertEqual(len(set(states.values())), 3)
        last = leader.put("colour", "red")
        end_second()
        late.start()
        self.await_uploaded(last)
        late.stop()
        for source in (self.url, self.path(f"saved-{late.name}")):
            for second, state in states.items():
                then = self.restored(f"--time=@{second}", source=source)
                self.assertEqual(state_of(then), state, source)
                then.stop()

    def test_a_member_fills_a_gap_once_it_reaches_the_bucket_again(self):
        members, proxies = self.cluster_with_own_proxies()
        leader = leader_of(members)
        late, holder = (member for member in members if member is not leader)
        self.await_uploaded(leader.put("colour", "blue"))
        await_safe(*members)
        late.stop()
        for member in (leader, holder):
            proxies[member].fault = lambda *_: (403, "AccessDenied")
        leader.put("colour", "green")
        second = end_second()
        leader.put("colour", "red")
        # The late member's spool begins after these writes, as if it had received a snapshot.
        flags, late.flags = late.flags, [each for each in late.flags if "--backup" not in each]
        late.start()
        self.assertEqual(late.get("colour"), "red")
        late.ask("maintenance/defragment", {})  # flushes them, so the next start replays none
        late.stop()
        late.flags = flags
        late.start()
        wait_for("the gap is skipped", lambda: "the archive has a gap" in late.log(), 120)
        self.await_uploaded(leader.put("after", "the gap"))
        await_safe(holder)
        for _ in range(3):  # each start begins a segment, and the spool keeps two anyway
            holder.stop()
            holder.start()
        proxies[holder].fault = lambda *_: None
        holder.await_line("filled the gap")
        self.assertEqual(self.restored(f"--time=@{second}").get("colour"), "green")

    def encrypted_history(self):
        former = self.single(*self.flags, name="former")
        self.await_uploaded(former.put("k", "v"))
        former.stop()

    def check_status(self, member, refuses):
        done = run_ctl("status", f"--endpoints={member.url}", "--command-timeout=30s")
        self.assertEqual((done.returncode, done.stdout.count("--backup-recipients"),
                          member.metric(DROPPED)), (refuses,) * 3, done.stdout)

    def test_a_restored_member_uploads_nothing_until_it_has_recipients_or_another_prefix(self):
        self.encrypted_history()
        before = self.keys()
        member = self.restored()
        member.stop()
        plain = (f"--backup-url={self.url}", "--backup-continuous")
        member.start(*plain, f"--backup-dir={self.path('saved')}")
        member.put("k", "later")
        member.await_line(REFUSED)
        member.await_line("made a backup")
        wait_for("it spools", lambda: member.metric("quorate_backup_spool_bytes") > 0)
        self.check_status(member, refuses=1)
        member.stop()
        self.assertEqual(self.keys(), before)
        for flags in ((f"--backup-url={self.url}-plain", "--backup-continuous"), self.flags):
            await_safe(member.start(*flags))
            self.check_status(member, refuses=0)
            member.stop()
        self.assertEqual([key for key in self.keys("prod/") if not key.endswith(".age")], [])

    def test_nothing_is_uploaded_while_another_history_cannot_be_listed(self):
        self.encrypted_history()
        before = self.keys()
        self.proxy.fault = lambda _, target: (403, "AccessDenied") if "v1-" in target else None
        member = self.single(f"--backup-url={self.url}")
        member.await_line(FAILED)
        self.proxy.fault = lambda *_: None
        member.await_line(REFUSED)
        self.assertEqual(self.keys(), before)

    def test_a_plain_history_goes_on_beside_a_later_encrypted_one(self):
        plain = self.single(f"--backup-url={self.url}", "--backup-continuous")
        await_safe(plain)
        plain.stop()
        first_snapshots = self.keys("/snapshots/")
        self.encrypted_history()
        for key in first_snapshots:  # as retention does in time
            self.store.ask("DELETE", f"/{self.bucket}/{key}")
        plain.start().put("k", "v")
        await_safe(plain)
        self.check_status(plain, refuses=0)

    def test_no_member_uploads_until_the_encrypted_history_is_deleted(self):
        self.encrypted_history()
        members = self.cluster("ab", f"--backup-url={self.url}")
        wait_for("all refuse", lambda: all(each.metric(DROPPED) for each in members))
        self.assertEqual(self.keys(), self.keys(".age"))
        for key in self.keys(".age"):
            self.store.ask("DELETE", f"/{self.bucket}/{key}")
        wait_for("the warning clears", lambda: not any(each.metric(DROPPED) for each in members),
                 120, pause=0.5)
        await_safe(*members)

    def test_a_follower_uploads_while_the_leader_still_waits_for_the_bucket(self):
        members, proxies = self.cluster_with_own_proxies()
        leader = leader_of(members)
        self.hang(proxies[leader])
        self.await_uploaded(leader.put("k", "v"))
        self.assertNotIn(FAILED, leader.log())

    def test_a_stop_saves_the_last_upload_although_the_disk_is_slow(self):
        if not is_strace_allowed():
            self.skipTest("strace cannot trace here")
        released = self.hang(self.proxy)
        live = self.single(f"--backup-url={self.url}")
        with delayed_syncs(live, self.directory, "700ms"):
            released.set()
            await_safe(live)
            live.stop()
        for key in self.keys():
            self.store.ask("DELETE", f"/{self.bucket}/{key}")
        live.start()
        live.await_line("uploaded a snapshot", 2)
        self.assertIn("backups were deleted from the bucket", live.log())


if __name__ == "__main__":
    main(side_by_side=True)
