"""Raft messages that have no stream are posted. A long round trip must not limit their rate."""

import contextlib
import queue
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from support.cases.member_case import MemberCase, main
from support.cluster import lead, start_all
from support.ports import free_port
from support.relay import Relay

ONE_WAY_SECONDS = 0.1
TIMING = ("--heartbeat-interval=100", "--election-timeout=2000")
CLIENTS, PUTS_EACH = 100, 5


class LongLink(Relay):
    """Delays all bytes, but does not limit their rate."""

    def chunks_of(self, source):
        in_flight, chunks = queue.Queue(), super().chunks_of(source)

        def receive():
            with contextlib.suppress(OSError):
                for chunk in chunks:
                    in_flight.put((time.monotonic() + ONE_WAY_SECONDS, chunk))
            in_flight.put(None)
        threading.Thread(target=receive, daemon=True).start()
        for due, chunk in iter(in_flight.get, None):
            time.sleep(max(0, due - time.monotonic()))
            yield chunk


class DistantMember(MemberCase):
    def setUp(self):
        """Of two voters, each is needed for every request."""
        super().setUp()
        self.members = self.a, self.b = [self.member(name, *TIMING) for name in "ab"]
        urls = [LongLink(member.peer_port).url for member in self.members]
        for member, url in zip(self.members, urls):
            member.advertises(url)
            member.flags.append(f"--initial-cluster=a={urls[0]},b={urls[1]}")
        start_all(self.members)

    def make_b_undialable(self):
        self.b.stop()
        self.b.peer_url = f"http://127.0.0.1:{free_port()}"
        self.b.start()

    def check_load(self, value, members):
        def client(number):
            connection = members[number % len(members)].another_connection()
            for put in range(PUTS_EACH):
                connection.put(str(number), f"{put} {value}")
                self.assertEqual(connection.get(str(number)), f"{put} {value}")

        self.b.put("first", value)
        with ThreadPoolExecutor(CLIENTS) as pool:
            list(pool.map(client, range(CLIENTS)))

    def test_requests_succeed_if_nobody_can_dial_the_follower(self):
        self.make_b_undialable()
        lead(self.a, self.members)
        self.check_load("small", self.members)

    def test_requests_succeed_if_nobody_can_dial_the_leader(self):
        self.make_b_undialable()
        lead(self.b, self.members)
        self.check_load("small", self.members)

    def test_a_follower_forwards_many_puts_that_are_too_large_for_its_stream(self):
        lead(self.a, self.members)
        self.check_load("v" * 33_000, [self.b])


if __name__ == "__main__":
    main()
