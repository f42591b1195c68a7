// Writes that take many turns.
#include <memory>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "tests/unit/replica/three_members.h"

using namespace quorate;
using namespace quorate::replica;
using namespace quorate::replica::testing;

namespace {

// Has 300 keys with lease 7, and needs a turn for every few changes.
struct Crowded {
  static constexpr int kKeys = 300;

  static HandMember::Options options() {
    HandMember::Options options = HandMember{}.options;
    options.config.slice_effort = 200;
    return options;
  }

  Crowded() {
    member.run();
    (void)member.grant_lease(7);
    etcdserverpb::TxnRequest fill;
    for (int i = 0; i < kKeys; ++i) {
      auto* put = fill.add_success()->mutable_request_put();
      put->set_key("k" + std::to_string(1000 + i * 7 % kKeys));
      put->set_lease(7);
    }
    (void)member.txn(fill);
    member.run();
  }

  // Leaves the command with some of its changes staged.
  template <class Message>
  ResponsePtr begin(const Message& request) {
    ResponsePtr response = member.propose({}, request);
    member.flush();
    member.log.sync_one();
    while (!member.replica->store().is_writing()) {
      REQUIRE(!member.tasks.waiting.empty());
      member.tasks.run_one();
    }
    return response;
  }

  ResponsePtr begin_any_removal() {
    etcdserverpb::DeleteRangeRequest removal;
    removal.set_key("k");
    removal.set_range_end("l");
    etcdserverpb::TxnRequest txn;
    *txn.add_success()->mutable_request_delete_range() = removal;
    etcdserverpb::LeaseRevokeRequest revoke;
    revoke.set_id(7);
    ResponsePtr response;
    SUBCASE("a range delete") {
      response = begin(removal);
    }
    SUBCASE("a transaction") {
      response = begin(txn);
    }
    SUBCASE("a revoke") {
      response = begin(revoke);
    }
    return response;
  }

  HandMember member{options()};
};

class WatchingClient final : public watch::StreamPort {
 public:
  explicit WatchingClient(HandMember& member) : stream{member.replica->watches().open(*this)} {
    stream->create({.key = "k", .range_end = "l", .wants_previous = true}, {});
  }
  [[nodiscard]] bool is_backlogged() const override { return is_stalled; }
  void send(watch::Frames /*frames*/) override {}
  void fail(const Error& error) override { FAIL_CHECK(error.message); }

  bool is_stalled = false;
  std::unique_ptr<watch::WatchStream> stream;
};

}  // namespace

TEST_CASE_FIXTURE(Crowded, "during a large write, reads see none of it and keep-alives go on") {
  const ResponsePtr removal = begin_any_removal();
  const ResponsePtr later = member.put("k1000", "later");
  const ReadResponsePtr linearizable = member.confirm_read();
  member.flush();
  member.log.sync_one();

  Consumer consumer;
  RangeQuery query = everything();
  query.op.limit = 1;
  member.replica->reads().make_range_read(std::move(query), consumer)->start();
  std::int64_t ttl = 0;
  member.replica->leases().renew(LeaseId{7}, [&](const Result<std::int64_t>& got) { ttl = *got; });
  CHECK(ttl == 100);
  int keys_of_lease = -1;
  member.replica->leases().look_up(LeaseId{7}, [&](const Result<LeaseView>& lease) {
    keys_of_lease = 0;
    lease->visit_keys([&](std::string_view) { ++keys_of_lease; });
  });
  while (consumer.end.empty()) member.tasks.run_one();
  CHECK(consumer.keys == std::vector<std::string>{"k1000"});
  CHECK(consumer.end == "300 more");
  CHECK(removal->error() == "none yet");
  CHECK(later->error() == "none yet");
  CHECK(linearizable->error == "none yet");

  member.run();
  CHECK(removal->revision() == 3);
  CHECK(later->revision() == 4);
  CHECK(linearizable->error == "ok");
  CHECK(keys_of_lease == 0);
  CHECK(member.read_all() == "k1000=later@4");
}

