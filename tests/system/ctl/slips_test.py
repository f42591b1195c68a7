"""A slip on the command line ends neither in silence nor in wrong advice."""

import decimal
import gzip
import os
import pathlib
import shlex
import shutil
import subprocess

from support.cases.cluster_case import ClusterCase
from support.cases.member_case import main
from support.ctl import endpoints, run_ctl
from support.ports import free_port
from support.waiting import wait_for

# Each takes a key or a prefix.
READS = ("get", "get --prefix", "get --pattern", "get --decode --prefix", "get --count-only", "ls",
         "ls -w json", "tree", "du", "export", "export --format=json", "log", "history")


class SlipCase(ClusterCase):
    def setUp(self):
        super().setUp()
        self.server = self.single("--bcrypt-cost=4", "--backup-continuous",
                                  "--backup-dir=" + self.path("archive"))
        self.at = endpoints(self.server)

    def line(self, text, status=0):
        """Runs a command line in the test's directory."""
        return run_ctl(self.at, *shlex.split(text), cwd=self.directory, status=status)

    def file(self, name):
        return pathlib.Path(self.path(name))

    def await_archive(self):
        """Waits until the archive has all earlier writes, including those of v2."""
        revision = self.server.put("mark", "1")
        read = f"get mark --from-file archive --rev {revision}"
        wait_for("the archive has the write", lambda: self.line(read, None).stdout, pause=0.2)


class EmptyReads(SlipCase):
    def test_an_empty_export_says_so(self):
        self.server.put("app/a", "1")
        for flag, output in (("", ""), ("--format=json", "[]\n"), ("-w json", "[]\n")):
            done = self.line(f"export dump.db {flag}")
            self.assertEqual(done.stdout, output)
            self.assertRegex(done.stderr, 'no key begins with "dump.db"\n.*export \'\' dump.db\n$')
        self.assertIn("exported 0 keys", self.on_terminal(self.at, "export", "none/"))
        self.assertEqual(self.on_terminal(self.at, "export", "none/", "-w=json"), "[]\n")
        self.assertEqual(self.on_terminal(self.at, "export"), '{"key":"app/a","value":"1"}\n')
        self.line("snapshot save night.db")
        self.assertIn("--from-file night.db", self.line("export night.db").stderr)

    def test_an_empty_read_of_a_backup_says_so(self):
        self.server.put("app/a", "1")
        self.line("snapshot save s.db")
        for read in (*(f"{each} --from-file s.db" for each in (*READS, "diff")),
                     "snapshot ls s.db", "snapshot get s.db"):
            with self.subTest(read):
                self.assertRegex(self.line(f"{read} none").stderr, "[Nn]o (key|match|history)")
                self.assertEqual(self.line(f"{read} app/a").stderr, "")
        self.assertEqual(self.line("ls none").stderr, "")
        self.assertEqual(self.on_terminal("get", "none", "--from-file=s.db", "--keys-only"), "")

    def test_a_second_file_is_named(self):
        self.server.put("c.db", "1")
        self.line("snapshot save a.db")
        for name in ("b.db", "c.db"):
            shutil.copy(self.file("a.db"), self.file(name))
        for text, status in (("ls --from-file a.db b.db", 0), ("snapshot ls a.db b.db", 0),
                             ("ls --from-file a.db b.db c.db", 128),
                             ("get --from-file a.db b.db z", 0)):
            self.assertIn("does not read b.db", self.line(text, status).stderr)
        for read in ("ls", "tree", "log", "du"):
            self.assertIn("write: --from-file a.db", self.line(f"{read} a.db").stderr)

    def test_an_export_from_a_backup_replaces_no_backup(self):
        self.server.put("app/a", "1")
        self.line("snapshot save a.db")
        saved = self.file("a.db").read_bytes()
        self.file("b.db").write_bytes(saved)
        for name in ("a.db", "b.db"):
            done = self.line(f"export '' --format json --from-file a.db {name}", 128)
            self.assertIn(f"{name} looks like a backup", done.stderr)
            self.assertEqual(self.file(name).read_bytes(), saved)

    def test_v2_keys_in_a_backup_are_named(self):
        self.await_archive()  # so the v2 keys are not in the archive's snapshot
        for text in ("set /site/a 1", "set /site/b 2", "set /gone 3", "rm /gone", "mkdir /empty"):
            self.line("--v2 " + text)
        self.await_archive()
        self.line("snapshot save s.db")
        hint = 'only the v2 API has keys at "/site/a"'
        for source in ("s.db", "archive"):
            for read in (*(f"{each} --from-file {source}" for each in (*READS, "diff")),
                         f"snapshot get {source}"):
                with self.subTest(read):
                    self.assertIn(hint, self.line(f"{read} /site/a").stderr)
            for flag in ("--raw", "--must-exist"):
                self.assertIn(hint, self.line(f"get /site/a {flag} --from-file {source}", 8).stderr)
            for path in ("/gone", "/empty", "/sit", "mark", "'*x'"):
                self.assertNotIn("v2", self.line(f"ls {path} --from-file {source}").stderr)
            self.assertIn("2 v2 keys", self.on_terminal("snapshot", "status", source))
            self.assertNotIn("v2", self.on_terminal("snapshot", "status", source, "-w=json"))
            self.assertEqual(self.line(f"snapshot status {source}").stderr, "")
        self.assertIn("--v2 ls /site\n", self.line("snapshot ls s.db /site/").stderr)

    def test_v2_refuses_to_read_the_past(self):
        self.line("--v2 set /k live")
        for text in ("get /k --from-file night.db", "get /k -from-file=night.db",
                     "get --from-file night.db /k", "--from-file night.db get /k",
                     "ls / --from-file night.db", "watch /k --from-file night.db",
                     "rm /k --from-file night.db", "set /k --from-file=night.db",
                     "set /k v --from-file night.db", "get /k --identity key.txt",
                     "get /k --time 1h", "get /k --rev=1"):
            with self.subTest(text):
                done = run_ctl("--v2", self.at, *text.split(), status=1, timeout=60)
                self.assertIn("snapshot restore", done.stderr)
                self.assertNotIn("live\n", done.stdout)
        self.assertEqual(self.line("--v2 get /k --rev 0").stdout, "live\n")
        self.assertEqual(self.line("--v2 set /k -- --from-file=a").stdout, "--from-file=a\n")


