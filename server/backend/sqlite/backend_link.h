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

}  // namespace quorate::backend
