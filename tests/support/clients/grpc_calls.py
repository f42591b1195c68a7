"""Calls of python3-grpc to members of a cluster, with requests and responses as dictionaries."""

import os
import threading

from support.program import skip
from support.waiting import WAIT_SECONDS

try:
    import grpc.experimental
    from support.clients import messages
except ImportError as missing:
    skip(f"{missing}; install python3-grpcio and python3-protobuf")


def learn_messages(directory):
    messages.generate(os.path.join(directory, "generated"))


def failure_of(action):
    """Returns the error's code name and message, or None if the call succeeds."""
    try:
        action()
    except grpc.RpcError as error:
        return error.code().name, error.details()
    return None


class Client:
    """Balances calls over these members as etcd's client does, but never retries a call."""

    def __init__(self, *members, options=()):
        self._members, self._channel_options = members, options
        self._channels = {}
        self._lock = threading.Lock()

    @property
    def _channel(self):
        """A lone member gets a new channel after a restart: gRPC would send the next call on the
        dead connection, unless it has noticed the end by then."""
        process = getattr(self._members[0], "process", None) if len(self._members) == 1 else None
        with self._lock:
            if process not in self._channels:
                self._channels[process] = self._connect()
            return self._channels[process]

    def _connect(self):
        addresses = ",".join(f"{member.host}:{member.port}" for member in self._members)
        return grpc.insecure_channel(f"ipv4:{addresses}", [
            ("grpc.lb_policy_name", "round_robin"), ("grpc.use_local_subchannel_pool", 1),
            ("grpc.enable_http_proxy", 0), ("grpc.initial_reconnect_backoff_ms", 100),
            ("grpc.max_reconnect_backoff_ms", 100), *self._channel_options,
        ])  # fmt: skip

    def _open(self, kind, method):
        method = messages.full_method(method)
        return kind(method, lambda fields: messages.encode_request(method, fields),
                    lambda data: messages.decode_response(method, data))

    def _options(self, options):
        return {"timeout": WAIT_SECONDS, "wait_for_ready": True, **options}

    def call(self, method, request=None, **options):
        return self.begin(method, request, **options).result()

    def begin(self, method, request=None, **options):
        """A future of the response."""
        call = self._open(self._channel.unary_unary, method)
        return call.future(request or {}, **self._options(options))

    def call_with_bytes(self, method, request, **options):
        """For a request that the library would not encode. Returns the response's bytes."""
        call = self._channel.unary_unary(messages.full_method(method))
        return call(request, **self._options(options))

    def stream(self, method, *requests, **options):
        """An iterator over the responses."""
        return self.converse(method, iter(requests), **options)

    def converse(self, method, requests, **options):
        """Like stream(), but takes each request from an iterator, which may block."""
        call = self._open(self._channel.stream_stream, method)
        return call(requests, **self._options(options))

    def close(self):
        for channel in self._channels.values():
            channel.close()


class Caller:
    """Calls one member, as nobody or as a user whose password is its name."""

    def __init__(self, client, user=None):
        self._client = client
        self._metadata = ()
        self.token = ""
        if user:
            self.token = self.call("Auth/Authenticate", name=user, password=user)["token"]
            self._metadata = (("token", self.token),)

    def login(self, user):
        return Caller(self._client, user)

    def begin(self, method, /, **request):
        return self._client.begin(method, request, metadata=self._metadata)

    def call(self, method, /, **request):
        return self.begin(method, **request).result()

    def stream(self, method, *requests):
        return self._client.stream(method, *requests, metadata=self._metadata)

    def converse(self, method, requests):
        return self._client.converse(method, requests, metadata=self._metadata)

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
