#include "server/wal/live_copy.h"

#include <algorithm>

#include "common/fs/read_buffer.h"
#include "server/wal/segment_reader.h"

namespace quorate::wal {
namespace {

constexpr std::size_t kChunkBytes = std::size_t{1} << 20;

// Returns where the last whole group ends. The bytes after that offset may change at any moment.
// The bytes before it never change, as long as the segment keeps its name.
Result<std::uint64_t> end_of(Disk& disk, const std::filesystem::path& dir, std::uint32_t sequence) {
  auto reader = SegmentReader::open(disk, dir, sequence);
  if (!reader) return reader.error();
  while (true) {
    const auto group = reader->next();
    if (!group) return group.error();
    if (!*group) return reader->offset();
  }
}

Status copy_bytes(DiskFile& from, DiskFile& to, std::uint64_t bytes) {
  ReadBuffer chunk(kChunkBytes);
  for (std::uint64_t done = 0; done < bytes;) {
    const auto wanted =
        static_cast<std::size_t>(std::min<std::uint64_t>(kChunkBytes, bytes - done));
    const auto got = from.read(done, {chunk.data(), wanted});
    if (!got) return got.error();
    if (*got != wanted) return Error{Code::data_loss, "a WAL segment was truncated"};
    if (const Status written = to.write(done, {chunk.data(), wanted}); !written) return written;
    done += wanted;
  }
  return to.sync();
}

Status copy_segment(Disk& disk, const std::filesystem::path& from, const std::filesystem::path& to,
                    std::uint32_t sequence) {
  const std::string name = segment_name(sequence);
  const auto end = end_of(disk, from, sequence);
  if (!end) return end.error();
  const auto source = disk.open(from / name, Disk::Access::read);
  if (!source) return source.error();
  const auto target = disk.open(to / name, Disk::Access::create);
  if (!target) return target.error();
  return copy_bytes(**source, **target, *end);
}

}  // namespace

Status copy_live_log(Disk& disk, const std::filesystem::path& from,
                     const std::filesystem::path& to) {
  const auto directory = read_directory(disk, from);
  if (!directory) return directory.error();
  if (const Status made = disk.make_dir(to); !made) return made;
  for (const SegmentFile& segment : directory->segments) {
    const Status copied = copy_segment(disk, from, to, segment.sequence);
    if (!copied) return copied;
  }
  return disk.sync_dir(to);
}

}  // namespace quorate::wal
