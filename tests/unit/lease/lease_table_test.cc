#include "server/lease/lease_table.h"

#include <limits>
#include <set>
#include <string>
#include <vector>

#include <doctest/doctest.h>

using quorate::Code;
using quorate::Error;
using quorate::LeaseId;
using quorate::Rng;
using quorate::lease::kTtlMax;
using quorate::lease::LeaseTable;
using quorate::lease::Record;
using quorate::lease::shortest_ttl;

namespace {

using Strings = std::vector<std::string>;
using namespace std::chrono_literals;

Strings keys_of(const LeaseTable& lease_table, std::int64_t id) {
  std::set<std::string> keys;
  lease_table.visit_keys(LeaseId{id}, [&](std::string_view key) { keys.emplace(key); });
  return {keys.begin(), keys.end()};
}

Record granted(LeaseTable& lease_table, std::int64_t id, std::int64_t ttl) {
  const auto record = lease_table.grant(LeaseId{id}, ttl);
  REQUIRE(record.has_value());
  return *record;
}

Error refused(LeaseTable& lease_table, std::int64_t id, std::int64_t ttl) {
  const auto record = lease_table.grant(LeaseId{id}, ttl);
  REQUIRE(!record.has_value());
  return record.error();
}

}  // namespace

TEST_CASE("the shortest TTL is one and a half election timeouts in whole heartbeats (etcd 3.4)") {
  CHECK(shortest_ttl(500ms, 100ms) == 1);
  CHECK(shortest_ttl(650ms, 90ms) == 1);
  CHECK(shortest_ttl(700ms, 100ms) == 1);
  CHECK(shortest_ttl(1000ms, 100ms) == 2);
  CHECK(shortest_ttl(1400ms, 100ms) == 3);
  CHECK(shortest_ttl(1500ms, 100ms) == 3);
  CHECK(shortest_ttl(50'000ms, 5000ms) == 75);
}

TEST_CASE("a TTL is raised to the minimum and refused above the maximum") {
  LeaseTable lease_table{2};
  CHECK(granted(lease_table, 1, 0) == Record{LeaseId{1}, 2, 0});
  CHECK(granted(lease_table, 2, -5).ttl == 2);
  CHECK(granted(lease_table, 3, std::numeric_limits<std::int64_t>::min()).ttl == 2);
  CHECK(granted(lease_table, 4, 3).ttl == 3);
  CHECK(granted(lease_table, 5, kTtlMax).ttl == kTtlMax);
  CHECK(refused(lease_table, 6, kTtlMax + 1) ==
        Error{Code::out_of_range, "etcdserver: too large lease TTL"});
  CHECK(lease_table.size() == 5);
}

TEST_CASE("an id in use is refused, but the TTL is checked first") {
  LeaseTable lease_table{2};
  granted(lease_table, 5, 100);
  CHECK(refused(lease_table, 5, 10) ==
        Error{Code::failed_precondition, "etcdserver: lease already exists"});
  CHECK(refused(lease_table, 5, kTtlMax + 1).code == Code::out_of_range);
  CHECK(refused(lease_table, 0, 10).code == Code::not_found);
  CHECK(lease_table.find(LeaseId{5})->ttl == 100);
  CHECK(granted(lease_table, -5, 10).id == LeaseId{-5});  // clients may choose negative ones
}

TEST_CASE("a revoke returns the lease's keys in ascending order and forgets them") {
  LeaseTable lease_table{2};
  granted(lease_table, 7, 100);
  granted(lease_table, 8, 100);
  for (const char* key : {"b", "c", "a", "moved"}) lease_table.attach(LeaseId{7}, key);
  lease_table.attach(LeaseId{8}, "moved");
  lease_table.detach("c");
  CHECK(lease_table.lease_of("moved") == LeaseId{8});
  CHECK(keys_of(lease_table, 7) == Strings{"a", "b"});
  REQUIRE(lease_table.revoke(LeaseId{7}).has_value());
  CHECK(!lease_table.exists(LeaseId{7}));
  CHECK(lease_table.lease_of("a") == LeaseId{});
  CHECK(lease_table.attached_keys() == 1);
  const auto again = lease_table.revoke(LeaseId{7});
  REQUIRE(!again.has_value());
  CHECK(again.error() == Error{Code::not_found, "etcdserver: requested lease not found"});
}

TEST_CASE("a lease granted after a revoke has none of the revoked one's keys") {
  LeaseTable lease_table{2};
  granted(lease_table, 1, 10);
  lease_table.attach(LeaseId{1}, "k");
  REQUIRE(lease_table.revoke(LeaseId{1}).has_value());
  granted(lease_table, 2, 10);
  CHECK(keys_of(lease_table, 2).empty());
  CHECK(keys_of(lease_table, 1).empty());
}

TEST_CASE("a checkpoint sets the remaining time, 0 clears it, an unknown lease is ignored") {
  LeaseTable lease_table{2};
  granted(lease_table, 1, 100);
  CHECK(lease_table.checkpoint(LeaseId{1}, 40) == Record{LeaseId{1}, 100, 40});
  CHECK(lease_table.find(LeaseId{1})->remaining == 40);
  CHECK(lease_table.checkpoint(LeaseId{1}, 101)->remaining == 100);
  CHECK(lease_table.checkpoint(LeaseId{1}, -3)->remaining == 0);
  CHECK(!lease_table.checkpoint(LeaseId{2}, 40));
}

TEST_CASE("stored records restore the lease table, and the rows restore its keys in order") {
  LeaseTable lease_table{15};
  lease_table.restore({LeaseId{7}, 100, 40});
  lease_table.restore({LeaseId{8}, 2, 0});  // was granted under a shorter minimum
  lease_table.restore({LeaseId{9}, 20, 9999});
  CHECK(lease_table.find(LeaseId{7}) == Record{LeaseId{7}, 100, 40});
  CHECK(lease_table.find(LeaseId{8}) == Record{LeaseId{8}, 15, 0});
  CHECK(lease_table.find(LeaseId{9}) == Record{LeaseId{9}, 20, 20});
  lease_table.restore_key(LeaseId{7}, "a");
  lease_table.restore_key(LeaseId{5}, "b");  // an old row: lease 5 is gone
  lease_table.restore_key(LeaseId{7}, "b");
  lease_table.restore_key(LeaseId{8}, "b");
  lease_table.restore_key(LeaseId{7}, "c");
  lease_table.restore_key(LeaseId{5}, "c");
  lease_table.restore_key(LeaseId{7}, "d");
  lease_table.restore_key(LeaseId{}, "d");
  CHECK(keys_of(lease_table, 7) == Strings{"a"});
  CHECK(keys_of(lease_table, 8) == Strings{"b"});
  CHECK(lease_table.attached_keys() == 2);
  CHECK(lease_table.orphans() == LeaseTable::Orphans{{"c", LeaseId{5}}});
  lease_table.clear();
  CHECK(lease_table.orphans().empty());
  CHECK(lease_table.size() == 0);
  CHECK(lease_table.attached_keys() == 0);
  CHECK(!lease_table.exists(LeaseId{7}));
  granted(lease_table, 7, 20);
  CHECK(keys_of(lease_table, 7).empty());
}

TEST_CASE("ids chosen here are positive and free") {
  LeaseTable lease_table{2};
  Rng rng{1};
  Rng same{1};
  const LeaseId first = lease_table.unused_id(rng);
  granted(lease_table, first.value(), 10);
  CHECK(lease_table.unused_id(same) != first);  // the same random numbers, but that id is taken
  for (int n = 0; n < 1000; ++n) CHECK(lease_table.unused_id(rng).value() > 0);
}
