#include "server/datadir/etcd/take_over.h"

#include <algorithm>
#include <chrono>
#include <fcntl.h>
#include <string>
#include <vector>

#include "common/fs/durable.h"
#include "common/fs/held_directory.h"
#include "common/fs/posix_disk.h"
#include "common/text/hex.h"
#include "server/backend/snapshot/snapshot_meta.h"
#include "server/backend/sqlite/backend_link.h"
#include "server/backend/sqlite/sqlite.h"
#include "server/datadir/etcd/database.h"
#include "server/datadir/etcd/etcd_lock.h"
#include "server/datadir/etcd/etcd_log.h"
#include "server/datadir/etcd/from_etcd.h"
#include "server/datadir/etcd/switch_over.h"
#include "server/datadir/guard.h"
#include "server/wal/new_log.h"

namespace quorate::datadir::etcd {
namespace fs = std::filesystem;

namespace {

constexpr std::chrono::seconds kReportInterval{2};

bool has_etcd_log(const fs::path& dir) {
  PosixDisk disk;
  const auto files = log_files(disk, dir);
  return files && !files->empty();
}

bool has_any_etcd_log(const Layout& place) {
  return has_etcd_log(place.wal) || has_etcd_log(place.member / "wal");
}

bool is_unused_database(const fs::path& path) {
  std::error_code ignored;
  if (fs::file_size(path, ignored) == 0) return true;
  const auto database = Database::open(path);
  // etcd 3.4 leaves the consistent index at 0 while it serves only v2.
  return database && database->applied == Index{} && !database->has_keys &&
         database->cluster_version == 0;
}

Status convert_in_place(const Layout& place, const Clock& clock, const Log& log, Start start) {
  log.info("taking over etcd's data directory", {{"data-dir", place.root.string()}});
  const Clock::Steady begun = clock.now();
  Clock::Steady reported = begun;
  const auto progress = [&](std::uint64_t done, std::uint64_t whole) {
    if (clock.now() - reported < kReportInterval) return Status{};
    reported = clock.now();
    log.info("converting etcd's data", {{"done-bytes", done}, {"total-bytes", whole}});
    return Status{};
  };
  Converted member;
  const auto kept = switch_over(place, Program::quorate, [&](const Layout& parts) -> Status {
    const auto converted = convert_from_etcd(place, parts, progress);
    if (!converted) return converted.error();
    member = *converted;
    if (!member.is_backup || start == Start::forced) return {};
    return Error{Code::failed_precondition,
                 "it was made by etcd's old `backup` command, so it belongs to no cluster. Start "
                 "once with --force-new-cluster"};
  });
  if (!kept) return kept.error();
  if (member.was_torn) log.info("skipped the incomplete last write of etcd's WAL");
  const std::vector<std::string> kept_dirs{kept->begin(), kept->end()};
  log.info("took over etcd's data directory",
           {{"cluster-id", to_hex(member.identity.cluster)},
            {"local-member-id", to_hex(member.identity.member)},
            {"term", member.hard_state.term.value()},
            {"applied-index", member.applied.value()},
            {"last-index", member.last.value()},
            {"etcd-files-kept-in", kept_dirs},
            {"took", std::chrono::nanoseconds{clock.now() - begun}}});
  return {};
}

// Without the guard, etcd creates an empty database before it fails on Quorate's WAL.
Status clear_failed_start(const Layout& place, const Log& log) {
  const auto lock = EtcdLock::take(place);
  if (!lock) return lock.error();
  const auto kept = set_snap_aside(place);
  if (!kept) return kept.error();
  log.warn("etcd was started in this data directory and stored nothing; moved its files aside",
           {{"etcd-files-kept-in", kept->string()}});
  return {};
}

// A file that differs from the backend is kept, whatever it holds: it may be a user's only backup.
Status clear_backend_copy(const Layout& place, const Log& log) {
  if (PosixDisk disk; stands_for_backend(place.etcd_backend)) {
    if (backend::make_hard_link(place.backend)) return {};
    return remove_durably(disk, place.etcd_backend);
  }
  const auto kept = set_snap_aside(place);
  if (!kept) return kept.error();
  log.warn(
      "member/snap/db differs from table.db, and is not used; moved it aside. Delete it, or "
      "restore it with `quoratectl snapshot restore --skip-hash-check`",
      {{"path", (*kept / "snap" / "db").string()}});
  return {};
}

// False if table.db-wal or the WAL has writes that would change the data of snap/db, or may have.
bool is_link_up_to_date(const Layout& place) try {
  const auto log = wal::read_closed_log(place.wal);
  if (!log || backend::has_pages_ahead(place.backend)) return false;
  backend::remove_stopper(place.etcd_backend);
  backend::Database link{place.etcd_backend.string(), backend::Database::Access::read};
  return backend::meta_of(link).applied.value() >= log->start_index.value() + log->entries.size();
} catch (const backend::SqliteError&) {
  return false;
}

// Nothing proves that snap/db is the file that table.db was. It may be a backup, and then the
// member's later writes would spoil the only copy.
Status take_data_from_link(const Layout& place, const Log& log) {
  if (!is_link_up_to_date(place)) {
    const auto kept = copy_snap_aside(place);
    if (!kept) {
      return Error{kept.error().code,
                   "table.db is empty or missing, and member/snap/db may be a backup: " +
                       kept.error().message + ". Free space for the copy. If that file is this " +
                       "member's own backend, you may instead rename it to table.db"};
    }
    log.warn("member/snap/db may lack later writes; kept a copy, in case it is a backup",
             {{"path", (*kept / "snap" / "db").string()}});
  }
  PosixDisk disk;
  if (Status moved = rename_durably(disk, place.etcd_backend, place.backend); !moved) return moved;
  (void)backend::make_hard_link(place.backend);
  log.warn("table.db was empty or missing; using the data in member/snap/db");
  return {};
}

}  // namespace

Snap examine_snap(const Layout& layout) {
  const fs::path& database = layout.etcd_backend;
  std::error_code ignored;
  if (!fs::is_directory(database.parent_path(), ignored) || has_link(layout)) {
    return Snap::guard;
  }
  const auto items = PosixDisk{}.list(database.parent_path());
  const auto is_snap_file = [](const DirItem& item) {
    return item.name.ends_with(".snap") || item.name.ends_with(".snap.db") ||
           item.name.ends_with(".snap.broken");
  };
  if (!items || std::ranges::any_of(*items, is_snap_file)) return Snap::foreign;
  if (fs::symlink_status(database, ignored).type() == fs::file_type::not_found) return Snap::empty;
  if (has_backend_copy(layout)) return Snap::backend_copy;
  return is_unused_database(database) ? Snap::failed_start : Snap::foreign;
}

bool has_etcd_data(const Layout& place) {
  const Snap snap = examine_snap(place);
  if (snap != Snap::guard && snap != Snap::backend_copy) {
    return snap == Snap::foreign || has_any_etcd_log(place);
  }
  std::error_code ignored;
  return !fs::exists(place.backend, ignored) && has_etcd_log(place.wal);
}

Status check_only_etcds(const Layout& place) {
  const auto files = own_files(place);
  if (!files) return files.error();
  if (files->empty()) return {};
  std::string names;
  for (const fs::path& file : *files) names += (names.empty() ? "" : ", ") + file.string();
  if (std::error_code ignored;
      fs::exists(place.etcd_backend, ignored) && !has_any_etcd_log(place)) {
    return Error{Code::failed_precondition,
                 "it holds data of both etcd and Quorate: a snapshot or another file was put at " +
                     place.etcd_backend.string() + ". Move " +
                     place.etcd_backend.parent_path().string() +
                     " out of the directory. The member then starts without that file. To use the "
                     "snapshot instead, run `quoratectl snapshot restore` on it"};
  }
  return Error{Code::failed_precondition,
               "it holds data of both etcd and Quorate. To use Quorate's, move " +
                   place.etcd_backend.parent_path().string() +
                   " out of it. To use etcd's, move these out: " + names};
}

Status claim_backend(const Layout& place, const Log& log, Start start) {
  // In a container's image, the first open for writing copies the file to the upper layer, and
  // separates it from its other names (Linux's overlayfs.rst, "Non-standard behavior"). That must
  // happen before the link is checked.
  (void)Descriptor::open(place.backend, O_RDWR);
  const bool is_in_link = name_with_data(place.backend) != place.backend;
  if (std::error_code ignored; fs::exists(place.backend, ignored) || has_log(place)) {
    return is_in_link ? take_data_from_link(place, log) : check_not_overwritten(place);
  }
  // An operator may have deleted table.db and the WAL to wipe the member, and the start then moves
  // snap/db aside. But --force-new-cluster asks to keep the data.
  const bool would_hide_data = start == Start::forced ? is_sqlite_database(place.etcd_backend)
                                                      : is_in_link && !has_backend_copy(place);
  if (!would_hide_data) return {};
  return Error{Code::failed_precondition,
               place.etcd_backend.string() +
                   " holds a backend, but table.db and the WAL are missing. Check --wal-dir, and "
                   "that its disk is mounted. To use that file alone, run `quoratectl snapshot "
                   "restore --skip-hash-check` on it. To start without its data, move it away"};
}

// The member works without the guard, on a full disk for example. The next start tries again.
void repair_guard(const Layout& place, const Log& log) {
  // Root's new files in a held directory go to its owner, who must be able to look into `snap`.
  const auto held = HeldDirectory::hold(place.member, "wal");
  Status done = held ? Status{} : held.error();
  if (done && examine_snap(place) == Snap::backend_copy) done = clear_backend_copy(place, log);
  if (done) done = write_guard(place.member);
  if (done) return;
  log.warn("cannot guard the data directory against being opened by etcd",
           {{"error", done.error().message}});
}

Status take_over(const Layout& place, const Clock& clock, const Log& log, Start start) {
  if (is_switching(place)) log.info("finishing an interrupted migration between etcd and Quorate");
  if (const Status finished = finish_switch(place); !finished) return finished;
  if (const Status own = claim_backend(place, log, start); !own) return own;
  if (has_etcd_data(place)) {
    const auto lock = EtcdLock::take(place);
    Status done = lock ? check_only_etcds(place) : Status{lock.error()};
    if (done) done = check_has_log(place);
    if (done) done = convert_in_place(place, clock, log, start);
    if (done || is_switching(place) || !has_etcd_data(place)) return done;
    return Error{done.error().code, "cannot take over etcd's data directory " +
                                        place.root.string() + ": " + done.error().message +
                                        ". etcd's files are unchanged"};
  }
  if (examine_snap(place) == Snap::failed_start) {
    if (const Status cleared = clear_failed_start(place, log); !cleared) return cleared;
  }
  repair_guard(place, log);
  return {};
}

}  // namespace quorate::datadir::etcd
