#include "server/backup/restore/restore_point.h"

#include <fstream>

#include <doctest/doctest.h>

#include "server/backup/bucket/selection.h"
#include "tests/unit/backup/sample_backups.h"

namespace quorate::backup {
namespace {

// Writes a segment whose blocks run from each of these indexes to the next.
void write_divided(const testing::SampleBackups& backups, std::uint64_t number,
                   const std::vector<std::uint64_t>& indexes) {
  std::filesystem::create_directories(backups.folder.archive());
  std::ofstream file{segment_path(backups.folder.archive(), number), std::ios::binary};
  file << encode_segment_header(Index{});
  for (std::size_t at = 1; at < indexes.size(); ++at) {
    const Point end{Index{indexes[at]}, Revision{1}, testing::day(2)};
    file << encode_block_head({Index{indexes[at - 1]}, end});
  }
}

Result<RestorePlan> plan_point(const testing::SampleBackups& backups, const std::string& end) {
  return plan_restore(read_catalog(backups.path).value(),
                      parse_point(testing::kHistory + end).value());
}

Stored stored_between(std::optional<std::uint64_t> after, std::uint64_t last) {
  return {.end = {Index{last}, Revision{1}, {}},
          .after = after ? std::optional{Index{*after}} : std::nullopt};
}

std::vector<std::uint64_t> selected_ends(const Listing& listing, const std::string& end) {
  const auto selection = select_objects(listing, parse_point(testing::kHistory + end).value());
  if (!selection) return {};
  std::vector<std::uint64_t> ends{selection->snapshot.end.index.value()};
  ends.reserve(selection->changes.size() + 1);
  for (const Stored& each : selection->changes) ends.push_back(each.end.index.value());
  return ends;
}

TEST_CASE("a malformed restore point is refused") {
  for (const std::string end : {"", "-", "-5", "-5-", "-5-4", "-5-r", "-5-r0", "-5--6", "--5-6",
                                "-5-6-7", "-5-6 ", "-5-x6", "-5-99999999999999999999", "a-5-6"}) {
    CAPTURE(end);
    CHECK_FALSE(parse_point(testing::kHistory + end).has_value());
  }
  CHECK_FALSE(parse_point("").has_value());
  CHECK_FALSE(parse_point("aaaa-5-6").has_value());
  CHECK(parse_point(testing::kHistory + "-5-r2").value().revision == Revision{2});
}

TEST_CASE("a time before a block restores according to that block's timing") {
  testing::SampleBackups backups;
  REQUIRE(backups.add(10, testing::day(1)).has_value());
  std::filesystem::create_directories(backups.folder.archive());
  bool is_from_bucket = false;
  const auto plan_before = [&](Timing timing) {
    std::ofstream{segment_path(backups.folder.archive(), 1), std::ios::binary}
        << encode_segment_header(Index{})
        << encode_empty_block(Index{10}, {Index{12}, Revision{1}, testing::day(3)}, timing);
    Catalog catalog = read_catalog(backups.path).value();
    catalog.is_from_bucket = is_from_bucket;
    return plan_restore(catalog, {.time = testing::day(2)});
  };
  const auto exact = plan_before(Timing::exact).value().warnings;
  const auto prompt = plan_before(Timing::prompt).value().warnings;
  CHECK(prompt.size() == exact.size() + 1);
  CHECK(prompt.at(0).starts_with("this member archived nothing"));
  CHECK(plan_before(Timing::late).value().warnings == prompt);
  is_from_bucket = true;
  CHECK(plan_before(Timing::prompt).value().warnings.empty());
  CHECK(plan_before(Timing::late).value().warnings.at(0) == prompt.at(0));
}

TEST_CASE("the listed end time restores the last state, although a clock was behind") {
  testing::SampleBackups backups;
  REQUIRE(backups.add(10, testing::day(2)).has_value());
  std::filesystem::create_directories(backups.folder.archive());
  const Point ahead{Index{11}, Revision{1}, testing::day(3)};
  const Point behind{Index{12}, Revision{1}, testing::day(1)};
  std::ofstream{segment_path(backups.folder.archive(), 1), std::ios::binary}
      << encode_segment_header(Index{}) << encode_empty_block(Index{10}, ahead, Timing::exact)
      << encode_empty_block(ahead.index, behind, Timing::exact);
  const Catalog catalog = read_catalog(backups.path).value();
  CHECK(spans_of(catalog.histories.at(0)).value().at(0).last.time == ahead.time);
  CHECK(plan_restore(catalog, {.time = ahead.time}).value().end.index == behind.index);

  const Listing listing{
      {{.end = {Index{10}, Revision{1}, testing::day(2)}}},
      {{.end = ahead, .after = Index{10}}, {.end = behind, .after = ahead.index}}};
  CHECK(spans_of(listing).at(0).last.time == ahead.time);
}

TEST_CASE("a time in a bucket's gap does not pass for one after its last change") {
  testing::SampleBackups backups;
  REQUIRE(backups.add(10, testing::day(1)).has_value());
  Catalog catalog = read_catalog(backups.path).value();
  catalog.is_from_bucket = true;
  const auto reason = [&](std::uint64_t end) {
    catalog.ends = {{testing::origin_of(testing::kHistory), {Index{end}, {}, {}}}};
    return plan_restore(catalog, {.time = testing::day(2)}).error().message;
  };
  CHECK(reason(10).find("has no later change") != std::string::npos);
  CHECK(reason(20).find("has later states") != std::string::npos);
}

TEST_CASE("a restore point stays valid when other segments divide the same entries differently") {
  testing::SampleBackups backups;
  REQUIRE(backups.add(10, testing::day(1)).has_value());
  write_divided(backups, 1, {8, 12});
  write_divided(backups, 2, {12, 15, 20});
  write_divided(backups, 3, {10, 16, 18, 30});
  REQUIRE(backups.add(14, testing::day(3)).has_value());
  for (const std::string end :
       {"-10-10", "-10-12", "-10-15", "-10-16", "-10-18", "-10-20", "-14-15"}) {
    CAPTURE(end);
    const auto plan = plan_point(backups, end);
    REQUIRE(plan.has_value());
    CHECK(point_of(*plan) == testing::kHistory + end);
  }
  for (const std::string end : {"-10-17", "-10-31", "-11-15"}) {
    CAPTURE(end);
    CHECK_FALSE(plan_point(backups, end).has_value());
  }
}

TEST_CASE("a restore point selects its own snapshot, and each object that may end at its entry") {
  const Listing listing{{stored_between({}, 10), stored_between({}, 22)},
                        {stored_between(10, 20), stored_between(20, 26), stored_between(10, 28),
                         stored_between(26, 40), stored_between(50, 60)}};
  using Ends = std::vector<std::uint64_t>;
  CHECK(selected_ends(listing, "-10-10") == Ends{10});
  CHECK(selected_ends(listing, "-10-24") == Ends{10, 20, 26, 28});
  CHECK(selected_ends(listing, "-22-40") == Ends{22, 28, 40});
  CHECK(selected_ends(listing, "-22-55") == Ends{22, 28, 40, 60});  // the last one shows the gap
  CHECK(selected_ends(listing, "-11-24").empty());
}

}  // namespace
}  // namespace quorate::backup
