"""PUT /kv/KEY?refresh renews a key's lease without a write."""

from support.cases.member_case import MemberCase, main
from support.clients.access_client import CHEAP_HASHES, enable_v3, must, token
from support.clients.plain_client import curl, put, request, watching
from support.cluster import leader_of
from support.encoding import b64, basic
from support.waiting import wait_for

ANN = basic("ann", "pw")


def refresh(member, key, **headers):
    return request(member, "PUT", f"/kv/{key}?refresh", **headers)


def remaining(member, lease):
    return int(member.ask("lease/timetolive", {"ID": int(lease, 16)})["TTL"])


class RefreshTest(MemberCase):
    def check_renewal(self, member, lease):
        wait_for("the lease ages", lambda: remaining(member, lease) <= 597)
        before = remaining(member, lease)

        def is_renewed():  # on a busy machine, the lease may age again before it is read
            self.assertEqual(refresh(member, "a").json(), {"ttl": 600, "lease": lease})
            return remaining(member, lease) > before
        wait_for("the lease is renewed", is_renewed)

    def test_a_refresh_is_not_a_write(self):
        member = self.single()
        lease = request(member, "PUT", "/kv/a?ttl=600", b"1").json()["lease"]
        with watching(member, "/kv/?watch") as stream:
            self.check_renewal(member, lease)
            curl("-X", "PUT", f"{member.url}/kv/a?refresh")
            put(member, "/kv/next", b"1")
            self.assertIn("next", str(stream.next()))
        self.assertEqual(len(member.ask("lease/leases", {})["leases"]), 1)
        self.assertEqual(request(member, "GET", "/kv/a").headers["etag"], '"2"')

    def test_conditions_and_refusals(self):
        member = self.single()
        put(member, "/kv/a?ttl=600", b"mine")
        self.assertEqual(refresh(member, "a", if_match='"2"').headers["etag"], '"2"')
        put(member, "/kv/a?ttl=600", b"a successor's")
        reply = refresh(member, "a", if_match='"2"')
        self.assertEqual((reply.status, reply.headers["etag"]), (412, '"3"'))
        put(member, "/kv/plain", b"1")
        put(member, "/kv/brief?ttl=1", b"1")
        wait_for("the key expires", lambda: request(member, "GET", "/kv/brief").status == 404)
        self.assertEqual([refresh(member, "plain").status, refresh(member, "brief").status,
                          refresh(member, "none", if_match='"2"').status], [409, 404, 404])
        for method, path, body in (("PUT", "a?refresh", b"v"), ("PUT", "a?refresh&ttl=5", None),
                                   ("PUT", "a/?refresh", None), ("GET", "a?refresh", None),
                                   ("PUT", "a?refresh=false", None)):
            self.assertEqual(request(member, method, f"/kv/{path}", body).status, 400, path)
        self.assertEqual(request(member, "GET", "/kv/a").body, b"a successor's")

    def test_it_needs_write_permission_for_all_keys_of_the_lease(self):
        member = self.single(CHEAP_HASHES)
        for key in ("a", "b", "w"):
            put(member, f"/kv/{key}?ttl=600", b"1")
        member.ask("lease/grant", {"ID": 7, "TTL": 600})
        for key in ("a-shared", "b-shared"):
            member.put(key, "v", lease=7)
        enable_v3(member)
        must(member, "POST", "/v3/auth/role/grant",
             {"name": "app", "perm": {"permType": "WRITE", "key": b64("w")}},
             token(member, "root", "three"))
        expected = {"a": 200, "a-missing": 404, "a-shared": 403, "b": 403, "b-missing": 403}
        for login in (ANN, token(member, "ann", "pw")):
            self.assertEqual({key: refresh(member, key, authorization=login).status
                              for key in expected}, expected)
        self.assertEqual(refresh(member, "a").status, 401)
        unread = refresh(member, "w", authorization=ANN)
        self.assertEqual((unread.status, "etag" in unread.headers), (200, False))
        self.assertEqual(refresh(member, "w", authorization=ANN, if_match='"1"').status, 403)

    def test_every_member_refreshes_through_a_change_of_leader(self):
        members = self.cluster("abc")
        leader = leader_of(members)
        others = [each for each in members if each is not leader]
        lease = request(leader, "PUT", "/kv/a?ttl=600", b"1").json()["lease"]
        self.check_renewal(others[0], lease)
        leader.kill()
        self.assertIn(refresh(others[0], "a").status, (200, 503))
        leader_of(others)
        for member in others:
            self.check_renewal(member, lease)


if __name__ == "__main__":
    main(side_by_side=True)
