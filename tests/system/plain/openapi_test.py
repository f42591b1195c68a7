"""Holds docs/openapi.yaml against the server: the same methods and parameters, every status that
the file names, and responses that fit its schemas."""

import pathlib

import jsonschema
import yaml

from support.cases.member_case import MemberCase, main, stop
from support.clients.access_client import CHEAP_HASHES, enable_v3
from support.clients.plain_client import put, request, watching
from support.encoding import basic

DOCUMENT = yaml.safe_load(
    (pathlib.Path(__file__).resolve().parents[3] / "docs" / "openapi.yaml").read_text())
OPERATIONS = {method.upper(): operation
              for method, operation in DOCUMENT["paths"]["/kv/{key}"].items()
              if method != "parameters"}


def resolved(node):
    if "$ref" not in node:
        return node
    _, section, name = node["$ref"].rsplit("/", 2)
    return DOCUMENT["components"][section][name]


def validate(value, schema):
    whole = {**schema, "components": DOCUMENT["components"]}
    jsonschema.Draft202012Validator(whole).validate(value)


def parameters_of(method):
    described = map(resolved, OPERATIONS[method]["parameters"])
    return {each["name"]: resolved(each["schema"]) for each in described if each["in"] == "query"}


class OpenApiTest(MemberCase):
    def setUp(self):
        super().setUp()
        self.server = self.single(CHEAP_HASHES, "--max-request-bytes=1000")
        self.seen = set()

    def test_the_server_takes_the_described_methods_and_parameters(self):
        allowed = request(self.server, "PATCH", "/kv/a").headers["allow"]
        self.assertEqual(set(allowed.split(", ")), set(OPERATIONS))
        for method, queries in (("GET", ("", "prefix&", "watch&")), ("PUT", ("",)),
                                ("DELETE", ("",))):
            refusals = (request(self.server, method, f"/kv/a?{each}x").error() for each in queries)
            taken = {name for each in refusals for name in each.split("it takes ")[1].split(", ")}
            self.assertEqual(taken, set(parameters_of(method)))
        self.assertEqual(set(parameters_of("GET")) - set(parameters_of("HEAD")),
                         {"watch", "after", "keep_alive"})
        self.assertEqual(request(self.server, "HEAD", "/kv/a?watch").status, 400)

    def test_the_bounds_of_limit(self):
        schema = parameters_of("GET")["limit"]
        least, most = schema["minimum"], schema["maximum"]
        statuses = [request(self.server, "GET", f"/kv/?limit={limit}").status
                    for limit in (least - 1, least, most, most + 1)]
        self.assertEqual(statuses, [400, 200, 200, 400])
        for start in range(0, schema["default"] + 1, 20):
            self.server.ask("kv/txn", {"success": [
                {"request_put": {"key": f"{number:04}"}} for number in range(start, start + 20)]})
        self.assertEqual(len(request(self.server, "GET", "/kv/").json()["keys"]), schema["default"])

    def check(self, status, method, path, body=None, **headers):
        reply = request(self.server, method, path, body, **headers)
        self.assertEqual(reply.status, status, (method, path, reply.body))
        self.seen.add((method, str(status)))
        described = resolved(OPERATIONS[method]["responses"][str(status)])
        for name in DOCUMENT["components"]["headers"]:
            if name in reply.headers:
                validate(reply.headers[name], resolved(described["headers"][name])["schema"])
        self.assertEqual(bool(reply.body), "content" in described)
        if reply.body and "schema" in (content := described["content"][
                reply.headers["content-type"]]):
            validate(reply.json(), content["schema"])

    def test_each_described_response_occurs_and_fits(self):
        self.check(201, "PUT", "/kv/%FF", b"\xff")
        self.check(201, "PUT", "/kv/a", b"1")
        self.check(200, "PUT", "/kv/a?ttl=60", b"2")
        self.check(200, "PUT", "/kv/a?refresh")
        self.check(404, "PUT", "/kv/none?refresh")
        self.check(200, "PUT", "/kv/a?ttl=keep", b"3")
        self.check(404, "PUT", "/kv/none?ttl=keep", b"3")
        self.check(201, "PUT", "/kv/folder/key", b"1")
        self.check(409, "PUT", "/kv/%FF?refresh")
        self.check(201, "PUT", "/kv/object", b"k8s:enc:aescbc:v1:key1:...")
        self.check(200, "GET", "/kv/object?decode")
        self.check(200, "PUT", "/kv/object", b"k8s\0\xff")
        self.check(422, "GET", "/kv/object?decode")
        self.check(413, "PUT", "/kv/a", b"v" * 1001)
        self.check(415, "PUT", "/kv/a", b"1", content_encoding="gzip")
        for method in ("GET", "HEAD"):
            for path in ("/kv/a", "/kv/", "/kv/?limit=1&keys_only", "/kv/none/", "/kv/a?ttl",
                         "/kv/?depth=1", "/kv/?depth=1&limit=1", "/kv/a?wait=1m"):
                self.check(200, method, path)
            self.check(304, method, "/kv/a?ttl", if_none_match="*")
            self.check(404, method, "/kv/none")
        self.check(404, "DELETE", "/kv/none")
        self.check(200, "DELETE", "/kv/%FF")
        self.server.ask("kv/compaction", {"revision": 3})
        self.check(410, "GET", "/kv/a?revision=2")
        self.check(200, "OPTIONS", "/kv/a")
        self.check(403, "OPTIONS", "/kv/a", origin="https://other.test")
        for method in ("GET", "PUT", "DELETE"):
            self.check(400, method, "/kv/a?x")
            self.check(412, method, "/kv/a", if_match='"1"')
        alarm = {"memberID": self.server.id(), "alarm": "NOSPACE"}
        self.server.ask("maintenance/alarm", {"action": "ACTIVATE", **alarm})
        self.check(507, "PUT", "/kv/a", b"1")
        self.server.ask("maintenance/alarm", {"action": "DEACTIVATE", **alarm})
        enable_v3(self.server)
        for method in ("GET", "PUT", "DELETE"):
            self.check(401, method, "/kv/a")
            self.check(403, method, "/kv/b", authorization=basic("ann", "pw"))
        self.assertEqual(self.seen, {(method, status) for method, operation in OPERATIONS.items()
                                     for status in operation["responses"] if status != "default"})

    def test_each_response_of_a_snapshot_occurs(self):
        path = "/v3/maintenance/snapshot"
        replies = [request(self.server, "GET", path), request(self.server, "GET", path + "?x")]
        alarm = {"memberID": self.server.id(), "alarm": "CORRUPT"}
        self.server.ask("maintenance/alarm", {"action": "ACTIVATE", **alarm})
        stale = request(self.server, "GET", path)
        self.server.ask("maintenance/alarm", {"action": "DEACTIVATE", **alarm})
        enable_v3(self.server)
        replies += [request(self.server, "GET", path, authorization=login)
                    for login in ("", basic("ann", "pw"))] + [stale]
        described = DOCUMENT["paths"][path]["get"]["responses"]
        self.assertEqual([(str(each.status), each.headers["content-type"]) for each in replies],
                         [(status, *resolved(each)["content"])
                          for status, each in described.items() if status != "default"])

    def test_events_fit(self):
        with watching(self.server, "/kv/?watch") as stream:
            put(self.server, "/kv/a?ttl=60", b"1")
            put(self.server, "/kv/%FF", b"\xff")
            request(self.server, "DELETE", "/kv/?prefix&force")
            events = [stream.first, *stream.take(4)]
            stop(self.server)
            events.append(stream.next())
        self.assertIn(stream.headers["content-type"],
                      OPERATIONS["GET"]["responses"]["200"]["content"])
        self.assertEqual({event["event"] for event in events}, {"ready", "put", "delete", "error"})
        for event in events:
            validate(event, {"$ref": "#/components/schemas/Event"})


if __name__ == "__main__":
    main()
