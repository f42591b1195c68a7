#include "server/replica/storage/compaction.h"

#include <doctest/doctest.h>

#include "server/replica/apply/conf_state_json.h"
#include "tests/unit/replica/hand_member.h"

using namespace quorate;
using namespace quorate::replica;
using namespace quorate::replica::testing;

namespace {

HandMember::Options without_cache() {
  HandMember::Options out = HandMember{}.options;
  out.config.cache_bytes_max = 0;
  return out;
}

std::int64_t finished(const HandMember& member) {
  const auto found = member.backend.buckets.find({Bucket::meta, "finishedCompactRev"});
  return found == member.backend.buckets.end() ? -1 : decode_revision(found->second)->value();
}

struct HashAndRows {
  std::uint32_t value = 0;
  std::size_t rows = 0;  // that were read for it
};

// The hash that HashKV returns for a revision.
HashAndRows read_hash(HandMember& member, std::int64_t revision) {
  struct Hasher final : HistoryConsumer {
    explicit Hasher(const mvcc::Store& store, Revision at) : hash{store, at} {}
    Wants on_rows(std::span<const mvcc::RowPtr> rows) override {
      for (const auto& row : rows) (void)hash.add(*row);
      count += rows.size();
      return Wants::more;
    }
    void on_end() override { is_done = true; }
    void on_failed(const Error& /*error*/) override {}
    mvcc::HistoryHash hash;
    std::size_t count = 0;
    bool is_done = false;
  };
  Hasher hasher{member.replica->store(), Revision{revision}};
  member.replica->reads().make_history_read({}, hasher)->start(hasher.hash);
  member.run();
  REQUIRE(hasher.is_done);
  return {hasher.hash.value(), hasher.count};
}

std::uint32_t hash_at(HandMember& member, std::int64_t revision) {
  return read_hash(member, revision).value;
}

std::optional<CompactionHash> kept_hash(HandMember& member, std::int64_t revision) {
  std::optional<CompactionHash> kept;
  member.replica->compaction_hashes().find(Revision{revision},
                                           [&](const auto& found) { kept = found; });
  return kept;
}

void put_versions(HandMember& member, std::string_view key, int count) {
  for (int i = 0; i < count; ++i) (void)member.put(key, std::to_string(i));
  member.run();
}

}  // namespace

TEST_CASE("a compaction drops unreadable rows, and reports when the file has lost them") {
  HandMember member{without_cache()};
  member.run();
  put_versions(member, "k", 10);
  bool is_gone = false;
  (void)member.compact(8);
  member.replica->when_compacted([&] { is_gone = true; });
  member.run_without_backend();
  CHECK(member.backend.rows.size() == 10);
  CHECK_FALSE(is_gone);
  member.run();
  CHECK(is_gone);
  CHECK(member.backend.rows.size() == 4);  // revisions 8 to 11
  CHECK(member.backend.rows.begin()->second->mod_revision() == Revision{8});
  CHECK(finished(member) == 8);
  CHECK(member.replica->counters().rows_compacted == 6);
}

TEST_CASE("rows stay in the file for as long as a read that began before may want them") {
  HandMember member{without_cache()};
  member.run();
  put_versions(member, "a", 1500);
  for (int i = 0; i < 1500; ++i) (void)member.put("b" + std::to_string(i), "v");
  member.run();
  Consumer consumer;
  consumer.is_greedy = false;
  RangeQuery query = everything();
  query.op.at = Revision{1000};
  const auto read = member.replica->reads().make_range_read(std::move(query), consumer);
  RangeQuery newest = everything();
  Consumer slow;
  slow.is_greedy = false;
  const auto slow_read = member.replica->reads().make_range_read(std::move(newest), slow);
  read->start();
  slow_read->start();
  (void)member.compact(2500);
  member.run();
  CHECK(consumer.values == std::vector<std::string>{"a=998@1000"});
  CHECK(member.backend.rows.size() == 3000);  // the slow read has not ended
  CHECK(finished(member) == -1);

  Consumer late;
  RangeQuery old = everything();
  old.op.at = Revision{1000};
  member.replica->reads().make_range_read(std::move(old), late)->start();
  CHECK(late.end == "etcdserver: mvcc: required revision has been compacted");

  while (slow.end.empty()) {
    slow_read->resume();
    member.run();
  }
  read->resume();
  member.run();
  CHECK(slow.keys.size() == 1501);
  CHECK(member.backend.rows.size() == 1501);
  CHECK(finished(member) == 2500);
}

