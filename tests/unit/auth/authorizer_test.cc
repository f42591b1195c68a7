#include "server/auth/authorizer.h"

#include <doctest/doctest.h>

#include "proto/rpc.pb.h"
#include "server/auth/errors.h"
#include "tests/unit/auth/store_world.h"
#include "tests/unit/common/test_seed.h"

using namespace quorate;
using namespace quorate::auth;
namespace pb = etcdserverpb;

namespace {

const std::string kToEnd(1, '\0');

// u reads [r, s), writes [w, x), does both in [b, c).
struct RangesWorld : StoreWorld {
  RangesWorld() {
    set_up({{"u", {{kRead, "r", "s"}, {kWrite, "w", "x"}, {kReadWrite, "b", "c"}}},
            {"other", {{kReadWrite, "o", "p"}}}});
  }
  [[nodiscard]] Identity u() const { return as("u"); }
};

pb::DeleteRangeRequest delete_request(const std::string& key, bool prev_kv) {
  pb::DeleteRangeRequest request;
  request.set_key(key);
  request.set_prev_kv(prev_kv);
  return request;
}

}  // namespace

TEST_CASE("while authentication is off everybody may do everything") {
  StoreWorld world;
  const Identity nobody;
  CHECK(world.authorizer.range(nobody, "a", kToEnd).has_value());
  CHECK(world.authorizer.put(nobody, {"a", LeaseId{1}, true}).has_value());
  CHECK(world.authorizer.may(nobody, Action::change_auth).has_value());
  CHECK(world.authorizer.lease_list(nobody).has_value());
  CHECK(world.authorizer.user_get(nobody, "x").has_value());
}

TEST_CASE("anonymous clients, old identities and unknown users may not touch keys") {
  const RangesWorld world;
  CHECK(world.authorizer.range({}, "r", {}).error() == etcd_error::kUserEmpty());
  CHECK(world.authorizer.put({}, {"w", {}}).error() == etcd_error::kUserEmpty());
  const Identity old{"u", world.store.revision().prev()};
  CHECK(world.authorizer.range(old, "r", {}).error() == etcd_error::kOldAuthRevision());
  const Identity old_root{"root", world.store.revision().prev()};
  CHECK(world.authorizer.range(old_root, "r", {}).error() == etcd_error::kOldAuthRevision());
  CHECK(is_denied(world.authorizer.range(world.as("nobody"), "r", {})));
  // The token comes from a member that is ahead of this one.
  CHECK(world.authorizer.range({"u", world.store.revision().next()}, "r", {}).has_value());
}

TEST_CASE("a change of permissions counts from the next check on") {
  RangesWorld world;
  CHECK(is_denied(world.authorizer.range(world.u(), "z", {})));
  REQUIRE(world.grant("u", kRead, "z").has_value());
  CHECK(world.authorizer.range(world.u(), "z", {}).has_value());
}

TEST_CASE("root may do everything with keys") {
  RangesWorld world;
  world.leases.keys[LeaseId{1}] = {"o1"};
  CHECK(world.authorizer.range(world.as("root"), kToEnd, kToEnd).has_value());
  CHECK(world.authorizer.put(world.as("root"), {"any", LeaseId{1}, true}).has_value());
}

TEST_CASE("a range needs read on all of it") {
  const RangesWorld world;
  CHECK(world.authorizer.range(world.u(), "r1", {}).has_value());
  CHECK(world.authorizer.range(world.u(), "r", "s").has_value());
  CHECK(is_denied(world.authorizer.range(world.u(), "r", "t")));
  CHECK(is_denied(world.authorizer.range(world.u(), "r", kToEnd)));
  CHECK(is_denied(world.authorizer.range(world.u(), "w1", {})));
}

TEST_CASE("a put needs write, and read for the previous value") {
  const RangesWorld world;
  CHECK(world.authorizer.put(world.u(), {"w1", {}}).has_value());
  CHECK(is_denied(world.authorizer.put(world.u(), {"w1", {}, true})));
  CHECK(world.authorizer.put(world.u(), {"b1", {}, true}).has_value());
  CHECK(is_denied(world.authorizer.put(world.u(), {"r1", {}})));
}

TEST_CASE("a put that attaches a lease needs write on all keys of the lease") {
  RangesWorld world;
  world.leases.keys[LeaseId{1}] = {"w1", "b1"};
  world.leases.keys[LeaseId{2}] = {"w1", "o1"};
  CHECK(world.authorizer.put(world.u(), {"w2", LeaseId{1}}).has_value());
  CHECK(is_denied(world.authorizer.put(world.u(), {"w2", LeaseId{2}})));
  CHECK(world.authorizer.put(world.u(), {"w2", LeaseId{3}}).has_value());  // the store refuses it
}

