"""Stores, reads, lists and deletes keys under /kv/. The JSON gateway shows what the store holds."""

import base64
import contextlib
import os
import socket
from concurrent.futures import ThreadPoolExecutor

from support.cases.member_case import MemberCase, main
from support.clients.plain_client import connect, curl, metric, path_of, put, request
from support.encoding import bytes_of
from support.member import MEGABYTE
from support.waiting import WAIT_SECONDS, wait_for

ALL_BYTES = bytes(range(256))
STATUS = ("-o", os.devnull, "-w", "%{http_code}")


def stored(member):
    """All keys and values."""
    rows = member.ask("kv/range", {"key": "AA==", "range_end": "AA=="}).get("kvs", [])
    return {base64.b64decode(row["key"]): base64.b64decode(row.get("value", "")) for row in rows}


def leases(member):
    return [int(lease["ID"]) for lease in member.ask("lease/leases", {}).get("leases", [])]


def pages(member, path):
    while path:
        page = request(member, "GET", path).json()
        yield page
        path = page.get("next")


class TransportTest(MemberCase):
    def check_with_curl(self, member, version, name):
        def run(*words, stdin=b""):
            return curl(version, *words, stdin=stdin)
        url = f"{member.url}/kv/{name}"
        value = ALL_BYTES * 4200  # so long that curl waits for "100 Continue"
        with open(self.path("file"), "wb") as file:
            file.write(value)
        self.assertEqual(run(*STATUS, "-T", self.path("file"), url), b"201")
        self.assertEqual(run(url), value)
        self.assertEqual(run(*STATUS, "-T", "-", url, stdin=value[::-1]), b"200")
        self.assertEqual(stored(member), {name.encode(): value[::-1]})
        self.assertEqual(run(*STATUS, "-XPUT", "--data-binary", "a=b&c+%41", url), b"200")
        self.assertEqual(run(url), b"a=b&c+%41")
        head = run("-I", url).lower()
        self.assertIn(b"content-length: 9\r\n", head)
        self.assertTrue(head.startswith(f"http/{name} 200".encode()), head)
        unchanged = run("-i", "-H", "If-None-Match: *", url).lower()
        self.assertIn(b" 304", unchanged)
        self.assertNotIn(b"content-length", unchanged)
        self.assertEqual(run(*STATUS, "-XDELETE", url), b"200")
        self.assertEqual(run(*STATUS, url), b"404")
        self.assertEqual(stored(member), {})

    def test_curl_over_both_versions_with_and_without_connection_threads(self):
        for threads in (0, 2):
            member = self.single(f"--client-threads={threads}", name=f"m{threads}")
            for version, name in (("--http1.1", "1.1"), ("--http2-prior-knowledge", "2")):
                with self.subTest(threads=threads, version=name):
                    self.check_with_curl(member, version, name)

    def test_pipelined_requests_are_served_in_order(self):
        member = self.single("--client-threads=0")
        with socket.create_connection((member.host, member.port), WAIT_SECONDS) as client:
            client.sendall(b"PUT /kv/a?ttl=60 HTTP/1.1\r\nHost: h\r\nContent-Length: 3\r\n\r\none"
                           b"PUT /kv/a?x HTTP/1.1\r\nHost: h\r\nContent-Length: 3\r\n\r\ntwo"
                           b"GET /kv/a HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n")
            responses = client.makefile("rb").read().split(b"HTTP/1.1 ")[1:]
        self.assertEqual([each[:3] for each in responses], [b"201", b"400", b"200"])
        self.assertTrue(responses[2].endswith(b"\r\n\r\none"))

    def test_an_incomplete_body_is_not_stored_and_frees_its_memory(self):
        member = self.single("--client-body-timeout=1s", f"--client-memory-bytes={16 * MEGABYTE}")
        head = b"PUT /kv/a HTTP/1.1\r\nHost: h\r\nContent-Length: %d\r\n\r\n" % (MEGABYTE + 1)
        for number in range(6):  # more than the 4 MiB for requests
            with socket.create_connection((member.host, member.port), WAIT_SECONDS) as client:
                client.sendall(head + b"v" * MEGABYTE)
                if number > 0:
                    client.shutdown(socket.SHUT_WR)
                line = client.makefile("rb").readline()
                self.assertTrue(line.startswith(b"HTTP/1.1 408") or (number > 0 and not line), line)
        put(member, "/kv/b", b"v" * MEGABYTE)
        self.assertEqual(list(stored(member)), [b"b"])

    def test_limits_of_size(self):
        member = self.single("--max-request-bytes=1000")
        for version in ("--http1.1", "--http2-prior-knowledge"):
            for query, size, words in (("ttl=1h", 1001, b'--max-request-bytes","status":413'),
                                       ("ttl=1h", 8 * MEGABYTE, b'"status":413'),
                                       ("tll=1h", 8 * MEGABYTE, b'"status":400')):
                url = f"{member.url}/kv/a?{query}"
                self.assertIn(words, curl(version, "-T", "-", url, stdin=b"v" * size))
        self.assertEqual((stored(member), leases(member)), ({}, []))

    def test_the_flag_of_the_gateway_turns_the_routes_off(self):
        reply = request(self.single("--enable-grpc-gateway=false"), "PUT", "/kv/a", b"1")
        self.assertEqual(reply.status, 404)
        self.assertIn("--enable-grpc-gateway", reply.error())


