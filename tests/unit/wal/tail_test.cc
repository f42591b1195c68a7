// What a crash can leave of the last group, and how the next start handles it.
#include <string>

#include "server/wal/format.h"
#include "tests/unit/wal/log_host.h"

using namespace quorate;
using namespace quorate::wal;

namespace {

// A log whose last group has several sectors and begins at offset `begin` of segment `name`.
// `before` and `after` are the WAL's files before and after that group was written.
struct LastGroup {
  std::string name;
  std::size_t begin = 0;
  std::size_t end = 0;
  Image before;
  Image after;
  Contents without;  // what the WAL says without the group
  Contents with;
};

constexpr std::size_t kSectors = 4;

LastGroup write_last_group(LogHost& host, Wal& wal, std::uint64_t index) {
  LastGroup group;
  group.before = host.image();
  host.append(wal, entries({entry(3, index, std::string(kSectors * 504 - 600, 'l')),
                            entry(3, index + 1, std::string(500, 'm'))}));
  group.after = host.image();
  group.name = segment_name(host.segments().back().sequence);
  const auto& old = group.before.at(group.name);
  const auto& now = group.after.at(group.name);
  while (old.substr(group.begin, 512) == now.substr(group.begin, 512)) group.begin += 512;
  group.end = group.begin + kSectors * 512;
  group.with = host.reopen();
  host.load(group.before);
  group.without = host.open().contents;
  REQUIRE(group.with.entries.size() == group.without.entries.size() + 2);
  return group;
}

// In a segment that was never used before.
LastGroup in_new_segment(LogHost& host) {
  auto wal = host.create();
  host.append(*wal, entries({entry(2, 1, "first"), entry(2, 2, std::string(700, 's'))}));
  host.append(*wal, state(2, 5, 1));
  return write_last_group(host, *wal, 3);
}

// In a recycled segment, over the remains of its old contents.
LastGroup in_recycled_segment(LogHost& host) {
  host.options.segment_bytes_max = 8 * 1024;
  auto wal = host.create();
  std::uint64_t index = 0;
  while (host.segments().back().sequence < 6) {
    ++index;
    host.append(*wal, entries({entry(2, index, std::string(1100, 'r'))}));
    wal->release(Index{index - 1});
    host.run();
  }
  // Fill up to the last sector of a page. The later pages still have the segment's old contents.
  ++index;
  host.append(*wal, entries({entry(2, index, std::string(1100, 'r'))}));
  auto group = write_last_group(host, *wal, index + 1);
  REQUIRE(group.begin == 7 * 512);
  const auto& old = group.before.at(group.name);
  for (std::size_t at = 8 * 512; at < group.end; at += 512) {
    REQUIRE(!is_blank_stamp(old.data() + at + kContentBytes));
  }
  return group;
}

// Checks that the WAL opens with everything before the group and accepts new entries, and that no
// part of the group comes back after a power cut.
void check_cut(LogHost& host, const LastGroup& group, const Image& torn) {
  host.load(torn);
  auto opened = host.open();
  REQUIRE(same_log(opened.contents, group.without));
  host.cut_power();
  opened = host.open();
  REQUIRE(same_log(opened.contents, group.without));
  REQUIRE(opened.contents.torn_bytes == 0);
  const auto index = group.without.entries.back().index.value() + 1;
  host.append(*opened.wal, entries({entry(4, index, "other")}));
  const auto contents = host.reopen();
  REQUIRE(contents.entries.size() == group.without.entries.size() + 1);
  REQUIRE(contents.entries.back() == entry(4, index, "other"));
}

void check_corrupt(LogHost& host, const Image& corrupted) {
  host.load(corrupted);
  const auto opened = Wal::open(host.around(), host.options);
  REQUIRE(opened.has_error());
  REQUIRE(opened.error().code == Code::data_loss);
  REQUIRE((host.image() == corrupted));
}

}  // namespace

TEST_CASE("a file that ends between two groups opens, as a copy of a running log does") {
  LogHost host;
  const auto group = in_new_segment(host);
  auto copy = group.after;
  copy[group.name].resize(group.begin);
  check_cut(host, group, copy);
}

TEST_CASE("a file that ends inside its last group is refused: a power cut shortens no segment") {
  LogHost host;
  const auto group = in_new_segment(host);
  for (std::size_t cut = group.begin + 2; cut < group.end; ++cut) {
    CAPTURE(cut);
    auto corrupted = group.after;
    corrupted[group.name].resize(cut);
    check_corrupt(host, corrupted);
  }
}

