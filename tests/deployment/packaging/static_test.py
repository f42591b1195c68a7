"""Runs the static programs in a root directory that holds nothing else, and the unpacked images
in namespaces. The test has a network and a name server of its own.

    scripts/portability static

Needs root, skopeo, umoci, and what `scripts/package tar` makes.
"""

import argparse
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from support import own_names
from support.certificates import issue, make_ca
from support.namespaces import unshare
from support.waiting import WAIT_SECONDS, wait_for

DOMAIN = "cluster.test"
# The first name is only in /etc/hosts. Only the name server knows the others.
ADDRESSES = {f"{name}.{DOMAIN}": f"127.0.0.{number}" for number, name in enumerate("abc", 1)}
IN_HOSTS, *IN_DNS = ADDRESSES
CLIENT_TLS = ("--cacert=ca.crt", "--cert=member.crt", "--key=member.key")
IMAGE_BYTES_MAX = {"latest": 30_000_000, "compat": 50_000_000}


def await_ready(case, server, log):
    def is_ready():
        case.assertIsNone(server.poll(), log.read_text())
        return "ready to serve client requests" in log.read_text()
    wait_for("the server is ready", is_ready)


class InRoot(unittest.TestCase):
    source = None

    def setUp(self):
        self.root = Path(tempfile.mkdtemp(dir=own_names.folder()))
        self.root.chmod(0o755)

    def command(self, words, variables=()):
        settings = [f"{name}={value}" for name, value in dict(variables).items()]
        return ["env", "-i", *settings, shutil.which("chroot"), self.root, *words]

    def attempt(self, *words, variables=(), given=b""):
        return subprocess.run(self.command(words, variables), input=given, timeout=WAIT_SECONDS,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)

    def output(self, *words, **options):
        done = self.attempt(*words, **options)
        self.assertEqual(done.returncode, 0, done)
        return done.stdout.decode()

    def spawn(self, *words, variables=()):
        """Starts a server. Returns a function that waits until it serves."""
        log = Path(tempfile.mkdtemp(dir=own_names.folder())) / "log"
        with log.open("wb") as file:
            server = subprocess.Popen(self.command(words, variables), stderr=file)
        self.process = Path("/proc", str(server.pid))
        # After a clean shutdown the server ends by the signal, as etcd does.
        self.addCleanup(lambda: self.assertEqual(server.wait(WAIT_SECONDS), -signal.SIGTERM))
        self.addCleanup(server.terminate)
        return lambda: await_ready(self, server, log)


