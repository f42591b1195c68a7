"""Compares everything that a server tells with the model."""

import contextlib
import dataclasses

from support.encoding import b64
from sweep.client import Disconnected, Failure, Reported
from sweep.model import FOLDERS, folder_range, permission

EVERYTHING = {"key": b64("\0"), "range_end": b64("\0")}
OUT_OF_RANGE = 11


@dataclasses.dataclass
class Receipts:
    """Facts that the server chose, as the test saw them when it wrote the store."""

    seconds: dict = dataclasses.field(default_factory=dict)  # revision: (earliest, latest)
    v2_events: list = dataclasses.field(default_factory=list)  # (index, action, key, value)
    members: list = None  # (id, peer URLs, is learner); None: they change during the case


def same(what, found, expected, outcome="WRONG"):
    if found == expected:
        return
    if isinstance(found, list) and isinstance(expected, list):
        what += f" ({len(found)} items for {len(expected)})"
        found, expected = next((pair for pair in zip(found + [None], expected + [None])
                                if pair[0] != pair[1]))
    raise Failure(outcome, f"{what}: expected {expected!r:.250}, found {found!r:.250}")


def members_of(client):
    return sorted((each["ID"], each.get("peerURLs"), each.get("isLearner", False))
                  for each in client.ask("cluster/member/list", {})["members"])


def v2_files(node):
    if not node.get("dir"):
        return [node]
    return [file for child in node.get("nodes", []) for file in v2_files(child)]


class Checks:
    def __init__(self, client, model, receipts):
        self.client, self.model, self.receipts = client, model, receipts

    def run(self, chance, *more):
        """Raises Failure for a wrong response. Returns the errors that the server has reported. The
        order is random, so that each reader of a page is sometimes its first."""
        checks = [self.keys, self.old_keys, self.history, self.leases, self.users, self.logins,
                  self.members, self.v2_keys, self.v2_events, self.times, self.alarms, *more]
        chance.shuffle(checks)
        errors = []
        for check in (self.guests, self.client.become_root, self.revision, *checks):
            try:
                check()
            except Reported as error:
                errors.append(error)
                if isinstance(error, Disconnected) or check == self.client.become_root:
                    break
        return errors

    def guests(self):
        response = self.client.attempt("kv/range", {"key": b64("none")}, None)
        same("v3 refuses a guest", "code" in response, True, "OPEN")
        same("v2's status for a guest", self.client.v2("GET", "/", is_root=False)[0], 401, "OPEN")

    def revision(self):
        response = self.client.ask("kv/range", {**EVERYTHING, "count_only": True})
        same("the revision", int(response["header"]["revision"]), self.model.revision)
        same("the number of keys", int(response.get("count", 0)), len(self.model.pairs))

    def keys(self):
        """Goes on after an error, because the other folders must still be right."""
        errors = []
        for folder in FOLDERS:
            try:
                found = self.client.ask("kv/range", folder_range(folder)).get("kvs", [])
            except Reported as error:
                errors.append(error)
                continue
            same(f"the keys in {folder}", found,
                 [pair for key, pair in self.model.pairs.items() if key.startswith(folder)])
        if errors:
            raise errors[-1]

    def old_keys(self):
        client, at = self.client, self.model.compacted
        gone = client.attempt("kv/range", {"key": b64("a"), "revision": at - 1}, client.token)
        same("the code for a compacted revision", gone.get("code"), OUT_OF_RANGE)
        found = client.ask("kv/range", {**EVERYTHING, "revision": at}).get("kvs", [])
        same("the keys at the compacted revision", found, list(self.model.pairs_at(at).values()))

    def history(self):
        model, found = self.model, []
        watch = {"create_request": {**EVERYTHING, "start_revision": model.compacted + 1}}
        with contextlib.closing(self.client.stream("watch", watch)) as messages:
            try:
                for message in messages:
                    same("the watch's compacted revision", message.get("compact_revision"), None)
                    if message.get("canceled"):
                        raise Reported(message.get("cancel_reason"))
                    found += message.get("events", [])
                    if found and int(found[-1]["kv"]["mod_revision"]) >= model.revision:
                        break
            finally:
                self.client.connection.close()
        same("the events", found, [event for at, _, event in model.events if at > model.compacted])

    def leases(self):
        found = self.client.ask("lease/leases", {}).get("leases", [])
        same("the leases", sorted(int(each.get("ID", 0)) for each in found),
             sorted(self.model.leases))
        for lease, seconds in self.model.leases.items():
            found = self.client.ask("lease/timetolive", {"ID": lease, "keys": True})
            same(f"the TTL of lease {lease}", found.get("grantedTTL"), str(seconds))
            same(f"the keys of lease {lease}", sorted(found.get("keys", [])),
                 sorted(pair["key"] for pair in self.model.pairs.values()
                        if pair.get("lease") == str(lease)))

    def users(self):
        ask, model = self.client.ask, self.model
        same("the users", ask("auth/user/list", {}).get("users"), sorted(model.user_roles))
        same("the roles", ask("auth/role/list", {}).get("roles"), sorted(model.role_folders))
        for user, roles in model.user_roles.items():
            same(f"the roles of {user}", ask("auth/user/get", {"name": user}).get("roles", []),
                 sorted(roles))
        for role, folders in model.role_folders.items():
            if role != "root":
                same(f"the role {role}", ask("auth/role/get", {"role": role}).get("perm", []),
                     [permission(folder) for folder in folders])

    def logins(self):
        client = self.client
        for user, password in self.model.former_logins:
            same(f"the token for {user}'s old password", client.login(user, password), None, "OPEN")
        token = client.login("alice", self.model.passwords["alice"])
        same("alice can log in", token is not None, True)
        for folder, is_refused, outcome in (("a/", False, "WRONG"), ("b/", True, "OPEN")):
            found = client.attempt("kv/range", {**folder_range(folder), "count_only": True}, token)
            same(f"alice may not read {folder}", "code" in found, is_refused, outcome)

    def members(self):
        if self.receipts.members is not None:
            same("the members", members_of(self.client), self.receipts.members)

    def v2_keys(self):
        status, body = self.client.v2("GET", "/", recursive="true")
        same("v2's status for root", status, 200)
        files = v2_files(body["node"])
        same("the v2 keys", sorted((each["key"], each.get("value")) for each in files),
             sorted(self.model.v2.items()))
        indexes = {key: index for index, _, key, _ in self.receipts.v2_events}
        for each in files:
            if each["key"] in indexes:
                same(f"the index of {each['key']}", each["modifiedIndex"], indexes[each["key"]])

    def v2_events(self):
        for event in self.receipts.v2_events:
            _, body = self.client.v2("GET", "/", wait="true", recursive="true", waitIndex=event[0])
            node = body.get("node", {})
            same("a v2 event", (node.get("modifiedIndex"), body.get("action"), node.get("key"),
                                node.get("value")), event)

    def times(self):
        """A time of 0 means unknown, which is not a wrong statement."""
        seconds = self.receipts.seconds
        found = self.client.ask("inspect/times", {"revisions": list(seconds)}).get("times", [])
        for (revision, (earliest, latest)), second in zip(seconds.items(), map(int, found)):
            if second != 0:
                same(f"the time of revision {revision}", second, min(max(second, earliest), latest))

    def alarms(self):
        found = self.client.ask("maintenance/alarm", {"action": "GET"}).get("alarms", [])
        same("the alarms", [each for each in found if each.get("alarm") != "CORRUPT"], [])
        if found:
            raise Reported(f"the alarm CORRUPT: {found}")
