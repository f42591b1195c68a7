#include "server/runtime/kept_backends.h"

#include "common/fs/posix_disk.h"
#include "server/datadir/guard.h"

namespace quorate {

KeptBackends find_kept_backends(const datadir::Layout& place) {
  KeptBackends found;
  const auto items = PosixDisk{}.list(place.member);
  if (!items) return found;
  std::error_code ignored;
  for (const DirItem& item : *items) {
    if (!item.name.starts_with("kept-")) continue;
    for (const char* name : {"table.db", "snap/db"}) {
      const auto path = std::filesystem::absolute(place.member / item.name / name, ignored);
      // Never open the live backend: closing it would drop SQLite's locks.
      if (std::filesystem::equivalent(path, place.backend, ignored)) continue;
      if (datadir::is_sqlite_database(path)) found[path.lexically_normal()] = 0;
    }
  }
  return found;
}

void measure(KeptBackends& backends) {
  for (auto& [path, bytes] : backends) {
    std::error_code gone;
    const std::uintmax_t size = std::filesystem::file_size(path, gone);
    bytes = gone ? 0 : static_cast<std::int64_t>(size);
  }
  std::erase_if(backends, [](const auto& each) { return each.second == 0; });
}

}  // namespace quorate
