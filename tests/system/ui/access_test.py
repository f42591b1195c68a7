"""The console shows users and roles, and root changes them there."""

from console_case import MARKUP, ConsoleCase, main, prefix_range
from support.clients.access_client import token
from support.encoding import b64


class Access(ConsoleCase):
    names = ("alone",)

    def permissions(self, role):
        return self.ask("auth/role/get", role=role).get("perm", [])

    def choose(self, name, *keys):
        self.tab.wait(name, lambda: self.tab.each(f"[name={name}]", "(e) => e.focus()"))
        self.tab.press(*keys)

    def submit(self, action, report):
        self.tab.click(action)
        self.sees_no_dialog()
        self.tab.sees(".toast", report)

    def test_root_sets_up_a_user_and_takes_its_rights_away(self):
        self.open("access")
        self.tab.sees(".notice", "Authentication is off")
        self.tab.sees(".users", "No users")
        self.tab.sees(".notice", "Create the user root")
        self.ask("auth/user/add", name="root", password="root's")
        self.tab.sees(".notice", "everything. Grant the role root")
        self.ask("auth/user/grant", user="root", role="root")
        self.tab.sees(".notice", "everything. Run “quoratectl auth enable”")
        self.ask("auth/enable")
        type(self).token = token(self.member, "root", "root's")
        self.log_in("root")
        self.tab.sees_exactly(".users li", ["root You root"])
        self.tab.sees_exactly(".notice", [])

        self.tab.click("New role")
        self.tab.type("web")
        self.submit("Create a role", "Created the role")
        self.tab.click("Grant a permission to web")
        self.tab.press("Enter")
        self.tab.sees(".problem", "Enter the key")
        self.tab.type("app/")
        self.choose("type", "End")
        self.submit("Grant a permission", "Granted the permission")
        self.assertEqual(self.permissions("web"),
                         [{"permType": "READWRITE", **prefix_range("app/")}])

        self.tab.click("New user")
        self.tab.type("ann")
        self.tab.fill("[name=password]", "first")
        self.tab.fill("[name=again]", "frist")
        self.tab.press("Enter")
        self.tab.sees(".problem", "The two passwords differ")
        self.tab.fill("[name=again]", "first")
        self.submit("Create a user", "Created the user")
        self.assertTrue(token(self.member, "ann", "first"))
        self.tab.click("Change the password of ann")
        for field in ("password", "again"):
            self.tab.fill(f"[name={field}]", "second")
        self.submit("Change the password", "Changed the password")
        self.assertTrue(token(self.member, "ann", "second"))
        self.tab.click("Grant a role to ann")
        self.choose("role", "ArrowDown")
        self.submit("Grant a role", "Granted the role")
        self.tab.sees_exactly(".users li", ["ann web", "root You root"])

        self.tab.click("Revoke this permission")
        self.tab.sees("form", "Read and write Keys that begin with app/")
        self.submit("Revoke the permission", "Revoked the permission")
        self.assertEqual(self.permissions("web"), [])
        self.tab.click("Revoke web from ann")
        self.submit("Revoke the role", "Revoked the role")
        self.assertNotIn("roles", self.ask("auth/user/get", name="ann"))
        self.tab.click("Delete the role web")
        self.submit("Delete the role", "Deleted the role")
        self.tab.click("Delete the user ann")
        self.submit("Delete the user", "Deleted the user")
        self.tab.click("Delete the user root")
        self.tab.click("Delete the user")
        self.tab.sees(".problem", "must stay while authentication is on")
        self.assertEqual(self.ask("auth/user/list")["users"], ["root"])
        self.assertNotIn("roles", self.ask("auth/role/list"))
        self.ask("auth/disable")
        type(self).token = None
        self.ask("auth/user/delete", name="root")

    def test_a_name_or_a_password_that_would_not_work_is_refused(self):
        self.open("access")
        self.tab.click("New user")
        for name, password, problem in (
                ("ann ", "pw", "Remove the blanks around the name."),
                ("ann", "é" * 37, "A password cannot be longer than 72 bytes.")):
            for field, text in (("name", name), ("password", password), ("again", password)):
                self.tab.fill(f"[name={field}]", text)
            self.tab.press("Enter")
            self.tab.sees_exactly(".problem", [problem])
        self.assertNotIn("users", self.ask("auth/user/list"))

    def test_a_list_that_loses_its_last_page_shows_the_one_before(self):
        roles = [f"role-{number:02}" for number in range(21)]
        for role in roles:
            self.ask("auth/role/add", name=role)
        for role in roles[:-1]:
            self.addCleanup(self.ask, "auth/role/delete", role=role)
        self.open("access")
        for page in (roles[10:20], roles[20:]):
            self.tab.click("Next")
            self.tab.sees_exactly(".roles strong", page)
        self.ask("auth/role/delete", role=roles[-1])
        self.tab.sees_exactly(".roles strong", roles[10:20])

    def test_the_lists_have_pages_and_show_any_name_and_range_as_text(self):
        role, shown = f"{MARKUP}\u202e", MARKUP + r"\xe2\x80\xae"
        users = [f"user-{number:02}" for number in range(12)]
        self.ask("auth/role/add", name=role)
        self.addCleanup(self.ask, "auth/role/delete", role=role)
        for kind, key, end in (("READ", b"\0", b"\0"), ("WRITE", b"a", b"c"),
                               ("READ", b"k\xff", b""), ("READWRITE", b"p/", b"p0"),
                               ("READ", b"z", b"\0")):
            self.ask("auth/role/grant", name=role,
                     perm={"permType": kind, "key": b64(key), "range_end": b64(end)})
        for user in users:
            self.ask("auth/user/add", name=user, options={"no_password": True})
            self.addCleanup(self.ask, "auth/user/delete", name=user)
        self.open("access")
        self.tab.sees_exactly(".roles .permission", [
            "Read All keys", "Write Keys from a to before c", r"Read The key k\xff",
            "Read and write Keys that begin with p/", "Read All keys from z"])
        self.tab.sees_exactly(".roles strong", [shown])
        self.tab.click("Next")
        self.tab.sees_exactly(".users strong", users[10:])
        self.tab.fill(".users input", "-03")
        self.tab.sees_exactly(".users strong", ["user-03"])
        self.tab.click("Grant a role to user-03")
        self.choose("role", "ArrowDown")
        self.submit("Grant a role", "Granted the role")
        self.assertEqual(self.ask("auth/user/get", name="user-03")["roles"], [role])
        self.tab.sees_exactly(".chip", [shown])
        self.sees_only_text_without_overflow()


if __name__ == "__main__":
    main()
