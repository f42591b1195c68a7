"""What the backups need of any store. CI runs it on rclone, and the other bucket tests on MinIO."""

import os

from support.cases.bucket_case import BucketCase, hash_of, main
from support.waiting import wait_for


class StoreTest(BucketCase):
    def test_multipart_snapshots_are_uploaded_rotated_and_restored(self):
        live = self.single()
        for number in range(20):  # two parts, also after compression
            revision = live.put(f"key{number}", os.urandom(500_000).hex())
        live.stop()
        live.start(*self.flags, "--backup-interval=1s", "--backup-keep=1")
        self.await_uploaded(revision)
        self.assertTrue(any("partNumber=2" in path for _, path in self.proxy.requests))
        first = set(self.keys("/snapshots/"))
        live.put("colour", "blue")
        wait_for("the first snapshot is deleted", lambda: not first & set(self.keys()), pause=0.2)
        live.stop()
        live.start(*self.flags)
        revision = live.put("colour", "green")
        self.await_uploaded(revision)
        self.assertEqual(live.metric("quorate_backup_failures_total"), 0)
        self.assertEqual(live.lines("failed to remove old backups"), [])
        self.assertEqual(len(self.histories()), 1)
        self.assertEqual(hash_of(self.restored(), revision), hash_of(live, revision))

    def test_the_order_of_the_uploads_does_not_matter(self):
        live = self.single(f"--backup-url={self.url}", "--backup-interval=1s")
        for colour in ("blue", "green"):
            self.await_uploaded(live.put("colour", colour))
        live.stop()
        for key in sorted(self.keys(), reverse=True):
            self.store.ask("PUT", f"/{self.bucket}/{key}", body=self.read(key))
        self.assertEqual(self.restored().get("colour"), "green")

        live.start("--backup-keep=2")
        kept = max(self.keys("/snapshots/"))
        self.await_uploaded(live.put("colour", "red"))
        wait_for("two snapshots are left", lambda: len(self.keys("/snapshots/")) == 2, pause=0.2)
        self.assertEqual(min(self.keys("/snapshots/")), kept)


if __name__ == "__main__":
    main()
