#include <doctest/doctest.h>

#include "common/byte_order.h"
#include "common/crc32c.h"
#include "common/wire.h"
#include "server/backup/archive_check.h"
#include "server/backup/archive_reader.h"
#include "server/backup/archive_writer.h"
#include "tests/sim/fake_disk.h"
#include "tests/unit/backend/sample_rows.h"

namespace quorate::backup {
namespace {

const std::filesystem::path kArchive = "/archive";

// The entries after `after` up to `last`. Each entry puts one key, at the revision of its index.
EncodedBlock block_of(std::uint64_t after, std::uint64_t last) {
  std::vector<mvcc::RowPtr> rows;
  for (auto n = static_cast<std::int64_t>(after) + 1; n <= static_cast<std::int64_t>(last); ++n) {
    rows.push_back(mvcc::RowPtr::make({RowNumber{n}, {Revision{n}, 0}, Revision{n}, 1, {}}, "key",
                                      std::string(300, 'v')));
  }
  replica::BackendBatch batch = backend::testing::batch_of(rows, last);
  batch.after = Index{after};
  batch.revision = Revision{static_cast<std::int64_t>(last)};
  return encode_block(batch, Clock::Wall{std::chrono::seconds{last}}, StartId{7});
}

struct Archive {
  explicit Archive(std::uint64_t seed = 1) : shared{std::make_shared<sim::FakeDisk>(Rng{seed})} {
    reopen();
  }

  void reopen() {
    writer.reset();
    writer = std::move(ArchiveWriter::open(shared, kArchive, 2000).value());
  }

  Status write(std::uint64_t after, std::uint64_t last) {
    const Status appended = writer->append(block_of(after, last));
    return appended ? writer->sync() : appended;
  }

  // Checks that the walk gives each revision once.
  WalkEnd walk(std::uint64_t from = 0) {
    Revision last{static_cast<std::int64_t>(from)};
    const auto take = [&](const Point& before, const BlockHead&,
                          std::string_view payload) -> Result<bool> {
      return parse_rows(payload,
                        [&](const mvcc::StoredRow& row) -> Status {
                          if (row.fields.revision.main <= before.revision) return {};
                          CHECK(row.fields.revision.main == last.next());
                          last = row.fields.revision.main;
                          return {};
                        })
          .has_value();
    };
    const auto segments = list_segments(disk, kArchive).value();
    WalkEnd end = walk_archive(disk, segments, {Index{from}, last, {}}, take).value();
    CHECK(end.reached.revision == last);
    return end;
  }

