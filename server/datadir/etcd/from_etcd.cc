#include "server/datadir/etcd/from_etcd.h"

#include <algorithm>
#include <array>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "common/fs/posix_disk.h"
#include "common/text/hex.h"
#include "common/version.h"
#include "proto/raft.pb.h"
#include "server/backend/tables/schema.h"
#include "server/datadir/agreement.h"
#include "server/datadir/etcd/database.h"
#include "server/datadir/etcd/etcd_log.h"
#include "server/datadir/etcd/v2_replay.h"
#include "server/datadir/roster.h"
#include "server/datadir/snapshot/backend_filler.h"
#include "server/datadir/snapshot/copy_rows.h"
#include "server/datadir/snapshot/read_bucket.h"
#include "server/lease/record.h"
#include "server/membership/member_json.h"
#include "server/raft/configuration.h"
#include "server/replica/apply/conf_state_json.h"
#include "server/wal/writer.h"

namespace quorate::datadir::etcd {
namespace fs = std::filesystem;

namespace {

using replica::Bucket;
using replica::BucketChange;

constexpr std::size_t kLogBatchBytes = 1 << 20;

Error cannot_apply(const raft::Entry& entry, const std::string& why) {
  return {Code::unimplemented,
          "Raft log entry " + std::to_string(entry.index.value()) + " cannot be applied: " + why};
}

// An entry that the server cannot apply would stop it at every start.
Status check_known(const raft::Entry& entry) {
  if (entry.type != raft::EntryType::normal) {
    raftpb::ConfChange change;
    if (replica::decode_change(entry, change)) return {};
    return cannot_apply(entry, "it is a conf change that this version does not support");
  }
  if (entry.data.empty()) return {};
  const auto command = replica::decode_command(entry.data);
  return command ? Status{} : cannot_apply(entry, command.error().message);
}

bool is_about_members(const BucketChange& pair) {
  return pair.bucket == Bucket::members || pair.bucket == Bucket::members_removed ||
         (pair.bucket == Bucket::cluster && pair.key == "clusterVersion");
}

// The ids that the database lists as members or as removed members.
Result<std::set<MemberId>> recorded_members(const Database& database) {
  std::set<MemberId> ids;
  for (const Bucket bucket : {Bucket::members, Bucket::members_removed}) {
    const Status read = read_bucket(database.file, bucket, [&](const BucketChange& pair) {
      if (const auto id = parse_hex(pair.key)) ids.emplace(*id);
    });
    if (!read) return read.error();
  }
  return ids;
}

std::set<MemberId> ids_in(const raft::ConfState& conf) {
  std::set<MemberId> ids{conf.voters.begin(), conf.voters.end()};
  ids.insert(conf.learners.begin(), conf.learners.end());
  return ids;
}

class FromEtcd {
 public:
  FromEtcd(const Layout& from, const Layout& to) : from_{from}, to_{to} {}

  Result<Converted> run(Progress progress);

 private:
  Status read_log(Progress progress);
  Status open_database();
  Status load_snapshot();
  Status read_snap_file(const EtcdLog::Snapshot& snapshot,
                        FunctionRef<Status(const SnapFile&)> take);
  [[nodiscard]] bool is_backup() const;
  Status find_applied();
  Status read_buckets();
  Status replay_v2_store(FunctionRef<Status()> go_on);
  Status take_members_of_database();
  Status check_no_former_members();
  [[nodiscard]] Status check_state() const;
  [[nodiscard]] Status check_disks() const;
  Status write_log(FunctionRef<Status()> go_on);
  Status write_backend(FunctionRef<Status(std::uint64_t bytes)> progress);

  [[nodiscard]] fs::path snap_dir() const { return from_.etcd_backend.parent_path(); }
  [[nodiscard]] Error corrupt_database(const Error& found) const {
    return {found.code, database_path_.string() + " cannot be used: " + found.message};
  }