class WrongSources(SlipCase):
    def advice(self, text, status):
        """The command that the error shows, without the program's name."""
        lines = self.line(text, status).stderr.splitlines()
        return next(each for each in lines if each.startswith("  ")).split(maxsplit=1)[1]

    def test_a_folder_of_saved_snapshots_names_the_newest(self):
        self.file("nights").mkdir()
        older, newest = (f"nights/snapshot-2027010{day}T031500Z-r{day}.db" for day in (2, 3))
        for name, value in ((older, "old"), (newest, "new")):
            self.server.put("app/a", value)
            self.line(f"snapshot save {name}")
        os.utime(self.file(newest), (1, 1))  # as after a copy
        shutil.copy(self.file(older), self.file("nights/.unfinished.db"))
        self.server.put("app/a", "mistake")
        for text, status in (
                *((f"{each} app/a --from-file nights", 1) for each in (*READS, "diff")),
                ("snapshot get nights app/a --time 1h", 1), ("snapshot ls nights app/", 1),
                ("snapshot restore nights --dry-run", 1), ("get --from-file=nights -- -k", 1),
                ("undo app/ --from-file nights --to-time 1h --dry-run", 1),
                ("undo app/ --from-file nights --yes", 1)):
            with self.subTest(text):
                command = self.advice(text, status)
                self.assertIn(newest, command)
                self.line(command)
        self.assertEqual(self.server.get("app/a"), "new")
        self.assertNotIn("secret", self.line("ls --from-file nights --user a:secret", 1).stderr)
        self.file("nights/cut.db").write_bytes(self.file(newest).read_bytes()[:5000])
        os.utime(self.file("nights/cut.db"), (2**32, 2**32))
        self.assertRegex(self.line("ls --from-file nights", 1).stderr,
                         f"{newest}\n.*cut.db is newer")

    def test_a_copied_folder_names_the_snapshot_with_a_later_revision_too(self):
        self.file("nights").mkdir()
        for name, time in (("monday", 2), ("friday", 1)):
            self.server.put("app/a", name)
            self.line(f"snapshot save nights/{name}.db")
            os.utime(self.file(f"nights/{name}.db"), (time, time))
        self.assertIn("friday.db has a later revision",
                      self.line("ls --from-file nights", 1).stderr)

    def test_a_folder_of_compressed_snapshots_names_the_newest(self):
        self.file("nights").mkdir()
        for name, time in (("monday", 1), ("friday", 2)):
            self.line(f"snapshot save --compress nights/{name}.db.zst")
            os.utime(self.file(f"nights/{name}.db.zst"), (time, time))
        self.assertIn("nights/friday.db.zst", self.advice("ls --from-file nights", 1))

    def test_the_advice_for_a_prefix_in_a_backup_directory_works(self):
        self.server.put("app/a", "1")
        self.await_archive()
        self.assertEqual(self.line(self.advice("snapshot ls archive app/", 1)).stdout, "app/a\n")

    def test_all_commands_give_one_diagnosis(self):
        self.server.put("k", "MARKER")
        self.line("snapshot save s.db")
        whole = self.file("s.db").read_bytes()
        self.file("etcdutl").symlink_to(self.quoratectl)
        for content, diagnosis in (
                (b"", "is empty"), (gzip.compress(b""), "is empty"),
                (b"oops\n", "is not a snapshot"), (b"a line\n" * 999, "is not a snapshot"),
                (b"x" * 544, "is not a snapshot"), (bytes(8192), "is not a snapshot"),
                (gzip.compress(b"text"), "is not a snapshot"),
                (whole[:100], "is truncated"), (whole[:8192], "is truncated"),
                (gzip.compress(whole[:9000]), "is truncated"),
                (gzip.compress(whole)[:-20], "gzip data is corrupt"),
                (whole[:-32], "copy of etcd's snap/db"), (whole[:-5], "is corrupt"),
                (whole.replace(b"MARKER", b"MARKEX"), "does not match its sha256"),
                (whole[:8192] + bytes(len(whole) - 8192), "does not match its sha256")):
            self.file("x.log").write_bytes(content)
            runs = [self.line(each, 1) for each in (
                "snapshot status x.log", "snapshot restore x.log", "snapshot ls x.log",
                "snapshot get x.log k", "log --from-file x.log", "undo k -y --from-file x.log")]
            runs.append(run_ctl("hashkv", "x.log", program=self.file("etcdutl"), status=1,
                                cwd=self.directory))
            # A restore may print etcdutl's error first.
            errors = {done.stderr.splitlines()[-1].removeprefix("Error: ") for done in runs}
            with self.subTest(diagnosis, size=len(content)):
                self.assertEqual(len(errors), 1, errors)
                self.assertRegex(errors.pop(), f"^x.log.*{diagnosis}")
                self.assertEqual({done.stderr.count("Error: ") for done in runs}, {1})
                if diagnosis.startswith(("is empty", "is not", "is truncated")):
                    self.assertNotIn("--skip-hash-check", runs[1].stderr)
        self.assertFalse(self.file("default.etcd").exists())

    def test_a_restore_adds_the_words_of_etcdutl_about_the_hash(self):
        self.server.put("k", "MARKER")
        self.line("snapshot save s.db")
        whole = self.file("s.db").read_bytes()
        for name, content, words in (
                ("value", whole.replace(b"MARKER", b"MARKEX"), "expected sha256"),
                ("gzip", gzip.compress(whole.replace(b"MARKER", b"MARKEX")), "expected sha256"),
                ("first sector", bytes(512) + whole[512:], "expected sha256"),
                ("both meta pages", bytes(8192) + whole[8192:], "expected sha256"),
                ("hash", whole[:-32] + bytes(32), "expected sha256"),
                ("no hash", whole[:-32], "snapshot missing hash")):
            self.file("x.db").write_bytes(content)
            with self.subTest(name):
                self.assertRegex(self.line("snapshot restore x.db", 1).stderr,
                                 f"(?m)^Error: {words}.*\nx.db .*corrupt")

    def test_a_copy_that_is_only_a_link_is_named_as_one(self):
        self.file("db").symlink_to("../elsewhere/table.db")
        for command in ("snapshot status db", "snapshot restore db", "get k --from-file db"):
            self.assertIn("db is only a link to ../elsewhere/table.db, which is missing",
                          self.line(command, 1).stderr)


