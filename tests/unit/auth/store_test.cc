// The responses and auth revisions of etcd 3.4.23, and the changes of later versions.
#include "server/auth/store.h"

#include <doctest/doctest.h>

#include "common/json/base64.h"
#include "proto/rpc.pb.h"
#include "server/auth/errors.h"
#include "tests/unit/auth/store_world.h"

using namespace quorate;
using namespace quorate::auth;
namespace pb = etcdserverpb;

namespace {

std::uint64_t revision_of(const StoreWorld& world) {
  return world.store.revision().value();
}

template <class Request>
Status named(StoreWorld& world, const std::string& name) {
  Request request;
  request.set_name(name);
  return world.store.apply(request);
}

Status delete_user(StoreWorld& world, const std::string& name) {
  return named<pb::AuthUserDeleteRequest>(world, name);
}

Status delete_role(StoreWorld& world, const std::string& role) {
  pb::AuthRoleDeleteRequest request;
  request.set_role(role);
  return world.store.apply(request);
}

Status revoke_role(StoreWorld& world, const std::string& user, const std::string& role) {
  pb::AuthUserRevokeRoleRequest request;
  request.set_name(user);
  request.set_role(role);
  return world.store.apply(request);
}

Status revoke(StoreWorld& world, const std::string& role, const std::string& key,
              const std::string& range_end = {}) {
  pb::AuthRoleRevokePermissionRequest request;
  request.set_role(role);
  request.set_key(key);
  request.set_range_end(range_end);
  return world.store.apply(request);
}

std::vector<std::string> permissions(const StoreWorld& world, const std::string& role) {
  pb::AuthRoleGetRequest request;
  request.set_role(role);
  std::vector<std::string> lines;
  const auto response = world.store.respond(request);
  for (const auto& perm : response->perm()) {
    lines.push_back(std::to_string(perm.permtype()) + " " + perm.key() + "-" + perm.range_end());
  }
  return lines;
}

}  // namespace

TEST_CASE("enabling needs the user root, and that it has the role root") {
  StoreWorld world;
  CHECK(world.enable().error() == etcd_error::kRootUserMissing());
  REQUIRE(world.add_user("root").has_value());
  CHECK(world.enable().error() == etcd_error::kRootLacksRole());
  REQUIRE(world.grant_role("root", "root").has_value());  // although there is no such role
  CHECK(world.enable().has_value());
  CHECK(world.enable().has_value());
  CHECK(world.store.is_enabled());
}

TEST_CASE("every change moves the revision on; enabling and repeated grants do not") {
  StoreWorld world;
  CHECK(revision_of(world) == 1);
  REQUIRE(world.disable().has_value());  // is off already
  CHECK(revision_of(world) == 1);
  REQUIRE(world.add_user("root").has_value());
  CHECK(revision_of(world) == 2);
  CHECK(world.add_user("root").error() == etcd_error::kUserExists());
  REQUIRE(world.grant_role("root", "root").has_value());
  REQUIRE(world.grant_role("root", "root").has_value());
  CHECK(revision_of(world) == 3);
  REQUIRE(world.add_role("r").has_value());
  REQUIRE(world.grant("r", kRead, "a").has_value());
  REQUIRE(world.grant("r", kRead, "a").has_value());  // still raises the revision
  CHECK(revision_of(world) == 6);
  REQUIRE(world.enable().has_value());
  CHECK(revision_of(world) == 6);
  REQUIRE(world.disable().has_value());
  CHECK(revision_of(world) == 7);
  REQUIRE(revoke(world, "r", "a").has_value());
  REQUIRE(delete_role(world, "r").has_value());
  REQUIRE(revoke_role(world, "root", "root").has_value());
  REQUIRE(delete_user(world, "root").has_value());
  CHECK(revision_of(world) == 11);
}

