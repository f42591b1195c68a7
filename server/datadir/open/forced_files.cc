#include "server/datadir/open/forced_files.h"

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstdio>
#include <fcntl.h>
#include <stdexcept>
#include <string>

#include "common/ensure.h"
#include "common/fs/durable.h"
#include "common/text/go_text.h"
#include "common/text/hex.h"
#include "server/backend/snapshot/snapshot_meta.h"
#include "server/datadir/agreement.h"
#include "server/datadir/snapshot/snapshot_receiver.h"
#include "server/replica/apply/conf_state_json.h"
#include "server/wal/new_log.h"

namespace quorate::datadir {
namespace fs = std::filesystem;

namespace {

// Parses the file name of a completely received snapshot. The result has an empty `conf`.
std::optional<raft::SnapshotMeta> snapshot_named(const Layout& place, const fs::path& file) {
  const std::string name = file.stem().string();
  const auto dash = name.find('-');
  if (dash == std::string::npos) return {};
  const auto term = parse_hex(name.substr(0, dash));
  const auto index = parse_hex(name.substr(dash + 1));
  if (!term || !index || file != received_backend(place, Index{*index}, Term{*term})) return {};
  return raft::SnapshotMeta{Index{*index}, Term{*term}, {}};
}

Status exchange_directories(const fs::path& one, const fs::path& other) {
  if (::renameat2(AT_FDCWD, one.c_str(), AT_FDCWD, other.c_str(), RENAME_EXCHANGE) == 0) return {};
  return Error{Code::unavailable, "rename " + other.string() + ": " + go_errno(errno)};
}

}  // namespace

fs::path forced_mark(const Layout& place) {
  return place.member / "forced";
}

std::optional<Index> read_forced_mark(Disk& disk, const Layout& place) {
  const auto file = read_small_file(disk, forced_mark(place));
  if (!file) {
    throw std::runtime_error{file.error().message + ". That file records a start with " +
                             "--force-new-cluster: remove the flag, or make the file readable"};
  }
  const std::string text = file->value_or("");
  std::uint64_t last = 0;
  const bool is_number =
      std::from_chars(text.data(), text.data() + text.size(), last).ec == std::errc{};
  return is_number ? std::optional{Index{last}} : std::nullopt;
}

Status write_forced_mark(Disk& disk, const Layout& place, Index last) {
  return create_durably(disk, forced_mark(place), std::to_string(last.value()) + '\n');
}

std::optional<raft::Persist> record_of_received(Disk& disk, const Layout& place,
                                                const raft::Restored& raft) {
  raft::SnapshotMeta newest;
  const auto files = disk.list(place.received);
  if (!files) return {};
  for (const DirItem& file : *files) {
    const auto found = snapshot_named(place, place.received / file.name);
    if (found && found->index > newest.index) newest = *found;
  }
  if (newest.index <= raft.start_index || term_at(raft, newest.index) == newest.term) return {};
  backend::Database backend{received_backend(place, newest.index, newest.term).string(),
                            backend::Database::Access::read};
  const auto conf = replica::parse_conf_state(backend::meta_of(backend).conf_state);
  if (!conf) throw backend::SqliteError{backend.path() + ": " + conf.error().message};
  newest.conf = *conf;
  raft::Persist record;
  record.snapshot = newest;
  record.hard_state = raft::HardState{std::max(raft.hard_state.term, newest.term),
                                      raft.hard_state.vote, newest.index};
  return record;
}

Status change_identity(Disk& disk, const Clock& clock, wal::Options options,
                       const wal::Identity& identity, const raft::Restored& raft) {
  // The new WAL must have no gap after its start.
  ENSURE(raft.entries.empty() ||
         raft.entries.front().index.value() == raft.start_index.value() + 1);
  raft::Persist all;
  if (raft.start_index != Index{}) {
    all.snapshot = raft::SnapshotMeta{raft.start_index, raft.start_term, raft.conf};
  }
  all.entries = raft.entries;
  all.hard_state = raft.hard_state;
  const fs::path present = fs::canonical(options.dir);
  options.dir = present.string() + ".forced";
  std::error_code ignored;
  fs::remove_all(options.dir, ignored);
  Status done = wal::write_new_log(disk, clock, options, identity, all);
  if (done) done = exchange_directories(options.dir, present);
  if (done) {
    // The old WAL must stay until the exchange is durable.
    if (const Status synced = disk.sync_dir(present.parent_path()); !synced) return synced;
  }
  fs::remove_all(options.dir, ignored);
  return done;
}

}  // namespace quorate::datadir