class TarFile(InRoot):
    def setUp(self):
        super().setUp()
        tar, = self.source.glob("build/quorate-*.tar.gz")
        subprocess.run(["tar", "-xf", tar, "-C", self.root, "--strip-components=1"], check=True)
        self.write("etc/hosts", f"127.0.0.1 localhost {IN_HOSTS}\n")
        self.write("etc/resolv.conf", "nameserver 127.0.0.1\n")

    def write(self, path, text):
        (self.root / path).parent.mkdir(parents=True, exist_ok=True)
        (self.root / path).write_text(text)

    def make_certificates(self):
        names = ",".join(f"DNS:{name}" for name in ADDRESSES)
        make_ca(self.root)
        issue(self.root, "member", "ca", f"{names},IP:127.0.0.1")

    def serve_tls(self):
        self.make_certificates()
        self.spawn("/quorate", "--cert-file=member.crt", "--key-file=member.key",
                   "--listen-client-urls=https://0.0.0.0:2379",
                   f"--advertise-client-urls=https://{IN_HOSTS}:2379")()

    def test_each_name_starts_its_program(self):
        for words, expected in {
            "quorate --version": "Quorate Version", "etcd --version": "etcd Version",
            "quoratectl version": "quoratectl version", "etcdctl version": "etcdctl version",
            "etcdutl version": "etcdutl version", "quorate-wal-dump --help": "quorate-wal-dump",
        }.items():
            self.assertIn(expected, self.output(*f"/{words}".split()))

    def test_a_cluster_finds_its_members_by_name_and_speaks_tls(self):
        self.make_certificates()
        members = [self.spawn(
            "/quorate", f"--name={host}", f"--discovery-srv={DOMAIN}",
            f"--listen-peer-urls=https://{address}:2380",
            f"--initial-advertise-peer-urls=https://{host}:2380",
            f"--listen-client-urls=https://{address}:2379",
            f"--advertise-client-urls=https://{host}:2379",
            *(f"--{side}{flag}" for side in ("", "peer-") for flag in (
                "cert-file=member.crt", "key-file=member.key", "trusted-ca-file=ca.crt",
                "client-cert-auth"))) for host, address in ADDRESSES.items()]
        for await_member in members:
            await_member()
        self.output("/quoratectl", *CLIENT_TLS, f"--discovery-srv={DOMAIN}", "put", "key", "value")
        for host in ADDRESSES:
            self.assertEqual(self.output("/quoratectl", *CLIENT_TLS, "get", "key",
                                         f"--endpoints=https://{host}:2379"), "key\nvalue\n")

    def test_the_settings_of_another_distribution_do_no_harm(self):
        self.write("etc/nsswitch.conf", "hosts: resolve myhostname\n")
        self.write("usr/lib/ssl/openssl.cnf", "openssl_conf=a\n[a]\nalg_section=b\n[b]\n"
                   "default_properties=fips=yes\n")
        self.serve_tls()
        for host in ADDRESSES:
            self.output("/quoratectl", "--cacert=ca.crt", f"--endpoints=https://{host}:2379",
                        "put", "key", "value")

    def test_the_client_trusts_the_cas_of_the_system(self):
        self.serve_tls()
        get = ("/quoratectl", f"--endpoints=https://{IN_HOSTS}:2379", "get", "key")
        self.assertIn(b"certificate", self.attempt(*get).stdout)
        self.output(*get, variables={"SSL_CERT_FILE": "ca.crt"})
        for bundle in ("etc/ssl/certs/ca-certificates.crt",
                       "etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem"):
            self.write(bundle, (self.root / "ca.crt").read_text())
            self.output(*get)
            (self.root / bundle).unlink()

    def test_passwords_and_backups_need_no_other_files(self):
        self.spawn("/quorate")()
        for words in ("put key value", "user add root:secret", "user grant-role root root",
                      "auth enable", "--user=root:secret defrag",
                      "--user=root:secret snapshot save saved.db",
                      "snapshot restore saved.db --data-dir=restored"):
            self.output("/quoratectl", *words.split())
        url = "http://127.0.0.2:2379"
        self.spawn("/quorate", "--data-dir=restored", "--listen-peer-urls=http://127.0.0.2:2380",
                   f"--listen-client-urls={url}", f"--advertise-client-urls={url}")()
        self.assertEqual(self.output("/quoratectl", f"--endpoints={url}", "--user=root:secret",
                                     "get", "key"), "key\nvalue\n")
        piped = self.attempt("/quoratectl", "snapshot", "status", "-",
                             given=(self.root / "saved.db").read_bytes())
        self.assertIn(b"mount /proc", piped.stdout)

    def test_metrics_need_no_proc(self):
        self.spawn("/quorate")()
        metrics = subprocess.check_output(["curl", "-sf", "http://127.0.0.1:2379/metrics"])
        self.assertIn(b"\netcd_server_has_leader 1\n", metrics)

    def thread_names(self):
        return subprocess.check_output(["ps", "-L", "-o", "comm=", "-p", self.process.name])

    def test_malloc_conf_can_turn_the_allocators_thread_off(self):
        self.spawn("/quorate", variables={"MALLOC_CONF": "background_thread:false"})()
        self.assertNotIn(b"jemalloc_bg_thd", self.thread_names())

    def test_the_allocators_thread_needs_no_executable_stack(self):
        self.spawn("/quorate")()
        self.assertIn(b"jemalloc_bg_thd", self.thread_names())
        self.assertNotIn(" rwxp ", (self.process / "maps").read_text())

    def test_the_manual_is_there(self):
        for name in ("README.md", "docs"):
            subprocess.run(["diff", "-r", self.source / name, self.root / name], check=True)

    def test_the_licenses_are_there(self):
        versions = (self.root / "licenses/versions").read_text().splitlines()
        names = {line.split()[0] for line in versions}
        self.assertLessEqual({"glibc", "openssl", "protobuf", "jemalloc", "libzstd"}, names)
        libraries, = self.source.glob("build/quorate-*.libraries.txt")
        self.assertCountEqual(libraries.read_text().splitlines(), versions)
        for name in names:
            self.assertIn("opyright", (self.root / "licenses" / name).read_text())
        self.assertIn("The etcd Authors", (self.root / "licenses/credits.md").read_text())


