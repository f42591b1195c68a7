"""Runs jobs, health checks and start scripts in the compat image's real layer. The programs of the
build stand in for the static file."""

import os
import shutil
import signal
import subprocess
import tempfile
from pathlib import Path

from played_container import PACKAGING, our_image
from support.cases.member_case import MemberCase, main
from support.certificates import make_certificates
from support.ctl import CTL
from support.namespaces import can_unshare, enter_own_network, unshare
from support.program import skip
from support.server import Server
from support.vm.image import libraries_of
from support.waiting import WAIT_SECONDS, wait_for

PACKAGES = PACKAGING.parents[1] / "build/busybox"  # from need_busybox in scripts/setup.sh
BITNAMI = "/opt/bitnami/scripts/etcd"
PATIENT = ["ETCDCTL_DIAL_TIMEOUT=30s", "ETCDCTL_COMMAND_TIMEOUT=30s"]
MOUNTS = """cd "$1"; mount -t proc proc proc; mount --bind /dev/null dev/null
    mount --bind "$2" var/lib/quorate; shift 2; exec "$@" """


class Tools(MemberCase):
    @classmethod
    def setUpClass(cls):
        directory = tempfile.TemporaryDirectory(prefix="quorate-compat-")
        cls.addClassCleanup(directory.cleanup)
        cls.root = root = Path(directory.name)
        subprocess.run([PACKAGING / "compat/layer.sh", PACKAGES, root], check=True)
        cls.tools = [path.name for path in (root / "usr/bin").iterdir() if not path.is_symlink()]
        for name in ("dev", "etc", "proc", "tmp", "var/lib/quorate", "test-libraries"):
            (root / name).mkdir(parents=True)
        (root / "dev/null").touch()
        (root / "etc/hosts").write_text("127.0.0.1 localhost\n")
        shutil.copy(cls.program, root / "usr/bin/quorate")
        shutil.copy(CTL, root / "usr/bin/etcdctl")
        (root / "usr/bin/etcd").symlink_to("quorate")
        for library in {*libraries_of(cls.program), *libraries_of(CTL)}:
            shutil.copy(library, root / "test-libraries")

    def setUp(self):
        super().setUp()
        enter_own_network()

    def command(self, words, variables, volume=None):
        """Runs the words as process 1."""
        return [*unshare("--mount", "--pid", "--kill-child", script=MOUNTS), self.root,
                volume or tempfile.mkdtemp(dir=self.directory), "env", "-i",
                *our_image(self.program, "compat").variables, "LD_LIBRARY_PATH=/test-libraries",
                *variables, shutil.which("chroot"), ".", *words]

    def attempt(self, *words, variables=()):
        return subprocess.run(self.command(words, variables), stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              timeout=WAIT_SECONDS, check=False)

    def output(self, *words, variables=()):
        done = self.attempt(*words, variables=[*PATIENT, *variables])
        self.assertEqual(done.returncode, 0, done.stdout)
        return done.stdout

    def up(self, *words, variables=()):
        server = Server(self.program, tempfile.mkdtemp(dir=self.directory), "a", ports=(2379, 2380))
        os.mkdir(server.directory)
        server.command = lambda: self.command(words, variables, server.directory)
        self.addCleanup(server.kill)
        server.spawn()
        wait_for("the server is ready", lambda: server.check_alive()
                 or "ready to serve client requests" in server.log())
        return server

    def stop(self, server):
        """Signals process 1, as an engine does. Returns its name and its exit status."""
        runtime = server.process.pid
        first = int(Path(f"/proc/{runtime}/task/{runtime}/children").read_text())
        name = Path(f"/proc/{first}/comm").read_text().strip()
        os.kill(first, signal.SIGTERM)
        status = server.process.wait(WAIT_SECONDS)
        self.assertIn("received signal; shutting down", server.log())
        self.assertNotIn("LOCK", os.listdir(server.directory), "the server was killed")
        return name, status

    def test_each_tool_has_its_libraries(self):
        said = self.output("sh", "-c", 'for tool; do /bin/$tool --help; done; stdbuf -oL ls',
                           "sh", *self.tools, variables=["LD_LIBRARY_PATH=", "LC_ALL=C.UTF-8"])
        self.assertNotRegex(said, "while loading|: not found|setlocale")

    def test_the_tools_of_the_static_busybox_stay(self):
        for name in ("crond", "crontab", "su", "wget", "gzip", "ash"):
            self.assertTrue((self.root / "usr/bin" / name).exists(), name)

    def test_each_package_has_its_license(self):
        folder = self.root / "usr/share/doc/compat"
        names = dict(map(str.split, (folder / "versions").read_text().splitlines())).keys()
        self.assertLess({"bash", "busybox", "coreutils", "findutils", "glibc", "grep", "pcre2"},
                        names)
        for name in names:
            self.assertIn("opyright", (folder / f"{name}.copyright").read_text())
        for name in ("GPL-2", "GPL-3", "LGPL-2.1", "LGPL-3"):
            self.assertIn("GNU", (self.root / "usr/share/common-licenses" / name).read_text())

    def test_a_backup_job_prunes_under_each_shell(self):
        self.up("etcd")
        job = r"""cd /var/lib/quorate; touch -d '20 days ago' old.db.gz
            etcdctl snapshot save "$(date -d '2020-03-01 1 day ago' +%F).db" >/dev/null 2>&1
            gzip ./*.db
            find . -name '*.gz' -mtime +9 -delete
            find . -type f -printf '%f\n' | grep -oP '^[\w-]+(?=\.db)'"""
        for shell in ("/bin/sh", "ash", "/bin/bash"):
            self.assertEqual(self.output("quorate", shell, "-ec", job), "2020-02-29\n")

    def test_bash_has_its_own_syntax(self):
        self.up("etcd")
        self.assertEqual(self.output("bash", "-euc", """: </dev/tcp/localhost/2379
            words=({1..3}); ((${#words[@]} == 3)); cat <<<"${words[*]}" """), "1 2 3\n")

    def test_a_plain_command_makes_the_server_process_1(self):
        for words in (["sh", "-c", "if true; then etcd 2>&1; fi"], ["bash", "-c", "true && etcd"],
                      ["bash", "-ec", "true\netcd\n"]):
            with self.subTest(words), self.up(*words) as server:
                self.assertEqual(self.stop(server), ("etcd", 0))

    def test_bash_passes_the_stop_signal_on(self):
        (self.root / "start").write_text(f"set -euxf\n{BITNAMI}/run.sh\n")
        for words in (["-c", "A=1 etcd 2>&1"], ["-c", "if true; then /usr/bin/etcd; fi"],
                      ["-c", "etcd & wait"], ["/start"], ["-c", '"/usr/bin/etcd" 2>&1'],
                      ["-c", 'run=(etcd); if true; then "${run[@]}"; fi'],
                      ["-c", "env A=1 etcd 2>&1"], ["-c", "A=1 /bin/etcd 2>&1"]):
            with self.subTest(words), self.up("bash", *words) as server:
                self.assertEqual(self.stop(server), ("bash", 128 + signal.SIGTERM))

    def test_a_script_keeps_its_traps_its_trace_and_its_status(self):
        server = self.up("bash", "-c", "trap 'kill $!; wait; exit 7' TERM; etcd & wait")
        self.assertEqual(self.stop(server), ("bash", 7))
        for start in ("", "trap 'echo own' EXIT;"):
            script = start + "false | true; echo ${PIPESTATUS[*]}; set -x; etcd --version; " \
                "echo $_ $?; exit 3"
            with_file, without = (self.attempt("bash", "-euc", script, variables=variables)
                                  for variables in ([], ["BASH_ENV="]))
            self.assertEqual((with_file.returncode, with_file.stdout), (3, without.stdout))

    def test_the_health_check_of_bitnami_follows_the_settings(self):
        check = f"{BITNAMI}/healthcheck.sh"
        self.assertEqual(self.attempt(check, variables=["ETCDCTL_COMMAND_TIMEOUT=100ms"])
                         .returncode, 1)
        make_certificates(self.root)
        https = ["ETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:4001",
                 "ETCD_ADVERTISE_CLIENT_URLS=https://localhost:4001,https://localhost:1"]
        for variables in (
            ["ETCD_ROOT_PASSWORD=hidden", "ETCD_BCRYPT_COST=4"],
            [*https, "ETCD_AUTO_TLS=true", "ETCDCTL_ENDPOINTS=localhost:1"],
            [*https, "ETCD_CERT_FILE=/server.crt", "ETCD_KEY_FILE=/server.key",
             "ETCD_TRUSTED_CA_FILE=/ca.crt", "ETCD_CLIENT_CERT_AUTH=true"],
        ):
            with self.subTest(variables), self.up("etcd", variables=variables) as server:
                self.assertIn("is healthy", self.output(check, variables=variables))
                self.stop(server)


if __name__ == "__main__":
    if not can_unshare("--mount", "--net", "--pid", "--fork", "--mount-proc"):
        skip("needs root, to play containers")
    if not (PACKAGES / "dynamic.deb").exists():
        skip("needs Debian's busybox; see need_busybox in scripts/setup.sh")
    main()
