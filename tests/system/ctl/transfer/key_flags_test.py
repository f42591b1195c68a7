"""put --ttl, put --file, del --dry-run, txn --file, watch -w ndjson and watch --resume."""

import json
import os
import pty
import re
import select
import signal
import socket
import subprocess

from store_case import WAIT_SECONDS, StoreCase, as_saved
from support.cases.shared_server import main
from support.encoding import b64

RESUME = ("watch", "app/", "--prefix", "-w=ndjson", "--resume=position")


class PutTest(StoreCase):
    def test_a_ttl_is_seconds_or_a_duration(self):
        for typed, seconds in (("300", 300), ("090", 90), ("90s", 90), ("1h30m", 5400),
                               ("90.5s", 91)):
            self.assertEqual(self.ctl("put", "k", typed, "--ttl", typed), "OK\n")
            self.assertEqual((self.pairs(), self.granted_ttl(b"k")),
                             ({b"k": typed.encode()}, seconds))

    def test_a_put_that_fails_leaves_no_lease(self):
        for flags in (["--ttl=0"], ["--ttl=-5s"], ["--ttl="], ["--ttl=soon"], ["--ttl=9000000001"],
                      ["--ttl=5", "--lease=1"], ["--ttl=5", "--ignore-lease"]):
            self.assertIn("--ttl", self.refused(128, "put", "k", "v", *flags))
        self.assertIn("key not found", self.refused(1, "put", "k", "--ignore-value", "--ttl=1h"))
        self.assertIn("not provided", self.refused(1, "put", "", "v", "--ttl=1h"))
        self.assertIn("too large", self.refused(1, "put", "k", "--ttl=1h", stdin=b"v" * 1_600_000))
        self.assertEqual((self.pairs(), self.leases()), ({}, []))

    def test_a_file_is_stored_byte_for_byte(self):
        for content in (b"\xff\xfe" + bytes(range(256)) + b"\r\n", b""):
            self.ctl("put", "k", "--file", self.write("f", content))
            self.ctl("put", "piped", "--file=-", stdin=content)
            self.assertEqual(self.pairs(), {b"k": content, b"piped": content})
        before = self.revision()
        self.assertIn("no such file", self.refused(1, "put", "k", "--file=none"))
        self.assertIn("is a directory", self.refused(1, "put", "k", "--file=."))
        self.assertIn("is empty", self.refused(1, "put", "k", "--file=", stdin=b"v"))
        self.write("large", b"v" * 3_000_000)
        self.assertIn("--max-request-bytes", self.refused(1, "put", "k", "--file=large"))
        self.refused(128, "put", "k", "v", "--file=f")
        self.assertEqual(self.revision(), before)


