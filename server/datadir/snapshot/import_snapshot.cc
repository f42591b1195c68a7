#include "server/datadir/snapshot/import_snapshot.h"

#include <algorithm>
#include <future>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include "common/boltfile/cursor.h"
#include "common/boltfile/file_writer.h"
#include "common/fs/posix_disk.h"
#include "common/text/hex.h"
#include "server/backend/snapshot/row_loader.h"
#include "server/backend/tables/schema.h"
#include "server/datadir/new_directory.h"
#include "server/datadir/snapshot/backend_filler.h"
#include "server/datadir/snapshot/copy_rows.h"
#include "server/datadir/snapshot/kept_rows.h"
#include "server/datadir/snapshot/kubernetes_keys.h"
#include "server/datadir/snapshot/missing_leases.h"
#include "server/datadir/snapshot/read_bucket.h"
#include "server/datadir/snapshot/unversioned_state.h"
#include "server/lease/record.h"
#include "server/membership/member_json.h"
#include "server/replica/apply/conf_state_json.h"
#include "server/v2store/stored_node.h"
#include "server/wal/new_log.h"

namespace quorate::datadir {
namespace {

using replica::Bucket;
using replica::BucketChange;

constexpr const char* kScheduled = "scheduledCompactRev";
constexpr const char* kFinished = "finishedCompactRev";

class Import {
 public:
  Import(const SnapshotImport& import, const Clock& clock, const Log& log)
      : import_{import}, clock_{clock}, log_{log} {}

  Status run();

 private:
  Status copy();
  Status read_leases();
  Status copy_keys();
  Status copy_snapshot_rows(mvcc::Row::Fields& last, backend::RowLoader& rows);
  Status copy_with_later_rows(mvcc::Row::Fields& last, backend::RowLoader& rows);
  Status report(std::uint64_t done_bytes, std::uint64_t whole_bytes) const;
  void add_row(const mvcc::StoredRow& row, mvcc::Row::Fields& last, backend::RowLoader& rows);
  void skip_revisions(Revision newest, const mvcc::Row::Fields& last, backend::RowLoader& rows);
  // The target is a BackendFiller or an UnversionedState.
  Status copy_buckets(auto& target) const;
  Status copy_v2_store(auto& target) const;
  void begin_cluster(BackendFiller& backend) const;
  void grant_missing_leases(BackendFiller& backend) const;
  Status write_log() const;
  void warn_of_bump() const;
  void warn_of_leases() const;
  void warn_of_content() const;
  void warn_of_members() const;
  void report_owner() const;

  [[nodiscard]] std::string name() const {
    return import_.name.empty() ? import_.snapshot.string() : import_.name;
  }
  [[nodiscard]] Revision meta_revision(std::string_view key) const;
  [[nodiscard]] Revision compacted() const;
  [[nodiscard]] bool is_bumped_unasked() const { return bumped_ && !import_.revisions_skipped; }
  [[nodiscard]] Index applied() const;
  static constexpr Term kTerm{1};

