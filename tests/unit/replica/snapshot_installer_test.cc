#include <doctest/doctest.h>

#include "server/replica/base/errors.h"
#include "server/replica/read/pinned_job.h"
#include "tests/unit/replica/three_members.h"

using namespace quorate;
using namespace quorate::replica;
using namespace quorate::replica::testing;
using raft::MessageType;

namespace {

// A follower that has received a snapshot with the key "config" from its leader.
struct Installing {
  // Both members already have `keys` other keys.
  explicit Installing(std::uint64_t keys = 0, const HandMember::Options& options = one_of_three())
      : member{options} {
    for (HandMember* each : {&source, &member}) {
      follow(*each);
      for (std::uint64_t i = 0; i < keys; ++i) {
        send_entries(*each, {foreign_put(RequestId{2 + i}, std::to_string(i), "v")});
      }
    }
    send_entries(source, {foreign_put(RequestId{1}, "config", "fixed")});
    source.run();
    member.backend.received = source.backend.renumbered();
    raft::Message message = from_leader(MessageType::snapshot);
    message.snapshot = {source.backend.applied, Term{2}, source.replica->node().conf_state()};
    member.replica->receive(message);
    member.run();
    REQUIRE(member.backend.loaded);
  }

  void finish() {
    std::exchange(member.backend.loaded, nullptr)(member.backend.state());
    member.run();
  }

  HandMember source{one_of_three()};
  HandMember member;
};

// A read that takes two turns.
class TwoSlices final : public PinnedJob {
 public:
  using PinnedJob::PinnedJob;
  int slices = 0;
  std::string failure;

 private:
  mvcc::Progress advance(mvcc::Effort& /*effort*/, mvcc::WantedRows& /*wanted*/) override {
    return ++slices < 2 ? mvcc::Progress::paused : mvcc::Progress::done;
  }
  void on_failed(const Error& error) override { failure = error.message; }
};

}  // namespace

TEST_CASE_FIXTURE(Installing, "a backup waits for the end of an installation") {
  bool is_written = false;
  member.replica->when_written([&] { is_written = true; });
  member.run();
  CHECK_FALSE(is_written);
  finish();
  CHECK(is_written);
  CHECK(member.backend.applied == source.backend.applied);
}

TEST_CASE_FIXTURE(Installing, "an entry that waited behind a snapshot can compare its values") {
  const auto txn = member.txn(put_if_value("config", "fixed", "changed"));
  member.flush();
  send_entries(member, take_forwarded(member));
  CHECK(txn->times == 0);
  finish();
  CHECK(txn->error() == "ok");
  CHECK(member.read_all() == "config=changed@3");
}

TEST_CASE_FIXTURE(Installing, "a snapshot that cannot be read halts the member with advice") {
  member.backend.loaded(Error{Code::data_loss, "row 7 is damaged"});
  CHECK(member.tasks.halted.find("row 7 is damaged") != std::string::npos);
  CHECK(member.tasks.halted.find("--join") != std::string::npos);
}

TEST_CASE("a snapshot with a corrupt record halts the member before it serves any of it") {
  const auto check_refused = [](const std::function<void(Restored&)>& spoil) {
    Installing installing;
    HandMember& member = installing.member;
    Restored state = member.backend.state();
    spoil(state);
    member.backend.loaded(state);
    CHECK(member.tasks.halted.starts_with("the leader's snapshot cannot be used: "));
    CHECK(member.replica->store().revision() == Revision{1});
    CHECK(member.replica->applied() < member.backend.applied);
  };
  const std::vector<BucketChange> records{{Bucket::members, "2", "{"},
                                          {Bucket::cluster, "downgrade", "{"},
                                          {Bucket::lease, "7", "\xff"},
                                          {Bucket::alarm, "\xff", ""},
                                          {Bucket::meta, "finishedCompactRev", "short"}};
  for (const BucketChange& record : records) {
    CAPTURE(record.key);
    check_refused([&](Restored& state) { state.buckets.push_back(record); });
  }
  check_refused([](Restored& state) { state.applied = state.applied.prev(); });
  check_refused([](Restored& state) {
    state.v2_store = [](v2store::Store& /*into*/) { return Status{etcd_error::kCorruptCluster()}; };
  });
}

TEST_CASE("a snapshot that takes the revision back halts the member") {
  Installing installing{2};
  HandMember& member = installing.member;
  member.backend.rows.clear();
  member.backend.loaded(member.backend.state());
  CHECK(member.tasks.halted.starts_with(
      "the leader's snapshot ends at revision 1, but this member had revision 3"));
}

TEST_CASE("no read goes on in the state of a snapshot") {
  HandMember::Options options = one_of_three();
  SUBCASE("the rows are in memory") {}
  SUBCASE("the ranges queue for the backend") {
    options.config.cache_bytes_max = 0;
  }
  Installing installing{40, options};
  Replica& follower = *installing.member.replica;
  std::vector<Consumer> ranges(20);
  for (Consumer& each : ranges) follower.reads().make_range_read(everything(), each)->start();
  const auto job = std::make_shared<TwoSlices>(follower.reads().context());
  job->run();
  std::string hashed;
  follower.hash_kv(
      {}, [&](const Result<KvHash>& hash) { hashed = hash ? "ok" : hash.error().message; });
  installing.finish();
  for (const Consumer& each : ranges) CHECK(each.end == state_replaced().message);
  CHECK(job->failure == state_replaced().message);
  CHECK(hashed == state_replaced().message);
  CHECK(installing.member.read_all().ends_with("config=fixed@42"));
}

TEST_CASE_FIXTURE(Installing, "a shutdown does not wait for an installation") {
  int calls = 0;
  member.replica->when_written([&] { ++calls; });
  member.replica->stop();
  member.replica->when_written([&] { ++calls; });
  CHECK(calls == 2);
}