class DelAndTxnTest(StoreCase):
    def test_a_dry_run_lists_the_keys_that_del_deletes(self):
        pairs = {b"a": b"1", b"a\x1b[2J": b"\xff", **{b"b%02d" % i: b"" for i in range(70)}}
        for words in (["a"], ["none"], ["a", "--prefix"], ["b10", "--from-key"], ["", "--prefix"],
                      ["a", "b40", "--range"]):
            with self.subTest(words):
                self.store(pairs)
                told = json.loads(self.ctl("del", *words, "--dry-run", "-w=json"))
                self.assertEqual(self.pairs(), pairs)
                self.assertEqual(told["would_delete"], int(self.ctl("del", *words)))
                self.assertEqual([kv["key"].encode() for kv in told["kvs"]],
                                 sorted(pairs.keys() - self.pairs().keys()))
        self.store(pairs)
        self.assertEqual(self.ctl("del", "a", "b", "--dry-run", "--prev-kv"),
                         'a\n1\n"a\\x1b[2J"\n"\\xff"\nwould delete 2 keys\n')

    def test_a_transaction_runs_however_its_file_was_saved(self):
        text = '# swap\nvalue("k") = "ö"\n\nput k "ü ü"\n# done\n\nput k ö\n'
        for how, content in as_saved(text).items():
            with self.subTest(how):
                self.clear()
                self.store({b"k": b"other"})
                self.write("f", content)
                self.assertEqual(self.ctl("txn", "--file=f"), "FAILURE\n\nOK\n")
                self.assertEqual(self.ctl("txn", "--file=f"), "SUCCESS\n\nOK\n")
                self.assertEqual(self.pairs(), {b"k": "ü ü".encode()})
        self.assertEqual(self.ctl("txn", "--file=-", stdin=b"\ndel k"), "SUCCESS\n\n1\n")

    def test_a_bad_line_of_a_transaction_is_named(self):
        start = 'version("k") = "0"\n\nput k v\n'
        for content, expected in (
                ("put k v\n", "line 1: .*empty line before"), ("", "line 1: "),
                ('mod("k") >\n', "line 1: malformed"), (start + "putt a b\n", "line 4: invalid"),
                (start + "put a\n", "line 4: put needs"),
                *((start + line, "line 4: only straight quotes around a whole word") for line in (
                    'put app/name="my app"', "put a='b c'", "put “my key”", 'get a/"b c" --prefix',
                    'put {"a":"b c"}')),
                (start + 'put "app/name"=demo', "line 4: text follows a closing quote"),
                (start + "put my\\ key", "line 4: a backslash"),
                (start + 'put a "C:\\data"', "line 4: unknown escape"),
                (start + "put a -5", "line 4: .*put -- before"),
                (start + "delete a", 'line 4: .*unknown command "delete"'),
                (start + "get", "line 4: .*get needs a key"),
                ('mod(k) > "0"', "line 1: .*the key must be in straight double quotes"),
                ('mod("k") > 0', "line 1: .*the value must be in straight double quotes"),
                ('mod("k")>"0"', "line 1: .*a space on each side"),
                ('mod("k") >"0"', "line 1: .*a space on each side"),
                ('mod("k") >= "0"', 'line 1: .*unknown operator ">="; choose'),
                ('mod("k") > "x"', "line 1: .*mod needs a whole number"),
                ('size("k") > "0"', 'line 1: .*unknown target "size"; choose'),
                (start + "put a b c\n", "line 4: .*quotes"),
                (start + "\nget a\n\nput a b\n", "line 7: .*three parts"),
                ('mod("a") = "5" && mod("b") = "6"\n', "line 1: .*&&.* follows the comparison"),
                (start + 'del "app/old key\n', "line 4: a quote is not closed"),
                (start + "put a 'b\n", "line 4: a quote is not closed"),
                (start + "del app/old key\n", "line 4: .*--range"),
                (start + "del app/a #old\n", "line 4: a comment needs"),
                (start + "get app/a #old\n", "line 4: a comment needs"),
                ("\n\nput k v\n", "line 3: .*never run"), ("\n" + start, "line 2: a comparison"),
                (start.encode() + b"put a \xf6\n", "line 4: this is not UTF-8")):
            with self.subTest(content):
                self.assertRegex(self.refused(3, "txn", "--file", self.write("f", content)),
                                 "^Error: f, " + expected)
        self.assertEqual(self.pairs(), {})

    def test_a_txn_file_takes_quotes_and_the_range_flag(self):
        self.store({b"a": b"", b"b": b""})
        self.ctl("txn", "--file=-", stdin=b'\ndel a c --range\nput x "#fff"\nput y it\'s#1\n')
        self.assertEqual(self.pairs(), {b"x": b"#fff", b"y": b"it's#1"})
        self.ctl("txn", "--file=-", stdin=b"""\nput x {"a":"b"}\nput 5" "a disk"\nput it's don't""")
        self.assertEqual(self.pairs(), {b"x": b'{"a":"b"}', b"y": b"it's#1", b'5"': b"a disk",
                                        b"it's": b"don't"})
        self.ctl("del", "5", "j", "--range")

    def test_a_transaction_on_standard_input_drops_nothing(self):
        for text, cause in (('\nput name="my app"', "only straight quotes"),
                            ('\nput a "open', "a quote is not closed"),
                            ('\ndel "a b', "a quote is not closed"),
                            ("\nput k two words --prev-kv", "a key and one value"),
                            ("\nput k bug #5", "a key and one value.*a comment's #"),
                            ("\nget k #note", "a comment cannot follow a single key"),
                            ("\nput a 1\ndel k #old", "a comment cannot follow a single key"),
                            ('mod("a") > "0"\n\nput a 1\n\n\nput b 2', "follows the third"),
                            ('mod("a") > "0"\n\n\nput a 1\n\n\ndel b', "follows the third"),
                            ("\n\n\nput a 1", "follows the third"),
                            ("\nget a && put b c", "its own line"),
                            ('mod("a") = "0" && mod("b") = "6"\n\nput k v', "&&.* follows"),
                            ("\nput a 1\n\nput b 2", "never run"),
                            ('mod("k")>"0"', "a space on each side")):
            self.assertRegex(self.refused(3, "txn", stdin=text.encode() + b"\n\n\n"), cause)
        self.assertEqual(self.pairs(), {})
        self.ctl("txn", stdin=b'mod("a") = "0" #new\n\nput a #fff\nput b c # "x", "y"\n'
                              b'put d "e f" --lease 0\nput it\'s {"a":1}\nget a z\nget #a #b\n\n\n')
        self.assertEqual(self.pairs(),
                         {b"a": b"#fff", b"b": b"c", b"d": b"e f", b"it's": b'{"a":1}'})


