"""The files that `meson install` installs are complete and consistent."""

import argparse
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

SKIPPED = 77


def install(build, to):
    subprocess.run(["meson", "install", "-C", build, "--no-rebuild", "--quiet", "--destdir", to],
                   check=True, stdout=subprocess.DEVNULL)


class Install(unittest.TestCase):
    build = prefix = None

    @classmethod
    def setUpClass(cls):
        directory = tempfile.TemporaryDirectory(prefix="quorate-install-")
        cls.addClassCleanup(directory.cleanup)
        cls.root = directory.name
        install(cls.build, cls.root)

    def installed(self, path):
        """Maps an installation path to the file below the test's destination directory."""
        return Path(self.root, path.lstrip("/"))

    def unit(self):
        place = "/lib" if self.prefix == "/usr" else self.prefix + "/lib"
        return self.installed(place + "/systemd/system/quorate.service").read_text()

    def test_programs_run(self):
        for command in (["quorate", "--version"], ["quoratectl", "version"],
                        ["quorate-wal-dump", "--help"]):
            program = self.installed(f"{self.prefix}/bin/{command[0]}")
            done = subprocess.run([program, *command[1:]], capture_output=True, check=False)
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertTrue(done.stdout)

    def test_the_unit_names_only_installed_files(self):
        paths = re.findall(r"^(?:ExecStart|EnvironmentFile)=-?(\S+)", self.unit(), re.MULTILINE)
        self.assertEqual(len(paths), 2)
        for path in paths:
            self.assertTrue(self.installed(path).exists(), path)

    def test_each_program_has_a_manual_page(self):
        for name in ("quorate", "quoratectl"):
            page = self.installed(f"{self.prefix}/share/man/man1/{name}.1").read_text()
            self.assertTrue(page.startswith(f".TH {name.upper()} 1 "))

    def test_the_whole_manual_is_there(self):
        for name in ("README.md", "docs"):
            subprocess.run(["diff", "-r", Path(__file__).resolve().parents[3] / name,
                            self.installed(f"{self.prefix}/share/doc/quorate/{name}")], check=True)

    def test_etcdutl_has_a_manual_page_of_its_own_commands(self):
        page = self.installed(f"{self.prefix}/share/man/man1/quoratectl-etcdutl.1").read_text()
        self.assertTrue(page.startswith(".TH ETCDUTL 1 "))
        for command in ("snapshot restore", "defrag", "hashkv", "migrate"):
            self.assertIn(f'.SS "etcdutl {command}"', page)
        self.assertNotIn("quoratectl", page)
        self.assertNotIn("ETCDCTL_", page.partition(".SS ")[0])
        self.assertNotRegex(page, r"(?m)^\.SH .*\n\.SH ", "a section is empty")

    def test_bash_completes_commands(self):
        script = self.installed(self.prefix + "/share/bash-completion/completions/quoratectl")
        words = f""". {script}
            COMP_WORDS=(quoratectl member a) COMP_CWORD=2
            _quoratectl_complete
            echo "${{COMPREPLY[*]}}" """
        done = subprocess.run(["bash", "-c", words], capture_output=True, text=True, check=True)
        self.assertEqual(done.stdout, "add\n")

    def test_changed_settings_stay(self):
        path = re.search(r"^EnvironmentFile=-(.*)$", self.unit(), re.MULTILINE)[1]
        settings = self.installed(path)
        settings.write_text("ETCD_NAME=mine\n")
        install(self.build, self.root)
        self.assertEqual(settings.read_text(), "ETCD_NAME=mine\n")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--build", required=True, metavar="DIR")
    parser.add_argument("--prefix", required=True, metavar="DIR")
    args, rest = parser.parse_known_args()
    if not shutil.which("meson"):
        print("skipped: no meson")
        sys.exit(SKIPPED)
    Install.build, Install.prefix = args.build, args.prefix
    unittest.main(argv=[sys.argv[0], *rest])
