"""A new member catches up, however much the clients write while its snapshot is under way."""

import glob
import os
import threading

from support.cases.member_case import MemberCase, main
from support.cluster_member import await_same_hash
from support.member import MEGABYTE
from support.relay import Relay
from support.waiting import wait_for

WRITTEN_MEGABYTES = 300  # more than a leader holds in memory


class SlowLink(Relay):
    """Passes a snapshot on only as far as the test allows."""

    def __init__(self, port):
        self.has_snapshot = threading.Event()
        self.chunks = threading.Semaphore(0)
        super().__init__(port)

    def chunks_of(self, source):
        is_snapshot = False
        while chunk := source.recv(16384 if is_snapshot else MEGABYTE):
            is_snapshot = is_snapshot or chunk.startswith(b"POST /raft/snapshot")
            if is_snapshot:
                self.has_snapshot.set()
                self.chunks.acquire()
            yield chunk


class SlowSnapshot(MemberCase):
    def test_the_leader_sends_one_snapshot_and_then_the_entries_from_its_disk(self):
        leader = self.single("--unsafe-no-fsync")
        leader.put_megabytes(10)
        learner = self.member("b", "--unsafe-no-fsync")
        link = SlowLink(learner.peer_port)
        leader.ask("cluster/member/add", {"peerURLs": [link.url], "isLearner": True})
        learner.advertises(link.url)
        learner.spawn(f"--initial-cluster=a={leader.peer_url},b={link.url}",
                      "--initial-cluster-state=existing")
        wait_for("the snapshot begins", link.has_snapshot.is_set)

        for number in range(WRITTEN_MEGABYTES):
            revision = leader.put(f"key/{number % 5}", "v" * MEGABYTE)
            link.chunks.release()
            if number % 20 == 0:
                leader.ask("kv/compaction", {"revision": revision})
        kept = os.path.join(leader.directory, "member", "wal", "*.kept")
        self.assertTrue(glob.glob(kept))
        self.assertLess(leader.memory(), 200 * MEGABYTE)

        link.chunks.release(1_000_000)
        learner.await_ready()
        wait_for("the learner has all writes",
                 lambda: int(learner.status()["header"]["revision"]) == revision)
        self.assertEqual(len(learner.lines("applied snapshot")), 1)
        leader.ask("cluster/member/promote", {"ID": learner.id()})
        await_same_hash([leader, learner])
        wait_for("the leader deletes the kept segments",
                 lambda: leader.put("key", "value") and not glob.glob(kept))


if __name__ == "__main__":
    main()
