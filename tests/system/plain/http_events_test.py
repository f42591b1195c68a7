"""Watches under /kv/: server-sent events that resume without loss or repetition."""

import signal
import subprocess

from support.cases.member_case import MemberCase, main, stop
from support.clients.plain_client import Events, metric, path_of, put, request, watching
from support.cluster import leader_of
from support.encoding import bytes_of, key_value
from support.member import MEGABYTE
from support.waiting import wait_for


def put_together(member, *keys):
    """Writes the keys in one revision, and returns it."""
    puts = [{"request_put": key_value(key, "v")} for key in keys]
    return int(member.ask("kv/txn", {"success": puts})["header"]["revision"])


def changes(events):
    return [(event["event"], event["data"]["key"]) for event in events]


def watchers(member):
    return metric(member, "etcd_debugging_mvcc_watcher_total")


class EventsTest(MemberCase):
    def test_a_watch_begins_now_and_ends_with_its_client(self):
        member = self.single()
        before = put(member, "/kv/a", b"before")
        with watching(member, "/kv/a?watch") as key, \
                watching(member, "/kv/a?watch&prefix&keys_only") as prefix:
            self.assertEqual(key.last_id, str(before))
            put(member, path_of(b"a\xff"), b"1")
            put(member, "/kv/b", b"1")
            value = b"x\n\nevent: delete\r\ndata: {}\n\n"
            put(member, "/kv/a", value)
            request(member, "DELETE", "/kv/a")
            written, deleted = key.take(2)
            self.assertEqual(bytes_of(written["data"], "value"), value)
            self.assertEqual(deleted, {"event": "delete", "id": str(before + 4),
                                       "data": {"key": "a", "mod_revision": before + 4}})
            rows = [event["data"] for event in prefix.take(3)]
            self.assertEqual([bytes_of(row, "key") for row in rows], [b"a\xff", b"a", b"a"])
            self.assertFalse(any("value" in row for row in rows))
            self.assertEqual(watchers(member), 2)
        wait_for("the watches end", lambda: watchers(member) == 0)

    def test_every_id_resumes_on_every_member(self):
        members = self.cluster("abc")
        with watching(members[0], "/kv/p/?watch") as live:
            put_together(members[1], "p/3", "other", "p/1", "p/2")
            put(members[2], "/kv/p/4", b"v")
            request(members[0], "DELETE", "/kv/p/?prefix")
            put_together(members[1], "p/5", "p/6", "other")
            history = [live.first, *live.take(10)]
        self.assertEqual(changes(history[1:]),
                         [("put", f"p/{n}") for n in (3, 1, 2, 4)]
                         + [("delete", f"p/{n}") for n in (1, 2, 3, 4)]
                         + [("put", "p/5"), ("put", "p/6")])
        stop(members[2])
        members[2].start()  # it now reads the events from its disk
        put(members[0], "/kv/p/end", b"v")
        for at, event in enumerate(history):
            for member in members:
                with watching(member, "/kv/p/?watch&after=1", last_event_id=event["id"]) as resumed:
                    self.assertEqual(resumed.last_id, event["id"])
                    *rest, end = resumed.take(len(history) - at)
                    self.assertEqual((rest, end["data"]["key"]), (history[at + 1:], "p/end"))

    def test_an_id_that_is_compacted_or_in_the_future_is_refused(self):
        member = self.single()
        put(member, "/kv/a", b"v")
        revision = put_together(member, "a", "b")
        member.ask("kv/compaction", {"revision": revision})
        for last, status in ((revision - 2, 410), (f"{revision}.1", 410), (revision + 1, 400)):
            reply = request(member, "GET", "/kv/?watch", last_event_id=str(last),
                            accept="text/event-stream")
            self.assertEqual(reply.status, status, last)
        with watching(member, f"/kv/?watch&after={revision - 1}") as events:
            self.assertEqual(changes(events.take(2)), [("put", "a"), ("put", "b")])

    def test_a_quiet_watch_gets_comments_and_an_id_that_outlasts_a_compaction(self):
        member = self.single()
        with watching(member, "/kv/quiet?watch&keep_alive=1s") as events:
            put(member, "/kv/busy", b"1")
            revision = put(member, "/kv/busy", b"2")
            while events.last_id != str(revision):
                self.assertNotIn("data", events.next_block())
            self.assertGreater(events.comments, 0)
        member.ask("kv/compaction", {"revision": revision})
        put(member, "/kv/quiet", b"1")
        with watching(member, "/kv/quiet?watch", last_event_id=events.last_id) as resumed:
            self.assertEqual(changes(resumed.take(1)), [("put", "quiet")])

    def test_a_slow_client_loses_nothing_or_hears_of_the_compaction(self):
        for threads in (0, 2):
            member = self.single(f"--client-threads={threads}", name=f"m{threads}")
            with watching(member, "/kv/a?watch") as slow, watching(member, "/kv/a?watch") as late:
                # More than the sockets and the server's newest events hold.
                revisions = [put(member, "/kv/a", b"v" * MEGABYTE) for _ in range(32)]
                self.assertEqual(metric(member, "etcd_debugging_mvcc_slow_watcher_total"), 2)
                self.assertEqual([int(slow.next()["id"]) for _ in revisions], revisions)
                member.ask("kv/compaction", {"revision": revisions[-1], "physical": True})
                *heard, last = iter(late.next, None)
                self.assertEqual([int(event["id"]) for event in heard], revisions[:len(heard)])
                self.assertEqual((last["event"], last["data"]["status"]), ("error", 410))

    def test_over_http2_until_the_member_stops(self):
        for threads in (0, 2):
            member = self.single(f"--client-threads={threads}", name=f"m{threads}")
            command = ["curl", "-sN", "--noproxy", "*", "--max-time", "60",
                       "--http2-prior-knowledge", f"{member.url}/kv/?watch"]
            with subprocess.Popen(command, stdout=subprocess.PIPE) as client:
                events = Events(client.stdout)
                self.assertEqual(events.next()["event"], "ready")
                put(member, "/kv/a", b"v" * MEGABYTE)
                self.assertEqual(events.next()["data"]["value"], "v" * MEGABYTE)
                stop(member)
                [last] = iter(events.next, None)
                self.assertIn("stopping", last["data"]["error"])
            self.assertEqual(member.process.returncode, -signal.SIGTERM)

    def test_a_member_without_a_leader_ends_its_watches_and_refuses_new_ones(self):
        members = self.cluster("abc")
        left = next(member for member in members if member is not leader_of(members))
        put(left, "/kv/a", b"1")
        with watching(left, "/kv/a?watch") as events:
            for member in members:
                if member is not left:
                    member.kill()
            [last] = iter(events.next, None)
        self.assertIn("no leader", last["data"]["error"])
        self.assertEqual(request(left, "GET", "/kv/a?watch").status, 503)
        with watching(left, "/kv/a?watch", first="error", accept="text/event-stream") as browser:
            self.assertEqual((browser.first, browser.next()), (last, None))
        self.assertEqual(request(left, "GET", "/kv/a?serializable").body, b"1")


if __name__ == "__main__":
    main()
