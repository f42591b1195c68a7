"""The nightly job with a bucket's folder, and with encryption."""

import os

from support.cases.bucket_case import BucketCase, main
from support.cases.nightly_case import NightlyCase
from support.ctl import CTL, endpoints, run_ctl


class BucketTest(NightlyCase, BucketCase):
    def setUp(self):
        super().setUp()
        self.folder = self.url

    def names(self):
        return sorted(key.removeprefix("prod/") for key in self.keys())

    def content(self, name):
        return self.read(f"prod/{name}")

    def store_file(self, name, content):
        self.store.ask("PUT", f"/{self.bucket}/prod/{name}", body=content)

    def remove(self, name):
        self.store.ask("DELETE", f"/{self.bucket}/prod/{name}")

    def test_encrypted_files_are_rotated_and_verified_only_with_an_identity(self):
        member = self.single()
        member.put("k", "v")
        os.mkdir(self.path("backups"))
        for self.folder in (self.url, self.path("backups")):
            names = [self.saved(member, "--keep=2", f"--recipients={self.recipient}")
                     for _ in range(3)]
            self.assertIn("old, not verified", self.check().stdout)
            self.assertIn("old, verified", self.check(self.identity).stdout)
            self.check(f"--identity={self.new_key()[0]}", status=1)
        self.assertEqual((len(self.names()), sorted(os.listdir(self.folder))), (2, names[1:]))
        self.assertEqual(self.succeeds("snapshot", "status", self.folder).count("not verified"), 2)
        piped = run_ctl("-c", '"$1" snapshot status "$2" --identity <(cat "$3")', "-", CTL,
                        self.folder, self.key_file, program="bash", status=0)
        self.assertEqual(piped.stdout.count("revision 2"), 2)
        os.truncate(f"{self.folder}/{names[1]}", 300)
        self.assertIn(names[1], self.fails("snapshot", "status", self.folder, self.identity))

    def test_access_keys_that_only_write_still_save_and_the_job_fails(self):
        member = self.single()
        self.saved(member, "--keep=1")
        for denied, words in (("GET", "no old snapshot was deleted"), ("DELETE", "cannot delete")):
            self.proxy.fault = lambda method, _, denied=denied: (
                (403, "AccessDenied") if method == denied else None)
            revision = member.put("k", denied)
            self.assertIn(words, self.save(member, "--keep=1", status=1).stderr)
            self.assertEqual(len(self.names()), revision)

    def test_the_check_of_a_servers_prefix_names_status(self):
        self.single(*self.flags)
        self.await_uploaded(1)
        self.assertIn("`quoratectl status`", self.check(status=1).stderr)

    def test_an_encrypted_neighbour_does_not_stop_plain_saves_of_any_name(self):
        save = (endpoints(self.single()), "snapshot", "save")
        self.succeeds(*save, f"{self.url}/monday")
        self.store_file("secrets.age", b"data")
        self.assertIn("Warning", run_ctl(*save, f"{self.url}/tuesday", status=0).stderr)
        self.assertEqual(self.names(), ["monday", "secrets.age", "tuesday"])


if __name__ == "__main__":
    main()