TEST_CASE_FIXTURE(Crowded, "the backend gets no part of a large write, and a restart repeats it") {
  (void)begin_any_removal();
  const Index before = member.replica->applied();
  member.replica->when_written([] {});
  while (!member.backend.writes.empty()) member.backend.write_one();
  CHECK(member.backend.rows.size() == kKeys);
  CHECK(member.backend.applied == before);
  member.restart();
  member.run();
  CHECK(member.read_all().empty());
  CHECK(member.replica->store().revision() == Revision{3});
  // In ascending order of the keys, as in etcd.
  for (int i = 0; i < kKeys; ++i) {
    const mvcc::RowPtr* row = member.replica->store().cache().find(RowNumber{kKeys + 1 + i});
    REQUIRE(row != nullptr);
    CHECK((*row)->key() == "k" + std::to_string(1000 + i));
  }
}

TEST_CASE_FIXTURE(Crowded, "a compaction keeps its rows for a watcher, but not for long") {
  WatchingClient client{member};
  client.is_stalled = true;
  (void)begin_any_removal();
  member.run();
  (void)member.put("k", "later");
  (void)member.put("k", "last");
  const ResponsePtr compaction = member.compact(5);
  member.run();
  CHECK(compaction->error() == "ok");
  CHECK(member.replica->is_compacting());

  client.is_stalled = false;
  client.stream->on_writable();
  member.run();
  CHECK(member.replica->watches().hub().events_sent() == kKeys + 2);
  CHECK_FALSE(member.replica->is_compacting());

  client.is_stalled = true;
  (void)member.put("k", "unread");
  (void)member.compact(6);
  member.run();
  CHECK(member.replica->is_compacting());
  member.clock.advance(watch::Config{}.client_delay_max);
  member.run();
  CHECK_FALSE(member.replica->is_compacting());
}

TEST_CASE_FIXTURE(Crowded, "a sorted range delivers its rows over many turns") {
  Consumer consumer;
  RangeQuery query = everything();
  query.op.target = mvcc::SortTarget::mod;
  member.replica->reads().make_range_read(std::move(query), consumer)->start();
  while (consumer.keys.empty()) member.tasks.run_one();
  CHECK(consumer.keys.size() < 10);
  member.run();
  CHECK(consumer.keys.size() == kKeys);
  CHECK(std::ranges::is_sorted(consumer.keys));  // all have one revision, and the sort is stable
  CHECK(consumer.end == "300");
}

TEST_CASE("a TTL lookup on a follower sees no part of a large write") {
  HandMember::Options options = one_of_three();
  options.config.slice_effort = 200;
  HandMember member{options};
  follow(member);
  (void)member.grant_lease(7);
  etcdserverpb::TxnRequest fill;
  for (int i = 0; i < 50; ++i) {
    auto* put = fill.add_success()->mutable_request_put();
    put->set_key(std::to_string(i));
    put->set_lease(7);
  }
  (void)member.txn(fill);
  member.flush();
  int keys = 0;
  member.replica->leases().look_up(LeaseId{7}, [&](const Result<LeaseView>& lease) {
    lease->visit_keys([&](std::string_view) { ++keys; });
  });
  const auto leader_responds = [&] {
    std::exchange(member.peers.look_ups, {}).at(MemberId{2})(LeaseView{.remaining = 9});
  };
  member.tasks.later([&] {
    while (!member.replica->store().is_writing()) member.tasks.run_one();
    leader_responds();
  });
  send_entries(member, take_forwarded(member));
  REQUIRE(keys == 0);
  leader_responds();
  CHECK(keys == 50);
}

TEST_CASE("an idle member frees all rows of a large write once the backend has them") {
  HandMember::Options options = HandMember{}.options;
  options.config.cache_bytes_max = 0;
  HandMember member{options};
  member.run();
  etcdserverpb::TxnRequest fill;
  for (int i = 0; i < 21'000; ++i)
    fill.add_success()->mutable_request_put()->set_key(std::to_string(i));
  (void)member.txn(fill);
  member.run_without_backend();
  member.replica->when_written([] {});
  const mvcc::RowCache& cache = member.replica->store().cache();
  while (member.backend.rows.empty()) member.backend.write_one();
  REQUIRE(cache.bytes() > 0);  // too many for one turn
  member.run_without_backend();
  CHECK(cache.bytes() == 0);
}