class SavesAndFlags(SlipCase):
    def test_a_name_that_promises_another_format_gets_a_warning(self):
        for name in ("b.db.gz", "b.db.zst", "b.XZ", "b.tgz", "b.db.bz2", "b.zip", "b.lz4"):
            self.assertRegex(self.line(f"snapshot save {name}").stderr,
                             "not compressed.*--compress")
            self.assertEqual(self.file(name).read_bytes()[16:20], b"\xed\xda\x0c\xed")  # bbolt
        self.assertIn("with zstd", self.line("snapshot save b.db.gz --compress").stderr)
        for text in ("b.db", "b.gz.db", "b.db --compress", "b.db.zst --compress"):
            self.assertEqual(self.line(f"snapshot save {text}").stderr, "")

    def test_a_denied_save_names_the_role(self):
        self.enable_auth(self.server)
        self.assertEqual(self.line("snapshot save s.db --user=ann:pw", 5).stderr,
                         "Error: etcdserver: permission denied\nA snapshot needs the root role, "
                         "or a user in the member's --backup-users.\n")
        for flags in ("", f"--user=ann:pw {self.at}"):
            self.assertIn("root role", self.line(f"snapshot save s.db {flags}", 5).stderr)

    def test_a_text_that_is_not_utf8_is_named(self):
        latin1 = os.fsdecode(b"caf\xe9")
        self.enable_auth(self.server)
        for text, field in ((f"get key --user=ann:{latin1}", "password"),
                            (f"get key --user={latin1}:pw", "name"),
                            (f"--user=root:pw user add bob:{latin1}", "password"),
                            (f"--user=root:pw role add {latin1}", "name"),
                            (f"--user=root:pw user grant-role ann {latin1}", "role")):
            with self.subTest(ascii(text)):
                self.assertRegex(self.line(text, None).stderr,
                                 f'^Error: .*: the field "{field}" is not valid UTF-8\n$')

    def test_an_unknown_flag_gets_the_similar_ones(self):
        for text, meant in (("diff --time 1h", "--from-time or --to-time"),
                            ("log --time 1h", "--since"),
                            ("undo --time=1h", "--to-time"), ("undo --rev 3", "--to-revision"),
                            ("get k --revision 3", "--rev"), ("get k --perfix", "--prefix"),
                            ("snapshot restore s --data_dir d", "--data-dir")):
            name = next(each for each in text.split() if each.startswith("--")).split("=")[0]
            self.assertEqual(self.line(text, 1).stderr.splitlines()[:2],
                             [f"Error: unknown flag: {name}", f"Did you mean {meant}?"])
        self.assertIn("mean --prefix?", self.line("get k -prefix", 1).stderr)
        self.assertIn("mean --recursive?", self.line("--v2 ls --recursiv", 1).stderr)
        self.assertIn("mean --recursive?", self.line("--v2 ls / --recursiv").stderr)
        for words, text in ((["txn"], "\nget k --prefx\n\n\n"),
                            (["watch", "-i"], "watch k --prefx\n")):
            self.assertIn("mean --prefix?", run_ctl(self.at, *words, input=text).stderr)
        self.assertTrue(self.line("get k --colour", 1).stderr.startswith(
            "Error: unknown flag: --colour\nUsage:\n"))
        for words, meant in ((["--bakup-dir=b"], "--backup-dir"),
                             (["gateway", "start", "--endpoint=a"], "--endpoints")):
            done = subprocess.run([self.program, *words], capture_output=True, text=True,
                                  cwd=self.directory, check=False)
            self.assertIn(f"Did you mean {meant}?", done.stderr)


