#include "server/wal/new_log.h"

#include <array>

#include "common/fs/posix_disk.h"
#include "server/wal/log_reader.h"
#include "server/wal/recover.h"
#include "server/wal/replay.h"
#include "server/wal/writer.h"

namespace quorate::wal {
namespace {

Status write_batch(Writer& writer, const raft::Persist& batch) {
  const std::array batches{&batch};
  if (const Status space = writer.make_space(batches); !space) return space;
  const auto written = writer.write(batches);
  return written ? Status{} : written.error();
}

}  // namespace

Status write_new_log(Disk& disk, const Clock& clock, const Options& options,
                     const Identity& identity, const raft::Persist& batch) {
  if (const Status made = disk.make_dir(options.dir); !made) return made;
  Writer::Start start;
  start.identity = identity;
  Writer writer{disk, clock, options, std::move(start)};
  if (const Status begun = writer.begin_segment(); !begun) return begun;
  return write_batch(writer, batch);
}

Status append_to_closed_log(Disk& disk, const Clock& clock, const Options& options,
                            const raft::Persist& batch) {
  auto recovered = recover(disk, options.dir);
  if (!recovered) return recovered.error();
  Writer writer{disk, clock, options, std::move(recovered->start)};
  return write_batch(writer, batch);
}

Status erase_closed_log(Disk& disk, const Clock& clock, const Options& options, Index durable) {
  auto recovered = recover(disk, options.dir);
  if (!recovered) return recovered.error();
  const std::optional<Index> witness = recovered->start.witness.index();
  if (durable < (witness ? witness->prev() : recovered->start.end.last_index)) {
    return Error{Code::failed_precondition,
                 "the backend lacks some of them. Start the member, and run defrag on it"};
  }
  Writer writer{disk, clock, options, std::move(recovered->start)};
  if (const auto sealed = writer.seal(); !sealed) return sealed.error();
  Status erased = writer.release_sealed();
  while (erased && writer.has_useless_segment()) erased = writer.recycle_oldest();
  return erased ? writer.check_erased() : erased;
}

Result<Contents> read_closed_log(const std::filesystem::path& dir) {
  PosixDisk disk;
  auto reader = LogReader::open(disk, dir);
  if (!reader) return reader.error();
  Replay replay;
  for (;;) {
    auto group = reader->next();
    if (!group) return group.error();
    if (!*group) return replay.take();
    const Status taken = replay.apply(std::move((*group)->records));
    if (!taken) return reader->segment_reader().corruption((*group)->offset, taken.error().message);
  }
}

}  // namespace quorate::wal