  const Layout& from_;
  const Layout& to_;
  PosixDisk disk_;
  std::optional<EtcdLog> log_;
  std::uint64_t log_bytes_ = 0;
  fs::path database_path_;
  std::optional<Database> database_;
  std::unique_ptr<V2Replay> v2_;  // null from cluster version 3.6 on
  Index snapshot_index_;
  std::uint64_t snap_file_bytes_ = 0;
  raft::SnapshotMeta applied_;
  std::vector<BucketChange> buckets_;  // all but the leases, which can be many
  Converted out_;
};

Result<Converted> FromEtcd::run(Progress progress) {
  Status done = read_log(progress);
  if (done) done = open_database();
  if (!done) return done.error();
  const std::uint64_t whole = log_bytes_ + database_->file.database_bytes();
  const auto go_on = [&] { return progress(log_bytes_, whole); };
  done = load_snapshot();
  if (done) done = find_applied();
  if (done) done = read_buckets();
  if (done) done = v2_ ? replay_v2_store(go_on) : take_members_of_database();
  if (done) done = check_state();
  if (done) done = check_disks();
  if (done) done = write_log(go_on);
  if (done) {
    done = write_backend(
        [&](std::uint64_t bytes) { return progress(std::min(log_bytes_ + bytes, whole), whole); });
  }
  if (!done) return done.error();
  return out_;
}

Status FromEtcd::read_log(Progress progress) {
  if (const Status found = check_has_log(from_); !found) return found;
  const auto files = log_files(disk_, from_.wal);
  if (!files) return files.error();
  for (const auto& file : *files) log_bytes_ += file.bytes;
  std::error_code error;
  const std::uintmax_t database_bytes = fs::file_size(from_.etcd_backend, error);
  const std::uint64_t whole = log_bytes_ + (error ? 0 : database_bytes);
  auto log =
      EtcdLog::read(disk_, from_.wal, [&](std::uint64_t bytes) { return progress(bytes, whole); });
  if (!log) return log.error();
  log_.emplace(std::move(*log));
  return {};
}

// etcd records a snapshot from the leader in its WAL, and only then renames INDEX.snap.db to db.
Status FromEtcd::open_database() {
  const Index needed = log_->snapshots().front().index;
  const fs::path received = snap_dir() / (name_part(needed.value()) + ".snap.db");
  database_path_ = from_.etcd_backend;
  auto database = Database::open(database_path_);
  std::error_code ignored;
  if (database && database->applied < needed && fs::exists(received, ignored)) {
    database_path_ = received;
    database = Database::open(received);
  }
  if (!database) return database.error();
  if (database->applied < needed) {
    return corrupt_database({Code::data_loss, "it ends at entry " +
                                                  std::to_string(database->applied.value()) +
                                                  ", but the WAL begins after entry " +
                                                  std::to_string(needed.value())});
  }
  database_.emplace(std::move(*database));
  return {};
}

// Like etcd, falls back on an older .snap file if the newest is corrupt. The WAL must then reach
// back to the older one.
Status FromEtcd::load_snapshot() {
  const auto& snapshots = log_->snapshots();
  snapshot_index_ = snapshots.front().index;
  if (database_->cluster_version >= kMinorWithoutV2) return log_->start_after(snapshots.front());
  const auto recorded = recorded_members(*database_);
  if (!recorded) return corrupt_database(recorded.error());
  Status newest;
  for (const EtcdLog::Snapshot& snapshot : snapshots) {
    v2_ = std::make_unique<V2Replay>(*recorded);
    const Status loaded =
        read_snap_file(snapshot, [this](const SnapFile& file) { return v2_->load(file); });
    if (!loaded && newest) newest = loaded;
    if (!loaded) continue;
    snapshot_index_ = snapshot.index;
    const Status continued = log_->start_after(snapshot);
    return continued || newest ? continued : newest;
  }
  return newest;
}

Status FromEtcd::read_snap_file(const EtcdLog::Snapshot& snapshot,
                                FunctionRef<Status(const SnapFile&)> take) {
  if (snapshot.index == Index{}) return {};
  const fs::path path = snap_dir() / snap_file_name(snapshot.index, snapshot.term);
  auto file = disk_.open(path, Disk::Access::read);
  if (!file) return file.error();
  std::error_code error;
  snap_file_bytes_ = fs::file_size(path, error);
  if (error) return Error{Code::unavailable, path.string() + ": " + error.message()};
  std::string bytes(snap_file_bytes_, '\0');
  if (const auto read = (*file)->read(0, bytes); !read) return read.error();
  auto parsed = parse_snap_file(bytes);
  if (parsed && (parsed->meta.index != snapshot.index || parsed->meta.term != snapshot.term)) {
    parsed = Error{Code::data_loss, "it contains a snapshot that does not match its name"};
  }
  const Status loaded = parsed ? take(*parsed) : Status{parsed.error()};
  if (loaded) return {};
  return Error{Code::data_loss, path.string() + " is corrupt: " + loaded.error().message};
}

// `etcdctl backup` of 3.4 and 3.5 leaves all conf changes out of the WAL, and gives the WAL or the
// snapshot another member id. A member that has any data finds itself in its snapshot, or else has
// the conf changes that founded its cluster.
bool FromEtcd::is_backup() const {
  const MemberId self = log_->identity().member;
  if (!v2_ || log_->last_index() == Index{}) return false;
  if (ids_in(v2_->conf()).contains(self) || v2_->members().is_removed(self)) return false;
  const auto stop_at_change = [](const raft::Entry& entry) {
    return entry.type == raft::EntryType::normal ? Status{} : Status{Error{Code::cancelled, {}}};
  };
  return log_->read_entries(snapshot_index_, log_->last_index(), stop_at_change).has_value();
}

// etcd writes its commit index lazily, so the database can be ahead of it. Some versions apply an
// entry before they write it, so after a crash the database can even be ahead of the WAL. That
// looks the same as an old copy of the WAL, which would lack votes and acknowledged entries.
Status FromEtcd::find_applied() {
  const bool is_backup = this->is_backup();
  const Index last = log_->last_index();
  // `etcdctl backup` of 3.4 numbers the entries anew, but leaves the database's index as it is.
  // Entry 1 is empty in a backup. It counts as applied, because a backend at 0 has no members.
  applied_.index = is_backup ? std::clamp(database_->applied, Index{1}, last) : database_->applied;
  raft::HardState state = log_->hard_state();
  const auto term = log_->term_at(applied_.index);
  // With the v2 store, the database's term can be missing or old.
  const bool has_term = term && (v2_ ? database_->term <= *term : database_->term == *term);
  if (!has_term && !(term && applied_.index <= state.commit)) {
    return Error{
        Code::failed_precondition,
        "its database has applied entry " + std::to_string(applied_.index.value()) +
            ", which its WAL lacks. Give etcd's --wal-dir, if it has one. If the WAL is the right "
            "one, start etcd once more, let it catch up, stop it with SIGTERM, and try again"};
  }
  applied_.term = *term;
  // A write puts its entries before its hard state. No vote of the newer term has left the member.
  const Term last_term = *log_->term_at(last);
  if (state.term < last_term) state = {last_term, MemberId{}, state.commit};
  state.commit = std::max(state.commit, applied_.index);
  out_ = {log_->identity(), state, applied_.index, last, log_->is_torn(), is_backup};
  return {};
}

Status FromEtcd::read_buckets() {
  const auto keep = [&](BucketChange pair) {
    if (!v2_ || !is_about_members(pair)) buckets_.push_back(std::move(pair));
  };
  for (const Bucket bucket : backend::kBuckets) {
    const Status read =
        bucket == Bucket::lease ? Status{} : read_bucket(database_->file, bucket, keep);
    if (!read) return corrupt_database(read.error());
  }
  return {};
}

Status FromEtcd::replay_v2_store(FunctionRef<Status()> go_on) {
  const Status replayed =
      log_->read_entries(snapshot_index_, applied_.index, [&](const raft::Entry& entry) -> Status {
        const Status applied = v2_->apply(entry);
        return applied ? go_on() : cannot_apply(entry, applied.error().message);
      });
  if (!replayed) return replayed;
  // Raft needs a voter at every entry. --force-new-cluster replaces this one.
  if (out_.is_backup && v2_->conf().voters.empty()) v2_->add_absent_voter(out_.identity.member);
  const auto pairs = v2_->buckets();
  if (!pairs) return pairs.error();
  buckets_.insert(buckets_.end(), pairs->begin(), pairs->end());
  applied_.conf = v2_->conf();
  return {};
}

// As etcd 3.7 does. The database's own confState can date from before a restore.
Status FromEtcd::take_members_of_database() {
  for (const BucketChange& pair : buckets_) {
    if (pair.bucket != Bucket::members) continue;
    const auto parsed = membership::parse_member(*pair.value);
    if (!parsed) return corrupt_database(parsed.error());
    auto& list = parsed->member.is_learner ? applied_.conf.learners : applied_.conf.voters;
    list.push_back(parsed->member.id);
  }
  applied_.conf = raft::sorted(std::move(applied_.conf));
  return database_->cluster_version == kMinorWithoutV2 ? check_no_former_members() : Status{};
}

// A database that came from etcd before 3.5.26 can list members that were removed long ago. etcd
// 3.6 works all the same, because it takes Raft's configuration from its snapshot and its WAL.
// Whether etcd refused an addition depends on its flags. So every addition counts here: a refused
// member is not in the database anyway.
Status FromEtcd::check_no_former_members() {
  std::set<MemberId> known;
  Status read = read_snap_file(log_->snapshots().front(), [&](const SnapFile& file) {
    known = ids_in(file.meta.conf);
    return Status{};
  });
  const auto follow = [&](const raft::Entry& entry) {
    raftpb::ConfChange change;
    if (entry.type == raft::EntryType::normal) return Status{};
    if (!replica::decode_change(entry, change)) return check_known(entry);
    const MemberId id{change.node_id()};
    if (change.type() == raftpb::ConfChangeRemoveNode) {
      known.erase(id);
    } else if (change.type() != raftpb::ConfChangeUpdateNode) {
      known.insert(id);
    }
    return Status{};
  };
  if (read) read = log_->read_entries(snapshot_index_, applied_.index, follow);
  if (!read) return {};  // only the database is left
  for (const MemberId id : applied_.conf.voters) {
    if (known.contains(id)) continue;
    return Error{Code::failed_precondition,
                 "its database lists member " + to_hex(id) +
                     ", which Raft does not know. Start etcd, run `etcdctl member remove " +
                     to_hex(id) + "`, and try again"};
  }
  return {};
}

// Runs the checks of the server's start now, while etcd's directory is still in place.
Status FromEtcd::check_state() const {
  replica::Restored state;
  state.buckets = buckets_;
  state.buckets.push_back({Bucket::meta, "confState", replica::to_json(applied_.conf)});
  if (const Status sound = check_buckets(state.buckets); !sound) {
    return corrupt_database(sound.error());
  }
  const auto roster = read_roster({.applied = applied_.index}, state.buckets);
  if (!roster) return corrupt_database(roster.error());
  OfflineMachine offline;
  const auto restored = offline.machine.restore_state(state);
  if (!restored) return corrupt_database(restored.error());
  // A cluster has version 3.0 until all of its members have started.
  const std::string& version = offline.machine.cluster_version();
  const Minor minor = minor_of(version);
  if (minor == 0 || minor >= kOldestMinor) return {};
  return Error{Code::failed_precondition,
               "its cluster has version " + version + ". Upgrade all members to etcd 3.4 first"};
}

// An estimate. If the disk fills up all the same, the conversion fails and nothing is lost.
Status FromEtcd::check_disks() const {
  const std::uint64_t log_bytes = log_->bytes_after(applied_.index);
  const auto check = [&](std::uint64_t key_bytes) {
    return check_space(to_.member, key_bytes + key_bytes / 4 + snap_file_bytes_);
  };
  // Most of a database can be free pages. Count its keys only if that makes a difference.
  if (!check(database_->file.database_bytes())) {
    const auto key_bytes = database_->count_key_bytes();
    if (!key_bytes) return corrupt_database(key_bytes.error());
    if (const Status fits = check(*key_bytes); !fits) return fits;
  }
  return check_space(to_.wal, log_bytes);
}

Status FromEtcd::write_log(FunctionRef<Status()> go_on) {
  const SystemClock clock;
  wal::Writer::Start start;
  start.identity = out_.identity;
  wal::Writer writer{disk_, clock, wal::Options{.dir = to_.wal}, std::move(start)};
  raft::Persist batch;
  std::size_t batch_bytes = 0;
  const auto write = [&]() -> Status {
    const std::array<const raft::Persist*, 1> batches{&batch};
    if (const Status space = writer.make_space(batches); !space) return space;
    if (const auto written = writer.write(batches); !written) return written.error();
    batch = {};
    batch_bytes = 0;
    return go_on();
  };
  if (applied_.index != Index{}) batch.snapshot = applied_;
  if (const Status begun = writer.begin_segment(); !begun) return begun;
  const Status copied = log_->read_entries(applied_.index, out_.last, [&](raft::Entry entry) {
    if (const Status known = check_known(entry); !known) return known;
    batch_bytes += sizeof entry + entry.data.size();
    batch.entries.push_back(std::move(entry));
    return batch_bytes < kLogBatchBytes ? Status{} : write();
  });
  if (!copied) return copied;
  batch.hard_state = out_.hard_state;
  return write();
}

Status FromEtcd::write_backend(FunctionRef<Status(std::uint64_t bytes)> progress) {
  {
    backend::RowLoader rows{to_.backend.string()};
    // etcd creates its buckets only after its WAL.
    const auto last = database_->has_keys ? copy_rows(database_->file, rows, progress)
                                          : Result<mvcc::Row::Fields>{mvcc::Row::Fields{}};
    if (!last && last.error().code == Code::data_loss) return corrupt_database(last.error());
    if (!last) return last.error();
    rows.finish();
  }
  BackendFiller filler{to_.backend, applied_.index, applied_.term};
  Status leases;
  const Status read = read_bucket(database_->file, Bucket::lease, [&](BucketChange pair) {
    const auto record = lease::parse_record(pair.key, *pair.value);
    if (!record) leases = record.error();
    filler.add(std::move(pair));
  });
  if (!read || !leases) return corrupt_database(read ? leases.error() : read.error());
  for (BucketChange& pair : buckets_) filler.add(std::move(pair));
  if (applied_.index != Index{}) {
    filler.add({Bucket::meta, "confState", replica::to_json(applied_.conf)});
  }
  if (v2_) filler.add(v2_->v2_store());
  filler.finish();
  return {};
}

}  // namespace

Status check_has_log(const Layout& from) {
  PosixDisk disk;
  const auto files = log_files(disk, from.wal);
  if (!files) return files.error();
  if (files->empty()) {
    return Error{Code::not_found, "its WAL is missing: " + from.wal.string() +
                                      " holds none, and the database alone may lack writes. Check "
                                      "--wal-dir (for a restore, --source-wal-dir), and that its "
                                      "disk is mounted. If member/snap/db is a snapshot, "
                                      "give that file to `quoratectl snapshot restore`"};
  }
  return {};
}

Result<Converted> convert_from_etcd(const Layout& from, const Layout& to, Progress progress) try {
  return FromEtcd{from, to}.run(progress);
} catch (const backend::SqliteError& error) {
  const bool is_full = error.cause() == backend::SqliteError::Cause::full;
  return Error{is_full ? Code::resource_exhausted : Code::unavailable, error.what()};
}

}  // namespace quorate::datadir::etcd
