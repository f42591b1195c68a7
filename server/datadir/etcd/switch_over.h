// Turns etcd's data directory into Quorate's, or back, in place. No old file is changed or deleted.
// This is a takeover; WAL is the --wal-dir, or member/wal:
//
//   step                                                  after a crash
//   1 lock      DIR/LOCK, etcd's database and its WAL     |
//   2 build     member/member.quorate.part/               | The old directory is whole. The next
//               WAL/wal.quorate.part/                     | run deletes the parts.
//               both durable                              |
//   3 switch    rename DIR/proxy.quorate.part to DIR/proxy ======================================
//   4 move in   the parts' files, to member/ and WAL/     |
//   5 move out  member/snap, to member/kept-etcd-N/snap   | The new files are whole. etcd refuses
//               etcd's WAL, to member/kept-etcd-N/wal     | to start. The next run of the server
//                 or, on another disk, to WAL/kept-etcd-N | or of `migrate to-etcd` goes on here.
//   6 guard     member/snap/db becomes a link (guard.h)   |
//   7 end       delete DIR/proxy, then the empty parts    |
//
// Rollback is the same, with kept-quorate-N. Each step is durable before the next begins.
//
// The file DIR/proxy names the kept directory, and so the direction. Its name comes from etcd: etcd
// ends at once if a data directory has both `member` and `proxy`. So one plain rename both commits
// the move and locks etcd out. Every other rename stays within member/ or within WAL/, so DIR,
// member/ and WAL/ may each be a mount point. The two programs' files have different names, apart
// from `snap`, so the names alone tell which moves are still to do.
#pragma once

#include <cstdint>
#include <filesystem>
#include <vector>

#include "common/function_ref.h"
#include "common/result.h"
#include "server/datadir/layout.h"

namespace quorate::datadir::etcd {

enum class Program : std::uint8_t { etcd, quorate };

// Steps 2 to 7. `build` writes the files of the program `to` into `parts.member` and `parts.wal`,
// which exist, and makes their content durable. Returns the directories with the old files.
// Requires: the caller holds the locks of step 1, and has called finish_switch().
[[nodiscard]] Result<std::vector<std::filesystem::path>> switch_over(
    const Layout& place, Program to, FunctionRef<Status(const Layout& parts)> build);

// True between steps 3 and 7.
[[nodiscard]] bool is_switching(const Layout& place);
// Completes a move that a crash interrupted after the switch, or deletes the parts of one that
// ended before it. Requires: the caller holds DIR/LOCK.
Status finish_switch(const Layout& place);

// The files of Quorate in the directory and in its WAL's directory, without guard and lock.
[[nodiscard]] Result<std::vector<std::filesystem::path>> own_files(const Layout& place);

// Both make a new kept directory, and return it. The first moves snap/db there, and the second
// copies it.
[[nodiscard]] Result<std::filesystem::path> set_snap_aside(const Layout& place);
[[nodiscard]] Result<std::filesystem::path> copy_snap_aside(const Layout& place);

// False for a link and for a mount point: a rename cannot take files out of those.
[[nodiscard]] bool is_plain_directory_in(const std::filesystem::path& dir,
                                         const std::filesystem::path& parent);

}  // namespace quorate::datadir::etcd
