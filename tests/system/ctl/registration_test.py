"""`put --keep-alive` keeps a key while a process lives, against Quorate and etcd."""

import json
import os
import shutil
import signal
import threading

from lock_case import LOST, Background, LockCase
from support.cases.member_case import main
from support.cluster import leader_of
from support.ctl import endpoints, run_ctl
from support.etcd import needs_etcd
from support.relay import Network, Relay
from support.waiting import paused, wait_for

KEY = "services/web"
LONG, SHORT = "--ttl=600", "--ttl=6"
PATIENT = ("--command-timeout=60s", "--dial-timeout=60s")
ANN, ROOT = "--user=ann:pw", "--user=root:pw"
# A shell runs a trap only between two commands, so none of them may last.
SERVES = ': >"$1.started"; while :; do sleep 0.1; done'
AGAIN = "is registered again"


class PutLosingRelay(Relay):
    """Breaks the connection in place of the first bytes that the member sends once KEY exists."""

    def __init__(self, member):
        self.member, self.has_lost = member, threading.Event()
        super().__init__(member.port)

    def chunks_of(self, source):
        for chunk in super().chunks_of(source):
            if not self.is_client(source) and not self.has_lost.is_set():
                everything = {"key": "AA==", "range_end": "AA=="}
                if self.member.another_connection().ask("kv/range", everything).get("kvs"):
                    self.has_lost.set()
                    raise ConnectionAbortedError
            yield chunk


class RegistrationCase(LockCase):
    def start(self, *flags):
        self.server = self.single("--bcrypt-cost=4", *flags)
        self.at = [endpoints(self.server), *PATIENT]
        self.admin = list(self.at)

    def become_ann(self, member, access="readwrite"):
        self.enable_auth(member)
        self.admin.append(ROOT)
        self.ctl(*self.admin, "role", "grant-permission", "app", access, "services/", "--prefix")
        self.at.append(ANN)

    def service(self, name, *flags, at=None, prelude=""):
        """Runs JOB while KEY has the value `name`."""
        return Background(self, name, *(at or self.at), "put", KEY, name, "--keep-alive", *flags,
                          *self.job_words(name, prelude)).await_start()

    def value(self):
        return self.ctl(*self.admin, "get", KEY, "--print-value-only").strip()

    def await_value(self, value):
        wait_for(f"the key has the value '{value}'", lambda: self.value() == value)

    def stored(self):
        return json.loads(self.ctl(*self.admin, "get", KEY, "-w", "json"))["kvs"][0]

    def revoke(self):
        self.ctl(*self.admin, "lease", "revoke", f"{self.stored()['lease']:x}")

    def check_nothing_is_left(self):
        self.assertEqual((self.value(), self.ctl(*self.admin, "lease", "list")),
                         ("", "found 0 leases\n"))

    def outlive(self, seconds):
        """Returns once a lease of so many seconds, granted now, has expired."""
        put = [*self.admin, "put", "timer", "set", f"--ttl={seconds}"]
        wait_for("the cluster takes a write", lambda: self.ctl(*put, status=None))
        wait_for("the timer expires", lambda: not self.ctl(*self.admin, "get", "timer"), pause=0.5)


