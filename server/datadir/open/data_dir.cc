#include "server/datadir/open/data_dir.h"

#include <algorithm>
#include <chrono>
#include <fcntl.h>
#include <filesystem>
#include <stdexcept>
#include <sys/stat.h>

#include "common/ensure.h"
#include "common/fs/held_directory.h"
#include "common/fs/lasting_file.h"
#include "common/fs/parent_directories.h"
#include "common/fs/scratch_directory.h"
#include "common/text/hex.h"
#include "server/backend/snapshot/replace_backend.h"
#include "server/backend/sqlite/sqlite.h"
#include "server/backend/start_reserve.h"
#include "server/backend/tables/manifest.h"
#include "server/datadir/agreement.h"
#include "server/datadir/backend_facts.h"
#include "server/datadir/corruption_error.h"
#include "server/datadir/directory_lock.h"
#include "server/datadir/etcd/switch_over.h"
#include "server/datadir/etcd/take_over.h"
#include "server/datadir/guard.h"
#include "server/datadir/new_directory.h"
#include "server/datadir/open/accepted_backend.h"
#include "server/datadir/open/forced_files.h"
#include "server/datadir/open/ignored_flags.h"
#include "server/datadir/open/lone_member.h"
#include "server/datadir/open/saved_index.h"
#include "server/datadir/repair_notes.h"
#include "server/datadir/snapshot/snapshot_receiver.h"
#include "server/membership/ids.h"
#include "server/replica/apply/cluster_keys.h"
#include "server/replica/apply/command.h"
#include "server/wal/directory.h"
#include "server/wal/new_log.h"

namespace quorate::datadir {
namespace fs = std::filesystem;

namespace {

[[noreturn]] void refuse(const std::string& message) {
  throw std::runtime_error{message};
}

[[noreturn]] void refuse_files(const std::string& message) {
  refuse(message + std::string{kReplaceAdvice});
}

[[noreturn]] void refuse_corrupt(const std::string& message) {
  throw CorruptionError{message, kReplaceAdvice};
}

// Replacing the member does not help with a full disk, a lock, a permission or a lack of resources,
// so these errors get no advice.
[[noreturn]] void refuse_backend(const backend::SqliteError& error) {
  if (error.cause() == backend::SqliteError::Cause::unreadable) refuse_files(error.what());
  if (error.cause() != backend::SqliteError::Cause::corrupt) throw error;
  throw CorruptionError{
      error.what(),
      std::string{kReplaceAdvice} + ". docs/recovery.md explains how to recover without a backup"};
}

void make_dir(const fs::path& dir, const Log& log) {
  std::error_code error;
  if (fs::is_directory(dir, error)) {
    struct stat info {};
    if (::stat(dir.c_str(), &info) == 0 && (info.st_mode & 066) != 0) {
      log.warn("check file permission",
               {{"error", "directory \"" + dir.string() +
                              "\" is readable by others; its files hold all keys and values. "
                              "The recommended mode is 0700"}});
    }
    return;
  }
  if (const Status made = make_with_parents(dir); !made) {
    refuse("cannot create directory " + dir.string() + ": " + made.error().message);
  }
}

// True if the members wrote the entry by themselves.
bool is_housekeeping(const raft::Entry& entry) {
  if (entry.type != raft::EntryType::normal || entry.data.empty()) return true;
  const auto command = replica::decode_command(entry.data);
  if (!command) return false;
  const replica::Request& request = command->request;
  if (const auto* const v2 = std::get_if<replica::V2CommandPtr>(&request)) {
    return replica::published_by(**v2).has_value();
  }
  return std::holds_alternative<membershippb::ClusterVersionSetRequest>(request) ||
         std::holds_alternative<membershippb::ClusterMemberAttrSetRequest>(request);
}

bool is_unused(const raft::Restored& raft) {
  return raft.start_index == Index{} && std::ranges::all_of(raft.entries, is_housekeeping);
}

class Opening {
 public:
  Opening(const Settings& settings, Executor& executor, const Clock& clock, const Log& log)
      : settings_{settings},
        paths_{settings.layout},
        executor_{executor},
        clock_{clock},
        log_{log} {}

