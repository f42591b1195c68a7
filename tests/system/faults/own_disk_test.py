"""A member does not fill its own disk with a backlog, and gets out of a disk that is full of one.
"""

import contextlib
import os
import subprocess
from pathlib import Path

from support.cases.small_disk import (SmallDiskCase, await_reserve, fill, give_space_back, main,
                                      takes_puts)
from support.cluster import form, lead, start_all
from support.cluster_member import await_same_hash
from support.member import MEGABYTE
from support.waiting import Wrong, wait_for

VALUE = b"v" * MEGABYTE


def overwrite(member, megabytes, compact_every=5):
    """Writes one key again and again, and compacts. Returns the last revision."""
    with contextlib.closing(member.new_connection()) as connection:
        for count in range(1, megabytes + 1):
            connection.request("PUT", "/kv/k", VALUE)
            response = connection.getresponse()
            body = response.read()
            if response.status >= 300:
                raise Wrong(f"a put gets {response.status} {body[:300]}")
            if count % compact_every == 0:
                member.ask("kv/compaction", {"revision": revision_of(member)})
    return revision_of(member)


def revision_of(member):
    return int(member.status()["header"]["revision"])


def has_preallocated_segment(member):
    """The WAL prepares its next segment once the current one is half full."""
    return any(path.stat().st_size > 15 * MEGABYTE
               for path in Path(member.directory, "member", "wal").glob("spare-*"))


def snapshots_with_keys(member):
    """A member that starts late gets a snapshot of the empty store."""
    return [line for line in member.lines("applied snapshot") if line["current-rev"] > 1]


def resize(member, size):
    subprocess.run(["mount", "--options-mode=ignore", "-o", f"remount,size={size}",
                    member.directory], check=True)


def shrink_to_contents(member):
    """Leaves a tmpfs without free space, and with nothing but the member's files."""
    disk = os.statvfs(member.directory)
    resize(member, (disk.f_blocks - disk.f_bfree) * disk.f_frsize)


class Follower(SmallDiskCase):
    def follower_after_full_disk(self, megabytes, compact_every):
        follower = self.on_disk("c", 40, "--election-timeout=2000")
        others = [self.member(name, "--election-timeout=2000", "--unsafe-no-fsync")
                  for name in "ab"]
        members = form([*others, follower])
        start_all(members)
        lead(others[0], members)
        shrink_to_contents(follower)
        overwrite(others[0], megabytes, compact_every)
        others[0].ask("maintenance/defragment", {})  # a snapshot includes the free pages
        resize(follower, 40 * MEGABYTE)
        await_same_hash(members)
        return follower

    def test_a_follower_replays_more_entries_than_its_disk_holds(self):
        follower = self.follower_after_full_disk(55, compact_every=5)
        self.assertFalse(snapshots_with_keys(follower))

    def test_a_follower_gets_a_snapshot_instead_of_a_history_that_it_cannot_hold(self):
        follower = self.follower_after_full_disk(100, compact_every=100)
        self.assertTrue(snapshots_with_keys(follower))


class BacklogOnTmpfs(SmallDiskCase):
    """The replay needs a few MB. It gets them from the WAL's preallocated segment."""

    megabytes = 400

    def restart_with_backlog(self, sql):
        """The sqlite3 shell keeps the changes from moving on while it runs `sql`."""
        member = self.on_disk("a", self.megabytes, "--election-timeout=2000")
        start_all(form([member]))
        await_reserve(member)
        with member.open_shell(sql) as shell:
            revision = overwrite(member, 50)
            while not has_preallocated_segment(member):
                revision = overwrite(member, 5)
            member.kill()
            shell.kill()
        can_shrink = self.file_system == "tmpfs"
        (shrink_to_contents if can_shrink else fill)(member)
        member.start()
        member.kill()
        member.start()
        self.assertEqual(revision_of(member), revision)
        wait_for("the backlog leaves the disk", lambda: member.bytes_of(".") < 15 * MEGABYTE)
        if not can_shrink:  # the reserved quarter of the disk is more than the backlog was
            give_space_back(member)
        wait_for("puts are taken again", lambda: takes_puts(member))
        self.assertEqual(member.get("k"), VALUE.decode())

    def test_a_member_starts_on_a_disk_that_is_full_of_its_wal(self):
        self.restart_with_backlog("BEGIN IMMEDIATE;")

    def test_a_member_starts_on_a_disk_that_is_full_of_sqlites_write_ahead_file(self):
        self.restart_with_backlog("BEGIN; SELECT count(*) FROM revisions;")


class BacklogOnExt4(BacklogOnTmpfs):
    file_system = "ext4"
    megabytes = 500  # about as much free space as the tmpfs has


class BacklogOnXfs(BacklogOnTmpfs):
    file_system = "xfs"
    megabytes = 500


if __name__ == "__main__":
    main()