class OfBothServers:
    def test_the_key_lives_as_long_as_the_command(self):
        self.start()
        self.become_ann(self.server)
        put = [*self.at, "put", KEY, "v", LONG, "--keep-alive", "--"]
        get = [self.quoratectl, *self.at, "get", KEY]
        self.assertEqual(self.ctl(*put, *get), f"{KEY}\nv\n")
        self.ctl(*put, "sh", "-c", "exit 7", status=7)
        self.ctl(*put, "no-such-program", status=1)
        flags = ["--if-absent", "--context", "--ttl=1", "-h"]
        self.assertEqual(self.ctl(*put, "echo", *flags).split(), flags)
        self.assertEqual(self.stderr, "")
        self.assertEqual(run_ctl(*put, "cat", input="data", status=0).stdout, "data")
        from_input = [word for word in put if word != "v"]
        self.assertEqual(run_ctl(*from_input, *get, input="-5", status=0).stdout, f"{KEY}\n-5\n")
        self.ctl(*self.at, "put", "other", "v", LONG, "--keep-alive", "--", "echo", status=1)
        self.assertIn("permission denied", self.stderr)
        self.check_nothing_is_left()

    def test_a_successor_keeps_its_key(self):
        self.start()
        self.become_ann(self.server)
        old, new = self.service("old", LONG), self.service("new", LONG)
        old.await_text("another client has written")
        written = self.stored()
        old.finish()
        old.expect(0)
        self.assertEqual(self.stored(), written)
        self.service("brief", LONG).finish()
        new.await_text(AGAIN)
        self.assertEqual(self.value(), "new")

    def test_a_key_that_disappears_is_put_again(self):
        self.start()
        self.become_ann(self.server)
        service = self.service("web", LONG)
        for times, take_away in enumerate((lambda: self.ctl(*self.admin, "del", KEY), self.revoke)):
            take_away()
            wait_for("it is back", lambda n=times: service.said().count(AGAIN) > n)
            self.assertEqual(self.value(), "web")
        service.finish()
        service.expect(0)
        self.check_nothing_is_left()

    def test_if_absent_holds_the_key_like_a_lock(self):
        self.start()
        self.become_ann(self.server)
        losses = ((lambda: self.ctl(*self.admin, "del", KEY), ""), (self.revoke, ""),
                  (lambda: self.ctl(*self.admin, "put", KEY, "other"), "other"))
        for number, (take_away, left) in enumerate(losses):
            holder = self.service(f"holder{number}", LONG, "--if-absent")
            self.assertEqual(self.ctl(*self.at, "put", KEY, "v", LONG, "--keep-alive",
                                      "--if-absent", "--", "echo", "ran", status=9), "")
            take_away()
            holder.expect(LOST, f'the key "{KEY}" was lost')
            self.assertFalse(self.is_any_job_running())
            self.assertEqual(self.value(), left)
        self.ctl(*self.admin, "del", KEY)
        bare = Background(self, "bare", *self.at, "put", KEY, "v", LONG, "--keep-alive",
                          "--if-absent")
        bare.await_text("OK\n")
        self.ctl(*self.admin, "del", KEY)
        bare.expect(LOST, "was lost")
        self.check_nothing_is_left()

    def test_a_user_that_may_not_read_registers_again_too(self):
        self.start()
        self.become_ann(self.server, "write")
        service = self.service("web", SHORT)
        self.revoke()
        service.await_text(AGAIN)
        self.await_value("web")


