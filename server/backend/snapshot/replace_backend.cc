#include "server/backend/snapshot/replace_backend.h"

#include <cerrno>
#include <filesystem>
#include <system_error>

#include "common/fs/descriptor.h"
#include "common/fs/held_directory.h"
#include "server/backend/sqlite/backend_link.h"
#include "server/backend/sqlite/sqlite.h"

namespace quorate::backend {
namespace {

void insist(bool is_done, const std::string& path) {
  if (is_done) return;
  const int error = errno;
  const bool is_full = error == ENOSPC || error == EDQUOT;
  throw SqliteError{path + ": " + std::generic_category().message(error),
                    is_full ? SqliteError::Cause::full : SqliteError::Cause::other};
}

}  // namespace

void sync_folder_of(const std::string& path) {
  const std::string folder = std::filesystem::path{path}.parent_path();
  insist(sync_directory(folder) == DirectorySync::done, folder);
}

void replace_backend(const std::string& successor, const std::string& path) {
  for (const char* beside : {"-journal", "-wal", "-shm"}) {
    const std::string file = path + beside;
    insist(held::unlink(file.c_str()) == 0 || errno == ENOENT, file);
  }
  sync_folder_of(path);
  insist(rename_to_backend(successor, path), successor);
  sync_folder_of(path);
  sync_folder_of(successor);
}

}  // namespace quorate::backend
