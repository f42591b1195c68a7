"""A client of the routes under /kv/, and a reader of server-sent events."""

import contextlib
import http.client
import json
import subprocess
import typing
import urllib.parse

from support.waiting import WAIT_SECONDS, Wrong


class Reply(typing.NamedTuple):
    status: int
    headers: http.client.HTTPMessage
    body: bytes

    def json(self):
        return json.loads(self.body)

    def error(self):
        return self.json()["error"]


def path_of(key):
    """The path of a key of any bytes."""
    return "/kv/" + urllib.parse.quote(key, safe="")


def header_lines(headers):
    """if_match=".." becomes the header if-match."""
    return {name.replace("_", "-"): value for name, value in headers.items()}


def connect(member):
    return http.client.HTTPConnection(member.host, member.port, timeout=WAIT_SECONDS)


def request(member, method, path, body=None, **headers):
    with contextlib.closing(connect(member)) as connection:
        connection.request(method, path, body, header_lines(headers))
        response = connection.getresponse()
        return Reply(response.status, response.headers, response.read())


def put(member, path, body, **headers):
    """Returns the revision."""
    reply = request(member, "PUT", path, body, **headers)
    if reply.status not in (200, 201):
        raise Wrong(f"PUT {path} gets {reply.status} {reply.body}")
    return reply.json()["revision"]


def curl(*words, stdin=b""):
    """Returns what curl prints."""
    command = ["curl", "-sS", "--noproxy", "*", "--max-time", str(WAIT_SECONDS), *words]
    done = subprocess.run(command, input=stdin, capture_output=True, check=False)
    if done.returncode != 0:
        raise Wrong(f"{command} ends with {done.returncode}: {done.stderr}")
    return done.stdout


def metric(member, start):
    """The sum of the metrics whose line begins with the first word and holds the others."""
    name, *labels = start.split()
    lines = request(member, "GET", "/metrics").body.decode().splitlines()
    return sum(float(line.split()[-1]) for line in lines
               if line.startswith(name) and all(label in line for label in labels))


class Events:
    """Reads a stream of events as a browser's EventSource does."""

    def __init__(self, lines):
        self._lines = lines
        self.last_id = None
        self.comments = 0

    def next_block(self):
        """The fields up to the next empty line, or None at the end of the stream."""
        fields = {}
        while (line := self._lines.readline()) != b"\n":
            if not line:
                return None
            name, _, value = line.decode().removesuffix("\n").partition(": ")
            self.comments += name == ""
            fields[name] = json.loads(value) if name == "data" else value
        self.last_id = fields.get("id", self.last_id)
        return fields

    def next(self):
        """The next event, or None at the end of the stream."""
        while (fields := self.next_block()) is not None and "data" not in fields:
            pass
        return fields

    def take(self, count):
        return [self.next() for _ in range(count)]


@contextlib.contextmanager
def watching(member, path, first="ready", **headers):
    """Yields the stream once its first event has arrived."""
    with contextlib.closing(connect(member)) as connection:
        connection.request("GET", path, headers=header_lines(headers))
        with connection.getresponse() as response:
            if response.status != 200:
                raise Wrong(f"GET {path} gets {response.status} {response.read()}")
            events = Events(response)
            events.headers = response.headers
            events.first = events.next()
            if events.first["event"] != first:
                raise Wrong(f"GET {path} begins with {events.first}")
            yield events
