"""Short forms of requests to the v2 API."""

import dataclasses

from system.conformance.harness import http1
from system.conformance.harness.steps import SECONDS, Http, http_response, request
from support.encoding import basic

FLAGS = ["--enable-v2=true"]
FORM = "Content-Type: application/x-www-form-urlencoded"
JSON = "Content-Type: application/json"


def form(method, key, body="", query="", *headers, **options):
    """A request to /v2/keys, with a body as curl's -d sends it."""
    path = f"/v2/keys{key}" + (f"?{query}" if query else "")
    data = body if isinstance(body, bytes) else body.encode()
    return request(method, path, data, [*headers, *([FORM] if data else [])], **options)


def put(key, body="", query="", *headers, **options):
    return form("PUT", key, body, query, *headers, **options)


def post(key, body="", query="", *headers, **options):
    return form("POST", key, body, query, *headers, **options)


def delete(key, query="", *headers, **options):
    return form("DELETE", key, "", query, *headers, **options)


def get(key, query="", *headers, **options):
    return form("GET", key, "", query, *headers, **options)


@dataclasses.dataclass
class LongPoll:
    """A watch whose headers arrive at once. The requests in `meanwhile` cause its event."""

    watch: Http
    meanwhile: list
    loose: dict = dataclasses.field(default_factory=dict)

    @property
    def name(self):
        return self.watch.name

    def perform(self, server):
        connection = http1.Connection(server.client_port, SECONDS)
        connection.send(self.watch.data)
        response = http1.Response(*connection.read_head())
        others = [step.perform(server) for step in self.meanwhile]
        response.body = connection.read_line_of_chunks().encode()
        connection.close()
        return [http_response(response, server), *others]


def login(name, password):
    """Returns the header that curl's -u sends."""
    return "Authorization: " + basic(name, password)


def page(method, path, body="", *headers, **options):
    """A request to a /v2 path other than /v2/keys."""
    return request(method, f"/v2{path}", body.encode(), headers, **options)