class KeysTest(MemberCase):
    def setUp(self):
        super().setUp()
        self.server = self.single(f"--client-memory-bytes={16 * MEGABYTE}")

    def status(self, *words, **headers):
        return request(self.server, *words, **headers).status

    def test_a_path_names_exactly_its_key(self):
        keys = {"/kv//a": b"/a", "/kv/a//b": b"a//b", "/kv/a/../b": b"a/../b", "/kv/./a": b"./a",
                "/kv/..": b"..", "/kv/a%2F": b"a/", "/kv/a+b%20%3F%23": b"a+b ?#",
                "/kv/%2541": b"%41", "/kv/../v3/kv/put": b"../v3/kv/put",
                path_of(ALL_BYTES): ALL_BYTES}
        for path, key in keys.items():
            self.assertEqual(self.status("PUT", path, key), 201, path)
            self.assertEqual(request(self.server, "GET", path).body, key)
        self.assertEqual(self.status("PUT", "//kv/a//b", b"no redirect to a/b"), 404)
        self.assertEqual(stored(self.server), {key: key for key in keys.values()})
        for no in ("false", "False", "0"):  # Python's requests sends False
            self.assertEqual(request(self.server, "GET", f"/kv/a/?prefix={no}").body, b"a/")

    def test_an_empty_value_is_not_a_missing_key(self):
        put(self.server, "/kv/a", b"")
        self.assertEqual(request(self.server, "GET", "/kv/a")[::2], (200, b""))
        self.assertEqual(request(self.server, "GET", "/kv/").json()["keys"][0]["value"], "")

    def test_old_revisions(self):
        first, second, third = (put(self.server, "/kv/a", value) for value in (b"1", b"2", b"3"))
        reply = request(self.server, "GET", f"/kv/a?revision={first}")
        self.assertEqual((reply.body, reply.headers["etag"]), (b"1", f'"{first}"'))
        self.assertEqual(self.status("GET", f"/kv/a?revision={first - 1}"), 404)
        self.assertEqual(self.status("GET", f"/kv/a?revision={third + 1}"), 400)
        self.server.ask("kv/compaction", {"revision": second})
        self.assertEqual(self.status("GET", f"/kv/a?revision={first}"), 410)
        missing = request(self.server, "GET", "/kv/b")
        self.assertEqual(missing.headers["quorate-revision"], str(third))

    def test_conditions(self):
        # N stands for the key's revision. The statuses are those of GET, PUT and DELETE for a key
        # that exists, and then for a missing key.
        holds, fails = (200, 200, 200), (412, 412, 412)
        unchanged, stays_missing, is_created = (304, 412, 412), (404, 412, 404), (404, 201, 404)
        cases = [({"if_match": tags}, holds, stays_missing)
                 for tags in ('"N"', "N", "*", '"1", "N" ,"99999"', '"a,b", "N"')]
        cases += [({"if_match": tags}, fails, stays_missing)
                  for tags in ('"1"', 'W/"N"', '"0"', '"0N"', '""', '"1", "99999"')]
        cases += [({"if_none_match": tags}, unchanged, is_created)
                  for tags in ('"N"', 'W/"N"', "*", '"1", "N"')]
        cases += [({"if_none_match": tags}, holds, is_created) for tags in ('"1"', '"0"', '"x"')]
        cases += [({"if_match": '"N"', "if_none_match": '"N"'}, unchanged, stays_missing),
                  ({"if_match": '"1"', "if_none_match": '"N"'}, fails, stays_missing),
                  ({"if_match": "*", "if_none_match": '"1"'}, holds, stays_missing)]
        for headers, if_present, if_missing in cases:
            for method, present, missing in zip(("GET", "PUT", "DELETE"), if_present, if_missing):
                with self.subTest(method=method, **headers):
                    self.check_condition(method, headers, present, {b"a": b"old"})
                    self.check_condition(method, headers, missing, {})

    def check_condition(self, method, headers, status, before):
        revision = put(self.server, "/kv/a", b"old")
        if not before:
            request(self.server, "DELETE", "/kv/a")
        lines = {name: tags.replace("N", str(revision)) for name, tags in headers.items()}
        reply = request(self.server, method, "/kv/a", b"new" if method == "PUT" else None, **lines)
        self.assertEqual(reply.status, status)
        if status in (304, 412):
            self.assertEqual(reply.headers["etag"], f'"{revision}"' if before else None)
        after = {"GET": before, "PUT": {b"a": b"new"}, "DELETE": {}}[method]
        self.assertEqual(stored(self.server), after if status < 300 else before)

    def test_repeated_condition_headers_form_one_list(self):
        revision = put(self.server, "/kv/a", b"1")
        with contextlib.closing(connect(self.server)) as connection:
            connection.putrequest("DELETE", "/kv/a")
            connection.putheader("If-None-Match", '"1"')
            connection.putheader("If-None-Match", f'"{revision}"')
            connection.endheaders()
            self.assertEqual(connection.getresponse().status, 412)

    def test_competing_increments_lose_nothing(self):
        def increment(_):
            while True:
                seen = request(self.server, "GET", "/kv/n")
                value = str(int(seen.body) + 1)
                if self.status("PUT", "/kv/n", value, if_match=seen.headers["etag"]) == 200:
                    return
        put(self.server, "/kv/n", b"0")
        with ThreadPoolExecutor(4) as pool:
            list(pool.map(increment, range(40)))
        self.assertEqual(self.server.get("n"), "40")

    def test_time_to_live(self):
        for text, seconds in (("90", 90), ("1h", 3600), ("1m0.5s", 61), ("7d", 604800)):
            granted = request(self.server, "PUT", f"/kv/a?ttl={text}", b"1").json()
            lease = self.server.ask("lease/timetolive",
                                    {"ID": int(granted["lease"], 16), "keys": True})
            self.assertEqual((granted["ttl"], lease["grantedTTL"], lease["keys"]),
                             (seconds, str(seconds), ["YQ=="]))
        before = leases(self.server)
        self.assertEqual(self.status("PUT", "/kv/a?ttl=1h", b"2", if_none_match="*"), 412)
        self.assertEqual(leases(self.server), before)
        put(self.server, "/kv/b?ttl=1s", b"1", if_none_match="*")
        wait_for("the key expires", lambda: stored(self.server) == {b"a": b"1"})

    def test_pages_stay_at_one_revision_and_keep_every_byte(self):
        for prefix in (b"p/", b"/", b"../", b"a b+&", b"\xff", b"q\xff\xff"):
            rows = {prefix + end: value for end, value in (
                (b"", "é\"\\\n\0<".encode()), (b"\0", ALL_BYTES), (b"+ &#%", b"\xed\xa0\x80"),
                (b"z", b""), (b"\xff", b"last"))}
            for key, value in rows.items():
                put(self.server, path_of(key), value)
            put(self.server, "/kv/r", b"outside")
            found = []
            for page in pages(self.server, path_of(prefix) + "?prefix&limit=1"):
                self.assertEqual(page["count"], len(rows) - len(found))
                self.assertNotRegex(page.get("next", "").partition("?")[0], r"//|/\.\./")
                found += page["keys"]
                request(self.server, "DELETE", path_of(prefix) + "?prefix&force")
                put(self.server, path_of(prefix + b"y"), b"later")
            self.assertEqual([(bytes_of(row, "key"), bytes_of(row, "value")) for row in found],
                             list(rows.items()))
            self.assertEqual(["value" in row for row in found], [True, False, False, True, True])

    def test_values_beyond_the_memory_for_responses_come_in_short_pages(self):
        keys = [f"big/{number:02}" for number in range(20)]
        for key in keys:
            put(self.server, f"/kv/{key}", b"v" * MEGABYTE)
        listed = [[row["key"] for row in page["keys"]] for page in pages(self.server, "/kv/big/")]
        self.assertEqual(sum(listed, []), keys)
        self.assertEqual(max(map(len, listed)), 4)
        [names] = pages(self.server, "/kv/?keys_only")
        self.assertEqual([row["key"] for row in names["keys"] if "value" not in row], keys)

    def test_pages_grow_again_after_large_values(self):
        for number in range(70):
            put(self.server, f"/kv/mixed/{number:02}", b"v" * (MEGABYTE if number < 4 else 1))
        sizes = [len(page["keys"]) for page in pages(self.server, "/kv/mixed/?limit=30")]
        self.assertEqual(sizes, [4, 8, 16, 30, 12])

    def test_a_body_that_is_shorter_than_declared_is_not_stored(self):
        status = curl("--http2-prior-knowledge", "-X", "PUT", "-H", "Content-Length: 9", "-d", "1",
                      "-o", os.devnull, "-w", "%{http_code}", f"{self.server.url}/kv/short")
        self.assertEqual((status, self.status("GET", "/kv/short")), (b"400", 404))

    def test_deleting_a_prefix(self):
        for key in ("/x", "a", "a/1", "a/2", "a0"):
            put(self.server, f"/kv/{key}", b"1")
        for path in ("/kv/a/", "/kv/", "/kv/?prefix", "/kv//?prefix", "/kv/?force", "/kv/a?force",
                     "/kv/a/?prefix=", "/kv/?prefix=false", "/kv/?prefix&force=false"):
            self.assertEqual(self.status("DELETE", path), 400, path)
        self.assertEqual(self.status("DELETE", "/kv/a/?prefix", if_match="*"), 400)
        for path, deleted, left in (("/kv/a/?prefix", 2, [b"/x", b"a", b"a0"]),
                                    ("/kv/a/?prefix", 0, [b"/x", b"a", b"a0"]),
                                    ("/kv/a?prefix", 2, [b"/x"]), ("/kv/?prefix&force", 1, [])):
            self.assertEqual(request(self.server, "DELETE", path).json()["deleted"], deleted)
            self.assertEqual(list(stored(self.server)), left)

    def test_a_mistake_is_refused_with_a_message(self):
        put(self.server, "/kv/a", b"old")
        for method, path, headers, status, words in (
                ("PUT", "/kv/a?tll=3", {}, 400, "PUT has no parameter 'tll'; it takes ttl"),
                ("PUT", "/kv/a?revision=2", {}, 400, "no parameter 'revision'"),
                ("PUT", "/kv/a?ttl=3&ttl=4", {}, 400, "twice"),
                *(("PUT", f"/kv/a?ttl{text}", {}, 400, "such as 30s")
                  for text in ("", "=", "=0", "=-5", "=5ms", "=soon", "=9000000001")),
                ("PUT", "/kv/", {}, 400, "no key"),
                ("PUT", "/kv/a/", {}, 400, "%2F"),
                ("PUT", "/kv/a?ttl=%zz", {}, 400, "%25"),
                ("PUT", "/kv/a", {"content_encoding": "gzip"}, 415, "Content-Encoding"),
                ("PUT", "/kv/a", {"content_range": "bytes 0-2/9"}, 400, "Content-Range"),
                *(("PUT", "/kv/a", {"if_match": tags}, 400, "If-Match takes")
                  for tags in ("", '"2', "abc", '*, "2"', '"2" "3"', ",".join(["2"] * 33))),
                ("POST", "/kv/a", {}, 405, "-X PUT"),
                ("DELETE", "/kv/a", {}, 400, "only PUT takes a body"),
                ("GET", "/kv/a?limit=1", {}, 400, "reading a key has no parameter 'limit'"),
                ("GET", "/kv/a?revision=0", {}, 400, "of at least 1"),
                ("GET", "/kv/a/?limit=10001", {}, 400, "10000"),
                ("GET", "/kv/a/?from=b", {}, 400, "begins with the prefix"),
                ("GET", "/kv/a?watch&revision=2", {}, 400, "after"),
                ("GET", "/kv/a?watch", {"last_event_id": "2.0"}, 400, "Last-Event-ID")):
            with self.subTest(method=method, path=path, **headers):
                body = None if method == "GET" else b"new"
                reply = request(self.server, method, path, body, **headers)
                self.assertEqual(reply.status, status)
                self.assertIn(words, reply.error())
        self.assertEqual(stored(self.server), {b"a": b"old"})

    def test_metrics_count_the_calls(self):
        put(self.server, "/kv/a?ttl=60", b"1")
        put(self.server, "/kv/a", b"2", if_match="*")
        request(self.server, "GET", "/kv/a")
        request(self.server, "GET", "/kv/a?revision=99")
        request(self.server, "DELETE", "/kv/a")
        for method, code in (("LeaseGrant", "OK"), ("Put", "OK"), ("Txn", "OK"), ("Range", "OK"),
                             ("Range", "OutOfRange"), ("DeleteRange", "OK")):
            counted = metric(self.server, f'grpc_server_handled_total "{method}" "{code}"')
            self.assertEqual(counted, 1, (method, code))
        self.assertEqual(metric(self.server, 'etcd_server_request_duration_seconds_count "Put"'), 1)


if __name__ == "__main__":
    main()
