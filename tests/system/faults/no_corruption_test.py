"""An error that says nothing about the content of a file is not called corruption, and starts no
repair."""

import glob
import os
import re
import subprocess
from pathlib import Path

from support.cases.member_case import MemberCase, main, stop
from support.ctl import run_ctl
from support.preload import build_library, preloading

CLAIMS = r"is damaged|is corrupt|With --auto-repair|before a repair"
REPLACE = "empty data directory"


class NoCorruption(MemberCase):
    def stopped(self):
        member = self.single("--auto-repair")
        member.put_megabytes(2)
        stop(member)
        return member

    def check_refused(self, member, cause):
        message = self.refusal(member)
        self.assertIn(cause, message)
        self.assertNotRegex(member.log(), CLAIMS)
        self.assertEqual(glob.glob(os.path.join(member.directory, "member", "kept-*")), [])
        return message

    def library_without(self, name):
        """The variables for a copy of the system's SQLite in which `name` is spelled otherwise."""
        libraries = subprocess.check_output(["ldd", self.program], text=True)
        found = re.search(r"(libsqlite3\S+) => (\S+)", libraries)
        if not found:
            self.skipTest("SQLite is linked statically")
        os.mkdir(self.path(name))
        content = Path(found[2]).read_bytes().replace(f"{name}\0".encode(),
                                                      f"{name[:-1]}_\0".encode())
        Path(self.path(name), found[1]).write_bytes(content)
        return {"LD_LIBRARY_PATH": self.path(name)}

    def test_a_library_without_dbstat_is_named_before_any_file_is_created(self):
        member = self.stopped()
        new = self.member("new")
        new.forms([new])
        member.environment = new.environment = self.library_without("dbstat")
        for each in (member, new):
            self.assertNotIn(REPLACE, self.check_refused(each, "SQLITE_ENABLE_DBSTAT_VTAB"))
        self.assertFalse(os.path.exists(new.backend))
        restored = run_ctl("snapshot", "restore", member.directory,
                           f"--data-dir={self.path('restored')}", variables=member.environment)
        self.assertIn("SQLITE_ENABLE_DBSTAT_VTAB", restored.stderr)
        self.assertNotRegex(restored.stderr, CLAIMS)

    def test_a_library_without_a_function(self):
        member = self.stopped()
        member.environment = self.library_without("typeof")
        self.check_refused(member, "no such function")

    def test_a_changed_schema_is_still_corruption(self):
        member = self.stopped()
        member.sqlite("ALTER TABLE lease RENAME COLUMN value TO valud")
        self.assertIn("is corrupt: no such column", self.refusal(member))

    def test_failing_system_calls_at_the_start(self):
        member = self.stopped()
        command = member.command()
        for call, error, cause in (("pread64", "EIO", "disk I/O error"),
                                   ("pread64", "ENOMEM", "disk I/O error"),
                                   ("fcntl", "ENOLCK", "table.db")):
            with self.subTest(error):
                member.command = lambda: [
                    "strace", "-f", "-o", os.devnull, "-P", member.backend, "-e", f"trace={call}",
                    "-e", f"inject={call}:error={error}", *command]
                self.check_refused(member, cause)
        member.command = lambda: command
        self.assertTrue(member.start().get("filler"))

    def test_a_backend_that_cannot_be_opened_needs_no_new_member(self):
        member = self.stopped()
        os.mkdir(member.backend + "-wal")
        self.assertNotIn(REPLACE, self.check_refused(member, "unable to open"))

    def test_a_lack_of_memory_in_the_integrity_check(self):
        member = self.stopped()
        library = build_library(Path(__file__).with_name("small_heap.c"), self.directory,
                                "-Wl,--no-as-needed", "-lsqlite3")
        os.link(member.backend, self.path("lone.db"))
        restored = run_ctl("snapshot", "restore", self.path("lone.db"), "--skip-hash-check",
                           f"--data-dir={self.path('restored')}", variables=preloading(library))
        self.assertIn("out of memory", restored.stderr)
        self.assertNotRegex(restored.stderr, CLAIMS)


if __name__ == "__main__":
    main(side_by_side=True)