TEST_CASE("refusals change nothing") {
  StoreWorld world;
  REQUIRE(world.add_user("u").has_value());
  REQUIRE(world.add_role("r").has_value());
  const auto before = world.store.revision();
  (void)world.store.take_changes();
  CHECK(named<pb::AuthUserAddRequest>(world, "").error() == etcd_error::kUserEmpty());
  CHECK(world.add_role("").error() == etcd_error::kRoleEmpty());
  CHECK(world.add_role("r").error() == etcd_error::kRoleExists());
  CHECK(world.grant_role("nobody", "r").error() == etcd_error::kUserNotFound());
  CHECK(world.grant_role("u", "none").error() == etcd_error::kRoleNotFound());
  CHECK(revoke_role(world, "nobody", "r").error() == etcd_error::kUserNotFound());
  CHECK(revoke_role(world, "u", "r").error() == etcd_error::kRoleNotGranted());
  CHECK(delete_user(world, "nobody").error() == etcd_error::kUserNotFound());
  CHECK(delete_role(world, "none").error() == etcd_error::kRoleNotFound());
  CHECK(world.grant("none", kRead, "a").error() == etcd_error::kRoleNotFound());
  CHECK(revoke(world, "none", "a").error() == etcd_error::kRoleNotFound());
  CHECK(revoke(world, "r", "a").error() == etcd_error::kPermissionNotGranted());
  CHECK(named<pb::AuthUserChangePasswordRequest>(world, "nobody").error() ==
        etcd_error::kUserNotFound());
  CHECK(world.store.revision() == before);
  CHECK(world.store.take_changes().empty());
}

TEST_CASE("a permission needs a range that holds a key (3.5)") {
  StoreWorld world;
  REQUIRE(world.add_role("r").has_value());
  CHECK(world.grant("r", kRead, "").error() == etcd_error::kInvalidAuthManagement());
  CHECK(world.grant("r", kRead, "", "b").error() == etcd_error::kInvalidAuthManagement());
  CHECK(world.grant("r", kRead, "b", "b").error() == etcd_error::kInvalidAuthManagement());
  CHECK(world.grant("r", kRead, "b", "a").error() == etcd_error::kInvalidAuthManagement());
  CHECK(world.grant("r", kRead, "b", std::string(1, '\0')).has_value());
  pb::AuthRoleGrantPermissionRequest without;
  without.set_name("r");
  CHECK(world.store.apply(without).error() == etcd_error::kPermissionNotGiven());
}

TEST_CASE("permissions are sorted by key, then in the order of their grants") {
  StoreWorld world;
  REQUIRE(world.add_role("r").has_value());
  REQUIRE(world.grant("r", kRead, "b").has_value());
  REQUIRE(world.grant("r", kRead, "a").has_value());
  REQUIRE(world.grant("r", kWrite, "a", "c").has_value());
  REQUIRE(world.grant("r", kWrite, "a", "b").has_value());
  CHECK(permissions(world, "r") == std::vector<std::string>{"0 a-", "1 a-c", "1 a-b", "0 b-"});

  // A grant updates only the first permission with its key. If a later permission has the same
  // range, the grant adds a duplicate, as in etcd.
  REQUIRE(world.grant("r", kReadWrite, "a").has_value());
  REQUIRE(world.grant("r", kReadWrite, "a", "b").has_value());
  CHECK(permissions(world, "r") ==
        std::vector<std::string>{"2 a-", "1 a-c", "1 a-b", "2 a-b", "0 b-"});
  REQUIRE(revoke(world, "r", "a", "b").has_value());
  CHECK(permissions(world, "r") == std::vector<std::string>{"2 a-", "1 a-c", "0 b-"});
}

