// Users and roles as part of the replicated state: the permission checks when an entry is applied,
// the identity that they use, and the state after a restart.
#include "server/replica/apply/access.h"

#include <algorithm>

#include <doctest/doctest.h>

#include "server/auth/errors.h"
#include "tests/unit/replica/hand_member.h"

using namespace quorate;
using namespace quorate::replica;
using namespace quorate::replica::testing;
namespace pb = etcdserverpb;

namespace {

// User "u" may read and write the key "mine". These tests never need root's password.
struct Guarded : HandMember {
  Guarded() {
    run();
    for (const char* name : {"root", "u"}) {
      pb::AuthUserAddRequest user;
      user.set_name(name);
      must(user);
      if (name != std::string{auth::kRoot}) {
        pb::AuthRoleAddRequest role;
        role.set_name(name);
        must(role);
      }
      pb::AuthUserGrantRoleRequest grant;
      grant.set_user(name);
      grant.set_role(name);
      must(grant);
    }
    pb::AuthRoleGrantPermissionRequest permission;
    permission.set_name("u");
    permission.mutable_perm()->set_permtype(authpb::Permission::READWRITE);
    permission.mutable_perm()->set_key("mine");
    must(permission);
    must(pb::AuthEnableRequest{});
  }

  [[nodiscard]] auth::Identity as(const std::string& name) const {
    return {name, replica->access().store().revision()};
  }

  // Returns "ok" or the error's text.
  template <class Message>
  std::string ask(const auth::Identity& who, const Message& request) {
    const auto response = propose(who, request);
    run();
    return response->error();
  }
  ResponsePtr propose_put(const auth::Identity& who, const std::string& key,
                          std::int64_t lease = 0) {
    pb::PutRequest request;
    request.set_key(key);
    request.set_value("v");
    request.set_lease(lease);
    return HandMember::put(request, who);
  }
  std::string put(const auth::Identity& who, const std::string& key, std::int64_t lease = 0) {
    const auto response = propose_put(who, key, lease);
    run();
    return response->error();
  }

 private:
  template <class Message>
  void must(const Message& request) {
    REQUIRE(ask({}, request) == "ok");
  }
};

std::string denied() {
  return etcd_error::kPermissionDenied().message;
}

}  // namespace

TEST_CASE("a write is checked against its user's permissions when it is applied") {
  Guarded member;
  CHECK(member.put(member.as("u"), "mine") == "ok");
  CHECK(member.put(member.as("u"), "theirs") == denied());
  CHECK(member.put(member.as("root"), "theirs") == "ok");
  CHECK(member.put(member.as("nobody at all"), "mine") == denied());
  CHECK(member.read_all() == "mine=v@2 theirs=v@3");

  // The put is permitted when it is proposed, but no longer when it is applied.
  const auth::Identity u = member.as("u");
  pb::AuthRoleDeleteRequest removal;
  removal.set_role("u");
  const auto first = member.propose(member.as("root"), removal);
  const auto second = member.propose_put(u, "mine");
  member.run();
  CHECK(first->error() == "ok");
  CHECK(second->error() == etcd_error::kOldAuthRevision().message);
  CHECK(member.put(member.as("u"), "mine") == denied());
}

TEST_CASE("a request without a user is refused before it enters the log") {
  Guarded member;
  const Index before = member.replica->raft_status().commit;
  CHECK(member.put({}, "mine") == etcd_error::kUserEmpty().message);
  CHECK(member.ask({}, pb::AuthDisableRequest{}) == etcd_error::kUserEmpty().message);
  pb::TxnRequest txn;
  txn.add_success()->mutable_request_put()->set_key("mine");
  CHECK(member.ask({}, txn) == etcd_error::kUserEmpty().message);
  CHECK(member.replica->raft_status().commit == before);
}

TEST_CASE("users and roles are changed by root alone") {
  Guarded member;
  pb::AuthUserGrantRoleRequest grant;
  grant.set_user("u");
  grant.set_role("root");
  CHECK(member.ask(member.as("u"), grant) == denied());
  CHECK(member.put(member.as("u"), "theirs") == denied());
  CHECK(member.ask(member.as("root"), grant) == "ok");
  CHECK(member.put(member.as("u"), "theirs") == "ok");
}

