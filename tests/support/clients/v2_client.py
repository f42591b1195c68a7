"""Requests of v2 to a member under test."""

import contextlib
import http.client
import json
import socket
import urllib.parse

from support.waiting import WAIT_SECONDS, Wrong

FORM = {"Content-Type": "application/x-www-form-urlencoded"}


def connect(member):
    return http.client.HTTPConnection(member.host, member.port, timeout=WAIT_SECONDS)


def ask_on(connection, method, key, **parameters):
    """Returns the status and the JSON of the response."""
    path = "/v2/keys" + urllib.parse.quote(key)
    form = urllib.parse.urlencode(parameters)
    if method in ("PUT", "POST"):
        connection.request(method, path, form, FORM)
    else:
        connection.request(method, f"{path}?{form}")
    response = connection.getresponse()
    return response.status, json.loads(response.read())


def ask(member, method, key, **parameters):
    """Returns the JSON of the response, which must not be an error."""
    with contextlib.closing(connect(member)) as connection:
        status, response = ask_on(connection, method, key, **parameters)
    if status >= 300:
        raise Wrong(f"{method} {key} gets {status} {str(response)[:300]}")
    return response


def begin(member, method, path, body=""):
    """Sends a request. The client reads nothing until its getresponse() is called."""
    connection = connect(member)
    connection.sock = socket.socket()
    connection.sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 64 * 1024)
    connection.sock.settimeout(WAIT_SECONDS)
    connection.sock.connect(("127.0.0.1", member.port))
    connection.request(method, path, body, FORM)
    return connection


def statistics(member):
    with contextlib.closing(begin(member, "GET", "/v2/stats/store")) as connection:
        return json.loads(connection.getresponse().read())
