// Refuses requests that would exceed the quota, or fill a disk that is nearly full. With
// Config::compacts_by_size, a write beyond the quota waits here instead: until a compaction has
// freed space, or it is known that none can. A write that finds this second's share of the disk
// used up waits too, until the disk is measured again.
#pragma once

#include <cstdint>
#include <deque>
#include <limits>
#include <vector>

#include "server/replica/core/backend_flusher.h"
#include "server/replica/core/core.h"
#include "server/replica/propose/proposal_queue.h"
#include "server/replica/storage/size_compaction.h"

namespace quorate::replica {

// Thread: main.
class Quota {
 public:
  Quota(const Core& core, const BackendFlusher& flusher) : core_{core}, flusher_{flusher} {}

  // Checks a v3 request against the quota. `cost` comes from space_cost().
  [[nodiscard]] bool has_space_for(std::uint64_t cost) const;
  // Checks a v2 request against the quota and the disk, and reserves disk space for it. A refusal
  // raises no alarm.
  enum class Admitted : std::uint8_t { at_once, after_waiting };
  [[nodiscard]] Result<Admitted> admit(const v2store::Command& request);
  // Raises this member's NOSPACE alarm, then fails the request.
  void refuse(Request refused, CommandDone done);
  // True if any member has a NOSPACE alarm, and the request adds data that applying would not
  // refuse.
  [[nodiscard]] bool is_held_back(const Request& request) const;

  // ---- Writes that wait for a compaction, in the order of their arrival

  // If not, the caller reserves the write's disk space. Otherwise release() does.
  [[nodiscard]] bool must_wait(std::uint64_t cost) const;
  // Requires: the proposal's command is pending in the proposer.
  void hold(OwnProposal proposal, std::uint64_t cost);
  [[nodiscard]] bool is_awaited() const { return !waiting_.empty(); }
  // True if a compaction by size must not wait for slow readers.
  [[nodiscard]] bool is_pressing() const;
  // Removes and returns the proposals that fit now, and those whose deadline has come.
  [[nodiscard]] std::vector<OwnProposal> release(Deadline now);
  bool withdraw(RequestId id);  // false: it does not wait
  void admit_first();           // even beyond the quota
  // Refuses those that cost `cost_min` or more with NOSPACE.
  void refuse_waiting(std::int64_t cost_min);
  [[nodiscard]] StoreUse use() const;
  // The last SizeDecision::is_mostly_live, while this member measures its history.
  [[nodiscard]] bool is_mostly_live() const { return is_mostly_live_; }
  void set_mostly_live(bool is_so) { is_mostly_live_ = is_so; }

  // ---- The disk

  // Sets the usable disk space; called about once a second. Deletes and compactions go on even when
  // the space is used up.
  void set_disk_space(std::uint64_t bytes);
  // Sets the size to which the backend can grow on its disk, and the size of that disk.
  void set_disk_limit(std::int64_t bytes, std::int64_t file_system_bytes) {
    disk_limit_ = bytes;
    file_system_bytes_ = file_system_bytes;
  }
  [[nodiscard]] bool is_disk_full() const { return disk_space_ == 0; }
  // Reserves disk space for a request. If there is too little, reserves nothing and returns false.
  [[nodiscard]] bool take_disk_space(std::uint64_t cost);

 private:
  struct Waiting {
    OwnProposal proposal;
    std::int64_t cost;
    bool is_admitted = false;
  };

  [[nodiscard]] std::vector<PendingCommands::Entry> take_waiting(std::int64_t cost_min);
  [[nodiscard]] std::int64_t excused_gap_bytes() const;
  [[nodiscard]] std::int64_t charged_bytes() const;
  [[nodiscard]] std::int64_t v3_bytes() const;
  [[nodiscard]] bool is_below_quota(std::int64_t bytes, std::uint64_t cost) const;
  [[nodiscard]] bool has_alarm() const;
  [[nodiscard]] bool leaves_disk_to_v3(std::uint64_t cost) const;

  Core core_;
  const BackendFlusher& flusher_;
  std::vector<PendingCommands::Entry> refused_;  // they wait until the alarm is applied
  std::deque<Waiting> waiting_;
  bool is_mostly_live_ = false;
  std::uint64_t disk_space_ = std::numeric_limits<std::uint64_t>::max();
  std::uint64_t measured_disk_space_ = disk_space_;  // before any reservation
  std::int64_t disk_limit_ = LimitUse::kUnlimited;
  std::int64_t file_system_bytes_ = 0;
};

}  // namespace quorate::replica