class TerminalTest(StoreCase):
    VALUE = 'é "\\\t\x1b[2J\x9b\r'.encode() + b"\xffend"
    SHOWN = 'é "\\\t\\x1b[2J\\u009b\\r\\xffend'.encode()

    def on_terminal(self, *words):
        """What both outputs show, up to the word `end`."""
        reader, terminal = pty.openpty()
        self.addCleanup(os.close, reader)
        process = subprocess.Popen(self.command(*words), stdout=terminal, stderr=terminal,
                                   cwd=self.directory)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        os.close(terminal)
        shown = b""
        while b"end" not in shown:
            self.assertTrue(select.select([reader], [], [], WAIT_SECONDS)[0], shown)
            shown += os.read(reader, 4096)
        return shown

    def test_only_a_terminal_gets_escapes_and_only_with_a_new_flag(self):
        self.write("value", self.VALUE)
        self.write("txn", "\nget k\n")
        revision = self.store({b"k": self.VALUE})
        watch = ("watch", "k", f"--rev={revision}")
        self.assertIn(self.SHOWN, self.on_terminal(*watch, "--resume=position"))
        self.assertIn(self.VALUE, self.on_terminal(*watch))
        for words in (["txn", "--file=txn"], ["put", "k", "--file=value", "--prev-kv"],
                      ["put", "k", self.VALUE, "--ttl=1h", "--prev-kv"]):
            with self.subTest(words):
                self.assertIn(self.SHOWN, self.on_terminal(*words))
                self.assertIn(self.VALUE, self.run_ctl(*words).stdout)
        self.assertIn(self.VALUE, self.on_terminal("put", "k", "v", "--prev-kv"))

    def test_the_errors_of_a_transaction_are_escaped(self):
        for content in ("\x1b[2Jend\n", "\nget k --\x1b[2Jend\n"):
            shown = self.on_terminal("txn", "--file", self.write("f", content))
            self.assertIn(b"\\x1b[2Jend", shown)
            self.assertNotIn(b"\x1b", shown)


