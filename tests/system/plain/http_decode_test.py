"""?decode, and the route with which the console decodes Kubernetes' objects."""

import base64
import json
import pathlib
from concurrent.futures import ThreadPoolExecutor

from support.cases.member_case import MemberCase, main
from support.clients.access_client import CHEAP_HASHES, enable_v3, token
from support.clients.plain_client import curl, put, request
from support.encoding import basic

SAMPLES = json.loads((pathlib.Path(__file__).resolve().parents[2] / "unit/kube/samples.json")
                     .read_text(encoding="utf-8"))
WIDGET = base64.b64decode(SAMPLES["widgets-cbor"]["value"])  # needs no schema
UNKNOWN_KIND = b"k8s\0\x0a\x0c\x0a\x02v9\x12\x06G\xc3\xa4\r\nt\x12\x02\x10\x07"
CONSOLE = "/v3/ui/decode"


def printed(name, revision):
    sample = SAMPLES[name]
    return sample["json"].replace(f'"resourceVersion": "{sample["version"]}"',
                                  f'"resourceVersion": "{revision}"').encode()


class DecodeTest(MemberCase):
    def setUp(self):
        super().setUp()
        self.server = self.single(CHEAP_HASHES, f"--client-memory-bytes={16 << 20}")

    def decoded(self, value, method="GET"):
        put(self.server, "/kv/a", value)
        return request(self.server, method, "/kv/a?decode")

    def test_an_object_is_printed_as_by_kubectl(self):
        for name in ("secrets", "widgets", "widgets-cbor"):
            value = base64.b64decode(SAMPLES[name]["value"])
            revision = put(self.server, "/kv/a", value)
            self.assertEqual(request(self.server, "GET", "/kv/a?decode=false").body, value)
            put(self.server, "/kv/a", b"newer")
            path = f"/kv/a?decode&revision={revision}&serializable"
            reply = request(self.server, "GET", path)
            if name == "secrets" and "quorate-warning" in reply.headers:
                continue  # a build without the schema
            self.assertEqual(reply.body, printed(name, revision))
            self.assertEqual(curl("--http2-prior-knowledge", self.server.url + path), reply.body)
            self.assertEqual((reply.headers["content-type"], reply.headers["etag"]),
                             ("application/json", f'"{revision}"'))
            head = request(self.server, "HEAD", path)
            self.assertEqual(int(head.headers["content-length"]), len(reply.body))
            self.assertEqual(request(self.server, "GET", path, if_none_match="*").status, 304)

    def test_other_values_pass_unchanged(self):
        for value in (b"", b"k8s", b"\xff\0", b"{", b'{"a":  {"apiVersion":"v1"}}'):
            reply = self.decoded(value)
            self.assertEqual((reply.status, reply.body, reply.headers["content-type"]),
                             (200, value, "application/octet-stream"))

    def test_a_broken_object_gets_422(self):
        reply = self.decoded(WIDGET[:-9])
        self.assertEqual((reply.status, reply.headers["etag"]), (422, '"2"'))
        self.assertRegex(reply.error(), "^cannot decode the value: .*omit [?]decode")
        self.assertEqual(self.decoded(WIDGET[:-9], "HEAD").status, 422)

    def test_a_value_whose_tree_would_exceed_the_budget_gets_422(self):
        value = json.dumps({"apiVersion": "v1", "kind": "A", "data": [0] * 200_000}).encode()
        self.assertIn("fields or more", self.decoded(value).error())
        self.assertIn("fields or more",
                      request(self.server, "POST", CONSOLE, value).json()["problem"])

    def test_warnings_are_in_a_header(self):
        reply = self.decoded(base64.b64decode(SAMPLES["encrypted"]["value"]))
        self.assertRegex(reply.json()["encrypted"], "^k8s:enc:")
        self.assertIn("is encrypted", reply.headers["quorate-warning"])
        reply = self.decoded(UNKNOWN_KIND)
        self.assertEqual(reply.json()["kind"], "Gä\r\nt")
        self.assertRegex(reply.headers["quorate-warning"], r"\A[ -~]+\Z")

    def test_only_the_read_of_one_key_takes_the_parameter(self):
        for method, path in (("GET", "/kv/a/?decode"), ("GET", "/kv/a?watch&decode"),
                             ("PUT", "/kv/a?decode"), ("DELETE", "/kv/a?decode")):
            self.assertIn("has no parameter 'decode'", request(self.server, method, path).error())

    def test_many_large_objects_take_turns_in_a_small_budget(self):
        value = json.dumps({"apiVersion": "v1", "kind": "A", "data": "x" * 500_000}).encode()
        put(self.server, "/kv/a", value)
        asked = [("GET", "/kv/a?decode", None), ("POST", CONSOLE, value)] * 12
        with ThreadPoolExecutor(8) as pool:
            replies = list(pool.map(lambda each: request(self.server, *each), asked))
        self.assertEqual({(each.status, len(each.body) > 500_000) for each in replies},
                         {(200, True)})

    def test_the_console_gets_yaml(self):
        def ask(value, query=""):
            return request(self.server, "POST", CONSOLE + query, value).json()
        lines = SAMPLES["widgets-cbor"]["yaml"].splitlines(keepends=True)
        yaml = "".join(line for line in lines if "resourceVersion" not in line)
        self.assertEqual(ask(WIDGET), {"yaml": yaml, "warnings": []})
        self.assertIn("managedFields:", ask(WIDGET, "?managed_fields")["yaml"])
        file = rb'{"apiVersion":"v1","kind":"A","file":"a\n\tb\n"}'
        self.assertIn("file: |\n  a\n  \tb\n", ask(file, "?diff&managed_fields")["yaml"])
        self.assertEqual((ask(b"text"), list(ask(WIDGET[:-9]))), ({}, ["problem"]))
        self.assertEqual(request(self.server, "GET", CONSOLE).status, 404)

    def test_both_routes_need_a_login(self):
        put(self.server, "/kv/b", WIDGET)
        enable_v3(self.server)
        self.assertEqual([request(self.server, "GET", "/kv/b?decode", authorization=login).status
                          for login in ("", basic("ann", "pw"))], [401, 403])
        for login in ("", "guess"):
            reply = request(self.server, "POST", CONSOLE, WIDGET, authorization=login)
            self.assertRegex(reply.json()["message"], "user name is empty|invalid auth token")
            self.assertNotIn("www-authenticate", reply.headers)
        ann = token(self.server, "ann", "pw")
        reply = request(self.server, "POST", CONSOLE, WIDGET, authorization=ann)
        self.assertIn("yaml", reply.json())


if __name__ == "__main__":
    main()