class EndlessInputs(SlipCase):
    def test_a_command_refuses_an_endless_file(self):
        self.file("old.age").write_text("age-encryption.org/v1\n")
        https = "--endpoints=" + self.server.peer_url.replace("http", "https")
        for text in (f"get k {https} --cacert=/dev/zero",
                     "get k --user=a --password-file=/dev/zero",
                     f"get k {https} --cert=/dev/zero --key=/dev/zero",
                     "snapshot save s.age --recipients=/dev/zero",
                     "snapshot status old.age --identity=/dev/zero"):
            with self.subTest(text):
                done = self.line(text, None)
                self.assertGreater(done.returncode, 0)
                self.assertIn("/dev/zero is larger than the limit of 16 MiB", done.stderr)
        with subprocess.Popen(["tr", "\\0", "a"], stdin=os.open("/dev/zero", os.O_RDONLY),
                              stdout=subprocess.PIPE) as letters:
            done = run_ctl(self.at, "watch", "-i", stdin=letters.stdout, status=3)
        self.assertIn("longer than the limit of 16 MiB", done.stderr)

    def test_a_server_refuses_an_endless_file(self):
        https = f"--listen-client-urls=https://127.0.0.1:{free_port()}"
        ca = "--trusted-ca-file=" + self.path("ca.pem")
        subprocess.run(["openssl", "req", "-x509", "-newkey=rsa:2048", "-nodes", "-subj=/CN=ca",
                        "-keyout", "ca.key", "-out", "ca.pem"], cwd=self.directory, check=True,
                       capture_output=True)
        pair = "--cert-file=" + self.path("ca.pem"), "--key-file=" + self.path("ca.key")
        for number, (flags, limit) in enumerate((
                (["--root-password-file=/dev/zero"], 16),
                (["--auth-token=jwt,sign-method=RS256,priv-key=/dev/zero"], 16),
                ([https, "--cert-file=/dev/zero", "--key-file=/dev/zero"], 16),
                ([https, *pair, ca, "--client-crl-file=/dev/zero"], 128))):
            with self.subTest(flags):
                self.assertIn(f"/dev/zero is larger than the limit of {limit} MiB",
                              self.refusal(self.member(f"m{number}"), *flags))


