#include "server/wal/new_log.h"

#include <array>

#include "server/wal/recover.h"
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

}  // namespace quorate::wal
