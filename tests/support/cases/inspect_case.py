"""A case for the calls of quoratepb.Inspect, over gRPC."""

import tempfile

from support.cases.member_case import MemberCase
from support.clients.grpc_calls import Caller, Client, learn_messages

with tempfile.TemporaryDirectory(prefix="quorate-inspect-") as generated:
    learn_messages(generated)


class InspectCase(MemberCase):
    def caller(self, member):
        client = Client(member)
        self.addCleanup(client.close)
        return Caller(client)