TEST_CASE("the role root shows its full permissions once it exists (3.6)") {
  StoreWorld world;
  pb::AuthRoleGetRequest request;
  request.set_role("root");
  CHECK(world.store.respond(request).error() == etcd_error::kRoleNotFound());
  REQUIRE(world.add_role("root").has_value());
  REQUIRE(world.grant("root", kRead, "a").has_value());
  const auto response = world.store.respond(request);
  REQUIRE(response->perm_size() == 1);
  CHECK(response->perm(0).permtype() == authpb::Permission::READWRITE);
  CHECK(response->perm(0).key().empty());
  CHECK(response->perm(0).range_end() == std::string(1, '\0'));
}

TEST_CASE("while authentication is on, the user root keeps the role root") {
  StoreWorld world;
  world.set_up({});
  REQUIRE(world.add_role("root").has_value());
  CHECK(delete_user(world, "root").error() == etcd_error::kInvalidAuthManagement());
  CHECK(delete_role(world, "root").error() == etcd_error::kInvalidAuthManagement());
  CHECK(revoke_role(world, "root", "root").error() == etcd_error::kInvalidAuthManagement());
  CHECK(revoke_role(world, "root", "none").error() == etcd_error::kRoleNotGranted());
  REQUIRE(world.disable().has_value());
  CHECK(revoke_role(world, "root", "root").has_value());
  CHECK(delete_role(world, "root").has_value());
  CHECK(delete_user(world, "root").has_value());
}

TEST_CASE("deleting a role takes it from its users") {
  StoreWorld world;
  world.set_up({{"u", {{kReadWrite, "a", {}}}}});
  REQUIRE(world.authorizer.range(world.as("u"), "a", {}).has_value());
  REQUIRE(delete_role(world, "u").has_value());
  CHECK(world.store.find_user("u")->roles.empty());
  CHECK(world.authorizer.range(world.as("u"), "a", {}).error() == etcd_error::kPermissionDenied());
}

TEST_CASE("a new password or a deletion ends a user's tokens; disabling ends all tokens") {
  StoreWorld world;
  world.set_up({{"a", {}}, {"b", {}}});
  const auto log_in = [&](const char* user, std::uint64_t index) {
    return *world.store.authenticate({user, {}, "prefix", Index{index}}, Store::Waiting::client);
  };
  const auto is_valid = [&](const std::string& token) {
    return world.tokens.check(token, world.store.revision()).has_value();
  };
  const std::string a1 = log_in("a", 1);
  const std::string b2 = log_in("b", 2);
  CHECK(a1 == "prefix.1");
  REQUIRE(named<pb::AuthUserChangePasswordRequest>(world, "a").has_value());
  CHECK_FALSE(is_valid(a1));
  CHECK(is_valid(b2));
  const std::string a3 = log_in("a", 3);
  REQUIRE(delete_user(world, "b").has_value());
  CHECK_FALSE(is_valid(b2));
  CHECK(is_valid(a3));
  REQUIRE(world.disable().has_value());
  CHECK_FALSE(is_valid(a3));
}

TEST_CASE("an entry with the stored hash raises the auth revision, and ends no login") {
  StoreWorld world;
  world.set_up({{"a", {}}});
  const Identity login = world.as("a");
  const auto token = world.store.authenticate({"a", {}, "prefix", {}}, Store::Waiting::client);
  pb::AuthUserChangePasswordRequest request;
  request.set_name("a");
  request.set_password("pw");
  REQUIRE(world.store.apply(request).has_value());
  CHECK(world.store.revision() == login.revision.next());
  CHECK(world.tokens.check(*token, world.store.revision()).has_value());
  CHECK_FALSE(world.store.is_revoked(login));
}