class Image(unittest.TestCase):
    """skopeo reads the archive, and umoci unpacks it with its configuration."""

    tag, ending = "latest", ".oci.tar"

    def setUp(self):
        self.folder = Path(tempfile.mkdtemp(dir=own_names.folder()))
        self.archive, = InRoot.source.glob(f"build/quorate-*{self.ending}")

    def output(self, *words):
        return subprocess.check_output(words, cwd=self.folder, text=True, timeout=WAIT_SECONDS)

    def unpack(self):
        self.output("skopeo", "copy", f"oci-archive:{self.archive}", "oci:layout:image")
        self.output("umoci", "unpack", "--image=layout:image", ".")
        return self.folder / "rootfs"

    def command(self, *words):
        """Does a runtime's work: a read-only root with a volume, and the image's user and
        variables. The processes share the network of this test."""
        process = json.loads((self.folder / "config.json").read_text())["process"]
        mounts = ("mount --bind -o ro rootfs rootfs; mount --bind volume rootfs/var/lib/quorate;"
                  " mount --rbind /proc rootfs/proc; mount --rbind /dev rootfs/dev")
        return [*unshare("--mount", "--ipc", "--uts", script=f'{mounts}; exec "$@"'),
                "env", "-i", *process["env"], shutil.which("chroot"),
                "--userspec={uid}:{gid}".format(**process["user"]), "rootfs",
                *(words or process["args"])]

    def prepare(self):
        root = self.unpack()
        (root / "etc/hosts").write_text("127.0.0.1 localhost\n")
        for name in ("dev", "proc"):
            (root / name).mkdir()
        self.output("cp", "-a", root / "var/lib/quorate", "volume")

    def spawn(self, command):
        log = self.folder / "log"
        with log.open("wb") as file:
            server = subprocess.Popen(command, cwd=self.folder, stderr=file)
        self.addCleanup(server.wait, WAIT_SECONDS)
        self.addCleanup(server.kill)
        await_ready(self, server, log)
        return server

    def start(self, *words):
        self.prepare()
        self.spawn(self.command(*words))

    def inside(self, *words):
        return self.output(*self.command(*words))

    def test_the_image_serves_and_the_store_belongs_to_user_100(self):
        self.start()
        self.inside("etcdctl", "--endpoints=127.0.0.2:2379", "put", "key", "value")
        self.assertEqual(self.inside("quoratectl", "get", "key"), "key\nvalue\n")
        self.assertEqual((self.folder / "volume/member").stat().st_uid, 100)

    def test_the_programs_are_where_the_image_of_etcd_has_them(self):
        self.start("/usr/local/bin/etcd")
        self.inside("/usr/local/bin/etcdctl", "snapshot", "save", "/var/lib/quorate/saved.db")
        self.inside("/opt/bitnami/etcd/bin/etcdctl", "endpoint", "health")
        self.inside("/usr/local/bin/etcdutl", "snapshot", "status", "/var/lib/quorate/saved.db")

    def test_the_entry_point_takes_a_command_that_begins_with_a_program(self):
        self.start("quorate", "etcd", "--data-dir", "/var/lib/quorate/other")
        self.inside("quorate", "/usr/local/bin/etcdctl", "put", "key", "value")
        self.assertEqual(self.inside("quorate", "quoratectl", "get", "key"), "key\nvalue\n")
        self.assertEqual((self.folder / "rootfs/etcd-data").stat().st_uid, 100)

    def test_the_image_is_small_and_has_the_public_cas(self):
        root = self.unpack()
        ca_bundle = (root / "etc/ssl/certs/ca-certificates.crt").read_text()
        self.assertGreater(ca_bundle.count("BEGIN CERTIFICATE"), 50)
        # As `docker images` counts: the size of a directory depends on the file system.
        size = sum(map(int, self.output("find", root, "-type", "f", "-printf", "%s ").split()))
        print(f"the image has {size} bytes")
        self.assertLess(size, IMAGE_BYTES_MAX[self.tag])

    def test_the_archive_has_the_format_of_docker_too(self):
        self.output("skopeo", "copy", f"docker-archive:{self.archive}:localhost/quorate:{self.tag}",
                    "dir:copy")


