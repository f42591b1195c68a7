"""Keep-alive streams take turns at a follower, so that busy ones cannot starve another's lease."""

import json
import queue
import threading

from support.cases.member_case import MemberCase, main
from support.cluster import lead
from support.relay import Relay
from support.waiting import WAIT_SECONDS, wait_for

BUSY_STREAMS = 8
BUSY_LEASES = range(1, 33)  # a stream may have so many renewals in flight
QUIET_LEASE = 1000
QUIET_REQUEST = b"\x08\xe8\x07"  # LeaseKeepAliveRequest{ID: 1000}
# With so few descriptors, a follower forwards four renewals at a time.
FEW_DESCRIPTORS = ("prlimit", "--nofile=400")


class HeldRenewals(Relay):
    """Holds each forwarded renewal until the test releases it."""

    def __init__(self, port):
        self.held = queue.Queue()
        super().__init__(port)

    def chunks_of(self, source):
        for chunk in super().chunks_of(source):
            if chunk.startswith(b"POST /leases "):
                while chunk.endswith(b"\r\n\r\n"):
                    chunk += source.recv(100)
                released = threading.Event()
                self.held.put((chunk, released))
                released.wait()
            yield chunk


class KeepAliveOrder(MemberCase):
    def keep_alive(self, member, leases):
        connection = member.new_connection()
        self.addCleanup(connection.close)
        connection.request("POST", "/v3/lease/keepalive",
                           "\n".join(json.dumps({"ID": lease}) for lease in leases))

    def test_a_renewal_does_not_wait_for_the_backlog_of_other_streams(self):
        leader, follower = self.member("a"), self.member("b", "--client-threads=0")
        link = HeldRenewals(leader.peer_port)
        leader.advertises(link.url)
        leader.start(f"--initial-cluster=a={link.url}")
        leader.ask("cluster/member/add", {"peerURLs": [follower.peer_url]})
        follower.advertises(follower.peer_url)
        follower.start(f"--initial-cluster=a={link.url},b={follower.peer_url}",
                       "--initial-cluster-state=existing", through=FEW_DESCRIPTORS)
        lead(leader, [leader, follower])
        for lease in (*BUSY_LEASES, QUIET_LEASE):
            leader.ask("lease/grant", {"ID": lease, "TTL": 600})

        for _ in range(BUSY_STREAMS):
            self.keep_alive(follower, BUSY_LEASES)
        wait_for("the follower forwards renewals", link.held.qsize)
        follower.status()
        self.keep_alive(follower, [QUIET_LEASE])
        follower.status()

        ahead = 0
        while True:
            request, released = link.held.get(timeout=WAIT_SECONDS)
            released.set()
            if request.endswith(QUIET_REQUEST):
                break
            ahead += 1
        self.assertLess(ahead, BUSY_STREAMS * len(BUSY_LEASES) // 2)


if __name__ == "__main__":
    main()
