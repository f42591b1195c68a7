#include "server/datadir/defragment.h"

#include <filesystem>
#include <stdexcept>
#include <string>

#include "server/backend/backend_writer.h"
#include "server/datadir/directory_lock.h"

namespace quorate::datadir {

Status defragment(const Layout& place) {
  std::error_code error;
  if (!std::filesystem::exists(place.backend, error)) {
    return Error{Code::not_found, "stat " + place.backend.string() + ": no such file or directory"};
  }
  const auto lock = ExclusiveLock::take_with_log(place);
  if (!lock) return lock.error();
  try {
    backend::Options options;
    options.path = place.backend.string();
    backend::BackendWriter backend{options};
    while (backend.empty_pages() > 0) backend.vacuum_slice();
    (void)backend.checkpoint();
    backend.truncate_write_ahead();
    return {};
  } catch (const std::runtime_error& failed) {
    return Error{Code::unavailable, failed.what()};
  }
}

}  // namespace quorate::datadir
