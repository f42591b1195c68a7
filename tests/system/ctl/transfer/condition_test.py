"""get --raw, the conditions of put and del, and txn --must-succeed."""

import json
import re

from store_case import WAIT_SECONDS, StoreCase
from support.cases.shared_server import main
from support.ctl import run_ctl
from support.relay import Relay


class RawTest(StoreCase):
    def test_a_value_comes_back_byte_for_byte(self):
        pairs = {b"all": bytes(range(256)), b"line": b"text\n", b"empty": b""}
        self.store(pairs)
        self.run_ctl("snapshot", "save", "s.db", status=0)
        for get in (["get"], ["snapshot", "get", "s.db"]):
            for key, value in pairs.items():
                done = self.run_ctl(*get, key, "--raw", status=0)
                self.assertEqual(done.stdout, value)
                self.run_ctl("put", key, stdin=done.stdout)
            self.assertEqual(self.pairs(), pairs)
            self.assertIn("no key found", self.refused(8, *get, "none", "--raw"))
            for more in ("--prefix", "--hex", "-w=json", "m"):
                self.refused(128, *get, "line", "--raw", more)
        for more in ("--pattern", "--from-key", "--keys-only", "--count-only"):
            self.assertIn(more, self.refused(128, "get", "line", "--raw", more))

    def test_a_past_value_and_the_variables_of_the_output(self):
        old = self.store({b"k": b"old"})
        self.store({b"k": b"new"})
        self.assertEqual(self.ctl("get", "k", "--raw", f"--rev={old}",
                                  variables={"ETCDCTL_WRITE_OUT": "json", "ETCDCTL_HEX": "1"}),
                         "old")


class ResponseLoser(Relay):
    """Drops the connection, or only its responses, once is_applied()."""

    def __init__(self, port, is_applied, closes):
        self.is_applied, self.closes = is_applied, closes
        super().__init__(port)

    def chunks_of(self, source):
        was_applied = self.is_applied()  # a second attempt would get through
        for chunk in super().chunks_of(source):
            if was_applied or self.is_client(source) or not self.is_applied():
                yield chunk
            elif self.closes:
                raise ConnectionAbortedError


