"""The console creates, edits, deletes and restores keys, and only what the user has confirmed."""

from console_case import ConsoleCase, main
from support.encoding import b64
from tab import CONTROL


class Changes(ConsoleCase):
    flags = ("--max-txn-ops=20",)

    def setUp(self):
        super().setUp()
        self.clear()

    def append(self, key, text):
        self.open("keys", key=key)
        self.tab.sees_exactly(".heading h2", [key])
        self.tab.click("Edit")
        self.tab.press("End", modifiers=CONTROL)
        self.tab.type(text)
        self.tab.press("Enter", modifiers=CONTROL)

    def test_a_new_key_never_replaces_another(self):
        self.put("app/taken", "old")
        self.open("keys", folder="app/")
        self.tab.click("New key")
        self.tab.type("taken")
        self.tab.fill("textarea", "né\nw")
        self.tab.fill("[name=ttl]", "soon")
        self.tab.click("Review")
        self.tab.sees(".problem", "Enter the TTL")
        self.tab.fill("[name=ttl]", "2h")
        self.tab.click("Review")
        self.agree("Create 1 key")
        self.tab.sees(".problem", "This key exists already")
        self.tab.fill("[name=key]", r"app/\xff")
        self.tab.press("Enter")
        self.agree("Create 1 key")
        self.sees_no_dialog()
        self.tab.sees(".facts", "left")
        self.assertEqual(self.value("app/taken"), b"old")
        self.assertEqual(self.value(b"app/\xff"), "né\nw".encode())
        lease = self.ask("lease/timetolive", ID=self.stored(b"app/\xff")["lease"])
        self.assertEqual(lease["grantedTTL"], "7200")

    def test_an_edit_keeps_every_other_byte_and_the_lease(self):
        lease = self.ask("lease/grant", TTL=600, ID=2**62 + 1)["ID"]
        for key, value, typed, added in (
                ("crlf", "\ufeffa\r\n\u00a0b\r\n".encode(), "c\nd", b"c\r\nd"),
                ("lf", b"\n\ta \n", "c\n", b"c\n"),
                ("mixed", b"a\r\nb\nc\r", " 0d0a", b"\r\n"),
                ("binary", bytes(range(256)), " FF", b"\xff")):
            with self.subTest(key):
                self.put(key, value, lease=lease)
                self.append(key, typed)
                self.agree("Change 1 key")
                self.sees_no_dialog()
                self.assertEqual(self.value(key), value + added)
                self.assertEqual(self.stored(key)["lease"], lease)
        self.append("binary", " f")
        self.tab.sees(".problem", "is not a byte")

    def test_an_edit_does_not_overwrite_an_unseen_change(self):
        self.put("key", "first")
        self.append("key", " and mine")
        self.tab.sees("ins", "first and mine")
        self.put("key", "theirs")
        self.agree("Change 1 key")
        self.tab.sees(".conflict ins", "theirs")
        self.assertEqual(self.value("key"), b"theirs")
        self.tab.press("Escape", "Escape")
        self.tab.click("Review")
        self.tab.sees("del", "theirs")
        self.agree("Change 1 key")
        self.sees_no_dialog()
        self.assertEqual(self.value("key"), b"first and mine")

    def test_a_key_is_deleted_only_as_seen_and_its_history_puts_it_back(self):
        self.put("key", "first")
        self.open("keys", key="key", tab="history")
        self.tab.click("Delete")
        self.tab.press("Enter")  # on Cancel
        self.sees_no_dialog()
        self.tab.click("Delete")
        self.put("key", b"second\xff")
        self.agree("Delete 1 key")
        self.tab.sees(".problem", "Nothing was deleted")
        self.tab.dismiss()
        self.tab.sees(".change", "Changed")
        self.tab.click("Delete")
        self.agree("Delete 1 key")
        self.tab.sees("li:first-child .change", "Deleted")
        self.assertIsNone(self.value("key"))
        self.tab.click("Restore", "li:nth-child(2) button")
        self.agree("Restore 1 key")
        self.sees_no_dialog()
        self.assertEqual(self.value("key"), b"second\xff")

    def test_a_folder_is_deleted_only_with_the_count_that_was_shown(self):
        for tens in range(15):
            self.put_all([f"app/{tens}/{ones}" for ones in range(10)], str(tens))
        self.put_all(["app", "app0"], "beside")
        self.open("keys", folder="app/")
        self.tab.click("Delete")
        self.tab.sees("h2", "Delete 150 keys?")
        self.put("app/late")
        before = self.values("app")
        self.agree("Delete 150 keys")
        self.tab.sees(".problem", "Nothing was deleted")
        self.tab.click("Cancel")
        self.tab.click("Delete")
        self.agree("Delete 151 keys")
        self.tab.sees(".toast", "Deleted 151 keys")
        self.assertEqual(self.values("app"), {"app": "beside", "app0": "beside"})
        self.tab.click("Restore")
        self.agree("Restore 151 keys")
        self.tab.sees(".toast", "Restored 151 keys")
        self.assertEqual(self.values("app"), before)

    def test_a_folder_goes_back_to_a_revision(self):
        ended, living = (self.ask("lease/grant", TTL=600)["ID"] for _ in range(2))
        self.put_all(["app/same", "app/rewritten", "app/changed", "other"], "old")
        self.put("app/expired", "old", lease=ended)
        revision = self.put("app/deleted", "old", lease=living)
        before = self.values("app/")
        self.put_all(["app/changed", "app/added", "other"], "new")
        self.put("app/rewritten", "old")
        self.ask("kv/deleterange", key=b64("app/deleted"))
        self.ask("lease/revoke", ID=ended)
        self.open("keys", folder="app/")
        self.tab.click("Restore…")
        self.tab.fill("input", "999999")
        self.tab.press("Enter")
        self.tab.sees(".problem", "The store has not reached that revision")
        self.tab.fill("input", str(revision))
        self.tab.press("Enter")
        self.tab.sees("form", "creates 1 key, changes 1 key, and deletes 1 key")
        self.tab.sees_exactly(".skipped li", ["Skipapp/expired"])
        self.put("app/changed", "newer")
        self.agree("Restore 3 keys")
        self.tab.sees("h2", "2 keys not restored")
        self.tab.sees_exactly("li", ["app/changed (it has changed in the meantime)",
                                     "app/expired (its lease has expired)"])
        self.assertEqual(self.values("app/"), {"app/same": "old", "app/rewritten": "old",
                                               "app/changed": "newer", "app/deleted": "old"})
        self.assertEqual(self.stored("app/deleted")["lease"], living)
        self.tab.click("Close")

        self.tab.click("Restore…")
        self.tab.fill("input", str(revision))
        self.tab.press("Enter")
        self.tab.click("Also restore keys whose lease has expired", "label")
        self.tab.sees("form", "1 key will never expire")
        self.agree("Restore 2 keys")
        self.sees_no_dialog()
        self.assertEqual(self.values("app/"), before)
        self.assertEqual(self.value("other"), b"new")

    def test_each_kubernetes_object_goes_back_in_a_revision_of_its_own(self):
        pods = [f"/registry/pods/{number}" for number in range(10)]
        secrets = ["/tenant/secrets/a", "/tenant/secrets/b"]
        self.put_all(secrets, "k8s:enc:aescbc:v1:key1:x")
        self.put_all([*pods, "/other/a"])
        revision = self.put("/other/b")
        self.clear()
        self.open("keys", folder="/")
        self.tab.click("Restore…")
        self.tab.fill("input", str(revision))
        self.tab.press("Enter")
        self.tab.sees("form", "This takes 13 transactions")
        self.agree("Restore 14 keys")
        self.sees_no_dialog()
        revisions = [self.stored(key)["mod_revision"] for key in [*pods, *secrets, "/other/a"]]
        self.assertEqual(len(set(revisions)), 13)
        self.assertEqual(self.stored("/other/b")["mod_revision"], revisions[-1])

    def test_no_way_revives_a_dead_lock_unasked(self):
        dead, living = (self.ask("lease/grant", TTL=600)["ID"] for _ in range(2))
        self.put("lock", "first owner", lease=dead)
        self.append("lock", "!")
        self.ask("lease/revoke", ID=dead)
        self.agree("Change 1 key")
        self.tab.sees(".conflict", "The key was deleted")
        self.tab.click("Review")
        self.tab.sees(".problem", "it would never expire")
        self.tab.click("Cancel")
        self.tab.click("Discard")

        self.put("lock", "second owner", lease=living)
        self.tab.click("History")
        self.tab.click("Restore", "li:nth-child(3) button")
        self.tab.sees_exactly("button:disabled", ["Restore 0 keys"])
        self.tab.click("Also restore keys whose lease has expired", "label")
        self.agree("Restore 1 key")
        self.sees_no_dialog()
        self.assertEqual(self.value("lock"), b"first owner")
        self.assertEqual(self.stored("lock")["lease"], living)

    def test_a_lease_is_revoked_only_with_the_keys_that_were_shown(self):
        first, second = (self.ask("lease/grant", TTL=600, ID=2**62 + n)["ID"] for n in (16, 17))
        self.put("a/one", lease=first)
        self.put("a/other", lease=second)
        self.open("keys", key="a/one")
        self.tab.click("Revoke")
        self.tab.sees_exactly("li", ["a/one"])
        self.put("a/late", lease=first)
        self.agree("Revoke the lease and delete 1 key")
        self.tab.sees(".problem", "Nothing was revoked")
        self.tab.dismiss()
        self.tab.click("Revoke")
        self.agree("Revoke the lease and delete 2 keys")
        self.sees_no_dialog()
        self.assertEqual(list(self.values("a/")), ["a/other"])
        for lease in self.ask("lease/leases")["leases"]:
            if lease["ID"] != second:
                self.ask("lease/revoke", **lease)
        self.tab.click("Cluster")
        self.tab.click("Revoke the lease 4000000000000011")
        self.agree("Revoke the lease and delete 1 key")
        self.tab.sees(".leases", "No leases")
        self.assertEqual(self.values("a/"), {})


if __name__ == "__main__":
    main()
