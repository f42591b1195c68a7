"""Runs the scripts and the cron lines of docs/backup-script.md, and makes them fail.

Each run has only the variables that cron sets. All paths contain a space.
"""

import fcntl
import os
import shlex
import subprocess
import tempfile
import unittest
from pathlib import Path

from support.certificates import tls_in
from support.page import Page
from support.program import take_program
from support.server import Server
from support.waiting import WAIT_SECONDS

PAGE = Page(str(Path(__file__).resolve().parents[3]), "docs/backup-script.md")
SERVER, CTL = take_program("--server"), take_program("--ctl")
KEEP = 14


class BackupScriptTest(unittest.TestCase):
    def setUp(self):
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="quorate script ")))
        self.bin, self.backups, self.tmp = (self.home / name for name in ("bin", "backups", "tmp"))
        for directory in (self.bin, self.backups, self.tmp):
            directory.mkdir()
        (self.bin / "quorate").symlink_to(SERVER)
        (self.bin / "quoratectl").symlink_to(CTL)
        for step in PAGE.steps():
            if step.text.startswith("cat >"):
                subprocess.run(["sh", "-ec", self.localised(step.text)], cwd=self.bin, check=True)
        self.server = self.new_server("live")

    def new_server(self, name):
        return self.enterContext(Server(SERVER, self.home, name))

    def localised(self, text):
        """Moves the page's system paths into the test's directory."""
        paths = {"/usr/local/bin": self.bin, "/var/backups/quorate": self.backups}
        for name, path in paths.items():
            text = text.replace(name, shlex.quote(str(path)))
        # The programs under test must win over a Quorate in /usr/bin.
        own = shlex.quote(str(self.bin))
        return text.replace(f"$PATH:{own}", f"{own}:$PATH").replace("/var/tmp", str(self.tmp))

    def execute(self, *command, **variables):
        return subprocess.run(command, env={"PATH": "/usr/bin:/bin", "HOME": self.home} | variables,
                              cwd=self.home, stdin=subprocess.DEVNULL, capture_output=True,
                              text=True, timeout=2 * WAIT_SECONDS, check=False)

    def succeeds(self, done):
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        return done.stdout.strip()

    def fails(self, done, message):
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn(message, done.stderr)

    def ctl(self, *words, **variables):
        done = self.execute(CTL, *words, **variables)
        self.assertEqual(done.returncode, 0, done.stderr)

    def save_context(self, *flags, seconds=WAIT_SECONDS):
        self.ctl("context", "save", "prod", f"--endpoints={self.server.url}",
                 f"--dial-timeout={seconds}s", f"--command-timeout={seconds}s", *flags)

    def start(self):
        self.server.start().put("app/name", "demo")
        self.save_context()

    def backup(self):
        return self.execute(self.bin / "quorate-backup", "-v", "prod", "backups")

    def drill(self, *words, **variables):
        done = self.execute(self.bin / "quorate-drill", *words, **variables)
        self.assertEqual(os.listdir(self.tmp), [])
        return done

    def files(self):
        return set(os.listdir(self.backups)) - {".quorate-backup.lock"}

    def add_snapshots(self, year=2001, revision=2):
        """Adds more files than the script keeps, and returns their names, the oldest first."""
        names = [f"snapshot-{year}01{day:02}T031500Z-r{revision}.db" for day in range(1, KEEP + 3)]
        for name in names:
            (self.backups / name).touch()
            os.utime(self.backups / name, (0, 0))
        return names

    def wrap(self, name, text):
        """Puts a shell script in the place of a program."""
        (self.bin / name).unlink()
        (self.bin / name).write_text(f"#!/bin/bash\n{text}\n")
        (self.bin / name).chmod(0o755)

    def check_backup_changes_nothing(self, message):
        self.add_snapshots()
        before = self.files()
        self.fails(self.backup(), message)
        self.assertEqual(self.files(), before)

    def test_cron_lines_print_nothing_with_mtls_and_a_password(self):
        flags, self.server.tls = tls_in(self.home)
        self.server.url = self.server.url.replace("http:", "https:")
        (self.home / "password").write_bytes(b"two words\r\n")
        self.server.start(*flags, "--bcrypt-cost=4", f"--root-password-file={self.home}/password")
        self.save_context("--cacert=ca.crt", "--cert=user.crt", "--key=user.key", "--user=root",
                          "--password-file=password")
        self.ctl("--context=prod", "put", "app/name", "demo")
        [[_, nightly, weekly]] = [lines for _, kind, lines in PAGE.blocks() if kind == "text"]
        for line in (nightly, weekly):
            self.assertNotIn("%", line)  # cron would turn it into a newline
            self.assertNotIn(">", line)  # the scripts themselves must print nothing
            command = self.localised(line.split(maxsplit=6)[6])
            self.assertEqual(self.succeeds(self.execute("sh", "-c", command)), "")
            [name] = self.files()
            self.assertEqual((self.backups / name).stat().st_mode & 0o077, 0)
            (self.backups / name).unlink()
        (self.home / "password").write_text("wrong")
        self.check_backup_changes_nothing("authentication failed")

    def test_a_choice_among_endpoints_prints_nothing(self):
        self.start()
        self.save_context(f"--endpoints={self.server.url}/")
        done = self.execute(self.bin / "quorate-backup", "prod", "backups")
        self.assertEqual(self.succeeds(done), "")
        self.assertEqual(len(self.files()), 1)

    def test_retention_keeps_the_newest_snapshots_and_other_files(self):
        self.start()
        old = self.add_snapshots()
        others = ("snapshot-0-by-hand.db", ".lock", ".unverified.db")
        for name in (*others, ".quorate-backup.db.killed.quorate.part"):
            (self.backups / name).write_text("data")
        new = Path(self.succeeds(self.backup())).name
        self.assertEqual(self.files(), {new, *old[1 - KEEP:], *others})
        self.assertEqual({(self.backups / name).read_text() for name in others}, {"data"})

    def test_new_snapshot_survives_a_clock_that_was_set_back(self):
        self.start()
        self.add_snapshots(year=2999)
        self.assertTrue(Path(self.succeeds(self.backup())).exists())

    def test_wiped_server_does_not_displace_good_snapshots(self):
        self.server.start()
        self.save_context()
        old = self.add_snapshots()
        for _ in range(2):
            self.fails(self.backup(), "has a higher revision than the cluster")
            self.assertGreater(self.files(), set(old))

    def test_compacted_delete_does_not_look_like_lost_data(self):
        self.start()
        self.ctl("--context=prod", "del", "app/name")
        self.succeeds(self.backup())
        self.ctl("--context=prod", "compaction", "--physical", "3")
        self.succeeds(self.backup())

    def test_server_is_down(self):
        self.save_context(seconds=1)
        self.check_backup_changes_nothing("cannot save a snapshot")

    def test_member_has_no_quorum(self):
        members = [self.server, self.new_server("other")]
        for member in members:
            member.spawn(*member.cluster_flags(members))
        self.server.await_ready().put("app/name")
        members[1].kill()
        self.save_context(seconds=1)
        self.check_backup_changes_nothing("may be stale")

    def test_save_cannot_write_its_file(self):
        self.start()
        self.wrap("quoratectl", f'trap "" XFSZ; ulimit -f 1; exec {shlex.quote(CTL)} "$@"')
        self.check_backup_changes_nothing("cannot save a snapshot")

    def test_file_is_corrupted_after_the_save(self):
        self.start()
        self.wrap("quoratectl", f'{shlex.quote(CTL)} "$@" || exit\n'
                                '[[ $* != *" save "* ]] || sed -i s/demo/dome/ "${!#}"')
        self.check_backup_changes_nothing("failed verification")

    def test_second_run_leaves_the_first_runs_file_alone(self):
        (self.backups / ".quorate-backup.db").touch()
        with open(self.backups / ".quorate-backup.lock", "wb") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            self.check_backup_changes_nothing("another backup is still running")

    def test_directory_is_missing(self):
        self.backups.rmdir()
        self.fails(self.backup(), "No such file or directory")
        self.fails(self.execute(self.bin / "quorate-backup", "prod", ""), "usage:")

    def test_drill_ignores_the_live_servers_variables(self):
        self.start()
        snapshot = self.succeeds(self.backup())
        before = set(os.listdir(self.home))
        self.succeeds(self.drill(
            os.path.relpath(snapshot, self.home), "app/name", TMPDIR="tmp",
            ETCD_DATA_DIR=self.server.directory, ETCD_WAL_DIR=self.home / "wal",
            ETCD_BACKUP_DIR=self.home / "archive", ETCD_AUDIT_LOG=self.home / "audit",
            ETCD_BACKUP_URL="s3://backups/prod", AWS_ENDPOINT_URL=self.server.url,
            ETCD_JOIN=self.server.url, ETCD_LISTEN_METRICS_URLS=self.server.url,
            ETCDCTL_ENDPOINTS=self.server.url, QUORATECTL_CONTEXT="prod"))
        self.assertEqual(set(os.listdir(self.home)), before)
        self.assertEqual(self.server.put("app/name"), 3)

    def test_drill_names_the_step_that_fails(self):
        self.start()
        snapshot = Path(self.succeeds(self.backup()))
        self.server.put("only live")
        self.fails(self.drill(snapshot, "app/name", "only live"), "cannot read the key only live")
        self.server.ask("maintenance/alarm",
                        {"action": "ACTIVATE", "alarm": "NOSPACE", "memberID": 1})
        self.fails(self.drill(self.succeeds(self.backup())), "NOSPACE")
        self.wrap("quorate", f'rm -r data/member/wal; exec {shlex.quote(SERVER)} "$@"')
        self.fails(self.drill(snapshot), "did not start")
        snapshot.write_bytes(snapshot.read_bytes().replace(b"demo", b"dome"))
        self.fails(self.drill(snapshot), "cannot restore")


if __name__ == "__main__":
    unittest.main(warnings="ignore")