class ConditionTest(StoreCase):
    def test_a_write_happens_only_if_its_conditions_hold(self):
        for command in (["put", "k", "new"], ["del", "k"]):
            self.assertIn("does not exist", self.refused(9, *command, "--if-value="))
            self.assertIn("does not exist", self.refused(9, *command, "--if-revision=1"))
        self.assertEqual(self.ctl("put", "k", "1", "--if-absent"), "OK\n")
        at = self.revision()
        self.assertIn(f"exists, and was last changed at revision {at}",
                      self.refused(9, "put", "k", "2", "--if-absent"))
        for command in (["put", "k", "new"], ["del", "k"], ["del", "k", "--dry-run"]):
            for flags in (["--if-revision=0"], [f"--if-revision={at + 1}", "--if-value=1"]):
                self.assertIn("exists", self.refused(9, *command, *flags))
            for flags in (["--if-value", ""], [f"--if-revision={at}", "--if-value=2"]):
                self.assertIn("has another value", self.refused(9, *command, *flags))
        self.assertIn("would delete 1", self.ctl("del", "k", "--if-value=1", "--dry-run"))
        self.assertEqual(self.revision(), at)
        self.assertEqual(self.ctl("put", "k", "--file", self.write("f", ""), "--prev-kv",
                                  f"--if-revision={at}"), "OK\nk\n1\n")
        self.assertEqual(self.ctl("del", "k", "--if-value=", "--prev-kv"), "1\nk\n\n")
        self.ctl("put", "k", "3", "--if-revision=0")
        self.assertEqual(self.pairs(), {b"k": b"3"})

    def test_a_malformed_condition_writes_nothing(self):
        at = self.store({b"k": b"1"})
        for flags in (["--if-revision="], ["--if-revision"], ["--if-value"], ["--if-absent="]):
            self.refused(1, "put", "k", "2", *flags)
            self.refused(1, "del", "k", *flags)
        for flags in (["--if-revision=-1"], ["--if-absent", "--if-value=1"]):
            self.refused(128, "put", "k", "2", *flags)
        for more in ("--prefix", "--from-key", "--pattern", "z"):
            self.assertIn("one key", self.refused(128, "del", "k", "--if-value=1", more))
        self.assertEqual(self.revision(), at)

    def test_no_other_word_swallows_a_condition(self):
        at = self.store({b"k": b"1"})
        for line in ("put k 2 --password --if-absent", "del k --user --if-value=2",
                     "put -- k -5 --if-absent", "put -- k -5 --if-value 2",
                     "del -- +k --if-revision=1", "txn --password --must-succeed"):
            self.refused(128, *line.split())
        self.assertEqual(self.revision(), at)
        self.ctl("put", "--", "--if-value", "--if-absent")
        self.assertEqual(self.pairs()[b"--if-value"], b"--if-absent")

    def test_one_of_several_writers_wins_and_the_losers_leave_no_lease(self):
        writers = [self.start("put", "k", str(n), "--if-absent", "--ttl=1h") for n in range(6)]
        statuses = [writer.wait(WAIT_SECONDS) for writer in writers]
        self.assertEqual(sorted(statuses), [0, 9, 9, 9, 9, 9])
        self.assertEqual(self.pairs(), {b"k": b"%d" % statuses.index(0)})
        [lease] = self.leases()
        self.refused(9, "put", "k", "v", "--if-absent", f"--lease={int(lease):x}")
        self.ctl("put", "other", "v", "--if-absent", f"--lease={int(lease):x}")
        self.assertEqual([kv["lease"] for kv in self.kvs().values()], [lease, lease])

    def test_each_output_format_prints_what_it_prints_without_a_condition(self):
        def output(*words):
            self.clear()
            self.store({b"k": b"1"})
            text = self.run_ctl(*words, "--prev-kv", status=0).stdout
            return len(text) > 20 if "-w=protobuf" in words else re.sub(rb"\d+", b"N", text)

        for command in (["put", "k", "2"], ["del", "k"]):
            for form in ("-w=simple", "-w=json", "-w=fields", "-w=protobuf", "--hex"):
                self.assertEqual(output(*command, form, "--if-value=1"), output(*command, form))
                self.refused(9, *command, form, "--if-value=other")
            at = self.store({b"k": b"1"})
            self.refused(4, *command, "-w=table", "--if-value=1")
            told = json.loads(self.ctl(*command, "-w=json", "--if-value=1"))
            self.assertEqual(told["header"]["revision"], at + 1)

    def test_a_winner_whose_response_is_lost_is_not_told_that_it_has_lost(self):
        for words, closes in ((["put", "k", "v", "--if-absent", "--ttl=1h"], True),
                              (["put", "k", "w", "--if-value=v"], False),
                              (["del", "k", "--if-value=w"], True)):
            before = self.revision()
            relay = ResponseLoser(self.server.client_port, lambda at=before: self.revision() > at,
                                  closes)
            done = run_ctl(f"--endpoints={relay.url},{relay.url}", *words,
                           f"--command-timeout={60 if closes else 5}s", status=1)
            self.assertIn("may have been", done.stderr)
            self.assertEqual((self.revision(), len(self.leases())), (before + 1, 1))

    def test_a_transaction_that_must_succeed(self):
        text = b'version("k") = "0"\n\nput k 1\n\nget k\n'
        for flags in ([], ["--file=-"]):
            self.clear()
            for status, output in ((0, b"SUCCESS\n\nOK\n"), (9, b"FAILURE\n\nk\n1\n")):
                done = self.run_ctl("txn", "--must-succeed", *flags, stdin=text, status=status)
                self.assertEqual(done.stdout, output)
            self.assertIn("FAILURE", self.ctl("txn", *flags, stdin=text))
            self.refused(3, "txn", "--must-succeed", *flags, stdin=b"\n\nput k 2\n\n\n")
        self.clear()
        self.refused(4, "txn", "--must-succeed", "-w=table", stdin=text)
        self.assertEqual(self.pairs(), {})


class AuthTest(StoreCase):
    flags = ["--bcrypt-cost=4"]

    def test_a_denial_is_not_a_failed_condition(self):
        for line in ("user add root:r", "user grant-role root root", "user add u:p", "role add app",
                     "role grant-permission app readwrite k", "role grant-permission app write w",
                     "user grant-role u app", "auth enable"):
            self.run_ctl(*line.split(), status=0)
        put = ("--user=u:p", "put", "--if-absent", "--ttl=1h")
        self.ctl(*put, "k", "v")
        self.refused(9, *put, "k", "other")
        for key in ("w", "foreign"):
            self.assertIn("permission denied", self.refused(1, *put, key, "v"))
        self.assertIn("found 1 leases", self.ctl("--user=root:r", "lease", "list"))
        # The prompt for the password stays out of the value.
        self.assertEqual(self.run_ctl("--user=u", "get", "k", "--raw", stdin=b"p\n").stdout, b"v")
        self.assertEqual(self.ctl("--user=u:p", "del", "k", "--if-value=v"), "1\n")


if __name__ == "__main__":
    main()