class WatchTest(StoreCase):
    def position(self):
        if not os.path.exists(self.path("position")):
            return 0
        return int(re.search(rb"next_revision (\d+)", self.read("position"))[1])

    def keys(self, watch, count):
        return [json.loads(self.read_line(watch))["key"] for _ in range(count)]

    def begin(self):
        """A first run that sees no event, and crashes."""
        watch = self.start(*RESUME)
        self.wait_for(self.position)
        watch.kill()
        watch.wait()

    def test_each_event_is_a_line(self):
        lease = self.ask("lease/grant", TTL=100, ID=255)["ID"]
        first = self.store({b"a": "é\n\x1b\x9b".encode(), b"b\xff": b""})
        self.store({b"a": b"\xff"}, lease=lease)
        self.ask("kv/deleterange", key=b64(b"a"))
        watch = self.start("watch", "", "--prefix", f"--rev={first}", "--prev-kv", "-w", "ndjson")
        text = '"é\\n\\u001b\\u009b"'
        self.assertEqual([self.read_line(watch).decode() for _ in range(4)], [
            f'{{"type":"PUT","revision":{first},"key":"a","value":{text},"version":1}}\n',
            f'{{"type":"PUT","revision":{first},"key_base64":"Yv8=","value":"","version":1}}\n',
            f'{{"type":"PUT","revision":{first + 1},"key":"a","value_base64":"/w==","version":2,'
            f'"lease":"00000000000000ff","prev_value":{text}}}\n',
            f'{{"type":"DELETE","revision":{first + 2},"key":"a","prev_value_base64":"/w=="}}\n'])
        self.assertIn("unsupported output format", self.refused(4, "put", "c", "v", "-w=ndjson"))

    def test_runs_that_append_to_a_file_hold_each_event_once(self):
        self.begin()
        for count, key in enumerate((b"app/1", b"app/2", b"app/3"), 1):
            self.store({key: b"", b"other": b""})
            with open(self.path("log"), "ab") as log:
                watch = self.start(*RESUME, "--rev=1", stdout=log)  # the file comes before --rev
            self.wait_for(lambda: self.read("log").count(b"\n") >= count)
            watch.terminate()
            self.assertEqual(watch.wait(WAIT_SECONDS), -signal.SIGTERM)
        self.assertEqual([json.loads(line)["key"] for line in self.read("log").splitlines()],
                         ["app/1", "app/2", "app/3"])

    def test_a_reader_that_dies_at_any_line_gets_that_line_again(self):
        self.begin()
        start = self.read("position")
        for keys in (["app/1"], ["app/2", "app/3", "app/4"], ["app/5"]):
            self.store({key.encode(): b"" for key in keys})
        for taken, again in enumerate(("app/1", "app/1", "app/2", "app/2", "app/2", "app/5")):
            for is_watch_killed in (False, True):
                with self.subTest(taken=taken, is_watch_killed=is_watch_killed):
                    self.write("position", start)
                    watch = self.start(*RESUME)
                    self.assertEqual(self.keys(watch, taken),
                                     [f"app/{i + 1}" for i in range(taken)])
                    if is_watch_killed:
                        watch.kill()
                    watch.stdout.close()
                    if taken == 5:
                        watch.terminate()  # an idle watch takes seconds to miss its reader
                    watch.wait(WAIT_SECONDS)
                    watch = self.start(*RESUME)
                    first = self.keys(watch, 1)[0]
                    watch.kill()
                    watch.wait()
                    self.assertLessEqual(first, again)
                    if not is_watch_killed and taken in (1, 4, 5):
                        self.assertEqual(first, again)

    def test_a_socket_is_like_a_pipe(self):
        self.begin()
        start = self.read("position")
        revisions = [self.store({b"app/%d" % i: b""}) for i in range(4)]
        for taken in (0, 1, 3):
            with self.subTest(taken):
                self.write("position", start)
                reader, writer = socket.socketpair()
                with reader, writer, reader.makefile("rb", buffering=0) as lines:
                    reader.settimeout(WAIT_SECONDS)
                    watch = self.start(*RESUME, stdout=writer)
                    for _ in range(taken):
                        lines.readline()
                    reader.recv(1, socket.MSG_PEEK)  # the next line dies with the reader
                self.assertEqual(watch.wait(WAIT_SECONDS), 1)
                self.assertEqual(self.position(), revisions[max(taken - 1, 0)])

    def test_a_short_run_into_a_pipe_repeats_its_last_revision(self):
        self.begin()
        self.store({b"app/1": b""})
        self.store({b"app/2": b""})
        for expected in (["app/1", "app/2"], ["app/2"], ["app/2"]):
            watch = self.start(*RESUME)
            self.assertEqual(self.keys(watch, len(expected)), expected)
            watch.terminate()
            watch.wait(WAIT_SECONDS)

    def test_a_signal_stops_a_watch_whose_output_is_full(self):
        self.begin()
        revision = self.store({b"app/1": b"v" * 1_000_000})
        for number, command in ((signal.SIGINT, []), (signal.SIGTERM, []),
                                (signal.SIGTERM, ["--", "true"])):
            # A shell's background job would pass on an ignored SIGINT.
            before = signal.signal(signal.SIGINT, signal.default_int_handler)
            watch = self.start(*RESUME, *command)
            signal.signal(signal.SIGINT, before)
            self.assertTrue(select.select([watch.stdout], [], [], WAIT_SECONDS)[0])
            watch.send_signal(number)
            self.assertEqual((watch.wait(WAIT_SECONDS), self.position()), (-number, revision))

    def test_a_torn_line_is_ended(self):
        self.begin()
        start = self.read("position")
        self.store({b"app/1": b""})
        for before, kept in ((b'{"type":"PU', [b'{"type":"PU']), (b"{}\n", [b"{}"]), (b"", [])):
            self.write("position", start)
            with open(self.path(self.write("log", before)), "ab") as log:
                watch = self.start(*RESUME, stdout=log)
            self.wait_for(lambda: b"app/1" in self.read("log"))
            watch.terminate()
            watch.wait(WAIT_SECONDS)
            *old, new = self.read("log").splitlines()
            self.assertEqual((old, json.loads(new)["key"]), (kept, "app/1"))

    def test_a_command_runs_without_a_variable_that_is_too_large(self):
        self.begin()
        fitting = 128 * 1024 - len('ETCD_WATCH_VALUE=""\0')
        for value in (b"v" * fitting, b"v" * (fitting + 1), b"\xff" * 40_000):
            self.store({b"app/1": value})
        self.store({b"app/" + b"k" * 140_000: b""})
        last = self.store({b"app/2": b"last"})
        script = ('echo ${#ETCD_WATCH_KEY} ${#ETCD_WATCH_VALUE} >>seen; '
                  'test "$ETCD_WATCH_VALUE" != \\"last\\"')
        done = self.run_ctl(*RESUME, "--", "sh", "-c", script,
                            env={**os.environ, "ETCD_WATCH_VALUE": "inherited"})
        self.assertEqual(self.read("seen"), b"7 %d\n7 0\n7 0\n0 2\n7 6\n" % (fitting + 2))
        self.assertEqual((done.stderr.count(b"too large"), self.position()), (3, last))
        self.assertIn(b"--settle instead of --resume", done.stderr)

    def test_a_command_that_fails_gets_its_whole_revision_again(self):
        self.begin()
        self.store({b"app/1": b""})
        self.store({b"app/2": b"", b"app/3": b""})
        self.store({b"app/4": b""})
        for failing in ("app/3", "app/4"):
            script = f'echo $ETCD_WATCH_KEY >>seen; test $ETCD_WATCH_KEY != \\"{failing}\\"'
            self.assertEqual(self.run_ctl(*RESUME, "--", "sh", "-c", script).returncode, 1)
        self.assertEqual(re.findall(rb"\d", self.read("seen")), b"1 2 3 2 3 4".split())

    def test_output_that_cannot_be_written_does_not_count(self):
        self.begin()
        before = self.position()
        self.store({b"app/1": b""})
        with open("/dev/full", "wb") as full:
            watch = self.start(*RESUME, stdout=full)
        self.assertIn(b"cannot write the output", watch.communicate(timeout=WAIT_SECONDS)[1])
        self.assertEqual(self.position(), before)

    def test_a_compaction_of_unseen_changes_is_an_error_at_every_start(self):
        self.store({b"app/1": b""})
        self.begin()
        self.ask("kv/deleterange", key=b64(b"app/1"))
        self.ask("kv/compaction", revision=self.revision(), physical=True)
        # The deletion is in the compaction's own revision. It is shown, or its loss is reported.
        start = self.read("position")
        done = self.run_ctl(*RESUME, "--", "false")
        self.assertRegex(done.stdout + done.stderr, b'"DELETE"|a compaction has removed')
        self.ask("kv/compaction", revision=self.store({b"other": b""}))
        for _ in range(2):
            self.assertIn("a compaction has removed the changes", self.refused(5, *RESUME))
        self.assertEqual(self.read("position"), start)

    def test_a_quiet_watch_moves_its_position_and_prints_nothing(self):
        if "storageVersion" not in self.ask("maintenance/status"):
            self.skipTest("this server's responses to progress requests may overtake events")
        self.begin()
        revision = self.store({b"other": b""})
        watch = self.start(*RESUME)
        self.wait_for(lambda: self.position() == revision + 1)
        self.store({b"app/1": b""})
        self.assertEqual(self.keys(watch, 1), ["app/1"])

    def test_a_file_of_another_watch_is_refused_and_kept(self):
        self.begin()
        good = self.read("position")
        self.assertIn('a watch of the keys from "app/" to "app0", not of the key "app/"',
                      self.refused(3, "watch", "app/", "--resume=position"))
        for content, expected in (
                (re.sub(rb"cluster \w+", b"cluster 1", good), "belongs to cluster 1, but"),
                (re.sub(rb"revision \d+", b"revision 99999", good), "it is new or was restored"),
                (good[:30], "is corrupt"), (b"my notes\n", "not written by watch --resume")):
            self.write("position", content)
            self.assertIn(expected, self.refused(3, *RESUME))
            self.assertEqual(self.read("position"), content)
        self.assertIn("regular file", self.refused(3, "watch", "a", "--resume=."))
        self.assertIn("could not open", self.refused(1, "watch", "a", "--resume=none/position"))
        self.refused(128, "watch", "-i", "--resume=other")