TEST_CASE("the store decides which users can log in") {
  StoreWorld world;
  REQUIRE(world.add_user("u").has_value());
  CHECK(world.store.password_hash_of("u").error() == etcd_error::kAuthNotEnabled());
  CHECK(world.store.authenticate({"u", {}, {}, {}}, Store::Waiting::client).error() ==
        etcd_error::kAuthNotEnabled());
  pb::AuthUserAddRequest certificate_only;
  certificate_only.set_name("np");
  certificate_only.set_password("ignored");
  certificate_only.mutable_options()->set_no_password(true);
  REQUIRE(world.store.apply(certificate_only).has_value());
  world.set_up({});
  CHECK(*world.store.password_hash_of("u") == "hash of pw");
  CHECK(world.store.password_hash_of("nobody").error() == etcd_error::kWrongPassword());
  CHECK(world.store.password_hash_of("np").error() == no_password_user());
  CHECK(world.store.authenticate({"nobody", {}, {}, {}}, Store::Waiting::client).error() ==
        etcd_error::kWrongPassword());
  CHECK(world.store.authenticate({"np", {}, {}, {}}, Store::Waiting::client).error() ==
        etcd_error::kWrongPassword());
}

TEST_CASE("a proposed hash is stored unchanged; an older entry's password is hashed here") {
  StoreWorld world;
  pb::AuthUserAddRequest add;
  add.set_name("u");
  std::string encoded;
  json::append_base64("$2a$04$hash", encoded);
  add.set_hashedpassword(encoded);
  REQUIRE(world.store.apply(add).has_value());
  CHECK(world.store.find_user("u")->password_hash == "$2a$04$hash");

  pb::AuthUserChangePasswordRequest change;
  change.set_name("u");
  change.set_password("typed");
  REQUIRE(world.store.apply(change).has_value());
  CHECK(world.store.find_user("u")->password_hash == "hash of typed");
  change.set_password("");  // no password fits any more
  REQUIRE(world.store.apply(change).has_value());
  CHECK(world.store.find_user("u")->password_hash.empty());

  change.set_hashedpassword("not base64!");
  CHECK(world.store.apply(change).error() == no_password_user());
  add.set_name("v");
  add.set_hashedpassword("not base64!");
  CHECK(world.store.apply(add).error() == no_password_user());
  CHECK(world.store.find_user("v") == nullptr);
}

TEST_CASE("lists are sorted") {
  StoreWorld world;
  for (const char* name : {"b", "root", "a"}) {
    REQUIRE(world.add_user(name).has_value());
    REQUIRE(world.add_role(name).has_value());
  }
  REQUIRE(world.grant_role("a", "b").has_value());
  REQUIRE(world.grant_role("a", "a").has_value());
  CHECK(world.store.respond(pb::AuthUserListRequest{}).ShortDebugString() ==
        R"(users: "a" users: "b" users: "root")");
  CHECK(world.store.respond(pb::AuthRoleListRequest{}).ShortDebugString() ==
        R"(roles: "a" roles: "b" roles: "root")");
  pb::AuthUserGetRequest get;
  get.set_name("a");
  CHECK(world.store.respond(get)->ShortDebugString() == R"(roles: "a" roles: "b")");
  get.set_name("nobody");
  CHECK(world.store.respond(get).error() == etcd_error::kUserNotFound());
  CHECK(world.store.respond(pb::AuthStatusRequest{}).ShortDebugString() == "authRevision: 9");
}

TEST_CASE("restoring replaces everything, or nothing when a row is corrupt") {
  StoreWorld world;
  world.set_up({{"u", {{kReadWrite, "a", "b"}}}});
  std::vector<Store::Change> changes = world.store.take_changes();

  StoreWorld other;
  REQUIRE(other.add_user("old").has_value());
  std::vector<Store::Row> rows;
  for (const auto& change : changes) rows.push_back({change.bucket, change.key, *change.value});
  REQUIRE(other.store.restore(rows).has_value());
  CHECK(other.store.is_enabled());
  CHECK(other.store.revision() == world.store.revision());
  CHECK(other.store.find_user("old") == nullptr);
  CHECK(other.authorizer.range(other.as("u"), "a", {}).has_value());
  CHECK(other.store.take_changes().empty());

  const std::vector<Store::Row> corrupt{{Bucket::auth_users, "x", "damaged"},
                                        {Bucket::auth_roles, "x", "corrupt"},
                                        {Bucket::auth, "authEnabled", ""},
                                        {Bucket::auth, "authRevision", "short"}};
  rows.push_back(corrupt.front());
  for (const Store::Row& row : corrupt) {
    rows.back() = row;
    CHECK(other.store.restore(rows).error().code == Code::data_loss);
    CHECK(other.store.find_user("u") != nullptr);
    CHECK(other.store.is_enabled());
  }

  REQUIRE(other.store.restore({}).has_value());  // a store that was never saved
  CHECK(other.store.find_user("u") == nullptr);
  CHECK(other.store.revision() == AuthRevision{1});
  REQUIRE(other.store.take_changes().size() == 1);
}

