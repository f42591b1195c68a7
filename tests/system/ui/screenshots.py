"""Pictures of every view of the console, light, dark and narrow, for looking at after a change.

    meson test -C build/release --benchmark ui_screenshots

They go to build/release/screenshots. docs/console.png is a copy of history-light.png.
"""

import json
import math
import pathlib
import threading
import time

from console_case import ConsoleCase, kubernetes_pod, main, prefix_range
from support.cluster import leader_of
from support.encoding import b64

FOLDER = pathlib.Path("screenshots")
LOOKS = (("light", "light", 1280, 980), ("dark", "dark", 1280, 980), ("narrow", "light", 390, 860))
SETTINGS = {"listen": ":8443", "replicas": 3, "timeouts": {"read": "5s", "write": "10s"},
            "upstreams": ["cart:8080", "search:8080"], "tracing": False, "account": 2**63 - 25}

ROUTES = """# The routes of the gateway
retries: 3
defaults: &defaults {timeout: 5s, tls: true}
routes:
  - path: "/cart"
    upstream: http://cart:8080  # the new service
    <<: *defaults
    script: |
      if: not a name
      exit 0
"""


class Screenshots(ConsoleCase):
    def shoot(self, name, selector="main", words=""):
        self.tab.sees(selector, words)
        for look, scheme, width, height in LOOKS:
            self.tab.prefer(scheme)
            self.tab.resize(width, height)
            self.tab.run("new Promise((drawn) => requestAnimationFrame(drawn))")
            (FOLDER / f"{name}-{look}.png").write_bytes(self.tab.screenshot())
        self.tab.resize(*LOOKS[0][2:])

    def fill_store(self):
        for folder, keys, size in (("jobs/queue", 1200, 420), ("catalog/items", 2400, 610),
                                   ("users", 800, 260),
                                   ("jobs/queue", 900, 400)):
            for first in range(0, keys, 100):
                self.put_all((f"{folder}/{number:05}" for number in range(keys)[first:first + 100]),
                             "x" * size)
        self.put_all(f"config/{name}" for name in ("cart/port", "search/port", "search/shards"))
        self.put("config/motd", "Welcome.\r\nMaintenance is on Sunday at 02:00.\r\n")
        self.put("config/logo", bytes(range(256)))
        self.put("config/routes.yaml", ROUTES)
        for change in ({}, {"replicas": 5}, {"replicas": 5, "tracing": True, "listen": ":443"}):
            self.put("config/gateway", json.dumps({**SETTINGS, **change}))
        for name, seconds in (("cart-1", 120), ("cart-2", 300), ("search-1", 3600)):
            self.put(f"services/{name}", lease=self.ask("lease/grant", TTL=seconds)["ID"])

    def load(self, is_over):
        client = self.member.another_connection()
        while not is_over.wait(0.03 + 0.012 * math.sin(time.monotonic() / 3)):
            client.put("jobs/progress", "x" * 200)
            for _ in range(3):
                client.get("config/gateway")

    def cluster_under_load(self):
        for member in self.members:
            member.stop()  # after a crash of all members, the last revisions have no time
            member.spawn(f"--backup-dir={self.directory}/{member.name}-backups",
                         "--backup-interval=20s", "--backup-continuous")
        for member in self.members:
            member.await_ready()
        type(self).member = leader_of(self.members)
        is_over = threading.Event()
        self.addCleanup(is_over.set)
        threading.Thread(target=self.load, args=[is_over]).start()
        self.open("cluster")
        is_over.wait(28)  # fills the charts
        self.shoot("cluster", ".backups", "ago")
        self.tab.click("Activity")
        self.ask("kv/deleterange", key=b64("users/00007"))
        self.put("config/cart/port", "8080")
        self.tab.sees(".clients td")
        self.shoot("activity", ".feed", "config/cart/port")
        is_over.set()

    def keys_and_dialogs(self):
        self.put("/registry/pods/shop/web-1", kubernetes_pod(b"shop", b"web-1"))
        for name, key in (("kubernetes", "/registry/pods/shop/web-1"), ("hex", "config/logo"),
                          ("text", "config/motd"), ("yaml", "config/routes.yaml"),
                          ("json", "config/gateway")):
            self.open("keys", key=key)
            self.tab.sees(".heading", key)
            self.shoot(name, "pre")
        self.tab.click("History")
        self.shoot("history", "ins")
        self.tab.click("Edit")
        self.tab.fill("textarea", json.dumps(SETTINGS, indent=2))
        self.shoot("edit", "form")
        self.tab.click("Review")
        self.shoot("confirm", "ins")
        self.tab.click("Cancel")
        self.tab.click("Cancel", "dialog:only-of-type button")
        self.tab.click("Discard")
        self.tab.click("New key")
        self.shoot("create", "form")
        self.tab.click("Cancel")
        self.open("keys", folder="config/")
        self.tab.sees_exactly(".heading h2", ["config/"])
        self.tab.fill("[type=search]", "search")
        self.tab.sees("mark")
        self.shoot("folder", ".space td")
        self.tab.click("Delete")
        self.shoot("delete", "form")
        self.agree("Delete 7 keys")
        self.tab.click("Restore")
        self.shoot("put-back", "form")
        self.tab.click("Cancel")

    def leases(self):
        revision = self.put("services/README", "One key for each instance.")
        self.put("services/README")
        self.open("keys", key="services/cart-2")
        self.shoot("lease", ".facts", "left")
        self.tab.click("Revoke")
        self.shoot("revoke", "form")
        self.agree("Revoke the lease and delete 1 key")
        self.sees_no_dialog()
        self.open("keys", folder="services/")
        self.tab.click("Restore…")
        self.tab.fill("input", str(revision))
        self.tab.press("Enter")
        self.shoot("skip", ".skipped")
        self.agree("Restore 1 key")
        self.shoot("not-put-back", "h2", "not restored")
        self.tab.click("Close")

    def add_users(self):
        for role, kind, prefix in (("web", "READ", "config/"), ("web", "READWRITE", "services/"),
                                   ("worker", "READWRITE", "jobs/")):
            if role not in self.ask("auth/role/list").get("roles", []):
                self.ask("auth/role/add", name=role)
            self.ask("auth/role/grant", name=role, perm={"permType": kind, **prefix_range(prefix)})
        for user, roles in (("root", ["root"]), ("ann", ["web", "worker"]), ("newcomer", [])):
            self.ask("auth/user/add", name=user, password=user)
            for role in roles:
                self.ask("auth/user/grant", user=user, role=role)

    def test_every_view(self):
        FOLDER.mkdir(exist_ok=True)
        self.open("keys")
        self.shoot("empty", ".space", "Nothing")
        self.fill_store()
        self.cluster_under_load()
        self.keys_and_dialogs()
        self.leases()
        self.add_users()
        self.ask("auth/enable")
        self.shoot("login", "form")
        self.log_in("root", "root")
        self.tab.click("Access")
        self.shoot("access", ".permission")
        self.tab.click("Grant a permission to web")
        self.shoot("permission", "form")
        self.tab.click("Cancel")
        self.tab.click("Cluster")
        for member in self.members:
            if member is not self.member:
                member.kill()
        self.shoot("no-leader", "#notice", "no leader")


if __name__ == "__main__":
    main()
