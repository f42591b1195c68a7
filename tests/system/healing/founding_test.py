"""Machines with --bootstrap-expect on the loopback interface: what they wait for and refuse."""

import contextlib
import http.client
import http.server
import itertools
import json
import os
import shutil
import signal
import threading

from support.cases.member_case import MemberCase, lines_of, main
from support.certificates import issue, make_ca
from support.cluster import start_all
from support.cluster_member import check_everywhere
from support.waiting import WAIT_SECONDS, Wrong, wait_for

WAITING, MISTAKE = "waiting for the other machines", "cannot bootstrap or join a cluster"


def get(port, path):
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=WAIT_SECONDS)
    with contextlib.closing(connection):
        connection.request("GET", path)
        response = connection.getresponse()
        return response.status, response.read().decode()


def await_reason(machine, message, *words):
    def is_said():
        machine.check_alive()
        return any(all(word in line["reason"] for word in words)
                   for line in lines_of(machine, message))
    wait_for(f"{machine.name} logs {words}", is_said)


def wipe(machine, *below):
    machine.kill()
    shutil.rmtree(os.path.join(machine.directory, *below))


def await_voters(machines):
    """Waits until the machines are the voters of one cluster. Returns the cluster's id."""
    def are_voters(machine):
        machine.await_ready()
        with contextlib.suppress(Wrong):
            members = machine.ask("cluster/member/list", {})["members"]
            return (sorted(each.get("name", "") for each in members if not each.get("isLearner"))
                    == sorted(each.name for each in machines))
        return False
    wait_for("all machines vote", lambda: all(map(are_voters, machines)), 3 * WAIT_SECONDS)
    cluster, = {machine.status()["header"]["cluster_id"] for machine in machines}
    return cluster