TEST_CASE("a deletion needs write, and read for the previous values") {
  const RangesWorld world;
  CHECK(world.authorizer.delete_range(world.u(), delete_request("w1", false)).has_value());
  CHECK(is_denied(world.authorizer.delete_range(world.u(), delete_request("w1", true))));
  CHECK(is_denied(world.authorizer.delete_range(world.u(), delete_request("r1", false))));
  CHECK(world.authorizer.delete_range(world.u(), delete_request("b1", true)).has_value());
}

TEST_CASE("a transaction needs read on compares, and all that both branches need") {
  const RangesWorld world;
  const auto check = [&](const pb::TxnRequest& txn) {
    return world.authorizer.txn(world.u(), txn);
  };
  pb::TxnRequest txn;
  CHECK(check(txn).has_value());
  txn.add_compare()->set_key("r1");
  txn.add_success()->mutable_request_put()->set_key("w1");
  txn.add_failure()->mutable_request_range()->set_key("b1");
  CHECK(check(txn).has_value());

  pb::TxnRequest compares = txn;
  compares.mutable_compare(0)->set_range_end("t");
  CHECK(is_denied(check(compares)));
  using Add = pb::RequestOp* (pb::TxnRequest::*)();
  for (const Add branch : {Add{&pb::TxnRequest::add_success}, Add{&pb::TxnRequest::add_failure}}) {
    pb::TxnRequest reads = txn;
    (reads.*branch)()->mutable_request_range()->set_key("w1");
    CHECK(is_denied(check(reads)));
    pb::TxnRequest puts = txn;
    (puts.*branch)()->mutable_request_put()->set_key("r1");
    CHECK(is_denied(check(puts)));
    pb::TxnRequest deletes = txn;
    *(deletes.*branch)()->mutable_request_delete_range() = delete_request("w1", true);
    CHECK(is_denied(check(deletes)));
  }
}

TEST_CASE("an empty transaction is open to everybody, as in etcd") {
  const RangesWorld world;
  CHECK(world.authorizer.txn({}, pb::TxnRequest{}).has_value());
}

TEST_CASE("a lock or a campaign needs permissions for its key, its lease and its whole name") {
  RangesWorld world;
  CHECK(world.authorizer.claim(world.u(), {"b1", "b1/7b", LeaseId{0x7b}}).has_value());
  CHECK(is_denied(world.authorizer.claim(world.u(), {"w1", "w1/7b", LeaseId{0x7b}})));
  CHECK(is_denied(world.authorizer.claim(world.u(), {"r1", "r1/7b", LeaseId{0x7b}})));
  world.leases.keys[LeaseId{0x7b}] = {"o1"};
  CHECK(is_denied(world.authorizer.claim(world.u(), {"b1", "b1/7b", LeaseId{0x7b}})));
  REQUIRE(world.grant("other", kReadWrite, "l/7c").has_value());
  CHECK(is_denied(world.authorizer.claim(world.as("other"), {"l", "l/7c", LeaseId{0x7c}})));
  REQUIRE(world.grant("other", kRead, "l/", "l0").has_value());
  CHECK(world.authorizer.claim(world.as("other"), {"l", "l/7c", LeaseId{0x7c}}).has_value());
}

TEST_CASE("a call about a lease needs the permissions for the lease's keys") {
  RangesWorld world;
  world.leases.keys[LeaseId{1}] = {"w1"};
  world.leases.keys[LeaseId{2}] = {"b1"};
  const Authorizer& a = world.authorizer;
  const auto keys = Authorizer::Shows::keys;
  const auto time = Authorizer::Shows::time;
  CHECK(a.lease_revoke(world.u(), LeaseId{1}).has_value());
  CHECK(is_denied(a.lease_revoke(world.as("other"), LeaseId{1})));
  CHECK(a.lease_revoke({}, LeaseId{1}).error() == etcd_error::kUserEmpty());
  CHECK(a.lease_revoke({}, LeaseId{3}).has_value());  // no keys: nothing to protect when applied
  CHECK(a.may({}, Action::revoke_lease).error() == etcd_error::kUserEmpty());

  CHECK(a.lease_keep_alive(world.u(), LeaseId{1}).has_value());
  CHECK(is_denied(a.lease_keep_alive(world.as("other"), LeaseId{1})));
  CHECK(a.lease_keep_alive({}, LeaseId{3}).error() == etcd_error::kUserEmpty());

  CHECK(a.lease_time_to_live(world.u(), LeaseId{1}, time).has_value());
  CHECK(is_denied(a.lease_time_to_live(world.u(), LeaseId{1}, keys)));
  CHECK(a.lease_time_to_live(world.u(), LeaseId{2}, keys).has_value());

  CHECK(is_denied(a.lease_list(world.u())));
  world.leases.keys.erase(LeaseId{1});
  CHECK(a.lease_list(world.u()).has_value());
  CHECK(is_denied(a.lease_list(world.as("other"))));
  CHECK(a.lease_list(world.as("root")).has_value());
}

