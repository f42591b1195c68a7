"""A client may send any number of keep-alives at once. The member then reads them more slowly."""

import json
import socket
import struct

from support.cases.member_case import MemberCase, main
from support.clients import frames
from support.cluster import lead
from support.waiting import WAIT_SECONDS

KEEP_ALIVE = b"/etcdserverpb.Lease/LeaseKeepAlive"
LEASE = 7
REQUEST = frames.message(frames.number_field(1, LEASE))
RESPONSE_END = frames.number_field(2, LEASE) + frames.number_field(3, 600)
MANY = 6000  # more than a stream queues before it is held
WINDOW_BYTES = 1 << 20  # that the server gives a stream


def widens_stream(kind, _flags, stream, _payload):
    return kind == frames.WINDOW_UPDATE and stream == 1


class ManyKeepAlives(MemberCase):
    def follower(self):
        members = self.cluster("ab")
        lead(members[0], members)
        members[0].ask("lease/grant", {"ID": LEASE, "TTL": 600})
        return members[1]

    def send(self, member, count):
        """Opens a gRPC stream on which the member cannot respond yet."""
        client = socket.create_connection((member.host, member.port), WAIT_SECONDS)
        self.addCleanup(client.close)
        reader = frames.Reader(client)
        client.sendall(frames.PREFACE + frames.settings((frames.SETTINGS_INITIAL_WINDOW_SIZE, 0)))
        reader.until(lambda kind, *_: kind == frames.SETTINGS)
        client.sendall(frames.frame(frames.SETTINGS, frames.ACK, 0)
                       + frames.open_stream(1, frames.head(KEEP_ALIVE))
                       + frames.data(1, REQUEST * count, end_stream=False))
        return client, reader

    def read_responses(self, client, reader, count):
        """Returns the other frames that have arrived with these responses."""
        wide = struct.pack(">I", frames.WINDOW_MAX // 2)
        client.sendall(frames.frame(frames.WINDOW_UPDATE, 0, 0, wide)
                       + frames.frame(frames.WINDOW_UPDATE, 0, 1, wide))
        others, rest = [], b""
        while count > 0:
            kind, flags, _, payload = frame = reader.next()
            self.assertFalse(kind == frames.HEADERS and flags & frames.END_STREAM, payload)
            if kind == frames.DATA:
                *responses, rest = (rest + payload).split(RESPONSE_END)
                count -= len(responses)
            else:
                others.append(frame)
        return others

    def test_a_follower_responds_to_all_over_grpc(self):
        self.read_responses(*self.send(self.follower(), MANY), MANY)

    def test_a_follower_responds_to_all_over_json(self):
        connection = self.follower().new_connection()
        self.addCleanup(connection.close)
        connection.request("POST", "/v3/lease/keepalive", json.dumps({"ID": LEASE}) * MANY)
        self.assertEqual(connection.getresponse().read().count(b'"TTL":"600"'), MANY)

    def test_a_client_that_does_not_read_may_send_no_more_until_it_reads(self):
        member = self.single("--client-threads=0")
        member.ask("lease/grant", {"ID": LEASE, "TTL": 600})
        count = WINDOW_BYTES // len(REQUEST)
        client, reader = self.send(member, count)
        for _ in range(2):  # the first ACK may overtake other frames
            client.sendall(frames.frame(frames.PING, 0, 0, bytes(8)))
            found = reader.until(lambda *frame: frame[0] == frames.PING or widens_stream(*frame))
            self.assertEqual(found[0], frames.PING)
        others = self.read_responses(client, reader, count)
        self.assertTrue(any(widens_stream(*frame) for frame in others))


if __name__ == "__main__":
    main()
