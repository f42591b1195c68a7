// A database that is no file. SQLite's backup API copies a table into another database; this one
// hands the pages on instead of keeping them.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

#include "server/backend/sqlite.h"
#include "server/backend/vfs/virtual_file.h"

namespace quorate::backend {

// Thread: one thread. Opening throws SqliteError.
class PageSink final : VirtualFile {
 public:
  // Each page comes once, and they ascend, but for the first one: SQLite changes its counters when
  // the copy is finished, and writes it then. False: the copy fails.
  using Take = std::function<bool(std::uint64_t offset, std::string_view bytes)>;
  explicit PageSink(Take take);

  [[nodiscard]] sqlite3* handle() const { return database_.handle(); }
  // SQLite keeps pages for a while. Afterwards all that were copied have been handed on.
  [[nodiscard]] bool flush();

 private:
  int read(std::uint64_t offset, std::span<char> into) override;
  int write(std::uint64_t offset, std::string_view bytes) override;
  int sync() override;

  Take take_;
  Database database_;
};

}  // namespace quorate::backend