class StandardInputTest(StoreCase):
    def start_reading(self, stdin, *words):
        process = subprocess.Popen(self.command(*words), stdin=stdin, stdout=subprocess.DEVNULL)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def test_txn_reads_in_blocks_and_leaves_the_rest(self):
        if not os.path.exists("/proc/self/io"):
            self.skipTest("the kernel does not count reads")
        value = "v" * 20_000
        for encoding in ("utf-8", "utf-16"):
            text = f"\nput k {value}\n\n\n".encode(encoding) + b"rest"
            readers = [os.open(self.path(self.write("f", text)), os.O_RDONLY)]
            for reader, writer in (os.pipe(), [end.detach() for end in socket.socketpair()]):
                os.write(writer, text)
                os.close(writer)
                readers.append(reader)
            for reader in readers:
                self.addCleanup(os.close, reader)
                self.clear()
                txn = self.start_reading(reader, "txn")
                os.waitid(os.P_PID, txn.pid, os.WEXITED | os.WNOWAIT)
                counts = self.read(f"/proc/{txn.pid}/io").split()
                self.assertLess(int(counts[counts.index(b"syscr:") + 1]), 1000)
                self.assertEqual((self.pairs(), os.read(reader, 9)),
                                 ({b"k": value.encode()}, b"rest"))

    def test_transactions_may_share_their_input(self):
        with open(self.path(self.write("f", b"\nput a 1\n\n\n\nput b 2\n\n\n")), "rb") as both:
            for _ in range(2):
                self.assertEqual(self.start_reading(both, "txn").wait(WAIT_SECONDS), 0)
        self.assertEqual(self.pairs(), {b"a": b"1", b"b": b"2"})

    def test_a_pause_in_a_non_blocking_pipe_is_not_its_end(self):
        for words, first, second in ((["put", "k"], b"a", b"b"),
                                     (["txn"], b'mod("none") > "0"\n\n\nput k a', b"b\n")):
            self.clear()
            reader, writer = os.pipe2(os.O_NONBLOCK | os.O_CLOEXEC)
            self.addCleanup(os.close, reader)
            os.write(writer, first)
            process = self.start_reading(reader, *words)
            self.wait_for(lambda: not select.select([reader], [], [], 0)[0])
            os.write(writer, second)
            os.close(writer)
            self.assertEqual((process.wait(WAIT_SECONDS), self.pairs()), (0, {b"k": b"ab"}))


if __name__ == "__main__":
    main()