class CompatImage(Image):
    tag, ending = "compat", ".oci-compat.tar"

    def test_it_is_the_small_image_and_one_layer(self):
        small, = InRoot.source.glob("build/quorate-*.oci.tar")
        below, layers = (json.loads(self.output("skopeo", "inspect", f"oci-archive:{archive}"))
                         ["Layers"] for archive in (small, self.archive))
        self.assertEqual(layers[:-1], below)

    def test_health_checks_pass_only_while_the_server_runs(self):
        self.prepare()
        url = "http://localhost:2379/health"
        checks = ["etcdctl endpoint health || exit 1", f"wget -q --spider {url}",
                  f"wget --no-verbose --tries=1 --spider {url}", f"wget -O - {url} | grep true"]

        def passed():
            return [check for check in checks if not subprocess.run(
                self.command("/bin/sh", "-c", check), cwd=self.folder, capture_output=True,
                timeout=WAIT_SECONDS, check=False).returncode]
        self.assertEqual(passed(), [])
        self.spawn(self.command())
        self.assertEqual(passed(), checks)

    def test_a_backup_script_runs(self):
        self.start()
        script = self.folder / "volume/backup"
        script.write_text("""#!/bin/bash
            set -euo pipefail
            cd /var/lib/quorate; touch -d 2020-01-01 old.gz
            etcdctl snapshot save "$(/bin/date +%F).db" >/dev/null
            /usr/bin/env gzip ./*.db
            find . -name '*.gz' -mtime +7 -delete
            [[ ! -e old.gz ]] && ls ./*.gz""")
        script.chmod(0o755)
        self.assertRegex(self.inside("quorate", "/var/lib/quorate/backup"), r"^\./[\d-]+\.db\.gz$")

    def test_the_signal_for_process_1_stops_the_server(self):
        self.prepare()
        scripts = "/opt/bitnami/scripts/etcd"
        for words in (["quorate"], ["quorate", "sh", "-c", "true && etcd --name=$(echo a)"],
                      ["/bin/sh", "-c", "true\nexec etcd\n"], ["bash", "-ec", "true\netcd\n"],
                      [f"{scripts}/entrypoint.sh", f"{scripts}/run.sh"]):
            with self.subTest(words):
                runtime = self.spawn(["unshare", "--pid", "--kill-child", *self.command(*words)])
                first = Path(f"/proc/{runtime.pid}/task/{runtime.pid}/children").read_text()
                os.kill(int(first), signal.SIGTERM)
                self.assertEqual(runtime.wait(WAIT_SECONDS), 0)


class Checksums(unittest.TestCase):
    def test_each_file_has_its_checksum(self):
        checked = subprocess.check_output(["sha256sum", "--check", "SHA256SUMS"], text=True,
                                          cwd=InRoot.source / "build")
        for ending in (".tar.gz", ".oci.tar", ".oci-compat.tar", ".libraries.txt"):
            self.assertIn(f"{ending}: OK", checked)


def run_tests(arguments):
    own_names.use_own_names("")
    own_names.serve_services(
        {f"_etcd-server-ssl._tcp.{DOMAIN}": [(host, 2380) for host in ADDRESSES],
         f"_etcd-client-ssl._tcp.{DOMAIN}": [(host, 2379) for host in ADDRESSES]},
        {host: ADDRESSES[host] for host in IN_DNS})
    return unittest.main(argv=[sys.argv[0], *arguments])


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--source", required=True, metavar="DIR", type=Path)
    args, rest = parser.parse_known_args()
    if os.geteuid() != 0:
        sys.exit("The test changes its root directory. Run it as root.")
    InRoot.source = args.source
    return own_names.run_inside(lambda: run_tests(rest))


if __name__ == "__main__":
    sys.exit(main())
