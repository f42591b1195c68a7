"""Installs the package in a fresh Debian with systemd as docs/installation.md says, and uses,
upgrades and removes it. Moves Debian's etcd to Quorate and back.

    scripts/test tests/deployment/packaging/debian_test.py [--earlier PACKAGE]

Needs root, debootstrap, systemd-container, the network, and a package made by scripts/package.
Upgrades from the earlier package, or else to a copy of the package with a higher version.
"""

import argparse
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from debian_system import NEEDS, DebianSystem, make_debian
from support.page import Page

SKIPPED = 77


def package_in(source):
    packages = sorted(Path(source, "build").glob("quorate_*.deb"))
    return packages[-1] if packages else None


def make_next_version(package, to):
    """The same package, as if it were made of a later commit."""
    with tempfile.TemporaryDirectory() as directory:
        subprocess.run(["dpkg-deb", "-R", package, directory], check=True)
        control = Path(directory, "DEBIAN/control")
        control.write_text(re.sub(r"(?m)^(Version: .*)", r"\1.1", control.read_text()))
        subprocess.run(["dpkg-deb", "-b", "-Zgzip", directory, to], check=True,
                       stdout=subprocess.DEVNULL)


def make_etcdutl_package(to):
    """Has the files that the etcd of later releases of Debian adds."""
    with tempfile.TemporaryDirectory() as directory:
        for path, text in {
            "DEBIAN/control": "Package: etcdutl\nVersion: 1\nArchitecture: all\n"
                              "Maintainer: Quorate <quorate@localhost>\nDescription: a test\n",
            "usr/bin/etcdutl": "#!/bin/sh\necho of Debian\n",
            "usr/share/man/man1/etcdutl.1.gz": "",
        }.items():
            file = Path(directory, path)
            file.parent.mkdir(parents=True)
            file.write_text(text)
            file.chmod(0o755)
        subprocess.run(["dpkg-deb", "-b", "-Zgzip", directory, to], check=True,
                       stdout=subprocess.DEVNULL)