class OfQuorate(OfBothServers, RegistrationCase):
    def test_signals(self):
        self.start()
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            bare = Background(self, "bare", *self.at, "put", KEY, "v", LONG, "--keep-alive")
            bare.await_text("OK\n")
            bare.process.send_signal(number)
            bare.expect(0)
            self.check_nothing_is_left()
        for name, prelude, status in (("plain", "", -signal.SIGTERM),
                                      ("clean", "trap 'exit 0' TERM", 0),
                                      ("failing", "trap 'exit 3' TERM", 3)):
            service = self.service(name, LONG, prelude=f"{prelude}\n{SERVES}")
            service.process.terminate()
            service.expect(status)
            self.check_nothing_is_left()
        self.service("killed", SHORT).process.kill()
        wait_for("the command is gone", lambda: not self.is_any_job_running())
        self.await_value("")

    def test_sighup_is_a_reload_of_the_command_alone(self):
        self.start()
        # The worker would die of SIGHUP. The command kills itself once the file `crash` exists.
        reloads = ("sleep 600 & worker=$!; trap 'sleep 0.2; echo reloaded $(cut -d\" \" -f3 "
                   "/proc/$worker/stat)' HUP\n"
                   ': >"$1.started"; until [ -e crash ]; do sleep 0.1; done; kill -9 $worker $$')
        service = self.service("reloading", LONG, prelude=reloads)
        service.process.send_signal(signal.SIGHUP)
        service.await_text("reloaded S")
        with open(self.path("crash"), "wb"):
            service.expect(255, "signal: killed")
        for name, prelude, number, status in (
                ("plain", "", signal.SIGHUP, -signal.SIGHUP),
                ("crashing", "trap 'kill -9 $$' TERM", signal.SIGTERM, 255)):
            service = self.service(name, LONG, prelude=f"{prelude}\n{SERVES}")
            service.process.send_signal(number)
            service.expect(status)
        self.check_nothing_is_left()

    def test_after_an_outage(self):
        self.start()
        network = Network([self.server])
        service = self.service("web", SHORT, at=[network.endpoints, *PATIENT])
        network.pause()
        self.await_value("")
        network.resume()
        service.await_text(AGAIN)
        self.await_value("web")
        network.pause()
        self.await_value("")
        self.ctl(*self.at, "put", KEY, "successor", LONG)
        network.resume()
        service.await_text("another client has written")
        service.finish()
        service.expect(0)
        self.assertEqual(self.value(), "successor")

    def test_if_absent_ends_its_command_before_the_key_expires(self):
        self.start()
        network = Network([self.server])
        holder = self.service("holder", SHORT, "--if-absent",
                              at=[network.endpoints, "--dial-timeout=60s"])
        network.pause()
        self.await_value("")
        self.assertFalse(self.is_any_job_running())
        network.resume()
        holder.expect(LOST, "terminating the command")
        self.assertEqual(self.value(), "")

    def test_a_restored_cluster_gets_the_key_again(self):
        self.start()
        snapshot = self.path("snapshot.db")
        service = self.service("web", SHORT)
        with paused(service.process):  # the snapshot has the lease, but not the key
            self.ctl(*self.at, "del", KEY)
            self.ctl(*self.at, "snapshot", "save", snapshot)
        self.await_value("web")
        self.server.kill()
        shutil.rmtree(self.server.directory)
        self.ctl("snapshot", "restore", snapshot, f"--data-dir={self.server.directory}",
                 f"--name={self.server.name}",
                 f"--initial-cluster={self.server.name}={self.server.peer_url}",
                 f"--initial-advertise-peer-urls={self.server.peer_url}")
        self.server.start()
        self.await_value("web")
        self.assertTrue(self.is_any_job_running())

    def test_a_lost_response_is_not_a_taken_key(self):
        self.start()
        for flags in ([], ["--if-absent"]):
            relay = PutLosingRelay(self.server)
            self.assertEqual(self.ctl(f"--endpoints={relay.url}", *PATIENT, "put", KEY, "v", LONG,
                                      "--keep-alive", *flags, "--", "echo", "ran"), "ran\n")
            self.assertTrue(relay.has_lost.is_set())
            self.check_nothing_is_left()

    def test_the_key_outlasts_the_leader_and_the_token(self):
        members = self.cluster("abc", "--bcrypt-cost=4", "--auth-token-ttl=1")
        self.at = [endpoints(*members), *PATIENT]
        self.admin = list(self.at)
        leader = leader_of(members)
        self.become_ann(leader)
        holder = self.service("holder", "--ttl=15", "--if-absent")
        written = self.stored()
        leader.kill()
        self.outlive(16)
        self.assertEqual(self.stored(), written)
        holder.finish()
        holder.expect(0)
        self.assertEqual(self.value(), "")

    def test_a_command_that_cannot_start_leaves_the_key_alone(self):
        self.start()
        self.ctl(*self.at, "put", KEY, "old")
        before = self.stored()
        for name, text in (("crlf", b"#!/bin/sh\r\n"), ("marked", b"\xef\xbb\xbf#!/bin/sh\n"),
                           ("foreign", b"#! /no/python -u\n")):
            with open(self.path(name), "wb") as script:
                script.write(text)
            os.chmod(self.path(name), 0o755)
        for program, words in (("./nope", "no such file"), ("nope", "not found"),
                               ("/dev/null", "permission denied"), ("/", "permission denied"),
                               (self.path("crlf"), "Unix line endings"),
                               (self.path("marked"), "byte-order mark"),
                               (self.path("foreign"), "no such file")):
            self.ctl(*self.at, "put", KEY, "v", LONG, "--keep-alive", "--", program, status=1)
            self.assertIn(words, self.stderr)
            self.assertEqual(self.stored(), before)

    def test_a_command_whose_background_work_is_terminated_fails(self):
        self.start()
        self.ctl(*self.at, "put", KEY, "v", LONG, "--keep-alive", "--", "sh", "-c",
                 "sleep 1000 & exit 0", status=255)
        self.assertIn("background work did not finish", self.stderr)
        self.check_nothing_is_left()

    def test_surplus_words_name_what_a_command_needs(self):
        self.start()
        for line, words in (("--keep-alive sleep 1", "needs -- before it"),
                            ("-- sleep 1", "needs --keep-alive"),
                            ("w --keep-alive -- true", "in quotes.\n")):
            self.ctl(*self.at, "put", KEY, "v", LONG, *line.split(), status=128)
            self.assertIn(words, self.stderr)

    def test_mistakes(self):
        self.start()
        for line in ("k v", "k v --ttl=9 --", "--ttl=9 -- k v", "k --ttl=9 -- -5",
                     "k v --ttl=9 true", "k v --ttl=9 --if-value=a", "k v --ttl=9 --lease=1",
                     "k --ttl=9 --ignore-value"):
            self.ctl(*self.at, "put", "--keep-alive", *line.split(), status=128)
        self.ctl(*self.at, "put", KEY, "v", LONG, "--keep-alive", "-w", "table", "--", "touch",
                 self.path("ran"), status=4)
        self.assertFalse(os.path.exists(self.path("ran")))
        self.check_nothing_is_left()


@needs_etcd
class OfEtcd(OfBothServers, RegistrationCase):
    def setUp(self):
        super().setUp()
        self.use_etcd()


if __name__ == "__main__":
    signal.signal(signal.SIGHUP, signal.SIG_DFL)  # under nohup, quoratectl would ignore it too
    main(side_by_side=True)