  std::shared_ptr<sim::FakeDisk> shared;  // with the writer
  sim::FakeDisk& disk = *shared;
  std::unique_ptr<ArchiveWriter> writer;
};

TEST_CASE("entries that a restarted member applies again are read once") {
  Archive a;
  REQUIRE(a.write(0, 10).has_value());
  a.reopen();
  REQUIRE(a.write(4, 8).has_value());
  REQUIRE(a.write(8, 13).has_value());
  CHECK(a.writer->run()->since == Index{0});
  for (const std::uint64_t from : {0, 9, 12}) CHECK(a.walk(from).reached.index == Index{13});
}

TEST_CASE("missing entries are a gap for writer and reader, also after a restart") {
  Archive a;
  REQUIRE(a.write(0, 3).has_value());
  REQUIRE(a.write(7, 9).has_value());
  a.reopen();
  CHECK(a.writer->run()->since == Index{7});
  CHECK(a.walk().reached.index == Index{3});
  CHECK(a.walk().gap.value().why == "the archive lacks Raft log entries 4 to 7");
  CHECK(a.walk(8).reached.index == Index{9});
  CHECK_FALSE(a.walk(8).gap.has_value());
}

TEST_CASE("whichever operation fails, writing the unsynced block again leaves no gap") {
  for (std::uint64_t nth = 1; nth < 40; ++nth) {
    CAPTURE(nth);
    Archive a{nth};
    a.disk.fail_at(nth, sim::FakeDisk::Failing::once);
    for (std::uint64_t after = 0; after < 24; after += 3) {
      if (!a.write(after, after + 3)) REQUIRE(a.write(after, after + 3).has_value());
    }
    a.disk.stop_failing();
    a.disk.cut_power();
    CHECK(a.walk().reached.index == Index{24});
    CHECK_FALSE(a.walk().gap.has_value());
  }
}

TEST_CASE("after a power cut, the archive has all synced blocks and goes on from its end") {
  for (std::uint64_t seed = 1; seed < 40; ++seed) {
    CAPTURE(seed);
    Archive a{seed};
    REQUIRE(a.write(0, 2).has_value());
    for (std::uint64_t after = 2; after < 2 + seed % 7 * 2; after += 2) {
      REQUIRE(a.writer->append(block_of(after, after + 2)).has_value());
    }
    a.disk.cut_power();
    a.reopen();
    const Index end = a.writer->run()->end;
    CHECK(end >= Index{2});
    CHECK(a.writer->found_start() == StartId{7});
    const auto segments = list_segments(a.disk, kArchive).value();
    for (const Segment& each : segments) CHECK(read_segment(a.disk, each).value().corruption == "");
    REQUIRE(a.write(end.value(), 30).has_value());
    CHECK(a.walk().reached.index == Index{30});
    CHECK_FALSE(a.walk().gap.has_value());
  }
}

TEST_CASE("every changed byte is reported as a gap, and a cut tail is an ordinary end") {
  Archive a;
  REQUIRE(a.write(0, 1).has_value());
  REQUIRE(a.write(1, 2).has_value());
  const std::string path = segment_path(kArchive, 1).string();
  const std::string sound = a.disk.bytes(path);
  for (std::size_t at = 0; at < sound.size(); ++at) {
    CAPTURE(at);
    std::string changed = sound;
    changed[at] = static_cast<char>(changed[at] ^ 0x10);
    a.disk.put(path, changed);
    CHECK(a.walk().gap.has_value());
    CHECK(read_segment(a.disk, {path, 1, changed.size()}).value().corruption != "");
    a.disk.put(path, sound.substr(0, at));
    CHECK_FALSE(a.walk().gap.has_value());
    CHECK(a.walk().reached.index < Index{2});
  }
}

TEST_CASE("the regular check notices a finished segment that was cut or deleted") {
  Archive a;
  ArchiveCheck check;
  REQUIRE(a.write(0, 10).has_value());
  REQUIRE(check.run(a.disk, kArchive, Index{0}).has_value());
  REQUIRE(a.write(10, 20).has_value());
  REQUIRE(a.write(20, 30).has_value());
  const std::string path = segment_path(kArchive, 2).string();
  const std::string sound = a.disk.bytes(path);
  for (const std::size_t size : {std::size_t{0}, kSegmentHeaderBytes, sound.size() - 1}) {
    CAPTURE(size);
    a.disk.put(path, sound.substr(0, size));
    CHECK_FALSE(check.run(a.disk, kArchive, Index{0}).has_value());
    CHECK(check.run(a.disk, kArchive, Index{20}).has_value());
    a.disk.put(path, sound);
    CHECK(check.run(a.disk, kArchive, Index{0}).has_value());
  }
  a.disk.forget(path);
  CHECK_FALSE(check.run(a.disk, kArchive, Index{0}).has_value());
}

TEST_CASE("trimming keeps everything behind the oldest snapshot") {
  Archive a;
  for (std::uint64_t after = 0; after < 40; after += 10) {
    REQUIRE(a.write(after, after + 10).has_value());
  }
  REQUIRE(trim_archive(a.disk, kArchive, Index{15}).has_value());
  CHECK(list_segments(a.disk, kArchive).value().front().after == Index{10});
  CHECK(a.walk(15).reached.index == Index{40});
}

TEST_CASE("a segment of a later format is refused with its version") {
  Archive a;
  std::string header = encode_segment_header(Index{});
  header[8] = 2;
  put_little_endian(crc32c(0, std::string_view{header}.substr(0, 20)), header.data() + 20);
  a.disk.put(segment_path(kArchive, 1).string(), header);
  CHECK(list_segments(a.disk, kArchive).error().message.find("has format 2") != std::string::npos);
}

TEST_CASE("a payload with any changed byte is parsed or refused") {
  replica::BackendBatch batch;
  batch.applied = Index{1};
  batch.marks.push_back({Index{1}, Revision{1}, {}, 0, 0});
  batch.changes = {{replica::Bucket::lease, "id", "record"},
                   {replica::Bucket::members, "id", "json"}};
  batch.v2_store.nodes = {{"/1/a", v2store::NodeState{}}, {"/0/member", {}}, {"/1/b", {}}};
  const std::string sound = encode_block(batch, {}, {}).bytes.substr(kBlockHeadBytes);
  std::vector<ArchivedEntry> entries;
  const auto keep = [&](ArchivedEntry entry) { entries.push_back(std::move(entry)); };
  REQUIRE(parse_entries(sound, keep).has_value());
  CHECK(entries.at(0).changes.size() == 1);
  CHECK(entries.at(0).nodes.size() == 2);

  int refused = 0;
  for (std::size_t at = 0; at < sound.size(); ++at) {
    for (const char byte : {'\0', '\x0a', '\x7f', '\xff'}) {
      std::string changed = sound;
      changed[at] = byte;
      refused += parse_entries(changed, keep) ? 0 : 1;
      (void)parse_rows(changed, [](const mvcc::StoredRow&) { return Status{}; });
    }
  }
  CHECK(refused > 0);
}

TEST_CASE("an I/O error in an archive is reported and is not taken for its end or a gap") {
  for (std::uint64_t nth = 1;; ++nth) {
    CAPTURE(nth);
    Archive a;
    ArchiveCheck check;
    REQUIRE(a.write(0, 10).has_value());
    REQUIRE(check.run(a.disk, kArchive, Index{0}).has_value());
    for (const std::uint64_t after : {10, 20}) REQUIRE(a.write(after, after + 10).has_value());
    const std::string last = segment_path(kArchive, 3).string();
    a.disk.put(last, a.disk.bytes(last) + std::string(100, '\0'));  // as after a power cut
    const auto use = [&]() -> Status {
      const auto writer = ArchiveWriter::open(a.shared, kArchive);
      if (!writer) return writer.error();
      CHECK((*writer)->run().value().end == Index{30});
      if (Status checked = check.run(a.disk, kArchive, Index{15}); !checked) return checked;
      if (Status trimmed = trim_archive(a.disk, kArchive, Index{15}); !trimmed) return trimmed;
      const auto segments = list_segments(a.disk, kArchive);
      if (!segments) return segments.error();
      const auto end = walk_archive(a.disk, *segments, {Index{15}, {}, {}},
                                    [](auto&&...) -> Result<bool> { return true; });
      if (!end) return end.error();
      CHECK(end->reached.index == Index{30});
      CHECK_FALSE(end->gap.has_value());
      return {};
    };
    const std::uint64_t failing = a.disk.operations() + nth;
    a.disk.fail_at(nth, sim::FakeDisk::Failing::once);
    const Status used = use();
    if (a.disk.operations() < failing) break;
    CHECK(used.error().message.ends_with("Input/output error"));
    CHECK(use().has_value());
  }
}

TEST_CASE("zeros end a segment only if nothing follows them") {
  Archive a;
  REQUIRE(a.write(0, 1).has_value());
  const std::string path = segment_path(kArchive, 1).string();
  a.disk.put(path, a.disk.bytes(path) + std::string(100'000, '\0'));
  CHECK(a.walk().reached.index == Index{1});
  CHECK_FALSE(a.walk().gap.has_value());
  a.disk.put(path, a.disk.bytes(path) + block_of(1, 2).bytes);
  CHECK(a.walk().gap.has_value());
}

TEST_CASE("an archive cannot add a member to the restored cluster") {
  std::string change;
  std::string entry;
  std::string payload;
  wire::append_bytes(1, "members", change);
  wire::append_bytes(4, change, entry);
  wire::append_bytes(2, entry, payload);
  CHECK(parse_entries(payload, [](const ArchivedEntry&) {}).error().code == Code::data_loss);
}

}  // namespace
}  // namespace quorate::backup