class Debian(unittest.TestCase):
    source = earlier = None

    @classmethod
    def setUpClass(cls):
        place = tempfile.TemporaryDirectory(prefix="quorate-debian-", dir="/var/tmp")
        cls.addClassCleanup(place.cleanup)
        cls.original = Path(place.name, "original")
        make_debian(cls.original, ["curl"])
        home = cls.original / "root"
        package = package_in(cls.source)
        (home / "build").mkdir()
        shutil.copy(cls.earlier or package, home / "build")
        if cls.earlier:
            shutil.copy(package, home / "upgrade.deb")
        else:
            make_next_version(package, home / "upgrade.deb")
        make_etcdutl_package(home / "etcdutl.deb")
        # The booted system reaches no network.
        DebianSystem(cls.original).run(
            "apt-get install --download-only ./upgrade.deb etcd-server etcd-client")
        cls.blocks = [step.text for step in Page(cls.source, "docs/installation.md").steps()]

    def setUp(self):
        root = self.original.with_name(self._testMethodName)
        subprocess.run(["cp", "--archive", self.original, root], check=True)
        self.system = DebianSystem(root)
        self.run_in = self.system.run
        self.addCleanup(self.system.shut_down)
        self.system.boot()

    def run_from_page(self, begin):
        block, = (block for block in self.blocks if block.startswith(begin))
        self.run_in("set -e\n" + block)

    def meaning(self, name):
        return self.run_in(f"readlink -f /usr/bin/{name}").strip()

    def check_data(self):
        self.assertEqual(self.run_in("quoratectl get colour"), "colour\nblue\n")
        self.assertEqual(self.run_in("quoratectl --v2 get shape"), "round\n")

    def test_data_outlives_the_package(self):
        self.run_from_page("apt install")
        self.assertEqual(self.run_in("quoratectl put colour blue"), "OK\n")
        self.assertEqual(self.run_in("etcdctl get colour"), "colour\nblue\n")
        self.assertIn('"set"', self.run_in(
            "curl -s http://localhost:2379/v2/keys/shape -X PUT -d value=round"))
        self.assertIn("ready to serve", self.run_in("journalctl --unit quorate"))
        self.system.shut_down()
        self.system.boot()
        self.check_data()

        if not self.earlier:  # whose unchanged conffile must stay too
            self.assertIn('"auto-compaction-mode":"size"', self.run_in("journalctl --unit quorate"))
            self.run_in("echo '# mine' >/etc/default/quorate")
        settings = self.run_in("cat /etc/default/quorate")
        before = self.run_in("systemctl show --property MainPID quorate")
        self.run_in("apt install ./upgrade.deb")
        self.assertEqual(self.run_in("cat /etc/default/quorate"), settings)
        self.assertNotEqual(before, self.run_in("systemctl show --property MainPID quorate"))
        self.check_data()

        self.run_in("cd /usr/share/doc/quorate && ls README.md docs/CHANGELOG.md docs/recovery.md")
        self.run_in("apt purge quorate")
        self.assertIn("table.db", self.run_in("ls /var/lib/quorate/member"))
        self.run_in("! curl -s http://localhost:2379/health && ! test -e /etc/default/quorate")
        self.run_in("apt install ./upgrade.deb")
        self.check_data()

    def service_program(self):
        process = self.run_in("systemctl show --value --property MainPID etcd").strip()
        return self.run_in(f"readlink /proc/{process}/exe").strip()

    def test_debians_etcd_moves_and_goes_back(self):
        self.run_in("apt install etcd-server etcd-client")
        self.run_in("echo ETCD_ENABLE_V2=true >>/etc/default/etcd; systemctl restart etcd")
        self.run_in("etcdctl put colour blue && ETCDCTL_API=2 etcdctl set shape round")
        members = self.run_in("etcdctl member list")
        self.run_from_page("apt install")
        for name in ("etcd", "etcdctl"):
            self.assertEqual(self.meaning(name), f"/usr/bin/{name}.debian")
        self.assertEqual(self.service_program(), "/usr/bin/etcd.debian")

        self.run_from_page("update-alternatives --set etcd ")
        self.assertEqual(self.service_program(), "/usr/bin/quorate")
        self.assertEqual(self.run_in("etcdctl member list"), members)
        self.check_data()
        self.run_in("etcdctl put size large && ETCDCTL_API=2 etcdctl set weight light")
        self.run_from_page("update-alternatives --set etcdctl ")
        # The service quorate must not take the port, neither at an upgrade nor at a boot.
        self.run_in("apt install ./upgrade.deb")
        self.system.shut_down()
        self.system.boot()
        self.assertEqual(self.service_program(), "/usr/bin/quorate")
        self.assertEqual(self.meaning("etcdctl"), "/usr/bin/quoratectl")
        self.check_data()

        self.run_from_page("systemctl stop etcd")
        self.assertEqual(self.service_program(), "/usr/bin/etcd.debian")
        self.check_data()
        self.run_in("apt purge quorate && systemctl restart etcd")
        for name in ("etcd", "etcdctl"):
            self.assertEqual(self.meaning(name), f"/usr/bin/{name}")
        self.assertEqual(self.run_in("etcdctl member list"), members)
        self.assertEqual(self.run_in("etcdctl get size"), "size\nlarge\n")
        self.assertEqual(self.run_in("ETCDCTL_API=2 etcdctl get weight"), "light\n")

    def test_etcdutl(self):
        page = "/usr/share/man/man1/etcdutl.1.gz"
        self.run_from_page("apt install")
        self.run_in("etcdctl put colour blue && etcdctl snapshot save saved.db")
        self.assertIn("etcdutl version", self.run_in("etcdutl version"))
        self.assertIn('"totalKey"', self.run_in("etcdutl snapshot status saved.db -w json"))
        self.assertIn(".TH ETCDUTL 1 ", self.run_in(f"zcat {page}"))

        self.run_in("apt install ./etcdutl.deb")
        self.assertEqual(self.meaning("etcdutl"), "/usr/bin/quoratectl")
        self.assertIn("etcdutl.debian", self.run_in("update-alternatives --list etcdutl"))
        self.run_in("apt purge quorate")
        self.assertEqual(self.run_in("etcdutl"), "of Debian\n")
        self.run_from_page("apt install")
        self.assertEqual(self.run_in("etcdutl"), "of Debian\n")
        self.run_from_page("update-alternatives --set etcdctl ")
        self.assertIn("etcdutl version", self.run_in("etcdutl version"))
        self.run_in("apt purge quorate etcdutl")
        self.assertEqual(self.run_in("find /usr /etc -name '*etcdutl*'"), "")
        self.assertEqual(self.run_in("dpkg-divert --list '*etcd*'"), "")


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--source", required=True, metavar="DIR")
    parser.add_argument("--earlier", metavar="PACKAGE")
    args, rest = parser.parse_known_args()
    missing = [program for program in NEEDS if not shutil.which(program)]
    reasons = {
        "not root": os.geteuid() != 0,
        f"no {', '.join(missing)}": missing,
        "no package; scripts/package builds one": not package_in(args.source),
    }
    for reason, holds in reasons.items():
        if holds:
            print("skipped:", reason)
            return SKIPPED
    Debian.source, Debian.earlier = args.source, args.earlier
    return unittest.main(argv=[sys.argv[0], *rest])


if __name__ == "__main__":
    sys.exit(main())