class RoundedIds(SlipCase):
    @staticmethod
    def rounded(number):
        """As jq prints it, and as `printf %.0f` does."""
        return int(decimal.Decimal(repr(float(number)))), int(float(number))

    def test_a_rounded_member_id_names_the_exact_one(self):
        while True:  # one random ID in a few hundred survives the rounding
            added = self.server.ask("cluster/member/add", {
                "peerURLs": [f"http://127.0.0.1:{free_port()}"], "isLearner": True})
            exact = int(added["member"]["ID"])
            if exact > 1 << 60 and exact not in self.rounded(exact):
                break
            self.line(f"member remove {exact:x}")
        url = f"--peer-urls=http://127.0.0.1:{free_port()}"
        for number in self.rounded(exact):
            for command in ("member remove {}", "member promote {}", "member update {} " + url,
                            "move-leader {}", "member replace {} new " + url):
                for word in (f"{number:x}", number):
                    with self.subTest(command.format(word)):
                        done = self.line(command.format(word), None)
                        self.assertNotEqual(done.returncode, 0)
                        self.assertRegex(done.stderr, f"nearly equal to the ID {exact:x}.*--hex")
        self.assertIn(f'"{exact:x}"', self.line("member list -w json --hex").stdout)
        self.assertEqual(self.line("member remove 1234", 1).stderr,
                         "Error: etcdserver: member not found\n")

    def test_a_rounded_lease_id_names_the_exact_one_but_an_expired_neighbour_does_not(self):
        exact = 0x694d77aa9e38260f
        self.server.ask("lease/grant", {"ID": exact, "TTL": 600})
        for command, status in (("lease revoke", 1), ("lease timetolive", 0),
                                ("put k v --lease", 1), ("lease keep-alive", 1),
                                ("lease keep-alive --once", 2)):
            with self.subTest(command):
                for number in self.rounded(exact):
                    self.assertRegex(self.line(f"{command} {number:x}", status).stderr,
                                     f"nearly equal to the ID {exact:x}.*--hex")
                self.assertNotIn("nearly", self.line(f"{command} {exact - 2:x}", status).stderr)
        self.assertIn(f"{exact:x}", self.line("lease list -w fields --hex").stdout)


