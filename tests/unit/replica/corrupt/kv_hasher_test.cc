// A member's hash and its sum do not depend on how far its compactions have come.
#include <doctest/doctest.h>

#include "tests/unit/replica/hand_member.h"

using namespace quorate;
using namespace quorate::replica;
using namespace quorate::replica::testing;

namespace {

using Found = std::shared_ptr<std::optional<Result<KvHash>>>;

// Its last revision is 9. A compaction at 6 drops three rows, and one at 9 drops more.
struct Hashing {
  Hashing() {
    member.run();
    for (const char* key : {"a", "b", "a", "a", "b", "c", "a"}) member.put(key, "value");
    member.remove("c");
    member.run();
  }

  Found ask(const HashQuery& query) {
    const Found found = std::make_shared<Found::element_type>();
    member.replica->hash_kv(query, [found](Result<KvHash> hash) { *found = std::move(hash); });
    return found;
  }
  void compact_without_backend(std::int64_t revision) {
    member.compact(revision);
    member.run_without_backend();
    REQUIRE(member.replica->is_compacting());
  }

  HandMember member;
};

// From a member that has finished this compaction, and is asked as an earlier release asks.
std::uint32_t value_at_rest(HashKind kind, std::int64_t compacted) {
  Hashing other;
  other.member.compact(compacted);
  other.member.run();
  const Found found = other.ask({kind});
  other.member.run();
  return found->value().value().value;
}

}  // namespace

TEST_CASE("a compaction neither delays nor voids a hash or a sum") {
  for (const HashKind kind : {HashKind::etcd, HashKind::sum}) {
    for (const int compactions_before : {0, 1}) {
      CAPTURE(kind);
      CAPTURE(compactions_before);
      Hashing hashing;
      HandMember& member = hashing.member;
      if (compactions_before > 0) hashing.compact_without_backend(6);
      const Found found = hashing.ask({kind, Revision{9}, Revision{6}});
      hashing.compact_without_backend(9);
      // The backend takes batches, but deletes nothing.
      for (int turn = 0; turn < 5; ++turn) {
        std::erase_if(member.backend.writes,
                      [](const auto& each) { return !each.dropped.empty(); });
        if (!member.backend.writes.empty()) member.backend.write_one();
        member.run_without_backend();
      }
      REQUIRE(found->has_value());
      const KvHash hash = found->value().value();
      CHECK(hash.compacted == Revision{6});
      CHECK(hash.value == value_at_rest(kind, 6));
      CHECK(hash.value != value_at_rest(kind, 4));
    }
  }
}

TEST_CASE_FIXTURE(Hashing, "a member refuses a hash of rows that it has begun to drop") {
  compact_without_backend(9);
  const Found found = ask({HashKind::sum, Revision{9}, Revision{6}});
  CHECK(found->value().error().message == etcd_error::kCompacted().message);
}

TEST_CASE_FIXTURE(Hashing,
                  "a member that lags waits for the revision of a hash, but not for long") {
  const Found next = ask({HashKind::sum, Revision{10}, Revision{-1}});
  const Found far = ask({HashKind::sum, Revision{11}, Revision{-1}});
  member.run();
  CHECK_FALSE(next->has_value());
  member.put("d", "value");
  member.run();
  CHECK(next->value().value().at == Revision{10});
  CHECK_FALSE(far->has_value());
  member.tick(static_cast<int>(member.options.config.request_timeout_ticks));
  CHECK(far->value().error().message == etcd_error::kFutureRevision().message);
}
