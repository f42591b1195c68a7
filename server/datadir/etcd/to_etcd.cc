#include "server/datadir/etcd/to_etcd.h"

#include <algorithm>
#include <atomic>
#include <map>
#include <stdexcept>
#include <utility>

#include "common/byte_order.h"
#include "common/fs/durable.h"
#include "common/fs/posix_disk.h"
#include "common/text/hex.h"
#include "common/version.h"
#include "common/wire.h"
#include "common/wire_fields.h"
#include "proto/raft.pb.h"
#include "proto/raft_internal.pb.h"
#include "server/backend/backend_writer.h"
#include "server/backend/snapshot/etcd_snapshot.h"
#include "server/backend/snapshot/replace_backend.h"
#include "server/datadir/agreement.h"
#include "server/datadir/backend_facts.h"
#include "server/datadir/directory_lock.h"
#include "server/datadir/etcd/database.h"
#include "server/datadir/etcd/records.h"
#include "server/datadir/etcd/switch_over.h"
#include "server/datadir/etcd/take_over.h"
#include "server/datadir/etcd/v2_replay.h"
#include "server/datadir/guard.h"
#include "server/datadir/new_directory.h"
#include "server/datadir/roster.h"
#include "server/datadir/snapshot/snapshot_receiver.h"
#include "server/raft/configuration.h"
#include "server/replica/apply/conf_state_json.h"
#include "server/v2store/document/document.h"
#include "server/v2store/stored_node.h"
#include "server/wal/new_log.h"

namespace quorate::datadir::etcd {
namespace fs = std::filesystem;

namespace {

constexpr std::size_t kWriteBytes = 1 << 20;

// Writes a new file from its beginning to its end.
class NewFile {
 public:
  static Result<NewFile> create(const fs::path& path) {
    auto file = PosixDisk{}.open(path, Disk::Access::create);
    if (!file) return file.error();
    return NewFile{std::move(*file)};
  }
  Status append(std::string_view bytes) {
    return file_->write(std::exchange(bytes_, bytes_ + bytes.size()), bytes);
  }
  Status sync() { return file_->sync(); }
  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }

 private:
  explicit NewFile(std::unique_ptr<DiskFile> file) : file_{std::move(file)} {}

  std::unique_ptr<DiskFile> file_;
  std::uint64_t bytes_ = 0;
};

// A message of numbers in the fields 1, 2 and so on. Zeros are written too, so it is never empty.
std::string message_of(std::initializer_list<std::uint64_t> numbers) {
  std::string message;
  std::uint32_t field = 0;
  for (const std::uint64_t number : numbers) {
    wire::append_varint(wire::tag(++field, wire::Type::varint), message);
    wire::append_varint(number, message);
  }
  return message;
}

// The fields of InternalRaftRequest that etcd applies.
bool is_etcds_request(std::uint32_t field, Minor minor) {
  using Request = etcdserverpb::InternalRaftRequest;
  const auto is_among = [field](std::uint32_t first, std::uint32_t last) {
    return field >= first && field <= last;
  };
  if (field == Request::kAuthStatusFieldNumber ||
      is_among(Request::kClusterVersionSetFieldNumber, Request::kDowngradeInfoSetFieldNumber)) {
    return minor >= 5;
  }
  return is_among(Request::kRangeFieldNumber, Request::kLeaseCheckpointFieldNumber) ||
         field == Request::kAuthEnableFieldNumber ||
         is_among(Request::kAuthDisableFieldNumber, Request::kAuthenticateFieldNumber) ||
         is_among(Request::kAuthUserAddFieldNumber, Request::kAuthRoleListFieldNumber) ||
         is_among(Request::kAuthRoleAddFieldNumber, Request::kAuthRoleRevokePermissionFieldNumber);
}

// etcd 3.6 still reads the v2 requests that publish a member or set the cluster version. 3.7 needs
// the newer request beside them.
bool can_apply(const raft::Entry& entry, Minor minor) {
  if (entry.type != raft::EntryType::normal) return entry.type == raft::EntryType::conf_change;
  const auto fields = request_fields(entry.data.view());
  const auto request = v2store::request_in(entry.data.view());
  if (!request) {
    return std::ranges::all_of(fields, [&](auto field) { return is_etcds_request(field, minor); });
  }
  if (minor > kMinorWithoutV2)
    return std::ranges::any_of(fields, [](auto field) { return field == 1300 || field == 1301; });
  const auto command = v2store::decode_command(*request, {});
  return minor < kMinorWithoutV2 || (command && command->key.starts_with("/0/"));
}

std::optional<std::string> version_set_by(const raft::Entry& entry) {
  if (entry.type != raft::EntryType::normal || entry.data.empty()) return {};
  const auto command = replica::decode_command(entry.data);
  if (!command) return {};
  if (const auto* set = std::get_if<membershippb::ClusterVersionSetRequest>(&command->request)) {
    return set->ver();
  }
  const auto* const v2 = std::get_if<replica::V2CommandPtr>(&command->request);
  if (v2 == nullptr || (*v2)->key != "/0/version") return {};
  return std::string{(*v2)->value.view()};
}

class ToEtcd {
 public:
  explicit ToEtcd(const Layout& place) : place_{place} {}