  DataDir open() {
    make_dir(paths_.root, log_);
    out_.disk = std::make_unique<PosixDisk>();
    auto lock = ExclusiveLock::take(paths_);
    if (!lock) refuse(lock.error().message);
    lock_ = lock->get();
    out_.lock = std::move(*lock);
    ScratchDirectory::remove_abandoned(paths_.root);  // of a killed restore
    if (const Status moved = move_late_log(paths_); !moved) refuse(moved.error().message);
    make_dir(paths_.member, log_);
    const auto start = settings_.is_left_alone ? etcd::Start::forced : etcd::Start::usual;
    const Status own = etcd::take_over(paths_, clock_, log_, start);
    if (!own) refuse(own.error().message);
    const bool has_log = datadir::has_log(paths_);
    std::error_code error;
    if (!has_log && fs::exists(paths_.backend, error)) {
      refuse_files("the WAL of " + paths_.backend.string() + " is missing: " + paths_.wal.string() +
                   " holds none. Check --wal-dir, and that its disk is mounted");
    }
    has_log ? restart() : begin(settings_.first_cluster());
    if (const Status linked = link_backend(paths_); !linked) {
      log_.warn("member/snap/db is not a hard link, so a copy of it may hold no data",
                {{"error", linked.error().message}});
    }
    if (!settings_.is_left_alone) (void)out_.disk->remove(forced_mark(paths_));
    if (!backend_cluster_) note_cluster(paths_.backend, out_.identity.cluster);
    out_.state.size = out_.backend->size();
    lock_->adopt_file();
    return std::move(out_);
  }

 private:
  wal::Surroundings surroundings() {
    wal::Surroundings around{*out_.disk, executor_, clock_, log_};
    around.free_space = [path = paths_.backend] { return backend::StartReserve::release(path); };
    return around;
  }

  wal::Options wal_options() const {
    wal::Options options;
    options.dir = paths_.wal;
    options.segment_bytes_max = settings_.wal_segment_bytes;
    options.sync = settings_.syncs ? wal::Sync::on : wal::Sync::off;
    return options;
  }

  void hold_directories() {
    if (const Status done = lock_->hold_directories(paths_); !done) refuse(done.error().message);
  }

  // The other members may keep the start waiting for long. A swap in that time is meant for the
  // next start.
  void refuse_if_moved() const {
    if (!has_moved(paths_)) return;
    refuse("the files of data directory " + paths_.root.string() +
           " were moved while the server was starting. Start it again");
  }

  void open_backend() {
    backend::Options options;
    options.path = paths_.backend.string();
    options.readers = settings_.readers;
    options.syncs = settings_.syncs;
    options.quota_bytes = settings_.quota_bytes;
    options.member = out_.identity.member;
    const auto old_mask = ::umask(077);
    out_.backend = std::make_unique<backend::Backend>(options, executor_, log_);
    ::umask(old_mask);
  }

  // ---- A new member

  // Create the WAL before the backend. A backend without a WAL is refused, so in the other order a
  // crash between the two steps would leave a directory that cannot start.
  void begin(const FirstCluster& cluster) {
    out_.identity = cluster.identity();
    make_dir(paths_.wal, log_);
    hold_directories();
    auto wal = wal::Wal::create(surroundings(), wal_options(), out_.identity);
    if (!wal) refuse(wal.error().message);
    out_.wal = std::move(*wal);
    open_backend();
    write_bootstrap(cluster);
  }

  void write_bootstrap(const FirstCluster& cluster) {
    out_.bootstrap = cluster.log();
    out_.raft.conf = cluster.conf();
    out_.raft.hard_state = *out_.bootstrap->hard_state;
    out_.raft.entries = out_.bootstrap->entries;
    say_identity("starting local member");
    if (!settings_.is_left_alone) return;
    log_.warn("--force-new-cluster has no effect: the data directory holds no data",
              {{"data-dir", paths_.root.string()}});
    mark_as_forced();
  }

  void say_identity(const char* message) const {
    log_.info(message, {{"cluster-id", to_hex(out_.identity.cluster)},
                        {"local-member-id", to_hex(out_.identity.member)},
                        {"commit-index", out_.raft.hard_state.commit.value()}});
  }

  // ---- A member that ran before

  void restart() {
    open_log();
    if (settings_.is_left_alone && !read_forced_mark(*out_.disk, paths_)) prefer_received();
    take_received(out_.raft.start_index, out_.raft.start_term);
    if (out_.raft.start_index != Index{} && !held::exists(paths_.backend)) {
      refuse_mismatch("the WAL in " + paths_.wal.string() + " begins after entry " +
                      std::to_string(out_.raft.start_index.value()) + ", but " +
                      paths_.backend.string() + " with the earlier data is missing");
    }
    open_backend();
    load_state();
    if (out_.state.rows) use_saved_index();
    remove_all_received(paths_);
  }

