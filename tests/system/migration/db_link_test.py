"""Scripts for etcd find member/snap/db, and whatever they do to it loses no data unnoticed."""

import contextlib
import http.client
import json
import os
import shutil
import subprocess
from pathlib import Path

from support.cases.member_case import main
from support.cases.snapshot_case import SnapshotCase
from support.encoding import b64
from support.etcd import ETCD, needs_etcd
from support.preload import build_library, preloading
from support.waiting import WAIT_SECONDS, wait_for

DB = "a/member/snap/db"
TABLE = "a/member/table.db"
REWROTE = "rewrote the backend"
SERVICE_USER = 65534
# Each copies `original` to `a`.
COPIES = {
    "kept": "cp -a original a",
    "two files": "cp -r original a",
    "tar": "mkdir a; tar -cC original . | tar -xC a",
    "empty link": f"cp -r original a; : >{DB}",
    "empty backend": f"cp -r original a; : >{TABLE}",
    "dropped backend": f"cp -r original a; rm {TABLE}",
    "symbolic": f"cp -r original a; ln -sf ../table.db {DB}",
    "zip": "cd original; python3 -m zipfile -c ../zip .; python3 -m zipfile -e ../zip ../a",
    "dropped": f"cp -r original a; rm {DB}",
    "dropped with its directory": "cp -r original a; rm -r a/member/snap",
    "absolute": f'cp -r original a; ln -sf "$PWD/original/member/table.db" {DB}',
    "absolute, on another machine": f'cp -r original a; ln -sf "$PWD/gone/member/table.db" {DB}',
    "as text": f"cp -r original a; rm {DB}; printf ../table.db >{DB}",
}
# Each copies only that file, to `copy/db`.
FILE_COPIES = (f"cp -a {DB} copy", f"cp -r {DB} copy", "cp -r a/member/snap/. copy",
               f"tar -c {DB} | tar -xC copy --strip-components=3")


def leave_gaps(member):
    """Half of each page is unused afterwards, so only a new file returns the space."""
    for numbers in (range(10_000), range(0, 10_000, 2)):
        for first in range(0, len(numbers), 125):
            response = member.ask("kv/txn", {"success": [
                {"request_put": {"key": b64(f"{number:06}"), "value": b64("v" * 360)}}
                for number in numbers[first:first + 125]]})
    member.ask("kv/compaction", {"revision": response["header"]["revision"], "physical": True})


def repack(member):
    count = member.log().count(REWROTE)
    leave_gaps(member)
    member.ask("maintenance/defragment", {})
    member.await_line(REWROTE, count + 1)


