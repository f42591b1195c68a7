#include "server/wal/recover.h"

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/fs/disk.h"
#include "server/wal/group_builder.h"
#include "server/wal/log_reader.h"
#include "server/wal/replay.h"

namespace quorate::wal {
namespace {

// Offsets in the newest segment's file.
struct TailExtent {
  std::uint64_t last_group = 0;  // where the last whole group begins
  std::uint64_t end = 0;         // where that group ends
  std::uint64_t torn_bytes = 0;  // the length of the torn write after `end`
};

struct Tail {
  std::unique_ptr<DiskFile> file;
  std::string page;  // the bytes from the start of the last page up to `end`
};

constexpr std::uint64_t kZerosPerWrite = std::uint64_t{256} << 10;

Status overwrite_with_zeros(DiskFile& file, std::uint64_t from, std::uint64_t to) {
  const std::string zeros(std::min(kZerosPerWrite, to - from), '\0');
  while (from < to) {
    const auto count = std::min<std::uint64_t>(zeros.size(), to - from);
    if (auto written = file.write(from, {zeros.data(), count}); !written) return written;
    from += count;
  }
  return {};
}

// Requires: the file holds the range.
Result<std::string> read_range(DiskFile& file, std::uint64_t from, std::uint64_t to) {
  std::string bytes(to - from, '\0');
  auto got = file.read(from, bytes);
  if (!got) return got.error();
  if (*got < bytes.size()) return Error{Code::data_loss, "the WAL was truncated while it was read"};
  return bytes;
}

Status write_again(DiskFile& file, std::uint64_t from, std::uint64_t to) {
  while (from < to) {
    const auto chunk_end = std::min(to, from + kZerosPerWrite);
    auto bytes = read_range(file, from, chunk_end);
    if (!bytes) return bytes.error();
    if (auto written = file.write(from, *bytes); !written) return written;
    from = chunk_end;
  }
  return {};
}

// Overwrites a torn write with zeros, writes the last group once more, and syncs. The last process
// may have ended before its sync finished, or because the sync failed. The group may then exist
// only in the kernel's page cache.
Result<Tail> settle_tail(Disk& disk, const std::filesystem::path& segment,
                         const TailExtent& extent) {
  auto file = disk.open(segment, Disk::Access::read_write);
  if (!file) return file.error();
  auto& opened = **file;
  const auto torn_end = extent.end + extent.torn_bytes;
  if (auto done = overwrite_with_zeros(opened, extent.end, torn_end); !done) return done.error();
  if (auto done = write_again(opened, extent.last_group, extent.end); !done) return done.error();
  if (auto synced = opened.sync(); !synced) return synced.error();
  auto page = read_range(opened, extent.end / kPageBytes * kPageBytes, extent.end);
  if (!page) return page.error();
  return Tail{.file = std::move(*file), .page = std::move(*page)};
}

// Reads to the end of the WAL and returns where that is.
Result<TailExtent> read_all(LogReader& reader, Recovered& into) {
  Replay replay;
  TailExtent extent;
  while (true) {
    auto next = reader.next();
    if (!next) return next.error();
    if (!*next) break;
    auto& group = **next;
    extent.last_group = group.offset;
    if (group.offset == 0) {
      into.start.segments.push_back({.sequence = reader.segment().sequence,
                                     .bytes = reader.segment().bytes,
                                     .last_before = reader.segment_reader().head().end.last_index});
    }
    auto applied = replay.apply(std::move(group.records));
    if (!applied) return reader.segment_reader().corruption(group.offset, applied.error().message);
  }
  extent.end = reader.segment_reader().offset();
  extent.torn_bytes = reader.torn_bytes();
  into.start.end = replay.end();
  into.contents = replay.take();
  return extent;
}

// The segments may be unsynced, if the last process ran with Sync::off.
Status sync_all(Disk& disk, const std::filesystem::path& dir,
                const std::vector<SegmentFile>& segments) {
  for (const auto& segment : segments) {
    auto file = disk.open(dir / segment_name(segment.sequence), Disk::Access::read);
    if (!file) return file.error();
    if (auto synced = (*file)->sync(); !synced) return synced;
  }
  return disk.sync_dir(dir);
}

}  // namespace

Result<Recovered> recover(Disk& disk, const std::filesystem::path& dir) {
  auto reader = LogReader::open(disk, dir);
  if (!reader) return reader.error();
  Recovered recovered;
  auto& [start, contents] = recovered;
  const auto extent = read_all(*reader, recovered);
  if (!extent) return extent.error();

  auto tail = settle_tail(disk, dir / segment_name(reader->segment().sequence), *extent);
  if (!tail) return tail.error();
  const auto& directory = reader->directory();
  if (auto synced = sync_all(disk, dir, directory.segments); !synced) return synced.error();

  contents.torn_bytes = extent->torn_bytes;
  contents.ignored_files = directory.ignored;
  start.identity = contents.identity;
  start.start_index = contents.start_index;
  start.witness.follow(contents.start_term, contents.entries);
  start.preallocator = directory.preallocator;
  start.file = std::move(tail->file);
  start.offset = extent->end;
  start.chain = reader->segment_reader().chain();
  start.page = std::move(tail->page);
  return recovered;
}

}  // namespace quorate::wal
