#include "server/backup/write_snapshot.h"

#include "common/boltfile/trailer.h"
#include "server/backend/snapshot/etcd_snapshot.h"
#include "server/backend/sqlite/sqlite_error.h"

namespace quorate::backup {

Result<Point> write_snapshot(const std::string& backend_path, const Origin& origin, Trigger trigger,
                             const Clock& clock, const std::atomic<bool>& is_cancelled,
                             FunctionRef<Status(const Point&, std::string_view)> sink) try {
  backend::EtcdSnapshot snapshot{backend_path, is_cancelled, backend::EtcdSnapshot::Use::backup};
  // The clock is read last, so that the file holds nothing later than its time.
  const Point point{snapshot.meta().applied,
                    newest_revision(snapshot.last_row_revision(), snapshot.scheduled_compaction()),
                    clock.wall()};
  boltfile::PairList label = make_label(origin, trigger, point.time);
  auto writer = snapshot.plan({{std::string{kLabelBucket}, &label}});
  if (!writer) return writer.error();
  boltfile::Sha256 hash;
  const Status written = writer->write_to(
      [&](std::string_view chunk) {
        hash.add(chunk);
        return sink(point, chunk);
      },
      kSnapshotChunkBytes);
  if (!written) return written.error();
  const auto digest = hash.finish();
  const Status ended = sink(point, {reinterpret_cast<const char*>(digest.data()), digest.size()});
  if (!ended) return ended.error();
  return point;
} catch (const backend::SqliteError& error) {
  return error.as_failed_read();
}

}  // namespace quorate::backup