class PrintedWords(SlipCase):
    def test_a_negative_lease_id_is_accepted_in_each_form(self):
        for number, text in ((-5, "fffffffffffffffb"), (-5, "-5"), (-5, "-000000000000005"),
                             (-0xd << 56, "-d00000000000000"), (-1 << 63, "8000000000000000"),
                             (-1 << 63, "-8000000000000000")):
            with self.subTest(text):
                self.server.ask("lease/grant", {"ID": number, "TTL": 600})
                listed = f"{number % 2**64:x}"
                self.assertIn(listed, self.line("lease list").stdout)
                self.line(f"put a 1 --lease {text}")
                txn = f'lease("a") = "{text}"\n\nput b 1 --lease={text}\n\n\n'
                self.assertIn("SUCCESS", run_ctl(self.at, "txn", input=txn, status=0).stdout)
                self.assertRegex(self.line(f"lease timetolive {text} --keys").stdout,
                                 r"keys\(\[(a b|b a)\]")
                self.assertIn("TTL(600)", self.line(f"lease keep-alive --once {text}").stdout)
                self.assertIn("granted", self.line(f"lease timetolive -- {text}").stdout)
                self.assertEqual(self.line(f"lease revoke {text}").stdout,
                                 f"lease {listed} revoked\n")
                self.assertEqual(self.line("get a").stdout, "")

    def test_a_restore_blames_the_name_that_no_member_list_can_hold(self):
        for flags in ("--name a,b", "--name a=b", "--name a,b --initial-cluster a,b=http://a:2380"):
            self.assertIn("--name cannot be", self.line(f"snapshot restore s {flags}", None).stderr)

    def test_other_words_are_no_lease_ids(self):
        for text in ("10000000000000000", "-- -8000000000000001"):
            self.assertIn("is not a lease ID", self.line(f"lease revoke {text}", None).stderr)
        self.assertIn("needs an argument", self.line("lease revoke -d", 1).stderr)
        self.assertIn("expired", self.line("lease timetolive --password -5 7").stdout)

    def test_no_message_shows_the_password_of_an_endpoint(self):
        address = f"ann:sec@ret@127.0.0.1:{free_port()}"
        for url in (f"http://{address}", f"https://{address}"):
            for text in ("get k", "endpoint health", "endpoint status", "endpoint hashkv", "defrag",
                         "status", "snapshot save s.db", "move-leader 1", "migrate check"):
                with self.subTest(url=url, text=text):
                    done = run_ctl(f"--endpoints={url}", "--command-timeout=200ms", *text.split(),
                                   cwd=self.directory)
                    self.assertIn("ann:***@127.0.0.1", done.stdout + done.stderr)
                    self.assertNotRegex(done.stdout + done.stderr, "sec@|ret@")
            done = run_ctl("--v2", "--debug", f"--endpoints={url}", "ls")
            self.assertIn("ann:***@127.0.0.1", done.stderr)
            self.assertNotRegex(done.stderr, "sec@|ret@")

    def test_an_endpoint_with_a_password_still_works(self):
        self.enable_auth(self.server)
        url = self.server.url.replace("://", "://ann:secret@")
        words = (f"--endpoints={url}", "--user=root:pw")
        run_ctl(*words, "put", "k", "v", status=0)
        done = run_ctl(*words, "endpoint", "hashkv", status=0)
        self.assertEqual((done.stdout.split(",")[0], done.stderr),
                         (url.replace("secret", "***"), ""))

    def test_migrate_escapes_the_name_of_a_member(self):
        at = endpoints(self.single(name="b\x1b[7m"))
        screen = self.on_terminal(at, "migrate", "status")
        self.assertIn(r'"b\x1b[7m"', screen)
        self.assertNotIn("\x1b[7m", screen)


if __name__ == "__main__":
    main(side_by_side=True)