TEST_CASE("zeros over the last bytes of the log are refused unless they are whole sectors") {
  for (const bool is_recycled : {false, true}) {
    LogHost host;
    const auto group = is_recycled ? in_recycled_segment(host) : in_new_segment(host);
    for (std::size_t count = 1; count < kSectors * 512 - 1; ++count) {
      if (count % 512 == 0) continue;
      CAPTURE(count);
      auto corrupted = group.after;
      std::string& file = corrupted[group.name];
      file.replace(group.end - count, count, count, '\0');
      const std::size_t sector = (group.end - count) / 512 * 512;
      if (file.substr(sector, 512) == std::string(512, '\0')) continue;
      check_corrupt(host, corrupted);
    }
  }
}

TEST_CASE("a last group that lacks its first sector is refused if another one is corrupt") {
  LogHost host;
  const auto group = in_new_segment(host);
  for (const char byte : {'\0', 'x'}) {
    auto corrupted = group.after;
    corrupted[group.name].replace(group.begin, 512, 512, '\0');
    corrupted[group.name].replace(group.end - 24, 24, 24, byte);
    check_corrupt(host, corrupted);
  }
}

TEST_CASE("readable stamps that no write has made are refused") {
  LogHost host;
  const auto group = in_new_segment(host);
  for (const Stamp& stamp : {Stamp{.sequence = 1, .place = kSectors - 1, .is_last = false},
                             Stamp{.sequence = 0, .place = kSectors - 1, .is_last = true}}) {
    auto corrupted = group.after;
    encode_stamp(stamp, corrupted[group.name].data() + group.end - kStampBytes);
    check_corrupt(host, corrupted);
  }
}

TEST_CASE("a last group of which any sectors were not written is cut off") {
  for (const bool is_recycled : {false, true}) {
    LogHost host;
    const auto group = is_recycled ? in_recycled_segment(host) : in_new_segment(host);
    for (unsigned written = 0; written < (1u << kSectors); ++written) {
      CAPTURE(is_recycled);
      CAPTURE(written);
      auto torn = group.before;
      std::uint64_t torn_end = group.begin;
      for (std::size_t i = 0; i < kSectors; ++i) {
        if ((written >> i & 1) == 0) continue;
        const auto at = group.begin + i * 512;
        torn[group.name].replace(at, 512, group.after.at(group.name), at, 512);
        torn_end = at + 512;
      }
      host.load(torn);
      const auto contents = host.open().contents;
      if (written == (1u << kSectors) - 1) {
        CHECK(same_log(contents, group.with));
      } else {
        CHECK(contents.torn_bytes == torn_end - group.begin);
        check_cut(host, group, torn);
      }
    }
  }
}

TEST_CASE("a group torn by a write that was interrupted again is still cut off") {
  LogHost host;
  const auto group = in_new_segment(host);
  auto torn = group.after;
  torn[group.name].replace(group.begin, 512, std::string(512, '\0'));
  for (std::uint64_t n = 1;; ++n) {
    host.load(torn);
    host.disk.fail_at(n, sim::FakeDisk::Failing::from_then_on);
    const bool failed = Wal::open(host.around(), host.options).has_error();
    host.disk.stop_failing();
    if (!failed) break;
    host.cut_power();
    REQUIRE(same_log(host.open().contents, group.without));
  }
}

TEST_CASE("opening makes the entries durable, even if their writer's sync had failed") {
  LogHost host;
  auto wal = host.create();
  host.append(*wal, entries({entry(1, 1, "kept")}));
  wal->append(entries({entry(1, 2, std::string(3000, 'x'))}), [](const auto&) { FAIL("durable"); });
  host.disk.fail_at(2, sim::FakeDisk::Failing::once);
  host.run();
  CHECK(host.stopped ==
        "failed to write the WAL, so its state on disk is unknown: sync "
        "/data/wal/00000001.wal: Input/output error");

  const auto contents = host.reopen();  // read from the page cache
  REQUIRE(indexes(contents) == std::vector<std::uint64_t>{1, 2});
  host.cut_power();
  CHECK(indexes(host.open().contents) == std::vector<std::uint64_t>{1, 2});
}
