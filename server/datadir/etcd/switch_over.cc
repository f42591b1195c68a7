#include "server/datadir/etcd/switch_over.h"

#include <algorithm>
#include <fcntl.h>
#include <sys/stat.h>
#include <utility>

#include "common/ensure.h"
#include "common/fs/copy_file.h"
#include "common/fs/durable.h"
#include "common/fs/posix_disk.h"
#include "server/backend/sqlite/backend_link.h"
#include "server/datadir/etcd/records.h"
#include "server/datadir/file_owner.h"
#include "server/datadir/guard.h"
#include "server/datadir/new_directory.h"
#include "server/wal/directory.h"

namespace quorate::datadir::etcd {
namespace fs = std::filesystem;

namespace {

constexpr std::string_view kSnap = "snap";
constexpr std::string_view kKeptEtcd = "kept-etcd-";
constexpr std::string_view kKeptQuorate = "kept-quorate-";

constexpr std::string_view kSwitchText =
    "A move between etcd and Quorate was interrupted. Do not delete this file.\n"
    "Start quorate, or run `quoratectl migrate to-etcd`: either one finishes the move.\n";

using NameTest = bool (*)(std::string_view name);

bool is_own_in_member(std::string_view name) {
  return name.starts_with("table.db") || name == "received" || name == "backup-history" ||
         name == "backup-spool" || name == "forced" || name == "reserve";
}

bool is_own_in_log(std::string_view name) {
  const bool is_segment = name.size() == wal::segment_name(1).size() && name.ends_with(".wal");
  return is_segment || name.starts_with("spare-") || name == "LOCK";
}

// etcd prepares its next file as 0.tmp or 1.tmp, and keeps a copy of a file that it repairs.
bool is_etcds_in_log(std::string_view name) {
  return log_file_sequence(name) || name == "0.tmp" || name == "1.tmp" ||
         name.ends_with(".wal.broken");
}

bool is_not_snap(std::string_view name) {
  return name != kSnap;
}

fs::path switch_file(const Layout& place) {
  return place.root / "proxy";
}

fs::path unfinished(fs::path path) {
  return path += kUnfinishedEnding;
}

Layout parts_of(const Layout& place) {
  Layout parts{place.root, unfinished(place.wal / "wal")};
  parts.member = unfinished(place.member / "member");
  parts.backend = parts.member / place.backend.filename();
  parts.etcd_backend = parts.member / kSnap / place.etcd_backend.filename();
  return parts;
}

// Does not follow a link. A path that cannot be examined counts as present.
bool is_present(const fs::path& path) {
  std::error_code ignored;
  return fs::symlink_status(path, ignored).type() != fs::file_type::not_found;
}

// One move, named after the directory that gets the old files.
struct Move {
  Move(const Layout& place, std::string kept_name) : name{std::move(kept_name)} {
    ENSURE(name.starts_with(kKeptEtcd) || name.starts_with(kKeptQuorate));
    const fs::path usual = place.member / "wal";
    std::error_code ignored;
    has_log_apart =
        !fs::equivalent(place.wal, usual, ignored) || !is_plain_directory_in(usual, place.member);
    kept = place.member / name;
    kept_log = has_log_apart ? place.wal / name : kept / "wal";
  }
  [[nodiscard]] bool is_takeover() const { return name.starts_with(kKeptEtcd); }

