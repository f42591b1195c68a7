"""Members with large backends compare the sums of their rows, and do not read their history."""

import contextlib
import threading

from support.cases.member_case import MemberCase, main
from support.cluster import leader_of, start_all
from support.encoding import key_value
from support.member import MEGABYTE
from support.waiting import WAIT_SECONDS, Wrong, wait_for

PASSED = "initial corruption checking passed; no corruption"
SMALL_KEYS = 100_000


def compact(member):
    revision = member.put("compacted", "now")
    member.ask("kv/compaction", {"revision": revision, "physical": True})
    return revision


def alarms(member):
    return member.ask("maintenance/alarm", {"action": "GET"}).get("alarms", [])


def put_range(member, numbers, value):
    puts = [{"request_put": key_value(f"small/{number}", value)} for number in numbers]
    return int(member.ask("kv/txn", {"success": puts})["header"]["revision"])


@contextlib.contextmanager
def always_compacting(member):
    """The next compaction is asked for before the last one can end."""
    def compact_on():
        client = member.another_connection()
        with contextlib.suppress(Wrong):  # the CORRUPT alarm refuses writes
            while not ended.is_set():
                client.ask("kv/compaction", {"revision": put_range(client, range(10), "v") - 1})
    ended, thread = threading.Event(), threading.Thread(target=compact_on)
    thread.start()
    try:
        yield thread
    finally:
        ended.set()
        thread.join()


class LargeHistory(MemberCase):
    def restart(self, member):
        """Returns what the member has compared with the others."""
        before = len(member.lines(PASSED))
        member.start()
        member.await_line(PASSED, before + 1)
        return member.lines(PASSED)[-1]["compared"]

    def give_other_colour(self, member):
        member.stop()
        member.sqlite("UPDATE revisions SET value = 'red', checksum = NULL "
                      "WHERE CAST(key AS TEXT) = 'colour'; DELETE FROM row_sum")

    def test_both_checks_have_a_result_while_one_compaction_follows_another(self):
        # A snapshot from the leader would repair the edited member.
        members = self.cluster("abc", "--unsafe-no-fsync", "--max-txn-ops=1000",
                               "--snapshot-catchup-entries=1000000",
                               "--experimental-compact-hash-check-time=200ms")
        leader = leader_of(members)
        member = next(each for each in members if each is not leader)
        member_id = str(member.id())
        leader.put("colour", "green")
        for first in range(0, SMALL_KEYS, 1000):
            put_range(leader, range(first, first + 1000), "v" * 700)
        with always_compacting(leader) as compacting:
            member.await_line("finished scheduled compaction")
            member.kill()
            self.assertEqual(self.restart(member), "sums")

            self.give_other_colour(member)
            self.assertIn("differs from that of", self.refusal(member))

            self.assertTrue(compacting.is_alive())
            member.spawn("--experimental-initial-corrupt-check=false")
            # The edited member first has to check all rows in the background, to get a sum.
            wait_for("an alarm", lambda: alarms(leader), seconds=3 * WAIT_SECONDS)
        self.assertEqual(alarms(leader), [{"memberID": member_id, "alarm": "CORRUPT"}])

    def test_equal_sums_are_enough_and_different_sums_lead_to_the_hash_of_the_history(self):
        members = self.cluster("abc", "--unsafe-no-fsync",
                               "--experimental-compact-hash-check-time=200ms")
        leader = leader_of(members)
        member = next(each for each in members if each is not leader)
        member_id = str(member.id())
        leader.put("colour", "green")
        for number in range(66):
            leader.put(f"filler/{number}", "v" * MEGABYTE)
        for each in members:
            wait_for("the backend is large",
                     lambda each=each: int(each.status()["dbSizeInUse"]) > 66 * MEGABYTE)

        # A compaction computes its hash only after somebody has asked for the last one's.
        first = compact(leader)
        asked = leader.ask("maintenance/hashkv", {"revision": first})
        self.assertEqual(int(asked["compact_revision"]), first)
        second = compact(leader)
        asked = leader.ask("maintenance/hashkv", {"revision": second})
        self.assertEqual(int(asked["compact_revision"]), first)

        member.kill()
        leader.put("meanwhile", "written")
        self.assertEqual(self.restart(member), "sums")

        self.give_other_colour(member)
        others = [each for each in members if each is not member]
        for each in others:  # they forget that somebody has asked for a hash
            each.stop()
        member.spawn()
        member.await_line("all rows have checksums now")
        member.stop()
        start_all(others)
        self.assertIn("differs from that of", self.refusal(member))

        member.spawn("--experimental-initial-corrupt-check=false")
        wait_for("an alarm", lambda: alarms(others[0]))
        self.assertEqual(alarms(others[0]), [{"memberID": member_id, "alarm": "CORRUPT"}])


if __name__ == "__main__":
    main()
