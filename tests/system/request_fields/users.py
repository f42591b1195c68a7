"""The fields of Auth, and the metadata that carries a token."""

from support.waiting import expect

from .checks import shows

NO_USER = "etcdserver: user name not found"
NO_ROLE = "etcdserver: role name not found"


@shows("AuthRoleAddRequest. name", "AuthRoleGetRequest. role", "AuthRoleDeleteRequest. role",
       "AuthRoleGrantPermissionRequest. name perm", "Permission. permType key range_end",
       "AuthRoleRevokePermissionRequest. role key range_end")
def roles(server):
    single, many = {"permType": "WRITE", "key": b"a"}, {"key": b"a", "range_end": b"b"}
    server.call("Auth/RoleAdd", name="r")
    for permission in (single, many):
        server.call("Auth/RoleGrantPermission", name="r", perm=permission)
    expect("granted", many in server.call("Auth/RoleGet", role="r")["perm"], True)
    server.call("Auth/RoleRevokePermission", role="r", **many)
    expect("revoked", server.call("Auth/RoleGet", role="r")["perm"], [single])
    server.call("Auth/RoleDelete", role="r")
    expect("deleted", server.refusal("Auth/RoleGet", role="r"), NO_ROLE)


@shows("AuthUserAddRequest. name", "AuthUserGetRequest. name", "AuthUserDeleteRequest. name",
       "AuthUserGrantRoleRequest. user role", "AuthUserRevokeRoleRequest. name role")
def users(server):
    server.call("Auth/RoleAdd", name="r")
    server.call("Auth/UserAdd", name="u", password="p")
    server.call("Auth/UserGrantRole", user="u", role="r")
    expect("granted", server.call("Auth/UserGet", name="u").get("roles"), ["r"])
    server.call("Auth/UserRevokeRole", name="u", role="r")
    expect("revoked", server.call("Auth/UserGet", name="u").get("roles"), None)
    for method, name in (("Auth/UserAdd", "v"), ("Auth/UserChangePassword", "u")):
        refusal = server.refusal(method, name=name, hashedPassword="aGFzaA==")
        expect(f"{method} with only a hash is refused", "hashedPassword" in (refusal or ""), True)
    server.call("Auth/UserDelete", name="u")
    expect("deleted", server.refusal("Auth/UserGet", name="u"), NO_USER)


@shows("AuthUserAddRequest. password options", "UserAddOptions. no_password",
       "AuthUserChangePasswordRequest. name password", "AuthenticateRequest. name password",
       "metadata: token authorization")
def logins(server):
    for name in ("root", "changed"):
        server.call("Auth/UserAdd", name=name, password="first")
    server.call("Auth/UserAdd", name="none", password="first", options={"no_password": True})
    server.call("Auth/UserChangePassword", name="changed", password="second")
    server.call("Auth/UserGrantRole", user="root", role="root")
    server.call("Auth/AuthEnable")
    for name, password, fits in (("root", "first", True), ("root", "second", False),
                                 ("none", "first", False), ("changed", "first", False),
                                 ("changed", "second", True)):
        refusal = server.refusal("Auth/Authenticate", name=name, password=password)
        expect(f"{name} logs in with {password}", refusal is None, fits)
    token = server.call("Auth/Authenticate", name="root", password="first")["token"]
    expect("without a token", server.refusal("Auth/UserList"), "etcdserver: user name is empty")
    for key in ("token", "authorization"):
        server.call("Auth/UserList", metadata=[(key, token)])
    for header in ("Grpc-Metadata-Token", "Grpc-Metadata-Authorization", "Authorization"):
        expect(header, server.open("POST", "/v3/auth/user/list", "{}", {header: token}).status, 200)
    server.call("Auth/AuthDisable", metadata=[("token", token)])
