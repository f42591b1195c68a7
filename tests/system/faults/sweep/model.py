"""The writes of the sweep, and the state that a server must have after each of them."""

import collections
import copy
import dataclasses
import functools

from support.encoding import b64

ROOT_PASSWORD = "root's password"
FOLDERS = ("a/", "b/", "c/", "long/")
FILLER_BYTES = 1_000_000
FILLER_COUNT = 70  # a server saves its index from 64 MiB on

# `path` is a method of the JSON gateway. For v2 it is PUT or DELETE, and the body has the key.
Request = collections.namedtuple("Request", "path body")
Write = collections.namedtuple("Write", "request model")  # the model after the request


def folder_range(folder):
    return {"key": b64(folder), "range_end": b64(folder[:-1] + "0")}


def permission(folder):
    return {"permType": "READWRITE", **folder_range(folder)}


@dataclasses.dataclass
class Model:
    """Each method changes the model, and returns the request that does the same to a server. Events
    and key-values have the form of the JSON gateway."""

    number: int = 0  # of writes so far
    revision: int = 1
    compacted: int = 0
    events: tuple = ()  # (revision, key, event)
    leases: dict = dataclasses.field(default_factory=dict)  # id: TTL
    passwords: dict = dataclasses.field(default_factory=dict)
    former_logins: tuple = ()  # (user, password)
    user_roles: dict = dataclasses.field(default_factory=dict)
    role_folders: dict = dataclasses.field(default_factory=dict)
    has_auth: bool = False
    v2: dict = dataclasses.field(default_factory=dict)

    def frozen(self):
        return Model(**{field.name: copy.copy(getattr(self, field.name))
                        for field in dataclasses.fields(self)})

    def pairs_at(self, revision):
        newest = {key: event for at, key, event in self.events if at <= revision}
        return {key: event["kv"] for key, event in sorted(newest.items()) if "type" not in event}

    @functools.cached_property
    def pairs(self):
        """Only for a frozen model."""
        return self.pairs_at(self.revision)

    # ---- Keys

    def _change(self, values, lease=0):
        """One revision. A value of None deletes its key."""
        before = self.pairs_at(self.revision)
        self.revision += 1
        for key, value in values.items():
            pair = {"key": b64(key), "mod_revision": str(self.revision)}
            event = {"type": "DELETE", "kv": pair}
            if value is not None:
                old = before.get(key, {"create_revision": str(self.revision), "version": 0})
                pair.update(create_revision=old["create_revision"], value=value,
                            version=str(int(old["version"]) + 1))
                pair.update({"lease": str(lease)} if lease else {})
                event = {"kv": pair}
            self.events += ((self.revision, key, event),)

    def put(self, values, lease=0):
        """The values are in base64."""
        self._change(values, lease)
        return Request("kv/txn", {"success": [
            {"request_put": {"key": b64(key), "value": value, "lease": lease}}
            for key, value in values.items()]})

    def delete(self, keys):
        self._change(dict.fromkeys(keys))
        return Request("kv/txn", {"success": [{"request_delete_range": {"key": b64(key)}}
                                              for key in keys]})

    def compact(self, revision):
        self.compacted = revision
        kept = self.pairs_at(revision)
        self.events = tuple((at, key, event) for at, key, event in self.events
                            if at > revision or kept.get(key) is event["kv"])
        return Request("kv/compaction", {"revision": revision, "physical": True})

    # ---- Leases

    def grant(self, lease):
        self.leases[lease] = 1_000_000 + lease
        return Request("lease/grant", {"ID": lease, "TTL": self.leases[lease]})

    def revoke(self, lease):
        del self.leases[lease]
        self._change({key: None for key, pair in self.pairs_at(self.revision).items()
                      if pair.get("lease") == str(lease)})
        return Request("lease/revoke", {"ID": lease})

    # ---- Users and roles

    def add_user(self, user, password):
        self.passwords[user], self.user_roles[user] = password, ()
        return Request("auth/user/add", {"name": user, "password": password})

    def change_password(self, user, password):
        self.former_logins += ((user, self.passwords[user]),)
        self.passwords[user] = password
        return Request("auth/user/changepw", {"name": user, "password": password})

    def delete_user(self, user):
        self.former_logins += ((user, self.passwords.pop(user)),)
        del self.user_roles[user]
        return Request("auth/user/delete", {"name": user})

    def add_role(self, role):
        self.role_folders[role] = ()
        return Request("auth/role/add", {"name": role})

    def give_role(self, user, role):
        self.user_roles[user] += (role,)
        return Request("auth/user/grant", {"user": user, "role": role})

    def permit(self, role, folder):
        self.role_folders[role] += (folder,)
        return Request("auth/role/grant", {"name": role, "perm": permission(folder)})

    def forbid(self, role, folder):
        self.role_folders[role] = tuple(each for each in self.role_folders[role] if each != folder)
        return Request("auth/role/revoke", {"role": role, **folder_range(folder)})

    def enable_auth(self):
        self.has_auth = True
        return Request("auth/enable", {})

    # ---- v2

    def set_v2(self, key, value):
        self.v2[key] = value
        return Request("PUT", {"key": key, "value": value})

    def delete_v2(self, key):
        del self.v2[key]
        return Request("DELETE", {"key": key})


