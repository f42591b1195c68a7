"""A directory of files to import, and a store that differs from it."""

import pathlib

from browse_case import WAIT_SECONDS, BrowseCase
from support.ctl import run_ctl

FILES = {"db.yaml": "port: 5432\nhosts: [a, b]\n", "motd": "hello\n"}
FLAT = {"app/db/port": "5432", "app/db/hosts/0": "a", "app/db/hosts/1": "b", "app/motd": "hello\n"}


class FilesCase(BrowseCase):
    def setUp(self):
        super().setUp()
        self.root = pathlib.Path(self.directory, "config")
        self.root.mkdir()
        self.load = ["import", self.root, "--prefix=app/", "--flatten"]
        self.prune = [*self.load, "--prune"]

    def write(self, files):
        for name, content in files.items():
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            (self.root / name).write_bytes(content.encode(errors="surrogateescape"))

    def pairs(self):
        return {key.decode(): value.decode(errors="surrogateescape")
                for key, (value, _) in self.stored().items()}

    def drift(self):
        """The store lacks one key, has another value for one, and has two more.
        Returns the revision."""
        self.write(FILES)
        for key, value in (FLAT | {"app/db/port": "1", "app/a": "x", "app/z": "y"}).items():
            self.put(key, value)
        return self.delete("app/db/hosts/1")

    def unchanged_by(self, *words, status=1, **options):
        """Returns standard error."""
        before = self.revision()
        done = run_ctl(*self.command(*words)[1:], status=status, env=self.environment,
                       timeout=WAIT_SECONDS, **options)
        self.assertEqual(self.revision(), before)
        return done.stderr
