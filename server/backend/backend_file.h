// Owns the backend's file and its writer, and replaces that file while the server runs.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <thread>

#include "common/function_ref.h"
#include "common/result.h"
#include "server/backend/backend_writer.h"
#include "server/backend/sqlite/backend_link.h"

namespace quorate::backend {

inline constexpr const char* kFileInUse = "another program has the file open";

// SQLite finds a database's -wal and -shm by name. After a rename, a connection to the old file
// would use those of the new one (https://sqlite.org/howtocorrupt.html, section 2.5). So the file
// is replaced only while nobody has it open. SQLite's locks cannot tell: an sqlite3 shell opens the
// file at once, but locks it only at its first statement.
//
// Thread: the writer thread. Failures throw SqliteError.
class BackendFile {
 public:
  // Closes the reader threads' connections, and keeps those threads waiting during `work`.
  using PauseReaders = std::function<void(FunctionRef<void()> work)>;

  // Opens or creates the backend. `mapped` must outlive this object.
  explicit BackendFile(Options options, MappedRows* mapped = nullptr,
                       PauseReaders pause_readers = {});

  [[nodiscard]] const std::string& path() const { return options_.path; }
  // Both are valid until try_replace(). writer() opens the file again if that call could not.
  [[nodiscard]] const KeptFile& file() const { return *file_; }
  [[nodiscard]] BackendWriter& writer();
  void forget_pages();                        // see Database
  void adopt_stopper() { stopper_.adopt(); }  // call after a commit

  // Renames `successor` to the backend's name. A crash leaves the old file or the new one, each
  // complete. Keeps the old file, and says why, if somebody has it open or the rename fails.
  // Requires: the successor is durable, and has no -wal file.
  //
  // The kernel may not tell who has the file open. A vacuum can do without the rename then. A
  // snapshot install trusts SQLite's locks, because its other way needs much more disk space.
  enum class IfUnknown : std::uint8_t { refuse, trust_locks };
  Status try_replace(const std::string& successor, IfUnknown if_unknown);

 private:
  Status try_rename(const std::string& successor, IfUnknown if_unknown);
  void sync_rename();

  Options options_;
  LinkStopper stopper_{options_.path};  // outlives the writer
  MappedRows* mapped_;
  PauseReaders pause_readers_;
  std::shared_ptr<KeptFile> file_;  // shared with the writer
  std::optional<BackendWriter> writer_;
  BackendWriter::Position position_;  // of the previous writer
  // Until the rename is durable, nothing may be written to the new file or cut off the old one.
  struct Rename {
    std::string from;
    std::shared_ptr<KeptFile> replaced;
  };
  std::optional<Rename> unsynced_rename_;
  std::jthread closer_;  // has the replaced file
};

}  // namespace quorate::backend
