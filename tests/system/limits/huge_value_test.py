"""A value that SQLite cannot store is refused, whatever --max-request-bytes allows, and the server
starts again afterwards."""

import contextlib
import http.client
import sys
import tempfile

from support.member import MEGABYTE, Member
from support.program import arguments
from support.waiting import Wrong

VALUE_BYTES = 1_000_000_002  # SQLite stores 1,000,000,000 at most
BEGIN, END = b'{"key":"YmlnCg==","value":"', b'"}'


def body():
    left = VALUE_BYTES // 3 * 4  # in base64
    yield BEGIN
    while left > 0:
        yield b"A" * min(left, MEGABYTE)
        left -= MEGABYTE
    yield END


def put_status(member):
    """Returns the status, or None if the server disconnected before it had read the body."""
    connection = http.client.HTTPConnection(member.host, member.port, timeout=120)
    length = str(len(BEGIN) + VALUE_BYTES // 3 * 4 + len(END))
    with contextlib.suppress(ConnectionError):
        connection.request("POST", "/v3/kv/put", body(), {"Content-Length": length})
        return connection.getresponse().status
    return None


def main():
    program = arguments().server
    with tempfile.TemporaryDirectory(prefix="quorate-huge-") as directory:
        with Member(program, directory, "--max-request-bytes=1500000000") as member:
            if put_status(member) == 200:
                raise Wrong("a value was taken that cannot be stored")
            member.put("key", "value")
            member.kill()
            member.start()
            if member.get("key") != "value":
                raise Wrong("a later write is lost")
    print("the value was refused, and the server goes on")


if __name__ == "__main__":
    sys.exit(main())
