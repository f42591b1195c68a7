"""Scripts for etcd find member/snap/db, and whatever they do to it loses no data unnoticed."""

import contextlib
import http.client
import os
import shutil
import subprocess
from pathlib import Path

from support.cases.member_case import main
from support.cases.snapshot_case import SnapshotCase
from support.etcd import ETCD, needs_etcd
from support.preload import build_library, preloading
from support.waiting import WAIT_SECONDS, wait_for

DB = "a/member/snap/db"
SERVICE_USER = 65534
# Each copies `original` to `a`.
COPIES = {
    "kept": "cp -a original a",
    "followed": "cp -rL original a",
    "hard link": "mkdir a; tar -chC original . | tar -xC a",
    "zip": "cd original; python3 -m zipfile -c ../zip .; python3 -m zipfile -e ../zip ../a",
    "dropped": f"cp -r original a; rm {DB}",
    "dropped with its directory": "cp -r original a; rm -r a/member/snap",
    "absolute": f'cp -r original a; ln -sf "$PWD/original/member/table.db" {DB}',
    "absolute, on another machine": f'cp -r original a; ln -sf "$PWD/gone/member/table.db" {DB}',
    "as text": f"cp -r original a; rm {DB}; printf ../table.db >{DB}",
}


class DbLinkTest(SnapshotCase):
    def shell(self, line):
        subprocess.run(["sh", "-ec", line], cwd=self.directory, check=True)

    def stopped(self):
        member = self.single()
        member.put("colour", "blue")
        member.stop()
        return member

    def assert_link(self, name="a"):
        link = Path(self.path(name, "member/snap/db"))
        self.assertEqual(os.readlink(link), "../table.db")
        self.assertTrue(link.is_file())

    def kept(self):
        return [each.read_bytes() for each in Path(self.path("a/member")).glob("kept-*/snap/db")]

    def restored(self, source, *flags):
        """Returns the running member, and the messages of the restore."""
        member = self.member("b")
        member.forms([member])
        said = self.restore(source, member, *flags)
        self.assert_link("b")
        return member.start(), said

    def test_a_new_directory_and_its_backups_have_the_link(self):
        member = self.single()
        member.ask("maintenance/defragment", {})
        self.ctl("--v2", "backup", "--data-dir=a", "--backup-dir=running")
        member.stop()
        self.ctl("--v2", "backup", "--data-dir=a", "--backup-dir=stopped")
        for name in ("a", "running", "stopped"):
            self.assert_link(name)

    def test_a_copy_is_readable_and_starts_and_gets_its_link_back(self):
        member = self.stopped()
        status = self.ctl("snapshot", "status", "a")
        self.shell("mv a original")
        for name, line in COPIES.items():
            with self.subTest(name):
                member.kill()
                self.shell(f"rm -rf a; {line}")
                for source in ("a", DB):
                    self.assertEqual(self.ctl("snapshot", "status", source), status)
                self.assertEqual(member.start().get("colour"), "blue")
                self.assert_link()
                self.assertEqual(self.kept(), [])

    def test_a_copy_rolls_back_to_etcd_and_its_takeover_has_the_link(self):
        member = self.stopped()
        self.shell("mv a original")
        for name in ("followed", "dropped", "absolute"):
            with self.subTest(name):
                member.kill()
                self.shell(f"rm -rf a; {COPIES[name]}")
                self.ctl("migrate", "to-etcd", "--data-dir=a")
                self.assertFalse(os.path.exists(member.backend))
                self.assertEqual(member.start().get("colour"), "blue")
                self.assert_link()

    def test_a_backend_of_another_moment_is_kept_and_reported(self):
        member = self.stopped()
        earlier = self.read(DB)
        member.start().put("colour", "green")
        member.stop()
        os.remove(self.path(DB))
        self.write(DB, earlier)
        self.assertEqual(member.start().get("colour"), "green")
        member.await_line("member/snap/db differs from table.db")
        self.assert_link()
        self.assertEqual(self.kept(), [earlier])

    @needs_etcd
    def test_etcd_stays_out_after_a_failed_first_start(self):
        member = self.member("a")
        member.forms([member])
        self.write("file", b"")
        self.refusal(member, f"--wal-dir={self.path('file', 'wal')}")
        self.check_etcd_stays_out(member)

    @needs_etcd
    def test_etcd_stays_out_after_a_crash_in_the_first_start(self):
        member = self.member("a")
        member.forms([member])
        member.environment = preloading(
            build_library(Path(__file__).with_name("crash_after_link.c"), self.directory))
        self.refusal(member)
        member.environment = {}
        self.check_etcd_stays_out(member)

    def check_etcd_stays_out(self, member):
        self.assertTrue(os.path.islink(self.path(DB)))
        self.program = ETCD
        etcd = self.member("a")
        etcd.forms([etcd])
        etcd.spawn()
        wait_for("etcd ends or creates a database",
                 lambda: etcd.process.poll() is not None or os.path.exists(member.backend))
        etcd.kill()
        self.assertFalse(os.path.exists(member.backend))
        member.start()
        self.assertEqual(os.listdir(self.path("a/member/snap")), ["db"])

    def test_a_link_in_the_other_direction_does_not_cost_the_backend(self):
        member = self.stopped()
        self.shell("cd a/member; rm snap/db; mv table.db snap/db; ln -s snap/db table.db")
        self.assertEqual(member.start().get("colour"), "blue")

    def test_a_file_system_without_links_gets_the_guard_file(self):
        member = self.member("a", f"--wal-dir={self.path('wal')}")
        member.forms([member])
        member.environment = preloading(
            build_library(Path(__file__).with_name("no_links.c"), self.directory))
        self.save(member.start())
        self.run_ctl("snapshot", "restore", "s.db", "--data-dir=b", status=0,
                     variables=member.environment)
        member.stop()
        self.shell(f"mv a/member/snap first; mkdir a/member/snap; cp a/member/table.db {DB}")
        member.start()
        for guard in ("first", "a/member/snap", "b/member/snap"):
            self.assertIn(b"keeps etcd from starting", self.read(guard))

    def test_root_leaves_a_new_link_to_the_service(self):
        if os.geteuid() != 0:
            self.skipTest("needs root")
        member = self.stopped()
        self.shell(f"rm -r a/member/snap; chown -R {SERVICE_USER} a")
        member.start()
        for name in ("a/member/snap", DB):
            self.assertEqual(os.lstat(self.path(name)).st_uid, SERVICE_USER)

    def test_a_cp_of_the_link_restores_and_names_its_revision(self):
        member = self.stopped().start()
        # A reader of the old state keeps checkpoints from changing table.db.
        reader = member.open_shell("BEGIN; SELECT count(*) FROM revisions;")
        member.put("colour", "green")
        self.shell(f"cp {DB} copy")
        reader.kill()
        reader.communicate()
        self.assertIn("running server", self.refused("snapshot", "status", DB))
        self.assertIn("may lack the last writes", self.refused("snapshot", "restore", "copy"))
        restored, said = self.restored("copy", "--skip-hash-check")
        self.assertRegex(said, "holds revision 2.*later writes are missing")
        self.assertEqual(restored.get("colour"), "blue")

    def killed_after_snapshot(self):
        member = self.single()
        member.put("colour", "blue")
        snapshot = self.save(member)
        member.put("colour", "green")
        member.kill()
        return member, snapshot

    def check_refusals(self, member, words):
        for said in (self.refusal(member), self.refusal(member, "--force-new-cluster"),
                     self.refused("migrate", "to-etcd", "--data-dir=a"),
                     self.refused("snapshot", "status", "a")):
            self.assertRegex(said, f"{words}.*snapshot restore")

    def test_a_snapshot_that_was_copied_through_the_link_stays_intact(self):
        member, snapshot = self.killed_after_snapshot()
        self.assertTrue(os.path.exists(member.backend + "-wal"))
        self.shell(f"cp s.db {DB}")
        self.check_refusals(member, "was overwritten with a snapshot")
        self.assertIn("snapshot restore", self.refused("defrag", "--data-dir=a"))
        self.assertEqual(self.read(DB), snapshot)
        self.assertEqual(self.restored("a/member/table.db")[0].get("colour"), "blue")

    def test_a_running_member_exits_if_a_snapshot_is_copied_through_the_link(self):
        member = self.single()
        self.save(member)
        member.stop()
        member.start()
        # A reader of the old state keeps a checkpoint from racing with the copy.
        reader = member.open_shell("BEGIN; SELECT count(*) FROM revisions;")
        self.addCleanup(reader.communicate)
        self.addCleanup(reader.kill)
        self.shell(f"dd if=s.db of={DB} bs=1M conv=notrunc status=none")
        with contextlib.suppress(OSError, http.client.HTTPException):
            member.put("colour", "green")
        self.assertNotEqual(member.process.wait(WAIT_SECONDS), 0)
        self.assertRegex(member.log(), "was overwritten with a snapshot.*snapshot restore")

    def test_a_snapshot_that_was_moved_over_the_link_stays_intact(self):
        member, snapshot = self.killed_after_snapshot()
        self.shell(f"mv s.db {DB}")
        self.check_refusals(member, "a snapshot or another file was put at")
        self.shell("mv a/member/snap out")
        self.assertEqual(self.read("out/db"), snapshot)
        self.assertEqual(member.start().get("colour"), "green")

    def test_a_member_does_not_start_empty_if_that_file_is_all_it_has(self):
        member, snapshot = self.killed_after_snapshot()
        for content in (snapshot, self.read(DB)):
            shutil.rmtree(member.directory)
            self.write(DB, content)
            self.assertIn("snapshot restore", self.refusal(member))
            self.assertEqual(self.read(DB), content)


if __name__ == "__main__":
    main()
