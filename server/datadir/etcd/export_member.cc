#include "server/datadir/etcd/export_member.h"

#include <atomic>
#include <cerrno>
#include <cstdlib>
#include <stdexcept>
#include <string>
#include <utility>

#include "common/boltfile/trailer.h"
#include "common/fs/copy_file.h"
#include "common/fs/parent_directories.h"
#include "common/fs/scratch_directory.h"
#include "common/text/hex.h"
#include "server/backend/snapshot/etcd_snapshot.h"
#include "server/backend/sqlite/backend_link.h"
#include "server/datadir/agreement.h"
#include "server/datadir/backend_facts.h"
#include "server/datadir/directory_lock.h"
#include "server/datadir/etcd/etcd_lock.h"
#include "server/datadir/etcd/from_etcd.h"
#include "server/datadir/etcd/switch_over.h"
#include "server/datadir/etcd/take_over.h"
#include "server/datadir/guard.h"
#include "server/datadir/new_directory.h"
#include "server/datadir/snapshot/apply_entries.h"
#include "server/datadir/snapshot/check_copy.h"
#include "server/datadir/snapshot/snapshot_receiver.h"
#include "server/wal/new_log.h"

namespace quorate::datadir {
namespace fs = std::filesystem;

namespace {

constexpr std::size_t kExportChunkBytes = std::size_t{1} << 20;

Error in_use(const Layout& member) {
  return {Code::failed_precondition,
          member.root.string() +
              " is in use by a running server: stop it first, take a snapshot of it with "
              "`snapshot save`, or copy the directory and name the copy"};
}

Result<wal::Contents> read_whole_log(const Layout& member) {
  if (!has_log(member)) {
    return Error{Code::not_found, member.wal.string() +
                                      " contains no WAL, and the backend alone may lack writes. If "
                                      "the server had a --wal-dir, name it with --source-wal-dir"};
  }
  return wal::read_closed_log(member.wal);
}

// SQLite creates files beside the backend even when it only reads, so give it a copy.
Status copy_closed_backend(const fs::path& backend, const fs::path& copy) {
  if (Status copied = copy_for_scratch(name_with_data(backend), copy); !copied) return copied;
  if (!has_write_ahead(backend)) return {};
  return copy_for_scratch(backend.string() + "-wal", copy.string() + "-wal");
}

// These two write `copy.backend`, and return the WAL that continues it.
Result<wal::Contents> copy_own(const Layout& member, const Layout& copy) {
  auto log = read_whole_log(member);
  if (!log) return log;
  std::error_code ignored;
  const fs::path received = received_backend(member, log->start_index, log->start_term);
  const fs::path& backend = fs::exists(received, ignored) ? received : member.backend;
  const Status copied = copy_closed_backend(backend, copy.backend);
  if (!copied) return copied.error();
  if (is_of_one_moment(copy.backend)) return log;
  // The write-ahead file may be from after a checkpoint that the copy of the backend has missed.
  // The WAL has its writes too.
  for (const char* ending : {"", "-wal", "-shm"})
    fs::remove(copy.backend.string() + ending, ignored);
  const Status alone = copy_for_scratch(name_with_data(backend), copy.backend);
  if (!alone) return alone.error();
  if (is_of_one_moment(copy.backend)) return log;
  return Error{Code::data_loss,
               backend.string() +
                   " contradicts its manifest: it is corrupt, or it was copied while its server "
                   "wrote to it and is inconsistent. Use another copy, or a snapshot"};
}

Result<wal::Contents> copy_etcds(const Layout& member, const Layout& copy,
                                 FunctionRef<Status()> go_on) {
  const auto refusal = [&](const Error& found) {
    return Error{found.code, "cannot read etcd's data directory " + member.root.string() + ": " +
                                 found.message};
  };
  const auto lock = etcd::EtcdLock::take(member);
  if (!lock) return lock.error();
  if (const Status alone = etcd::check_only_etcds(member); !alone) return refusal(alone.error());
  const auto converted =
      etcd::convert_from_etcd(member, copy, [&](std::uint64_t, std::uint64_t) { return go_on(); });
  if (!converted) return refusal(converted.error());
  return read_whole_log(copy);
}

Status bring_up_to_date(const Layout& member, wal::Contents contents, const fs::path& backend,
                        FunctionRef<Status()> go_on) {
  const auto cluster = cluster_of_backend(backend);
  if (cluster && *cluster != contents.identity.cluster) {
    return Error{Code::data_loss, "the WAL in " + member.wal.string() + " belongs to cluster " +
                                      to_hex(contents.identity.cluster) + ", but " +
                                      member.backend.string() + " to cluster " + to_hex(*cluster)};
  }
  raft::Restored log{.hard_state = contents.hard_state,
                     .start_index = contents.start_index,
                     .start_term = contents.start_term,
                     .entries = std::move(contents.entries)};
  if (const Status sound = check_log(member, log); !sound) return sound;
  return apply_entries(backend, std::move(log), member, go_on);
}

Error unsound_backend(const fs::path& backend, const std::string& what) {
  std::string text = backend.string() + " is corrupt: " + what +
                     ". Use another member's data directory, or a snapshot";
  if (has_write_ahead(backend)) {
    text += ". If the server ran while it was copied, try a copy of this file without " +
            backend.filename().string() + "-wal beside it";
  }
  return {Code::data_loss, std::move(text)};
}

// The error without the name of the temporary copy.
std::string finding_in(const backend::SqliteError& error, const fs::path& copy) {
  std::string text = error.what();
  for (const char* const joint : {": ", " is corrupt: "}) {
    const std::string named = copy.string() + joint;
    if (text.starts_with(named)) return text.substr(named.size());
  }
  return text;
}

// `copy` is a copy of `backend`, which errors name.
Result<LoneBackend> check_lone_backend(const fs::path& backend, const fs::path& copy) try {
  check_structure(copy);
  const bool is_consistent = is_of_one_moment(copy);
  if (!is_consistent) accept_mixed_moments(copy);
  const auto applied = load_without_log(copy);
  if (!applied) return unsound_backend(backend, applied.error().message);
  if (*applied == Index{}) {
    return Error{Code::failed_precondition,
                 backend.string() +
                     " holds no data yet. Fetch the member's whole data directory, " +
                     "or at least table.db-wal as well"};
  }
  const auto revision = check_revisions(copy);
  if (!revision) return unsound_backend(backend, revision.error().message);
  return LoneBackend{*revision, is_consistent};
} catch (const std::runtime_error& error) {
  std::string text = error.what();
  if (text.starts_with(copy.string())) text.replace(0, copy.string().size(), backend.string());
  const auto* const sqlite = dynamic_cast<const backend::SqliteError*>(&error);
  if (sqlite == nullptr || sqlite->cause() != backend::SqliteError::Cause::corrupt) {
    return Error{Code::unavailable, std::move(text)};
  }
  return unsound_backend(backend, finding_in(*sqlite, copy));
}

Status write_snapshot(const fs::path& backend, FunctionRef<Status()> go_on,
                      FunctionRef<Status(std::string_view)> sink) {
  const std::atomic<bool> is_cancelled{false};
  backend::EtcdSnapshot snapshot{backend.string(), is_cancelled};
  auto writer = snapshot.plan();
  if (!writer) return writer.error();
  boltfile::Sha256 hash;
  const auto take = [&](std::string_view chunk) {
    hash.add(chunk);
    const Status wanted = go_on();
    return wanted ? sink(chunk) : wanted;
  };
  if (const Status written = writer->write_to(take, kExportChunkBytes); !written) return written;
  const auto digest = hash.finish();
  return sink({reinterpret_cast<const char*>(digest.data()), digest.size()});
}

}  // namespace

Result<LogEnd> export_member(const Layout& member, const fs::path& scratch,
                             FunctionRef<Status()> go_on,
                             FunctionRef<Status(std::string_view)> sink) try {
  const DirectoryLock lock{member};
  if (lock.is_in_use()) return in_use(member);
  if (etcd::is_switching(member)) {
    return Error{Code::failed_precondition,
                 "a migration between etcd and Quorate was interrupted in " + member.root.string() +
                     ". Start quorate on it, or run `migrate to-etcd`, to finish the migration"};
  }
  if (const Status own = check_not_overwritten(member); !own) return own.error();
  const auto directory = ScratchDirectory::create_in(scratch);
  if (!directory) return directory.error();
  const Layout copy{directory->path(), {}};
  if (const Status made = make_with_parents(copy.wal); !made) return made.error();
  const fs::path& backend = copy.backend;
  const bool is_etcds = etcd::has_etcd_data(member);
  LogEnd end;
  try {
    auto log = is_etcds ? copy_etcds(member, copy, go_on) : copy_own(member, copy);
    if (!log) return log.error();
    // A copied directory may have no lock to hold, so a server may have started meanwhile.
    if (DirectoryLock{member}.is_in_use()) return in_use(member);
    end = log->entries.empty() ? LogEnd{log->start_term, log->start_index}
                               : LogEnd{log->entries.back().term, log->entries.back().index};
    const Status applied = bring_up_to_date(member, std::move(*log), backend, go_on);
    if (!applied) return applied.error();
  } catch (const backend::SqliteError& error) {
    if (error.cause() != backend::SqliteError::Cause::corrupt) throw;
    return unsound_backend(member.backend, finding_in(error, backend));
  }
  if (!is_etcds) {
    const auto whole = check_revisions(backend);
    if (!whole) return unsound_backend(member.backend, whole.error().message);
  }
  if (const Status written = write_snapshot(backend, go_on, sink); !written) return written.error();
  return end;
} catch (const std::runtime_error& error) {
  return Error{Code::unavailable, "cannot read " + member.root.string() + ": " + error.what()};
}

bool has_write_ahead(const fs::path& backend) {
  std::error_code error;
  return (fs::exists(backend.string() + "-wal", error) || error) && !backend::has_stopper(backend);
}

Result<LoneBackend> export_backend(const fs::path& backend, const fs::path& scratch,
                                   FunctionRef<Status()> go_on,
                                   FunctionRef<Status(std::string_view)> sink) try {
  const auto directory = ScratchDirectory::create_in(scratch);
  if (!directory) return directory.error();
  const fs::path copy = directory->path() / "table.db";
  if (const Status copied = copy_closed_backend(backend, copy); !copied) return copied.error();
  if (const Status wanted = go_on(); !wanted) return wanted.error();
  auto found = check_lone_backend(backend, copy);
  if (!found) return found;
  if (!found->is_of_one_moment && has_write_ahead(backend)) {
    return unsound_backend(backend, "it is an inconsistent copy");
  }
  if (const Status written = write_snapshot(copy, go_on, sink); !written) return written.error();
  return found;
} catch (const std::runtime_error& error) {
  return Error{Code::unavailable, "cannot read " + backend.string() + ": " + error.what()};
}

}  // namespace quorate::datadir
