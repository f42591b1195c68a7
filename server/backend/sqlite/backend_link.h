// The backend's second name: snap/db, a hard link in the backend's directory. Scripts for etcd copy
// that path, and many copy tools do not follow a symbolic link.
//
// The link stays with the old file when the backend is replaced, so it is renewed:
//
//   step                                     after a crash
//   1 link the successor to table.db-link    | Both names have the old file. A start deletes
//                                            | table.db-link.
//   2 rename the successor to table.db       | table.db-link is the backend. That proves that
//                                            | snap/db is the old file, and a start does step 3.
//   3 rename table.db-link to snap/db        |
//
// So snap/db is a complete backend at every moment. No function here opens the file, because
// closing it would drop SQLite's locks (kept_file.h). A failure leaves its cause in errno.
#pragma once

#include <filesystem>

namespace quorate::backend {

inline constexpr const char* kBackendFromLink = "../table.db";

[[nodiscard]] std::filesystem::path link_of(const std::filesystem::path& backend);
// True if snap/db is a hard link to the backend.
[[nodiscard]] bool is_linked(const std::filesystem::path& backend);
// True between steps 2 and 3.
[[nodiscard]] bool is_relinking(const std::filesystem::path& backend);

// Makes snap/db a hard link, atomically but not durably. Replaces any file of that name. Fails if
// the backend is itself a symbolic link.
[[nodiscard]] bool make_hard_link(const std::filesystem::path& backend);
// The substitute for a hard link. Requires: snap/db is missing.
[[nodiscard]] bool make_symbolic_link(const std::filesystem::path& backend);

// Steps 1 to 3, or only step 2 if snap/db is not a hard link to the backend. Returns false if step
// 2 fails. The caller syncs the directories of both arguments.
[[nodiscard]] bool rename_to_backend(const std::filesystem::path& successor,
                                     const std::filesystem::path& backend);

// SQLite looks for a database's side files by its name. So through snap/db, it would miss
// table.db-wal and the server's locks, and return outdated or corrupt data. While this object
// lives, snap/db-wal is a stopper: a write-ahead file of a version that SQLite refuses. Unlike a
// symbolic link or a directory, a small regular file harms no copy tool.
//
// The stopper stays after a crash, and for as long as table.db-wal has pages. The member works
// without it, so failures are ignored.
class LinkStopper {
 public:
  explicit LinkStopper(std::filesystem::path backend);
  ~LinkStopper();  // Requires: the backend's writer is closed.
  LinkStopper(const LinkStopper&) = delete;
  LinkStopper& operator=(const LinkStopper&) = delete;

  // Has the stopper removed even if an earlier process has left it. A start that is refused does
  // not call this, and so leaves the directory as it was.
  void adopt() { owns_file_ = true; }

 private:
  std::filesystem::path backend_;
  bool owns_file_ = false;
};

// True if the write-ahead file of this database is a stopper. A copy of snap/ has it too.
[[nodiscard]] bool has_stopper(const std::filesystem::path& database);
void remove_stopper(const std::filesystem::path& database);
// True if a part of the database's state may be only in its write-ahead file, as after a crash.
[[nodiscard]] bool has_pages_ahead(const std::filesystem::path& database);

}  // namespace quorate::backend