TEST_CASE("the check of a lease looks up one key for each permitted range") {
  StoreWorld world;
  world.set_up({{"u", {{kReadWrite, "a", "b"}, {kReadWrite, "c", "d"}}}});
  const LeaseId lease{1};
  auto& keys = world.leases.keys[lease];
  for (int i = 0; i < 1000; ++i) keys.insert((i % 2 == 0 ? "a" : "c") + std::to_string(i));
  const Authorizer& a = world.authorizer;
  const Identity u = world.as("u");
  const auto check_all = [&](bool is_permitted) {
    world.leases.lookups = 0;
    const Status results[] = {a.put(u, {"a", lease}),
                              a.claim(u, {"a", "a/1", lease}),
                              a.lease_keep_alive(u, lease),
                              a.lease_revoke(u, lease),
                              a.lease_time_to_live(u, lease, Authorizer::Shows::keys),
                              a.lease_list(u)};
    for (const Status& result : results) CHECK(result.has_value() == is_permitted);
    CHECK(world.leases.lookups <= 3 * std::size(results));
  };
  check_all(true);
  keys.insert("d");
  check_all(false);
}

TEST_CASE("the check of a lease agrees with a check of each of its keys") {
  for (const std::uint64_t seed : test_seeds(300)) {
    INFO("again: QUORATE_SEED=", seed, " auth_test -tc='the check of a lease agrees*'");
    Rng rng{seed};
    const auto any_key = [&] {
      std::string key(1, "abc\xff"[rng.below(4)]);
      if (rng.chance(1, 2)) key += "\0a"[rng.below(2)];
      return key;
    };
    std::vector<StoreWorld::Grant> grants;
    for (auto n = rng.below(8); n > 0; --n) {
      const std::string key = any_key();
      const std::string ends[] = {"", std::max(key + 'a', any_key()), std::string(1, '\0')};
      grants.push_back({rng.chance(1, 4) ? kRead : kWrite, key, ends[rng.below(5) / 2]});
    }
    StoreWorld world;
    world.set_up({{"u", grants}});
    bool are_all_permitted = true;
    for (int i = 0; i < 6; ++i) {
      const std::string key = any_key();
      world.leases.keys[LeaseId{1}].insert(key);
      are_all_permitted &= world.authorizer.put(world.as("u"), {key, {}}).has_value();
      REQUIRE(world.authorizer.lease_revoke(world.as("u"), LeaseId{1}).has_value() ==
              are_all_permitted);
    }
  }
}

TEST_CASE("root revokes leases even while users change") {
  RangesWorld world;
  world.leases.keys[LeaseId{1}] = {"w1"};
  const Identity old_root{"root", world.store.revision().prev()};
  CHECK(world.authorizer.lease_revoke(old_root, LeaseId{1}).has_value());
}

TEST_CASE("only root may administer, whatever the revision of its identity") {
  const RangesWorld world;
  const Identity old_root{"root", AuthRevision{1}};
  CHECK(world.authorizer.may(old_root, Action::change_auth).has_value());
  CHECK(is_denied(world.authorizer.may(world.u(), Action::change_auth)));
  CHECK(world.authorizer.may({}, Action::change_auth).error() == etcd_error::kUserEmpty());
  CHECK(world.authorizer.may(world.as("nobody"), Action::change_auth).error() ==
        etcd_error::kUserNotFound());
}

TEST_CASE("every user with the role root counts as root") {
  RangesWorld world;
  REQUIRE(world.grant_role("u", "root").has_value());
  CHECK(world.authorizer.may(world.u(), Action::change_members).has_value());
  CHECK(world.authorizer.range(world.u(), kToEnd, kToEnd).has_value());
}

TEST_CASE("users may look at themselves and their roles") {
  const RangesWorld world;
  CHECK(world.authorizer.user_get(world.u(), "u").has_value());
  CHECK(is_denied(world.authorizer.user_get(world.u(), "other")));
  CHECK(is_denied(world.authorizer.user_get(world.u(), "nobody")));
  CHECK(world.authorizer.user_get({}, "u").error() == etcd_error::kUserEmpty());
  CHECK(world.authorizer.role_get(world.u(), "u").has_value());
  CHECK(is_denied(world.authorizer.role_get(world.u(), "other")));
  CHECK(is_denied(world.authorizer.role_get(world.u(), "nothing")));
  CHECK(world.authorizer.role_get(world.as("root"), "other").has_value());
}