  const SnapshotImport& import_;
  const Clock& clock_;
  const Log& log_;
  std::unique_ptr<NewDirectory> directory_;
  std::optional<SnapshotFile> snapshot_;
  std::stop_source is_stopped_;     // stops the thread that checks the hash
  std::vector<BucketChange> meta_;  // how far the keys are compacted
  std::optional<Revision> bumped_;  // the new revision, if revisions are skipped
  Revision last_row_;               // its revision, before that
  KubernetesKeys kubernetes_;
  MissingLeases missing_;
  UnversionedState unversioned_;  // only with later changes
};

Status Import::run() {
  auto directory = NewDirectory::begin(import_.place);
  if (!directory) return directory.error();
  directory_ = std::move(*directory);
  log_.info("restoring snapshot", {{"path", name()},
                                   {"wal-dir", import_.place.wal.string()},
                                   {"data-dir", import_.place.root.string()}});
  auto snapshot = SnapshotFile::open(import_.snapshot, import_.hash_check);
  if (!snapshot) return snapshot.error();
  snapshot_.emplace(std::move(*snapshot));
  std::future<Status> hash;  // computed in parallel with the copy
  if (import_.hash_check == HashCheck::on) {
    hash = std::async(std::launch::async,
                      [this] { return snapshot_->check_hash(is_stopped_.get_token()); });
  }
  const Status copied = copy();
  if (!copied && copied.error().code == Code::cancelled) is_stopped_.request_stop();
  const Status sound = hash.valid() ? hash.get() : Status{};
  // Check this first: if the file changed, any corruption that was found may be an unfinished
  // write.
  if (const Status unchanged = snapshot_->check_unchanged(); !unchanged) return unchanged;
  if (!sound) return sound;
  if (!copied) return copied;
  if (const Status written = write_log(); !written) return written;
  if (const Status finished = directory_->finish(); !finished) return finished;
  warn_of_bump();
  warn_of_leases();
  warn_of_content();
  if (!import_.is_dry_run) warn_of_members();
  report_owner();
  log_.info("restored snapshot", {{"path", name()},
                                  {"wal-dir", import_.place.wal.string()},
                                  {"data-dir", import_.place.root.string()}});
  return {};
}

Status Import::copy() {
  const auto keep = [this](BucketChange pair) { meta_.push_back(std::move(pair)); };
  if (const Status read = read_bucket(snapshot_->file(), Bucket::meta, keep); !read) return read;
  if (const Status read = read_leases(); !read) return read;
  if (const Status copied = copy_keys(); !copied) return copied;
  BackendFiller backend{directory_->parts().backend, applied(), kTerm};
  if (import_.later != nullptr) {
    unversioned_.write_to(backend);
  } else if (const Status copied = copy_buckets(backend); !copied) {
    return copied;
  }
  if (bumped_) backend.add({Bucket::meta, kScheduled, replica::encode_revision(*bumped_)});
  grant_missing_leases(backend);
  begin_cluster(backend);
  backend.finish();
  return {};
}

// Every member's WAL starts after the entries that would have added the members, as with etcdutl.
// But etcdutl raises no revision unasked, and Raft must see that difference. So such a raise counts
// as one more entry. If a member with that entry leads, it sends its state to the others. Otherwise
// the leader's first entry takes that index, and the member stops.
// Requires: the keys are copied.
Index Import::applied() const {
  return Index{import_.cluster.members().size() + (is_bumped_unasked() ? 1 : 0)};
}

// ---- The keys

Revision Import::meta_revision(std::string_view key) const {
  const auto found = std::ranges::find(meta_, key, &BucketChange::key);
  if (found == meta_.end()) return {};
  return replica::decode_revision(*found->value).value_or(Revision{});
}

Revision Import::compacted() const {
  const Revision later = import_.later == nullptr ? Revision{} : import_.later->compacted();
  return std::max({meta_revision(kScheduled), meta_revision(kFinished), later});
}

Status Import::copy_keys() {
  const Revision compacted = this->compacted();
  if (import_.at && *import_.at < compacted) {
    return Error{Code::out_of_range, "revision " + std::to_string(import_.at->value()) +
                                         " has been compacted: the snapshot begins at revision " +
                                         std::to_string(compacted.value())};
  }
  backend::RowLoader rows{directory_->parts().backend.string()};
  mvcc::Row::Fields last;
  const Status copied =
      import_.later == nullptr ? copy_snapshot_rows(last, rows) : copy_with_later_rows(last, rows);
  if (!copied) return copied;
  const Revision newest = std::max(last.revision.main, compacted);
  const Revision end = std::max(newest, Revision{1});  // revision 1 is the empty store
  if (import_.at && *import_.at > end) {
    return Error{Code::out_of_range, "revision " + std::to_string(import_.at->value()) +
                                         " is not in the snapshot, which ends at revision " +
                                         std::to_string(end.value())};
  }
  last_row_ = last.revision.main;
  const std::int64_t skipped =
      import_.revisions_skipped.value_or(kubernetes_.exist() ? kKubernetesBump : 0);
  if (skipped > 0) skip_revisions(Revision{newest.value() + skipped}, last, rows);
  rows.finish();
  return {};
}

Status Import::report(std::uint64_t done_bytes, std::uint64_t whole_bytes) const {
  if (!import_.progress || import_.progress(std::min(done_bytes, whole_bytes), whole_bytes)) {
    return {};
  }
  return Error{Code::cancelled, "stopped"};
}

void Import::add_row(const mvcc::StoredRow& row, mvcc::Row::Fields& last,
                     backend::RowLoader& rows) {
  append_row(row, last, rows);
  if (!import_.revisions_skipped) kubernetes_.add(row);
}

Status Import::copy_snapshot_rows(mvcc::Row::Fields& last, backend::RowLoader& rows) {
  const boltfile::File& file = snapshot_->file();
  const auto append = [&](const mvcc::StoredRow& row) {
    add_row(row, last, rows);
    missing_.add_row(row.key, row.fields.lease);
  };
  return read_rows(file, import_.at, append,
                   [&](std::uint64_t bytes) { return report(bytes, file.database_bytes()); });
}

// The archive has every row since the snapshot, which can be many times the quota. To write them
// and delete them again would leave gaps in the pages. So a first pass finds the rows that the last
// compaction keeps, and a second pass writes only those. The file never exceeds its final size.
//
// Later changes revoke leases together with their keys, so no lease can be missing.
Status Import::copy_with_later_rows(mvcc::Row::Fields& last, backend::RowLoader& rows) {
  const boltfile::File& file = snapshot_->file();
  const LaterChanges& later = *import_.later;
  const bool has_compacted_rows = compacted() > meta_revision(kFinished);
  const std::uint64_t pass_bytes = file.database_bytes() + later.bytes();
  const auto report_from = [&](std::uint64_t begin) {
    return [&, begin](std::uint64_t bytes) {
      return report(begin + bytes, has_compacted_rows ? 2 * pass_bytes : pass_bytes);
    };
  };
  const auto replay = [&](LaterChanges::TakeRow take) {
    Status read = copy_buckets(unversioned_);
    if (read) read = read_rows(file, {}, take, report_from(0));
    if (read) read = later.replay(take, &unversioned_, report_from(file.database_bytes()));
    return read;
  };
  if (!has_compacted_rows) {
    return replay([&](const mvcc::StoredRow& row) { add_row(row, last, rows); });
  }

  KeptRows kept{compacted()};
  Status read = replay([&](const mvcc::StoredRow& row) { kept.add(row); });
  if (!read) return read;
  kept.finish();
  const auto append = [&](const mvcc::StoredRow& row) {
    if (kept.contains(row)) add_row(row, last, rows);
  };
  read = read_rows(file, {}, append, report_from(pass_bytes));
  if (read) read = later.reread(kept, append, report_from(pass_bytes + file.database_bytes()));
  if (!read || last.number.value() >= kept.count_min()) return read;
  return Error{Code::aborted, LaterChanges::kChangedMeanwhile};
}

// As etcd does: add a row with an empty key at the new revision, and schedule a compaction up to
// it.
void Import::skip_revisions(Revision newest, const mvcc::Row::Fields& last,
                            backend::RowLoader& rows) {
  mvcc::Row::Fields fields;
  fields.number = last.number.next();
  fields.revision = {newest, 0};
  fields.create_revision = newest;
  fields.version = 1;
  rows.add(fields, {}, {});
  bumped_ = newest;
}

// ---- Leases

Status Import::read_leases() {
  Status parsed;
  const Status read = read_bucket(snapshot_->file(), Bucket::lease, [&](const BucketChange& pair) {
    const auto record = lease::parse_record(pair.key, *pair.value);
    if (record) {
      missing_.add_lease(record->id);
    } else {
      parsed = snapshot_error(record.error());
    }
  });
  return read ? parsed : read;
}

// Removing the lease from the keys instead would change their history and its hash.
void Import::grant_missing_leases(BackendFiller& backend) const {
  for (const LeaseId id : missing_.leases()) {
    lease::RecordChange record = lease::stored({id, kRegrantedTtl});
    backend.add({Bucket::lease, std::move(record.key), std::move(record.value)});
  }
}

// ---- The buckets

Status Import::copy_buckets(auto& target) const {
  const auto add = [&](BucketChange pair) { target.add(std::move(pair)); };
  for (const BucketChange& pair : meta_) add(pair);
  for (const Bucket bucket : backend::kBuckets) {
    if (bucket == Bucket::meta) continue;
    // The new cluster has its own members, and determines its version when it starts.
    if (bucket == Bucket::members || bucket == Bucket::members_removed || bucket == Bucket::cluster)
      continue;
    if (const Status read = read_bucket(snapshot_->file(), bucket, add); !read) return read;
  }
  return copy_v2_store(target);
}

// Only our own snapshots have the v2 store. The root node comes first, and carries the v2 index.
Status Import::copy_v2_store(auto& target) const {
  const auto bucket = snapshot_->file().bucket(v2store::kBucket);
  if (!bucket) return snapshot_error(bucket.error());
  if (!*bucket) return {};
  auto cursor = (*bucket)->cursor();
  for (bool is_root = true;; is_root = false) {
    const auto pair = cursor.next();
    if (!pair) return snapshot_error(pair.error());
    if (!*pair) return {};
    auto node = v2store::parse_stored_node((*pair)->value);
    if (!node) return snapshot_error(node.error());
    if (is_root) {
      target.set_v2_index(node->state->modified);
    } else {
      target.add(std::move(*node));
    }
  }
}

// ---- The new cluster

void Import::begin_cluster(BackendFiller& backend) const {
  for (const auto& member : import_.cluster.members()) {
    backend.add({Bucket::members, to_hex(member.id), membership::to_json(member)});
    log_.info("added member", {{"cluster-id", to_hex(import_.cluster.identity().cluster)},
                               {"local-member-id", to_hex(import_.cluster.identity().member)},
                               {"added-peer-id", to_hex(member.id)},
                               {"added-peer-peer-urls", member.peer_urls}});
  }
  backend.add({Bucket::meta, "confState", replica::to_json(import_.cluster.conf())});
}

Status Import::write_log() const {
  PosixDisk disk;
  wal::Options options;
  options.dir = directory_->parts().wal;
  raft::Persist begin;
  begin.snapshot = raft::SnapshotMeta{applied(), kTerm, import_.cluster.conf()};
  begin.hard_state = raft::HardState{kTerm, MemberId{}, applied()};
  return wal::write_new_log(disk, clock_, options, import_.cluster.identity(), begin);
}

// ---- Warnings for the operator

// etcdutl counts from the last row, even if the compacted revision is higher.
void Import::warn_of_bump() const {
  if (!is_bumped_unasked()) return;
  const std::int64_t from_last_row = bumped_->value() - last_row_.value();
  const std::string for_etcdutl = from_last_row == kKubernetesBump
                                      ? ""
                                      : " (in etcdutl: " + std::to_string(from_last_row) + ")";
  log_.warn(
      "this is the data of Kubernetes, so the revision was raised and marked as compacted: its "
      "clients then drop their caches. If etcdutl or Quorate 0.10.0 restores any member, restore "
      "every member with --bump-revision=" +
          std::to_string(kKubernetesBump) + for_etcdutl +
          " --mark-compacted. To keep the revisions, and beside etcd 3.4, which lacks these flags, "
          "restore with --bump-revision=0",
      {{"new-revision", bumped_->value()}});
}

void Import::warn_of_leases() const {
  if (missing_.keys().empty()) return;
  log_.warn(
      "some keys have a lease that had expired when the snapshot was made. Their leases were "
      "granted again: the keys expire unless a client renews the lease or puts them again",
      {{"keys", std::uint64_t{missing_.keys().size()}},
       {"first-key", missing_.keys().begin()->first},
       {"leases", std::uint64_t{missing_.leases().size()}},
       {"ttl-seconds", kRegrantedTtl}});
}

void Import::warn_of_content() const {
  const boltfile::File& file = snapshot_->file();
  const auto v2 = file.bucket(v2store::kBucket);
  const bool has_v2 = v2 && *v2;
  if (has_v2 && import_.at) {
    log_.warn(
        "--revision does not apply to v2, which has no history: its keys and users are as they "
        "were when the snapshot was made");
  }
  // Our snapshot files have a fixed transaction id. A file with another id comes from etcd.
  if (has_v2 || file.transaction() == boltfile::FileWriter::Options{}.transaction) return;
  log_.warn(
      "this file is etcd's, and etcd keeps the v2 keys and users elsewhere: they were not "
      "restored. If clients use v2, stop etcd and restore its data directory");
  if (snapshot_->has_hash()) return;
  log_.warn(
      "this is etcd's own database, not a snapshot. If etcd was killed or the file was copied "
      "while it ran, the last acknowledged writes are missing. To be sure, restore etcd's whole "
      "data directory instead");
}

void Import::warn_of_members() const {
  std::uint64_t before = 0;
  const Status read =
      read_bucket(snapshot_->file(), Bucket::members, [&](const auto&) { ++before; });
  if (!read || before <= 1 || import_.cluster.members().size() > 1) return;
  log_.warn(
      "the snapshot comes from a cluster of several members, but this directory starts a "
      "single-member cluster, whatever flags the server gets. For several members, restore on each "
      "with --name, --initial-cluster and --initial-advertise-peer-urls. With --join, restore only "
      "this one, and start the others empty",
      {{"members-in-snapshot", before}});
}

void Import::report_owner() const {
  const auto& owner = directory_->owner();
  if (!owner) return;
  if (const Status& given = directory_->ownership(); !given) {
    return log_.warn(
        "the files still belong to root: change their owner to the server's user with chown -R",
        {{"error", given.error().message}});
  }
  log_.info("changed the owner of the files to that of the destination",
            {{"uid", owner->user}, {"gid", owner->group}});
}

}  // namespace

Status import_snapshot(const SnapshotImport& import, const Clock& clock, const Log& log) {
  try {
    return Import{import, clock, log}.run();
  } catch (const backend::SqliteError& error) {
    const bool is_full = error.cause() == backend::SqliteError::Cause::full;
    return Error{is_full ? Code::resource_exhausted : Code::unavailable, error.what()};
  }
}

}  // namespace quorate::datadir