  void use_saved_index() {
    auto saved = load_saved_index(*out_.disk, paths_, *out_.backend, out_.state);
    if (saved && saved->rows) {
      log_.info("loaded the saved index", {{"later-rows", saved->later_rows}});
      out_.state.prepared = std::move(saved->rows);
      out_.is_index_saved = saved->later_rows == 0;
      out_.backend->preload();
    } else if (const std::int64_t bytes = out_.backend->size().used_bytes;
               bytes >= replica::kLargeBackendBytes) {
      log_.info("reading all rows, because the saved index cannot be used",
                {{"reason", saved ? "table.db-index is missing" : saved.error().message},
                 {"table-bytes", bytes}});
    }
  }

  // If the WAL lies elsewhere, a wrong --wal-dir or a missing mount explains this without
  // corruption.
  [[noreturn]] void refuse_mismatch(const std::string& message) const {
    if (!lies_in(paths_.wal, paths_.member)) refuse_files(message);
    refuse_corrupt(message);
  }

  void open_log() {
    hold_directories();
    auto opened = wal::Wal::open(surroundings(), wal_options());
    const Code code = opened ? Code::ok : opened.error().code;
    if (code == Code::data_loss) refuse_corrupt(opened.error().message);
    if (code == Code::unimplemented) refuse_files(opened.error().message);
    if (!opened) refuse(opened.error().message);
    out_.wal = std::move(opened->wal);
    auto& contents = opened->contents;
    out_.identity = contents.identity;
    out_.raft.hard_state = contents.hard_state;
    out_.raft.start_index = contents.start_index;
    out_.raft.start_term = contents.start_term;
    out_.raft.entries = std::move(contents.entries);
    is_begun_ = contents.is_begun;
    has_log_dir_alone_ = contents.ignored_files.empty();
    const Status sound = check_log(paths_, out_.raft);
    if (!sound) refuse_corrupt(sound.error().message);
  }

  void load_state() {
    backend::Loaded loaded = out_.backend->load();
    out_.raft.applied = loaded.applied;
    check_cluster();
    if (!is_begun_ && loaded.applied == Index{}) return begin_again();
    const Status continued = check_continuation(paths_, out_.raft, loaded.term);
    if (!continued) refuse_mismatch(continued.error().message);
    const Roster roster = checked_roster(loaded.buckets);
    out_.raft.conf = roster.conf;
    check_v2_content();
    const Roster newest = at_log_end(roster, out_.raft);
    const Stored stored{out_.identity, newest, out_.raft, was_forced(), is_unused(out_.raft)};
    const Admission admission = settings_.admit ? settings_.admit(stored) : Admission::start;
    refuse_if_moved();
    if (admission == Admission::discard) {
      ENSURE(stored.is_unused);
      remove_empty_files();
      out_.raft = {};
      return begin(settings_.first_cluster());
    }
    const bool is_last_copy = settings_.is_left_alone || is_only_voter(newest);
    if (is_accepted()) loaded = load_accepted(is_last_copy);
    out_.state =
        restored_of(std::move(loaded), *out_.backend, is_last_copy ? Copies::one : Copies::several);
    if (settings_.is_left_alone) return leave_member_alone(newest);
    say_identity("restarting local member");
    warn_of_ignored_flags(settings_, out_, newest, log_);
  }

  bool is_accepted() const {
    backend::Database database{paths_.backend.string(), backend::Database::Access::read};
    return backend::is_accepted(database);
  }

  // Accepted data must not spread from one member of a cluster. The saved index may still have the
  // rows that the backend lacks.
  backend::Loaded load_accepted(bool is_last_copy) {
    if (!is_last_copy) {
      refuse_corrupt("the manifest of " + paths_.backend.string() +
                     " says \"accept\", which only the last copy of the data may use");
    }
    log_.warn("the backend was accepted without verification; check its keys, users and leases");
    remove_saved_index(*out_.disk, paths_);
    out_.backend.reset();
    make_consistent(paths_, log_);
    open_backend();
    return out_.backend->load();
  }

  bool is_only_voter(const Roster& roster) const {
    return std::ranges::all_of(roster.members.list(), [&](const membership::Member& each) {
      return each.is_learner == (each.id != out_.identity.member);
    });
  }

