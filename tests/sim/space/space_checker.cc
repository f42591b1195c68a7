#include "tests/sim/space/space_checker.h"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <utility>

#include "tests/sim/failure.h"
#include "tests/sim/space/space_clients.h"

namespace quorate::sim {
namespace {

using replica::Limit;
using std::chrono::seconds;
using Marker = replica::ErasurePort::Marker;

// The model lacks the leases and the v2 nodes. The disk counts whole pages, and the memory blocks.
constexpr std::int64_t kSlackBytes = 8192;
constexpr std::int64_t kSlackPercent = 15;
// An alarm may wait for a leader, which may be paused.
constexpr seconds kProposalTimeMax{20};
// The promised 20 seconds, and the time for a disk that was slow, and a proposal.
constexpr seconds kDisarmTimeMax{35};

std::int64_t without_slack(std::int64_t bytes) {
  return bytes / 100 * (100 - kSlackPercent);
}

std::int64_t live_index_bytes(const Model& model) {
  constexpr std::size_t kEntryBytes = 64;
  std::size_t bytes = 0;
  for (const std::string& key : model.live_keys("", "\xff", std::string::npos)) {
    bytes += key.size() + kEntryBytes;
  }
  return static_cast<std::int64_t>(bytes);
}

std::size_t place_of(Limit limit) {
  return static_cast<std::size_t>(limit);
}

}  // namespace

std::int64_t SpaceChecker::revision() const {
  return std::min(member_->replica().store().revision().value(), model_.revision());
}

std::int64_t SpaceChecker::quota_bytes() const {
  const std::int64_t bytes = member_->replica().config().quota_bytes;
  return bytes < 0 ? replica::LimitUse::kUnlimited : bytes;
}

// ---- Observing

void SpaceChecker::ticks() {
  stepped();
  const bool fits =
      model_.live_bytes(revision()) + history_bytes_max() + kSlackBytes < quota_bytes();
  if (std::exchange(did_fit_, fits) && fits) has_begun_over_quota_ = false;
  check_alarm();
  const SpacePorts& ports = member_->space();
  claim(ports.marker() == Marker::present || ports.has_erased(defragmented_),
        "a defrag that has succeeded stays done");
}

void SpaceChecker::stepped() {
  note_disk_limit();
  note_opening();
  check_ledger();
  const std::int64_t needed = model_.live_bytes(revision()) + SpaceClients::kRequestBytesMax;
  if (needed + kSlackBytes >= quota_bytes() || is_exempt()) last_full_ = scheduler_.now();
}

void SpaceChecker::note_opening() {
  const auto [number, at, compacted] = member_->space().opening();
  if (std::exchange(opening_, number) == number) return;
  const std::int64_t kept = std::max<std::int64_t>(compacted - at / 256, 0);
  const std::int64_t bytes =
      model_.live_bytes(kept) + model_.put_bytes(at) - model_.put_bytes(kept);
  has_begun_over_quota_ = bytes + kSlackBytes >= quota_bytes() / 4 * 5;
  did_fit_ = false;
  if (has_begun_over_quota_) count_("starts a quarter over the quota");
}

// After a start, the ledger keeps up to a 256th of the revisions together.
std::int64_t SpaceChecker::history_bytes_max() const {
  const std::int64_t compacted = member_->replica().store().compacted().value();
  return model_.obsolete_bytes(revision()) - model_.obsolete_bytes(compacted - revision() / 256);
}

void SpaceChecker::check_ledger() const {
  const mvcc::Store& store = member_->replica().store();
  if (store.is_writing() || store.revision().value() > model_.revision()) return;
  claim(store.ledger().live_bytes() == model_.live_bytes(revision()),
        "the ledger has the live rows");
  const std::int64_t history =
      model_.obsolete_bytes(revision()) - model_.obsolete_bytes(store.compacted().value());
  const std::int64_t counted = store.ledger().history().charged;
  claim(history <= counted && counted <= history_bytes_max(), "the ledger has the history");
}

void SpaceChecker::note_disk_limit() {
  const std::int64_t bytes = member_->space().measured_limit_bytes();
  // A member that has crashed applies some puts again, and they take its disk's space only then.
  if (revision() < std::exchange(noted_revision_, revision())) {
    for (DiskLimit& each : disk_limits_) {
      if (each.end != kNone) each.end = std::min(each.end, noted_revision_);
    }
  }
  if (!disk_limits_.empty()) {
    if (disk_limits_.back().bytes == bytes) return;
    disk_limits_.back().end = revision();
  }
  disk_limits_.push_back({bytes});
}

replica::LimitUse SpaceChecker::use() const {
  replica::StoreUse use = member_->replica().quota().use();
  use.disk.limit_bytes = disk_limits_.back().bytes;
  return use.of(limit_);
}

bool SpaceChecker::is_pressing() const {
  const std::int64_t disk_margin =
      use().limit_bytes / 32 + 2 * member_->replica().config().space.put_bytes_min;
  if (limit_ == Limit::quota) return use().wanted_bytes > 0;
  return use().free_bytes() <= (limit_ == Limit::disk ? disk_margin : 0);
}

// ---- Compactions

void SpaceChecker::write(LogLevel level, const LogMessage& message, LogFields fields) {
  next_->write(level, message, fields);
  if (message.text == "the history is near a limit") {
    const auto name = std::get<std::string_view>(fields.begin()->value);
    limit_ = *std::ranges::find(replica::kAllLimits, name, replica::limit_name);
  } else if (message.text == "starting auto size compaction") {
    member_->show();
    judge_compaction(std::get<std::int64_t>(fields.begin()->value));
  } else if (message.text.starts_with("disarmed this member's NOSPACE alarm")) {
    count_("alarms that ended by themselves");
  }
}

void SpaceChecker::judge_compaction(std::int64_t at) const {
  constexpr std::array kCounted{"compactions for the quota", "compactions for the memory",
                                "compactions for the disk"};
  count_(kCounted[place_of(limit_)]);
  if (is_pressing()) return count_("pressing compactions");

  if (limit_ == Limit::quota) claim(is_due(quota_bytes()), "a history that fits is not compacted");
  if (limit_ == Limit::disk) {
    for (const DiskLimit& each : disk_limits_) {
      if (is_due(each.bytes)) continue;
      claim(each.end != kNone, "a history that fits is not compacted");
      claim(have_puts_taken_their_share(each.end), "another program's file costs no history");
    }
  }
  const std::int64_t deleted = model_.last_delete(at);
  claim(deleted <= std::max<std::int64_t>(member_->replica().store().compacted().value(), 0) ||
            have_puts_taken_their_share(deleted),
        "deleting costs no history");
}

// Puts that have taken a third of the space that was left are half as large as the space that is
// still free.
bool SpaceChecker::have_puts_taken_their_share(std::int64_t since) const {
  std::int64_t taken = model_.exact_put_bytes(revision()) - model_.exact_put_bytes(since - 1);
  if (limit_ == Limit::memory && taken > 0) taken += kSlackBytes;  // memory grows in blocks
  return 2 * taken >=
         (limit_ == Limit::memory ? without_slack(use().free_bytes()) : use().free_bytes());
}

// True if the history is as large as the space that this limit leaves free, in a store that is
// nearly full.
bool SpaceChecker::is_due(std::int64_t limit_bytes) const {
  const std::int64_t needed = use().used_bytes + use().wanted_bytes;
  const std::int64_t free = limit_bytes - needed;
  if (limit_ == Limit::quota) return free <= limit_bytes / 4 + 1 && history_bytes_max() >= free;
  const auto unflushed = static_cast<std::int64_t>(member_->replica().store().unflushed_bytes());
  const std::int64_t history = needed + unflushed - model_.live_bytes(revision());
  return free <= limit_bytes / 2 + 1 && history + kSlackBytes >= without_slack(free);
}

// ---- Alarms

bool SpaceChecker::is_exempt() const {
  if (!member_->is_up()) return true;
  const replica::Replica& replica = member_->replica();
  const membership::Members& members = replica.state().members();
  const membership::Member* const self = members.find(member_->id());
  return self == nullptr || self->is_learner || !members.without_level().empty() ||
         has_begun_over_quota_;
}

void SpaceChecker::raises_alarm() const {
  count_("alarms");
  claim(last_full_ && scheduler_.now() - *last_full_ < kProposalTimeMax,
        "no put is refused for history: only live data raises NOSPACE");
}

void SpaceChecker::check_alarm() {
  const bool is_needless = is_healed_ && model_.full_members().contains(member_->id()) &&
                           member_->node()->leader() != MemberId{} && !is_exempt() &&
                           model_.live_bytes(revision()) + kSlackBytes < quota_bytes() / 5 * 4;
  if (!is_needless) alarm_needed_ = scheduler_.now();
  claim(scheduler_.now() - alarm_needed_ < kDisarmTimeMax,
        "no put is refused for history: NOSPACE ends once the live data is small");
}

// ---- Erasure

void SpaceChecker::defragment() {
  member_->turn([this] {
    replica::Replica& replica = member_->replica();
    replica.defragmenter().request([] { return true; },
                                   [this, applied = replica.applied()](const Status& status) {
                                     if (!status) return;
                                     count_("defragmentations");
                                     defragmented_ = std::max(defragmented_, applied);
                                   });
  });
}

bool SpaceChecker::is_settled() const {
  if (!member_->is_up()) return true;
  const replica::LimitUse memory = member_->replica().quota().use().memory;
  // No write is refused for memory, so the live keys alone may need more than the budget.
  const bool has_memory = is_exempt() || memory.free_bytes() > 0 ||
                          live_index_bytes(model_) >= without_slack(memory.limit_bytes);
  return has_memory && member_->space().marker() == Marker::absent;
}

}  // namespace quorate::sim