TEST_CASE("a read that ends early releases its rows") {
  HandMember member{without_cache()};
  member.run();
  put_versions(member, "k", 5);
  Consumer consumer;
  {
    const auto read = member.replica->reads().make_range_read(everything(), consumer);
    read->start();
    (void)member.compact(6);
    member.run_without_backend();
    CHECK(finished(member) == -1);
    read->cancel();
    while (!member.backend.reads.empty()) member.backend.read_one();
  }
  member.run();
  CHECK(finished(member) == 6);
  CHECK(member.backend.rows.size() == 1);
}

TEST_CASE("compactions that arrive during a walk are merged, and all their callers are told") {
  HandMember member;
  member.run();
  put_versions(member, "k", 20);
  int told = 0;
  for (const std::int64_t revision : {5, 10, 15}) {
    (void)member.compact(revision);
    member.flush();
    member.log.sync_one();
    member.replica->when_compacted([&] { ++told; });
  }
  member.run();
  CHECK(told == 3);
  CHECK(finished(member) == 15);
  CHECK(member.backend.rows.size() == 7);
}

TEST_CASE("the caller of a compaction does not wait for a later one") {
  HandMember member;
  member.run();
  put_versions(member, "k", 20);
  (void)member.compact(5);
  member.run_without_backend();
  bool is_told = false;
  member.replica->when_compacted([&] { is_told = true; });
  (void)member.compact(15);
  const ReadPin slow_read = member.replica->reads().pins().take();
  member.run();
  CHECK(member.replica->is_compacting());
  CHECK(is_told);
}

TEST_CASE("a compaction that a crash cut off goes on after the start") {
  HandMember member;
  member.run();
  put_versions(member, "k", 10);
  (void)member.compact(8);
  member.flush();
  member.log.sync_one();
  member.tick();  // writes the scheduled compaction to the backend
  while (!member.backend.writes.empty()) member.backend.write_one();
  REQUIRE(member.backend.rows.size() == 10);
  REQUIRE(finished(member) == -1);
  member.restart();
  CHECK(member.replica->store().compacted() == Revision{8});
  member.run();
  CHECK(member.backend.rows.size() == 4);
  CHECK(finished(member) == 8);
  CHECK(member.read_all() == "k=9@11");
}

TEST_CASE("the hash of a revision does not change when that revision is compacted") {
  HandMember member;
  member.run();
  (void)member.put("a", "1");
  (void)member.put("a", "2");
  (void)member.remove("a");
  (void)member.put("a", "3");
  (void)member.put("b", "1");
  member.run();
  const std::uint32_t at_4 = hash_at(member, 4);
  const std::uint32_t at_6 = hash_at(member, 6);
  (void)member.compact(4);
  member.run();
  REQUIRE(kept_hash(member, 4).has_value());
  CHECK(kept_hash(member, 4)->value == at_4);
  CHECK(kept_hash(member, 4)->before == Revision{-1});
  CHECK(hash_at(member, 6) != at_6);  // a hash covers only the rows that compaction left

  const std::uint32_t after = hash_at(member, 6);
  (void)member.compact(6);
  member.run();
  CHECK(kept_hash(member, 6)->value == after);
  CHECK(kept_hash(member, 6)->before == Revision{4});
  CHECK(kept_hash(member, 4)->value == at_4);
  CHECK_FALSE(kept_hash(member, 5).has_value());
}

TEST_CASE("a hash reads no row that a compaction has dropped, even if the cache still has it") {
  const auto hash_after_compaction = [](HandMember& member) {
    member.run();
    put_versions(member, "a", 20);
    put_versions(member, "b", 20);
    (void)member.remove("b");
    (void)member.put("c", "1");
    (void)member.remove("c");
    (void)member.compact(44);
    put_versions(member, "d", 2);
    return read_hash(member, 46);
  };
  HandMember cached;
  HandMember uncached{without_cache()};
  const HashAndRows found = hash_after_compaction(cached);
  CHECK(found.rows == 3);
  CHECK(found.value == hash_after_compaction(uncached).value);
}

TEST_CASE("a caller that asks for a hash in progress gets it when it is ready") {
  HandMember member{without_cache()};
  member.run();
  put_versions(member, "k", 10);
  const std::uint32_t before = hash_at(member, 8);
  (void)member.compact(8);
  member.flush();
  member.log.sync_one();
  std::optional<std::uint32_t> told;
  member.replica->compaction_hashes().find(Revision{8}, [&](const auto& found) {
    if (found) told = found->value;
  });
  CHECK_FALSE(told.has_value());
  member.run();
  CHECK(told == before);
}
