#include "server/datadir/etcd/take_over.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <vector>

#include "common/fs/posix_disk.h"
#include "common/text/hex.h"
#include "server/datadir/etcd/database.h"
#include "server/datadir/etcd/etcd_lock.h"
#include "server/datadir/etcd/etcd_log.h"
#include "server/datadir/etcd/from_etcd.h"
#include "server/datadir/etcd/switch_over.h"
#include "server/datadir/new_directory.h"

namespace quorate::datadir::etcd {
namespace fs = std::filesystem;

namespace {

constexpr std::chrono::seconds kReportInterval{2};

bool has_etcd_log(const fs::path& dir) {
  PosixDisk disk;
  const auto files = log_files(disk, dir);
  return files && !files->empty();
}

bool has_state_in_snap(const Layout& place) {
  const auto items = PosixDisk{}.list(place.etcd_backend.parent_path());
  if (!items) return true;
  return std::ranges::any_of(*items, [&](const DirItem& item) {
    if (item.name != place.etcd_backend.filename())
      return item.name.find(".snap") != item.name.npos;
    if (item.is_file && item.bytes == 0) return false;
    const auto database = Database::open(place.etcd_backend);
    // etcd 3.4 leaves the consistent index at 0 while it serves only v2.
    return !database || database->applied != Index{} || database->has_keys ||
           database->cluster_version != 0;
  });
}

bool has_snap_directory(const Layout& place) {
  std::error_code ignored;
  return fs::is_directory(place.etcd_backend.parent_path(), ignored);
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

}  // namespace

bool has_etcd_data(const Layout& place) {
  if (has_snap_directory(place)) {
    return has_etcd_log(place.wal) || has_etcd_log(place.member / "wal") ||
           has_state_in_snap(place);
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
  return Error{Code::failed_precondition,
               "it holds data of both etcd and Quorate. To use Quorate's, move " +
                   place.etcd_backend.parent_path().string() +
                   " out of it. To use etcd's, move these out: " + names};
}

Status take_over(const Layout& place, const Clock& clock, const Log& log, Start start) {
  if (is_switching(place)) log.info("finishing an interrupted migration between etcd and Quorate");
  if (const Status finished = finish_switch(place); !finished) return finished;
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
  if (has_snap_directory(place)) {
    if (const Status cleared = clear_failed_start(place, log); !cleared) return cleared;
  }
  // The member works without the guard, on a full disk for example. The next start tries again.
  if (const Status guarded = write_guard(place.member); !guarded) {
    log.warn("cannot guard the data directory against being opened by etcd",
             {{"error", guarded.error().message}});
  }
  return {};
}

}  // namespace quorate::datadir::etcd
