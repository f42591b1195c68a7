#include "server/mvcc/times/revision_authors.h"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "common/crc32c.h"
#include "common/wire.h"

namespace quorate::mvcc {
namespace {

// Users alternate with each revision, and some revisions have none.
Author planned_author(std::int64_t revision) {
  using Kind = Author::Kind;
  if (revision % 100 == 0) return {Kind::unknown};
  if (revision % 7 == 0) return {Kind::expiry};
  if (revision < 10) return {Kind::no_auth};
  return {Kind::user, revision % 2 == 0 ? "ann" : "bob"};
}

// The authors with the backend's table.
struct StoredAuthors {
  explicit StoredAuthors(std::int64_t newest) {
    for (std::int64_t each = 2; each <= newest; ++each) {
      const Author author = planned_author(each);
      if (author != Author{}) authors.add(Revision{each}, author);
    }
  }

  void flush() {
    for (const AuthorRow& row : authors.take_changes()) {
      table[row.first] = row.bytes;
      if (row.bytes.empty()) table.erase(row.first);
    }
  }
  void restart(std::int64_t newest) {
    flush();
    std::vector<AuthorRow> rows;
    rows.reserve(table.size());
    for (const auto& [first, bytes] : table) rows.push_back({first, bytes});
    authors.restore(rows, Revision{newest});
  }
  // Each must be the planned author or unknown.
  [[nodiscard]] int count_known(std::int64_t first, std::int64_t last) const {
    int known = 0;
    for (std::int64_t each = first; each <= last; ++each) {
      const Author found = authors.author_of(Revision{each});
      if (found == Author{}) continue;
      if (found != planned_author(each)) FAIL("a wrong author of revision ", each);
      ++known;
    }
    return known;
  }

  RevisionAuthors authors;
  std::map<Revision, std::string> table;
};

TEST_CASE("alternating authors take one row for each block, and outlast a restart") {
  StoredAuthors store{1200};
  store.restart(1200);
  CHECK(store.table.size() == 3);
  CHECK(store.count_known(-5, 2000) == 1199 - 12);
  CHECK_FALSE(store.authors.has_changes());
}

TEST_CASE("revisions that an earlier release has applied take no author of a neighbour") {
  StoredAuthors store{20};
  store.restart(40);
  store.authors.add(Revision{41}, planned_author(41));
  store.restart(41);
  CHECK(store.count_known(21, 40) == 0);
  CHECK(store.count_known(2, 41) == 20);
}

TEST_CASE("the authors of lost revisions do not come back") {
  StoredAuthors store{1200};
  store.restart(505);
  store.restart(1200);
  CHECK(store.count_known(505, 1200) == 1);
}

TEST_CASE("a flipped bit or a moved row makes authors unknown, never wrong") {
  StoredAuthors store{30};
  store.flush();
  const std::string intact = store.table.at(Revision{});
  for (std::size_t bit = 0; bit < 8 * intact.size(); ++bit) {
    std::string flipped = intact;
    flipped[bit / 8] = static_cast<char>(flipped[bit / 8] ^ (1 << (bit % 8)));
    store.authors.restore({{Revision{}, flipped}}, Revision{30});
    (void)store.count_known(0, 40);
  }
  store.authors.restore({{Revision{512}, intact}}, Revision{1000});
  CHECK(store.count_known(0, 1000) == 0);
}

TEST_CASE("a malformed row of authors is deleted even if its checksum is right") {
  // The number of users, each name with its length, and then pairs of a run's length and code.
  const auto is_kept = [](const std::vector<std::uint64_t>& numbers) {
    std::string content;
    for (const std::uint64_t number : numbers) wire::append_varint(number, content);
    std::string checksum;
    wire::append_varint(crc32c(0, "0" + content), checksum);
    StoredAuthors store{0};
    store.table[Revision{}] = checksum + content;
    store.restart(1000);
    store.flush();
    return !store.table.empty();
  };
  constexpr auto kUser = static_cast<std::uint64_t>(Author::Kind::user);
  CHECK(is_kept({1, 1, 'u', 512, kUser}));
  CHECK_FALSE(is_kept({}));
  CHECK_FALSE(is_kept({513}));
  CHECK_FALSE(is_kept({1, 2, 'u'}));
  CHECK_FALSE(is_kept({1, 1, 'u', 0, kUser}));
  CHECK_FALSE(is_kept({1, 1, 'u', 512, kUser, 1, 0}));
  CHECK_FALSE(is_kept({1, 1, 'u', 512}));
  CHECK_FALSE(is_kept({1, 1, 'u', 512, kUser + 1}));
}

TEST_CASE("a compaction keeps the authors of the values that it keeps") {
  StoredAuthors store{1600};
  KeyIndex index;
  for (std::int64_t main = 2; main <= 1600; ++main) {
    (void)index.put(main == 601 ? "old" : "busy", Revision{main}, RowNumber{main});
  }
  store.authors.sweep_slice(index, Revision{1550});
  store.restart(1600);
  CHECK(store.table.size() == 2);
  CHECK(store.authors.author_of(Revision{601}) == planned_author(601));
  CHECK(store.count_known(2, 1535) == 1);
  CHECK(store.count_known(1550, 1599) == 50);
}

}  // namespace
}  // namespace quorate::mvcc
