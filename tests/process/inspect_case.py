"""A case for the calls of quoratepb.Inspect, over gRPC."""

import tempfile

from grpc_calls import Client, failure_of, learn_messages
from member_case import MemberCase

with tempfile.TemporaryDirectory(prefix="quorate-inspect-") as generated:
    learn_messages(generated)


class Caller:
    """Calls one member, as nobody or as a user whose password is its name."""

    def __init__(self, client, user=None):
        self._client = client
        self._metadata = ()
        if user:
            token = self.call("Auth/Authenticate", name=user, password=user)["token"]
            self._metadata = (("token", token),)

    def login(self, user):
        return Caller(self._client, user)

    def begin(self, method, /, **request):
        return self._client.begin(method, request, metadata=self._metadata)

    def call(self, method, /, **request):
        return self.begin(method, **request).result()

    def refusal(self, method, /, **request):
        """The message of the error; None if the call succeeds."""
        failure = failure_of(lambda: self.call(method, **request))
        return failure and failure[1].removeprefix("etcdserver: ")

    def put(self, key, value=b"", **options):
        return self.call("KV/Put", key=key, value=value, **options)["header"]["revision"]

    def delete(self, key):
        return self.call("KV/DeleteRange", key=key)["header"]["revision"]

    def put_all(self, keys, value=b""):
        """Needs a --max-txn-ops that allows so many."""
        self.call("KV/Txn", success=[{"request_put": {"key": key, "value": value}} for key in keys])

    def add_user(self, name, *permissions):
        """Each permission is a type, a key and the end of a range."""
        self.call("Auth/UserAdd", name=name, password=name)
        self.call("Auth/RoleAdd", name=name)
        self.call("Auth/UserGrantRole", user=name, role=name)
        for kind, key, end in permissions:
            self.call("Auth/RoleGrantPermission", name=name,
                      perm={"permType": kind, "key": key, "range_end": end})

    def enable_auth(self):
        """Returns root."""
        self.add_user("root")
        self.call("Auth/AuthEnable")
        return self.login("root")


class InspectCase(MemberCase):
    def caller(self, member):
        client = Client(member)
        self.addCleanup(client.close)
        return Caller(client)
