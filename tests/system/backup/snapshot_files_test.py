"""A save that exits with 0 gives a file that restores, and a corrupt file is never accepted."""

import gzip
import json
import lzma
import os
import re
import shutil
import signal
import subprocess
import sys
import unittest

from support.cases.member_case import main
from support.cases.snapshot_case import SnapshotCase
from support.clients.plain_client import request
from support.ctl import CTL
from support.etcd import ETCD, needs_etcd
from support.member import MEGABYTE
from support.ports import free_port

# A child's peak includes the memory of the process that forked it, so a small process forks it.
PEAK_KILOBYTES = """import resource, subprocess, sys
subprocess.run(sys.argv[1:], stdout=subprocess.DEVNULL, check=True)
print(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss)"""


def zstd_frame(content):
    """One frame of raw blocks with a window of 128 KiB (RFC 8878, section 3.1.1)."""
    frame, size = b"\x28\xb5\x2f\xfd\x00\x38", 1 << 17
    for at in range(0, len(content), size):
        block, is_last = content[at:at + size], at + size >= len(content)
        frame += (len(block) << 3 | is_last).to_bytes(3, "little") + block
    return frame


def is_sanitized():
    with open(CTL, "rb") as program:
        return b"san_init" in program.read()


class SnapshotFilesTest(SnapshotCase):
    def server(self):
        member = self.single()
        member.put("colour", "MARKER")
        member.put("large", "v" * 600_000)
        return member, f"--endpoints={member.url}"

    def check_holds_the_key(self, source, stdin=b""):
        self.assertEqual(self.ctl("snapshot", "get", source, "colour", stdin=stdin),
                         b"colour\nMARKER\n")

    def test_standard_output_gets_the_snapshot_and_nothing_else(self):
        _, endpoint = self.server()
        for number, name in enumerate(("-", "/dev/stdout", "/proc/self/fd/1")):
            with self.subTest(name):
                self.write("piped.db", self.ctl(endpoint, "snapshot", "save", name))
                self.ctl("snapshot", "restore", "piped.db", f"--data-dir=r{number}")
        self.assertFalse(os.path.exists(self.path("-")))
        mixed = self.run_ctl(endpoint, "snapshot", "save", "-", stderr=subprocess.STDOUT)
        self.assertNotEqual(mixed.returncode, 0)
        self.assertIn(b"redirect standard error", mixed.stdout)

    def test_the_prompt_for_a_password_stays_out_of_a_piped_snapshot(self):
        endpoint = f"--endpoints={self.single('--bcrypt-cost=4').url}"
        self.ctl(endpoint, "user", "add", "root:secret")
        self.ctl(endpoint, "auth", "enable")
        piped = self.ctl(endpoint, "--user=root", "snapshot", "save", "-", stdin=b"secret\n")
        self.ctl("snapshot", "status", "-", stdin=piped)

    def test_a_save_into_a_full_pipe_ends_by_a_signal(self):
        _, endpoint = self.server()
        save = subprocess.Popen([CTL, endpoint, "snapshot", "save", "/dev/stdout"],
                                stdout=subprocess.PIPE)
        self.addCleanup(save.kill)
        save.stdout.read(1)
        save.terminate()
        self.assertEqual(save.wait(30), -signal.SIGTERM)

    def test_compressed_files_and_standard_input_are_read(self):
        plain = self.save(self.server()[0])
        forms = {"plain": plain, "gzip": gzip.compress(plain), "zstd": zstd_frame(plain),
                 "two-gzip": gzip.compress(plain[:5000]) + gzip.compress(plain[5000:]),
                 "two-zstd": zstd_frame(plain[:5000]) + zstd_frame(plain[5000:])}
        status = self.ctl("snapshot", "status", "s.db")
        for name, content in forms.items():
            with self.subTest(name):
                self.write(name, content)
                self.check_holds_the_key(name)
                self.assertEqual(self.ctl("snapshot", "status", "-", stdin=content), status)
                self.ctl("snapshot", "restore", "-", f"--data-dir={name}.etcd", stdin=content)
                self.refused("snapshot", "status", "-", stdin=content[:-3])
        self.assertIn("xz -dc", self.refused("snapshot", "ls", "-", stdin=lzma.compress(b"x")))
        self.assertIn("standard input is empty", self.refused("snapshot", "restore", "-"))

    def shell(self, command, stdin=b""):
        return subprocess.check_output(["bash", "-o", "pipefail", "-c", command], input=stdin,
                                       cwd=self.directory)

    def test_a_wrapper_is_named_with_a_command_that_removes_it(self):
        member, _ = self.server()
        self.save(member)
        self.write("s.json", request(member, "POST", "/v3/maintenance/snapshot").body)
        gpg = " --homedir . --batch --quiet --no-autostart --s2k-count 65536 --passphrase word"
        openssl = " -aes256 -pbkdf2 -k word"
        for command, name, options in (
                ("tar -cf - s.db", "tar archive", ""), ("tar -czf - s.db", "tar archive", ""),
                ("tar --format=pax -cf - s.db", "tar archive", ""),
                ("zstd -c <(tar -cf - s.db)", "tar archive", ""),
                ("jq . s.json", "JSON", ""), ("gzip <s.json", "JSON", ""),
                ("base64 s.db", "base64", ""), ("gzip <s.db | base64", "base64", ""),
                ("gzip <s.db | gzip", "more than once", ""),
                (f"gpg {gpg} -c <s.db", "OpenPGP", gpg),
                (f"openssl enc {openssl} <s.db", "OpenSSL", openssl)):
            with self.subTest(command):
                if not shutil.which(command.split()[0]):
                    self.skipTest("the program is not installed")
                content = self.shell(command)
                self.write("wrapped", content)
                for words in (["status", "-"], ["ls", "wrapped"], ["restore", "wrapped"]):
                    message = self.refused("snapshot", *words, stdin=content)
                    self.assertIn(name, message)
                advice = re.search("through `(.*?)`", message)[1]
                self.check_holds_the_key("-", self.shell(advice + options, content))

    def test_a_changed_byte_or_a_cut_tail_fails_every_reader(self):
        plain = self.save(self.server()[0])
        corrupted = {"changed": plain.replace(b"MARKER", b"MARKEX"), "short": plain[:-5],
                     "no-hash": plain[:-32], "long": plain + b"Snapshot saved\n"}
        for name, content in corrupted.items():
            with self.subTest(name):
                self.write(name, content)
                for words in (["status", name], ["ls", name], ["get", name, "colour"]):
                    self.assertIn(f"{name} is corrupt", self.refused("snapshot", *words))
                self.assertEqual(self.ctl("snapshot", "ls", name, "--skip-hash-check"),
                                 b"colour\nlarge\n")
        self.write("old.etcd/member/snap/db", corrupted["no-hash"])
        self.ctl("snapshot", "status", "old.etcd/member/snap/db")

    @needs_etcd
    def test_a_small_database_of_etcd_looks_like_a_snapshot_without_its_hash(self):
        self.program = ETCD
        member = self.single()
        member.put("colour", "MARKER")
        member.stop()
        status = json.loads(self.ctl("snapshot", "status", "a/member/snap/db", "-w", "json"))
        pages = self.read("a/member/snap/db")[:status["totalSize"]]  # without any spare space
        for name, content in (("copy", pages), ("copy.gz", gzip.compress(pages))):
            self.write(name, content)
            self.assertIn("copy of etcd's snap/db", self.refused("snapshot", "status", name))
            self.assertEqual(self.ctl("snapshot", "get", name, "colour", "--skip-hash-check"),
                             b"colour\nMARKER\n")

    def test_a_save_touches_no_file_of_the_user(self):
        self.write("s.db.part", b"mine")
        self.save(self.server()[0])
        self.assertEqual(self.read("s.db.part"), b"mine")

    def test_a_save_ends_when_no_server_responds(self):
        member, endpoint = self.server()
        member.process.send_signal(signal.SIGSTOP)
        os.mkdir(self.path("out"))
        saves = [subprocess.Popen([CTL, each, "snapshot", "save", self.path("out", "s.db")],
                                  stderr=subprocess.PIPE, text=True)
                 for each in (endpoint, f"--endpoints=127.0.0.1:{free_port()}")]
        for save in saves:
            self.addCleanup(save.kill)
        for save in saves:
            self.assertIn("no connection to", save.communicate(timeout=40)[1])
            self.assertNotEqual(save.returncode, 0)
        self.assertEqual(os.listdir(self.path("out")), [])

    @unittest.skipIf(is_sanitized(), "sanitizers keep freed memory")
    def test_listing_needs_less_memory_than_the_file(self):
        member = self.single()
        for number in range(60):
            member.put(f"k{number}", "v" * MEGABYTE)
        self.ctl(f"--endpoints={member.url}", "snapshot", "save", "s.db")
        for words in (["ls", "s.db"], ["ls", "s.db", "-w", "json"], ["get", "s.db", "k"]):
            with self.subTest(words):
                peak = subprocess.check_output(
                    [sys.executable, "-c", PEAK_KILOBYTES, CTL, "snapshot", *words],
                    cwd=self.directory)
                self.assertLess(int(peak) * 1024, os.path.getsize(self.path("s.db")))

    def test_messages_name_flags_that_exist(self):
        for flag in ("--bump-revision=5", "--mark-compacted"):
            message = self.refused("snapshot", "restore", "s.db", flag)
            self.assertIn("--bump-revision", message)
            self.assertIn("--mark-compacted", message)


if __name__ == "__main__":
    main()