  Result<GivenBack> run(Progress progress);

 private:
  Status read_log();
  Status read_backend();
  Status read_document(backend::BackendWriter& backend, std::vector<replica::BucketChange> buckets);
  Status check_for_version();
  [[nodiscard]] boltfile::PairList meta_bucket() const;
  Status write_snap_directory(const Layout& parts, Progress progress);
  Status write_database(const Layout& parts, Progress progress);
  Status write_log(const Layout& parts) const;

  const Layout& place_;
  raft::Restored log_;
  raft::SnapshotMeta applied_;
  std::map<std::string, std::string> compaction_;  // its keys in the bucket `meta`
  std::string document_;
  Minor applied_minor_ = 0;  // of the backend; the WAL may change the cluster version
  Minor format_ = 0;         // the version whose database is written
  GivenBack out_;
};

Result<GivenBack> ToEtcd::run(Progress progress) {
  Status done = read_log();
  if (done) done = read_backend();
  if (done) done = check_for_version();
  if (!done) return done.error();
  auto kept = switch_over(place_, Program::etcd, [&](const Layout& parts) {
    const Status written = write_log(parts);
    return written ? write_snap_directory(parts, progress) : written;
  });
  if (!kept) return kept.error();
  out_.kept = std::move(*kept);
  return std::move(out_);
}

Status ToEtcd::read_log() {
  if (!has_log(place_)) {
    return Error{Code::not_found,
                 place_.wal.string() +
                     " contains no WAL. If the server has a --wal-dir, give that flag here too"};
  }
  auto contents = wal::read_closed_log(place_.wal);
  if (!contents) return contents.error();
  out_.identity = contents->identity;
  log_ = {.hard_state = contents->hard_state,
          .start_index = contents->start_index,
          .start_term = contents->start_term,
          .entries = std::move(contents->entries)};
  return check_log(place_, log_);
}

// Opens the backend as a start of the server does: a received snapshot is installed, and an older
// format is upgraded.
Status ToEtcd::read_backend() {
  std::error_code ignored;
  const fs::path received = received_backend(place_, log_.start_index, log_.start_term);
  if (fs::exists(received, ignored)) backend::replace_backend(received, place_.backend);
  backend::BackendWriter backend{{.path = place_.backend.string()}};
  backend::Loaded loaded = backend.load();
  const auto cluster = cluster_of_backend(place_.backend);
  if (cluster && *cluster != out_.identity.cluster) {
    return Error{Code::data_loss, "the WAL in " + place_.wal.string() + " belongs to cluster " +
                                      to_hex(out_.identity.cluster) + ", but " +
                                      place_.backend.string() + " to cluster " + to_hex(*cluster)};
  }
  log_.applied = loaded.applied;
  const replica::BackendSize size = backend.size();
  out_.backend_bytes =
      static_cast<std::uint64_t>(size.used_bytes - size.node_bytes - size.event_bytes);
  if (const Status fits = check_continuation(place_, log_, loaded.term); !fits) return fits;
  const auto roster = read_roster(log_, loaded.buckets);
  if (!roster) return roster.error();
  if (const Status known = check_initial_members(place_, log_, *roster); !known) return known;
  applied_ = {log_.applied, *term_at(log_, log_.applied), roster->conf};
  log_.hard_state.commit = std::max(log_.hard_state.commit, log_.applied);
  std::erase_if(log_.entries, [&](const raft::Entry& each) { return each.index <= log_.applied; });
  for (const replica::BucketChange& pair : loaded.buckets) {
    if (pair.bucket == replica::Bucket::meta && pair.key.ends_with("CompactRev")) {
      compaction_[pair.key] = *pair.value;
    }
  }
  return read_document(backend, std::move(loaded.buckets));
}

// The state machine adds the members to a v2 store that lacks them, as after a restore.
Status ToEtcd::read_document(backend::BackendWriter& backend,
                             std::vector<replica::BucketChange> buckets) {
  replica::Restored state;
  state.buckets = std::move(buckets);
  state.v2_store = [&](v2store::Store& into) { return backend.load_v2_store(into); };
  OfflineMachine offline;
  if (const auto restored = offline.machine.restore_state(state); !restored) {
    return restored.error();
  }
  out_.cluster_version = offline.machine.cluster_version();
  applied_minor_ = minor_of(out_.cluster_version);
  for (const raft::Entry& entry : log_.entries) {
    if (auto version = version_set_by(entry)) out_.cluster_version = std::move(*version);
  }
  // etcd 3.6 would refuse this node (v2store/auth/records.h), and no client can delete it. An older
  // etcd keeps it, because the removal raises the v2 index.
  if (minor_of(out_.cluster_version) >= kMinorWithoutV2) {
    static_cast<void>(offline.machine.v2_store().apply(
        {.operation = v2store::Operation::remove, .key = "/2/closed"}));
  }
  v2store::save_document(offline.machine.v2_store(),
                         [&](std::string_view chunk) { document_ += chunk; });
  return {};
}

// etcd reads the database of an older version, so write the older one if the WAL raises the cluster
// version. If the WAL lowers it, the older etcd would refuse the database before it reads the WAL.
Status ToEtcd::check_for_version() {
  const Minor minor = minor_of(out_.cluster_version);
  format_ = std::min(minor, applied_minor_);
  if (minor == 0) out_.cluster_version.clear();
  const std::string etcd = "etcd 3." + std::to_string(std::max(minor, kOldestMinor));
  if (minor >= kMinorWithoutV2 && has_v2_content(place_.backend)) {
    return Error{Code::failed_precondition,
                 "it contains v2 keys or users, which " + etcd +
                     " does not support. Copy them with `migrate v2-to-v3`, and delete them"};
  }
  // Within a JSON string, these quotes would be escaped.
  if (document_.find(R"(,"ValueBytes":")") != std::string::npos ||
      document_.find(R"(,"NameBytes":")") != std::string::npos) {
    return Error{
        Code::failed_precondition,
        "a v2 key or value is not UTF-8, and etcd's files cannot hold it. Change or delete it"};
  }
  for (const raft::Entry& entry : log_.entries) {
    const bool lowers_version = minor < applied_minor_ && version_set_by(entry);
    if (can_apply(entry, minor) && !lowers_version) continue;
    return Error{Code::failed_precondition,
                 etcd + " cannot apply Raft log entry " + std::to_string(entry.index.value()) +
                     ". Start quorate once more, let it catch up, stop it with SIGTERM, and try "
                     "again"};
  }
  return {};
}

// etcd 3.4 would never update `term` and `confState`, and a later version would trust them.
boltfile::PairList ToEtcd::meta_bucket() const {
  auto pairs = compaction_;
  append_big_endian(applied_.index.value(), pairs["consistent_index"]);
  if (format_ >= 5) {
    append_big_endian(applied_.term.value(), pairs["term"]);
    pairs["confState"] = replica::to_json(applied_.conf);
  }
  if (format_ >= 6) pairs["storageVersion"] = "3." + std::to_string(format_) + ".0";
  boltfile::PairList list;
  for (auto& [key, value] : pairs) list.add(key, std::move(value));
  return list;
}

Status ToEtcd::write_snap_directory(const Layout& parts, Progress progress) {
  const fs::path dir = parts.etcd_backend.parent_path();
  PosixDisk disk;
  Status done = disk.make_dir(dir);
  if (done) done = write_database(parts, progress);
  if (done && applied_.index != Index{}) {
    done = write_synced(disk, dir / snap_file_name(applied_.index, applied_.term),
                        encode_snap_file({applied_, document_}));
  }
  return done ? disk.sync_dir(dir) : done;
}

// Leaves out the bucket of the v2 store. etcd would carry it along unchanged, and a later restore
// of etcd's snapshot would bring the old keys back.
Status ToEtcd::write_database(const Layout& parts, Progress progress) {
  const std::atomic<bool> is_cancelled{false};
  backend::EtcdSnapshot snapshot{place_.backend.string(), is_cancelled};
  boltfile::PairList meta = meta_bucket();
  auto writer = snapshot.plan({{"meta", &meta}, {std::string{v2store::kBucket}, nullptr}});
  if (!writer) return writer.error();
  const std::uint64_t whole = writer->database_bytes();
  out_.database_bytes = whole;
  if (const Status fits = check_space(parts.member, whole + document_.size()); !fits) return fits;
  auto file = NewFile::create(parts.etcd_backend);
  if (!file) return file.error();
  const auto append = [&](std::string_view chunk) {
    const Status appended = file->append(chunk);
    return appended ? progress(file->bytes(), whole) : appended;
  };
  const Status written = writer->write_to(append, kWriteBytes);
  return written ? file->sync() : written;
}

Status ToEtcd::write_log(const Layout& parts) const {
  std::uint64_t entry_bytes = 0;
  for (const raft::Entry& entry : log_.entries) entry_bytes += entry.data.size();
  if (const Status fits = check_space(parts.wal, entry_bytes); !fits) return fits;
  auto file = NewFile::create(parts.wal / log_file_name(0, applied_.index));
  if (!file) return file.error();
  std::string bytes;
  std::uint32_t checksum = 0;
  const auto add = [&](RecordType type, std::string_view data) {
    append_record(type, data, checksum, bytes);
  };
  add(RecordType::checksum, {});
  add(RecordType::identity,
      message_of({out_.identity.member.value(), out_.identity.cluster.value()}));
  add(RecordType::snapshot, encode_snapshot_record(applied_));
  for (const raft::Entry& entry : log_.entries) {
    std::string message = message_of(
        {static_cast<std::uint64_t>(entry.type), entry.term.value(), entry.index.value()});
    if (!entry.data.empty()) wire::append_bytes(wire::Entry::kData, entry.data.view(), message);
    add(RecordType::entry, message);
    if (bytes.size() < kWriteBytes) continue;
    if (const Status written = file->append(std::exchange(bytes, {})); !written) return written;
  }
  const raft::HardState& state = log_.hard_state;
  add(RecordType::hard_state,
      message_of({state.term.value(), state.vote.value(), state.commit.value()}));
  const Status written = file->append(bytes);
  return written ? file->sync() : written;
}

Result<GivenBack> give_back_locked(const Layout& place, Progress progress) try {
  if (const Status own = claim_backend(place, Log{}); !own) return own.error();
  if (has_etcd_data(place)) {
    const Status alone = check_only_etcds(place);
    return alone ? Result<GivenBack>{GivenBack{}} : alone.error();
  }
  if (examine_snap(place) == Snap::failed_start) {
    if (const auto kept = set_snap_aside(place); !kept) return kept.error();
  }
  return ToEtcd{place}.run(progress);
} catch (const std::runtime_error& error) {
  return Error{Code::unavailable, error.what()};
}

}  // namespace

Result<GivenBack> give_back(const Layout& place, Progress progress) {
  std::error_code error;
  if (!fs::exists(place.backend, error) && !is_switching(place) && !has_etcd_data(place)) {
    return Error{Code::not_found,
                 "cannot read " + place.backend.string() + ": " +
                     (error ? error.message() : "it is missing") +
                     ". Name the server's --data-dir, and run the command as the server's user or "
                     "as root"};
  }
  const auto lock = ExclusiveLock::take_with_log(place);
  if (!lock && lock.error().code == Code::failed_precondition) {
    return Error{Code::failed_precondition,
                 place.root.string() + " is in use by a running server: stop it first"};
  }
  if (!lock) return lock.error();
  if (const Status moved = move_late_log(place); !moved) return moved.error();
  if (const Status finished = finish_switch(place); !finished) return finished.error();
  auto given = give_back_locked(place, progress);
  if (given || is_switching(place) || !fs::exists(place.backend, error)) return given;
  return Error{given.error().code, "cannot migrate " + place.root.string() + " back to etcd: " +
                                       given.error().message + ". The data is unchanged"};
}

}  // namespace quorate::datadir::etcd
