#include "server/bootstrap/repair/facts.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <variant>

#include "common/fs/durable.h"
#include "common/fs/held_directory.h"
#include "common/fs/posix_disk.h"
#include "common/sys/disk_space.h"
#include "proto/raft.pb.h"
#include "server/backend/sqlite/sqlite.h"
#include "server/bootstrap/repair/set_aside.h"
#include "server/datadir/backend_facts.h"
#include "server/datadir/etcd/switch_over.h"
#include "server/membership/member_json.h"
#include "server/wal/segment_reader.h"

namespace quorate::repair {
namespace {

std::filesystem::path restored_mark(const datadir::Layout& place) {
  return place.member / "restored";
}

class Salvage {
 public:
  explicit Salvage(const datadir::Layout& place) : place_{place} {
    read_backend();
    read_log();
  }

  void add_to(Facts& facts) const {
    facts.cluster = identity_ ? std::optional{identity_->cluster} : backend_cluster_;
    if (identity_) facts.member = identity_->member;
    facts.has_mixed_files = backend_cluster_ && backend_cluster_ != facts.cluster;
    for (const auto& [id, urls] : members_) {
      if (id == facts.member || urls == facts.peer_urls) continue;
      facts.other_urls.insert(facts.other_urls.end(), urls.begin(), urls.end());
    }
    facts.is_alone = has_all_members_ && facts.other_urls.empty();
    // A restore leaves term 1, and every leader has a later one. The backend of a founding member
    // begins with term 1 too, but it names its cluster.
    const bool is_first_term = backend_term_ == Term{1} && log_term_ <= Term{1};
    if (is_first_term && !backend_cluster_) facts.is_restored = true;
  }

 private:
  // Each query may fail by itself.
  template <class Query>
  static void attempt(Query&& query) {
    try {
      query();
    } catch (const backend::SqliteError&) {
      // The WAL or the flags may tell the same.
    }
  }

  void read_backend() {
    attempt([&] { backend_cluster_ = datadir::cluster_of_backend(place_.backend); });
    attempt([&] {
      backend::Database database{place_.backend.string(), backend::Database::Access::read};
      backend::Statement all{database, "SELECT value FROM members"};
      while (all.step()) take_member(all.bytes(0));
      has_all_members_ = !members_.empty();
      backend_term_ = Term{
          static_cast<std::uint64_t>(database.number("SELECT value FROM meta WHERE key = 'term'"))};
    });
  }

  // Segments may be missing, and each can be read without the ones before.
  void read_log() {
    const auto items = disk_.list(place_.wal);
    if (!items) return;
    for (const DirItem& item : *items) {
      std::uint32_t sequence = 0;
      std::from_chars(item.name.data(), item.name.data() + item.name.size(), sequence, 16);
      if (item.name == wal::segment_name(sequence)) read_segment(sequence);
    }
  }

  void read_segment(std::uint32_t sequence) {
    auto reader = wal::SegmentReader::open(disk_, place_.wal, sequence);
    if (!reader) return;
    identity_ = reader->head().identity;
    log_term_ = std::max(log_term_, reader->head().end.hard_state.term);
    for (auto group = reader->next(); group && *group; group = reader->next()) {
      for (const wal::Record& record : (*group)->records) take_record(record);
    }
  }

  void take_record(const wal::Record& record) {
    if (const auto* const state = std::get_if<raft::HardState>(&record)) {
      log_term_ = std::max(log_term_, state->term);
    } else if (const auto* const run = std::get_if<wal::EntryRun>(&record)) {
      for (const raft::Entry& entry : *run) take_entry(entry);
    }
  }

  // The change may have been refused or overwritten. That is harmless: these are only addresses to
  // ask at, and the leader's list decides.
  void take_entry(const raft::Entry& entry) {
    raftpb::ConfChange change;
    if (entry.type != raft::EntryType::conf_change) return;
    if (!change.ParseFromString(std::string{entry.data.view()})) return;
    if (change.type() != raftpb::ConfChangeRemoveNode) return take_member(change.context());
    members_.erase(MemberId{change.node_id()});
  }

  void take_member(std::string_view json) {
    const auto parsed = membership::parse_member(json);
    if (!parsed || parsed->member.peer_urls.empty()) return;
    members_[parsed->member.id] = parsed->member.peer_urls;
  }

  const datadir::Layout& place_;
  PosixDisk disk_;
  std::optional<wal::Identity> identity_;
  std::optional<ClusterId> backend_cluster_;
  std::map<MemberId, std::vector<std::string>> members_;  // their peer URLs
  bool has_all_members_ = false;
  Term backend_term_;
  Term log_term_;
};

}  // namespace

// The copy is about as large as this member's own backend.
bool has_space_for_copy(const datadir::Layout& place) {
  struct ::stat status {};
  const auto bytes = static_cast<std::uint64_t>(
      held::stat(place.backend.c_str(), &status) == 0 ? status.st_size : 0);
  const auto for_backend = disk_space(place.member);
  const auto for_log = disk_space(place.wal);
  return (!for_backend || for_backend->has(bytes)) && (!for_log || for_log->has(0));
}

Facts outer_facts(const config::Config& config, const datadir::Layout& place) {
  PosixDisk disk;
  const Result<bool> is_joining = is_under_way(disk, place);
  Facts facts{.name = config.member.name,
              .peer_urls = url_texts(config.cluster.advertise_peer_urls),
              .is_restored = held::exists(restored_mark(place)),
              .is_forced = config.cluster.force_new_cluster,
              .is_to_vote = config.join.is_given() || (is_joining && *is_joining),
              .is_read_replica = config.cluster.is_read_replica,
              .has_space = has_space_for_copy(place),
              .learners_max = static_cast<std::size_t>(config.cluster.max_learners)};
  std::ranges::sort(facts.peer_urls);
  // If the directory cannot be listed, begin_repair() fails before it has moved anything.
  if (const auto numbers = kept_numbers(disk, place)) facts.kept = numbers->size();
  return facts;
}

void add_salvaged(const datadir::Layout& place, Facts& facts) {
  Salvage{place}.add_to(facts);
}

Status mark_restored(const datadir::Layout& place) {
  PosixDisk disk;
  return create_durably(disk, restored_mark(place), "\n");  // cleaners delete empty files
}

// If the mark stays, the next start that serves removes it.
void unmark_restored(const datadir::Layout& place) {
  (void)PosixDisk{}.remove(restored_mark(place));
}

bool has_log_apart(const datadir::Layout& place) {
  return place.wal != place.member / "wal" ||
         !datadir::etcd::is_plain_directory_in(place.wal, place.member);
}

}  // namespace quorate::repair