class Workload:
    """The phases of a store's life. Each is a generator of requests. The server stops after each
    phase, so that the sweep learns the former content of the pages."""

    def __init__(self, chance, has_filler):
        self.model, self.chance = Model(), chance
        self.fillers = [f"filler/{number}" for number in range(FILLER_COUNT * has_filler)]
        self.filler_end = self.junk_end = 0  # the revisions that delete them

    def writes(self, phase):
        out = []
        for request in phase():
            self.model.number += 1
            out.append(Write(request, self.model.frozen()))
        return out

    def value(self, size):
        return b64(self.chance.randbytes(size))

    def some_keys(self, count):
        keys = [f"{folder}key-{number:02}" for folder in FOLDERS[:3] for number in range(25)]
        return self.chance.sample(keys, count)

    def churn(self, count):
        """Creates, overwrites and deletes keys."""
        model = self.model
        yield model.put({key: self.value(self.chance.randrange(20, 160))
                         for key in self.some_keys(count)})
        existing = [key for key in model.pairs_at(model.revision) if "key-" in key]
        yield model.delete(self.chance.sample(existing, 1 + count // 8))

    def life(self):
        return [self.fill, self.first_keys, self.shrink, self.users, self.close, self.changes,
                self.free_pages]

    def fill(self):
        filler = b64(bytes(FILLER_BYTES))
        for key in self.fillers:
            yield self.model.put({key: filler})
        yield from self.churn(40)

    def first_keys(self):
        model = self.model
        if self.fillers:
            yield model.delete(self.fillers)
        self.filler_end = model.revision
        yield model.put({"long/junk": self.value(24_000), "long/kept": self.value(9_000)})
        yield from self.churn(30)
        yield model.delete(["long/junk"])
        self.junk_end = model.revision
        for lease in (1, 2, 3):
            yield model.grant(lease)
            yield model.put({f"{folder}leased-{lease}": self.value(30) for folder in FOLDERS[:2]},
                            lease)

    def shrink(self):
        yield self.model.compact(self.filler_end)
        yield Request("maintenance/defragment", {})

    def users(self):
        model = self.model
        for user, password in {"root": ROOT_PASSWORD, "alice": "first", "bob": "second"}.items():
            yield model.add_user(user, password)
        for user, role in (("root", "root"), ("alice", "app"), ("bob", "other")):
            yield model.add_role(role)
            yield model.give_role(user, role)
        yield model.permit("app", "a/")
        yield model.permit("app", "b/")
        yield from self.churn(30)

    def close(self):
        """The v2 keys come after authentication, so that v2 is closed to guests too."""
        yield self.model.enable_auth()
        for number in range(5):
            yield self.model.set_v2(f"/dir-{number % 2}/key-{number}", self.value(60))
        yield self.model.put({"long/newer": self.value(6_000)})
        yield from self.churn(30)

    def changes(self):
        model = self.model
        yield model.change_password("alice", "third")
        yield model.delete_user("bob")
        yield model.forbid("app", "b/")
        yield model.revoke(2)
        yield model.grant(4)
        yield model.put({"c/leased-4": self.value(30)}, 4)
        yield model.set_v2("/dir-0/key-0", self.value(60))
        yield model.delete_v2("/dir-1/key-1")
        yield from self.churn(30)

    def free_pages(self):
        yield self.model.compact(self.junk_end)
        yield from self.churn(8)

    # ---- Before a kill

    def not_checkpointed(self):
        yield from self.churn(10)
        yield self.model.grant(5)
        yield self.model.permit("other", "c/")
        yield self.model.put({"c/committed": self.value(40)}, 5)

    def only_in_wal(self):
        for key in self.some_keys(12):
            yield self.model.put({key: self.value(40)})

    # ---- After the fault

    def later(self):
        """Writes to most tables, takes free pages, and frees others."""
        model = self.model
        yield model.put({"long/latest": self.value(14_000)})
        yield model.grant(6)
        yield model.add_user("carol", "fourth")
        yield model.add_role("late")
        yield model.set_v2("/dir-0/late", self.value(60))
        yield model.compact((model.compacted + model.revision) // 2)
        yield from self.churn(8)
