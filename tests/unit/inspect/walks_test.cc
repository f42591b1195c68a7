// What only a large index shows: slices and chunks. tests/system/inspect has the rest.
#include <algorithm>
#include <string>

#include <doctest/doctest.h>

#include "server/inspect/listing.h"
#include "server/inspect/usage_tally.h"

using namespace quorate;
using namespace quorate::inspect;

namespace {

constexpr std::int64_t kMany = 3 * kWorkPerSlice;

struct Filled {
  void put(const std::string& key) { index.put(key, newest = newest.next(), row = row.next()); }
  void remove(const std::string& key) {
    index.remove(key, newest = newest.next(), row = row.next());
  }

  mvcc::KeyIndex index;
  Revision newest{1};
  RowNumber row;
};

KeySpans all_keys() {
  KeySpans keys{""};
  keys.add({}, std::nullopt);
  return keys;
}

// Keys of seven bytes: "a/10000".
std::string numbered(const char* folder, std::int64_t number) {
  return folder + std::to_string(10'000 + number);
}

int slices_of(Listing& listing, const Filled& filled) {
  int slices = 1;
  while (!listing.advance(filled.index, filled.newest)) ++slices;
  return slices;
}

// Each slice makes a chunk, and each value has ten bytes. Returns the number of chunks.
int tally_in_chunks(const Filled& filled, Revision compacted, UsageTally& tally) {
  UsageWalk walk{all_keys(), {"/", 1, filled.newest, compacted, 1}};
  int chunks = 0;
  const auto read_sizes = [](std::span<const RowNumber> rows) {
    CHECK(std::ranges::is_sorted(rows));
    return Result<std::vector<std::uint32_t>>{std::vector<std::uint32_t>(rows.size(), 10)};
  };
  for (; !walk.is_done(); ++chunks) {
    REQUIRE(walk.advance(filled.index));
    REQUIRE(tally.add(walk.take_chunk(), read_sizes).has_value());
  }
  return chunks;
}

}  // namespace

TEST_CASE("a listing skips folders at the newest revision, and counts them in slices before it") {
  Filled filled;
  for (std::int64_t i = 0; i < kMany; ++i) filled.put(numbered(i % 2 == 0 ? "a/" : "b/", i));
  const Revision at = filled.newest;
  Listing newest{all_keys(), {"/", "", 10, at}};
  CHECK(slices_of(newest, filled) == 1);
  filled.put("a/later");
  Listing older{all_keys(), {"/", "", 10, at}};
  CHECK(slices_of(older, filled) >= 3);
  for (const Listing* listing : {&newest, &older}) {
    REQUIRE(listing->entries().size() == 2);
    CHECK(listing->entries()[0].keys == kMany / 2);
    CHECK(listing->entries()[1].keys == kMany / 2);
  }
}

TEST_CASE("a listing skips deleted keys in bulk, and passes later keys in slices") {
  Filled filled;
  for (std::int64_t i = 0; i < kMany; ++i) {
    filled.put(numbered("a/", i));
    filled.remove(numbered("a/", i));
  }
  filled.put("b");
  Listing listing{all_keys(), {"/", "", 10, filled.newest}};
  filled.remove("b");
  CHECK(slices_of(listing, filled) == 1);
  REQUIRE(listing.entries().size() == 1);
  CHECK(listing.entries()[0].key == "b");
  Listing before{all_keys(), {"/", "", 10, Revision{1}}};
  CHECK(slices_of(before, filled) >= 3);
  CHECK(before.entries().empty());
}

TEST_CASE("a folder, and the history of one key, may lie in several chunks") {
  Filled filled;
  for (std::int64_t i = 0; i < kMany; ++i) {
    filled.put(numbered("a/", i));
    filled.put("hot");
  }
  filled.put("small");
  UsageTally tally{2};
  CHECK(tally_in_chunks(filled, Revision{-1}, tally) >= 6);
  CHECK(tally.total().keys == kMany + 2);
  const auto largest = tally.take_largest();
  REQUIRE(largest.size() == 2);
  CHECK(largest[0].key == "a/");
  CHECK(largest[0].bytes == kMany * 17);
  CHECK(largest[1].key == "hot");
  CHECK(largest[1].bytes == 13);
  CHECK(largest[1].history_revisions == kMany - 1);
  CHECK(largest[1].history_bytes == (kMany - 1) * 13);
}

TEST_CASE("the rows that a compaction under way will delete are not read") {
  Filled filled;
  for (const char* key : {"a", "a", "gone"}) filled.put(key);
  filled.remove("gone");
  filled.put("b");
  const Revision compacted = filled.newest;
  filled.put("a");
  UsageTally tally{10};
  tally_in_chunks(filled, compacted, tally);
  CHECK(tally.total().keys == 2);
  CHECK(tally.total().history_revisions == 1);
  CHECK(tally.total().history_bytes == 11);
}
