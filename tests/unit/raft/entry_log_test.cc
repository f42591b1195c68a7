#include "server/raft/entry_log.h"

#include <limits>

#include <doctest/doctest.h>

#include "tests/unit/raft/members.h"

using namespace quorate;
using namespace quorate::raft;

namespace {

// Entries with these terms, after `start`.
std::vector<Entry> entries(Index start, std::initializer_list<std::uint64_t> terms) {
  std::vector<Entry> all;
  for (const std::uint64_t term : terms) {
    start = start.next();
    all.push_back({.term = Term{term}, .index = start, .data = SharedBytes{"abc"}});
  }
  return all;
}

EntryLog log_of(std::initializer_list<std::uint64_t> terms) {
  return EntryLog{Index{}, Term{}, entries(Index{}, terms)};
}

constexpr std::size_t kNoLimit = std::numeric_limits<std::size_t>::max();

}  // namespace

TEST_CASE("an empty log matches at its very beginning") {
  const EntryLog log;
  CHECK(log.last_index() == Index{0});
  CHECK(log.last_term() == Term{0});
  CHECK(log.matches(Index{0}, Term{0}));
  CHECK_FALSE(log.matches(Index{1}, Term{0}));
  CHECK_FALSE(log.term_of(Index{1}).has_value());
}

TEST_CASE("the later term makes the more complete log, then the greater length (Raft §5.4.1)") {
  const EntryLog log = log_of({1, 1, 3});
  CHECK(log.is_up_to_date(Index{1}, Term{4}));
  CHECK(log.is_up_to_date(Index{3}, Term{3}));
  CHECK(log.is_up_to_date(Index{4}, Term{3}));
  CHECK_FALSE(log.is_up_to_date(Index{2}, Term{3}));
  CHECK_FALSE(log.is_up_to_date(Index{9}, Term{2}));
}

TEST_CASE("known entries are counted from the front up to the first difference") {
  const EntryLog log = log_of({1, 1, 2});
  CHECK(log.count_known(entries(Index{0}, {1, 1, 2})) == 3);
  CHECK(log.count_known(entries(Index{1}, {1, 2, 2})) == 2);
  CHECK(log.count_known(entries(Index{1}, {1, 3})) == 1);
  CHECK(log.count_known(entries(Index{3}, {2})) == 0);
}

TEST_CASE("a slice stops at its limit of bytes but has at least one entry") {
  const EntryLog log = log_of({1, 1, 1, 1});
  const std::size_t one = cost_bytes(log.at(Index{1}));
  CHECK(log.slice(Index{1}, Index{4}, kNoLimit).size() == 4);
  CHECK(log.slice(Index{1}, Index{4}, 2 * one).size() == 2);
  CHECK(log.slice(Index{1}, Index{4}, 2 * one - 1).size() == 1);
  CHECK(log.slice(Index{3}, Index{4}, 0).front().index == Index{3});
}

TEST_CASE("entries of a slice share their bytes with the log") {
  const EntryLog log = log_of({1});
  const std::vector<Entry> slice = log.slice(Index{1}, Index{1}, kNoLimit);
  CHECK(slice.front().data.view().data() == log.at(Index{1}).data.view().data());
}

TEST_CASE("cutting drops an entry and all later ones") {
  EntryLog log = log_of({1, 1, 2, 2});
  log.cut_from(Index{3});
  CHECK(log.last_index() == Index{2});
  CHECK(log.last_term() == Term{1});
  log.cut_from(Index{3});  // nothing left to cut
  CHECK(log.last_index() == Index{2});
}

TEST_CASE("compaction keeps the term of the last entry it takes (Raft §7)") {
  EntryLog log = log_of({1, 1, 2, 3});
  log.compact_to(Index{3});
  CHECK(log.start_index() == Index{3});
  CHECK(log.first_index() == Index{4});
  CHECK(log.term_of(Index{3}) == Term{2});
  CHECK_FALSE(log.term_of(Index{2}).has_value());
  CHECK(log.at(Index{4}).term == Term{3});
  log.compact_to(Index{2});  // older: no effect
  CHECK(log.start_index() == Index{3});
  log.compact_to(Index{4});  // all of it
  CHECK(log.last_index() == Index{4});
  CHECK(log.last_term() == Term{3});
}

TEST_CASE("a log restarts after a snapshot") {
  EntryLog log = log_of({1, 1});
  log.restart_after(Index{9}, Term{4});
  CHECK(log.last_index() == Index{9});
  CHECK(log.last_term() == Term{4});
  log.append({.term = Term{5}, .index = Index{10}});
  CHECK(log.last_index() == Index{10});
}

// Two logs that agree at an index agree at all earlier ones, and their terms never decrease. The
// log knows the terms from `stored` on, and holds the entries after `start`.
void check_matches(const std::vector<std::uint64_t>& terms, std::uint64_t start,
                   std::uint64_t stored) {
  EntryLog log{Index{}, Term{}, testing::entries_after(0, terms)};
  log.compact_to(Index{start}, Index{stored});
  for (std::uint64_t index = 0; index <= terms.size() + 1; ++index) {
    for (std::uint64_t term = 0; term <= 4; ++term) {
      const auto is_ruled_out = [&](std::uint64_t each) {
        return each >= stored && each > 0 && each <= terms.size() && terms[each - 1] > term;
      };
      const EntryLog::Place found = log.last_possible_match(Index{index}, Term{term});
      REQUIRE(found.index <= Index{index});
      REQUIRE_FALSE(is_ruled_out(found.index.value()));
      REQUIRE(found.term == log.term_of(found.index).value_or(Term{}));
      for (std::uint64_t later = found.index.value() + 1; later <= index; ++later) {
        REQUIRE(is_ruled_out(later));
      }
    }
  }
}

TEST_CASE("the search for a match finds the last index that another log may share") {
  for (const auto& terms : testing::all_logs(5, 3)) {
    for (std::uint64_t start = 0; start <= terms.size(); ++start) {
      for (std::uint64_t stored = 0; stored <= start; ++stored) {
        check_matches(terms, start, stored);
      }
    }
  }
}

TEST_CASE("a match cannot be ruled out below the compacted index") {
  EntryLog log = log_of({1, 3, 3, 3});
  log.compact_to(Index{3});
  const EntryLog::Place found = log.last_possible_match(Index{4}, Term{2});
  CHECK(found.index == Index{2});
  CHECK(found.term == Term{0});
}