  void check_cluster() {
    backend_cluster_ = cluster_of_backend(paths_.backend);
    if (!backend_cluster_ || *backend_cluster_ == out_.identity.cluster) return;
    refuse_files("the WAL in " + paths_.wal.string() + " belongs to cluster " +
                 to_hex(out_.identity.cluster) + ", but the backend in " + paths_.backend.string() +
                 " belongs to cluster " + to_hex(*backend_cluster_));
  }

  Roster checked_roster(const std::vector<replica::BucketChange>& buckets) const {
    auto roster = read_roster(out_.raft, buckets);
    const Status sound = roster ? check_buckets(buckets) : Status{roster.error()};
    if (!sound) refuse_corrupt(paths_.backend.string() + " is corrupt: " + sound.error().message);
    const Status founded = check_initial_members(paths_, out_.raft, *roster);
    if (!founded) refuse_files(founded.error().message);
    roster->learners_max = settings_.learners_max;
    return std::move(*roster);
  }

  void check_v2_content() const {
    if (settings_.v2_forbidden_by.empty() || !has_v2_content(paths_.backend)) return;
    refuse("detected disallowed custom content in v2store for stage --v2-deprecation=" +
           settings_.v2_forbidden_by +
           ". Start without the flag and migrate or delete the v2 keys and users, or keep them "
           "with --v2-deprecation=write-only-skip-check");
  }

  // This member as the flags describe it.
  membership::Member self() const {
    membership::Member member;
    member.id = out_.identity.member;
    member.name = settings_.name;
    member.peer_urls = url_texts(settings_.peer_urls);
    return member;
  }

  // Finishes installing a received snapshot. The process may have ended after it recorded the
  // snapshot in the WAL, but before it replaced the backend.
  void take_received(Index index, Term term) const {
    const fs::path received = received_backend(paths_, index, term);
    if (held::exists(received)) backend::replace_backend(received, paths_.backend);
  }

  // The last process ended after it created the WAL, but before it wrote the first entries.
  void begin_again() {
    const FirstCluster cluster = settings_.first_cluster();
    if (cluster.identity() == out_.identity) return write_bootstrap(cluster);
    if (!cluster.members().empty()) {
      refuse("data directory " + paths_.root.string() +
             " was initialized for a member with other peer URLs or another cluster token, and "
             "holds nothing yet: start with those, or remove it");
    }
    // A running cluster has given this machine another id. The former one has never sent a message.
    remove_empty_files();
    begin(cluster);
  }

  // The backend goes first, for the reason that begin() gives.
  void remove_empty_files() {
    out_.backend.reset();
    out_.wal.reset();
    backend_cluster_.reset();
    const auto insist = [](const Status& done) {
      if (!done && done.error().code != Code::not_found) refuse(done.error().message);
    };
    insist(unlink_backend(paths_));
    for (const char* ending : {"", "-wal", "-shm", "-journal"}) {
      insist(out_.disk->remove(paths_.backend.string() + ending));
    }
    insist(out_.disk->sync_dir(paths_.backend.parent_path()));
    const auto files = wal::read_directory(*out_.disk, paths_.wal);
    if (!files) refuse(files.error().message);
    for (const wal::SegmentFile& segment : files->segments) {
      insist(out_.disk->remove(paths_.wal / wal::segment_name(segment.sequence)));
    }
  }

  // ---- --force-new-cluster

  // No leader will send a received snapshot again, and it may be the newest copy of the data.
  void prefer_received() {
    const auto record = record_of_received(*out_.disk, paths_, out_.raft);
    if (!record) return;
    out_.wal.reset();
    const Status added = wal::append_to_closed_log(*out_.disk, clock_, wal_options(), *record);
    if (!added) refuse(added.error().message);
    open_log();
  }

  void leave_member_alone(const Roster& roster) {
    membership::Member member = self();
    if (roster.members.is_removed(member.id)) member.id = unused_id(roster);
    auto forced = leave_alone(member, roster, out_.raft, clock_.wall());
    if (!forced) {
      refuse("--force-new-cluster cannot create a cluster from data directory " +
             paths_.root.string() + ": " + forced.error().message +
             ". Use another member, or restore a snapshot");
    }
    if (roster.members.find(member.id) == nullptr) {
      log_.warn("this member was removed or had not caught up yet: it may lack the newest writes");
    }
    if (member.id != out_.identity.member) take_id(member.id);
    auto& entries = out_.raft.entries;
    entries.insert(entries.end(), forced->entries.begin(), forced->entries.end());
    out_.raft.hard_state = *forced->hard_state;
    out_.bootstrap = std::move(*forced);
    mark_as_forced();
    say_identity("forcing restart member");
  }