TEST_CASE("only a user that may delete a lease's keys can revoke it or attach keys") {
  Guarded member;
  pb::LeaseGrantRequest grant;
  grant.set_id(7);
  grant.set_ttl(100);
  REQUIRE(member.ask(member.as("root"), grant) == "ok");
  REQUIRE(member.put(member.as("root"), "theirs", 7) == "ok");
  CHECK(member.put(member.as("u"), "mine", 7) == denied());
  pb::LeaseRevokeRequest revoke;
  revoke.set_id(7);
  CHECK(member.ask(member.as("u"), revoke) == denied());
  CHECK(member.read_all() == "theirs=v@2");
  CHECK(member.ask(member.as("root"), revoke) == "ok");
  CHECK(member.read_all().empty());
}

TEST_CASE("the leader ends leases in root's name") {
  Guarded member;
  pb::LeaseGrantRequest grant;
  grant.set_id(7);
  grant.set_ttl(5);
  REQUIRE(member.ask(member.as("root"), grant) == "ok");
  REQUIRE(member.put(member.as("root"), "theirs", 7) == "ok");
  member.clock.advance(std::chrono::seconds{10});
  member.run();
  CHECK(member.read_all().empty());
}

TEST_CASE("a token is known by the entry that made it, and forgotten with its user") {
  Guarded member;
  pb::InternalAuthenticateRequest login;
  login.set_name("u");
  login.set_simple_token("letters");
  const auto response = member.propose({}, login);
  member.run();
  REQUIRE(response->error() == "ok");
  const std::string token = std::get<Token>((*response->result)->outcome).text;
  const auto entry = member.replica->raft_status().commit.value();
  CHECK(token == "letters." + std::to_string(entry - 1));
  CHECK(member.tokens.check(token, {})->username == "u");

  pb::AuthUserDeleteRequest removal;
  removal.set_name("u");
  REQUIRE(member.ask(member.as("root"), removal) == "ok");
  CHECK_FALSE(member.tokens.check(token, {}).has_value());
  CHECK(member.ask({}, login) == etcd_error::kWrongPassword().message);
}

TEST_CASE("users, roles and the switch of authentication survive a restart") {
  Guarded member;
  const auto revision = member.replica->access().store().revision();
  const auto check = [&] {
    CHECK(member.replica->access().is_on());
    CHECK(member.replica->access().store().revision() == revision);
    CHECK(member.put(member.as("u"), "mine") == "ok");
    CHECK(member.put(member.as("u"), "theirs") == denied());
    CHECK(member.put({}, "mine") == etcd_error::kUserEmpty().message);
  };
  // Restart from the backend, which holds everything by now.
  REQUIRE(member.backend.applied == member.replica->applied());
  member.restart();
  member.run();
  check();
  // Restart from the log alone.
  member.backend = HandBackend{};
  member.restart();
  member.run();
  check();
}

TEST_CASE("a corrupt user in the backend is an error") {
  Guarded member;
  Restored corrupted;
  corrupted.applied = member.replica->applied();
  corrupted.buckets = {{Bucket::auth_users, "u", "no user"}};
  CHECK_FALSE(member.replica->restore_state(corrupted).has_value());
  CHECK(member.put(member.as("u"), "mine") == "ok");
}

TEST_CASE("many grants to one role reach the backend as one row") {
  Guarded member;
  for (int n = 0; n < 10; ++n) {
    pb::AuthRoleGrantPermissionRequest grant;
    grant.set_name("u");
    grant.mutable_perm()->set_permtype(authpb::Permission::WRITE);
    grant.mutable_perm()->set_key("key" + std::to_string(n));
    (void)member.propose(member.as("root"), grant);
  }
  for (member.flush(); !member.log.waiting.empty(); member.flush()) member.log.sync_one();
  member.replica->when_written([] {});
  std::ptrdiff_t rows = 0;
  for (const auto& write : member.backend.writes) {
    rows += std::ranges::count(write.batch.changes, Bucket::auth_roles, &BucketChange::bucket);
  }
  CHECK(rows == 1);
  member.run();
  member.restart();
  member.run();
  CHECK(member.put(member.as("u"), "key9") == "ok");
}
