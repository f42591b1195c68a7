// member/snap in Quorate's directory. It keeps etcd from starting there, in one of two forms:
//
//   the link   snap/db -> ../table.db   etcd exits, because that is not a bbolt file
//   the file   snap, with some text     etcd exits, because it cannot create its directory
//
// Start scripts for etcd remove a member whose snap/db is missing, so the link is the usual form.
// Releases before 0.7 mistake it for etcd's database and refuse to start. So a directory that has
// the file keeps it. A file system without symbolic links also gets the file.
#pragma once

#include <filesystem>

#include "common/result.h"
#include "server/datadir/layout.h"

namespace quorate::datadir {

// True for the link. Some tools make a link absolute, so that it leads to the original directory.
// Others unpack it as a file that holds the target's name.
[[nodiscard]] bool is_form_of_link(const std::filesystem::path& path);

// True if snap/db is a copy of a backend, perhaps from another moment. False without table.db: the
// copy is then the only data here, and the member must not start empty.
[[nodiscard]] bool has_backend_copy(const Layout& layout);

// True if `path` is a snap/db that holds nothing of its own: it is missing, a form of the link, or
// an exact copy of table.db. May read both files in full.
[[nodiscard]] bool stands_for_backend(const std::filesystem::path& path);

// True if the file begins like a snapshot or a database of etcd.
[[nodiscard]] bool is_bolt_file(const std::filesystem::path& path);

// Fails if a snapshot was copied through the link. Call before SQLite opens the backend: SQLite
// would write the pages of a table.db-wal into the snapshot.
Status check_not_overwritten(const Layout& layout);

// Creates or repairs the guard, durably. Replaces snap/db only if it stands for the backend.
Status write_guard(const std::filesystem::path& member);

// Without table.db the link dangles, and etcd would create its database through it. Call the first
// function if table.db is missing or will be, and the second once it exists. Both ignore failures.
void guard_missing_backend(const Layout& layout);
void unguard_missing_backend(const Layout& layout);

}  // namespace quorate::datadir