  // The mark is written before the forced entries, so a crash may have left only the mark.
  [[nodiscard]] bool was_forced() const {
    if (!settings_.is_left_alone) return false;
    const auto forced_at = read_forced_mark(*out_.disk, paths_);
    return forced_at &&
           (*forced_at <= out_.raft.start_index || term_at(out_.raft, *forced_at).has_value());
  }

  void mark_as_forced() const {
    const Status marked = write_forced_mark(*out_.disk, paths_, out_.raft.hard_state.commit);
    if (marked) return;
    log_.warn("remove --force-new-cluster before the next start",
              {{"error", marked.error().message}});
  }

  // A removed member's id cannot be used again: members that join later would refuse to talk to it.
  MemberId unused_id(const Roster& roster) const {
    for (auto time = clock_.wall();; time += std::chrono::seconds{1}) {
      const MemberId id = membership::added_member_id(settings_.peer_urls, time);
      if (!roster.members.is_removed(id) && roster.members.find(id) == nullptr) return id;
    }
  }

  void take_id(MemberId id) {
    out_.wal.reset();
    lock_->release_directories();  // the WAL's directory is replaced
    const Status changed = has_log_dir_alone_
                               ? change_identity(*out_.disk, clock_, wal_options(),
                                                 {out_.identity.cluster, id}, out_.raft)
                               : Status{Error{Code::failed_precondition, "it holds other files"}};
    if (!changed) {
      refuse("this member was removed, so --force-new-cluster has to replace the directory " +
             paths_.wal.string() + ", and cannot: " + changed.error().message +
             ". Move the *.wal files into a new directory on a local disk with space for a copy, "
             "and name it with --wal-dir");
    }
    open_log();
  }

  const Settings& settings_;
  const Layout& paths_;
  Executor& executor_;
  const Clock& clock_;
  const Log& log_;
  DataDir out_;
  ExclusiveLock* lock_ = nullptr;   // out_.lock
  bool is_begun_ = false;           // something was ever appended to the WAL
  bool has_log_dir_alone_ = false;  // the WAL's directory holds no other files
  std::optional<ClusterId> backend_cluster_;
};

}  // namespace

replica::Restored restored_of(backend::Loaded loaded, backend::Backend& backend, Copies copies) {
  replica::Restored out;
  out.applied = loaded.applied;
  out.term = loaded.term;
  out.buckets = std::move(loaded.buckets);
  out.times = std::move(loaded.times);
  out.authors = std::move(loaded.authors);
  out.size = backend.size();
  out.rows = [&backend, copies](const replica::Restored::TakeRow& take) {
    try {
      const std::string corruption = backend.load_rows(take);
      if (!corruption.empty() && copies == Copies::several) {
        refuse_corrupt("table.db is corrupt: " + corruption);
      }
    } catch (const backend::SqliteError& error) {
      refuse_backend(error);
    }
  };
  out.v2_store = [&backend](v2store::Store& into) {
    try {
      return backend.load_v2_store(into);
    } catch (const backend::SqliteError& error) {
      refuse_backend(error);
    }
  };
  return out;
}

DataDir open_data_dir(const Settings& settings, Executor& executor, const Clock& clock,
                      const Log& log) {
  backend::check_sqlite_features();
  try {
    return Opening{settings, executor, clock, log}.open();
  } catch (const backend::SqliteError& error) {
    // SQLite says only "disk I/O error" or "unable to open database file".
    using Cause = backend::SqliteError::Cause;
    if (error.cause() == Cause::full ||
        (error.cause() == Cause::other &&
         is_disk_exhausted(Descriptor::open(settings.layout.member, O_PATH).get()))) {
      refuse(std::string{error.what()} + ". Its disk is full: free a few MB, and start again");
    }
    refuse_backend(error);
  }
}

bool has_data(const Layout& layout) {
  // A member that has set its files aside is not a new one: it must never found a cluster.
  std::error_code error;
  for (const std::string_view note : {kRepairMoving, kRepairJoining}) {
    if (std::filesystem::exists(layout.member / note, error) || error == std::errc::io_error)
      return true;
  }
  return has_log(layout) || std::filesystem::exists(layout.backend, error) ||
         etcd::is_switching(layout) || etcd::has_etcd_data(layout);
}

}  // namespace quorate::datadir
