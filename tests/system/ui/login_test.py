"""With authentication, the console has the rights of the user who logs in, and no others."""

import tempfile

from console_case import ConsoleCase, kubernetes_pod, main, prefix_range
from support.clients.access_client import token
from support.encoding import b64


class Login(ConsoleCase):
    browser_flags = ("--enable-bfcache",)  # the headless shell has no back/forward cache otherwise

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.put_all(["app/web/port", "app/secret", "docs/readme", "vault/secret"], "hidden")
        cls.put_all(["app/web/port", "docs/readme"], "open")
        cls.put("vault/leased", lease=cls.ask("lease/grant", TTL=600)["ID"])
        cls.ask("auth/role/add", name="web")
        for kind, prefix in (("READWRITE", "app/web/"), ("READ", "docs/")):
            cls.ask("auth/role/grant", name="web", perm={"permType": kind, **prefix_range(prefix)})
        for user, role in (("root", "root"), ("ann", "web"), ("nobody", None)):
            cls.ask("auth/user/add", name=user, password=f"{user}'s")
            if role:
                cls.ask("auth/user/grant", user=user, role=role)
        cls.ask("auth/enable")
        cls.token = token(cls.member, "root", "root's")

    def end_tokens_of_ann(self):
        for password in ("another", "ann's"):
            self.ask("auth/user/changepw", name="ann", password=password)

    def test_root_logs_in_and_out(self):
        self.open("keys", key="vault/secret")
        self.log_in("root", "wrong")
        self.tab.sees(".problem", "The name or the password is wrong")
        self.tab.press("Escape", "Escape", "Escape")
        self.log_in("root")
        self.tab.sees("pre", "hidden")
        self.put("vault/by")
        self.open("keys", key="vault/by", tab="history")
        self.tab.sees_exactly(".author", ["root", "root"])
        self.open("keys", key="vault/secret")
        self.assertNotIn("root's", self.tab.run("JSON.stringify([sessionStorage, localStorage])"))
        self.tab.reload()
        self.tab.sees("pre", "hidden")
        self.tab.click("Log out")
        self.tab.sees("form", "The console shows what your roles allow")
        self.assertNotIn("vault", self.tab.run("document.body.textContent"))

    def test_back_does_not_undo_log_out(self):
        self.open("keys", key="vault/secret")
        self.log_in("root")
        self.tab.sees("pre", "hidden")
        self.tab.open(f"{self.member.url}/ui")
        self.tab.wait("a second page", lambda: self.tab.run("location.hash") == "")
        self.tab.sees(".health", "Healthy")
        self.tab.click("Log out")
        self.tab.sees("form", "The console shows what your roles allow")
        self.tab.run("history.back()")
        self.tab.wait("the first page is back", lambda: "vault" in self.tab.run("location.hash"))
        self.tab.sees("form", "The console shows what your roles allow")
        self.assertNotIn("hidden", self.tab.run("document.body.textContent"))

    def test_a_user_sees_decoded_objects(self):
        self.put("docs/pod", kubernetes_pod(b"shop", b"web-1"))
        self.addCleanup(self.ask, "kv/deleterange", key=b64("docs/pod"))
        self.open("keys", key="docs/pod")
        self.log_in("ann")
        self.tab.sees("pre", "kind: Pod")

    def test_a_user_sees_follows_and_changes_only_the_keys_of_its_roles(self):
        self.open("keys", key="app/web/port")
        self.log_in("ann")
        self.sees_rows("app/ 1", "web/ 1", "port", "docs/ 1")
        self.sees_watchers(2)
        self.put_all(["app/web/new", "app/other"])
        self.sees_rows("app/ 2", "web/ 2", "new", "port", "docs/ 1")
        self.tab.click("Delete")
        self.agree("Delete 1 key")
        self.sees_rows("app/ 1", "web/ 1", "new", "docs/ 1")
        self.put("app/web/port", "open")
        self.ask("kv/deleterange", key=b64("app/web/new"))

        self.open("keys", key="docs/readme")
        self.tab.sees_exactly(".heading button:disabled", ["Edit", "Delete"])
        self.open("keys", folder="app/")
        self.tab.sees_exactly(".heading button:disabled", ["Restore…", "Delete"])
        self.tab.click("New key")
        self.tab.fill("[name=key]", "vault/mine")
        self.tab.press("Enter")
        self.agree("Create 1 key")
        self.tab.sees(".problem", "Your roles do not allow this")
        self.tab.dismiss()
        self.tab.dismiss()
        self.assertIsNone(self.value("vault/mine"))

        self.open("keys", key="vault/secret", tab="history")
        self.tab.sees(".details", "No permission")
        self.tab.fill("[type=search]", "secret")
        self.tab.sees(".browser", "No key contains this")
        self.tab.click("Cluster")
        self.tab.sees(".leases", "No permission")
        self.tab.sees(".space", "docs/")
        self.assertNotIn("vault", self.tab.run("document.body.textContent"))

    def test_a_user_sees_only_its_own_changes_roles_and_leases(self):
        shared = self.ask("lease/grant", TTL=600)["ID"]
        self.addCleanup(self.ask, "lease/revoke", ID=shared)
        self.open("activity")
        self.log_in("ann")
        self.tab.sees(".prefixes", "Only root sees this")
        self.sees_watchers(2)
        for key in ("app/web/session", "vault/session"):
            self.put(key, lease=shared)
        self.put("docs/readme", "open")
        self.tab.sees_exactly(".feed li:nth-child(-n + 2) a", ["docs/readme", "app/web/session"])
        self.tab.sees(".feed li:first-child .author", "another user")
        self.assertNotIn("vault", self.tab.run("document.body.textContent"))
        self.end_tokens_of_ann()
        self.tab.sees("form", "Your session has expired")
        self.log_in("ann")

        self.tab.click("Access")
        self.tab.sees_exactly(".access li", [
            "ann You web",
            "web Read and write Keys that begin with app/web/ Read Keys that begin with docs/"])
        self.assertEqual(self.tab.texts(".access button"), [])

        self.put("app/web/session", "newer", lease=shared)
        self.open("keys", key="app/web/session", tab="history")
        self.tab.click("Revoke")
        self.tab.sees(".toast", "Your roles do not allow this")
        self.tab.click("Restore", "li:nth-child(2) button")
        self.agree("Restore 1 key")
        self.tab.sees(".toast", "Restored 1 key")
        self.assertEqual(self.stored("app/web/session")["lease"], shared)

    def test_an_idle_page_does_not_repeat_a_refused_read(self):
        def sent(path):
            self.tab.run("0")  # receives the last events
            return sum(url.endswith(path) for url, _ in self.tab.requests)
        self.open("cluster")
        self.log_in("ann")
        self.tab.sees(".leases", "No permission")
        refused, beats = sent("lease/leases"), sent("inspect/overview")
        self.tab.wait("the card has had its turn", lambda: sent("inspect/overview") > beats + 4)
        self.assertEqual(sent("lease/leases"), refused)

    def test_a_user_without_roles_is_told_so(self):
        self.open("keys")
        self.log_in("nobody")
        self.tab.sees(".browser", "No permission")
        self.tab.sees(".browser button:disabled", "New key")

    def test_an_edit_outlasts_the_end_of_the_token(self):
        self.open("keys", key="app/web/port")
        self.log_in("ann")
        self.tab.click("Edit")
        self.tab.fill("textarea", "unsaved")
        self.end_tokens_of_ann()
        self.tab.sees("form", "Your session has expired")
        self.log_in("ann")
        self.tab.click("Review")
        self.agree("Change 1 key")
        self.tab.sees("pre", "unsaved")
        self.put("app/web/port", "open")
        self.tab.sees("pre", "open")

    def test_the_next_user_gets_nothing_of_the_last(self):
        self.open("keys", key="docs/readme")
        self.log_in("ann")
        self.tab.sees("pre", "open")
        self.end_tokens_of_ann()
        self.tab.sees("form", "Your session has expired")
        self.log_in("nobody")
        self.tab.sees(".details", "No permission")
        self.assertEqual(self.tab.texts(".row"), [])


class ExpiringTokens(ConsoleCase):
    names = ("alone",)

    @classmethod
    def setUpClass(cls):
        key = cls.enterClassContext(tempfile.NamedTemporaryFile(buffering=0))
        key.write(b"k" * 32)
        cls.flags = (f"--auth-token=jwt,sign-method=HS256,priv-key={key.name},ttl=2s",)
        super().setUpClass()

    def test_the_login_comes_with_authentication_and_again_when_the_token_expires(self):
        self.open("cluster")
        self.tab.sees(".health", "Healthy")
        self.ask("auth/user/add", name="root", password="root's")
        self.ask("auth/user/grant", user="root", role="root")
        self.ask("auth/enable")
        self.log_in("root")
        self.tab.sees("form", "Your session has expired")


if __name__ == "__main__":
    main()