class DbLinkTest(SnapshotCase):
    def shell(self, line):
        subprocess.run(["sh", "-ec", line], cwd=self.directory, check=True)

    def stopped(self):
        member = self.single()
        member.put("colour", "blue")
        member.stop()
        return member

    def assert_link(self, name="a"):
        link, table = (os.lstat(self.path(name, "member", each))
                       for each in ("snap/db", "table.db"))
        self.assertEqual((link.st_ino, link.st_nlink), (table.st_ino, 2))
        is_open = os.path.exists(self.path(name, "member/table.db-wal"))
        self.assertEqual(sorted(os.listdir(self.path(name, "member/snap"))),
                         ["db", "db-wal"] if is_open else ["db"])

    def preloading(self, source, *flags):
        return preloading(build_library(Path(__file__).with_name(source), self.directory, *flags))

    def kept(self):
        return [each.read_bytes() for each in Path(self.path("a/member")).glob("kept-*/snap/db")]

    def restored(self, source, *flags):
        """Returns the running member, and the messages of the restore."""
        member = self.member("b")
        member.forms([member])
        said = self.restore(source, member, *flags)
        self.assert_link("b")
        return member.start(), said

    def test_every_tool_copies_the_data_of_that_path(self):
        self.stopped()
        self.assert_link()
        for line in FILE_COPIES:
            with self.subTest(line):
                self.shell(f"rm -rf copy; mkdir copy; {line}")
                self.assertEqual(
                    self.ctl("snapshot", "get", "copy/db", "colour", "--skip-hash-check"),
                    b"colour\nblue\n")

    def test_a_repack_renews_the_link_and_frees_the_old_file(self):
        member = self.single()
        member.put("colour", "blue")
        repack(member)
        self.assert_link()
        descriptors = Path(f"/proc/{member.process.pid}/fd")

        def has_closed_old_file():
            with contextlib.suppress(FileNotFoundError):
                return not any("db (deleted)" in os.readlink(each)
                               for each in descriptors.iterdir())
        wait_for("the old file is closed", has_closed_old_file)
        member.kill()
        self.shell(f"cp -a {DB} copy")
        self.assertEqual(self.restored("copy", "--skip-hash-check")[0].get("colour"), "blue")

    def test_a_repack_leaves_another_file_of_that_name_alone(self):
        member = self.single()
        snapshot = self.save(member)
        self.shell(f"mv s.db {DB}")
        repack(member)
        self.assertEqual(self.read(DB), snapshot)

    def test_a_start_completes_a_repack_that_crashed_between_the_names(self):
        member = self.stopped()
        crashing = self.preloading("crash_before_rename.c")
        for target in ("table.db", "snap/db"):
            with self.subTest(target):
                member.environment = {**crashing, "CRASH_BEFORE": target}
                member.start()
                with contextlib.suppress(OSError, http.client.HTTPException):
                    repack(member)
                self.assertEqual(member.process.wait(WAIT_SECONDS), 9)
                self.assertEqual(os.path.samefile(self.path(DB), member.backend),
                                 target == "table.db")
                member.environment = {}
                self.assertEqual(member.start().get("colour"), "blue")
                member.stop()
                self.assert_link()
                self.assertEqual(self.kept(), [])
                self.assertNotIn("member/snap/db", member.log())

    def test_the_live_file_may_be_copied_into_a_backup_of_the_directory(self):
        member = self.stopped()
        self.ctl("--v2", "backup", "--data-dir=a", "--backup-dir=stopped")
        member.start().put("colour", "green")
        self.ctl("--v2", "backup", "--data-dir=a", "--backup-dir=running")
        self.shell(f"cp {DB} running/member/snap/db")
        live = self.read("running/member/snap/db")
        member.put("colour", "red")
        member.stop()
        self.shell(f"cp {DB} stopped/member/snap/")
        later = self.read(DB)
        for name, colour, kept in (("running", "green", [live]), ("stopped", "blue", [later])):
            with self.subTest(name):
                self.shell(f"rm -r a; mv {name} a")
                self.assertEqual(member.start("--force-new-cluster").get("colour"), colour)
                member.stop()
                self.assert_link()
                self.assertEqual(self.kept(), kept)

    @needs_etcd
    def test_etcd_stays_out_of_a_backup_of_the_directory(self):
        member = self.stopped()
        self.ctl("--v2", "backup", "--data-dir=a", "--backup-dir=copy")
        self.shell("rm -r a; mv copy a")
        member.use(ETCD)
        member.spawn()
        self.assertNotEqual(member.process.wait(WAIT_SECONDS), 0)
        self.assertFalse(os.path.exists(self.path(DB)))
        member.use(self.program)
        self.assertEqual(member.start().get("colour"), "blue")
        self.assert_link()

    def test_commands_use_the_name_that_has_the_data(self):
        member = self.single()
        member.put("colour", "blue")
        member.kill()  # the write is only in table.db-wal or the WAL
        self.shell("mv a original")
        for name in ("empty link", "empty backend"):
            with self.subTest(name):
                self.shell(f"rm -rf a copy; {COPIES[name]}")
                self.ctl("--v2", "backup", "--data-dir=a", "--backup-dir=copy")
                for source in ("a", DB, TABLE, "copy"):
                    self.assertEqual(self.ctl("snapshot", "get", source, "colour"),
                                     b"colour\nblue\n")
                self.ctl("defrag", "--data-dir=a")
                self.assertEqual(member.start().get("colour"), "blue")
                member.stop()

    def check_sqlite3_refuses(self):
        for words in ((DB, ".backup copy.db"), (DB, "VACUUM INTO 'copy.db'"),
                      (DB, "DELETE FROM revisions"), ("-readonly", DB, "SELECT * FROM latest")):
            done = subprocess.run(["sqlite3", *words], cwd=self.directory, capture_output=True)
            self.assertNotEqual(done.returncode, 0, words)
            self.assertIn(b"unable to open database file", done.stderr)

    def test_sqlite3_refuses_that_name_until_the_member_has_stopped_cleanly(self):
        member = self.single()
        member.put("colour", "green")
        self.check_sqlite3_refuses()
        # Without the server's lock, this shell would delete table.db-wal when it exits.
        member.sqlite("SELECT count(*) FROM revisions")
        self.assertTrue(os.path.exists(member.backend + "-wal"))
        repack(member)
        self.assert_link()
        self.check_sqlite3_refuses()
        # A reader of the old state keeps the last write in table.db-wal.
        reader = member.open_shell("BEGIN; SELECT count(*) FROM revisions;")
        member.put("colour", "red")
        self.save(member)
        member.kill()
        reader.kill()
        reader.communicate()
        self.check_sqlite3_refuses()
        self.assertEqual(member.start().get("colour"), "red")
        self.assert_link()
        self.check_sqlite3_refuses()
        member.stop()
        self.assert_link()
        self.shell(f"sqlite3 {DB} '.backup copy.db'")
        self.assertEqual(self.ctl("snapshot", "get", "copy.db", "colour", "--skip-hash-check"),
                         b"colour\nred\n")
        self.assertEqual(self.kept(), [])

    def test_the_file_that_stops_sqlite3_harms_no_copy(self):
        member = self.stopped().start()
        member.kill()
        self.assertTrue(os.path.exists(self.path(DB + "-wal")))
        for line in (*FILE_COPIES, "cp a/member/snap/* copy", "cp -rL a/member/snap/. copy",
                     "tar -chC a/member/snap . | tar -xC copy"):
            with self.subTest(line):
                self.shell(f"rm -rf copy; mkdir copy; {line}")
                self.assertEqual(
                    self.ctl("snapshot", "get", "copy/db", "colour", "--skip-hash-check"),
                    b"colour\nblue\n")
        self.shell("mv a original")
        for name in ("kept", "two files", "tar", "zip", "empty link", "empty backend"):
            with self.subTest(name):
                self.shell(f"rm -rf a; {COPIES[name]}")
                self.assertEqual(member.start().get("colour"), "blue")
                member.stop()
                self.assert_link()

    def test_a_server_that_has_just_made_the_link_keeps_its_locks(self):
        member = self.single()
        self.assert_link()
        member.sqlite("SELECT count(*) FROM revisions")
        self.assertTrue(os.path.exists(member.backend + "-wal"))

    def test_no_command_replaces_a_file_of_a_member(self):
        member = self.single()
        member.put("colour", "blue")
        at = f"--endpoints={member.url}"
        self.shell(f"ln -s {DB} pointer; ln -s a/member/snap folder")
        for target in (DB, TABLE, TABLE + "-wal", "a/member/wal/00000001.wal", "pointer",
                       "folder/db", "a/member/wal/LOCK"):
            for words in (("snapshot", "save"), ("export", "--format=json", ""),
                          ("status", "--report")):
                with self.subTest(target=target, words=words):
                    done = self.run_ctl(at, *words, target)
                    self.assertNotEqual(done.returncode, 0)
                    self.assertIn(b"belongs to a member's data directory", done.stderr)
        # These only look alike.
        self.shell("mkdir -p new/member/snap")
        for target in ("new/member/snap/db", "table.db", "table.db", "a/member/snap/s.db"):
            self.save(member, target)
        member.stop()
        self.assertIn("data directory", self.refused(at, "snapshot", "save", DB))
        self.assertEqual(member.start().get("colour"), "blue")

    def test_a_copy_is_readable_and_starts_and_gets_its_link_back(self):
        member = self.stopped()
        status = self.ctl("snapshot", "status", "a")
        self.shell("mv a original")
        for name, line in COPIES.items():
            with self.subTest(name):
                member.kill()
                self.shell(f"rm -rf a; {line}")
                # Without table.db, that path counts as a lone file, and needs --skip-hash-check.
                for source in ("a", DB) if os.path.exists(member.backend) else ("a",):
                    self.assertEqual(self.ctl("snapshot", "status", source), status)
                self.assertEqual(member.start().get("colour"), "blue")
                self.assert_link()
                self.assertEqual(self.kept(), [])

    def test_a_copy_rolls_back_to_etcd_and_its_takeover_has_the_link(self):
        member = self.stopped()
        self.shell("mv a original")
        for name in ("two files", "empty link", "empty backend", "dropped", "absolute"):
            with self.subTest(name):
                member.kill()
                self.shell(f"rm -rf a; {COPIES[name]}")
                self.ctl("migrate", "to-etcd", "--data-dir=a")
                self.assertFalse(os.path.exists(member.backend))
                self.assertEqual(member.start().get("colour"), "blue")
                self.assert_link()

    def two_moments(self):
        """Returns a stopped member, and its backend before and after its last write."""
        member = self.stopped()
        earlier = self.read(DB)
        member.start().put("colour", "green")
        member.stop()
        later = self.read(DB)
        os.remove(self.path(DB))
        return member, earlier, later

    def findings(self, member):
        report = json.loads(self.ctl(f"--endpoints={member.url}", "status", "-w", "json"))
        return [each["problem"] for each in report["findings"]]

    def test_status_names_a_kept_backend_until_it_is_deleted(self):
        member, earlier, _ = self.two_moments()
        self.write(DB, earlier)
        self.assertEqual(member.start().get("colour"), "green")
        member.await_line("member/snap/db differs from table.db")
        self.assertEqual(self.kept(), [earlier])
        member.stop()
        kept = self.path("a/member/kept-etcd-1/snap/db")
        os.truncate(kept, 3_000_000)
        self.assertEqual(self.findings(member.start()),
                         [f"a keeps a former backend of 3.0 MB at {kept}."])
        os.remove(kept)
        self.assertEqual(self.findings(member), [])

    def test_a_backup_in_the_place_of_a_lost_backend_is_kept_before_the_wal_changes_it(self):
        member, earlier, _ = self.two_moments()
        os.remove(self.path(TABLE))
        self.write(DB, earlier)
        self.assertEqual(member.start().get("colour"), "green")
        self.assertEqual(self.kept(), [earlier])

    def test_a_backup_in_the_place_of_a_lost_backend_is_kept_before_sqlite_changes_it(self):
        member = self.stopped()
        # Only table.db-wal gets this change, so the WAL does not show it.
        shell = member.open_shell("CREATE TABLE extra(x);")
        shell.kill()
        shell.communicate()
        self.shell(f"rm {DB}; mv {TABLE} {DB}; : >{TABLE}")
        backup = self.read(DB)
        self.ctl("defrag", "--data-dir=a")
        self.assertEqual(self.kept(), [backup])

    def test_a_copy_of_a_killed_member_keeps_no_second_backend(self):
        member = self.stopped()
        shell = member.open_shell("CREATE TABLE extra(x);")  # leaves pages in table.db-wal
        shell.kill()
        shell.communicate()
        self.shell("mv a original; cp -r original a")
        self.assertEqual(member.start().get("colour"), "blue")
        self.assert_link()
        self.assertEqual(self.kept(), [])

    def test_an_earlier_backend_in_a_lower_layer_of_overlayfs_is_moved_aside(self):
        if os.geteuid() != 0:
            self.skipTest("needs root")
        member, earlier, _ = self.two_moments()
        self.write(DB, earlier)
        self.shell("mv a lower; mkdir a top")
        mount = """cd "$0"; mount -t tmpfs tmpfs top; mkdir top/upper top/work
            mount -t overlay overlay a \\
                -o lowerdir=lower,upperdir=top/upper,workdir=top/work,redirect_dir=off
            cd "$OLDPWD"; exec "$@" """
        member.start(through=["unshare", "--mount", "sh", "-ec", mount, self.directory])
        self.assertEqual(member.get("colour"), "green")
        # overlayfs may report two inode numbers for one file, so look at the upper layer.
        upper = Path(f"/proc/{member.process.pid}/root{self.path('top/upper/member')}")
        self.assertTrue((upper / "snap/db").samefile(upper / "table.db"))
        self.assertEqual((upper / "kept-etcd-1/snap/db").read_bytes(), earlier)

    def test_a_kept_backend_keeps_the_pages_of_its_own_write_ahead_file(self):
        member, earlier, _ = self.two_moments()
        self.write(DB, earlier)
        self.shell(f"sqlite3 {DB} '.dbconfig no_ckpt_on_close on' 'CREATE TABLE extra(x)' >said")
        pages = self.read(DB + "-wal")
        member.start()
        self.assert_link()
        self.assertEqual(self.kept(), [earlier])
        self.assertEqual(self.read("a/member/kept-etcd-1/snap/db-wal"), pages)

    def test_a_short_wal_does_not_hide_a_backup_in_the_place_of_its_backend(self):
        member = self.stopped().start()
        member.put_many((str(number), "") for number in range(10))
        member.stop()
        self.shell(f"cp {DB} saved.db; rm -r a")
        member.start().stop()
        self.shell(f"rm {TABLE}; mv saved.db {DB}")
        self.assertIn("restore a snapshot", self.refusal(member, "--force-new-cluster"))
        self.assertEqual(self.ctl("snapshot", "get", TABLE, "colour", "--skip-hash-check"),
                         b"colour\nblue\n")

    def test_defrag_repairs_the_link_of_a_copy_with_two_files(self):
        self.stopped()
        self.shell("mv a original; cp -r original a")
        self.ctl("defrag", "--data-dir=a")
        self.assert_link()
        self.assertEqual(self.kept(), [])

    def test_a_command_on_an_earlier_backend_names_the_newest_state(self):
        _, earlier, _ = self.two_moments()
        self.write(DB, earlier)
        self.assertIn(b"For the member's newest state, name", self.run_ctl(
            "ls", "--from-file", DB, "--skip-hash-check").stderr)

    def test_a_saved_snapshot_beside_the_link_does_not_stop_a_copy(self):
        member = self.stopped()
        self.save(member.start(), "a/member/snap/etcd.snapshot.db")
        member.stop()
        self.shell("mv a original; cp -r original a")
        self.assertEqual(member.start().get("colour"), "blue")

    def test_a_backend_of_another_cluster_is_kept_and_reported(self):
        self.single(name="other").stop()
        member, _, _ = self.two_moments()
        foreign = self.read("other/member/table.db")
        self.write(DB, foreign)
        self.assertEqual(member.start().get("colour"), "green")
        member.await_line("member/snap/db differs from table.db")
        self.assert_link()
        self.assertEqual(self.kept(), [foreign])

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
        member.environment = self.preloading("crash_after_link.c")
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
        self.assert_link()

    def test_a_link_in_the_other_direction_does_not_cost_the_backend(self):
        member = self.stopped()
        self.shell("cd a/member; rm snap/db; mv table.db snap/db; ln -s snap/db table.db")
        self.assertEqual(member.start().get("colour"), "blue")

    def test_a_file_system_without_links_gets_the_guard_file(self):
        member = self.member("a", f"--wal-dir={self.path('wal')}")
        member.forms([member])
        member.environment = self.preloading("no_links.c")
        self.save(member.start())
        self.run_ctl("snapshot", "restore", "s.db", "--data-dir=b", status=0,
                     variables=member.environment)
        member.stop()
        self.shell(f"mv a/member/snap first; mkdir a/member/snap; cp a/member/table.db {DB}")
        member.start()
        for guard in ("first", "a/member/snap", "b/member/snap"):
            self.assertIn(b"keeps etcd from starting", self.read(guard))
        member.stop()
        member.start()
        self.assertRegex(self.read("a/member/snap"), rb"(?s)table\.db.*quoratectl snapshot save")

    def test_a_start_replaces_the_guard_file_with_the_link_but_keeps_another_file(self):
        member = self.stopped()
        for text in (b"", b"This is a data directory of Quorate.", b"a note"):
            shutil.rmtree(self.path("a/member/snap"))
            self.write("a/member/snap", text)
            self.assertEqual(member.start().get("colour"), "blue")
            if text != b"a note":
                self.assert_link()
            member.stop()
        self.assertEqual(self.read("a/member/snap"), b"a note")

    def test_the_link_is_symbolic_while_no_hard_link_can_be_made(self):
        member = self.stopped()
        member.environment = self.preloading("no_links.c", "-DHAS_SYMBOLIC_LINKS")
        repack(member.start())
        self.assertEqual(os.readlink(self.path(DB)), "../table.db")
        member.stop()
        self.assertEqual(member.start().get("colour"), "blue")
        member.await_line("member/snap/db is not a hard link")
        member.stop()
        member.environment = {}
        member.start()
        self.assert_link()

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

    def test_a_member_without_its_backend_and_wal_starts_anew_and_keeps_that_file(self):
        member = self.stopped()
        content = self.read(DB)
        self.shell(f"rm -r {TABLE} a/member/wal")
        self.assertIsNone(member.start().get("colour"))
        member.await_line("member/snap/db differs from table.db")
        self.assert_link()
        self.assertEqual(self.kept(), [content])

    def test_a_member_does_not_start_empty_if_that_file_is_all_it_has(self):
        member, snapshot = self.killed_after_snapshot()
        for content in (snapshot, self.read(DB)):
            shutil.rmtree(member.directory)
            self.write(DB, content)
            self.assertIn("snapshot restore", self.refusal(member))
            self.assertEqual(self.read(DB), content)


if __name__ == "__main__":
    main()
