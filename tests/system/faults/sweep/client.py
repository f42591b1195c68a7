"""Requests over one connection, with the difference between a reported error and a wrong one."""

import base64
import contextlib
import hashlib
import http.client
import json
import urllib.parse

from support.encoding import basic
from support.waiting import Wrong
from sweep.model import ROOT_PASSWORD

# Unknown, Internal, Unavailable and DataLoss. Any other code is a statement about the data.
SERVER_ERRORS = (2, 13, 14, 15)
# A member may repair itself between two requests.
AFTER_REPAIR = ("invalid auth token", "not supported for learner")
ROOT_V2 = basic("root", ROOT_PASSWORD)


class Failure(Wrong):
    """The server broke a rule of the sweep. `outcome` names the rule in the table."""

    def __init__(self, outcome, detail):
        super().__init__(detail)
        self.outcome = outcome


class Reported(Exception):
    """The server said that it cannot serve the request."""


class Disconnected(Reported):
    """The server closed or refused the connection."""


def raise_if_reported(error):
    if (error.get("code", error.get("grpc_code")) in SERVER_ERRORS
            or error.get("message", "").endswith(AFTER_REPAIR)):
        raise Reported(str(error)[:300])


class Client:
    def __init__(self, server):
        self.server, self.token = server, None
        self.connection = server.new_connection(server.timeout)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.connection.close()

    @contextlib.contextmanager
    def response_to(self, method, path, body=None, headers=None):
        try:
            self.connection.request(method, path, body, headers or {})
            response = self.connection.getresponse()
            yield response
            if not response.isclosed():
                self.connection.close()
        except TimeoutError:
            raise Failure("HANG", f"no response to {path}") from None
        except (OSError, http.client.HTTPException) as error:
            self.connection.close()
            raise Disconnected(f"{path}: {error!r}") from None
        except Reported:
            self.connection.close()
            raise

    @contextlib.contextmanager
    def post(self, path, request, token):
        headers = {"Authorization": token} if token else {}
        body = json.dumps(request).encode()
        with self.response_to("POST", f"/v3/{path}", body, headers) as response:
            # A machine that is repairing itself is not a member, and responds in plain text.
            if response.status == 503 and "json" not in response.getheader("Content-Type", ""):
                raise Reported(f"{path}: {response.read(300)}")
            yield response

    def attempt(self, path, request, token):
        """Returns the response, or a refusal with the field "code"."""
        with self.post(path, request, token) as response:
            body = json.loads(response.read())
        raise_if_reported(body)
        return body

    def ask(self, path, request):
        """Asks as root. A refusal is a wrong response."""
        body = self.attempt(path, request, self.token)
        if "code" in body:
            raise Failure("WRONG", f"{path} is refused: {body}")
        return body

    def login(self, user, password):
        """Returns the token, or None if the server refuses the credentials."""
        body = self.attempt("auth/authenticate", {"name": user, "password": password}, None)
        return body.get("token")

    def become_root(self):
        self.token = self.login("root", ROOT_PASSWORD)
        if self.token is None:
            raise Failure("WRONG", "root cannot log in")

    def stream(self, path, request):
        """Yields the messages of a streaming call."""
        with self.post(path, request, self.token) as response:
            for line in response:
                message = json.loads(line)
                if "result" not in message:
                    error = message["error"]
                    raise_if_reported(error if isinstance(error, dict) else message)
                    raise Failure("WRONG", f"{path} is refused: {message}")
                yield message["result"]

    def snapshot(self):
        """Returns the file that `snapshot save` would accept."""
        data = b"".join(base64.b64decode(message.get("blob", ""))
                        for message in self.stream("maintenance/snapshot", {}))
        if hashlib.sha256(data[:-32]).digest() != data[-32:]:
            raise Reported("the snapshot lacks its hash")
        return data

    def v2(self, method, key, is_root=True, **form):
        """Returns the status and the body."""
        headers = {"Authorization": ROOT_V2} if is_root else {}
        path = f"/v2/keys{key}?{urllib.parse.urlencode(form)}"
        with self.response_to(method, path, None, headers) as response:
            body = response.read()
        if response.status >= 500:
            raise Reported(f"{path}: {body[:300]}")
        return response.status, json.loads(body)

    def write(self, request):
        if request.path not in ("PUT", "DELETE"):
            return self.ask(*request)
        status, body = self.v2(request.path, **request.body)
        if status >= 300:
            raise Failure("WRONG", f"v2 {request.path} is refused: {body}")
        return body

    def is_healthy(self):
        with self.response_to("GET", "/health") as response:
            response.read()
        return response.status == 200
