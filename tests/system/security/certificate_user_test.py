"""A user that was created without a password cannot get one, and the server says so."""

from support.cases.access_case import AccessCase
from support.cases.member_case import main
from support.clients.access_client import CHEAP_HASHES
from support.cluster import leader_of
from support.ctl import endpoints, run_ctl
from support.waiting import paused

REFUSAL = "created without a password, and cannot get one"
WITHOUT_PASSWORD = {"name": "cert", "options": {"no_password": True}}


class CertificateUserTest(AccessCase):
    def test_a_password_is_refused_before_it_is_proposed(self):
        member, root = self.secured()
        root.call("Auth/UserAdd", **WITHOUT_PASSWORD)
        before = root.call("Auth/AuthStatus")["authRevision"]
        done = run_ctl(endpoints(member), "--user=root:root", "user", "passwd", "cert",
                       "--interactive=false", input="secret\n", status=1)
        self.assertIn(REFUSAL, done.stderr)
        self.assertEqual(root.call("Auth/AuthStatus")["authRevision"], before)

    def test_the_empty_password_still_ends_the_tokens(self):
        _, root = self.secured()
        root.call("Auth/UserAdd", **WITHOUT_PASSWORD)
        before = root.call("Auth/AuthStatus")["authRevision"]
        root.call("Auth/UserChangePassword", name="cert", password="")
        self.assertNotEqual(root.call("Auth/AuthStatus")["authRevision"], before)

    def test_a_lagging_member_judges_by_the_present_user(self):
        members = self.cluster("abc", CHEAP_HASHES)
        leader = leader_of(members)
        follower = next(member for member in members if member is not leader)
        client = self.anonymous(follower)
        for _ in range(5):
            leader.ask("auth/user/add", WITHOUT_PASSWORD)
            self.assertIn(REFUSAL, client.refusal("Auth/UserChangePassword", name="cert",
                                                  password="secret"))
            with paused(follower.process):
                leader.ask("auth/user/delete", {"name": "cert"})
                leader.ask("auth/user/add", {"name": "cert", "password": "first"})
                change = client.begin("Auth/UserChangePassword", name="cert", password="secret")
            change.result()
            leader.ask("auth/user/delete", {"name": "cert"})


if __name__ == "__main__":
    main()