  std::string name;
  bool has_log_apart = false;
  fs::path kept;
  fs::path kept_log;
};

Move next_move(const Layout& place, Program to) {
  const std::string_view prefix = to == Program::quorate ? kKeptEtcd : kKeptQuorate;
  for (unsigned number = 1;; ++number) {
    Move move{place, std::string{prefix} + std::to_string(number)};
    std::error_code ignored;
    if (!fs::exists(move.kept, ignored) && !fs::exists(move.kept_log, ignored)) return move;
  }
}

Status sync_directories(std::initializer_list<fs::path> dirs) {
  PosixDisk disk;
  for (const fs::path& dir : dirs) {
    if (const Status synced = disk.sync_dir(dir); !synced) return synced;
  }
  return {};
}

Status move_durably(const fs::path& from, const fs::path& to) {
  ENSURE(from.filename() == to.filename());  // after a crash, the names tell what is left to move
  PosixDisk disk;
  return rename_durably(disk, from, to);
}

Status move_all(const fs::path& from, const fs::path& to, NameTest is_moved) {
  ENSURE(from != to);
  ENSURE(!is_moved(kSnap));  // only replace_snap() knows when etcd's database may move
  const auto items = PosixDisk{}.list(from);
  if (!items) return items.error();
  for (const DirItem& item : *items) {
    if (!is_moved(item.name)) continue;
    if (const Status moved = move_durably(from / item.name, to / item.name); !moved) return moved;
  }
  return {};
}

// When root runs a command, the server's user must be able to use and delete the result.
Status give_to_service(const Layout& place, const fs::path& path) {
  const auto owner = service_owner(place.member);
  return owner ? give_to(*owner, path) : Status{};
}

Status make_directory(const Layout& place, const fs::path& dir) {
  Status made = PosixDisk{}.make_dir(dir);
  std::error_code ignored;
  if (made && fs::is_empty(dir, ignored)) made = give_to_service(place, dir);
  return made ? sync_directories({dir.parent_path()}) : made;
}

// The new `snap` stays among the parts until the old one has left.
Status replace_snap(const Layout& place, const Move& move) {
  const fs::path successor = parts_of(place).member / kSnap;
  const fs::path snap = place.member / kSnap;
  if (!is_present(successor)) return {};
  const Status moved = is_present(snap) ? move_durably(snap, move.kept / kSnap) : Status{};
  return moved ? move_durably(successor, snap) : moved;
}

// The directory stays, because overlayfs cannot rename one of a lower layer (Linux's overlayfs.rst,
// "Renaming directories").
Status move_database(const Layout& place, const fs::path& to) {
  const fs::path& database = place.etcd_backend;
  Status done = make_directory(place, to);
  // These pages are a part of the database. They go first, because a start deletes them.
  if (done && backend::has_pages_ahead(database) && !backend::has_stopper(database)) {
    done = move_durably(database.native() + "-wal", to / "db-wal");
  }
  return done ? move_durably(database, to / "db") : done;
}

// Steps 4 to 6. Earlier releases know nothing of DIR/proxy, but refuse a directory with etcd's
// database. So that database leaves last, and comes back first.
Status move_files(const Layout& place, const Move& move) {
  const Layout parts = parts_of(place);
  const bool is_takeover = move.is_takeover();
  Status done = make_directory(place, move.kept);
  if (done) done = make_directory(place, move.kept_log);
  if (done && !is_takeover) done = replace_snap(place, move);
  if (done) done = move_all(parts.member, place.member, is_not_snap);
  if (done) done = move_all(parts.wal, place.wal, is_not_snap);
  if (done)
    done = move_all(place.wal, move.kept_log, is_takeover ? is_etcds_in_log : is_own_in_log);
  if (done && !is_takeover) done = move_all(place.member, move.kept, is_own_in_member);
  if (done && is_takeover) done = replace_snap(place, move);
  return done;
}

// Requires: there is no switch file.
Status remove_parts(const Layout& place) {
  const Layout parts = parts_of(place);
  for (const fs::path& part : {unfinished(switch_file(place)), parts.wal, parts.member}) {
    std::error_code error;
    if (!fs::exists(part, error)) continue;
    // A power cut must not bring the switch file back once the parts are gone.
    if (const Status synced = sync_directories({place.root}); !synced) return synced;
    ENSURE(part.native().ends_with(kUnfinishedEnding));  // no old file is deleted
    fs::remove_all(part, error);
    if (!error) continue;
    return Error{Code::unavailable, "cannot delete " + part.string() + ": " + error.message()};
  }
  return {};
}

// Steps 4 to 7. A killed process may have renamed a file without syncing its directories.
Status complete(const Layout& place, const Move& move) {
  const Layout parts = parts_of(place);
  Status done = sync_directories({place.root});
  if (done) done = move_files(place, move);
  if (done) {
    done = sync_directories(
        {place.member, place.wal, move.kept, move.kept_log, parts.member, parts.wal});
  }
  if (done) done = PosixDisk{}.remove(switch_file(place));
  if (done) return remove_parts(place);
  return Error{done.error().code,
               "the migration between etcd and Quorate is not finished: " + done.error().message +
                   ". No data is lost: remove the cause, and run the same command again"};
}

Status check_movable(const Layout& place) {
  if (lies_in(place.member, place.wal)) {
    return Error{Code::invalid_argument,
                 "the WAL needs a directory of its own: move its files into one, and name that "
                 "with --wal-dir"};
  }
  if (is_present(switch_file(place))) {
    return Error{Code::failed_precondition,
                 switch_file(place).string() + " is left over from an etcd proxy: remove it"};
  }
  const fs::path snap = place.member / kSnap;
  std::error_code ignored;
  if (!fs::is_directory(snap, ignored) || is_plain_directory_in(snap, place.member)) return {};
  return Error{Code::failed_precondition,
               snap.string() + " is a link or a mount point: make it a plain directory"};
}

// Steps 2 and 3, without the sync of the switch.
Status build_and_switch(const Layout& place, const Move& move,
                        FunctionRef<Status(const Layout&)> build) {
  const Layout parts = parts_of(place);
  const fs::path file = unfinished(switch_file(place));
  // Before the switch, `build` must not write beside the old files.
  ENSURE(parts.backend.parent_path() != place.member);
  ENSURE(parts.wal != place.wal);
  PosixDisk disk;
  Status done = make_directory(place, parts.member);
  if (done) done = make_directory(place, parts.wal);
  if (done) done = build(parts);
  if (done && move.is_takeover()) done = write_guard(parts.member);
  if (done) done = write_synced(disk, file, move.name + "\n" + std::string{kSwitchText});
  for (const fs::path& part : {parts.member, parts.wal, file}) {
    if (done) done = give_to_service(place, part);
  }
  if (done) done = sync_directories({parts.member, parts.wal});
  return done ? disk.rename(file, switch_file(place)) : done;
}

Result<Move> read_move(const Layout& place) {
  PosixDisk disk;
  const auto text = read_small_file(disk, switch_file(place), kKeptQuorate.size() + 16);
  if (!text) return text.error();
  std::string name = text->value_or("");
  name.resize(std::min(name.size(), name.find('\n')));
  const std::size_t number_at = name.find_last_not_of("0123456789") + 1;
  const std::string prefix = name.substr(0, number_at);
  if (number_at < name.size() && (prefix == kKeptEtcd || prefix == kKeptQuorate)) {
    return Move{place, std::move(name)};
  }
  return Error{Code::data_loss, switch_file(place).string() +
                                    " belongs to neither Quorate nor etcd: move it elsewhere"};
}

}  // namespace

Result<std::vector<fs::path>> switch_over(const Layout& place, Program to,
                                          FunctionRef<Status(const Layout& parts)> build) {
  if (const Status movable = check_movable(place); !movable) return movable.error();
  const Move move = next_move(place, to);
  if (const Status switched = build_and_switch(place, move, build); !switched) {
    // Over NFS, a rename can succeed and still report an error.
    if (!is_present(switch_file(place))) (void)remove_parts(place);
    return switched.error();
  }
  if (const Status completed = complete(place, move); !completed) return completed.error();
  if (!move.has_log_apart) return std::vector{move.kept};
  return std::vector{move.kept, move.kept_log};
}

// etcd's own `proxy` is a directory.
// Kernels before 5.8 do not report mount points, so compare the devices too.
bool is_plain_directory_in(const fs::path& dir, const fs::path& parent) {
  struct ::statx inner {};
  struct ::statx outer {};
  return ::statx(AT_FDCWD, dir.c_str(), AT_SYMLINK_NOFOLLOW, STATX_TYPE, &inner) == 0 &&
         ::statx(AT_FDCWD, parent.c_str(), 0, STATX_TYPE, &outer) == 0 && S_ISDIR(inner.stx_mode) &&
         (inner.stx_attributes & STATX_ATTR_MOUNT_ROOT) == 0 &&
         inner.stx_dev_major == outer.stx_dev_major && inner.stx_dev_minor == outer.stx_dev_minor;
}

bool is_switching(const Layout& place) {
  std::error_code ignored;
  return fs::is_regular_file(switch_file(place), ignored);
}

Status finish_switch(const Layout& place) {
  std::error_code error;
  const fs::file_type type = fs::status(switch_file(place), error).type();
  if (type == fs::file_type::none) {
    return Error{Code::unavailable, switch_file(place).string() + ": " + error.message()};
  }
  if (type != fs::file_type::regular) return remove_parts(place);
  const auto move = read_move(place);
  if (!move) return move.error();
  if (fs::is_directory(parts_of(place).wal, error)) return complete(place, *move);
  return Error{Code::failed_precondition,
               "a migration between etcd and Quorate was interrupted in " + place.root.string() +
                   ", but its WAL is not in " + place.wal.string() +
                   ". Check --wal-dir, and that its disk is mounted"};
}

Result<std::vector<fs::path>> own_files(const Layout& place) {
  std::vector<fs::path> found;
  const std::pair<fs::path, NameTest> dirs[] = {{place.member, is_own_in_member},
                                                {place.wal, is_own_in_log}};
  for (const auto& [dir, is_own] : dirs) {
    const auto items = PosixDisk{}.list(dir);
    if (!items && items.error().code == Code::not_found) continue;
    if (!items) return items.error();
    for (const DirItem& item : *items) {
      // A lock holds no data. It may be the caller's, or be left from a first start that failed.
      if (is_own(item.name) && item.name != "LOCK") found.push_back(dir / item.name);
    }
  }
  return found;
}

Result<fs::path> set_snap_aside(const Layout& place) {
  const fs::path kept = next_move(place, Program::quorate).kept;
  const fs::path snap = place.member / kSnap;
  Status done = make_directory(place, kept);
  // A symbolic link may lead to another disk, which no file can leave by a rename.
  if (std::error_code ignored; done && fs::is_symlink(snap, ignored)) {
    done = move_durably(snap, kept / kSnap);
  } else if (done) {
    done = move_database(place, kept / kSnap);
  }
  if (!done) return done.error();
  return kept;
}

Result<fs::path> copy_snap_aside(const Layout& place) {
  const fs::path kept = next_move(place, Program::quorate).kept;
  Status done = make_directory(place, kept);
  if (done) done = make_directory(place, kept / kSnap);
  if (done) done = copy_synced(place.etcd_backend, kept / kSnap / "db");
  if (done) done = give_to_service(place, kept);
  if (done) done = sync_directories({kept / kSnap});
  if (done) return kept;
  std::error_code ignored;
  fs::remove_all(kept, ignored);
  return done.error();
}

}  // namespace quorate::datadir::etcd
