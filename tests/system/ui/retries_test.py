"""The member makes a change, and its response is lost. A retry never denies that change."""

from console_case import ConsoleCase, main
from support.encoding import b64


class Retries(ConsoleCase):
    names = ("alone",)

    def setUp(self):
        super().setUp()
        self.clear()

    def agree_in_vain(self, action, path="kv/txn"):
        self.tab.sees("h2", action)
        with self.tab.losing_response(path):
            self.tab.click(action)
        self.tab.sees(".problem", "The change is not confirmed")

    def edit(self, value):
        self.put("key", "old")
        self.open("keys", key="key")
        self.tab.click("Edit")
        self.tab.fill("textarea", value)
        self.tab.click("Review")

    def test_a_new_key_with_and_without_a_ttl(self):
        self.open("keys")
        for key, ttl in (("lasting", ""), ("leased", "1h")):
            self.tab.click("New key")
            self.tab.fill("[name=key]", key)
            self.tab.fill("[name=ttl]", ttl)
            self.tab.click("Review")
            self.agree_in_vain("Create 1 key")
            self.agree("Create 1 key")
            self.sees_no_dialog()
            self.tab.sees(".toast", "has this value already")
            self.assertEqual(self.stored(key)["version"], "1")

    def test_an_equal_key_with_a_foreign_lease_is_not_the_new_key(self):
        self.put("lock", lease=self.ask("lease/grant", TTL=600)["ID"])
        self.open("keys")
        self.tab.click("New key")
        self.tab.fill("[name=key]", "lock")
        for ttl in ("", "1h"):
            self.tab.fill("[name=ttl]", ttl)
            self.tab.click("Review")
            self.agree("Create 1 key")
            self.tab.sees(".problem", "This key exists already")

    def test_an_edit(self):
        self.edit("mine")
        self.agree_in_vain("Change 1 key")
        self.agree("Change 1 key")
        self.sees_no_dialog()
        self.tab.sees(".toast", "has this value already")
        self.assertEqual(self.stored("key")["version"], "2")

    def test_an_edit_that_another_client_has_replaced(self):
        self.edit("mine")
        self.agree_in_vain("Change 1 key")
        self.put("key", "theirs")
        self.agree("Change 1 key")
        self.tab.sees(".conflict", "The earlier try may have worked")
        self.assertEqual(self.value("key"), b"theirs")

    def test_a_deleted_key_can_be_restored(self):
        self.put("key", "value")
        self.open("keys", key="key")
        self.tab.click("Delete")
        self.agree_in_vain("Delete 1 key")
        self.agree("Delete 1 key")
        self.tab.sees(".toast", "The key is deleted already")
        self.tab.click("Restore")
        self.agree("Restore 1 key")
        self.sees_no_dialog()
        self.assertEqual(self.value("key"), b"value")

    def test_a_deleted_folder_can_be_restored_and_so_can_its_lost_batch(self):
        for hundreds in range(2):
            self.put_all(f"app/{hundreds}{rest:02}" for rest in range(100))
        self.open("keys", folder="app/")
        self.tab.click("Delete")
        self.tab.sees("h2", "Delete 200 keys?")
        self.put("app/150", "changed after the count")
        before = self.values("app/")
        self.agree_in_vain("Delete 200 keys")
        self.agree("Delete 200 keys")
        self.tab.sees(".toast", "The folder is deleted already")
        self.tab.click("Restore")
        self.agree_in_vain("Restore 200 keys")
        self.agree("Restore 200 keys")
        self.tab.sees(".toast", "Restored 200 keys")
        self.assertEqual(self.values("app/"), before)

    def test_a_deleted_folder_that_has_new_keys(self):
        self.put("app/old")
        self.open("keys", folder="app/")
        self.tab.click("Delete")
        self.agree_in_vain("Delete 1 key")
        self.put("app/new")
        self.agree("Delete 1 key")
        self.tab.sees(".problem", "The earlier try may have worked")
        self.assertEqual(list(self.values("app/")), ["app/new"])

    def test_a_repetition_that_the_page_knows_nothing_of(self):
        """A browser sends a request again if a reused connection closes without a response."""
        self.edit("mine")
        self.put("key", "mine")
        self.agree("Change 1 key")
        self.tab.sees(".toast", "has this value already")
        self.tab.sees("pre", "mine")
        self.tab.click("Delete")
        self.ask("kv/deleterange", key=b64("key"))
        self.agree("Delete 1 key")
        self.tab.sees(".toast", "The key is deleted already")

    def test_a_revoked_lease(self):
        self.put("key", lease=self.ask("lease/grant", TTL=600)["ID"])
        self.open("keys", key="key")
        self.tab.click("Revoke")
        self.agree_in_vain("Revoke the lease and delete 1 key", "lease/revoke")
        self.agree("Revoke the lease and delete 1 key")
        self.tab.sees(".toast", "An earlier try may have revoked it")

    def test_a_new_role(self):
        self.open("access")
        self.tab.click("New role")
        self.tab.type("web")
        self.agree_in_vain("Create a role", "auth/role/add")
        self.tab.click("Create a role")
        self.tab.sees(".problem", "The earlier try may have worked")


if __name__ == "__main__":
    main()
