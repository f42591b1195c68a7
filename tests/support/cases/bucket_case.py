"""A unittest case with a bucket of its own in a real store. The test's file calls main()."""

import itertools
import json
import os
import shutil
import subprocess
from unittest import mock

from support import object_store
from support.cases import member_case
from support.ctl import ctl_output, run_ctl
from support.object_store import KEY_ID, SECRET, Proxy, Store
from support.program import skip
from support.waiting import wait_for

_numbers = itertools.count()


def run(*words, given=b""):
    return subprocess.run(words, input=given, capture_output=True, check=True).stdout


def hash_of(member, revision):
    return member.ask("maintenance/hashkv", {"revision": revision})["hash"]


def revision_of(member):
    return int(member.status()["header"]["revision"])


class BucketCase(member_case.MemberCase):
    store: Store

    def setUp(self):
        super().setUp()
        self.bucket = f"bucket{os.getpid()}-{next(_numbers)}"
        self.store.ask("PUT", f"/{self.bucket}")
        self.url = f"s3://{self.bucket}/prod"
        self.proxy = self.another_proxy()
        # No variable or file of the machine may lead to another store.
        variables = {name: value for name, value in os.environ.items()
                     if "AWS_" not in name and not name.lower().endswith("_proxy")}
        variables.update(HOME=self.directory, TMPDIR=self.path("tmp"), AWS_ACCESS_KEY_ID=KEY_ID,
                         AWS_SECRET_ACCESS_KEY=SECRET, AWS_ENDPOINT_URL=self.proxy.url)
        self.enterContext(mock.patch.dict(os.environ, variables, clear=True))
        os.mkdir(self.path("tmp"))
        self.key_file, self.recipient = self.new_key()
        self.identity = f"--identity={self.key_file}"
        self.flags = (f"--backup-url={self.url}", "--backup-continuous",
                      f"--backup-recipients={self.recipient}")

    def another_proxy(self, tls=None):
        proxy = Proxy(self.store, tls)
        self.addCleanup(proxy.close)
        return proxy

    def new_key(self):
        path = self.path(f"key{next(_numbers)}.txt")
        run("age-keygen", "-o", path)
        return path, run("age-keygen", "-y", path).decode().strip()

    def keys(self, part=""):
        return [key for key in self.store.keys(self.bucket) if part in key]

    def read(self, key):
        return self.store.ask("GET", f"/{self.bucket}/{key}")

    def succeeds(self, *words, **variables):
        return ctl_output(*words, variables=variables)

    def fails(self, *words, **variables):
        done = run_ctl(*words, variables=variables)
        self.assertNotEqual(done.returncode, 0, done.stdout)
        self.assertNotIn("broken invariant", done.stderr)
        return done.stderr

    def histories(self):
        done = run_ctl("snapshot", "ls", self.url, "-w", "json",
                       variables={"AWS_ENDPOINT_URL": f"http://127.0.0.1:{self.store.port}"})
        return json.loads(done.stdout)["histories"] if done.returncode == 0 else []

    def await_uploaded(self, revision):
        def is_there():
            found = self.histories()
            return found and found[-1]["spans"][-1]["to"]["revision"] >= revision
        wait_for(f"the bucket has revision {revision}", is_there, pause=0.3)

    def restored(self, *flags, source=None):
        member = self.member(f"restored{next(_numbers)}")
        member.forms([member])
        self.succeeds("snapshot", "restore", source or self.url, self.identity,
                      f"--data-dir={member.directory}", f"--name={member.name}",
                      f"--initial-cluster={member.name}={member.peer_url}",
                      f"--initial-advertise-peer-urls={member.peer_url}", *flags)
        self.assertEqual(os.listdir(self.path("tmp")), [])
        member.start()
        return member


def main(side_by_side=False):
    if not object_store.IS_INSTALLED or not shutil.which("age") or not shutil.which("zstd"):
        skip(f"needs {object_store.KIND} in {object_store.VARIABLE}, age and zstd")
    BucketCase.store = Store()
    try:
        member_case.main(side_by_side)
    finally:
        BucketCase.store.close()
