"""Helpers for the checks of request_fields_test.py."""

import contextlib
import http.client
import json
import urllib.parse

from support.clients import messages
from support.clients.grpc_calls import Caller, Client, failure_of
from support.waiting import WAIT_SECONDS


def shows(*groups):
    """Declares the fields that a check covers, as a prefix and names: "PutRequest. key value"."""
    def mark(check):
        check.shows = {prefix + name for prefix, *names in map(str.split, groups) for name in names}
        return check
    return mark


class Server(Caller):
    """Records the fields that are sent, so that no check can list a field that it does not use."""

    def __init__(self, member):
        super().__init__(Client(member))
        self.member = member
        self.sent = set()

    def _note(self, message):
        for field, value in message.ListFields():
            self.sent.add(f"{message.DESCRIPTOR.name}.{field.name}")
            if field.message_type is not None:
                for inner in value if field.label == field.LABEL_REPEATED else [value]:
                    self._note(inner)

    def _note_call(self, method, requests, metadata):
        self.sent |= {f"metadata:{key}" for key, _ in metadata}
        for request in requests:
            self._note(messages.make_request(messages.full_method(method), request))

    def call(self, method, /, metadata=(), timeout=WAIT_SECONDS, **request):
        self._note_call(method, [request], metadata)
        return self._client.call(method, request, metadata=metadata, timeout=timeout)

    def refusal(self, method, /, **request):
        """The message of the error; None if the call succeeds."""
        failure = failure_of(lambda: self.call(method, **request))
        return failure and failure[1]

    def stream(self, method, *requests):
        self._note_call(method, requests, ())
        return self._client.stream(method, *requests)

    def get(self, key):
        return self.call("KV/Range", key=key).get("kvs", [None])[0]

    def open(self, method, path, body=None, headers=None):
        for name in headers or {}:
            self.sent.add(f"metadata:{name.lower().removeprefix('grpc-metadata-')}")
        connection = http.client.HTTPConnection(self.member.host, self.member.port, WAIT_SECONDS)
        connection.request(method, path, body, headers or {})
        return connection.getresponse()

    def open_v2(self, method, key, **parameters):
        self.sent |= {f"v2:{name}" for name in parameters}
        return self.open(method, f"/v2/keys/{key}?{urllib.parse.urlencode(parameters)}")

    def v2(self, method, key, **parameters):
        with contextlib.closing(self.open_v2(method, key, **parameters)) as response:
            return json.load(response)
