// member/snap in Quorate's directory. It keeps etcd from starting there, in one of three forms:
//
//   the link    snap/db is table.db        etcd exits, because that is not a bbolt file
//   the probe   snap/.touch, a directory   etcd exits, because it cannot write a file of that name
//   the file    snap, with some text       etcd exits, because it cannot create its directory
//
// Start scripts for etcd remove a member whose snap/db is missing, and backup scripts copy it. So
// the usual form is a hard link (server/backend/sqlite/backend_link.h). Where that cannot be
// made, the link is symbolic. The probe serves until the link is made. A file system without links
// gets the file, and each start tries to replace the file with the link.
#pragma once

#include <filesystem>

#include "common/result.h"
#include "server/datadir/layout.h"

namespace quorate::datadir {

// True if snap/db is a hard or symbolic link. Some tools make a symbolic link absolute, so that it
// leads to the original directory. Others unpack it as a file that holds the target's name.
// Never opens the backend.
[[nodiscard]] bool has_link(const Layout& layout);

// True if snap/db is a copy of a backend, perhaps empty or from another moment. False without both
// table.db and a WAL: the copy is then the only data here, and the member must not start empty.
[[nodiscard]] bool has_backend_copy(const Layout& layout);

// True if `path` is a snap/db that holds nothing of its own: it is missing or empty, a link, an
// exact copy of table.db, or the file that table.db has just replaced. May read both files in full.
[[nodiscard]] bool stands_for_backend(const std::filesystem::path& path);

// Some tools, such as `kubectl cp`, unpack the second name of a file as an empty file, or drop it.
// Returns snap/db if that has happened to `backend`, and otherwise `backend`.
[[nodiscard]] std::filesystem::path name_with_data(const std::filesystem::path& backend);

// True if the file begins like a backend; or like a snapshot or a database of etcd.
[[nodiscard]] bool is_sqlite_database(const std::filesystem::path& path);
[[nodiscard]] bool is_bolt_file(const std::filesystem::path& path);

// Fails if a snapshot was copied through the link. Call before SQLite opens the backend: SQLite
// would write the pages of a table.db-wal into the snapshot.
Status check_not_overwritten(const Layout& layout);

// Creates or repairs the guard, durably. Replaces snap/db only if it stands for the backend.
Status write_guard(const std::filesystem::path& member);

// Replaces the link with the probe, durably. Call before table.db is moved or deleted.
Status unlink_backend(const Layout& layout);
// Replaces the probe or a symbolic link with the hard link. SQLite may have the backend open.
Status link_backend(const Layout& layout);

}  // namespace quorate::datadir