TEST_CASE("a restore revokes the earlier logins of all users whose password may have changed") {
  StoreWorld source;
  source.set_up({{"same", {}}, {"changed", {}}});
  std::map<std::pair<Bucket, std::string>, std::string> stored;
  const auto restore = [&](StoreWorld& world) {
    for (const auto& change : source.store.take_changes()) {
      stored[{change.bucket, change.key}] = *change.value;
    }
    std::vector<Store::Row> rows;
    rows.reserve(stored.size());
    for (const auto& [place, value] : stored) rows.push_back({place.first, place.second, value});
    REQUIRE(world.store.restore(rows).has_value());
  };
  StoreWorld follower;
  restore(follower);
  const Identity same = source.as("same");
  const Identity changed = source.as("changed");
  pb::AuthUserChangePasswordRequest request;
  request.set_name("changed");
  request.set_password("new");
  REQUIRE(source.store.apply(request).has_value());

  restore(follower);
  CHECK_FALSE(follower.store.is_revoked(same));
  CHECK(follower.store.is_revoked(changed));
  StoreWorld restarted;
  restore(restarted);
  CHECK(restarted.store.is_revoked(same));
  CHECK_FALSE(restarted.store.is_revoked(source.as("changed")));
}

TEST_CASE("a row that changed many times is stored once") {
  StoreWorld world;
  REQUIRE(world.add_user("u").has_value());
  for (const char* role : {"a", "b", "c"}) {
    REQUIRE(world.add_role(role).has_value());
    REQUIRE(world.grant_role("u", role).has_value());
  }
  (void)world.store.take_changes();
  for (const char* key : {"x", "y", "z"}) REQUIRE(world.grant("a", kRead, key).has_value());
  REQUIRE(delete_role(world, "b").has_value());
  REQUIRE(delete_role(world, "c").has_value());
  std::vector<std::string> keys;
  for (const auto& change : world.store.take_changes()) keys.push_back(change.key);
  CHECK(keys == std::vector<std::string>{"u", "a", "b", "c", "authRevision"});
}

TEST_CASE("a change of a role reaches its users, also those of a restored store") {
  StoreWorld source;
  source.set_up({{"u", {{kRead, "a", ""}}}, {"v", {{kRead, "b", ""}}}});
  const auto changes = source.store.take_changes();
  std::vector<Store::Row> rows;
  for (const auto& change : changes) rows.push_back({change.bucket, change.key, *change.value});
  StoreWorld world;
  REQUIRE(world.store.restore(rows).has_value());
  const auto may_read = [&](const char* user, const char* key) {
    return world.authorizer.range(world.as(user), key, {}).has_value();
  };
  CHECK(may_read("u", "a"));
  REQUIRE(revoke(world, "u", "a").has_value());
  CHECK_FALSE(may_read("u", "a"));
  CHECK(may_read("v", "b"));
  REQUIRE(world.grant_role("u", "v").has_value());
  CHECK(may_read("u", "b"));
  REQUIRE(delete_user(world, "v").has_value());
  REQUIRE(delete_role(world, "v").has_value());
  CHECK_FALSE(may_read("u", "b"));
  CHECK_FALSE(world.store.find_user("u")->has_role("v"));
}