class Founding(MemberCase):
    def machines(self, names, expected=3):
        """They are not started yet. --join names all of them."""
        machines = [self.member(name, f"--bootstrap-expect={expected}") for name in names]
        for machine in machines:
            machine.flags.append("--join=" + ",".join(each.url for each in machines))
            self.addCleanup(self.show_log, machine)
        return machines

    def show_log(self, machine):
        if machine.process is not None:
            print(f"---- {self.id()}: {machine.name}\n{machine.log()[-3000:]}")

    def test_a_waiting_machine_names_the_missing_peers_is_alive_and_stops_at_once(self):
        a, b, c = self.machines("abc")
        a.spawn()
        await_reason(a, WAITING, b.url, c.url, "connection refused")
        self.assertEqual(get(a.port, "/livez"), (200, "ok\n"))
        self.assertEqual(get(a.port, "/readyz")[0], 503)
        a.process.terminate()
        self.assertEqual(a.process.wait(WAIT_SECONDS), -signal.SIGTERM)

    def test_a_reason_that_never_repeats_is_logged(self):
        numbers = itertools.count()

        class Proxy(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.wfile.write(b"HTTP/1.0 502 Bad Gateway\r\n\r\nrequest %d" % next(numbers))

        proxy = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Proxy))
        threading.Thread(target=proxy.serve_forever).start()
        self.addCleanup(proxy.shutdown)
        machine = self.member("a", "--bootstrap-expect=3", f"--join=127.0.0.1:{proxy.server_port}")
        machine.spawn()
        await_reason(machine, WAITING, "status 502: request")

    def test_three_of_four_found_the_cluster_and_the_fourth_joins(self):
        machines = self.machines("dcba")
        start_all(machines)
        cluster = await_voters(machines)
        founded = [line for each in machines for line in lines_of(each, "bootstrapping a cluster")]
        self.assertEqual([(int(line["cluster-id"], 16), line["initial-cluster"].count("="))
                          for line in founded], 3 * [(int(cluster), 3)])

    def test_an_initial_member_without_its_log_gets_a_new_identity(self):
        machines = a, b, c = self.machines("abc")
        start_all(machines)
        a.put("key", "kept")
        old = c.id()
        # The promise would lead back to the old identity.
        self.assertFalse(os.path.exists(os.path.join(c.directory, "member", "founding")))
        wipe(c, "member", "wal")
        for name in os.listdir(os.path.join(c.directory, "member")):
            if name.startswith("table.db"):
                os.remove(os.path.join(c.directory, "member", name))
        c.start()
        await_voters(machines)
        self.assertNotEqual(c.id(), old)
        check_everywhere(machines, {"key": "kept"})

    def test_empty_machines_form_no_cluster_while_an_absent_machine_may_have_data(self):
        machines = a, b, c = self.machines("abc", expected=2)
        start_all(machines)
        await_voters(machines)
        c.kill()
        for machine in (a, b):
            wipe(machine)
        for machine in (a, b):
            os.remove(machine.log_file)
            machine.spawn()
        for machine in (a, b):
            await_reason(machine, WAITING, f"from {c.url} (connect: connection refused).")
        c.spawn()
        for machine in (a, b):
            await_reason(machine, WAITING, "c is a member", "has no leader")
        # Once the last copy is gone too, they begin anew.
        wipe(c)
        c.spawn()
        await_voters(machines)

    def test_machines_that_expect_different_numbers_wait_until_that_is_mended(self):
        machines = a, b = self.machines("ab", expected=2)
        a.spawn("--bootstrap-expect=1")
        b.spawn()
        await_reason(a, MISTAKE, "b has --bootstrap-expect=2, and this machine has 1")
        await_reason(b, MISTAKE, "a has --bootstrap-expect=1, and this machine has 2")
        a.kill()
        a.spawn("--initial-cluster-token=other")
        await_reason(b, MISTAKE, "a has a different --initial-cluster-token")
        a.kill()
        a.spawn()
        await_voters(machines)

    def test_two_machines_cannot_share_a_name_or_a_peer_url(self):
        a, b = self.machines("ab", expected=2)
        a.spawn()
        b.spawn("--name=a")
        await_reason(a, MISTAKE, "two machines have the name a", a.peer_url, b.peer_url)
        b.kill()
        b.spawn(f"--initial-advertise-peer-urls={a.peer_url}")
        await_reason(a, WAITING, f"two machines claim the peer URL {a.peer_url}")

    def test_a_peer_url_in_the_list_is_explained(self):
        a = self.member("a", "--bootstrap-expect=1")
        a.spawn(f"--join={a.peer_url}")
        await_reason(a, WAITING, "this is a peer URL, but --join takes client URLs")

    def test_a_promise_outlasts_a_crash_and_is_called_off_when_an_initial_member_is_wiped(self):
        machines = a, b = self.machines("ab", expected=2)
        # Where b wants to write its promise there is a directory, so b ends before it promises.
        os.makedirs(os.path.join(b.directory, "member", "founding.part"))
        a.spawn()
        self.assertIn("cannot write", self.refusal(b))
        before = json.loads(get(a.peer_port, "/founding")[1])["waiting"]["promise"]
        self.assertEqual([each["name"] for each in before["founders"]], ["a", "b"])
        a.kill()
        self.assertIn("start with that name and URL", self.refusal(a, "--name=z"))
        a.spawn()
        await_reason(a, WAITING, b.url)
        after = json.loads(get(a.peer_port, "/founding")[1])["waiting"]["promise"]
        self.assertEqual(after, before)
        wipe(b)
        b.spawn()
        await_voters(machines)

    def test_a_machine_joins_a_cluster_that_was_started_in_another_way(self):
        a = self.single()
        b = self.member("b", "--bootstrap-expect=1", f"--join={a.url}")
        b.spawn()
        await_voters([a, b])

    def test_settings_that_cannot_work_are_refused(self):
        a, = self.machines("a")
        self.assertIn("such as 3", self.refusal(a, "--bootstrap-expect=-1"))
        self.assertIn("remove one", self.refusal(a, "--initial-cluster-state=existing"))
        self.assertIn("cannot reach this one at localhost", self.refusal(
            a, "--join=db1.invalid", "--initial-advertise-peer-urls=http://localhost:2380"))

    def with_peer_tls(self, machine, ca):
        """Returns the flags for a certificate from `ca`. The machine trusts only "ca"."""
        if not os.path.exists(self.path(f"{ca}.crt")):
            make_ca(self.directory, ca)
        name = f"{machine.name}-{ca}"
        issue(self.directory, name, ca, "IP:127.0.0.1")
        return [f"--listen-peer-urls={machine.peer_url.replace('http:', 'https:')}",
                f"--peer-cert-file={self.path(name)}.crt", f"--peer-key-file={self.path(name)}.key",
                f"--peer-trusted-ca-file={self.path('ca.crt')}"]

    def test_with_peer_tls_an_initial_member_needs_a_certificate_of_the_ca(self):
        machines = a, b = self.machines("ab", expected=2)
        a.spawn(*self.with_peer_tls(a, "ca"))
        b.spawn()
        await_reason(a, WAITING, b.peer_url, "it uses http")
        b.kill()
        b.spawn(*self.with_peer_tls(b, "other"))
        await_reason(a, WAITING, b.url, "TLS handshake")
        b.kill()
        b.spawn(*self.with_peer_tls(b, "ca"))
        await_voters(machines)


if __name__ == "__main__":
    main(side_by_side=True)
