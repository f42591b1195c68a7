// The readers, on files that a real etcd has written.
#include "tests/unit/datadir/etcd/real_files.h"

#include <algorithm>
#include <vector>

#include <doctest/doctest.h>

#include "server/datadir/etcd/etcd_log.h"
#include "server/datadir/etcd/snap_file.h"
#include "tests/sim/fake_disk.h"

using namespace quorate;
using namespace quorate::datadir::etcd;
using namespace quorate::datadir::etcd::testing;

namespace {

const std::string kFirstFile = "0000000000000000-0000000000000000.wal";

struct WholeLog {
  wal::Identity identity;
  raft::HardState hard_state;
  std::vector<raft::Entry> entries;
};

Result<WholeLog> whole_log(std::string bytes) {
  sim::FakeDisk disk{Rng{1}};
  REQUIRE(disk.make_dir("/wal").has_value());
  disk.put("/wal/" + kFirstFile, std::move(bytes));
  auto log = EtcdLog::read(disk, "/wal", [](std::uint64_t) { return Status{}; });
  if (!log) return log.error();
  if (const Status begun = log->start_after(log->snapshots().back()); !begun) return begun.error();
  WholeLog whole{log->identity(), log->hard_state(), {}};
  const Status read = log->read_entries(Index{}, log->last_index(), [&](raft::Entry entry) {
    whole.entries.push_back(std::move(entry));
    return Status{};
  });
  REQUIRE(read.has_value());
  return whole;
}

std::size_t end_of_records(const std::string& bytes) {
  return bytes.find_last_not_of('\0') + 1;
}

}  // namespace

TEST_CASE("the log of a killed etcd has its ids, its vote and every acknowledged write") {
  const RealMember* const member = real_member();
  if (member == nullptr) return;
  const auto log = whole_log(member->log.at(kFirstFile));
  REQUIRE_MESSAGE(log.has_value(), log.error().message);
  CHECK(log->identity == member->identity);
  CHECK(log->hard_state.term == member->term);
  CHECK(log->hard_state.vote == member->identity.member);
  const auto writes = std::ranges::count_if(log->entries, [](const raft::Entry& entry) {
    return entry.data.view().find("value-") != std::string_view::npos;
  });
  CHECK(writes == 2 * RealMember::kRounds);
}

TEST_CASE("a write that ends at any sector leaves the entries before it") {
  const RealMember* const member = real_member();
  if (member == nullptr) return;
  const std::string& bytes = member->log.at(kFirstFile);
  const auto all = whole_log(bytes)->entries;
  std::size_t before = 0;
  for (std::size_t end = 512; end < end_of_records(bytes); end += 512) {
    CAPTURE(end);
    for (const std::size_t zeros : {std::size_t{0}, bytes.size() - end}) {
      const auto log = whole_log(bytes.substr(0, end) + std::string(zeros, '\0'));
      REQUIRE_MESSAGE(log.has_value(), log.error().message);
      REQUIRE(log->entries.size() <= all.size());
      CHECK(std::equal(log->entries.begin(), log->entries.end(), all.begin()));
      CHECK(log->entries.size() >= before);
      before = log->entries.size();
    }
  }
  CHECK(before + 10 > all.size());
}

TEST_CASE("a changed byte or an empty sector among the synced records never shortens the log") {
  const RealMember* const member = real_member();
  if (member == nullptr) return;
  const std::string& bytes = member->log.at(kFirstFile);
  const auto all = whole_log(bytes)->entries;
  const std::size_t synced = end_of_records(bytes) - 1024;
  std::size_t refused = 0;
  for (std::size_t at = 0; at < synced; at += 5) {
    CAPTURE(at);
    std::string changed = bytes;
    changed[at] = static_cast<char>(changed[at] ^ 0x10);
    const auto log = whole_log(changed);
    CHECK((log ? log->entries == all : log.error().code == Code::data_loss));  // padding is free
    refused += log ? 0u : 1u;
  }
  CHECK(refused > synced / 5 * 8 / 10);
  for (std::size_t at = 0; at < synced; at += 512) {
    CAPTURE(at);
    CHECK_FALSE(whole_log(std::string{bytes}.replace(at, 512, 512, '\0')).has_value());
  }
}

TEST_CASE("a .snap file has the voters and the v2 store, and a checksum over both") {
  const RealMember* const member = real_member();
  if (member == nullptr) return;
  const auto& [name, bytes] = *member->snap.begin();
  const auto file = parse_snap_file(bytes);
  REQUIRE(file.has_value());
  CHECK(name == snap_file_name(file->meta.index, file->meta.term));
  CHECK(file->meta.conf.voters == std::vector{member->identity.member});
  CHECK(file->document.find(R"("Value":"value-0")") != std::string_view::npos);
  for (std::size_t at = 0; at < bytes.size(); at += 37) {
    std::string changed = bytes;
    changed[at] = static_cast<char>(changed[at] ^ 0x10);
    CHECK_FALSE(parse_snap_file(changed).has_value());
    CHECK_FALSE(parse_snap_file(bytes.substr(0, at)).has_value());
  }
}
