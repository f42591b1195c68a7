"""A full disk refuses to sync a directory. The server waits, and loses nothing."""

import concurrent.futures
import os
from pathlib import Path

from support.cases.member_case import MemberCase, main
from support.cluster import form
from support.preload import build_library, preloading
from support.waiting import wait_for


class DirectorySync(MemberCase):
    def setUp(self):
        super().setUp()
        library = build_library(Path(__file__).with_name("full_directory.c"), self.directory)
        self.link = Path(self.directory, "full")
        [self.server] = form([self.member("a", "--wal-segment-bytes=1048576")])
        self.server.environment = {**preloading(library), "FULL_DIRECTORY": str(self.link)}
        self.server.start()

    def refuse_syncs(self, directory, until_line, work):
        """Runs `work` meanwhile, and returns its result."""
        self.link.symlink_to(Path(self.server.directory, directory))
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            result = pool.submit(work)
            try:
                wait_for(until_line, lambda: self.server.check_alive()
                         or until_line in self.server.log())
            finally:
                self.link.unlink()
        return result.result()

    def check_survives_a_kill(self):
        self.server.put("colour", "blue")
        self.server.kill()
        self.assertEqual(self.server.start().get("colour"), "blue")

    def test_a_new_wal_segment(self):
        self.refuse_syncs("member/wal", "no disk space for the WAL",
                          lambda: self.server.put_megabytes(3))
        self.check_survives_a_kill()

    def test_the_copy_of_a_vacuum(self):
        def defragment():
            self.server.ask("kv/compaction", {"revision": revision, "physical": True})
            self.server.ask("maintenance/defragment", {})

        revision = self.server.put_megabytes(16)
        self.refuse_syncs("member", "no disk space for the backend", defragment)
        self.assertLess(os.path.getsize(self.server.backend), 2_000_000)
        self.check_survives_a_kill()


if __name__ == "__main__":
    main(side_by_side=True)
