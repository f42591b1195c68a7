#include "server/data/defragment.h"

#include <filesystem>
#include <string>

#include "server/data/file_owner.h"
#include "server/store/table_writer.h"
#include "server/wal/posix_disk.h"

namespace quorate::data {

Status defragment(const Layout& place) {
  std::error_code error;
  if (!std::filesystem::exists(place.table, error)) {
    return Error{Code::not_found, "stat " + place.table.string() + ": no such file or directory"};
  }
  wal::PosixDisk disk;
  const bool had_lock = std::filesystem::exists(place.lock, error);
  const auto lock = disk.lock(place.lock);
  if (!lock) return lock.error();
  // A restored directory has no LOCK yet, and the server could not open one that belongs to root.
  if (const auto owner = service_owner(place.table); owner && !had_lock) {
    if (const Status given = give_to(*owner, place.lock); !given) return given;
  }
  try {
    store::Options options;
    options.path = place.table.string();
    store::TableWriter table{options};
    while (table.empty_pages() > 0) table.vacuum_slice();
    (void)table.checkpoint();
    table.truncate_write_ahead();
    return {};
  } catch (const store::SqliteError& failed) {
    return Error{Code::unavailable, failed.what()};
  }
}

}  // namespace quorate::data
